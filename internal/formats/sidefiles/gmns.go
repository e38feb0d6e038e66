package sidefiles

import (
	"archive/zip"
	"bytes"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stray"
)

// This file bundles the tables of a network in the General Modeling Network Specification.

// Links names the table of links among those that UnpackGMNS returns.
const Links = "link"

// sideTables lists the other tables that say something about routes.
func sideTables() []string {
	return []string{"node", "config", "geometry", "use_group", "movement", "link_tod"}
}

// IsGMNS reports whether a file is a table of links that may have other tables beside it.
func IsGMNS(name string, data []byte) bool {
	header, _, _ := bytes.Cut(data[:min(len(data), 4096)], []byte("\n"))
	return strings.Contains(path.Base(name), Links) && !IsArchive(data) &&
		bytes.Contains(bytes.ToLower(header), []byte("to_node_id"))
}

// namesBeside returns the names that a table may have beside the links: lima_node.csv or node.csv
// beside lima_link.csv.
func namesBeside(links, table string) []string {
	directory, base := path.Split(links)
	before, after, _ := strings.CutLast(base, Links)
	return slices.Compact([]string{directory + before + table + after, directory + table + ".csv"})
}

func packGMNS(name string, data []byte, read func(name string) []byte) []byte {
	names, contents := []string{Links + ".csv"}, [][]byte{data}
	for _, table := range sideTables() {
		for _, side := range namesBeside(name, table) {
			if content := read(side); content != nil {
				names = append(names, table+".csv")
				contents = append(contents, content)
				break
			}
		}
	}
	return archive(names, contents)
}

// UnpackGMNS returns the tables in an archive by their names in the specification. It returns nil
// unless data is an archive with one table of links, and without a Shapefile.
func UnpackGMNS(data []byte) (map[string][]byte, error) {
	z, _ := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if z == nil || len(filesOfKind(z, Shapefile)) > 0 {
		return nil, nil
	}
	links := slices.DeleteFunc(slices.Clone(z.File), func(f *zip.File) bool {
		return !strings.HasSuffix(f.Name, Links+".csv") || stray.Is(f.Name)
	})
	if len(links) != 1 {
		return nil, nil
	}
	tables := map[string][]byte{}
	for _, table := range append(sideTables(), Links) {
		for _, name := range namesBeside(links[0].Name, table) {
			i := slices.IndexFunc(z.File, func(f *zip.File) bool { return f.Name == name })
			if i < 0 {
				continue
			}
			var err error
			if tables[table], err = content(z.File[i]); err != nil {
				return nil, fmt.Errorf("%s.csv cannot be unpacked: %w", table, err)
			}
			break
		}
	}
	return tables, nil
}
