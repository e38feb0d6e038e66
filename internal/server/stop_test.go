package server

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

func TestAJobEndsAfterItsStopAsALocalRunDoes(t *testing.T) {
	t.Parallel()
	c := client(t, testCluster(t, 1, nil)[0])
	for _, x := range []struct {
		line           string
		end, afterStop float64
	}{{"lookahead: 0", 3.000000001, 0}, {"", 3.000000001, 0}, {"lookahead: 100 ms", 10, 7}} {
		path := file(t, fmt.Sprintf(`model: platforms
end: 10000 s
%s
templates: {clock: {rules: [{every: 1 s, do: count(ticks)}, {at: 3 s, do: stop()}]}}
platforms: [{template: clock}]
`, x.line))
		want, err := local(t, path, control.Spec{})
		if err != nil {
			t.Fatal(err)
		}
		if s := want.summary; s.EndTime != x.end || s.AfterStop != x.afterStop {
			t.Errorf("ended at %g s, %g s after the stop, want %+v", s.EndTime, s.AfterStop, x)
		}
		job := submit(t, c, path, control.Spec{})
		if p := waitForEnd(t, c, job); p.Phase != control.Done {
			t.Fatalf("%+v", p)
		}
		same(t, fetch(t, c, job), want)
	}
}
