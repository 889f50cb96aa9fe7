package passwordfile

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func write(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "passwords")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestRead(t *testing.T) {
	for text, accepted := range map[string][]string{
		"a b":                 {"a b"},
		"a b\n\n":             {"a b"},
		"\ufeff\r\na b\r\n\t": {"a b"},
		"a b\u00a0\n":         {"a b"},
		"a b \n":              {"a b"},
		"#a\n":                {"#a"},
		" \n":                 {" "},
		"":                    nil,
		"\n \n":               nil,
		"a b\na b\n":          nil,
	} {
		password, err := Read(write(t, text))
		if (err != nil) != (accepted == nil) {
			t.Errorf("%q: got %q, %v", text, password, err)
		}
		for _, given := range []string{"", " ", "a", "#a", "a b", "a b ", " a b"} {
			if got := err == nil && Matches(password, []byte(given)); got != slices.Contains(accepted, given) {
				t.Errorf("%q: accepts %q: got %v", text, given, got)
			}
		}
	}
}

func TestReadUsers(t *testing.T) {
	users, err := ReadUsers(write(t, "ada:one \n  \n bob : t:wo\n  # eve:old\ndee: \n"))
	if err != nil {
		t.Fatal(err)
	}
	for login, want := range map[string]bool{
		"ada/one": true, "ada/one ": false, "bob/t:wo": true, " bob / t:wo": false,
		"# eve/old": false, "  # eve/old": false, "dee/": false,
	} {
		name, given, _ := strings.Cut(login, "/")
		if password, ok := users[name]; (ok && Matches(password, []byte(given))) != want {
			t.Errorf("%q: got %v, want %v", login, !want, want)
		}
	}
	for text, want := range map[string]string{"\nada\n": "line 2", "ada:\n": "line 1", " \n": "no users"} {
		if _, err := ReadUsers(write(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestUTF16NeedsItsMark(t *testing.T) {
	const wide = "a\x00:\x00z\x00z\x00\r\x00"
	if password, err := Read(write(t, "\xff\xfe"+wide)); password != "a:zz" {
		t.Errorf("got the password %q, %v", password, err)
	}
	if users, err := ReadUsers(write(t, "\xff\xfe"+wide)); users["a"] != "zz" {
		t.Errorf("got the users %q, %v", users, err)
	}
	_, ofPassword := Read(write(t, wide))
	_, ofUsers := ReadUsers(write(t, wide))
	for _, err := range []error{ofPassword, ofUsers} {
		if err == nil || !strings.Contains(err.Error(), "without a byte-order mark") || strings.Contains(err.Error(), "z\x00z") {
			t.Errorf("got %v, want the cause and no password", err)
		}
	}
}
