package command

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sweep"
)

// rowsStored counts the rows in a sweep's ledger, but for those of repeated runs.
func rowsStored(out string) (n int) {
	files, _ := filepath.Glob(filepath.Join(out, "ledger", "*.rows"))
	for _, name := range files {
		data, _ := os.ReadFile(name)
		n += bytes.Count(data, []byte("\n")) - bytes.Count(data, []byte(`"confirms":`))
	}
	return n
}

func TestSweepInterruptedTwentyTimes(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 2 s\nparams: {mode: slow}\nsweep: {outputs: [series.ticks.sum]}\n"})
	times, interrupted := 20, 0
	if !tier.IsSlow() {
		times = 4
	}
	args := []string{"sweep", "s.yaml", "--vary", "params.entities=3,4", "--replications", fmt.Sprint(5 * times), "--no-progress", "--out"}
	for i := range times {
		cmd, _, errs := process(t, dir, nil, append(args, "o", "--workers", fmt.Sprint(1+i%3))...)
		before := rowsStored(filepath.Join(dir, "o"))
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		eventually(t, func() bool { return before >= 10*times || rowsStored(filepath.Join(dir, "o")) != before })
		time.Sleep(rand.N(10 * time.Millisecond)) // any moment will do
		workers := childrenIfListed(cmd.Process.Pid)
		_ = cmd.Process.Signal([]os.Signal{os.Kill, os.Interrupt}[i%2])
		if code := exitCode(cmd.Wait()); code == -1 || code == Stopped {
			interrupted++
		} else if code != Done {
			t.Fatalf("exit %d: %s", code, errs)
		}
		waitGone(t, workers)
	}
	for _, out := range []string{"o", "ref"} {
		if cmd, _, errs := process(t, dir, nil, append(args, out, "--workers", "4")...); cmd.Run() != nil {
			t.Fatal(errs)
		}
	}
	t.Logf("interrupted %d times", interrupted)
	if n := rowsStored(filepath.Join(dir, "o")); n != 10*times || interrupted == 0 {
		t.Errorf("%d rows for %d runs, after %d interruptions", n, 10*times, interrupted)
	}
	for _, name := range new(sweep.Sweep).Files() {
		if read2(t, filepath.Join(dir, "o", name)) != read2(t, filepath.Join(dir, "ref", name)) {
			t.Errorf("%s differs", name)
		}
	}
}

func TestSweepCommands(t *testing.T) {
	t.Chdir(tempDirWith(t, map[string]string{"s.yaml": "model: probe\n", "varied.yaml": "model: probe\nend: 0 s\nsweep: {vary: {end: [1 s, 2 s]}}\n"}))
	const million = " --vary params.entities=1:1000:1 --vary end=1s:1000s:1s"
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"sweep s.yaml --vary params.entities=5:1:1", BadUsage, "empty"},
		{"sweep s.yaml --vary params.entities=1:5:0", BadUsage, "step"},
		{"sweep s.yaml --vary params.entites=1,2", BadUsage, `did you mean`},
		{"sweep s.yaml" + million, BadUsage, "1,000,000 points"},
		{"sweep s.yaml --set sweep.outputs=[anser]", BadUsage, `did you mean "answer"`},
		{"sweep plan s.yaml --set sweep.outputs=[anser]", BadUsage, `did you mean "answer"`},
		{"sweep s.yaml --set sweep.split.series=tocks --set sweep.split.levels=[1] --set sweep.split.every=1s", BadUsage, `no series "tocks"`},
		{"sweep s.yaml --part 3/2", BadUsage, "expected I/N"},
		{"sweep s.yaml --part 1/2 --fresh", BadUsage, "other parts"},
		{"sweep s.yaml --merge", BadUsage, "needs --part"},
		{"sweep s.yaml --part 1/2 --lost-after 5m", BadUsage, "needs --part I/N and --merge"},
		{"sweep s.yaml --part 1/2 --merge --lost-after 10ms", BadUsage, "at least 1s"},
		{"sweep s.yaml --health 127.0.0.1", BadUsage, "127.0.0.1"},
		{"sweep s.yaml --part 1/2 --merge --out m", Done, "\n30 runs in "},
		{"sweep s.yaml --part 7 --merge --out m", Done, "part 7 is done: 0 runs, 0 failed; the sweep is complete"},
		{"sweep s.yaml --part 1/2 --merge --out m", Done, "30 runs (30 already stored, or from other parts)"},
		{"sweep s.yaml --part 7", BadUsage, "or add --merge"},
		{"sweep s.yaml --grace 0s", BadUsage, "at least 1ms"},
		{"sweep s.yaml --only 1:0", BadUsage, "from 0 to 0"},
		{"sweep s.yaml --set params.mode=panic", Failed, "repeat it with: simnode run s.yaml --set params.mode=panic --seed "},
		{"sweep s.yaml --set params.mode=panic --set sweep.on_error=skip", Failed, "every run failed"},
		{"sweep s.yaml --set params.mode=panic --workers 1 -o json", Failed, `"partial": true`},
		{"sweep s.yaml --set sweep.timeout=-1s", BadUsage, "sweep.timeout"},
		{"sweep s.yaml --set sweep.timeout=0s --replications 1", Done, "1 runs"},
		{"sweep plan s.yaml --vary params.entities=1,2 -o json", Done, `"runs": 60`},
		{"validate varied.yaml", Done, "end 1s"},
		{"sweep merge a", BadUsage, "no part"},
		{"sweep s.yaml --part 1/2 --out a", Done, "15 runs"},
		{"sweep s.yaml --part 2/2 --out b --seed 2", Done, "15 runs"},
		{"sweep merge a b", BadUsage, "different sweeps"},
		{"sweep s.yaml --part 1/2 --out b", Done, "15 runs"},
		{"sweep merge b", BadUsage, "ran with a different scenario, input file, seed, sweep setting or default of the model"},
		{"sweep merge a", BadUsage, "1 of 2 parts are missing"},
		{"sweep merge a --complete", Done, "30 runs (15 already stored)"},
		{"sweep merge a", Done, "30 runs (30 already stored)"},
		{"sweep merge a --strict --full", Done, "30 runs (30 already stored)"},
		{"sweep merge a --complete", Done, "\nreport     " + filepath.Join("a", "report.html") + "\n"},
		{"run s.yaml --data d --checkpoint-every-sim 1s --pace 30 --keep 20", Done, ""},
		{"sweep s.yaml --from d@1 --vary end=20s,30s --replications 4", Done, "8 runs"},
		{"sweep s.yaml --from d@99", BadUsage, "no checkpoint 99"},
	} {
		r := simnode(t.Context(), strings.Fields(c.args)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) || c.code == BadUsage && strings.Count(r.stderr, "\n") != 1 {
			t.Errorf("%s: exit %d: %s%s", c.args, r.code, r.stdout, r.stderr)
		}
	}
}

func TestSweepWarnsOfUnusedInput(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{
		"s.csv":  "name,service,arrival_rate\ndesk,5 min,10 1/h\n",
		"q.yaml": "model: queue\nend: 1 h\nparams: {stations: s.csv}\nsweep: {replications: 1, vary: {params.servers: [1, 2]}}\n",
	})
	file, out := filepath.Join(dir, "q.yaml"), filepath.Join(dir, "o")
	for _, args := range [][]string{{"sweep", "plan", file}, {"sweep", file, "--out", out, "--no-progress"}} {
		r := simnode(t.Context(), args...)
		if r.code != Done || strings.Count(r.stderr, "warning: ") != 1 || !strings.Contains(r.stderr, "params.servers") {
			t.Errorf("%v: %+v", args, r)
		}
	}
}

func TestCommandRepeatsAReplication(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: file, Seed: "7", End: "5s", Set: []string{"sweep.antithetic=true"}, Vary: []string{"params.entities=3,4"}}, testModels())
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		want := s.Replicate(t.Context(), 1, i, 1).Digest
		if r := simnode(t.Context(), append(strings.Fields(s.Command(1, i))[1:], "--out", out)...); want == "" || !strings.Contains(r.stdout, want) {
			t.Errorf("%s: no digest %q in %s%s", s.Command(1, i), want, r.stdout, r.stderr)
		}
	}
}
