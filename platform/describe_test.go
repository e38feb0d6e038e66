package platform_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// dial has names and units that depend on its settings, and needs what a small scenario lacks.
func dial(example string) platform.Part {
	type angle struct {
		Off float64 `param:"off" unit:"deg" doc:"how far off"`
	}
	type settings struct {
		Top   platform.Number         `unit:"own" above:"0" doc:"the end of the scale"`
		Marks []string                `optional:"yes"`
		Reach platform.Number         `unit:"m" min:"1 m" enum:"horizon" default:"horizon"`
		Gain  platform.Formula[angle] `default:"1"`
		Face  string                  `enum:"round,square" default:"round"`
		Chart scenario.Node           `optional:"yes"`
	}
	type turn struct {
		Mark platform.Text `param:"mark"`
		Rate float64       `param:"rate" unit:"own/s" min:"0" optional:"yes"`
	}
	return platform.DefinePart(platform.About{Name: "dial", Example: example}, func(s *platform.Slot, set *settings) {
		platform.Need[platform.Store](s, platform.StoreRole, "store")
		if set.Chart.Exists() {
			scenario.ReadFile(set.Chart, func([]byte) (int, error) { panic("a file was read") })
		}
		platform.Command(s, "turn", "", func(*platform.Platform, turn) {}).Choices(set.Marks...)
		platform.DefineCommonSignal[angle](s, "jolted", "")
		for _, mark := range set.Marks {
			platform.DefineSignal[sim.None](s, mark, "")
		}
		s.Inbox()
	})
}

func topicOf(part platform.Part) manual.Topic {
	return manual.Of(platform.NewModel(sim.Model{Name: "mine"}, part))[0]
}

func TestManualTellsWhatDependsOnTheScenario(t *testing.T) {
	for _, example := range []string{
		"{is: dial, top: 5 km, marks: [low, high], chart: describe_test.go}",
		"is: dial\ntop: 5 km\nmarks:\n  - low\n  - high",
	} {
		data, _ := json.Marshal(topicOf(dial(example)))
		for _, want := range []string{
			`{"name":"top","type":"number","unit":"UNIT","allowed":"more than 0","required":true,"note":"may vary"`,
			`{"name":"reach","type":"length","unit":"m","allowed":"at least 1 m, or horizon","default":"horizon"`,
			`"fields":[{"name":"off","type":"angle","unit":"deg","doc":"how far off"}]`,
			`{"name":"face","type":"text","allowed":"round or square","default":"round"}`,
			`"call":"turn(mark[, rate])"`,
			`"allowed":"in the example, low or high"`,
			`{"name":"rate","type":"number","unit":"UNIT/s","allowed":"at least 0"}`,
			`{"name":"low","note":"only with settings like those of the example"}`,
			`{"name":"MESSAGE","note":"one for each type under messages"`,
			`"common_events":[{"name":"jolted"`,
		} {
			if !strings.Contains(string(data), want) {
				t.Errorf("%s is missing in %s", want, data)
			}
		}
	}
}

func TestManualDescribesAPartWithoutAUsableExample(t *testing.T) {
	for _, example := range []string{"", "{is: dial", "{top: 1}", "[1, 2]", "{is: dial, top: 1 +}"} {
		if got := topicOf(dial(example)); got.Incomplete || len(got.Commands) != 1 || len(got.Settings) != 6 {
			t.Errorf("with %q: %+v", example, got)
		}
	}
}

func TestManualSaysThatAPartCannotBeInstalled(t *testing.T) {
	type badSetting struct {
		C chan int `default:"1"`
	}
	for _, part := range []platform.Part{
		platform.DefinePart(platform.About{Name: "bad"}, func(*platform.Slot, *struct{}) { panic("no") }),
		platform.DefinePart(platform.About{Name: "bad"}, func(*platform.Slot, *badSetting) {}),
	} {
		if got := topicOf(part); !got.Incomplete {
			t.Errorf("got %+v", got)
		}
	}
}
