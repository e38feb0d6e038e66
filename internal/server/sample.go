package server

import (
	"maps"
	"sync"
	"time"
)

// sampler estimates the rate of a counter over about the last second, from more frequent readings.
type sampler struct {
	job      string
	old, new sample
}

type sample struct {
	at time.Time
	n  uint64
}

// sampleInterval is the minimum time between two retained samples.
const sampleInterval = 500 * time.Millisecond

// rate takes a reading n of the counter, and returns the counter's rate per second.
func (s *sampler) rate(job string, n uint64, at time.Time) float64 {
	if job != s.job || n < s.new.n {
		s.job = job
		s.old = sample{at, n}
		s.new = sample{at, n}
	}
	span := at.Sub(s.old.at)
	rate := 0.0
	if span > 0 {
		rate = float64(n-s.old.n) / span.Seconds()
	}
	if at.Sub(s.new.at) >= sampleInterval {
		s.old, s.new = s.new, sample{at, n}
	}
	return rate
}

// cache briefly keeps the last progress of each job, so that many watchers share one request.
type cache struct {
	mu    sync.Mutex
	byJob map[string]cachedProgress
}

type cachedProgress struct {
	at time.Time
	p  *progress
}

// cacheTTL is how long cached progress is valid.
const cacheTTL = watchEvery / 2

func (c *cache) get(job string, ask func() *progress) *progress {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.byJob, func(_ string, old cachedProgress) bool { return time.Since(old.at) >= cacheTTL })
	if kept, ok := c.byJob[job]; ok {
		return kept.p
	}
	if c.byJob == nil {
		c.byJob = map[string]cachedProgress{}
	}
	p := ask()
	c.byJob[job] = cachedProgress{time.Now(), p}
	return p
}
