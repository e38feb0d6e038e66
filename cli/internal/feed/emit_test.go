package feed

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
)

func (x *trial) emitter(spec string, stdout io.Writer) *Emitter {
	x.t.Helper()
	s, err := ParseEmitSpec(spec)
	must(x.t, err)
	e, err := OpenEmitter(s, stdout)
	must(x.t, err)
	x.t.Cleanup(e.Close)
	return e
}

// say sends inputs for time 0 in the place of the participant.
func (x *trial) say(values ...map[string]any) {
	c, err := participant.Join(x.t.Context(), x.host().Run, "p")
	must(x.t, err)
	for _, v := range values {
		c.Send(participant.Input{Entity: "log", Name: "say", Values: v})
	}
	_, err = c.Allow(x.t.Context(), 0)
	must(x.t, err)
}

func TestTextOfRowsStaysText(t *testing.T) {
	for format, want := range map[string]string{
		"json": `{"row":0,"time_s":0,"time_ns":0,"entity":1,"n":-1,"speed_m/s":2.5,"text":"=1,\"\n\u001b"}` + "\n",
		"csv":  "row,time_s,time_ns,entity,n,speed_m/s,text\n0,0,0,1,-1,2.5,\"'=1,\"\"\n\x1b\"\n",
	} {
		x, out := newTrial(t, "end: 1 s").start(0), new(bytes.Buffer)
		x.say(map[string]any{"n": -1, "speed": 2.5, "text": "=1,\"\n\x1b"})
		if _, err := x.emitter("heard,every=1s,format="+format, out).Play(t.Context(), x.host()); err != nil || out.String() != want {
			t.Errorf("got %q and %v, not %q", out, err, want)
		}
	}
}

func TestFileHasEachRowOnceWhereverTheEmitterDies(t *testing.T) {
	for _, name := range []string{"rows.csv", "rows.json"} {
		var want []byte
		for _, calls := range []int{1000, 3, 4} {
			x := newTrial(t, "end: 20 s\nparams: {rows: 3}").start(0)
			x.say(map[string]any{"n": 1, "text": "a\n77,\"b"})
			claim, err := written.ClaimFile(x.path(name))
			must(t, err)
			path := x.write(name, "an earlier run's\n")
			claim.Done()
			err = io.ErrUnexpectedEOF
			for attempt := 0; errors.Is(err, io.ErrUnexpectedEOF); attempt++ {
				h := x.host()
				h.Run = &failing{h.Run, calls, attempt%2 == 1}
				if _, err = x.emitter("heard="+path+",every=2s", nil).Play(t.Context(), h); err != nil {
					_, refused := written.ClaimFile(path) // A kill leaves the claim open.
					must(t, refused)
					info, _ := os.Stat(path)
					must(t, os.Truncate(path, info.Size()-int64(attempt*7%40)))
				}
			}
			must(t, err)
			if got, _ := os.ReadFile(path); want == nil && bytes.Count(got, []byte("\n")) >= 58 {
				want = got
			} else if !bytes.Equal(got, want) {
				t.Errorf("with %d calls an attempt, %s holds\n%s\nand not\n%s", calls, name, got, want)
			}
		}
	}
}

func TestForeignFileIsNotContinued(t *testing.T) {
	x := newTrial(t, "end: 20 s").start(0)
	h := x.host()
	h.Run = &failing{Run: h.Run, left: 3}
	_, _ = x.emitter("heard", io.Discard).Play(t.Context(), h)
	_, err := x.emitter("heard="+x.write("notes", "mine"), nil).Play(t.Context(), x.host())
	if got, _ := os.ReadFile(x.path("notes")); !errors.Is(err, errForeign) || string(got) != "mine" {
		t.Errorf("got %v, and the file holds %q", err, got)
	}
}

func TestRunWithoutPaceLosesNoRowsUnlessAStepHasTooMany(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("it writes many rows")
	}
	const rows = 2 * record.RecentRows
	for _, options := range []string{"", ",every=1h"} {
		x := newTrial(t, fmt.Sprintf("end: 101 s\nparams: {rows: %d}", rows/100)).start(0)
		h := x.host()
		h.State = ""
		got, err := x.emitter("heard"+options, io.Discard).Play(t.Context(), h)
		if err != nil || got.Rows+got.Lost != rows || (got.Lost > 0) != (options != "") || (len(x.said) > 0) != (options != "") {
			t.Errorf("%q: got %v, %v and the messages %q", options, got, err, x.said)
		}
	}
}

// timedReader notes when each line comes, and goes away after some.
type timedReader struct{ times []time.Time }

func (r *timedReader) Write(p []byte) (int, error) {
	if len(r.times) == 3 {
		return 0, io.ErrClosedPipe
	}
	r.times = append(r.times, time.Now())
	return len(p), nil
}

//simnode:race
func TestRowsComeAtThePaceAndTheRunOutlastsTheirReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTrial(t, "end: 6 s\nparams: {rows: 1}").start(1)
		began := time.Now()
		r := &timedReader{}
		got, err := x.emitter("heard", r).Play(t.Context(), x.host())
		x.heard()
		if err != nil || got.Rows != 3 {
			t.Errorf("got %v and %v", got, err)
		}
		for i, at := range r.times {
			if late := at.Sub(began) - time.Duration(i+1)*time.Second; late < 0 || late > time.Millisecond {
				t.Errorf("row %d came after %v", i, at.Sub(began))
			}
		}
		x.hasSaid("the reader has disconnected")
	})
}

//simnode:race
func TestSocketGetsEveryRowOfARunWithoutPace(t *testing.T) {
	x := newTrial(t, "end: 201 s\nparams: {rows: 5}").start(0)
	e := x.emitter("heard=listen://:0,format=csv,every=1s", nil)
	h := x.host()
	done := make(chan error)
	h.State = ""
	go func() {
		_, err := e.Play(t.Context(), h)
		done <- err
	}()
	c, err := net.Dial("tcp", e.socket.listener.Addr().String())
	must(t, err)
	defer c.Close()
	rows, err := csv.NewReader(c).ReadAll()
	must(t, errors.Join(err, <-done))
	if len(rows) != 1001 || strings.Join(rows[1000][:5], " ") != "999 200 200000000000 1 1000" {
		t.Errorf("got %d lines", len(rows))
	}
}

//simnode:race
func TestConnectionThatDoesNotReadHoldsNoPacedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		said, began := "", time.Now()
		d := &socketDestination{host: &Host{Pace: func() float64 { return 1 }, Notify: func(text string) { said += text }}}
		near, far := net.Pipe()
		defer far.Close()
		go d.send(t.Context(), near, nil)
		for range 2 * maxUnread {
			synctest.Wait()
			_, err := d.write(t.Context(), []byte("row\n"))
			must(t, err)
		}
		if time.Since(began) > 0 || len(d.current()) > 0 || strings.Count(said, "does not read fast enough") != 1 {
			t.Errorf("after %v, %d connections are left: %s", time.Since(began), len(d.current()), said)
		}
	})
}
