package session

import (
	"context"
	"io"
	"path/filepath"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// An Unpacker sets up packed scenarios whose large tables are in a store.
type Unpacker struct{ Tables scenario.TableStore }

// Unpack sets up a packed scenario.
func (u Unpacker) Unpack(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return u.unpack(name, bundle, models, spec, nil)
}

// UnpackOutline is Unpack for a process that does not run the whole scenario. The program of a
// large one is partial, and cannot run before Plan.SetUpShare.
func (u Unpacker) UnpackOutline(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return u.unpack(name, bundle, models, spec, outline)
}

// options returns those with which the plan's bundle was loaded.
func (p *Plan) options(models []sim.Model) scenario.Options {
	options := overrides(models, p.Spec)
	options.Tables = p.tables
	return options
}

// keepTables copies the plan's large tables into a directory, and reads them there from then on, so
// that the user's files may change.
func (p *Plan) keepTables(ctx context.Context, d *saved.Dir) error {
	err := d.KeepTables(ctx, p.Bundle, p.tables)
	if ctx.Err() != nil {
		return ErrNotStarted
	}
	p.tables = d.Tables()
	return usage.Wrap(err)
}

// tableDir returns the directory in which the nodes find the large tables.
func (n *nodes) tableDir() (string, error) {
	if n.w.dir != nil {
		return filepath.Abs(n.w.dir.TableDir())
	}
	return filepath.Abs((&saved.Dir{Path: n.cluster.Dir()}).TableDir())
}

// TableStore returns the store of the large tables that the plan's bundle names.
func (p *Plan) TableStore() scenario.TableStore { return p.tables }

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
