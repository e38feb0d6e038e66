package sweep

import (
	"context"
	"slices"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

// predates reports whether a program with the given number of corrections may get other results
// than the row has.
func (r Row) predates(corrections int) bool {
	return r.Corrections < corrections || arithmetic.IsOld(r.Arithmetic)
}

// rowRules records the corrections with which successful rows were computed.
type rowRules struct {
	points []pointRules
	// most is the greatest Row.Corrections.
	most int
	// oldRounding is set if arithmetic.IsOld holds for a row.
	oldRounding bool
}

// pointRules has the least Row.Corrections among consecutive rows of a point.
type pointRules struct{ point, least int }

func (rules *rowRules) add(r Row) {
	if r.Error != "" {
		return
	}
	rules.most = max(rules.most, r.Corrections)
	rules.oldRounding = rules.oldRounding || arithmetic.IsOld(r.Arithmetic)
	if n := len(rules.points); n == 0 || rules.points[n-1].point != r.Point {
		rules.points = append(rules.points, pointRules{r.Point, r.Corrections})
	}
	last := &rules.points[len(rules.points)-1]
	last.least = min(last.least, r.Corrections)
}

// mixedRules returns the warning about rows that have other corrections than this program, or "".
// differs is Drive.differs.
func (s *Sweep) mixedRules(ctx context.Context, rules rowRules, differs bool) string {
	model := s.Template.Model
	change := spotcheck.Change{
		Model:       model.Name,
		Corrections: s.lackedCorrections(ctx, rules.points),
		Undone:      max(rules.most-len(model.Corrections), 0),
		Differs:     differs,
	}
	if rules.oldRounding {
		change.Corrections = append(change.Corrections, spotcheck.Rounding)
	}
	cause := change.Cause()
	if cause == "" {
		return ""
	}
	return "stored runs are from another program, and " + cause + "; they are kept, so with any " +
		"new runs the results mix both programs: for the results of one program, start over with " +
		"sweep --fresh, or with a new job"
}

// ofAuthorSince returns the corrections of a user's own model that rows with a count lack.
func (s *Sweep) ofAuthorSince(count int) []string {
	return compat.OfAuthor(&sim.Program{Model: s.Template.Model}, count)
}

// lackedCorrections returns the corrections of a user's own model that some point uses and its rows
// lack, oldest first. A row that lacks such a correction of simnode is outdated instead.
func (s *Sweep) lackedCorrections(ctx context.Context, points []pointRules) []string {
	lacked := map[string]bool{}
	unnamed := func(correction string) bool { return !lacked[correction] }
	for _, at := range points {
		later := s.ofAuthorSince(at.least)
		if !slices.ContainsFunc(later, unnamed) {
			continue
		}
		// Without a program, any of the later corrections may matter.
		if p := s.programAt(ctx, at.point); p != nil {
			p.Model = s.Template.Model // rows count the corrections of this model
			later = compat.OfAuthor(p, at.least)
		}
		for _, correction := range later {
			lacked[correction] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(s.Template.Model.Corrections), unnamed)
}

// programAt sets up the first replication of a point. It returns nil if that fails.
func (s *Sweep) programAt(ctx context.Context, point int) *sim.Program {
	if ctx.Err() != nil {
		return nil
	}
	p, _ := workers.CallWithTimeout(ctx, s.Timeout, func() *sim.Program {
		variant, err := s.Template.At(point)
		if err != nil {
			return nil
		}
		o := s.runOptions(point, 0)
		p, _ := variant.Program(o.Seed, o.Antithetic)
		return p
	})
	return p
}
