package command

import (
	"errors"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// addWait adds --wait and --wait=T.
func (f *clientFlags) addWait(flags *pflag.FlagSet, what string) {
	flags.Func("wait", "wait for "+what+", indefinitely or for at most `T`", f.parseWait)
	flags.Lookup("wait").NoOptDefVal = "forever"
}

func (f *clientFlags) parseWait(text string) error {
	if text == "forever" {
		f.wait = session.Forever
		return nil
	}
	d, err := sim.ParseDuration(text)
	if err != nil || d <= 0 {
		return errors.New("use --wait, or a limit such as --wait=10m")
	}
	f.wait = time.Duration(d)
	return nil
}
