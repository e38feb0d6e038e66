package workers

import (
	"io"
	"os/exec"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
)

// The test takes the place of the cgroup. Its process only waits for input, as a worker would.
//
//simnode:norace the detector sees only one goroutine
func TestTheGuardKillsNoWorkerForMemoryThatOthersFill(t *testing.T) {
	p := &Process{cmd: exec.Command("cat"), greeting: noGreeting{}}
	if err := p.start(); err != nil {
		t.Fatal(err)
	}
	defer p.end()
	g := &Guard{kills: true, processes: []*Process{p}}
	// An echo shows that the process has begun, and so holds memory.
	if !p.dismiss() {
		t.Fatal("the process takes no input")
	}
	if _, err := p.out.ReadByte(); err != nil {
		t.Fatal(err)
	}
	g.See(limits.Pressure{Used: 1 << 50, Limit: 1 << 50, Full: true, Filling: true})
	if p.starved.Load() {
		t.Error("the worker was killed for what others use")
	}
	g.See(limits.Pressure{Used: 1, Limit: 1, Full: true, Filling: true})
	if !p.starved.Load() {
		t.Error("the worker was not killed for what it uses itself")
	}
}

type noGreeting struct{}

func (noGreeting) Send(io.Writer) error { return nil }
func (noGreeting) Close()               {}
