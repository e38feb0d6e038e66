package client

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
)

// This file implements both ends of the fetch of as-run.inputs.zip. The pod lists its large tables,
// the client names those that it has, and the pod sends the file with gaps for them.

// sendInputs writes the as-run.inputs.zip of the results at where. It has gaps for the tables
// with the given hashes, and for no others.
func sendInputs(ctx context.Context, where string, without []string, out *tar.Writer) error {
	results, err := archive.Open(ctx, where)
	if err != nil {
		return err
	}
	defer results.Close()
	var text bytes.Buffer
	if len(without) > 0 {
		if err := results.Get(ctx, asrun.Scenario, &text); err != nil {
			return err
		}
	}
	leaveOut := map[string]asrun.Table{}
	for _, in := range asrun.Listed(text.Bytes()) {
		if slices.Contains(without, in.SHA256) {
			leaveOut[in.Copy] = in.Table
		}
	}
	file := filepath.Join(where, asrun.Inputs)
	if archive.IsURL(where) {
		temp, err := os.CreateTemp("", "simnode-inputs-")
		if err != nil {
			return err
		}
		file = temp.Name()
		defer os.Remove(file)
		if err := errors.Join(results.Get(ctx, asrun.Inputs, temp), temp.Close()); err != nil {
			return err
		}
	}
	z, err := zip.OpenReader(file)
	if err != nil {
		return fmt.Errorf("%s in %s: %w", asrun.Inputs, results, err)
	}
	defer z.Close()

	// A tar stream gives the size first, which does not depend on the content of the tables.
	var measured byteCount
	blank := func(t asrun.Table, w io.Writer) error {
		_, err := io.CopyN(w, anyBytes{}, t.Bytes)
		return err
	}
	if err := asrun.Rewrite(&measured, &z.Reader, asrun.Edit{LeaveOut: leaveOut, Fill: blank}); err != nil {
		return err
	}
	header := &tar.Header{Name: asrun.Inputs, Mode: 0o644, Size: int64(measured)}
	if err := out.WriteHeader(header); err != nil {
		return err
	}
	fill := func(t asrun.Table, w io.Writer) error { return results.GetTable(ctx, t.SHA256, w) }
	return asrun.Rewrite(out, &z.Reader, asrun.Edit{LeaveOut: leaveOut, Fill: fill})
}

type byteCount int64

func (n *byteCount) Write(b []byte) (int, error) {
	*n += byteCount(len(b))
	return len(b), nil
}

// anyBytes is an endless reader that leaves the buffer as it is.
type anyBytes struct{}

func (anyBytes) Read(b []byte) (int, error) { return len(b), nil }

// localTables holds tables of this machine by their hashes. Shown is the path of each.
type localTables map[string]scenario.LargeTable

// findTables returns those inputs of the results at where that this machine has: as the user's own
// files, or in the output directory dir.
func (t transfer) findTables(ctx context.Context, where, dir string) (localTables, error) {
	var inputs []tablestore.LargeInput
	if err := t.ask(ctx, &inputs, "inputs", where); err != nil {
		return nil, err
	}
	earlier, _ := os.ReadFile(filepath.Join(dir, asrun.Scenario))
	// Windows would log in to the server of such a path, which is the pod's word.
	onServer := regexp.MustCompile(`^[\\/]{2}`)
	found := localTables{}
	for _, in := range inputs {
		paths := slices.DeleteFunc(in.Paths, onServer.MatchString)
		for _, copied := range asrun.Listed(earlier) {
			if copied.Table == in.Table {
				paths = append(paths, filepath.Join(dir, asrun.Inputs, copied.Copy))
			}
		}
		for _, path := range paths {
			table := scenario.LargeTable{Shown: path, Bytes: in.Bytes, SHA256: in.SHA256}
			if in.Bytes > tablestore.SmallTable && table.Copy(io.Discard, scenario.InPlace) == nil {
				found[in.SHA256] = table
				break
			}
		}
	}
	return found, nil
}

// fillGaps completes the as-run.inputs.zip that has arrived in dir, if any.
func (local localTables) fillGaps(dir string) error {
	file := filepath.Join(dir, asrun.Inputs)
	z, err := zip.OpenReader(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", asrun.Inputs, err)
	}
	isGap := func(entry *zip.File) bool {
		_, ok := asrun.Gap(entry)
		return ok
	}
	if !slices.ContainsFunc(z.File, isGap) {
		return z.Close()
	}
	fill := func(t asrun.Table, w io.Writer) error {
		table, ok := local[t.SHA256]
		if !ok {
			return fmt.Errorf("the pod has left out the table %s, which this machine lacks", t.SHA256)
		}
		return table.Copy(w, scenario.InPlace)
	}
	return atomicfile.Write(file, atomicfile.Options{Suffix: ".partial", Mode: asrun.ModeOfFetched(asrun.Inputs)}, func(f *os.File) error {
		// Windows cannot replace a file that is open.
		return errors.Join(asrun.Rewrite(f, &z.Reader, asrun.Edit{Fill: fill}), z.Close())
	})
}
