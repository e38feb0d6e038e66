// Package tier sorts tests by how often they run. CONTRIBUTING.md describes the tiers.
package tier

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// IsSlow reports whether the slow tier runs. The long tier includes the slow one.
func IsSlow() bool { return os.Getenv("SIMNODE_SLOW_TESTS") != "" || IsLong() }

// IsLong reports whether the long tier runs, which takes hours.
func IsLong() bool { return os.Getenv("SIMNODE_LONG_TESTS") != "" }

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

// Seeds returns the seeds of a test: the usual number from 0, or the range that SIMNODE_SEEDS
// gives, as "1000" or "500-1000". The short tier gets a fifteenth of the usual number.
func Seeds(usual uint64) (first, end uint64) {
	from, to, isRange := strings.Cut(os.Getenv("SIMNODE_SEEDS"), "-")
	if !isRange {
		from, to = "0", from
	}
	first, _ = strconv.ParseUint(from, 10, 64)
	if end, err := strconv.ParseUint(to, 10, 64); err == nil {
		return first, end
	}
	if testing.Short() {
		return 0, usual/15 + 1
	}
	return 0, usual
}
