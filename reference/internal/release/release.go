// Package release names the differences between releases of Redis and Valkey that the option compatibility emulates.
package release

// Feature is a behaviour or a command, and says which releases have it: Redis74 | Valkey80 means Redis since 7.4 and
// Valkey since 8.0. Valkey90 alone means that no release of Redis has it. Features that came at the same time are
// equal.
type Feature uint32

// valkeyShift puts the release of Valkey into the upper half of a Feature.
const valkeyShift = 16

// The releases that introduce features.
const (
	Redis70 Feature = 700
	Redis72 Feature = 702
	Redis74 Feature = 704
	Redis80 Feature = 800
	Redis82 Feature = 802
	Redis84 Feature = 804
	Redis86 Feature = 806
	Redis88 Feature = 808

	Valkey72 Feature = 702 << valkeyShift
	Valkey80 Feature = 800 << valkeyShift
	Valkey81 Feature = 801 << valkeyShift
	Valkey90 Feature = 900 << valkeyShift
	Valkey91 Feature = 901 << valkeyShift
)

// IsIn reports whether a release of Redis or Valkey has the feature. The number 704 is 7.4.
func (f Feature) IsIn(valkey bool, number int) bool {
	if valkey {
		f >>= valkeyShift
	}
	first := int(uint16(f))
	return first != 0 && number >= first
}
