package steps

import (
	"regexp"
	"strings"

	"github.com/cucumber/godog"
)

// Steps that check whether commands treat an expired key that still exists like a missing one.

func (w *World) expiredKeyStatements() []sentence {
	return []sentence{
		{`each of these reads on node ` + one + ` gives the same for "([^"]*)" as for "([^"]*)":`, w.readsAreEqual},
		{`every write command on node ` + one + ` treats an expired key as missing`, w.everyWriteIgnoresExpired},
	}
}

// readsAreEqual sends each command of the table, which names the first key, and the same command with the second key.
func (w *World) readsAreEqual(name, first, second string, table *godog.Table) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	for _, row := range table.Rows[1:] {
		var replies [2]string
		for i, key := range []string{first, second} {
			args, err := w.command(strings.ReplaceAll(row.Cells[0].Value, first, key))
			if err != nil {
				return err
			}
			reply, err := w.client("first").do(m, args...)
			if err != nil {
				return err
			}
			replies[i] = strings.ReplaceAll(reply.String(), key, first)
		}
		if err := w.check(name, replies[0] == replies[1], replies[0]+" in answer to "+row.Cells[0].Value,
			replies[1]); err != nil {
			return err
		}
	}
	return nil
}

// everyWriteIgnoresExpired sends the requests of data_writes.txt twice. The second time, each missing key exists, but
// has expired. The replies and the expiries must be the same.
func (w *World) everyWriteIgnoresExpired(name string) error {
	return w.eachSequence(name, func(m *member, keys string, requests []string) error {
		for _, request := range requests {
			var replies [2]string
			for i, prefix := range []string{keys + "missing:", keys + "expired:"} {
				if i == 1 {
					if err := w.fillWithExpired(m, prefix); err != nil {
						return err
					}
				}
				reply, err := w.sendOfSequence(m, request, prefix)
				if err != nil {
					return err
				}
				expiry, err := w.describeExpiry(m, prefix)
				if err != nil {
					return err
				}
				replies[i] = strings.ReplaceAll(reply.String(), prefix, "$") + expiry
			}
			if err := w.check(name, replies[0] == replies[1] || isRandom.MatchString(request),
				truncate(replies[1])+" in answer to "+request, truncate(replies[0])); err != nil {
				return err
			}
		}
		return nil
	})
}

// isRandom matches requests with different replies each time.
var isRandom = regexp.MustCompile(`^SPOP| \* `)

// fillWithExpired writes a value that expires at once to each key of a sequence that is missing.
func (w *World) fillWithExpired(m *member, prefix string) error {
	c := w.client("first")
	for i := 1; i <= 3; i++ {
		key := prefix + itoa(i)
		reply, err := c.do(m, "EXISTS", key)
		if err != nil {
			return err
		}
		if reply.Text == "0" {
			if _, err := c.do(m, "SET", key, "expired", "PX", "1"); err != nil {
				return err
			}
		}
	}
	_, err := c.do(m, "DEBUG", "SLEEP", "0.002")
	return err
}

// describeExpiry says for each key of a sequence whether it exists, and whether it has an expiry.
func (w *World) describeExpiry(m *member, prefix string) (all string, err error) {
	for i := 1; i <= 3; i++ {
		reply, err := w.client("first").do(m, "PTTL", prefix+itoa(i))
		if err != nil {
			return "", err
		}
		switch reply.Text {
		case "-2":
			all += ", $" + itoa(i) + " is missing"
		case "-1":
			all += ", $" + itoa(i) + " does not expire"
		default:
			all += ", $" + itoa(i) + " expires"
		}
	}
	return all, nil
}
