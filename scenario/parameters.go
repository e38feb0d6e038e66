package scenario

import (
	"strconv"

	"github.com/simnode/simnode/sim"
)

// Parameter is a parameter of a run, or its seed, end or warm-up, with its documentation; see ParamDoc.
type Parameter struct {
	Path string `json:"path"`
	// Value is in YAML, as --set Path=Value takes it.
	Value   string `json:"value"`
	Default string `json:"default,omitempty"`
	Type    string `json:"type"`
	Unit    string `json:"unit,omitempty"`
	Allowed string `json:"allowed,omitempty"`
	Doc     string `json:"doc,omitempty"`
	// File is set if the value names a file.
	File bool `json:"file,omitempty"`
}

// Parameters lists the seed, the end, any warm-up, and the parameters. It needs s.Program.
func (s *Scenario) Parameters() []Parameter { return append(seedAndTimes(s.Program), s.parameters...) }

// Parameters is Scenario.Parameters for a program of the variant.
func (v *Variant) Parameters(p *sim.Program) []Parameter {
	return append(seedAndTimes(p), v.loader.parameters()...)
}

func seedAndTimes(p *sim.Program) []Parameter {
	list := []Parameter{
		{Path: "seed", Value: strconv.FormatUint(p.Seed, 10), Default: "1", Type: "whole number",
			Doc: "seed of all random numbers"},
		{Path: "end", Value: p.Horizon(0).String(), Type: "duration", Unit: "s",
			Doc: "simulated time at which the run ends"},
	}
	if p.WarmUp > 0 {
		list = append(list, Parameter{Path: warmUpKey, Value: p.WarmUp.String(), Default: "0 s",
			Type: "duration", Unit: "s", Doc: "simulated time from which statistics are collected"})
	}
	return list
}

func (l *loader) parameters() (list []Parameter) {
	for _, f := range l.fields {
		e := l.givenParam(f.name)
		if e == nil {
			e = l.defaultEntry(f)
		}
		list = append(list, Parameter{
			Path: "params." + f.name, Value: e.Value.Flow(), Default: f.defaultText, Type: f.typeText(),
			Unit: f.measure.Name, Allowed: f.allowedText(), Doc: f.doc,
			File: f.kind == fileField || f.kind == tableField,
		})
	}
	return list
}
