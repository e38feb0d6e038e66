package command

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/session"
)

//simnode:race
func TestViewThatWasTakenBackStaysOpen(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	succeeds(t, "run", file, "--out", out)
	served, err := session.OpenView("127.0.0.1:0", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer served.Close()
	stored := session.Stored{Models: testModels(), Dirs: []string{out}, Notify: func(string) {}, Progress: func(session.Progress) {}}
	if err := served.Show(t.Context(), stored); err != nil {
		t.Fatal(err)
	}
	v := &viewed{t: t, url: served.URL()}
	v.says(Done, "paused at 5s", "goto", "5s")
	closed := make(chan bool, 1)
	go func() {
		e := &Env{hooks: testHooks{viewIdle: time.Millisecond}}
		e.linger(t.Context(), served, func(text string) { v.stderr.Write([]byte(text)) })
		closed <- true
	}()
	eventually(t, func() bool { return len(closed) > 0 || strings.Contains(v.stderr.String(), "rewound") })
	v.says(Done, "paused at 6s", "step", "1s")
	if len(closed) > 0 {
		t.Fatalf("closed during a pause: %s", v.stderr.String())
	}
	v.says(Done, "ended at 10s", "goto", "end")
	eventually(t, func() bool { return len(closed) > 0 })
}

func TestCommandsFindEntitiesByLabel(t *testing.T) {
	t.Parallel()
	v := startView(t, time.Hour, "run", "queue-network", "--out", t.TempDir(), "--view=127.0.0.1:0", "--paused")
	repair := answerOf[view.Entity](v, "inspect", "Repair")
	if repair.Label != "repair" {
		t.Fatalf("found %+v", repair.Brief)
	}
	v.says(Done, "arrivals at repair (source, ID ", "inspect", "at rep")
	if s := answerOf[view.State](v, "step", "--entity", "repair"); s.Last.Entity != repair.ID {
		t.Errorf("step: %+v", s.Last)
	}
	if trace := answerOf[view.Trace](v, "trace", "repair"); trace.Entity != repair.ID || trace.Name != repair.Name {
		t.Errorf("trace: %+v", trace)
	}
	if s := answerOf[view.State](v, "break", "--entity", "repair"); s.Breakpoints[0].Entity != repair.ID {
		t.Errorf("break: %+v", s.Breakpoints)
	}
	v.says(BadUsage, `entities match "station"; specify one by its name or ID: `, "inspect", "station")
	v.says(BadUsage, `no entity has "\x1b[2J"`, "inspect", "\x1b[2J")
	v.says(BadUsage, "not a valid entity ID", "inspect", " ")
	v.says(BadUsage, "needs a unit, as in 14s, 14min or 14h", "goto", "14")
}
