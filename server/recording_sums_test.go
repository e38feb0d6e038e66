package server

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/control"
)

// countingScenario makes 100,000 increments, and takes a statement for a rule at 70 s.
const countingScenario = `model: platforms
end: 100 s
lookahead: 25 s
space: {kind: plane, max: [10 km, 10 km]}
record: {report: false}
templates:
  meter:
    rules: [{every: exponential(0.1 s), do: "count(a); count(a, 3); count(a); count(b, label=now > 50 s); count(a)"}]
  odd:
    rules: [{every: 70 s, do: %q}]
platforms: [{template: meter, count: 20, in: everywhere}, {template: odd, count: 1, in: everywhere}]
`

func TestMembersThatSumIncrementsChangeNoFile(t *testing.T) {
	t.Parallel()
	c := client(t, testCluster(t, 2, nil)[0])
	for _, x := range []struct {
		statement string
		fails     bool
	}{
		{"count(a)", false},
		{"count(a, 9e15); count(a, 9e15)", false},
		{"count(c, label=now / (1000 s))", true},
	} {
		path := file(t, fmt.Sprintf(countingScenario, x.statement))
		want, err := local(t, path, control.Spec{})
		if (err != nil) != x.fails {
			t.Fatalf("%s: error %v", x.statement, err)
		}
		job := submit(t, c, path, control.Spec{})
		waitForEnd(t, c, job)
		same(t, fetch(t, c, job), want)
	}
}
