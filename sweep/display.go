package sweep

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// display is a summary as people see it. The text of a terminal, the report and the table of
// decision are all worded by its methods, so none of them can pair a value with another unit.
type display struct {
	// Summary is a copy, whose values are in the units of outputNames.
	*Summary
	outputNames
	// factors has, for each output whose unit has changed, the number by which its values were
	// multiplied.
	factors map[string]Number
}

// asInFiles returns the display with the names and units that outputs have in the files.
func (s *Summary) asInFiles() *display {
	d := &display{Summary: new(*s), outputNames: outputNames{units: s.declared.Units}}
	d.Titles = nil
	d.ShownUnits = nil
	return d
}

// inUnits returns the display with the titles of outputs, and with the given units.
func (s *Summary) inUnits(units map[string]titles.Shown) *display {
	d := &display{
		Summary:     new(*s),
		outputNames: outputNames{titles: s.Titles, units: map[string]string{}},
		factors:     map[string]Number{},
	}
	for name, u := range units {
		d.units[name] = u.Unit
		if u.Factor != 1 {
			d.factors[name] = Number(u.Factor)
		}
	}
	if len(d.factors) == 0 {
		return d
	}
	d.Points = slices.Clone(s.Points)
	for i, p := range s.Points {
		d.Points[i].Outputs = maps.Clone(p.Outputs)
		for name, factor := range d.factors {
			if o := p.Outputs[name]; o != nil {
				d.Points[i].Outputs[name] = o.scaled(factor)
			}
		}
	}
	d.Sensitivity = slices.Clone(s.Sensitivity)
	for i, of := range s.Sensitivity {
		if factor, has := d.factors[of.Output]; has && s.Design == morrisDesign {
			d.Sensitivity[i] = of.scaled(factor)
		}
	}
	return d
}

// outputNames has the titles and units of outputs.
type outputNames struct {
	titles []sim.ResultTitle
	// units take precedence over those in titles.
	units map[string]string
}

// declaredNames returns the titles and units that the model and the scenario give to outputs.
func (s *Summary) declaredNames() outputNames {
	return outputNames{titles: s.Titles, units: s.declared.Units}
}

// title returns the title of an output, or else its name.
func (n outputNames) title(name string) string { return titles.Find(n.titles, name).Title }

func (n outputNames) unit(name string) string {
	if key, found := resultpath.Find(n.units, name); found {
		return n.units[key]
	}
	return titles.Find(n.titles, name).Unit
}

// withUnit returns the title of an output and, if it is known, its unit.
func (n outputNames) withUnit(name string) string {
	if unit := n.unit(name); unit != "" {
		return n.title(name) + " (" + unit + ")"
	}
	return n.title(name)
}

// unitSuffix returns what follows a value of an output.
func (n outputNames) unitSuffix(name string) string {
	if unit := n.unit(name); unit != "" {
		return " " + wording.Unit(unit)
	}
	return ""
}

// suffixOf returns what follows the mean of an output.
func (n outputNames) suffixOf(name string, o *Output) string {
	if o.Proportion {
		return n.unitSuffix(name) + " of the runs"
	}
	return n.unitSuffix(name)
}

// differenceSuffix returns what follows a difference in an output.
func (n outputNames) differenceSuffix(name string) string {
	if n.unit(name) == titles.Percent {
		return " percentage points"
	}
	return n.unitSuffix(name)
}
