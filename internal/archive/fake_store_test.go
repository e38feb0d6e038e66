//go:build !nocloud

package archive

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"hash/crc32"
	"html"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// fakeStore keeps objects in memory and speaks the dialect of scheme. Its listings have two entries
// to a page, with an empty page in front of each.
type fakeStore struct {
	scheme string
	// fault, if set, handles each request first. number counts the requests from 1, and proceed
	// handles the request as the store would.
	fault func(w http.ResponseWriter, r *http.Request, number int, proceed http.HandlerFunc)
	// keepsAtMost limits the new bytes that Google takes from one request for a part. 0 means all.
	keepsAtMost int

	mu       sync.Mutex
	requests int
	objects  map[string][]byte
	// uploads holds the parts of the unfinished uploads of S3 and Google, and blocks those of Azure.
	uploads map[string]map[string][]byte
	blocks  map[string][]byte
}

func openFake(t *testing.T, scheme, query string) (*Archive, *fakeStore) {
	s := &fakeStore{scheme: scheme, objects: map[string][]byte{}, uploads: map[string]map[string][]byte{}, blocks: map[string][]byte{}}
	return openMocked(t, scheme, query, func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		readAzureRange(r)
		r.Body = io.NopCloser(bytes.NewReader(body))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.requests++
		if s.fault != nil {
			s.fault(w, r, s.requests, s.handle)
		} else {
			s.handle(w, r)
		}
	}), s
}

// readAzureRange moves Azure's own header for a range to the usual one.
func readAzureRange(r *http.Request) {
	if wanted := r.Header.Get("X-Ms-Range"); wanted != "" {
		r.Header.Set("Range", wanted)
	}
}

// with calls f while the store handles no request.
func (s *fakeStore) with(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *fakeStore) handle(w http.ResponseWriter, r *http.Request) {
	_, key, _ := strings.Cut(r.URL.Path, map[string]string{"s3": "/bucket/", "azblob": "/bucket/", "gs": "/bucket/o/"}[s.scheme])
	content, exists := s.objects[key]
	writes := r.Method == http.MethodPut || r.Method == http.MethodPost || r.URL.Query().Has("uploadId")
	switch {
	case writes:
		map[string]func(http.ResponseWriter, *http.Request, string){"s3": s.writeS3, "gs": s.writeGoogle, "azblob": s.writeAzure}[s.scheme](w, r, key)
	case key == "":
		s.list(w, r)
	case !exists:
		refuse(s.scheme, http.StatusNotFound, "NoSuchKey")(w, r)
	case r.Method == http.MethodDelete:
		delete(s.objects, key)
		confirmRemoval(s.scheme, w)
	case s.scheme == "gs" && r.FormValue("alt") != "media":
		fmt.Fprint(w, "{}")
	default:
		w.Header().Set("ETag", strconv.Quote(crcIEEE(content)))
		if s.scheme == "gs" {
			w.Header().Set("X-Goog-Hash", "crc32c="+crcCastagnoli(content)+",md5=x")
		} else if r.Header.Get("X-Amz-Checksum-Mode") == "ENABLED" {
			w.Header().Set("X-Amz-Checksum-Crc32", crcIEEE(content))
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
	}
}

func encodeCRC(sum uint32) string {
	return base64.StdEncoding.EncodeToString(binary.BigEndian.AppendUint32(nil, sum))
}

func crcIEEE(data []byte) string { return encodeCRC(crc32.ChecksumIEEE(data)) }

func crcCastagnoli(data []byte) string {
	return encodeCRC(crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)))
}

// create stores an object, unless onlyNew is set and the object exists.
func (s *fakeStore) create(w http.ResponseWriter, r *http.Request, key string, content []byte, onlyNew bool) {
	switch _, exists := s.objects[key]; {
	case exists && onlyNew && s.scheme == "azblob":
		refuse(s.scheme, http.StatusConflict, "BlobAlreadyExists")(w, r)
	case exists && onlyNew:
		refuse(s.scheme, http.StatusPreconditionFailed, "PreconditionFailed")(w, r)
	default:
		s.objects[key] = content
		confirm(s.scheme, w)
	}
}

// confirm answers a write that has succeeded.
func confirm(scheme string, w http.ResponseWriter) {
	switch scheme {
	case "s3":
		fmt.Fprint(w, "<CompleteMultipartUploadResult/>")
	case "gs":
		fmt.Fprint(w, "{}")
	default:
		w.WriteHeader(http.StatusCreated)
	}
}

// confirmRemoval answers a removal that has succeeded.
func confirmRemoval(scheme string, w http.ResponseWriter) {
	if scheme == "azblob" {
		w.WriteHeader(http.StatusAccepted)
	}
}

func (s *fakeStore) writeS3(w http.ResponseWriter, r *http.Request, key string) {
	body, _ := io.ReadAll(r.Body)
	query := r.URL.Query()
	onlyNew := r.Header.Get("If-None-Match") == "*"
	id := query.Get("uploadId")
	switch parts := s.uploads[id]; {
	case query.Has("uploads"):
		s.uploads[fmt.Sprint("a+b/", s.requests)] = map[string][]byte{}
		fmt.Fprintf(w, "<InitiateMultipartUploadResult><UploadId>a+b/%d</UploadId></InitiateMultipartUploadResult>", s.requests)
	case id == "":
		s.create(w, r, key, body, onlyNew)
	case parts == nil:
		refuse(s.scheme, http.StatusNotFound, "NoSuchUpload")(w, r)
	case r.Method == http.MethodDelete:
		delete(s.uploads, id)
	case r.Method == http.MethodPut:
		w.Header().Set("ETag", strconv.Quote(query.Get("partNumber")))
		parts[w.Header().Get("ETag")] = body
	default:
		var listed struct {
			Tags []string `xml:"Part>ETag"`
		}
		_ = xml.Unmarshal(body, &listed)
		s.create(w, r, key, joinParts(parts, listed.Tags), onlyNew)
		delete(s.uploads, id)
	}
}

func joinParts(parts map[string][]byte, names []string) (content []byte) {
	for _, name := range names {
		content = append(content, parts[name]...)
	}
	return content
}

func (s *fakeStore) writeAzure(w http.ResponseWriter, r *http.Request, key string) {
	body, _ := io.ReadAll(r.Body)
	switch query := r.URL.Query(); query.Get("comp") {
	case "block":
		s.blocks[query.Get("blockid")] = body
		confirm(s.scheme, w)
		return
	case "blocklist":
		var listed struct{ Latest []string }
		_ = xml.Unmarshal(body, &listed)
		body = joinParts(s.blocks, listed.Latest)
	}
	s.create(w, r, key, body, r.Header.Get("If-None-Match") == "*")
}

func (s *fakeStore) writeGoogle(w http.ResponseWriter, r *http.Request, _ string) {
	query := r.URL.Query()
	var content []byte
	var metadata struct{ CRC32C string }
	switch session := s.uploads[query.Get("session")]; {
	case query.Get("uploadType") == "multipart":
		_, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
		parts := multipart.NewReader(r.Body, parameters["boundary"])
		first, _ := parts.NextPart()
		_ = json.NewDecoder(first).Decode(&metadata)
		second, _ := parts.NextPart()
		content, _ = io.ReadAll(second)
	case r.Method == http.MethodPost:
		s.uploads[strconv.Itoa(s.requests)] = map[string][]byte{}
		w.Header().Set("Location", fmt.Sprintf("http://%s%s&session=%d", r.Host, r.RequestURI, s.requests))
		return
	default:
		var from, to, total int
		_, _ = fmt.Sscanf(r.Header.Get("Content-Range"), "bytes %d-%d/%d", &from, &to, &total)
		body, _ := io.ReadAll(r.Body)
		if from > len(session[""]) || to+1-from != len(body) {
			refuse(s.scheme, http.StatusBadRequest, "invalid")(w, r)
			return
		}
		body = body[len(session[""])-from:]
		if s.keepsAtMost > 0 {
			body = body[:min(len(body), s.keepsAtMost)]
		}
		content = append(session[""], body...)
		session[""] = content
		if len(content) != total {
			w.Header().Set("Range", fmt.Sprintf("bytes=0-%d", len(content)-1))
			w.WriteHeader(http.StatusPermanentRedirect)
			return
		}
		metadata.CRC32C = strings.TrimPrefix(r.Header.Get("X-Goog-Hash"), "crc32c=")
	}
	if metadata.CRC32C != crcCastagnoli(content) {
		refuse(s.scheme, http.StatusBadRequest, "invalid")(w, r)
		return
	}
	s.create(w, r, query.Get("name"), content, query.Get("ifGenerationMatch") == "0")
}

func (s *fakeStore) list(w http.ResponseWriter, r *http.Request) {
	prefix := r.FormValue("prefix")
	var names []string
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		rest, below := strings.CutPrefix(key, prefix)
		if dir, _, deeper := strings.Cut(rest, "/"); deeper && r.FormValue("delimiter") == "/" {
			key = prefix + dir + "/"
		}
		if below && !slices.Contains(names, key) {
			names = append(names, key)
		}
	}
	var number int
	_, _ = fmt.Sscanf(r.FormValue("continuation-token")+r.FormValue("pageToken")+r.FormValue("marker"), "page+%d", &number)
	from := min(number/2*2, len(names))
	to := min((number+1)/2*2, len(names))
	next := onlyIf(to < len(names), fmt.Sprint("page+", number+1))
	var objects, dirs []string
	for _, name := range names[from:to] {
		forms := map[string][2]string{
			"s3":     {"<Contents><Key>%s</Key><Size>%d</Size></Contents>", "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>"},
			"gs":     {`{"name": %s, "size": "%d"}`, "%s"},
			"azblob": {"<Blob><Name>%s</Name><Properties><Content-Length>%d</Content-Length></Properties></Blob>", "<BlobPrefix><Name>%s</Name></BlobPrefix>"},
		}[s.scheme]
		quoted := html.EscapeString(name)
		if s.scheme == "gs" {
			text, _ := json.Marshal(name)
			quoted = string(text)
		}
		if strings.HasSuffix(name, "/") {
			dirs = append(dirs, fmt.Sprintf(forms[1], quoted))
		} else {
			objects = append(objects, fmt.Sprintf(forms[0], quoted, len(s.objects[name])))
		}
	}
	fmt.Fprintf(w, map[string]string{
		"s3":     "<ListBucketResult>%s%s<NextContinuationToken>%s</NextContinuationToken></ListBucketResult>",
		"gs":     `{"items": [%s], "prefixes": [%s], "nextPageToken": %q}`,
		"azblob": "<EnumerationResults><Blobs>%s%s</Blobs><NextMarker>%s</NextMarker></EnumerationResults>",
	}[s.scheme], strings.Join(objects, ","), strings.Join(dirs, ","), next)
}

// sendChanged sends the store's response with the body that change returns. The connection breaks
// if that body is too short.
func sendChanged(w http.ResponseWriter, r *http.Request, proceed http.HandlerFunc, change func([]byte) []byte) {
	whole := httptest.NewRecorder()
	proceed(whole, r)
	maps.Copy(w.Header(), whole.Header())
	w.Header().Set("Content-Length", strconv.Itoa(whole.Body.Len()))
	w.WriteHeader(whole.Code)
	_, _ = w.Write(change(whole.Body.Bytes()))
}

func firstHalf(body []byte) []byte { return body[:(len(body)+1)/2] }
