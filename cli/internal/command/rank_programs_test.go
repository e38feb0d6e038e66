package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

//simnode:norace the ranks are other processes, whose paths the tests of server cover
func TestRanksUseTheWorkOfAnotherProgramOnlyOnRequest(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: probe\n"})
	at := func(name string) string { return filepath.Join(dir, name) }
	edited, third := rebuild(t, dir), rebuild(t, dir)
	if err := os.WriteFile(third.path, []byte(read2(t, third.path)+"\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	rank := append([]string{"node"}, onLoopback("--job", at("s.yaml"), "--data", at("rank"), "--archive", at("a"))...)
	resuming := append([]string{"node", "--resume"}, rank[1:]...)
	stored := func() string {
		var s struct{ Digest string }
		if err := json.Unmarshal([]byte(read2(t, at("a/results/summary.json"))), &s); err != nil {
			t.Fatal(err)
		}
		return s.Digest
	}
	succeeds(t, rank...)
	first := stored()

	cmd, stderr := edited.command(true, rank...)
	err := cmd.Run()
	if line, _, _ := strings.Cut(stderr.String(), "\n"); err != nil || !strings.Contains(line, "--resume") {
		t.Fatalf("%v: %s", err, stderr.String())
	}
	second := stored()
	if second == first {
		t.Fatal("the edited program has the earlier answer")
	}
	edited.says(true, Done, "already finished", rank...)

	// Only the work of the latest other program comes back, also for a program that has taken it over.
	third.says(false, BadUsage, "this program gives different events or states", resuming...)
	third.says(true, Done, "has computed only the results", resuming...)
	if got := stored(); got != second {
		t.Errorf("--resume gives %s, not %s", got, second)
	}

	r := simnode(t.Context(), rank...)
	if r.code != Done || strings.Contains(r.stderr, "from=\"the beginning\"") || stored() != first {
		t.Errorf("the first program has not found its own work: exit %d: %s", r.code, r.stderr)
	}

	// The request may follow a start that was interrupted.
	cmd, stderr = third.command(false, append(rank, "--pace", "0.001")...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, stderr, "run submitted")
	_ = cmd.Process.Signal(os.Interrupt)
	_ = cmd.Wait()
	third.says(false, Done, "found no difference", resuming...)
	if got := stored(); got != first {
		t.Errorf("--resume gives %s, not %s", got, first)
	}
}
