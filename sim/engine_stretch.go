package sim

import (
	"slices"

	"github.com/simnode/simnode/internal/base/stretch"
)

// The stretch at a time follows from the journal alone, which every region has up to the fence. So
// checkpoints, migration and speculation need nothing for it.

// allowStretch declares a part of the model that follows the stretch up to a factor.
func (b *Builder) allowStretch(name string, most int) {
	if most < 1 || most > MaxStretch {
		b.errorf("the largest stretch of %s is %d: use a factor from 1 to %d", name, most, MaxStretch)
	}
	if most > 1 {
		b.prog.stretching.Parts = append(b.prog.stretching.Parts, stretch.Part{Name: name, Most: most})
	}
}

func (b *Builder) checkStretch() {
	if len(b.prog.stretching.Parts) > 0 && b.prog.findInput(stretch.Input) != nil {
		b.faultf("a model that stretches cannot have an input called %s, since the run sends that itself: rename it",
			stretch.Input)
	}
}

// stretch returns the run's stretch now.
func (c *Context) stretch() int { return c.shared.prog.Journal.stretches().At(int64(c.now)) }

func (p *Program) declaredStretch() stretch.Declared {
	d := p.stretching
	if len(p.periodics) > 0 {
		d.Falls = p.fallingKinds
	}
	if p.Steps.maySkip() {
		d.Skips = p.skipsStep
	}
	return d
}

// fallingKinds does the work of stretch.Declared.Falls.
func (p *Program) fallingKinds(at int64) (kinds uint64) {
	timeline := p.Journal.stretches()
	before, now := timeline.At(at-1), timeline.At(at)
	for _, periodic := range p.periodics {
		if now < min(before, periodic.most) {
			kinds |= 1 << periodic.kind
		}
	}
	return kinds
}

// isStretch reports whether an input changes the stretch. The value of a block is a text.
func (in *Input) isStretch() bool {
	return in.Entity == 0 && len(in.Values) == 1 && in.Values[0].Whole > 0 && in.Name == stretch.Input
}

// stretches returns the changes of the stretch before the fence. Handlers call it, so it takes no lock.
func (j *Journal) stretches() stretch.Timeline {
	if j != nil {
		if t := j.timeline.Load(); t != nil {
			return *t
		}
	}
	return nil
}

// addStretches returns a timeline with the changes among some inputs that have become final.
func addStretches(t stretch.Timeline, final []Input) stretch.Timeline {
	for i := range final {
		if in := &final[i]; in.isStretch() {
			t = append(t, stretch.Change{At: int64(in.Time), Factor: int(min(in.Values[0].Whole, MaxStretch))})
		}
	}
	return t
}

// noteStretches extends the timeline. It must be called before the fence rises.
func (j *Journal) noteStretches(final []Input) {
	old := j.stretches()
	if t := addStretches(old, final); len(t) > len(old) {
		j.timeline.Store(new(t))
	}
}

// outlasting returns those of the inputs before a roll-over that the journal keeps: the table's,
// and the latest changes of the stretch.
func outlasting(inputs []Input) (kept []Input) {
	changes := 0
	for _, in := range slices.Backward(inputs) {
		if in.listed {
			kept = append(kept, in)
		} else if in.isStretch() && changes < stretch.Kept {
			kept = append(kept, in)
			changes++
		}
	}
	slices.Reverse(kept)
	return kept
}
