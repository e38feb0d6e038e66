package control

import (
	"reflect"
	"slices"
	"testing"
)

func TestSweepStaysCurrentAndKeepsRows(t *testing.T) {
	sweep := func(id string) *Job { return &Job{ID: id, Phase: Initialising, Spec: Spec{Sweep: true}} }
	s := &State{LastEpoch: 1, Jobs: []*Job{
		{ID: "job-1", Phase: Suspended, Away: true, Epoch: 1, Members: []string{"a"}, Boots: []string{"x"}, Owner: []int{0}},
		sweep("job-2"), sweep("job-3"),
	}}
	apply := func(key string, accepted bool, c Command) {
		t.Helper()
		var a Answered
		c.Key = key
		if s, a = s.Apply(c); (a.Error == "") != accepted {
			t.Fatalf("%s: %+v", key, a)
		}
	}
	rows := Command{Sweep: &Sweep{Job: "job-2", Rows: []byte("rows")}}
	apply("out of turn", false, Command{Sweep: &Sweep{Job: "job-3"}})
	apply("start", true, Command{Sweep: &Sweep{Job: "job-2"}})
	apply("resume the earlier job", true, Command{Move: &Move{Job: "job-1", To: Running}})
	apply("rows", true, rows)

	snapshot, _ := MarshalState(s)
	if restored, err := UnmarshalState(snapshot); err != nil || !reflect.DeepEqual(restored, s) {
		t.Fatalf("the snapshot restores %+v, %v", restored, err)
	}
	s.Job("job-2").Rows = slices.Repeat([][]byte{make([]byte, MaxPiece)}, maxRows/MaxPiece)
	apply("too many rows", false, rows)
	apply("stop", true, Command{Move: &Move{Job: "job-2", To: Stopping}})
	apply("late rows", false, rows)
	if s.Job("job-2").Rows == nil || s.Current().ID != "job-1" {
		t.Errorf("the stopped sweep has lost its rows, or kept its turn")
	}
}
