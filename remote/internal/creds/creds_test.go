package creds

import (
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"
	"testing"
)

const (
	oneSecret   = "one secret of a test, 32 bytes.."
	otherSecret = "another secret of a test, 32 by."
)

// pemFiles returns the CA of a secret, and a certificate for the host "a" with its key.
func pemFiles(t *testing.T, secret string) (ca, cert, key []byte) {
	t.Helper()
	authority, err := deriveAuthority(secret)
	if err != nil {
		t.Fatal(err)
	}
	issued, err := authority.issue("a")
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(issued.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	encode := func(kind string, der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}) }
	return encode("CERTIFICATE", authority.cert.Raw), encode("CERTIFICATE", issued.Leaf.Raw), encode("PRIVATE KEY", der)
}

func TestSecretFileIgnoresComments(t *testing.T) {
	for _, comment := range []string{"# the secrets of all nodes\r\n", "\ufeff# the secrets of all nodes\r\n"} {
		got, err := parseSecrets([]byte(comment + oneSecret))
		if err != nil || !slices.Equal(got, []string{oneSecret}) {
			t.Errorf("%q: got %q, %v, want the secret alone", comment, got, err)
		}
	}
}

// TestJoinedFilesOfWindowsEditors: a new authority or secret is appended to the old one, and
// brings its byte-order mark into the middle of the file.
func TestJoinedFilesOfWindowsEditors(t *testing.T) {
	old, cert, key := pemFiles(t, oneSecret)
	next, _, _ := pemFiles(t, otherSecret)
	pair, err := Files{}.load("a:1", [][]byte{cert, key, []byte("\ufeff" + string(old) + "\ufeff" + string(next))})
	if err != nil {
		t.Fatal(err)
	}
	if got := len(pair.authorities); got != 2 {
		t.Errorf("got %d authorities, want 2", got)
	}
	secrets, err := parseSecrets([]byte("\ufeff" + oneSecret + "\r\n\ufeff" + otherSecret + "\r\n"))
	if err != nil || !slices.Contains(secrets, otherSecret) {
		t.Errorf("got %q, %v, want the second secret among them", secrets, err)
	}
}

// wide returns ASCII text in UTF-16 without a byte-order mark.
func wide(text string) []byte { return []byte(strings.Join(strings.Split(text, ""), "\x00") + "\x00") }

func TestEncodingsOfSecretFile(t *testing.T) {
	const text = "# the secrets of all nodes\r" + oneSecret + "\r"
	for _, content := range [][]byte{[]byte(text), []byte("# B\xfcro\r" + text), append([]byte("\xff\xfe"), wide(text)...)} {
		if got, err := parseSecrets(content); err != nil || !slices.Equal(got, []string{oneSecret}) {
			t.Errorf("%q: got %q, %v, want the secret alone", content, got, err)
		}
	}
	for _, content := range [][]byte{wide(text), append([]byte(text+"\xff\xfe"), wide(text)...)} {
		_, err := parseSecrets(content)
		if err == nil || !strings.Contains(err.Error(), "without a byte-order mark") || strings.Contains(err.Error(), oneSecret) {
			t.Errorf("%q: got %v, want the cause and no secret", content, err)
		}
	}
}

func TestTLSFileWithoutMarkIsNamed(t *testing.T) {
	ca, cert, key := pemFiles(t, oneSecret)
	for i, name := range []string{"cert.pem", "key.pem", "ca.pem"} {
		content := [][]byte{cert, key, ca}
		content[i] = wide(string(content[i]))
		_, err := Files{Cert: "cert.pem", Key: "key.pem", CA: "ca.pem"}.load("a:1", content)
		if err == nil || !strings.HasPrefix(err.Error(), name) || !strings.Contains(err.Error(), "without a byte-order mark") {
			t.Errorf("%s: got %v, want the file and the cause", name, err)
		}
	}
}
