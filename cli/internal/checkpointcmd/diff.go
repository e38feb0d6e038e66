package checkpointcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// diffJSON is the output of checkpoint diff -o json. Its keys and their order are stable.
type diffJSON struct {
	From     uint64  `json:"from"`
	To       uint64  `json:"to"`
	FromTime float64 `json:"from_s"`
	ToTime   float64 `json:"to_s"`
	Added    someIDs `json:"added"`
	Removed  someIDs `json:"removed"`
	Changed  someIDs `json:"changed"`
	Same     int     `json:"unchanged"`
}

// someIDs summarizes a set of entities by its size and its first IDs.
type someIDs struct {
	Count int      `json:"count"`
	First []uint64 `json:"first"`
}

func (e *env) checkpointDiff() *cobra.Command {
	limit := command.Count{N: 10, Most: command.MaxKept}
	cmd := &cobra.Command{
		Use:   "diff DIR A B [flags]",
		Short: "Compare two checkpoints",
		Long:  "Lists the entities added, removed and changed between checkpoints A and B of the run in DIR.",
		Args:  exactly(3),
	}
	format := command.FormatFlag(cmd)
	cmd.Flags().Var(&limit, "limit", "maximum number of entities to list per category")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		return e.decode(cmd.Context(), args[0], func(dir *saved.Dir, p *sim.Program) error {
			d, err := diffCheckpoints(cmd.Context(), dir, p, args[1], args[2], limit.N)
			if err != nil {
				return err
			}
			if format.Text == "json" {
				return e.PrintJSON(d)
			}
			return e.printDiff(d)
		})
	})
	return cmd
}

// diffCheckpoints compares the entities of two checkpoints by their digests.
func diffCheckpoints(ctx context.Context, dir *saved.Dir, p *sim.Program, from, to string, limit int) (*diffJSON, error) {
	a, was, err := entityDigests(ctx, dir, p, from)
	if err != nil {
		return nil, err
	}
	b, now, err := entityDigests(ctx, dir, p, to)
	if err != nil {
		return nil, err
	}
	d := &diffJSON{From: a.Number, To: b.Number, FromTime: a.At.Seconds(), ToTime: b.At.Seconds()}
	var added, removed, changed []uint64
	for _, id := range slices.Sorted(maps.Keys(now)) {
		switch digest, ok := was[id]; {
		case !ok:
			added = append(added, id)
		case digest != now[id]:
			changed = append(changed, id)
		default:
			d.Same++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(was)) {
		if _, ok := now[id]; !ok {
			removed = append(removed, id)
		}
	}
	d.Added = some(added, limit)
	d.Removed = some(removed, limit)
	d.Changed = some(changed, limit)
	return d, nil
}

func some(ids []uint64, limit int) someIDs {
	return someIDs{len(ids), append([]uint64{}, ids[:min(len(ids), limit)]...)}
}

// entityDigests returns a checkpoint's manifest and the digest of each of its entities.
func entityDigests(ctx context.Context, d *saved.Dir, p *sim.Program, at string) (*checkpoint.Manifest, map[uint64]uint64, error) {
	m, err := d.Find(at)
	if err != nil {
		return nil, nil, err
	}
	all := make(map[uint64]uint64)
	return m, all, d.Each(ctx, p, m, func(s *node.SavedEntity) error {
		all[uint64(s.ID)] = s.Digest
		return nil
	}, nil)
}

func (e *env) printDiff(d *diffJSON) error {
	if err := e.Printf("from checkpoint %d at %v to %d at %v\n", d.From, sim.Time(sim.FromSeconds(d.FromTime)), d.To, sim.Time(sim.FromSeconds(d.ToTime))); err != nil {
		return err
	}
	for _, x := range []struct {
		name string
		ids  someIDs
	}{{"added", d.Added}, {"removed", d.Removed}, {"changed", d.Changed}} {
		line := fmt.Sprintf("%-10s %d", x.name, x.ids.Count)
		for i, id := range x.ids.First {
			if i == 0 {
				line += ":"
			}
			line += " " + strconv.FormatUint(id, 10)
		}
		if x.ids.Count > len(x.ids.First) {
			line += " ..."
		}
		if _, err := fmt.Fprintln(e.Stdout, line); err != nil {
			return err
		}
	}
	return e.Printf("%-10s %d\n", "unchanged", d.Same)
}
