package edit

import (
	"slices"

	"github.com/simnode/simnode/session/internal/edit/history"
)

// Versions lists the history of the file, newest first.
func (f *File) Versions() Versions {
	state := f.history.Use(func(*history.Log) {})
	return described(state.Versions)
}

// Version returns the text of a version.
func (f *File) Version(id int) (answer VersionText, err error) {
	f.history.Use(func(log *history.Log) { answer.Text, err = log.Text(id) })
	return answer, err
}

// Keep adds a text to the history that a page has made from the version base, and could not save.
func (f *File) Keep(text string, base int) Versions {
	state := f.history.Use(func(log *history.Log) { log.Keep(text, base) })
	return described(state.Versions)
}

// Dismiss stops pointing out some versions.
func (f *File) Dismiss(ids []int) Versions {
	state := f.history.Use(func(log *history.Log) { log.Dismiss(ids) })
	return described(state.Versions)
}

func described(versions []history.Version) Versions {
	all := Versions{}
	for _, v := range slices.Backward(versions) {
		version := Version{ID: v.ID, Seconds: float64(v.Seconds), Origin: string(v.Origin)}
		if v.IsLacking() {
			version.Mark = string(v.Mark)
		}
		all = append(all, version)
	}
	return all
}

func summarised(state *history.State) HistoryState {
	lacking := slices.DeleteFunc(described(state.Versions), func(v Version) bool { return v.Mark == "" })
	return HistoryState{Stamp: state.Stamp, Current: state.Current, Lacking: lacking, Problem: state.Problem}
}
