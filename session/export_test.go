package session

import "context"

// StartWithJournal is Start with a journal that is full at a size.
func StartWithJournal(ctx context.Context, o Options, limit int) Run {
	return startIn(ctx, &workspace{Options: o, journalLimit: limit})
}
