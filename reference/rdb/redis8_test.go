package rdb

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// redis8Payloads are payloads of redis-server 8.8 with new types of values, and their content.
var redis8Payloads = map[string]string{
	"1c080100000301780101f9ffffffffffffff020200000000000004400302000000000000f03f04030573686f727405000d61206c" +
		"6f6e67657220746578740601e09304000000000081000001000000000003036661720e00ee6f7c04ac0ffdca": "array, next 1: 0=x 1=-7 2=2.5 3=1.0 4=short 5=a longer text 6=300000 1099511627776=far",
	"0781bde72da2bb1eb400020302020250010202050374776f05000503c17f20020a020202800100000102010220020102813ef0ac" +
		"620000000002000210020002813f5f74824012a47605036f6e6505077b2261223a317d05032a557f020702010280010000000201" +
		"0220020202813ef0ac620000000002813f4d41b2406f7751000e0068ea3cef8f9581a8": "vectorset of int8: one [0.9921259 2.007874 3] {\"a\":1} two [-0.9921259 2 0.503937] ",
	"0781bde72da2bb1eb400020202010250000201020305c30f18043acd133f3ae0050300bf200f003f05036f6e650508e8dc723f9b" +
		"e8a13e0209020102800100000102000220020002000210020002813ed328484069b1e9000e0079ecefe4e41fe5f3": "vectorset of f32: one [3.4641016 1.1547005] ",
}

// showRedis8 returns the content of an array or a vector set, without its graph.
func showRedis8(v keyspace.Value) string {
	var b strings.Builder
	switch o := v.Object.(type) {
	case *keyspace.Array:
		fmt.Fprintf(&b, "array, next %d:", o.Next)
		for index, value := range o.All() {
			fmt.Fprintf(&b, " %d=%s", index, value)
		}
	case *keyspace.VectorSet:
		fmt.Fprintf(&b, "vectorset of %v:", o.Quantization)
		for _, name := range o.Names() {
			fmt.Fprintf(&b, " %s %v %s", name, o.Get([]byte(name)).Numbers(o.Dim), o.Attribute([]byte(name)))
		}
	}
	return b.String()
}

func TestReadsWhatRedis8Writes(t *testing.T) {
	for payload, want := range redis8Payloads {
		b, err := hex.DecodeString(payload)
		if err != nil {
			t.Fatal(err)
		}
		v, err := ParseDump(b)
		if err != nil {
			t.Errorf("%s: %v", want, DamageOf(b))
			continue
		}
		if got := showRedis8(v); got != want {
			t.Errorf("%s, want %s", got, want)
		}
		again, err := ParseDump(AppendDump(nil, v))
		if err != nil || showRedis8(again) != want {
			t.Errorf("%s is written and read as %s, %v", want, showRedis8(again), err)
		}
	}
}

// redis8Samples returns an array, and vector sets of every format.
func redis8Samples() (all []keyspace.Value) {
	a := keyspace.NewArray()
	for i := range uint64(20) {
		a.Set(i*i*i*1000, []byte(strings.Repeat("1", int(i))))
	}
	a.Next = keyspace.ArrayIndexMax
	all = append(all, keyspace.ObjectValue(a))
	r := rand.New(rand.NewPCG(1, 2))
	for _, q := range []keyspace.Quantization{keyspace.Float32, keyspace.Int8, keyspace.OneBit} {
		s := keyspace.NewVectorSet(keyspace.VectorForm{Quantization: q, Dim: 2, Links: 4, InputDim: 3,
			Projection: keyspace.Projection(3, 2)})
		for i := range 50 {
			name := fmt.Append(nil, "element ", i)
			s.Set(name, []float32{r.Float32() - 0.5, r.Float32() - 0.5}, 20, r)
			if i%7 == 0 {
				s.SetAttribute(name, []byte(`{"i":7}`))
			}
		}
		all = append(all, keyspace.ObjectValue(s))
	}
	return all
}

func TestRedis8ValuesSurvive(t *testing.T) {
	for _, v := range redis8Samples() {
		payload := AppendDump(nil, v)
		again, err := ParseDump(payload)
		if err != nil || showRedis8(again) != showRedis8(v) {
			t.Errorf("%s is written and read as %s, %v", showRedis8(v), showRedis8(again), err)
		}
		body := payload[:len(payload)-footerBytes]
		for n := range body { // every truncation is detected quickly
			if _, err := ParseDump(sealed(body[:n])); !errors.Is(err, ErrFormat) {
				t.Fatalf("the first %d bytes of %d: %v", n, len(body), err)
			}
		}
	}
}

// FuzzRedis8 reads damaged arrays and vector sets, and writes the accepted ones.
func FuzzRedis8(f *testing.F) {
	for payload := range redis8Payloads {
		b, _ := hex.DecodeString(payload)
		f.Add(b[:len(b)-footerBytes])
	}
	for _, v := range redis8Samples() {
		payload := AppendDump(nil, v)
		f.Add(payload[:len(payload)-footerBytes])
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		v, err := ParseDump(sealed(body))
		if err != nil || v.Kind != keyspace.ArrayType && v.Kind != keyspace.VectorSetType {
			return
		}
		if again, err := ParseDump(AppendDump(nil, v)); err != nil || showRedis8(again) != showRedis8(v) {
			t.Fatalf("%x: %s is written and read as %s, %v", body, showRedis8(v), showRedis8(again), err)
		}
	})
}
