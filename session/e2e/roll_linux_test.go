package e2e

import (
	"bufio"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// use is the memory and disk of a run, in MB.
type use struct{ memory, disk int64 }

func useOf(pid int, dir string) (u use) {
	var size, resident int64
	statm, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	_, _ = fmt.Sscan(string(statm), &size, &resident)
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // the run removes files meanwhile
		}
		if info, err := e.Info(); err == nil {
			u.disk += blocksOf(info)
		}
		return nil
	})
	return use{resident * int64(os.Getpagesize()) / 1e6, u.disk / 1e6}
}

// blocksOf leaves out the holes of a file.
func blocksOf(info fs.FileInfo) int64 { return 512 * info.Sys().(*syscall.Stat_t).Blocks }

// Memory and disk rise and fall with each roll-over, so the test compares their highest values
// in the 400,000 reports before each million.
func TestFeedOfFiveMillionReportsEndsAsSmallAsAfterOne(t *testing.T) {
	if !tier.IsLong() {
		t.Skip("in the long tier: set SIMNODE_LONG_TESTS=1")
	}
	const million, reports = 1_000_000, 5_000_000
	dir := t.TempDir()
	o := twinIn(t, dir)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "run", o.File, "--end", "5001 s", "--workers", "1", "--data", o.Data, "--out", o.Out,
		"--feed", "-,entity=west", "--no-progress")
	var said strings.Builder
	cmd.Stderr = &said
	stdin, err := cmd.StdinPipe()
	check(t, err)
	check(t, cmd.Start())
	lines := bufio.NewWriter(stdin)
	fmt.Fprintln(lines, "time (ms),mmsi,at.x,at.y,speed,course")
	var most [reports / million]use
	for i := range reports {
		if _, err := fmt.Fprintf(lines, "%d,%d,%d,%d,%d,%d\n", i, i%200, i%9973, i%7919, i%17, i%360); err != nil {
			t.Fatalf("the run has ended before report %d (%v): %s", i, cmd.Wait(), said.String())
		}
		if u := &most[i/million]; i%million >= 600_000 && i%5000 == 4999 {
			now := useOf(cmd.Process.Pid, dir)
			*u = use{max(u.memory, now.memory), max(u.disk, now.disk)}
			if i%million == million-1 {
				t.Logf("after %d reports: %+v MB, and at most %+v", i+1, now, *u)
			}
		}
	}
	check(t, lines.Flush())
	check(t, stdin.Close())
	if err := cmd.Wait(); err != nil || !strings.Contains(said.String(), "5000000 applied, 0 late, 0 bad") {
		t.Fatalf("got %q (%v), want 5000000 reports applied, none late or bad", said.String(), err)
	}
	if first, last := most[0], most[len(most)-1]; last.memory > first.memory*5/4 || last.disk > first.disk*5/4 {
		t.Errorf("%+v MB after one million reports and %+v after five, want at most 25%% more", first, last)
	}
}
