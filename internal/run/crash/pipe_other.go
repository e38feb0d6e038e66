//go:build !linux

package crash

import "os"

func shrink(*os.File) {}
