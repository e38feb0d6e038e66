//go:build unix

package crash

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// bugVariable makes the test program a monitor, whose node commits that bug.
const bugVariable = "SIMNODE_TEST_BUG"

// batchVariable makes that node a rank.
const batchVariable = "SIMNODE_TEST_BATCH"

func isBatch() bool { return os.Getenv(batchVariable) != "" }

func TestMain(m *testing.M) {
	bug := os.Getenv(bugVariable)
	if bug == "" {
		os.Exit(m.Run())
	}
	if link := Attach(); link != nil {
		beNode(link, bug)
	}
	code, err := (&Monitor{IsBatch: isBatch()}).Run()
	if err != nil {
		panic(err)
	}
	os.Exit(code)
}

// beNode commits a bug in each process, until one hears of a crash and prints it.
func beNode(link *Link, bug string) {
	go link.Signals(nil)
	if c := link.Earlier.Crash; c != nil || link.Earlier.Exit != "" || (bug == "return" && link.Earlier.API != "") {
		_ = json.NewEncoder(os.Stdout).Encode(link.Earlier)
		link.Exit()
		os.Exit(0)
	}
	orders := Orders{Node: "b", API: "127.0.0.1:9", TraceFile: "trace", TerminationLog: "termination"}
	job := &control.Job{ID: "job-2", Submitted: 77}
	job.Team.Resumed = 1
	if err := link.Start(orders); err != nil {
		panic(err)
	}
	if bug != "idle" && !isBatch() {
		_ = link.Begin(context.Background(), job)
		Blame(context.Background(), job)
	}
	go commit(link, bug)
	select {}
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return 1 + depth(n+1)
}

func commit(link *Link, bug string) {
	switch bug {
	case "recursion":
		debug.SetMaxStack(1 << 20)
		os.Exit(depth(1))
	case "lock":
		new(sync.Mutex).Unlock()
	case "fatal":
		log.Print("all is well")
		log.Fatal("no way")
	case "print":
		fmt.Println("no shelf")
		os.Exit(75)
	case "exit":
		os.Exit(0)
	case "abort":
		_ = syscall.Kill(os.Getpid(), syscall.SIGABRT)
		time.Sleep(time.Hour)
	case "kill":
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		time.Sleep(time.Hour)
	case "stranger":
		Absolve()
	case "return":
		link.Return()
		fallthrough
	case "on purpose":
		link.Exit()
		os.Exit(74)
	}
	panic("a bug")
}

// monitor runs a monitor to its end in dir, and returns its exit code and its output.
func monitor(t *testing.T, dir, bug string) (code int, stdout []byte, stderr string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), bugVariable+"="+bug, "GOTRACEBACK=single")
	var said strings.Builder
	cmd.Stderr = &said
	stdout, err = cmd.Output()
	if err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), stdout, said.String()
}

//simnode:norace the processes only crash
func TestMonitorRestartsANodeAndNamesTheJobAndTheCause(t *testing.T) {
	for bug, want := range map[string]struct {
		cause    string
		restarts int
	}{
		"recursion": {"stack overflow in crash.depth (monitor_test.go:", 1},
		"lock":      {"misuse of a lock in crash.commit (", 1},
		"panic":     {"panic (a bug) in crash.commit (", 1},
		"fatal":     {"os.Exit or log.Fatal with exit code 1", 1},
		"exit":      {"os.Exit or log.Fatal with exit code 0, on node b", 1},
		"abort":     {"SIGABRT (abort)", 1},
		"kill":      {"died 3 times during this job, last by signal 9", fatalDeaths},
		"stranger":  {"died 3 times during this job, last by panic (a bug)", fatalDeaths},
	} {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			code, stdout, stderr := monitor(t, t.TempDir(), bug)
			var got Earlier
			if err := json.Unmarshal(stdout, &got); err != nil || code != 0 {
				t.Fatalf("exit %d, %v:\n%s", code, err, stderr)
			}
			c := *got.Crash
			if !strings.Contains(c.Cause, want.cause) || c != (team.Crash{Job: "job-2", Submitted: 77, Resumed: 1, Cause: c.Cause}) {
				t.Errorf("the report is %+v, want %q", c, want.cause)
			}
			if n := strings.Count(stderr, "node b is restarted"); n != want.restarts || got.API != "127.0.0.1:9" {
				t.Errorf("%d restarts, want %d, of a node at %q:\n%s", n, want.restarts, got.API, stderr)
			}
		})
	}
}

//simnode:norace the processes only exit
func TestMonitorEndsWithANodeThatNoJobHasEnded(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if code, stdout, stderr := monitor(t, dir, "on purpose"); code != 74 || len(stdout) > 0 {
		t.Errorf("a node that exits on purpose: exit %d: %s%s", code, stdout, stderr)
	}
	if code, stdout, stderr := monitor(t, dir, "return"); code != 0 || len(stdout) == 0 {
		t.Errorf("a node that wants to return: exit %d: %s%s", code, stdout, stderr)
	}
	code, _, stderr := monitor(t, dir, "idle")
	message, _ := os.ReadFile(filepath.Join(dir, "termination"))
	if code != 2 || !strings.HasPrefix(stderr, "panic: a bug") || !strings.HasPrefix(string(message), "panic: a bug") {
		t.Errorf("a node that crashes without a job: exit %d, the message %q: %s", code, message, stderr)
	}
}

func TestTheLastWordsLeaveOutRoutineLinesOfTheLog(t *testing.T) {
	const routine = "time=2027-01-04T02:32:54.671Z level=INFO msg=\"job dropped\"\n"
	const failure = "time=2027-01-04T02:32:54.671Z level=ERROR msg=\"no way\""
	for output, want := range map[string]string{
		"no way\n":                                   "no way",
		"old\n" + routine + "no way:\nnone\n":        "no way:\nnone",
		"no way\n" + routine:                         "no way",
		routine + failure + "\n":                     failure,
		"old\n" + strings.Repeat(routine, lastLines): "",
	} {
		if got := (&tail{end: []byte(output)}).lastWords(); got != want {
			t.Errorf("the last words of %q are %q, want %q", output, got, want)
		}
	}
}

//simnode:norace the processes only exit
func TestMonitorOfABatchStartsAgainOnlyToReportAnExit(t *testing.T) {
	t.Setenv(batchVariable, "1")
	for bug, want := range map[string]struct {
		code int
		exit string
	}{
		"fatal":      {0, "no way"},
		"print":      {0, `exit code 75, after the output "no shelf"`},
		"kill":       {128 + 9, ""},
		"panic":      {2, ""},
		"on purpose": {74, ""},
	} {
		code, stdout, stderr := monitor(t, t.TempDir(), bug)
		var got Earlier
		_ = json.Unmarshal(bytes.TrimPrefix(stdout, []byte("no shelf\n")), &got) // there may be no report
		if code != want.code || !strings.Contains(got.Exit, want.exit) || (got.Exit == "") != (want.exit == "") {
			t.Errorf("%s: exit %d and the report %q, want %+v:\n%s", bug, code, got.Exit, want, stderr)
		}
	}
}

func TestASuspectAnswersOnlyForItsOwnCodeOnAGoroutineWithoutALabel(t *testing.T) {
	for function, isBlamed := range map[string]bool{
		"main.setup.func1":                                   true,
		"github.com/hashicorp/raft.(*Raft).run":              false,
		"github.com/simnode/simnode/internal/server.(*Node)": false,
	} {
		trace := "panic: a bug\n\ngoroutine 9 [running]:\n" + function + "()\n\t/m.go:7\n"
		if c := Explain([]byte(trace), "b", &team.Crash{Job: "job-1"}); (c != nil) != isBlamed {
			t.Errorf("%s: %+v", function, c)
		}
	}
}
