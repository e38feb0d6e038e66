package stored

import "fmt"

// A Format lists the versions of one kind of stored data that this program reads. T is what a
// migration works on, such as a decoded record or a directory. To change a format, append a
// migration.
type Format[T any] struct {
	// Oldest is the oldest version that can be read.
	Oldest int
	// Migrations[i] converts data from version Oldest+i to the next. A migration that changes files
	// in place must be safe to repeat after a crash at any point.
	Migrations []func(T) error
}

// Version returns the version that this program writes.
func (f Format[T]) Version() int { return f.Oldest + len(f.Migrations) }

// Check returns a *FormatError if version have cannot be read. what names the data in the error.
func (f Format[T]) Check(what string, have int) error {
	if have < f.Oldest || have > f.Version() {
		return &FormatError{What: what, Have: have, Want: f.Version()}
	}
	return nil
}

// Upgrade migrates data from version have to the current one. If Check refuses the version, data is
// left untouched.
func (f Format[T]) Upgrade(what string, have int, data T) error {
	return f.UpgradeInPlace(what, have, data, func(int) error { return nil })
}

// UpgradeInPlace is Upgrade for data on disk. After each migration it calls mark, which must
// durably record the version reached, so that only the interrupted migration is repeated after a
// crash.
func (f Format[T]) UpgradeInPlace(what string, have int, data T, mark func(version int) error) error {
	if err := f.Check(what, have); err != nil {
		return err
	}
	for from := have; from < f.Version(); from++ {
		err := f.Migrations[from-f.Oldest](data)
		if err == nil {
			err = mark(from + 1)
		}
		if err != nil {
			return fmt.Errorf("upgrading %s from format %d to %d: %w", what, from, from+1, err)
		}
	}
	return nil
}

// FormatError reports data in a format that this program cannot read. The data is not damaged and
// was not changed: the version of the program that wrote it can still use it.
type FormatError struct {
	// What names the data: a directory, a file or a record.
	What string
	// Have is the data's format version, and Want is this program's.
	Have, Want int
}

func (e *FormatError) Error() string {
	return fmt.Sprintf("%s has format %d, but this program reads format %d: use the version that wrote it", e.What, e.Have, e.Want)
}
