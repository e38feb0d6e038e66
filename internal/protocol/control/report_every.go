package control

import "time"

// ReportEvery returns the wall time after which a busy member of a job with so many members reports
// at the latest. It grows beyond 50 members, so that these reports stay at 10,000 a second in all:
// one core of the coordinator takes about five times as many messages. A member also reports
// when it has advanced by half a lookahead, and when it has to wait.
func ReportEvery(members int) time.Duration {
	return max(5*time.Millisecond, time.Duration(members)*100*time.Microsecond)
}

// releaseEvery returns the least wall time between two routine releases. Each member answers one with
// a report and a frame for the recorder, which makes at most 1,500 messages a second in all.
func releaseEvery(members int) time.Duration {
	return max(ReportEvery(members), time.Duration(members)*2*time.Millisecond)
}
