package turns

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
)

const (
	// RanksDir is the directory of the turns in an archive of ranks. A sweep has them in its ledger.
	RanksDir   = "ranks/programs"
	turnHeader = "simnode turn 1 "
	// latestName is the one file that release 1.2 has in place of turns.
	latestName   = "latest"
	latestHeader = "simnode programs 1 "
)

// Stored returns the builds whose turns to read from a directory with the given files. They include
// those of this program, since a listing can miss a file that is being replaced.
func Stored(files map[string]int64) []string {
	var builds []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if build, isTurn := strings.CutSuffix(name, Suffix); isTurn {
			builds = append(builds, build)
		}
	}
	return union(builds, version.Builds())
}

// ReadRanks returns the turns in an archive of ranks that holds the given work. An archive has none
// if its model is built in, or if only releases up to 1.1 have used it.
func ReadRanks(ctx context.Context, a *archive.Archive, work []Work) (all []Turn, _ error) {
	files, err := a.List(ctx, RanksDir)
	if err != nil {
		return nil, err
	}
	for _, build := range Stored(files) {
		var t Turn
		found, err := readSealed(ctx, a, build+Suffix, turnHeader, &t)
		if err != nil {
			return nil, err
		}
		_, isListed := files[build+Suffix]
		if found {
			all = append(all, t)
		} else if isListed { // a damaged turn counts as the oldest
			all = append(all, Alone([]string{build}))
		}
	}
	if _, ok := files[latestName]; !ok {
		return all, nil
	}
	var released struct {
		Latest []string `json:"latest"`
	}
	if _, err := readSealed(ctx, a, latestName, latestHeader, &released); err != nil {
		return nil, err
	}
	return append(all, turnsOfRelease12(all, released.Latest, work)...), nil
}

// turnsOfRelease12 derives turns for the work of release 1.2, which stores only the file
// latestName. latest is that file's list of the builds whose work counted at the last start. The
// last author of each work also gets a turn, unless stored has one.
func turnsOfRelease12(stored []Turn, latest []string, work []Work) (all []Turn) {
	var newest time.Time
	for _, w := range work {
		last := w.Authors[len(w.Authors)-1:]
		if slices.ContainsFunc(stored, func(t Turn) bool { return t.IsOf(last) }) {
			continue
		}
		all = append(all, Turn{Started: w.Stored, Program: last, Builds: union(last, w.Authors)})
		if w.Stored.After(newest) {
			newest = w.Stored
		}
	}
	if len(latest) == 0 {
		return all
	}
	// Among turns with equal start times, Newest picks the first in the list.
	return slices.Insert(all, 0, Turn{Started: newest, Program: latest[:1], Builds: latest})
}

// readSealed decodes a file in RanksDir. It returns false if the file is missing or damaged.
func readSealed(ctx context.Context, a *archive.Archive, name, header string, into any) (bool, error) {
	var data bytes.Buffer
	err := a.Get(ctx, RanksDir+"/"+name, &data)
	if errors.As(err, new(*archive.DamageError)) {
		return false, nil
	}
	return err == nil && stored.Unseal(header, data.Bytes(), into) == nil, err
}

// WriteRanks stores this executable's turn in an archive of ranks.
func WriteRanks(ctx context.Context, a *archive.Archive, t Turn) error {
	data, err := stored.Seal(turnHeader, t)
	if err != nil {
		return err
	}
	return a.Put(ctx, RanksDir+"/"+version.Build()+Suffix, bytes.NewReader(data), int64(len(data)))
}
