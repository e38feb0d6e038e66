package platforms_test

import (
	"fmt"
	"iter"
	"slices"

	"github.com/simnode/simnode/sim"
)

// referenceWorld runs the processes of one worker as coroutines, with one sorted list of events. It
// shares no code with package platform.
type referenceWorld struct {
	now       sim.Time
	lookahead sim.Duration
	agenda    []referenceEvent
	processes []*referenceProcess
	shared    int
	// line holds the requests at the desk. The first one is being served.
	line  []*referenceRequest
	mover referenceMover
	shelf referenceShelf
	// breakdowns counts those of the lamp.
	breakdowns int
	isDown     bool
	// news holds what the running event still has to tell the processes.
	news []func()
	// due counts the events that have been planned for each instant, less those of the mover.
	due map[sim.Time]int
	// hasTie is set once a move ends at the instant of another event. The engine rounds the time of
	// an arrival, so either may come first there.
	hasTie bool
}

type referenceEvent struct {
	at sim.Time
	do func()
}

type referenceRequest struct {
	by   *referenceProcess
	hold sim.Duration
	// isGranted is set once the process's platform has learnt of the grant.
	isGranted bool
}

type referenceProcess struct {
	*referenceWorld
	index, trace int
	locals       map[string]int
	// piece counts the pieces of its tool, and loan is its open request.
	piece int
	loan  *referenceRequest
	// toldOf is the last breakdown that has ended one of its waits.
	toldOf int
	// inbox holds the messages and the ends of work that no wait has taken, oldest first.
	inbox []referenceNews
	// hasArrival is set if the mover has arrived during another wait, and has had no command since.
	hasArrival bool
	// awaits is nil unless it waits, and hasTimedOut tells how the last wait ended.
	awaits      *awaited
	hasTimedOut bool
	suspend     func(struct{}) bool
	resume      func() (struct{}, bool)
}

// awaited is the first of a duration, a condition, an event and a move. Each may be missing.
type awaited struct {
	length sim.Duration
	holds  func() bool
	event  string
	move   *referenceMove
	// news holds the events of the inbox that end the wait.
	news []string
}

type referenceNews struct {
	event  string
	number int
}

// runIsOver unwinds the coroutines at the end.
type runIsOver struct{}

func referenceTraces(steps []step, lookahead sim.Duration, end sim.Time) (traces []int, hasTie bool) {
	w := &referenceWorld{lookahead: lookahead, mover: referenceMover{fuel: fullTank}, due: map[sim.Time]int{}}
	w.after(uptime, w.breakDown)
	w.sendEvery(pingPeriod, "ping")
	w.sendEvery(pongPeriod, "pong")
	for i, s := range steps {
		p := &referenceProcess{referenceWorld: w, index: i, locals: map[string]int{}}
		var stop func()
		p.resume, stop = iter.Pull(func(yield func(struct{}) bool) {
			defer func() {
				if r := recover(); r != nil && r != (runIsOver{}) {
					panic(r)
				}
			}()
			p.suspend = yield
			s.run(p)
		})
		defer stop()
		w.processes = append(w.processes, p)
		p.resume()
	}
	for len(w.agenda) > 0 && w.agenda[0].at < end {
		e := w.agenda[0]
		w.agenda = w.agenda[1:]
		w.now = e.at
		e.do()
		w.settle()
	}
	for _, p := range w.processes {
		traces = append(traces, p.trace)
	}
	return traces, w.hasTie
}

func (w *referenceWorld) after(d sim.Duration, do func()) {
	e := referenceEvent{w.now.Add(d), do}
	w.due[e.at]++
	i := 0
	for i < len(w.agenda) && w.agenda[i].at <= e.at {
		i++
	}
	w.agenda = slices.Insert(w.agenda, i, e)
}

// settle tells all news before it tests a condition.
func (w *referenceWorld) settle() {
	isDue := func(p *referenceProcess) bool { return p.awaits != nil && p.awaits.holds != nil && p.awaits.holds() }
	for {
		for ; len(w.news) > 0; w.news = w.news[1:] {
			w.news[0]()
		}
		i := slices.IndexFunc(w.processes, isDue)
		if i < 0 {
			i = slices.IndexFunc(w.processes, (*referenceProcess).takeArrival)
		}
		if i < 0 {
			return
		}
		w.processes[i].resume()
	}
}

func (w *referenceWorld) raise(event string) {
	for _, p := range w.processes {
		if p.awaits != nil && p.awaits.event == event {
			p.resume()
		}
	}
}

const pingPeriod, pongPeriod, radioDelay = 7_000_003 * sim.Millisecond, 9_000_011 * sim.Millisecond, 20 * sim.Second

func (w *referenceWorld) sendEvery(period sim.Duration, event string) {
	w.after(period, func() {
		news := referenceNews{event, int(w.now / sim.Time(sim.Millisecond))}
		w.after(radioDelay, func() {
			for _, p := range w.processes {
				p.deliver(news)
			}
		})
		w.sendEvery(period, event)
	})
}

func (p *referenceProcess) deliver(news referenceNews) {
	p.inbox = append(p.inbox, news)
	if p.awaits != nil && slices.Contains(p.awaits.news, news.event) {
		p.resume()
	}
}

// receive takes the oldest of some events from the inbox. The event is "" if none comes in time.
func (p *referenceProcess) receive(limit sim.Duration, events ...string) referenceNews {
	isWanted := func(n referenceNews) bool { return slices.Contains(events, n.event) }
	if !slices.ContainsFunc(p.inbox, isWanted) && !p.wait(awaited{length: limit, news: events}) {
		return referenceNews{}
	}
	i := slices.IndexFunc(p.inbox, isWanted)
	news := p.inbox[i]
	p.inbox = slices.Delete(p.inbox, i, i+1)
	return news
}

func (p *referenceProcess) takeArrival() bool {
	if !p.hasArrival || p.awaits == nil || p.awaits.event != "arrived" {
		return false
	}
	p.hasArrival = false
	return true
}

func (p *referenceProcess) named(event string) string { return fmt.Sprint(event, p.index) }

// wait returns false if the duration has ended first.
func (p *referenceProcess) wait(a awaited) bool {
	if a.holds != nil && a.holds() {
		return true
	}
	p.awaits = &a
	p.hasTimedOut = false
	if a.length > 0 {
		p.after(a.length, func() {
			if p.awaits == &a {
				p.hasTimedOut = true
				p.resume()
			}
		})
	}
	if !p.suspend(struct{}{}) {
		panic(runIsOver{})
	}
	p.awaits = nil
	return !p.hasTimedOut
}

func (p *referenceProcess) work(takes sim.Duration) {
	p.piece++
	piece := p.piece
	p.after(takes, func() {
		if p.piece != piece {
			return
		}
		for _, other := range p.processes {
			if other != p {
				other.deliver(referenceNews{event: p.named("done")})
			} else if p.awaits != nil && p.awaits.event == p.named("done") {
				p.resume()
			}
		}
	})
}

func (p *referenceProcess) request(hold sim.Duration) {
	r := &referenceRequest{by: p, hold: hold}
	p.loan = r
	p.after(p.lookahead, func() {
		p.line = append(p.line, r)
		if len(p.line) == 1 {
			p.grant(r)
		}
	})
}

// awaitTurn waits for an event of the open request, and withdraws a request that is still pending.
func (p *referenceProcess) awaitTurn(event string, limit sim.Duration) bool {
	if p.wait(awaited{length: limit, event: p.named(event)}) {
		return true
	}
	if !p.loan.isGranted {
		p.release()
	}
	return false
}

func (p *referenceProcess) release() {
	r := p.loan
	p.loan = nil
	p.after(p.lookahead, func() { p.leave(r) })
}

func (w *referenceWorld) grant(r *referenceRequest) {
	w.answer(r, "granted")
	if r.hold != sim.Forever {
		w.after(r.hold, func() {
			w.answer(r, "released")
			w.leave(r)
		})
	}
}

func (w *referenceWorld) leave(r *referenceRequest) {
	i := slices.Index(w.line, r)
	if i < 0 {
		return
	}
	w.line = slices.Delete(w.line, i, i+1)
	if i == 0 && len(w.line) > 0 {
		w.grant(w.line[0])
	}
}

func (w *referenceWorld) answer(r *referenceRequest, event string) {
	w.after(w.lookahead, func() {
		if r.by.loan != r {
			return
		}
		r.isGranted = true
		if event == "released" {
			r.by.loan = nil
		}
		w.raise(r.by.named(event))
	})
}

const uptime, downtime = 5_000_321 * sim.Millisecond, 3_000_017 * sim.Millisecond

func (w *referenceWorld) breakDown() {
	w.breakdowns++
	w.isDown = true
	w.after(downtime, func() {
		w.isDown = false
		w.after(uptime, w.breakDown)
	})
	w.raise("down")
}

// awaitBreakdown reports whether a breakdown ends the wait. It does so at once if isFound is set.
func (p *referenceProcess) awaitBreakdown(limit sim.Duration, isFound bool) bool {
	if !isFound && !p.wait(awaited{length: limit, event: "down"}) {
		return false
	}
	p.toldOf = p.breakdowns
	return true
}

// referenceShelf has room for one item. The errands that wait are all puts, or all gets.
type referenceShelf struct {
	isFull  bool
	waiting []*referenceErrand
}

type referenceErrand struct {
	by       *referenceProcess
	isServed bool
}

// runErrand reports whether a put or a get is served. One that runs out of time is withdrawn, and
// ends with the shelf's answer.
func (p *referenceProcess) runErrand(puts bool, limit sim.Duration) bool {
	shelf, e := &p.shelf, &referenceErrand{by: p}
	answer := func(e *referenceErrand, isServed bool) {
		e.isServed = isServed
		p.after(p.lookahead, func() { p.raise(e.by.named("answer")) })
	}
	p.after(p.lookahead, func() {
		switch {
		case puts == shelf.isFull:
			shelf.waiting = append(shelf.waiting, e)
			return
		case len(shelf.waiting) == 0:
			shelf.isFull = puts
			answer(e, true)
			return
		case puts:
			answer(e, true)
			answer(shelf.waiting[0], true)
		default:
			answer(shelf.waiting[0], true)
			answer(e, true)
		}
		shelf.waiting = shelf.waiting[1:]
	})
	if p.wait(awaited{length: limit, event: p.named("answer")}) {
		return true
	}
	p.after(p.lookahead, func() {
		if i := slices.Index(shelf.waiting, e); i >= 0 {
			shelf.waiting = slices.Delete(shelf.waiting, i, i+1)
			answer(e, false)
		}
	})
	p.wait(awaited{event: p.named("answer")})
	return e.isServed
}
