package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// barEvery and lineEvery are the intervals between redraws of the bar and between printed
	// lines.
	barEvery  = 200 * time.Millisecond
	LineEvery = 5 * time.Second
	// firstLine is the delay before a run first shows progress.
	firstLine = time.Second
	barWidth  = 24
)

// progress displays the progress of a run: as a bar that is redrawn in place on a terminal, and
// otherwise as a line every few seconds.
type progress struct {
	// mu allows an interrupt notice to be printed from another goroutine.
	mu    sync.Mutex
	w     io.Writer
	bar   bool
	width func() int
	clock func() time.Time
	next  time.Time
	drawn bool
	quiet bool
	// json is set if lines are printed as JSON, for programs.
	json bool
	naming
	// record holds the numbers behind the next line.
	record progressRecord
	// pauseShown is set once the current pause has been displayed.
	pauseShown bool
	// made is the wall time at which setup started.
	made time.Time
	// running is set once setup has finished.
	running bool
	// seen and trouble are the values that update received last.
	seen    session.Progress
	trouble string
	// troubleSaid is when the trouble was last printed.
	troubleSaid time.Time
	// standstill is used only by a quiet display.
	standstill standstill
	// earlier and later are two samples, some seconds apart, from which the speed is computed.
	earlier, later progressSample
	// advanced is the sample at which the simulated time last changed. The remaining time is
	// estimated from it, so that the estimate does not grow while the run stays at one simulated
	// time.
	advanced progressSample
	// origin is the sample from which estimates are computed. For a cluster job it is the first
	// sample, because the wall time of a job that resumed from an archive excludes the earlier
	// work. For a local run it is the end of the last pause.
	origin progressSample
	// originEvents is the number of events at origin.
	originEvents uint64
}

// progressSample is a sample of a run's progress: its simulated time after some wall time.
type progressSample struct {
	elapsed time.Duration
	now     sim.Time
	// done is the share of the run that lies before now.
	done float64
}

// speedEvery is the interval between the samples for the speed.
const speedEvery = 2 * time.Second

// NewProgress returns a progress display. A quiet one is used only for messages.
func (c *Console) NewProgress(quiet bool) *progress {
	p := &progress{w: c.Stderr, clock: time.Now, quiet: quiet, json: c.progressJSON, naming: c.naming}
	if f, ok := c.Stderr.(*os.File); ok && !quiet && !p.json && enableEscapes(f) {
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
	p.next = p.made.Add(cmp.Or(c.FirstLine, LineEvery))
	if p.bar || p.json {
		p.next = p.made.Add(barEvery)
	}
	return p
}

func (p *progress) every() time.Duration {
	if p.bar || p.json {
		return barEvery
	}
	return LineEvery
}

// show displays the progress of a run after elapsed wall time, if an update is due.
func (p *progress) show(n node.Progress, elapsed time.Duration, pace float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	sample := progressSample{elapsed, n.Now, n.Done}
	speed := p.speed(sample)
	p.running = true
	if n.Now != p.advanced.now {
		p.advanced = sample
	}
	if !p.due() {
		return
	}
	p.record = progressRecord{Done: n.Done, Now: n.Now.Sub(0).Seconds(), End: n.End.Sub(0).Seconds(), Events: n.Events}
	line := positionText(n) + p.estimates(n, elapsed) + paceText(speed, pace)
	p.record.Stretch = p.seen.Stretch
	if p.seen.Stretch > 0 { // first, since a terminal cuts the end off
		line = "detail " + stretchText(p.seen.Stretch) + "  " + line
	}
	if p.bar {
		full := int(n.Done * barWidth)
		line = "[" + strings.Repeat("#", full) + strings.Repeat(".", barWidth-full) + "] " + line
	}
	p.draw(line)
}

// estimates returns the rate and the remaining time as text, or "" while they are unknown.
func (p *progress) estimates(n node.Progress, elapsed time.Duration) string {
	o := p.origin
	sinceOrigin := p.advanced.elapsed - o.elapsed
	switch {
	case o.elapsed > 0 && n.Done > o.done && n.Events >= p.originEvents && sinceOrigin >= speedEvery/4:
		doneSince := (n.Done - o.done) / (1 - o.done)
		return estimatesText(n.Events-p.originEvents, elapsed-o.elapsed, timeLeft(doneSince, sinceOrigin))
	case o.elapsed > 0 && elapsed < LineEvery:
		// A job that has just resumed counts its earlier work, but not the wall time of that work.
		return ""
	}
	return estimatesText(n.Events, elapsed, timeLeft(n.Done, p.advanced.elapsed))
}

// showPaused displays that a local run is paused. On a terminal this replaces the bar. Otherwise it
// prints one line for each time at which the run pauses.
func (p *progress) showPaused(now session.Progress, moved bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	// Reset the samples, so that the pause does not distort the speed.
	p.running = true
	p.origin = progressSample{now.Wall, now.Now, now.Done}
	p.originEvents = now.Events
	p.later = progressSample{}
	if p.pauseShown = p.pauseShown && !moved; (p.bar || !p.pauseShown) && p.due() {
		p.pauseShown = true
		p.draw(fmt.Sprintf("paused at %v of %v", now.Now, now.End))
	}
}

// due reports whether an update is due and, if so, schedules the next one.
func (p *progress) due() bool {
	now := p.clock()
	if now.Before(p.next) {
		return false
	}
	p.next = now.Add(p.every())
	return true
}

// draw prints a line. On a terminal, it overwrites the previous one.
func (p *progress) draw(line string) {
	if p.json {
		p.record.Text = line
		p.encode("progress", p.record)
		return
	}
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

// speed returns the recent number of simulated seconds per wall second, or +Inf if that is not
// known yet.
func (p *progress) speed(at progressSample) float64 {
	// Start over at the first sample, and after a rollback to a checkpoint.
	if p.later == (progressSample{}) || at.elapsed < p.later.elapsed || at.now < p.later.now {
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

// paceText formats the pace, as in " pace 60", or " pace 23.4 of 60" for a run that cannot keep up.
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

// stretchText describes the detail of a run that stretches.
func stretchText(factor int) string { return fmt.Sprintf("reduced: periods x%d", factor) }

// close erases the bar.
func (p *progress) close() {
	p.standstill.end()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
}

// Say prints a line immediately.
func (p *progress) Say(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.json {
		p.encode("notice", summary.Printable(line))
		return
	}
	p.clear()
	fmt.Fprintln(p.w, summary.Printable(p.named(line)))
}

// afterDelay is like time.AfterFunc, but cancel also waits for a call of f that has begun, so that
// nothing is printed after a command has ended. cancel may be called more than once.
func afterDelay(delay time.Duration, f func()) (cancel func()) {
	return wait.Beside(context.Background(), func(ctx context.Context) {
		if wait.Sleep(ctx, delay) == nil {
			f()
		}
	})
}

func (p *progress) clear() {
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.drawn = false
	}
}

// positionText formats the start of a progress line, as in "42 % 10h4m of 1d".
func positionText(n node.Progress) string {
	return fmt.Sprintf("%.0f %%  %v of %v", 100*n.Done, roundTo(n.Now, n.End), n.End)
}

// estimatesText formats what follows positionText, as in " 1.31 M events/s 12s left".
func estimatesText(events uint64, elapsed time.Duration, left string) string {
	return fmt.Sprintf("  %s events/s  %s left", short(float64(events)/elapsed.Seconds()), left)
}

// timeLeft estimates the remaining wall time from the fraction that is done and the time it took.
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

// roundTo rounds t down to the largest unit of which end has at least a hundred, for readability.
func roundTo(t, end sim.Time) sim.Time {
	for _, unit := range []sim.Duration{sim.Hour, sim.Minute, sim.Second, sim.Millisecond, sim.Microsecond} {
		if end/100 >= sim.Time(unit) {
			return t - t%sim.Time(unit)
		}
	}
	return t
}

// short formats a rate with three significant digits.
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
