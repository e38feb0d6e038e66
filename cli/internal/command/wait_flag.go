package command

import (
	"errors"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// waitFlag is the value of --wait or --wait=T. It is zero if the flag was not given.
type waitFlag struct{ time.Duration }

func (w *waitFlag) add(flags *pflag.FlagSet, what string) {
	flags.Var(w, "wait", "wait for "+what+", indefinitely or for at most T")
	flags.Lookup("wait").NoOptDefVal = "forever"
}

func (w *waitFlag) String() string { return "" }
func (w *waitFlag) Type() string   { return "T" }

func (w *waitFlag) Set(text string) error {
	if text == "forever" {
		w.Duration = session.Forever
		return nil
	}
	d, err := sim.ParseDuration(text)
	if err != nil || d <= 0 {
		return errors.New("use --wait, or a limit such as --wait=10m")
	}
	w.Duration = time.Duration(d)
	return nil
}
