package limits

import (
	"math"
	"os"
	"runtime"
	"strings"
	"sync"
)

// Processors returns how many threads can be kept busy: GOMAXPROCS, but no more than the whole processors of the cgroup's
// quota, and at least 1. GOMAXPROCS in the environment overrides the quota.
//
// Go rounds the quota up, and to at least 2. That suits servers, whose threads mostly wait. Workers never rest, so they would
// use the quota up early in each period and then all stand still, and with them every node that waits for them.
func Processors() int { return min(runtime.GOMAXPROCS(0), quotaAtStart()) }

// quotaAtStart reads the quota once, since a sweep asks for each of its thousands of runs.
var quotaAtStart = sync.OnceValue(func() int { return ownCgroup("cpu").processors(os.Getenv("GOMAXPROCS")) })

// processors returns the whole processors of the smallest quota, or a very large number if no quota counts.
func (c cgroup) processors(gomaxprocs string) int {
	least := int64(math.MaxInt32)
	if number(gomaxprocs) > 0 {
		return int(least)
	}
	for _, dir := range c.dirs {
		quota, period, _ := strings.Cut(c.text(dir, "cpu.max"), " ")
		if c.v1 {
			quota, period = c.text(dir, "cpu.cfs_quota_us"), c.text(dir, "cpu.cfs_period_us")
		}
		if q, p := number(quota), number(period); q > 0 && p > 0 {
			least = min(least, max(q/p, 1))
		}
	}
	return int(least)
}
