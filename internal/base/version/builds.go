package version

import (
	"os"
	"slices"
	"strings"
)

// Builds returns the builds for which IsThisProgram holds.
func Builds() []string {
	listed := strings.Split(os.Getenv(BuildsVariable), ",")
	if Build() != "" && slices.Contains(listed, Build()) {
		return listed
	}
	return []string{Build()}
}
