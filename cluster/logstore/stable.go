package logstore

import "fmt"

// Keys that Raft uses in a stable store.
const (
	KeyTerm     = "CurrentTerm"
	keyVoteTerm = "LastVoteTerm"
	keyVote     = "LastVoteCand"
)

// KeyFormation is the key of the formation: the ID of the cluster that this log belongs to.
const KeyFormation = "Formation"

// Set stores the candidate that Raft voted for. Raft calls it with no other key.
func (l *Log) Set(key, value []byte) error {
	if string(key) != keyVote || len(value) > maxVote {
		return fmt.Errorf("key %q with %d bytes: only %q with at most %d bytes is supported", key, len(value), keyVote, maxVote)
	}
	return l.write("storing a vote", func() error {
		st := l.st
		st.vote, st.voted = string(value), true
		return l.writeState(st)
	})
}

// Get returns the candidate that Raft last voted for.
func (l *Log) Get(key []byte) ([]byte, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if string(key) != keyVote || !l.st.voted {
		return nil, errNotFound
	}
	return []byte(l.st.vote), nil
}

// SetUint64 stores the current term, the term of the last vote or the formation.
func (l *Log) SetUint64(key []byte, value uint64) error {
	return l.write("storing a term", func() error {
		st := l.st
		switch string(key) {
		case KeyTerm:
			st.term = value
		case keyVoteTerm:
			st.voteTerm = value
		case KeyFormation:
			st.formation = value
		default:
			return fmt.Errorf("key %q is not supported", key)
		}
		return l.writeState(st)
	})
}

// GetUint64 returns the current term, the term of the last vote or the formation. A value that was
// never set is 0.
func (l *Log) GetUint64(key []byte) (uint64, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	switch string(key) {
	case KeyTerm:
		return l.st.term, nil
	case keyVoteTerm:
		return l.st.voteTerm, nil
	case KeyFormation:
		return l.st.formation, nil
	}
	return 0, errNotFound
}
