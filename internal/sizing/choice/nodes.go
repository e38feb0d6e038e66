package choice

import "time"

// Nodes exchange messages in each window, and cannot speculate. So a job whose windows hold little
// work is faster on one of them.

// returnFactor is how many times more work a job needs to leave one node than to move there. It keeps
// a load near the threshold from moving the job back and forth.
const returnFactor = 4

// Stint is what a job has done in some wall time.
type Stint struct {
	Work
	Took time.Duration
	// Workers is the number of workers of one node.
	Workers int
	// Rest is the simulated time that is left, as a multiple of the stint.
	Rest float64
}

// SuitsOneNode reports whether a job on several nodes should move to one. The counts must show that
// exchanges outweigh the work, and the wall time that the nodes have indeed gained nothing.
func (s Stint) SuitsOneNode() bool {
	const mostIdle = 256 // a job that is slower still waits for something else, such as a participant
	isSparse := s.onOneNode(time.Duration(s.shares())*ShareTime) < s.exchanges()
	isSlow := 2*s.onOneNode(s.Busy) < s.Took && s.Took < mostIdle*s.exchanges()
	return isSparse && isSlow && s.Rest >= 1
}

// IsFarTooSparse reports whether even a short stint leaves no doubt about that: a window holds hardly
// more than one event, and much of the run is left.
func (s Stint) IsFarTooSparse() bool {
	const fewEvents, longRest = 4, 4
	return s.SuitsOneNode() && s.Events < fewEvents*s.Windows && 8*s.onOneNode(s.Busy) < s.Took && s.Rest >= longRest
}

// SuitsSeveralNodes reports whether a job that has moved to one node should use the others again.
func (s Stint) SuitsSeveralNodes() bool {
	return s.onOneNode(time.Duration(s.shares())*ShareTime) > returnFactor*s.exchanges() && s.Rest >= 1
}

// onOneNode returns the wall time for some work on one node, where speculation gains about half the
// number of workers.
func (s Stint) onOneNode(work time.Duration) time.Duration {
	return work / time.Duration(max(s.Workers/2, 1))
}

// exchanges returns the least wall time that nodes need for the stint's windows.
func (s Stint) exchanges() time.Duration { return time.Duration(s.Windows) * Usual(0).Promises(2) }
