package swarm_test

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// program calls each of more after swarm.Define.
func program[S any](space sim.Space, steps int64, spec swarm.Spec[S], more ...func(*sim.Builder, *swarm.Swarm[S])) (
	s *swarm.Swarm[S], _ *sim.Program, _ error,
) {
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) (err error) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		if s, err = swarm.Define(b, spec); err != nil {
			return err
		}
		for _, f := range more {
			f(b, s)
		}
		return nil
	})
	p, err := sim.NewProgram(model, &struct{}{}, space, 1, sim.Time(sim.Second.Mul(steps)))
	return s, p, err
}

func run[S any](t *testing.T, space sim.Space, steps int64, o node.Options, spec swarm.Spec[S],
	more ...func(*sim.Builder, *swarm.Swarm[S]),
) (s *swarm.Swarm[S], out *node.Outcome, err error) {
	s, p, err := program(space, steps, spec, more...)
	if err == nil {
		out, err = node.Run(t.Context(), p, o)
	}
	return s, out, err
}

// imageAt returns a checkpoint of a program.
func imageAt(t *testing.T, p *sim.Program, at sim.Time) *node.Image {
	stepper, err := node.NewStepper(t.Context(), p, nil, nil)
	if err == nil {
		err = stepper.Advance(at)
	}
	if err != nil {
		t.Fatal(err)
	}
	image, err := stepper.Image()
	if err != nil {
		t.Fatal(err)
	}
	return image
}

type (
	turn  = swarm.Turn[float64]
	agent = swarm.Agent[float64]
)

func torus() sim.Space {
	return sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true},
		Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 1000}}}
}

func dots(count int, start, step func(*turn, *agent)) swarm.Spec[float64] {
	return swarm.Spec[float64]{Name: "dots", Sight: 1,
		Kinds: []swarm.Kind[float64]{{Name: "dot", Count: count, Start: start, Step: step}}}
}

func finalAgents(t *testing.T, steps int64, spec swarm.Spec[float64]) map[uint64]agent {
	t.Helper()
	s, out, err := run(t, torus(), steps, node.Options{}, spec)
	if err != nil {
		t.Fatal(err)
	}
	agents := map[uint64]agent{}
	for a := range s.All(out.Final(nil)) {
		agents[a.ID()] = a
	}
	return agents
}

func TestInitialPositionsAreIndependentAndUniform(t *testing.T) {
	spec := dots(40_000, nil, nil)
	spec.Blocks = 400
	var counts [400]float64
	for _, a := range finalAgents(t, 1, spec) {
		counts[int(a.Position.X/50)+20*int(a.Position.Y/50)]++
	}
	chiSquared := 0.0
	for _, n := range counts {
		chiSquared += (n - 100) * (n - 100) / 100
	}
	if math.Abs(chiSquared-399) > 4*math.Sqrt(2*399) {
		t.Errorf("the counts of the blocks have a chi-squared of %.0f, want about 399", chiSquared)
	}
}

func TestAnAgentsNumbersDependOnlyOnItsIDAndTheStep(t *testing.T) {
	walk := func(t *turn, a *agent) { a.State += t.Rand().Normal(0, 1) }
	want := finalAgents(t, 8, dots(2000, walk, walk))
	greedy := dots(2000, walk, func(t *turn, a *agent) {
		walk(t, a)
		a.Position.X = t.Rand().Uniform(0, 1000)
	})
	greedy.Blocks = 20
	variance := 0.0
	for id, a := range finalAgents(t, 8, greedy) {
		if variance += a.State * a.State / 2000; a.State != want[id].State {
			t.Fatalf("agent %d has %g, want %g", id, a.State, want[id].State)
		}
	}
	if math.Abs(variance-9) > 1.2 {
		t.Errorf("sums of nine draws have a variance of %g, want about 9", variance)
	}
}

func TestACrowdLargerThanAPayloadCrossesABorder(t *testing.T) {
	spec := dots(60_000, nil, func(_ *turn, a *agent) {
		a.State++
		a.Position = sim.Vec{X: 500 * a.State}
	})
	agents := finalAgents(t, 3, spec)
	for id := range uint64(60_000) {
		if turns := agents[id+1].State; turns != 3 {
			t.Fatalf("agent %d has had %g turns, want 3", id+1, turns)
		}
	}
}

func TestACrowdInATwentiethOfTheSpaceIsSharedByAllRegions(t *testing.T) {
	const regions, crowd = 4, 20_000
	for _, corner := range []float64{0, 170, 390, 900} {
		spec := dots(crowd, func(_ *turn, a *agent) {
			a.Position = a.Position.Times(math.Sqrt(0.05)).Plus(sim.Vec{X: corner, Y: 2 * corner})
		}, func(t *turn, a *agent) { a.State = float64(t.Context().Self()) })
		spec.Blocks = 256
		s, out, err := run(t, torus(), 1, node.Options{Regions: regions}, spec)
		if err != nil {
			t.Fatal(err)
		}
		final := out.Final(nil)
		var shares [regions]float64
		for a := range s.All(final) {
			seat, _ := final.Positions(sim.EntityID(a.State))
			shares[out.Map.Region(seat)] += 1.0 / crowd
		}
		for _, share := range shares {
			if share < 0.5/regions || share > 1.5/regions {
				t.Fatalf("at %g m, the regions have %.2f of the crowd, want similar shares", corner, shares)
			}
		}
	}
}

func TestTheViewShowsEachAgentOnce(t *testing.T) {
	spec := dots(3000, nil, func(_ *turn, a *agent) { a.Position.X += 100 })
	spec.Attributes = map[string]func(agent) float64{"id": func(a agent) float64 { return float64(a.ID()) }}
	lens := new(node.Lens)
	if _, _, err := run(t, torus(), 2, node.Options{Regions: 2, Lens: lens}, spec); err != nil {
		t.Fatal(err)
	}
	answer, err := lens.Look(node.Question{
		Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Colour: []string{"id"}, Limit: 5000}})
	if err != nil {
		t.Fatal(err)
	}
	left := finalAgents(t, 2, spec)
	for _, d := range answer.Frame.Dots {
		if at := left[uint64(d.Colour)].Position; at.X != d.X || at.Y != d.Y {
			t.Fatalf("got the dot %+v, want it at %v", d, at)
		}
		delete(left, uint64(d.Colour))
	}
	if len(left) > 0 {
		t.Errorf("%d agents have no dot", len(left))
	}
}

func TestMistakesAreNamed(t *testing.T) {
	expect := func(want string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	}
	seeing := func(sight float64) swarm.Spec[float64] {
		spec := dots(1, nil, nil)
		spec.Sight = sight
		return spec
	}
	for want, spec := range map[string]swarm.Spec[float64]{
		"Context.Remove cannot":   dots(1, nil, func(t *turn, _ *agent) { t.Context().Remove() }),
		"Context.Near cannot":     dots(1, nil, func(t *turn, _ *agent) { t.Context().CountNear(0, 1) }),
		"Context.Position cannot": dots(1, nil, func(t *turn, _ *agent) { t.Context().Position() }),
		"Context.See cannot":      dots(1, nil, func(t *turn, _ *agent) { t.Context().See(1) }),
		"agent 1 of kind dot has": dots(1, nil, func(_ *turn, a *agent) { a.Position.Y = math.NaN() }),
		"was given kind 1":        dots(1, nil, func(t *turn, _ *agent) { t.Spawn(1, sim.Vec{}, 0) }),
		"no neighbours yet":       dots(1, func(t *turn, _ *agent) { t.CountNear() }, nil),
		"kind dot has -1 agents":  dots(-1, nil, nil),
		"less than half":          seeing(500),
		"the sight is 0 m":        seeing(0),
		"set Spec.Terms":          dots(1, nil, func(t *turn, _ *agent) { t.SumNear() }),
		"0 kinds":                 {Sight: 1},
	} {
		_, _, err := run(t, torus(), 1, node.Options{}, spec)
		expect(want, err)
	}
	_, _, err := run(t, sim.Space{}, 1, node.Options{}, seeing(1))
	expect("call SetSpace", err)
	_, _, err = run(t, torus(), 1, node.Options{}, swarm.Spec[struct{ Friends []int }]{})
	expect("replace its slices", err)
}

func TestAPanicNamesItsAgentAndItsLine(t *testing.T) {
	buggy := func(_ *turn, a *agent) {
		if a.ID() == 1234 {
			a.State = []float64{}[a.ID()]
		}
	}
	summing := dots(3000, nil, func(t *turn, _ *agent) { t.SumNear() })
	summing.Terms = append(summing.Terms, func(a agent) float64 { buggy(nil, &a); return 0 })
	for _, spec := range []swarm.Spec[float64]{dots(3000, buggy, nil), dots(3000, nil, buggy), summing} {
		_, _, err := run(t, torus(), 1, node.Options{Regions: 2}, spec)
		const want = `^agent 1234 of kind dot: the model panicked: .*out of range.* at swarm/swarm_test.go:\d+`
		if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) {
			t.Errorf("got the error %v", err)
		}
	}
}

func TestTurnsAndNeighboursFavourNoDirection(t *testing.T) {
	var previous float64
	var isFirstNorth, isTurnEast stats.Moments
	spec := dots(5000, nil, func(t *turn, a *agent) {
		isTurnEast.Add(math.Copysign(1, a.Position.X-previous))
		previous = a.Position.X
		for first := range t.Near() {
			isFirstNorth.Add(math.Copysign(1, first.Position.Y-a.Position.Y))
			break
		}
	})
	spec.Sight = 25
	finalAgents(t, 2, spec)
	if math.Abs(isFirstNorth.Mean) > 0.04 || math.Abs(isTurnEast.Mean) > 0.04 {
		t.Errorf("neighbours have a bias of %.2f, and turns of %.2f; want none", isFirstNorth.Mean, isTurnEast.Mean)
	}
}

func TestAStoredSwarmContinuesUnlessItsStartOrSightHasChanged(t *testing.T) {
	walk := func(t *turn, a *agent) { a.Position.X += t.Rand().Normal(float64(t.CountNear()), 50) }
	_, p, err := program(torus(), 4, dots(3500, nil, walk))
	if err != nil {
		t.Fatal(err)
	}
	image := imageAt(t, p, sim.Time(2*sim.Second))
	_, want, _ := run(t, torus(), 4, node.Options{}, dots(3500, nil, walk))
	_, got, err := run(t, torus(), 4, node.Options{Regions: 3, Restore: image.Restore()}, dots(3500, nil, walk))
	if err != nil || got.Digest != want.Digest {
		t.Errorf("got %+v and %v, want the digest %d", got, err, want.Digest)
	}
	farsighted := dots(3500, nil, walk)
	farsighted.Sight = 2
	for want, spec := range map[string]swarm.Spec[float64]{"is now 3600": dots(3600, nil, walk), "a sight in swarm dots": farsighted} {
		_, _, err := run(t, torus(), 4, node.Options{Restore: image.Restore()}, spec)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	}
}

func TestAPhaseOrClaimsThatAnEditAddsWithinAStepBeginWithTheNext(t *testing.T) {
	const count = 3000
	walk := func(t *turn, a *agent) {
		a.State++
		a.Position = a.Position.Plus(t.Rand().Direction().Times(100))
	}
	addPhase := func(b *sim.Builder, s *swarm.Swarm[float64]) { s.AddPhase(b, "again", walk) }
	for _, c := range []struct {
		blocks     int
		addsClaims bool
		turns      float64
	}{{9, false, 6}, {swarm.Dividing, false, 6}, {swarm.Dividing, true, 4}} {
		spec := dots(count, nil, walk)
		spec.Blocks = c.blocks
		_, p, err := program(torus(), 4, spec)
		if err != nil {
			t.Fatal(err)
		}
		o := node.Options{Regions: 2, Restore: imageAt(t, p, sim.Time(sim.Second+2)).Restore()}
		edit := addPhase
		if c.addsClaims {
			spec.Kinds[0].Claimed = func(*turn, *agent, agent) bool { return true }
			edit = func(*sim.Builder, *swarm.Swarm[float64]) {}
		}
		s, out, err := run(t, torus(), 4, o, spec, edit)
		if err != nil {
			t.Fatal(err)
		}
		all := slices.Collect(s.All(out.Final(nil)))
		if len(all) != count || slices.ContainsFunc(all, func(a agent) bool { return a.State != c.turns }) {
			t.Errorf("%+v: got %d agents, of which the first has had %g turns", c, len(all), all[0].State)
		}
	}
}
