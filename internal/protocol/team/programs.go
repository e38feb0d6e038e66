package team

import "fmt"

// Program identifies the program of a node; see version.SharedBuild. It may be empty.
type Program string

// Programs lists the programs with which a node may work for a job. An empty list admits all.
type Programs []Program

// OtherProgram is the control.Cause of a suspension because no worker has one of the job's programs.
// It lasts until the job's owner or an administrator resumes the job.
const OtherProgram = "other program"

// MaxPrograms is the greatest length of Programs, and maxProgram that of an entry.
const (
	MaxPrograms = 64
	maxProgram  = 64
)

// Check validates the list.
func (list Programs) Check() error {
	if len(list) > MaxPrograms {
		return fmt.Errorf("a job has %d programs: the limit is %d", len(list), MaxPrograms)
	}
	for _, program := range list {
		if len(program) > maxProgram {
			return fmt.Errorf("the name of a program has %d bytes: the limit is %d", len(program), maxProgram)
		}
	}
	return nil
}
