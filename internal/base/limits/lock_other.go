//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package limits

import "os"

// lockedByOther always returns false on systems without advisory locks.
func lockedByOther(*os.File) bool { return false }
