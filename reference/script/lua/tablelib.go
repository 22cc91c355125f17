package lua

var tableFunctions = Functions{
	"concat": func(c Call) int {
		separator := c.optText(2, "")
		t := c.Table(1)
		i, last := c.OptInt32(3, 1), 0
		if c.Arg(4).IsNil() {
			last = t.Len()
		} else {
			last = c.Int32(4)
		}
		size := max(last-i, 0) * len(separator)
		c.t.checkSize(size)
		for k := i; k <= last; k++ {
			c.Spend(1)
			if v := t.Index(k); v.isString() {
				size += len(v.str())
			} else if !v.isNumber() {
				c.Fail("invalid value (%s) at index %d in table for 'concat'", v.Kind(), k)
			}
		}
		c.t.charge(size)
		all := make([]byte, 0, size)
		for ; i <= last; i++ {
			if v := t.Index(i); v.isString() {
				all = append(all, v.str()...)
			} else {
				all = AppendNumber(all, v.num(), 14)
			}
			if i < last {
				all = append(all, separator...)
			}
		}
		return c.Return(String(unsafeString(all)))
	},
	"foreach": func(c Call) int {
		t, f := c.Table(1), c.Function(2)
		for key, value, ok := t.Next(Nil); !key.IsNil() || !ok; key, value, ok = t.Next(key) {
			if !ok {
				c.t.failHere("invalid key to 'next'")
			}
			if v := c.t.call(f.Value(), key, value); !v.IsNil() {
				return c.Return(v)
			}
		}
		return 0
	},
	"foreachi": func(c Call) int {
		t, f := c.Table(1), c.Function(2)
		for i, n := 1, t.Len(); i <= n; i++ {
			if v := c.t.call(f.Value(), Int(i), t.Index(i)); !v.IsNil() {
				return c.Return(v)
			}
		}
		return 0
	},
	"getn": func(c Call) int { return c.Return(Int(c.Table(1).Len())) },
	"setn": func(c Call) int {
		c.Table(1)
		return c.Fail("'setn' is obsolete")
	},
	"maxn": func(c Call) int {
		most := 0.0
		t := c.Table(1)
		c.Spend((len(t.list) + len(t.nodes)) / 8)
		t.Each(func(key, _ Value) bool {
			if f, ok := key.Num(); ok && f > most {
				most = f
			}
			return true
		})
		return c.Return(Number(most))
	},
	"insert": func(c Call) int {
		t := c.Table(1)
		end := t.Len() + 1
		switch c.n {
		case 2:
			c.Writable(1).SetIndex(end, c.Arg(2))
			return 0
		case 3:
		default:
			c.Fail("wrong number of arguments to 'insert'")
		}
		at := c.Int32(2)
		c.Writable(1)
		end = max(end, at)
		c.Spend((end - at) / 4)
		for i := end; i > at; i-- {
			t.SetIndex(i, t.Index(i-1))
		}
		t.SetIndex(at, c.Arg(3))
		return 0
	},
	"remove": func(c Call) int {
		t := c.Table(1)
		end := t.Len()
		at := c.OptInt32(2, end)
		if at < 1 || at > end {
			return 0
		}
		c.Writable(1)
		c.Spend((end - at) / 4)
		removed := t.Index(at)
		for ; at < end; at++ {
			t.SetIndex(at, t.Index(at+1))
		}
		t.SetIndex(end, Nil)
		return c.Return(removed)
	},
	"sort": func(c Call) int {
		t := c.Table(1)
		s := sorter{c, t, Nil}
		if !c.Arg(2).IsNil() {
			s.order = c.Function(2).Value()
		}
		n := t.Len()
		if n > 1 {
			c.Writable(1)
		}
		s.sort(1, n)
		return 0
	},
}

// sorter uses the algorithm of Lua 5.1, so that the order of equal elements is the same.
type sorter struct {
	Call
	table *Table
	order Value
}

func (s *sorter) less(a, b Value) bool {
	s.t.steps--
	if !s.order.IsNil() {
		return s.t.call(s.order, a, b).Truth()
	}
	if s.t.steps < 0 {
		s.Spend(0)
	}
	return s.t.less(a, b)
}

// orderTwo swaps the elements at i and j, i < j, if they are out of order.
func (s *sorter) orderTwo(i, j int) {
	if a, b := s.table.Index(i), s.table.Index(j); s.less(b, a) {
		s.table.SetIndex(i, b)
		s.table.SetIndex(j, a)
	}
}

func (s *sorter) sort(low, high int) {
	t := s.table
	for low < high {
		s.orderTwo(low, high)
		if high-low == 1 {
			return
		}
		middle := (low + high) / 2
		if m, l := t.Index(middle), t.Index(low); s.less(m, l) {
			t.SetIndex(middle, l)
			t.SetIndex(low, m)
		} else {
			s.orderTwo(middle, high)
		}
		if high-low == 2 {
			return
		}
		pivot := t.Index(middle)
		t.SetIndex(middle, t.Index(high-1))
		t.SetIndex(high-1, pivot)
		i, j := low, high-1
		for {
			for i++; s.less(t.Index(i), pivot); i++ {
				if i > high {
					s.Fail("invalid order function for sorting")
				}
			}
			for j--; s.less(pivot, t.Index(j)); j-- {
				if j < low {
					s.Fail("invalid order function for sorting")
				}
			}
			if j < i {
				break
			}
			a, b := t.Index(i), t.Index(j)
			t.SetIndex(i, b)
			t.SetIndex(j, a)
		}
		a, b := t.Index(high-1), t.Index(i)
		t.SetIndex(high-1, b)
		t.SetIndex(i, a)
		if i-low < high-i { // recurse into the smaller part
			s.sort(low, i-1)
			low = i + 1
		} else {
			s.sort(i+1, high)
			high = i - 1
		}
	}
}
