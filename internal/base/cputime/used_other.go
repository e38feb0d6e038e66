//go:build !unix

package cputime

import "time"

// used returns 0, for unknown. The processor time of Windows is too coarse for short work.
func used() time.Duration { return 0 }
