// Package agentfiles lays out the Parquet files in which a run keeps its agents and its fields.
//
// At each time, each region writes the agents that it holds to a file of its own:
//
//	agents/NAME/step-STEP-HASH.parquet
//
// NAME is that of a swarm, of a kind on the grid, or of a field. Such a path is a key. Any other file
// below agents is the user's, and is left alone. The hash is that of the content, so a node that has
// been given up can never spoil the file of another.
//
// The recorder receives only a row for the index, as an observation, and so exactly once. The index
// decides which files belong to the run: the others are left from work that was lost or repeated.
package agentfiles

import (
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/formats/dataset"
)

const (
	// Root is the directory of the files, within an output directory or an archived run.
	Root = "agents"
	// Index is the recorded file that lists them.
	Index = "agents.files.csv"
	// Header is the first line of the index.
	Header = "file,time_s,time_ns,rows,bytes,sample\n"
)

var keyPattern = regexp.MustCompile(`^agents/[\w-]+/step-\d+-[0-9a-f]{16}\.parquet$`)

// Dirs returns the name of each table's directory below Root, by the name of the table.
func Dirs(tables agents.Set) map[string]string {
	var names []string
	for _, t := range tables {
		if t != nil {
			names = append(names, t.Name)
		}
	}
	dirs := dataset.Dirs(names)
	for name, dir := range dirs {
		dirs[name] = path.Base(dir)
	}
	return dirs
}

// Key returns the key of a file in one of Dirs. Keys sort by their steps.
func Key(dir string, step int64, hash uint64) string {
	return fmt.Sprintf("%s/%s/step-%09d%s", Root, dir, step, suffixOf(hash))
}

func suffixOf(hash uint64) string { return fmt.Sprintf("-%016x.parquet", hash) }

// HashOf returns the hash in a key.
func HashOf(key string) uint64 {
	digits := strings.TrimSuffix(key[strings.LastIndex(key, "-")+1:], path.Ext(key))
	hash, _ := strconv.ParseUint(digits, 16, 64) // IsKey has checked them
	return hash
}

// IsKey reports whether Key can return name.
func IsKey(name string) bool { return keyPattern.MatchString(name) }

// File is a row of the index.
type File struct {
	Key string
	// Time is in nanoseconds.
	Time        int64
	Rows, Bytes int64
	// Sample is the probability with which an agent was chosen, or 1.
	Sample float64
}

// Dir returns the directory of the file's table.
func (f File) Dir() string { return path.Dir(f.Key) }

// Row returns the file's line in the index.
func (f File) Row() []byte {
	seconds := strconv.FormatFloat(float64(f.Time)/1e9, 'f', -1, 64)
	return fmt.Appendf(nil, "%s,%s,%d,%d,%d,%g\n", f.Key, seconds, f.Time, f.Rows, f.Bytes, f.Sample)
}

// ReadIndex parses an index.
func ReadIndex(r io.Reader) (files []File, err error) {
	in := csv.NewReader(r)
	in.FieldsPerRecord = strings.Count(Header, ",") + 1
	rows, err := in.ReadAll()
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", Index, err)
	}
	for i := 1; i < len(rows); i++ {
		f := File{Key: rows[i][0]}
		_, err := fmt.Sscan(strings.Join(rows[i][2:], " "), &f.Time, &f.Rows, &f.Bytes, &f.Sample)
		if err != nil || !IsKey(f.Key) {
			return nil, fmt.Errorf("%s is damaged: line %d describes no file of agents", Index, i+1)
		}
		files = append(files, f)
	}
	return files, nil
}

// LoadIndex reads the index at a path.
func LoadIndex(path string) ([]File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return ReadIndex(f)
}

// Sizes holds the bytes of the files that are in some place, by key.
type Sizes map[string]int64

// Has reports whether the place has a file in full.
func (s Sizes) Has(f File) bool { return s[f.Key] == f.Bytes }

// Missing returns a warning about the files that the place lacks, or "" if it has all.
func (s Sizes) Missing(files []File) string {
	var missing []File
	for _, f := range files {
		if !s.Has(f) {
			missing = append(missing, f)
		}
	}
	if len(missing) == 0 {
		return ""
	}
	first, last := missing[0].Time, missing[len(missing)-1].Time
	return fmt.Sprintf("%d of the %d files that %s lists are missing, with the agents from %g s to "+
		"%g s: copy them from the directory %s of the run that wrote them",
		len(missing), len(files), Index, float64(first)/1e9, float64(last)/1e9, Root)
}

// unlisted returns the keys that are not among files.
func (s Sizes) unlisted(files []File) (keys []string) {
	listed := map[string]bool{}
	for _, f := range files {
		listed[f.Key] = true
	}
	for key := range s {
		if !listed[key] {
			keys = append(keys, key)
		}
	}
	return keys
}
