package control

// Before version 13, a job's date of expiry was fixed when the job ended, and the time of that end
// was not stored. A command with Before13 still has that effect, so that a node which replays the
// command reaches the state that another node has in a snapshot of that release.

// adoptDate estimates EndedAt for a job that has ended before version 13, and makes the job's
// present date of expiry its Promised date. keep is the State.KeepEnded from which that date was
// probably computed. The setting may have changed since the end, so the estimate is limited to the
// time between the job's last account and now.
func (j *Job) adoptDate(keep, now int64) {
	earliest := max(j.Submitted, j.Team.ChargedAt)
	j.Team.EndedAt = min(max(j.Team.KeptUntil-keep, earliest), now)
	j.Team.Promised = j.Team.KeptUntil
}
