// Package durationflag lets every flag for a time take both notations: 2s, and 2000 for milliseconds as in redis.conf.
package durationflag

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// nodeTimeout is the flag whose option counts in milliseconds. Most commands keep it as a number.
const nodeTimeout = "node-timeout"

// leastBare is the least number that other flags take for milliseconds. Whoever writes less may mean seconds.
const leastBare = 1000

// Widen changes the flags of a command and of those below it.
func Widen(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" || f.Name == nodeTimeout {
			f.Value = either{f.Value, f.Name}
			if f.DefValue == "0s" { // the help leaves out only this zero for a value that it does not know
				f.DefValue = "0"
			}
		}
	})
	for _, below := range cmd.Commands() {
		Widen(below)
	}
}

// either translates to the notation of the value that it wraps.
type either struct {
	pflag.Value
	name string
}

func (e either) Set(text string) error {
	if millis, err := strconv.Atoi(text); err == nil {
		if millis > 0 && millis < leastBare && e.name != nodeTimeout {
			return fmt.Errorf("write %[1]ds or %[1]dms", millis)
		}
		text += "ms"
	}
	d, err := time.ParseDuration(text)
	switch {
	case err != nil:
		return errors.New("write a time such as 2s or 1m30s, or milliseconds such as 2000")
	case e.Type() == "duration":
		return e.Value.Set(text)
	case d%time.Millisecond != 0:
		return errors.New("write whole milliseconds")
	}
	return e.Value.Set(strconv.FormatInt(d.Milliseconds(), 10))
}
