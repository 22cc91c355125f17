package workload

import (
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestHistoryLimit(t *testing.T) {
	h := &history{}
	h.begin(1000)
	var writer, reader []porcupine.Operation
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 1}, h.now(), 1)
	h.kept.Store(historyLimit) // the next one reaches the limit
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 2}, h.now(), 2)
	called := h.now()
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 3}, called, 3)
	if len(writer) != 2 {
		t.Fatalf("%d writes are kept", len(writer))
	}
	reader = append(reader, porcupine.Operation{Input: keyOp{key: 1}, Call: 0, Output: int64(3), Return: called + 1})
	if !h.IsLinearizable(writer, reader) {
		t.Error("it judged a read that may have seen a write after the limit")
	}
	reader[0].Call, reader[0].Return = h.ended.Load()-1, h.ended.Load()
	reader[0].Output = int64(9)
	if h.IsLinearizable(writer, reader) {
		t.Error("it accepted a read of a value that was never written")
	}
}

func TestHistoryOfWriteWithoutReply(t *testing.T) {
	h := &history{}
	h.begin(1000)
	writes := h.addUnknown(nil, 0, keyOp{key: 1, write: true, value: 5}, h.now())
	read := func(value int64) []porcupine.Operation { return h.add(nil, 1, keyOp{key: 1}, h.now(), value) }
	if !h.IsLinearizable(writes, read(0), read(0), read(5)) {
		t.Error("it rejected a write that took effect late")
	}
	if h.IsLinearizable(writes, read(5), read(0)) {
		t.Error("it accepted a write that was undone")
	}
}
