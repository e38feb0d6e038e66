package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

type patrolBoat struct {
	Scan  sim.Turn
	Turns int64
}

// patrol has boats that scan ten times a second, and calls work in each turn.
func patrol(boats int, work func(sim.Time)) sim.Model {
	return sim.Define(sim.Model{Name: "patrol", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		const period = 100 * sim.Millisecond
		b.SetLimits(sim.Limits{Lookahead: period})
		kind := sim.DefineKind[patrolBoat](b, "boat", "")
		sim.OnFork(kind, func(*sim.Context, *patrolBoat) {})
		scan := sim.DefineEvent[sim.None](b, "scan", sim.Planned)
		turns := sim.DefineCounter(b, "turns", "1", "")
		scanning := sim.DefinePeriodic(kind, scan, 50, func(s *patrolBoat) *sim.Turn { return &s.Scan })
		sim.OnStart(kind, func(c *sim.Context, s *patrolBoat) {
			scanning.Start(c, s, sim.FromSeconds(c.Rand().Float64()*period.Seconds()))
		})
		sim.Handle(kind, scan, func(c *sim.Context, s *patrolBoat, _ sim.None) {
			work(c.Now())
			s.Turns++
			turns.Add(c, 1)
			scanning.Schedule(c, s, period)
		})
		sim.Handle(kind, sim.DefineInput[sim.None](b, "reset", ""), func(_ *sim.Context, s *patrolBoat, _ sim.None) { s.Turns = 0 })
		for range boats {
			sim.Add(kind, sim.Vec{}, patrolBoat{})
		}
		return nil
	})
}

// slowPatrol needs at least 0.2 s for a simulated second on any machine, and quickPatrol has the
// same results.
func slowPatrol() sim.Model  { return patrol(20, func(sim.Time) { time.Sleep(time.Millisecond) }) }
func quickPatrol() sim.Model { return patrol(20, func(sim.Time) {}) }

// notices collects what a run tells its user.
type notices struct {
	mu   sync.Mutex
	list []string
}

func (n *notices) add(message string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.list = append(n.list, message)
}

func (n *notices) count(part string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return strings.Count(strings.Join(n.list, "\n"), part)
}

const stretchNotice = "gives up detail"

// overloaded returns a run that is at least four times too slow for its pace.
func overloaded(t *testing.T, end string) (session.Options, *notices) {
	said := new(notices)
	file := scenarioFile(t, "model: patrol\npace: 20\nend: "+end+"\nrecord: {report: false}\n")
	return session.Options{Models: []sim.Model{slowPatrol()}, File: file, Workers: 1, Out: t.TempDir(), Notify: said.add}, said
}

func untilStretched(t *testing.T, run session.Run, said *notices) {
	t.Helper()
	until(t, run, func(session.Progress) bool { return said.count(stretchNotice) > 0 })
}

func stopForResume(t *testing.T, run session.Run) {
	t.Helper()
	check(t, run.Stop(t.Context()))
	if _, err := run.Wait(t.Context()); !errors.As(err, new(*session.StoppedError)) {
		t.Fatalf("got %v, want a run that can be resumed", err)
	}
}

// factorsIn returns the factors in the table of inputs of an output directory.
func factorsIn(t *testing.T, out string) (factors []string) {
	t.Helper()
	table, err := os.ReadFile(filepath.Join(out, "inputs.csv"))
	check(t, err)
	for line := range strings.Lines(string(table)) {
		if strings.Contains(line, ",stretch,") {
			factors = append(factors, strings.TrimSpace(line[strings.LastIndex(line, ",")+1:]))
		}
	}
	return factors
}

// wantReplay checks that a run has stretched, and that its output directory gives its digest.
func wantReplay(t *testing.T, out string, s *summary.Summary) {
	t.Helper()
	if factors := factorsIn(t, out); len(factors) < 2 || factors[0] != "1" {
		t.Errorf("got the factors %v, want 1 and then others", factors)
	}
	again := complete(t, session.Options{
		Models: []sim.Model{quickPatrol()}, File: filepath.Join(out, "as-run.yaml"), Pace: "none", Regions: 3, Out: t.TempDir(),
	})
	if again.Digest != s.Digest {
		t.Errorf("got the digest %s in a replay, want %s", again.Digest, s.Digest)
	}
	wantSameAccount(t, s, again)
}

// wantSameAccount checks that a stretched run and its replay tell of the same loss of detail.
func wantSameAccount(t *testing.T, s, again *summary.Summary) {
	t.Helper()
	if s.Stretch == nil || !reflect.DeepEqual(s.Stretch, again.Stretch) {
		t.Errorf("got the stretch %+v in the run and %+v in its replay, want the same", s.Stretch, again.Stretch)
	}
}

//simnode:race
func TestAnOverloadedRunStretchesAndReplaysExactly(t *testing.T) {
	t.Parallel()
	o, said := overloaded(t, "20 s")
	s := complete(t, o)
	wantReplay(t, o.Out, s)
	if said.count(stretchNotice) != 1 {
		t.Errorf("got %q, want one notice of the stretch", said.list)
	}
	o.File, o.Out, o.Pace = filepath.Join(o.Out, "as-run.yaml"), t.TempDir(), "1000"
	if again := complete(t, o); again.Digest != s.Digest {
		t.Errorf("got the digest %s in a replay that is behind its pace, want %s", again.Digest, s.Digest)
	}
}

func TestARunDoesNotStretchUnlessItMayAndMust(t *testing.T) {
	t.Parallel()
	o, said := overloaded(t, "3 s")
	o.Extra = map[string]string{"stretch": "off"}
	off := complete(t, o)
	if _, err := os.Stat(filepath.Join(o.Out, "inputs.csv")); err == nil || len(said.list) > 0 {
		t.Errorf("got a table of inputs or the notices %q with --stretch off", said.list)
	}
	// The first change only marks the journal. It must not alter the digest.
	o.Extra, o.Models, o.End = nil, []sim.Model{quickPatrol()}, "3 s"
	o.Pace = "1e9"
	if marked := complete(t, o); slices.Equal(factorsIn(t, o.Out), []string{"1"}) && marked.Digest != off.Digest {
		t.Errorf("got the digest %s at a stretch of 1, want %s", marked.Digest, off.Digest)
	}
}

func TestTheSettingLimitsTheStretchAndTheUserIsToldIfThatIsTooLittle(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	o, said := overloaded(t, "2 min")
	o.Extra, o.Pace = map[string]string{"stretch": "2"}, "200"
	run := session.Start(t.Context(), o)
	until(t, run, func(session.Progress) bool { return said.count("at its largest stretch, 2") > 0 })
	check(t, run.Stop(t.Context()))
	_, err := run.Wait(t.Context())
	check(t, err)
	if factors := factorsIn(t, o.Out); !slices.Equal(factors, []string{"1", "2"}) {
		t.Errorf("got the factors %v, want 1 and 2", factors)
	}
}

func TestAStretchedRunResumesForksAndGetsALaterEnd(t *testing.T) {
	t.Parallel()
	o, said := overloaded(t, "10 min")
	o.Data = filepath.Join(t.TempDir(), "d")
	run := session.Start(t.Context(), o)
	untilStretched(t, run, said)
	until(t, run, func(p session.Progress) bool { return p.Now > seconds(20) })
	stopForResume(t, run)
	wantForkAtFullDetail(t, o)

	// A directory that is made from a checkpoint has no journal file.
	quick := []sim.Model{quickPatrol()}
	copied := session.Options{Models: quick, Data: imported(t, o.Data), Pace: "none", Out: t.TempDir()}
	wantViewOfStretch(t, copied.Data)
	wantReplay(t, copied.Out, complete(t, copied))

	resumed := session.Options{Models: quick, Data: o.Data, Pace: "none"}
	unpaced := complete(t, resumed)
	wantReplay(t, o.Out, unpaced)
	if limit := fmt.Sprint(unpaced.Limit); strings.Contains(limit, "participants") {
		t.Errorf("a run without participants is limited by %s", limit)
	}
	if factors := factorsIn(t, o.Out); factors[len(factors)-1] != "1" {
		t.Errorf("got the factors %v, want 1 at last without a pace", factors)
	}
	resumed.End = "11 min"
	wantReplay(t, o.Out, complete(t, resumed))
}

// wantViewOfStretch checks that the view of a stopped run has its inputs, also beyond its checkpoint.
func wantViewOfStretch(t *testing.T, data string) {
	t.Helper()
	v, err := session.OpenView("127.0.0.1:0", nil)
	check(t, err)
	defer v.Close()
	check(t, v.Show(t.Context(), session.Stored{Dirs: []string{data}, Models: []sim.Model{quickPatrol()}}))
	c, err := api.NewClient(api.ClientOptions{Address: v.Address})
	check(t, err)
	defer c.Close()
	s, err := c.Control(t.Context(), "job-1", view.Command{Action: "goto", To: "9 min"})
	for err == nil && s.Phase == view.Moving {
		s, err = api.ViewAnswer[view.State](c.View(t.Context(), "job-1", view.Call{Name: "state"}))
	}
	check(t, err)
	type answer struct {
		Factor  int
		Account *summary.Stretch
	}
	got, err := api.ViewAnswer[answer](c.View(t.Context(), "job-1", view.Call{Name: "stretch"}))
	check(t, err)
	if wasStretched := got.Account.At(seconds(539)) > 1; got.Account == nil || (got.Factor > 1) != wasStretched {
		t.Errorf("got the factor %d after %+v, want the stretch of the stopped run", got.Factor, got.Account)
	}
}

// wantForkAtFullDetail checks that a fork from the newest checkpoint of a run takes every turn.
func wantForkAtFullDetail(t *testing.T, o session.Options) {
	t.Helper()
	data, err := packCheckpoint(t.Context(), o.Data, saved.Latest)
	check(t, err)
	from, err := replicate.Unpack(data, scenario.InPlace)
	check(t, err)
	turnsUntil := func(end sim.Time) float64 {
		r, err := replicate.Run(t.Context(), func(seed uint64, _ bool) (*sim.Program, error) {
			s, err := scenario.Load(o.File, scenario.Options{
				Models: []sim.Model{quickPatrol()}, Seed: fmt.Sprint(seed), End: fmt.Sprintf("%d ns", int64(end)),
			})
			if err != nil {
				return nil, err
			}
			return s.Program, nil
		}, replicate.Options{From: from})
		check(t, err)
		if !strings.Contains(strings.Join(r.Warnings, ""), "for the full answer, fork from") {
			t.Errorf("got the warnings %q, want one that the fork's start was stretched", r.Warnings)
		}
		return r.Series["turns"].Sum
	}
	if got := turnsUntil(from.At+1+seconds(1)) - turnsUntil(from.At+1); got != 200 {
		t.Errorf("got %v turns in the first second of a fork, want 200", got)
	}
}

func TestAPaceThatComesLaterStretchesOnlyAfterAResume(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	o, said := overloaded(t, "10 min")
	o.Data, o.Pace = filepath.Join(t.TempDir(), "d"), "none"
	run := session.Start(t.Context(), o)
	check(t, run.SetPace(t.Context(), 20))
	until(t, run, func(p session.Progress) bool { return p.Now > 0 && said.count("began without a pace") > 0 })
	stopForResume(t, run)

	run = session.Start(t.Context(), session.Options{Models: o.Models, Data: o.Data, Pace: "20", Notify: said.add})
	untilStretched(t, run, said)
	check(t, run.Pause(t.Context()))
	check(t, run.SetPace(t.Context(), 0))
	check(t, run.Continue(t.Context()))
	until(t, run, func(session.Progress) bool { f := factorsIn(t, o.Out); return f[len(f)-1] == "1" })
	stopForResume(t, run)
	wantReplay(t, o.Out, complete(t, session.Options{Models: []sim.Model{quickPatrol()}, Data: o.Data, Pace: "none"}))
	if said.count("began without a pace") != 1 {
		t.Errorf("got %q, want one notice about the late pace", said.list)
	}
}

func TestTheGovernorIsNoParticipant(t *testing.T) {
	t.Parallel()
	o, said := overloaded(t, "20 s")
	o.Data, o.Participants = filepath.Join(t.TempDir(), "d"), []participant.Terms{{Name: "a"}}
	run := session.Start(t.Context(), o)
	c := join(t, run, "a")
	if _, err := session.Join(t.Context(), run, gate.GovernorName); err == nil {
		t.Error("a participant has joined in the governor's name")
	}
	c.Send(participant.Input{Entity: "1", Name: "reset"})
	c.Send(participant.Input{Entity: "1", Name: "stretch", Values: map[string]any{"factor": 5}})
	if step := advance(t, c, seconds(15)); len(step.Refused) != 1 || said.count(stretchNotice) != 1 {
		t.Errorf("got the refusals %v and the notices %q, want one of each", step.Refused, said.list)
	}
	until(t, run, func(p session.Progress) bool { return p.Reason == "waiting for participant a" })
	c.Send(participant.Input{Entity: "2", Name: "reset"})
	digestAfter(t, run, c)
	s, err := run.Wait(t.Context())
	check(t, err)
	wantReplay(t, o.Out, s)
	d, err := saved.Open(o.Data, false)
	check(t, err)
	defer d.Close()
	state, err := d.Gate(saved.Point{})
	check(t, err)
	if got := journal.Stretches(state.Closed(nil)); len(got) != len(factorsIn(t, o.Out)) {
		t.Errorf("got %v in the journal file, want the changes of inputs.csv", got)
	}
}

//simnode:norace the nodes are other processes, and one process has the same governor
func TestNodesStretchAndReplayExactly(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	o, said := overloaded(t, "2 min")
	o.Nodes, o.Workers, o.Pace = 2, 2, "60"
	wantReplay(t, o.Out, complete(t, o))
	if said.count(stretchNotice) != 1 {
		t.Errorf("got %q, want one notice of the stretch", said.list)
	}
}
