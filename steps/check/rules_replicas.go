package check

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// replicaRules are about replacing a primary without losing data.
func replicaRules() []rule {
	return []rule{
		{"no-replica", true, "If the primary fails, its slots are down until it restarts.", noReplica},
		{"full-coverage", true, "With cluster-require-full-coverage yes, the whole cluster stops if one shard fails.",
			fullCoverage},
		{"replica-cut-off", true,
			"It receives no writes. After cluster-replica-validity-factor node timeouts, it can no longer take over.",
			replicaCutOff},
		{"replica-behind", true, "If it takes over, the writes that it has not received are lost.", replicaBehind},
		{"backlog-short", false,
			"A replica that misses more writes than the backlog holds needs a full synchronization, which costs the " +
				"primary memory and time.", backlogShort},
		{"replica-buffer", false,
			"The primary disconnects a replica whose output buffer is full. The replica then starts a full " +
				"synchronization, and may never finish one.", replicaBuffer},
		{"no-persistence", false,
			"A primary that restarts within the node timeout comes back empty, and its replicas then discard their " +
				"data too.", noPersistence},
		{"save-failed", false,
			"The data on disk is out of date, and by default the node rejects writes until a save succeeds.",
			saveFailed},
	}
}

// workingReplicas returns the replicas that could take over.
func (p *clusterView) workingReplicas(s *shard) []*member {
	return slices.DeleteFunc(slices.Clone(s.replicas), func(m *member) bool { return !p.working(m) })
}

// unprotected returns the primaries without a working replica, unless another finding says why.
func (p *clusterView) unprotected() (all []*member) {
	for _, s := range p.shards {
		if len(p.workingReplicas(s)) == 0 && !s.primary.explained && len(unexplained(s.replicas)) == len(s.replicas) {
			all = append(all, s.primary)
		}
	}
	return all
}

func noReplica(p *clusterView) []Finding {
	alone := p.unprotected()
	if len(alone) == 0 {
		return nil
	}
	f := Finding{
		Severity: Risk, Nodes: addrs(alone...),
		key: names(alone), What: fmt.Sprintf("%s of %s no working replica: %s", fmt.Sprint(len(alone)),
			count(len(p.shards), "shard")+has(len(alone)), names(alone)),
		How: "start an empty node for each, and add it with clusterspec ctl add HOST:PORT --replica-of PRIMARY",
	}
	var recruits []*member
	if f.Do, recruits, alone = p.recruit(alone); len(recruits) > 0 {
		f.explains = idsOf(recruits...) // they are not to get slots
		how := "use the primaries that have neither slots nor keys: " + names(recruits)
		if len(alone) > 0 {
			how += ". For the other shards, " + f.How
		}
		f.How = how
	}
	spare := p.spareReplicas()
	if len(alone) > 0 && len(spare) >= len(alone) && len(only(alone, (*member).answers)) == len(alone) {
		f.How = "use replicas that other shards can spare"
		if len(recruits) > 0 {
			f.How += ", and the primaries that have neither slots nor keys: " + names(recruits)
		}
		for _, m := range alone {
			f.Do = append(f.Do, p.ctl("replicate", takeFor(m, &spare).ID, "--of", m.ID))
		}
		f.How += switchStake
	}
	return []Finding{f}
}

// switchStake is a further sentence about a replica that changes shards.
const switchStake = ". If its new primary fails before it has synchronized, a replica may be elected without the " +
	"shard's keys; cluster-replica-no-failover prevents that meanwhile"

// takeFor takes a node out of a list for a primary, on another host if there is one.
func takeFor(primary *member, nodes *[]*member) *member {
	i := max(0, slices.IndexFunc(*nodes, func(m *member) bool { return m.place() != primary.place() }))
	taken := (*nodes)[i]
	*nodes = slices.Delete(*nodes, i, i+1)
	return taken
}

// recruit returns the commands that make unused primaries the replicas of some others, those that it uses, and the
// primaries that get none.
func (p *clusterView) recruit(primaries []*member) (commands []string, recruits, left []*member) {
	unused := only(unexplained(p.primaries()), p.isUnused)
	for _, m := range primaries {
		if len(unused) == 0 || !m.answers() {
			left = append(left, m)
			continue
		}
		recruit := takeFor(m, &unused)
		commands, recruits = append(commands, p.ctl("replicate", recruit.ID, "--of", m.ID)), append(recruits, recruit)
	}
	return commands, recruits, left
}

// isUnused reports whether a primary is known to have no slots, keys or replicas, and is not about to get slots.
func (p *clusterView) isUnused(m *member) bool {
	return m.SlotCount() == 0 && m.facts.keys != nil && m.keys() == 0 && len(m.Open) == 0 && !m.facts.moves.atomic &&
		!slices.Contains(p.owners[:], nil) && !slices.ContainsFunc(p.members, func(other *member) bool {
		return other.PrimaryID == m.ID || slices.ContainsFunc(other.Open, isWith(m))
	})
}

// follows reports whether a replica has its primary's data, and receives its writes.
func (m *member) follows() bool { return !m.explained && m.info("master_link_status") == "up" }

// spareReplicas returns replicas whose data is also on a primary and on another replica, elsewhere if there is one.
func (p *clusterView) spareReplicas() (spare []*member) {
	for _, s := range p.shards {
		if following := only(s.replicas, (*member).follows); len(following) > 1 && s.primary.answers() {
			kept := max(0, slices.IndexFunc(following, func(r *member) bool { return r.place() != s.primary.place() }))
			spare = append(spare, slices.Delete(following, kept, kept+1)...)
		}
	}
	return spare
}

func has(n int) string {
	if n == 1 {
		return " has"
	}
	return " have"
}

func fullCoverage(p *clusterView) []Finding {
	alone := p.unprotected()
	if len(alone) == 0 || len(p.shards) < 2 {
		return nil
	}
	var strict []*member
	for _, m := range p.running() {
		if m.option("cluster-require-full-coverage") == "yes" {
			strict = append(strict, m)
		}
	}
	if len(strict) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Risk, Nodes: addrs(strict...), key: "coverage",
		What: fmt.Sprintf("losing only %s stops all %s: cluster-require-full-coverage is yes", alone[0].Addr,
			count(len(p.shards), "shard")),
		How: "if the application can work with a part of its data, let the other shards go on" + inFilesToo,
		Do:  p.configure(strict, "cluster-require-full-coverage", "no"),
	}}
}

const linkHelp = "check its log for a wrong password (masterauth, masteruser), a closed port or a buffer limit"

func replicaCutOff(p *clusterView) (found []Finding) {
	for _, m := range unexplained(p.running()) {
		primary := p.byID[m.PrimaryID]
		if m.isPrimary() || m.info("master_link_status") != "down" || primary != nil && primary.explained {
			continue
		}
		what, sure := fmt.Sprintf("%s has no link to its primary, %s", m.Addr, p.addrOf(m.PrimaryID)), ""
		if m.info("master_sync_in_progress") == "1" || p.waitsForData(m) {
			what, sure = fmt.Sprintf(
				"%s is in a full synchronization with its primary, %s", m.Addr, p.addrOf(m.PrimaryID)),
				"this ends when the synchronization completes"
		}
		how := linkHelp
		if slices.Contains(p.endangered(), m) {
			how = p.lastCopyStake(m) + ". Then " + how
		} else if m.keys() > 0 && (primary == nil || !primary.continues(m)) {
			how += fmt.Sprintf(". It discards its %s when it connects: if the primary may have lost data, first save "+
				"them with BGSAVE and copy the file", count(int(m.keys()), "key"))
		}
		found = append(found,
			Finding{Severity: Problem, Nodes: addrs(m), key: m.ID, What: what, Sure: sure, How: how})
	}
	return found
}

// waitsForData reports whether a full synchronization of the replica is about to begin.
func (p *clusterView) waitsForData(m *member) bool {
	primary := p.byID[m.PrimaryID]
	if primary == nil {
		return false
	}
	for _, r := range primary.listedReplicas() {
		if r["port"] == strconv.Itoa(m.Port) && r["state"] != "online" {
			return true
		}
	}
	return false
}

// listedReplicas returns the replicas in INFO replication with their fields.
func (m *member) listedReplicas() (all []map[string]string) {
	for i := 0; m.info("slave"+strconv.Itoa(i)) != ""; i++ {
		fields := map[string]string{}
		for _, pair := range strings.Split(m.info("slave"+strconv.Itoa(i)), ",") {
			name, value, _ := strings.Cut(pair, "=")
			fields[name] = value
		}
		all = append(all, fields)
	}
	return all
}

// replicaBehind checks how long ago each replica last acknowledged writes to its primary.
func replicaBehind(p *clusterView) (found []Finding) {
	for _, s := range p.shards {
		for _, fields := range s.primary.listedReplicas() {
			lag, _ := strconv.ParseFloat(fields["lag"], 64)
			if fields["state"] != "online" || lag < p.options.Limits.ReplicaLag {
				continue
			}
			addr := net.JoinHostPort(fields["ip"], fields["port"])
			if slices.ContainsFunc(s.replicas, func(m *member) bool { return m.Addr == addr && m.explained }) {
				continue
			}
			found = append(found, Finding{
				Severity: Risk, Nodes: []string{addr},
				key: addr, What: fmt.Sprintf("%s has not acknowledged anything to %s for %.0f s", addr,
					s.primary.Addr, lag),
				How: "look for slow commands or network saturation on that host",
			})
		}
	}
	return found
}

// writeRate returns how many bytes per second a primary sends to each replica: the current rate or the average since
// its start, whichever is greater. A node inherits its offset from its files or its former primary, so the average only
// counts what was added since, and no more than clients have sent.
func (m *member) writeRate() float64 {
	own := min(m.number("master_repl_offset")-max(0, m.number("second_repl_offset")), m.number("total_net_input_bytes"))
	return max(m.rates().written, own/max(1, m.number("uptime_in_seconds")))
}

// backlogShort reports all primaries in one finding, with the numbers of the shortest backlog. For primaries that have
// just started it is only advice, because the writes may have been the initial import.
func backlogShort(p *clusterView) []Finding {
	const comfortable, firstData = 60, 3600 // seconds
	var short []*member
	shortest, fastest, severity := p.options.Limits.BacklogSeconds, 0.0, Advice
	for _, s := range p.shards {
		backlog, rate := s.primary.number("repl_backlog_size"), s.primary.writeRate()
		if len(s.replicas) == 0 || backlog == 0 || rate == 0 || backlog/rate >= p.options.Limits.BacklogSeconds {
			continue
		}
		short = append(short, s.primary)
		shortest, fastest = min(shortest, backlog/rate), max(fastest, rate)
		now := s.primary.rates().written
		if s.primary.number("uptime_in_seconds") >= firstData ||
			now > 0 && backlog/now < p.options.Limits.BacklogSeconds {
			severity = Risk
		}
	}
	if len(short) == 0 {
		return nil
	}
	wanted := fastest * comfortable
	f := Finding{
		Severity: severity, Nodes: addrs(short...), key: "backlog",
		What: fmt.Sprintf("the backlog of %s holds only %.1f s of writes (%s per second)", names(short), shortest,
			size(fastest)),
		How: fmt.Sprintf("a minute of writes needs a repl-backlog-size of %s, for which not all nodes have room; "+
			"the backlog counts towards maxmemory, so it could evict keys", size(wanted)),
	}
	if !slices.ContainsFunc(p.running(), func(m *member) bool { return m.room() < 2*wanted }) {
		f.How, f.Do = "make it hold a minute of writes"+inFilesToo, p.raise("repl-backlog-size", wanted)
	}
	if severity == Advice {
		f.Sure = "the rate is an average since startup, and may include the initial import"
	}
	return []Finding{f}
}

// replicaBuffer compares the buffer limit for replicas with the writes that arrive during a full synchronization.
func replicaBuffer(p *clusterView) []Finding {
	const sentPerSecond = 100 << 20 // a full synchronization is rarely faster
	var tight []*member
	f, needed := Finding{Severity: Risk}, 0.0
	for _, s := range p.shards {
		m := s.primary
		limit, backlog := replicaLimit(m.option("client-output-buffer-limit")), m.number("repl_backlog_size")
		during := m.writeRate() * m.number("used_memory") / sentPerSecond
		switch {
		case limit == 0 || len(s.replicas) == 0:
			continue
		case limit < backlog && m.isBeforeRedis7(): // later versions raise the limit to the backlog
			f.What, f.Sure = fmt.Sprintf("to %s, less than the backlog of %s", size(limit), size(backlog)), ""
		case max(limit, backlog) < during:
			f.What = fmt.Sprintf("to %s, but about %s are written during a full synchronization",
				size(max(limit, backlog)), size(during))
			f.Sure = "an estimate that assumes a synchronization at 100 MB per second"
		default:
			continue
		}
		tight, needed = append(tight, m), max(needed, 2*backlog, 2*during)
	}
	if len(tight) == 0 {
		return nil
	}
	lower := only(p.running(), func(m *member) bool {
		limit := replicaLimit(m.option("client-output-buffer-limit"))
		return limit > 0 && limit < needed
	})
	f.Nodes, f.What = addrs(tight...), "the output buffer of replicas on "+names(tight)+" is limited "+f.What
	f.How = "raise the limit" + inFilesToo
	f.Do = p.configure(lower, "client-output-buffer-limit", fmt.Sprintf("replica %.0f 0 0", needed))
	return []Finding{f}
}

// replicaLimit returns the hard limit for replicas in client-output-buffer-limit, which has a name and three numbers
// for each class.
func replicaLimit(option string) float64 {
	words := strings.Fields(option)
	for i := 0; i+1 < len(words); i++ {
		if words[i] == "slave" || words[i] == "replica" {
			n, _ := strconv.ParseFloat(words[i+1], 64)
			return n
		}
	}
	return 0
}

// appendOnlyStake is a further sentence about turning on the append-only file.
const appendOnlyStake = ". Put appendonly yes into a configuration file only after the node has written its first " +
	"append-only file (aof_rewrite_in_progress and aof_rewrite_scheduled are 0): without one it starts empty"

func noPersistence(p *clusterView) []Finding {
	var bare []*member
	supervised := false
	for _, s := range p.shards {
		m := s.primary
		// a cache may restart empty
		if !m.answers() || m.facts.Options == nil || len(s.replicas) == 0 ||
			strings.HasPrefix(m.info("maxmemory_policy"), "allkeys") {
			continue
		}
		if m.option("save") == "" && m.option("appendonly") == "no" {
			bare = append(bare, m)
			by := m.info("process_supervised")
			supervised = supervised || by == "systemd" || by == "upstart"
		}
	}
	if len(bare) == 0 {
		return nil
	}
	f := Finding{
		Severity: Advice,
		Nodes:    addrs(bare...), What: fmt.Sprintf(
			"persistence is off on %s: save is empty and appendonly is no", names(bare)),
		Sure: "this only matters if the node is restarted automatically, which this check cannot see",
		How: "delay restarts of a primary until a replica has taken over, or turn on the append-only file" +
			appendOnlyStake,
		Do: p.configure(only(p.running(), func(m *member) bool { return m.option("appendonly") == "no" }),
			"appendonly", "yes"),
	}
	if supervised {
		f.Severity, f.Sure = Risk, "systemd or upstart supervises it, and may restart it immediately"
	}
	return []Finding{f}
}

func saveFailed(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		var failed, commands []string
		for _, save := range []struct{ field, what, again string }{
			{"rdb_last_bgsave_status", "last snapshot", "BGSAVE SCHEDULE"},
			{"aof_last_bgrewrite_status", "last rewrite of the append-only file", "BGREWRITEAOF"},
			{"aof_last_write_status", "last write to the append-only file", ""}, // the node tries again by itself
		} {
			if m.info(save.field) != "err" {
				continue
			}
			failed = append(failed, "the "+save.what)
			if save.again != "" {
				commands = append(commands, p.cli(m, strings.Fields(save.again)...))
			}
		}
		if len(failed) > 0 {
			found = append(found, Finding{
				Severity: Problem, Nodes: addrs(m), key: m.ID, What: list(failed) + " of " + m.Addr + " failed",
				How: "do not restart it; check its log, and the free space and permissions of " +
					cmp.Or(m.option("dir"), "its folder") + ", then let it save again, which replaces its files",
				Do: commands,
			})
		}
	}
	return found
}
