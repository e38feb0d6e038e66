package saved

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
)

// stoppedRun returns a run directory with one checkpoint, which was written through a Service.
func stoppedRun(t *testing.T) (*Dir, *Service) {
	t.Helper()
	spec := control.Spec{Set: []string{"params.entities=5000"}, Values: setting.Values{Pace: "60"}}
	b, err := scenario.Pack("../../scenarios/phold.yaml", scenario.Options{Models: models.All(), Set: spec.Set})
	check(t, err)
	d, err := Create(t.TempDir(), false, func() error { return nil })
	check(t, err)
	t.Cleanup(func() { check(t, d.Close()) })
	check(t, d.Begin(NewSettings("phold", b.Scenario, b.Data, spec, DefaultPolicy()), b.Data))
	w, err := d.NewWriter(Run{Settings: d.Settings}, Point{}, func(string) {})
	check(t, err)
	service, err := w.Serve(Brief{RecordIn: t.TempDir()}, nil)
	check(t, err)
	t.Cleanup(service.Close)

	recorder, err := record.New(b.Scenario.Program, record.Options{Resumable: true})
	check(t, err)
	state, err := recorder.Save()
	check(t, err)
	engine, err := node.NewPart(t.Context(), b.Scenario.Program, node.PartOptions{Owner: []int{0, 0}, Checkpoints: true})
	check(t, err)
	capture, err := engine.Checkpoint(1, 0)
	check(t, err)
	remote, err := Join(service.Ticket(), "a")
	check(t, err)
	to, err := remote.Write(t.Context(), 1, 0, nil)
	check(t, err)
	part, err := WritePart(t.Context(), to, capture, state)
	check(t, err)
	check(t, remote.Commit(control.Checkpoint{Number: 1, Chain: Chain(part), Parts: []control.CheckpointPart{SumUp(part)}}))
	return d, service
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The test's migration moves the pace into the overrides. It must apply to both run directories and
// exports.
func TestMigration(t *testing.T) {
	next, calls := runFormat(), 0
	next.Migrations = append(next.Migrations, func(r *oldRun) (err error) {
		if calls++; calls == 1 {
			return errors.New("killed")
		}
		if r.dir != "" && !isFile(filepath.Join(r.dir, scenarioFile)) || r.dir == "" && r.export == nil {
			return errors.New("the files are out of reach")
		}
		r.settings["set"] = slices.Concat(bytes.TrimSuffix(r.settings["set"], []byte("]")), []byte(`,"pace=`), r.settings["pace"][1:], []byte("]"))
		delete(r.settings, "pace")
		return nil
	})
	old, _ := stoppedRun(t)
	file, imported := filepath.Join(t.TempDir(), "run.zip"), t.TempDir()
	check(t, errors.Join(old.Export(old.store.Latest(), file), old.Close()))
	if _, err := openAs(next, old.Path, false); err == nil {
		t.Fatal("a migration that failed was taken")
	}
	_, err := importAs(next, file, imported)
	check(t, err)
	for _, path := range []string{old.Path, old.Path, imported} {
		d, err := openAs(next, path, false)
		check(t, err)
		p, err := d.FindPoint(t.Context(), Resume{End: 1})
		check(t, errors.Join(err, d.Close()))
		if s := d.Settings; p.Manifest == nil || s.Pace != "" || !slices.Equal(s.Set, []string{"params.entities=5000", "pace=60"}) {
			t.Errorf("%+v at %+v", s, p)
		}
		if _, err := Open(path, true); !errors.As(err, new(*stored.FormatError)) {
			t.Errorf("this version opens the next format: %v", err)
		}
	}
	if calls != 3 {
		t.Errorf("%d migrations, not one each after the one that failed", calls)
	}
}
