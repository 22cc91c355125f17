package target

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// BusPortOffset is the default distance from the client port to the cluster bus port.
const BusPortOffset = 10000

// BusPortOption sets another cluster bus port.
const BusPortOption = "cluster-port"

// NodeTimeoutOption is the option that all waiting times of the suite depend on.
const NodeTimeoutOption = "cluster-node-timeout"

// DefaultNodeTimeoutMillis is the default of real servers.
const DefaultNodeTimeoutMillis = "15000"

// TLSOption turns on TLS between nodes. The nodes of secured clusters then have no plain port.
const TLSOption = "tls-cluster"

// Listening adds the client port to the settings of a node. With TLS it uses the option names for TLS ports.
func Listening(options map[string]string, port int) map[string]string {
	if options[TLSOption] != "yes" {
		return Merge(options, map[string]string{"port": strconv.Itoa(port)})
	}
	options = Merge(options, map[string]string{"port": "0", "tls-port": strconv.Itoa(port)})
	if announced, is := options["cluster-announce-port"]; is {
		delete(options, "cluster-announce-port")
		options["cluster-announce-tls-port"] = announced
	}
	return options
}

// DebugOption allows the DEBUG command, which some scenarios need. Redis has it from DebugOptionMajor on; earlier
// versions always allow the command and refuse to start with the option.
const (
	DebugOption      = "enable-debug-command"
	DebugOptionMajor = 7
)

// NodeOptions are the settings of every new node: cluster mode, no persistence except nodes.conf, no protected mode.
// Each kind of target adds ports and folders.
func NodeOptions() map[string]string {
	return map[string]string{
		"cluster-enabled":     "yes",
		"cluster-config-file": "nodes.conf",
		"save":                "",
		"appendonly":          "no",
		"protected-mode":      "no",
	}
}

// ForbidsDebug reports whether a node has DebugOption, and was started without it.
func ForbidsDebug(ctx context.Context, n Node) bool {
	reply, err := Ask(ctx, n.Addr(), "CONFIG", "GET", DebugOption)
	value, _ := reply.Get(DebugOption)
	return err == nil && value.Text == "no"
}

// AnnounceOptions make a node announce a client port on this machine, and the bus port that belongs to it.
func AnnounceOptions(port int) map[string]string { return announceOptions(port, port+BusPortOffset) }

// FrontOptions make a node announce the ports of its front.
func FrontOptions(f Front, port int) map[string]string {
	return announceOptions(port, FrontBusPort(f, port))
}

// FrontBusPort is the bus port of a front with this client port: BusPortOffset higher, unless the front defines it.
func FrontBusPort(f Front, port int) int {
	if own, says := f.(interface{ BusPort(port int) int }); says {
		return own.BusPort(port)
	}
	return port + BusPortOffset
}

func announceOptions(port, busPort int) map[string]string {
	return map[string]string{
		"cluster-announce-ip":       "127.0.0.1",
		"cluster-announce-port":     strconv.Itoa(port),
		"cluster-announce-bus-port": strconv.Itoa(busPort),
	}
}

// Merge combines settings. Later ones override earlier ones.
func Merge(options ...map[string]string) map[string]string {
	all := make(map[string]string)
	for _, o := range options {
		maps.Copy(all, o)
	}
	return all
}

// DirOption is the node's folder. Its value is one argument, even if it contains spaces.
const DirOption = "dir"

// ConfigFile is the name of the file in a node's folder that CONFIG REWRITE writes. It is empty before.
const ConfigFile = "redis.conf"

// CommandLine formats settings as arguments of redis-server: --name value, sorted by name. Other values with spaces
// become several arguments.
func CommandLine(options map[string]string) []string {
	var args []string
	for _, name := range slices.Sorted(maps.Keys(options)) {
		words := strings.Fields(options[name])
		if len(words) == 0 || name == DirOption {
			words = []string{options[name]}
		}
		args = append(append(args, "--"+name), words...)
	}
	return args
}

// ConfFile formats settings as a redis.conf, sorted by name.
func ConfFile(options map[string]string) string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(options)) {
		value := options[name]
		if value == "" || name == DirOption {
			value = strconv.Quote(value)
		}
		text.WriteString(name + " " + value + "\n")
	}
	return text.String()
}
