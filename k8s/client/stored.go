package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/summary"
)

// This file describes and removes the work at a place in a store. It runs in a transfer pod.

// The directories of a place, as the chart names them.
const (
	checkpointsDir = "checkpoints"
	resultsDir     = "results"
	filesDir       = "tables"
	summaryKey     = resultsDir + "/" + summary.File
)

// The ranks' endings; see rankwork.Ending.
const (
	endingsDir   = checkpointsDir + "/ranks/ended/"
	endingHeader = "simnode ending 1 "
)

// Exit codes of pods.
const (
	codeFailed      = 1
	codeBadUsage    = 2
	codeStopped     = 75
	codeInterrupted = 130
)

// surveyDepth is the number of levels below the top of a store in which SurveyStore finds places.
// A shared claim may hold large trees of other files.
const surveyDepth = 3

// Stored describes the work at a place in a store.
type Stored struct {
	// Path is the place's path below the top of the store. Only a survey sets it.
	Path string `json:"path,omitempty"`
	// Shape is "run" or "sweep".
	Shape string `json:"shape"`
	// State is Done, Partial, Failed or Stopped. The store cannot tell whether pods are at work.
	State State `json:"state"`
	// HasResults is set if the place has complete results. Unless State is Done, they are those of an
	// earlier job.
	HasResults bool `json:"has_results,omitempty"`
	// CheckpointAt is the simulated time of the checkpoint that a run has stored last, or "".
	CheckpointAt string `json:"checkpoint_at,omitempty"`
	// Files and Bytes measure what simnode has written there.
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
	// Others is the number of other files among those.
	Others int `json:"other_files,omitempty"`
	// Programs are those of --build. Only a survey sets them, and includes them in Files and Bytes.
	Programs tablestore.Amount `json:"programs,omitzero"`
	// Owner is the last one for whom pods have worked there.
	Owner study.Owner `json:"owner,omitempty"`
	// Program has worked there last. It is nil if none has.
	Program *study.Program `json:"program,omitempty"`
	// Last is the last job that has worked there.
	Last LastJob `json:"last_job,omitzero"`
}

// LastJob is what a store knows about a job. Images of earlier releases record only a Reason.
type LastJob struct {
	// UID is that of the Job, or empty if its pods did not know it.
	UID string `json:"uid,omitempty"`
	// Started is when its newest pod started.
	Started time.Time `json:"started,omitzero"`
	// Succeeded is set if one of its ranks or parts is done.
	Succeeded bool `json:"succeeded,omitempty"`
	// ExitCode and Reason explain a failure. ExitCode is 0 if the process did not get to say.
	ExitCode int    `json:"exit_code,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// content is an open place.
type content struct {
	*archive.Archive
	where string
	// dirs are the directories that simnode writes to, and sizes holds all their files by key.
	dirs  []string
	sizes map[string]int64
	// own lists the files that simnode has written, sorted.
	own []string
	// shape is that of the summary, or empty if there is no summary of simnode's.
	shape   string
	partial bool
}

// openContent lists the files of a place. It returns nil if simnode has written none there.
func openContent(ctx context.Context, where string) (_ *content, err error) {
	if tablestore.IsMissingDir(where) {
		return nil, nil
	}
	c := &content{where: where, sizes: map[string]int64{}}
	if c.Archive, err = archive.Open(ctx, where); err != nil {
		return nil, err
	}
	if err := c.list(ctx); err != nil || len(c.own) == 0 {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *content) list(ctx context.Context) (err error) {
	if c.dirs, err = c.Dirs(ctx, ""); err != nil {
		return err
	}
	ownDir := regexp.MustCompile(`^(checkpoints|results|scenario-[0-9a-f]{10}|\.uses)$`)
	c.dirs = slices.DeleteFunc(c.dirs, func(name string) bool { return !ownDir.MatchString(name) })
	for _, dir := range c.dirs {
		sizes, err := c.List(ctx, dir)
		if err != nil {
			return err
		}
		for name, size := range sizes {
			c.sizes[dir+"/"+name] = size
		}
	}
	if _, ok := c.sizes[summaryKey]; ok {
		if err := c.readSummary(ctx); err != nil {
			return err
		}
	}
	// Tables and pages count only beside files that nothing but simnode writes.
	certain := regexp.MustCompile(`^(checkpoints/(ranks|attempts|[^/]+-job-\d+)/|results/(ledger|attempts)/|` +
		`scenario-\w+/([^/]+\.simnode$|tables/[0-9a-f]{64})|\.uses/[0-9a-f]{64})`)
	scratch := regexp.MustCompile(`^(checkpoints|results)/(\.(lock$|written|fetching/|probe-|scenario-)|\.?new-results(\.partial)?/|[^/]+\.(tmp|partial)$)`)
	keys := slices.Sorted(maps.Keys(c.sizes))
	if c.shape == "" && !slices.ContainsFunc(keys, certain.MatchString) {
		return nil
	}
	c.own = slices.DeleteFunc(keys, func(key string) bool {
		name, inResults := strings.CutPrefix(key, resultsDir+"/")
		return !certain.MatchString(key) && !scratch.MatchString(key) && !(inResults && isResult(name))
	})
	return nil
}

// head keeps the start of what is written to it, and then fails.
type head struct{ data []byte }

var errEnough = errors.New("the start has been read")

func (h *head) Write(b []byte) (int, error) {
	if h.data = append(h.data, b...); len(h.data) >= 32<<10 {
		return len(b), errEnough
	}
	return len(b), nil
}

// readSummary sets shape and partial. It reads only the first keys, because the summary of a sweep
// can be gigabytes long.
func (c *content) readSummary(ctx context.Context) error {
	var start head
	if err := c.Get(ctx, summaryKey, &start); err != nil && !errors.Is(err, errEnough) {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(start.data))
	token, err := in.Token()
	for object := token == json.Delim('{'); object && err == nil && in.More(); {
		switch token, _ = in.Token(); token {
		case "digest":
			c.shape = "run"
			return nil
		case "output_names":
			c.shape = "sweep"
			return nil
		case "interrupted", "partial":
			err = in.Decode(&c.partial)
		default:
			err = in.Decode(new(json.RawMessage))
		}
	}
	return nil
}

func (c *content) has(prefix string) bool {
	return slices.ContainsFunc(c.own, func(key string) bool { return strings.HasPrefix(key, prefix) })
}

func (c *content) describe(ctx context.Context) (_ *Stored, err error) {
	s := &Stored{Shape: cmp.Or(c.shape, "run"), State: Stopped, Files: len(c.own), Others: len(c.sizes) - len(c.own)}
	for _, key := range c.own {
		s.Bytes += c.sizes[key]
	}
	if c.shape == "" && (c.has(resultsDir+"/ledger/") || c.has(resultsDir+"/"+attempts.Dir+"/")) {
		s.Shape = "sweep"
	}
	history, err := c.attempts(ctx)
	if err != nil {
		return nil, err
	}
	s.HasResults = c.shape != "" && !c.partial
	s.CheckpointAt = c.checkpointAt(ctx)
	s.Last = c.lastJob(ctx, history)
	work := worked(history.Records)
	s.Owner = ownerOf(work)
	if len(work) > 0 {
		s.Program = new(programOf(work[len(work)-1]))
	} else if c.shape != "" {
		s.Program = new(study.Program)
	}
	switch failed := s.Last.Reason != "" && s.Last.ExitCode != codeInterrupted; {
	case s.HasResults && !awaitsResults(work, 0):
		s.State = Done
	case failed:
		s.State = Failed
	case c.shape != "" && c.partial && !awaitsResults(work, codeInterrupted):
		s.State = Partial
	}
	return s, nil
}

// checkpointAt returns Stored.CheckpointAt. A damaged run must not keep a place from being described
// and deleted, so errors are ignored.
func (c *content) checkpointAt(ctx context.Context) string {
	if !c.has(checkpointsDir + "/") {
		return ""
	}
	a, err := archive.Open(ctx, archive.Join(c.where, checkpointsDir))
	if err != nil {
		return ""
	}
	defer a.Close()
	last, _ := attempts.LastCheckpoint(ctx, a)
	if last.Written.IsZero() {
		return ""
	}
	return last.At.String()
}

func (c *content) lastJob(ctx context.Context, h *attempts.History) LastJob {
	if len(h.Records) == 0 && c.shape == "" {
		return LastJob{Reason: c.failureOfRanks(ctx)}
	}
	last := LastJob{UID: h.LastJob(), Started: startOf(h)}
	last.Succeeded = slices.ContainsFunc(h.Latest(last.UID), func(r attempts.Record) bool { return r.End != nil && r.End.Code == 0 })
	if cause := h.Cause(last.UID); cause != nil {
		last.Reason = cause.Name + ": " + cause.Outcome()
		if cause.End != nil {
			last.ExitCode = cause.End.Code
			last.Reason = cause.End.Diagnosis.Reword(last.Reason, wordRemedy)
		}
	}
	return last
}

// failureOfRanks returns the failure in one of the ranks' endings, or "" if it can read none.
// Endings have no order, so they serve only where there are no attempts.
func (c *content) failureOfRanks(ctx context.Context) string {
	for _, key := range c.own {
		var data bytes.Buffer
		var ending struct {
			Failure string `json:"failure"`
		}
		if strings.HasPrefix(key, endingsDir) && c.Get(ctx, key, &data) == nil &&
			stored.Unseal(endingHeader, data.Bytes(), &ending) == nil && ending.Failure != "" {
			return ending.Failure
		}
	}
	return ""
}

// DescribePlace describes the work at a path or URL. It returns nil if there is none.
func DescribePlace(ctx context.Context, where string) (*Stored, error) {
	c, err := openContent(ctx, where)
	if c == nil {
		return nil, err
	}
	defer c.Close()
	return c.describe(ctx)
}

// SurveyStore describes the places below a directory or URL, ordered by path.
func SurveyStore(ctx context.Context, top string) ([]Stored, error) {
	a, err := archive.Open(ctx, top)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	found := []Stored{}
	var visit func(dir string, depth int) error
	visit = func(dir string, depth int) error {
		names, err := a.Dirs(ctx, dir)
		if dir != "" && slices.ContainsFunc(names, marksPlace) {
			var s *Stored
			if s, err = describeWithPrograms(ctx, archive.Join(top, dir)); s != nil {
				s.Path = dir
				found = append(found, *s)
				names = slices.DeleteFunc(names, marksPlace)
			}
		}
		if dir != "" && errors.Is(err, fs.ErrPermission) { // such as lost+found
			return nil
		}
		for _, name := range names {
			if err == nil && depth < surveyDepth && isPathElement(name) {
				err = visit(path.Join(dir, name), depth+1)
			}
		}
		return err
	}
	err = visit("", 0)
	return found, err
}

// describeWithPrograms is DescribePlace for a survey. Programs lie outside the place, but are often
// most of what a study keeps in a store.
func describeWithPrograms(ctx context.Context, where string) (*Stored, error) {
	s, err := DescribePlace(ctx, where)
	if s == nil {
		return nil, err
	}
	held, err := tablestore.Held(ctx, where)
	s.Programs = held.Programs
	s.Files += s.Programs.Files
	s.Bytes += s.Programs.Bytes
	return s, err
}

// marksPlace reports whether a directory of that name may lie directly in a place.
func marksPlace(name string) bool {
	return name == checkpointsDir || name == resultsDir || name == sharing.Notes
}

// isPathElement reports whether the chart allows name in storage.path.
func isPathElement(name string) bool { return regexp.MustCompile(`^\w[\w.-]*$`).MatchString(name) }

// ErasePlace removes the files that simnode has written at a path or URL, and returns what was
// there, or nil if there was nothing. Other files stay, and so do places below this one.
func ErasePlace(ctx context.Context, where string) (*Stored, error) {
	c, err := openContent(ctx, where)
	if c == nil {
		return nil, err
	}
	defer c.Close()
	s, err := c.describe(ctx)
	if err != nil {
		return nil, err
	}
	// What is left after an interruption must not look finished, and must still be recognized.
	order := func(key string) int {
		switch {
		case key == summaryKey || strings.HasPrefix(key, endingsDir):
			return 0
		case path.Dir(key) == resultsDir:
			return 1
		case path.Dir(key) == sharing.Notes: // what is left may need the shared files
			return 3
		}
		return 2
	}
	slices.SortStableFunc(c.own, func(a, b string) int { return order(a) - order(b) })
	for _, key := range c.own {
		if err := c.Delete(ctx, key); err != nil {
			return nil, fmt.Errorf("%w; the data was only partly deleted; repeat the command to delete the rest", err)
		}
	}
	c.RemoveEmptyDirs(ctx, c.dirs)
	return s, nil
}
