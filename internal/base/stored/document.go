package stored

import (
	"encoding/json"
	"fmt"
)

// A Document is a JSON object being migrated. Its fields stay encoded, so a migration can rename
// them or change their type, and the others lose no precision.
type Document struct {
	// Kind distinguishes the kinds of object that share a format.
	Kind   string
	Fields map[string]json.RawMessage
}

// UpgradeJSON migrates a JSON object from version have to the current one. A current object is
// returned unparsed.
func UpgradeJSON(f Format[Document], what string, have int, kind string, data []byte) ([]byte, error) {
	if err := f.Check(what, have); err != nil {
		return nil, err
	}
	if have == f.Version() {
		return data, nil
	}
	doc := Document{Kind: kind}
	if err := json.Unmarshal(data, &doc.Fields); err != nil {
		return nil, err
	}
	if doc.Fields == nil {
		return nil, fmt.Errorf("%s is null; expected a JSON object", what)
	}
	if err := f.Upgrade(what, have, doc); err != nil {
		return nil, err
	}
	return json.Marshal(doc.Fields)
}
