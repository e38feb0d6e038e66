package control

import (
	"cmp"
	"slices"
)

// Limits of Job.Stops.
const (
	// KeptStops is the number of entries that are retained.
	KeptStops = 16
	// MaxStop is the maximum length of an entry in bytes.
	MaxStop = 1024
)

// NoteStop is the command that records why a node stopped during a job. The node's own log may have
// disappeared with its machine or pod.
type NoteStop struct {
	Job string `json:"job"`
	// Text starts with the wall time, so that stops sort in the order in which they happened.
	Text string `json:"text"`
}

func (c *NoteStop) check() error {
	return cmp.Or(checkText("job", c.Job, 1, 64), checkText("stop reason", c.Text, 1, MaxStop))
}

func (s *State) noteStop(c *NoteStop) error {
	j, err := s.find(c.Job)
	if err != nil {
		return err
	}
	stops := append(slices.Clone(j.Stops), c.Text)
	slices.Sort(stops)
	stops = slices.Compact(stops)
	j.Stops = stops[max(len(stops)-KeptStops, 0):]
	s.put(j)
	return nil
}
