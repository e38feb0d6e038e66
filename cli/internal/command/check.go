package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// checkJSON is the output of check -o json.
type checkJSON struct {
	OK         bool                  `json:"ok"`
	Regions    []int                 `json:"regions"`
	Events     uint64                `json:"events,omitempty"`
	Digest     string                `json:"digest,omitempty"`
	Difference *replicate.Difference `json:"difference,omitempty"`
	Warnings   []string              `json:"warnings,omitempty"`
}

func (e *Env) checkCommand() *cobra.Command {
	f, list := e.NewRunFlags(), ""
	cmd := &cobra.Command{
		Use:   "check FILE [flags]",
		Short: "Check that a model is deterministic, and find where runs diverge",
		Long: `Runs the scenario in FILE side by side with different numbers of regions, and once more with checkpoints and
resumes. Compares what every handler does: what it sends, publishes and records, and the resulting state. If the
runs differ, reports the first event at which they diverge and, if further runs can identify it, the cause. A final
run undoes and repeats its events, as speculation does. A difference there is a warning, unless the model allows
speculation. Further runs look for slips in a Go model, such as a label that changes a state, a rate that ignores the
warm-up, or a fork tag without effect.

The check writes no files, and takes several times as long as run: shorten a long scenario with --end.

Exit codes: 0 the runs agree, 1 they differ or fail, 2 bad usage or scenario, 130 interrupted.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	flags, format := cmd.Flags(), FormatFlag(cmd)
	f.addInputs(flags)
	flags.StringVar(&list, "regions", "", "comma-separated `NUMBERS` of regions to compare (default 1,4,8; two runs in one region with zero lookahead)")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := NotEmpty(flags, "regions", "seed", "end"); err != nil {
			return err
		}
		f.File = e.Locate(args[0])
		return e.check(cmd.Context(), f, list, format.Text)
	})
	return cmd
}

func (e *Env) check(ctx context.Context, f *RunFlags, list, format string) error {
	packed, err := session.Pack(ctx, f.Options)
	if err != nil {
		return err
	}
	out := checkJSON{}
	if out.Regions, err = regionsToCompare(list, packed.Program); err != nil {
		return err
	}
	// The setup must not keep the plan, whose program may be large.
	name := packed.Name
	bundle := packed.Bundle
	spec := packed.Spec
	unpacker := plan.Unpacker{Tables: packed.TableStore()}
	setup := func() (*sim.Program, error) {
		p, err := unpacker.Unpack(name, bundle, e.Models, spec)
		if err != nil {
			return nil, err
		}
		return p.Program, nil
	}
	p := e.NewProgress(f.quiet)
	result, err := replicate.Compare(ctx, setup, out.Regions, func(now node.Progress) {
		if !p.quiet {
			p.show(now, time.Since(p.made), 0)
		}
	})
	p.close()
	if out.OK = err == nil; out.OK {
		out.Events = result.Events
		out.Digest = fmt.Sprintf("%016x", result.Digest)
		out.Warnings = warning.Unaccepted(slices.Concat(packed.Warnings, result.Warnings), packed.AcceptWarnings)
	}
	switch {
	case format == "json" && (out.OK || errors.As(err, &out.Difference)):
		return errors.Join(err, e.PrintJSON(out))
	case err != nil:
		return err
	}
	for _, w := range out.Warnings {
		fmt.Fprintln(e.Stderr, "warning:", w)
	}
	return e.Printf("ok: %s events are the same in %s and after resumes; digest %s\n",
		summary.Group(out.Events), describeCompared(out.Regions), out.Digest)
}

// describeCompared names the runs that had these numbers of regions.
func describeCompared(regions []int) string {
	if slices.Equal(regions, []int{1, 1}) {
		return "two runs in one region"
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(regions), "[]"), " ", ", ") + " regions"
}

func regionsToCompare(list string, p *sim.Program) (regions []int, err error) {
	switch {
	case list == "" && p.NeedsOneRegion():
		return []int{1, 1}, nil
	case list == "":
		return []int{1, 4, 8}, nil
	}
	for text := range strings.SplitSeq(list, ",") {
		n := Count{Most: node.MaxRegions}
		if err := n.Set(strings.TrimSpace(text)); err != nil {
			return nil, usage.Errorf("--regions: %q: %w, as in 1,4,8", text, err)
		}
		if p.IsSequential() {
			n.N = 1
		}
		if err := node.Check(p, node.Options{Regions: n.N}); err != nil {
			return nil, usage.Wrap(err)
		}
		regions = append(regions, n.N)
	}
	return regions, nil
}
