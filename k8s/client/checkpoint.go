package client

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"k8s.io/client-go/util/exec"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// FetchCheckpoint makes dir an archive with one checkpoint of a job's run, which may be going on.
// at is a text for saved.ParseChoice. dir must be new or empty, and is unchanged after an error.
func (c *Client) FetchCheckpoint(
	ctx context.Context, j *Job, at, dir string,
) (m *checkpoint.Manifest, err error) {
	if _, err := saved.ParseChoice(at); err != nil {
		return nil, err
	}
	if j.Shape == "sweep" {
		return nil, usage.Errorf("job %s is a sweep, which has no checkpoints: name a run", j.Name)
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return nil, usage.Errorf("directory %s is not empty: choose a new one with --out", dir)
	}
	parent, _, query := splitPlace(j.Results)
	where := parent + checkpointsDir + query
	err = atomicfile.CreateDir(dir, ".fetch", func(temp string) (err error) {
		unpack := func(r io.Reader) error { return unpackArchive(r, temp) }
		fetch := func(t transfer) error { return t.receive(ctx, unpack, "get-checkpoint", where, at) }
		if err := c.withTransferPod(ctx, j.place, fetch); err != nil {
			return err
		}
		m, err = onlyCheckpoint(ctx, temp)
		return err
	})
	if exit, ok := errors.AsType[exec.CodeExitError](err); ok && exit.Code == codeBadUsage {
		err = usage.Wrap(err) // the user has named a checkpoint that the archive lacks
	}
	if err != nil {
		return nil, fmt.Errorf("fetching a checkpoint of job %s: %w", j.Name, err)
	}
	return m, nil
}

// SendCheckpoint writes a checkpoint from the archive of ranks to w, as the tar stream of an
// archive. at is a text for saved.ParseChoice.
func SendCheckpoint(ctx context.Context, where, at string, w io.Writer) error {
	choice, err := saved.ParseChoice(at)
	if err != nil {
		return err
	}
	run, number, err := choice.FindArchived(ctx, where)
	if errors.Is(err, archive.ErrNone) || errors.Is(err, os.ErrNotExist) {
		return diagnosis.NoCheckpoint.Wrap(fmt.Errorf("%s has no checkpoint yet: wait for one, or %w",
			archive.Shown(where), diagnosis.TakeCheckpoints.As("run with --checkpoint-every-sim")))
	}
	if err != nil {
		return err
	}
	a, err := archive.Open(ctx, run)
	if err != nil {
		return err
	}
	defer a.Close()
	out := tar.NewWriter(w)
	if err := sendSharedTables(ctx, a, out); err != nil {
		return err
	}
	err = a.EachObject(ctx, number, func(key string, size int64, content io.Reader) error {
		if err := out.WriteHeader(&tar.Header{Name: key, Mode: 0o600, Size: size}); err != nil {
			return err
		}
		_, err := io.CopyN(out, content, size)
		return err
	})
	if err != nil {
		return err
	}
	return out.Close()
}

// sendSharedTables writes the tables of which an archive has no copy of its own.
func sendSharedTables(ctx context.Context, a *archive.Archive, out *tar.Writer) error {
	bundle, err := a.Bundle(ctx)
	if err != nil {
		return err
	}
	sent, err := a.List(ctx, filesDir)
	if err != nil {
		return err
	}
	for _, t := range scenario.LargeTables(bundle) {
		if _, ok := sent[t.SHA256]; ok {
			continue
		}
		sent[t.SHA256] = t.Bytes
		header := &tar.Header{Name: filesDir + "/" + t.SHA256, Mode: 0o600, Size: t.Bytes}
		if err := out.WriteHeader(header); err != nil {
			return err
		}
		if err := a.GetTable(ctx, t.SHA256, out); err != nil {
			return err
		}
	}
	return nil
}

// unpackArchive writes the files of a stream from SendCheckpoint to an empty directory.
func unpackArchive(r io.Reader, dir string) error {
	for in := tar.NewReader(r); ; {
		header, err := in.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		name, err := filepath.Localize(header.Name)
		if err != nil || header.Typeflag != tar.TypeReg {
			return fmt.Errorf("the pod sent %q, which is not a file of an archive", header.Name)
		}
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			return err
		}
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, in)
		if err := cmp.Or(err, file.Close()); err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
}

// onlyCheckpoint verifies the checkpoint that has arrived in dir.
func onlyCheckpoint(ctx context.Context, dir string) (*checkpoint.Manifest, error) {
	a, err := archive.Open(ctx, dir)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	all, err := a.Checkpoints(ctx)
	if err != nil {
		return nil, err
	}
	if len(all) != 1 || !saved.IsArchive(dir) {
		return nil, errors.New("the stream has ended early: repeat the command")
	}
	return all[0].Manifest, a.Check(ctx, all[0].Manifest.Number)
}
