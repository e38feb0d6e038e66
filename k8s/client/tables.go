package client

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/saved/tablestore"
)

// This file implements both ends of the upload of a large table or another shared file. Both name
// it by STORE/SHA256, where STORE is a path or URL. Neither holds the file in memory.

// send uploads a file to a store of tables.
func (t transfer) send(ctx context.Context, store string, f tablestore.SharedFile) error {
	t.client.notify(fmt.Sprintf("uploading %s (%s)", f.What, bytesize.Format(uint64(f.Bytes))))
	r, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		written <- writeTable(w, f)
		w.Close() // The pod refuses a file that is incomplete.
	}()
	err := t.run(ctx, r, io.Discard, "put-table", within(store, f.SHA256))
	r.Close()
	if own := <-written; own != nil && !errors.Is(own, io.ErrClosedPipe) {
		return own
	}
	return err
}

func writeTable(w io.Writer, f tablestore.SharedFile) error {
	out := tar.NewWriter(w)
	if err := out.WriteHeader(&tar.Header{Name: "table", Mode: 0o644, Size: f.Bytes}); err != nil {
		return err
	}
	if err := f.Write(out); err != nil {
		return err
	}
	return out.Close()
}

// ReceiveTable stores the file of a tar stream as the table STORE/SHA256, if it has that hash.
func ReceiveTable(ctx context.Context, where string, r io.Reader) error {
	defer drain(r)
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
	return a.PutTable(ctx, hash, header.Size, func(w io.Writer) error {
		if tried {
			return errors.New("the transfer was interrupted: repeat the command")
		}
		tried = true
		_, err := io.Copy(w, in)
		return err
	})
}

// drain lets the sender of a stream finish. A sender that is cut off would get a broken connection
// or a timeout, and never learn how the command has ended.
func drain(r io.Reader) { _, _ = io.Copy(io.Discard, r) }
