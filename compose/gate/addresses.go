package gate

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// translator replaces the addresses of nodes by those of their gates. It keeps a host that a node leaves out or calls
// "?", and the address of a node without a gate.
type translator struct {
	host  string
	ports map[string]string // of the gates, by the address of their node, and by its port alone
}

func (g *Gates) translator(client net.Conn) translator {
	t := translator{ports: map[string]string{}}
	t.host, _, _ = net.SplitHostPort(client.LocalAddr().String())
	if g.options.Announce != nil {
		t.host = g.options.Announce(client)
	}
	announced := map[string]int{}
	g.mutex.Lock()
	for _, one := range g.gates {
		announced[one.node] = one.announced.port
	}
	g.mutex.Unlock()
	for node, told := range announced {
		if g.options.AnnouncePort != nil {
			told = g.options.AnnouncePort(client, told)
		}
		host, port, _ := net.SplitHostPort(node)
		t.ports[host+":"+port], t.ports[port] = strconv.Itoa(told), strconv.Itoa(told)
	}
	return t
}

// namesNodes reports whether a reply may have addresses.
func namesNodes(e *Exchange) bool {
	return isRedirection(e.Reply) || e.Command() == "exec" && slices.ContainsFunc(e.Reply.Items, isRedirection) ||
		e.AsksForTopology() || e.clusterCommand() == "replicas" || e.clusterCommand() == "slaves"
}

func isRedirection(v wire.Value) bool { return v.ErrorCode() == "MOVED" || v.ErrorCode() == "ASK" }

// reply translates the reply of an exchange, in place.
func (t translator) reply(e *Exchange) wire.Value {
	v := e.Reply
	for i := range v.Items {
		switch item := &v.Items[i]; e.clusterCommand() {
		case "slots":
			for _, node := range item.Items {
				t.slotsNode(node.Items)
			}
		case "shards":
			for _, node := range field(item.Items, "nodes").Items {
				t.shardsNode(node.Items)
			}
		default:
			t.text(e, item)
		}
	}
	t.text(e, &v)
	return v
}

var (
	redirection = regexp.MustCompile(`^((?:MOVED|ASK) \d+ )(\S*):(\d+)()$`)
	nodeLine    = regexp.MustCompile(`(?m)^(\w+ )(\S*?):(\d+)(@\d+|)(?:,[^\s,]*)?`) // the host name is dropped
)

// text translates a redirection, or lines of CLUSTER NODES.
func (t translator) text(e *Exchange, v *wire.Value) {
	form := redirection
	if !v.IsError() {
		form = nodeLine
		if e.clusterCommand() == "" {
			return
		}
	}
	v.Text = form.ReplaceAllStringFunc(v.Text, func(found string) string {
		parts := form.FindStringSubmatch(found)
		host, port := wire.Value{Text: parts[2]}, wire.Value{Text: parts[3]}
		if !t.address(&host, &port) {
			return found
		}
		return parts[1] + host.Text + ":" + port.Text + parts[4]
	})
}

// slotsNode translates endpoint, port, id and further names of a node in CLUSTER SLOTS.
func (t translator) slotsNode(node []wire.Value) {
	if len(node) > 1 && t.address(&node[0], &node[1]) && len(node) > 3 {
		t.name(field(node[3].Items, "ip"))
		t.name(field(node[3].Items, "hostname"))
	}
}

func (t translator) shardsNode(node []wire.Value) {
	for _, port := range []string{"port", "tls-port"} {
		if t.address(field(node, "endpoint"), field(node, port)) {
			t.name(field(node, "ip"))
			t.name(field(node, "hostname"))
		}
	}
}

// address translates the host and port of a node that has a gate, and reports whether it has.
func (t translator) address(host, port *wire.Value) bool {
	translated, has := t.ports[host.Text+":"+port.Text]
	if !has {
		translated, has = t.ports[port.Text]
	}
	if has {
		port.Text = translated
		t.name(host)
	}
	return has
}

func (t translator) name(host *wire.Value) {
	if host.Text != "" && host.Text != "?" {
		host.Text = t.host
	}
}

// field returns the value of a name in a list of names and values, or one that is in no list.
func field(pairs []wire.Value, name string) *wire.Value {
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i].Text == name {
			return &pairs[i+1]
		}
	}
	return &wire.Value{}
}

// appendValue encodes a value, without its attributes.
func appendValue(b []byte, v wire.Value) []byte {
	b = append(b, byte(v.Kind))
	if v.Null && v.Kind != wire.Null {
		return append(b, "-1\r\n"...)
	}
	switch count := len(v.Items); v.Kind {
	case wire.Verbatim:
		v.Text = v.Format + ":" + v.Text
		fallthrough
	case wire.Bulk, wire.BulkError:
		return fmt.Appendf(b, "%d\r\n%s\r\n", len(v.Text), v.Text)
	case wire.Map:
		count /= 2
		fallthrough
	case wire.Array, wire.Set, wire.Push:
		b = fmt.Appendf(b, "%d\r\n", count)
		for _, item := range v.Items {
			b = appendValue(b, item)
		}
		return b
	}
	return append(append(b, v.Text...), "\r\n"...)
}
