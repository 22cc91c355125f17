package steps

import (
	"fmt"
	"time"
)

func (w *World) linkStatements() []sentence {
	return []sentence{
		{`CLUSTER LINKS on node ` + one + ` shows a link to and a link from nodes ` + list, w.linksAreShown},
		{`CLUSTER LINKS on node ` + one + ` shows no link from node ` + one, w.noLinkFrom},
	}
}

// linksAreShown checks that CLUSTER LINKS has one link in each direction for every peer.
func (w *World) linksAreShown(name, names string) error {
	peers, err := w.nodes(names)
	if err != nil {
		return err
	}
	shown, err := w.linksOf(name)
	if err != nil {
		return err
	}
	for _, p := range peers {
		for _, direction := range []string{"to", "from"} {
			if n := shown[direction+" "+p.id]; n != 1 {
				return w.check(name, false, fmt.Sprintf("%d links %s node %s", n, direction, p.name),
					"one link "+direction+" node "+p.name)
			}
		}
	}
	return w.check(name, len(shown) == 2*len(peers), fmt.Sprintf("%d links", len(shown)),
		fmt.Sprintf("%d links", 2*len(peers)))
}

func (w *World) noLinkFrom(name, peer string) error {
	p, err := w.node(peer)
	if err != nil {
		return err
	}
	shown, err := w.linksOf(name)
	if err != nil {
		return err
	}
	return w.checkEqual(name, fmt.Sprintf("links from node %s: %d", peer, shown["from "+p.id]),
		fmt.Sprintf("links from node %s: 0", peer))
}

// linksOf counts the links that CLUSTER LINKS lists, by direction and node id. It fails if one was created in the
// future, or more than a day ago.
func (w *World) linksOf(name string) (links map[string]int, err error) {
	m, err := w.node(name)
	if err != nil {
		return nil, err
	}
	value, err := w.ask(m, "CLUSTER", "LINKS")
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
			return nil, w.check(name, false, "a link with the create-time "+created.Brief(), "the time in milliseconds")
		}
	}
	return links, nil
}
