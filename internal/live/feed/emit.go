package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/feedstate"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/record"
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
	h.State = cmp.Or(e.spec.state, h.State)
	w := &rowWriter{Emitter: e, host: &h}
	if err := w.open(ctx); err != nil {
		return Emitted{}, err
	}
	err := w.play(ctx)
	if errors.Is(err, errUnread) {
		h.Say("%v; the run continues without it", err)
		err = nil
	}
	if err == nil {
		_, err = w.seat.Leave(ctx)
	}
	return w.Emitted, cmp.Or(err, w.to.close())
}

// rowWriter is an emitter at work.
type rowWriter struct {
	*Emitter
	Emitted
	host   *Host
	seat   *seat
	format *format
	to     destination
	// next is the number of the next row.
	next int64
}

func (w *rowWriter) open(ctx context.Context) (err error) {
	if w.seat, err = w.host.join(ctx); err != nil {
		return err
	}
	table, err := w.seat.Description.Table(w.spec.table)
	if err != nil && strings.ContainsAny(w.spec.table, "./:") {
		return usage.Errorf("%w; specify the table first, as in TABLE=%.70s", err, w.spec.table)
	} else if err != nil {
		return usage.Wrap(err)
	}
	w.format = newFormat(table, w.spec.csv)
	resumed := w.seat.Now() > 0
	if info, missing := os.Stat(w.spec.address); w.spec.isFile() && (missing != nil || info.Mode().IsRegular()) {
		w.host.State = "" // the file says itself how far it has come
		w.to, w.next, err = openFile(w.spec.address, w.format, resumed)
		return usage.Wrap(err)
	}
	if resumed {
		err = feedstate.Read(w.host.State, &w.next)
	} else {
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

// A step is halved if it has more rows than manyRows, and doubled if it has under a quarter of
// them. A run has at least fewestSteps, so that rows which set in suddenly find a short one.
const manyRows, fewestSteps = record.RecentRows / 10, 500

func (w *rowWriter) play(ctx context.Context) error {
	if err := w.awaitReader(ctx); err != nil {
		return err
	}
	end := w.seat.Description.End
	longest := max(sim.Duration(end/fewestSteps), 1)
	step := min(longest, sim.Millisecond)
	for until := w.seat.Now(); ; {
		rows, err := w.advance(ctx, until)
		if err == nil {
			err = w.write(ctx, rows)
		}
		if err != nil || w.seat.Over() {
			return err
		}
		if n := len(rows.Times); n > manyRows {
			step = max(step/2, 1)
		} else if n < manyRows/4 {
			step = min(2*step, longest)
		}
		if pace := w.host.Pace(); pace > 0 {
			step = min(step, PacedStep(pace))
		}
		until = NextOnGrid(w.seat.Now(), cmp.Or(w.spec.every, step), end)
	}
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

// advance returns the rows before t that have not been written, as far as the run has them.
func (w *rowWriter) advance(ctx context.Context, t sim.Time) (*record.Rows, error) {
	if err := w.seat.Subscribe(w.spec.table, w.next); err != nil {
		return nil, err
	}
	step, err := w.seat.AdvanceTo(ctx, t, nil)
	if err == nil {
		return step.Rows[w.spec.table], nil
	}
	got := w.seat.last.Rows
	if errors.As(err, new(*RunError)) || len(got) != 1 || got[0].First <= w.next {
		return nil, err
	}
	if w.Lost == 0 {
		w.host.Say("rows %d to %d were lost because a run keeps only its last %d: to avoid this, shorten the step with every=T; "+
			"the table's own file has them all",
			w.next, got[0].First-1, record.RecentRows)
	}
	w.Lost += got[0].First - w.next
	return got[0], nil
}

func (w *rowWriter) write(ctx context.Context, rows *record.Rows) error {
	n := int64(len(rows.Times))
	if n == 0 && !w.seat.Over() { // a table without rows still gets its header
		return nil
	}
	delivered, err := w.to.write(ctx, w.format.lines(rows))
	if err != nil {
		return err
	}
	if delivered {
		w.Rows += n
	} else {
		w.Unread += n
	}
	w.next = rows.First + n
	return feedstate.Write(w.host.State, w.next)
}
