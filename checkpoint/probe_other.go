//go:build !unix

package checkpoint

import "os"

// stopped always returns false: this system cannot tell a killed process from a crashed one.
func stopped(*os.ProcessState) bool { return false }
