package tablestore

import (
	"context"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/base/sharing"
)

// ProgramSizes returns the size in bytes of each stored program that the study at a place uses, by
// its hash.
func ProgramSizes(ctx context.Context, where string) (map[string]int64, error) {
	place, err := archive.Open(ctx, where)
	if err != nil {
		return nil, err
	}
	defer place.Close()
	notes, err := place.List(ctx, sharing.Notes)
	if err != nil {
		return nil, err
	}
	programs := map[string]int64{}
	for hash := range notes {
		note, unread := ReadNote(ctx, place, sharing.Notes+"/"+hash)
		if unread != nil || !note.Program {
			continue
		}
		shared, _ := note.Locate(where)
		sizes, err := sharedSizes(ctx, shared)
		if err != nil {
			return nil, err
		}
		if size, isStored := sizes[hash]; isStored {
			programs[hash] = size
		}
	}
	return programs, nil
}

func sharedSizes(ctx context.Context, where string) (map[string]int64, error) {
	if IsMissingDir(where) {
		return nil, nil
	}
	shared, err := archive.Open(ctx, where)
	if err != nil {
		return nil, err
	}
	defer shared.Close()
	return shared.List(ctx, tablesDir)
}
