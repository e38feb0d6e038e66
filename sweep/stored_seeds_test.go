package sweep

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
)

func TestRandomEditsOfAGridComputeOnlyTheNewPoints(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	o := Options{Out: t.TempDir(), Workers: 1}
	stored := map[string]bool{}
	for range tier.Pick(4, 8) {
		// Both paths take the same values, so that a mix-up of their order finds a wrong run.
		var lists []string
		for _, i := range random.Perm(2) {
			values := fmt.Sprint(random.Perm(4)[:1+random.IntN(3)])
			lists = append(lists, []string{"params.a: ", "params.b: "}[i]+strings.ReplaceAll(values, " ", ", "))
		}
		grid := strings.Join(lists, ", ")
		s := designed(t, "model: formulas\nsweep: {replications: 2, outputs: [plane], vary: {"+grid+"}}", "")
		wantReused := 0
		for point := range s.Template.Points {
			sets := s.Describe(point)
			values := min(sets[0], sets[1]) + max(sets[0], sets[1])
			if stored[values] {
				wantReused += s.Fewest
			}
			stored[values] = true
		}
		if _, p := ran(t, s, o); p.Reused != wantReused || p.Done != s.Fewest*s.Template.Points {
			t.Errorf("%s: %+v, but %d runs are stored", grid, p, wantReused)
		}
		fresh := t.TempDir()
		ran(t, s, Options{Out: fresh, Workers: 1})
		sameDesignResults(t, s, grid, o.Out, fresh)
	}
}

// beginAsReleased runs a sweep, and leaves of its marks those that an earlier release has written.
func beginAsReleased(t *testing.T, s *Sweep, o Options, suffixes ...string) {
	t.Helper()
	s = s.withEarlierSeeds()
	ran(t, s, o)
	dir := filepath.Join(o.Out, ledgerDir)
	check(t, os.Remove(filepath.Join(dir, s.familyMark(s.Template.Family())(s.id))))
	if slices.Contains(suffixes, familySuffix) {
		check(t, os.WriteFile(filepath.Join(dir, s.familyMark(s.Template.ReleasedFamily())(s.id)), nil, 0o600))
	}
	if !slices.Contains(suffixes, originSuffix) {
		check(t, os.Remove(filepath.Join(dir, s.id+originSuffix)))
	}
}

func TestASweepOfAnEarlierReleaseKeepsItsSeeds(t *testing.T) {
	const before, more = "replications: 2, vary: {params.mean: [1, 2]}", "replications: 3, vary: {params.mean: [1, 2]}"
	const wider = "replications: 3, vary: {params.mean: [1, 2, 3]}"
	all := []string{originSuffix, familySuffix}
	cases := []struct {
		before, after string
		marks         []string
		keeps         bool
		reused        int
	}{
		{before, wider, all, true, 4},
		{before, more, nil, true, 4},
		{before + ", common: true", wider, all, false, 4},
		{before, more, all, true, 4},
		{before, wider, all[1:], true, 4},
		{before, wider + ", common: true", all, false, 2}, // Point 0 has the shared seeds.
	}
	for _, c := range tier.Pick(cases[:3], cases) {
		said := ""
		o := Options{Out: t.TempDir(), Workers: 1}
		beginAsReleased(t, diceSweep(t, c.before), o, c.marks...)
		o.Notify = func(text string) { said += text }
		s := diceSweep(t, c.after)
		if _, p := ran(t, s, o); p.Reused != c.reused || strings.Contains(said, "sweep.common") != c.keeps {
			t.Errorf("%+v: %+v, and it says %q", c, p, said)
		}
		want, fresh := diceSweep(t, c.after, fmt.Sprint("sweep.common=", !c.keeps)), t.TempDir()
		ran(t, want, Options{Out: fresh, Workers: 1})
		if resultText(t, o.Out, runsFile) != resultText(t, fresh, runsFile) {
			t.Errorf("%+v: the runs are not those of a new sweep with these seeds", c)
		}
		repeated, err := Load(t.Context(), Spec{Name: filepath.Join(o.Out, asrun.Scenario)}, testModels())
		check(t, err)
		only, err := s.WithSeedsIn(t.Context(), o)
		check(t, err)
		if repeated.id != want.id || only.id != want.id {
			t.Errorf("%+v: as-run.yaml has common %t, and a single run %t", c, repeated.Common, only.Common)
		}
	}
}

func TestPartsOfAnEarlierReleaseAreCompletedWithTheirSeeds(t *testing.T) {
	const section = "replications: 4, antithetic: true, vary: {params.mean: [1, 2]}"
	out, fresh := t.TempDir(), t.TempDir()
	beginAsReleased(t, diceSweep(t, section), Options{Out: out, Workers: 1, Part: Part{0, 2}}, originSuffix, familySuffix)
	ran(t, diceSweep(t, section), Options{Out: out, Workers: 1, Part: Part{1, 2}})
	parts, err := FindParts(t.Context(), []string{out}, testModels())
	check(t, err)
	defer parts.Close()
	_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1})
	check(t, err)
	ran(t, diceSweep(t, section, "sweep.common=false"), Options{Out: fresh, Workers: 1})
	if len(parts.Unfinished) > 0 || resultText(t, out, runsFile) != resultText(t, fresh, runsFile) {
		t.Errorf("the merge has other runs, or lacks the parts %v", parts.Unfinished)
	}
	mentions(t, parts.Sweep.Command(1, 1), "--set sweep.common=false")
}

func TestANewSweepWithoutSharedSeedsSetsNoDefault(t *testing.T) {
	const section = "replications: 1, vary: {params.mean: [1, 2]}"
	o := Options{Out: t.TempDir(), Workers: 1}
	ran(t, diceSweep(t, section, "sweep.common=false"), o)
	s, err := diceSweep(t, section).WithSeedsIn(t.Context(), o)
	if err != nil || !s.Common {
		t.Errorf("the seeds are not shared: %v", err)
	}
}
