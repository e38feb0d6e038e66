package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// selected is a series with all its labels or, if key is not nil, with a single label.
type selected struct {
	*series
	key *uint64
}

// place returns the index of the key among the labels that have occurred, or -1.
func (s selected) place(all sim.Stats) int {
	return slices.IndexFunc(all.ByLabel, func(each sim.Stats) bool {
		return s.key != nil && each.Key == *s.key
	})
}

// find returns the statistics, which are zero for a label that has not occurred.
func (s selected) find(f *sim.Final) sim.Stats {
	switch all := f.Measured.Stats(s.index(f)); {
	case s.key == nil:
		return all
	case s.place(all) >= 0:
		return all.ByLabel[s.place(all)]
	}
	return sim.Stats{}
}

func (s selected) quantile(p float64) *script.Expr {
	return numericResult{name: "a quantile of " + s.name, typ: s.typ, of: func(f *sim.Final) float64 {
		recorder, ok := f.Measured.(interface {
			Quantile(int, int, float64) float64
		})
		if !ok || s.find(f).Count == 0 {
			return math.NaN()
		}
		return recorder.Quantile(s.index(f), s.place(f.Measured.Stats(s.index(f))), p)
	}}.expr()
}

// percentile compiles a member such as p90. It returns nil if the name is not that of a percentile.
func (s selected) percentile(name string) *script.Expr {
	p, ok := resultpath.Percentile(name)
	if !ok {
		return nil
	}
	return s.quantile(p)
}

// anyQuantile compiles a call such as wait.quantile(0.9).
func (s selected) anyQuantile(c *script.Call) *script.Expr {
	c.Takes("p")
	switch p := c.Arg("p", plainType()); {
	case !p.OK():
		return p
	case p.Const && p.Number(nil) >= 0 && p.Number(nil) <= 1:
		return s.quantile(p.Number(nil))
	}
	return c.Report("write, for example, quantile(0.975)",
		"expected a probability from 0 to 1 that is known before the run")
}

// expr compiles the name of a series in the section results.
func (s selected) expr(c *compiler) *script.Expr {
	s.inResults = true
	compile := func(of statistic) func() *script.Expr {
		return func() *script.Expr {
			number := numericResult{typ: of.typ, of: func(f *sim.Final) float64 { return of.of(s.find(f)) }}
			e := number.exprOr(func(r *storedRun) float64 { return s.stored(c.world, of, r) })
			if s.function == "count" || of.name == "count" || of.name == "sum" {
				e.Powers.Total = 1
			}
			return e
		}
	}
	list := s.statistics()
	e := objectOf(nil)
	if s.function == "count" {
		e = compile(list[0])()
		list[0].name = "total"
	} else {
		sd := s.needing(2, "sd", func(s sim.Stats) float64 { return s.SD })
		if s.typ.Dim.Level != 0 {
			sd.typ = script.NumberOf("dB")
		}
		list = append(list, sd)
	}
	for _, of := range list {
		e.Members = append(e.Members, script.Member{Name: of.name, Get: compile(of)})
	}
	if s.labeled() && s.key == nil {
		of := script.NewFunction(func(call *script.Call) *script.Expr { return s.ofLabel(c, call) })
		e.Members = append(e.Members, script.Member{
			Name: resultpath.ByLabel,
			Get:  func() *script.Expr { return of },
		})
	}
	if s.function == "observe" {
		e.Members = append(e.Members, script.Member{Name: "quantile", Get: func() *script.Expr {
			return script.NewFunction(s.anyQuantile)
		}})
		e.Members = append(e.Members, script.Member{Name: "median", Get: func() *script.Expr {
			return s.percentile("median")
		}})
		e.Unlisted = s.percentile
	}
	return e
}

// ofLabel compiles a call such as wait.of(red).
func (o *series) ofLabel(c *compiler, call *script.Call) *script.Expr {
	call.Takes("label")
	texts := len(c.names.givenTexts)
	var label *script.Expr
	if o.label == textType() {
		label = call.Text("label")
		c.refs.label(label)
	} else {
		label = call.Arg("label", o.label)
	}
	switch {
	case !label.OK():
		return label
	case !label.Const:
		return call.Report("write a value, or an expression of params",
			"the label must be known before the run")
	}
	key := labelKey(call, label)(nil)
	if o.label == textType() && len(c.names.givenTexts) > texts {
		c.checkText(c.world.String(Text(key)), call.Place)
	}
	if o.labelling != nil {
		o.labelling.chosen = append(o.labelling.chosen, sim.EntityID(key))
	}
	return selected{o, &key}.expr(c)
}
