package crash

import (
	"context"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/team"
)

// The environment of a process that is to crash.
const (
	bugVariable  = "SIMNODE_TEST_BUG"
	fileVariable = "SIMNODE_TEST_TRACE"
)

// restarted is the exit code of a process that has restarted.
const restarted = 7

func TestMain(m *testing.M) {
	Init()
	if bug := os.Getenv(bugVariable); bug != "" {
		if Resume() != nil {
			os.Exit(restarted)
		}
		for range 200 { // a trace as long as a node's
			go func() { select {} }()
		}
		if _, err := Start(Orders{Node: "b", Files: []string{os.Getenv(fileVariable)}}); err != nil {
			panic(err)
		}
		job := &control.Job{ID: "job-2", Submitted: 77, Team: team.Job{Failure: team.Failure{Resumed: 1}}}
		Blame(context.Background(), job)
		go commit(bug)
		select {}
	}
	os.Exit(m.Run())
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return 1 + depth(n+1)
}

func commit(bug string) {
	switch bug {
	case "recursion":
		debug.SetMaxStack(1 << 20)
		os.Exit(depth(1))
	case "lock":
		new(sync.Mutex).Unlock()
	case "fatal":
		log.Print("all is well")
		log.Fatal("no way")
	case "stranger":
		Absolve()
	}
	panic("a bug")
}

//simnode:norace the processes only crash
func TestTraceNamesTheJobAndTheCause(t *testing.T) {
	for bug, want := range map[string]string{
		"recursion": "stack overflow in crash.depth (crash_test.go:",
		"lock":      "misuse of a lock in crash.commit (",
		"panic":     "panic (a bug) in crash.commit (",
		"fatal":     "no way) in crash.commit (",
		"stranger":  "",
	} {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "trace")
			cmd := exec.Command(os.Args[0])
			cmd.Env = append(os.Environ(), bugVariable+"="+bug, fileVariable+"="+file)
			if err := cmd.Run(); err == nil {
				t.Fatal("the process did not crash")
			}
			wantsRestart := canRestart && want != ""
			if got := cmd.ProcessState.ExitCode() == restarted; got != wantsRestart && os.Getpagesize() == 4096 {
				t.Errorf("restarted: %t, want %t", got, wantsRestart)
			}
			var trace []byte
			for range wait.Poll(t.Context(), askEvery) {
				if trace, _ = os.ReadFile(file); len(trace) > 0 {
					break
				}
			}
			switch c := Explain(trace, "b"); {
			case c == nil && want == "":
			case c == nil || want == "":
				t.Errorf("the report is %+v for\n%s", c, trace)
			case !strings.Contains(c.Cause, want) || *c != team.Crash{Job: "job-2", Submitted: 77, Resumed: 1, Cause: c.Cause}:
				t.Errorf("the report is %+v, want %q", c, want)
			}
		})
	}
}

func TestOnlyTheJobsOwnFaultsAreReported(t *testing.T) {
	const header = "goroutine 7 gp=0x1 m=0 [running labels:{\"job\": \"job-1 5 0\", \"simnode\": \"x/1\"}]:\n"
	frames := func(functions ...string) string {
		return strings.Join(functions, "(0x1)\n\t/src/file.go:3 +0x1\n") + "(0x1)\n\t/src/file.go:3 +0x1\n"
	}
	for trace, want := range map[string]string{
		"\n" + header + frames("internal/runtime/maps.fatal", "example.com/m.(*T).add"): "concurrent use of a map in m.(*T).add (file.go:3), on node b",

		"\nruntime stack:\n" + frames("runtime.throw", "runtime.sysMapOS") + "\n" + header + frames("main.grow"):                       "",
		"\nruntime stack:\n" + frames("runtime.throw", "runtime.stackalloc", "runtime.newstack") + "\n" + header + frames("main.grow"): "",

		"SIGQUIT: quit\n\n" + header + frames("main.work"):                                                 "",
		"\n" + header + frames("runtime.throw", "runtime.sigpanic", "github.com/dgraph-io/badger/v4.read"): "",
		"": "",
	} {
		got := ""
		if c := Explain([]byte(trace), "b"); c != nil {
			got = c.Cause
		}
		if got != want {
			t.Errorf("got %q, want %q for\n%s", got, want, trace)
		}
	}
}
