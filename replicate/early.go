package replicate

import (
	"cmp"
	"sort"

	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
)

// recording takes the observations of a run.
type recording interface {
	sim.Sink
	Finish(end sim.Time) error
}

// earlyRecording records the first part of a run a second time. Giving the whole run more bins
// instead would change the results that a model derives from them.
type earlyRecording struct {
	whole, early *record.Recorder
	// short is the program with the end of that part. It is not run.
	short  sim.Program
	result Result
}

// withEarly adds to a recorder what Options.Early asks for.
func (o *Options) withEarly(p *sim.Program, whole *record.Recorder) (_ recording, err error) {
	if o.Early <= 0 || o.Early >= p.Horizon(0) || (o.From != nil && o.Early <= o.From.At) {
		return whole, nil
	}
	r := &earlyRecording{whole: whole, short: *p}
	r.short.End = o.Early
	if o.From != nil {
		r.early, err = record.ForkAt(&r.short, o.From.image.Recording, o.From.At)
	} else {
		r.early, err = record.New(&r.short, record.Options{})
	}
	return r, err
}

func (r *earlyRecording) Observe(obs []sim.Observation) error {
	n := sort.Search(len(obs), func(i int) bool { return obs[i].Time >= r.short.End })
	return cmp.Or(r.whole.Observe(obs), r.early.Observe(obs[:n]))
}

func (r *earlyRecording) Finish(end sim.Time) error {
	reached := min(end, r.short.End)
	err := cmp.Or(r.whole.Finish(end), r.early.Finish(reached))
	r.result = Result{End: reached, Series: seriesOf(&r.short, r.early), Timeline: timelineOf(&r.short, r.early)}
	return err
}
