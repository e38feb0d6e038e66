package footprint

import (
	"os"
	"os/exec"
	"testing"
)

//simnode:norace the process only reads /proc
func TestOnlyAParentWithTheSameProgramMakesKin(t *testing.T) {
	const asChild = "SIMNODE_TEST_KIN"
	isChild := os.Getenv(asChild) != ""
	if bytes := heldByKin(); (bytes > 0) != isChild || parentOf(os.Getpid()) != os.Getppid() {
		t.Fatalf("kin hold %d bytes; the parent has the same program: %t", bytes, isChild)
	}
	if isChild {
		return
	}
	cmd := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), asChild+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
