package crash

import (
	"strings"
	"testing"
)

func TestOnlyTheJobsOwnFaultsAreReported(t *testing.T) {
	const header = "goroutine 7 gp=0x1 m=0 [running] {job: \"job-1 5 0\", simnode: x/1}:\n"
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
		if c := Explain([]byte(trace), "b", nil); c != nil {
			got = c.Cause
		}
		if got != want {
			t.Errorf("got %q, want %q for\n%s", got, want, trace)
		}
	}
}
