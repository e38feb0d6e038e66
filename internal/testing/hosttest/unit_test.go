//go:build linux

package hosttest

import (
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// unitSetting returns the words of all lines of the systemd unit that set a key.
func unitSetting(t *testing.T, key string) (words []string) {
	t.Helper()
	text, err := os.ReadFile("../../../deploy/simnode.service")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(line, key+"="); ok {
			words = append(words, strings.Fields(value)...)
		}
	}
	return words
}

// unitRestarts waits for the end of a process, and reports whether systemd would start it again.
// The rules are those of Restart=on-failure in systemd.service(5).
func unitRestarts(t *testing.T, p *process) bool {
	t.Helper()
	if restart := unitSetting(t, "Restart"); !slices.Equal(restart, []string{"on-failure"}) {
		t.Fatalf("the unit has Restart=%s", restart)
	}
	if !poll(func() bool { return !p.alive() }) {
		t.Fatalf("the node still runs:\n%s", p.log())
	}
	cmd := p.cmd
	p.kill()
	status := cmd.ProcessState.Sys().(syscall.WaitStatus)
	if status.Signaled() {
		return !slices.Contains([]syscall.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGPIPE}, status.Signal())
	}
	return status.ExitStatus() != 0 && !slices.Contains(unitSetting(t, "RestartPreventExitStatus"), strconv.Itoa(status.ExitStatus()))
}

func TestUnitRestartsACrashedNodeButNotAMisconfiguredOne(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	environment := unitSetting(t, "Environment")
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for name, c := range map[string]struct {
		environment []string
		flag        string
		signal      syscall.Signal
		restarts    bool
	}{
		"crash":                  {environment, "--workers=1", syscall.SIGSEGV, true},
		"crash without the unit": {nil, "--workers=1", syscall.SIGSEGV, false},
		"stop":                   {environment, "--workers=1", syscall.SIGTERM, false},
		"bad setting":            {environment, "--workers=many", 0, false},
		"port in use":            {environment, "--api=" + taken.Addr().String(), 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := &process{t: t, dir: t.TempDir(), name: "a", program: program()}
			p.enter = append([]string{"sh", "-c", `ulimit -c 0 && exec env -u GOTRACEBACK "$@"`, "sh"}, c.environment...)
			p.args = []string{"node", "--name=a", "--bind=127.0.0.1:0", "--api=127.0.0.1:0", c.flag}
			if p.start(); c.signal != 0 {
				if !poll(func() bool { return strings.Contains(p.log(), "API on") }) {
					t.Fatalf("the node did not start:\n%s", p.log())
				}
				p.signal(c.signal)
			}
			if got := unitRestarts(t, p); got != c.restarts {
				t.Errorf("restarted: %v, want %v:\n%.2000s", got, c.restarts, p.log())
			}
		})
	}
}
