package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/testing/agenttest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

type meadowParams struct {
	Activation sim.Activation `default:"all-at-once" enum:"one-after-another,all-at-once"`
}

type hare struct {
	Mass  float32 `unit:"kg"`
	Born  sim.Time
	X     int8
	Trail []int32
	Memo  memo
}

// memo has a field that it does not encode.
type memo struct{ Uses int }

func (*memo) AppendState(dst []byte) []byte { return dst }
func (*memo) LoadState([]byte) error        { return nil }

// meadowColumns returns the columns of each table of the model meadow.
func meadowColumns() map[string]string {
	return map[string]string{
		"hare":  "time_s time_ns id kind x y Mass_kg Born_s state_X hops",
		"stone": "time_s time_ns id kind x y",
		"grass": "time_s time_ns x y value",
		"scent": "time_s time_ns x y z value",
	}
}

// meadow returns a model whose hares hop across tiles, breed and die, and write to a field that
// regrows and to one in three dimensions that diffuses. No lattice fills its last tiles. It has no
// total, so that the writes of the last phase are still pending at the end. Its results list the
// final rows of each table, without the time.
func meadow() sim.Model {
	return sim.Define(sim.Model{Name: "meadow", Summary: "a grid and two fields", Version: 1}, setUpMeadow)
}

func setUpMeadow(b *sim.Builder, p *meadowParams) error {
	b.SetSteps(sim.Second, p.Activation)
	b.AllowSpeculation()
	origin := sim.Vec{X: -30, Y: 7}
	cells := sim.Lattice{Width: 140, Height: 70, Size: 0.5, Origin: origin}
	scent := sim.DefineField3(b, "scent", "", sim.Lattice3{Width: 18, Height: 9, Depth: 17, Size: 4, Origin: origin})
	grass := sim.DefineField(b, "grass", "", cells)
	grid := sim.DefineGrid[sim.None](b, "ground", cells, sim.ManyPerCell)
	grass.Fill(func(c sim.Cell) float64 { return float64((c.X + 3*c.Y) % 11) })
	grass.Regrow(0.25, 10)
	scent.Fill3(func(c sim.Cell3) float64 { return float64(c.X + 20*c.Y + 400*c.Z) })
	scent.Diffuse(sim.DefinePhase(b, "spread"), 0.5)

	hares, stones := sim.DefineKind[hare](b, "hare", ""), sim.DefineKind[sim.None](b, "stone", "")
	sim.Occupy(grid, hares, nil)
	sim.Occupy(grid, stones, nil)
	hops := func(h *hare) float64 { return float64(len(h.Trail)) }
	sim.Draw(hares, sim.Style[hare]{Derived: map[string]func(*hare) float64{"hops": hops}})
	sim.OnPhase(hares, sim.DefinePhase(b, "hop"), func(c *sim.Context, h *hare) {
		to := cells.RandomAround(c.Rand(), grid.Cell(c), sim.Moore(9))
		grid.Move(c, to)
		h.Mass += float32(grass.At(c, to))
		h.X = int8(to.X)
		h.Trail = append(h.Trail, int32(to.Y))
		h.Memo.Uses++
		grass.Set(c, to, 0)
		scent.AddAtPosition(c, c.Position(), 1)
		switch c.Rand().IntN(8) {
		case 0:
			sim.Spawn(c, hares, c.Position(), hare{Born: c.Now()})
		case 1:
			c.Remove()
		}
	})
	sim.Scatter(grid, hares, b.Stream("hares"), 1200, func(int) hare { return hare{Mass: 1} })
	sim.Scatter(grid, stones, b.Stream("stones"), 5, func(int) sim.None { return sim.None{} })

	b.Results(func(f *sim.Final) (map[string]any, error) {
		rows := map[string][]string{}
		add := func(table string, values ...any) { rows[table] = append(rows[table], joined(values...)) }
		cellOf := map[sim.EntityID]sim.Cell{}
		grid.Each(f, func(o sim.Occupant[sim.None]) { cellOf[o.ID] = o.Cell })
		sim.Each(f, hares, func(id sim.EntityID, h *hare) {
			add("hare", uint64(id), "hare", cellOf[id].X, cellOf[id].Y, h.Mass, float64(h.Born)/1e9, h.X, hops(h))
		})
		sim.Each(f, stones, func(id sim.EntityID, _ *sim.None) { add("stone", uint64(id), "stone", cellOf[id].X, cellOf[id].Y) })
		for i, v := range grass.Of(f).Values {
			add("grass", i%140, i/140, v)
		}
		for i, v := range scent.Of3(f).Values {
			add("scent", i%18, i/18%9, i/18/9, v)
		}
		results := map[string]any{}
		for table, list := range rows {
			results[table] = strings.Join(list, "\n")
		}
		return results, nil
	})
	return nil
}

func joined(values ...any) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, fmt.Sprint(v))
	}
	return strings.Join(texts, "|")
}

// meadowRun returns the options of a run that writes its tables at 0, 2 and 3 s.
func meadowRun(t *testing.T, how sim.Activation) session.Options {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "meadow.yaml")
	text := "model: meadow\nend: 3 s\nrecord: {agents: 2 s, report: false}\nparams: {activation: " + string(how) + "}\n"
	check(t, os.WriteFile(file, []byte(text), 0o666))
	return session.Options{Models: []sim.Model{meadow()}, File: file, Out: t.TempDir()}
}

// meadowRows returns the sorted rows of each table, from the results of runs that end at some times.
func meadowRows(t *testing.T, o session.Options, seconds ...int) map[string][]string {
	t.Helper()
	rows := map[string][]string{}
	for _, s := range seconds {
		at := sim.Time(s) * sim.Time(sim.Second)
		loaded, err := scenario.Load(o.File, scenario.Options{Models: o.Models})
		check(t, err)
		loaded.Program.End = max(at, 1)
		simulation, err := host.New(loaded.Program)
		check(t, err)
		out, err := simulation.Complete(t.Context(), node.Options{})
		check(t, err)
		results, err := loaded.Program.Results(simulation.Final(out))
		check(t, err)
		for table := range meadowColumns() {
			for row := range strings.SplitSeq(results[table].(string), "\n") {
				rows[table] = append(rows[table], joined(s, int64(at), row))
			}
			slices.Sort(rows[table])
		}
	}
	return rows
}

func compareMeadow(t *testing.T, out string, want map[string][]string) {
	t.Helper()
	for table, columns := range meadowColumns() {
		agenttest.CompareRows(t, agenttest.ReadTable(t, out, table, columns), want[table])
	}
}

//simnode:race
func TestFilesOfAGridAndFieldsEqualTheResultsInEveryLayout(t *testing.T) {
	o := meadowRun(t, sim.AllAtOnce)
	want := meadowRows(t, o, 0, 2, 3)
	var digests []string
	for _, change := range []func(){
		func() { o.Regions = 1 },
		func() { o.Regions, o.Balance = 5, "every=1s" },
		func() { o.Regions, o.Sync = 3, "speculative" },
	} {
		change()
		s := complete(t, o)
		compareMeadow(t, o.Out, want)
		if a := s.AgentFiles; len(a) != 2 || a[0].Dir != "agents/hare" || a[0].Rows != int64(len(want["hare"])) {
			t.Errorf("the summary has the agents %+v", a)
		}
		if f := s.FieldFiles; len(f) != 2 || f[0].Dir != "agents/grass" || f[0].Rows != 3*140*70 || f[0].Times != 3 {
			t.Errorf("the summary has the fields %+v", f)
		}
		digests = append(digests, s.Digest)
	}
	o.Set = []string{"record.agents=none"}
	if digests = append(digests, complete(t, o).Digest); len(slices.Compact(digests)) != 1 {
		t.Errorf("the digests are %v", digests)
	}
}

func TestFilesOfAGridAndFieldsFollowCheckpointsWithBothActivations(t *testing.T) {
	for how, regions := range map[sim.Activation]int{sim.AllAtOnce: 3, sim.OneAfterAnother: 1} {
		t.Run(string(how), func(t *testing.T) {
			o := meadowRun(t, how)
			o.Data = t.TempDir()
			complete(t, o)
			compareMeadow(t, o.Out, meadowRows(t, o, 0, 2, 3))
			complete(t, session.Options{Models: o.Models, Data: o.Data, End: "5 s", Regions: regions})
			compareMeadow(t, o.Out, meadowRows(t, o, 0, 2, 4, 5))
		})
	}
}

func TestLocalNodesWriteTheirOwnPartsOfAGridAndFields(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	o := meadowRun(t, sim.AllAtOnce)
	o.Nodes = 2
	complete(t, o)
	compareMeadow(t, o.Out, meadowRows(t, o, 0, 2, 3))
}

func TestSampleThinsTheAgentsOfAGridButNoField(t *testing.T) {
	o := meadowRun(t, sim.AllAtOnce)
	o.Set, o.Regions = []string{"record.agent_sample=25%"}, 2
	s := complete(t, o)
	want := meadowRows(t, o, 0, 2, 3)
	for _, table := range []string{"hare", "stone"} {
		want[table] = slices.DeleteFunc(want[table], func(row string) bool {
			id, err := strconv.ParseUint(strings.Split(row, "|")[2], 10, 64)
			check(t, err)
			return !agents.Share(0.25).Has(id)
		})
	}
	compareMeadow(t, o.Out, want)
	if s.AgentFiles[0].Sample != 0.25 || s.FieldFiles[0].Sample != 1 {
		t.Errorf("the summary says %+v and %+v", s.AgentFiles, s.FieldFiles)
	}

	set := []string{"record.agents=end", "record.agent_sample=25%"}
	_, err := scenario.Load("../../scenarios/wildfire.yaml", scenario.Options{Models: models.All(), Set: set})
	if err == nil || !strings.Contains(err.Error(), "a field is always written whole") {
		t.Errorf("a sample of fields alone: %v", err)
	}
}

func TestFieldOfAModelWithoutStepsIsWrittenAtTheEnd(t *testing.T) {
	o := meadowRun(t, sim.AllAtOnce)
	setup := func(b *sim.Builder, _ *meadowParams) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		sim.DefineField(b, "grass", "", sim.Lattice{Width: 2, Height: 1}).Regrow(0.5, 10)
		return nil
	}
	o.Models = []sim.Model{sim.Define(sim.Model{Name: "meadow", Summary: "only grass", Version: 1}, setup)}
	o.Set = []string{"record.agents=end"}
	complete(t, o)
	want := []string{"3|3000000000|0|0|1.5", "3|3000000000|1|0|1.5"}
	agenttest.CompareRows(t, agenttest.ReadTable(t, o.Out, "grass", meadowColumns()["grass"]), want)
}
