package archive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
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

// HasTable reports whether the archive has a table.
func (a *Archive) HasTable(ctx context.Context, hash string) (bool, error) {
	key, err := tableKey(hash)
	if err != nil {
		return false, err
	}
	return a.exists(ctx, key)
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
	key, err := tableKey(hash)
	if err != nil {
		return err
	}
	return a.withObject(ctx, 0, key, func(r *objectReader) error { return writeHashed(w, hash, r.copyTo) })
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
