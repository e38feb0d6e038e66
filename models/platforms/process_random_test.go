package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// A random process is drawn twice at once: as text, and as a Go function that the reference in
// process_reference_test.go runs as a coroutine. Durations are random milliseconds, so two timers
// hardly ever end at one instant.

const randomProcesses = 3

// step is a piece of a process. Its function returns "break", "continue" or "".
type step struct {
	text string
	run  func(*referenceProcess) string
}

type processDrawer struct {
	*rand.Rand
	// index is that of the process, which has its own tool, ticket, porter and trace.
	index int
	// loops counts the loops so far, each of which has its own variable.
	loops int
	// isPassenger is set if the process gives the mover no commands, and awaits the arrivals of others.
	isPassenger bool
}

func action(text string, run func(*referenceProcess)) step {
	return step{text, func(p *referenceProcess) string { run(p); return "" }}
}

func inTurn(steps ...step) step {
	var lines []string
	for _, s := range steps {
		lines = append(lines, s.text)
	}
	return step{strings.Join(lines, "\n"), func(p *referenceProcess) string {
		for _, s := range steps {
			if end := s.run(p); end != "" {
				return end
			}
		}
		return ""
	}}
}

func indented(s step) string { return "\n  " + strings.ReplaceAll(s.text, "\n", "\n  ") }

func ifElse(test string, holds func(*referenceProcess) bool, yes, no step) step {
	return step{"if " + test + ":" + indented(yes) + "\nelse:" + indented(no), func(p *referenceProcess) string {
		if holds(p) {
			return yes.run(p)
		}
		return no.run(p)
	}}
}

func (d *processDrawer) duration() (text string, length sim.Duration) {
	milliseconds := 1 + d.IntN(3_000_000)
	return fmt.Sprint(milliseconds, " ms"), sim.Duration(milliseconds) * sim.Millisecond
}

// note mixes the time and a local into the trace.
func (d *processDrawer) note(local string) step {
	const format = "trace%d = (31 * trace%[1]d + round(now / 1 ms) + %s + %d) %% 1000003"
	mark := d.IntN(1000)
	return action(fmt.Sprintf(format, d.index, local, mark), func(p *referenceProcess) {
		p.trace = (31*p.trace + int(p.now/sim.Time(sim.Millisecond)) + p.locals[local] + mark) % 1000003
	})
}

func (d *processDrawer) block(depth int, inLoop bool) step {
	var steps []step
	for range 1 + d.IntN(3) {
		steps = append(steps, d.statement(depth, inLoop))
	}
	return inTurn(steps...)
}

func (d *processDrawer) statement(depth int, inLoop bool) step {
	if depth > 0 && d.IntN(4) == 0 {
		return d.move(depth, inLoop)
	}
	if depth > 0 && d.IntN(6) == 0 {
		return d.message(depth, inLoop)
	}
	if depth > 0 && d.IntN(3) == 0 {
		return d.race(depth, inLoop)
	}
	kinds := 13
	if depth == 0 {
		kinds = 6
	}
	inner := func() step { return d.block(depth-1, inLoop) }
	timer, length := d.duration()
	work, takes := d.duration()
	switch d.IntN(kinds) {
	case 0:
		return action("wait("+timer+")", func(p *referenceProcess) { p.wait(awaited{length: length}) })
	case 1:
		return d.note("a")
	case 2:
		return action("a = (a + shared + 1) % 5", func(p *referenceProcess) {
			p.locals["a"] = (p.locals["a"] + p.shared + 1) % 5
		})
	case 3:
		return action("shared = (shared + 1) % 5", func(p *referenceProcess) { p.shared = (p.shared + 1) % 5 })
	case 4:
		return action(fmt.Sprintf("wait(turn%d.request(hold=%s))", d.index, work), func(p *referenceProcess) {
			p.request(takes)
			p.wait(awaited{event: p.named("released")})
		})
	case 5:
		if !inLoop {
			return d.note("a")
		}
		exit := []string{"break", "continue"}[d.IntN(2)]
		leave := step{exit, func(*referenceProcess) string { return exit }}
		return ifElse("a == shared", func(p *referenceProcess) bool { return p.locals["a"] == p.shared }, leave, d.note("a"))
	case 6:
		return ifElse("a % 2 == 0", func(p *referenceProcess) bool { return p.locals["a"]%2 == 0 }, inner(), inner())
	case 7:
		return ifElse("wait(shared == a, "+timer+")", func(p *referenceProcess) bool {
			return p.wait(awaited{length: length, holds: func() bool { return p.shared == p.locals["a"] }})
		}, inner(), inner())
	case 8:
		cancel := action(fmt.Sprintf("saw%d.cancel()", d.index), func(p *referenceProcess) { p.piece++ })
		return ifElse(fmt.Sprintf("not wait(saw%d.work(%s), %s)", d.index, work, timer), func(p *referenceProcess) bool {
			p.work(takes)
			return !p.wait(awaited{length: length, event: p.named("done")})
		}, inTurn(cancel, inner()), inner())
	case 9:
		other := (d.index + 1 + d.IntN(randomProcesses-1)) % randomProcesses
		return ifElse(fmt.Sprintf("wait(%s, saw%d.done)", timer, other), func(p *referenceProcess) bool {
			return p.receive(length, fmt.Sprint("done", other)).event == ""
		}, inner(), inner())
	case 10:
		release := action(fmt.Sprintf("turn%d.release()", d.index), (*referenceProcess).release)
		hold := action("wait("+work+")", func(p *referenceProcess) { p.wait(awaited{length: takes}) })
		return ifElse(fmt.Sprintf("wait(turn%d.request(), %s)", d.index, timer), func(p *referenceProcess) bool {
			p.request(sim.Forever)
			return p.awaitTurn("granted", length)
		}, inTurn(hold, release), d.note("a"))
	}
	return d.loop(depth)
}

// race draws a wait whose command is withdrawn, or whose event may have come before it.
func (d *processDrawer) race(depth int, inLoop bool) step {
	inner := func() step { return d.block(depth-1, inLoop) }
	timer, length := d.duration()
	work, takes := d.duration()
	switch d.IntN(7) {
	case 0:
		rest := action(fmt.Sprintf("if turn%d.holds: wait(turn%[1]d.released)", d.index), func(p *referenceProcess) {
			if p.loan != nil {
				p.wait(awaited{event: p.named("released")})
			}
		})
		return ifElse(fmt.Sprintf("wait(turn%d.request(hold=%s), %s)", d.index, work, timer), func(p *referenceProcess) bool {
			p.request(takes)
			return p.awaitTurn("released", length)
		}, inner(), inTurn(rest, d.note("a")))
	case 1:
		text := fmt.Sprintf("saw%d.work(%s); wait(%s); wait(saw%[1]d.done)", d.index, work, timer)
		return action(text, func(p *referenceProcess) {
			p.work(takes)
			p.wait(awaited{length: length})
			if length < takes {
				p.wait(awaited{event: p.named("done")})
			}
		})
	case 2:
		return ifElse("wait("+timer+", wear.down)", func(p *referenceProcess) bool {
			return !p.awaitBreakdown(length, p.isDown)
		}, inner(), inner())
	case 3:
		return ifElse("wait(wear.down, "+timer+")", func(p *referenceProcess) bool {
			return p.awaitBreakdown(length, p.isDown && p.toldOf != p.breakdowns)
		}, inner(), inner())
	}
	if d.IntN(2) == 0 { // so short that the answer may be on its way
		length = sim.Duration(1+d.IntN(30_000)) * sim.Millisecond
		timer = fmt.Sprint(int64(length/sim.Millisecond), " ms")
	}
	errand := []string{"get", "put"}[d.IntN(2)]
	return ifElse(fmt.Sprintf("wait(hand%d.%s(), %s)", d.index, errand, timer), func(p *referenceProcess) bool {
		return p.runErrand(errand == "put", length)
	}, inner(), inner())
}

// message draws a wait for one or two types of message, whose order and contents reach the trace.
func (d *processDrawer) message(depth int, inLoop bool) step {
	inner := func() step { return d.block(depth-1, inLoop) }
	timer, length := d.duration()
	events := []string{"ping", "pong"}
	d.Shuffle(2, func(i, k int) { events[i], events[k] = events[k], events[i] })
	events = events[:1+d.IntN(2)]
	var taken referenceNews
	read := action("a = it.n % 5", func(p *referenceProcess) { p.locals["a"] = taken.number % 5 })
	return ifElse("wait(link."+strings.Join(events, ", link.")+", "+timer+")", func(p *referenceProcess) bool {
		taken = p.receive(length, events...)
		return taken.event == events[0]
	}, inTurn(read, d.note("a"), inner()), inner())
}

// move gives a command to the one mover that all processes share.
func (d *processDrawer) move(depth int, inLoop bool) step {
	inner := func() step { return d.block(depth-1, inLoop) }
	timer, length := d.duration()
	if d.isPassenger {
		return ifElse("wait(move.arrived, "+timer+")", func(p *referenceProcess) bool {
			return p.wait(awaited{length: length, event: "arrived"})
		}, inner(), inner())
	}
	to := sim.Duration(d.IntN(3_000_000)) * sim.Millisecond
	call := fmt.Sprintf("move.go(ahead(home, 90 deg, %d * 1e-3 m))", to/sim.Millisecond)
	switch d.IntN(7) {
	case 0:
		return action(call, func(p *referenceProcess) { p.goTo(to) })
	case 1:
		return action("move.stop()", func(p *referenceProcess) { p.replaceMove(nil) })
	case 2:
		return action("tank.fill()", func(p *referenceProcess) { p.refuel() })
	case 3:
		return ifElse("wait("+call+", "+timer+")", func(p *referenceProcess) bool {
			move := p.goTo(to)
			return p.wait(awaited{length: length, move: move}) && move.failure == ""
		}, inner(), inner())
	}
	var failure string
	isEmpty := func(*referenceProcess) bool { return failure == "empty" }
	refuel := action("tank.fill()", func(p *referenceProcess) { p.refuel() })
	var move *referenceMove
	form := d.IntN(3)
	test := []string{"wait(" + call + ")", "wait(move.arrived)", "wait(move.arrived)"}[form]
	before := action([]string{"pass", call, call + "; wait(" + timer + ")"}[form], func(p *referenceProcess) {
		move = p.goTo(to)
		if form == 2 {
			p.wait(awaited{length: length})
		}
	})
	return inTurn(before, ifElse(test, func(p *referenceProcess) bool {
		if form < 2 || !move.hasEnded {
			p.wait(awaited{move: move})
		}
		failure = move.failure
		return failure == ""
	}, inner(), ifElse(`it.reason == "empty"`, isEmpty, inTurn(d.note("a"), refuel), inner())))
}

func (d *processDrawer) loop(depth int) step {
	d.loops++
	name := fmt.Sprint("i", d.loops)
	body := inTurn(d.block(depth-1, true), d.note(name))
	if d.IntN(2) == 0 {
		return step{"for " + name + " in range(a):" + indented(body), func(p *referenceProcess) string {
			for i := range p.locals["a"] {
				p.locals[name] = i
				if body.run(p) == "break" {
					break
				}
			}
			return ""
		}}
	}
	body = inTurn(action(name+" += 1", func(p *referenceProcess) { p.locals[name]++ }), body)
	return step{fmt.Sprintf("%s = 0\nwhile %[1]s < shared:%s", name, indented(body)), func(p *referenceProcess) string {
		p.locals[name] = 0
		for p.locals[name] < p.shared && body.run(p) != "break" {
		}
		return ""
	}}
}

// drawProcesses returns a scenario with some workers and one desk, and what the reference runs.
func drawProcesses(r *rand.Rand, lookahead sim.Duration, workers int) (scenario string, processes []step) {
	var vars, parts, scripts, results string
	for i := range randomProcesses {
		d := &processDrawer{Rand: r, index: i, isPassenger: i == randomProcesses-1 && r.IntN(2) == 0}
		timer, length := d.duration()
		// The pause ends at a whole millisecond. Otherwise each trip there and back would double the
		// rounding error of an arrival.
		pause := action("wait(round(now / 1 ms) * 1 ms - now + "+timer+")",
			func(p *referenceProcess) { p.wait(awaited{length: length}) })
		turn := inTurn(pause, d.block(3, true), d.note("a"))
		processes = append(processes, action("a = 1\nwhile true:"+indented(turn), func(p *referenceProcess) {
			p.locals["a"] = 1
			for turn.run(p) != "break" {
			}
		}))
		vars += fmt.Sprintf(", trace%d: 0", i)
		parts += fmt.Sprintf("\n      saw%d: tool\n      turn%[1]d: {is: ticket, for: till}"+
			"\n      hand%[1]d: {is: porter, for: shelf}", i)
		scripts += "\n      - |" + strings.ReplaceAll(indented(processes[i]), "\n", "\n      ")
		results += fmt.Sprintf("; observe(last%d, trace%[1]d)", i)
	}
	return fmt.Sprintf(`
end: 101000 s
lookahead: %d ns
space: {kind: plane, max: [1000 km, 1000 km]}
messages: {ping: {n: number}, pong: {n: number}}
templates:
  desk:
    parts: {till: resource, shelf: {is: buffer, capacity: 1}, link: {is: radio, delay: %g s}}
    rules:
      - {every: %d ms, do: "link.send(ping(round(now / 1 ms)))"}
      - {every: %d ms, do: "link.send(pong(round(now / 1 ms)))"}
      - {on: [link.ping, link.pong], do: pass}
  worker:
    vars: {shared: 0, home: position%s}
    parts:
      move: {is: mover, speed: 1 m/s, drain: 1 L/s}
      tank: {is: store, capacity: %g L}
      lamp: tool
      link: radio
      wear: {is: failure, after: %g s, repair: %g s, parts: [lamp]}%s
    rules: [{at: 100000 s, do: "pass%s"}]
    process:%s
platforms: [{template: desk}, {template: worker, count: %d, in: everywhere}]
`, int64(lookahead), radioDelay.Seconds(), int64(pingPeriod/sim.Millisecond), int64(pongPeriod/sim.Millisecond),
		vars, fullTank.Seconds(), uptime.Seconds(), downtime.Seconds(), parts, results, scripts, workers), processes
}

func TestRandomProcessesAgreeWithTheReference(t *testing.T) {
	var ties uint64
	for seed, end := tier.Seeds(tier.Sizes[uint64](40, 300, 3000)); seed < end; seed++ {
		lookahead := sim.Duration(seed%2) * 10 * sim.Second
		text, processes := drawProcesses(rand.New(rand.NewPCG(seed, 0)), lookahead, 1)
		traces, hasTie := referenceTraces(processes, lookahead, sim.Time(100_000*sim.Second))
		if hasTie {
			if ties++; ties > 1+end/100 {
				t.Fatalf("seed %d is one of %d with ties, which should be rare", seed, ties)
			}
			t.Logf("seed %d has a tie", seed)
			continue
		}
		r := caseOf(t, "%s", text).Run()
		for i, trace := range traces {
			r.Expect(fmt.Sprintf("last%d.mean", i), float64(trace), 0)
		}
		if t.Failed() {
			t.Fatalf("seed %d:%s", seed, text)
		}
	}
}

func TestRandomProcessesHaveOneAnswerInAllLayouts(t *testing.T) {
	for seed, end := tier.Seeds(tier.Sizes[uint64](2, 10, 100)); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			text, _ := drawProcesses(r, 10*sim.Second, 12)
			compareLayouts(t, r, caseOf(t, "%s", text))
		})
	}
}
