package tablestore

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/formats/asrun"
)

// LeaveOutShared takes the tables that a study shares with others out of an as-run.inputs.zip that
// is about to go to the study's results. For any other results it does nothing. f must be open for
// writing, and its offset is left at its end.
func LeaveOutShared(ctx context.Context, results string, f *os.File) error {
	if _, err := f.Seek(0, io.SeekEnd); err != nil || !hasNotes(ctx, results) {
		return err
	}
	z, err := zip.OpenReader(f.Name())
	if err != nil {
		return err
	}
	defer z.Close()
	shared, err := sharedEntries(ctx, results, &z.Reader)
	if err != nil || len(shared) == 0 {
		return err
	}
	var rest bytes.Buffer
	if err := asrun.Rewrite(&rest, &z.Reader, asrun.Edit{LeaveOut: shared}); err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	size, err := rest.WriteTo(f)
	if err != nil {
		return err
	}
	return f.Truncate(size)
}

// hasNotes reports whether results are those of a study that is known to use shared files.
func hasNotes(ctx context.Context, results string) bool {
	if !archive.IsURL(results) {
		dir, _ := filepath.Abs(results)
		results = filepath.ToSlash(dir)
	}
	place, err := archive.Open(ctx, sharing.PlaceOf(results))
	if err != nil {
		return false
	}
	defer place.Close()
	notes, _ := place.List(ctx, sharing.Notes)
	return len(notes) > 0
}

// sharedEntries returns the large tables of z that the study with these results shares.
func sharedEntries(
	ctx context.Context, results string, z *zip.Reader,
) (map[string]asrun.Table, error) {
	a, err := archive.OpenResults(ctx, results)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	shared := map[string]asrun.Table{}
	for _, entry := range z.File {
		if entry.Method != zip.Store {
			continue
		}
		content, err := entry.OpenRaw()
		if err != nil {
			return nil, err
		}
		sum := sha256.New()
		size, err := io.Copy(sum, content)
		if err != nil {
			return nil, err
		}
		t := asrun.Table{Bytes: size, SHA256: hex.EncodeToString(sum.Sum(nil))}
		there, err := a.HasTable(ctx, t.SHA256)
		if err != nil {
			return nil, err
		}
		if there {
			shared[entry.Name] = t
		}
	}
	return shared, nil
}
