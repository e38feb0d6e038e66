// Package checkpointcmd implements the commands that manage a run's checkpoints.
package checkpointcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// env lets the commands of this package be methods.
type env struct{ *command.Env }

// Command returns the parent of the checkpoint commands.
func Command(shared *command.Env) *cobra.Command {
	e := &env{shared}
	cmd := &cobra.Command{
		Use:   "checkpoint",
		Short: "Inspect, verify, export and prune checkpoints",
		Long: `Manages the checkpoints in a run directory DIR, created by run --data. The run may be going on,
except for verify and prune. To continue a run from a checkpoint, use resume.

Exit codes: 0 done, 1 data is damaged or could not be written, 2 bad usage or unusable directory.`,
		Args: command.KnownCommand,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(e.checkpointList(), e.checkpointShow(), e.checkpointVerify(), e.checkpointDiff(), e.checkpointExport(), e.checkpointImport(), e.checkpointPrune())
	return cmd
}

// exactly returns a validator that accepts exactly n arguments.
func exactly(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != n {
			were, are := "were", "are"
			if len(args) == 1 {
				were = "was"
			}
			if n == 1 {
				are = "is"
			}
			return fmt.Errorf("%s %s given, but %d %s needed: %s", wording.Counted(len(args), "argument"), were, n, are, cmd.UseLine())
		}
		return nil
	}
}

// read opens the checkpoints of a run directory for reading, and calls f.
func (e *env) read(ctx context.Context, dir string, f func(*saved.Dir) error) error {
	d, err := saved.Read(ctx, dir, e.Notify)
	if err != nil {
		return err
	}
	return cmp.Or(f(d), d.Close())
}

// decode is like read, but also sets up the run's program, which is needed to decode a
// checkpoint.
func (e *env) decode(ctx context.Context, dir string, f func(*saved.Dir, *sim.Program) error) error {
	return e.read(ctx, dir, func(d *saved.Dir) error {
		p, err := plan.Loader{Models: e.Models, Keep: plan.Outline}.Load(ctx, d)
		if err != nil {
			return err
		}
		return f(d, p.Program)
	})
}

func (e *env) checkpointList() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "ls DIR|WHERE [flags]",
		Short: "List the checkpoints of a run",
		Long: `Lists the checkpoints in run directory DIR or archive WHERE (a directory or URL), oldest first.
Damaged checkpoints in an archive are reported on standard error, with exit code 1.`,
		Args: exactly(1),
	}
	format := command.FormatFlag(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		list, damage, err := e.checkpointsIn(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		if format.Text == "json" {
			return errors.Join(damage, e.PrintJSON(map[string]any{"checkpoints": list}))
		}
		rows := [][]string{{"NUMBER", "AT", "WRITTEN", "SIZE", "SHARED", "DIGEST", "PARENT", "NODES", "REGIONS", "ENTITIES", "PENDING"}}
		for _, c := range list {
			number := strconv.FormatUint(c.Number, 10)
			if c.GivenUp {
				number += " (abandoned)"
			}
			parent := ""
			if c.Parent > 0 {
				parent = strconv.FormatUint(c.Parent, 10)
			}
			rows = append(rows, []string{number, c.Time.String(), c.Written, bytesize.Format(c.WrittenBytes), bytesize.Format(c.SharedBytes), c.Digest, parent,
				strconv.Itoa(c.Nodes), strconv.Itoa(c.Regions), summary.Group(c.Entities), summary.Group(c.Events)})
		}
		return errors.Join(damage, e.Table(rows))
	})
	return cmd
}

// checkpointsIn lists the checkpoints of a run directory or an archive. An archive's damaged
// checkpoints are omitted from the list and reported in damage.
func (e *env) checkpointsIn(ctx context.Context, where string) (list []saved.Entry, damage, err error) {
	if saved.IsArchive(where) {
		return saved.ListArchive(ctx, where)
	}
	if list, ok := saved.ListRunning(where); ok {
		return list, nil, nil
	}
	err = e.read(ctx, where, func(d *saved.Dir) (err error) {
		list, err = d.List()
		return err
	})
	return list, nil, err
}

// entityJSON is the output of checkpoint show -o json. Its keys and their order are stable.
type entityJSON struct {
	Checkpoint uint64      `json:"checkpoint"`
	At         float64     `json:"at_s"`
	Entity     uint64      `json:"entity"`
	Kind       string      `json:"kind"`
	State      string      `json:"state"`
	Position   *[3]float64 `json:"position,omitempty"`
	Hidden     bool        `json:"hidden,omitempty"`
	Sequence   uint64      `json:"sequence"`
	Last       float64     `json:"last_event_s"`
	Digest     string      `json:"digest"`
	Pending    []eventJSON `json:"pending"`
}

type eventJSON struct {
	Time      float64 `json:"time_s"`
	Event     string  `json:"event"`
	From      uint64  `json:"from"`
	Priority  string  `json:"priority"`
	Cancelled bool    `json:"cancelled,omitempty"`

	at sim.Time
}

func (e *env) checkpointShow() *cobra.Command {
	at := "latest"
	cmd := &cobra.Command{
		Use:   "show DIR ENTITY [flags]",
		Short: "Show an entity in a checkpoint",
		Long:  `Shows the state, position and pending events of the entity with ID ENTITY in a checkpoint of the run in DIR.`,
		Args:  exactly(2),
	}
	format := command.FormatFlag(cmd)
	cmd.Flags().StringVar(&at, "at", at, "checkpoint number `N`, or latest")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		id, err := strconv.ParseUint(args[1], 10, 64)
		if err != nil || id == 0 {
			return usage.Errorf("entity %q: expected an entity ID, 1 or greater", args[1])
		}
		return e.decode(cmd.Context(), args[0], func(d *saved.Dir, p *sim.Program) error {
			shown, last, err := findEntity(cmd.Context(), d, p, at, sim.EntityID(id))
			if err != nil {
				return err
			}
			if format.Text == "json" {
				return e.PrintJSON(shown)
			}
			return e.printEntity(shown, last)
		})
	})
	return cmd
}

// findEntity returns an entity from a checkpoint, and the time of its last event.
func findEntity(ctx context.Context, d *saved.Dir, p *sim.Program, at string, id sim.EntityID) (shown *entityJSON, last sim.Time, err error) {
	m, err := d.Find(at)
	if err != nil {
		return nil, 0, err
	}
	pending := []eventJSON{}
	err = d.Each(ctx, p, m, func(s *node.SavedEntity) error {
		if s.ID != id {
			return nil
		}
		state, err := node.StateText(p, s)
		if err != nil {
			return err
		}
		last = s.Last
		shown = &entityJSON{Checkpoint: m.Number, At: m.At.Seconds(), Entity: uint64(id), Kind: p.Kinds[s.Kind].Name, State: state,
			Hidden: s.Hidden, Sequence: s.Sequence, Last: s.Last.Seconds(), Digest: fmt.Sprintf("%016x", s.Digest)}
		if p.Space.Kind != sim.NoSpace {
			shown.Position = &[3]float64{s.Position.X, s.Position.Y, s.Position.Z}
		}
		return nil
	}, func(s *node.SavedEvent) error {
		if s.To == id {
			pending = append(pending, eventJSON{s.Time.Seconds(), p.EventName(s.Event), uint64(s.From), s.Priority.String(), s.Cancelled, s.Time})
		}
		return nil
	})
	if err != nil {
		return nil, 0, err
	}
	if shown == nil {
		return nil, 0, usage.Errorf("no entity %d in checkpoint %d (at %v)", id, m.Number, m.At)
	}
	shown.Pending = pending
	return shown, last, nil
}

func (e *env) printEntity(s *entityJSON, last sim.Time) error {
	facts := [][2]string{
		{"checkpoint", strconv.FormatUint(s.Checkpoint, 10)},
		{"at", sim.Time(sim.FromSeconds(s.At)).String()},
		{"entity", strconv.FormatUint(s.Entity, 10)},
		{"kind", s.Kind},
		{"state", s.State},
	}
	if p := s.Position; p != nil {
		facts = append(facts, [2]string{"position", fmt.Sprintf("%g, %g, %g", p[0], p[1], p[2])})
	}
	facts = append(facts, [2]string{"sequence", strconv.FormatUint(s.Sequence, 10)}, [2]string{"last event", last.String()},
		[2]string{"digest", s.Digest}, [2]string{"pending", wording.Counted(len(s.Pending), "event")})
	for _, f := range facts {
		if err := e.Printf("%-11s %s\n", f[0], summary.OneLine(f[1])); err != nil {
			return err
		}
	}
	if len(s.Pending) == 0 {
		return nil
	}
	rows := [][]string{{"TIME", "EVENT", "FROM", "PRIORITY", "CANCELLED"}}
	for _, x := range s.Pending {
		cancelled := ""
		if x.Cancelled {
			cancelled = "yes"
		}
		rows = append(rows, []string{x.at.String(), x.Event, strconv.FormatUint(x.From, 10), x.Priority, cancelled})
	}
	return e.Table(rows)
}

func (e *env) checkpointPrune() *cobra.Command {
	keep := command.Count{N: 0, Most: command.MaxKept}
	every := command.Count{Most: command.MaxKept}
	cmd := &cobra.Command{
		Use:   "prune DIR --keep K [flags]",
		Short: "Remove old checkpoints",
		Long:  "Removes all but the K newest checkpoints of the run in DIR and frees their disk space.",
		Args:  exactly(1),
	}
	format := command.FormatFlag(cmd)
	cmd.Flags().Var(&keep, "keep", "number of recent checkpoints to keep")
	cmd.Flags().Var(&every, "keep-every", "also keep the first checkpoint at or after each multiple of N")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) (err error) {
		if keep.N == 0 {
			return usage.Errorf("prune needs --keep, the number of recent checkpoints to keep")
		}
		d, err := saved.Inspect(cmd.Context(), args[0], true, e.Notify)
		if err != nil {
			return err
		}
		gone, err := d.Store().Prune(keep.N, every.N)
		kept := len(d.Store().Manifests())
		if err := cmp.Or(err, d.Close()); err != nil {
			return err
		}
		if format.Text == "json" {
			return e.PrintJSON(map[string]any{"removed": append([]uint64{}, gone...), "kept": kept})
		}
		return e.Printf("removed %s, kept %d\n", wording.Counted(len(gone), "checkpoint"), kept)
	})
	return cmd
}

// errDamaged is returned by a verification that has already printed the damage.
var errDamaged = command.Printed(errors.New("damaged data found"), command.Failed)

func (e *env) checkpointVerify() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify DIR|WHERE|FILE [flags]",
		Short: "Verify the integrity of all checkpoints",
		Long: `Reads every checkpoint of the run in DIR, verifies its checksums, recomputes each region's digest from its entities,
and checks everything else that is needed to resume: the settings, the scenario and its tables, the recorded files,
the journal and its segments, and the positions of feeds. An exported FILE is checked in a temporary directory.

For an archive WHERE (a directory or URL), verifies the checksum of every object that its checkpoints need,
including recorded files, tables and the journal's segments.

Exit codes: 0 all intact, 1 damaged data found, 2 bad usage.`,
		Args: exactly(1),
	}
	format := command.FormatFlag(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		list, err := session.Verify(cmd.Context(), args[0], e.Models, e.Notify)
		list = append([]saved.Verdict{}, list...) // never null in JSON
		if saved.IsDamage(err) {
			if format.Text == "json" {
				if err := e.PrintJSON(map[string]any{"intact": false, "problem": err.Error(), "checkpoints": list}); err != nil {
					return err
				}
				return errDamaged
			}
			return errors.New(err.Error()) // unwrap it, so that it is not a usage error
		}
		if err != nil {
			return err
		}
		return e.printVerified(list, format.Text)
	})
	return cmd
}

func (e *env) printVerified(list []saved.Verdict, format string) error {
	intact := !slices.ContainsFunc(list, func(c saved.Verdict) bool { return !c.Intact })
	if format == "json" {
		if err := e.PrintJSON(map[string]any{"intact": intact, "checkpoints": list}); err != nil {
			return err
		}
	} else if len(list) == 0 {
		return e.Printf("there are no checkpoints to verify\n")
	} else {
		for _, c := range list {
			text := "intact"
			if !c.Intact {
				text = "damaged: " + strings.Join(c.Problems, "; ")
			}
			if err := e.Printf("checkpoint %d at %v: %s\n", c.Number, c.Time, summary.OneLine(text)); err != nil {
				return err
			}
		}
	}
	if !intact {
		return errDamaged
	}
	return nil
}
