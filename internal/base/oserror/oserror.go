// Package oserror tells what an error of the operating system means. Package syscall has names such
// as ENOSPC on Windows too, but Windows never returns those values.
package oserror

import (
	"errors"
	"io/fs"
	"runtime"
	"slices"
	"syscall"
)

// windowsError is the number of an error on Windows.
type windowsError syscall.Errno

const (
	diskFull           windowsError = 112   // ERROR_DISK_FULL
	handleDiskFull     windowsError = 39    // ERROR_HANDLE_DISK_FULL
	quotaExceeded      windowsError = 1295  // ERROR_DISK_QUOTA_EXCEEDED
	fileTooLarge       windowsError = 223   // ERROR_FILE_TOO_LARGE
	brokenPipe         windowsError = 109   // ERROR_BROKEN_PIPE
	pipeClosing        windowsError = 232   // ERROR_NO_DATA
	pipeNotConnected   windowsError = 233   // ERROR_PIPE_NOT_CONNECTED
	socketRefused      windowsError = 10061 // WSAECONNREFUSED
	connectionRefused  windowsError = 1225  // ERROR_CONNECTION_REFUSED
	socketReset        windowsError = 10054 // WSAECONNRESET
	socketAborted      windowsError = 10053 // WSAECONNABORTED
	networkNameDeleted windowsError = 64    // ERROR_NETNAME_DELETED
)

// IsDiskFull reports whether err means that a disk or a quota is full.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) ||
		isOnWindows(err, diskFull, handleDiskFull, quotaExceeded)
}

// IsDiskFault reports whether err means that a disk is full or failing, or wraps ErrMachine. No
// other request would have fared better.
func IsDiskFault(err error) bool {
	if errors.Is(err, ErrNeedsUser) {
		return false
	}
	faults := []error{ErrMachine, syscall.EIO, syscall.ESTALE, syscall.ENOTCONN}
	return slices.ContainsFunc(faults, func(fault error) bool { return errors.Is(err, fault) }) ||
		isOnWindows(err, badChecksum, deviceError) || IsDiskFull(err) || IsFileTooLarge(err)
}

// IsAbsent reports whether err proves that there is no file at a path: the file or one of its
// folders is missing, or another file stands in the place of such a folder.
func IsAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// IsFileTooLarge reports whether err means that a file has reached a limit on its size.
func IsFileTooLarge(err error) bool {
	return errors.Is(err, syscall.EFBIG) ||
		isOnWindows(err, fileTooLarge)
}

// IsWithoutLocks reports whether err, from an attempt to lock a file, means that the file system
// has no locks.
func IsWithoutLocks(err error) bool {
	const notSupported = syscall.Errno(524) // Linux's internal ENOTSUPP, which Cray's DVS returns
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.ENOLCK) ||
		errors.Is(err, notSupported)
}

// IsBrokenPipe reports whether err means that the reader of a pipe has gone.
func IsBrokenPipe(err error) bool {
	return errors.Is(err, syscall.EPIPE) ||
		isOnWindows(err, brokenPipe, pipeClosing, pipeNotConnected)
}

// IsRefused reports whether err means that nothing listens at an address.
func IsRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) ||
		isOnWindows(err, socketRefused, connectionRefused)
}

// IsReset reports whether err means that the other end has dropped a connection.
func IsReset(err error) bool {
	return errors.Is(err, syscall.ECONNRESET) ||
		isOnWindows(err, socketReset, socketAborted, networkNameDeleted)
}

// isOnWindows reports whether the system is Windows and err has one of the numbers.
func isOnWindows(err error, numbers ...windowsError) bool {
	return runtime.GOOS == "windows" && slices.ContainsFunc(numbers, func(n windowsError) bool {
		return errors.Is(err, syscall.Errno(n))
	})
}
