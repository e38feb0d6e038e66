package sweep

import (
	"bytes"
	"context"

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
