package saved

import (
	"encoding/json"
	"fmt"
	"io/fs"

	"github.com/simnode/simnode/internal/base/stored"
)

// runFormat is the format of run directories, exported files and the settings in an archive. To
// change it, append a migration here. Checkpoints and archives have formats of their own.
func runFormat() format { return format{Oldest: 1} }

type format = stored.Format[*oldRun]

// oldRun is the run that a migration modifies.
type oldRun struct {
	settings map[string]json.RawMessage
	// dir is the locked run directory, if the run is in one. Its settings are replaced last, so a
	// migration must be repeatable after a crash.
	dir string
	// export is the content of the exported file, if the run is in one. A migration cannot change
	// the file, but can set export to an fs.FS that presents the migrated content.
	export fs.FS
}

// upgrade migrates a run whose settings are data, and returns its current settings.
func (r *oldRun) upgrade(f format, what string, data []byte) (s Settings, err error) {
	if err := json.Unmarshal(data, &r.settings); err != nil {
		return s, fmt.Errorf("%s: its settings cannot be read: %w", what, err)
	}
	if err := f.Upgrade(what, versionOf(data), r); err != nil {
		return s, err
	}
	if data, err = json.Marshal(r.settings); err == nil {
		err = json.Unmarshal(data, &s)
	}
	if err != nil {
		return s, fmt.Errorf("%s: its settings cannot be read: %w", what, err)
	}
	s.Format = f.Version()
	return s, nil
}

// versionOf returns the format version in the settings' JSON, or 0 if there is none.
func versionOf(settings []byte) int {
	var head struct{ Format int }
	_ = json.Unmarshal(settings, &head)
	return head.Format
}
