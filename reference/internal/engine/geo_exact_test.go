package engine

import "testing"

// The distances are what GEOSEARCHSTORE with STOREDIST keeps on redis-server 7.0.15, in metres.
func TestStoredDistancesHaveTheDigitsOfRedis(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.do(s, "GEOADD", "{g}", "13.361389", "38.115556", "Palermo", "15.087269", "37.502669", "Catania")
	b.do(s, "GEOSEARCHSTORE", "d{g}", "{g}", "FROMLONLAT", "15", "37", "BYRADIUS", "200", "km", "STOREDIST")
	b.want(s, "*4\r\n$7\r\nCatania\r\n$18\r\n56.441257870158204\r\n$7\r\nPalermo\r\n$18\r\n190.44242984775784\r\n",
		"ZRANGE", "d{g}", "0", "-1", "WITHSCORES")
}
