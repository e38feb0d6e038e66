//go:build !linux

package checkpoint

// childVariable marks the test binary as a child process. No test starts one on this system.
const childVariable = "SIMNODE_CHECKPOINT_TEST_CHILD"

func child() {}
