package summary

import (
	"bytes"
	"os"
	"os/exec"
	"runtime"
	"testing"
)

//simnode:norace its child process only reports its memory
func TestPeakRSSExcludesTheParent(t *testing.T) {
	const size, child = 192 << 20, "SIMNODE_TEST_CHILD"
	if os.Getenv(child) != "" {
		if peak := PeakRSS(); peak < 1<<20 || peak >= size {
			t.Fatalf("the child's peak is %d bytes", peak)
		}
		return
	}
	ballast := bytes.Repeat([]byte{1}, size)
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), child+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	runtime.KeepAlive(ballast)
}
