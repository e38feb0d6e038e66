package server

import (
	"context"
	"errors"
	"flag"
	"os"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

func TestMain(m *testing.M) {
	checkpoint.Probing()
	sweep.Init([]sim.Model{turnstile(), trek()})
	err := errors.Join(
		flag.Set("test.parallel", parallelTests()), // the command line overrides this
		// Parallel tests cannot set the environment, and the mock object store needs credentials.
		os.Setenv("AWS_ACCESS_KEY_ID", "x"),
		os.Setenv("AWS_SECRET_ACCESS_KEY", "y"),
		os.Setenv("AWS_EC2_METADATA_DISABLED", "true"),
	)
	if err != nil {
		panic(err)
	}
	tier.CollectLess()
	goleak.VerifyTestMain(tier.WithNodes{M: m})
}

// parallelTests returns how many tests run at once. Clusters mostly wait, for elections and for
// slowed events, but far less so under the race detector.
func parallelTests() string {
	info, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		return "3"
	}
	return "8"
}

// variant skips a test in the usual tier and under -short: another test takes the same concurrent
// paths.
func variant(t *testing.T) {
	t.Helper()
	tier.Full(t)
	if testing.Short() {
		t.Skip("a variant of a test that runs under -short")
	}
}

// cases returns its arguments in the slow tier, and otherwise only the first.
func cases[T any](all ...T) []T {
	if !tier.IsSlow() {
		return all[:1]
	}
	return all
}

// patience is the timeout for things that must happen. It is far longer than they take, even when
// several clusters share one busy processor.
const patience = 3 * time.Minute

// patient returns a context that ends after patience, for a call that has no timeout of its own.
func patient(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// poll calls holds until it returns true, and reports whether it did so within patience.
func poll(holds func() bool) bool {
	end := time.Now().Add(patience)
	for pause := time.Millisecond; !holds(); pause = min(2*pause, 10*time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
		time.Sleep(pause)
	}
	return true
}

// eventually waits until holds returns true, and fails the test if that takes longer than patience.
func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	if !poll(holds) {
		t.Fatalf("timed out waiting for %s", what)
	}
}
