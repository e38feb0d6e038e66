package e2e

import (
	"encoding/json"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

type walkParams struct {
	Streets sim.File `geo:"yes"`
}

// walkModel is a user's model whose state is the number of a link.
func walkModel() sim.Model { return editedWalk[sim.None](func(*sim.Builder) {}) }

// editedWalk is walkModel with a further field, and with further declarations after its own.
func editedWalk[Field any](more func(*sim.Builder)) sim.Model {
	about := sim.Model{Name: "walk", Summary: "a van turns at random", Version: 1}
	return sim.Define(about, func(b *sim.Builder, p *walkParams) error {
		town, err := geo.ReadStreets(p.Streets, sim.Earth, "cars")
		if err != nil {
			return err
		}
		type van struct {
			Link   int32
			Metres float64
			More   Field
		}
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		vans := sim.DefineKind[van](b, "van", "turns at random")
		turn := sim.DefineEvent[sim.None](b, "turn", sim.Planned)
		turns := sim.DefineCounter(b, "turns", "", "turns")
		sim.OnStart(vans, func(c *sim.Context, _ *van) { turn.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(vans, turn, func(c *sim.Context, s *van, _ sim.None) {
			link := &town.Links[s.Link]
			s.Metres += link.Length
			s.Link = link.Next[c.Rand().IntN(int64(len(link.Next)))]
			turns.Add(c, 1)
			c.Again(sim.FromSeconds(link.FreeTime))
		})
		sim.Add(vans, sim.Vec{}, van{})
		more(b)
		return nil
	})
}

func modelsWithWalk() []sim.Model { return append(models.All(), walkModel()) }

// releasedRun is a run that a release has archived after two minutes, and how that release ends it.
type releasedRun struct {
	release, scenario string
	digest            string
	// result is a part of the results, where the digest does not depend on the rules.
	result string
	// isAffected is set unless the latest rules give the same.
	isAffected bool
}

func releasedRuns() []releasedRun {
	return []releasedRun{
		{"a9e026a", "terrain", "bbe4b3771c87ef78", `"mean":259,`, true},
		{"a9e026a", "wildfire", "dd2a9382a8c3be35", "", true},
		{"a9e026a", "island", "1f696424f3bdec3e", `"mean":1,`, true},
		{"a9e026a", "ties", "950138ef28405843", "", true},
		{"a9e026a", "walk", "0bfa92453533a74d", "", true},
		{"5e4d374", "terrain", "bbe4b3771c87ef78", `"mean":0,`, true},
		{"5e4d374", "walk", "d5806e2dcde4b4e6", "", false},
		{"5e4d374", "traffic", "692b81ee4868af1d", "", true},
	}
}

func (r releasedRun) name() string { return r.release + "-" + r.scenario }
func (r releasedRun) file() string { return "testdata/rules/" + r.scenario + ".yaml" }

func (r releasedRun) endsAs(s *summary.Summary) bool {
	results, _ := json.Marshal(s.Results)
	return s.Digest == r.digest && strings.Contains(string(results), r.result)
}

// isRepeated also holds for the scenario terrain, whose script has arithmetic.
func (r releasedRun) isRepeated() bool { return r.isAffected || r.scenario == "terrain" }

// expect wants the end that the release gives, or that of a new run if the run lacks a correction.
func (r releasedRun) expect(t *testing.T, run session.Run) {
	t.Helper()
	s, err := run.Wait(t.Context())
	check(t, err)
	if !r.isRepeated() {
		if !r.endsAs(s) || s.Corrected != "" {
			t.Errorf("got %s, %s and the line %q, want %+v", s.Digest, s.Results, s.Corrected, r)
		}
		return
	}
	o := session.Options{Models: modelsWithWalk(), File: r.file(), Record: "off"}
	fresh, err := session.Start(t.Context(), o).Wait(t.Context())
	check(t, err)
	if outcomeOf(s) != outcomeOf(fresh) || s.Corrected == "" {
		t.Errorf("%s: got %s and the line %q, want %s", r.name(), outcomeOf(s), s.Corrected, outcomeOf(fresh))
	}
}

func copyOfReleased(t *testing.T, name string) string {
	if runtime.GOARCH != "amd64" {
		t.Skip("the runs were stored on amd64")
	}
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/rules/"+name)))
	return dir
}

func TestStoredRunsAreRepeatedIfNewRunsEndOtherwise(t *testing.T) {
	for _, r := range releasedRuns() {
		t.Run(r.name(), func(t *testing.T) {
			o := session.Options{Models: modelsWithWalk(), File: r.file(), Record: "off"}
			fresh, err := session.Start(t.Context(), o).Wait(t.Context())
			check(t, err)
			if r.endsAs(fresh) == r.isAffected {
				t.Errorf("a new run gives %s and %s", fresh.Digest, fresh.Results)
			}
			s, err := scenario.Load(r.file(), scenario.Options{Models: modelsWithWalk()})
			check(t, err)
			was := compat.Stored{Corrections: 9, Rules: ruleset.Original}
			if r.release == "5e4d374" {
				was = compat.Stored{Corrections: 19, Rules: ruleset.Release5e4d374}
			}
			if d := compat.Decide(was, s.Program); (d.Action == compat.Continue) == r.isRepeated() {
				t.Errorf("got %+v", d)
			}
			from := copyOfReleased(t, "archive/"+r.name())
			o = session.Options{Models: modelsWithWalk(), From: from, Data: t.TempDir(), Pace: "none"}
			r.expect(t, session.Start(t.Context(), o))
		})
	}
}

func TestJobsContinueOrRepeatTheRunsOfReleases(t *testing.T) {
	tier.Full(t)
	config, _, err := server.Settings{}.Config()
	check(t, err)
	config.Dir = t.TempDir()
	config.Bind = "127.0.0.1:0"
	config.API = "127.0.0.1:0"
	config.Models = modelsWithWalk()
	config.Archive = copyOfReleased(t, "archive")
	n, err := server.Start(t.Context(), config)
	check(t, err)
	t.Cleanup(func() { check(t, n.Close()) })
	c, err := api.NewClient(api.ClientOptions{Address: n.API()})
	check(t, err)
	t.Cleanup(c.Close)
	for _, r := range releasedRuns() {
		job, err := session.Submit(t.Context(), c, "", session.Options{From: r.name(), Pace: "none"})
		check(t, err)
		r.expect(t, job)
	}
}

func TestAJobsRecordTellsItsRuleVersion(t *testing.T) {
	saved := []control.Checkpoint{{Number: 1}}
	for _, c := range []struct {
		job  control.Job
		want ruleset.Version
	}{
		{control.Job{}, 0},
		{control.Job{Checkpoints: saved}, ruleset.Original},
		{control.Job{Checkpoints: saved, Sample: `{"model":"walk"}`}, ruleset.Release5e4d374},
		{control.Job{Checkpoints: saved, Sample: `{"model":"walk","rules":1}`}, ruleset.Original},
		{control.Job{Spec: control.Spec{Rules: ruleset.Release13}, Sample: spotcheck.Encode(spotcheck.ForRepeat("why"))},
			ruleset.Spared},
	} {
		if got := plan.SpecOf(&c.job).Rules; got != c.want {
			t.Errorf("with the sample %q: got %v, want %v", c.job.Sample, got, c.want)
		}
	}
}

func TestOnlyWhatBeganWithoutExactSumsLacksThem(t *testing.T) {
	const earlier = ruleset.ExactSums - 1
	for _, c := range []struct {
		rules ruleset.Version
		key   string
		want  bool
	}{{0, "false", true}, {earlier, "false", false}, {earlier, "true", true}} {
		o := scenario.Options{Models: models.All(), Rules: c.rules, Set: []string{"record.exact_sums=" + c.key}}
		s, err := scenario.Load("../../scenarios/queue-mm1.yaml", o)
		check(t, err)
		if s.Program.ExactSums != c.want || s.Uncorrected != "" {
			t.Errorf("%+v: got %v, and the warning %q", c, s.Program.ExactSums, s.Uncorrected)
		}
	}
	// The remaining runs of this sweep get the corrections of its model, but keep their sums.
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: releasedRuns()[0].file()}, models.All())
	check(t, err)
	if got := s.Following(sweep.Row{Rules: ruleset.Release5e4d374}).Spec.Rules; got != earlier {
		t.Errorf("the sweep continues with %v, want %v", got, earlier)
	}
}
