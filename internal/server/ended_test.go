package server

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/oom"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// orchard is a model that records, and panics in one place until it is mended.
type orchard struct {
	t      *testing.T
	where  string
	mended atomic.Bool
}

func (o *orchard) pass(where string) {
	if where == o.where && !o.mended.Load() {
		panic("a bug")
	}
}

func (o *orchard) model() sim.Model {
	return sim.Define(sim.Model{Name: "orchard"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		trees := sim.DefineKind[int64](b, "tree", "")
		grow := sim.DefineEvent[sim.None](b, "grow", sim.Planned)
		fruit := sim.DefineCounter(b, "fruit", "1", "")
		rows := sim.DefineTable[probeRow](b, "rows", "")
		sim.Handle(trees, grow, func(c *sim.Context, n *int64, _ sim.None) {
			if *n++; *n == 25 {
				o.pass("handler")
			}
			fruit.Add(c, *n)
			rows.Write(c, probeRow{*n})
			c.Again(sim.Second)
		})
		for range 8 {
			grow.Init(b, sim.Add(trees, sim.Vec{}, 0), 0, sim.None{})
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			o.pass("results")
			return map[string]any{"fruit": fruit.Of(f).Sum}, nil
		})
		return nil
	})
}

func (o *orchard) configure(c *Config) { c.Models = append(c.Models, o.model()) }

// start submits a job that stands still until finish.
func (o *orchard) start(user *api.Client) string {
	path := file(o.t, "model: orchard\nend: 30 s\npace: 0.001\n")
	bundle, err := scenario.Pack(path, scenario.Options{Models: []sim.Model{o.model()}})
	must(o.t, err)
	spec := control.Spec{Checkpoints: control.Checkpoints{Every: time.Hour.Milliseconds()}}
	job, err := user.Submit(o.t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	must(o.t, err)
	inState(o.t, user, job, "running")
	return job
}

// finish takes a checkpoint of a job, and lets it run until it is in a state.
func (o *orchard) finish(user *api.Client, job, state string) *api.JobStatus {
	_, err := session.Attach(user, job).Save(patient(o.t))
	must(o.t, err)
	must(o.t, user.SetPace(o.t.Context(), job, 0))
	return inState(o.t, user, job, state)
}

func awaitRemoved(t *testing.T, n *Node, dir, job string) {
	t.Helper()
	eventually(t, "node "+n.Name()+" to remove "+dir+"/"+job, func() bool {
		_, err := os.Stat(filepath.Join(n.config.Dir, dir, job))
		return errors.Is(err, fs.ErrNotExist)
	})
}

func TestFailedJobContinuesOnceItIsMended(t *testing.T) {
	t.Parallel()
	for _, where := range []string{"handler", "results"} {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			o, archive := &orchard{t: t, where: where}, t.TempDir()
			nodes := testCluster(t, 2, func(c *Config) {
				o.configure(c)
				c.Archive = archive
			})
			user := client(t, nodes[1])
			job := o.start(user)
			wantParts(t, o.finish(user, job, "failed").Reason, "a bug", "simnode resume job-1 continues from checkpoint ")
			awaitArchivedResults(t, nodes[0], job)
			o.mended.Store(true)
			must(t, user.Move(t.Context(), job, control.Running))
			if p := waitForEnd(t, user, job); p.Phase != control.Done {
				t.Fatalf("the job is %s: %s", p.Phase, p.Reason)
			}
			if resumed := inState(t, user, job, "done"); resumed.Recoveries > 0 {
				t.Errorf("it could not use its own files: %s", resumed.LastLoss)
			}
			plain := o.start(user)
			o.finish(user, plain, "done")
			same(t, fetch(t, user, job), fetch(t, user, plain))
			eventually(t, "the new results in the archive", func() bool {
				record, _ := nodes[0].archivedRecord(t.Context(), job)
				return record != nil && record.Result.Summary != ""
			})
		})
	}
}

func TestEndedJobGoesAtTheStatedTime(t *testing.T) {
	t.Parallel()
	o := &orchard{t: t}
	n := testNode(t, "a", func(c *Config) {
		o.configure(c)
		c.keepEnded = time.Millisecond
	})
	user := client(t, n)
	job := o.start(user)
	must(t, user.SetPace(t.Context(), job, 0))
	awaitRemoved(t, n, "jobs", job)
	awaitRemoved(t, n, checkpointsDir, job)
	wantParts(t, fmt.Sprint(user.Move(t.Context(), job, control.Running)), "no job")
}

func TestFailedSweepContinuesWithItsFinishedRuns(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withTurnstile)
	user := client(t, n)
	path := file(t, "model: turnstile\nparams: {tickets: none, mean: 1}\nsweep: {replications: 200}\n")
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: path}, n.config.Models)
	must(t, err)
	job, err := session.SubmitSweep(t.Context(), user, "", s, session.Options{})
	must(t, err)
	wantParts(t, inState(t, user, job.ID, "failed").Reason, "too large", "continues with its finished runs")
	countRows := func() (finished, failed int) {
		for _, batch := range n.machine.state.Load().Job(job.ID).Rows {
			zip, err := gzip.NewReader(bytes.NewReader(batch))
			must(t, err)
			for rows := json.NewDecoder(zip); rows.More(); {
				var row sweep.Row
				must(t, rows.Decode(&row))
				if row.Error == "" {
					finished++
				} else {
					failed++
				}
			}
		}
		return finished, failed
	}
	finished, failed := countRows()
	must(t, job.Continue(t.Context()))
	waitForEnd(t, user, job.ID)
	if _, again := countRows(); finished == 0 || again <= failed {
		t.Errorf("%d runs had finished and %d had failed; now %d have failed", finished, failed, again)
	}
}

func TestMonitorReportsACrashWithItsNodesCertificate(t *testing.T) {
	t.Parallel()
	dir, o := t.TempDir(), &orchard{t: t}
	must(t, certs.Create(dir, []string{"a", "b"}, nil, []string{"127.0.0.1"}))
	ordersOf := func(name string) crash.Orders {
		return crash.Orders{
			Cluster: clusterName(t), Node: name, Protocol: Protocol, CA: filepath.Join(dir, certs.CAFile),
			Cert: filepath.Join(dir, certs.CertFile(name)), Key: filepath.Join(dir, certs.KeyFile(name)),
		}
	}
	own := ordersOf("a")
	files, err := certs.Load(own.CA, own.Cert, own.Key, nil)
	must(t, err)
	n := testNode(t, "a", func(c *Config) {
		o.configure(c)
		c.Certs = files
	})
	user, err := api.NewClient(api.ClientOptions{Address: n.API(), TLS: files.Config(), Call: patience})
	must(t, err)
	defer user.Close()
	job := o.start(user)
	report := &team.Crash{Job: job, Submitted: n.machine.state.Load().Job(job).Submitted, Cause: "stack overflow"}
	monitor := ordersOf("b")
	monitor.GossipKey = n.config.GossipKey
	must(t, monitor.Report(patient(t), report, []crash.Peer{{Name: "a", Address: n.Address()}}))
	wantParts(t, inState(t, user, job, "failed").Reason, "ended the process of a node: stack overflow")
}

func TestRestartedNodeReportsTheCrashOfItsPreviousProcess(t *testing.T) {
	t.Parallel()
	o := &orchard{t: t}
	a := testNode(t, "a", o.configure)
	user := client(t, a)
	job := o.start(user)
	_, err := session.Attach(user, job).Save(patient(t))
	must(t, err)
	dir := t.TempDir()
	trace := fmt.Sprintf("panic: a bug\n\ngoroutine 9 [running] {job: \"%s %d 0\"}:\nmain.grow()\n\t/m.go:7\n",
		job, a.machine.state.Load().Job(job).Submitted)
	must(t, os.WriteFile(oom.CrashFile(filepath.Join(dir, memoryFile)), []byte(trace), 0o600))
	testNode(t, "b", func(c *Config) {
		o.configure(c)
		c.Dir, c.Role = dir, control.Works
		c.Join = []string{a.Address()}
	})
	wantParts(t, inState(t, user, job, "failed").Reason, "panic (a bug) in main.grow (m.go:7), on node b", "simnode resume")
}

func TestDeleteReachesANodeThatWasDown(t *testing.T) {
	t.Parallel()
	o := &orchard{t: t, where: "handler"}
	head := testNode(t, "a", func(c *Config) {
		o.configure(c)
		c.Role = control.Coordinates
	})
	dir := t.TempDir()
	asWorker := func(c *Config) {
		o.configure(c)
		c.Dir, c.Role = dir, control.Works
		c.Join = []string{head.Address()}
	}
	worker := testNode(t, "b", asWorker)
	user := client(t, head)
	job := session.Attach(user, o.start(user))
	wantParts(t, fmt.Sprint(job.Delete(t.Context())), "simnode stop job-1")
	if date := o.finish(user, job.ID, "failed").KeptUntil; !date.IsZero() {
		t.Errorf("the job will be deleted unasked on %v", date)
	}
	must(t, worker.Close())
	must(t, job.Delete(t.Context()))
	wantParts(t, fmt.Sprint(job.Delete(t.Context())), "no job")
	for _, stored := range []string{checkpointsDir, "jobs"} {
		_, err := os.Stat(filepath.Join(dir, stored, job.ID))
		must(t, err)
	}
	worker = testNode(t, "b", asWorker)
	awaitRemoved(t, worker, checkpointsDir, job.ID)
	awaitRemoved(t, worker, "jobs", job.ID)
}
