package oserror

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// ErrMachine is wrapped by an error that is a fault of the machine, but holds no error of the
// operating system that shows this.
var ErrMachine = errors.New("a fault of the machine")

// ErrNeedsUser is wrapped besides ErrMachine if a repetition cannot help, as for a missing file.
var ErrNeedsUser = errors.New("the user must mend it")

const (
	tooManyOpenFiles windowsError = 4    // ERROR_TOO_MANY_OPEN_FILES
	notEnoughMemory  windowsError = 8    // ERROR_NOT_ENOUGH_MEMORY
	writeProtected   windowsError = 19   // ERROR_WRITE_PROTECT
	notReady         windowsError = 21   // ERROR_NOT_READY
	badChecksum      windowsError = 23   // ERROR_CRC
	deviceError      windowsError = 1117 // ERROR_IO_DEVICE
	lacksResources   windowsError = 1450 // ERROR_NO_SYSTEM_RESOURCES
)

// IsMachineFault reports whether err comes from the state of the machine, so that the same work can
// succeed later or elsewhere. A file that is missing or forbidden is no such fault, unless the
// reason is that the directory for temporary files cannot be used.
func IsMachineFault(err error) bool {
	faults := []error{
		ErrMachine, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.EAGAIN, syscall.EIO,
		syscall.EROFS, syscall.ESTALE, syscall.ENODEV, syscall.ENOTCONN, syscall.ETIMEDOUT,
		syscall.EHOSTDOWN, syscall.EHOSTUNREACH, syscall.ENETDOWN, syscall.ENETUNREACH,
	}
	return slices.ContainsFunc(faults, func(fault error) bool { return errors.Is(err, fault) }) ||
		isOnWindows(err, tooManyOpenFiles, notEnoughMemory, writeProtected, notReady, badChecksum,
			deviceError, lacksResources, networkNameDeleted) ||
		IsDiskFull(err) || IsFileTooLarge(err) || lacksTempDir(err)
}

// lacksTempDir reports whether err is about a file in the directory for temporary files, and no
// file can be created there.
func lacksTempDir(err error) bool {
	failed, isAboutFile := errors.AsType[*fs.PathError](err)
	if !isAboutFile {
		return false
	}
	if below, err := filepath.Rel(os.TempDir(), failed.Path); err != nil || !filepath.IsLocal(below) {
		return false
	}
	probe, err := os.CreateTemp("", "simnode-probe-")
	if err != nil {
		return true
	}
	_ = probe.Close() // The file is empty.
	_ = os.Remove(probe.Name())
	return false
}

// isMachinePanic is IsMachineFault for the value of a panic.
func isMachinePanic(value any) bool {
	err, isError := value.(error)
	return isError && IsMachineFault(err)
}

// FromPanic returns report, which describes a panic in words. If the value of the panic is a fault
// of the machine, so is the result. Nothing else that the value wraps is passed on.
func FromPanic(value any, report error) error {
	if isMachinePanic(value) {
		return machineError{report}
	}
	return report
}

type machineError struct{ error }

func (machineError) Is(target error) bool { return target == ErrMachine }
