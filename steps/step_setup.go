package steps

import (
	"errors"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

func (w *World) setupActions() []sentence {
	return []sentence{
		{strings.Trim(catalogue.ClusterSentence.String(), "^$"), w.givenCluster},
		{strings.Trim(catalogue.StrangersSentence.String(), "^$"), w.givenUnconnectedNodes},
		{strings.Trim(catalogue.AloneSentence.String(), "^$"),
			func() error { return w.takeCluster(catalogue.Shape{Primaries: 1, Alone: true}) }},
	}
}

func (w *World) givenCluster(primaries, replicas, spares, option, value string) error {
	err := w.takeCluster(catalogue.Shape{Primaries: number(primaries), Replicas: number(replicas),
		Spares: number(spares)})
	if err != nil || option == "" {
		return err
	}
	return w.setOption(option, value)
}

func (w *World) givenUnconnectedNodes(count string) error {
	return w.takeCluster(catalogue.Shape{Strangers: number(count)})
}

func (w *World) takeCluster(s catalogue.Shape) (err error) {
	s.Demands = w.scenario.Shape.Demands
	if w.cluster != nil { // from the background of the feature
		w.pool.giveBack(w.cluster, w.reusable, w.scenario)
	}
	if _, fits := permissionToFit(w.scenario); fits && w.pool.exists && w.pool.allowed < destructive {
		return w.adoptShared(s)
	}
	w.cluster, err = w.pool.take(w.ctx, s)
	if err == nil {
		w.ctx = secure.With(w.ctx, w.cluster.kit)
		err = w.requireAtomicOnAllNodes()
	}
	if err == nil {
		err = w.awaitSecret()
	}
	if forming := (*formError)(nil); errors.As(err, &forming) {
		w.failedForming = forming.recording
	}
	w.began = time.Now()
	if err == nil && w.recorder != nil {
		w.recorder.start(w)
	}
	return err
}
