//go:build !unix

package checkpoint

import "os"

// wasKilled always returns false: this system cannot tell a killed process from a crashed one.
func wasKilled(*os.ProcessState) bool { return false }
