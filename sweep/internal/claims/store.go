// Package claims divides the runs of a sweep among the parts that share a store, without a server.
//
// The parts form a crew. One of them leads: it publishes the runs that are missing as a round. Each
// part claims a batch of the round by creating a file, computes it, stores its rows, and marks it as
// run. When all runs are marked, the leader publishes another round, or ends the crew.
//
// A claim only saves time. A run that is done twice has the same row, and the leader goes by the rows
// and not by the marks. So any part may remove any claim, as it does with those of a part whose
// heartbeat has gone silent.
//
// The package knows a run only by its point and replication. Its files are:
//
//	MEMBER.beat                  the heartbeat of a process; see Member
//	CREW-lead.claim              held by the leader
//	CREW-standby-MACHINE.claim   held by a part that has no work, and stays in case others are lost
//	CREW-ROUND.round             a Round
//	CREW-ROUND-FROM.claim        a batch that begins at a position of the round's line
//	CREW-ROUND-FROM-TO-COST.ran  these runs have rows; the last of them took COST nanoseconds each
//	CREW.freed                   gets another size whenever runs that were begun become free
//	CREW.ended                   the results are written
//
// One listing shows all that a part needs to choose its next batch. To that end, a claim has the name
// of its holder on its first line, padded to holderSize, and then one byte for each run.
package claims

import (
	"bytes"
	"context"
	"strings"

	"golang.org/x/sync/errgroup"
)

const (
	claimSuffix = ".claim"
	roundSuffix = ".round"
	ranSuffix   = ".ran"
	freedSuffix = ".freed"
	// BeatSuffix ends the name of a heartbeat.
	BeatSuffix = ".beat"
	// EndedSuffix ends the name of the file which says that a crew has written its results. Whoever
	// replaces those results must remove it.
	EndedSuffix = ".ended"

	holderSize = 64
	// sizes is the number of sizes through which a file cycles that tells by its size that it has been
	// written again.
	sizes = 512
	// parallelRequests is how many requests a part has under way at once.
	parallelRequests = 8
)

// Store is the directory that the parts share. It must be safe for concurrent use.
type Store interface {
	// List returns the size of each file.
	List(ctx context.Context) (map[string]int64, error)
	// Get returns nothing for a file that does not exist.
	Get(ctx context.Context, name string) ([]byte, error)
	Put(ctx context.Context, name string, content []byte) error
	// Create is Put, unless the file exists.
	Create(ctx context.Context, name string, content []byte) (isCreated bool, _ error)
	Delete(ctx context.Context, name string) error
}

// padded returns text, filled up with spaces to at least size bytes.
func padded(text []byte, size int) []byte {
	return append(text, bytes.Repeat([]byte(" "), max(size-len(text), 0))...)
}

func claimContent(holder string, runs int) []byte {
	return padded([]byte(holder+"\n"), holderSize+runs)
}

func holderOf(claim []byte) string { return strings.TrimSpace(string(claim)) }

// forEach makes a request for each name, several at once.
func forEach(ctx context.Context, names []string, request func(context.Context, string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for _, name := range names {
		group.Go(func() error { return request(ctx, name) })
	}
	return group.Wait()
}
