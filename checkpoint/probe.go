package checkpoint

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/version"
)

// probeVariable is the environment variable that makes a process repair a directory and exit.
const probeVariable = "SIMNODE_CHECKPOINT_PROBE"

// probeSound is the answer of a successful repair. It distinguishes success from the normal exit of
// a program that does not call Probing.
const probeSound = "checkpoint directory is sound"

// probeRequest is the value of probeVariable, as JSON. The process prints a probeAnswer.
type probeRequest struct {
	Dir    string `json:"dir"`
	Memory int64  `json:"memory"`
}

type probeAnswer struct {
	Sound  string       `json:"sound,omitempty"`
	Damage *DamageError `json:"damage,omitempty"`
	Full   *FullError   `json:"full,omitempty"`
	InUse  bool         `json:"in_use,omitempty"`
	Error  string       `json:"error,omitempty"`
}

// Probing must be called first in main and in TestMain. In a process that Probe started, it repairs
// the directory and exits. In any other process it does nothing.
func Probing() {
	request := os.Getenv(probeVariable)
	if request == "" {
		return
	}
	var a probeAnswer
	var r probeRequest
	err := json.Unmarshal([]byte(request), &r)
	if err == nil {
		err = repair(r)
	}
	switch {
	case err == nil:
		a.Sound = probeSound
	case errors.As(err, &a.Damage):
	case errors.As(err, &a.Full):
	case errors.Is(err, ErrInUse):
		a.InUse = true
	default:
		a.Error = err.Error()
	}
	if json.NewEncoder(os.Stdout).Encode(a) != nil {
		os.Exit(1)
	}
	os.Exit(0)
}

// repair opens a directory that was not closed cleanly, verifies its contents, and closes it.
func repair(r probeRequest) error {
	// Take a separate lock: the parent process may have been killed, which releases its lock on the
	// directory.
	lock := filelock.New(filepath.Join(r.Dir, probingName))
	if ok, err := lock.TryLock(); errors.Is(err, fs.ErrNotExist) {
		return damaged(r.Dir, "", "%v", err)
	} else if err != nil {
		return err
	} else if !ok {
		return ErrInUse
	}
	s, err := newStore(Options{Dir: r.Dir, Memory: r.Memory, Log: slog.New(slog.DiscardHandler)}, directoryFormat())
	if err != nil {
		return err
	}
	if err := s.readHead(); err != nil {
		return err
	}
	if err := removeEmpty(r.Dir); err != nil {
		return err
	}
	db, err := openDatabase(r.Dir, max(cmp.Or(r.Memory, defaultMemory), s.sums.Memory), false, s.log)
	if err != nil {
		return damaged(r.Dir, dbName, "%v", err)
	}
	s.db = db
	if err = s.load(); err == nil {
		err = s.Verify(nil)
	}
	if err == nil {
		err = s.writeHead() // adds any checkpoint whose commit was interrupted
	}
	if err != nil {
		return err // the process exits without closing the database
	}
	if err := s.makeRoomToFlush(); err != nil {
		return err
	}
	return s.closeDatabase(nil)
}

// removeEmpty removes empty logs, which the database refuses to open. They result from a crash
// between a log's creation and its first write.
func removeEmpty(dir string) error {
	names, err := dbFiles(dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		if !isLog(name) {
			continue
		}
		path := filepath.Join(dir, dbName, name)
		if info, err := os.Stat(path); err != nil {
			return err
		} else if info.Size() > 0 {
			continue
		}
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	return nil
}

// Probe repairs a directory that was not closed cleanly. Damaged files can crash the database, so
// Probe runs the program again as a child process, in which Probing does the work. Such a crash,
// like any other damage, gives a *DamageError. The caller must hold the directory's lock. memory is
// as Options.Memory.
func Probe(dir string, memory int64) error {
	cmd, err := version.Command()
	if err != nil {
		return fmt.Errorf("checkpoint directory %s was not closed cleanly and must be checked: %w", dir, err)
	}
	request, err := json.Marshal(probeRequest{dir, memory})
	if err != nil {
		return err
	}
	var stdout, stderr bytes.Buffer
	program := cmd.Args[0]
	cmd.Env = append(os.Environ(), probeVariable+"="+string(request))
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		return fmt.Errorf("checkpoint directory %s was not closed cleanly and must be checked: start %s: %w", dir, program, err)
	}
	if err != nil && wasKilled(cmd.ProcessState) {
		return fmt.Errorf("checkpoint directory %s was not closed cleanly, and the recovery process was terminated: %w", dir, err)
	}
	if err != nil {
		firstLine, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n")
		return damaged(dir, dbName, "the database crashes when opening it: %v: %s", err, firstLine)
	}
	var a probeAnswer
	if err := json.Unmarshal(stdout.Bytes(), &a); err != nil {
		return fmt.Errorf("checkpoint directory %s was not closed cleanly and must be checked, but %s does not call checkpoint.Probing when it starts", dir, program)
	}
	switch {
	case a.Sound == probeSound:
		return nil
	case a.Damage != nil:
		return a.Damage
	case a.Full != nil:
		return a.Full
	case a.InUse:
		return fmt.Errorf("checkpoint directory %s was not closed cleanly and is %w", dir, ErrInUse)
	}
	return fmt.Errorf("checkpoint directory %s was not closed cleanly and cannot be recovered: %s", dir, a.Error)
}

// recoverUnclean repairs a directory that was not closed cleanly.
func (s *Store) recoverUnclean(memory int64) error {
	if s.readOnly {
		return s.recoverReadOnly(memory)
	}
	if err := s.checkSpaceToOpen(); err != nil {
		return err
	}
	if err := Probe(s.dir, memory); err != nil {
		return err
	}
	if err := s.readHead(); err != nil {
		return err
	}
	if !s.sums.Clean {
		return damaged(s.dir, sumsName, "it was not updated")
	}
	return nil
}

// recoverReadOnly repairs the directory of a read-only store under a temporary exclusive lock.
func (s *Store) recoverReadOnly(memory int64) error {
	busy := fmt.Errorf("checkpoint directory %s was not closed cleanly and is %w", s.dir, ErrInUse)
	if err := s.asWriter(busy, func() error { return s.recoverUnclean(memory) }); err != nil {
		return err
	}
	// Another process may have opened the directory for writing while asWriter exchanged the
	// exclusive lock for the shared one.
	if err := s.readHead(); err != nil {
		return err
	}
	if !s.sums.Clean {
		return busy
	}
	return nil
}

// asWriter lets a read-only store call write: it exchanges the shared lock for the exclusive one,
// and exchanges them back if write succeeds. It returns busy if others use the directory.
func (s *Store) asWriter(busy error, write func() error) error {
	if err := s.lock.Close(); err != nil {
		return err
	}
	if ok, err := s.lock.TryLock(); err != nil || !ok {
		return errors.Join(busy, err)
	}
	if err := s.checkWritable(); err != nil {
		return err
	}
	s.readOnly = false
	err := write()
	s.readOnly = true
	if err != nil {
		return err
	}
	if err := s.lock.Close(); err != nil {
		return err
	}
	if ok, err := s.lock.TryRLock(); err != nil || !ok {
		return errors.Join(busy, err)
	}
	return nil
}
