package checkpoint

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/stored"
)

// Format is the current version of checkpoint directories and of the manifests in them. To raise
// it, append a migration to both directoryFormat and manifestFormat.
const Format = 2

// directoryFormat lists the migrations of a checkpoint directory. Open runs them in place, under
// the exclusive lock, before it reads anything but the identity. The directory may not have been
// closed cleanly.
func directoryFormat() stored.Format[string] {
	return stored.Format[string]{Oldest: 2}
}

// manifestFormat lists the migrations of a manifest. They run in memory whenever one is decoded, be
// it from a store, an export or an archive.
func manifestFormat() stored.Format[stored.Document] {
	return stored.Format[stored.Document]{Oldest: 2}
}

// exportFormat lists the migrations of exported checkpoints and increments. They run in memory on
// each record, after its checksum was verified. Manifests and cluster logs refer to parts by Root,
// so a migration should preserve it.
func exportFormat() streamFormat {
	return streamFormat{Oldest: 2}
}

type streamFormat = stored.Format[*streamRecord]

// CheckFormat returns a *stored.FormatError if Open would refuse the format of a checkpoint
// directory. It changes nothing, and leaves missing or damaged files for Open to report.
func CheckFormat(dir string) error {
	var have identity
	if err := readSealed(dir, identityName, &have); err != nil {
		return nil
	}
	return directoryFormat().Check("checkpoint directory "+dir, have.Format)
}

// upgrade migrates the directory, whose identity is id, to the current format.
func (s *Store) upgrade(id identity) error {
	what := "checkpoint directory " + s.dir
	if s.readOnly && id.Format != s.format.Version() {
		// Call identify again under the exclusive lock: another process may upgrade the directory
		// between the release of the shared lock and the taking of the exclusive one.
		err := s.asWriter(fmt.Errorf("%s must be upgraded from format %d but is %w", what, id.Format, ErrInUse), s.identify)
		if denied, ok := errors.AsType[*AccessError](err); ok {
			return fmt.Errorf("upgrading from format %d: %w", id.Format, &AccessError{Dir: s.dir, Err: denied.Err})
		}
		return err
	}
	return s.format.UpgradeInPlace(what, id.Format, s.dir, func(version int) error {
		id.Format = version
		return s.disk.writeSealed(s.dir, identityName, id)
	})
}

// UnmarshalJSON decodes a manifest and migrates it to the current Format. An unsupported format is
// a *stored.FormatError.
func (m *Manifest) UnmarshalJSON(data []byte) error { return m.decode(manifestFormat(), data) }

func (m *Manifest) decode(format stored.Format[stored.Document], data []byte) error {
	var mark struct {
		Format int    `json:"format"`
		Number uint64 `json:"number"`
	}
	if err := json.Unmarshal(data, &mark); err != nil {
		return err
	}
	data, err := stored.UpgradeJSON(format, fmt.Sprintf("checkpoint %d", mark.Number), mark.Format, "manifest", data)
	if err != nil {
		return err
	}
	type fields Manifest // without UnmarshalJSON
	err = json.Unmarshal(data, (*fields)(m))
	m.Format = format.Version()
	return err
}
