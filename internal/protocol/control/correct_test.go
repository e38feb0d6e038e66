package control

import (
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
)

func TestACorrectedJobGetsANewEpochWithTheRegionsThatItAllows(t *testing.T) {
	for _, sample := range []string{"", "repeat"} {
		s := &State{LastEpoch: 1, Jobs: []*Job{{
			ID: "job-1", Phase: Running, Epoch: 1, Sample: "old", Checkpoints: []Checkpoint{{Number: 3}},
			Members: []string{"a", "b"}, Boots: []string{"1", "1"}, Owner: []int{0, 0, 1, 1},
		}}}
		correct := &Correct{Job: "job-1", Epoch: 1, MostRegions: 1, Sample: sample}
		s, _ = s.Apply(Command{Key: "first", Correct: correct})
		j := s.Job("job-1")
		if regions := j.regionsAfterLoss([]Node{{Name: "a", Workers: 2}}); !j.Waiting() || regions != 1 {
			t.Errorf("got %d regions for %+v, want a waiting job with one", regions, j)
		}
		isRepeat := j.Newest() == nil && j.Sample == "repeat" && j.Spec.Rules == ruleset.Release13
		isKept := j.Newest() != nil && j.Sample == "old" && j.Spec.Rules == 0
		if isRepeat != (sample != "") || isKept != (sample == "") {
			t.Errorf("with the sample %q: got %+v", sample, j)
		}
		if _, answer := s.Apply(Command{Key: "second", Correct: correct}); answer.Error == "" {
			t.Error("a second member has corrected the job again")
		}
	}
}
