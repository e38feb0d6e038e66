//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package limits

import "os"

// taken is false where files have no advisory locks.
func taken(*os.File) bool { return false }
