package feed

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// slowJournal is a run that takes a while to raise a participant's bound.
type slowJournal struct{ participant.Run }

func (s slowJournal) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if q.Until > sim.Time(sim.Second/2) {
		time.Sleep(lbts.Notice / 2)
	}
	return s.Run.Exchange(ctx, q)
}

// punctualReader checks that rows come in order, and within a millisecond of when they are due.
type punctualReader struct {
	t     *testing.T
	began time.Time
	pace  float64
	rows  int
}

func (r *punctualReader) Write(lines []byte) (int, error) {
	for line := range bytes.Lines(lines) {
		var row struct {
			Row  int
			Time float64 `json:"time_ns"`
		}
		err := json.Unmarshal(line, &row)
		late := time.Since(r.began) - time.Duration(row.Time/r.pace)
		if err != nil || row.Row != r.rows || late < 0 || late > time.Millisecond {
			r.t.Errorf("pace %g: row %d is %v late (%v): %s", r.pace, r.rows, late, err, line)
		}
		r.rows++
	}
	return len(lines), nil
}

//simnode:race
func TestRowsAreOnTimeBesideAFeedAndASlowJournal(t *testing.T) {
	for _, pace := range []float64{0.3, 1, 2} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 4 s\nparams: {rows: 2}")
			x.o.Participants = append(x.o.Participants, participant.Terms{Name: "feed"})
			x.start(pace)
			time.Sleep(3 * time.Second) // those who join late make nothing late
			h := x.host()
			h.Run = slowJournal{h.Run}
			h.State = ""
			lines := ""
			for n := range 50 {
				lines += fmt.Sprintf(`{"n":%d,"time":"%d us"}`+"\n", n, 300_000+1493*n*n)
			}
			f := x.open(x.write("lines", lines)+",follow=no", nil)
			fed := make(chan error)
			go func(h Host) {
				h.Name = "feed"
				_, err := f.Play(t.Context(), h)
				fed <- err
			}(h)
			r := &punctualReader{t: t, began: time.Now(), pace: pace}
			got, err := x.emitter("heard", r).Play(t.Context(), h)
			must(t, errors.Join(err, <-fed))
			if got.Rows != 56 || r.rows != 56 {
				t.Errorf("%v, and %d were read", got, r.rows)
			}
		})
	}
}

//simnode:race
func TestPacedEmitterThatFailsWritesEachRowOnce(t *testing.T) {
	for _, toFile := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 21 s\nparams: {rows: 3}").start(20)
			out, spec := new(bytes.Buffer), "heard"
			if toFile {
				spec += "=" + x.path("rows")
			}
			err := io.ErrUnexpectedEOF
			for attempt := 0; errors.Is(err, io.ErrUnexpectedEOF); attempt++ {
				h := x.host()
				h.Run = &failing{h.Run, 12 + attempt%3, attempt%2 == 1}
				_, err = x.emitter(spec, out).Play(t.Context(), h)
			}
			must(t, err)
			lines := out.Bytes()
			if toFile {
				lines, _ = os.ReadFile(x.path("rows"))
			}
			for row := range 60 {
				if n := bytes.Count(lines, fmt.Appendf(nil, `{"row":%d,`, row)); n != 1 {
					t.Fatalf("row %d is there %d times:\n%s", row, n, lines)
				}
			}
		})
	}
}

// olderRun knows neither leads nor watches.
type olderRun struct {
	participant.Run
	t *testing.T
}

func (o olderRun) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if q.Lead != 0 || q.Watch != nil {
		o.t.Errorf("an older run would refuse %+v", q)
	}
	r, err := o.Run.Exchange(ctx, q)
	if err == nil && r.Description != nil {
		r.Description.Punctual = false
	}
	return r, err
}

func TestEmitterServesAnOlderRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTrial(t, "end: 3 s\nparams: {rows: 1}").start(1)
		h := x.host()
		h.Run = olderRun{h.Run, t}
		if got, err := x.emitter("heard", io.Discard).Play(t.Context(), h); err != nil || got.Rows != 2 {
			t.Errorf("got %v and %v", got, err)
		}
	})
}

func TestWatchesAndLeadsAreChecked(t *testing.T) {
	h := newTrial(t, "end: 3 s").start(1).host()
	for _, q := range []participant.Request{
		{Lead: -1},
		{Watch: &participant.RowsFrom{Table: "unheard"}},
		{Watch: &participant.RowsFrom{Table: "heard"}, Until: 1},
	} {
		q.Participant = h.Name
		_, err := h.Run.Exchange(t.Context(), q)
		if e, ok := errors.AsType[*participant.Error](err); !ok || !e.Invalid {
			t.Errorf("%+v: got %v", q, err)
		}
	}
}
