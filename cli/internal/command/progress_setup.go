package command

import (
	"context"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

// whileSettingUp displays the elapsed setup time until the run reports progress or the returned
// function is called.
func (p *progress) whileSettingUp() (end func()) {
	if p.quiet {
		return p.close
	}
	stop := wait.Beside(context.Background(), func(ctx context.Context) {
		for tick := time.Tick(barEvery); p.showSetUp() && wait.For(ctx, tick); {
		}
	})
	return func() {
		stop()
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
