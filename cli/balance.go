package cli

import (
	"errors"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/loadbalance"
)

// balanceFlag is a valid policy as the user wrote it; empty if the flag was not given.
type balanceFlag struct{ text string }

func (b *balanceFlag) add(flags *pflag.FlagSet, byDefault string) {
	flags.Var(b, "balance", "when region borders move to even out the load: auto, off, or every=T in simulated time (default: "+byDefault+")")
}

func (b *balanceFlag) String() string { return b.text }
func (b *balanceFlag) Type() string   { return "WHEN" }

func (b *balanceFlag) Set(text string) error {
	if text == "" {
		return errors.New("expected auto, off or every=T, such as every=30s")
	}
	b.text = text
	_, err := loadbalance.ParsePolicy(text)
	return err
}
