package engine

import "github.com/clusterspec/clusterspec/reference/resp"

// CountTrue returns how many conditions are true.
func CountTrue(conditions ...bool) (n int) {
	for _, holds := range conditions {
		if holds {
			n++
		}
	}
	return n
}

// flag returns 1 for true and 0 for false.
func flag(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// WriteStrings writes an array of bulk strings.
func WriteStrings(w *resp.Writer, all []string) {
	w.Array(len(all))
	for _, one := range all {
		w.BulkString(one)
	}
}

// WriteNumber writes a field of a map.
func (c *Call) WriteNumber(name string, n int64) {
	c.Reply.BulkString(name)
	c.Reply.Int(n)
}
