package archive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/internal/base/sharing"
)

// tablesDir holds the large tables of bundles, each under its SHA-256 in hexadecimal.
const tablesDir = "tables"

// ErrOtherContent means that what was given as a table does not have the table's hash.
var ErrOtherContent = errors.New("its content does not match the SHA-256 in its name")

func tableKey(hash string) (string, error) {
	if !isHash(hash) {
		return "", fmt.Errorf("%.80q is not the SHA-256 of a table", hash)
	}
	return tablesDir + "/" + hash, nil
}

func isHash(text string) bool {
	return len(text) == 2*sha256.Size && strings.Trim(text, "0123456789abcdef") == ""
}

// HasTable reports whether the archive has a table. The archive of a study on Kubernetes also has
// the tables that the study uses in its store's shared place.
func (a *Archive) HasTable(ctx context.Context, hash string) (there bool, err error) {
	err = a.withTable(ctx, hash, func(holder *Archive, key string) (err error) {
		there, err = holder.exists(ctx, key)
		return err
	})
	return there, err
}

// PutTable stores a table of about size bytes, unless the archive has it. write is called once for
// each attempt. If what it writes has another hash, the error wraps ErrOtherContent.
func (a *Archive) PutTable(ctx context.Context, hash string, size int64, write func(io.Writer) error) error {
	if there, err := a.HasTable(ctx, hash); there || err != nil {
		return err
	}
	_, err := a.put(ctx, tablesDir+"/"+hash, size, false, func(w io.Writer) error { return writeHashed(w, hash, write) })
	return err
}

// GetTable copies a table to w. A missing or altered one gives a *DamageError.
func (a *Archive) GetTable(ctx context.Context, hash string, w io.Writer) error {
	return a.withTable(ctx, hash, func(holder *Archive, key string) error {
		return holder.withObject(ctx, 0, key, func(r *objectReader) error {
			return writeHashed(w, hash, r.copyTo)
		})
	})
}

// withTable calls f with the archive that is to hold a table: a itself, or the shared place.
func (a *Archive) withTable(
	ctx context.Context, hash string, f func(holder *Archive, key string) error,
) error {
	key, err := tableKey(hash)
	if err != nil {
		return err
	}
	where, err := a.sharedPlace(ctx, hash)
	if err != nil {
		return err
	}
	if where == "" {
		return f(a, key)
	}
	shared, err := Open(ctx, where)
	if err != nil {
		return err
	}
	defer shared.Close()
	return f(shared, key)
}

// sharedPlace returns the location of the shared place, if the archive has no copy of a table and
// belongs to a study that has a note for it. Otherwise it returns "".
func (a *Archive) sharedPlace(ctx context.Context, hash string) (string, error) {
	place := sharing.PlaceOf(a.url)
	if a.dir != "" {
		place = sharing.PlaceOf(filepath.ToSlash(filepath.Join(a.dir, a.prefix)))
	}
	if place == "" {
		return "", nil
	}
	if own, err := a.exists(ctx, tablesDir+"/"+hash); own || err != nil {
		return "", err
	}
	if a.dir != "" {
		return sharing.OnDisk(place, hash), nil
	}
	study, err := Open(ctx, place)
	if err != nil {
		return "", err
	}
	defer study.Close()
	data, err := study.readAll(ctx, sharing.Notes+"/"+hash, 1<<10)
	// Credentials that reach only the archive are not those of a study.
	failure, _ := errors.AsType[*storeError](err)
	if errors.As(err, new(*DamageError)) || (failure != nil && failure.status == http.StatusForbidden) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	note, err := sharing.ParseNote(data)
	if err != nil {
		return "", study.damage(0, sharing.Notes+"/"+hash, err)
	}
	where, _ := note.Locate(place)
	return where, nil
}

func writeHashed(w io.Writer, hash string, write func(io.Writer) error) error {
	sum := sha256.New()
	err := write(io.MultiWriter(w, sum))
	if err == nil && hex.EncodeToString(sum.Sum(nil)) != hash {
		return ErrOtherContent
	}
	return err
}

// TableDir returns the directory in which the tables are files named by their hashes, or "" if the
// archive is no directory.
func (a *Archive) TableDir() string {
	if a.dir == "" {
		return ""
	}
	return filepath.Join(a.dir, filepath.FromSlash(a.prefix), tablesDir)
}

// verifyTables reads the tables that the archive has, and returns the first error.
func (a *Archive) verifyTables(ctx context.Context) error {
	all, err := a.list(ctx, tablesDir)
	for _, o := range all {
		if hash := strings.TrimPrefix(o.key, tablesDir+"/"); err == nil && isHash(hash) {
			err = a.GetTable(ctx, hash, io.Discard)
		}
	}
	return err
}
