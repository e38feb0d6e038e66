package arithmetic

import (
	"bytes"
	"debug/elf"
	"debug/gosym"
	"debug/macho"
	"debug/pe"
	"encoding/binary"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"
)

var errNotArm64 = errors.New("it is not a Go program for arm64: build one with GOARCH=arm64")

// executable is what a scan needs of a program for Linux, macOS or Windows.
type executable struct {
	// code is the machine code, which is loaded at the address base.
	code []byte
	base uint64
	// goStart is the address of the first Go function, if a symbol gives it. C code may precede it.
	goStart uint64
	// lines is the runtime's table of functions and lines, which even a stripped program has.
	lines lineTable
	// data holds the sections in which the addresses of functions can be stored.
	data []io.Reader
}

func readExecutable(r io.ReaderAt) (*executable, error) {
	if f, err := elf.NewFile(r); err == nil && f.Machine == elf.EM_AARCH64 {
		return readELF(f)
	}
	if f, err := macho.NewFile(r); err == nil && f.Cpu == macho.CpuArm64 {
		return readMachO(f)
	}
	if f, err := pe.NewFile(r); err == nil && f.Machine == pe.IMAGE_FILE_MACHINE_ARM64 {
		return readPE(f)
	}
	return nil, errNotArm64
}

func readELF(f *elf.File) (e *executable, err error) {
	e = &executable{}
	for _, s := range f.Sections {
		switch {
		case s.Name == ".text":
			e.base = s.Addr
			e.code, err = s.Data()
		case strings.HasSuffix(s.Name, ".gopclntab"):
			e.lines.data, err = s.Data()
		case s.Flags&elf.SHF_ALLOC != 0 && s.Type != elf.SHT_NOBITS:
			e.data = append(e.data, s.Open())
		}
		if err != nil {
			return nil, err
		}
	}
	symbols, _ := f.Symbols() // A stripped program has none.
	for _, s := range symbols {
		if s.Name == "runtime.text" {
			e.goStart = s.Value
		}
	}
	return e, nil
}

func readMachO(f *macho.File) (e *executable, err error) {
	e = &executable{}
	for _, s := range f.Sections {
		switch {
		case s.Name == "__text":
			e.base = s.Addr
			e.code, err = s.Data()
		case s.Name == "__gopclntab":
			e.lines.data, err = s.Data()
		case s.Seg != "__DWARF" && s.Offset != 0:
			e.data = append(e.data, s.Open())
		}
		if err != nil {
			return nil, err
		}
	}
	return e, nil
}

func readPE(f *pe.File) (*executable, error) {
	header, ok := f.OptionalHeader.(*pe.OptionalHeader64)
	text, rdata := f.Section(".text"), f.Section(".rdata")
	if !ok || text == nil || rdata == nil {
		return nil, errNotArm64
	}
	code, err := text.Data()
	if err != nil {
		return nil, err
	}
	constants, err := rdata.Data()
	if err != nil {
		return nil, err
	}
	// The table of lines has no section here. It lies among the other constants, and begins with a
	// magic number and the sizes of an instruction and a pointer.
	start := bytes.LastIndex(constants, []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, instructionSize, 8})
	if start < 0 {
		return nil, errNotArm64
	}
	return &executable{
		code:  code,
		base:  header.ImageBase + uint64(text.VirtualAddress),
		lines: lineTable{data: constants[start:]},
		data:  []io.Reader{bytes.NewReader(constants)},
	}, nil
}

// functions decodes the table of lines, and checks that all functions lie within the code.
func (e *executable) functions() (*gosym.Table, error) {
	// Package gosym allocates as many functions as the table's second word says.
	if len(e.lines.data) < 16 || binary.LittleEndian.Uint64(e.lines.data[8:]) > uint64(len(e.lines.data)/8) {
		return nil, errNotArm64
	}
	table, err := gosym.NewTable(nil, gosym.NewLineTable(e.lines.data, max(e.base, e.goStart)))
	if err != nil {
		return nil, err
	}
	isOutside := func(f gosym.Func) bool {
		return f.Entry < e.base || f.End < f.Entry || f.End-e.base > uint64(len(e.code))
	}
	if len(table.Funcs) == 0 || slices.ContainsFunc(table.Funcs, isOutside) {
		return nil, errNotArm64
	}
	return table, nil
}

// storedAddresses returns the addresses of code that occur in the data. Each function that is used
// as a value has its address there.
func (e *executable) storedAddresses() (map[uint64]bool, error) {
	stored := map[uint64]bool{}
	for _, section := range e.data {
		data, err := io.ReadAll(section)
		if err != nil {
			return nil, err
		}
		for at := 0; at+8 <= len(data); at += 8 {
			address := binary.LittleEndian.Uint64(data[at:])
			if address-e.base < uint64(len(e.code)) && !isNameOfType(data, at) {
				stored[address] = true
			}
		}
	}
	return stored, nil
}

// isNameOfType reports whether the word at an offset is the last of a type's description. That holds
// the offset of the type's name, and among thousands of those, one may equal a function's address.
func isNameOfType(data []byte, at int) bool {
	// Two pointers lie between that word and these three bytes.
	const distance = 2*8 + 3
	if at < distance {
		return false
	}
	head := data[at-distance:]
	alignment, fieldAlignment := head[0], head[1]
	kind := reflect.Kind(head[2])
	isAlignment := slices.Contains([]byte{1, 2, 4, 8}, alignment) && fieldAlignment == alignment
	return isAlignment && kind > reflect.Invalid && kind <= reflect.UnsafePointer
}
