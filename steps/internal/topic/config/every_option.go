package config

import (
	_ "embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps that check what holds for every option that CONFIG GET names.

func (t *topic) everyOptionActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`every option of node `+step.Node+` gets another value`, t.changeEveryOption),
		step.Define(`every option of node `+step.Node+` gets its first value again, all of them at once`,
			t.resetEveryOption),
	}
}

func (t *topic) everyOptionStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every option of node `+step.Node+` has the value that it was given`, t.optionsAreAsGiven),
		step.Define(`a CONFIG SET of every option of node `+step.Node+` that fails for "([^"]*)" changes none`,
			t.failedSetChangesNothing),
	}
}

// givenOptions has a node's original options, and those that it should have now.
type givenOptions struct{ first, now map[string]string }

// changedOptions are the options of Redis up to 8.8, Valkey up to 9.1 and the reference that get another value. Left
// out are those that some version cannot change at runtime, and those that the harness needs to reach the node. The
// options of modules and of later releases have rules that are not known here, and only have to keep their values.
//
//go:embed changed_options.txt
var changedOptions string

// isChanged reports whether the steps give an option another value.
func isChanged(name string) bool { return slices.Contains(strings.Fields(changedOptions), name) }

// otherValues has valid values for the options with a special format, exactly as CONFIG GET returns them.
var otherValues = map[string]string{
	"array-slice-size": "8192",
	"client-output-buffer-limit": "normal 900000000 800000000 50 slave 300000000 200000000 30 " +
		"pubsub 70000000 6000000 5",
	"availability-zone":                      "zone-1",
	"cluster-announce-client-ipv4":           "127.0.0.1",
	"cluster-announce-client-ipv6":           "::1",
	"cluster-announce-hostname":              "host.example",
	"cluster-announce-human-nodename":        "some-node",
	"cluster-announce-ip":                    "127.0.0.1",
	"latency-tracking-info-percentiles":      "25 75.5",
	"locale-collate":                         "C",
	"maxclients":                             "900",
	"maxmemory":                              "4000000001",
	"maxmemory-clients":                      "1000000001",
	"notify-keyspace-events":                 "AKE",
	"oom-score-adj-values":                   "1 201 801",
	"proc-title-template":                    "{title} on {listen-addr}",
	"save":                                   "5000 7 900 80000",
	"shutdown-on-sigint":                     "nosave now",
	"shutdown-on-sigterm":                    "nosave now",
	"timeout":                                "1001",
	"tls-ciphers":                            "DEFAULT",
	"tls-ciphersuites":                       "TLS_AES_256_GCM_SHA384",
	"tls-protocols":                          "TLSv1.2",
	"slot-migration-max-failover-repl-bytes": "1",
}

// anyText is a value for options that accept any text. The configuration file needs quotes for it.
const anyText = `a "b" #c\`

// choices matches the error that lists the values of an option.
var choices = regexp.MustCompile(`one of the following: (.*)$`)

// optionsOf returns what CONFIG GET * shows.
func (t *topic) optionsOf(m *cluster.Member) (map[string]string, error) {
	reply, err := t.Ask(m, "CONFIG", "GET", "*")
	if err != nil {
		return nil, err
	}
	all := map[string]string{}
	for i := 0; i+1 < len(reply.Items); i += 2 {
		all[reply.Items[i].Text] = reply.Items[i+1].Text
	}
	const least = 150 // Redis 6.2 has more
	return all, t.Check(m.Name, len(all) >= least, fmt.Sprintf("%d options", len(all)), fmt.Sprintf("%d", least))
}

// changeEveryOption gives each option another value in a request of its own.
func (t *topic) changeEveryOption(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	first, err := t.optionsOf(m)
	if err != nil {
		return err
	}
	t.Reusable = false // until each option has its first value again
	t.options = givenOptions{first, maps.Clone(first)}
	var names []string
	for name := range first {
		if isChanged(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	choices, err := t.choicesOf(m, names)
	if err != nil {
		return err
	}
	for _, name := range names {
		t.options.now[name] = anotherValue(name, first[name], choices[name])
	}
	return t.setOptions(m, names)
}

// choicesOf returns the values that an option may have, as the error for a wrong one lists them.
func (t *topic) choicesOf(m *cluster.Member, names []string) (map[string][]string, error) {
	var requests [][]string
	for _, name := range names {
		requests = append(requests, []string{"CONFIG", "SET", name, anyText})
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	all := map[string][]string{}
	for i, reply := range replies {
		if found := choices.FindStringSubmatch(reply.Text); reply.IsError() && found != nil {
			all[names[i]] = strings.Split(found[1], ", ")
		}
	}
	return all, err
}

// anotherValue returns a valid value that differs from the current one.
func anotherValue(name, value string, choices []string) string {
	n, err := strconv.Atoi(value)
	switch other := otherValues[name]; {
	case other != "":
		return other
	case value == "yes" && choices == nil:
		return "no"
	case value == "no" && choices == nil:
		return "yes"
	case choices != nil && choices[0] != value:
		return choices[0]
	case choices != nil:
		return choices[1]
	case err == nil:
		return strconv.Itoa(n + 1)
	}
	return anyText
}

// setOptions sends a CONFIG SET for each option.
func (t *topic) setOptions(m *cluster.Member, names []string) error {
	var requests [][]string
	for _, name := range names {
		requests = append(requests, []string{"CONFIG", "SET", name, t.options.now[name]})
	}
	replies, err := t.Client("first").Pipeline(m, requests...)
	for i, reply := range replies {
		if err == nil {
			err = t.CheckAccepted(m, requests[i], reply)
		}
	}
	return err
}

// optionsAreAsGiven compares all options, also those that were not changed.
func (t *topic) optionsAreAsGiven(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	now, err := t.optionsOf(m)
	if err != nil {
		return err
	}
	return t.checkOptions(m, now, t.options.now)
}

func (t *topic) checkOptions(m *cluster.Member, got, want map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if err := t.CheckEqual(m.Name, fmt.Sprintf("%s %q", name, got[name]),
			fmt.Sprintf("%s %q", name, want[name])); err != nil {
			return err
		}
	}
	return nil
}

// resetEveryOption gives all options their first values in one request.
func (t *topic) resetEveryOption(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	request, reply, err := t.setTogether(m, t.options.first)
	if err == nil {
		err = t.CheckAccepted(m, request, reply)
	}
	if err == nil {
		t.options.now, t.Reusable = t.options.first, true
	}
	return err
}

// failedSetChangesNothing checks that a CONFIG SET with one failing option changes none of the others.
func (t *topic) failedSetChangesNothing(name, failing string) error {
	m, args, err := t.NodeAndCommand(name, failing)
	if err != nil {
		return err
	}
	_, reply, err := t.setTogether(m, t.options.first, args...)
	if err != nil {
		return err
	}
	if err := t.Check(name, reply.IsError(), show.Reply(reply), "an error"); err != nil {
		return err
	}
	return t.optionsAreAsGiven(name)
}

var duplicate = regexp.MustCompile(`argument '(.*)'\) - duplicate parameter`)

// setTogether sets all changeable options in one CONFIG SET. It drops the aliases that the node rejects as duplicates.
func (t *topic) setTogether(
	m *cluster.Member, values map[string]string, last ...string,
) (request []string, reply wire.Value,
	err error) {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if isChanged(name) {
			names = append(names, name)
		}
	}
	for range values {
		request = []string{"CONFIG", "SET"}
		for _, name := range names {
			request = append(request, name, values[name])
		}
		reply, err = t.Client("first").Do(m, append(request, last...)...)
		twice := duplicate.FindStringSubmatch(reply.Text)
		if err != nil || twice == nil {
			break
		}
		names = slices.DeleteFunc(names, func(name string) bool { return name == twice[1] })
	}
	return request, reply, err
}
