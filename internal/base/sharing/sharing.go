// Package sharing describes how the studies in a store on Kubernetes share large files.
//
// The shared place, at the top of the store, has each file once, as tables/SHA256. The place of a
// study has a note for each file that it uses. Whatever the study keeps at its place needs no copy
// of such a file, because the file stays for as long as a note names it.
package sharing

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"
	"time"
)

// Neither name is allowed in the path of a study.
const (
	// Dir is the shared place, below the top of a store.
	Dir = ".shared"
	// Notes is the directory of a study's place that has its notes, each under the file's hash.
	Notes = ".uses"
)

// A Note says that a study uses a shared file.
type Note struct {
	// Depth is the number of elements in the study's path. A store can therefore be moved. It is 0
	// for a study that has a shared place of its own.
	Depth int `json:"depth"`
	// Program is set for an executable, which the study needs only while it runs it, or has its work
	// or its results.
	Program bool `json:"program,omitempty"`
	// Build is the version.Build of that executable. Releases up to 1.4 leave it empty.
	Build string `json:"build,omitempty"`
	// Source is the path of a table on the machine that asked for it.
	Source string `json:"source,omitempty"`
	// Written is when the study last asked for the file.
	Written time.Time `json:"written"`
}

// ParseNote decodes a note.
func ParseNote(data []byte) (n Note, err error) {
	if json.Unmarshal(data, &n) != nil || n.Depth < 0 {
		return n, fmt.Errorf("%.80q is not a note of a shared file", data)
	}
	return n, nil
}

// Locate returns the shared place, and the study's path in the store, given the study's place.
// Locations in this package are URLs, or absolute paths with slashes.
func (n Note) Locate(place string) (shared, study string) {
	top, query := cutQuery(place)
	for range min(n.Depth, strings.Count(top, "/")) {
		i := strings.LastIndex(top, "/")
		study = path.Join(top[i+1:], study)
		top = top[:i]
	}
	return top + "/" + Dir + query, study
}

// belowPlace matches what a study keeps tables in: its uploaded scenario, the archive of its run,
// its results and their ledger.
var belowPlace = regexp.MustCompile(
	`/(scenario-[0-9a-f]{10}|checkpoints/[^/]+-job-\d+|results(/ledger/inputs)?)$`)

// PlaceOf returns the place of the study that a store of tables may belong to, or "".
func PlaceOf(store string) string {
	store, query := cutQuery(store)
	at := belowPlace.FindStringIndex(store)
	if at == nil || at[0] == 0 || store[at[0]-1] == '/' {
		return ""
	}
	return store[:at[0]] + query
}

// OnDisk returns the directory of the shared place, if that exists and the study in the directory
// place has a note for a file. Otherwise it returns "".
func OnDisk(place, hash string) string {
	data, _ := os.ReadFile(path.Join(place, Notes, hash))
	note, err := ParseNote(data)
	if place == "" || err != nil {
		return ""
	}
	shared, _ := note.Locate(place)
	if _, err := os.Stat(shared); err != nil {
		return ""
	}
	return shared
}

// cutQuery splits off a URL's parameters, with their "?", and drops a final slash.
func cutQuery(where string) (location, query string) {
	if i := strings.Index(where, "?"); i >= 0 && strings.Contains(where, "://") {
		where, query = where[:i], where[i:]
	}
	return strings.TrimSuffix(where, "/"), query
}
