package check

import (
	"fmt"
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

func (p *clusterView) unprotected() (all []*member) {
	for _, s := range p.shards {
		if len(p.workingReplicas(s)) == 0 {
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
	return []Finding{{
		Severity: Risk, Nodes: addrs(alone...),
		key: names(alone), What: fmt.Sprintf("%s of %s no working replica: %s", fmt.Sprint(len(alone)),
			count(len(p.shards), "shard")+has(len(alone)), names(alone)),
		Do: []string{"start another node, then " + p.manager("add-node NEW:PORT") +
			" --cluster-slave --cluster-master-id " + alone[0].ID},
	}}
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
		Do: []string{p.call("CONFIG SET cluster-require-full-coverage no")},
	}}
}

func replicaCutOff(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		if m.isPrimary() || m.info("master_link_status") != "down" {
			continue
		}
		what, sure := fmt.Sprintf("%s has no link to its primary, %s", m.Addr, p.addrOf(m.PrimaryID)), ""
		if m.info("master_sync_in_progress") == "1" || p.waitsForData(m) {
			what, sure = fmt.Sprintf(
				"%s is in a full synchronization with its primary, %s", m.Addr, p.addrOf(m.PrimaryID)),
				"this ends when the synchronization completes"
		}
		found = append(found, Finding{
			Severity: Problem, Nodes: addrs(m), key: m.ID, What: what, Sure: sure,
			Do: []string{p.cli(m, "INFO replication"),
				"check its log for a wrong password (masterauth, masteruser), a closed port or a buffer limit"},
		})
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
			addr := fields["ip"] + ":" + fields["port"]
			found = append(found, Finding{
				Severity: Risk, Nodes: []string{addr},
				key: addr, What: fmt.Sprintf("%s has not acknowledged anything to %s for %.0f s", addr,
					s.primary.Addr, lag),
				Do: []string{p.cliTo(addr, "INFO replication"),
					"look for slow commands or network saturation on that host"},
			})
		}
	}
	return found
}

// writeRate returns how many bytes per second a primary sends to each replica: the current rate or the average since
// its start, whichever is greater.
func (m *member) writeRate() float64 {
	return max(m.writeRateNow(), m.number("master_repl_offset")/max(1, m.number("uptime_in_seconds")))
}

func (m *member) writeRateNow() float64 {
	const kilobyte = 1024
	return m.number("instantaneous_output_repl_kbps") * kilobyte / max(1, m.number("connected_slaves"))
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
		now := s.primary.writeRateNow()
		if s.primary.number("uptime_in_seconds") >= firstData ||
			now > 0 && backlog/now < p.options.Limits.BacklogSeconds {
			severity = Risk
		}
	}
	if len(short) == 0 {
		return nil
	}
	f := Finding{
		Severity: severity, Nodes: addrs(short...), key: "backlog",
		What: fmt.Sprintf("the backlog of %s holds only %.1f s of writes (%s per second)", names(short), shortest,
			size(fastest)),
		Do: []string{p.call("CONFIG SET repl-backlog-size %.0fmb", max(1, fastest*comfortable/(1<<20)))},
	}
	if severity == Advice {
		f.Sure = "the rate is an average since startup, and may include the initial import"
	}
	return []Finding{f}
}

// replicaBuffer compares the buffer limit for replicas with the writes that arrive during a full synchronization.
func replicaBuffer(p *clusterView) (found []Finding) {
	const sentPerSecond = 100 << 20 // a full synchronization is rarely faster
	for _, s := range p.shards {
		limit := replicaLimit(s.primary.option("client-output-buffer-limit"))
		if limit == 0 {
			continue
		}
		backlog, rate := s.primary.number("repl_backlog_size"), s.primary.writeRate()
		during := rate * s.primary.number("used_memory") / sentPerSecond
		f := Finding{Severity: Risk, Nodes: addrs(s.primary)}
		switch {
		case limit < backlog:
			f.What = fmt.Sprintf("%s limits the output buffer of replicas to %s, less than its backlog of %s",
				s.primary.Addr, size(limit), size(backlog))
		case limit < during:
			f.What = fmt.Sprintf(
				"%s limits the output buffer of replicas to %s, but about %s are written during a full synchronization",
				s.primary.Addr, size(limit), size(during))
			f.Sure = "an estimate that assumes a synchronization at 100 MB per second"
		default:
			continue
		}
		f.Do = []string{p.cli(s.primary, `CONFIG SET client-output-buffer-limit "replica %.0f 0 0"`,
			2*max(backlog, during))}
		found = append(found, f)
	}
	return found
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
		Do: []string{p.cli(bare[0], "CONFIG SET appendonly yes"),
			"or delay restarts of a primary until a replica has taken over"},
	}
	if supervised {
		f.Severity, f.Sure = Risk, "systemd or upstart supervises it, and may restart it immediately"
	}
	return []Finding{f}
}

func saveFailed(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		for field, what := range map[string]string{
			"rdb_last_bgsave_status": "last snapshot", "aof_last_write_status": "last write to the append-only file",
			"aof_last_bgrewrite_status": "last rewrite of the append-only file",
		} {
			if m.info(field) == "err" {
				found = append(found, Finding{
					Severity: Problem, Nodes: addrs(m),
					key: m.ID + field, What: fmt.Sprintf("the %s of %s failed", what, m.Addr),
					Do: []string{"check its log, and the free space and permissions of " +
						orElse(m.option("dir"), "its folder"), p.cli(m, "BGSAVE")},
				})
			}
		}
	}
	return found
}

func orElse(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}
