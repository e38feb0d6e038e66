package written

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/usage"
)

// This file handles what is no result in an output directory, such as the file of --emit. Each such
// output has a record of its own, beside it.

// Claim is the right to write some files under their final names.
type Claim struct {
	record *record
}

// CheckFile returns the error with which ClaimFile would refuse.
func CheckFile(path string) error {
	_, err := recordOfFile(path)
	return err
}

// CheckWritable returns an error unless a regular file can be written at path, or another kind of
// file is there. It leaves no trace.
func CheckWritable(path string) error {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil // Opening a pipe would wait for its reader.
	}
	flags := os.O_WRONLY
	if oserror.IsAbsent(err) {
		path = filepath.Join(filepath.Dir(path), ".probe-"+rand.Text()+partial)
		flags |= os.O_CREATE | os.O_EXCL
		defer os.Remove(path)
	}
	file, err := os.OpenFile(path, flags, 0o666)
	if err != nil {
		return fmt.Errorf("cannot write the file: %w", errors.Unwrap(err))
	}
	return file.Close()
}

// ClaimFile returns a usage error if writing to path would replace a user's file. The file is
// simnode's own, whatever it holds, until Done.
func ClaimFile(path string) (Claim, error) {
	r, err := recordOfFile(path)
	if r == nil {
		return Claim{}, err
	}
	return r.claim([]string{filepath.Base(path)}), nil
}

// recordOfFile returns nil for a device or a pipe, which loses nothing by a write.
func recordOfFile(path string) (*record, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, nil
	}
	name := filepath.Base(path)
	r, err := readRecord(filepath.Join(filepath.Dir(path), "."+name+Record))
	if err != nil {
		return nil, usage.Wrap(err)
	}
	if err := r.checkClaim([]string{name}, errors.New("choose another name")); err != nil {
		return nil, err
	}
	return r, nil
}

// ClaimFiles is ClaimFile for the files in dir of one kind of output, which names the record.
func ClaimFiles(dir, kind string, names []string) (Claim, error) {
	r, err := readRecord(filepath.Join(dir, "."+kind+Record))
	if err != nil {
		return Claim{}, usage.Wrap(err)
	}
	if err := r.checkClaim(names, errors.New("choose another directory")); err != nil {
		return Claim{}, err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return Claim{}, err
	}
	return r.claim(names), nil
}

// checkClaim accepts an empty file, which scripts make with mktemp.
func (r *record) checkClaim(names []string, otherwise error) error {
	for _, name := range names {
		info, err := os.Lstat(r.pathOf(name))
		if oserror.IsAbsent(err) || (err == nil && info.Mode().IsRegular() && info.Size() == 0) {
			continue
		}
		_, isOwn, err := r.match(name)
		if err != nil {
			return usage.Wrap(err)
		}
		if !isOwn {
			return r.refusal(name, otherwise)
		}
	}
	return nil
}

func (r *record) claim(names []string) Claim {
	clear(r.files)
	for _, name := range names {
		r.add(name, content{size: anySize})
	}
	_ = r.save(false) // Without a record, the files merely count as the user's.
	return Claim{r}
}

// Done records what the files hold now. Call it after a failure too.
func (c Claim) Done() {
	r := c.record
	if r == nil {
		return
	}
	for _, name := range r.names() {
		_ = r.settle(name) // The file then has no line.
	}
	if len(r.files) == 0 || r.save(false) != nil {
		_ = os.Remove(r.path)
	}
}
