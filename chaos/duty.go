package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/protocol/control"
)

// dutyShare says that in one of every dutyShare seeds, jobs make room for coordinating and
// recording, as otherwise only large jobs do.
const dutyShare = 7

// drawDuty lets jobs count as larger than they are. With the most phantoms, region 0 starts almost
// empty.
func (s *settings) drawDuty(r *stream) {
	rule := duty.Rule{Phantoms: pick(r, 5, 30, 60)}
	s.config.Duty, s.freedom.Duty = rule, rule
}

// checkLeaderIsFirst checks that a leader that proposes itself for a large job is its member 0.
func (w *world) checkLeaderIsFirst(p *process, members []string) {
	if i := slices.Index(members, p.name); i > 0 && w.settings.config.Duty.IsLarge(len(members)) {
		w.fail("%s proposes itself as member %d of %v", p.boot, i, members)
	}
}

// duties says what a member of a large job has to do besides its regions.
type duties struct {
	isFirst, coordinates, records bool
}

// killedOnDuty counts a member of a large job that is about to be killed.
func (w *world) killedOnDuty(h *host, job *control.Job) {
	if m := slices.Index(job.Members, h.name); m >= 0 && w.settings.config.Duty.IsLarge(len(job.Members)) {
		killed := duties{isFirst: m == 0, coordinates: w.log.leader == h.i, records: m == job.Recorder}
		w.truth.dutiesKilled = append(w.truth.dutiesKilled, killed)
	}
}
