package cputime

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Runnable returns the time for which the threads of this process have had a processor or have
// waited for one. Unlike the processor time, it does not shrink on a busy machine. Where the system
// does not count the waits, it is the processor time.
func Runnable() time.Duration {
	total := used()
	files, _ := filepath.Glob("/proc/self/task/*/schedstat") // the pattern is valid
	for _, file := range files {
		var running, queued int64
		text, _ := os.ReadFile(file)
		_, _ = fmt.Sscan(string(text), &running, &queued) // 0 if the thread has ended
		total += time.Duration(queued)
	}
	return total
}
