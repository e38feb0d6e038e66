package cli

import (
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/control"
)

// nodesCheckpoints are the checkpoints of a run on nodes without a folder, which only serve when a node is lost.
func (f *runFlags) nodesCheckpoints(flags *pflag.FlagSet) (control.Checkpoints, error) {
	if f.saving.every == "none" && !flags.Changed("checkpoint-every-sim") {
		return control.Checkpoints{}, nil
	}
	saving, err := f.saving.over(flags, defaultSaving())
	if err != nil {
		return control.Checkpoints{}, err
	}
	return jobCheckpoints(saving), nil
}

// jobCheckpoints are the checkpoints that nodes take for a run with such flags. A run folder keeps more of them than the
// nodes may.
func jobCheckpoints(s savingFlags) control.Checkpoints {
	c := control.Checkpoints{
		Every: int64(s.Every / time.Millisecond), EverySim: s.EverySim, KeepLast: min(s.Keep, control.MostKept), KeepEvery: uint64(s.KeepEvery),
	}
	if s.Auto {
		c.MTBF = int64(s.MTBF / time.Millisecond)
	}
	return c
}

// checkNodesSaving refuses flags of checkpoints that a run on nodes without a folder has no use for.
func checkNodesSaving(flags *pflag.FlagSet) error {
	for _, name := range append(savingNames(), "fresh") {
		if !slices.Contains([]string{"checkpoint-every", "checkpoint-every-sim", "mtbf"}, name) && flags.Changed(name) {
			return usagef("--%s needs --data, the directory for checkpoints: with --nodes alone, checkpoints are temporary", name)
		}
	}
	return nil
}
