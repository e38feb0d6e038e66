package command

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestRequestsOnThePipeFromTheParentAreNoInterrupts(t *testing.T) {
	requests := make(chan []byte, 3)
	l := lifecycle{requests: requests}
	rest, err := io.ReadAll(l.takeRequests(strings.NewReader("{1}\n\x00{2}\n\x00{torn")))
	if string(rest) != "\x00\x00" || err != nil {
		t.Errorf("left %q, %v; want two interrupts", rest, err)
	}
	close(requests)
	var all []byte
	for line := range requests {
		all = append(all, line...)
	}
	if string(all) != "{1}\n{2}\n" {
		t.Errorf("the requests are %q", all)
	}
}

func TestCobraKeepsNoFlagOfALaterCommand(t *testing.T) {
	e := new(Env)
	for _, cmd := range []*cobra.Command{e.runCommand(), e.sweepCommand()} {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if _, kept := cmd.GetFlagCompletionFunc(f.Name); kept {
				t.Errorf("%s --%s has a completion, so cobra keeps each such command in memory", cmd.Name(), f.Name)
			}
		})
	}
}
