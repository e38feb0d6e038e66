//go:build !nocloud

package archive

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// describeRequest returns the URL and the headers of the request that writes an object, or the
// error. The request is not sent.
func describeRequest(t *testing.T, where string) (described string) {
	a, err := Open(t.Context(), where)
	if err != nil {
		return err.Error()
	}
	defer a.Close()
	clientOf(a).send = func(r *http.Request) (*http.Response, error) {
		described = fmt.Sprint(r.URL, " ", r.Header)
		return &http.Response{StatusCode: http.StatusCreated, Body: io.NopCloser(strings.NewReader("{}"))}, nil
	}
	if err := a.Put(t.Context(), "k", strings.NewReader("x"), 1); err != nil {
		return err.Error()
	}
	return described
}

func TestURLsAndSettingsGiveTheRightRequest(t *testing.T) {
	profiles := filepath.Join(t.TempDir(), "config")
	must(t, os.WriteFile(profiles, []byte("[profile plain]\nregion=eu-west-1\nendpoint_url=https://plain.test\n"+
		"[profile own]\nregion=r\nendpoint_url=https://plain.test\nservices=own\n[services own]\ns3=\n  endpoint_url=https://own.test\n"+
		"[profile fips]\nregion=us-west-2\nuse_fips_endpoint=true\n"), 0o600))
	const connection = "AZURE_STORAGE_CONNECTION_STRING="
	// Each word of want must occur in the description, or must not if it starts with "!".
	for _, c := range []struct{ where, environment, want string }{
		{"s3://bucket?region=eu-central-1", "", "https://bucket.s3.eu-central-1.amazonaws.com/k /eu-central-1/s3/ X-Amz-Checksum-Crc32:[jNwWgw==]"},
		{"s3://bucket?awssdk=v2", "AWS_REGION=cn-north-1", "https://bucket.s3.cn-north-1.amazonaws.com.cn/k"},
		{"s3://bucket?region=us-gov-west-1&fips=true", "", "https://bucket.s3-fips.us-gov-west-1.amazonaws.com/k"},
		{"s3://bucket?region=fips-us-gov-west-1", "", "https://bucket.s3-fips.us-gov-west-1.amazonaws.com/k /us-gov-west-1/s3/"},
		{"s3://bucket?region=us-iso-east-1", "", "https://bucket.s3.us-iso-east-1.c2s.ic.gov/k"},
		{"s3://bucket?region=aws-global", "", "https://bucket.s3.us-east-1.amazonaws.com/k /us-east-1/s3/"},
		{"s3://bucket?region=us-east-2&dualstack=true&disable_https=true", "", "http://bucket.s3.dualstack.us-east-2.amazonaws.com/k"},
		{"s3://bucket?region=us-east-2&accelerate=true", "AWS_USE_DUALSTACK_ENDPOINT=true", "https://bucket.s3-accelerate.dualstack.amazonaws.com/k"},
		{"s3://with.dots?region=us-east-2", "", "https://s3.us-east-2.amazonaws.com/with.dots/k"},
		{"s3://with.dots?region=us-east-2&accelerate=true", "", "remove"},
		{"s3://Old_Name?region=us-east-1", "", "https://s3.us-east-1.amazonaws.com/Old_Name/k"},
		{"s3://bucket?region=us-east-2&s3ForcePathStyle=true", "", "https://s3.us-east-2.amazonaws.com/bucket/k"},
		{"s3://my--b--usw2-az1--x-s3?region=us-west-2", "", "https://my--b--usw2-az1--x-s3.s3express-usw2-az1.us-west-2.amazonaws.com/k /s3express/"},
		{"s3://test-accessp-o0b1d075431d83bebde8xz5w8ijx1qzlbp3i3kuse10--op-s3?region=us-west-1", "", "--op-s3.op-0b1d075431d83bebd.s3-outposts.us-west-1.amazonaws.com/k /s3-outposts/"},
		{"s3://bucket", "", "AWS_REGION"},
		{"s3://bucket?endpoint=http://store.test:9000/below/", "", "http://store.test:9000/below/bucket/k /us-east-1/s3/ !Checksum"},
		{"s3://bucket?endpoint=https://store.test&use_path_style=false&request_checksum_calculation=when_supported", "", "https://bucket.store.test/k Checksum"},
		{"s3://bucket?endpoint=https://store.test&use_path_style=false&hostname_immutable=true", "", "https://store.test/bucket/k"},
		{"s3://bucket?endpoint=store.test", "", "https://HOST:PORT"},
		{"s3://bucket?region=r&anonymous=true", "AWS_ENDPOINT_URL=http://127.0.0.1:1", "http://127.0.0.1:1/bucket/k !Authorization"},
		{"s3://bucket?profile=own", "AWS_ENDPOINT_URL=https://all.test AWS_ENDPOINT_URL_S3=https://s3.test", "https://bucket.s3.test/k"},
		{"s3://bucket?profile=own", "AWS_ENDPOINT_URL=https://all.test", "https://bucket.all.test/k"},
		{"s3://bucket?profile=own", "", "https://bucket.own.test/k"},
		{"s3://bucket?profile=plain", "", "https://bucket.plain.test/k /eu-west-1/s3/"},
		{"s3://bucket?profile=plain", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true", "https://bucket.s3.eu-west-1.amazonaws.com/k"},
		{"s3://bucket?profile=fips", "", "https://bucket.s3-fips.us-west-2.amazonaws.com/k"},
		{"s3://bucket?region=r&ssetype=aes256", "AWS_SESSION_TOKEN=t", "Encryption:[AES256] X-Amz-Security-Token:[t]"},
		{"s3://bucket?region=r&ssetype=aws:kms&kmskeyid=id", "", "Encryption:[aws:kms] Key-Id:[id]"},
		{"s3://bucket?region=r&ssetype=rot13", "", "expected AES256"},
		{"s3://bucket?region=r", "", "!x-id !UNSIGNED !accept-encoding !Trailer !aws-chunked"},
		{"s3://bucket?region=r", "AWS_REQUEST_CHECKSUM_CALCULATION=when_required", "Authorization !Checksum"},
		{"s3://bucket?region=r&request_checksum_calculation=never", "", "when_required"},
		{"s3://bucket?region=a.test/", "", "AWS_REGION"},
		{"s3://bucket?endpoint=https://store.test&region=my_room", "", "https://store.test/bucket/k /my_room/s3/"},
		{"s3://bucket?endpoint=https://store.test&fips=true", "AWS_USE_DUALSTACK_ENDPOINT=true", "https://store.test/bucket/k"},
		{"s3://bucket?endpoint=https://store.test&disable_https=true", "", "http://store.test/bucket/k"},
		{"s3://bucket?endpoint=https://store.test", "AWS_ENDPOINT_URL_S3=https://s3.test", "https://store.test/bucket/k"},
		{"s3://bucket?region=r&rate_limiter_capacity=many", "", "whole"},
		{"s3://bucket?region=r&role_duration=1h", "", "ARN"},
		{"s3://bucket?region=r&role=arn:role&role_duration=long", "", "1h"},
		{"s3://bucket?region=r&role=arn:role&anonymous=true", "", "remove"},
		{"s3://bucket?role=arn:role", "", "AWS_REGION"},

		{"gs://bucket?anonymous=true", "", "https://storage.googleapis.com/upload/storage/v1/b/bucket/o? !Authorization"},
		{"gs://bucket?anonymous=true", "GOOGLE_CLOUD_UNIVERSE_DOMAIN=cloud.test", "https://storage.cloud.test/upload/"},
		{"gs://bucket", "STORAGE_EMULATOR_HOST=127.0.0.1:1", "http://127.0.0.1:1/upload/ !Authorization"},

		{"azblob://box?storage_account=a", "AZURE_STORAGE_KEY=a2V5", "https://a.blob.core.windows.net/box/k SharedKey"},
		{"azblob://box?storage_account=a", "AZURE_STORAGE_KEY=a2V5", "X-Ms-Version:[2021-12-02] !x-ms-version"},
		{"azblob://box?storage_account=a", "AZURE_STORAGE_KEY=hush!", "malformed !hush"},
		{"azblob://box?domain=blob.core.chinacloudapi.cn", "AZURE_STORAGE_ACCOUNT=a AZURE_STORAGE_SAS_TOKEN=?sig=x", "https://a.blob.core.chinacloudapi.cn/box/k?sig=x !Authorization"},
		{"azblob://box?storage_account=a", "AZURE_STORAGE_KEY=a2V5 AZURE_STORAGE_IS_LOCAL_EMULATOR=1 AZURE_STORAGE_PROTOCOL=http AZURE_STORAGE_DOMAIN=localhost:1", "http://localhost:1/a/box/k"},
		{"azblob://box?storage_account=a&localemu=true&protocol=http&domain=store.test", "", "allowed"},
		{"azblob://box?storage_account=a&localemu=true&protocol=http&domain=store.test/.localhost", "", "allowed"},
		{"azblob://box?storage_account=a&localemu=true&protocol=http&domain=localhost:1", "", "TLS"},
		{"azblob://box?storage_account=store.test/", "", "letters"},
		{"azblob://box", connection + "AccountName=a;AccountKey=a2V5;EndpointSuffix=core.test;", "https://a.blob.core.test/box/k SharedKey"},
		{"azblob://box", connection + "BlobEndpoint=https://a.test/;SharedAccessSignature=sv=1&sig=x%2B", "https://a.test/box/k?sig=x%2B&sv=1"},
		{"azblob://box", connection + "AccountName=a;AccountKey=hush!", "malformed !hush"},
		{"azblob://box", connection + "hush", "malformed !hush"},
	} {
		t.Run(c.where, func(t *testing.T) {
			isolate(t)
			t.Setenv("AWS_CONFIG_FILE", profiles)
			keys := filepath.Join(t.TempDir(), "credentials")
			must(t, os.WriteFile(keys, []byte(strings.ReplaceAll("[plain]K[own]K[fips]K", "K", "\naws_access_key_id=key\naws_secret_access_key=secret\n")), 0o600))
			t.Setenv("AWS_SHARED_CREDENTIALS_FILE", keys)
			for setting := range strings.FieldsSeq(c.environment) {
				name, value, _ := strings.Cut(setting, "=")
				t.Setenv(name, value)
			}
			got := describeRequest(t, c.where)
			for word := range strings.FieldsSeq(c.want) {
				if word, unwanted := strings.CutPrefix(word, "!"); strings.Contains(got, word) == unwanted {
					t.Errorf("with %q, want %s: %s", c.environment, c.want, got)
				}
			}
		})
	}
}

//simnode:race stores
func TestS3RoleIsAssumed(t *testing.T) {
	isolate(t)
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("RoleArn") != "arn:role" || r.FormValue("ExternalId") != "outside" {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>assumed</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"+
			"<SessionToken>t</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>")
	})
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	if got := describeRequest(t, "s3://bucket?region=r&role=arn:role&role_external_id=outside"); !strings.Contains(got, "Credential=assumed/") {
		t.Errorf("got the request %s, want the assumed role's credential", got)
	}
}

func TestS3RoleIsAssumedWithAWebIdentity(t *testing.T) {
	isolate(t)
	token := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(token, []byte("proof"), 0o600))
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		got := r.FormValue("WebIdentityToken") + " " + r.FormValue("RoleSessionName") + " " +
			r.FormValue("DurationSeconds")
		if got != "proof day 7200" {
			t.Errorf("got the token, session and duration %q", got)
		}
		fmt.Fprint(w, "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"+
			"<AccessKeyId>assumed</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"+
			"<SessionToken>t</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>"+
			"</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>")
	})
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	got := describeRequest(t, "s3://bucket?region=r&role=arn:role&role_session_name=day&role_duration=2h"+
		"&web_identity_token_file="+url.QueryEscape(token))
	if !strings.Contains(got, "Credential=assumed/") {
		t.Errorf("got the request %s, want the assumed role's credential", got)
	}
}

func TestS3IgnoresAmazonsSettingsForRetries(t *testing.T) {
	isolate(t)
	t.Setenv("AWS_MAX_ATTEMPTS", "5")
	var requests atomic.Int32
	server := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusInternalServerError)
	})
	a := openAt(t, "s3://bucket?endpoint="+server.URL)
	a.bucket.(*cloudBucket).pause = time.Millisecond
	if err := a.Delete(t.Context(), "x"); err == nil || requests.Load() != requestAttempts {
		t.Errorf("got %d requests and error %v, want %d and an error",
			requests.Load(), err, requestAttempts)
	}
}

func TestS3SignsByTheStoresClockIfOursIsWrong(t *testing.T) {
	a := openMocked(t, "s3", "", func(w http.ResponseWriter, r *http.Request) {
		now := time.Now().Add(time.Hour)
		w.Header().Set("Date", now.UTC().Format(http.TimeFormat))
		if signed, _ := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date")); now.Sub(signed).Abs() > 15*time.Minute {
			refuse("s3", http.StatusForbidden, "RequestTimeTooSkewed")(w, r)
		}
	})
	must(t, a.Get(t.Context(), "x", io.Discard))
}

func TestS3RetriesEndWithTheirBudget(t *testing.T) {
	var requests atomic.Int32
	a := openMocked(t, "s3", "rate_limiter_capacity=1", func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusInternalServerError)
	})
	if err := a.Delete(t.Context(), "x"); err == nil || requests.Load() != 1 {
		t.Errorf("got %d requests and error %v, want 1 request and an error", requests.Load(), err)
	}
}
