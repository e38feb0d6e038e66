package server

import (
	"errors"
	"flag"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

func TestMain(m *testing.M) {
	sweep.Init([]sim.Model{turnstile()})
	err := errors.Join(
		// Clusters mostly wait, for elections and for slowed events, so more of them run at once
		// than there are processors. The command line overrides this.
		flag.Set("test.parallel", "8"),
		// Parallel tests cannot set the environment, and the mock object store needs credentials.
		os.Setenv("AWS_ACCESS_KEY_ID", "x"),
		os.Setenv("AWS_SECRET_ACCESS_KEY", "y"),
		os.Setenv("AWS_EC2_METADATA_DISABLED", "true"),
	)
	if err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

// patience is the timeout for things that must happen. It is far longer than they take.
const patience = 60 * time.Second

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
