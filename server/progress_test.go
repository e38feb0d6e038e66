package server

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// Descriptions of waits hide the protocol's terms from users.
func TestDescribeWait(t *testing.T) {
	for awaited, want := range map[string]string{
		"": "", "reports": "", "reports: region 3 of node a at 1s with a bound of 2s": "", "members to complete a cut: b": "",
		"members to stop for this coordinator: a, b":                   "waiting for a, b to be ready",
		"members to stop for this coordinator":                         "waiting for the nodes to be ready",
		"the recorder to complete the results: c":                      "waiting for c to complete the results",
		"the log to commit the end of the job":                         "finishing",
		"queued output to drain: b":                                    "waiting for b to drain queued output",
		"the job to be resumed":                                        "",
		"something else: a":                                            "waiting for something else: a",
		"members to complete a cut that the last coordinator began: a": "waiting for a to reach the point where the last coordinator left off",
		"members to drain their messages and report their state":       "waiting for the nodes to be ready",
	} {
		if got := describeWait(awaited); got != want {
			t.Errorf("%q becomes %q, not %q", awaited, got, want)
		}
	}
	// describeWait covers every step that package control names.
	steps := coordinatorSteps(t)
	if len(steps) < 7 {
		t.Fatalf("%d constants of type step found in package control", len(steps))
	}
	for _, step := range steps {
		if got := describeWait(step + ": a"); strings.Contains(got, "member") || strings.Contains(got, step) {
			t.Errorf("step %q is told as %q", step, got)
		}
	}
}

// coordinatorSteps returns the values of all constants of type step in package control, which does
// not export them.
func coordinatorSteps(t *testing.T) (steps []string) {
	t.Helper()
	paths, err := filepath.Glob("../control/*.go")
	if err != nil {
		t.Fatal(err)
	}
	fset := token.NewFileSet()
	var files []*ast.File
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		f, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	// The constants need no imports, so the errors about missing ones are ignored.
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}}
	pkg, _ := config.Check("control", fset, files, nil)
	for _, name := range pkg.Scope().Names() {
		if c, ok := pkg.Scope().Lookup(name).(*types.Const); ok && c.Type().String() == "control.step" {
			steps = append(steps, constant.StringVal(c.Val()))
		}
	}
	return steps
}

func TestSilentMemberIsNamed(t *testing.T) {
	c := &control.CoordinatorStatus{Leading: true, Job: "job-1", Running: true, Floor: 5, End: 9, Awaited: "reports", Members: []control.MemberStatus{
		{Name: "a", Events: 3}, {Name: "b", Silent: 4999 * time.Millisecond, Events: 4}}}
	if p := measure(c, "job-1"); p == nil || *p != (progress{Now: 5, End: 9, Events: 7}) {
		t.Errorf("%+v", p)
	}
	c.Members[1].Silent = 13 * time.Second
	if p := measure(c, "job-1"); p == nil || p.Waits != "nothing heard from b for 10 s" {
		t.Errorf("%+v", p)
	}
	c.Unsaved = "checkpoint 5 was abandoned"
	if p := measure(c, "job-1"); p == nil || p.Unsaved != c.Unsaved {
		t.Errorf("%+v", p)
	}
	if p := measure(c, "job-2"); p != nil {
		t.Errorf("%+v of another job", p)
	}
}

// A job's progress is remembered while the coordinator does not know it, but does not carry over to
// another epoch.
func TestLastKnown(t *testing.T) {
	var l lastKnown
	look := func(job string, epoch uint64, p progress) progress {
		l.fill(job, epoch, &p)
		return p
	}
	look("job-1", 1, progress{Now: 5, End: 9, Events: 7})
	if p := look("job-1", 1, progress{Waits: "w"}); p != (progress{Now: 5, End: 9, Events: 7, Waits: "w"}) {
		t.Errorf("%+v", p)
	}
	if p := look("job-1", 1, progress{Now: 6, End: 9, Events: 8}); p.Now != 6 || p.Events != 8 {
		t.Errorf("%+v", p)
	}
	for _, other := range []progress{look("job-1", 2, progress{}), look("job-2", 2, progress{})} {
		if other != (progress{}) {
			t.Errorf("%+v", other)
		}
	}
}

func TestStopText(t *testing.T) {
	for at, want := range map[sim.Time]string{
		sim.Time(10*sim.Hour + 13*sim.Minute): "stopped by a user at 10h13m", sim.Time(10*sim.Hour + 13*sim.Minute + 5): "stopped by a user at 10h13m",
		sim.Time(2*sim.Second + 5*sim.Millisecond + 7): "stopped by a user at 2.005s", 0: "stopped by a user at 0s",
	} {
		if got := stopText(&control.Job{}, at); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
