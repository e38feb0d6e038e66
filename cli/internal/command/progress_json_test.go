package command

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

func TestProgressForProgramsIsALineOfJSONEach(t *testing.T) {
	var out bytes.Buffer
	p := (&Console{Stderr: &out, progressJSON: true}).NewProgress(false)
	p.clock = func() time.Time { return p.made.Add(barEvery) }
	for range 2 { // the second is not due
		p.show(node.Progress{Now: sim.Time(sim.Second), End: sim.Time(4 * sim.Second), Done: 0.25, Events: 7}, time.Second, 0)
	}
	p.Say(`a "notice"`)
	want := `{"progress":{"done":0.25,"text":"25 %  1s of 4s  7 events/s  3s left","now_s":1,"end_s":4,"events":7}}
{"notice":"a \"notice\""}
`
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}

func TestProgressAndStatusNameThePresentStretch(t *testing.T) {
	var out bytes.Buffer
	p := (&Console{Stderr: &out, progressJSON: true}).NewProgress(false)
	p.clock = func() time.Time { return p.made.Add(barEvery) }
	now := session.Progress{Phase: control.Running, Now: 1, End: 4, Done: 0.25, Wall: time.Second, Stretch: 4}
	p.update("", now)
	if got := out.String(); !strings.Contains(got, `"text":"detail reduced: periods x4  25 %`) || !strings.Contains(got, `"stretch":4`) {
		t.Errorf("the progress is %s", got)
	}
	if !slices.Contains(reached(now), [2]string{"detail", "reduced: periods x4"}) || newProgressJSON(now).Stretch != 4 {
		t.Errorf("the status is %v", reached(now))
	}
}
