package ruleset

// Evidence is what one piece of stored data tells about the rule version of its run. The zero value
// tells nothing.
type Evidence struct {
	// Named is the version that the data names, or 0. Releases up to 5e4d374 named none.
	Named Version
	// Clue is what the data shows if it names no version.
	Clue Clue
	// Fits reports whether the run, set up under a version, has the stored hash or digest. It is nil
	// if the data has neither.
	Fits func(Version) bool
}

// Clue is a property of stored data that narrows down which release has written it.
type Clue uint8

const (
	// NoClue means that the data is missing, or that its run has not begun.
	NoClue Clue = iota
	// Marked data has a field that release 5e4d374 has added: the model of a sample, or the
	// arithmetic of a sweep's row.
	Marked
	// Unmarked data has neither that model nor that arithmetic, although its run has begun.
	Unmarked
	// QueuedResume is a job that an earlier release has queued to continue an archived run. The
	// spot check tests the guess.
	QueuedResume
	// HashOfDirectory is a run directory without a checkpoint, whose hash the latest rules miss.
	HashOfDirectory
	// HashOfResults is a finished run of which an earlier release has stored only the hash.
	HashOfResults
	// DigestOfOutput is an output directory whose digest the latest rules miss.
	DigestOfOutput
)

// Decide returns the rule version of a stored run: a directory, an archive, a job, a rank, a fork
// or a sweep. The first evidence that tells a version prevails. If none does, the result is 0.
func Decide(evidence ...Evidence) Version {
	for _, e := range evidence {
		if e.Named != 0 {
			return e.Named
		}
		for _, v := range e.Clue.candidates() {
			if e.Fits == nil || e.Fits(v) {
				return v
			}
		}
	}
	return 0
}

// candidates lists the versions that data with the clue can have, the newest first.
func (c Clue) candidates() (list []Version) {
	switch c {
	case Marked, QueuedResume:
		return []Version{RoadNetworks}
	case Unmarked, HashOfDirectory:
		return []Version{Original}
	case HashOfResults:
		return []Version{RoadNetworks, Original}
	case DigestOfOutput:
		for v := Latest - 1; v >= Original; v-- {
			list = append(list, v)
		}
	}
	return list
}
