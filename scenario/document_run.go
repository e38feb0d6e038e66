package scenario

import "time"

// Start returns the date at time 0, in its time zone. It returns false if the scenario does not
// have the key start.
func (d *Document) Start() (time.Time, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calendar.start, d.calendar.given
}

// UsesTimeOfDay declares that the run depends on the times of day of its start. A table is then
// refused if its dates show a change of the clocks that the start does not follow.
func (d *Document) UsesTimeOfDay() { d.update(func() { d.usesTimeOfDay = true }) }

// Paired reports whether the scenario is read for a sweep that asks for runs to share their seeds:
// with common random numbers at several points, or in antithetic pairs. It serves warnings, and must
// not affect the run.
func (d *Document) Paired() bool { return d.paired }

// Profiled reports whether the run times its handlers, as record.profile asks. It must not affect
// the results.
func (d *Document) Profiled() bool { return d.profiled }

// isProfiled is false in a sweep, whose runs have no summary to show a profile in.
func (l *loader) isProfiled() bool { return l.record.profile && !l.sweeping }

// isPaired returns the value of Document.Paired. Seeds that are shared by default do not count,
// since --strict would refuse a sweep that has asked for nothing.
func (l *loader) isPaired() bool {
	return l.sweeping && (l.sweep.Antithetic || (l.sweep.Common && !l.seedsAreOpen && l.points > 1))
}
