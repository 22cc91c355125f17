package keyspace

import (
	"errors"
	"iter"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/clusterspec/clusterspec/reference/hnsw"
)

// VectorSet is a vector set: names with a vector and an optional attribute each, and an HNSW graph for searches.
type VectorSet struct {
	VectorForm
	// ID identifies the set within its node.
	ID uint64
	// LastID counts all vectors that were ever added, including replacements.
	LastID uint64

	places     map[string]uint32 // positions by name
	elements   []vectorElement
	free       []uint32 // free positions
	graph      hnsw.Graph
	attributes int
	sorted     []string // sorted names; nil: not sorted yet
	acc        account
}

// VectorForm has the properties that all vectors of a set share.
type VectorForm struct {
	Quantization Quantization
	Dim          int // dimension
	Links        int // links per node of the graph (M)
	// InputDim is the dimension before Projection reduces it to Dim; 0: no reduction.
	InputDim   int
	Projection []float32
}

type vectorElement struct {
	name      string // also the key in places
	attribute []byte // nil: none
	vector    Vector
}

// NewVectorSet returns an empty set.
func NewVectorSet(form VectorForm) *VectorSet {
	s := &VectorSet{VectorForm: form, places: make(map[string]uint32)}
	s.graph = hnsw.Graph{M: form.Links, Distance: s.between}
	s.acc.add(4 * len(form.Projection))
	return s
}

// Projection returns the matrix that reduces the dimension of vectors, row by row: 1 or -1, depending on the parity of
// the common bits of row and column (Hadamard).
func Projection(from, to int) []float32 {
	scale := float32(1 / math.Sqrt(float64(from)))
	matrix := make([]float32, 0, from*to)
	for row := range to {
		for column := range from {
			sign := scale
			for common := row & column; common != 0; common &= common - 1 {
				sign = -sign
			}
			matrix = append(matrix, sign)
		}
	}
	return matrix
}

// Project converts a given vector to the dimension of the set.
func (f *VectorForm) Project(numbers []float32) []float32 {
	projected := make([]float32, f.Dim)
	for i := range projected {
		for j, n := range numbers {
			projected[i] += float32(f.Projection[i*len(numbers)+j] * n)
		}
	}
	return projected
}

// vectorBytes is the approximate memory of an element in the graph.
const vectorBytes = 200

func (s *VectorSet) sizeOf(e *vectorElement) int {
	return vectorBytes + 2*4*s.Links + 2*len(e.name) + len(e.attribute) + 4*len(e.vector.Floats) +
		len(e.vector.Bytes) + 8*len(e.vector.Bits)
}

func (s *VectorSet) between(a, b uint32) float32 {
	return s.elements[a].vector.distance(&s.elements[b].vector, s.Dim)
}

// Set sets the vector of a name, and reports whether the name is new. The set keeps numbers, which must have Dim
// elements. effort is the number of candidates for links (EF).
func (s *VectorSet) Set(name []byte, numbers []float32, effort int, r *rand.Rand) (added bool) {
	e := vectorElement{name: string(name), vector: quantize(numbers, s.Quantization)}
	place, there := s.places[e.name]
	if there {
		e.attribute = s.elements[place].attribute
		s.graph.Delete(place)
		s.acc.add(-s.sizeOf(&s.elements[place]))
		s.elements[place] = e
		s.acc.add(s.sizeOf(&e))
	} else {
		place = s.put(e)
	}
	level := 0
	for level < hnsw.LevelMax && r.IntN(4) == 0 {
		level++
	}
	s.graph.Insert(place, level, effort)
	s.LastID++
	return !there
}

// put adds an element that is not in the graph yet.
func (s *VectorSet) put(e vectorElement) (place uint32) {
	if n := len(s.free); n > 0 {
		place, s.free = s.free[n-1], s.free[:n-1]
		s.elements[place] = e
	} else {
		place = uint32(len(s.elements))
		s.elements = append(s.elements, e)
	}
	s.places[e.name] = place
	s.sorted = nil
	s.acc.add(s.sizeOf(&e))
	if e.attribute != nil {
		s.attributes++
	}
	return place
}

// Delete removes a name and reports whether it existed.
func (s *VectorSet) Delete(name []byte) bool {
	place, there := s.places[string(name)]
	if !there {
		return false
	}
	s.SetAttribute(name, nil)
	s.graph.Delete(place)
	s.acc.add(-s.sizeOf(&s.elements[place]))
	delete(s.places, string(name))
	s.elements[place] = vectorElement{}
	s.free = append(s.free, place)
	s.sorted = nil
	return true
}

// Has reports whether a name exists.
func (s *VectorSet) Has(name []byte) bool {
	_, there := s.places[string(name)]
	return there
}

// Get returns the vector of a name, which is read-only, or nil.
func (s *VectorSet) Get(name []byte) *Vector {
	if place, there := s.places[string(name)]; there {
		return &s.elements[place].vector
	}
	return nil
}

// Attribute returns the attribute of a name, or nil.
func (s *VectorSet) Attribute(name []byte) []byte {
	if place, there := s.places[string(name)]; there {
		return s.elements[place].attribute
	}
	return nil
}

// SetAttribute changes the attribute of a name; nil removes it. It reports whether the name exists.
func (s *VectorSet) SetAttribute(name, attribute []byte) bool {
	place, there := s.places[string(name)]
	if !there {
		return false
	}
	e := &s.elements[place]
	s.acc.add(len(attribute) - len(e.attribute))
	if e.attribute != nil {
		s.attributes--
	}
	e.attribute = nil
	if attribute != nil {
		e.attribute = clone(attribute)
		s.attributes++
	}
	return true
}

// Attributes returns the number of elements with an attribute.
func (s *VectorSet) Attributes() int { return s.attributes }

// Near is a search result.
type Near struct {
	Name      string
	Attribute []byte
	Distance  float32
}

// VectorSearch has the options of a search.
type VectorSearch struct {
	Numbers []float32                   // vector to search for, which is modified
	Count   int                         // largest number of results
	Accepts func(attribute []byte) bool // nil: all; elements without an attribute are never accepted
	Budget  int                         // number of candidates when Accepts is set; 0: no limit
	Exact   bool                        // compare all vectors instead of using the graph
}

// exactNumbers is the size up to which a set is searched without the graph.
const exactNumbers = 1 << 18

// Near returns the elements with the nearest vectors, nearest first.
func (s *VectorSet) Near(q VectorSearch) []Near {
	vector := quantize(q.Numbers, s.Quantization)
	to := func(place uint32) float32 { return vector.distance(&s.elements[place].vector, s.Dim) }
	var accept func(uint32) bool
	if q.Accepts != nil {
		accept = func(place uint32) bool {
			attribute := s.elements[place].attribute
			return attribute != nil && q.Accepts(attribute)
		}
	}
	var found []hnsw.Found
	if q.Exact || s.Len()*s.Dim <= exactNumbers {
		found = s.graph.Scan(to, q.Count, accept)
	} else {
		found = s.graph.Search(to, q.Count, accept, q.Budget)
	}
	return s.named(found)
}

func (s *VectorSet) named(found []hnsw.Found) []Near {
	all := make([]Near, len(found))
	for i, f := range found {
		e := &s.elements[f.Point]
		all[i] = Near{e.name, e.attribute, f.Distance}
	}
	return all
}

// LinksOf returns the neighbours of a name in the graph, from the highest layer down.
func (s *VectorSet) LinksOf(name []byte) (layers [][]Near) {
	place := s.places[string(name)]
	for layer := s.graph.Level(place); layer >= 0; layer-- {
		var found []hnsw.Found
		for _, other := range s.graph.Links(place, layer) {
			found = append(found, hnsw.Found{Point: other, Distance: s.between(place, other)})
		}
		layers = append(layers, s.named(found))
	}
	return layers
}

// Top returns the highest layer of the graph.
func (s *VectorSet) Top() int { return s.graph.Top() }

// Names returns the sorted names, which are read-only.
func (s *VectorSet) Names() []string {
	if s.sorted == nil {
		s.sorted = make([]string, 0, len(s.places))
		for name := range s.places {
			s.sorted = append(s.sorted, name)
		}
		slices.Sort(s.sorted)
	}
	return s.sorted
}

var (
	errVectorTwice = errors.New("a vector comes twice")
	errVectorLink  = errors.New("a vector is linked with one that is not there")
)

// VectorNode is a serialised element.
type VectorNode struct {
	ID        uint64 // not 0
	Name      []byte
	Attribute []byte
	Vector    *Vector
	Links     [][]uint64 // IDs of the neighbours, by layer
}

// Nodes iterates over all elements. The set must not change meanwhile.
func (s *VectorSet) Nodes() iter.Seq[VectorNode] {
	return func(yield func(VectorNode) bool) {
		for place := range s.elements {
			if !s.graph.Has(uint32(place)) {
				continue
			}
			e := &s.elements[place]
			n := VectorNode{ID: uint64(place) + 1, Name: []byte(e.name), Attribute: e.attribute, Vector: &e.vector,
				Links: make([][]uint64, s.graph.Level(uint32(place))+1)}
			for layer := range n.Links {
				for _, other := range s.graph.Links(uint32(place), layer) {
					n.Links[layer] = append(n.Links[layer], uint64(other)+1)
				}
			}
			if !yield(n) {
				return
			}
		}
	}
}

// Restore fills an empty set with serialised elements, after validating them.
func (s *VectorSet) Restore(nodes []VectorNode) error {
	places := make(map[uint64]uint32, len(nodes))
	for _, n := range nodes {
		if _, twice := places[n.ID]; twice || s.Has(n.Name) {
			return errVectorTwice
		}
		e := vectorElement{name: string(n.Name), vector: *n.Vector}
		if len(n.Attribute) > 0 {
			e.attribute = clone(n.Attribute)
		}
		places[n.ID] = s.put(e)
		s.LastID = max(s.LastID, n.ID)
	}
	links := make(map[uint32][][]uint32, len(nodes))
	for _, n := range nodes {
		layers := make([][]uint32, len(n.Links))
		for layer, ids := range n.Links {
			for _, id := range ids {
				other, there := places[id]
				if !there {
					return errVectorLink
				}
				layers[layer] = append(layers[layer], other)
			}
		}
		links[places[n.ID]] = layers
	}
	return s.graph.Restore(links)
}

// Len is the number of elements.
func (s *VectorSet) Len() int { return len(s.places) }

// Type implements Object.
func (s *VectorSet) Type() Type { return VectorSetType }

// Encoding returns "raw", as for all values of Redis modules.
func (s *VectorSet) Encoding() string { return "raw" }

// Clone returns a copy.
func (s *VectorSet) Clone() Object {
	other := NewVectorSet(s.VectorForm)
	other.LastID, other.attributes, other.acc = s.LastID, s.attributes, s.acc.ofClone()
	other.elements, other.free = slices.Clone(s.elements), slices.Clone(s.free)
	for name, place := range s.places {
		other.places[name] = place
	}
	other.graph = s.graph.Clone(other.between)
	return other
}

func (s *VectorSet) account() *account { return &s.acc }

// hold does nothing: vector sets have only one form.
func (s *VectorSet) hold() {}
