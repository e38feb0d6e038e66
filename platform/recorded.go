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
	return report >= 0 && report < len(r.Reports)-1 && r.rules.IsGap(r.Reports[report], r.Reports[report+1])
}

// defineReplay declares the events of recorded tracks, once.
func (w *World) defineReplay() *replay {
	if w.replay != nil {
		return w.replay
	}
	r := &replay{appear: sim.DefineEvent[sim.None](w.builder, "appear", sim.System)}
	r.report = defineEvent(w, "recorded-position", sim.System, r.reach)
	r.reported = w.reportSignal()
	w.handlers = append(w.handlers, func(t *template) {
		sim.Handle(t.kind, r.appear, func(c *sim.Context, state *core, _ sim.None) {
			state.Absent, state.Hidden = false, false
			t.start(c, state)
		})
	})
	w.replay = r
	return r
}

// prepare completes the initial state of a track's platform, in which its rules start.
func (r *recorded) prepare(state *core, f *script.Frame) {
	late := r.Reports[0].At > 0
	state.Motion, state.Absent, state.Hidden = r.motion(0), late, late
	for _, set := range r.columns {
		set(r.Reports[0].Row, f)
	}
}

// begin schedules the first events of a track's platform.
func (r *replay) begin(b *sim.Builder, id sim.EntityID, track *recorded) {
	first := track.Reports[0].At
	if first > 0 {
		r.appear.Init(b, id, first, sim.None{})
	}
	r.report.Init(b, id, first, reportNumber{Track: int32(len(r.tracks))})
	r.tracks = append(r.tracks, track)
}

// reach handles a report.
func (r *replay) reach(p *Platform, n reportNumber) {
	i := int(n.Report)
	if int(n.Track) >= len(r.tracks) || i >= len(r.tracks[n.Track].Reports) || r.tracks[n.Track].Reports[i].At != p.Now() {
		p.Fail("the recorded tracks are not those with which the run began: keep their files, start, max_gap and max_speed, " +
			"or start over if the model was corrected since")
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
	if n.Report++; int(n.Report) < len(track.Reports) {
		r.report.ScheduleAt(p.context, track.Reports[n.Report].At, n)
	} else {
		p.Remove()
	}
}

func (w *World) reportSignal() Signal[sim.None] {
	return DefineCommonSignal[sim.None](w.common, "position_reported", "it is at a report of its recorded track")
}
