package check

import (
	"io"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
)

// Registry returns the report as metrics.
func (r *Report) Registry() *prometheus.Registry {
	all := prometheus.NewRegistry()
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
		all.MustRegister(g)
		return g
	}
	gauge("clusterspec_check_seconds", "Duration of the check.").WithLabelValues().Set(float64(r.Millis) / 1000)
	gauge("clusterspec_check_timestamp_seconds",
		"Start time of the check.").WithLabelValues().Set(float64(r.At.UnixMilli()) / 1000)
	gauge("clusterspec_cluster_healthy",
		"1 if there is no problem and no risk.").WithLabelValues().Set(truth(r.Healthy()))
	nodes := gauge("clusterspec_cluster_nodes", "Nodes that the cluster knows, by whether they answered.", "answered")
	nodes.WithLabelValues("yes").Set(float64(r.Answered))
	nodes.WithLabelValues("no").Set(float64(r.Nodes - r.Answered))
	gauge("clusterspec_cluster_slots_served", "Slots that have an owner.").WithLabelValues().Set(float64(r.Served))
	findings := gauge("clusterspec_check_findings", "Findings, by id and severity.", "id", "severity")
	for _, f := range r.Findings {
		findings.WithLabelValues(f.ID, string(f.Severity)).Inc()
	}
	slots := gauge("clusterspec_shard_slots", "Slots of a shard.", "primary")
	keys := gauge("clusterspec_shard_keys", "Keys of a shard.", "primary")
	bytes := gauge("clusterspec_shard_memory_bytes", "Memory that the primary of a shard uses.", "primary")
	ops := gauge("clusterspec_shard_ops_per_second", "Commands per second on the primary of a shard.", "primary")
	replicas := gauge("clusterspec_shard_replicas", "Replicas of a shard.", "primary")
	for _, s := range r.Shards {
		slots.WithLabelValues(s.Primary).Set(float64(s.Slots))
		keys.WithLabelValues(s.Primary).Set(float64(s.Keys))
		bytes.WithLabelValues(s.Primary).Set(float64(s.Bytes))
		ops.WithLabelValues(s.Primary).Set(float64(s.Ops))
		replicas.WithLabelValues(s.Primary).Set(float64(len(s.Replicas)))
	}
	return all
}

func truth(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// WriteMetrics writes the report in the text format of Prometheus.
func (r *Report) WriteMetrics(w io.Writer) error {
	families, err := r.Registry().Gather()
	if err != nil {
		return err
	}
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}
