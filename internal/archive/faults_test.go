//go:build !nocloud

package archive

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
)

// forEachStore runs a test against a fake of each store.
func forEachStore(t *testing.T, test func(*testing.T, *Archive, *fakeStore)) {
	for _, scheme := range schemes {
		t.Run(scheme, func(t *testing.T) {
			a, s := openFake(t, scheme, "")
			test(t, a, s)
		})
	}
}

// putInSmallParts writes an object in parts of four bytes, unless the object exists.
func putInSmallParts(t *testing.T, a *Archive, key string, f func(io.Writer) error) (exists bool, err error) {
	a.bucket.(*cloudBucket).minPart = 4
	return a.put(t.Context(), key, 0, false, f)
}

// transientFaults are the ways in which one request can go wrong without harm.
func transientFaults(scheme string) map[string]func(http.ResponseWriter, *http.Request, http.HandlerFunc) {
	status := func(code int) func(http.ResponseWriter, *http.Request, http.HandlerFunc) {
		return func(w http.ResponseWriter, r *http.Request, _ http.HandlerFunc) { refuse(scheme, code, "Busy")(w, r) }
	}
	return map[string]func(http.ResponseWriter, *http.Request, http.HandlerFunc){
		"429": status(429), "503": status(503),
		"error with status 200": func(w http.ResponseWriter, r *http.Request, proceed http.HandlerFunc) {
			isObject := r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/d/")
			if isObject || r.Method == http.MethodHead {
				proceed(w, r)
			} else {
				refuse(scheme, http.StatusOK, "InternalError")(w, r)
			}
		},
		"lost request": func(http.ResponseWriter, *http.Request, http.HandlerFunc) { panic(http.ErrAbortHandler) },
		"lost response": func(_ http.ResponseWriter, r *http.Request, proceed http.HandlerFunc) {
			proceed(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		},
		"cut response": func(w http.ResponseWriter, r *http.Request, proceed http.HandlerFunc) {
			sendChanged(w, r, proceed, firstHalf)
		},
	}
}

// useObjects makes each kind of request, and checks the results.
func useObjects(t *testing.T, a *Archive) error {
	contents := map[string]string{"d/small": "012", "d/large": "0123456789", "d/even": "01234567"}
	for _, key := range slices.Sorted(maps.Keys(contents)) {
		// After a lost response, the first write may find its own object.
		_, err := putInSmallParts(t, a, key, writeBytes([]byte(contents[key])))
		exists, again := putInSmallParts(t, a, key, writeBytes([]byte(strings.Repeat("x", len(contents[key])))))
		got, unread := a.readAll(t.Context(), key, 100)
		if err := errors.Join(err, again, unread); err != nil || !exists || string(got) != contents[key] {
			return fmt.Errorf("%s has %q, and exists is %v: %v", key, got, exists, err)
		}
	}
	if sizes, err := a.List(t.Context(), "d"); err != nil || !maps.Equal(sizes, map[string]int64{"small": 3, "large": 10, "even": 8}) {
		return fmt.Errorf("the listing is %v: %v", sizes, err)
	}
	for _, want := range []bool{true, false} {
		if there, err := a.exists(t.Context(), "d/small"); there != want || errors.Join(err, a.Delete(t.Context(), "d/small")) != nil {
			return fmt.Errorf("exists is %v, want %v: %v", there, want, err)
		}
	}
	return nil
}

func TestATransientFaultInAnyRequestChangesNothing(t *testing.T) {
	tier.Full(t)
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		must(t, useObjects(t, a))
		var requests int
		s.with(func() { requests = s.requests })
		for name, fault := range transientFaults(s.scheme) {
			last := requests
			if (name == "429" || name == "lost request") && !tier.IsSlow() { // variants of 503
				last = 1
			}
			for at := 1; at <= last; at++ {
				s.with(func() {
					clear(s.objects)
					s.requests = 0
					s.fault = func(w http.ResponseWriter, r *http.Request, number int, proceed http.HandlerFunc) {
						if number == at {
							fault(w, r, proceed)
						} else {
							proceed(w, r)
						}
					}
				})
				if err := useObjects(t, a); err != nil {
					t.Errorf("%s in request %d: %v", name, at, err)
				}
			}
		}
	})
}

func TestAFailingRequestIsTriedAFewTimes(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		for name, call := range calls(t.Context(), a) {
			s.with(func() {
				s.requests = 0
				s.fault = func(w http.ResponseWriter, r *http.Request, _ int, _ http.HandlerFunc) {
					refuse(s.scheme, http.StatusInternalServerError, "InternalError")(w, r)
				}
			})
			want := 3
			if s.scheme == "gs" && name == "write" {
				want = 6
			}
			err := call()
			s.with(func() {
				if s.requests != want || !strings.Contains(fmt.Sprint(err), "overloaded or failing") {
					t.Errorf("%s: got %d requests and error %v, want %d and an overloaded store",
						name, s.requests, err, want)
				}
			})
		}
	})
}

//simnode:race stores
func TestAFailedUploadLeavesNoObjectAndNoBilledParts(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		content := writeBytes([]byte("0123456789abcdefghij"))
		_, err := putInSmallParts(t, a, "x", func(w io.Writer) error { return errors.Join(content(w), io.ErrClosedPipe) })
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("when the content fails: got error %v, want io.ErrClosedPipe", err)
		}
		s.with(func() {
			s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
				body, _ := io.ReadAll(r.Body)
				r.Body = io.NopCloser(bytes.NewReader(body))
				if string(body) == "4567" {
					proceed = refuse(s.scheme, http.StatusForbidden, "Refused")
				}
				proceed(w, r)
			}
		})
		if _, err := putInSmallParts(t, a, "x", content); httpStatus(err) != http.StatusForbidden {
			t.Errorf("when a part is refused: got error %v, want status 403", err)
		}
		s.with(func() {
			if len(s.objects) > 0 || s.scheme == "s3" && len(s.uploads) > 0 {
				t.Errorf("the objects %q and the uploads %q are left, want none",
					s.objects, s.uploads)
			}
		})
	})
}

//simnode:race stores
func TestAnUploadHoldsAtMostThreeParts(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		received := 0
		s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
			proceed(w, r)
			if r.ContentLength == 4 {
				received++
			}
		}
		_, err := putInSmallParts(t, a, "x", func(w io.Writer) (err error) {
			for written := 1; written <= 50 && err == nil; written++ {
				_, err = io.WriteString(w, "0123")
				s.with(func() {
					if written-received > 3 {
						t.Errorf("%d parts are written, but only %d received", written, received)
					}
				})
			}
			return err
		})
		must(t, err)
	})
}

func TestGoogleGetsTheRestOfAPartThatItKeptOnlyPartly(t *testing.T) {
	a, s := openFake(t, "gs", "")
	s.keepsAtMost = 1
	must(t, useObjects(t, a))
}

func TestAnUploadThatTheStoreHasLostStartsAgain(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		lost := map[string]http.HandlerFunc{"s3": refuse("s3", 404, "NoSuchUpload"), "gs": refuse("gs", 410, "gone"), "azblob": refuse("azblob", 400, "InvalidBlockList")}
		s.fault = func(w http.ResponseWriter, r *http.Request, number int, proceed http.HandlerFunc) {
			if number == 3 {
				proceed = lost[s.scheme]
			}
			proceed(w, r)
		}
		must(t, useObjects(t, a))
	})
}

func TestS3CompletionFailsInSpiteOfItsStatus(t *testing.T) {
	for answer, want := range map[string]string{
		"": "overloaded or failing", "<html/>": "overloaded or failing",
		" \n<Error><Code>InternalError</Code></Error>":   "overloaded or failing",
		"<Error><Code>AccessDenied</Code></Error>":       "access is denied",
		"<Error><Code>PreconditionFailed</Code></Error>": "true <nil>",
	} {
		a, s := openFake(t, "s3", "")
		s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
			if r.Method == http.MethodPost && r.URL.Query().Has("uploadId") {
				fmt.Fprint(w, answer)
			} else {
				proceed(w, r)
			}
		}
		got := fmt.Sprint(putInSmallParts(t, a, "x", writeBytes([]byte("0123456789"))))
		s.with(func() {
			if !strings.Contains(got, want) || len(s.uploads) > 0 {
				t.Errorf("%q: got %d uploads and error %q, want no uploads and %q",
					answer, len(s.uploads), got, want)
			}
		})
	}
}

//simnode:race stores
func TestOneOfSeveralWritersCreatesAnObject(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, _ *fakeStore) {
		a.bucket.(*cloudBucket).minPart = 4
		var all sync.WaitGroup
		winners := make(chan string, 4)
		for _, letter := range "abcd" {
			all.Go(func() {
				content := strings.Repeat(string(letter), 10)
				if exists, err := a.put(t.Context(), "x", 10, false, writeBytes([]byte(content))); err != nil {
					t.Error(err)
				} else if !exists {
					winners <- content
				}
			})
		}
		all.Wait()
		if got, err := a.readAll(t.Context(), "x", 10); len(winners) != 1 || string(got) != <-winners {
			t.Errorf("got object %q and error %v, want the content of a single winner", got, err)
		}
	})
}

//simnode:race stores
func TestACutDownloadContinuesUnlessTheObjectChanged(t *testing.T) {
	const content = "0123456789abcdefghijklmnopqrstuv"
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		for name, c := range map[string]struct {
			meanwhile func(*http.Request)
			want      string
		}{
			"unchanged":      {func(*http.Request) {}, content + "<nil>"},
			"ranges ignored": {func(r *http.Request) { r.Header.Del("Range") }, content + "<nil>"},
			"wrong range":    {func(r *http.Request) { r.Header.Set("Range", "bytes=1-") }, "response is invalid"},
			"replaced":       {func(*http.Request) { s.objects["name/x"] = []byte(strings.ToUpper(content)) }, "was replaced"},
			"shortened":      {func(*http.Request) { s.objects["name/x"] = []byte("0") }, "was replaced"},
			"removed":        {func(*http.Request) { clear(s.objects) }, "was replaced or removed"},
		} {
			s.with(func() {
				s.objects["name/x"] = []byte(content)
				s.requests, s.fault = 0, func(w http.ResponseWriter, r *http.Request, number int, proceed http.HandlerFunc) {
					if number > 1 {
						c.meanwhile(r)
					}
					if number > 1 && name != "unchanged" {
						proceed(w, r)
					} else { // more often than a request is tried
						sendChanged(w, r, proceed, firstHalf)
					}
				}
			})
			var got strings.Builder
			err := a.Get(t.Context(), "x", &got)
			if !strings.Contains(got.String()+fmt.Sprint(err), c.want) || isDamage(err) {
				t.Errorf("%s: got %q and error %v, want %q and no damage", name, &got, err, c.want)
			}
		}
	})
}

func TestADownloadWithAWrongChecksumFails(t *testing.T) {
	for _, scheme := range []string{"s3", "gs"} {
		a, s := openFake(t, scheme, "")
		s.objects["name/x"] = []byte("content")
		s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
			sendChanged(w, r, proceed, bytes.ToUpper)
		}
		if err := a.Get(t.Context(), "x", io.Discard); !strings.Contains(fmt.Sprint(err), "checksum is") || isDamage(err) {
			t.Errorf("%s: got error %v, want a checksum mismatch that is not damage", scheme, err)
		}
	}
}

func TestS3DownloadIsCheckedByEachKindOfChecksum(t *testing.T) {
	for kind, sum := range map[string]string{ // the published values for "123456789"
		"crc32": "cbf43926", "crc32c": "e3069283", "crc64nvme": "ae8b14860a799888", "sha1": "f7c3bc1d808e04732adf679965ccc34ca7ae3441",
		"sha256": "15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225",
	} {
		a := openMocked(t, "s3", "", func(w http.ResponseWriter, r *http.Request) {
			raw, _ := hex.DecodeString(sum)
			w.Header().Set("X-Amz-Checksum-"+kind, base64.StdEncoding.EncodeToString(raw))
			fmt.Fprint(w, path.Base(r.URL.Path))
		})
		right := a.Get(t.Context(), "123456789", io.Discard)
		wrong := a.Get(t.Context(), "123456780", io.Discard)
		if right != nil || !strings.Contains(fmt.Sprint(wrong), "checksum is") {
			t.Errorf("%s: got error %v, and %v with other content; want nil and a checksum mismatch",
				kind, right, wrong)
		}
	}
}

func TestRedirectsAreFollowedIfTheyKeepTheMethod(t *testing.T) {
	for _, scheme := range []string{"s3", "gs"} {
		for status, follows := range map[int]bool{http.StatusTemporaryRedirect: true, http.StatusFound: false} {
			a, s := openFake(t, scheme, "")
			s.fault = func(w http.ResponseWriter, r *http.Request, _ int, proceed http.HandlerFunc) {
				if r.URL.Query().Has("moved") {
					proceed(w, r)
				} else {
					http.Redirect(w, r, r.URL.EscapedPath()+"?moved&"+r.URL.RawQuery, status)
				}
			}
			if follows {
				must(t, useObjects(t, a))
			} else if err := a.Put(t.Context(), "x", strings.NewReader("x"), 1); httpStatus(err) != status {
				t.Errorf("%s: got error %v, want status %d", scheme, err, status)
			}
		}
	}
}

func TestTheSizeOfAnUploadIsOnlyAHint(t *testing.T) {
	a, _ := openFake(t, "s3", "")
	must(t, a.PutTable(t.Context(), stored.Hash(bundle), -1, writeBytes(bundle)))
	must(t, a.GetTable(t.Context(), stored.Hash(bundle), io.Discard))
}

func TestADownloadOfUnknownSizeIsWhole(t *testing.T) {
	for _, scheme := range schemes {
		var got strings.Builder
		a := openMocked(t, scheme, "", func(w http.ResponseWriter, _ *http.Request) {
			w.(http.Flusher).Flush()
			fmt.Fprint(w, "content")
		})
		err := errors.Join(a.Get(t.Context(), "x", &got), a.GetTable(t.Context(), stored.Hash([]byte("content")), &got))
		if got.String() != "contentcontent" || err != nil {
			t.Errorf("%s: got %q and error %v, want \"contentcontent\"", scheme, &got, err)
		}
	}
}

func TestSubdirectoriesAreListedAcrossEmptyPages(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		for _, key := range []string{"a/run", "a/parts/1", "b/run", "c/other", "d", "e/run", "f/run"} {
			s.objects["name/"+key] = nil
		}
		if names, err := a.Names(t.Context()); err != nil || !slices.Equal(names, []string{"a", "b", "e", "f"}) {
			t.Errorf("got names %v and error %v, want [a b e f]", names, err)
		}
	})
}

func TestAGarbledListingIsAnError(t *testing.T) {
	for _, scheme := range schemes {
		for _, answer := range []string{
			"", "<html><body>Log in</body></html>", "<ListBucketResult><Contents>", "<EnumerationResults><Blobs>", `{"items": [`,
			"<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>",
			"<ListBucketResult><NextContinuationToken>same</NextContinuationToken></ListBucketResult>",
			"<EnumerationResults><NextMarker>same</NextMarker></EnumerationResults>", `{"nextPageToken": "same"}`,
		} {
			a := openMocked(t, scheme, "", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) })
			if _, err := a.List(t.Context(), "d"); !strings.Contains(fmt.Sprint(err),
				scheme+"://bucket/name: the store's response is invalid") {
				t.Errorf("%s, %q: got error %v, want one that says the answer makes no sense",
					scheme, answer, err)
			}
		}
	}
}

func TestKeysAreEscapedAsInExistingArchives(t *testing.T) {
	forEachStore(t, func(t *testing.T, a *Archive, s *fakeStore) {
		for key, names := range map[string][3]string{ // in the order of schemes
			"ü +&=":     {"ü +&=", "ü +&=", "ü +&="},
			"a../b":     {"a..__0x2f__b", "a..__0x2f__b", "a..__0x2f__b"},
			"\t\n":      {"__0x9____0xa__", "\t__0xa__", "__0x9____0xa__"},
			`"#%?\`:     {`"#%?\`, `"#%?\`, "__0x22____0x23____0x25____0x3f____0x5c__"},
			"__0x41__":  {"__0x5f___0x41__", "__0x5f___0x41__", "__0x5f___0x41__"},
			"__0x41\nb": {"__0x5f___0x41__0xa__b", "__0x5f___0x41__0xa__b", "__0x5f___0x41__0xa__b"},
		} {
			must(t, a.Put(t.Context(), "d/"+key, strings.NewReader("x"), 1))
			s.with(func() {
				if _, ok := s.objects["name/d/"+names[slices.Index(schemes, s.scheme)]]; !ok {
					t.Errorf("%q is stored as %q, want the name %q",
						key, s.objects, names[slices.Index(schemes, s.scheme)])
				}
			})
			if sizes, err := a.List(t.Context(), "d"); err != nil || !maps.Equal(sizes, map[string]int64{key: 1}) {
				t.Errorf("%q: got listing %v and error %v, want only that key, with 1 byte",
					key, sizes, err)
			}
			must(t, errors.Join(a.Get(t.Context(), "d/"+key, io.Discard), a.Delete(t.Context(), "d/"+key)))
		}
	})
}

func TestMemoryWritesALargeObjectWholeOrNotAtAll(t *testing.T) {
	a := openAt(t, "mem://")
	must(t, useObjects(t, a))
	_, err := putInSmallParts(t, a, "x", func(w io.Writer) error { return errors.Join(writeBytes([]byte("0123456789"))(w), io.ErrClosedPipe) })
	if there, _ := a.exists(t.Context(), "x"); there || !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got exists = %v and error %v, want false and io.ErrClosedPipe", there, err)
	}
}
