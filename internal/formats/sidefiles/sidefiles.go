// Package sidefiles bundles a geographic file with its side files, such as a Shapefile's .dbf and
// .prj. The bundle is a zip archive, which users may also supply themselves.
package sidefiles

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/textfile"
)

// MaxFile is the size in bytes of the largest file in an archive, when unpacked.
const MaxFile = 256 << 20

// Extensions of the files that have side files.
const (
	Shapefile = ".shp"
	// Grid stands for any extension of an ASCII grid.
	Grid = ".asc"
)

// split returns a name without its extension, and the extension in lower case. It ignores .gz.
func split(name string) (stem, extension string) {
	if strings.EqualFold(path.Ext(name), ".gz") {
		name = name[:len(name)-len(".gz")]
	}
	return strings.TrimSuffix(name, path.Ext(name)), strings.ToLower(path.Ext(name))
}

// Kind returns Shapefile or Grid for a file that may have side files, and otherwise "".
func Kind(name string) string {
	switch _, extension := split(name); extension {
	case Shapefile:
		return Shapefile
	case Grid, ".txt", ".grd", ".agr":
		return Grid
	}
	return ""
}

func besides(kind string) []string {
	return map[string][]string{Shapefile: {".shx", ".dbf", ".prj", ".cpg"}, Grid: {".prj"}}[kind]
}

// Pack returns an archive of a file and its side files, or data if there are no side files. read
// returns nil for a missing file. The archive is part of a scenario's hash, so the archive's layout
// must not change.
func Pack(name string, data []byte, read func(name string) []byte) []byte {
	if IsGMNS(name, data) {
		return packGMNS(name, data, read)
	}
	stem, _ := split(name)
	names := []string{"file" + Kind(name)}
	contents := [][]byte{data}
	for _, extension := range besides(Kind(name)) {
		for _, spelling := range []string{extension, strings.ToUpper(extension), extension + ".gz"} {
			if side := read(stem + spelling); side != nil {
				names = append(names, "file"+extension)
				contents = append(contents, side)
				break
			}
		}
	}
	return archive(names, contents)
}

// archive returns an archive of some files, or the content of the only one.
func archive(names []string, contents [][]byte) []byte {
	if len(contents) == 1 {
		return contents[0]
	}
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for i, content := range contents { // Writing to memory cannot fail.
		w, _ := z.CreateHeader(&zip.FileHeader{Name: names[i]})
		_, _ = w.Write(content)
	}
	_ = z.Close()
	return out.Bytes()
}

// IsArchive reports whether data begins as a zip archive does.
func IsArchive(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// Unpack returns the one file of a kind in an archive, and its side files, by their extensions. If
// data is no archive, Unpack takes data for the file itself.
func Unpack(data []byte, kind string) (map[string][]byte, error) {
	if !IsArchive(data) {
		return map[string][]byte{kind: data}, nil
	}
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if z == nil {
		return nil, fmt.Errorf(
			"the file is a damaged zip archive (%w); copy or download it again", err)
	}
	found := filesOfKind(z, kind)
	if len(found) == 0 {
		return nil, fmt.Errorf("the file is a zip archive without a %s file; unpack it", kind)
	} else if len(found) > 1 {
		return nil, fmt.Errorf(
			"the zip archive contains %d %s files, such as %.60q and %.60q; unpack it and specify one of them",
			len(found), kind, found[0].Name, found[1].Name)
	}
	stem, _ := split(found[0].Name)
	files := map[string][]byte{}
	for _, f := range z.File {
		s, extension := split(f.Name)
		isSide := slices.Contains(besides(kind), extension) && strings.EqualFold(s, stem)
		if f == found[0] {
			extension = kind
		} else if !isSide || files[extension] != nil {
			continue
		}
		if files[extension], err = content(f); err != nil {
			return nil, fmt.Errorf("the %s file cannot be unpacked: %w", extension, err)
		}
	}
	return files, nil
}

// filesOfKind returns the files of a kind in an archive. The extensions of grids are also those of
// other texts, such as a readme, so the content decides among several.
func filesOfKind(z *zip.Reader, kind string) []*zip.File {
	var found, grids []*zip.File
	for _, f := range z.File {
		if Kind(f.Name) == kind && !stray.Is(f.Name) {
			found = append(found, f)
		}
	}
	if kind != Grid || len(found) == 1 {
		return found
	}
	for _, f := range found {
		if startsAsGrid(f) {
			grids = append(grids, f)
		}
	}
	if len(grids) == 0 {
		return found
	}
	return grids
}

// gridStart matches a key of a grid's header with its number, perhaps after a byte order mark.
var gridStart = regexp.MustCompile(`(?i)^\W*(ncols|nrows|[xy]llc|cellsize|d[xy]|nodata)\w*\s+[-+.\d]`)

func startsAsGrid(f *zip.File) bool {
	packed, err := f.Open()
	if err != nil {
		return false
	}
	defer packed.Close()
	var text io.Reader = packed
	if strings.EqualFold(path.Ext(f.Name), ".gz") {
		if text, err = gzip.NewReader(packed); err != nil {
			return false
		}
	}
	start, _ := io.ReadAll(io.LimitReader(text, 256))
	return gridStart.Match(bytes.ReplaceAll(start, []byte{0}, nil)) // UTF-16 has these zeros.
}

func content(f *zip.File) ([]byte, error) {
	if f.UncompressedSize64 > MaxFile { // Package zip refuses more data than this size.
		return nil, fmt.Errorf("it is larger than %s; crop it to the area of the scenario",
			bytesize.MiB(MaxFile))
	}
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	return textfile.Gunzip(data, MaxFile)
}
