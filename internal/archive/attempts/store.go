package attempts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
)

const (
	// Dir is the directory of the records in a store.
	Dir = "attempts"
	// releasedDir is where earlier releases keep the notes of ranks, one line in each object.
	releasedDir = "ranks/stops"
	// timeLayout makes the names of objects sort by time.
	timeLayout = "20060102T150405.000000Z"

	// keptPerName and keptInAll are the numbers of records that a store keeps.
	keptPerName = 8
	keptInAll   = 1000
	// maxText is the length in bytes of the longest message or note, and maxNotes the number of
	// notes in a record. Together they keep a record below maxSize bytes.
	maxText  = 4096
	maxNotes = 8
	maxSize  = 256 << 10
	// readers is the number of objects that are read at once.
	readers = 16
)

// entry is a record in a listing.
type entry struct {
	key string
	// name is safeName of the record's Name.
	name    string
	started time.Time
}

// safeName returns name with only characters that every store accepts.
func safeName(name string) string {
	name = regexp.MustCompile(`[^\w.-]`).ReplaceAllString(name, "_")
	return name[:min(len(name), 100)]
}

func (r *Record) key() string {
	return Dir + "/" + r.Started.UTC().Format(timeLayout) + "-" + safeName(r.Name) + ".json"
}

// list returns the records of a store, oldest first. It ignores all other objects.
func list(ctx context.Context, a *archive.Archive) (entries []entry, err error) {
	sizes, err := a.List(ctx, Dir)
	for _, object := range slices.Sorted(maps.Keys(sizes)) {
		base, isJSON := strings.CutSuffix(object, ".json")
		when, name, _ := strings.Cut(base, "-")
		if started, err := time.Parse(timeLayout, when); err == nil && isJSON && sizes[object] <= maxSize {
			entries = append(entries, entry{Dir + "/" + object, name, started})
		}
	}
	return entries, err
}

// fetch returns the content of objects, in order. It leaves out those that have been removed.
func fetch(ctx context.Context, a *archive.Archive, keys []string) ([][]byte, error) {
	contents, errs := make([][]byte, len(keys)), make([]error, len(keys))
	var group sync.WaitGroup
	for first := range min(readers, len(keys)) {
		group.Go(func() {
			for i := first; i < len(keys); i += readers {
				var data bytes.Buffer
				if err := a.Get(ctx, keys[i], &data); err == nil {
					contents[i] = data.Bytes()
				} else if !isGone(err) {
					errs[i] = err
					return
				}
			}
		})
	}
	group.Wait()
	return slices.DeleteFunc(contents, func(data []byte) bool { return len(data) == 0 }), cmp.Or(errs...)
}

// isGone reports whether err says that an object is damaged or has been removed.
func isGone(err error) bool {
	return errors.As(err, new(*archive.DamageError)) || errors.Is(err, archive.ErrUnknown)
}

// load returns the records of entries, without those that are damaged or have been removed.
func load(ctx context.Context, a *archive.Archive, entries []entry) (records []Record, err error) {
	var keys []string
	for _, e := range entries {
		keys = append(keys, e.key)
	}
	contents, err := fetch(ctx, a, keys)
	for _, data := range contents {
		if r := (Record{}); json.Unmarshal(data, &r) == nil && r.Name != "" {
			records = append(records, r)
		}
	}
	return records, err
}

// releasedNotes returns the most recent notes that earlier releases have written.
func releasedNotes(ctx context.Context, a *archive.Archive) (notes []string, err error) {
	sizes, err := a.List(ctx, releasedDir)
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if sizes[name] <= maxText {
			keys = append(keys, releasedDir+"/"+name)
		}
	}
	contents, err := fetch(ctx, a, last(keys, keptInAll))
	for _, data := range contents {
		notes = append(notes, strings.TrimSpace(string(data)))
	}
	return notes, err
}

// Read returns the history in the archive of a run or the output of a sweep. It changes nothing,
// and a place that does not exist has an empty history.
func Read(ctx context.Context, where string) (*History, error) {
	if _, err := os.Stat(where); !archive.IsURL(where) && errors.Is(err, fs.ErrNotExist) {
		return &History{}, nil
	}
	a, err := archive.OpenResults(ctx, where)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	return ReadFrom(ctx, a)
}

// ReadFrom is like Read, for a store that is open.
func ReadFrom(ctx context.Context, a *archive.Archive) (*History, error) {
	entries, err := list(ctx, a)
	if err != nil {
		return nil, err
	}
	h := &History{}
	if h.Records, err = load(ctx, a, last(entries, keptInAll)); err != nil {
		return nil, err
	}
	if h.Notes, err = releasedNotes(ctx, a); err != nil {
		return nil, err
	}
	for _, r := range h.Records {
		h.Notes = append(h.Notes, r.Notes...)
	}
	slices.Sort(h.Notes)
	return h, nil
}

// last returns the last n elements of s, or all if there are fewer.
func last[T any](s []T, n int) []T { return s[max(len(s)-n, 0):] }
