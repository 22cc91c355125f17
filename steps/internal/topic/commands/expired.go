package commands

import (
	"strconv"
	"strings"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps that check whether commands treat an expired key that still exists like a missing one.

func (t *topic) expiredKeyStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`each of these reads on node `+step.Node+` gives the same for "([^"]*)" as for "([^"]*)":`,
			t.readsAreEqual),
		step.Define(`every write command on node `+step.Node+` treats an expired key as missing, except:`,
			except(t.everyWriteIgnoresExpired)),
		step.Define(`every write command on node `+step.Node+` treats an expired key as missing`,
			released(t.everyWriteIgnoresExpired, "SPOP ...", "XADD ... * ...")).Deprecated(),
	}
}

// readsAreEqual sends each command of the table, which names the first key, and the same command with the second key.
func (t *topic) readsAreEqual(name, first, second string, table *godog.Table) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		var replies [2]string
		for i, key := range []string{first, second} {
			args, err := t.Command(strings.ReplaceAll(row.Cells[0].Value, first, key))
			if err != nil {
				return err
			}
			reply, err := t.Client("first").Do(m, args...)
			if err != nil {
				return err
			}
			replies[i] = strings.ReplaceAll(reply.String(), key, first)
		}
		if err := t.Check(name, replies[0] == replies[1], replies[0]+" in answer to "+row.Cells[0].Value,
			replies[1]); err != nil {
			return err
		}
	}
	return nil
}

// everyWriteIgnoresExpired sends the requests of writes.txt twice. The second time, each missing key exists, but
// has expired. The replies and the expiries must be the same.
func (t *topic) everyWriteIgnoresExpired(name string, exempt exemptions) error {
	return t.eachSequence(name, func(m *cluster.Member, keys string, requests []string) error {
		for _, request := range requests {
			var replies [2]string
			for i, prefix := range []string{keys + "missing:", keys + "expired:"} {
				if i == 1 {
					if err := t.fillWithExpired(m, prefix); err != nil {
						return err
					}
				}
				reply, err := t.sendOfSequence(m, request, prefix)
				if err != nil {
					return err
				}
				expiry, err := t.describeExpiry(m, prefix)
				if err != nil {
					return err
				}
				replies[i] = strings.ReplaceAll(reply.String(), prefix, "$") + expiry
			}
			if err := t.Check(name, replies[0] == replies[1] || exempt.cover(request),
				show.Text(replies[1])+" in answer to "+request, show.Text(replies[0])); err != nil {
				return err
			}
		}
		return nil
	})
}

// fillWithExpired writes a value that expires at once to each key of a sequence that is missing.
func (t *topic) fillWithExpired(m *cluster.Member, prefix string) error {
	c := t.Client("first")
	for i := 1; i <= 3; i++ {
		key := prefix + strconv.Itoa(i)
		reply, err := c.Do(m, "EXISTS", key)
		if err != nil {
			return err
		}
		if reply.Text == "0" {
			if _, err := c.Do(m, "SET", key, "expired", "PX", "1"); err != nil {
				return err
			}
		}
	}
	_, err := c.Do(m, "DEBUG", "SLEEP", "0.002")
	return err
}

// describeExpiry says for each key of a sequence whether it exists, and whether it has an expiry.
func (t *topic) describeExpiry(m *cluster.Member, prefix string) (all string, err error) {
	for i := 1; i <= 3; i++ {
		reply, err := t.Client("first").Do(m, "PTTL", prefix+strconv.Itoa(i))
		if err != nil {
			return "", err
		}
		switch reply.Text {
		case "-2":
			all += ", $" + strconv.Itoa(i) + " is missing"
		case "-1":
			all += ", $" + strconv.Itoa(i) + " does not expire"
		default:
			all += ", $" + strconv.Itoa(i) + " expires"
		}
	}
	return all, nil
}
