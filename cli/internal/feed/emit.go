package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/feedstate"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Emitter writes the rows of a table while a run makes them.
type Emitter struct {
	spec   *EmitSpec
	stdout io.Writer
	socket *socket
}

// Emitted says what has become of a table's rows.
type Emitted struct {
	Rows int64 `json:"rows"`
	// Unread counts the rows that came while a socket had no connection.
	Unread int64 `json:"unread"`
	// Lost counts the rows that the run no longer had.
	Lost int64 `json:"lost"`
}

func (e Emitted) String() string {
	text := fmt.Sprintf("%d rows written", e.Rows)
	if e.Unread > 0 {
		text += fmt.Sprintf(", %d had no reader", e.Unread)
	}
	if e.Lost > 0 {
		text += fmt.Sprintf(", %d lost", e.Lost)
	}
	return text
}

// OpenEmitter checks the destination, and listens if that is a socket. It changes no file.
func OpenEmitter(s *EmitSpec, stdout io.Writer) (e *Emitter, err error) {
	e = &Emitter{spec: s, stdout: stdout}
	if s.network != "" {
		e.socket, err = openSocket(&s.place)
	} else if info, missing := os.Stat(s.address); s.isFile() && missing != nil {
		_, err = os.Stat(filepath.Dir(s.address))
	} else if s.isFile() && info.IsDir() {
		err = errors.New("it is a directory: specify a file")
	}
	if err != nil {
		return nil, usage.Wrap(err)
	}
	return e, nil
}

// Close stops listening. Play must have returned.
func (e *Emitter) Close() { e.socket.close() }

// Play writes rows until the run or the reader ends, and then leaves. It may be called once. After
// an error, the participant still has its place.
func (e *Emitter) Play(ctx context.Context, h Host) (Emitted, error) {
	w := &rowWriter{Emitter: e, host: &h, file: ownership{rows: e.spec.address, state: h.State}}
	h.State = cmp.Or(e.spec.state, h.State)
	if err := w.open(ctx); err != nil {
		return Emitted{}, err
	}
	w.kept = w.next
	err := w.play(ctx)
	err = cmp.Or(err, w.keep()) // after a stop, the rows of the step so far are not sent again
	if errors.Is(err, errUnread) {
		h.Say("%v; the run continues without it", err)
		err = nil
	}
	if _, isFile := w.to.(*fileDestination); isFile && err == nil {
		err = w.file.take(true)
	}
	if err == nil {
		_, err = w.seat.Leave(ctx)
	}
	return w.counts, cmp.Or(err, w.to.close())
}

// rowWriter is an emitter at work.
type rowWriter struct {
	*Emitter
	outlet
	host *Host
	seat *seat
	// file is used only for a regular file.
	file ownership
	// kept is the number of the first row that a crash could make the emitter write again.
	kept int64
}

func (w *rowWriter) open(ctx context.Context) (err error) {
	if w.seat, err = w.host.join(ctx); err != nil {
		return err
	}
	if w.format, err = w.formatFor(w.seat.Description); err != nil {
		return usage.Wrap(err)
	}
	resumed := w.seat.Now() > 0
	if w.writesFile() {
		w.host.State = "" // the file says itself how far it has come
		if w.to, w.next, err = openFile(w.spec.address, w.format, resumed); err != nil {
			return usage.Wrap(err)
		}
		if err := w.file.take(false); err != nil {
			return errors.Join(err, w.to.close())
		}
		return nil
	}
	if resumed {
		err = feedstate.Read(w.host.State, &w.next)
	} else if err = feedstate.Check(w.host.State); err == nil {
		err = feedstate.Write(w.host.State, w.next)
	}
	switch {
	case err != nil:
	case w.socket != nil:
		w.to = serveRows(ctx, w.socket, w.host, w.format.header)
	case w.spec.isFile():
		w.to = &pipeDestination{path: w.spec.address, header: w.format.header}
	default:
		w.to = &pipeDestination{out: w.stdout, header: w.format.header}
	}
	return usage.Wrap(err)
}

func (w *rowWriter) play(ctx context.Context) error {
	if err := w.awaitReader(ctx); err != nil {
		return err
	}
	if w.spec.every == 0 && w.seat.Description.Punctual {
		defer wait.Beside(ctx, func(ctx context.Context) { w.watch(ctx, w.host, w.spec.table) })()
	}
	end := w.seat.Description.End
	step, lead := sim.Millisecond, sim.Duration(0)
	if w.spec.every == 0 && w.host.Pace() > 0 {
		step = sim.Duration(lbts.Notice) // once doubled, it is long enough for a lead in real time
	}
	for until := w.seat.Now(); ; {
		before := w.kept
		if err := w.step(ctx, until, lead); err != nil || w.seat.Over() {
			return err
		}
		if w.spec.every == 0 {
			pace := w.host.Pace()
			step = min(adapted(step, w.kept-before), longestStep(end, pace))
			lead = Lead(pace, step)
		}
		until = NextOnGrid(w.seat.Now(), cmp.Or(w.spec.every, step), end)
	}
}

// adapted returns the length of the step after one that had so many rows.
func adapted(step sim.Duration, rows int64) sim.Duration {
	const manyRows = record.RecentRows / 10
	switch {
	case rows > manyRows:
		return max(step/2, 1)
	case rows < manyRows/4:
		return 2 * step
	}
	return step
}

// longestStep gives a run many steps, so that rows which set in suddenly find a short one. A pace
// spreads the rows over wall time, unless it is too high to slow the run.
func longestStep(end sim.Time, pace float64) sim.Duration {
	const fewestSteps, fewestPacedSteps = 500, 10
	if pace > 0 && PacedStep(pace) <= sim.Duration(end/fewestPacedSteps) {
		return PacedStep(pace)
	}
	return max(sim.Duration(end/fewestSteps), 1)
}

// awaitReader waits for a socket's first connection: for a moment in a paced run, and otherwise as
// long as it takes, since the run might be over before it comes.
func (w *rowWriter) awaitReader(ctx context.Context) error {
	d, ok := w.to.(*socketDestination)
	for began, said := time.Now(), false; ok && len(d.current()) == 0; {
		if time.Since(began) >= lbts.CatchUp {
			if w.host.Pace() > 0 {
				return nil
			}
			if !said {
				w.host.Say("the run has no pace, so it waits for a reader")
			}
			said = true
		}
		wait.Within(ctx, heartbeat, d.joined)
		if _, err := w.seat.Allow(ctx, 0); err != nil {
			return err
		}
	}
	return nil
}

// step lets the run go to t, and writes its rows once it is within lead of t.
func (w *rowWriter) step(ctx context.Context, t sim.Time, lead sim.Duration) error {
	rows, err := w.advance(ctx, t, lead)
	if err != nil {
		return err
	}
	if err := w.write(ctx, w.host, rows, w.seat.Over()); err != nil {
		return err
	}
	return w.keep()
}

// advance returns the rows that have not been written, as far as the run has them.
func (w *rowWriter) advance(ctx context.Context, t sim.Time, lead sim.Duration) (*record.Rows, error) {
	next := w.nextRow()
	if err := w.seat.Subscribe(w.spec.table, next); err != nil {
		return nil, err
	}
	step, err := w.seat.Approach(ctx, t, lead)
	if err == nil {
		return step.Rows[w.spec.table], nil
	}
	got := w.seat.last.Rows
	if errors.As(err, new(*RunError)) || len(got) != 1 || got[0].First <= next {
		return nil, err
	}
	return got[0], nil
}

// keep makes what has been written durable, since the run forgets rows once it has gone on.
func (w *rowWriter) keep() error {
	next := w.nextRow()
	if next == w.kept {
		return nil
	}
	if err := w.to.sync(); err != nil {
		return err
	}
	w.kept = next
	return feedstate.Write(w.host.State, next)
}
