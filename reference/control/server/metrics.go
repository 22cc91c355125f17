package server

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// metrics collects everything at scrape time, so that nothing is counted twice after a change of leader.
type metrics struct{ controller *Controller }

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("clusterspec_control_"+name, help, labels, nil)
}

var (
	slotsMetric      = describe("slots", "Slots of a primary.", "node")
	keysMetric       = describe("keys", "Keys of a primary.", "node")
	nodesMetric      = describe("nodes", "Nodes by role and state.", "role", "state")
	openMetric       = describe("open_slots", "Slots that are migrating between nodes.")
	unassignedMetric = describe("unassigned_slots", "Unassigned slots.")
	agreeMetric      = describe("views_agree", "1 if all reachable nodes report the same topology.")
	operationsMetric = describe("operations", "Operations by kind and state.", "kind", "state")
	migratedMetric   = describe("migrated_keys", "Keys moved by the operations in the journal.")
	leaderMetric     = describe("leader", "1 if this controller is the leader.")
	indexMetric      = describe("journal_index", "Index of the last applied journal entry.")
)

// Describe sends nothing: the metrics are unchecked.
func (m metrics) Describe(chan<- *prometheus.Desc) {}

func (m metrics) Collect(out chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	flag := func(set bool) float64 {
		if set {
			return 1
		}
		return 0
	}
	seen := m.controller.nodes.last()
	info := infoOf(seen)
	nodes := map[[2]string]int{}
	for i := range seen.Nodes {
		node := nodeOf(seen, &seen.Nodes[i])
		nodes[[2]string{node.Role, node.State}]++
		if node.Role == "primary" && (node.SlotCount > 0 || node.State != "failed") {
			name := node.Address
			if found, err := findNode(seen, name, 0); err != nil || found.ID != node.ID { // replaced by another node
				name = node.ID
			}
			gauge(slotsMetric, float64(node.SlotCount), name)
			gauge(keysMetric, float64(node.Keys), name)
		}
	}
	for kind, count := range nodes {
		gauge(nodesMetric, float64(count), kind[0], kind[1])
	}
	gauge(openMetric, float64(info.SlotsOpen))
	gauge(unassignedMetric, float64(seen.Unassigned().Count()))
	gauge(agreeMetric, flag(info.Agree))
	operations := map[[2]string]int{}
	migrated := int64(0)
	all, _ := m.controller.agreement.operations()
	for _, op := range all {
		operations[[2]string{string(op.Kind), string(op.State)}]++
		migrated += op.KeysMigrated
	}
	for kind, count := range operations {
		gauge(operationsMetric, float64(count), kind[0], kind[1])
	}
	gauge(migratedMetric, float64(migrated))
	gauge(leaderMetric, flag(m.controller.agreement.leads()))
	m.controller.agreement.read(func(j *journal.Journal) { gauge(indexMetric, float64(j.Index)) })
}

func (c *Controller) metrics() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(metrics{c}, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{})
}
