// Package script runs the Lua scripts of EVAL and the functions of FCALL, in the same sandbox as Redis.
//
// A Script is a compiled program with the flags of its first line. An Interpreter runs scripts one after the other.
// Scripts cannot leave data for later ones, but share the random number generator. The Host runs the commands that a
// script calls. Libraries with access to the outside are missing. Time is counted in steps, after which a script is
// paused and can be continued.
//
// Package lua implements the language.
package script

import (
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// Flags are the flags in the first line of a script (SCRIPT_FLAG_*).
type Flags uint8

// The flags a script can have.
const (
	NoWrites       Flags = 1 << iota // it does not write
	AllowOOM                         // it may run above maxmemory
	AllowStale                       // it may run on a replica with stale data
	NoCluster                        // it does not run in cluster mode
	AllowCrossSlot                   // its keys may be in different slots
	Undeclared                       // there is no such line: each command is checked when it is called
)

// flagNames has the names in the order of the constants.
var flagNames = []string{"no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"}

// Has reports whether any of the flags is set.
func (f Flags) Has(x Flags) bool { return f&x != 0 }

// Script is a compiled script.
type Script struct {
	SHA   string // SHA1 of its text: 40 hexadecimal digits
	Flags Flags
	Text  string
	Bytes int // length of its text

	code *lua.Program
}

// DigestBytes is the length of a Digest.
const DigestBytes = 2 * sha1.Size

// Digest returns the name of a script: the SHA1 of its text in hexadecimal.
func Digest(text []byte) string {
	sum := sha1.Sum(text)
	return hex.EncodeToString(sum[:])
}

// chunk is the name of a script in errors of Lua.
const chunk = "user_script"

// Compile compiles a script. The error is an error reply without its code.
func Compile(text []byte) (*Script, error) { return compileScript(text, lua.Compile) }

func compileScript(text []byte, by compiler) (*Script, error) {
	flags, body, err := readFlags(string(text))
	if err != nil {
		return nil, err
	}
	code, err := compile(body, chunk, by)
	if err != nil {
		return nil, fmt.Errorf("Error compiling script (new function): %w", err)
	}
	return &Script{SHA: Digest(text), Flags: flags, Text: string(text), Bytes: len(text), code: code}, nil
}

// readFlags parses "#!lua flags=a,b" and returns the script with an empty first line, so that line numbers stay the
// same.
func readFlags(text string) (Flags, string, error) {
	if !strings.HasPrefix(text, "#!") {
		return Undeclared, text, nil
	}
	end := strings.IndexByte(text, '\n')
	if end < 0 {
		return 0, "", errors.New("Invalid script shebang") //lint:ignore ST1005 Redis's text
	}
	words := strings.Fields(text[:end])
	if words[0] != "#!lua" {
		return 0, "", fmt.Errorf("Unexpected engine in script shebang: %s", words[0]) //lint:ignore ST1005 Redis's text
	}
	var flags Flags
	for _, word := range words[1:] {
		list, ok := strings.CutPrefix(word, "flags=")
		if !ok {
			return 0, "", fmt.Errorf("Unknown lua shebang option: %s", word) //lint:ignore ST1005 Redis's text
		}
		for name := range strings.SplitSeq(list, ",") {
			flag, ok := flagNamed(name)
			if !ok {
				return 0, "", fmt.Errorf("Unexpected flag in script shebang: %s", name) //lint:ignore ST1005 Redis's text
			}
			flags |= flag
		}
	}
	return flags, text[end:], nil
}

func flagNamed(name string) (Flags, bool) {
	for i, known := range flagNames {
		if name == known {
			return 1 << i, true
		}
	}
	return 0, name == ""
}

// textMax is the largest script in bytes, as compiling takes time and memory in proportion.
const textMax = 4 << 20

// compiler is lua.Compile or lua.CompileToStop.
type compiler func(text, name string) (*lua.Program, error)

// compile compiles Lua code.
func compile(text, name string, by compiler) (_ *lua.Program, err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = errors.New(internalError(problem))
		}
	}()
	if len(text) > textMax {
		return nil, fmt.Errorf("%s: the script is longer than %d bytes", name, textMax)
	}
	return by(text, name)
}
