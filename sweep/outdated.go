package sweep

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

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
	// verdicts and samples.
	setups sync.Mutex
	// verdicts holds the corrections that the rows with a stamp lack at a point.
	verdicts map[stampAt][]string
	// samples describes the samples of each point that has a verdict.
	samples map[int]samples

	// carriesOver is set once a row has shown that a worker carries values from run to run.
	carriesOver atomic.Bool

	mu sync.Mutex
	// stamps has the stamp of each build, for its failed rows, which have none.
	stamps map[string]stamp
	// lacked lists the corrections that outdated rows lack.
	lacked []string
}

type stampAt struct {
	stamp
	point int
}

// NewReview returns a review for one ledger. Once ctx is done, it sets up no further point, and
// takes every row for outdated that may be so.
func (s *Sweep) NewReview(ctx context.Context) *Review {
	return &Review{
		sweep:     s,
		programAt: func(point int) *sim.Program { return s.programAt(ctx, point) },
		hasEnded:  func() bool { return ctx.Err() != nil },
		verdicts:  map[stampAt][]string{},
		samples:   map[int]samples{},
		stamps:    map[string]stamp{},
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
	v.noteCarryOver(r)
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
	if v.NeedsWorkerPerRun() && !r.Isolated {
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
	lacked, isSure := v.lackedAt(stampAt{st, r.Point})
	if !isSure {
		return true
	}
	if !st.hasUnlisted() && v.samplesAt(r.Point).mayHaveFalseZero(r) {
		lacked = append(slices.Clip(lacked), compat.EmptySamples)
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

func (v *Review) lackedAt(at stampAt) (lacked []string, isSure bool) {
	v.setups.Lock()
	defer v.setups.Unlock()
	if lacked, isKnown := v.verdicts[at]; isKnown {
		return lacked, true
	}
	s := v.sweep
	p := v.programAt(at.point)
	if p == nil && v.hasEnded() {
		return nil, false
	}
	if p == nil { // Without a setup, any correction of the model may matter.
		p = &sim.Program{Unaffected: []string{compat.TableRows}}
		for _, rules := range compat.FileRules() {
			p.Unaffected = append(p.Unaffected, rules.String())
		}
	}
	p.Model = s.Template.Model // Rows count the corrections of this model.
	v.samples[at.point] = samplesOf(p)
	stored := compat.Stored{
		Corrections: at.corrections,
		Rules:       at.rules,
		Bundled:     p.Model.Corrections, // Each command that continues a sweep packs it anew.
		IsRepeat:    at.isOwn,
		IsFork:      s.fork != nil || s.Split != nil,
	}
	v.verdicts[at] = compat.Decide(stored, p).Corrections
	return v.verdicts[at], true
}
