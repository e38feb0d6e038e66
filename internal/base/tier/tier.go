// Package tier sorts tests by how often they run; see docs/internals/testing.md.
package tier

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
)

// IsFull reports whether the full tier runs, as it does in CI. The slow tier includes the full one.
func IsFull() bool { return os.Getenv("SIMNODE_FULL_TESTS") != "" || IsSlow() }

// IsSlow reports whether the slow tier runs. The long tier includes the slow one.
func IsSlow() bool { return os.Getenv("SIMNODE_SLOW_TESTS") != "" || IsLong() }

// IsLong reports whether the long tier runs, which takes hours.
func IsLong() bool { return os.Getenv("SIMNODE_LONG_TESTS") != "" }

// IsReduced reports whether a test should take its small form: in the usual tier, and with -short
// in any tier.
func IsReduced() bool { return !IsFull() || testing.Short() }

// Pick returns a test's size, or its list of cases, for the tier that runs.
func Pick[T any](usual, full T) T {
	if IsFull() {
		return full
	}
	return usual
}

// Size is like Pick for a size that is also small with -short, where the race detector makes all
// computing many times dearer.
func Size[T any](reduced, full T) T {
	if IsReduced() {
		return reduced
	}
	return full
}

// Sizes is like Size for a test that leaves its largest size to the slow tier.
func Sizes[T any](reduced, full, slow T) T {
	if IsSlow() {
		return Size(reduced, slow)
	}
	return Size(reduced, full)
}

// CollectLess makes garbage collections rarer, except in the slow tier. It is for the TestMain of a
// package whose tests make much garbage and keep little.
func CollectLess() {
	if !IsSlow() {
		debug.SetGCPercent(400)
	}
}

// FewerCases gives each property test a fifth of rapid's cases in the usual tier. It is for TestMain.
// The command line is parsed later, and prevails.
func FewerCases() {
	if IsFull() || os.Getenv("RAPID_CHECKS") != "" {
		return
	}
	if err := flag.Set("rapid.checks", "20"); err != nil {
		panic(err)
	}
}

// Full skips a test unless the full tier runs. The tier is for costly tests of a feature that also
// has a test in the usual tier.
func Full(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip("in the full tier: set SIMNODE_FULL_TESTS=1")
	}
}

// Slow skips a test unless the slow tier runs. The tier is for variants of other tests, and for
// tests that need root, several hosts or an outside program.
func Slow(t testing.TB) {
	t.Helper()
	if !IsSlow() {
		t.Skip("in the slow tier: set SIMNODE_SLOW_TESTS=1")
	}
}

// Peer returns the path of an outside program with which a test compares simnode. The test is
// skipped unless SIMNODE_PEERS names the environment that .ci/peers installs.
func Peer(t testing.TB, program string) string {
	t.Helper()
	peers := os.Getenv("SIMNODE_PEERS")
	if peers == "" {
		t.Skip("needs outside programs: run .ci/run peers")
	}
	path, err := exec.LookPath(filepath.Join(peers, "bin", program))
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Seeds returns the range of seeds for a test. By default the range is [0, full), and a reduced
// test gets a fifteenth as many seeds. SIMNODE_SEEDS overrides the range, in the form "1000" or
// "500-1000".
func Seeds(full uint64) (first, end uint64) { return seedsOr(Size(full/15+1, full)) }

// CostlySeeds is like Seeds, but only the slow tier gets all seeds. The full tier gets an eighth.
func CostlySeeds(all uint64) (first, end uint64) { return seedsOr(Sizes(all/15+1, (all+7)/8, all)) }

// seedsOr returns the range in SIMNODE_SEEDS, or else [0, count).
func seedsOr(count uint64) (first, end uint64) {
	from, to, isRange := strings.Cut(os.Getenv("SIMNODE_SEEDS"), "-")
	if !isRange {
		from, to = "0", from
	}
	first, _ = strconv.ParseUint(from, 10, 64)
	if end, err := strconv.ParseUint(to, 10, 64); err == nil {
		return first, end
	}
	return 0, count
}
