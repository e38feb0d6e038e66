package sim

import "github.com/simnode/simnode/internal/base/stretch"

// AllowSkippedSteps lets a paced run that is behind skip whole steps. At a stretch of n, one step in
// n runs, but at least one in most. A most of 1 allows nothing.
//
// No phase of a skipped step runs, while events go on as usual. So the handlers of phases should
// scale what they do by [Context.SinceLastStep]. Diffusion and regrowth do that themselves.
func (b *Builder) AllowSkippedSteps(most int) {
	b.shouldBeInSetup("AllowSkippedSteps")
	if b.prog.Steps.most != 0 {
		b.faultf("setup calls AllowSkippedSteps twice: call it once")
		return
	}
	b.allowStretch("steps", most)
	b.prog.Steps.most = min(max(most, 1), MaxStretch)
}

// SinceLastStep returns the time from the start of the last step that ran before the current one to
// the start of the current one. That is the length of a step, also in step 0, unless the run has
// skipped steps; see [Builder.AllowSkippedSteps].
func (c *Context) SinceLastStep() Duration {
	s := &c.shared.prog.Steps
	if s.Every == 0 {
		panic(breach("SinceLastStep: the model has no steps: declare them with SetSteps"))
	}
	if !s.maySkip() {
		return s.Every
	}
	return s.Every * Duration(c.place().covered)
}

func (s *Steps) maySkip() bool { return s.most > 1 }

// longest returns the most that SinceLastStep can be.
func (s *Steps) longest() Duration { return s.Every.Mul(int64(max(s.most, 1))) }

func (s *Steps) rule() stretch.Steps { return stretch.Steps{Every: int64(s.Every), Most: s.most} }

// stepPlace says where a step lies among those that run.
type stepPlace struct {
	// start and end enclose the step.
	start, end Time
	isSkipped  bool
	// covered counts the step, and the skipped ones just before it.
	covered int
	// from is the end of the last earlier step that ran, and previousFrom that of the one before.
	from, previousFrom Time
}

// placeOf returns the place of the step that contains a time before the fence.
func (p *Program) placeOf(t Time) stepPlace {
	rule, timeline := p.Steps.rule(), p.Journal.stretches()
	every := Time(p.Steps.Every)
	step := int64(t / every)
	previous := rule.Previous(timeline, step)
	start := Time(step) * every
	return stepPlace{
		start:        start,
		end:          start.Add(p.Steps.Every),
		isSkipped:    rule.Skips(timeline, int64(t)),
		covered:      int(step - previous),
		from:         Time(previous+1) * every,
		previousFrom: Time(rule.Previous(timeline, previous)+1) * every,
	}
}

// knownPlace caches Program.placeOf.
type knownPlace struct {
	stepPlace
	// timeline is the one that gave the place. A run that goes back may get another journal.
	timeline *stretch.Timeline
}

// place returns the place of the current step.
func (c *Context) place() *stepPlace {
	p, known := c.shared.prog, &c.shared.place
	var timeline *stretch.Timeline
	if p.Journal != nil {
		timeline = p.Journal.timeline.Load()
	}
	if c.now < known.start || c.now >= known.end || timeline != known.timeline {
		*known = knownPlace{p.placeOf(c.now), timeline}
	}
	return &known.stepPlace
}

// skipsStep does the work of stretch.Declared.Skips.
func (p *Program) skipsStep(at int64) bool { return p.Steps.rule().Skips(p.Journal.stretches(), at) }
