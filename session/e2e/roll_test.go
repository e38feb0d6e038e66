package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// twin folds every report into a state, so that a lost, repeated or moved one changes the digest.
const twin = `model: platforms
end: 40 s
messages: {report: {mmsi: number, at: position, speed: speed, course: deg}}
templates:
  centre:
    accepts: [report]
    vars: {folded: 0}
    rules:
      - on: outside.report
        do: folded = (31 * folded + it.mmsi) % 1000003; count(reports); observe(speeds, it.speed)
platforms:
  - {template: centre, name: west, at: [0 m, 0 m]}
  - {template: centre, name: east, at: [90 km, 0 m]}
`

const (
	twinSteps, perStep = 40, 10
	// smallJournal holds the reports of about eight steps.
	smallJournal = 24 << 10
)

func startWithSmallJournal(t *testing.T, o session.Options) session.Run {
	o.Internal.JournalLimit = smallJournal
	return session.Start(t.Context(), o)
}

func twinIn(t testing.TB, dir string) session.Options {
	path := filepath.Join(dir, "twin.yaml")
	check(t, os.WriteFile(path, []byte(twin), 0o666))
	return session.Options{Models: models.All(), File: path, Regions: 2, Out: filepath.Join(dir, "out"), Data: filepath.Join(dir, "run"),
		Participants: []participant.Terms{{Name: "ais"}}}
}

func atSecond(n int) sim.Time { return sim.Time(n) * sim.Time(sim.Second) }

// report sends the reports of each second from where the participant is. Some are for later steps.
func report(t testing.TB, run session.Run, until int) *participant.Client {
	t.Helper()
	p, err := session.Join(t.Context(), run, "ais")
	check(t, err)
	for step := int((p.Now() + atSecond(1) - 1) / atSecond(1)); step < until; step++ {
		for i := range perStep {
			at := min(atSecond(step)+sim.Time(i*i)*sim.Time(40*sim.Millisecond), atSecond(twinSteps)-1)
			p.Send(participant.Input{Time: &at, Entity: []string{"west", "east"}[i%2], Name: "report",
				Values: map[string]any{"mmsi": step*perStep + i, "at.x": 0, "at.y": 0, "speed": i, "course": 0}})
		}
		if s, err := p.AdvanceTo(t.Context(), atSecond(step+1), nil); err != nil || len(s.Refused) > 0 {
			t.Fatalf("step %d: got %+v (%v), want all inputs accepted", step, s, err)
		}
	}
	return p
}

// finish reports until the end, and returns the digest and the results.
func finish(t testing.TB, run session.Run) string {
	t.Helper()
	_, err := report(t, run, twinSteps).Leave(t.Context())
	check(t, err)
	s, err := run.Wait(t.Context())
	check(t, err)
	return outcomeOf(s)
}

func outcomeOf(s *summary.Summary) string {
	return s.Digest + strings.Join(strings.Fields(string(s.Results)), "")
}

func unrolled(t *testing.T) string {
	o := twinIn(t, t.TempDir())
	o.Data, o.Record = "", "off"
	return finish(t, session.Start(t.Context(), o))
}

func stopAt(t *testing.T, run session.Run, step int) {
	t.Helper()
	report(t, run, step)
	check(t, run.Stop(t.Context()))
	if _, err := run.Wait(t.Context()); !errors.As(err, new(*session.StoppedError)) {
		t.Fatal(err)
	}
}

func gateIn(t *testing.T, data string) (*gate.State, []view.Checkpoint) {
	t.Helper()
	d, err := saved.Open(data, false)
	check(t, err)
	defer d.Close()
	state, err := d.Gate(saved.Point{})
	check(t, err)
	kept, err := d.Origins()
	check(t, err)
	return state, kept
}

func copyOf(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "copy")
	check(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

func refusedFor(t *testing.T, err error, reason string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), reason) {
		t.Errorf("got %v, want a refusal that says %q", err, reason)
	}
}

func TestRolledRunStaysSmallAndKeepsItsDigest(t *testing.T) {
	t.Parallel()
	want := unrolled(t)
	for nodes := range 4 {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			if nodes > 0 {
				tier.Slow(t)
			}
			t.Parallel()
			o := twinIn(t, t.TempDir())
			o.Nodes = nodes
			o.Regions = 4
			o.Checkpoints.Keep = 1
			o.Sync = "speculative"
			stopAt(t, startWithSmallJournal(t, o), 20)
			spool := filepath.Join(o.Out, "observations.rows.partial")
			before, err := os.Stat(spool)
			check(t, err)
			resume := session.Options{Models: o.Models, Data: o.Data, Nodes: nodes}
			stopAt(t, startWithSmallJournal(t, resume), 35)
			after, err := os.Stat(spool)
			check(t, err)
			state, _ := gateIn(t, o.Data)
			segments, _ := os.ReadDir(filepath.Join(o.Data, "segments"))
			// A roll-over that comes before the older checkpoint is removed keeps a segment until the next.
			if state.Size > smallJournal || state.Forgotten.Before < atSecond(20) || len(segments) > 1 || after.Size() != before.Size() {
				t.Errorf("got %d bytes from %v on, segments %v and a spool of %d bytes; "+
					"want at most %d bytes from 20s or later, at most one segment and a spool of %d bytes",
					state.Size, state.Forgotten.Before, segments, after.Size(), smallJournal, before.Size())
			}
			if got := finish(t, startWithSmallJournal(t, resume)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			again := session.Options{Models: o.Models, File: filepath.Join(o.Out, "as-run.yaml"), Out: t.TempDir()}
			_, err = session.Start(t.Context(), again).Wait(t.Context())
			refusedFor(t, err, "journal has rolled over")
		})
	}
}

// rolledAndArchived returns a directory with a run that has rolled over several times, and has kept
// all its checkpoints. It is stopped at 30 s, well after its last roll-over.
func rolledAndArchived(t *testing.T) (dir string) {
	dir = t.TempDir()
	o := twinIn(t, dir)
	o.Record = "off"
	o.Checkpoints = saved.Policy{Keep: 1, KeepEvery: 1, Archive: filepath.Join(dir, "archive")}
	stopAt(t, startWithSmallJournal(t, o), 3)
	stopAt(t, startWithSmallJournal(t, session.Options{Models: o.Models, Data: o.Data}), 27)
	stopAt(t, session.Start(t.Context(), session.Options{Models: o.Models, Data: o.Data}), 30)
	return dir
}

//simnode:race
func TestEveryKeptCheckpointOfARolledRunIsReplayed(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	want := unrolled(t)
	dir := rolledAndArchived(t)
	state, kept := gateIn(t, filepath.Join(dir, "run"))
	if len(kept) < 4 || kept[0].At > atSecond(3) || state.Forgotten.Before <= kept[1].At {
		t.Fatalf("got checkpoints %v and inputs from %v on; "+
			"want at least 4 checkpoints, the first by 3s and two before the inputs",
			kept, state.Forgotten.Before)
	}
	if !tier.IsSlow() {
		kept = kept[:1]
	}
	for _, c := range kept {
		for _, from := range []string{"run", "archive"} {
			copied := copyOf(t, dir)
			o := session.Options{Models: models.All(), At: c.Number, Data: filepath.Join(copied, "run"), Out: t.TempDir()}
			o.Checkpoints.Archive = filepath.Join(copied, "archive")
			if from == "archive" {
				if _, err := packCheckpoint(t.Context(), o.Checkpoints.Archive, c.Number); err != nil && c.Number > 1 {
					continue // the archive skips a checkpoint if a newer one is ready
				}
				o.From = o.Checkpoints.Archive
				o.Data = filepath.Join(copied, "restored")
			}
			run := startWithSmallJournal(t, o)
			if now := report(t, run, 0).Now(); now <= atSecond(29) {
				t.Errorf("checkpoint %d of the %s: the participant is at %v, so its inputs are not replayed", c.Number, from, now)
			}
			if got := finish(t, run); got != want {
				t.Errorf("checkpoint %d of the %s: got %s, want %s", c.Number, from, got, want)
			}
		}
	}

	// A run directory that lacks a segment is refused unchanged, and the view shows what it can.
	data := filepath.Join(dir, "run")
	segments, _ := filepath.Glob(filepath.Join(data, "segments", "*"))
	check(t, os.WriteFile(segments[0], []byte("rubbish"), 0o600))
	_, err := session.Start(t.Context(), session.Options{Models: models.All(), Data: data, At: 1}).Wait(t.Context())
	refusedFor(t, err, "is damaged: choose a later checkpoint")
	if _, still := gateIn(t, data); len(still) < 4 {
		t.Errorf("the refusal has left %v, want at least 4", still)
	}
	v, err := session.OpenView("127.0.0.1:0", nil)
	check(t, err)
	defer v.Close()
	check(t, v.Show(t.Context(), session.Stored{Dirs: []string{data}, Models: models.All()}))
	c, err := api.NewClient(api.ClientOptions{Address: v.Address})
	check(t, err)
	defer c.Close()
	for to, refused := range map[sim.Time]bool{state.Forgotten.Before: false, state.Forgotten.Before - 1: true} {
		s, err := c.Control(t.Context(), "job-1", view.Command{Action: "goto", To: to.String()})
		for err == nil && s.Phase == view.Moving {
			s, err = api.ViewAnswer[view.State](c.View(t.Context(), "job-1", view.Call{Name: "state"}))
		}
		if said := fmt.Sprintf("%+v, %v", s, err); strings.Contains(said, "rolled over") != refused {
			t.Errorf("going to %v: got %s, want refused %t", to, said, refused)
		}
	}
}

// Each case leaves the files as a crash at one point of a roll-over does.
func TestCrashAtAnyPointOfARollOverLosesNothing(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	want := unrolled(t)
	dir := rolledAndArchived(t)
	points := []string{"half a segment", "the segment", "half a journal", "the journal", "the segment is archived", "and renamed"}
	for point, name := range points {
		t.Run(name, func(t *testing.T) {
			if name != "the segment" && name != "the journal" {
				tier.Slow(t)
			}
			t.Parallel()
			dir := copyOf(t, dir)
			data := filepath.Join(dir, "run")
			archive := filepath.Join(dir, "archive")
			rollUpTo(t, data, archive, point)
			o := session.Options{Models: models.All(), Data: data, Out: t.TempDir(), Checkpoints: saved.Policy{Archive: archive}}
			stopAt(t, startWithSmallJournal(t, o), 33)
			o.At = 1
			if point%2 == 1 {
				o.From = archive
				o.Data = filepath.Join(dir, "restored")
			}
			if got := finish(t, startWithSmallJournal(t, o)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func rollUpTo(t *testing.T, data, archive string, point int) {
	d, err := saved.Open(data, true)
	check(t, err)
	defer d.Close()
	check(t, d.OpenStore(false))
	state, err := d.Gate(saved.Point{})
	check(t, err)
	w, err := d.NewWriter(saved.Run{Settings: d.Settings}, saved.Point{}, nil)
	check(t, err)
	roll := gate.Change{Forget: slices.Max(w.Times())}
	roll.Segment, err = w.KeepSegment(state, roll.Forget)
	check(t, err)
	segment := filepath.Join(data, "segments", roll.Segment)
	content, err := os.ReadFile(segment + ".new")
	check(t, err)
	switch point {
	case 0:
		check(t, errors.Join(os.Remove(segment+".new"), os.WriteFile(segment+".new.tmp", content[:len(content)/2], 0o600)))
	case 2:
		check(t, os.WriteFile(filepath.Join(data, "journal.tmp"), []byte("simnode run, journal 2\n0"), 0o600))
	}
	if point >= 3 {
		j, err := d.OpenJournal(state)
		check(t, err)
		state, err = state.Apply(roll)
		check(t, errors.Join(err, j.Commit(roll, state), j.Close()))
	}
	if point >= 4 {
		check(t, os.WriteFile(filepath.Join(archive, "segments", roll.Segment), content, 0o600))
	}
	if point >= 5 {
		check(t, os.Rename(segment+".new", segment))
	}
}

func TestFullJournalWithoutCheckpointsSaysWhatToAdd(t *testing.T) {
	t.Parallel()
	o := twinIn(t, t.TempDir())
	warned := make(chan string, 1)
	o.Data = ""
	o.Record = "off"
	o.Notify = func(message string) { warned <- message }
	run := startWithSmallJournal(t, o)
	report(t, run, 7)
	p := join(t, run, "ais")
	for range 100 {
		p.Send(participant.Input{Entity: "west", Name: "report", Values: map[string]any{"mmsi": 1, "at.x": 0, "at.y": 0, "speed": 1, "course": 0}})
	}
	refused := advance(t, p, atSecond(8)).Refused
	if warning := <-warned; len(refused) == 0 || !strings.Contains(refused[0].Reason, "--data") || !strings.Contains(warning, "--data") {
		t.Errorf("got refusals %v and warning %q, want both to suggest --data", refused, warning)
	}
}

// The test runs itself as the process that is killed, on another number of nodes each time.
func TestRolledRunOutlastsKills(t *testing.T) {
	tier.Slow(t)
	if dir := os.Getenv("SIMNODE_TEST_TWIN"); dir != "" {
		o := twinIn(t, dir)
		o.Nodes, _ = strconv.Atoi(os.Getenv("SIMNODE_TEST_NODES"))
		o.Resume = true
		o.Regions = 4
		o.Checkpoints.Archive = filepath.Join(dir, "archive")
		run := startWithSmallJournal(t, o)
		for step := int(report(t, run, 0).Now()/atSecond(1)) + 1; step < twinSteps; step++ {
			report(t, run, step)
			fmt.Println("step")
		}
		select {} // until it is killed
	}
	t.Parallel()
	want := unrolled(t)
	dir := t.TempDir()
	for kill := range 12 {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "SIMNODE_TEST_TWIN="+dir, fmt.Sprint("SIMNODE_TEST_NODES=", kill%4))
		out, err := cmd.StdoutPipe()
		check(t, errors.Join(err, cmd.Start()))
		lines := bufio.NewScanner(out)
		for range 2 {
			if !lines.Scan() || lines.Text() != "step" {
				t.Fatalf("kill %d: the process printed %q, want \"step\"", kill, lines.Text())
			}
		}
		time.Sleep(rand.N(200 * time.Millisecond)) // any moment will do
		cancel()
		_ = cmd.Wait() // it reports the signal
		if state, _ := gateIn(t, filepath.Join(dir, "run")); state.Fence() >= atSecond(twinSteps-3) {
			break
		}
	}
	o := twinIn(t, dir)
	o.Resume = true
	if got := finish(t, startWithSmallJournal(t, o)); got != want {
		t.Errorf("got outcome %v, want %v", got, want)
	}
}
