package rdb

import "encoding/binary"

// Library writes a function library. Libraries come before Begin.
func (w *Writer) Library(source []byte) { w.buf = appendLibrary(w.buf, source) }

func appendLibrary(dst, source []byte) []byte {
	return appendText(append(dst, opFunction), source, nil)
}

// AppendLibraries appends the payload of FUNCTION DUMP: the sources of libraries, version and checksum.
func AppendLibraries(dst []byte, sources [][]byte) []byte {
	start := len(dst)
	for _, source := range sources {
		dst = appendLibrary(dst, source)
	}
	dst = binary.LittleEndian.AppendUint16(dst, Version)
	return binary.LittleEndian.AppendUint64(dst, CRC64(0, dst[start:]))
}

// ParseLibraries decodes a payload of FUNCTION DUMP. The error is ErrChecksum, or has the text that follows "ERR " in
// the reply of FUNCTION RESTORE.
func ParseLibraries(payload []byte) (sources [][]byte, err error) {
	body, _, err := openEnvelope(payload, true)
	if err != nil {
		return nil, err
	}
	for in := (input{b: body}); in.at < len(in.b); {
		if typ, _ := in.oneByte(); typ != opFunction {
			return nil, errNoLibrary
		}
		source, err := in.text()
		if err != nil {
			return nil, errBadLibrary
		}
		sources = append(sources, source)
	}
	return sources, nil
}
