package client

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

func TestMain(m *testing.M) {
	session.Init()
	tier.CollectLess()
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// largeScenario returns the options of a run with a large table, and its packed scenario.
func largeScenario(t *testing.T) (session.Options, []byte) {
	type row struct {
		Text string `col:"text"`
	}
	type params struct{ Rows sim.Rows[row] }
	type state struct{ Ticks int }
	model := sim.Define(sim.Model{Name: "clock", Version: 1}, func(b *sim.Builder, _ *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Millisecond})
		clocks := sim.DefineKind[state](b, "clock", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(clocks, tick, func(c *sim.Context, s *state, _ sim.None) {
			s.Ticks++
			c.Again(sim.Millisecond)
		})
		tick.Init(b, sim.Add(clocks, sim.Vec{}, state{}), 0, sim.None{})
		return nil
	})
	dir := t.TempDir()
	writeFiles(t, dir, fileSet{
		"s.yaml":   "model: clock\nend: 1 h\nparams: {rows: rows.csv}\nrecord: {level: raw}\n",
		"rows.csv": "text\n" + strings.Repeat(strings.Repeat("x", 9000)+"\n", 500),
	})
	o := session.Options{Models: []sim.Model{model}, File: filepath.Join(dir, "s.yaml")}
	plan, err := session.Pack(t.Context(), o)
	must(t, err)
	return o, plan.Bundle
}

func TestALargeTableIsUploadedOnce(t *testing.T) {
	o, bundle := largeScenario(t)
	table := scenario.LargeTables(bundle)[0]
	u := &Upload{Name: "scenario-0123456789/s.simnode", Data: bundle, Tables: scenario.InPlace}
	s := newServer(t)
	must(t, s.Upload(t.Context(), s.release(), u))
	s.wrote("POST persistentvolumeclaims/town-store", "POST pods/town", "DELETE pods/town")

	must(t, os.WriteFile(table.Shown, bytes.Repeat([]byte("y"), int(table.Bytes)), 0o600))
	_, err := s.Apply(t.Context(), s.release(), u, true)
	must(t, err)
	o.File = filepath.Join(s.store, "town", u.Name)
	_, err = session.Load(t.Context(), o)
	must(t, err)
	_, err = ErasePlace(t.Context(), filepath.Join(s.store, "town"))
	must(t, err)
	_, err = tablestore.TidyShared(t.Context(), filepath.Join(s.store, ".shared"))
	must(t, err)
	wantFiles(t, filepath.Join(s.store, ".shared", "tables"))

	err = s.Upload(t.Context(), s.release(), u)
	if err == nil || !strings.Contains(err.Error(), "has changed") {
		t.Errorf("with a changed table: %v", err)
	}
	wantFiles(t, filepath.Join(s.store, ".shared", "tables"))
}

func TestFetchCheckpoint(t *testing.T) { checkFetchCheckpoint(t, false) }

func TestFetchCheckpointWithASharedTable(t *testing.T) {
	tier.Full(t)
	checkFetchCheckpoint(t, true)
}

func checkFetchCheckpoint(t *testing.T, shared bool) {
	s, j, _ := finished(t)
	dir := filepath.Join(t.TempDir(), "fetched")
	refused := func(at, want string) {
		t.Helper()
		_, err := s.FetchCheckpoint(t.Context(), j, at, dir)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("at %s: got %v, want %q", at, err, want)
		}
		wantFiles(t, filepath.Dir(dir))
	}
	refused("latest", "no checkpoint yet")

	ranks := filepath.Join(s.store, "town", checkpointsDir)
	writeFiles(t, ranks, fileSet{"ranks/clusters/a": ""})
	o, bundle := largeScenario(t)
	if shared {
		s.share("town", tablestore.SharedTables(scenario.LargeTables(bundle), scenario.InPlace)...)
	}
	o.Data = t.TempDir()
	o.Out = t.TempDir()
	o.Pace = "1"
	o.Checkpoints.Archive = filepath.Join(ranks, "town-a-job-1")
	run := session.Start(t.Context(), o)
	_, err := run.Save(t.Context())
	must(t, err)
	must(t, run.Stop(t.Context()))
	_, _ = run.Wait(t.Context()) // The error says that the run was stopped.
	want, err := saved.Choice{Number: saved.Latest}.StreamImage(t.Context(), o.Data, nil)
	must(t, err)

	if copies, _ := os.ReadDir(filepath.Join(o.Checkpoints.Archive, filesDir)); (len(copies) == 0) != shared {
		t.Errorf("the archive has %d tables of its own", len(copies))
	}

	// A later cluster has archived the run under another name, but no checkpoint.
	later := filepath.Join(ranks, "town-b-job-1")
	must(t, os.CopyFS(later, os.DirFS(o.Checkpoints.Archive)))
	must(t, os.RemoveAll(filepath.Join(later, checkpointsDir)))

	refused("30d", "no checkpoint at")
	if _, err := s.FetchCheckpoint(t.Context(), j, "30d", dir); !usage.Is(err) {
		t.Errorf("the pod's exit code is lost: %v", err)
	}
	var whole bytes.Buffer
	must(t, SendCheckpoint(t.Context(), ranks, "latest", &whole))
	s.locked(func() { s.sends = whole.Bytes()[:whole.Len()/2] })
	refused("latest", "unexpected EOF")
	s.locked(func() { s.sends = nil })

	_, err = s.FetchCheckpoint(t.Context(), j, "latest", dir)
	must(t, err)
	got, err := saved.Choice{Number: saved.Latest}.StreamImage(t.Context(), dir, nil)
	must(t, err)
	if got.Number != want.Number || got.At != want.At {
		t.Errorf("got checkpoint %d at %v, want %d at %v", got.Number, got.At, want.Number, want.At)
	}
	_, err = tablestore.Places{Stores: []string{dir}, OnlyStores: true}.Open(scenario.LargeTables(bundle)[0])
	must(t, err)
}
