package gatekeeper

import (
	"context"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// watchRows answers Request.Watch.
func (k *Keeper) watchRows(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if !reflect.DeepEqual(q, participant.Request{Participant: q.Participant, Watch: q.Watch}) {
		return nil, invalid("a request that watches a table can do nothing else: send two requests")
	}
	if _, err := k.describe().Table(q.Watch.Table); err != nil {
		return nil, invalid("%v", err)
	}
	rows, err := k.run.WatchRows(ctx, k.seriesOf(q.Watch.Table), q.Watch.From)
	if err != nil {
		return nil, err
	}
	return &participant.Reply{Rows: []*record.Rows{rows}}, nil
}

func (k *Keeper) seriesOf(table string) int {
	return slices.IndexFunc(k.prog.Series, func(s *sim.SeriesInfo) bool { return s.Name == table })
}
