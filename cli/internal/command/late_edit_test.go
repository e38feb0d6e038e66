package command

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/sim"
)

// The takings of the model ferry before and after its edit.
const (
	takingsBefore = "200000"
	takingsAfter  = "250000"
)

// ferry returns a model whose edit acts only in its last quarter, and only with params.season. So
// neither a sample nor the repetition of a sweep's first point finds the edit.
func ferry() sim.Model {
	type params struct {
		Season bool `default:"true"`
	}
	return sim.Define(sim.Model{Name: "ferry", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(2000 * sim.Hour))
		b.SetLimits(sim.Limits{Lookahead: 100 * sim.Hour})
		isEdited := os.Getenv(editedProbe) != ""
		ferries := sim.DefineKind[int64](b, "ferry", "")
		sail := sim.DefineEvent[sim.None](b, "sail", sim.Planned)
		sim.Handle(ferries, sail, func(c *sim.Context, takings *int64, _ sim.None) {
			*takings++
			if isEdited && p.Season && c.Now() >= sim.Time(1500*sim.Hour) {
				*takings++
			}
			c.Again(sim.Hour)
		})
		for range 100 {
			sail.Init(b, sim.Add(ferries, sim.Vec{}, 0), 0, sim.None{})
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			var sum int64
			sim.Each(f, ferries, func(_ sim.EntityID, takings *int64) { sum += *takings })
			return map[string]any{"takings": sum}, nil
		})
		return nil
	})
}

// editLoop runs commands in one directory, before and after the edit of the model ferry.
type editLoop struct {
	t *testing.T
	// edited is another build than the test's own.
	edited rebuilt
}

// run executes the command of a line, and returns its exit code and what it has printed.
func (l editLoop) run(edited bool, line string) result {
	args := strings.Fields(line)
	cmd, _, _ := process(l.t, l.edited.dir, nil, args...)
	if edited {
		cmd, _ = l.edited.command(true, args...)
	}
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	return result{code: exitCode(cmd.Run()), stdout: stdout.String(), stderr: stderr.String()}
}

// answer runs lines that must succeed. It returns the takings that the last one prints, and all that
// they have said.
func (l editLoop) answer(edited bool, lines ...string) (takings, said string) {
	l.t.Helper()
	var r result
	for _, line := range lines {
		if r = l.run(edited, line); r.code != Done {
			l.t.Fatalf("%s: exit code %d: %s", line, r.code, r.stderr)
		}
		said += r.stderr
	}
	// A sweep also has the takings before the edit, out of season.
	printed := strings.ReplaceAll(r.stdout, ",", "")
	for _, takings := range []string{takingsAfter, takingsBefore} {
		if strings.Contains(printed, takings) {
			return takings, said
		}
	}
	return r.stdout, said
}

// The pods of k8s run are ranks and parts, and Python calls run and sweep. The tests of k8s/e2e and
// python/tests/test_own_models.py take their clients through such an edit.
//
//simnode:norace the runs are other processes, whose paths the tests of sweep and server cover
func TestEveryWayToRunGivesTheAnswerOfALateEdit(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	program := rebuild(t, "")
	t.Parallel()
	loop := func(t *testing.T) editLoop {
		dir := tempDirWith(t, map[string]string{"s.yaml": "model: ferry\n"})
		return editLoop{t, rebuilt{t: t, dir: dir, path: program.path}}
	}
	const sweep = "sweep s.yaml --vary params.season=false,true --replications 2 --workers 1 --out o -o json"
	rank := "node --job s.yaml --data rank --archive a -o json " + strings.Join(onLoopback(), " ")
	for name, lines := range map[string][]string{
		"run":              {"run s.yaml -o json"},
		"nodes":            {"run s.yaml --nodes 2 -o json"},
		"sweep":            {sweep},
		"parts that merge": {sweep + " --part 1/2 --merge", sweep + " --part 2/2 --merge"},
		"parts and merge":  {sweep + " --part 1/2", sweep + " --part 2/2", "sweep merge o -o json"},
		"ranks":            {rank},
	} {
		t.Run(name, func(t *testing.T) {
			l := loop(t)
			if got, _ := l.answer(false, lines...); got != takingsBefore {
				t.Fatalf("before the edit, the takings are %s", got)
			}
			got, said := l.answer(true, lines...)
			storesWork := !strings.HasPrefix(lines[0], "run")
			if got != takingsAfter || strings.Contains(said, "--resume") != storesWork {
				t.Errorf("after the edit, the takings are %s, and it has said %q", got, said)
			}
			if got, _ := l.answer(false, lines...); got != takingsBefore {
				t.Errorf("with the edit undone, the takings are %s", got)
			}
		})
	}
	t.Run("on request", func(t *testing.T) {
		l := loop(t)
		l.answer(false, sweep)
		// The spot check of a sweep repeats a whole run of each point, and so finds the edit.
		if r := l.run(true, sweep+" --resume"); r.code != BadUsage || !strings.Contains(r.stderr, "different results") {
			t.Errorf("a sweep: want a refusal, got %+v", r)
		}
		for _, line := range []string{rank, "run s.yaml --data d -o json"} {
			l.answer(false, line)
			r := l.run(true, line+" --resume")
			if r.code != Done || strings.Contains(r.stdout, takingsAfter) || !strings.Contains(r.stdout, "other-program") {
				t.Errorf("%s: want the stored takings and a warning, got %+v", line, r)
			}
		}
		if r := l.run(true, "run s.yaml --data d"); r.code != BadUsage {
			t.Errorf("a run directory without a request: got %+v", r)
		}
	})
	t.Run("standing cluster", func(t *testing.T) { loop(t).onAStandingCluster() })
}

func (l editLoop) onAStandingCluster() {
	t := l.t
	node := daemonAt(t, l.edited.dir, "a", onLoopback()...)
	call := func(edited bool, line string) result { return l.run(edited, line+" --cluster "+node.at.API) }
	await := func(job, text string) {
		t.Helper()
		eventually(t, func() bool { return strings.Contains(call(false, "status "+job).stdout, text) })
	}
	const submit = "submit s.yaml --wait=2m "
	remedy := "--nodes-build " + version.Build()
	for _, kind := range []string{"--job-key first ", "--replications 2 "} {
		if r := call(true, submit+kind); r.code != BadUsage || !strings.Contains(r.stderr, remedy) {
			t.Errorf("%s: got %+v", kind, r)
		}
		meant := submit + "--watch --strict -o json " + kind + remedy + " --cluster " + node.at.API
		if got, _ := l.answer(true, meant); got != takingsBefore {
			t.Errorf("%s: with the nodes' build, the takings are %s", kind, got)
		}
	}
	if r := call(false, submit+"--watch --strict --job-key second"); r.code != Done || strings.Contains(r.stdout, "another") {
		t.Errorf("the nodes' own program: got %+v", r)
	}

	// A run, a queued run and a queued sweep wait for their owner. A built-in model does not.
	for _, flags := range []string{"--pace 3600 --checkpoint-every 50ms", "", "--replications 2"} {
		call(false, submit+flags)
	}
	call(false, "submit queue-mm1 --end 11min")
	await("job-4", "saved")
	node.kill()
	node, _ = l.edited.node(true, "a")
	await("job-7", "done")
	for _, job := range []string{"job-4", "job-5", "job-6"} {
		await(job, "suspended")
		await(job, "another program")
	}
	for _, line := range []string{"resume job-4", "pace none job-4", "resume job-5", "resume job-6"} {
		eventually(t, func() bool { return call(true, line).code == Done })
	}
	for _, job := range []string{"job-4", "job-5", "job-6"} {
		if got, _ := l.answer(true, "watch "+job+" -o json --cluster "+node.at.API); got != takingsAfter {
			t.Errorf("after its resume, %s has the takings %s", job, got)
		}
	}
	for _, key := range []string{"first", "second"} {
		again := submit + "--watch -o json --job-key " + key + " --cluster " + node.at.API
		if got, _ := l.answer(true, again); got != takingsAfter {
			t.Errorf("with the key of the earlier program's %s job, the takings are %s", key, got)
		}
	}
}
