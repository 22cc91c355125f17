package topology

import (
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) linkStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLUSTER LINKS on node `+step.Node+` shows a link to and a link from nodes `+step.Nodes,
			t.linksAreShown),
		step.Define(`CLUSTER LINKS on node `+step.Node+` shows no link from node `+step.Node, t.noLinkFrom),
	}
}

// linksAreShown checks that CLUSTER LINKS has one link in each direction for every peer.
func (t *topic) linksAreShown(name, names string) error {
	peers, err := t.Nodes(names)
	if err != nil {
		return err
	}
	shown, err := t.linksOf(name)
	if err != nil {
		return err
	}
	for _, p := range peers {
		for _, direction := range []string{"to", "from"} {
			if n := shown[direction+" "+p.ID]; n != 1 {
				return t.Check(name, false, fmt.Sprintf("%d links %s node %s", n, direction, p.Name),
					"one link "+direction+" node "+p.Name)
			}
		}
	}
	return t.Check(name, len(shown) == 2*len(peers), fmt.Sprintf("%d links", len(shown)),
		fmt.Sprintf("%d links", 2*len(peers)))
}

func (t *topic) noLinkFrom(name, peer string) error {
	p, err := t.Node(peer)
	if err != nil {
		return err
	}
	shown, err := t.linksOf(name)
	if err != nil {
		return err
	}
	return t.CheckEqual(name, fmt.Sprintf("links from node %s: %d", peer, shown["from "+p.ID]),
		fmt.Sprintf("links from node %s: 0", peer))
}

// linksOf counts the links that CLUSTER LINKS lists, by direction and node id. It fails if one was created in the
// future, or more than a day ago.
func (t *topic) linksOf(name string) (links map[string]int, err error) {
	m, err := t.Node(name)
	if err != nil {
		return nil, err
	}
	value, err := t.Ask(m, "CLUSTER", "LINKS")
	if err != nil {
		return nil, err
	}
	links = map[string]int{}
	for _, link := range value.Items {
		direction, _ := link.Get("direction")
		node, _ := link.Get("node")
		links[direction.Text+" "+node.Text]++
		created, _ := link.Get("create-time")
		millis, _ := created.Int()
		if age := time.Since(time.UnixMilli(millis)); age < -time.Minute || age > 24*time.Hour {
			return nil, t.Check(name, false, "a link with the create-time "+created.Brief(), "the time in milliseconds")
		}
	}
	return links, nil
}
