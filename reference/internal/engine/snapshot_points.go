package engine

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// savePoint triggers a save after a number of changes and seconds.
type savePoint struct {
	millis  clock.Millis
	changes int
}

// savePoints parses the option save, which is valid.
func savePoints(text string) []savePoint {
	var points []savePoint
	words := strings.Fields(text)
	for i := 0; i+1 < len(words); i += 2 {
		seconds, _ := strconv.ParseInt(words[i], 10, 64)
		changes, _ := strconv.Atoi(words[i+1])
		points = append(points, savePoint{clock.Millis(seconds) * 1000, changes})
	}
	return points
}
