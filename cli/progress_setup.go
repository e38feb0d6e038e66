package cli

import (
	"fmt"
	"time"
)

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
