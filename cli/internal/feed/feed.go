package feed

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Feed is a source of lines that is open.
type Feed struct {
	spec   *Spec
	source *source
}

// Open opens the source, so that what is wrong with it is known before a run starts.
func Open(s *Spec, stdin io.Reader) (*Feed, error) {
	src, err := openSource(&s.place, stdin)
	if err != nil {
		return nil, usage.Wrap(err)
	}
	return &Feed{s, src}, nil
}

// Close closes the source. Play must have returned.
func (f *Feed) Close() { f.source.close() }

// Play sends the lines to a run until they end or the run does, and then leaves. It may be called
// once. After an error, the participant still has its place.
func (f *Feed) Play(ctx context.Context, h Host) (Counts, error) {
	h.State = cmp.Or(f.spec.state, h.State)
	p := &player{Feed: f, host: &h, tally: tally{host: &h}, sent: map[*sim.Time]sentLine{}}
	err := p.join(ctx)
	if err == nil {
		err = p.play(ctx)
	}
	for _, s := range p.streams {
		if p.bookmark.refusal == nil {
			p.addWaiting(s)
		}
	}
	if f.source.midLine.Load() {
		h.Say("the last line does not end with a newline, so it was not used: set follow=no to use it")
	}
	return p.Counts, err
}

// player is a feed at work.
type player struct {
	*Feed
	tally
	host     *Host
	seat     *seat
	mapping  *mapping
	clock    *clock
	bookmark bookmark

	streams []*stream
	// closed is set once no further stream can come.
	closed bool
	// began is when the current step began, and step its length, or 0 without a pace.
	began time.Time
	step  sim.Duration
	// lead is how long before its end the current step is followed by the next.
	lead sim.Duration
	// heard is when the source last had lines that had not been read.
	heard time.Time
	// stepped is set once time has been let pass.
	stepped bool
	// latest is the time of the last line that was read and has one.
	latest sim.Time
	// sent holds the lines that the run has not answered, by the addresses of their inputs' times.
	sent map[*sim.Time]sentLine
	// queued counts the inputs that the run has not answered.
	queued int
}

func (p *player) join(ctx context.Context) (err error) {
	if p.seat, err = p.host.join(ctx); err != nil {
		return err
	}
	if p.mapping, err = newMapping(p.spec, p.seat.Description); err != nil {
		return usage.Wrap(err)
	}
	if p.clock, err = newClock(p.spec.origin, p.seat.Description.Start, p.seat.Description.Offsets); err != nil {
		return err
	}
	return usage.Wrap(p.bookmark.open(p.host.State, p.seat.last.Next))
}

func (p *player) play(ctx context.Context) error {
	follow := p.spec.follow == "yes" || (p.spec.follow == "" && p.host.Pace() > 0)
	defer p.source.start(ctx, p.host, follow)()
	if p.host.Pace() == 0 && (follow || p.source.socket != nil) {
		p.host.Say("the run has no pace, so it advances only as far as the times of the lines: " +
			"use --pace to let time pass without them")
	}
	if err := p.advance(ctx, p.seat.Now()); err != nil { // a resumed run first repeats what it had done
		return err
	}
	if err := p.holdBack(ctx); err != nil {
		return err
	}
	for !p.seat.Over() {
		until, err := p.gather(ctx)
		if err != nil {
			return err
		}
		if p.closed && len(p.streams) == 0 {
			if p.source.err != nil {
				p.host.Say("reading failed, and the run continues without the feed: %v", p.source.err)
			}
			break
		}
		if err := p.advance(ctx, until); err != nil {
			return err
		}
		if err := p.bookmark.note(); err != nil {
			return err
		}
		p.stepped = true
	}
	refused, err := p.seat.Leave(ctx)
	if err == nil {
		p.answered(refused)
	}
	return err
}

// holdBack puts a paced run behind a source whose times follow the scenario. For other sources,
// the origin includes the delay.
func (p *player) holdBack(ctx context.Context) error {
	pace := p.host.Pace()
	if pace == 0 || p.spec.delay == 0 || !p.clock.followsScenario() {
		return nil
	}
	extra := lbts.Notice // steps begin that much earlier
	if p.seat.Now() > 0 {
		extra += lbts.CatchUp // a run that has begun makes up for that much
	}
	hold := time.Duration(sim.FromSeconds(p.spec.delay.Seconds()/pace + extra.Seconds()))
	for began := time.Now(); time.Since(began) < hold; {
		_ = wait.Sleep(ctx, min(heartbeat, hold-time.Since(began))) // advance sees the end of ctx
		if err := p.advance(ctx, p.seat.Now()); err != nil {
			return err
		}
	}
	return nil
}

// gather queues the inputs of the next step, and returns the time at which that ends.
func (p *player) gather(ctx context.Context) (until sim.Time, err error) {
	pace := p.host.Pace()
	p.began, p.step = time.Now(), 0
	if pace > 0 {
		p.step = cmp.Or(p.spec.every, PacedStep(pace))
	}
	p.lead = Lead(pace, p.step)
	if p.clock.origin == "now" && p.clock.zero == nil {
		p.clock.anchor(stamp{p.began.UnixNano(), true}, p.seat.Now().Add(p.step).Add(p.lead).Add(p.spec.delay))
		p.explainOrigin()
	}
	if pace == 0 {
		return p.gatherUnpaced(ctx)
	}
	until = NextOnGrid(p.seat.Now(), p.step, p.seat.Description.End)
	return until, p.gatherPaced(ctx, until)
}

// explainOrigin says what origin=now means in a run that has already begun.
func (p *player) explainOrigin() {
	if p.seat.Now() == 0 {
		return
	}
	except := ""
	if p.bookmark.earlier.Zero != nil {
		except = "; but if the source starts with the same line as before, its lines keep their original origin"
	}
	p.host.Say("origin=now: the run continues at %v, which now corresponds to %s, so the time without the feed is skipped%s",
		p.seat.Now(), p.began.Format(time.RFC3339), except)
}

// timeOfFirst returns the simulated time that a line gets if it is the origin. A line that comes
// while the run goes gets a margin, so that those after it are not late for the phase of a step.
func (p *player) timeOfFirst() sim.Time {
	now, waited := p.seat.Now(), time.Since(p.began)
	if p.step == 0 {
		return now
	}
	if !p.clock.followsScenario() {
		now = now.Add(p.spec.delay)
	}
	if !p.stepped && (p.source.file != nil || waited <= patience) {
		return now
	}
	return now.Add(p.step).Add(sim.FromSeconds(waited.Seconds() * p.host.Pace()))
}

const (
	// patience is how long a step waits for the line after one that was on time, and how long it
	// spends on lines that are not.
	patience = StepWall / 2
	// maxPerStep bounds the lines of a step, so that no source holds the run for ever.
	maxPerStep = 1 << 20
)

// gatherPaced queues the lines before until. It does not return while a recording may have more of
// them, and hardly waits for a live source.
func (p *player) gatherPaced(ctx context.Context, until sim.Time) error {
	// Lines that are there are taken until limit. Others are waited for until expected.
	limit, expected := p.began.Add(patience), p.began
	single := !p.spec.listens
	if !p.stepped && single {
		limit, expected = p.began.Add(lbts.CatchUp), limit
		if p.clock.followsScenario() {
			expected = limit
		}
	}
	for taken := 0; taken < maxPerStep && ctx.Err() == nil; {
		behind, skipped := p.source.isBehind(), p.Skipped
		read := p.fill()
		if read > 0 || slices.ContainsFunc(p.streams, (*stream).isFull) {
			p.heard = time.Now()
		}
		sent, timely, err := p.queueEach(ctx, func(s *stream) int { return s.due(until) })
		if err != nil {
			return err
		}
		taken += sent
		now := time.Now()
		switch {
		case !single:
		case (timely && p.began.Sub(p.heard) < patience) || p.Skipped > skipped:
			expected = now.Add(patience)
		case sent > 0 && expected.After(now.Add(patience)):
			expected = now
		case read+sent > 0:
		case p.source.file == nil && len(p.streams) > 0 && len(p.streams[0].window) == 0 && p.streams[0].backlog.Swap(false):
			expected = now.Add(lbts.CatchUp)
		}
		switch {
		case read+sent > 0 && (behind || now.Before(limit) || now.Before(expected)):
		case p.isSettled(behind):
			return nil
		case behind:
			wait.Within(ctx, pollEvery, p.source.wake)
		case now.Before(expected):
			wait.Within(ctx, expected.Sub(now), p.source.wake)
		default:
			return nil
		}
	}
	return ctx.Err()
}

// isSettled reports whether waiting would bring no more lines for this step: the source has ended,
// or has lines for later.
func (p *player) isSettled(behind bool) bool {
	return (p.closed && len(p.streams) == 0) || slices.ContainsFunc(p.streams, func(s *stream) bool {
		return s.isFull() || (len(s.window) > 0 && (s.ended || !behind))
	})
}

// gatherUnpaced queues the lines that have come, and returns the time that they let the run reach.
// Half of a full window stays, to show how far lines are out of order.
func (p *player) gatherUnpaced(ctx context.Context) (until sim.Time, err error) {
	for got := false; time.Since(p.began) < heartbeat && ctx.Err() == nil; {
		behind := p.source.isBehind()
		if p.fill() > 0 {
			got = true
		} else if (got && !behind) || p.isSettled(behind) {
			break
		} else {
			wait.Within(ctx, heartbeat-time.Since(p.began), p.source.wake)
		}
	}
	end, horizon := p.seat.Description.End, p.latest
	for _, s := range p.streams {
		for _, e := range s.window[s.certain():] {
			if e.timed {
				horizon = min(horizon, e.at)
			}
		}
	}
	_, _, err = p.queueEach(ctx, func(s *stream) int {
		if horizon >= end {
			return s.due(end)
		}
		return s.certain()
	})
	if b := &p.bookmark; b.guess != nil || (b.skip > 0 && p.source.isBehind()) { // the file may yet be refused
		return p.seat.Now(), cmp.Or(err, ctx.Err())
	}
	if horizon >= end {
		return end, cmp.Or(err, ctx.Err())
	}
	return max(horizon, 0) - sim.Time(p.spec.delay), cmp.Or(err, ctx.Err())
}

// advance sends the queued inputs, and waits until the run is within the lead of t.
func (p *player) advance(ctx context.Context, t sim.Time) error {
	step, err := p.seat.Approach(ctx, t, p.lead)
	if err == nil {
		p.answered(step.Refused)
	}
	return err
}
