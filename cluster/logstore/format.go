package logstore

import "github.com/simnode/simnode/internal/base/stored"

// logFormat lists the migrations of a log directory. Open runs them in place before it reads any
// segment.
func logFormat() stored.Format[logFiles] {
	return stored.Format[logFiles]{Oldest: 2}
}

// logFiles is the argument of a migration. The migration must sync what it writes to disk. Its
// changes to the state field are then stored atomically with the new version.
type logFiles struct {
	disk  Disk
	state *state
}

// upgrade migrates the log to the current version of format.
func (l *Log) upgrade(format stored.Format[logFiles]) error {
	return format.UpgradeInPlace("raft log "+l.disk.Path(""), l.st.version, logFiles{l.disk, &l.st}, func(version int) error {
		l.st.version = version
		return l.writeState(l.st)
	})
}
