package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestLogNamesEveryMessage holds docs/reference/log.md to the packages that programs link: it has
// each message that they log at WARN and ERROR, with its level, and no other.
func TestLogNamesEveryMessage(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "docs", "reference", "log.md"))
	if err != nil {
		t.Fatal(err)
	}
	told := map[string]bool{}
	for _, m := range regexp.MustCompile("(?m)^\\| `(.+?)` \\| (WARN|ERROR) \\| ").FindAllStringSubmatch(string(text), -1) {
		told[m[2]+" "+m[1]] = true
	}
	logged := map[string]bool{}
	for _, dir := range []string{"actor", "clusterd", "mailbox", "remote", "seedjoin"} {
		for _, line := range messages(t, dir) {
			if logged[line] = true; !told[line] {
				t.Errorf("the page does not have %q", line)
			}
		}
	}
	for line := range told {
		if !logged[line] {
			t.Errorf("the page has %q, which nothing logs", line)
		}
	}
}

// levels has the methods that log at WARN and ERROR, and which argument is the message.
var levels = map[string]struct {
	level   string
	message int
}{
	"Warn": {"WARN", 0}, "WarnContext": {"WARN", 1}, "warn": {"WARN", 1}, "warnRefused": {"WARN", 1}, // the last two are package remote's own
	"Error": {"ERROR", 0}, "ErrorContext": {"ERROR", 1},
}

// messages returns what the packages below a folder log, each with its level before it.
// Programs and helpers of tests are left out.
func messages(t *testing.T, dir string) []string {
	t.Helper()
	var list []string
	err := filepath.WalkDir(filepath.Join(root, dir), func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "cmd" || d.Name() == "testdata" || strings.HasSuffix(d.Name(), "test")):
			return filepath.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if line := message(n); line != "" {
				list = append(list, line)
			}
			return true
		})
		return nil
	})
	if err != nil || len(list) == 0 && dir != "mailbox" {
		t.Fatalf("%s: %d messages, %v", dir, len(list), err)
	}
	return list
}

// message returns what a call logs, "" if n is none that does.
func message(n ast.Node) string {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return ""
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	l, ok := levels[f.Sel.Name]
	if !ok || len(call.Args) <= l.message {
		return "" // such as err.Error()
	}
	text, ok := call.Args[l.message].(*ast.BasicLit)
	switch arg := types.ExprString(call.Args[l.message]); {
	case ok:
	case strings.HasSuffix(strings.ToLower(strings.TrimSuffix(types.ExprString(f.X), "()")), "log") && arg != "msg": // in warn
		return l.level + " " + arg + ", which is no constant"
	default:
		return "" // such as t.Error(err)
	}
	s, err := strconv.Unquote(text.Value)
	if err != nil {
		return ""
	}
	return l.level + " " + s
}
