package replicate

import "github.com/simnode/simnode/sim"

// Timeline says what the Bins of a result's series mean.
type Timeline struct {
	// Series has the name, unit and kind of each that the model declares.
	Series []sim.SeriesInfo
	// End is the planned end of the run, which the model may have stopped earlier.
	End sim.Time
	// Span is the time that the bins divide equally. It exceeds End if that is within a step.
	Span sim.Time
}

func timelineOf(p *sim.Program) Timeline {
	t := Timeline{End: p.Horizon(0), Span: p.Horizon(0)}
	for _, s := range p.Series {
		t.Series = append(t.Series, sim.SeriesInfo{Name: s.Name, Unit: s.Unit, Kind: s.Kind})
	}
	if p.Steps.Every > 0 {
		_, t.Span = p.Steps.Rows(p.End)
	}
	return t
}
