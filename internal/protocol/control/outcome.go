package control

// Outcome is how a job has ended.
type Outcome string

// The outcomes of a job. All but OutcomeFailed belong to the phase Done.
const (
	OutcomeDone     Outcome = "done"
	OutcomeStopped  Outcome = "stopped"
	OutcomeTimedOut Outcome = "timed_out"
	OutcomeFailed   Outcome = "failed"
)

// Outcomes counts the jobs that have ended, including those that are no longer retained.
type Outcomes struct {
	Done     uint64 `json:"done,omitempty"`
	Stopped  uint64 `json:"stopped,omitempty"`
	TimedOut uint64 `json:"timed_out,omitempty"`
	Failed   uint64 `json:"failed,omitempty"`
}

func (n *Outcomes) add(o Outcome) {
	switch o {
	case OutcomeDone:
		n.Done++
	case OutcomeStopped:
		n.Stopped++
	case OutcomeTimedOut:
		n.TimedOut++
	case OutcomeFailed:
		n.Failed++
	}
}

// Outcome returns how the job has ended, or "" if it has not. A job that is done has a Reason only
// if it was stopped.
func (j *Job) Outcome() Outcome {
	switch {
	case j.Phase == Failed:
		return OutcomeFailed
	case j.Phase != Done:
		return ""
	case j.Reason == "":
		return OutcomeDone
	case j.Cause == OutOfTime:
		return OutcomeTimedOut
	}
	return OutcomeStopped
}

// Status is a job's phase as users see it. It is "queued" while the job waits in the queue, and
// "stopped" if the job is done without having reached its end.
func (j *Job) Status() string {
	switch {
	case j.Waiting() && j.Phase != Paused:
		return "queued"
	case j.Phase == Done && j.Outcome() != OutcomeDone:
		return "stopped"
	}
	return string(j.Phase)
}
