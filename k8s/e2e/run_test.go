//go:build linux

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// results returns the contents of a directory's files. Files that describe the execution rather
// than the simulation are returned empty, except for the digest in the summary.
func results(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, e := range entries {
		if e.IsDir() || e.Name() == ".lock" || e.Name() == ".written" {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		files[e.Name()] = string(data)
	}
	if digest := regexp.MustCompile(`"digest": "\w+"`).FindString(files["summary.json"]); digest != "" {
		for name := range files {
			if ext := filepath.Ext(name); ext == ".html" || ext == ".svg" || ext == ".yaml" {
				files[name] = ""
			}
		}
		files["summary.json"] = digest
	}
	return files
}

func (s *space) sameResults(dir string, want map[string]string) {
	s.Helper()
	got := results(s.T, dir)
	if a, b := slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)); !slices.Equal(a, b) || len(a) < 3 {
		s.Fatalf("the results are %q, not %q", a, b)
	}
	for name := range want {
		if got[name] != want[name] {
			s.Errorf("%s differs from that of one process: %.60q, not %.60q", name, got[name], want[name])
		}
	}
}

// local returns the results of a command on this machine.
func (s *space) local(args ...string) map[string]string {
	s.Helper()
	dir := s.TempDir()
	s.simnode(append(args, "--out", dir)...)
	return results(s.T, dir)
}

// lightDay returns the arguments of an air traffic run that is cheap enough for several clusters at
// once on two cores.
func lightDay(flags ...string) []string {
	return append([]string{"airspace-us", "--set", "params.traffic=0.2", "--set", "params.lookahead=2m"}, flags...)
}

// day is a run of air traffic. Its pace holds it back until the test lifts the pace.
type day struct {
	*space
	name string
	tls  *tls.Config
}

func (s *space) startDay(name string, ranks int) *day {
	s.Helper()
	s.apply(s.render(name, lightDay("--path", "day", "--ranks", fmt.Sprint(ranks), "--pace", "10", "--checkpoint-every", "3s")...))
	d := &day{space: s, name: name}
	d.trust()
	return d
}

// trust takes the certificates from the release's Secret.
func (d *day) trust() {
	d.Helper()
	var secret struct{ Data map[string][]byte }
	d.must("", json.Unmarshal([]byte(d.kubectl("get", "secret", d.name, "-o", "json")), &secret))
	pair, err := tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
	d.must("", err)
	d.tls = &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool(), ServerName: d.name + "-0"}
	d.tls.RootCAs.AppendCertsFromPEM(secret.Data["ca.crt"])
}

// ask calls f with the job and a client of the ranks until it returns true.
func (d *day) ask(what string, f func(ctx context.Context, c *api.Client, leader string, job api.JobStatus) bool) {
	d.Helper()
	d.until(what, func() bool {
		var addresses []string
		for _, p := range d.live(d.name) {
			addresses = append(addresses, p.Status.PodIP)
		}
		if len(addresses) == 0 {
			return false
		}
		c, err := api.NewClient(api.ClientOptions{Address: strings.Join(addresses, ","), TLS: d.tls})
		d.must("", err)
		defer c.Close()
		ctx, cancel := context.WithTimeout(d.Context(), 5*time.Second)
		defer cancel()
		cluster, jobs, err := c.Status(ctx, "")
		return err == nil && cluster.Old == "" && len(jobs) > 0 && f(ctx, c, cluster.Leader, jobs[len(jobs)-1])
	})
}

// running waits until the given number of ranks are running the job, and they have archived a
// checkpoint at or after from.
func (d *day) running(ranks int, from sim.Duration) (leader string, job api.JobStatus) {
	d.Helper()
	d.ask(fmt.Sprintf("%d ranks to pass %v", ranks, from), func(ctx context.Context, c *api.Client, l string, j api.JobStatus) bool {
		if leader, job = l, j; j.Phase != control.Running || j.Progress == nil || len(j.Members) != ranks {
			return false
		}
		// At a constant pace of 1200, the day could end while a test stalls for a minute.
		if pace := min(max(10, sim.Time(from+sim.Hour).Sub(j.Progress.Now).Seconds()/4), 1200); pace != j.Progress.Pace {
			_ = c.SetPace(ctx, j.ID, pace) // retried at the next poll
		}
		return j.Checkpoint != nil && j.Checkpoint.Parts == ranks && j.Archived > 0 && j.Archived+1 >= j.Checkpoint.Number && j.Checkpoint.At >= sim.Time(from)
	})
	d.pace(10)
	return leader, job
}

func (d *day) pace(pace float64) {
	d.Helper()
	d.ask("the pace", func(ctx context.Context, c *api.Client, _ string, j api.JobStatus) bool {
		return c.SetPace(ctx, j.ID, pace) == nil
	})
}

// replaced waits until the old pods are gone and new pods have replaced them.
func (d *day) replaced(all int, old ...pod) {
	d.Helper()
	d.until("new pods", func() bool {
		live := d.live(d.name)
		return len(live) == all && !slices.ContainsFunc(old, func(p pod) bool { return live[p.Spec.Hostname].Metadata.Name == p.Metadata.Name })
	})
}

func (d *day) finish() {
	d.Helper()
	d.pace(0)
	if how := d.ended(d.name); how != "Complete" {
		d.Fatalf("the Job ended with %s", how)
	}
	d.sameResults(filepath.Join(d.store, "day", "results"), d.local(append([]string{"run"}, lightDay()...)...))
}

// The best of up to three starts counts, since the machine may be busy with something else.
func TestDayOnFourRanks(t *testing.T) {
	s := newSpace(t)
	want, best := s.local("run", "airspace-us"), patience
	for i := 0; i < 3 && best > 10*time.Second; i++ {
		name := fmt.Sprint("day", i)
		manifests := s.render(name, "airspace-us", "--ranks", "4",
			"--value", "topologySpreadConstraints=[{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]")
		applied := time.Now()
		s.apply(manifests)
		if how := s.ended(name); how != "Complete" {
			t.Fatalf("the Job ended with %s", how)
		}
		s.sameResults(filepath.Join(s.store, name, "results"), want)
		nodes := map[string]int{}
		for _, p := range s.pods(name) {
			nodes[p.Spec.NodeName]++
		}
		log := s.kubectl("logs", "-l", "app.kubernetes.io/instance="+name, "--tail=-1")
		line := regexp.MustCompile(`time=(\S+) .*msg="job running"`).FindStringSubmatch(log)
		if len(nodes) != 2 || line == nil || strings.Count(log, `msg="run submitted"`) != 1 {
			t.Fatalf("pods by node: %v; logs:\n%s", nodes, log)
		}
		granted, err := time.Parse(time.RFC3339Nano, line[1])
		s.must("", err)
		if best = min(best, granted.Sub(applied)); best > 10*time.Second {
			t.Logf("applied at %v; logs:\n%s", applied.UTC(), log)
			s.dump()
		}
		t.Logf("from apply to the first grant: %v; to the Job's end: %v", granted.Sub(applied).Round(100*time.Millisecond), time.Since(applied).Round(time.Second))
	}
	if best > 10*time.Second {
		t.Errorf("the first grant came %v after apply", best)
	}
}

// This test is not parallel, because a drain affects the pods of all tests.
func TestDrainANode(t *testing.T) {
	s := newSpace(t)
	d := s.startDay("day", 4)
	leader, _ := d.running(4, 2*sim.Hour)
	pods := d.live("day")
	node := pods[leader].Spec.NodeName
	t.Cleanup(func() { s.kubectl("uncordon", node) })
	s.kubectl("drain", node, "--pod-selector", "app.kubernetes.io/instance=day", "--delete-emptydir-data")
	d.replaced(4, slices.DeleteFunc(slices.Collect(maps.Values(pods)), func(p pod) bool { return p.Spec.NodeName != node })...)
	if _, job := d.running(4, 2*sim.Hour); len(job.Stops) == 0 || job.From != "" {
		t.Errorf("the cluster should have lasted: the job is from %q; stops: %q", job.From, job.Stops)
	}
	d.finish()
}

// One rank is lost at a time, and each rejoins the job.
func TestLoseSingleRanks(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	d := s.startDay("day", 4)
	spared := map[string]bool{"day-0": true, "day-1": true, "day-2": true, "day-3": true}
	for i, fault := range []struct {
		name string
		do   func(pod)
	}{
		{"kill the coordinator", func(p pod) { s.signal(p, syscall.SIGKILL) }},
		{"evict", func(p pod) { s.evict(p) }},
		{"delete without grace", func(p pod) { s.kubectl("delete", "pod", p.Metadata.Name, "--grace-period=0", "--force") }},
	} {
		victim, _ := d.running(4, sim.Duration(2+i)*sim.Hour)
		if i > 0 { // Kubernetes is slower to replace an index for the second time
			victim = slices.Min(slices.Collect(maps.Keys(spared)))
		}
		delete(spared, victim)
		t.Log(fault.name, victim)
		p := d.podOf("day", victim)
		fault.do(p)
		d.replaced(4, p)
	}
	if _, job := d.running(4, 4*sim.Hour); job.Recoveries == 0 && job.From == "" || !strings.Contains(fmt.Sprint(job.Stops), "was asked to stop") {
		t.Errorf("%d rollbacks; stops: %q", job.Recoveries, job.Stops)
	}
	d.finish()
}

func TestLoseAllRanks(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	d := s.startDay("day", 4)
	s.kubectl("delete", "poddisruptionbudget", "day")
	for i, fault := range []func([]pod){
		func(pods []pod) { s.evict(pods...) },
		func([]pod) {
			s.kubectl("patch", "job", "day", "-p", `{"spec": {"suspend": true}}`)
			s.until("no pods", func() bool { return len(s.pods("day")) == 0 })
			s.kubectl("patch", "job", "day", "-p", `{"spec": {"suspend": false}}`)
		},
	} {
		_, before := d.running(4, sim.Duration(2+i)*sim.Hour)
		pods := slices.Collect(maps.Values(d.live("day")))
		fault(pods)
		d.replaced(4, pods...)
		d.resumed(before)
	}
	d.finish()
}

// resumed checks that new ranks have resumed from where the old ones were, and report why the old
// ones ended.
func (d *day) resumed(before api.JobStatus) {
	d.Helper()
	d.ask("the job", func(_ context.Context, _ *api.Client, _ string, job api.JobStatus) bool {
		if job.Checkpoint == nil || job.Checkpoint.At < before.Checkpoint.At {
			d.Fatalf("the job is at %+v, from %q; it had reached %+v", job.Checkpoint, job.From, before.Checkpoint)
		}
		return len(job.Stops) > len(before.Stops)
	})
}

func TestGoOnUnderANewName(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	d := s.startDay("four", 4)
	_, before := d.running(4, 2*sim.Hour)
	for _, ranks := range []int{2, 6} {
		s.simnode("k8s", "stop", d.name, "--delete")
		s.until("no pods", func() bool { return len(s.pods(d.name)) == 0 })
		d = s.startDay(fmt.Sprint("on", ranks), ranks)
		d.resumed(before)
		_, before = d.running(ranks, sim.Duration(before.Checkpoint.At)+sim.Hour)
	}
	d.finish()
}

func TestSweepWithAnIndexKilled(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.apply(s.render("rts", "grid-rts79", "--parts", "3", "--parallelism", "1", "--cpu", "200m"))
	ledger := filepath.Join(s.store, "rts", "results", "ledger")
	s.until("some runs", func() bool { return len(storedRuns(ledger)) >= 20 })
	s.sweepStatus("rts", "estimates", func(now *sweep.Status) bool { return now.Runs >= 20 && len(now.Estimates) > 0 })
	s.signal(s.podOf("rts", "rts-0"), syscall.SIGKILL)
	s.kubectl("patch", "job", "rts", "-p", `{"spec": {"parallelism": 3}}`)
	if how := s.ended("rts"); how != "Complete" || !slices.ContainsFunc(s.terminations("rts"), func(e termination) bool { return e.ExitCode == 137 }) {
		t.Fatalf("the Job ended with %s, its pods with %+v", how, s.terminations("rts"))
	}
	if runs := storedRuns(ledger); len(slices.Compact(slices.Clone(runs))) != len(runs) {
		t.Error("some runs were repeated")
	}
	if added, _ := filepath.Glob(filepath.Join(ledger, "*-[12]of*.rows")); len(added) == 0 {
		t.Error("the parts that the parallelism has added have done nothing")
	}
	out := t.TempDir()
	s.simnode("k8s", "results", "rts", "--out", out)
	s.sameResults(out, s.local("sweep", "grid-rts79", "--workers", "1"))
}

// storedRuns returns the point and the replication of each complete row of part 0, sorted.
func storedRuns(ledger string) (runs []string) {
	files, _ := filepath.Glob(filepath.Join(ledger, "*-0of*.rows"))
	row := regexp.MustCompile(`(?m)^\w{8} (\d+ \d+) .*"replication".*\n`)
	for _, file := range files {
		data, _ := os.ReadFile(file)
		for _, match := range row.FindAllStringSubmatch(string(data), -1) {
			runs = append(runs, match[1])
		}
	}
	slices.Sort(runs)
	return runs
}
