package checkpoint

import "fmt"

// FormatError says that something was written by a version of the program that stores checkpoints in another format.
// It is not damaged, and nothing in it was changed: that version can go on with it.
type FormatError struct {
	// What has the format: a folder, a file or a checkpoint.
	What string
	// Have is its format, Want the one that this program reads.
	Have, Want int
}

func (e *FormatError) Error() string {
	return fmt.Sprintf("%s has format %d, but this program reads format %d: use the version that wrote it", e.What, e.Have, e.Want)
}

// checkFormat refuses another format than this program's with a *FormatError.
func checkFormat(what string, have int) error {
	if have != Format {
		return &FormatError{what, have, Format}
	}
	return nil
}

// CheckFormat refuses a folder of checkpoints that has another format with a *FormatError. It changes nothing, and
// leaves it to Open to tell what is missing or damaged.
func CheckFormat(dir string) error {
	var have identity
	if err := readSealed(dir, identityName, &have); err != nil {
		return nil
	}
	return checkFormat("checkpoint directory "+dir, have.Format)
}
