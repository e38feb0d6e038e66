package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
)

// File describes a recorded file at a checkpoint, which covers its first Length bytes.
type File struct {
	Name   string `json:"name"`
	Length int64  `json:"length"`
	// Spans hold the file's contents, in order. Commit sets them.
	Spans []Span `json:"pieces,omitempty"`
}

// pieceMagic starts a piece's object. It is followed by the length of the pieceHeader (4 bytes),
// the header, the file's bytes, and the SHA-256 of all of these.
const pieceMagic = "simnode archived file\n"

type pieceHeader struct {
	Name  string `json:"name"`
	Epoch uint64 `json:"epoch"`
	From  int64  `json:"from"`
	To    int64  `json:"to"`
}

// maxPieceHeader is the maximum size of a header, in bytes.
const maxPieceHeader = 1 << 16

func (h pieceHeader) key() string {
	return fmt.Sprintf("files/%s/%020d-%019d-%019d", h.Name, h.Epoch, h.From, h.To)
}

// parsePiece is the inverse of pieceHeader.key; ok is false if key names no piece.
func parsePiece(key string) (h pieceHeader, ok bool) {
	dir, base := path.Split(strings.TrimPrefix(key, "files/"))
	n := strings.Split(base, "-")
	if len(n) != 3 {
		return h, false
	}
	epoch, err := strconv.ParseUint(n[0], 10, 64)
	from, e1 := strconv.ParseInt(n[1], 10, 64)
	to, e2 := strconv.ParseInt(n[2], 10, 64)
	h = pieceHeader{strings.TrimSuffix(dir, "/"), epoch, from, to}
	return h, errors.Join(err, e1, e2) == nil && h.check() == nil && h.key() == key
}

// check validates the file name and the byte range.
func (h pieceHeader) check() error {
	if err := checkName(h.Name); err != nil {
		return err
	}
	if h.From < 0 || h.From >= h.To {
		return fmt.Errorf("invalid byte range %d to %d", h.From, h.To)
	}
	return nil
}

// checkName refuses a name that is not a plain file name on every system.
func checkName(name string) error {
	bad := name == "" || len(name) > 255 || name == "." || name == ".." || strings.HasSuffix(name, ".tmp") || strings.HasSuffix(name, ".attrs")
	bad = bad || strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f || r == 0xfffd || strings.ContainsRune(`/\<>:"|?*`, r) })
	if bad {
		return fmt.Errorf("%q is not a valid name for a recorded file", name)
	}
	return nil
}

// putPiece stores a piece with the file's bytes from r, unless the archive has the same piece.
func (a *Archive) putPiece(ctx context.Context, h pieceHeader, r io.ReaderAt) error {
	if err := h.check(); err != nil {
		return fmt.Errorf("archive %s: %w", a.where, err)
	}
	there, err := a.exists(ctx, h.key())
	if err == nil && !there {
		there, err = a.put(ctx, h.key(), h.To-h.From, false, func(w io.Writer) error {
			_, err := h.write(w, r)
			return err
		})
	}
	if err != nil || !there {
		return err
	}
	return a.samePiece(ctx, h, r)
}

// write writes the piece's object to w, with the file's bytes from r, and returns its checksum.
func (h pieceHeader) write(w io.Writer, r io.ReaderAt) ([]byte, error) {
	sum := sha256.New()
	both := io.MultiWriter(w, sum)
	text, _ := json.Marshal(h) // a string and integers cannot fail
	head := append(binary.BigEndian.AppendUint32([]byte(pieceMagic), uint32(len(text))), text...)
	if _, err := both.Write(head); err != nil {
		return nil, err
	}
	n, err := io.Copy(both, io.NewSectionReader(r, h.From, h.To-h.From))
	if err == nil && n < h.To-h.From {
		err = fmt.Errorf("file %s has %d bytes, but %d must be stored", h.Name, h.From+n, h.To)
	}
	if err != nil {
		return nil, err
	}
	end := sum.Sum(nil)
	_, err = w.Write(end)
	return end, err
}

// samePiece returns a *ConflictError if the stored piece differs from the bytes in r.
func (a *Archive) samePiece(ctx context.Context, h pieceHeader, r io.ReaderAt) error {
	want, err := h.write(io.Discard, r)
	if err != nil {
		return a.failed("compare", h.key(), err)
	}
	have, err := a.readPiece(ctx, 0, h, 0, 0, io.Discard)
	if err == nil && !bytes.Equal(have, want) {
		err = &ConflictError{a.where, h.key(), "these bytes of the file differ"}
	}
	return err
}

// readPiece verifies a piece, and returns its checksum. It writes the piece's share of bytes
// [from, to) of the file to w. These bytes can be trusted only if there is no error. Damage is
// attributed to checkpoint number.
func (a *Archive) readPiece(ctx context.Context, number uint64, h pieceHeader, from, to int64, w io.Writer) (sum []byte, err error) {
	err = a.withObject(ctx, number, h.key(), func(r *objectReader) (err error) {
		sum, err = h.read(r, from, to, w)
		return err
	})
	return sum, err
}

func (h pieceHeader) read(r *objectReader, from, to int64, w io.Writer) ([]byte, error) {
	sum := sha256.New()
	in := io.TeeReader(r, sum)
	have, length, err := readPieceHeader(in)
	if err != nil {
		return nil, err
	}
	if have != h {
		return nil, fmt.Errorf("it has bytes %d to %d of file %s in epoch %d", have.From, have.To, have.Name, have.Epoch)
	}
	if want := length + h.To - h.From + sha256.Size; r.size >= 0 && r.size != want {
		return nil, fmt.Errorf("it has %d bytes instead of %d", r.size, want)
	}
	buf := make([]byte, min(h.To-h.From, 1<<18))
	for at := h.From; at < h.To; at += int64(len(buf)) {
		n := min(int64(len(buf)), h.To-at)
		if _, err := io.ReadFull(in, buf[:n]); err != nil {
			return nil, errors.New("it is truncated")
		}
		begin := min(max(from-at, 0), n)
		if _, err := w.Write(buf[begin:min(max(to-at, begin), n)]); err != nil {
			return nil, &unrelatedError{err}
		}
	}
	return readSum(r, sum)
}

func readPieceHeader(r io.Reader) (h pieceHeader, length int64, err error) {
	var head [len(pieceMagic) + 4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil || string(head[:len(pieceMagic)]) != pieceMagic {
		return h, 0, errors.New("its first line is not a file segment header")
	}
	n := binary.BigEndian.Uint32(head[len(pieceMagic):])
	if n > maxPieceHeader {
		return h, 0, fmt.Errorf("its header has %d bytes", n)
	}
	text := make([]byte, n)
	if _, err := io.ReadFull(r, text); err != nil {
		return h, 0, errors.New("its header is truncated")
	}
	if err := json.Unmarshal(text, &h); err != nil {
		return h, 0, fmt.Errorf("its header cannot be read: %w", err)
	}
	return h, int64(len(head)) + int64(n), h.check()
}

func readSum(r io.Reader, sum hash.Hash) ([]byte, error) {
	var end [sha256.Size + 1]byte
	n, err := io.ReadFull(r, end[:])
	switch {
	case n != sha256.Size || !errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errors.New("it does not end with its SHA-256")
	case !bytes.Equal(end[:n], sum.Sum(nil)):
		return nil, errors.New("its trailing SHA-256 does not match")
	}
	return end[:n], nil
}

// pieces lists the pieces of a recorded file, ordered by epoch and offset.
func (a *Archive) pieces(ctx context.Context, name string) (list []pieceHeader, err error) {
	all, err := a.list(ctx, "files/"+name)
	for _, o := range all {
		if h, ok := parsePiece(o.key); ok && h.Name == name {
			list = append(list, h)
		}
	}
	return list, err
}

// checkFiles checks that the names are valid and unique, and that the spans cover each file.
func checkFiles(files []File) error {
	for i, f := range files {
		if err := checkName(f.Name); err != nil {
			return err
		}
		if slices.ContainsFunc(files[:i], func(g File) bool { return g.Name == f.Name }) {
			return fmt.Errorf("file %s is listed twice", f.Name)
		}
		at := int64(0)
		for _, p := range f.Spans {
			if p.Until <= at {
				return fmt.Errorf("file %s: its segments are not contiguous at byte %d", f.Name, at)
			}
			at = p.Until
		}
		if at != f.Length {
			return fmt.Errorf("file %s: its segments have %d bytes instead of %d", f.Name, at, f.Length)
		}
	}
	return nil
}
