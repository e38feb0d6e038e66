//go:build !unix

package supervisor

import "os/exec"

// ownGroup keeps signals of the terminal from a process, where that can be told.
func ownGroup(*exec.Cmd) {}
