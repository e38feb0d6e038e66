// Package tier sorts tests by how often they run. CONTRIBUTING.md describes the tiers.
package tier

import (
	"os"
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
