package manual

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// elsewhere are fields that the tables leave out, each with its reason.
var elsewhere = map[string]string{
	"clusterd.Config.Harness":  "for package clustertest",
	"remote.Config.Dial":       "not allowed in clusterd.Config.Transport",
	"remote.Config.TLS":        "not allowed in clusterd.Config.Transport",
	"remote.Config.TLSFiles":   "not allowed in clusterd.Config.Transport",
	"remote.Config.Secrets":    "not allowed in clusterd.Config.Transport",
	"remote.Config.SecretFile": "not allowed in clusterd.Config.Transport",
	"remote.Config.Plaintext":  "not allowed in clusterd.Config.Transport",
	"remote.Config.Expose":     "not allowed in clusterd.Config.Transport",
	"remote.Config.Logger":     "not allowed in clusterd.Config.Transport",
}

// TestConfigurationNamesEveryField holds the tables to the structs: every field is
// there, and its default is the one that the field's own comment tells.
func TestConfigurationNamesEveryField(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "docs", "reference", "configuration.md"))
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile("(?m)^\\| `(\\w+)` \\|([^|]*)\\|")
	for name, file := range map[string]string{
		"clusterd.Config": "clusterd/config.go", "durable.Config": "clusterd/sharding/durable/config.go", "remote.Config": "remote/config.go",
		"admin.Config": "clusterd/admin/config.go", "ring.Config": "clusterd/ring/config.go", "entity.Config": "clusterd/entity/host.go",
		"postgres.Config": "clusterd/entity/postgres/postgres.go", "entityhttp.Config": "clusterd/entity/entityhttp/config.go",
	} {
		_, section, found := strings.Cut(string(text), "\n## "+name+"\n")
		if !found {
			t.Errorf("the page has no section %s", name)
			continue
		}
		section, _, _ = strings.Cut(section, "\n## ")
		fields := comments(t, filepath.Join(root, file))
		for _, m := range row.FindAllStringSubmatch(section, -1) {
			comment, ok := fields[m[1]]
			if !ok {
				t.Errorf("%s has no field %s", name, m[1])
			}
			if def := strings.TrimSpace(m[2]); !strings.Contains(strings.ToLower(comment), strings.ToLower(def)) {
				t.Errorf("%s.%s: the page says that the default is %q, the field says %q", name, m[1], def, comment)
			}
			delete(fields, m[1])
		}
		for field := range fields {
			if elsewhere[name+"."+field] == "" {
				t.Errorf("the page does not have %s.%s", name, field)
			}
		}
	}
}

// comments returns what is said of each exported field of Config. Fields that follow
// each other without a comment share the one before them.
func comments(t *testing.T, path string) map[string]string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	ast.Inspect(file, func(n ast.Node) bool {
		s, ok := n.(*ast.TypeSpec)
		if !ok {
			return true
		}
		if s.Name.Name != "Config" {
			return false
		}
		last := ""
		for _, f := range s.Type.(*ast.StructType).Fields.List {
			if f.Doc != nil {
				last = strings.Join(strings.Fields(f.Doc.Text()), " ")
			}
			for _, name := range f.Names {
				if name.IsExported() {
					all[name.Name] = last
				}
			}
		}
		return false
	})
	return all
}
