package api

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/sim"
)

// savedJobs returns jobs with checkpoints, in all relevant phases.
func savedJobs() []*control.Job {
	spec := control.Spec{Checkpoints: control.Checkpoints{Every: 1000}}
	part := func(archived bool) control.CheckpointPart {
		return control.CheckpointPart{Member: "a", Bytes: 10, Entities: 3, Events: 4, Archived: archived}
	}
	return []*control.Job{
		{ID: "job-1", Phase: control.Running, Epoch: 4, Spec: spec, Recoveries: 2, LastLoss: "node b is lost", Asked: true, Checkpoints: []control.Checkpoint{
			{Number: 7, At: 5, Parts: []control.CheckpointPart{part(true), part(true)}},
			{Number: 8, At: 6, Committed: 9000, Parts: []control.CheckpointPart{part(true), part(false)}},
		}},
		{ID: "job-2", Phase: control.Suspended, Epoch: 5, Spec: spec},
		{ID: "job-3", Phase: control.Running, Epoch: 6},
		{ID: "job-4", Phase: control.Done, Epoch: 6, Spec: spec},
		{ID: "job-5", Phase: control.Initialising, Spec: spec, From: &control.Origin{Run: "north-1-job-2", Checkpoint: control.Checkpoint{Number: 20}},
			Checkpoints: []control.Checkpoint{{Number: 20, At: 50, Parts: []control.CheckpointPart{part(true)}}}},
		{ID: "job-6", Phase: control.Paused, Epoch: 7, Spec: spec},
	}
}

func TestStatusReportsCheckpoints(t *testing.T) {
	f := newFake()
	f.jobs = savedJobs()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	_, jobs, err := c.Status(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	want := &CheckpointStatus{Number: 8, At: 6, Committed: time.UnixMilli(9000), Bytes: 20, Entities: 6, Events: 8, Parts: 2}
	if j := jobs[0]; !reflect.DeepEqual(j.Checkpoint, want) || j.Recoveries != 2 || j.LastLoss != "node b is lost" || !j.SaveAsked || j.Archived != 7 || j.ArchiveTrouble != "full: job-1" || j.From != "" {
		t.Errorf("%+v, %+v", j, j.Checkpoint)
	}
	if j := jobs[1]; j.Phase != control.Suspended || j.Checkpoint != nil || j.Archived != 0 || j.ArchiveTrouble != "" {
		t.Errorf("%+v", j)
	}
	// The checkpoint that a job resumed from does not count as archived by that job.
	if j := jobs[4]; j.From != "north-1-job-2@20" || j.Archived != 0 || !j.Checkpoint.Archived || j.Checkpoint.At != sim.Time(50) {
		t.Errorf("%+v, %+v", j, j.Checkpoint)
	}
}

func TestSaveAndSuspend(t *testing.T) {
	f := newFake()
	f.jobs = savedJobs()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	suspend := func(job string) error { return c.Move(t.Context(), job, control.Suspending) }
	save := func(job string) error { _, err := c.Save(t.Context(), job); return err }
	for _, x := range []struct {
		name string
		err  error
		kind Kind
		want string
	}{
		{"save a running one", save("job-1"), 0, ""},
		{"save a suspended one", save("job-2"), Conflict, "job-2 is suspended: only an active job can be saved"},
		{"save one without checkpoints", save("job-3"), Conflict, "job-3 takes no checkpoints"},
		{"save one that has ended", save("job-4"), Conflict, "job-4 is done"},
		{"save one that has not begun", save("job-5"), Conflict, "job-5 is initialising"},
		{"save none", save(""), Invalid, "no job specified"},
		{"save another", save("job-9"), NotFound, "no job \""},
		{"suspend a running one", suspend("job-1"), 0, ""},
		{"suspend a suspended one", suspend("job-2"), 0, ""},
		{"suspend one without checkpoints", suspend("job-3"), Conflict, "job-3 takes no checkpoints"},
		{"suspend one that has ended", suspend("job-4"), Conflict, "job-4 has ended (done) and cannot be suspended"},
		{"suspend one that has not begun", suspend("job-5"), Conflict, "job-5 is queued and cannot be suspended; only a running or paused job can"},
		{"suspend a paused one", suspend("job-6"), 0, ""},
		{"resume a suspended one", c.Move(t.Context(), "job-2", control.Running), 0, ""},
		{"pause a suspended one", c.Move(t.Context(), "job-2", control.Paused), Conflict, "job-2 is suspended and cannot be paused"},
	} {
		var e *Error
		if x.kind == 0 && x.err != nil || x.kind != 0 && (!errors.As(x.err, &e) || e.Kind != x.kind || !strings.HasPrefix(e.Text, x.want)) {
			t.Errorf("%s: %v", x.name, x.err)
		}
	}
	if after, err := c.Save(t.Context(), "job-1"); err != nil || after != 8 {
		t.Errorf("after %d, %v", after, err)
	}
	want := []string{"job-1 save", "job-1 suspending", "job-6 suspending", "job-2 running", "job-1 save"}
	if !reflect.DeepEqual(f.moves, want) {
		t.Errorf("the node got %q", f.moves)
	}
	f.err = Errorf(Unavailable, "no coordinator")
	if err := save("job-1"); err == nil || !strings.Contains(err.Error(), "no coordinator") {
		t.Error(err)
	}
}

func TestArchivesAndFrom(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	where, runs, err := c.Archives(t.Context())
	if wantWhere, want, _ := f.Archives(t.Context()); err != nil || where != wantWhere || !reflect.DeepEqual(runs, want) {
		t.Errorf("%s, %+v, %v", where, runs, err)
	}
	spec := control.Spec{Regions: 2, Nodes: 3, Workers: 4, Checkpoints: control.Checkpoints{Every: 5}}
	if _, err := c.Submit(t.Context(), Submission{Name: "n", Spec: spec, From: "north-1-job-2@7"}); err != nil {
		t.Fatal(err)
	}
	if len(f.got) != 1 || f.got[0].From != "north-1-job-2@7" || len(f.got[0].Bundle) > 0 || !reflect.DeepEqual(f.got[0].Spec, spec) {
		t.Errorf("%+v", f.got)
	}
	for want, s := range map[string]Submission{
		"not both":                                {From: "x", Bundle: packed(t)},
		"seed, record and set cannot be":          {From: "x", Spec: control.Spec{Values: setting.Values{Seed: "1"}}},
		"is not a valid name for an archived run": {From: "../x"},
		"expected a checkpoint number after @":    {From: "x@0"},
	} {
		if _, err := c.Submit(t.Context(), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
	if len(f.got) != 1 {
		t.Errorf("%d submissions came through", len(f.got))
	}
}

func TestParseFrom(t *testing.T) {
	for text, want := range map[string]uint64{"a": 0, "north-1.x_Y-job-3": 0, "a@1": 1, "a@4611686018427387903": 1<<62 - 1} {
		name, number, err := ParseFrom(text)
		if before, _, _ := strings.Cut(text, "@"); err != nil || name != before || number != want {
			t.Errorf("%s: %s, %d, %v", text, name, number, err)
		}
	}
	for _, text := range []string{"", "@", "@3", ".", "..", ".x", "a/b", `a\b`, "a b", "a@", "a@0", "a@-1", "a@1@2", "a@x", "a@4611686018427387904", "ä", strings.Repeat("a", 201), "a\x00"} {
		if name, number, err := ParseFrom(text); err == nil {
			t.Errorf("%q: %s, %d", text, name, number)
		}
	}
}
