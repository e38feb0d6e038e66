package wallclock

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // A container image has no zone files.

	"github.com/simnode/simnode/sim"
)

// Governments change the rules of their zones, so two machines may disagree about one. A run
// therefore looks its zone up once, and keeps the offsets as text. Each line has an instant in UTC,
// and the seconds east of UTC from then on:
//
//	2026-03-29T01:00:00Z 7200

// The years for which LookUp lists the offsets. A run lasts at most 292 years.
const (
	FirstYear     = 1900
	LastStartYear = 2200
	lastYear      = LastStartYear + 300
)

// LookUp returns the offsets of the zone with a name such as Europe/Berlin.
func LookUp(name string) (offsets string, ok bool) {
	zone, err := time.LoadLocation(name)
	if err != nil {
		return "", false
	}
	newYear := func(year int) time.Time { return time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC).In(zone) }
	return listOffsets(newYear(FirstYear), newYear(lastYear)), true
}

// OffsetsUntil returns the offsets that a run needs up to its end, or "" if the clocks do not change.
func (c Clock) OffsetsUntil(end sim.Time) string {
	if c.SpanAt(0).Until >= end {
		return ""
	}
	return listOffsets(c.start, c.start.Add(time.Duration(end)))
}

func listOffsets(from, until time.Time) string {
	var text strings.Builder
	var before int
	for t := from; !t.IsZero() && t.Before(until); t = nextBound(t) {
		if _, offset := t.Zone(); t.Equal(from) || offset != before {
			fmt.Fprintln(&text, t.UTC().Format(time.RFC3339), offset)
			before = offset
		}
	}
	return text.String()
}

// nextBound returns the next instant at which the offset may change, or the zero time.
func nextBound(t time.Time) time.Time {
	_, next := t.ZoneBounds()
	if !next.IsZero() && !next.After(t) {
		// Where a zone follows a yearly rule, package time takes a leap year to end a day early.
		return t.Add(24 * time.Hour)
	}
	return next
}

// Zone returns a location that has only the given offsets. The first also applies before its instant.
func Zone(name, offsets string) (*time.Location, error) {
	const mostOffsets, largestOffset = 255, 24 * 3600
	var instants []int64
	var kinds []byte
	var distinct []int
	for line := range strings.Lines(offsets) {
		var date string
		var offset int
		_, unread := fmt.Sscan(line, &date, &offset)
		at, noDate := time.Parse(time.RFC3339, date)
		inOrder := instants == nil || at.Unix() > instants[len(instants)-1]
		if unread != nil || noDate != nil || !inOrder || max(offset, -offset) >= largestOffset {
			return nil, fmt.Errorf("line %d is not a later instant with an offset", len(instants)+1)
		}
		if !slices.Contains(distinct, offset) {
			distinct = append(distinct, offset)
		}
		instants = append(instants, at.Unix())
		kinds = append(kinds, byte(slices.Index(distinct, offset)))
	}
	if len(distinct) == 0 || len(distinct) > mostOffsets {
		return nil, errors.New("it has no offsets, or too many")
	}
	return time.LoadLocationFromTZData(name, encodeZone(instants, kinds, distinct))
}

// encodeZone writes the format of RFC 8536, since package time can make a location from nothing else.
// kinds has an index into offsets for each instant.
func encodeZone(instants []int64, kinds []byte, offsets []int) []byte {
	appendHeader := func(data []byte, changes, offsets, letters int) []byte {
		data = append(data, "TZif2"...)
		data = append(data, make([]byte, 15)...)
		for _, count := range []int{0, 0, 0, changes, offsets, letters} {
			data = binary.BigEndian.AppendUint32(data, uint32(count))
		}
		return data
	}
	data := appendHeader(nil, 0, 0, 0) // the part for readers with 32 bits is empty
	data = appendHeader(data, len(instants), len(offsets), 1)
	for _, instant := range instants {
		data = binary.BigEndian.AppendUint64(data, uint64(instant))
	}
	data = append(data, kinds...)
	for _, offset := range offsets {
		data = binary.BigEndian.AppendUint32(data, uint32(offset))
		data = append(data, 0, 0) // no mark of summer time, and the empty abbreviation
	}
	return append(data, 0)
}

// ParseStart returns the start of a run, given sim.Program.Start and sim.Program.Offsets.
func ParseStart(start, offsets string) (time.Time, error) {
	// time.Parse would take the machine's zone if that has the same offset.
	date, err := time.ParseInLocation(time.RFC3339Nano, start, time.UTC)
	if err != nil || offsets == "" {
		return date, err
	}
	zone, err := Zone("", offsets)
	if err != nil {
		return time.Time{}, err
	}
	return date.In(zone), nil
}
