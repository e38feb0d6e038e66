package record

import (
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"
)

// A saved state consists of stateMagic, the version (1 byte), its sections, and the XXH64 of all
// this (8 bytes, little endian). A section is its tag, its length and its contents, encoded as in
// wire.go.
const (
	stateMagic   = "simrec\x00"
	stateVersion = 49
	stateHead    = len(stateMagic) + 1
	stateSum     = 8
)

// tag identifies a section. To store something new, append a tag and leave the version alone. A
// program refuses a state with a tag that it does not know.
type tag uint64

const (
	// tagFiles has the number of unfinished files, then each file's name, length and hash.
	tagFiles tag = iota
	// tagForgotten describes the inputs that have left a journal which has rolled over.
	tagForgotten
	// tagInputs has the inputs of participants. Only a run with participants has the section.
	tagInputs
	// tagRun has the level, the formats, the number of bins, the end and the time reached.
	tagRun
	// tagWarmUp has the end of the warm-up.
	tagWarmUp
	// tagSeries has the number of series, then each one's sample times, meter and rows.
	tagSeries
	// tagTracks has the names of the tracked kinds.
	tagTracks
	// tagPlaces has each series' sample of places.
	tagPlaces
	// tagPlaceValues is empty, and means that each place comes with a value.
	tagPlaceValues
	// tagDelta is empty, and means that Parquet files use delta encoding.
	tagDelta
	// tagModel has the description of the model that saved the state.
	tagModel
	// tagEditions has the earlier editions of a model that was edited during the run.
	tagEditions
	// tagCurves has, by the name of a series, the time from which it has curves, and their meters.
	tagCurves
	// tagFurtherRows has, by the name of a full table, the rows after keptRows if no spool has them.
	tagFurtherRows
	// tagSummed has the name of each series whose values the spool lacks.
	tagSummed
	// tagExactSums is empty, and means that the meters of samples have exact sums.
	tagExactSums
	// tagRenames has the marks of the model's renames, then the aliases of each earlier edition.
	tagRenames
	// tagEstimated is only in states of earlier releases, and is skipped.
	tagEstimated
	knownTags
)

// sections has a reader for each section of a state, and nil for each that the state lacks.
type sections [knownTags]*reader

func appendSection(b []byte, t tag, contents []byte) []byte {
	b = binary.AppendUvarint(b, uint64(t))
	b = binary.AppendUvarint(b, uint64(len(contents)))
	return append(b, contents...)
}

// appendNamed adds the data of one series to the contents of a section.
func appendNamed(b []byte, name string, data []byte) []byte {
	b = binary.AppendUvarint(appendString(b, name), uint64(len(data)))
	return append(b, data...)
}

// readNamed reads what appendNamed has written. The section may be nil.
func readNamed(r *reader) map[string][]byte {
	byName := map[string][]byte{}
	for r != nil && r.Len() > 0 && r.Err() == nil {
		name := r.string()
		byName[name] = r.Bytes(r.count())
	}
	return byName
}

func sealState(b []byte) []byte { return binary.LittleEndian.AppendUint64(b, xxhash.Sum64(b)) }

// openState checks a state's magic, version and checksum, and returns its sections.
func openState(state []byte) (*sections, error) {
	if len(state) < stateHead+stateSum || string(state[:len(stateMagic)]) != stateMagic {
		return nil, damagedState("%d bytes without a valid recording header", len(state))
	}
	version := state[len(stateMagic)]
	if version < 1 || version > stateVersion {
		return nil, fmt.Errorf("saved recording of format version %d: this version of simnode reads "+
			"up to version %d: resume with the version that saved it", version, stateVersion)
	}
	body := state[:len(state)-stateSum]
	if xxhash.Sum64(body) != binary.LittleEndian.Uint64(state[len(body):]) {
		return nil, damagedState("its checksum does not match")
	}
	r := newReader(body[stateHead:])
	if version < stateVersion {
		return untaggedSections(version, r), nil
	}
	return readSections(r)
}

func readSections(r *reader) (*sections, error) {
	var all sections
	for r.Len() > 0 {
		t := tag(r.Uvarint())
		contents := r.Bytes(r.count())
		switch {
		case r.Err() != nil:
			return nil, damagedState("section %d is truncated", t)
		case t >= knownTags:
			return nil, &ChangeError{What: "version of simnode",
				Saved: fmt.Sprintf("one that writes section %d", t), Asked: "an older one",
				Remedy: "resume with the version that saved it"}
		case all[t] != nil:
			return nil, damagedState("it has section %d twice", t)
		}
		all[t] = newReader(contents)
	}
	for _, t := range []tag{tagFiles, tagRun, tagSeries, tagModel} {
		if all[t] == nil {
			return nil, damagedState("it lacks section %d", t)
		}
	}
	return &all, nil
}

// checkRead returns an error unless each section was valid and has been read to its end.
func (all *sections) checkRead() error {
	for _, r := range all {
		if r != nil && (r.Err() != nil || r.Len() > 0) {
			return damagedState("it contains invalid data or trailing bytes")
		}
	}
	return nil
}

func damagedState(format string, args ...any) error {
	return &DamageError{Err: fmt.Errorf(format, args...)}
}
