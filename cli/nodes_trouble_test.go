package cli

import (
	"bytes"
	"os"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
)

// A run on nodes tells of each checkpoint that the nodes could not store, once, and that none reaches its folder, once
// while that lasts. It asks them, and does not rely on words of their logs.
func TestRunNodesTellsOfTrouble(t *testing.T) {
	k := startCluster(t)
	p := &pack{token: k.token, children: []*child{{at: listening{API: os.Getenv("SIMNODE_CLUSTER")}}}}
	var said bytes.Buffer
	r := &nodesRun{job: &job{progress: (&env{stderr: &said}).newProgress(true)}}
	const again = "; the run continues and will retry\n"
	for _, c := range []struct{ stored, archived, want string }{
		{"", "", ""},
		{"checkpoint 5 was abandoned: no room", "", "checkpoint 5 was abandoned: no room" + again},
		{"checkpoint 5 was abandoned: no room", "", ""},
		{"checkpoint 6 was abandoned: no\x1broom", "", `checkpoint 6 was abandoned: no\x1broom` + again},
		{"", "the disk is full", ""}, // it is known that something is wrong
		{"", "", ""},
	} {
		said.Reset()
		k.trouble = c.archived
		k.put(control.Job{ID: "job-1", Phase: control.Running, Epoch: 1, Checkpoints: []control.Checkpoint{{Number: 4}}}, api.Progress{CheckpointTrouble: c.stored})
		r.tellTrouble(p.job(t.Context(), "job-1"))
		if said.String() != c.want {
			t.Errorf("%+v: it says %q", c, &said)
		}
	}
	r.trouble = "" // a checkpoint has come
	k.trouble = "the disk is full"
	for _, want := range []string{"cannot copy checkpoints to the run directory: the disk is full" + again, ""} {
		said.Reset()
		r.tellTrouble(p.job(t.Context(), "job-1"))
		if said.String() != want {
			t.Errorf("it says %q, not %q", &said, want)
		}
	}
	r.tellTrouble(p.job(t.Context(), "job-2")) // nobody knows it
}
