package command

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func TestPartsListsAndDescribes(t *testing.T) {
	for command, want := range map[string]string{
		"parts":               "store store 1 simnode holds fuel",
		"parts store":         "add(amount) adds an amount, up to the capacity amount (number in UNIT; at least 0; required)",
		"parts every-part":    "switch_off()",
		"parts distributions": "uniform(low, high)",
		"parts rules":         "once if true",
		"models platforms":    "simnode parts lists",
	} {
		if got := succeeds(t, strings.Fields(command)...); !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%s: %q is missing in\n%s", command, want, got)
		}
	}
	var got struct{ Parts []manual.Topic }
	err := json.Unmarshal([]byte(succeeds(t, "parts", "store", "-o", "json")), &got)
	if err != nil || len(got.Parts) != 1 || got.Parts[0].Settings[0].Name != "capacity" || !got.Parts[0].Settings[0].Required {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestPartsHelpsWithAWrongName(t *testing.T) {
	for command, want := range map[string]string{
		"parts stor":          `did you mean "store"?`,
		"parts weibull":       "described under: distributions",
		"parts --model phold": "not made of parts",
		"parts a b":           "at most one name",
	} {
		if r := simnode(t.Context(), strings.Fields(command)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: got %+v", command, r)
		}
	}
	var out strings.Builder
	if code := Run(t.Context(), []string{"x", "parts"}, &out, &out, probe()); code != BadUsage || !strings.Contains(out.String(), "no model") {
		t.Errorf("exit %d: %s", code, &out)
	}
}

func TestOnlyAModelOfPartsGivesWayToALaterOne(t *testing.T) {
	blank := platform.DefinePart(platform.About{Name: "blank"}, func(*platform.Slot, *struct{}) {})
	mine, queue := platforms.Model(blank), probe()
	mine.Summary, queue.Name = "mine", "queue"
	list := withOwnParts(slices.Concat([]sim.Model{queue}, models.All(), []sim.Model{mine}))
	e := &Env{Models: list}
	if m, _ := e.findModel("platforms"); m.Summary != "mine" || len(list) != len(models.All())+1 {
		t.Errorf("got %q among %d models", m.Summary, len(list))
	}
	if m, _ := e.findModel("queue"); m.Summary != queue.Summary {
		t.Errorf("got %q", m.Summary)
	}
}
