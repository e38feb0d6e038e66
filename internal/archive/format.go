package archive

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/stored"
)

// Format is the current version of archives. To raise it, append a migration to archiveFormat.
const Format = 2

// archiveFormat lists the migrations of an archive's JSON objects, whose kinds are runObject and
// manifestKind. They run in memory on every read, so an archive may be read-only and may mix
// versions. Package checkpoint migrates the increments and manifests within.
func archiveFormat() stored.Format[stored.Document] {
	// A manifest of format 1 lists every piece, and each reads as a Span. The version must rise all
	// the same: a program of format 1 would prune the pieces that a span does not name.
	piecesToSpans := func(stored.Document) error { return nil }
	return stored.Format[stored.Document]{Oldest: 1, Migrations: []func(stored.Document) error{piecesToSpans}}
}

// sealedHeader returns the start of a JSON object's first line, which gives the object's kind. The
// SHA-256 of the remaining content follows it.
func sealedHeader(what string) string { return "simnode archive, " + what + ", sha256 " }

func seal(what string, v any) ([]byte, error) { return stored.SealCompact(sealedHeader(what), v) }

// decode verifies a sealed object, migrates it and decodes it into v. what names it in a
// *stored.FormatError.
func (a *Archive) decode(kind, what string, data []byte, v any) error {
	var body json.RawMessage
	err := stored.Unseal(sealedHeader(kind), data, &body)
	if errors.Is(err, stored.ErrHeader) {
		return fmt.Errorf("its first line is not a %s header", kind)
	}
	if err != nil {
		return err
	}
	var mark struct {
		Format int `json:"format"`
	}
	if err := json.Unmarshal(body, &mark); err != nil {
		return err
	}
	if body, err = stored.UpgradeJSON(a.format, what, mark.Format, kind, body); err != nil {
		return err
	}
	return json.Unmarshal(body, v)
}
