package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/control"
)

// archive outlives disks: some time after a checkpoint was committed a copy of all of it is there, if good copies are on
// nodes that run. It loses nothing.
type archive struct {
	w *world
	r *stream
	// after is how long it takes on average.
	after time.Duration
	disk  *disk
	// copied counts checkpoints that are there, read parts that were read from it.
	copied, read uint64
}

// newArchive returns nil where there is no archive.
func newArchive(w *world, seed uint64) *archive {
	if w.settings.archive == 0 {
		return nil
	}
	return &archive{w: w, r: newStream(seed, streamArchive), after: w.settings.archive, disk: newDisk()}
}

// drawArchive draws whether there is one.
func (s *settings) drawArchive(r *stream) {
	if r.Bernoulli(0.4) {
		s.archive = r.in(20*time.Millisecond, pick(r, 200*time.Millisecond, 3*time.Second))
	}
	s.config.ArchiveAfter = r.in(100*time.Millisecond, 5*time.Second)
}

// committed has a checkpoint copied in a while.
func (a *archive) committed(job string, number uint64) {
	if a != nil {
		a.w.after(a.r.exp(a.after), func() { a.copy(job, number) })
	}
}

// copy copies what a checkpoint needs, if it is still kept and all of it is there, and has the log note it.
func (a *archive) copy(id string, number uint64) {
	job := a.w.log.last().Job(id)
	if job == nil || job.Phase.Ended() {
		return
	}
	i := slices.IndexFunc(job.Checkpoints, func(c control.Checkpoint) bool { return c.Number == number })
	if i < 0 {
		return
	}
	c := &job.Checkpoints[i]
	for part := range c.Parts {
		if !a.copyPart(id, c, part) {
			return
		}
	}
	a.copied++
	a.w.user.ask(control.Command{Archived: &control.Archived{Job: id, Number: number}}, nil)
	a.disk.prune(id, number, control.Needed(job.Checkpoints))
}

func (a *archive) copyPart(id string, c *control.Checkpoint, part int) bool {
	p, key := &c.Parts[part], partKey{id, c.Number, part}
	for _, name := range []string{p.Member, p.Partner} {
		if name == "" {
			continue
		}
		h := a.w.hosts[a.w.byName(name)]
		if !h.running() || h.disk.good(key, p.Root, c.Chain) != nil {
			continue
		}
		for _, n := range c.Chain {
			if k := (partKey{id, n, part}); n >= p.Base && a.disk.parts[k] == nil {
				stored := *h.disk.parts[k]
				stored.chunks = slices.Clone(stored.chunks) // a flip alters a clone of the bytes
				a.disk.parts[k], a.disk.keys = &stored, append(a.disk.keys, k)
			}
		}
		return a.disk.good(key, p.Root, c.Chain) == nil
	}
	return false
}

// good reports whether the archive has a part of a checkpoint.
func (a *archive) good(job string, c *control.Checkpoint, part int) bool {
	return a != nil && c.Parts[part].Archived && a.disk.good(partKey{job, c.Number, part}, c.Parts[part].Root, c.Chain) == nil
}
