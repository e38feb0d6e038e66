package sweep

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/saved"
)

// rowsIn counts the rows in a ledger, but for those of repeated runs.
func rowsIn(t *testing.T, out string) (n int) {
	files, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	for _, name := range files {
		data, err := os.ReadFile(name)
		check(t, err)
		n += strings.Count(string(data), "\n") - strings.Count(string(data), `"confirms":`)
	}
	return n
}

//simnode:race
func TestPartsThatFinishTogetherMerge(t *testing.T) {
	s, want := diceSweep(t, "replications: 12"), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})
	for _, scheme := range []string{"", "file://"} { // a URL has no lock, like any object store
		out := t.TempDir()
		for _, how := range []string{"new", "all finished"} { // the second time, the command is repeated
			var merged atomic.Int32
			var parts sync.WaitGroup
			for i := range 3 {
				parts.Go(func() {
					result, err := s.Run(t.Context(), Options{Out: scheme + out, Part: Part{i, 3}, Merge: true, Workers: 1})
					if err != nil {
						t.Error(err)
					} else if result != nil {
						merged.Add(1)
					}
				})
			}
			parts.Wait()
			if n := rowsIn(t, out); merged.Load() == 0 || n != 12 {
				t.Errorf("%s %s: %d parts merged, with %d rows for 12 runs", scheme, how, merged.Load(), n)
			}
			sameResults(t, scheme+how, out, want)
		}
	}
}

func TestAPartMergesWhenItHasTheLock(t *testing.T) {
	tier.Full(t)
	s, want, out := diceSweep(t, "until: {output: x, relative: 0.3}, round: 10"), t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: want, Workers: 1})
	run := func(ctx context.Context, s *Sweep, o Options) (*Summary, error) {
		o.Out, o.Merge, o.Workers = out, true, 1
		return s.Run(ctx, o)
	}
	// The end of another sweep is not that of this one.
	if result, err := run(t.Context(), diceSweep(t, "replications: 2"), Options{Part: Part{1, 2}}); result == nil || err != nil {
		t.Fatalf("another sweep: %v, %v", result, err)
	}

	// The last part waits for the lock. It is stopped the first time, and gets the lock the second.
	lock, err := saved.LockOutput(out)
	check(t, err)
	defer lock.Close()
	whenWaiting := func(f func()) Options {
		return Options{Part: Part{1, 2}, Notify: func(text string) {
			if strings.HasPrefix(text, "waiting") {
				f()
			}
		}}
	}
	ctx, cancel := context.WithCancel(t.Context())
	if _, err := run(ctx, s, whenWaiting(cancel)); !errors.Is(err, context.Canceled) {
		t.Fatalf("stopped while waiting: %v", err)
	}
	check(t, os.WriteFile(filepath.Join(out, runsFile+".partial"), []byte("left by a merge that was killed"), 0o600))
	if result, err := run(t.Context(), s, whenWaiting(func() { _ = lock.Close() })); result == nil || err != nil {
		t.Fatalf("last part: %v, %v", result, err)
	}
	sameResults(t, "merged", out, want)

	rows := rowsIn(t, out)
	for _, c := range []struct {
		how    string
		part   Part
		merges bool
	}{{"late", Part{0, 2}, false}, {"repeated", Part{1, 2}, true}, {"without results", Part{0, 2}, true}} {
		if c.how == "without results" {
			check(t, os.Remove(filepath.Join(out, "summary.json")))
		}
		if result, err := run(t.Context(), s, Options{Part: c.part}); (result != nil) != c.merges || err != nil || rowsIn(t, out) != rows {
			t.Errorf("%s: %v, %v, %d rows instead of %d", c.how, result, err, rowsIn(t, out), rows)
		}
		sameResults(t, c.how, out, want)
	}
}
