package rdb

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// vectorSetID is the module id of vector sets with encoding version 1: nine characters with six bits each, and the
// version in ten bits.
var vectorSetID = moduleID("vectorset")

func moduleID(name string) (id uint64) {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	for i := range len(name) {
		for n := range len(letters) {
			if letters[n] == name[i] {
				id = id<<6 | uint64(n)
			}
		}
	}
	return id << 10
}

// The parts of a vector set other than elements.
const (
	hasProjection = 1 << iota
	hasAttributes
)

// The limits of Redis, for detecting damage.
const (
	vectorDimMax   = 1 << 16
	vectorLinksMax = 4 * 4096
	vectorTopMax   = 255
)

// moduleWriter appends the items of a module's value.
type moduleWriter struct {
	buf  []byte
	pack *packer
}

func (w *moduleWriter) number(n uint64) {
	w.buf = appendLength(appendLength(w.buf, moduleUnsigned), n)
}

func (w *moduleWriter) text(text []byte) {
	w.buf = appendText(appendLength(w.buf, moduleText), text, w.pack)
}

// appendVectorSet appends a vector set with its graph, in the format of Redis's module.
func appendVectorSet(dst []byte, s *keyspace.VectorSet, pack *packer) []byte {
	w := moduleWriter{appendLength(dst, vectorSetID), pack}
	w.number(uint64(s.Dim))
	w.number(uint64(s.Len()))
	w.number(uint64(s.Quantization) | uint64(s.Links)<<8)
	flags := uint64(0)
	if s.InputDim > 0 {
		flags |= hasProjection
	}
	if s.Attributes() > 0 {
		flags |= hasAttributes
	}
	w.number(flags)
	if s.InputDim > 0 {
		w.number(uint64(s.InputDim))
		matrix := keyspace.Vector{Floats: s.Projection}
		w.text(matrix.AppendBytes(nil))
	}
	for n := range s.Nodes() {
		w.text(n.Name)
		if s.Attributes() > 0 {
			w.text(n.Attribute)
		}
		w.text(n.Vector.AppendBytes(nil))
		w.node(&n, s.Links)
	}
	return appendLength(w.buf, moduleEnd)
}

// node appends an element's links in the graph, in the format in which the reader calculates the longest link itself.
func (w *moduleWriter) node(n *keyspace.VectorNode, linksMax int) {
	numbers := 3
	for _, links := range n.Links {
		numbers += 2 + len(links)
	}
	w.number(uint64(numbers))
	w.number(n.ID)
	w.number(uint64(len(n.Links) - 1))
	for layer, links := range n.Links {
		most := linksMax
		if layer == 0 {
			most *= 2
		}
		w.number(uint64(len(links)))
		w.number(uint64(max(most, len(links))))
		for _, id := range links {
			w.number(id)
		}
	}
	w.number(uint64(math.Float32bits(n.Vector.Scale))<<32 | uint64(math.Float32bits(n.Vector.Length)))
}

// moduleNumber and moduleText decode an item of a module's value.
func (f *fields) moduleNumber() uint64 {
	if typ := f.number(); typ != moduleUnsigned {
		f.fail("a part of a module's value that should be a number is none")
	}
	return f.number()
}

func (f *fields) moduleText() []byte {
	if typ := f.number(); typ != moduleText {
		f.fail("a part of a module's value that should be a text is none")
	}
	return f.text()
}

// vectorSet decodes a vector set after its module id.
func (in *input) vectorSet() (*keyspace.VectorSet, error) {
	f := fields{input: in}
	form := keyspace.VectorForm{Dim: int(f.moduleNumber())}
	n := f.moduleNumber()
	config, flags := f.moduleNumber(), f.moduleNumber()
	form.Quantization, form.Links = keyspace.Quantization(config), int(config>>8&math.MaxUint16)
	if form.Links == 0 {
		form.Links = 16
	}
	if form.Dim < 1 || form.Dim > vectorDimMax || form.Quantization > keyspace.OneBit {
		f.fail("a vector set in an unknown form")
	}
	if flags&hasProjection != 0 {
		f.projection(&form)
	}
	s := keyspace.NewVectorSet(form)
	var nodes []keyspace.VectorNode
	for ; n > 0 && f.err == nil; n-- {
		nodes = append(nodes, f.vectorNode(&form, flags&hasAttributes != 0))
	}
	if end := f.number(); end != moduleEnd {
		f.fail("there is more behind a vector set")
	}
	if f.err == nil {
		if err := s.Restore(nodes); err != nil {
			f.fail(err.Error())
		}
	}
	return s, f.err
}

func (f *fields) projection(form *keyspace.VectorForm) {
	form.InputDim = int(f.moduleNumber())
	matrix := f.moduleText()
	if form.InputDim < form.Dim || form.InputDim > vectorDimMax {
		f.fail("the projection of a vector set has an impossible size")
		return
	}
	v, ok := keyspace.VectorOf(matrix, keyspace.Float32, form.Dim*form.InputDim)
	if !ok {
		f.fail("the projection of a vector set has another size than it says")
	}
	form.Projection = v.Floats
}

// vectorNode decodes an element.
func (f *fields) vectorNode(form *keyspace.VectorForm, withAttribute bool) (n keyspace.VectorNode) {
	n.Name = f.moduleText()
	if withAttribute {
		n.Attribute = f.moduleText()
	}
	v, ok := keyspace.VectorOf(f.moduleText(), form.Quantization, form.Dim)
	if !ok {
		f.fail("a vector has another size than its set")
	}
	n.Vector = &v
	numbers := f.moduleNumber()
	n.ID = f.moduleNumber()
	head := f.moduleNumber()
	top, withLongest := head&vectorTopMax, head>>24 > 0
	read := uint64(3)
	for layer := uint64(0); layer <= top && f.err == nil; layer++ {
		links, most := f.moduleNumber(), f.moduleNumber()
		if links > most || most > vectorLinksMax {
			f.fail("a vector has too many links")
			return n
		}
		ids := make([]uint64, 0, min(links, 64))
		for range links {
			if f.err != nil {
				return n
			}
			ids = append(ids, f.moduleNumber())
		}
		n.Links = append(n.Links, ids)
		read += 2 + links
		if withLongest {
			f.moduleNumber()
			read++
		}
	}
	sizes := f.moduleNumber()
	v.Length, v.Scale = math.Float32frombits(uint32(sizes)), math.Float32frombits(uint32(sizes>>32))
	if read != numbers {
		f.fail("a vector has more or fewer numbers than it says")
	}
	return n
}
