package session

import (
	"context"
	"io"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/scenario"
)

// tableUpload is what a cluster needs beside the bundle of a job.
type tableUpload struct {
	tables []scenario.LargeTable
	from   scenario.TableStore
}

// send puts the tables into a cluster's archive.
func (u tableUpload) send(ctx context.Context, c *api.Client) error {
	for _, t := range u.tables {
		write := func(w io.Writer) error { return t.Copy(w, u.from) }
		if err := c.PutTable(ctx, t.SHA256, t.Bytes, write); err != nil {
			return err
		}
	}
	return nil
}
