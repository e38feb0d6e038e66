package history

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
)

// The bounds of one file's history.
const (
	maxVersions = 200
	maxBytes    = 64 << 20
)

// Origin says where a version comes from.
type Origin string

const (
	// Page is a text that a page of the editor has saved.
	Page Origin = "page"
	// Outside is a text that was found in the file.
	Outside Origin = "outside"
	// Unsaved is a text that a page could not save, because the file had changed in the same place.
	Unsaved Origin = "unsaved"
)

// Mark says what has become of the page's edits in a version. Most versions have none.
type Mark string

const (
	// Lost means that the file lacks some of the edits.
	Lost Mark = "lost"
	// Changed means that the file has something else in their place. That is most likely on
	// purpose, but nothing shows that the other program has read the edits.
	Changed Mark = "changed"
	// Dismissed means that the user has seen a mark, and keeps the file as it is.
	Dismissed Mark = "dismissed"
)

// Version describes one text in the history.
type Version struct {
	// ID is positive, and grows with each version.
	ID int `json:"id"`
	// Seconds is the Unix time at which the version was added.
	Seconds int64  `json:"seconds"`
	Origin  Origin `json:"origin"`
	Hash    string `json:"hash"`
	Bytes   int    `json:"bytes"`
	Mark    Mark   `json:"mark,omitempty"`
	// Base is the ID of the version from before the edits that Mark is about.
	Base int `json:"base,omitempty"`
}

// IsLacking reports whether the user should be told of the version.
func (v Version) IsLacking() bool { return v.Mark == Lost || v.Mark == Changed }

// Log holds the versions of a file. It is valid only within History.Use.
type Log struct {
	dir      string
	versions []Version
	// unwritten has the texts that are not in dir, by their hashes.
	unwritten map[string]string
}

// Saw notes the text that the file has, which may be nothing new.
func (l *Log) Saw(text string) {
	if l.isCurrent(text) {
		return
	}
	j := newJudge(l, text)
	j.clearReturned()
	j.markOverwritten()
	l.add(Version{Origin: Outside}, text)
}

// Wrote notes that a page has saved a text.
func (l *Log) Wrote(text string) {
	if l.isCurrent(text) {
		return
	}
	for i, v := range l.versions {
		if v.Mark == Changed { // the user has gone on with the file as it is
			l.versions[i].Mark = ""
		}
	}
	newJudge(l, text).clearReturned()
	l.add(Version{Origin: Page}, text)
}

// Keep adds a text that a page has made from the version base, and could not save.
func (l *Log) Keep(text string, base int) {
	l.add(Version{Origin: Unsaved, Mark: Lost, Base: base}, text)
}

// Dismiss takes the marks from some versions. The versions stay.
func (l *Log) Dismiss(ids []int) {
	for i, v := range l.versions {
		if v.IsLacking() && slices.Contains(ids, v.ID) {
			l.versions[i].Mark = Dismissed
		}
	}
}

// Text returns the text of a version.
func (l *Log) Text(id int) (string, error) {
	i := slices.IndexFunc(l.versions, func(v Version) bool { return v.ID == id })
	if i < 0 {
		return "", fmt.Errorf("the history has no version %d: choose another", id)
	}
	hash := l.versions[i].Hash
	if text, ok := l.unwritten[hash]; ok {
		return text, nil
	}
	data, err := os.ReadFile(l.pathOf(hash))
	if err != nil {
		return "", fmt.Errorf("cannot read version %d: %w", id, err)
	}
	if stored.Hash(data) != hash {
		return "", fmt.Errorf("version %d has been changed or damaged: see %s", id, l.pathOf(hash))
	}
	return string(data), nil
}

func (l *Log) pathOf(hash string) string { return filepath.Join(l.dir, hash+textSuffix) }

// current returns the version that the file had last, or the zero value.
func (l *Log) current() Version {
	for _, v := range slices.Backward(l.versions) {
		if v.Origin != Unsaved {
			return v
		}
	}
	return Version{}
}

func (l *Log) isCurrent(text string) bool { return l.current().Hash == stored.Hash([]byte(text)) }

func (l *Log) add(v Version, text string) {
	v.ID = 1
	if n := len(l.versions); n > 0 {
		v.ID = l.versions[n-1].ID + 1
	}
	v.Seconds = time.Now().Unix()
	v.Hash = stored.Hash([]byte(text))
	v.Bytes = len(text)
	l.versions = append(l.versions, v)
	l.unwritten[v.Hash] = text
	for len(l.versions) > maxVersions || l.bytes() > maxBytes {
		l.remove(l.leastNeeded())
	}
}

func (l *Log) bytes() (sum int) {
	for _, v := range l.versions {
		sum += v.Bytes
	}
	return sum
}

// leastNeeded returns the index of the version that goes first. The newer half always stays. In the
// older half, steps go first that their own writer has built on, and lacking versions go last.
func (l *Log) leastNeeded() int {
	marked := map[int]bool{}
	for _, v := range l.versions {
		if v.IsLacking() {
			marked[v.ID] = true
			marked[v.Base] = true
		}
	}
	older := l.versions[:len(l.versions)/2]
	for i, v := range older {
		if !marked[v.ID] && v.Origin == l.versions[i+1].Origin {
			return i
		}
	}
	return max(0, slices.IndexFunc(older, func(v Version) bool { return !marked[v.ID] }))
}

func (l *Log) remove(i int) {
	hash := l.versions[i].Hash
	l.versions = slices.Delete(l.versions, i, i+1)
	if !slices.ContainsFunc(l.versions, func(v Version) bool { return v.Hash == hash }) {
		delete(l.unwritten, hash)
	}
}
