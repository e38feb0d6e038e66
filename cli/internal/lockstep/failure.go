package lockstep

import (
	"errors"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
)

// Failure is an error as the Python package gets it, which words the error in its own arguments.
// The reader is python/src/simnode/_failure.py.
type Failure struct {
	Message string `json:"message"`
	diagnosis.Diagnosis
	Problems []problem `json:"problems,omitempty"`
}

// problem says what a line of the message is about.
type problem struct {
	// File may be a flag.
	File  string `json:"file"`
	Field string `json:"field"`
	// Place is the beginning of the line, which names both.
	Place string `json:"place"`
}

// NewFailure describes an error that is shown as message.
func NewFailure(err error, message string) Failure {
	f := Failure{Message: summary.Printable(message), Diagnosis: diagnosis.Of(err)}
	problems, _ := errors.AsType[scenario.Problems](err)
	for _, p := range problems {
		place := scenario.Problem{File: p.File, Line: p.Line, Column: p.Column, Field: p.Field}
		f.Problems = append(f.Problems, problem{File: p.File, Field: p.Field, Place: place.String()})
	}
	return f
}
