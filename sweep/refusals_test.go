package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/usage"
)

// loadText loads a scenario with two replications.
func loadText(t *testing.T, text string, spec Spec) (*Sweep, error) {
	t.Helper()
	spec.Name = filepath.Join(t.TempDir(), "as-run.yaml")
	spec.Replications = 2
	check(t, os.WriteFile(spec.Name, []byte(text), 0o600))
	return Load(t.Context(), spec, testModels())
}

func TestARefusalWhileRunningEndsTheSweep(t *testing.T) {
	// Only the run shows that the process ends while it holds the till.
	const shop = `
model: platforms
end: 1 h
platforms: [{template: shop}, {template: customer, count: 3}]
templates:
  shop: {parts: {till: {is: resource}}}
  customer:
    parts: {turn: {is: ticket, for: till}}
    process: wait(turn.request()); wait(1 min); count(served)
`
	for _, onError := range []string{"stop", "skip", "retry(2)"} {
		s, err := loadText(t, shop, Spec{Set: []string{"sweep.on_error=" + onError}})
		check(t, err)
		o := Options{Out: t.TempDir()}
		for range 2 {
			fails(t, s, o, "release")
		}
	}
}

func TestASplittingWithoutForkHandlersIsRefusedUnlessItIsStored(t *testing.T) {
	const text = "{model: leaky, params: {leak: edit}, sweep: {on_error: skip, " +
		"split: {series: ticks, levels: [1, 2], effort: 2, every: 100 ms}}}"
	s, err := loadText(t, text, Spec{})
	check(t, err)
	fails(t, s, Options{Out: t.TempDir()}, "sim.OnFork(KIND")
	s, err = loadText(t, text, Spec{Rules: ruleset.Spared})
	check(t, err)
	got, _ := ran(t, s, Options{})
	warns(t, got, "sim.OnFork")
}

func TestForksThatAreRepeatedWithoutTheirCheckpointAreRefused(t *testing.T) {
	const text = "model: dice\nas_run:\n  from: base@2\n"
	_, err := loadText(t, text, Spec{})
	if !usage.Is(err) || !strings.Contains(err.Error(), "add --from base@2") {
		t.Errorf("got %v, want a refusal that names the checkpoint", err)
	}
	s, err := loadText(t, text, Spec{Rules: ruleset.Spared})
	check(t, err)
	got, _ := ran(t, s, Options{})
	warns(t, got, "start at time 0", "base@2")
}

func TestOnlyASweepOfAnEarlierReleaseIsSparedARefusal(t *testing.T) {
	for rules, wantsRefusal := range map[ruleset.Version]bool{ruleset.Spared: false, ruleset.Latest: true} {
		s, err := loadText(t, "model: dice\n", Spec{Rules: rules})
		check(t, err)
		out := t.TempDir()
		ran(t, s, Options{Out: out})
		edited := Spec{Name: filepath.Join(t.TempDir(), "as-run.yaml"), Replications: 2}
		check(t, os.WriteFile(edited.Name, []byte("model: dice\nas_run:\n  from: base@2\n"), 0o600))
		_, err = LoadFor(t.Context(), edited, testModels(), func(*Sweep) string { return out })
		if (err != nil) != wantsRefusal {
			t.Errorf("with stored runs of rule version %d, got the error %v", rules, err)
		}
	}
}
