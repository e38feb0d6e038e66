package chaos

import (
	"slices"

	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// drawApart makes the jobs of some seeds keep entities apart, and gives labels to some nodes.
func (s *settings) drawApart(r *stream) {
	if !r.Bernoulli(0.15) {
		return
	}
	s.labels = map[int]string{}
	for i := range s.roles {
		s.labels[i] = pick(r, "", "", "big", "big", "fast", "fast,big")
	}
	for i := range s.jobs {
		for range 1 + r.n(2) {
			set := control.Apart{Regions: pick(r, 0, 0, 1, 2), Label: pick(r, "", "big", "big", "fast")}
			s.jobs[i].apart = append(s.jobs[i].apart, set)
		}
	}
}

// keepApart gives a program as many sets as its job has. Each has a kind and some single entities.
func keepApart(p *sim.Program, job *control.Job) {
	for i, set := range job.Apart {
		apart := sim.Apart{Kinds: 1 << ((p.Seed + uint64(i)) % 3), Regions: set.Regions, Label: set.Label}
		for id := 1 + i; id <= len(p.EntityKind); id += 5 {
			apart.Entities = append(apart.Entities, sim.EntityID(id))
		}
		p.Apart = append(p.Apart, apart)
	}
}

// checkLabels checks that each tied region is on a node with its label, unless the job says that
// no member has it.
func (w *world) checkLabels(job *control.Job) {
	has := func(member, l string) bool {
		return label.Has(w.settings.labels[slices.IndexFunc(w.hosts, func(h *host) bool { return h.name == member })], l)
	}
	for region, sheet := range job.Sheets {
		if sheet == 0 || job.Apart[sheet-1].Label == "" {
			continue
		}
		l, owner := job.Apart[sheet-1].Label, job.Members[job.Owner[region]]
		available := slices.ContainsFunc(job.Members, func(member string) bool { return has(member, l) })
		if available == slices.Contains(job.Lacking, l) || (available && !has(owner, l)) {
			w.fail("region %d of %s is tied to %s and runs on %s; the job lacks %q", region, job.ID, l, owner, job.Lacking)
		}
	}
}
