//go:build linux

package hosttest

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

const mib = 1 << 20

// ledger is a model with states of 1 KiB that do not compress, of which a scattered share is active.
func ledger() sim.Model {
	type params struct {
		Accounts int64   `default:"786432" min:"100" doc:"number of states"`
		Share    float64 `default:"0.05" above:"0" max:"1" doc:"share of the accounts that are active"`
		Opening  int64   `default:"0" min:"0" doc:"accounts that each audit opens"`
		Audits   int64   `default:"0" min:"0" doc:"further audits, one in each second"`

		Lookahead sim.Duration `default:"100 ms" above:"0 s" max:"100 ms" doc:"the declared lookahead"`
	}
	type account struct{ Entries [128]uint64 }
	return sim.Define(sim.Model{Name: "ledger", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: p.Lookahead})
		b.AllowSpeculation()
		accounts := sim.DefineKind[account](b, "account", "keeps its last entries")
		pay := sim.DefineEvent[sim.None](b, "pay", sim.Planned)
		receive := sim.DefineEvent[uint64](b, "receive", sim.Planned)
		audit := sim.DefineEvent[sim.None](b, "audit", sim.Statistics)
		var active []sim.EntityID
		sim.Handle(accounts, pay, func(c *sim.Context, s *account, _ sim.None) {
			r := c.Rand()
			to := active[r.IntN(int64(len(active)))]
			r.Float64() // the digest in BenchmarkPaging depends on this draw
			receive.Send(c, to, 100*sim.Millisecond, s.Entries[r.IntN(128)])
			c.Again(r.ExpDuration(sim.Second))
		})
		sim.Handle(accounts, receive, func(_ *sim.Context, s *account, x uint64) { s.Entries[x%128] += x*0x9e3779b97f4a7c15 + 1 })
		sim.Handle(accounts, audit, func(c *sim.Context, _ *account, _ sim.None) {
			for i := int64(0); c.Now() > 0 && i < p.Opening; i++ {
				sim.Spawn(c, accounts, sim.Vec{}, account{})
			}
		})
		r := sim.NewRand(1, 1)
		for range p.Accounts {
			var s account
			x := r.Uint64()
			for k := range s.Entries {
				x = x*6364136223846793005 + 1442695040888963407
				s.Entries[k] = x
			}
			if id := sim.Add(accounts, sim.Vec{}, s); r.Float64() < p.Share {
				active = append(active, id)
				pay.Init(b, id, sim.Time(r.ExpDuration(sim.Second)), sim.None{})
			}
		}
		for _, at := range []sim.Time{0, b.PeekEnd() / 10, b.PeekEnd() - 1} {
			audit.Init(b, 1, at, sim.None{})
		}
		for second := range p.Audits {
			audit.Init(b, 1, sim.Time(sim.Second.Mul(second)), sim.None{})
		}
		return nil
	})
}

// measured is what a process has done.
type measured struct {
	stdout []byte
	stderr string
	code   int
	// seconds is its processor time.
	seconds float64
}

// measure runs a command in the cluster's directory.
func (c *cluster) measure(args ...string) measured {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), args[0], append(args[1:], "-o", "json", "--no-progress")...)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = c.dir, &stderr
	stdout, err := cmd.Output()
	s := cmd.ProcessState
	if s == nil {
		c.t.Fatal(err)
	}
	return measured{stdout, stderr.String(), s.ExitCode(), (s.UserTime() + s.SystemTime()).Seconds()}
}

func (m measured) wantDigest(t testing.TB, want string) {
	t.Helper()
	if m.code != cli.Done {
		t.Fatalf("exit code %d: %s", m.code, last(m.stderr))
	}
	if got := parse(t, m.stdout).Digest; got != want {
		t.Fatalf("digest %s, want %s", got, want)
	}
}

// TestAModelOfThreeTimesItsLimitPages needs a TMPDIR on a disk.
func TestAModelOfThreeTimesItsLimitPages(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nseed: 1\nend: 10 s\n")
	want := c.alone(file).Digest
	if m := c.measure(g.enter(program(), "run", file)...); m.code == cli.Done || g.kills() != 1 {
		t.Fatalf("without paging, got exit code %d and %d kills, want a lack of memory", m.code, g.kills())
	}
	for _, flags := range []string{"", "--workers 2 --data run --checkpoint-every-sim 4s"} {
		c.measure(slices.Concat(g.enter(program(), "run", file, "--paging"), strings.Fields(flags))...).wantDigest(t, want)
	}
}

// TestAPagedRunResumesWithinItsLimit stops a run that does not page, and continues it with less
// memory and other regions.
func TestAPagedRunResumesWithinItsLimit(t *testing.T) {
	g, c := newCgroup(t, 256*mib), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario("model: ledger\nseed: 1\nend: 10 s\n")
	stopped := savedRun(c, c.dir, file, "--pace", "0.001", "--regions", "1")
	stopped.start()
	committed(t, c.dir)
	stopped.halt("run")
	resume := g.enter(program(), "resume", "run", "--paging", "--pace", "none", "--regions", "4", "--checkpoint-every", "1h")
	c.measure(resume...).wantDigest(t, c.alone(file, "--out", "undisturbed").Digest)
}

// TestAPagedRunSurvivesAFullDisk has checkpoints and pages on one small disk, which is too full
// first for the setup, and then for entities that are spawned.
func TestAPagedRunSurvivesAFullDisk(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	image := filepath.Join(t.TempDir(), "disk")
	sh(t, "truncate", "-s", "1G", image)
	sh(t, "mkfs.ext4", "-q", "-m", "0", image)
	disk := mount(t, "-o", "loop", image)
	c := &cluster{t: t, dir: t.TempDir()}
	wantFullDisk := func(code int, text string) {
		t.Helper()
		if code != cli.Failed || !strings.Contains(text, "cannot grow") || !strings.Contains(text, "the disk is full") {
			t.Fatalf("got exit code %d, want %d and a full disk:\n%s", code, cli.Failed, last(text))
		}
	}
	huge := c.file("huge.yaml", "model: ledger\nend: 1 s\nparams: {accounts: 2000000}\n")
	m := c.measure(program(), "run", huge, "--paging", "--paging-dir", disk)
	wantFullDisk(m.code, m.stderr)

	// The second audit comes after 1,000 s of wall time, unless a resume lifts the pace.
	file := c.scenario("model: ledger\nend: 1000 s\nparams: {accounts: 10000, share: 0.01, opening: 200000}\n")
	p, runDir := savedRun(c, disk, file, "--paging", "--pace", "0.1"), filepath.Join(disk, "run")
	p.start()
	committed(t, disk)
	before := p.halt(runDir)
	var free syscall.Statfs_t
	if err := syscall.Statfs(disk, &free); err != nil {
		t.Fatal(err)
	}
	filler := filepath.Join(disk, "filler")
	sh(t, "fallocate", "-l", fmt.Sprint(int64(free.Bavail)*int64(free.Bsize)-150*mib), filler)
	m = c.measure(program(), "resume", runDir, "--pace", "200")
	wantFullDisk(m.code, m.stderr)
	if after := p.saved(runDir); after < before || !strings.Contains(m.stderr, "resume with") {
		t.Errorf("the newest checkpoint is at %g s, and was at %g s; the run says:\n%s", after, before, last(m.stderr))
	}
	_, err := run(t.Context(), c.dir, program(), "checkpoint", "verify", runDir)
	if err := cmp.Or(err, os.Remove(filler)); err != nil {
		t.Fatal(err)
	}
	m = c.measure(program(), "resume", runDir, "--pace", "none", "--checkpoint-every", "1h")
	m.wantDigest(t, c.alone(file, "--out", "undisturbed").Digest)
	sameFiles(t, filepath.Join(c.dir, "alone"), filepath.Join(c.dir, "undisturbed"))
}

// BenchmarkPaging compares the processor time of 768 MiB of states that page in 256 MiB with that of
// a run without a limit. It needs the slow tier, and a TMPDIR on a disk.
//
// Both run on one worker, and the limit is that of a cgroup (v1). The paged run holds 70 MiB of
// heap and 142 MiB of active pages, so a much lower limit would make it wait for the disk all the
// time. With a checkpoint every 50 simulated seconds, their files displace active pages, and the
// run reads 4 GB back. Only the run without a limit then takes a sample for the spot check, which
// costs about 2 s.
func BenchmarkPaging(b *testing.B) {
	const digest = "9a9578427b8a5d2b"
	for _, x := range []struct{ name, flags string }{{"plain", ""}, {"checkpoints", "--data run --fresh --checkpoint-every-sim 50s"}} {
		b.Run(x.name, func(b *testing.B) {
			g, c := newCgroup(b, 256*mib), &cluster{t: b, dir: b.TempDir()}
			file := c.scenario("model: ledger\nseed: 1\nend: 200 s\n")
			command := append([]string{program(), "run", file, "--workers", "1", "--record", "off"}, strings.Fields(x.flags)...)
			var unlimited, paged float64
			for b.Loop() {
				without, with := c.measure(command...), c.measure(append(g.enter(command...), "--paging")...)
				without.wantDigest(b, digest)
				with.wantDigest(b, digest)
				unlimited += without.seconds
				paged += with.seconds
			}
			b.ReportMetric(unlimited/float64(b.N), "unlimited-s")
			b.ReportMetric(paged/float64(b.N), "paged-s")
			b.ReportMetric(paged/unlimited, "times")
		})
	}
}
