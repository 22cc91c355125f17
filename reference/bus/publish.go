package bus

import (
	"encoding/binary"
	"math"
)

// publishHeadBytes is the size of the lengths of channel and message, 4 bytes each, which precede both.
const publishHeadBytes = 8

// See FRAME-9.
func (f *Frame) parsePublish(body []byte) error {
	if len(body) < publishHeadBytes {
		return drop("%v carries %d bytes, want at least %d", f.Type, len(body), publishHeadBytes)
	}
	channel := uint64(binary.BigEndian.Uint32(body))
	message := uint64(binary.BigEndian.Uint32(body[4:]))
	rest := body[publishHeadBytes:]
	if HeaderBytes+publishHeadBytes+channel+message > math.MaxUint32 {
		return drop("%v has an overflow in length fields: %d and %d bytes", f.Type, channel, message)
	}
	if channel+message != uint64(len(rest)) {
		return drop("%v claims a channel of %d bytes and a message of %d in %d", f.Type, channel, message, len(rest))
	}
	f.Channel, f.Payload = rest[:channel:channel], rest[channel:]
	return nil
}

func (f *Frame) appendPublish(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(f.Channel)))
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(f.Payload)))
	dst = append(dst, f.Channel...)
	return append(dst, f.Payload...)
}
