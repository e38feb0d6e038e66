package textfile

import (
	"bytes"
	"fmt"
)

// checkFormat refuses formats that people mistake for plain text, going by content and not by file
// name.
func checkFormat(data []byte) error {
	const (
		zip    = "PK\x03\x04"
		export = "export it as CSV"
		save   = "save it as plain text"
		unpack = "unpack it first"
		raw    = "download the raw file, or export it as plain text"
	)
	data = bytes.TrimLeft(data, byteOrderMark+" \r\n")
	for _, f := range []struct{ prefix, holds, name, help string }{
		{zip, "word/document", "a Word document (.docx)", save},
		{zip, "[Content_Types].xml", "an Excel workbook (.xlsx)", "only a table can be one, and its name must end with .xlsx"},
		{zip, "opendocument.spreadsheet", "an OpenDocument spreadsheet (.ods)", export},
		{zip, "opendocument.text", "an OpenDocument text (.odt)", save},
		{zip, "Index/Document.iwa", "a Numbers or Pages document", export + " or plain text"},
		{zip, "", "a zip archive", unpack},
		{"\xd0\xcf\x11\xe0", "", "an Excel workbook (.xls) or another Office document", export + " or plain text"},
		{gzipMagic, "", "a gzip archive", unpack},
		{"BZh", "1AY&SY", "a bzip2 archive", unpack},
		{"\xfd7zXZ", "", "an xz archive", unpack},
		{"7z\xbc\xaf", "", "a 7-Zip archive", unpack},
		{"\x28\xb5\x2f\xfd", "", "a zstd archive", unpack},
		{"PAR1\x15", "", "a Parquet table", export},
		{"SQLite format 3\x00", "", "an SQLite database", export},
		{`{\rtf`, "", "a rich text document (RTF)", save},
		{"%PDF-", "", "a PDF document", save},
		{"<?xml ", "", "an XML document", export + " or plain text"},
		{"<!DOCTYPE ", "", "a web page (HTML)", raw},
		{"<!doctype ", "", "a web page (HTML)", raw},
		{"<html", "", "a web page (HTML)", raw},
		{"version https://git-lfs", "", "a Git LFS pointer", "run git lfs pull"},
	} {
		if bytes.HasPrefix(data, []byte(f.prefix)) && bytes.Contains(data, []byte(f.holds)) {
			return fmt.Errorf("the file is %s; %s", f.name, f.help)
		}
	}
	return nil
}
