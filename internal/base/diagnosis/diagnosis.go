// Package diagnosis lets an error carry its cause and its remedies as data, so that no code depends
// on the wording of a message.
//
// The engine words a remedy for the command that usually runs it, and wraps it like an error:
//
//	fmt.Errorf("%s is in use: %w", dir, diagnosis.OtherOutput.As("choose another --out"))
//
// A reader who has other flags, such as k8s run, puts its own words in the remedy's place with
// [Diagnosis.Reword]. An error that is formatted with %v loses its diagnosis, and keeps its text.
package diagnosis

import (
	"cmp"
	"slices"
	"strings"
)

// A Remedy is the part of a message that says what to do.
type Remedy struct {
	Action Action `json:"action"`
	// Detail is what the action needs besides, as its constant describes.
	Detail string `json:"detail,omitempty"`
	// Text is the remedy as it stands in the message.
	Text string `json:"text"`
}

// As returns the remedy that a message words as text.
func (a Action) As(text string) Remedy { return Remedy{Action: a, Text: text} }

// With returns the remedy with a detail.
func (r Remedy) With(detail string) Remedy {
	r.Detail = detail
	return r
}

func (r Remedy) Error() string { return r.Text }

// A Diagnosis is the data beside the text of a message. The zero value says nothing.
type Diagnosis struct {
	Cause    Cause    `json:"cause,omitempty"`
	Remedies []Remedy `json:"remedies,omitempty"`
}

// IsZero reports whether the diagnosis says nothing.
func (d Diagnosis) IsZero() bool { return d.Cause == "" && len(d.Remedies) == 0 }

// Error is an error with a diagnosis.
type Error struct {
	error
	diagnosis Diagnosis
}

func (e *Error) Unwrap() error { return e.error }

// Wrap returns an error with the text of err that carries the diagnosis.
func (d Diagnosis) Wrap(err error) error { return &Error{error: err, diagnosis: d} }

// Wrap returns an error with the text of err that carries the cause.
func (c Cause) Wrap(err error) error { return Diagnosis{Cause: c}.Wrap(err) }

// Wrap makes err carry a remedy that its text already contains.
func (r Remedy) Wrap(err error) error { return Diagnosis{Remedies: []Remedy{r}}.Wrap(err) }

// Of returns the outermost cause and all remedies that err carries.
func Of(err error) (d Diagnosis) {
	switch err := err.(type) {
	case Remedy:
		d.Remedies = []Remedy{err}
	case *Error:
		d = err.diagnosis.Join(Of(err.error))
	case interface{ Unwrap() error }:
		d = Of(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range err.Unwrap() {
			d = d.Join(Of(inner))
		}
	}
	return d
}

// Join returns the diagnosis of a message that contains two others. The first cause prevails.
func (d Diagnosis) Join(other Diagnosis) Diagnosis {
	d.Cause = cmp.Or(d.Cause, other.Cause)
	for _, r := range other.Remedies {
		if !slices.Contains(d.Remedies, r) {
			d.Remedies = append(slices.Clip(d.Remedies), r)
		}
	}
	return d
}

// Reword returns a message with each remedy as word puts it. If word returns "", the remedy keeps
// its text.
func (d Diagnosis) Reword(message string, word func(Remedy) string) string {
	var pairs []string
	for _, r := range d.Remedies {
		if own := word(r); own != "" && r.Text != "" {
			pairs = append(pairs, r.Text, own)
		}
	}
	return strings.NewReplacer(pairs...).Replace(message)
}
