package cli

import (
	"fmt"
	"time"
)

// whileLoading shows that the scenario of a run is being set up, until the function that it returns is called.
func (e *env) whileLoading(quiet bool) (end func()) {
	e.loading = e.newProgress(quiet)
	return e.loading.whileSettingUp()
}

// jobProgress is the progress of a job that begins now. Its lines keep step with those shown while loading.
func (e *env) jobProgress(quiet bool) *progress {
	p := e.newProgress(quiet)
	if before := e.loading; before != nil {
		before.mu.Lock()
		defer before.mu.Unlock()
		p.made, p.next = before.made, before.next
	}
	return p
}

// whileSettingUp shows for how long a run has been set up, until it tells how far it is or the function that this
// returns is called.
func (p *progress) whileSettingUp() (end func()) {
	if p.quiet {
		return func() {}
	}
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(barEvery)
		defer tick.Stop()
		for p.showSetUp() {
			select {
			case <-stop:
				return
			case <-tick.C:
			}
		}
	}()
	return func() {
		close(stop)
		<-ended
		p.close()
	}
}

// showSetUp shows that the run is being set up if it is time to, and tells whether it still is.
func (p *progress) showSetUp() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if took := p.clock().Sub(p.made); !p.running && took >= firstLine && p.due() {
		p.draw(fmt.Sprintf("setting up (%v elapsed)", took.Truncate(time.Second)))
	}
	return !p.running
}

// endSetUp stops showing that the run is being set up, for a run that ended before it reported any progress.
func (p *progress) endSetUp() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = true
	p.clear()
}
