package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// optionRules are about the configuration of nodes.
func optionRules() []rule {
	return []rule{
		{"versions-differ", false,
			"Features of the newer version do not work on all nodes, and its data may not load on the older one.",
			versionsDiffer},
		{"options-differ", false, "The cluster may behave differently after a failover.", optionsDiffer},
		{"node-timeout-short", false,
			"A healthy node that stalls for longer than the node timeout is failed over.",
			nodeTimeoutShort},
		{"memory-no-policy", false,
			"When the cache is full, it rejects writes instead of evicting old keys.",
			memoryNoPolicy},
		{"certificate-ends", false, "Once it expires, neither clients nor other nodes can connect.", certificateEnds},
	}
}

func versionsDiffer(p *clusterView) []Finding {
	byVersion := map[string][]*member{}
	for _, m := range p.running() {
		if v := m.version(); v != "" {
			byVersion[v] = append(byVersion[v], m)
		}
	}
	if len(byVersion) < 2 {
		return nil
	}
	var parts []string
	for _, v := range slices.Sorted(maps.Keys(byVersion)) {
		parts = append(parts, fmt.Sprintf("%s on %s", v, names(byVersion[v])))
	}
	return []Finding{{Severity: Risk, What: "the nodes have different versions: " + strings.Join(parts, ", "),
		Sure: "this is normal during an upgrade", How: "finish the upgrade" + restartStake}}
}

// version returns the server's name and version: "redis 7.0.15", "valkey 9.1.0".
func (m *member) version() string {
	server := cmp.Or(m.info("server_name"), "redis")
	version := cmp.Or(m.info(server+"_version"), m.info("redis_version"))
	if version == "" {
		return ""
	}
	return server + " " + version
}

// isBeforeRedis7 reports whether the node is known to be older than Redis 7.0.
func (m *member) isBeforeRedis7() bool {
	version := numberIn(m.info("redis_version"))
	return version > 0 && version < 7
}

// perNodeOptions lists options that differ between nodes by nature, or that duplicate another option. A name that ends
// in a dash is a prefix.
var perNodeOptions = []string{
	"port", "tls-port", "cluster-port", "bind", "bind-source-addr", "dir", "logfile", "pidfile", "unixsocket",
	"dbfilename", "appendfilename", "appenddirname", "aclfile", "cluster-config-file",
	"cluster-announce-", "slave-announce-", "replica-announce-", "slaveof", "replicaof", "primaryof", "tls-cert-file",
	"tls-key-file", "tls-client-cert-file", "tls-client-key-file",
	"availability-zone", "syslog-ident", "slave-priority", "replica-priority", "server_cpulist", "bio_cpulist",
	"aof_rewrite_cpulist", "bgsave_cpulist", "server-cpulist", "bio-cpulist",
	"aof-rewrite-cpulist", "bgsave-cpulist", "proc-title-template", "cluster-slot-stats-enabled",
	"cluster-replica-priority", "backupdirname", "preload-file", "tls-alt-cert-file", "tls-alt-key-file",
}

func isPerNode(name string) bool {
	return slices.ContainsFunc(perNodeOptions, func(own string) bool {
		return name == own || strings.HasSuffix(own, "-") && strings.HasPrefix(name, own)
	})
}

// olderNames maps parts of older option names to the newer ones, which are reported instead.
var olderNames = map[string]string{
	"slave-": "replica-", "-slave-": "-replica-", "-slaves-": "-replicas-", "ziplist": "listpack",
}

func optionsDiffer(p *clusterView) []Finding {
	values := map[string]map[string][]*member{}
	for _, m := range p.running() {
		for name, value := range m.facts.Options {
			if isPerNode(name) {
				continue
			}
			if values[name] == nil {
				values[name] = map[string][]*member{}
			}
			values[name][value] = append(values[name][value], m)
		}
	}
	var differ []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if len(values[name]) > 1 && !isOlderName(name, values) {
			differ = append(differ, name)
		}
	}
	if len(differ) == 0 {
		return nil
	}
	const shown = 4
	var parts, outliers []string
	for _, name := range differ[:min(shown, len(differ))] {
		common := ""
		for value, members := range values[name] {
			if best := values[name][common]; len(members) > len(best) || len(members) == len(best) && value < common {
				common = value
			}
		}
		for _, value := range slices.Sorted(maps.Keys(values[name])) {
			if value != common {
				parts = append(parts,
					fmt.Sprintf("%s is %q on %s and %q on %s", name, value, names(values[name][value]), common,
						countOthers(values[name][common])))
				outliers = append(outliers, addrs(values[name][value]...)...)
			}
		}
	}
	if more := len(differ) - shown; more > 0 {
		parts = append(parts, count(more, "more option"))
	}
	slices.Sort(outliers)
	stake := ""
	if slices.Contains(differ, "appendonly") {
		stake = appendOnlyStake
	}
	if slices.Contains(differ, "cluster-replica-no-failover") ||
		slices.Contains(differ, "cluster-replica-validity-factor") {
		stake += ". Do not allow elections on a replica without a link: it may lack the keys of its shard"
	}
	return []Finding{{
		Severity: Risk, Nodes: slices.Compact(outliers), What: strings.Join(parts, "; "),
		How: "decide which value is right, and set it with CONFIG SET and in the configuration files; a lower " +
			"maxmemory or another maxmemory-policy can evict keys" + stake,
	}}
}

func countOthers(members []*member) string {
	if len(members) == 1 {
		return members[0].Addr
	}
	return count(len(members), "node")
}

func isOlderName(name string, values map[string]map[string][]*member) bool {
	for older, newer := range olderNames {
		if renamed := strings.Replace(name, older, newer, 1); renamed != name && values[renamed] != nil {
			return true
		}
	}
	return false
}

// nodeTimeoutShort compares the node timeout with the longest known delay of any node.
func nodeTimeoutShort(p *clusterView) []Finding {
	var slow []*member
	f, longest := Finding{Severity: Risk, How: "raise the node timeout" + inFilesToo}, time.Duration(0)
	for _, m := range p.running() {
		timeout := time.Duration(numberIn(m.option("cluster-node-timeout"))) * time.Millisecond
		fork := time.Duration(m.number("latest_fork_usec")) * time.Microsecond
		delay := max(fork, m.facts.RoundTrip).Round(time.Millisecond)
		if timeout == 0 || delay <= timeout/2 {
			continue
		}
		slow = append(slow, m)
		if delay < longest {
			continue
		}
		longest = delay
		f.What, f.Sure = fmt.Sprintf("%s stalled for %v during its last fork", m.Addr, delay), ""
		if fork < m.facts.RoundTrip {
			f.What = fmt.Sprintf("%s took %v to answer PING", m.Addr, delay)
			f.Sure = "measured only once, from this machine"
		}
		f.What += fmt.Sprintf(", and its node timeout is %v", timeout)
	}
	if len(slow) == 0 {
		return nil
	}
	f.Nodes, f.Do = addrs(slow...), p.raise("cluster-node-timeout", float64(4*longest.Milliseconds()))
	return []Finding{f}
}

func numberIn(text string) float64 {
	var n float64
	fmt.Sscanf(text, "%g", &n)
	return n
}

// memoryNoPolicy finds caches, whose keys mostly expire, that cannot evict keys.
func memoryNoPolicy(p *clusterView) []Finding {
	var caches []*member
	for _, s := range p.shards {
		m := s.primary
		const mostly = 0.9
		if m.number("maxmemory") > 0 && m.info("maxmemory_policy") == "noeviction" && m.keys() > 0 &&
			float64(m.expiring()) >= mostly*float64(m.keys()) {
			caches = append(caches, m)
		}
	}
	if len(caches) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Advice,
		Nodes:    addrs(caches...), What: fmt.Sprintf(
			"maxmemory is set and maxmemory-policy is noeviction on %s, where nearly all keys expire",
			names(caches)),
		Sure: "noeviction is correct if the data must not be lost",
		How: "if it is a cache, set maxmemory-policy to volatile-lru: a full node then deletes keys that have an " +
			"expiry, before their time",
	}}
}

func certificateEnds(p *clusterView) (found []Finding) {
	byEnd := map[time.Time][]*member{}
	for _, m := range p.running() {
		if end := m.facts.CertificateEnds; !end.IsZero() && end.Sub(p.At) < p.options.Limits.Certificate {
			byEnd[end] = append(byEnd[end], m)
		}
	}
	for _, end := range slices.SortedFunc(maps.Keys(byEnd), time.Time.Compare) {
		members := byEnd[end]
		f := Finding{
			Severity: Risk, Nodes: addrs(members...), key: end.String(),
			What: fmt.Sprintf("the certificate of %s expires in %s, on %s", names(members), days(end.Sub(p.At)),
				end.UTC().Format("2 January 2006 15:04 UTC")),
			How: "replace the certificate files, then make the nodes load them by setting tls-cert-file again",
		}
		for _, m := range members {
			if file := m.option("tls-cert-file"); file != "" {
				f.Do = append(f.Do, p.cli(m, "CONFIG", "SET", "tls-cert-file", file))
			}
		}
		if end.Before(p.At) {
			f.Severity, f.What = Problem,
				fmt.Sprintf("the certificate of %s expired on %s", names(members),
					end.UTC().Format("2 January 2006 15:04 UTC"))
		}
		found = append(found, f)
	}
	return found
}

func days(d time.Duration) string {
	const day = 24 * time.Hour
	if d < 2*day {
		return count(int(d.Hours()), "hour")
	}
	return count(int(d/day), "day")
}
