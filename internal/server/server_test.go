package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// testNode starts a node on free loopback ports.
func testNode(t testing.TB, name string, change func(*Config)) *Node {
	t.Helper()
	c := Config{
		Name: name, Cluster: clusterName(t), Bind: "127.0.0.1:0", API: "127.0.0.1:0", Dir: filepath.Join(t.TempDir(), name), Role: control.Both,
		Workers: 1, Expected: 1, JobNodes: 1, Models: append(models.All(), probe()), Version: "test",
		Timing: patientTiming(),
	}
	if testing.Verbose() {
		c.Log, c.Level = slog.NewTextHandler(logWriter{t, name}, &slog.HandlerOptions{Level: slog.LevelInfo}), slog.LevelInfo
	}
	if change != nil {
		change(&c)
	}
	n, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	})
	return n
}

// patientTiming lets a node wait for a busy disk. A node that gives up ends the process, and with it
// all tests.
func patientTiming() cluster.Timing {
	timing := cluster.Loopback()
	timing.WriteLimit = 30 * time.Second
	return timing
}

// clusterName keeps tests apart. Nodes go on calling the address of a lost one, whose port a node of
// another test may have by then.
func clusterName(t testing.TB) string {
	return fmt.Sprintf("test-%08x", crc32.ChecksumIEEE([]byte(t.Name())))
}

type logWriter struct {
	t    testing.TB
	name string
}

func (w logWriter) Write(p []byte) (int, error) {
	fmt.Fprintf(os.Stderr, "%s: %s", w.name, p)
	return len(p), nil
}

// testCluster starts a cluster of n nodes, and waits until each knows all others.
func testCluster(t testing.TB, n int, change func(*Config)) []*Node {
	t.Helper()
	var nodes []*Node
	for i := range n {
		nodes = append(nodes, testNode(t, string(rune('a'+i)), func(c *Config) {
			c.Expected, c.JobNodes = n, n
			if i > 0 {
				c.Join = []string{nodes[0].Address()}
			}
			if change != nil {
				change(c)
			}
		}))
	}
	eventually(t, "the nodes to find one another", func() bool {
		return !slices.ContainsFunc(nodes, func(k *Node) bool { return len(k.cluster.Nodes()) < n })
	})
	return nodes
}

// client returns an API client for a node.
func client(t testing.TB, n *Node) *api.Client {
	t.Helper()
	c, err := api.NewClient(api.ClientOptions{Address: n.API(), Call: patience, Patience: patience})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// file writes a scenario to a temporary directory, and returns its path.
func file(t testing.TB, text string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "p.rle"), []byte("x = 3, y = 3\nb2o$2ob$bo!\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "s.yaml")
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// submit submits a scenario, and returns the job's ID. The job may have all nodes, pay as they may.
func submit(t testing.TB, c *api.Client, path string, spec control.Spec) string {
	t.Helper()
	s := api.Submission{Name: "s.yaml", Bundle: packed(t, path), Spec: spec, MaxNodes: control.MaxMembers}
	job, err := c.Submit(patient(t), s)
	if err != nil {
		t.Fatal(err)
	}
	return job
}

// packed returns the bundle of a scenario.
func packed(t testing.TB, path string) []byte {
	t.Helper()
	bundle, err := scenario.Pack(path, scenario.Options{Models: append(models.All(), probe())})
	if err != nil {
		t.Fatal(err)
	}
	return bundle.Data
}

// waitForEnd follows a job to its end.
func waitForEnd(t testing.TB, c *api.Client, job string) api.Progress {
	t.Helper()
	var last api.Progress
	if err := c.Watch(patient(t), job, func(p api.Progress) error { last = p; return nil }); err != nil {
		t.Fatalf("%s: %v, last %+v", job, err, last)
	}
	return last
}

// outcome is the summary and the files of a run.
type outcome struct {
	summary *summary.Summary
	files   map[string][]byte
}

// fetch fetches the outcome of a job.
func fetch(t testing.TB, c *api.Client, job string) outcome {
	t.Helper()
	r, err := c.Results(t.Context(), job)
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{files: map[string][]byte{}}
	if len(r.Summary) > 0 {
		if o.summary, err = summary.Parse(r.Summary); err != nil {
			t.Fatal(err)
		}
	}
	for _, f := range r.Files {
		var b bytes.Buffer
		if err := c.File(t.Context(), job, f.Name, &b); err != nil {
			t.Fatal(err)
		}
		if int64(b.Len()) != f.Size {
			t.Errorf("%s has %d bytes, not %d", f.Name, b.Len(), f.Size)
		}
		o.files[f.Name] = b.Bytes()
	}
	return o
}

// local runs a scenario in one process.
func local(t testing.TB, path string, spec control.Spec) (outcome, error) {
	t.Helper()
	bundle, err := scenario.Pack(path, scenario.Options{Models: append(models.All(), probe())})
	if err != nil {
		t.Fatal(err)
	}
	s, err := unpackHere("s.yaml", bundle.Data, append(models.All(), probe()), spec)
	if err != nil {
		t.Fatal(err)
	}
	dir, level := t.TempDir(), s.Level
	opened, err := s.Open(s.RecordOptions(dir, false), saved.Recording{})
	if err != nil {
		t.Fatal(err)
	}
	recorder := opened.Recorder
	options := node.Options{Regions: 3, Workers: 2, Sink: recorder, Trace: level == record.Raw, Bins: summary.PageBins}
	if s.Program.NeedsOneRegion() {
		options.Regions = 1
	}
	out, failure := node.Run(t.Context(), s.Program, options)
	if err := recorder.Finish(out.End); err != nil {
		t.Fatal(err)
	}
	o := outcome{files: map[string][]byte{}}
	if failure == nil {
		run := summary.Run{Scenario: s.Scenario, Name: "s.yaml", Path: dir, Level: level, Regions: 3, Workers: 2, Recorder: recorder, Outcome: out}
		if !arithmetic.IsBuiltIn(s.Scenario.Model) {
			_, run.Programs = version.Trace([]string{version.Build()}, nil)
		}
		if o.summary, failure = run.Write(); failure != nil {
			o.summary = nil
		}
	}
	names, err := completeFiles(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if o.files[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	return o, failure
}

// same compares two outcomes, except for values that depend on wall time or the partition.
func same(t testing.TB, got, want outcome) {
	t.Helper()
	if (got.summary == nil) != (want.summary == nil) {
		t.Fatalf("a summary: %v, not %v", got.summary != nil, want.summary != nil)
	}
	if g, w := got.summary, want.summary; g != nil {
		a, b := *g, *w
		for _, s := range []*summary.Summary{&a, &b} {
			s.Regions, s.Workers, s.Wall, s.EventsPerSec, s.PeakRSS, s.End, s.Planned = 0, 0, 0, 0, 0, 0, 0
			s.Limit = nil
		}
		x, errX := a.JSON()
		y, errY := b.JSON()
		if errX != nil || errY != nil || !bytes.Equal(x, y) {
			t.Errorf("summary\n%s, not\n%s", x, y)
		}
	}
	for name, data := range want.files {
		switch {
		case got.files[name] == nil:
			t.Errorf("%s is missing", name)
		case name == summary.File || name == summary.Page || strings.HasSuffix(name, ".svg"):
		case name == asrun.Scenario: // Many tests compare a slowed scenario with a fast one.
		case !bytes.Equal(got.files[name], data):
			t.Errorf("%s differs: %d bytes, not %d", name, len(got.files[name]), len(data))
		}
	}
	if len(got.files) != len(want.files) {
		t.Errorf("%d files, not %d", len(got.files), len(want.files))
	}
}

const (
	phold = "model: phold\nend: 20 s\nparams: {entities: 400, destinations: spatial}\nrecord: {level: raw}\n"
)

func TestRunEqualsOneProcess(t *testing.T) {
	t.Parallel()
	path := file(t, phold)
	want, err := local(t, path, control.Spec{})
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range cases(3, 1, 2, 4) {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, n, nil)
			c := client(t, nodes[n-1])
			job := submit(t, c, path, control.Spec{Regions: 5})
			if p := waitForEnd(t, c, job); p.Phase != control.Done {
				t.Fatalf("%+v", p)
			}
			other := client(t, nodes[0])
			waitForEnd(t, other, job)
			same(t, fetch(t, other, job), want)
		})
	}
}

// One cluster runs a series of jobs with different models, recording levels and failures.
func TestJobsEqualOneProcess(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	c := client(t, nodes[0])
	for name, s := range map[string]struct {
		text string
		spec control.Spec
		fail bool
	}{
		"life":          {text: "model: life\nparams: {pattern: p.rle, generations: 60}\nrecord: {level: statistical, formats: [parquet]}\n"},
		"probe":         {text: "model: probe\nrecord: {level: raw, formats: [csv, parquet]}\n", spec: control.Spec{Values: setting.Values{Seed: "7", End: "8 s"}, Set: []string{"params.lookahead=50 ms"}}},
		"off":           {text: "model: probe\n", spec: control.Spec{Values: setting.Values{Record: "off"}}},
		"no page":       {text: "model: probe\nrecord: {report: false}\n"},
		"one region":    {text: "model: probe\nparams: {lookahead: 0 s}\n"},
		"entity stops":  {text: "model: probe\nend: 10000 d\nparams: {mode: stop}\n"},
		"panic":         {text: "model: probe\nparams: {mode: panic}\nrecord: {level: raw}\n", fail: true},
		"breach":        {text: "model: probe\nparams: {mode: breach}\n", fail: true},
		"results fail":  {text: "model: probe\nparams: {mode: results-error}\n", fail: true},
		"results panic": {text: "model: probe\nparams: {mode: results-panic}\n", fail: true},
		"bad picture":   {text: "model: probe\nparams: {mode: picture-name}\n", fail: true},
	} {
		t.Run(name, func(t *testing.T) {
			path := file(t, s.text)
			want, failure := local(t, path, s.spec)
			if (failure != nil) != s.fail {
				t.Fatalf("in one process: %v", failure)
			}
			job := submit(t, c, path, s.spec)
			p := waitForEnd(t, c, job)
			if s.fail {
				if p.Phase != control.Failed || p.Reason != failure.Error() {
					t.Errorf("%+v, not failed: %v", p, failure)
				}
			} else if p.Phase != control.Done {
				t.Fatalf("%+v", p)
			}
			other := client(t, nodes[1])
			waitForEnd(t, other, job)
			same(t, fetch(t, other, job), want)
		})
	}
	// A call of runtime.Goexit, or a value that cannot be recorded, fails the job and not the node.
	for mode, want := range map[string]string{"results-goexit": "runtime.Goexit", "nan": "the value is NaN"} {
		job := submit(t, c, file(t, "model: probe\nparams: {mode: "+mode+"}\n"), control.Spec{})
		if p := waitForEnd(t, c, job); p.Phase != control.Failed || !strings.Contains(p.Reason, want) {
			t.Errorf("%s: %+v", mode, p)
		}
	}
}

// A submission that cannot run is refused at once, with the reason.
func TestSubmissionsThatCannotRun(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	c := client(t, n)
	for _, s := range []struct {
		text string
		spec control.Spec
		want string
	}{
		{"model: probe\n", control.Spec{Values: setting.Values{Seed: "x"}}, "expected a whole number"},
		{"model: probe\n", control.Spec{Set: []string{"params.pawse=1"}}, `did you mean "pause"`},
		{"model: probe\nparams: {lookahead: 0 s}\n", control.Spec{Regions: 2}, "lookahead 0"},
		{"model: probe\n", control.Spec{Set: []string{"params.mode=setup-panic"}}, "setup in panic"},
		{"model: probe\n", control.Spec{Set: []string{"params.mode=setup-goexit"}}, "runtime.Goexit"},
	} {
		bundle, err := scenario.Pack(file(t, s.text), scenario.Options{Models: append(models.All(), probe())})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Submit(t.Context(), api.Submission{Bundle: bundle.Data, Spec: s.spec})
		var told *api.Error
		if !errors.As(err, &told) || told.Kind != api.Invalid || !strings.Contains(told.Text, s.want) {
			t.Errorf("%+v: %v", s.spec, err)
		}
	}
	if _, jobs, err := c.Status(t.Context(), ""); err != nil || len(jobs) > 0 {
		t.Errorf("%d jobs (%v)", len(jobs), err)
	}
}

// reach waits until a job has reached a simulated time, and the log shows that it has started.
func reach(t testing.TB, c *api.Client, job string, at sim.Time) {
	t.Helper()
	there := errors.New("there")
	err := c.Watch(patient(t), job, func(p api.Progress) error {
		if p.Phase.Ended() {
			return fmt.Errorf("it has ended: %+v", p)
		}
		if p.Now >= at && p.Phase != control.Initialising {
			return there
		}
		return nil
	})
	if !errors.Is(err, there) {
		t.Fatalf("%s: %v", job, err)
	}
}

const slowly = "model: probe\nend: 20 s\nparams: {mode: slow, pause: 2000}\nrecord: {level: raw}\n"

// Leadership changes repeatedly among nodes that own regions.
func TestLeaderChangesKeepResults(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	nodes := testCluster(t, 3, nil)
	c := client(t, nodes[0])
	job := submit(t, c, path, control.Spec{Regions: 6, Values: setting.Values{Pace: realTime}})
	for i := range 4 {
		reach(t, c, job, sim.Time(sim.Duration(i+1)*sim.Second))
		for _, n := range nodes {
			if leader, _ := n.cluster.Leader(); leader == n.Name() {
				if err := n.StepDown(t.Context()); err != nil {
					t.Log(err)
				}
				break
			}
		}
	}
	finishes(t, c, job, want)
	took := uint64(0)
	for _, n := range nodes {
		took += n.loop.published.Load().coordCounts.Takeovers
	}
	if took == 0 {
		t.Error("no coordinator took the job over")
	}
}

func TestPauseResumeStop(t *testing.T) {
	t.Parallel()
	// The digest of a stopped job needs all regions at one time, however long that takes.
	nodes := testCluster(t, 2, func(c *Config) { c.Control.Horizon = patience })
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := pausedJob(t, c, path, control.Spec{})
	moveJob(t, c, job, control.Running)
	finishes(t, c, job, want)

	first := submit(t, c, file(t, strings.ReplaceAll(slowly, "20 s", "10000 d")), control.Spec{})
	second := submit(t, c, path, control.Spec{Nodes: 2})
	reach(t, c, first, sim.Time(sim.Second))
	moveJob(t, c, first, control.Paused) // this job has no pace
	moveJob(t, c, first, control.Running)
	if err := c.Move(t.Context(), second, control.Stopping); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, second); p.Phase != control.Done || p.Reason != "stopped before it started" {
		t.Errorf("%+v", p)
	}
	if err := c.Move(t.Context(), first, control.Stopping); err != nil {
		t.Fatal(err)
	}
	if p := waitForEnd(t, c, first); p.Phase != control.Done || !strings.HasPrefix(p.Reason, "stopped by a user at ") {
		t.Fatalf("%+v", p)
	}
	o := fetch(t, c, first)
	if !o.summary.Interrupted || o.summary.Events == 0 || o.summary.End < sim.Time(sim.Second) {
		t.Errorf("%+v", o.summary)
	}
	// An interrupted run gives the results of a run that ends at the time that it reached.
	shorter, err := local(t, file(t, strings.ReplaceAll(slowly, "20 s", fmt.Sprintf("%d ns", int64(o.summary.End)))), control.Spec{Set: []string{"params.pause=0"}})
	if err != nil || shorter.summary.Digest != o.summary.Digest || !bytes.Equal(shorter.files["events.csv"], o.files["events.csv"]) {
		t.Errorf("digest %s, not %s (%v)", o.summary.Digest, shorter.summary.Digest, err)
	}
	if err := c.Move(t.Context(), first, control.Paused); err == nil {
		t.Error("a job that has ended was paused")
	}
}

// When a member shuts down, the others continue the job. Without a checkpoint, they start it again.
func TestShutdownOfAMember(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	nodes := testCluster(t, 3, nil)
	c := client(t, nodes[0])
	path, want := undisturbed(t)
	job := submit(t, c, path, control.Spec{Values: setting.Values{Pace: realTime}})
	reach(t, c, job, sim.Time(sim.Second))
	if err := nodes[2].Shutdown(patient(t)); err != nil {
		t.Error(err)
	}
	finishes(t, c, job, want)
}

// A job that takes checkpoints survives the loss of any member, including the recorder and the
// coordinator. It resumes from the last checkpoint, and gives the digest and files of an
// undisturbed run.
//
//simnode:race
func TestRecoveryAfterAnyMemberIsLost(t *testing.T) {
	t.Parallel()
	path, want := undisturbed(t)
	for _, lost := range cases(0, 1, 2) {
		t.Run(fmt.Sprint(lost), func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, 3, func(c *Config) { c.Control.LostAfter = 300 * time.Millisecond })
			rest := slices.Delete(slices.Clone(nodes), lost, lost+1)
			c := client(t, rest[0])
			job := submit(t, c, path, slower(8000))
			committed(t, rest[0], job, 2)
			if err := nodes[lost].Close(); err != nil {
				t.Error(err)
			}
			runToEnd(t, c, job)
			j := rest[0].machine.state.Load().Job(job)
			if j.Recoveries != 1 || j.Restore == nil || j.Restore.Number < 2 {
				t.Errorf("%d recoveries, from %+v", j.Recoveries, j.Restore)
			}
			same(t, fetch(t, c, job), want)
		})
	}
}

// committed waits until a job has a committed checkpoint with at least the given number.
func committed(t *testing.T, n *Node, job string, number uint64) {
	t.Helper()
	eventually(t, fmt.Sprintf("checkpoint %d of %s", number, job), func() bool {
		j := n.machine.state.Load().Job(job)
		return j != nil && j.Newest() != nil && j.Newest().Number >= number
	})
}

// Once one node reports that a job has ended, every other node does too, and serves its results.
func TestResultsOfAnyNodeAtOnce(t *testing.T) {
	variant(t)
	t.Parallel()
	nodes := testCluster(t, 3, nil)
	path := file(t, "model: probe\nend: 1 s\n")
	for range 3 {
		for _, first := range nodes {
			job := submit(t, client(t, first), path, control.Spec{})
			if p := waitForEnd(t, client(t, first), job); p.Phase != control.Done {
				t.Fatalf("%+v", p)
			}
			for _, n := range nodes {
				_, jobs, err := client(t, n).Status(t.Context(), job)
				if err != nil || len(jobs) != 1 || jobs[0].Phase != control.Done {
					t.Errorf("%s ended by %s, by %s it is %+v: %v", job, first.Name(), n.Name(), jobs, err)
				}
				if _, err := client(t, n).Results(t.Context(), job); err != nil {
					t.Errorf("%s ended by %s, not by %s: %v", job, first.Name(), n.Name(), err)
				}
			}
		}
	}
}

// A restarted node still has its jobs and their results.
func TestRestartKeepsResults(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	keep := func(c *Config) { c.Dir = dir }
	n := testNode(t, "a", keep)
	c := client(t, n)
	job := submit(t, c, file(t, "model: probe\n"), control.Spec{})
	waitForEnd(t, c, job)
	want := fetch(t, c, job)
	if err := n.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	n = testNode(t, "a", keep)
	c = client(t, n)
	next := submit(t, c, file(t, "model: probe\n"), control.Spec{})
	if next != "job-2" {
		t.Errorf("the next job is %s", next)
	}
	waitForEnd(t, c, next)
	same(t, fetch(t, c, job), want)
	if _, err := Start(t.Context(), n.config); err == nil || !strings.Contains(err.Error(), "another node is using the data directory") {
		t.Errorf("a second node in one directory: %v", err)
	}
}

// A run directory is refused as a node's data directory.
func TestRunDirectoryIsRefused(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"settings", "scenario"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c, _, err := Settings{}.Config()
	if err != nil {
		t.Fatal(err)
	}
	c.Dir, c.Bind, c.API = dir, "127.0.0.1:0", "127.0.0.1:0"
	if n, err := Start(t.Context(), c); err == nil || !strings.Contains(err.Error(), "contains a run") {
		if n != nil {
			_ = n.Close()
		}
		t.Errorf("a node in the directory of a run: %v", err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("the directory has %v now, %v", entries, err)
	}
}

// Nodes and clients authenticate with certificates, and tokens have roles.
func TestTLSAndTokens(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := certs.Create(dir, []string{"a", "b", "client"}, nil, []string{"127.0.0.1"}); err != nil {
		t.Fatal(err)
	}
	tokens, err := api.ParseTokens([]byte("read 0123456789abcdef-read\noperate 0123456789abcdef-operate\n"))
	if err != nil {
		t.Fatal(err)
	}
	load := func(name string) *certs.Files {
		files, err := certs.Load(filepath.Join(dir, certs.CAFile), filepath.Join(dir, certs.CertFile(name)), filepath.Join(dir, certs.KeyFile(name)), nil)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	nodes := testCluster(t, 2, func(c *Config) { c.Certs, c.Tokens, c.GossipKey = load(c.Name), tokens, make([]byte, 32) })
	ask := func(token string, own bool) *api.Client {
		config := load("client").Config()
		if !own {
			config.GetClientCertificate = nil
		}
		c, err := api.NewClient(api.ClientOptions{Address: "https://" + nodes[1].API(), Token: token, TLS: config, Call: patience})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
	c := ask("", true)
	job := submit(t, c, file(t, "model: probe\n"), control.Spec{})
	if p := waitForEnd(t, c, job); p.Phase != control.Done {
		t.Errorf("%+v", p)
	}
	var told *api.Error
	if _, _, err := ask("", false).Status(t.Context(), ""); !errors.As(err, &told) || told.Kind != api.Unauthenticated {
		t.Errorf("nobody: %v", err)
	}
	reader := ask("0123456789abcdef-read", false)
	if _, jobs, err := reader.Status(t.Context(), ""); err != nil || len(jobs) != 1 {
		t.Errorf("%d jobs (%v)", len(jobs), err)
	}
	if err := reader.Move(t.Context(), job, control.Stopping); !errors.As(err, &told) || told.Kind != api.Forbidden {
		t.Errorf("a reader: %v", err)
	}
	if err := ask("0123456789abcdef-operate", false).Move(t.Context(), job, control.Stopping); !errors.As(err, &told) || told.Kind != api.Conflict {
		t.Errorf("an operator: %v", err)
	}
}

//simnode:race
func TestLogsOfAnyNode(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, nil)
	c := client(t, nodes[0])
	for _, name := range []string{"", "a", "b"} {
		found := false
		if err := c.Logs(t.Context(), api.LogQuery{Node: name, Lines: 1000}, func(l api.LogLine) error {
			found = found || l.Text == "node started"
			return nil
		}); err != nil || !found {
			t.Errorf("node %q: %v, %v", name, found, err)
		}
	}
	seen := errors.New("seen")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := c.Logs(ctx, api.LogQuery{Node: "b", Follow: true, Lines: 1}, func(l api.LogLine) error {
		if l.Text == "hello" {
			return seen
		}
		nodes[1].log.Info("hello", "from", "b")
		return nil
	})
	if !errors.Is(err, seen) {
		t.Error(err)
	}
}

// measured returns a node's metrics by name, each summed over its labels.
func measured(t *testing.T, n *Node) map[string]float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(&collector{n})
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	have := map[string]float64{}
	for _, f := range families {
		for _, m := range f.Metric {
			have[f.GetName()] += m.GetGauge().GetValue() + m.GetCounter().GetValue()
			for _, label := range m.Label {
				if name := label.GetName(); name == "job" || name == "instance" {
					t.Errorf("%s has the label %q, which Prometheus sets itself", f.GetName(), name)
				}
			}
		}
	}
	return have
}

//simnode:race
func TestMetrics(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	c := client(t, n)
	job := submit(t, c, file(t, strings.ReplaceAll(slowly, "20 s", "10000 d")), control.Spec{Regions: 2})
	reach(t, c, job, sim.Time(sim.Second))
	have := measured(t, n)
	for _, name := range []string{"simulated_seconds", "cap_seconds", "region_events_total", "region_entities", "leader", "epoch", "reports_received_total", "grants_sent_total"} {
		if have["simnode_"+name] <= 0 {
			t.Errorf("%s is %v", name, have["simnode_"+name])
		}
	}
	if got := have["simnode_region_entities"]; got != probes {
		t.Errorf("%v entities, not %d", got, probes)
	}
	if err := c.Move(t.Context(), job, control.Stopping); err != nil {
		t.Error(err)
	}
	waitForEnd(t, c, job)
}

// Pruning removes the results of forgotten jobs, and nothing else.
func TestPrune(t *testing.T) {
	s := store{dir: t.TempDir()}
	for _, name := range []string{"job-1", "job-2", "job-3", "job-07", "notes"} {
		if err := os.MkdirAll(filepath.Join(s.dir, "jobs", name, filesDir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	n := &Node{ctx: t.Context(), store: s, machine: newMachine(nil), exec: &executor{}}
	n.machine.state.Store(&control.State{NextJob: 2, Jobs: []*control.Job{{ID: "job-2"}}})
	if err := (&history{node: n}).catchUp(nil); err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(filepath.Join(s.dir, "jobs"))
	if err != nil {
		t.Fatal(err)
	}
	var left []string
	for _, e := range entries {
		left = append(left, e.Name())
	}
	if !slices.Equal(left, []string{"job-07", "job-2", "job-3", "notes"}) {
		t.Errorf("%q are left", left)
	}
}

// No name from the network can open a file that the job's result does not list.
func TestStoreOpensWhatIsListed(t *testing.T) {
	s := store{dir: t.TempDir()}
	dir, err := s.create("job-1")
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{filepath.Join(dir, "a.csv"): "a", filepath.Join(dir, "secret"): "s", filepath.Join(s.dir, "secret"): "s"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.finish("job-1", &result{Files: []api.File{{Name: "a.csv", Size: 1}, {Name: "../../../secret", Size: 1}}}); err != nil {
		t.Fatal(err)
	}
	if data, err := s.read("job-1", "a.csv", 0); err != nil || string(data) != "a" {
		t.Errorf("%q, %v", data, err)
	}
	for _, name := range []string{"secret", "../../../secret", "", ".", "a.csv/../secret"} {
		if f, err := s.open("job-1", name); err == nil {
			t.Errorf("%q was opened", name)
			_ = f.Close()
		}
	}
	for _, id := range []string{"..", "", "job-", "job-x", "job-1/..", "job-01", "job-18446744073709551616"} {
		if _, err := s.load(id); err == nil {
			t.Errorf("job %q was looked for", id)
		}
	}
}

// A command that no coordinator accepts times out, with the reason.
func TestCommandWithoutCoordinator(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", func(c *Config) { c.Expected, c.OrderFor = 3, 300*time.Millisecond })
	c := client(t, n)
	_, err := c.Submit(t.Context(), api.Submission{Bundle: packed(t, file(t, "model: probe\n"))})
	var e *api.Error
	if !errors.As(err, &e) || e.Kind != api.Unavailable || !strings.Contains(e.Text, "no coordinator accepted the request within 300ms") || !strings.Contains(e.Text, "no leader") {
		t.Error(err)
	}
	// The node still reports its state, and warns that it may be stale.
	k, _, err := c.Status(t.Context(), "")
	if err != nil || !strings.Contains(k.Old, "no leader") {
		t.Errorf("%+v: %v", k, err)
	}
}

// The error for a port in use names the ways to choose another.
func TestPortsInUse(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	for want, change := range map[string]func(*Config){
		"--bind (SIMNODE_BIND, or bind in": func(c *Config) { c.Bind = n.Address() },
		"--api (SIMNODE_API, or api in":    func(c *Config) { c.API = n.API() },
	} {
		c := n.config
		c.Dir, c.API, c.Bind = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
		change(&c)
		if _, err := Start(t.Context(), c); err == nil || !strings.Contains(err.Error(), "in use") || !strings.Contains(err.Error(), want) {
			t.Error(err)
		}
	}
}

// unpackHere sets up a scenario that was packed on this machine.
func unpackHere(name string, bundle []byte, models []sim.Model, spec control.Spec) (*plan.Plan, error) {
	return plan.Unpacker{Tables: scenario.InPlace}.Unpack(name, bundle, models, spec)
}
