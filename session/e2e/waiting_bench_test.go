//go:build unix

package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/session"
)

// BenchmarkWaitingForAParticipant reports the share of a core that a run takes while it waits.
func BenchmarkWaitingForAParticipant(b *testing.B) {
	used := func() time.Duration {
		var u syscall.Rusage
		check(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	run := session.Start(b.Context(), pushedCarts(b, "1 s"))
	p := joinAsPilot(b, b.Context(), run)
	_, err := pushCarts(b.Context(), p, 0, 1)
	check(b, err)
	before := used()
	for b.Loop() {
		time.Sleep(time.Second)
	}
	b.ReportMetric(100*float64(used()-before)/float64(b.Elapsed()), "%core")
	leave(b, b.Context(), p, run)
}
