package control

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/live/gate"
)

// maxCommand is the maximum size of an encoded command in bytes. The largest has a block of
// inputs; a result takes less, even in base64.
const maxCommand = gate.MaxBlock + 8*maxText

// MarshalState encodes a state as JSON, for a snapshot of the log. Equal states give equal bytes.
func MarshalState(s *State) ([]byte, error) {
	data, err := encodeVersioned(logFormat(), s)
	if err != nil {
		return nil, fmt.Errorf("cluster state: %w", err)
	}
	return data, nil
}

// UnmarshalState decodes the output of MarshalState. It refuses a state that violates the
// invariants which commands maintain.
func UnmarshalState(data []byte) (*State, error) {
	s := new(State)
	if err := decodeVersioned(logFormat(), stateDocument, data, s); err != nil {
		return nil, fmt.Errorf("cluster state: %w", err)
	}
	if err := s.check(); err != nil {
		return nil, fmt.Errorf("cluster state: %w", err)
	}
	return s, nil
}

// MarshalCommand encodes a command as JSON, for an entry of the log. It shortens reasons that are
// too long for it.
func MarshalCommand(c Command) ([]byte, error) {
	data, err := encodeVersioned(logFormat(), c.fitted())
	if err != nil {
		return nil, fmt.Errorf("command %q: %w", c.Key, err)
	}
	return data, nil
}

// UnmarshalCommand decodes the output of MarshalCommand. It refuses a command that would be invalid
// in any state.
func UnmarshalCommand(data []byte) (Command, error) {
	var c Command
	if len(data) > maxCommand {
		return c, fmt.Errorf("command of %d bytes: the limit is %d", len(data), maxCommand)
	}
	if err := decodeVersioned(logFormat(), commandDocument, data, &c); err != nil {
		return Command{}, fmt.Errorf("command: %w", err)
	}
	if c.Key == "" {
		return Command{}, fmt.Errorf("command without a key")
	}
	if err := c.check(); err != nil {
		return Command{}, fmt.Errorf("command %.80q: %w", c.Key, err)
	}
	return c, nil
}

// strict decodes one JSON value into v. Unknown fields and a further value are errors.
func strict(data []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return err
	}
	if d.More() {
		return fmt.Errorf("unexpected trailing data at byte %d", d.InputOffset())
	}
	return nil
}

func (s *State) check() error {
	switch {
	case len(s.Jobs) > maxListedJobs:
		return fmt.Errorf("%d jobs: the limit is %d", len(s.Jobs), maxListedJobs)
	case len(s.Keys) > keptKeys:
		return fmt.Errorf("%d answers: the limit is %d", len(s.Keys), keptKeys)
	case len(s.Bundles) > maxListedJobs+MaxIdle:
		return fmt.Errorf("%d bundles: the limit is %d", len(s.Bundles), maxListedJobs+MaxIdle)
	}
	for _, b := range s.Bundles {
		if err := b.check(); err != nil {
			return err
		}
	}
	ids := make(map[string]bool, len(s.Jobs)) // looked up, never iterated
	for _, j := range s.Jobs {
		if err := j.check(s.LastEpoch); err != nil {
			return err
		}
		if ids[j.ID] {
			return fmt.Errorf("%s is listed twice", j.ID)
		}
		ids[j.ID] = true
	}
	return nil
}

func (b *Bundle) check() error {
	switch {
	case b == nil:
		return fmt.Errorf("a bundle is missing")
	case b.Size < 1 || b.Size > MaxBundle || len(b.Data) > b.Size || b.Complete != (len(b.Data) == b.Size):
		return fmt.Errorf("bundle %.12q of %d bytes contains %d, complete is %v", b.Hash, b.Size, len(b.Data), b.Complete)
	}
	return checkHash(b.Hash)
}

func (j *Job) check(last uint64) error {
	if j == nil {
		return fmt.Errorf("a job is missing")
	}
	switch j.Phase {
	case Initialising, Running, Paused, Stopping, Suspending, Suspended, Done, Failed:
	default:
		return fmt.Errorf("job %.64q is in an unknown phase %.40q", j.ID, j.Phase)
	}
	if j.ID == "" || len(j.ID) > 64 || j.Epoch > last || len(j.Result) > MaxResult {
		return fmt.Errorf("job %.64q of epoch %d with a result of %d bytes: the last epoch is %d", j.ID, j.Epoch, len(j.Result), last)
	}
	if err := errors.Join(j.From.check(), j.Gate.Check(), checkApart(j.Apart)); err != nil {
		return fmt.Errorf("%.64q: %w", j.ID, err)
	}
	if err := j.checkSheets(j.Sheets, j.Lacking, len(j.Owner)); err != nil {
		return err
	}
	if j.Epoch == 0 {
		if len(j.Members)+len(j.Boots)+len(j.Owner) > 0 || j.Recorder != 0 || j.Restore != nil || (j.From == nil) != (len(j.Checkpoints) == 0) {
			return fmt.Errorf("%.64q has members but no epoch", j.ID)
		}
		return nil
	}
	if err := checkMembers(j.Members, j.Boots, j.Owner, j.Recorder); err != nil {
		return fmt.Errorf("%.64q: %w", j.ID, err)
	}
	if err := errors.Join(j.checkSaved(), j.Balance.check()); err != nil {
		return fmt.Errorf("%.64q: %w", j.ID, err)
	}
	return nil
}
