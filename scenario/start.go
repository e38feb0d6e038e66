package scenario

import (
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/wallclock"
)

// This file reads the key start. The offsets of its time zone are kept as one more input file, so
// that they go wherever the other files go: into bundles, to nodes, and beside as-run.yaml.

const (
	// zonePattern matches the name of a zone after a date, also in brackets as Java writes it.
	zonePattern = `[ \[]([A-Za-z]+(?:/[\w+-]+)+)\]?$`
	zoneExample = `"2024-01-31 06:00 Europe/Berlin"`
	// zoneFilePrefix begins the name of the file with a zone's offsets.
	zoneFilePrefix = "time-zone:"
)

var namedZone = regexp.MustCompile(zonePattern)

func (l *loader) readStart() {
	e := l.root.Get("start")
	if e == nil {
		return
	}
	text, ok := l.text(e, "start")
	if !ok {
		return
	}
	c, problem := l.parseStart(text)
	if problem != nil {
		l.add(e.Value.At, "start", problem)
		return
	}
	c.keepsLengths = l.isFromBeforeWallClock()
	c.watchesOffsets = l.hasSections && c.zoneHash == ""
	l.calendar = c
}

func (l *loader) parseStart(text string) (calendar, *fault) {
	dateText, name := text, ""
	if g := namedZone.FindStringSubmatch(text); g != nil {
		dateText, name = strings.TrimSpace(strings.TrimSuffix(text, g[0])), g[1]
	}
	start, zoned, ok := quantity.ParseDate(dateText)
	switch {
	case !ok:
		return calendar{}, faultf(quantity.DateHelp+"; or one in a time zone, such as "+zoneExample,
			"%s is not a date", quote(text))
	case name == "":
		c := calendarAt(start)
		c.zoned = zoned
		return c, nil
	case start.Year() <= wallclock.FirstYear || start.Year() > wallclock.LastStartYear:
		return calendar{}, faultf("write an offset such as +01:00 instead",
			"time zones are known only from %d to %d", wallclock.FirstYear+1, wallclock.LastStartYear)
	}
	zone, hash, problem := readZone(l.files, name)
	if problem != nil {
		return calendar{}, problem
	}
	date, doubt, _ := wallclock.ParseDate(dateText, zone)
	inZone := date.In(zone)
	if doubt != nil {
		return calendar{}, faultf(doubt.Help+", before the name of the zone", "%s", doubt.Text)
	}
	// A date in UTC is an instant, and says nothing about the zone.
	if offsetOf(date) != 0 && offsetOf(date) != offsetOf(inZone) {
		return calendar{}, faultf("remove the offset", "%s has the offset %s on that date, not %s",
			name, inZone.Format("-07:00"), date.Format("-07:00"))
	}
	c := calendarAt(inZone)
	c.zoned = true
	c.zoneHash = hash
	return c, nil
}

func offsetOf(date time.Time) int {
	_, offset := date.Zone()
	return offset
}

// readZone returns a zone, and the hash of its offsets.
func readZone(files source, name string) (_ *time.Location, hash string, _ *fault) {
	file := zoneFilePrefix + name
	offsets, problem := storedOffsets(files, file)
	if problem != nil {
		return nil, "", problem
	}
	if offsets == nil {
		text, isKnown := wallclock.LookUp(name)
		if !isKnown {
			return nil, "", faultf("expected a name from the IANA database, as in "+zoneExample,
				"unknown time zone %s", quote(name))
		}
		offsets = []byte(text)
	}
	zone, err := wallclock.Zone(name, string(offsets))
	if err != nil {
		return nil, "", faultf(startOverHelp, "the stored time zone %s is damaged: %v", quote(name), err)
	}
	if packing, ok := files.(*keepingSource); ok {
		packing.kept[file] = offsets
	}
	return zone, stored.Hash(offsets), nil
}

// storedOffsets returns the file of a zone as an earlier setup has kept it, or nil.
func storedOffsets(files source, file string) ([]byte, *fault) {
	switch s := files.(type) {
	case *keepingSource:
		if offsets := cmp.Or(s.originZone[file], string(s.kept[file])); offsets != "" {
			return []byte(offsets), nil
		}
		return storedOffsets(s.source, file)
	case *bundleSource:
		return s.files[file], nil
	case packedScenario:
		return s.files[file], nil
	case asRunSource:
		if _, isListed := s.input(file); !isListed {
			return nil, nil
		}
		r, problem := s.open(file)
		if problem != nil {
			return nil, problem
		}
		defer r.Close()
		offsets, _ := io.ReadAll(r) // It is in memory.
		return offsets, nil
	}
	return nil, nil
}

// zoneFiles returns the file of the bundle's zone by its name, if it has one.
func (u *bundleSource) zoneFiles() map[string]string {
	zones := map[string]string{}
	for name, offsets := range u.files {
		if strings.HasPrefix(name, zoneFilePrefix) {
			zones[name] = string(offsets)
		}
	}
	return zones
}

// followZone is follow for the offsets of the time zone.
func (u *bundleSource) followZone(run *bundleSource) {
	for name, offsets := range run.zoneFiles() {
		if u.files[name] != nil {
			u.files[name] = []byte(offsets)
		}
	}
}

// continueZone lets forks keep the offsets of the run that they start from.
func (k *keepingSource) continueZone(origin []byte) error {
	isZone := func(f packedFile) bool { return strings.HasPrefix(f.Name, zoneFilePrefix) }
	if !slices.ContainsFunc(k.origin.Files, isZone) {
		return nil
	}
	run, err := unpack(origin, true)
	if err == nil {
		k.originZone = run.zoneFiles()
	}
	return err
}

// isFromBeforeWallClock reports whether the scenario is that of a run which a release up to 1.4 has
// started. Such a run keeps its end, which may have been written as 14:00 for 14 h.
func (l *loader) isFromBeforeWallClock() bool {
	var index *contents
	switch s := l.files.(type) {
	case *keepingSource:
		index = s.origin
	case *bundleSource:
		index = s.index
	}
	return index != nil && (index.Defaults == nil || !index.Defaults.WallClock)
}
