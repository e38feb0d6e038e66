package client

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/scenario"
)

// This file implements both ends of the upload of a large table. Both name the table by
// STORE/SHA256, where STORE is the path or URL of the packed scenario's directory. Neither holds
// the table in memory.

// sendTable uploads a table, unless the store has it.
func (t transfer) sendTable(
	ctx context.Context, where string, table scenario.LargeTable, from scenario.TableStore,
) error {
	var has bool
	if err := t.ask(ctx, &has, "has-table", where); err != nil || has {
		return err
	}
	size := bytesize.Format(uint64(table.Bytes))
	t.client.notify(fmt.Sprintf("uploading the table %s (%s)", table.Shown, size))
	r, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		written <- writeTable(w, table, from)
		w.Close() // The pod refuses a table that is incomplete.
	}()
	err := t.run(ctx, r, io.Discard, "put-table", where)
	r.Close()
	if own := <-written; own != nil && !errors.Is(own, io.ErrClosedPipe) {
		return own
	}
	return err
}

func writeTable(w io.Writer, table scenario.LargeTable, from scenario.TableStore) error {
	out := tar.NewWriter(w)
	if err := out.WriteHeader(&tar.Header{Name: "table", Mode: 0o644, Size: table.Bytes}); err != nil {
		return err
	}
	if err := table.Copy(out, from); err != nil {
		return err
	}
	return out.Close()
}

// HasTable reports whether the table STORE/SHA256 is stored.
func HasTable(ctx context.Context, where string) (bool, error) {
	a, hash, err := openParent(ctx, where)
	if err != nil {
		return false, err
	}
	defer a.Close()
	return a.HasTable(ctx, hash)
}

// ReceiveTable stores the file of a tar stream as the table STORE/SHA256, if it has that hash.
func ReceiveTable(ctx context.Context, where string, r io.Reader) error {
	a, hash, err := openParent(ctx, where)
	if err != nil {
		return err
	}
	defer a.Close()
	in := tar.NewReader(r)
	header, err := in.Next()
	if err != nil {
		return fmt.Errorf("receiving a table: %w", err)
	}
	tried := false
	err = a.PutTable(ctx, hash, header.Size, func(w io.Writer) error {
		if tried {
			return errors.New("the transfer was interrupted: repeat the command")
		}
		tried = true
		_, err := io.Copy(w, in)
		return err
	})
	if err == nil {
		_, _ = in.Next() // Let the sender finish, even if another one has stored the table first.
	}
	return err
}
