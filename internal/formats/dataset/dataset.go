// Package dataset lays out the tables that a sweep keeps. Among the results, each table is a
// Parquet data set with Hive-style partitions and a file for each run:
//
//	tables/NAME/point=P/replication=R/simnode.parquet
//
// Such a path is a key. Any other file below tables is the user's, and is left alone. Until the
// results are written, the files are in a Store.
package dataset

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	// Root is the directory of all data sets, within an output directory.
	Root = "tables"
	// Packed is the tar file in which a cluster holds Root, since a job's results are a short list
	// of files.
	Packed = "tables.tar"

	fileName = "simnode.parquet"
)

var (
	keyPattern = regexp.MustCompile(`^tables/[\w-]+/point=\d+/replication=\d+/simnode\.parquet$`)
	notInName  = regexp.MustCompile(`[^\w-]`)
)

// Partitions returns the names of the columns that readers take from a key.
func Partitions() []string { return []string{"point", "replication"} }

// Dirs returns the directory of each table's data set, by the name of the table.
func Dirs(tables []string) map[string]string {
	const maxName = 100
	dirs := map[string]string{}
	taken := map[string]bool{}
	for _, table := range tables {
		base := notInName.ReplaceAllString(table, "-")
		base = base[:min(len(base), maxName)]
		name := base
		for n := 2; taken[strings.ToLower(name)]; n++ {
			name = fmt.Sprintf("%s-%d", base, n)
		}
		taken[strings.ToLower(name)] = true
		dirs[table] = Root + "/" + name
	}
	return dirs
}

// Key returns the key of a run's file in one of Dirs.
func Key(dir string, point, replication int) string {
	return fmt.Sprintf("%s/point=%d/replication=%d/%s", dir, point, replication, fileName)
}

// DirOf returns the directory of the data set to which a key belongs.
func DirOf(key string) string { return path.Dir(path.Dir(path.Dir(key))) }

// IsKey reports whether Key can return name.
func IsKey(name string) bool { return keyPattern.MatchString(name) }

// Keys returns the sorted keys of the files in an output directory.
func Keys(out string) []string {
	names, _ := fs.Glob(os.DirFS(out), Root+"/*/point=*/replication=*/"+fileName) // a valid pattern
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool { return !IsKey(name) })
}

// Prepare creates the directories for a result file in out, and returns the file's path.
func Prepare(out, name string) (string, error) {
	file := filepath.Join(out, filepath.FromSlash(name))
	return file, os.MkdirAll(filepath.Dir(file), 0o777)
}

// Remove removes a result file from out if it exists, and the directories below out that this
// leaves empty.
func Remove(out, name string) error {
	if err := os.Remove(filepath.Join(out, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	RemoveEmptyParents(out, name)
	return nil
}

// RemoveEmptyParents removes the empty directories below out on the way to a result file.
func RemoveEmptyParents(out, name string) {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		info, err := os.Lstat(filepath.Join(out, dir))
		if err != nil || !info.IsDir() || os.Remove(filepath.Join(out, dir)) != nil {
			return
		}
	}
}
