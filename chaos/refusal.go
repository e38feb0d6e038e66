package chaos

import (
	"encoding/json"
	"slices"

	"github.com/simnode/simnode/internal/protocol/control"
	recording "github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// This file lets the recorder refuse an observation, as it does a label too many. Whatever faults
// strike, the job must end with that refusal, and with exactly the observations before it.

// refusalShare says that the recorder refuses an observation in one of every refusalShare seeds.
// No seed of the corpora is one of them, so no refusal cuts short what such a seed has found.
const refusalShare = 7

// drawRefusal draws which observation is refused. Half of the refusals come so late that they race
// with the closing checkpoint and the end.
func (s *settings) drawRefusal(r *stream) {
	s.refusedAfter = r.Uniform(pick(r, 0.01, 0.97), 1)
}

// refusedFrom returns the time from which the recorder of a job refuses, or Never.
func (w *world) refusedFrom(x *wanted) sim.Time {
	if w.settings.refusedAfter == 0 {
		return sim.Never
	}
	return sim.Time(w.settings.refusedAfter * float64(w.endOf(x)))
}

// isRefused spares the values that members may sum, since those do not reach the tape one by one.
func (o observation) isRefused(from sim.Time) bool { return o.at >= from && !o.isSummed }

func refusalAt(t sim.Time) error {
	return &recording.ObservationError{Time: t, Reason: "the seed has drawn its refusal"}
}

// checkRefusal reports whether a job has ended with a refusal. It checks that the job has done so
// if, and only if, it has run past the observation to be refused.
func (w *world) checkRefusal(job *control.Job, x *wanted) bool {
	var o outcome
	if w.settings.refusedAfter == 0 || x.isSweep() || job.Away || json.Unmarshal(job.Result, &o) != nil {
		return false
	}
	ref, err := w.referenceOf(x)
	if err != nil {
		w.fail("%v", err)
		return false
	}
	from := w.refusedFrom(x)
	refused := slices.IndexFunc(ref.obs, func(o observation) bool { return o.isRefused(from) })
	if o.Refusal == "" {
		if refused >= 0 && ref.obs[refused].at < o.End {
			w.fail("%s has recorded up to %v, past the refusal at %v", job.ID, o.End, ref.obs[refused].at)
		}
		return false
	}
	w.refusals++
	if refused < 0 || o.Seen != refused || o.Refusal != refusalAt(ref.obs[refused].at).Error() {
		w.fail("%s has ended with %q after %d observations, not %d", job.ID, o.Refusal, o.Seen, refused)
	} else if c := job.Newest(); c != nil && c.At > ref.obs[refused].at {
		w.fail("%s has a checkpoint at %v, past the refusal at %v", job.ID, c.At, ref.obs[refused].at)
	}
	return true
}
