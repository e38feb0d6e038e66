//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package limits

import "os"

// taken always returns false on systems without advisory locks.
func taken(*os.File) bool { return false }
