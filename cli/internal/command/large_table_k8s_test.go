//go:build !nok8s

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestPodsFindLargeTablesBesideThePackedScenario(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, digest := censusIn(t)
	want := func(code int, text, line string) {
		t.Helper()
		wantFrom(t, dir, code, text, strings.Fields(line)...)
	}
	want(Done, "repeat this command with --upload", "k8s render s.yaml")
	want(Done, "--job=/store/s/scenario-", "k8s render s.yaml")
	want(Done, "keep that directory", "k8s pack s.yaml --out store/s.simnode")

	// The path in the bundle still leads to the table, but is not for a pod to open.
	packed := read(t, filepath.Join(dir, "store", "s.simnode"))
	if err := os.WriteFile(filepath.Join(dir, "alone.simnode"), []byte(packed), 0o600); err != nil {
		t.Fatal(err)
	}
	const rank = "node --bind 127.0.0.1:0 --api 127.0.0.1:0 --data rank --archive ranks --job "
	want(BadUsage, "its copy is missing", rank+"alone.simnode")

	remove(t, filepath.Join(dir, "people.csv"))
	want(Done, digest, rank+"store/s.simnode")
	want(Done, digest, "run store/s.simnode")
	want(Done, digest, "check store/s.simnode --regions 2")
	want(Done, "2 runs", "sweep store/s.simnode --replications 2 --part 0/1 --merge")
}
