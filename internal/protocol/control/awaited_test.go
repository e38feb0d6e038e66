package control

import "testing"

func TestWaitsHideTheTermsOfTheProtocolFromUsers(t *testing.T) {
	for what, want := range map[step]string{
		stepRunning:       "",
		stepCutting:       "",
		awaitsResume:      "",
		stepAssuming:      "waiting for a, b to be ready",
		stepSettling:      "waiting for a, b to be ready",
		stepCompletingCut: "waiting for a, b to reach the point where the last coordinator left off",
		stepRecovering:    "waiting for a, b to resume from the last checkpoint",
		stepRestoring:     "waiting for a, b to restore the checkpoint",
		stepFinishing:     "waiting for a, b to complete the results",
		stepEnding:        "finishing",
		awaitsBacklog:     "waiting for a, b to drain queued output",
		"something else":  "waiting for something else: a, b",
	} {
		if got := (awaited{what: what, who: []string{"a", "b"}}).forUsers(); got != want {
			t.Errorf("%q becomes %q, not %q", what, got, want)
		}
	}
	if got := (awaited{what: stepAssuming}).forUsers(); got != "waiting for the nodes to be ready" {
		t.Errorf("without names: %q", got)
	}
}
