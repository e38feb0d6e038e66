package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// This file follows the advice of refused resumes and forks. For the refusals of edited
// declarations, node/edit_advice_test.go does that.

type coopParams struct {
	Hens  int          `default:"1"`
	Stock int          `default:"0"`
	Due   sim.Duration `default:"0 s"`
	Breed int          `default:"1" fork:"no"`
	Moult sim.Duration `default:"30 min" time:"point"`
}

// coop is an edition of a model in which each hen lays an egg each minute. Its result is their sum.
type coop struct {
	// raised is added to the version.
	raised      int
	corrections []string
	// bonus is the number of further eggs each minute.
	bonus                           int
	panics, stops, readsEnd, isDeaf bool
}

// coopWith returns a model with the parameters P, whose hens have a further field.
func coopWith[P, Field any](e coop) sim.Model {
	type hen struct {
		Eggs int
		More Field
	}
	about := sim.Model{Name: "coop", Version: 1 + e.raised, Corrections: e.corrections}
	return sim.Define(about, func(b *sim.Builder, given *P) error {
		p := coopParams{Hens: 1}
		switch given := any(given).(type) {
		case *coopParams:
			p = *given
		case *forkedParams:
			p.Stock = given.Stock
		}
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		hens := sim.DefineKind[hen](b, "hen", "")
		sim.OnFork(hens, func(*sim.Context, *hen) {})
		lay := sim.DefineEvent[sim.None](b, "lay", sim.Planned)
		rest := sim.DefineEvent[sim.None](b, "rest", sim.Planned)
		visits := sim.DefineCounter(b, "visits", "1", "")
		sim.Handle(hens, lay, func(c *sim.Context, s *hen, _ sim.None) {
			if e.panics {
				panic("a fault")
			}
			if e.stops {
				c.Stop()
			}
			s.Eggs += 1 + e.bonus
			visits.Add(c, 1)
			c.Again(sim.Minute)
		})
		sim.Handle(hens, rest, func(*sim.Context, *hen, sim.None) {})
		if !e.isDeaf {
			sim.Handle(hens, sim.DefineInput[sim.None](b, "call", ""), func(*sim.Context, *hen, sim.None) {})
		}
		for range p.Hens {
			id := sim.Add(hens, sim.Vec{}, hen{Eggs: p.Stock})
			lay.Init(b, id, 0, sim.None{})
			rest.Init(b, id, sim.Time(sim.Day+p.Due), sim.None{})
			for at := sim.Time(0); e.readsEnd && at < b.End(); at = at.Add(sim.Hour) {
				rest.Init(b, id, at, sim.None{})
			}
		}
		if e.stops {
			b.SetStopEvery(30 * sim.Minute)
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			eggs := 0
			sim.Each(f, hens, func(_ sim.EntityID, s *hen) { eggs += s.Eggs })
			return map[string]any{"eggs": eggs}, nil
		})
		return nil
	})
}

// forkedParams lets a fork change the stock.
type forkedParams struct {
	Stock int `default:"0" fork:"yes"`
	Breed int `default:"1"`
}

func (e coop) model() sim.Model { return coopWith[coopParams, sim.None](e) }

// withField returns the model with a new field, so that its samples are compared by name.
func (e coop) withField() sim.Model {
	type aged struct {
		Age int `default:""`
	}
	return coopWith[coopParams, aged](e)
}

// A command runs in a project, and returns its results.
type command func(project) (string, error)

func resume(m sim.Model, o session.Options) command {
	return func(p project) (string, error) {
		o := o
		for _, name := range []*string{&o.File, &o.Out, &o.Data} {
			if *name != "" {
				*name = p.path(*name)
			}
		}
		if o.Data == "" {
			o.Data = p.path("data")
		}
		o.Models = []sim.Model{m}
		s, err := session.Start(p.Context(), o).Wait(p.Context())
		if err != nil {
			return "", err
		}
		return string(s.Results), nil
	}
}

// runAgain is run --resume.
func runAgain(m sim.Model, set ...string) command {
	return resume(m, session.Options{File: "s.yaml", Out: "out", Resume: true, Set: set})
}

// runFresh is run --fresh.
func runFresh(m sim.Model, set ...string) command {
	return resume(m, session.Options{File: "s.yaml", Out: "out", Fresh: true, Set: set,
		Checkpoints: saved.Policy{Keep: 9}})
}

// runInStages leaves a run that has finished at 40 minutes. Its closing checkpoints are number 1 at
// 20 minutes, and number 2.
func runInStages(m sim.Model) command {
	return runFresh(m, "end=20 min").then(resume(m, session.Options{Set: []string{"end=40 min"}}))
}

func runElsewhere(m sim.Model, set ...string) command {
	return resume(m, session.Options{File: "s.yaml", Out: "out2", Data: "data2", Set: set})
}

// fork is sweep --from with a checkpoint's number, or a sweep from the start for 0. It performs one
// run in this process, since the workers of a sweep would not have the model.
func fork(m sim.Model, number int, set ...string) command {
	return func(p project) (string, error) {
		spec := sweep.Spec{Name: p.path("s.yaml"), Set: set, Replications: 1}
		if number > 0 {
			spec.From = fmt.Sprint(p.path("data"), "@", number)
		}
		s, err := sweep.Load(p.Context(), spec, []sim.Model{m, counting("eggs")})
		if err != nil {
			return "", err
		}
		point, err := s.Template.At(0)
		check(p.T, err)
		var o replicate.Options
		if number > 0 {
			o.From, err = replicate.Unpack(s.Spec.Fork, scenario.InPlace)
			check(p.T, err)
		}
		r, err := replicate.Run(p.Context(), point.Program, o)
		return string(r.Results), err
	}
}

func (first command) then(next command) command {
	return func(p project) (string, error) {
		if _, err := first(p); err != nil {
			return "", err
		}
		return next(p)
	}
}

func copyDir(from, to string) command {
	return func(p project) (string, error) { return "", os.CopyFS(p.path(to), os.DirFS(p.path(from))) }
}

// A remedy follows one piece of advice, and must arrive at so many eggs.
type remedy struct {
	command
	eggs int
}

// refusal is a command that is refused with some advice.
type refusal struct {
	advice  string
	refused command
	// remedies are followed in turn, so one that replaces the run comes last.
	remedies []remedy
}

func (r refusal) follow(p project) {
	if _, err := r.refused(p); err == nil || !strings.Contains(err.Error(), r.advice) {
		p.Errorf("got %v\nwant %s", err, r.advice)
	}
	for i, remedy := range r.remedies {
		want := fmt.Sprintf(`{"eggs":%d}`, remedy.eggs)
		got, err := remedy.command(p)
		if err != nil || strings.Join(strings.Fields(got), "") != want {
			p.Errorf("%s\nremedy %d: got %s (%v), want %s", r.advice, i, got, err, want)
		}
	}
}

// newCoop returns a project in which a command has run.
func newCoop(t *testing.T, first command) project {
	p := project{t, t.TempDir()}
	const text = "model: coop\nend: 1 h\nparams: {breed: 1}\nrecord: {level: summary, report: false}\n"
	check(t, os.WriteFile(p.path("s.yaml"), []byte(text), 0o666))
	_, err := first(p)
	check(t, err)
	return p
}

// followInCopies gives each refusal a copy of the project. That is costly, so only the slow tier
// follows all rows.
func (p project) followInCopies(rows []refusal) {
	for _, row := range rows[:tier.Sizes(2, 3, len(rows))] {
		p.Run("", func(t *testing.T) {
			t.Parallel()
			own := project{t, filepath.Join(t.TempDir(), "copy")}
			check(t, os.CopyFS(own.dir, os.DirFS(p.dir)))
			row.follow(own)
		})
	}
}

const (
	orCorrections = "describe it in the model's Corrections; otherwise: use that program, or "
	orFresh       = "start over with --fresh"
)

func TestTheAdviceOfARefusedResumeArrives(t *testing.T) {
	t.Parallel()
	same, raised := coop{}.model(), coop{raised: 1}.model()
	p := newCoop(t, runInStages(same).then(resume(same, session.Options{Set: []string{"end=2430 s"}})))
	// The run goes on to an hour, and is stopped long before its next event, with 41 eggs.
	run := session.Start(t.Context(), session.Options{Models: []sim.Model{same}, Data: p.path("data"),
		Set: []string{"end=1 h"}, Pace: "0.001"})
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Running })
	check(t, run.Stop(t.Context()))
	if _, err := run.Wait(t.Context()); err == nil {
		t.Fatal("the run has finished")
	}
	goOn := func(m sim.Model, set ...string) command {
		return resume(m, session.Options{Pace: "none", Set: set})
	}
	type (
		retyped struct{ Breed string }
		bare    struct{ Breed, Feed int }
		given   struct {
			Breed int
			Feed  int `default:"1"`
		}
	)
	asBefore := remedy{goOn(same), 60}
	doubled := coop{bonus: 1}.withField()
	corrected := coop{bonus: 1, corrections: []string{"hens lay two eggs"}}.withField()
	p.followInCopies([]refusal{
		{`params.hens was 1 and is now 2): --resume needs the same model, seed, parameters and input ` +
			`files, and no earlier end; continue that run with "resume `, runAgain(same, "params.hens=2"), []remedy{
			asBefore, {runElsewhere(same, "params.hens=2"), 120}, {runFresh(same, "params.hens=2"), 120},
		}},
		{"continue that run with the program that started it, " + orFresh, runAgain(raised),
			[]remedy{asBefore, {runFresh(raised), 60}}},
		{orCorrections + "start over with run --fresh", goOn(doubled),
			[]remedy{{goOn(corrected), 41 + 2*19}, {runFresh(doubled), 120}}},
		{"this program has version 2: resume with the program that started it", goOn(raised),
			[]remedy{asBefore}},
		{"may change; for other changes, start a new run", goOn(same, "seed=2"),
			[]remedy{{goOn(same, "end=2 h"), 120}, {runElsewhere(same, "seed=2"), 60}}},
		{"choose a later end, or resume from checkpoint 1 (at 20m)", goOn(same, "end=25 min"),
			[]remedy{{resume(same, session.Options{Pace: "none", End: "25 min", At: 1}), 25}}},
		{"this program fails in the first", goOn(coop{panics: true}.withField()), []remedy{asBefore}},
		{"declare it as before, or " + orFresh, goOn(coopWith[retyped, sim.None](coop{})),
			[]remedy{asBefore, {runFresh(coopWith[retyped, sim.None](coop{})), 60}}},
		{"give it a default, or " + orFresh, goOn(coopWith[bare, sim.None](coop{})), []remedy{
			{goOn(coopWith[given, sim.None](coop{})), 60},
			{runFresh(coopWith[bare, sim.None](coop{}), "params.feed=1"), 60},
		}},
	})
}

func TestTheAdviceAboutAFinishedRunArrives(t *testing.T) {
	t.Parallel()
	same, doubled, stopping := coop{}.model(), coop{bonus: 1}.model(), coop{stops: true}.model()
	p := newCoop(t, runFresh(same))
	p.disown()
	again := func(m sim.Model) command { return resume(m, session.Options{}) }
	into := func(out string) command { return resume(same, session.Options{Out: out}) }
	move := func(p project) (string, error) {
		p.disown()
		return "", os.Rename(p.path("out"), p.path("moved"))
	}
	ofCopy := func(m sim.Model, out string) command {
		return resume(m, session.Options{Data: "twin", Out: out})
	}
	// hasNewResults fails unless the run's results have been computed anew, into out.
	hasNewResults := func(c command, out string) command {
		return func(p project) (string, error) {
			results, err := c(p)
			if !strings.Contains(p.read(out+"/summary.json"), "has computed only the results") {
				return "the stored results", err
			}
			return results, err
		}
	}
	p.followInCopies([]refusal{
		{"use that program, or start over with run --fresh", again(doubled),
			[]remedy{{again(same), 60}, {runFresh(doubled), 120}}},
		{orCorrections, again(coop{bonus: 1}.withField()),
			[]remedy{{again(coop{bonus: 1, corrections: []string{"two eggs"}}.withField()), 60}}},
		{"continue it with a later --end, or start a new one with run",
			resume(same, session.Options{Set: []string{"params.hens=2"}}), []remedy{
				{resume(same, session.Options{End: "2 h"}), 120}, {runElsewhere(same, "params.hens=2"), 120},
			}},
		{"copy them from there to", into("other"), []remedy{{copyDir("out", "other").then(into("other")), 60}}},
		{"name their place with --out", runFresh(same).then(move).then(again(doubled)),
			[]remedy{{hasNewResults(into("moved"), "moved"), 60}}},
		{"the model itself has stopped it: start a new run with that end",
			runFresh(stopping).then(resume(stopping, session.Options{End: "2 h"})),
			[]remedy{{runElsewhere(stopping, "end=2 h"), 30}}},
	})
	refusal{"copy it, and name the copy with --out", copyDir("data", "twin").then(ofCopy(doubled, "")),
		[]remedy{{copyDir("out", "own").then(hasNewResults(ofCopy(same, "own"), "own")), 60}}}.follow(p)
}

func TestTheAdviceOfARefusedForkArrives(t *testing.T) {
	t.Parallel()
	const start, early, at = 0, 1, 2
	same, raised := coop{}.model(), coop{raised: 1}.model()
	doubled, reading := coop{bonus: 1}.withField(), coop{readsEnd: true}.model()
	corrected := coop{bonus: 1, corrections: []string{"hens lay two eggs"}}.withField()
	asBefore := remedy{fork(same, at), 60}
	p := newCoop(t, runInStages(same))
	for _, row := range []refusal{
		{"use the scenario of its run", fork(same, at, "model=farm", "params={}"), []remedy{asBefore}},
		{"version 2: use the program that wrote it", fork(raised, at), nil},
		{"do not change the parameters that determine it", fork(same, at, "params.hens=2"), nil},
		{"choose a later end or an earlier checkpoint", fork(same, at, "end=30 min"),
			[]remedy{{fork(same, at, "end=50 min"), 50}, {fork(same, early, "end=30 min"), 30}}},
		{"keep it, or sweep from the start", fork(same, at, "params.breed=2"),
			[]remedy{{fork(same, start, "params.breed=2"), 60}}},
		{"keep the value, or choose an earlier checkpoint", fork(same, at, "params.moult=50 min"),
			[]remedy{{fork(same, early, "params.moult=50 min"), 60}}},
		{"first events, but a fork takes them from its checkpoint: keep the value, or sweep from the start",
			fork(same, at, "params.due=1 h"), []remedy{{fork(same, start, "params.due=1 h"), 60}}},
		{`sweep from the start; a model that applies the change declares this with the tag fork:"yes"`,
			fork(same, at, "params.stock=5"), []remedy{
				{fork(same, start, "params.stock=5"), 65},
				{fork(coopWith[forkedParams, sim.None](coop{}), at, "params.stock=5"), 60},
			}},
		{"remove warm_up to count from the checkpoint on, set it to a later time, or set it to 0 to keep all that the original run has counted",
			fork(same, at, "warm_up=10 min"),
			[]remedy{asBefore, {fork(same, at, "warm_up=50 min"), 60}, {fork(same, at, "warm_up=0s"), 60}}},
		{"this program fails in the first", fork(coop{panics: true}.withField(), at), nil},
		// The remaining rows replace the run.
		{orCorrections + "fork from a run of this one", fork(doubled, at),
			[]remedy{{fork(corrected, at), 40 + 40}, {runInStages(doubled).then(fork(doubled, at)), 120}}},
		{"keep the end and the space of the checkpoint's run, or sweep from the start",
			runInStages(reading).then(fork(reading, at, "end=2 h")),
			[]remedy{{fork(reading, at), 60}, {fork(reading, start, "end=2 h"), 120}}},
	} {
		row.follow(p) // A row without remedies advises only asBefore.
	}
}

func TestTheAdviceAboutAnInputThatAForkRefusesArrives(t *testing.T) {
	t.Parallel()
	same, deaf := coop{}.model(), coop{isDeaf: true}.model()
	p := newCoop(t, func(p project) (string, error) {
		run := session.Start(t.Context(), session.Options{Models: []sim.Model{same}, File: p.path("s.yaml"),
			Data: p.path("data"), Out: p.path("out"), Participants: []participant.Terms{{Name: "farmer"}},
			Checkpoints: saved.Policy{Keep: 9}})
		c := join(t, run, "farmer")
		c.Send(participant.Input{Entity: "1", Name: "call", Time: new(sim.Time(30 * sim.Minute))})
		for _, at := range []sim.Duration{20 * sim.Minute, 40 * sim.Minute} {
			advance(t, c, sim.Time(at))
			if _, err := run.Save(t.Context()); err != nil {
				return "", err
			}
		}
		return digestAfter(t, run, c), nil
	})
	refusal{"declare the input as before, or choose a checkpoint after that time", fork(deaf, 1),
		[]remedy{{fork(same, 1), 60}, {fork(deaf, 2), 60}}}.follow(p)
}

// The checkpoints of release a9e026a describe neither their states nor their series.
func TestTheAdviceAboutACheckpointWithoutADescriptionArrives(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	// The stored run would be computed again for its roads, and then need no checkpoint.
	spare := func(b *sim.Builder) {
		old := compat.Stored{Rules: ruleset.Original}
		b.UnaffectedBy(compat.Decide(old, &sim.Program{Features: []string{feature.Map}}).Corrections...)
	}
	corrected := func(m sim.Model) sim.Model {
		m.Corrections = []string{"so that the spot check lets it pass"}
		return m
	}
	withSeries := editedWalk[sim.None](func(b *sim.Builder) {
		spare(b)
		sim.DefineCounter(b, "stops", "", "")
	})
	for advice, edited := range map[string]sim.Model{
		"undo the change, or start a new run":                           corrected(withSeries),
		"first resume without the edit until there is a new checkpoint": corrected(editedWalk[int64](spare)),
	} {
		p := project{t, t.TempDir()}
		from := copyOfReleased(t, "archive/a9e026a-walk")
		_, err := resume(edited, session.Options{From: from, Pace: "none"})(p)
		if err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("got %v\nwant %s", err, advice)
		}
		_, err = resume(corrected(editedWalk[sim.None](spare)), session.Options{Pace: "none"}).
			then(resume(edited, session.Options{End: "20 min"}))(p)
		if err != nil {
			t.Errorf("%s: %v", advice, err)
		}
	}
}
