// Package web is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It holds the page of the live view. Its source is TypeScript in src; dist is built from
// it by npm and committed, so that building simnode needs only Go.
package web

import (
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"
	"sync"
	"testing/fstest"
)

// dist holds its large files as NAME.gz, which makes the program 0.9 MB smaller.
//
//go:embed dist
var dist embed.FS

// Files returns index.html and the files that it loads.
func Files() fs.FS { return lazyFiles{} }

// lazyFiles unpacks dist when the first file is opened, which most runs never do.
type lazyFiles struct{}

func (lazyFiles) Open(name string) (fs.File, error) {
	files, err := unpacked()
	if err != nil {
		return nil, err
	}
	return files.Open(name)
}

// ReadFile unpacks only the file that is asked for, since a report needs only the coasts.
func (lazyFiles) ReadFile(name string) ([]byte, error) {
	data, err := unpack("dist/" + name)
	if errors.Is(err, fs.ErrNotExist) {
		return unpack("dist/" + name + ".gz")
	}
	return data, err
}

var unpacked = sync.OnceValues(func() (fs.FS, error) {
	files := fstest.MapFS{} // the standard library's file system in memory
	err := fs.WalkDir(dist, "dist", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := unpack(name)
		name = strings.TrimSuffix(strings.TrimPrefix(name, "dist/"), ".gz")
		files[name] = &fstest.MapFile{Data: data, Mode: 0o444}
		return err
	})
	return files, err
})

func unpack(name string) ([]byte, error) {
	data, err := dist.ReadFile(name)
	if err != nil || path.Ext(name) != ".gz" {
		return data, err
	}
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
