package team

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	// keptOfModel and keptRecords limit the history. Since the oldest records go, a number of nodes
	// that once did not pay is tried again after a while.
	keptOfModel = 32
	keptRecords = 512
	// maxStudyText is the greatest length of the texts of a study.
	maxStudyText = 512
)

// Study identifies the work of a job.
type Study struct {
	// Model is the same for jobs whose times are comparable. It is empty if nothing is known.
	Model string `json:"model,omitempty"`
	// Variant is the same for jobs of a model that differ at most in seed, Span and Runs.
	Variant string `json:"variant,omitempty"`
	// Entities is their number at the start of a run, or 0 for a sweep.
	Entities int `json:"entities,omitempty"`
	// Span is the simulated time of a run in seconds, or 0 if it has no end or is a sweep.
	Span float64 `json:"span,omitempty"`
	// Runs is the number of runs of a sweep, or 0.
	Runs int `json:"runs,omitempty"`
	// Pageable is the size in bytes of the states that paging would save a run, or 0 if the run
	// pages or would gain little.
	Pageable uint64 `json:"pageable,omitempty"`
	// Growing names a kind whose spawned entities paging would keep on disk, if the run has one.
	Growing string `json:"growing,omitempty"`
}

func (s Study) check() error {
	isNegative := s.Entities < 0 || s.Runs < 0 || !(s.Span >= 0)
	if isNegative || max(len(s.Model), len(s.Variant), len(s.Growing)) > maxStudyText {
		return fmt.Errorf("invalid study %.1000v", s)
	}
	return nil
}

// length is what multiplies both the work and the waiting of a job.
func (s Study) length() float64 { return cmp.Or(s.Span, 1) * float64(max(s.Runs, 1)) }

// width is what multiplies only the work.
func (s Study) width() float64 { return float64(max(s.Entities, 1)) }

func (s Study) size() float64 { return s.length() * s.width() }

// Counts is what the members of a run have counted, which is the input of plan's cost model.
type Counts struct {
	// Seconds is the simulated time that the other fields cover.
	Seconds float64 `json:"seconds,omitempty"`
	Events  uint64  `json:"events,omitempty"`
	// Windows is the number of lookaheads, but at most Events.
	Windows uint64 `json:"windows,omitempty"`
	// BusyMicros is the time of all workers in handlers.
	BusyMicros int64 `json:"busy_micros,omitempty"`
	// Workers is the mean number on a node.
	Workers int `json:"workers,omitempty"`
}

func (c Counts) areKnown() bool { return c.Seconds > 0 && c.BusyMicros > 0 && c.Workers > 0 }

// Record is what one job has measured.
type Record struct {
	Job     string  `json:"job"`
	Study   Study   `json:"study"`
	Account Account `json:"account"`
	// Unfinished is set if only the counts of the account are of use.
	Unfinished bool `json:"unfinished,omitempty"`
}

// History holds what jobs have measured. It only stores, so that a release can predict differently
// from the same log.
type History struct {
	// Records is in order of time. A model has either finished records, or one that is unfinished.
	Records []Record `json:"records,omitempty"`
}

// With returns the history with a record, which replaces any earlier one of its job.
func (h History) With(r Record) History {
	if r.Account.Delayed || r.Account.Millis == 0 || r.Account.NodeMillis == 0 {
		r.Unfinished = true
	}
	isOfModel := func(other Record) bool { return other.Study.Model == r.Study.Model }
	first := slices.IndexFunc(h.Records, isOfModel)
	hasFinished := first >= 0 && !h.Records[first].Unfinished
	isOfNoUse := r.Unfinished && (hasFinished || !r.Account.Counts.areKnown())
	if r.Study.Model == "" || isOfNoUse {
		return h
	}
	records, ofModel := []Record{r}, 1
	for _, other := range slices.Backward(h.Records) {
		if isOfModel(other) {
			if other.Job == r.Job || other.Unfinished || ofModel == keptOfModel {
				continue
			}
			ofModel++
		}
		records = append(records, other)
	}
	records = records[:min(len(records), keptRecords)]
	slices.Reverse(records)
	return History{Records: records}
}
