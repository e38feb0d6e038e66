package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// census is a model with an entity for each row of a streamed table. Every cell reaches the digest.
func census() sim.Model {
	type row struct {
		ID      string  `col:"id" key:"yes"`
		X       float64 `col:"x_m" unit:"m"`
		Y       float64 `col:"y_m" unit:"m"`
		Age     int     `col:"age" min:"0"`
		Address string  `col:"address"`
	}
	type params struct {
		People sim.Rows[row] `param:"people" table:"yes" doc:"a row for each person"`
	}
	type state struct {
		Age, Heard uint64
		Address    [200]byte
	}
	return sim.Define(sim.Model{Name: "census", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}})
		k := sim.DefineKind[state](b, "person", "")
		sim.OnFork(k, func(*sim.Context, *state) {})
		tell := sim.DefineEvent[uint64](b, "tell", sim.Planned)
		pass := func(c *sim.Context, s *state, word uint64) {
			r := c.Rand()
			s.Heard += word
			to := sim.EntityID(1 + r.IntN(int64(p.People.Len())))
			tell.Send(c, to, sim.Second+r.ExpDuration(10*sim.Second), s.Age+uint64(s.Address[r.IntN(200)]))
		}
		sim.OnStart(k, func(c *sim.Context, s *state) { pass(c, s, 1) })
		sim.Handle(k, tell, pass)
		for _, person := range p.People.All() {
			s := state{Age: uint64(person.Age)}
			copy(s.Address[:], person.Address)
			sim.Add(k, sim.Vec{X: person.X, Y: person.Y}, s)
		}
		return nil
	})
}

// censusIn returns a directory with s.yaml and its large table, and the digest of one process.
func censusIn(t *testing.T) (dir, digest string) {
	var table strings.Builder
	table.WriteString("id,x_m,y_m,age,address\n")
	for i := range 500 {
		fmt.Fprintf(&table, "p%d,%d,%d,%d,%d %s\n", i, i, i*7%1000, i%90, i, strings.Repeat("x", 9000))
	}
	dir = tempDirWith(t, map[string]string{"s.yaml": "model: census\nend: 20 s\nparams: {people: people.csv}\nrecord: {level: raw}\n", "people.csv": table.String()})
	s, _ := measured(t, dir, "run", "s.yaml", "--out", "ref")
	return dir, s.Digest
}

// wantFrom runs a command in dir, and checks its exit code and a part of what it prints.
func wantFrom(t *testing.T, dir string, code int, text string, args ...string) {
	t.Helper()
	cmd, stdout, stderr := process(t, dir, []string{"XDG_CACHE_HOME=" + filepath.Join(dir, "cache")}, args...)
	if got := exitCode(cmd.Run()); got != code || !strings.Contains(stdout.String()+stderr.String(), text) {
		t.Fatalf("%q: exit %d, want %d and %q:\n%s%s", args, got, code, text, stdout, stderr)
	}
}

func TestRunsKeepTheirLargeTables(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, digest := censusIn(t)
	wantFrom(t, dir, Done, digest, "run", "s.yaml", "--nodes", "2", "--out", "nodes")
	wantFrom(t, dir, Done, digest, "check", "s.yaml", "--regions", "2")
	first := leg{args: []string{"run", "s.yaml", "--data", "d", "--archive", "a", "--out", "o", "--pace", "0.1"}}
	if code, said := first.run(t, dir); code != Stopped {
		t.Fatalf("exit %d: %s", code, said)
	}
	remove(t, filepath.Join(dir, "people.csv"))
	wantFrom(t, dir, Done, "", "checkpoint", "export", "d", "latest", "run.zip")
	wantFrom(t, dir, Done, "", "checkpoint", "import", "run.zip", "imported")
	wantFrom(t, dir, Done, digest, "resume", "imported", "--nodes", "2", "--pace", "none")
	wantFrom(t, dir, Done, digest, "resume", "a", "--data", "restored", "--pace", "none")
	wantFrom(t, dir, Done, digest, "run", "nodes/as-run.yaml", "--out", "nodes")
	wantFrom(t, dir, Done, "", "sweep", "nodes/as-run.yaml", "--replications", "2", "--out", "sweep")
	for _, from := range []string{"d", "run.zip"} {
		wantFrom(t, dir, Done, "2 runs", "sweep", "s.yaml", "--from", from, "--replications", "2")
	}
	table := names(t, filepath.Join(dir, "d", "tables"))[0]
	alter(t, filepath.Join(dir, "d", "tables", table), 100)
	wantFrom(t, dir, BadUsage, table+" cannot be read or has changed", "resume", "d")
	wantFrom(t, dir, Failed, "tables/"+table, "checkpoint", "verify", "d")
	alter(t, filepath.Join(dir, "a", "tables", table), 100)
	wantFrom(t, dir, Failed, "tables/"+table, "checkpoint", "verify", "a")
	if err := os.Remove(filepath.Join(dir, "a", "tables", table)); err != nil {
		t.Fatal(err)
	}
	wantFrom(t, dir, Failed, "tables/"+table, "checkpoint", "verify", "a")
}

func TestForksTakeLargeTablesFromTheirRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir, _ := censusIn(t)
	want := func(code int, text, line string) {
		t.Helper()
		wantFrom(t, dir, code, text, strings.Fields(line)...)
	}
	sameRuns := func(out string) {
		t.Helper()
		if read(t, filepath.Join(dir, out, "runs.parquet")) != read(t, filepath.Join(dir, "first", "runs.parquet")) {
			t.Errorf("%s has other runs than the first sweep", out)
		}
	}
	// A busy machine may not archive every checkpoint, so the test takes the first that it sees.
	run, _, _ := process(t, dir, nil, strings.Fields("run s.yaml --data d --archive a --pace 0.01 "+
		"--checkpoint-every-sim 10ms --keep-every 1")...)
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	var at sim.Time
	for end := time.Now().Add(2 * time.Minute); at == 0; time.Sleep(50 * time.Millisecond) {
		if image, err := (saved.Choice{Number: saved.Latest}).StreamImage(t.Context(), filepath.Join(dir, "a"), nil); err == nil {
			at = image.At
		} else if time.Now().After(end) {
			t.Fatal(err)
		}
	}
	if err := run.Process.Signal(syscall.SIGTERM); err != nil || exitCode(run.Wait()) != Stopped {
		t.Fatal("the run has not stopped: ", err)
	}
	when := fmt.Sprintf("@%dns", int64(at))
	const sweep = "sweep s.yaml --replications 2 --workers 1 --from "
	want(Done, "2 runs", sweep+"d"+when+" --out first")
	want(BadUsage, "no checkpoint at 19s, only", sweep+"a@19s")

	people := filepath.Join(dir, "people.csv")
	changed := strings.Replace(read(t, people), "p1,1,7,1,", "p1,1,7,2,", 1)
	if err := os.WriteFile(people, []byte(changed), 0o600); err != nil {
		t.Fatal(err)
	}
	want(BadUsage, "cannot change params.people", sweep+"d")
	remove(t, people)
	want(Done, "use their run's copy", sweep+"a"+when+" --out archived")
	sameRuns("archived")

	node := daemonAt(t, dir, "n", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--archive", "store")
	want(Done, "", "submit s.yaml --replications 2 --watch --out job --fork d"+when+" --cluster "+node.at.API)
	sameRuns("job")
	if sent := names(t, filepath.Join(dir, "store", "tables")); len(sent) != 2 {
		t.Errorf("the archive has %q, want the table and the checkpoint", sent)
	}

	want(Done, "is done", sweep+"d"+when+" --part 0/2 --out parts")
	remove(t, filepath.Join(dir, "d"))
	want(Done, "2 runs", "sweep merge parts --complete")
	sameRuns("parts")
}

func TestANodeOpensNoPathThatASweepNames(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	dir, _ := censusIn(t)
	models := []sim.Model{census()}
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: filepath.Join(dir, "s.yaml")}, models)
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := json.Marshal(s.Spec)
	if err != nil {
		t.Fatal(err)
	}
	for _, stores := range [][]string{nil, {t.TempDir()}} {
		_, err := session.UnpackSweepFrom(stores, bundle, models)
		if err == nil || !strings.Contains(err.Error(), `"people.csv" cannot be read`) {
			t.Errorf("with the stores %q: got %v, want a missing table", stores, err)
		}
	}
}

func TestClustersReadLargeTablesFromTheirArchive(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir, digest := censusIn(t)
	node := func(name string, more ...string) string {
		return daemonAt(t, dir, name, append([]string{"--api", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, more...)...).at.API
	}
	bare, full := node("bare"), node("full", "--archive", "store")
	wantFrom(t, dir, Failed, "start all nodes with the same --archive", "submit", "s.yaml", "--cluster", bare)
	wantFrom(t, dir, Failed, "the same --archive", "submit", "s.yaml", "--replications", "2", "--cluster", bare)
	wantFrom(t, dir, Done, digest, "submit", "s.yaml", "--watch", "--out", "fetched", "--cluster", full)

	rank := []string{"node", "--job", "s.yaml", "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--data", "rank", "--archive", "ranks"}
	cmd, _, _ := process(t, dir, nil, append(rank, "--pace", "0.01", "--checkpoint-every", "100ms")...)
	var stderr lockedBuffer
	cmd.Stderr = &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, &stderr, "checkpoint archived")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil || exitCode(cmd.Wait()) != Stopped {
		t.Fatal(err, stderr.String())
	}
	runs, _ := filepath.Glob(filepath.Join(dir, "ranks", "*-job-1"))
	if len(runs) != 1 || os.CopyFS(filepath.Join(dir, "store", "moved"), os.DirFS(runs[0])) != nil {
		t.Fatalf("the rank has archived %v", runs)
	}
	wantFrom(t, dir, Done, digest, rank...)
	wantFrom(t, dir, Done, "2 runs", "sweep", "s.yaml", "--from", "ranks", "--replications", "2")

	// An archived run has all that it needs.
	remove(t, filepath.Join(dir, "people.csv"))
	remove(t, filepath.Join(dir, "store", "tables"))
	wantFrom(t, dir, Done, digest, "submit", "--from", "moved", "--pace", "none", "--watch", "--cluster", full)
	wantFrom(t, dir, Done, digest, "run", "fetched/as-run.yaml", "--record", "off")
}

func TestVerifySaysThatThereAreNoCheckpoints(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	dir := t.TempDir()
	wantFrom(t, dir, Done, "", "run", "queue-mm1", "--end", "1h", "--data", "d", "--checkpoint-every", "24h", "--record", "off")
	wantFrom(t, dir, Done, "no checkpoints", "checkpoint", "verify", "d")
}
