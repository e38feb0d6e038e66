//go:build linux

package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// brake is a file in the pods. While it exists, the runs of toil are slow.
const brake = "/control/brake"

// toil is a model whose runs take unequal times on any machine, and need no processor for that.
func toil() sim.Model {
	type params struct {
		Effort float64 `param:"effort" default:"1" min:"0" doc:"tenths of a second that a run takes"`
	}
	type worker struct{ Yield float64 }
	return sim.Define(sim.Model{Name: "toil", Summary: "waits", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1},
		func(b *sim.Builder, p *params) error {
			b.SetEnd(sim.Time(sim.Second))
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			workers := sim.DefineKind[worker](b, "worker", "toils")
			sim.OnStart(workers, func(c *sim.Context, w *worker) {
				w.Yield = p.Effort * c.Rand().Float64()
				if _, err := os.Stat(brake); err == nil {
					time.Sleep(time.Duration(p.Effort) * 100 * time.Millisecond)
				}
			})
			sim.Add(workers, sim.Vec{}, worker{})
			b.Results(func(f *sim.Final) (results map[string]any, _ error) {
				sim.Each(f, workers, func(_ sim.EntityID, w *worker) { results = map[string]any{"yield": w.Yield} })
				return results, nil
			})
			return nil
		})
}

// objectStore starts MinIO at the address of the first node, and returns the flags of k8s run that
// name its bucket.
func (s *space) objectStore() []string {
	s.Helper()
	listener, err := net.Listen("tcp", s.get("node/node1", `{.status.addresses[?(@.type=="InternalIP")].address}`)+":0")
	s.must("", err)
	address := listener.Addr().String()
	s.must("", listener.Close())
	data := s.TempDir()
	s.must("", os.Mkdir(filepath.Join(data, "runs"), 0o700))
	minio := exec.Command("minio", "server", "--quiet", "--address", address, "--certs-dir", s.TempDir(), data)
	minio.Env = []string{
		"MINIO_ROOT_USER=dummy", "MINIO_ROOT_PASSWORD=dummy-secret", "HOME=" + s.TempDir(),
		"MINIO_BROWSER=off", "MINIO_UPDATE=off", "MINIO_CI_CD=on",
	}
	s.must("", minio.Start())
	s.Cleanup(func() { _, _ = minio.Process.Kill(), minio.Wait() })
	s.until("the object store", func() bool {
		answer, err := http.Get("http://" + address + "/minio/health/cluster")
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	s.kubectl("create", "secret", "generic", "s3", "--from-literal=AWS_ACCESS_KEY_ID=dummy",
		"--from-literal=AWS_SECRET_ACCESS_KEY=dummy-secret", "--from-literal=AWS_EC2_METADATA_DISABLED=true")
	return []string{"--store", "s3://runs/sim?region=us-east-1&endpoint=http://" + address, "--store-secret", "s3"}
}

// sweepStatus waits until k8s status shows a sweep that meets a condition.
func (s *space) sweepStatus(name, what string, met func(*sweep.Status) bool) *sweep.Status {
	s.Helper()
	var job struct{ Sweep *sweep.Status }
	s.until("a status with "+what, func() bool {
		job.Sweep = nil
		out, err := s.try("", "simnode", "k8s", "status", name, "-o", "json")
		if err == nil && json.Unmarshal([]byte(out), &job) == nil && job.Sweep != nil && met(job.Sweep) {
			return true
		}
		time.Sleep(2 * time.Second)
		return false
	})
	s.Logf("%s: %s", what, job.Sweep.Line())
	return job.Sweep
}

// partialRuns fetches the results of a sweep that is not done, and returns the number of their runs.
func (s *space) partialRuns(name, out string) int {
	s.Helper()
	s.call("results", name, "--out", out).ends(1, "has the partial results", "no final results yet")
	text, err := os.ReadFile(filepath.Join(out, "summary.json"))
	s.must("", err)
	var got sweep.Summary
	if s.must("", json.Unmarshal(text, &got)); !got.Partial {
		s.Errorf("the results are not marked as partial: %s", text)
	}
	return got.Runs
}

func TestSweepInAnObjectStoreGainsTwoPartsAndLosesOne(t *testing.T) {
	t.Parallel()
	const runs = 3 * 300
	s := newSpace(t)
	s.must("", os.WriteFile(filepath.Join(s.store, filepath.Base(brake)), nil, 0o666))
	study := []string{s.file("toil.yaml", "model: toil\n"), "--vary", "params.effort=1,5,30", "--replications", "300"}
	// Kubernetes does not replace the lost part.
	values := s.file("values.yaml", fmt.Sprintf(`job: {backoffLimitPerIndex: 0}
extraVolumes: [{name: control, persistentVolumeClaim: {claimName: store}}]
extraVolumeMounts: [{name: control, mountPath: %s}]`, filepath.Dir(brake)))
	run := slices.Concat([]string{"run"}, study, s.objectStore(),
		[]string{"--values", values, "--workers", "1", "--memory", "512Mi", "--lost-after", "10s"})
	out := t.TempDir()
	first := s.call(append(slices.Clip(run), "--parts", "2", "--out", out)...)
	isAtWork := func(parts int) func(*sweep.Status) bool {
		return func(now *sweep.Status) bool {
			isIdle := func(p sweep.PartAtWork) bool { return p.Runs == 0 }
			return len(now.Parts) == parts && !slices.ContainsFunc(now.Parts, isIdle)
		}
	}
	two := s.sweepStatus("toil", "two parts", isAtWork(2))
	pods := s.live("toil")

	second := s.call(append(slices.Clip(run), "--parts", "4", "--out", t.TempDir())...)
	second.says("grows from 2 to 4 parts")
	four := s.sweepStatus("toil", "four parts", isAtWork(4))
	for host, p := range pods {
		if now := s.podOf("toil", host); now.Metadata.Name != p.Metadata.Name {
			t.Errorf("pod %s was replaced by %s", p.Metadata.Name, now.Metadata.Name)
		}
	}
	if four.Runs <= two.Runs || four.Left == nil || four.Runs+*four.Left != runs || four.TimeLeft == nil {
		t.Errorf("after %d runs of %d, the status is %+v", two.Runs, runs, four)
	}

	s.signal(pods["toil-0"], syscall.SIGKILL)
	three := s.sweepStatus("toil", "three parts", isAtWork(3))
	text := s.simnode("k8s", "status", "toil")
	if t.Log(text); len(three.Estimates) == 0 || !strings.Contains(text, "so far") || !strings.Contains(text, "yield") {
		t.Errorf("the status lacks the estimates so far: %+v", three)
	}
	if n := s.partialRuns("toil", t.TempDir()); n < three.Runs || n >= runs {
		t.Errorf("the partial results have %d runs, after a status with %d of %d", n, three.Runs, runs)
	}
	first.says("3 parts")

	s.must("", os.Remove(filepath.Join(s.store, filepath.Base(brake))))
	first.ends(0, "part 0 failed too often")
	second.ends(0)
	s.sameResults(out, s.local(append([]string{"sweep"}, study...)...))
}

// This test is not parallel, because it needs the processors to compile.
//
//simnode:norace it needs a real Kubernetes, whose pods run another build
func TestSweepOfABuiltProgramIsSeenWhileItRunsAndAfterAStop(t *testing.T) {
	s := newShop(t)
	run := s.k8sRun("--parts 1 --replications 100000 --cpu 200m")
	running := s.sweepStatus("day", "runs", func(now *sweep.Status) bool { return now.Runs > 0 })
	if running.State != sweep.Running || len(running.Estimates) == 0 {
		t.Errorf("the status is %+v", running)
	}
	s.simnode("k8s", "stop", "day")
	<-run.ended

	stored := func() (files []string) {
		s.must("", filepath.Walk(s.store, func(name string, info os.FileInfo, err error) error {
			if err == nil && !info.IsDir() {
				files = append(files, fmt.Sprint(name, info.Size(), info.ModTime()))
			}
			return err
		}))
		return files
	}
	before := stored()
	stopped := s.sweepStatus("day", "no parts", func(now *sweep.Status) bool { return len(now.Parts) == 0 })
	if n := s.partialRuns("day", t.TempDir()); stopped.State != sweep.Stopped || n != stopped.Runs || n < running.Runs {
		t.Errorf("the partial results have %d runs, and the status is %+v", n, stopped)
	}
	if after := stored(); !slices.Equal(after, before) {
		t.Errorf("the store had\n%q\nand has\n%q", before, after)
	}
}
