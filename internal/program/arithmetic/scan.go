package arithmetic

import (
	"cmp"
	"debug/buildinfo"
	"debug/gosym"
	"encoding/binary"
	"errors"
	"fmt"
	"go/token"
	"io"
	"os"
	"slices"
	"strings"
)

// Finding is a line whose results on arm64 may differ from those on amd64.
type Finding struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	Problem  string `json:"problem"`
}

func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %s %s", f.File, f.Line, f.Function, f.Problem)
}

// Scan reads a Go program for arm64, and returns its findings in the order of files and lines.
func Scan(path string) ([]Finding, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	findings, err := scan(file)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be scanned: %w", path, err)
	}
	return findings, nil
}

func scan(file io.ReaderAt) ([]Finding, error) {
	e, err := readExecutable(file)
	if err != nil {
		return nil, err
	}
	table, err := e.functions()
	if err != nil {
		return nil, err
	}
	e.lines.functionData = e.lines.findFunctionData()
	stored, err := e.storedAddresses()
	if err != nil {
		return nil, err
	}
	// Every program uses runtime.main as a value, so this shows that addresses are read correctly.
	if main := table.LookupFunc("runtime.main"); main == nil || !stored[main.Entry] {
		return nil, errors.New("its functions cannot be located: build it with CGO_ENABLED=0")
	}
	info, err := buildinfo.Read(file)
	if err != nil {
		return nil, err
	}
	s := scanner{executable: e, table: table, roles: newRoles(info), varies: map[int]bool{}}
	for _, fused := range s.decode() {
		s.blame(fused, "")
	}
	s.findHiddenCalls(stored)
	compare := func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line, cmp.Compare(a.Problem, b.Problem))
	}
	slices.SortStableFunc(s.findings, compare)
	return slices.CompactFunc(s.findings, func(a, b Finding) bool { return compare(a, b) == 0 }), nil
}

// site is an instruction: the index of its function, and its offset in that function's code.
type site struct{ function, offset int }

// frame is a line in a function.
type frame struct {
	function, file string
	line           int
}

type scanner struct {
	*executable
	table *gosym.Table
	roles roles
	// calls maps the address of each function to the instructions that call it directly.
	calls map[uint64][]site
	// varies holds the indexes of the library functions that use fused instructions, directly or
	// through calls.
	varies   map[int]bool
	findings []Finding
}

const instructionSize = 4

// isFused recognizes FMADD, FMSUB, FNMADD and FNMSUB for float32 and float64.
func isFused(instruction uint32) bool { return instruction&0xff800000 == 0x1f000000 }

// branch recognizes B and BL, and returns the distance to the target in bytes.
func branch(instruction uint32) (distance int64, ok bool) {
	return int64(int32(instruction<<6)>>6) * instructionSize, instruction&0x7c000000 == 0x14000000
}

// decode fills s.calls, and returns the fused instructions.
func (s *scanner) decode() (fused []site) {
	s.calls = map[uint64][]site{}
	for i, f := range s.table.Funcs {
		code := s.code[f.Entry-s.base : f.End-s.base]
		for offset := 0; offset+instructionSize <= len(code); offset += instructionSize {
			instruction := binary.LittleEndian.Uint32(code[offset:])
			if isFused(instruction) {
				fused = append(fused, site{i, offset})
			}
			distance, ok := branch(instruction)
			target := f.Entry + uint64(int64(offset)+distance)
			if ok && (target < f.Entry || target >= f.End) {
				s.calls[target] = append(s.calls[target], site{i, offset})
			}
		}
	}
	return fused
}

// frames returns the lines of an instruction, from the innermost inlined function outwards.
func (s *scanner) frames(at site) (frames []frame) {
	const deepest = 100 // a damaged table may have a cycle
	f := &s.table.Funcs[at.function]
	for {
		file, line, _ := s.table.PCToLine(f.Entry + uint64(at.offset))
		inlined, call := s.lines.inlinedAt(at.function, at.offset)
		if inlined == "" || uint64(call) >= f.End-f.Entry || len(frames) == deepest {
			return append(frames, frame{f.Name, file, line})
		}
		frames = append(frames, frame{inlined, file, line})
		at.offset = call
	}
}

// blame reports an instruction whose result varies. If the instruction is in a library, blame
// reports the calls that lead to the instruction instead. The instruction is a call to callee, or a
// fused instruction if callee is "".
func (s *scanner) blame(at site, callee string) {
	frames := s.frames(at)
	outer := frames[len(frames)-1]
	switch role := s.roles.of(outer); {
	case role == library && !s.varies[at.function]:
		s.varies[at.function] = true
		for _, call := range s.calls[s.table.Funcs[at.function].Entry] {
			s.blame(call, outer.function)
		}
	case role == checked && !isVettedCall(outer.function, callee):
		// The line to change is the innermost one that has the same author as the function.
		i := slices.IndexFunc(frames, func(f frame) bool {
			return s.roles.of(f) == checked && isSimnode(f.function) == isSimnode(outer.function)
		})
		switch {
		case callee == "":
			s.report(frames[i], "fuses a product with a sum")
		case i > 0:
			s.report(frames[i], "calls "+frames[i-1].function+", whose results vary")
		default:
			s.report(frames[i], "calls "+callee+", whose results vary")
		}
	}
}

// findHiddenCalls reports code whose results vary even though no direct call or fused instruction
// reveals this. stored holds the addresses of the functions that are used as values.
func (s *scanner) findHiddenCalls(stored map[uint64]bool) {
	for i, f := range s.table.Funcs {
		start := func() frame {
			file, line, _ := s.table.PCToLine(f.Entry)
			return frame{f.Name, file, line}
		}
		switch {
		case s.varies[i] && isExportedMath(f.Name) && stored[f.Entry]:
			s.report(start(), "is used as a value, and its results vary")
		case strings.Contains(f.Name, "._Cfunc_") && s.roles.of(start()) == checked:
			s.report(start(), "calls C code, which cannot be checked")
		}
	}
	for file := range s.table.Files {
		if strings.Contains(file, "gonum.org/v1/gonum") && strings.Contains(file, "/internal/asm/") {
			s.report(frame{"gonum", file, 1}, "has different code for amd64, which sums in a different order")
		}
	}
}

// isExportedMath reports whether a function is exported by math or math/cmplx, so that a model
// could use it as a value. The address of an unexported function can occur in the data only by
// chance, for example as the length of a string.
func isExportedMath(function string) bool {
	path, name, _ := strings.Cut(function, ".")
	return (path == "math" || path == "math/cmplx") && token.IsExported(name)
}

func (s *scanner) report(at frame, problem string) {
	s.findings = append(s.findings, Finding{at.file, at.line, at.function, problem})
}
