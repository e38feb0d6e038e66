package cli

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// barEvery and lineEvery are how often the bar is drawn and a line printed.
	barEvery  = 200 * time.Millisecond
	lineEvery = 5 * time.Second
	// firstLine is when a run first shows that it is alive.
	firstLine = time.Second
	barWidth  = 24
)

// progress shows how far a run is: a bar that is drawn over itself on a terminal, otherwise a line
// every few seconds.
type progress struct {
	// mu lets the notice of an interrupt come between.
	mu    sync.Mutex
	w     io.Writer
	bar   bool
	width func() int
	clock func() time.Time
	next  time.Time
	drawn bool
	quiet bool
	// pauseShown says that the pause which the run is in has been shown.
	pauseShown bool
	// made is when setting up began; running says that it is over.
	made    time.Time
	running bool
	// seen and trouble are what see was told last.
	seen    session.Progress
	trouble checkpointTrouble
	// earlier and later are looks at how far the run was, some seconds apart, for its speed.
	earlier, later look
	// advanced is when the simulated time last changed. The time left is estimated from it, so that the estimate does not
	// climb during one long instant.
	advanced look
	// origin is the first look at a job, with its events by then. Estimates count from there, since the wall time of a job that
	// began from an archive leaves out what came before. For a run of this command, it is the end of its last pause.
	origin       look
	originEvents uint64
}

// look is how far a run was after so much wall time.
type look struct {
	elapsed time.Duration
	now     sim.Time
}

// speedEvery is between looks.
const speedEvery = 2 * time.Second

// newProgress makes one; a quiet one is only for what must be said.
func (e *env) newProgress(quiet bool) *progress {
	p := &progress{w: e.stderr, clock: time.Now, quiet: quiet}
	if f, ok := e.stderr.(*os.File); ok && !quiet && enableEscapes(f) {
		p.bar = true
		p.width = func() int {
			width, _, err := term.GetSize(int(f.Fd()))
			if err != nil || width < 1 {
				return 80
			}
			return width
		}
	}
	p.made = p.clock()
	p.next = p.made.Add(cmp.Or(e.firstLine, lineEvery))
	if p.bar {
		p.next = p.made.Add(barEvery)
	}
	return p
}

func (p *progress) every() time.Duration {
	if p.bar {
		return barEvery
	}
	return lineEvery
}

// show shows the progress of a run that has gone on for that long, if it is time to.
func (p *progress) show(n node.Progress, elapsed time.Duration, pace float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	speed := p.speed(look{elapsed, n.Now})
	p.running = true
	if n.Now != p.advanced.now {
		p.advanced = look{elapsed, n.Now}
	}
	if !p.due() {
		return
	}
	done := float64(n.Now) / float64(n.End)
	left := timeLeft(done, p.advanced.elapsed)
	if o := p.origin; o.elapsed > 0 && n.Now > o.now && n.Events >= p.originEvents && p.advanced.elapsed-o.elapsed >= speedEvery/4 {
		left = timeLeft(float64(n.Now-o.now)/float64(n.End-o.now), p.advanced.elapsed-o.elapsed)
		n.Events, elapsed = n.Events-p.originEvents, elapsed-o.elapsed
	}
	line := progressText(n, done, elapsed, left) + paceText(speed, pace)
	if p.bar {
		full := int(done * barWidth)
		line = "[" + strings.Repeat("#", full) + strings.Repeat(".", barWidth-full) + "] " + line
	}
	p.draw(line)
}

// showPaused shows that a run of this command is paused: on a terminal in place of the bar, elsewhere once for each place.
func (p *progress) showPaused(now session.Progress, moved bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running, p.origin, p.originEvents, p.later = true, look{now.Wall, now.Now}, now.Events, look{} // the pause says nothing of its speed
	if p.pauseShown = p.pauseShown && !moved; (p.bar || !p.pauseShown) && p.due() {
		p.pauseShown = true
		p.draw(fmt.Sprintf("paused at %v of %v", now.Now, now.End))
	}
}

// due tells whether it is time to show something, and then sets the next time.
func (p *progress) due() bool {
	now := p.clock()
	if now.Before(p.next) {
		return false
	}
	p.next = now.Add(p.every())
	return true
}

// draw prints a line, on a terminal over the last one.
func (p *progress) draw(line string) {
	if !p.bar {
		fmt.Fprintln(p.w, line)
		return
	}
	if most := p.width() - 1; len(line) > most {
		line = line[:max(most, 0)]
	}
	fmt.Fprintf(p.w, "\r\x1b[K%s", line)
	p.drawn = true
}

// speed is how many simulated seconds have passed in a second lately; infinite while that cannot be said.
func (p *progress) speed(at look) float64 {
	if p.later == (look{}) || at.elapsed < p.later.elapsed || at.now < p.later.now { // it begins, or went back to a checkpoint
		p.earlier, p.later = at, at
	}
	speed := math.Inf(1)
	if passed := at.elapsed - p.earlier.elapsed; passed >= speedEvery/2 {
		speed = at.now.Sub(p.earlier.now).Seconds() / passed.Seconds()
	}
	if at.elapsed-p.later.elapsed >= speedEvery {
		p.earlier, p.later = p.later, at
	}
	return speed
}

// paceText is such as "  pace 60" or, of a run that cannot keep it, "  pace 23.4 of 60".
func paceText(speed, pace float64) string {
	const near = 0.95
	switch {
	case pace == 0:
		return ""
	case speed < near*pace:
		return fmt.Sprintf("  pace %.3g of %g", speed, pace)
	}
	return fmt.Sprintf("  pace %g", pace)
}

// close takes the bar away.
func (p *progress) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
}

// say prints a line now.
func (p *progress) say(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
	fmt.Fprintln(p.w, summary.Printable(line))
}

func (p *progress) clear() {
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.drawn = false
	}
}

// progressText is such as "42 %  10h4m of 1d  1.31 M events/s  12s left".
func progressText(n node.Progress, done float64, elapsed time.Duration, left string) string {
	return fmt.Sprintf("%.0f %%  %v of %v  %s events/s  %s left",
		100*done, roundTo(n.Now, n.End), n.End, short(float64(n.Events)/elapsed.Seconds()), left)
}

// timeLeft estimates how long the rest of a run takes from what the part that is done took.
func timeLeft(done float64, took time.Duration) string {
	if done <= 0 {
		return "?"
	}
	left := float64(took) * (1 - done) / done
	if left > float64(365*24*time.Hour) {
		return "over a year"
	}
	return time.Duration(left).Round(time.Second).String()
}

// roundTo rounds t down to a unit of which a run has at least a hundred, so that it is quick to read.
func roundTo(t, end sim.Time) sim.Time {
	for _, unit := range []sim.Duration{sim.Hour, sim.Minute, sim.Second, sim.Millisecond, sim.Microsecond} {
		if end/100 >= sim.Time(unit) {
			return t - t%sim.Time(unit)
		}
	}
	return t
}

// short writes a rate with three digits.
func short(x float64) string {
	switch {
	case x >= 1e9:
		return fmt.Sprintf("%.3g G", x/1e9)
	case x >= 1e6:
		return fmt.Sprintf("%.3g M", x/1e6)
	case x >= 1e3:
		return fmt.Sprintf("%.3g k", x/1e3)
	}
	return fmt.Sprintf("%.3g", x)
}
