package command

import (
	"strings"
	"testing"
	"time"
)

// waitLimit is the timeout of waits that end much earlier unless something is wrong.
const waitLimit = 3 * time.Minute

// poll reports whether holds returns true within waitLimit. The pauses between its calls grow, so
// that a short wait ends promptly and a long one costs little.
func poll(holds func() bool) bool {
	for began := time.Now(); !holds(); {
		waited := time.Since(began)
		if waited > waitLimit {
			return false
		}
		time.Sleep(min(time.Millisecond+waited/20, 50*time.Millisecond))
	}
	return true
}

// eventually waits until holds returns true.
func eventually(t testing.TB, holds func() bool) {
	t.Helper()
	if !poll(holds) {
		t.Fatal("waited in vain")
	}
}

// waitFor waits until b contains text.
func waitFor(t *testing.T, b *lockedBuffer, text string) {
	t.Helper()
	if !poll(func() bool { return strings.Contains(b.String(), text) }) {
		t.Fatalf("no %q in %q", text, b.String())
	}
}

// skipIfShort skips a slow test under -short. The race detector runs only the short tests, so one
// test of each concurrent path must not call it.
func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes seconds")
	}
}
