package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Origin is the checkpoint of an archived run that a job resumes from.
type Origin struct {
	// Run is the name of the run in the nodes' archive.
	Run string `json:"run"`
	// Checkpoint is the checkpoint to resume from. No node holds its parts; they are read from the
	// archive.
	Checkpoint Checkpoint `json:"checkpoint"`
	// After is the highest checkpoint number that the run has used, if that is above
	// Checkpoint.Number. The job uses higher numbers.
	After uint64 `json:"after,omitempty"`
}

// NewOrigin returns the Origin for a checkpoint of an archived run, with every part marked as held
// only by the archive.
func NewOrigin(run string, c Checkpoint) *Origin {
	c.Parts = slices.Clone(c.Parts)
	for i := range c.Parts {
		p := &c.Parts[i]
		p.Member = Archive
		p.Boot = ""
		p.Partner = ""
		p.Archived = true
	}
	c.Epoch = max(c.Epoch, 1) // a run in one process has no epoch
	return &Origin{Run: run, Checkpoint: c}
}

// at returns the time at which a job with this origin starts.
func (o *Origin) at() sim.Time {
	if o == nil {
		return 0
	}
	return o.Checkpoint.At
}

func (o *Origin) check() error {
	if o == nil {
		return nil
	}
	if err := cmp.Or(checkText("archived run name", o.Run, 1, 256), o.Checkpoint.check()); err != nil {
		return err
	}
	if len(o.Checkpoint.Chain) == 0 {
		return fmt.Errorf("archived checkpoint %d has no chain", o.Checkpoint.Number)
	}
	if max(o.Checkpoint.Number, o.After) > 1<<62 || o.Checkpoint.Epoch > 1<<62 {
		return fmt.Errorf("archived checkpoint %d of epoch %d, after %d: a number is out of range",
			o.Checkpoint.Number, o.Checkpoint.Epoch, o.After)
	}
	for i := range o.Checkpoint.Parts {
		if p := &o.Checkpoint.Parts[i]; p.Member != Archive || p.Partner != "" || !p.Archived {
			return fmt.Errorf("part %d of archived checkpoint %d is listed as held by node %s", i, o.Checkpoint.Number, p.Member)
		}
	}
	return nil
}

// setOrigin makes a job resume from an archived checkpoint. The job's own checkpoint numbers and
// epochs will be higher than those of that checkpoint.
func (s *State) setOrigin(j *Job, o *Origin) {
	if o == nil {
		return
	}
	j.From = o
	j.Checkpoints = []Checkpoint{o.Checkpoint}
	j.Begun = max(o.Checkpoint.Number, o.After)
	s.LastEpoch = max(s.LastEpoch, o.Checkpoint.Epoch)
}

// Origin reports whether c is the archived checkpoint that the job resumed from.
func (j *Job) Origin(c *Checkpoint) bool {
	return j.From != nil && c.Number == j.From.Checkpoint.Number
}
