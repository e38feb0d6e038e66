package resultstore

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
)

// This file tells simnode's objects from the user's. An object cannot be appended to, and several
// parts may write at once, so the record consists of empty objects that are only ever added:
//
//	NAME.HASH  simnode has given NAME this content, or is about to
//	NAME       the content that simnode has given NAME has such a mark

const marksDir = written.Record + "-objects/"

func markOf(name string, hash uint64) string { return fmt.Sprintf("%s%s.%016x", marksDir, name, hash) }

// isInOwnFolder reports whether a result is a kept table or a file of agents. There may be millions,
// so they get no marks.
func isInOwnFolder(name string) bool { return strings.Contains(name, "/") }

// Put stores a file of results under a name that Check has accepted.
func Put(ctx context.Context, a *archive.Archive, name string, file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if isInOwnFolder(name) {
		return a.Put(ctx, name, file, info.Size())
	}
	hash := xxhash.New()
	if _, err := io.Copy(hash, io.NewSectionReader(file, 0, info.Size())); err != nil {
		return err
	}
	if err := a.Put(ctx, markOf(name, hash.Sum64()), bytes.NewReader(nil), 0); err != nil {
		return err
	}
	if err := a.Put(ctx, name, file, info.Size()); err != nil {
		return err
	}
	return a.Put(ctx, marksDir+name, bytes.NewReader(nil), 0)
}

// isUsers reports whether an object exists, and simnode has not written it as it is. The releases
// that made no marks have written the scenario, and the results that their summary lists.
func isUsers(ctx context.Context, a *archive.Archive, name string, earlier written.Results) (bool, error) {
	if isInOwnFolder(name) {
		return false, nil
	}
	hasMarks, err := a.Has(ctx, marksDir+name)
	if err != nil {
		return false, unknownOwner(name, err)
	}
	if !hasMarks && (asrun.Is(name) || slices.Contains(earlier.Names, name)) {
		return false, nil
	}
	hash := xxhash.New()
	if err := a.Get(ctx, name, hash); archive.IsMissing(err) {
		return false, nil
	} else if err != nil {
		return false, unknownOwner(name, err)
	}
	isMarked, err := a.Has(ctx, markOf(name, hash.Sum64()))
	if err != nil {
		return false, unknownOwner(name, err)
	}
	return !isMarked, nil
}

func unknownOwner(name string, err error) error {
	return fmt.Errorf("cannot tell whether %s may be replaced, so no result is changed: %w", name, err)
}
