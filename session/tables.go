package session

import (
	"context"
	"io"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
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

// RefuseLargeTables returns a usage error if a bundle names large tables. why says what cannot take
// them, and what to do.
//
// Deprecated: All that takes a bundle takes large tables too. scenario.LargeTables lists them.
func RefuseLargeTables(bundle []byte, why string) error {
	if large := scenario.LargeTables(bundle); len(large) > 0 {
		return usage.Errorf("the streamed table %q is too large to be packed with the scenario, and %s", large[0].Name, why)
	}
	return nil
}
