package control

import "testing"

func TestSampleIsReplacedOnlyByABuildThatHasSeenIt(t *testing.T) {
	s := &State{Jobs: []*Job{{ID: "job-1", Phase: Initialising}}}
	for _, c := range []struct{ was, sample, want string }{{"", "a", "a"}, {"", "b", "a"}, {"a", "ab", "ab"}} {
		var answer Answered
		s, answer = s.Apply(Command{Key: c.sample, SetSample: &SetSample{Job: "job-1", Was: c.was, Sample: c.sample}})
		if got := s.Job("job-1").Sample; got != c.want || (answer.Error == "") != (got == c.sample) {
			t.Errorf("%+v: got sample %q and answer %+v, want %q and an error unless the sample was set",
				c, got, answer, c.want)
		}
	}
}
