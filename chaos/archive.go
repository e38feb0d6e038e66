package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// archive models an archive, which outlives the disks and never loses data. A checkpoint is copied
// to it some time after its commit, provided that running nodes hold good copies of its parts.
type archive struct {
	w *world
	r *stream
	// after is the mean delay between a commit and the copy.
	after time.Duration
	disk  *disk
	// copied counts the checkpoints that were archived, and read the parts that were read back.
	copied, read uint64
}

// newArchive returns nil if the settings have no archive.
func newArchive(w *world, seed uint64) *archive {
	if w.settings.archive == 0 {
		return nil
	}
	return &archive{w: w, r: newStream(seed, streamArchive), after: w.settings.archive, disk: newDisk()}
}

// drawArchive draws whether the cluster has an archive, and the archive's timing.
func (s *settings) drawArchive(r *stream) {
	if r.Bernoulli(0.4) {
		s.archive = r.in(20*time.Millisecond, pick(r, 200*time.Millisecond, 3*time.Second))
	}
	s.config.ArchiveAfter = r.in(100*time.Millisecond, 5*time.Second)
}

// committed schedules the copy of a checkpoint that was just committed.
func (a *archive) committed(job string, number uint64) {
	if a != nil {
		a.w.after(a.r.exp(a.after), func() { a.copy(job, number) })
	}
}

// copy archives a checkpoint and records that in the log. It gives up, without a retry, if the job
// has ended, the checkpoint is no longer kept or a part cannot be copied.
func (a *archive) copy(id string, number uint64) {
	job := a.w.log.lastOf(id)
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
		a.disk.take(h.disk, id, part, since(c.Chain, p.Base))
		return a.disk.good(key, p.Root, c.Chain) == nil
	}
	return false
}

// good reports whether the archive holds an intact copy of a checkpoint part.
func (a *archive) good(job string, c *control.Checkpoint, part int) bool {
	return a != nil && c.Parts[part].Archived && a.disk.good(partKey{job, c.Number, part}, c.Parts[part].Root, c.Chain) == nil
}
