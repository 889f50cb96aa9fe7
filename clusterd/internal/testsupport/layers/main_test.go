package layers

import (
	"flag"
	"log"
	"os"
	"slices"
	"strings"
	"testing"
)

var impureFile = flag.String("impure", "", "instead of testing, write the packages that need the race detector to this `file`")

func TestMain(m *testing.M) {
	flag.Parse()
	if *impureFile == "" {
		m.Run()
	} else if err := writeImpure(*impureFile); err != nil {
		log.Fatal(err)
	}
}

// writeImpure lists the module's packages, except the pure ones, which have no goroutines, and this
// one, which only reads source code.
func writeImpure(file string) error {
	pkgs, err := loadModule()
	if err != nil {
		return err
	}
	var lines []string
	for path, p := range pkgs {
		if l, _ := layerOf(p.dir()); p.dir() != "" && !l.Pure && !strings.HasSuffix(path, "/testsupport/layers") {
			lines = append(lines, path+"\n")
		}
	}
	slices.Sort(lines)
	return os.WriteFile(file, []byte(strings.Join(lines, "")), 0o644)
}
