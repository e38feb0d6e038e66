package spotcheck

import (
	"fmt"

	"github.com/simnode/simnode/internal/program/schema"
)

// This file compares the events that setup and the handlers of OnStart schedule. The hashes of a
// sample miss those that come after its end. A restore applies the changes of setup's events, or
// warns of them. Those of OnStart never take effect for an entity that has started.

// mappingOfEvents returns nil if the stored declarations are unknown.
func (s *Sample) mappingOfEvents(now *Sample) *schema.Mapping {
	switch {
	case s.Declarations == nil:
		return nil
	case s.Declarations.Hash == now.Declarations.Hash:
		return schema.Unchanged(now.Declarations.own)
	}
	return s.Declarations.mappingTo(now.Declarations)
}

// setupEditsTo finds no edits if either sample lacks the events of its setup.
func (s *Sample) setupEditsTo(now *Sample) schema.SetupEdits {
	stored, own := schema.UnpackSchedule(s.SetupEvents), schema.UnpackSchedule(now.SetupEvents)
	if m := s.mappingOfEvents(now); m != nil && stored != nil && own != nil {
		return m.SetupEdits(stored, own)
	}
	return schema.SetupEdits{}
}

// excuseOfSetup says why the start may differ although the restore can follow the edit, or returns "".
// A sample does not tell whether an event in its span comes before the checkpoint.
func (c *comparison) excuseOfSetup(common *schema.Tally) string {
	edits := c.change.setup
	switch {
	case len(edits.Phrases) == 0:
	case edits.From < c.was.At && (c.change.Purpose == Run || c.change.Purpose == Fork):
		return "setup has changed its events"
	case edits.Renumbers && common.HasOtherSpawns(c.was.ByName):
		return "with other events from setup, spawned entities get other IDs and random numbers"
	}
	return ""
}

// compareStarts must follow the computing of this program's Start.
func (c *comparison) compareStarts() {
	now := schema.UnpackSchedule(c.now.StartEvents)
	m := c.was.mappingOfEvents(c.now)
	if m == nil || now == nil || c.isCorrected() {
		return
	}
	spawnsAlike := len(c.change.setup.Phrases) == 0 && m.HasSameEvents()
	c.change.Starts = abridge(m.StartEdits(schema.UnpackSchedule(c.was.StartEvents), now, spawnsAlike))
}

// startsCause returns "" unless the handlers of OnStart have changed their events.
func (c *Change) startsCause() string {
	if len(c.Starts.First) == 0 {
		return ""
	}
	return fmt.Sprintf("OnStart has changed %v, which does not take effect for the entities that "+
		"started before the checkpoint (they keep their pending events; Event.Init can add one, "+
		"but only for the entities of setup)", c.Starts)
}

// withStarts adds startsCause to the reason for a refusal.
func (c *Change) withStarts(reason string) string {
	if cause := c.startsCause(); cause != "" {
		return reason + ", and " + cause
	}
	return reason
}
