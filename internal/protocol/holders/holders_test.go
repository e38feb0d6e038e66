package holders_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
)

func alive(names string) (nodes []control.Node) {
	for _, name := range strings.Split(names, "") {
		nodes = append(nodes, control.Node{Name: name, Alive: true})
	}
	return nodes
}

func names(nodes []control.Node) (text string) {
	for _, n := range nodes {
		text += n.Name
	}
	return text
}

func jobWith(parts ...control.CheckpointPart) *control.Job {
	return &control.Job{ID: "job-1", Checkpoints: []control.Checkpoint{{Number: 1, Parts: parts}}}
}

func TestOnlyHealthyNodesAreAskedAndTheLastHolderFirst(t *testing.T) {
	nodes := alive("abcdefgh")
	nodes[2].Role = control.Coordinates
	nodes[3].Draining = true
	nodes[4].Faults = control.LowSpace
	nodes[5].Unreached = "h,b"
	nodes[6].Alive = false
	var c holders.Choice
	if got := names(c.Next(&control.Job{}, "b", nodes, 0)); got != "hac" {
		t.Errorf("for the first checkpoint: %s", got)
	}
	job := jobWith(control.CheckpointPart{Member: "b", Partner: "c"})
	if got := names(c.Next(job, "b", nodes, 0)); got != "cha" {
		t.Errorf("for the next: %s", got)
	}
	c.Failed(nodes[2], 0)
	if got := names(c.Next(job, "b", nodes, holders.Pause-1)); got != "ha" {
		t.Errorf("after a failure: %s", got)
	}
	job.Damaged = []control.Damage{{Number: 1, Node: "h"}}
	if got := names(c.Further(job, 0, "b", nodes, holders.Pause)); got != "a" {
		t.Errorf("for a further copy: %s", got)
	}
}

func TestCopiesAreCountedByTheWeakestPart(t *testing.T) {
	job := jobWith(control.CheckpointPart{Member: "a", Partner: "b"}, control.CheckpointPart{Member: "b", Partner: "c"})
	check := func(live, want string) {
		t.Helper()
		count, where := holders.Count(job, alive(live))
		if got := fmt.Sprint(count, where, holders.Gaps(job, "b", alive(live))); got != want {
			t.Errorf("with %s: %s, want %s", live, got, want)
		}
	}
	check("abc", "2 [a b c] []")
	check("bc", "1 [b c] [{job-1 1 0 a }]")
	check("c", "0 [c] []")
	job.Damaged = []control.Damage{{Number: 1, Part: 1, Node: "c"}}
	check("abc", "1 [a b] [{job-1 1 1 c }]")
	job.Checkpoints[0].Parts[1].Archived = true
	check("abc", "2 [a archive b] []")
}
