package result

// Growth is a cost by size, such as bytes on the bus by number of nodes, or memory per key by number of keys.
type Growth struct {
	ID    string `json:"id"`    // "nodes/bus-bytes"
	Title string `json:"title"` // "bytes per second that a node sends on the bus"
	X     string `json:"x"`     // what grows: "nodes"
	Unit  string `json:"unit"`  // of the cost
	Lines []Line `json:"lines"` // one for each target
	Note  string `json:"note,omitempty"`
}

// Line is the values of one target.
type Line struct {
	Name   string  `json:"name"`
	Points []Point `json:"points"`
	// Stopped is why there are no further points.
	Stopped string `json:"stopped,omitempty"`
}

// Point is a cost at a size.
type Point struct {
	X float64 `json:"x"`
	Y float64 `json:"y"`
}
