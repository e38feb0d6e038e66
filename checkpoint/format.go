package checkpoint

import "github.com/simnode/simnode/stored"

// FormatError reports data that another version of the program wrote.
type FormatError = stored.FormatError

// checkFormat refuses another format than this program's with a *FormatError.
func checkFormat(what string, have int) error {
	if have != Format {
		return &FormatError{What: what, Have: have, Want: Format}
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
