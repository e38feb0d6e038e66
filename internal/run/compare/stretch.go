package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// compareAlsoStretched compares the runs of a scenario. If its model can stretch, it then compares
// them again under changes of the stretch, which otherwise only an overloaded run would meet.
func compareAlsoStretched(
	ctx context.Context, setup func() (*sim.Program, error), regions []int, progress func(node.Progress),
) (Result, error) {
	var seed uint64
	most := 1
	result, err := compareAll(ctx, func() (*sim.Program, error) {
		p, err := setup()
		if err == nil {
			seed = p.Seed
			most = p.Declared().Stretch.Most()
		}
		return p, err
	}, regions, progress)
	if err != nil || most == 1 || result.End == sim.Never {
		return result, err
	}

	changes := RandomStretches(seed, result.End, most)
	stretched, err := compareAll(ctx, func() (*sim.Program, error) {
		p, err := setup()
		if err != nil {
			return nil, err
		}
		var table []sim.Input
		if p.Journal != nil {
			table, _ = p.Journal.Final()
		}
		p.Journal = sim.NewJournal(slices.Concat(table, changes))
		return p, nil
	}, regions, progress)
	if err != nil && ctx.Err() == nil {
		return Result{}, onlyWhenStretched(err, changes)
	}
	result.Unrepeatable = cmp.Or(result.Unrepeatable, stretched.Unrepeatable)
	return result, err
}

// RandomStretches returns changes of the stretch before a time. They raise it to most, and lower it
// both part of the way and to 1.
func RandomStretches(seed uint64, end sim.Time, most int) (changes []sim.Input) {
	r := sim.NewRand(seed, 0)
	between := func() int { return 1 + int(r.IntN(int64(most))) }
	factors := []int{most, 1, 2, most, between(), between(), 1}
	share := max(int64(end)/int64(len(factors)+1), 1)
	for i, factor := range factors {
		changes = append(changes, journal.Stretch(sim.Time(int64(i)*share+r.IntN(share)), factor))
	}
	return changes
}

func onlyWhenStretched(err error, changes []sim.Input) error {
	var list []string
	for _, in := range changes {
		list = append(list, fmt.Sprintf("%d at %v", in.Values[0].Whole, in.Time))
	}
	note := "this happens only if the run stretches, as it may with --pace; the stretch was set to " +
		strings.Join(list, ", ")
	if d, ok := errors.AsType[*Difference](err); ok {
		d.Cause += "\n" + note
		return d
	}
	return fmt.Errorf("%w\n%s", err, note)
}
