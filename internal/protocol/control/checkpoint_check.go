package control

import (
	"cmp"
	"encoding/hex"
	"fmt"
)

// This file validates the commands and state of checkpoints, as they are decoded from the log.

func (c *Begin) check() error {
	if c.Number == 0 || c.Number > 1<<62 {
		return fmt.Errorf("checkpoint number %d: out of range; numbers start at 1", c.Number)
	}
	return checkText("job", c.Job, 1, 64)
}

func (c *Commit) check() error {
	if err := checkText("job", c.Job, 1, 64); err != nil {
		return err
	}
	if c.Checkpoint.Parent != 0 || len(c.Checkpoint.Chain) > 0 {
		return fmt.Errorf("checkpoint %d must not specify its parent and chain, which are derived from earlier checkpoints",
			c.Checkpoint.Number)
	}
	return c.Checkpoint.check()
}

// check validates a checkpoint independently of its job.
func (c *Checkpoint) check() error {
	switch {
	case c.Number == 0 || c.Parent >= c.Number || c.Epoch == 0 || c.At < 0 || c.Cost < 0:
		return fmt.Errorf("invalid checkpoint %d after %d of epoch %d at %v", c.Number, c.Parent, c.Epoch, c.At)
	case len(c.Parts) < 1 || len(c.Parts) > MaxMembers:
		return fmt.Errorf("checkpoint %d has %d parts: expected 1 to %d", c.Number, len(c.Parts), MaxMembers)
	case c.Recorder < 0 || c.Recorder >= len(c.Parts):
		return fmt.Errorf("the recording is in part %d, but there are %d parts in checkpoint %d", c.Recorder, len(c.Parts), c.Number)
	case len(c.Chain) > MaxChain:
		return fmt.Errorf("chain of %d checkpoints: the limit is %d", len(c.Chain), MaxChain)
	}
	for i, n := range c.Chain {
		if n == 0 || (i > 0 && n <= c.Chain[i-1]) || (i == len(c.Chain)-1 && n != c.Number) {
			return fmt.Errorf("the chain of checkpoint %d is %v: it must be in ascending order and end with that checkpoint",
				c.Number, c.Chain)
		}
	}
	regions := 0
	for i := range c.Parts {
		if err := c.Parts[i].check(c.Number); err != nil {
			return fmt.Errorf("part %d of checkpoint %d: %w", i, c.Number, err)
		}
		regions += len(c.Parts[i].Regions)
	}
	if regions > MaxRegions {
		return fmt.Errorf("checkpoint %d has %d regions: the limit is %d", c.Number, regions, MaxRegions)
	}
	return nil
}

func (p *CheckpointPart) check(number uint64) error {
	if err := checkText("node name", p.Member, 1, 256); err != nil {
		return err
	}
	for _, name := range []string{p.Boot, p.Partner} {
		if err := checkText("node name", name, 0, 256); err != nil {
			return err
		}
	}
	if _, err := hex.DecodeString(p.Root); err != nil || len(p.Root) > 128 {
		return fmt.Errorf("root %.140q: expected up to 128 hexadecimal digits", p.Root)
	}
	for i, r := range p.Regions {
		if r < 0 || r >= MaxRegions || (i > 0 && r <= p.Regions[i-1]) {
			return fmt.Errorf("region %d: regions must be in ascending order, from 0 to %d", r, MaxRegions-1)
		}
	}
	if p.Base == 0 || p.Base > number || p.Chunks < 0 {
		return fmt.Errorf("base %d with %d chunks: the base must be from 1 to %d", p.Base, p.Chunks, number)
	}
	return nil
}

func (c *Recover) check() error {
	if err := cmp.Or(checkText("job", c.Job, 1, 64), checkText("reason", c.Reason, 0, maxLoss)); err != nil {
		return err
	}
	if c.Hop < 0 {
		return fmt.Errorf("hop of %g m: it must not be negative", c.Hop)
	}
	return cmp.Or(
		checkText("rollback", string(c.Rollback), 0, maxLoss),
		checkFindings(c.Excluded, c.Damaged),
		c.Restore.check(),
		checkMembers(c.Members, c.Boots, c.Owner, c.Recorder))
}

// checkFindings validates what a command adds to Job.Excluded and Job.Damaged.
func checkFindings(excluded []string, damaged []Damage) error {
	if len(excluded) > maxExcluded || len(damaged) > maxDamaged {
		return fmt.Errorf("%d excluded processes and %d damaged copies: the limits are %d and %d",
			len(excluded), len(damaged), maxExcluded, maxDamaged)
	}
	for _, boot := range excluded {
		if err := checkText("node process ID", boot, 1, 512); err != nil {
			return err
		}
	}
	for _, d := range damaged {
		if err := d.check(); err != nil {
			return err
		}
	}
	return nil
}

func (d *Damage) check() error {
	if d.Number == 0 || d.Part < 0 || d.Part >= MaxMembers {
		return fmt.Errorf("invalid damage report for part %d of checkpoint %d", d.Part, d.Number)
	}
	return checkText("node name", d.Node, 1, 256)
}

func (r *Restore) check() error {
	if r == nil {
		return nil
	}
	if r.Number == 0 || r.At < 0 || len(r.Sources) < 1 || len(r.Sources) > MaxMembers {
		return fmt.Errorf("restore of checkpoint %d at %v with %d sources: expected 1 to %d",
			r.Number, r.At, len(r.Sources), MaxMembers)
	}
	for i, s := range r.Sources {
		if s.Part != i {
			return fmt.Errorf("found part %d, expected part %d", s.Part, i)
		}
		if err := checkText("node name", s.Node, 1, 256); err != nil {
			return err
		}
	}
	return nil
}

// checkSaved validates the job's checkpoint and recovery fields.
func (j *Job) checkSaved() error {
	if len(j.Checkpoints) > MostKept || len(j.Losses) > maxLosses || len(j.Excluded) > maxExcluded || len(j.Damaged) > maxDamaged {
		return fmt.Errorf("%d checkpoints, %d losses, %d excluded processes, %d damaged copies: a limit is exceeded",
			len(j.Checkpoints), len(j.Losses), len(j.Excluded), len(j.Damaged))
	}
	if err := j.Spec.Checkpoints.check(); err != nil {
		return err
	}
	for i := range j.Checkpoints {
		c := &j.Checkpoints[i]
		if err := c.check(); err != nil {
			return err
		}
		goesBack := i > 0 && (c.Number <= j.Checkpoints[i-1].Number || c.Epoch < j.Checkpoints[i-1].Epoch)
		isAheadOfJob := c.Number > j.Begun || c.Epoch > j.Epoch
		if goesBack || isAheadOfJob || len(c.Chain) == 0 {
			return fmt.Errorf("checkpoint %d of epoch %d is out of order", c.Number, c.Epoch)
		}
	}
	for i := range j.Damaged {
		if err := j.Damaged[i].check(); err != nil {
			return err
		}
	}
	return j.Restore.check()
}
