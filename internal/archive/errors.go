package archive

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
)

var (
	// ErrNone means that the location holds no archived run.
	ErrNone = errors.New("no archived run found")
	// ErrUnknown means that the checkpoint was never committed to the archive, or has been pruned.
	ErrUnknown = errors.New("no such checkpoint")
	// ErrStalled means that an object store moved no data for too long, in several attempts.
	ErrStalled = errors.New("the object store has stopped responding")
	// ErrUnavailable means that an object store has failed for the moment: it throttles, has an error
	// of its own, stalls or cannot be reached. The same command may succeed later.
	ErrUnavailable = errors.New("the object store has failed for the moment")
	// ErrOverwrites means that an object store replaces an object when told only to create it.
	ErrOverwrites = errors.New("the store ignores conditional writes (If-None-Match)")
)

// DamageError reports that an object is missing or differs from what was written. Its contents must
// not be used.
type DamageError struct {
	// Where is the archive's location, and Object is the name of the damaged object.
	Where, Object string
	// Number is the checkpoint that needs the object, or 0 if unknown.
	Number uint64
	// Err describes the damage.
	Err error
}

func (e *DamageError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "archive %s is damaged: object %s", e.Where, e.Object)
	if e.Number > 0 {
		fmt.Fprintf(&b, " of checkpoint %d", e.Number)
	}
	fmt.Fprintf(&b, ": %v", e.Err)
	return b.String()
}

func (e *DamageError) Unwrap() error { return e.Err }

// IsMissing reports whether err says that an object does not exist. No other error allows that
// conclusion.
func IsMissing(err error) bool { return errors.Is(err, errMissing) }

// OtherRunError reports that an archive belongs to another run. The archive is left unchanged.
type OtherRunError struct {
	// Where is the archive's location. Have is the ID of the run that it holds, and Want is the ID
	// of the caller's run.
	Where, Have, Want string
}

func (e *OtherRunError) Error() string {
	return fmt.Sprintf("archive %s belongs to another run: choose an empty location or a subdirectory", e.Where)
}

// ConflictError reports that an object already exists with different content. The object is left
// unchanged.
type ConflictError struct {
	Where, Object string
	// Detail describes the difference.
	Detail string
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("archive %s already has object %s with different content: %s; is another run writing to it? choose another location", e.Where, e.Object, e.Detail)
}

// storeError is a failed call to an object store.
type storeError struct {
	// status is the HTTP status of the response, or 0 if there was none.
	status int
	// code is the store's name for the error, such as NoSuchBucket. It may be empty.
	code string
	// transient is set if the same request may succeed when it is sent again.
	transient bool
	// isOverBudget is set in place of transient once the store's budget allows no retry.
	isOverBudget bool
	// retryAfter is the pause that the store has asked for, or 0.
	retryAfter time.Duration
	// attempts is how often the request is worth trying, or 0 for the usual number.
	attempts int
	// advice says what is wrong and what to do, which the store's text seldom does. It may be empty.
	advice string
	// text replaces that of err, which may have many lines and contain secrets.
	text string
	err  error
}

func (e *storeError) Error() string { return e.text }

func (e *storeError) Unwrap() error { return e.err }

func (e *storeError) Is(target error) bool {
	mayPass := e.transient || e.isOverBudget || e.status == http.StatusConflict
	return mayPass && (target == ErrUnavailable || target == oserror.ErrMachine)
}

// unavailable returns an error with the text of err that wraps ErrUnavailable.
func unavailable(err error) error { return &storeError{transient: true, text: err.Error(), err: err} }

// httpStatus returns the status code of an object store's error response, or 0 for any other error.
func httpStatus(err error) int {
	if e, ok := errors.AsType[*storeError](err); ok {
		return e.status
	}
	return 0
}

// isFull reports whether err means that a disk, a bucket or a quota has no room left.
func isFull(err error) bool {
	e, ok := errors.AsType[*storeError](err)
	if !ok {
		return oserror.IsDiskFull(err)
	}
	// Ceph says QuotaExceeded, and MinIO says XMinioAdminBucketQuotaExceeded.
	return e.status == http.StatusInsufficientStorage || strings.HasSuffix(e.code, "QuotaExceeded")
}

// fullError explains an error of the archive at where for which isFull holds.
func fullError(where string, err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err // it does not matter which file was the first to find no room
	}
	return fmt.Errorf("archive %s is full: %w; %s", where, err, diagnosis.FullStoreMark)
}
