package platform

import "fmt"

// FromOutside reports whether the running command is an input, and not a call in a script.
func (p *Platform) FromOutside() bool { return p.outside }

// Decline is Fail for a command that cannot be carried out. An input must not fail the run, since
// it would fail every replay too. So for one, Decline counts it and returns.
func (p *Platform) Decline(format string, args ...any) {
	if !p.outside {
		p.Fail(format, args...)
	}
	p.context.Logf("declined: "+format, args...)
	p.world.declined.counter.Add(p.context, 1)
}

// firstSpawnedID is the least ID of a spawned entity. An event for one that does not exist is
// dropped, whereas one for a lesser ID that never existed fails the run.
const firstSpawnedID = 1 << 60

func (w *World) checkPlatform(id int64) error {
	if id > int64(w.count) && id < firstSpawnedID {
		return fmt.Errorf("there is no platform %d: the scenario's platforms are 1 to %d", id, w.count)
	}
	return nil
}
