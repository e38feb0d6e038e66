package command

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/view"
)

func TestValidateAndTheSummaryCountAgents(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"validate"}, {"run", "--end", "2s", "--record", "off"}} {
		args = append(args, "vicsek", "--set", "params.birds=2500")
		var size struct {
			Entities int `json:"entities"`
			Agents   int `json:"swarm_agents"`
		}
		decode(t, simnode(t.Context(), append(args, "-o", "json")...), &size)
		if text := simnode(t.Context(), args...).stdout; size.Agents != 2500 || size.Entities > 10 || !strings.Contains(text, " 2,500") {
			t.Errorf("%s gives %+v and\n%s", args[0], size, text)
		}
	}
}

func TestInspectFindsAndListsAgents(t *testing.T) {
	t.Parallel()
	v := startView(t, time.Hour, "run", "vicsek", "--set", "params.birds=2500", "--regions", "2",
		"--out", t.TempDir(), "--view=127.0.0.1:0", "--paused")
	v.says(Done, "paused at 2s", "goto", "2s")
	bird := answerOf[view.Entity](v, "inspect", "bird 2")
	if bird.Label != "bird 2" || bird.State[0].Value != "2" || answerOf[view.Entity](v, "inspect", "2").ID != bird.ID {
		t.Errorf("found %+v", bird)
	}
	v.says(Done, "held by  block ", "inspect", "birds 2500")
	v.says(Done, "block 2 (birds, ID 2) at 2s", "inspect", "block 2")
	v.says(BadUsage, `2500 agents or entities match "birds"; specify one, as in "bird 1": bird 1, bird 2, `, "inspect", "birds")
}
