package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

type deposit struct {
	Amount int64 `col:"amount"`
}

// tillModel adds up deposits, and fails on one of 13. Its result is the sum of the rows of a table,
// which is named by a parameter.
func tillModel() sim.Model {
	type params struct {
		Table string `default:"deposits"`
	}
	type till struct{ Sum int64 }
	return sim.Define(sim.Model{Name: "till", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(10 * sim.Second))
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		kind, rows := sim.DefineKind[till](b, "till", ""), sim.DefineTable[deposit](b, p.Table, "")
		sim.OnFork(kind, func(*sim.Context, *till) {})
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(kind, func(c *sim.Context, _ *till) { tick.Schedule(c, sim.Second/2, sim.None{}) })
		sim.Handle(kind, tick, func(c *sim.Context, _ *till, _ sim.None) { tick.Schedule(c, sim.Second/2, sim.None{}) })
		sim.Handle(kind, sim.DefineInput[deposit](b, "deposit", ""), func(c *sim.Context, s *till, d deposit) {
			if d.Amount == 13 {
				panic("unlucky")
			}
			s.Sum += d.Amount
			rows.Write(c, d)
		})
		b.SetName(sim.Add(kind, sim.Vec{}, till{}), "till")
		b.Results(func(f *sim.Final) (map[string]any, error) {
			var sum int64
			for _, row := range rows.Rows(f) {
				sum += row.Row.Amount
			}
			return map[string]any{"sum": sum}, nil
		})
		return nil
	})
}

func tills(t *testing.T) session.Options {
	file := filepath.Join(t.TempDir(), "till.yaml")
	if err := os.WriteFile(file, []byte("model: till\nrecord: {level: statistical, formats: [csv]}\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	return session.Options{Models: []sim.Model{tillModel()}, File: file, Out: t.TempDir(), Participants: []participant.Terms{{Name: "a"}}}
}

func seconds(n int) sim.Time { return sim.Time(n) * sim.Time(sim.Second) }

func pay(c *participant.Client, second, amount int) {
	c.Send(participant.Input{Time: new(seconds(second)), Entity: "till", Name: "deposit", Values: map[string]any{"amount": amount}})
}

func wantTable(t *testing.T, path, rows string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != "time,entity,input,participant,sequence,amount\n"+rows {
		t.Errorf("%s holds\n%s%v\nwant\n%s", path, got, err, rows)
	}
}

func TestTheOutputOfARunWithParticipantsRepeatsIt(t *testing.T) {
	for table, name := range map[string]string{"deposits": "inputs.csv", "inputs": "inputs.journal.csv"} {
		o := tills(t)
		own := filepath.Join(filepath.Dir(o.File), "inputs.csv")
		if err := os.WriteFile(own, []byte("time,entity,amount\n4 s,till,100\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		o.Set = []string{"params.table=" + table, "inputs=inputs.csv"}
		path, want := filepath.Join(o.Out, name), ""
		const rows = "2,till,deposit,a,2,2\n4,till,deposit,,,100\n4,till,deposit,a,1,1\n"
		for _, folder := range []string{"", written.Aside} { // the second run replaces the first
			run := session.Start(t.Context(), o)
			c := join(t, run, "a")
			pay(c, 4, 1)
			pay(c, 2, 2)
			advance(t, c, seconds(1))
			wantTable(t, filepath.Join(o.Out, folder, name), "4,till,deposit,,,100\n4,till,deposit,a,1,1\n2,till,deposit,a,2,2\n")
			want = digestAfter(t, run, c)
			wantTable(t, path, rows)
		}
		o.Set = append(o.Set, scenario.SetInputs(path))
		if _, err := session.Start(t.Context(), o).Wait(t.Context()); err == nil || !strings.Contains(err.Error(), "--out") {
			t.Errorf("a run with participants would replace its own table: %v", err)
		}
		o.Participants = nil
		asRun := session.Options{Models: o.Models, File: scenario.Locate(o.Out), Out: o.Out}
		for i, again := range []session.Options{asRun, asRun, o, o} {
			s, err := session.Start(t.Context(), again).Wait(t.Context())
			if err != nil || s.Digest != want || len(s.Warnings) > 0 || !slices.Contains(s.Outputs, path) {
				t.Fatalf("replay %d: %+v, %v; want digest %s", i, s, err, want)
			}
			wantTable(t, path, rows)
		}
		o.Set = o.Set[:1]
		if got := digestAfter(t, session.Start(t.Context(), o)); got == want {
			t.Error("the inputs have no effect")
		}
		if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the table of an earlier run is left: %v", err)
		}
	}
}

func TestARunThatFailsOnAnInputCanBeReplayed(t *testing.T) {
	o := tills(t)
	run := session.Start(t.Context(), o)
	c := join(t, run, "a")
	pay(c, 2, 13)
	if _, err := c.AdvanceTo(t.Context(), seconds(3), nil); err == nil {
		t.Fatal("the model has not failed")
	}
	_, want := run.Wait(t.Context())
	_, got := session.Start(t.Context(), session.Options{Models: o.Models, File: scenario.Locate(o.Out), Out: t.TempDir()}).Wait(t.Context())
	if !strings.Contains(fmt.Sprint(want), "unlucky") || !strings.Contains(fmt.Sprint(got), "unlucky") {
		t.Errorf("the run fails with %v, and its replay with %v", want, got)
	}
}

func TestTheTableOfInputsSparesAUsersFileAndTheLevelOff(t *testing.T) {
	o := tills(t)
	path := filepath.Join(o.Out, "inputs.csv")
	if err := os.WriteFile(path, []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	if _, err := session.Start(t.Context(), o).Wait(t.Context()); err == nil ||
		!strings.Contains(err.Error(), "is not known to be simnode's") {
		t.Errorf("a user's file: %v", err)
	}
	o.Record = "off"
	run := session.Start(t.Context(), o)
	c := join(t, run, "a")
	pay(c, 1, 1)
	digestAfter(t, run, c)
	entries, _ := os.ReadDir(o.Out)
	if data, _ := os.ReadFile(path); string(data) != "mine" || len(entries) != 1 {
		t.Errorf("the directory holds %v, and the file %q", entries, data)
	}
}

// stoppedTill returns a run that was stopped at 3 s, with deposits for 1 s, 3 s and 5 s.
func stoppedTill(t *testing.T) session.Options {
	o := tills(t)
	o.Data, o.Checkpoints.Archive = t.TempDir(), t.TempDir()
	run := session.Start(t.Context(), o)
	c := join(t, run, "a")
	pay(c, 1, 1)
	pay(c, 3, 20)
	pay(c, 5, 300)
	advance(t, c, seconds(3))
	_ = run.Stop(t.Context())
	if _, err := run.Wait(t.Context()); !errors.As(err, new(*session.StoppedError)) {
		t.Fatal(err)
	}
	return o
}

// imported returns a run directory that is made from an export of the newest checkpoint in data.
func imported(t *testing.T, data string) string {
	d, err := saved.Inspect(t.Context(), data, false, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	file, dir := filepath.Join(t.TempDir(), "export"), t.TempDir()
	m, err := d.Find("latest")
	if err == nil {
		err = d.Export(m, file)
	}
	if err == nil {
		_, err = saved.Import(file, dir)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestARunWithParticipantsGoesOnFromItsDirectoryArchiveAndExport(t *testing.T) {
	o := stoppedTill(t)
	copied := t.TempDir()
	if err := os.CopyFS(copied, os.DirFS(o.Checkpoints.Archive)); err != nil {
		t.Fatal(err)
	}
	for _, resume := range []session.Options{{Data: t.TempDir(), From: copied}, {Data: imported(t, o.Data)}, {Data: o.Data}} {
		resume.Models, resume.At = o.Models, saved.Latest
		run := session.Start(t.Context(), resume)
		c := join(t, run, "a")
		pay(c, 6, 4000)
		want := digestAfter(t, run, c)
		s, _ := run.Wait(t.Context())
		out := filepath.Dir(s.Outputs[0])
		wantTable(t, filepath.Join(out, "inputs.csv"), "1,till,deposit,a,1,1\n3,till,deposit,a,2,20\n5,till,deposit,a,3,300\n6,till,deposit,a,4,4000\n")
		replay := session.Options{Models: o.Models, File: scenario.Locate(out), Out: t.TempDir()}
		if got := digestAfter(t, session.Start(t.Context(), replay)); got != want || !strings.Contains(string(s.Results), "4321") {
			t.Errorf("digest %s and results %s, but digest %s in a replay", want, s.Results, got)
		}
	}
}

func TestAForkGetsTheInputsOfItsCheckpointOnce(t *testing.T) {
	o := stoppedTill(t)
	packed, err := packCheckpoint(t.Context(), o.Data, 0)
	if err != nil {
		t.Fatal(err)
	}
	from, err := replicate.Unpack(packed, scenario.InPlace)
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range [][]string{nil, {scenario.SetInputs(filepath.Join(o.Out, "inputs.csv"))}} {
		setup := func(uint64, bool) (*sim.Program, error) {
			s, err := scenario.Load(o.File, scenario.Options{Models: o.Models, Set: set})
			if err != nil {
				return nil, err
			}
			return s.Program, nil
		}
		r, err := replicate.Run(t.Context(), setup, replicate.Options{From: from})
		if err != nil || !strings.Contains(string(r.Results), "321") {
			t.Errorf("with %q: results %s, %v; want the sum 321", set, r.Results, err)
		}
	}
}

// packCheckpoint returns a copy of a checkpoint, as a sweep stores it. Number 0 is the newest.
func packCheckpoint(ctx context.Context, where string, number uint64) ([]byte, error) {
	image, err := saved.Choice{Number: number}.StreamImage(ctx, where, nil)
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp("", "checkpoint")
	if err != nil {
		return nil, err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if _, err := replicate.WriteImage(file, image, image.Restore().Regions); err != nil {
		return nil, err
	}
	return os.ReadFile(file.Name())
}
