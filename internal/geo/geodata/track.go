package geodata

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/formats/flaw"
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
}

// ByTime orders reports.
func ByTime(a, b Report) int { return cmp.Compare(a.At, b.At) }

// Track is the reports of one thing.
type Track struct {
	ID      string
	Reports []Report
}

// TrackRules says which reports count.
type TrackRules struct {
	Space *spatial.Space
	// End is that of the run, or sim.Never.
	End sim.Time
	// MaxSpeed is in m/s. A report that would take more is an error of measurement.
	MaxSpeed float64
	// MaxGap is the longest time between two reports for which the way between them is known.
	MaxGap sim.Duration
	// HasRepeats is set if the source is known to repeat reports, which then get no warning.
	HasRepeats bool
}

// Clean changes the tracks so that the times of each rise strictly from 0 or later, and no leg is
// faster than MaxSpeed. A track that is under way at time 0 begins with its position then. One that
// lies outside the run is left without reports. The warnings name all that was filled in or dropped.
func (r TrackRules) Clean(tracks []Track) []*Problem {
	c := cleaner{TrackRules: r}
	for i := range tracks {
		t := &tracks[i]
		c.id = flaw.Quote(t.ID)
		t.Reports = c.withinRun(c.withoutJumps(c.ordered(t.Reports)))
		c.noteGaps(t.Reports)
	}
	var warnings []*Problem
	for _, t := range []tally{c.repeated, c.noAltitude, c.fewAltitudes, c.jumps, c.early, c.late, c.gaps, c.single} {
		warnings = t.appendTo(warnings)
	}
	return warnings
}

type cleaner struct {
	TrackRules
	// id is that of the current track, in quotes.
	id                                         string
	repeated, jumps, early, late, gaps, single tally
	noAltitude, fewAltitudes                   tally
}

func (c *cleaner) ordered(reports []Report) []Report {
	slices.SortStableFunc(reports, ByTime)
	kept := reports[:min(len(reports), 1)]
	for _, report := range reports[len(kept):] {
		last := kept[len(kept)-1]
		isSamePlace := report.Position.X == last.Position.X && report.Position.Y == last.Position.Y
		if report.At != last.At {
			kept = append(kept, report)
		} else if !c.HasRepeats || !isSamePlace {
			c.repeated.notef(report.Row, "remove one", "%s already has a report for this time, so this one is not used", c.id)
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

// withoutJumps keeps the longest run of possible legs, and on either side of it each report that
// can be reached from the nearest one kept. So a wrong first report does not cost all the others.
func (c *cleaner) withoutJumps(reports []Report) []Report {
	anchor, longest := 0, 0
	for i, start := 0, 0; i < len(reports); i++ {
		if i > 0 && c.Speed(reports[i-1], reports[i]) > c.MaxSpeed {
			start = i
		}
		if i+1-start > longest {
			anchor, longest = start, i+1-start
		}
	}
	if longest == len(reports) {
		return reports
	}
	kept := []Report{reports[anchor]}
	extend := func(report Report) {
		if speed := c.Speed(kept[len(kept)-1], report); speed > c.MaxSpeed {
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

func (c *cleaner) withinRun(reports []Report) []Report {
	for len(reports) > 0 && reports[0].At < 0 {
		if len(reports) > 1 && reports[1].At > 0 && !c.IsGap(reports[0], reports[1]) {
			reports[0].At, reports[0].Position = 0, c.Space.Position(c.Leg(reports[0], reports[1]), 0)
			break
		}
		c.early.notef(reports[0].Row, "set start earlier to use it", "this report of %s is before the start, and is not used", c.id)
		reports = reports[1:]
	}
	n, _ := slices.BinarySearchFunc(reports, c.End, func(r Report, end sim.Time) int { return cmp.Compare(r.At, end) })
	if n > 0 && n < len(reports) && !c.IsGap(reports[n-1], reports[n]) {
		n++ // The last leg leads to it.
	}
	for _, report := range reports[n:] {
		c.late.notef(report.Row, "set end later to use it", "this report of %s is after the end, and is not used", c.id)
	}
	return reports[:n]
}

func (c *cleaner) noteGaps(reports []Report) {
	if len(reports) == 1 {
		c.single.notef(reports[0].Row, "", "%s has only this report in the run, so it exists only for an instant", c.id)
	}
	for i := 1; i < len(reports); i++ {
		if c.IsGap(reports[i-1], reports[i]) {
			c.gaps.notef(reports[i].Row, "raise max_gap to make it move in a straight line across the gap", "%s has no report for "+
				"%v before this one, and is absent during the gap",
				c.id, reports[i].At.Sub(reports[i-1].At))
		}
	}
}

// IsGap reports whether the way between two consecutive reports is unknown.
func (r TrackRules) IsGap(a, b Report) bool { return b.At.Sub(a.At) > r.MaxGap }

// Speed returns the speed in m/s between two reports of different times, in either order.
func (r TrackRules) Speed(a, b Report) float64 {
	return r.Space.Distance(a.Position, b.Position) / max(a.At, b.At).Sub(min(a.At, b.At)).Seconds()
}

// Leg returns the steady motion from one report to a later one.
func (r TrackRules) Leg(a, b Report) sim.Motion {
	m := sim.Motion{Start: a.At, Stop: b.At, From: a.Position}
	if speed := r.Speed(a, b); speed > 0 {
		m.Vel = r.Space.Toward(a.Position, b.Position, speed, 0).Vel
	}
	if r.Space.Spec().Kind == sim.Earth {
		m.Vel.Z = (b.Position.Z - a.Position.Z) / b.At.Sub(a.At).Seconds()
	}
	return m
}
