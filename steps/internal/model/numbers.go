package model

import (
	"math/big"
	"math/rand/v2"
	"strconv"
)

// numberModel simulates INCR and its relatives, near the limits and with texts that look like numbers.
type numberModel struct {
	keys []string
	data map[string]string
}

func (m *numberModel) Next(r *rand.Rand) ([]string, string) {
	key := OneOf(r, m.keys...)
	v, is := m.data[key]
	if r.IntN(4) == 0 {
		m.data[key] = OneOf(r, "0", "-1", "9223372036854775807", "-9223372036854775808", "9223372036854775800",
			"-9223372036854775800", "9223372036854775808", "-0", "+1", "01", " 1", "1 ", "", "1.0", "1e3", "x", "0x10",
			"7")
		return Argv("SET", key, m.data[key]), ReplyOK
	}
	now, err := strconv.ParseInt(v, 10, 64)
	isNumber := !is || err == nil && strconv.FormatInt(now, 10) == v
	by := OneOf[int64](r, 1, 7, -7, 1<<62, -1<<62, 1<<63-1, -1<<63)
	request, change := Argv("INCRBY", key, by), big.NewInt(by)
	switch r.IntN(4) {
	case 0:
		request, change = Argv("INCR", key), big.NewInt(1)
	case 1:
		request, change = Argv("DECR", key), big.NewInt(-1)
	case 2:
		request, change = Argv("DECRBY", key, by), new(big.Int).Neg(change)
		if by == -1<<63 {
			return request, replyError
		}
	}
	after := new(big.Int).Add(big.NewInt(now), change)
	if !isNumber || !after.IsInt64() {
		return request, replyError
	}
	m.data[key] = after.String()
	return request, after.String()
}
