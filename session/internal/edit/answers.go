package edit

import (
	"encoding/json"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/internal/view"
)

// This file holds the answers to the editor's calls. web/src/edit/answers.ts is generated from it.

// SavedFile answers "file?known=REVISION&history=STAMP", which waits a while for another revision
// or stamp. It also answers a post of { text, base } to "save", which is refused with status 409
// unless the file still has the revision base.
type SavedFile struct {
	// ID tells the file from those that the same address served earlier, or will serve later. Any
	// call can have "file=ID", and is then refused with status 404 if the file is another.
	ID     string `json:"id"`
	Name   string `json:"name"`
	Exists bool   `json:"exists"`
	// Text has the line ends of the file.
	Text     string `json:"text"`
	Revision string `json:"revision"`
	// Inputs changes, and ends the wait, when an included file or a table changes.
	Inputs string `json:"inputs"`
	// Unreadable says why there is no text.
	Unreadable string       `json:"unreadable,omitempty"`
	History    HistoryState `json:"history"`
}

// HistoryState is what a page must always know of the file's history.
type HistoryState struct {
	// Stamp changes whenever the history does.
	Stamp string `json:"stamp"`
	// Current is the ID of the version that the file has.
	Current int `json:"current"`
	// Lacking has the versions with a mark, newest first.
	Lacking Versions `json:"lacking"`
	// Problem says why new versions will not outlast the server.
	Problem string `json:"problem,omitempty"`
}

// Versions answers "versions", newest first. It also answers two posts. "keep" takes
// { text, base }, a text that the page has made from the version base and could not save. "dismiss"
// takes { ids }, and removes the marks of those versions.
type Versions []Version

// Version describes a text that the history has.
type Version struct {
	ID int `json:"id"`
	// Seconds is the Unix time at which the server first had the version.
	Seconds float64 `json:"seconds"`
	// Origin is "page", "outside", or "unsaved" for a text that was posted to "keep".
	Origin string `json:"origin"`
	// Mark is "lost" if the file lacks edits that the page has made in this version, or "changed"
	// if the file has something else in their place.
	Mark string `json:"mark,omitempty"`
}

// VersionText answers "version?id=ID".
type VersionText struct {
	Text string `json:"text"`
}

// Survey answers "survey": what the saved file means, as far as its problems allow.
type Survey struct {
	view.About
	analysis.Outline
	// Revision is empty if the file changed during the survey.
	Revision string `json:"revision"`
}

// Reference answers "forms": the JSON Schema of scenarios, and the manual of the parts.
type Reference struct {
	Schema json.RawMessage `json:"schema"`
	Topics []manual.Topic  `json:"topics"`
}

// Coverage answers "coverage?select=ID,ID": the figures that up to 20 platforms have once they
// have started.
type Coverage []view.Figured

// Renamed answers "rename?path=PATH&from=OLD&to=NEW", where PATH is the JSON of the path to a
// declaration. The call does not change the file.
type Renamed struct {
	// Revision is that of the file for which the answer holds.
	Revision string `json:"revision"`
	// Text is the whole file with the new name. Without a text and a refusal, the old name declares
	// nothing, and can be edited like any key or value.
	Text string `json:"text,omitempty"`
	// Refusal says why the new name cannot be given.
	Refusal string `json:"refusal,omitempty"`
}

// Started answers a post to "run", which starts the saved file, paused, in the live view.
type Started struct {
	Job string `json:"job"`
}
