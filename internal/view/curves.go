package view

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// curveSamples is the number of evenly spaced times at which curves are computed. It is more than
// the plot of a history has pixels.
const curveSamples = 500

// Curve is the course of a field of an entity's state. Straight lines join its points.
type Curve struct {
	Name string `json:"name"`
	// Times ascend. A time occurs more than once where events may have made the value jump.
	Times  []float64 `json:"times_s"`
	Values []float64 `json:"values"`
}

// curvePlotter collects the numbers in the states of one entity, in the order of time.
type curvePlotter struct {
	byName map[string]*plotted
	all    []*plotted
}

type plotted struct {
	Curve
	// account is the number of the account that gave the last point.
	account int
	// drifts is set if one account has given different values.
	drifts bool
}

// curves returns the fields that have changed between the kept events, or from the last until now.
func (t *tracer) curves(now sim.Time) (curves []Curve) {
	accounts := t.kept.list()
	if len(accounts) == 0 {
		return nil
	}
	if t.removed {
		now = accounts[len(accounts)-1].Time
	}
	step := max(now.Sub(accounts[0].Time)/curveSamples, 1)
	plotter := curvePlotter{byName: map[string]*plotted{}}
	for i, account := range accounts {
		// last is the last tick that has the state of this account.
		last := now
		if i+1 < len(accounts) {
			last = accounts[i+1].Time - 1
		}
		for at := account.Time; ; at = min(at.Add(step), last) {
			plotter.add(i, at, sim.DetailFields(t.replay.prog.DetailsAfter(account.Row, t.entity, at)))
			if at >= last {
				break
			}
		}
	}
	for _, p := range slices.DeleteFunc(plotter.all, func(p *plotted) bool { return !p.drifts }) {
		curves = append(curves, p.Curve)
	}
	return curves
}

func (c *curvePlotter) add(account int, at sim.Time, fields []sim.Field) {
	for _, f := range fields {
		if f.Number == nil {
			continue
		}
		p := c.byName[f.Name]
		if p == nil {
			p = &plotted{Curve: Curve{Name: f.Name}}
			c.byName[f.Name] = p
			c.all = append(c.all, p)
		} else if p.account == account && p.Values[len(p.Values)-1] != *f.Number {
			p.drifts = true
		}
		p.account = account
		p.Times = append(p.Times, at.Seconds())
		p.Values = append(p.Values, *f.Number)
	}
}
