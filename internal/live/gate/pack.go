package gate

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// Pack returns the state in a compact form, for a job that resumes a run.
func (s *State) Pack() ([]byte, error) {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid
	err := errors.Join(json.NewEncoder(w).Encode(s), w.Close())
	return b.Bytes(), err
}

// Unpack is the reverse of Pack.
func Unpack(data []byte) (*State, error) {
	s := new(State)
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(r, 32*MaxJournal)).Decode(s) // Recall exceeds MaxJournal
	}
	if err = errors.Join(err, s.Check()); err != nil {
		return nil, fmt.Errorf("the state of the participants cannot be read: %w", err)
	}
	return s, nil
}
