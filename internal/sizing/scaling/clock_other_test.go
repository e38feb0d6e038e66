//go:build !linux

package scaling

import "time"

func threadClock() time.Time { return time.Now() }
