package platform

import (
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file moves platforms along recorded tracks. The tracks are in no state: the event of the
// next report says where a platform is in its track.

// replay holds the recorded tracks of a scenario.
type replay struct {
	tracks   []*recorded
	appear   sim.Event[sim.None]
	report   sim.Event[reportNumber]
	reported Signal[sim.None]
}

// recorded is the track of one platform. It has at least one report.
type recorded struct {
	geodata.Track
	*recording
}

// recording is what the tracks of one file share.
type recording struct {
	rules geodata.TrackRules
	// columns set variables from the row of a report.
	columns []func(row int, f *script.Frame)
}

type reportNumber struct{ Track, Report int32 }

// motion returns how the platform moves from a report on.
func (r *recorded) motion(report int) sim.Motion {
	if report == len(r.Reports)-1 {
		return sim.At(r.Reports[report].Position)
	}
	return r.rules.Leg(r.Reports[report], r.Reports[report+1])
}

func (r *recorded) gapAfter(report int) bool {
	return report >= 0 && report < len(r.Reports)-1 && r.Reports[report+1].AfterGap
}

// reach handles a report.
func (r *replay) reach(p *Platform, n reportNumber) {
	i := int(n.Report)
	if int(n.Track) >= len(r.tracks) || i >= len(r.tracks[n.Track].Reports) ||
		r.tracks[n.Track].Reports[i].At != p.Now() {
		p.Fail("the recorded tracks differ from those that the run started with: " +
			"keep their files, start, max_gap and max_speed unchanged, " +
			"or start over if the model has since been corrected")
	}
	track := r.tracks[n.Track]
	p.Move(track.motion(i))
	for _, set := range track.columns {
		set(track.Reports[i].Row, &p.frame)
	}
	if track.gapAfter(i) {
		p.Hide()
	} else if track.gapAfter(i - 1) {
		p.Show()
	}
	r.reported.Raise(p, sim.None{})
	n.Report++
	if int(n.Report) < len(track.Reports) {
		r.report.ScheduleAt(p.context, track.Reports[n.Report].At, n)
	} else {
		p.Remove()
	}
}
