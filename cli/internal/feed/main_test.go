package feed

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

func TestMain(m *testing.M) {
	session.Init()
	os.Exit(m.Run())
}

// heard is an input as the model has got it.
type heard struct {
	At    sim.Time
	N     int64
	Speed float64
	Text  string
}

// logModel has the entity "log", whose results are its inputs. It writes params.rows rows a second.
func logModel() sim.Model {
	type params struct {
		Rows int `default:"0" doc:"rows a second"`
	}
	type say struct {
		N     int64
		Speed float64 `unit:"m/s" default:"0"`
		Text  string  `default:""`
	}
	type row struct {
		N     int64    `col:"n"`
		Speed float64  `col:"speed" unit:"m/s"`
		Text  [24]byte `col:"text"`
	}
	type state struct{ Written int64 }
	return sim.Define(sim.Model{Name: "log", Summary: "keeps its inputs", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		kind := sim.DefineKind[state](b, "log", "")
		input := sim.DefineInput[say](b, "say", "")
		table := sim.DefineTable[row](b, "heard", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(kind, func(c *sim.Context, _ *state) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(kind, tick, func(c *sim.Context, s *state, _ sim.None) {
			for range p.Rows {
				s.Written++
				table.Write(c, row{N: s.Written})
			}
			tick.Schedule(c, sim.Second, sim.None{})
		})
		sim.Handle(kind, input, func(c *sim.Context, _ *state, s say) {
			r := row{N: s.N, Speed: s.Speed}
			copy(r.Text[:], s.Text)
			table.Write(c, r)
		})
		b.SetName(sim.Add(kind, sim.Vec{}, state{}), "log")
		b.Results(func(f *sim.Final) (map[string]any, error) {
			var list []heard
			for i, rows := 0, table.Rows(f); p.Rows == 0 && i < len(rows); i++ {
				r := rows[i].Row
				list = append(list, heard{rows[i].Time, r.N, r.Speed, string(bytes.TrimRight(r.Text[:], "\x00"))})
			}
			text, err := json.Marshal(list)
			return map[string]any{"heard": string(text)}, err
		})
		return nil
	})
}

// trial is a run of logModel with the participant "p".
type trial struct {
	t    *testing.T
	dir  string
	run  session.Run
	o    session.Options
	mu   sync.Mutex
	pace float64
	said []string
}

func newTrial(t *testing.T, scenario string) *trial {
	x := &trial{t: t, dir: t.TempDir()}
	x.o = session.Options{
		Models: []sim.Model{logModel()}, File: x.write("log.yaml", "model: log\n"+scenario), Out: x.path("out"), Record: "off",
		Regions: 1, Workers: 1, Participants: []participant.Terms{{Name: "p"}},
	}
	return x
}

func (x *trial) path(name string) string { return filepath.Join(x.dir, name) }

func (x *trial) write(name, text string) string {
	x.t.Helper()
	must(x.t, os.WriteFile(x.path(name), []byte(text), 0o666))
	return x.path(name)
}

func (x *trial) append(name, text string) {
	x.t.Helper()
	f, err := os.OpenFile(x.path(name), os.O_APPEND|os.O_WRONLY, 0)
	must(x.t, err)
	_, err = f.WriteString(text)
	must(x.t, err)
	must(x.t, f.Close())
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start starts the run at a pace, or without one for 0.
func (x *trial) start(pace float64) *trial {
	x.pace, x.o.Pace = pace, "none"
	if pace > 0 {
		x.o.Pace = fmt.Sprint(pace)
	}
	run := session.Start(context.Background(), x.o)
	x.t.Cleanup(func() {
		_ = run.Stop(context.Background())
		_, _ = run.Wait(context.Background())
	})
	x.run = run
	return x
}

func (x *trial) host() Host {
	return Host{Run: x.run.(participant.Run), Name: "p", State: x.path("state"), Pace: func() float64 {
		x.mu.Lock()
		defer x.mu.Unlock()
		return x.pace
	}, Notify: func(text string) {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.said = append(x.said, text)
	}}
}

func (x *trial) open(spec string, stdin io.Reader) *Feed {
	x.t.Helper()
	s, err := ParseSpec(spec)
	must(x.t, err)
	f, err := Open(s, stdin)
	must(x.t, err)
	x.t.Cleanup(f.Close)
	return f
}

// play plays a feed in the background. The function that it returns waits for the end of the run.
func (x *trial) play(f *Feed) (wait func() (Counts, []heard)) {
	var counts Counts
	done := make(chan error, 1)
	go func() {
		var err error
		counts, err = f.Play(x.t.Context(), x.host())
		done <- err
	}()
	return func() (Counts, []heard) {
		x.t.Helper()
		must(x.t, <-done)
		return counts, x.heard()
	}
}

func (x *trial) heard() (list []heard) {
	x.t.Helper()
	s, err := x.run.Wait(x.t.Context())
	must(x.t, err)
	var results struct{ Heard string }
	must(x.t, json.Unmarshal(s.Results, &results))
	must(x.t, json.Unmarshal([]byte(results.Heard), &list))
	return list
}

// hasSaid checks that each text is in exactly one message.
func (x *trial) hasSaid(texts ...string) {
	x.t.Helper()
	x.mu.Lock()
	defer x.mu.Unlock()
	all := strings.Join(x.said, "\n")
	for _, text := range texts {
		if n := strings.Count(all, text); n != 1 {
			x.t.Errorf("%q was said %d times in:\n%s", text, n, all)
		}
	}
}

func (x *trial) awaitSaid(text string) {
	isSaid := func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return strings.Contains(strings.Join(x.said, "\n"), text)
	}
	for !isSaid() {
		time.Sleep(10 * time.Millisecond)
	}
}

func numbers(list []heard) (text string) {
	for _, h := range list {
		text += fmt.Sprint(" ", h.N)
	}
	return strings.TrimSpace(text)
}

// failing is a run whose calls fail from some number on, before or after they have taken effect.
type failing struct {
	participant.Run
	left  int
	after bool
}

func (f *failing) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if q.Watch != nil { // it changes nothing, and comes from another goroutine
		return f.Run.Exchange(ctx, q)
	}
	if f.left--; f.left >= 0 {
		return f.Run.Exchange(ctx, q)
	}
	if f.after && !q.Leave {
		_, _ = f.Run.Exchange(ctx, q)
	}
	return nil, io.ErrUnexpectedEOF
}
