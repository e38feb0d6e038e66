package command

import (
	"bytes"
	"testing"
	"time"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestProgressForProgramsIsALineOfJSONEach(t *testing.T) {
	var out bytes.Buffer
	p := (&Console{Stderr: &out, progressJSON: true}).NewProgress(false)
	p.clock = func() time.Time { return p.made.Add(barEvery) }
	for range 2 { // the second is not due
		p.show(node.Progress{Now: sim.Time(sim.Second), End: sim.Time(4 * sim.Second), Events: 7}, time.Second, 0)
	}
	p.Say(`a "notice"`)
	want := `{"progress":{"done":0.25,"text":"25 %  1s of 4s  7 events/s  3s left","now_s":1,"end_s":4,"events":7}}
{"notice":"a \"notice\""}
`
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
