package limits

import (
	"math"
	"os"
	"runtime"
	"strings"
	"sync"
)

// Processors returns the number of threads that can be kept busy: GOMAXPROCS, but at most the
// cgroup's quota in whole processors, and at least 1. GOMAXPROCS in the environment overrides the
// quota.
//
// Go rounds the quota up, and to at least 2. That suits servers, whose threads mostly wait. Workers
// are always busy, so they would exhaust the quota early in each period and then all be throttled,
// which would also stall every node that waits for them.
func Processors() int { return min(runtime.GOMAXPROCS(0), quotaAtStart()) }

// quotaAtStart reads the quota only once, because a sweep asks for it in each of thousands of runs.
var quotaAtStart = sync.OnceValue(func() int { return ownCgroup("cpu").processors(os.Getenv("GOMAXPROCS")) })

// processors returns the smallest quota in whole processors, or a very large number if no quota
// applies.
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
