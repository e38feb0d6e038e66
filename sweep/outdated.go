package sweep

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Review finds the outdated rows of a sweep: those that lack a correction of simnode which can
// affect their point, and those that another run may have tainted. A ledger hides such rows, and so
// Drive has their runs computed again. Review is for simnode itself, and is safe for concurrent use.
type Review struct {
	sweep *Sweep
	// programAt is Sweep.programAt. hasEnded reports that it fails because the sweep was stopped.
	programAt func(point int) *sim.Program
	hasEnded  func() bool

	// setups lets one point be set up at a time, since the workers need the memory. It guards
	// verdicts.
	setups   sync.Mutex
	verdicts map[stampAt]verdict

	// carriesOver is set once a row has shown that a worker carries values from run to run.
	carriesOver atomic.Bool
	// isChecking is set once a Drive repeats the last runs of the used workers.
	isChecking atomic.Bool

	mu sync.Mutex
	// confirmed has, for each series, the highest WorkerPast.Runs of a run that has repeated.
	confirmed map[runSeries]int
	// stamps has the stamp of each build, for its failed rows, which have none.
	stamps map[string]stamp
	// lacked lists the corrections that outdated rows lack.
	lacked []string
}

type stampAt struct {
	stamp
	point int
}

// verdict names the corrections that the rows with one stamp lack at one point.
type verdict struct {
	// lackedWithZero is for the rows in which samples finds a 0, and lacked for the others.
	lacked, lackedWithZero []string
	samples                samples
}

// NewReview returns a review for one ledger. Once ctx is done, it sets up no further point, and
// takes every row for outdated that may be so.
func (s *Sweep) NewReview(ctx context.Context) *Review {
	return &Review{
		sweep:     s,
		programAt: func(point int) *sim.Program { return s.programAt(ctx, point) },
		hasEnded:  func() bool { return ctx.Err() != nil },
		verdicts:  map[stampAt]verdict{},
		stamps:    map[string]stamp{},
		confirmed: map[runSeries]int{},
	}
}

// Corrections returns what the outdated rows that were found so far lack.
func (v *Review) Corrections() []string {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.lacked)
}

// note learns from a row whether runs repeat and, if it has succeeded, which corrections its build
// has.
func (v *Review) note(r Row) {
	v.noteVerdict(r)
	if v == nil || r.Error != "" {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, isKnown := v.stamps[r.Build]; !isKnown {
		v.stamps[r.Build] = r.stamp()
	}
}

// stampOf returns the stamp of a row, or false for a failure of a build without any success.
func (v *Review) stampOf(r Row) (_ stamp, isKnown bool) {
	if r.Error == "" {
		return r.stamp(), true
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	st, isKnown := v.stamps[r.Build]
	return st, isKnown
}

// IsOutdated reports whether a row must be computed again. A nil review accepts all rows.
func (v *Review) IsOutdated(r Row) bool {
	if v == nil {
		return false
	}
	if v.hidesUsedWorkers() && !r.Isolated {
		return true
	}
	s := v.sweep
	st, isKnown := v.stampOf(r)
	if !isKnown || st.isCurrent(s.Template.Model) {
		return false
	}
	if r.At != nil && !slices.Equal(r.At, s.Template.Position(r.Point)) {
		return true // The fit has not come to this point, or has placed it elsewhere.
	}
	found, isSure := v.verdictAt(stampAt{st, r.Point})
	if !isSure {
		return true
	}
	lacked := found.lacked
	if len(found.lackedWithZero) > len(lacked) && found.samples.mayHaveFalseZero(r) {
		lacked = found.lackedWithZero
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, correction := range lacked {
		if !slices.Contains(v.lacked, correction) {
			v.lacked = append(v.lacked, correction)
		}
	}
	return len(lacked) > 0
}

func (v *Review) verdictAt(at stampAt) (_ verdict, isSure bool) {
	v.setups.Lock()
	defer v.setups.Unlock()
	if found, isKnown := v.verdicts[at]; isKnown {
		return found, true
	}
	s := v.sweep
	model := s.Template.Model
	p := v.programAt(at.point)
	if p == nil && v.hasEnded() {
		return verdict{}, false
	}
	if p == nil {
		p = compat.WithoutSetup(model)
	}
	p.Model = model // Rows count the corrections of this model.
	stored := at.stored(model)
	if s.fork != nil || s.Split != nil {
		stored.Features = []string{feature.Fork}
	}
	found := verdict{lacked: compat.Decide(stored, p).Corrections, samples: samplesOf(p)}
	stored.Features = append(stored.Features, feature.ZeroOfSample)
	found.lackedWithZero = compat.Decide(stored, p).Corrections
	v.verdicts[at] = found
	return found, true
}
