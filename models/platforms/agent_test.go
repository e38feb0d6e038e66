package platforms_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const climber = `
end: 10 s
messages: {step: {by: length}}
templates:
  climber:
    accepts: {step: {by: {min: -1 m, max: 5 m}}}
    vars: {height: 0 m}
    parts:
      mind: {is: agent, action: step, every: 2 s, reward: height / 1 m, done: height > 6 m, observes: {h: {value: height, max: 4 m}, up: height > 0 m}}
    rules:
      - {on: outside.step, do: height += it.by}
      - {at: 3 s, do: mind.reward(100); mind.ask(); mind.ask()}
      - {when: height < 0 m, do: remove()}
      - {on: removed, do: mind.reward(-50)}
platforms: [{template: climber}]`

func TestAnAgentAsksUntilItIsDoneOrRemoved(t *testing.T) {
	for want, steps := range map[string][]float64{
		"0,0,0,false 0,0,0,false 0,0,100,false 0,0,0,false 0,0,0,false 0,0,0,false": nil,
		"0,0,0,false 4,1,5,false 4,1,107,true":                                      {5, 2},
		"0,0,0,false 0,0,0,false -1,0,-51,true":                                     {0, -1},
	} {
		c := platformtest.New(t, platforms.Model(), climber)
		for i, by := range steps {
			c.Send(sim.Duration(i)*2*sim.Second+1, "climber-1", "step", values{"by": by})
		}
		_, table, _ := strings.Cut(answerIn(t, c.Load().Program, node.Options{}).files, "climber-mind.csv\n")
		var rows []string
		for _, line := range strings.Split(table, "\n")[1:] {
			if cells := strings.SplitN(line, ",", 4); strings.HasSuffix(line, "true") || strings.HasSuffix(line, "false") {
				rows = append(rows, cells[3])
			}
		}
		if got := strings.Join(rows, " "); got != want {
			t.Errorf("after the steps %v:\n%s\nnot %s", steps, table, want)
		}
	}
}

func TestTheRulesOnEndedAddToTheLastRow(t *testing.T) {
	c := platformtest.New(t, platforms.Model(), strings.Replace(climber, "on: removed", "on: mind.ended", 1))
	c.Send(1, "climber-1", "step", values{"by": -1})
	if files := answerIn(t, c.Load().Program, node.Options{}).files; !strings.Contains(files, ",-1,0,-51,true") {
		t.Error(files)
	}
}

func TestMistakesInAnAgentHaveHints(t *testing.T) {
	for _, test := range [][3]string{
		{"action: step", "action: stepp", `did you mean "step"`},
		{"up: height > 0 m", "reward: height", "already has a column named reward"},
		{"up: height > 0 m", "up: position", "take a number from it"},
		{"max: 4 m", "max: height", "must be known before the run"},
		{"max: 4 m", "min: 5 m, max: 4 m", "the range from 5 to 4 is empty"},
		{"done: height > 6 m", "done: height", "true or false"},
		{"    parts:\n", "    parts:\n      other: {is: agent, action: step, observes: {h: height}}\n", "already has an agent"},
	} {
		platformtest.New(t, platforms.Model(), strings.Replace(climber, test[0], test[1], 1)).Refused(test[2])
	}
}

func TestPursuitHasBoundedAgentsAndNeedsNoController(t *testing.T) {
	for agents, set := range map[int]string{1: "params.agents=1", 2: "params.agents=2"} {
		c := example(t, "pursuit", set)
		p := c.Load().Program
		text, _ := json.Marshal(p.Agents)
		if len(p.Agents) != agents || p.Agents[0].Entities[0] != p.Names["pursuer"] || strings.Count(string(text), `"min":-2000,"max":2000`) != 2*agents {
			t.Errorf("with %s: %s", set, text)
		}
		c.Run(2).Expect("caught", 1, 0)
		c.Send(15*sim.Second+1, "pursuer", "steer", values{"east": 0, "north": 0})
		c.Run().Expect("caught", 0, 0)
	}
}

func TestEpisodesShareASetupUnlessItDraws(t *testing.T) {
	text := strings.Replace(string(readFile(t, "../../scenarios/pursuit.yaml")), "model: platforms\n", "", 1)
	for shared, at := range map[bool]string{true: "", false: `at: "point(uniform(0 m, 9 m), 0 m)", `} {
		c := platformtest.New(t, platforms.Model(), strings.Replace(text, "name: evader, ", "name: evader, "+at, 1))
		v, inputs := modeltest.Open(t, c.Model, c.Path), map[*sim.InputInfo]bool{}
		for seed := range uint64(3) {
			p, err := v.Program(seed, false)
			if err != nil {
				t.Fatal(err)
			}
			inputs[p.Inputs[0]], c.Set = true, []string{fmt.Sprint("seed=", seed)}
			if got, want := answerIn(t, p, node.Options{Regions: 2}), answerIn(t, c.Load().Program, node.Options{}); got != want {
				t.Errorf("seed %d: %+v, not %+v", seed, got, want)
			}
		}
		if (len(inputs) == 1) != shared {
			t.Errorf("with %q, three episodes have %d setups", at, len(inputs))
		}
	}
}

func BenchmarkResetPursuit(b *testing.B) {
	v := modeltest.Open(b, platforms.Model(), "../../scenarios/pursuit.yaml")
	for seed := uint64(0); b.Loop(); seed++ {
		p, err := v.Program(seed, false)
		if err != nil {
			b.Fatal(err)
		}
		s, err := node.NewStepper(b.Context(), p, nil, nil)
		if err == nil {
			_, err = s.Run(sim.Time(15*sim.Second+1), nil)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
