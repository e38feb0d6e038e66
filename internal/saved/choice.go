package saved

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Choice names the checkpoint to fork from, by its number or its simulated time. The zero value
// names the newest one before the run's end.
type Choice struct {
	Number uint64
	// At names the first checkpoint from that time on, since a run takes one as late as its next
	// event. A checkpoint that is more than a tenth later cannot be the one that is meant.
	At sim.Time
}

// ParseChoice reads a checkpoint number, a simulated time with a unit, or "latest".
func ParseChoice(text string) (Choice, error) {
	if number, err := ParseNumber(text); err == nil {
		return Choice{Number: number}, nil
	}
	if at, err := sim.ParseDuration(text); err == nil && at > 0 {
		return Choice{At: sim.Time(at)}, nil
	}
	return Choice{}, usage.Errorf("checkpoint %q: expected a checkpoint number, or latest, "+
		"or a simulated time such as 30d", text)
}

// CutChoice splits WHERE or WHERE@CHOICE.
func CutChoice(text string) (where string, c Choice, err error) {
	i := strings.LastIndex(text, "@")
	if i < 0 || HoldsRun(text) {
		return text, c, nil
	}
	c, err = ParseChoice(text[i+1:])
	return text[:i], c, err
}

// among returns the chosen one of a run's checkpoints, which are sorted by time.
func (c Choice) among(where string, list []*checkpoint.Manifest) (*checkpoint.Manifest, error) {
	if len(list) == 0 {
		return nil, lacksCheckpoint("%s has no checkpoint yet", archive.Shown(where))
	}
	if c == (Choice{}) {
		return forkPoint(where, list)
	}
	var have []string
	for _, m := range list {
		isNear := m.At >= c.At && m.At-c.At <= c.At/10
		if m.Number == c.Number || (c.Number == Latest && isNear) {
			return m, nil
		}
		have = append(have, fmt.Sprintf("%d at %v", m.Number, m.At))
	}
	wanted := fmt.Sprint(c.Number)
	if c.Number == Latest {
		wanted = fmt.Sprintf("at %v", c.At)
	}
	var idle string
	if c.liesBeforeClosing(list) {
		idle = "; even then a run takes none between its last event and its end, so give it an event " +
			"after that time, such as a rule with at"
	}
	return nil, lacksCheckpoint("%s has no checkpoint %s, only %s: choose one of them, or %w%s",
		archive.Shown(where), wanted, strings.Join(have, ", "),
		diagnosis.KeepCheckpoints.As("run with --checkpoint-every-sim and --keep-every 1"), idle)
}

// liesBeforeClosing reports whether the checkpoint at the run's end is the first after the chosen time.
func (c Choice) liesBeforeClosing(list []*checkpoint.Manifest) bool {
	next := slices.IndexFunc(list, func(m *checkpoint.Manifest) bool { return m.At >= c.At })
	return c.Number == Latest && next >= 0 && list[next].Closing
}

func lacksCheckpoint(format string, args ...any) error {
	return diagnosis.NoCheckpoint.Wrap(usage.Errorf(format, args...))
}

// FindArchived returns the archived run that has the chosen checkpoint, and its number. where is
// that run or the archive of ranks, in which a run has a new name after each loss of its cluster.
// The number is Latest if a run's checkpoints cannot be listed, which a restore then reports.
func (c Choice) FindArchived(ctx context.Context, where string) (string, uint64, error) {
	runs, err := runsOfRanks(ctx, where)
	if err != nil {
		return "", 0, err
	}
	// A damaged checkpoint may be the newest, but does not matter if another one is named.
	list, runOf, err := archivedCheckpoints(ctx, where, runs, c != Choice{})
	isOneRun := len(runs) == 0 && !usage.Is(err) // A usage error says that where holds no run.
	if isOneRun && c.At == 0 && (c.Number != Latest || len(list) == 0) {
		return where, c.Number, nil
	}
	if err != nil {
		return "", 0, err
	}
	slices.SortStableFunc(list, func(a, b *checkpoint.Manifest) int { return cmp.Compare(a.At, b.At) })
	m, err := c.among(where, list)
	if err != nil {
		return "", 0, err
	}
	return runOf[m], m.Number, nil
}

// archivedCheckpoints lists the checkpoints that count in an archive, with the run of each. runs is
// the result of runsOfRanks.
func archivedCheckpoints(
	ctx context.Context, where string, runs []string, skipsDamaged bool,
) (list []*checkpoint.Manifest, runOf map[*checkpoint.Manifest]string, err error) {
	isOneRun := len(runs) == 0
	if isOneRun {
		runs = []string{where}
	}
	runOf = map[*checkpoint.Manifest]string{}
	workOf := map[*checkpoint.Manifest]turns.Work{}
	for _, run := range runs {
		a, _, err := openArchive(ctx, run)
		if err != nil {
			return nil, nil, err
		}
		all, err := a.Checkpoints(ctx)
		_ = a.Close() // It was only read.
		if err != nil && (!skipsDamaged || !IsDamage(err)) {
			return nil, nil, err
		}
		for _, found := range all {
			list = append(list, found.Manifest)
			runOf[found.Manifest] = run
			workOf[found.Manifest] = WorkOf(path.Base(filepath.ToSlash(archive.Shown(run))), found.Manifest)
		}
	}
	if isOneRun {
		return list, runOf, nil
	}
	list, err = ofNewestTurn(ctx, where, list, workOf)
	return list, runOf, usage.Wrap(err)
}

// runsOfRanks returns the locations of the runs in an archive, if it is one of ranks. The runs of a
// standing cluster have nothing to do with each other.
func runsOfRanks(ctx context.Context, where string) (runs []string, _ error) {
	if !archive.IsURL(where) && len(ArchivesIn(where)) == 0 {
		return nil, nil
	}
	a, err := archive.Open(ctx, where)
	if err != nil {
		return nil, usage.Wrap(err)
	}
	defer a.Close()
	dirs, err := a.Dirs(ctx, "")
	if err != nil || (!slices.Contains(dirs, ranksName) && !slices.Contains(dirs, attempts.Dir)) {
		return nil, usage.Wrap(err)
	}
	names, err := a.Names(ctx)
	for _, name := range names {
		runs = append(runs, archive.Join(where, name))
	}
	return runs, usage.Wrap(err)
}

// ofNewestTurn returns those checkpoints in an archive of ranks that the last ranks have counted.
func ofNewestTurn(
	ctx context.Context, where string, list []*checkpoint.Manifest, workOf map[*checkpoint.Manifest]turns.Work,
) ([]*checkpoint.Manifest, error) {
	a, err := archive.Open(ctx, where)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	all, err := turns.ReadRanks(ctx, a, nil)
	newest, hasTurn := turns.Newest(all)
	isAside := func(m *checkpoint.Manifest) bool { return hasTurn && !newest.Counts(workOf[m]) }
	return slices.DeleteFunc(list, isAside), err
}

// WorkOf describes the run with a name in an archive of ranks, up to one of its checkpoints.
func WorkOf(run string, m *checkpoint.Manifest) turns.Work {
	return turns.Work{Name: run, Authors: PointOf(m).Sample.Hashes(), Extent: int64(m.Number), Stored: m.Written}
}
