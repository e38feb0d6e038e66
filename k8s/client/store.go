package client

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// This file implements both ends of the tar streams between the user's machine and a transfer pod.

// isResult reports whether name is the plain name of a result file, or the key of a file of agents
// or of a table that a sweep has kept. That excludes a sweep's ledger, locks and unfinished files.
func isResult(name string) bool {
	if strings.Contains(name, "/") {
		return dataset.IsKey(name) || agentfiles.IsKey(name)
	}
	return regexp.MustCompile(`^[\w-][\w.-]{0,199}$`).MatchString(name) && filepath.IsLocal(name) &&
		(saved.IsResult(name) || asrun.Is(name))
}

// splitPlace splits a path or URL at its last slash. query is empty or starts with "?".
func splitPlace(where string) (parent, name, query string) {
	shown := archive.Shown(where)
	parent, name = path.Split(filepath.ToSlash(shown))
	return parent, name, where[len(shown):]
}

// openParent opens the directory or URL that holds where, and returns the name of where in it.
func openParent(ctx context.Context, where string) (a *archive.Archive, name string, err error) {
	parent, name, query := splitPlace(where)
	if parent == "" || name == "" {
		return nil, "", usage.Errorf("%q is not a location in a store: expected a path or URL such as /store/NAME/results", where)
	}
	a, err = archive.Open(ctx, parent+query)
	return a, name, err
}

// SendResults writes the result files in a directory or below a URL to w as a tar stream, the
// summary last. It leaves gaps in as-run.inputs.zip for the tables that the client has.
func SendResults(ctx context.Context, where string, tables tablestore.Known, w io.Writer) error {
	a, dir, err := openParent(ctx, where)
	if err != nil {
		return err
	}
	defer a.Close()
	sizes, err := a.List(ctx, dir)
	if err != nil {
		return err
	}
	if _, ok := sizes[summary.File]; !ok {
		return fmt.Errorf("%s has no %s: the results were removed, or recording was off; k8s logs shows the summary", archive.Shown(where), summary.File)
	}
	notes, err := a.List(ctx, sharing.Notes)
	if err != nil {
		return err
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(sizes)), func(name string) bool { return !isResult(name) || name == summary.File })
	out := tar.NewWriter(w)
	for _, name := range append(names, summary.File) {
		if name == asrun.Inputs && (len(tables) > 0 || len(notes) > 0) {
			if err := sendInputs(ctx, where, tables, out); err != nil {
				return err
			}
			continue
		}
		if err := out.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: sizes[name]}); err != nil {
			return err
		}
		if err := a.Get(ctx, dir+"/"+name, out); err != nil {
			return err
		}
	}
	return out.Close()
}

// ReceiveFile atomically stores the first file of a tar stream at a path or a URL.
func ReceiveFile(ctx context.Context, where string, r io.Reader) error {
	in := tar.NewReader(r)
	var data bytes.Buffer
	_, err := in.Next()
	if err == nil {
		_, err = data.ReadFrom(in)
	}
	if err != nil {
		return fmt.Errorf("receiving %s: %w", where, err)
	}
	a, name, err := openParent(ctx, where)
	if err != nil {
		return err
	}
	defer a.Close()
	return a.Put(ctx, name, bytes.NewReader(data.Bytes()), int64(data.Len()))
}

// packFile returns the stream for ReceiveFile.
func packFile(data []byte) (io.Reader, error) {
	var b bytes.Buffer
	out := tar.NewWriter(&b)
	if err := out.WriteHeader(&tar.Header{Name: "file", Mode: 0o644, Size: int64(len(data))}); err != nil {
		return nil, err
	}
	_, err := out.Write(data)
	return &b, cmp.Or(err, out.Close())
}

// unpackResults writes the files of a stream from SendResults to an empty directory, and returns
// their names.
func unpackResults(r io.Reader, dir string) (names []string, err error) {
	for in := tar.NewReader(r); ; {
		header, err := in.Next()
		switch {
		case err == io.EOF && len(names) > 0 && names[len(names)-1] == summary.File:
			return names, nil
		case err == io.EOF:
			return nil, fmt.Errorf("the stream does not end with %s", summary.File)
		case err != nil:
			return nil, err
		case header.Typeflag != tar.TypeReg || !isResult(header.Name):
			return nil, fmt.Errorf("the pod sent %q, which is not a result file", header.Name)
		}
		to, err := dataset.Prepare(dir, header.Name)
		if err != nil {
			return nil, err
		}
		file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, asrun.ModeOfFetched(header.Name))
		if err != nil {
			return nil, err
		}
		_, err = io.Copy(file, in)
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, fmt.Errorf("%s: %w", header.Name, err)
		}
		names = append(names, header.Name)
	}
}
