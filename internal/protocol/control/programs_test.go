package control

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
)

// withPrograms returns workers with the given programs.
func withPrograms(programs ...team.Program) []Node {
	nodes := workers(make([]Health, len(programs))...)
	for i := range nodes {
		nodes[i].Program = programs[i]
	}
	return nodes
}

// settle lets a new leader with some nodes act on a state, and applies the suspensions that it
// proposes.
func settle(t *testing.T, s *State, nodes []Node) *State {
	c := NewCoordinator(nodes[0].Name, Config{})
	c.StepAll(0, []Input{Applied{s}, Members{Nodes: nodes}, Lead{1}})
	for now := time.Millisecond; now < 10*time.Millisecond; now += time.Millisecond {
		for _, out := range c.StepAll(now, []Input{Applied{s}, Tick{}}) {
			if p, ok := out.(Propose); ok && p.Command.SetAside != nil {
				s = do(t, s, p.Command)
			}
		}
	}
	return s
}

func TestAJobWaitsForItsOwnerOnceItsProgramIsGone(t *testing.T) {
	t.Parallel()
	s := withCheckpoint(t)
	running := *s.Job("job-1")
	running.Programs = team.Programs{"old"}
	s.put(&running)
	for _, job := range []Submit{
		{Programs: team.Programs{"old"}},
		{Programs: team.Programs{"old"}, Spec: Spec{Sweep: true}},
		{}, // a built-in model
	} {
		job.Bundle = running.Bundle
		s = do(t, s, Command{Submit: &job})
	}
	causes := func(s *State) (list []Cause) {
		for _, j := range s.Jobs {
			list = append(list, j.Cause)
		}
		return list
	}

	mixed := withPrograms("new", "old")
	if got := causes(settle(t, s, mixed)); slices.Contains(got, team.OtherProgram) {
		t.Errorf("while a node has the program, the causes are %q", got)
	}
	if takers := s.Job("job-2").Takers(mixed); len(takers) != 1 || takers[0].Program != "old" {
		t.Errorf("the job may run on %+v", takers)
	}

	restarted := withPrograms("new", "new")
	s = settle(t, s, restarted)
	if got := causes(s); !slices.Equal(got, []Cause{team.OtherProgram, team.OtherProgram, team.OtherProgram, ""}) {
		t.Fatalf("after the restart, the causes are %q", got)
	}
	snapshot, err := MarshalState(s)
	if err == nil {
		s, err = UnmarshalState(snapshot)
	}
	if err != nil {
		t.Fatal(err)
	}
	refused(t, s, Command{Key: "back", Move: &Move{Job: "job-1", To: Running, Cause: LacksNodes}}, "cannot become")
	for _, id := range []string{"job-1", "job-2", "job-3"} {
		s = do(t, s, Command{Resume: &team.Resume{Job: id, Programs: ProgramsOf(restarted, "new")}})
		j := settle(t, s, restarted).Job(id)
		if hasRun := id == "job-1"; !j.Waiting() || j.Away != hasRun || (j.Newest() != nil) != hasRun || len(j.Takers(restarted)) != 2 {
			t.Errorf("after its resume, %s is %+v", id, j)
		}
	}
}
