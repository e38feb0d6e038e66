package command

import (
	"cmp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

func TestCheckpointsOfJobs(t *testing.T) {
	for args, want := range map[string]control.Checkpoints{
		"":                           {Every: 30_000, KeepLast: 3},
		"--checkpoint-every=2s":      {Every: 2000, KeepLast: 3},
		"--checkpoint-every=none":    {},
		"--checkpoint-every-sim=10m": {EverySim: 600 * sim.Second, KeepLast: 3},
		"--checkpoint-every=none --checkpoint-every-sim=1s --keep=5": {EverySim: sim.Second, KeepLast: 5},
		"--checkpoint-every=1m --checkpoint-every-sim=1s":            {Every: 60_000, EverySim: sim.Second, KeepLast: 3},
		"--keep-every=10":                      {Every: 30_000, KeepLast: 3, KeepEvery: 10},
		"--checkpoint-every=auto":              {Every: 30_000, MTBF: 86_400_000, KeepLast: 3},
		"--checkpoint-every=auto --mtbf=1000s": {Every: 30_000, MTBF: 1_000_000, KeepLast: 3},
	} {
		if got, err := jobSavesOf(t, args); err != nil || got != want {
			t.Errorf("%q: %+v, %v, not %+v", args, got, err, want)
		}
	}
	for args, want := range map[string]string{
		"--checkpoint-every=":              "or auto or none",
		"--checkpoint-every=soon":          "or auto or none",
		"--mtbf=1h":                        "--checkpoint-every auto",
		"--checkpoint-every=1us":           "at least 1ms",
		"--checkpoint-every-sim=0s":        "greater than 0",
		"--checkpoint-every-sim=x":         "--checkpoint-every-sim",
		"--checkpoint-every=none --keep=2": "cannot be used with --checkpoint-every none",
	} {
		if _, err := jobSavesOf(t, args); err == nil || exitCode(err) == Done || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, not %q", args, err, want)
		}
	}
}

func jobSavesOf(t *testing.T, args string) (control.Checkpoints, error) {
	t.Helper()
	f := new(Env).NewRunFlags()
	flags := pflag.NewFlagSet("submit", pflag.ContinueOnError)
	f.addSchedule(flags)
	if err := cmp.Or(flags.Parse(strings.Fields(args)), f.Parse(flags)); err != nil {
		return control.Checkpoints{}, err
	}
	p, err := f.Checkpoints.Over(saved.DefaultPolicy())
	return p.Job(), err
}
