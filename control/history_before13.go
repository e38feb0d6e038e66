package control

// Before version 13, a job kept the date that it had got at its end, and the time of that end was
// not stored. A command with Before13 has that effect still, so that a node which replays it
// reaches the state that another node has in a snapshot of that release.

// adoptDate gives its EndedAt to a job that has ended before version 13, and promises the job its
// date. keep is the State.KeepEnded from which the date was probably computed. If that setting has
// changed since the end, the estimate is limited to the time between the job's last account and
// now.
func (j *Job) adoptDate(keep, now int64) {
	earliest := max(j.Submitted, j.Team.ChargedAt)
	j.Team.EndedAt = min(max(j.Team.KeptUntil-keep, earliest), now)
	j.Team.Promised = j.Team.KeptUntil
}
