package setup

import (
	"strings"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) setupActions() []step.Sentence {
	return []step.Sentence{
		step.Define(strings.Trim(catalogue.ClusterSentence.String(), "^$"), t.givenCluster).OnAnyShapeIf(4, ""),
		step.Define(strings.Trim(catalogue.GrowingSentence.String(), "^$"), t.givenGrowingCluster),
		step.Define(strings.Trim(catalogue.StrangersSentence.String(), "^$"), t.givenUnconnectedNodes),
		step.Define(strings.Trim(catalogue.AloneSentence.String(), "^$"),
			func() error { return t.TakeCluster(catalogue.Shape{Primaries: 1, Alone: true}) }).OnAnyShape(),
	}
}

func (t *topic) givenCluster(primaries, replicas, spares, option, value string) error {
	err := t.TakeCluster(catalogue.Shape{Primaries: parse.Number(primaries), Replicas: parse.Number(replicas),
		Spares: parse.Number(spares)})
	if err != nil || option == "" {
		return err
	}
	return t.SetOption(option, value)
}

func (t *topic) givenGrowingCluster(primaries, replicas, newcomers string) error {
	return t.TakeCluster(catalogue.Shape{Primaries: parse.Number(primaries), Replicas: parse.Number(replicas),
		Newcomers: parse.Number(newcomers)})
}

func (t *topic) givenUnconnectedNodes(count string) error {
	return t.TakeCluster(catalogue.Shape{Strangers: parse.Number(count)})
}
