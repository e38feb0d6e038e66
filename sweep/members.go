package sweep

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/sweep/internal/claims"
)

// crewDir holds the heartbeats and the claims, apart from the rows so that listing them is cheap.
const crewDir = ledgerDir + "/crew"

// crewFiles is the claims.Store in an output store.
type crewFiles struct{ *outputStore }

func (f crewFiles) List(ctx context.Context) (map[string]int64, error) {
	return f.outputStore.List(ctx, crewDir)
}

func (f crewFiles) Get(ctx context.Context, name string) ([]byte, error) {
	var content bytes.Buffer
	err := f.outputStore.Get(ctx, crewDir+"/"+name, &content)
	if archive.IsMissing(err) {
		return nil, nil
	}
	return content.Bytes(), err
}

func (f crewFiles) Put(ctx context.Context, name string, content []byte) error {
	return f.outputStore.Put(ctx, crewDir+"/"+name, bytes.NewReader(content), int64(len(content)))
}

func (f crewFiles) Create(ctx context.Context, name string, content []byte) (bool, error) {
	isCreated, err := f.Archive.Create(ctx, crewDir+"/"+name, content)
	return isCreated, storeError(err)
}

func (f crewFiles) Delete(ctx context.Context, name string) error {
	return f.outputStore.Delete(ctx, crewDir+"/"+name)
}

// partsAtWork returns the processes that have a heartbeat in the store, of any sweep.
func (p *outputStore) partsAtWork(ctx context.Context) ([]claims.Member, error) {
	return claims.Members(ctx, crewFiles{p})
}

// hasRounds reports whether a crew has worked in the store, by the listing of the ledger.
func (p *outputStore) hasRounds() bool {
	for name := range p.sizes {
		if isOfCrew(name) && !strings.HasSuffix(name, claims.BeatSuffix) {
			return true
		}
	}
	return false
}

// isOfCrew reports whether a name in the listing of the ledger is in crewDir.
func isOfCrew(name string) bool { return strings.HasPrefix(ledgerDir+"/"+name, crewDir+"/") }

// member describes this process for its heartbeat.
func (s *Sweep) member(o Options) claims.Member {
	part := ""
	if o.Part.Of > 0 {
		part = o.Part.String()
	}
	return claims.Member{
		Rule: s.rule, Part: part, Host: thisHost(), Workers: o.Workers,
		Started: time.Now().UTC(), LostAfter: o.LostAfter,
	}
}

// showLife keeps a heartbeat for an execution outside a crew, by which others can see it work.
func (e *execution) showLife(ctx context.Context) {
	beat := claims.NewHeartbeat(crewFiles{e.store}, fmt.Sprintf("%dof%d", e.Part.Index, e.Part.Of), e.member(e.Options))
	end := beat.Keep(ctx, func() int { return e.pool.Timing().Finished }, func(string) {})
	e.atClose = append(e.atClose, func() { end(ctx, true) })
}
