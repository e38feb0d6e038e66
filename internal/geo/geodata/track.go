package geodata

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Report is where something was at a time, which may be before the start of the run.
type Report struct {
	At sim.Time
	// Position has the altitude NaN if that is unknown, until the track is cleaned.
	Position sim.Vec
	// Row is the place of the report in its file, and becomes the Line of a warning.
	Row int
	// OnGround is set if the altitude is that of the ground, which is 0 until PutOnGround.
	OnGround bool
	// AfterGap is set by Clean if the way from the report before is unknown.
	AfterGap bool
}

// ByTime orders reports.
func ByTime(a, b Report) int { return cmp.Compare(a.At, b.At) }

// Track is the reports of one thing.
type Track struct {
	ID      string
	Reports []Report
	// beforeStart is the report on whose leg a cleaned track begins, or nil.
	beforeStart *Report
}

// TrackRules says which reports count.
type TrackRules struct {
	Space *spatial.Space
	// End is that of the run, or sim.Never.
	End sim.Time
	// MaxSpeed is in m/s. A report that would take more is an error of measurement. If it is 0, the
	// pace of each track decides.
	MaxSpeed float64
	// MaxGap is the longest time between two reports for which the way between them is known. If it
	// is 0, the pace of each track decides.
	MaxGap sim.Duration
}

// Cleaning is what Clean has found.
type Cleaning struct {
	// Warnings name all that was filled in or dropped.
	Warnings []*Problem
	// Refusal is set if too many reports are too fast to be errors, and no MaxSpeed is given.
	Refusal *Problem
	// Sparse and Fast count the tracks whose pace has overruled a usual limit.
	Sparse, Fast int
}

// Clean changes the tracks so that the times of each rise strictly from 0 or later, and no leg is
// too fast. A track that is under way at time 0 begins with its position then. One that lies
// outside the run is left without reports.
func (r TrackRules) Clean(tracks []Track) Cleaning {
	c := cleaner{TrackRules: r}
	reports := 0
	for i := range tracks {
		t := &tracks[i]
		c.id = flaw.Quote(t.ID)
		t.Reports = c.ordered(t.Reports)
		reports += len(t.Reports)
		t.Reports = c.withoutJumps(t.Reports)
	}
	usualStep := sync.OnceValue(func() time.Duration { return medianStep(tracks) })
	for _, t := range tracks {
		c.markGaps(t.Reports, usualStep)
	}
	for i := range tracks {
		t := &tracks[i]
		c.id = flaw.Quote(t.ID)
		c.cutToRun(t)
		c.noteGaps(t.Reports)
	}
	if r.MaxSpeed == 0 && 3*c.jumps.count > reports {
		c.Refusal = problemf(c.jumps.first.Line, "check the IDs and the unit of the times; if they are right, "+
			"give the entry `max_speed: <speed>`, above which a report is not used",
			"%s, and neither are %d more of the %d reports", c.jumps.first.Text, c.jumps.count-1, reports)
		c.jumps = tally{}
	}
	for _, t := range []tally{c.repeated, c.noAltitude, c.fewAltitudes, c.jumps, c.early, c.late, c.gaps, c.single} {
		c.Warnings = t.appendTo(c.Warnings)
	}
	return c.Cleaning
}

type cleaner struct {
	TrackRules
	Cleaning
	// id is that of the current track, in quotes.
	id                                         string
	repeated, jumps, early, late, gaps, single tally
	noAltitude, fewAltitudes                   tally
}

// steps returns the times between reports that are in order.
func steps(reports []Report) []time.Duration {
	all := make([]time.Duration, max(len(reports)-1, 0))
	for i := range all {
		all[i] = time.Duration(reports[i+1].At.Sub(reports[i].At))
	}
	return all
}

// medianStep needs a track with a step.
func medianStep(tracks []Track) time.Duration {
	var all []time.Duration
	for _, t := range tracks {
		all = append(all, steps(t.Reports)...)
	}
	slices.Sort(all)
	return all[len(all)/2]
}

func (c *cleaner) markGaps(reports []Report, usualStep func() time.Duration) {
	all := steps(reports)
	if c.MaxGap > 0 {
		for i, step := range all {
			reports[i+1].AfterGap = sim.Duration(step) > c.MaxGap
		}
		return
	}
	for _, i := range evidence.Gaps(all, usualStep) {
		reports[i+1].AfterGap = true
		all[i] = 0
	}
	if len(all) > 0 && slices.Max(all) > evidence.UsualMaxGap {
		c.Sparse++
	}
}

// ordered sorts the reports, and keeps the first of each time. Receivers repeat reports.
func (c *cleaner) ordered(reports []Report) []Report {
	slices.SortStableFunc(reports, ByTime)
	kept := reports[:min(len(reports), 1)]
	for _, report := range reports[len(kept):] {
		last := kept[len(kept)-1]
		isSamePlace := report.Position.X == last.Position.X && report.Position.Y == last.Position.Y
		if report.At != last.At {
			kept = append(kept, report)
		} else if !isSamePlace {
			c.repeated.notef(report.Row, "remove one", "%s is already elsewhere at this time, so this report is not used", c.id)
		}
	}
	return c.withAltitudes(kept)
}

func (c *cleaner) withAltitudes(reports []Report) []Report {
	var unknown []int
	heights := make([]*float64, len(reports))
	for i := range reports {
		if heights[i] = &reports[i].Position.Z; math.IsNaN(*heights[i]) {
			unknown = append(unknown, reports[i].Row)
			reports[i].OnGround = (i == 0 && beginsOnGround(reports)) || (i > 0 && reports[i-1].OnGround)
		}
	}
	if !fillAltitudes(heights) && len(unknown) > 0 {
		c.noAltitude.notef(unknown[0], "give it altitudes, or remove it", "%s has no altitude in any report, and is put at 0 m", c.id)
		return reports
	}
	for _, row := range unknown {
		c.fewAltitudes.notef(row, "", "this report of %s has no altitude, so the last known altitude is used, or else the first", c.id)
	}
	return reports
}

// beginsOnGround reports whether the first known altitude is that of the ground.
func beginsOnGround(reports []Report) bool {
	first := slices.IndexFunc(reports, func(r Report) bool { return !math.IsNaN(r.Position.Z) })
	return first >= 0 && reports[first].OnGround
}

// fillAltitudes replaces each NaN by the last known altitude, or else the first, or else 0. It
// reports whether any is known.
func fillAltitudes(heights []*float64) bool {
	known := 0.0
	first := slices.IndexFunc(heights, func(z *float64) bool { return !math.IsNaN(*z) })
	if first >= 0 {
		known = *heights[first]
	}
	for _, z := range heights {
		if !math.IsNaN(*z) {
			known = *z
		}
		*z = known
	}
	return first >= 0
}

// atKnownAltitude returns a position with 0 for an unknown altitude.
func atKnownAltitude(p sim.Vec) sim.Vec {
	if math.IsNaN(p.Z) {
		p.Z = 0
	}
	return p
}

// AIS reports a longitude and a latitude that are not available as these.
const noLongitude, noLatitude = 181, 91

// Sift removes the reports whose position is not available or impossible, and warns of them. It
// returns a refusal instead if the positions are wrong as a whole: if most are impossible, or if
// tracks move on steadily through impossible ones, as with swapped columns beyond 90 degrees east.
func Sift(tracks []Track, earth bool) (warnings []*Problem, refusal *Problem) {
	var unknown, impossible tally
	var good, steady int
	for i := range tracks {
		t := &tracks[i]
		// Longitudes run on beyond 180 in maps of the Pacific.
		pacific := slices.ContainsFunc(t.Reports, func(r Report) bool { return r.Position.X >= 179 && r.Position.X <= 360 && r.Position.X != noLongitude })
		kept, last := t.Reports[:0], sim.Vec{}
		for _, r := range t.Reports {
			at := atKnownAltitude(r.Position)
			if earth && (at.Y == noLatitude || (at.X == noLongitude && !pacific)) {
				unknown.notef(r.Row, "", "the latitude 91 or longitude 181 means that the position is unavailable, "+
					"so this row is not used")
				continue
			}
			if text, _ := Misplaced(at, earth); text == "" {
				kept, good = append(kept, r), good+1
			} else {
				impossible.notef(r.Row, "correct it or, if columns are swapped, specify the correct headings under columns",
					"%s", text)
				if at.Y != last.Y && math.Abs(at.X-last.X)+math.Abs(at.Y-last.Y) < 2 {
					steady++
				}
			}
			last = at
		}
		t.Reports = kept
	}
	if impossible.count > good || 20*steady > good {
		return nil, impossible.appendTo(nil)[0]
	} else if impossible.count > 0 {
		impossible.first.Text = "this row has an impossible position, and is not used"
	}
	return impossible.appendTo(unknown.appendTo(nil)), nil
}

// metresBetween leaves out the altitudes if one is that of the ground, which is not yet known.
func (c *cleaner) metresBetween(a, b Report) float64 {
	if a.OnGround || b.OnGround {
		a.Position.Z, b.Position.Z = 0, 0
	}
	return c.Space.Distance(a.Position, b.Position)
}

func (c *cleaner) speedBetween(a, b Report) float64 {
	return c.metresBetween(a, b) / secondsBetween(a, b)
}

// longestRun returns the start and the length of the longest run of legs within a speed.
func (c *cleaner) longestRun(reports []Report, limit float64) (anchor, longest int) {
	for i, start := 0, 0; i < len(reports); i++ {
		if i > 0 && c.speedBetween(reports[i-1], reports[i]) > limit {
			start = i
		}
		if i+1-start > longest {
			anchor, longest = start, i+1-start
		}
	}
	return anchor, longest
}

// withoutJumps keeps the longest run of possible legs, and on either side of it each report that
// can be reached from the nearest one kept. So a wrong first report does not cost all the others.
func (c *cleaner) withoutJumps(reports []Report) []Report {
	limit := cmp.Or(c.MaxSpeed, evidence.UsualMaxSpeed)
	anchor, longest := c.longestRun(reports, limit)
	if longest == len(reports) {
		return reports
	}
	if c.MaxSpeed == 0 {
		limit = evidence.MaxSpeed(steps(reports), func(i, j int) float64 { return c.metresBetween(reports[i], reports[j]) })
		if limit > evidence.UsualMaxSpeed {
			c.Fast++
			anchor, _ = c.longestRun(reports, limit)
		}
	}
	kept := []Report{reports[anchor]}
	extend := func(report Report) {
		if speed := c.speedBetween(kept[len(kept)-1], report); speed > limit {
			c.jumps.notef(report.Row, "raise max_speed if the report is correct", "%s would need %.0f m/s to be here, "+
				"so this report is not used", c.id, speed)
		} else {
			kept = append(kept, report)
		}
	}
	for _, report := range slices.Backward(reports[:anchor]) {
		extend(report)
	}
	slices.Reverse(kept)
	for _, report := range reports[anchor+1:] {
		extend(report)
	}
	return kept
}

func (c *cleaner) cutToRun(t *Track) {
	reports := t.Reports
	for len(reports) > 0 && reports[0].At < 0 {
		if len(reports) > 1 && reports[1].At > 0 && !reports[1].AfterGap {
			t.beforeStart = new(reports[0])
			reports[0].At, reports[0].Position = 0, c.Space.Position(c.Leg(reports[0], reports[1]), 0)
			break
		}
		c.early.notef(reports[0].Row, "set start earlier to use it", "this report of %s is before the start, and is not used", c.id)
		reports = reports[1:]
	}
	n, _ := slices.BinarySearchFunc(reports, c.End, func(r Report, end sim.Time) int { return cmp.Compare(r.At, end) })
	if n > 0 && n < len(reports) && !reports[n].AfterGap {
		n++ // The last leg leads to it.
	}
	for _, report := range reports[n:] {
		c.late.notef(report.Row, "set end later to use it", "this report of %s is after the end, and is not used", c.id)
	}
	t.Reports = reports[:n]
	if n > 0 {
		t.Reports[0].AfterGap = false
	}
}

// PutOnGround gives the reports of a cleaned track that are on the ground its height, and reports
// whether there are any.
func (r TrackRules) PutOnGround(t *Track, height func(sim.Vec) float64) (isLifted bool) {
	lift := func(report *Report) {
		if report.OnGround {
			report.Position.Z, isLifted = height(report.Position), true
		}
	}
	for i := range t.Reports {
		lift(&t.Reports[i])
	}
	if t.beforeStart != nil && len(t.Reports) > 1 {
		lift(t.beforeStart)
		t.Reports[0].Position = r.Space.Position(r.Leg(*t.beforeStart, t.Reports[1]), 0)
	}
	return isLifted
}

func (c *cleaner) noteGaps(reports []Report) {
	if len(reports) == 1 {
		c.single.notef(reports[0].Row, "", "%s has only this report in the run, so it exists only for an instant", c.id)
	}
	for i := 1; i < len(reports); i++ {
		if reports[i].AfterGap {
			c.gaps.notef(reports[i].Row, "raise max_gap to make it move in a straight line across the gap", "%s has no report for "+
				"%v before this one, and is absent during the gap",
				c.id, reports[i].At.Sub(reports[i-1].At))
		}
	}
}

func secondsBetween(a, b Report) float64 { return max(a.At, b.At).Sub(min(a.At, b.At)).Seconds() }

// Leg returns the steady motion from one report to a later one.
func (r TrackRules) Leg(a, b Report) sim.Motion {
	m := sim.Motion{Start: a.At, Stop: b.At, From: a.Position}
	if speed := r.Space.Distance(a.Position, b.Position) / secondsBetween(a, b); speed > 0 {
		m.Vel = r.Space.Toward(a.Position, b.Position, speed, 0).Vel
	}
	if r.Space.Spec().Kind == sim.Earth {
		m.Vel.Z = (b.Position.Z - a.Position.Z) / b.At.Sub(a.At).Seconds()
	}
	return m
}
