package written

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/usage"
)

// This file puts single files into a directory. One without a record, such as a node's, belongs to
// simnode alone, and its files are simply replaced.

// File is a complete file that is to get its name in an output directory.
type File struct {
	// From is the file's present path, on the same disk.
	From      string
	Dir, Name string
	// Hash is the file's XXH64, or 0 if the writer does not know it.
	Hash uint64
	// Durable makes the file's line survive a power failure.
	Durable bool
}

// Place gives a file its name. If a user's file has taken that name since Check, the new file goes
// into the folder Aside, so that the run can still write its other files. CheckPlaced reports that.
func Place(f File) error {
	to := filepath.Join(f.Dir, f.Name)
	if !hasRecord(f.Dir) {
		return os.Rename(f.From, to)
	}
	if mayExist(to) {
		r, err := recordOf(f.Dir)
		if err == nil {
			err = r.checkReplaceable(f.Name)
		}
		if errors.As(err, new(inTheWay)) {
			return f.divert(err)
		}
		if err != nil {
			return err
		}
	}
	c, err := f.content()
	if err != nil {
		return err
	}
	if err := note(f.Dir, f.Name, c, f.Durable); err != nil {
		return err
	}
	return os.Rename(f.From, to)
}

func (f File) content() (content, error) {
	if f.Hash == 0 {
		return measure(f.From)
	}
	info, err := os.Stat(f.From)
	if err != nil {
		return content{}, err
	}
	return contentOf(info, f.Hash), nil
}

// divert returns the refusal if the folder Aside has such a file too.
func (f File) divert(refusal error) error {
	to := filepath.Join(f.Dir, Aside, f.Name)
	if mayExist(to) {
		return refusal
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	return os.Rename(f.From, to)
}

// CheckPlaced returns a usage error if Place has put one of the named files aside.
func CheckPlaced(dir string, names []string) error {
	for _, name := range names {
		aside := filepath.Join(dir, Aside, name)
		if !mayExist(aside) {
			continue
		}
		r, err := recordOf(dir)
		if err != nil {
			return err
		}
		isOwn, err := r.owns(name)
		if err != nil {
			return err
		}
		if !isOwn {
			return usage.Errorf("%s, and stays: the run's own file is %s, and its other results are in %s",
				r.describe(name), aside, dir)
		}
	}
	return nil
}

// Move is Place for a file of another directory, whose record may spare reading it. That directory
// is about to be removed, so a file that cannot be placed gets its temporary name in dir.
func Move(from, dir, name string) error {
	file := File{From: filepath.Join(from, name), Dir: dir, Name: name}
	if source, err := readRecord(filepath.Join(from, Record)); err == nil {
		c, _, _ := source.match(name) // Without a hash, Place reads the file and meets the error.
		file.Hash = c.hash
	}
	err := Place(file)
	if err != nil {
		_ = os.Rename(file.From, filepath.Join(dir, name+partial))
	}
	return err
}

// Write writes a file under a temporary name, to which it sets f.From, and then places it. mode is that of
// the new file, before the umask.
func Write(f File, mode os.FileMode, fill func(*os.File) error) error {
	f.From = filepath.Join(f.Dir, f.Name+partial)
	file, err := os.OpenFile(f.From, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	if err = fill(file); err == nil && f.Durable {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = Place(f)
	}
	if err != nil {
		_ = os.Remove(f.From) // The caller has a better error to report.
	}
	return err
}

// Copy places a copy of a file of another directory, which is no easier to read than that file.
func Copy(from, dir, name string) error {
	source, err := os.Open(filepath.Join(from, name))
	if err != nil {
		return err
	}
	defer source.Close()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	_ = os.Remove(filepath.Join(dir, name+partial)) // A fragment that a kill has left would keep its mode.
	return Write(File{Dir: dir, Name: name, Durable: true}, info.Mode().Perm(), func(to *os.File) error {
		_, err := io.Copy(to, source)
		return err
	})
}

// Open marks a file that simnode is about to write under its final name, or to extend. The file is
// simnode's own, whatever it holds, until Close or Place. Open refuses a user's file.
func Open(dir, name string) error {
	if !hasRecord(dir) {
		return nil
	}
	if mayExist(filepath.Join(dir, name)) {
		if err := Check(dir, []string{name}); err != nil {
			return err
		}
	}
	return note(dir, name, content{size: anySize}, false)
}

// Close records what a file holds that was marked with Open. If that fails, the mark stays, as after
// a kill.
func Close(dir, name string) {
	if !hasRecord(dir) {
		return
	}
	c, err := measure(filepath.Join(dir, name))
	if unlessAbsent(err) == nil { // A missing file gets the zero content.
		_ = note(dir, name, c, false)
	}
}
