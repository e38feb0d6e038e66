package sim

// SetLatestEnd lets a run last beyond the end that SetEnd has set, until an entity stops it. The
// limit t is rounded up to a multiple of that end. Progress and plots keep the scale of the end
// that was planned. The call has no effect if the scenario gives an end, and none on Builder.End.
func (b *Builder) SetLatestEnd(t Time) {
	b.shouldBeInSetup("SetLatestEnd")
	b.latestEnd = t
}

// settleEnd moves the program's end to the latest end, once setup is over.
func (b *Builder) settleEnd() {
	p := b.prog
	if !b.endSet || p.End <= 0 || b.latestEnd <= p.End {
		return
	}
	p.planned = p.End
	p.End = roundUp(b.latestEnd, p.planned)
}

// Horizon returns the end that progress and plots show for a run that has reached a time. That is
// End, unless setup has called SetLatestEnd. It is then the planned end, or the first multiple of
// the planned end that the run has not passed.
func (p *Program) Horizon(reached Time) Time {
	if p.planned == 0 {
		return p.End
	}
	return min(roundUp(max(reached, 1), p.planned), p.End)
}

// roundUp returns the first multiple of unit from t on, or Never. Both must be above 0.
func roundUp(t, unit Time) Time { return (t - 1 - (t-1)%unit).Add(Duration(unit)) }

// Intervals returns how many intervals it takes to reach a time, and the end of the last one.
// p.Interval must be above 0.
func (p *Program) Intervals(until Time) (n int, span Time) {
	span = roundUp(max(until, 1), Time(p.Interval))
	return int(span / Time(p.Interval)), span
}

// DependsOnEnd reports whether setup has called Builder.End.
func (p *Program) DependsOnEnd() bool { return p.dependsOnEnd }
