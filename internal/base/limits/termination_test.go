package limits

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

func TestOutOfMemoryIsReportedOnlyNearTheLimit(t *testing.T) {
	for _, c := range []struct {
		before, now int64
		want        string
	}{
		{10, 10, "killed by SIGKILL or out of memory: 10 MiB of the limit of 100 MiB"},
		{90, 90, "killed by SIGKILL or"},
		{99, 96, "out of memory: 96 MiB of the limit of 100 MiB"},
		{60, 80, "out of memory: 80 MiB"},
	} {
		m := memory{limit: 100 * mib, used: c.now * mib}.after(memory{used: c.before * mib})
		if got := ifKilled(m); !strings.HasPrefix(got, c.want) {
			t.Errorf("from %d to %d MiB: %q", c.before, c.now, got)
		}
	}
}

// open opens a log in a new file.
func open(t *testing.T) (l *TerminationLog, name string) {
	t.Helper()
	name = filepath.Join(t.TempDir(), "log")
	t.Setenv(terminationVariable, name)
	l, err := OpenTerminationLog()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.End("") })
	return l, name
}

func TestTheFirstEndReplacesTheMessage(t *testing.T) {
	l, name := open(t)
	if got := read(t, name); !strings.Contains(got, "memory") {
		t.Errorf("at the start: %q", got)
	}
	l.End("done")
	l.End("again")
	if got := read(t, name); got != "done\n" {
		t.Errorf("at the end: %q", got)
	}
}

func TestKilledChildrenAreReported(t *testing.T) {
	const events = "sys/fs/cgroup/memory.events"
	root := tree(map[string]string{groups: "0::/", mounts: mountV2, events: "oom_kill 1"})
	name := filepath.Join(t.TempDir(), "log")
	l, err := openTerminationLog(name, os.O_CREATE, findCgroup(root, "memory"))
	if err != nil {
		t.Fatal(err)
	}
	root[events].Data = []byte("oom_kill 3\n")
	l.End("the run failed")
	if got := read(t, name); got != "out of memory (processes killed: 2)\nthe run failed\n"+
		`diagnosis: {"cause":"killed-for-memory"}`+"\n" {
		t.Errorf("%q", got)
	}
}

func TestALongMessageKeepsItsBeginning(t *testing.T) {
	l, name := open(t)
	line := diagnosis.Of(diagnosis.OtherOut()).Line()
	l.End("why " + strings.Repeat("é", maxMessage) + line)
	if got := read(t, name); !strings.HasSuffix(got, " ..."+line+"\n") {
		t.Errorf("the diagnosis is lost: %q", got)
	}
	if got := read(t, name); len(got) > maxMessage || !utf8.ValidString(got) || !strings.HasPrefix(got, "why é") {
		t.Errorf("%d bytes: %q", len(got), got)
	}
}

func TestOnlyTheFirstProcessWrites(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no advisory locks")
	}
	open(t)
	if second, err := OpenTerminationLog(); second != nil || err != nil {
		t.Errorf("%v, %v", second, err)
	}
}

func TestAFileThatCannotBeUsed(t *testing.T) {
	dir := t.TempDir()
	for name, complains := range map[string]bool{"": false, dir: true, filepath.Join(dir, "no", "log"): true} {
		t.Setenv(terminationVariable, name)
		l, err := OpenTerminationLog()
		if l != nil || (err != nil) != complains {
			t.Errorf("%q: %v, %v", name, l, err)
		}
		l.End("nothing happens")
	}
}

//simnode:race
func TestACrashReplacesTheMessage(t *testing.T) {
	if os.Getenv("CRASH") != "" {
		l, _ := OpenTerminationLog()
		l.mu.Lock()
		l.write(ifKilled(memory{limit: 1 << 40, used: 1 << 39})) // the longest message
		go func() { panic("x") }()
		select {}
	}
	name := filepath.Join(t.TempDir(), "log")
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "CRASH=1", terminationVariable+"="+name)
	if cmd.Run() == nil {
		t.Fatal("no crash")
	}
	if got := read(t, name); !strings.HasPrefix(got, "panic: x") || strings.Contains(got, "memory limit") {
		t.Errorf("%q", got)
	}
}
