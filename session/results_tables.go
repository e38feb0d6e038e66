package session

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/dataset"
)

// downloadDataSets unpacks the tables that a sweep has kept, as they arrive.
func downloadDataSets(ctx context.Context, fetch Fetch, f api.File, out output) error {
	r, w := io.Pipe()
	ctx, cancel := context.WithCancel(ctx)
	fetched := wait.Go(func() { w.CloseWithError(fetch(ctx, f.Name, w)) })
	defer func() {
		cancel()
		r.Close()
		<-fetched
	}()
	content := &io.LimitedReader{R: r, N: f.Size}
	if err := unpackDataSets(tar.NewReader(content), out); err != nil {
		return fmt.Errorf("unpacking %s: %w", f.Name, err)
	}
	// Damage to an archived file is reported after its last byte.
	if _, err := io.Copy(io.Discard, r); err != nil {
		return err
	}
	if content.N > 0 {
		return fmt.Errorf("%s arrived without its last %d bytes; fetch it again", f.Name, content.N)
	}
	return nil
}

func unpackDataSets(packed *tar.Reader, out output) error {
	for {
		header, err := packed.Next()
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case !dataset.IsKey(header.Name):
			return fmt.Errorf("the cluster sent an invalid file name %q", header.Name)
		}
		err = out.write(header.Name, func(to *os.File) error {
			_, err := io.Copy(to, packed)
			return err
		})
		if err != nil {
			return err
		}
	}
}
