package edit

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/rename"
	"github.com/simnode/simnode/scenario"
)

// Rename returns the text that the file would have with a new name. It does not change the file.
// The path of the declaration is a JSON list of keys and indexes.
func (f *File) Rename(path, from, to string) (Renamed, error) {
	field, err := fieldAt(path)
	if err != nil {
		return Renamed{}, err
	}
	saved := f.look()

	f.settingUp.Lock()
	defer f.settingUp.Unlock()
	text, err := rename.Apply(saved.Text, rename.Request{Field: field, From: from, To: to}, f.references)
	answer := Renamed{Revision: saved.Revision, Text: text}
	if err != nil && !errors.Is(err, rename.ErrUndeclared) {
		answer.Refusal = err.Error()
	}
	return answer, nil
}

// references is the rename.Analyser of the file.
func (f *File) references(text string) *analysis.Analysis {
	o := scenario.Options{Models: f.Models, Keep: keepNothing}
	return scenario.Analyse(f.Path, o, analysis.Request{Text: []byte(text), WithReferences: true})
}

// fieldAt turns a path in JSON into an analysis.Position.Field.
func fieldAt(path string) (field string, _ error) {
	var steps []any
	if err := json.Unmarshal([]byte(path), &steps); err != nil {
		return "", errors.New(`rename expects a path in JSON, such as ["platforms", 0, "name"]`)
	}
	for _, step := range steps {
		if key, isKey := step.(string); isKey {
			field = scenario.JoinField(field, key)
		} else {
			field += fmt.Sprintf("[%v]", step)
		}
	}
	return field, nil
}
