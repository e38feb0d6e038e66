package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
)

// noteMotionOf is called where a script reads the speed or the course of a record. r may be nil.
func (r *rule) noteMotionOf(record *script.Layout) {
	if r != nil && len(r.triggers) == 1 && r.triggers[0] != nil && r.triggers[0].layout == record {
		r.readsMotion = true
	}
}

// refuseMotionOfNewTracks refuses a rule that reads the speed or the course of a track which always
// has only one position. Both would be 0.
func (c *compiler) refuseMotionOfNewTracks() {
	for _, t := range c.world.templates {
		for _, tracker := range t.slots {
			if !t.confirmsWithoutMotion(tracker) {
				continue
			}
			confirmed := firstWith(tracker.signals, func(s *signal) bool { return s.name == "confirmed" })
			for _, r := range t.rules {
				if r.readsMotion && len(r.triggers) == 1 && r.triggers[0] == confirmed {
					r.node.Get("on").Warn(warning.Refused, "give "+tracker.name+" the setting \"confirm: 2\"",
						"%s confirms a track at its first hit, which tells no speed or course", tracker.name)
				}
			}
		}
	}
}

// confirmsWithoutMotion reports whether a part is a tracker that gives each new track the speed 0,
// and whose tracks scripts know only as the records of its events.
func (t *template) confirmsWithoutMotion(s *Slot) bool {
	if s.part.Name != "tracker" || s.Setting("confirm").Exists() || s.Setting("unknowns").Exists() {
		return false
	}
	mayTellMotion := func(o *Slot) bool {
		return o.part.Role == SensorRole && (o.part.Name != "sensor" || t.watchOf(o) != nil)
	}
	return !slices.ContainsFunc(t.slots, mayTellMotion) &&
		!slices.ContainsFunc([]string{"tracks", "nearest", "track"}, s.Uses)
}
