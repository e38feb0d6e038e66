package summary

import (
	"fmt"

	"github.com/simnode/simnode/internal/sizing/choice"
)

// FewRegions says why more workers would not make a run faster: it has no regions for them.
type FewRegions struct {
	Regions int `json:"regions"`
	// Because is a clause with the cause.
	Because string `json:"because"`
	// Remedy is a clause with what may give the run more regions. It is empty if nothing is known to.
	Remedy string `json:"remedy,omitempty"`
}

// fewRegions returns nil if the run has had a region for each worker, and could have had more.
func (r Run) fewRegions(l *Limit) *FewRegions {
	f, program := &FewRegions{Regions: r.Regions}, r.Scenario.Program
	if f.Because, f.Remedy = program.WhyOneRegion(); f.Because != "" {
		return f
	}
	c := r.Outcome.Choice
	if c == nil || r.Regions >= r.Offered {
		return nil
	}
	switch {
	case c.Processors > 0 && c.Processors <= r.Regions:
		f.Because = "other programs left only " + counted(uint64(c.Processors), "processor") + " free"
		f.Remedy = "run it on an idle machine"
	case l.Copies != "":
		f.Because = "each further region would hold many copies of entities"
	case c.PerLookahead == 0:
		f.Because = "the run is too short or too small to gain from more"
	default:
		f.Because = fmt.Sprintf("a lookahead of %v holds only %s", program.Limits.Lookahead,
			counted(c.PerLookahead, "event")) + r.whySpeculationIsNoHelp()
	}
	return f
}

func (r Run) whySpeculationIsNoHelp() string {
	switch {
	case r.Outcome.Speculation.Rounds > 0:
		return ", and speculation did not help"
	case r.IsConservative && choice.MaySpeculate(r.Scenario.Program):
		return ", and --sync conservative forbids speculation"
	}
	return ""
}

// name returns what the run is limited by.
func (f *FewRegions) name() string {
	if f.Regions == 1 {
		return "its one region"
	}
	return "its " + counted(uint64(f.Regions), "region")
}

func (f *FewRegions) String() string {
	text := counted(uint64(f.Regions), "region") + ", because " + f.Because + "; more workers would not help"
	if f.Remedy != "" {
		text += ": " + f.Remedy
	}
	return text
}
