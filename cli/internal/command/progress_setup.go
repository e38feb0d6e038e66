package command

import (
	"fmt"
	"time"
)

// whileSettingUp displays the elapsed setup time until the run reports progress or the returned
// function is called.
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

// showSetUp displays the elapsed setup time if an update is due, and reports whether setup is still
// in progress.
func (p *progress) showSetUp() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if took := p.clock().Sub(p.made); !p.running && took >= firstLine && p.due() {
		p.draw(fmt.Sprintf("setting up (%v elapsed)", took.Truncate(time.Second)))
	}
	return !p.running
}
