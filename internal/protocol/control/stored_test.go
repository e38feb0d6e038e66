package control

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

// reportState describes what a cluster needs to serve results and to resume jobs.
func reportState(s *State) string {
	var b strings.Builder
	fmt.Fprintln(&b, "cluster", s.Cluster, s.ID, s.Applied, s.NextJob, s.LastEpoch, len(s.Keys))
	for _, bundle := range s.Bundles {
		fmt.Fprintln(&b, "bundle", bundle.Hash, bundle.Size)
	}
	for _, j := range s.Jobs {
		fmt.Fprintln(&b, j.ID, j.Name, j.Phase, j.Submitted, j.Epoch, j.Bundle, j.Members, j.Owner, stored.Hash(j.Result))
		for _, c := range j.Checkpoints {
			fmt.Fprintln(&b, "checkpoint", c.Number, c.Epoch, int64(c.At))
			for _, p := range c.Parts {
				fmt.Fprintln(&b, "part", p.Member, p.Boot, p.Root)
			}
		}
	}
	return b.String()
}

// Each state is what a Raft snapshot contains. Its .txt file is the report of the program that
// wrote it.
func TestStoredStatesDecode(t *testing.T) {
	for _, name := range []string{
		"9c528e1/state-1", "b6332ff/state-2", "20e847e/state-6", "a9e026a/state-8", "5e4d374/state-9",
		"74165cf/state-10", "fb6b626/state-11", "df8868a/state-12", "714b5c41/state-13",
	} {
		path := filepath.Join("testdata", "stored", name)
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		want, err := os.ReadFile(path + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		s, err := UnmarshalState(data)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := reportState(s); got != string(want) {
			t.Errorf("%s: got\n%swant\n%s", name, got, want)
		}
	}
}
