package discovery

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/pando-go/pando/remote/wholefile"
)

// maxFile bounds what is read of a file.
const maxFile = 1 << 20

// File is a Source that reads a file with one host:port per line. Blank lines and text after a '#'
// are ignored. Update the file with an atomic rename, so that it is never read while partially
// written.
type File struct{ Path string }

// Discover returns the addresses in the file.
func (f *File) Discover(context.Context) ([]string, error) {
	file, err := os.Open(f.Path)
	if err != nil {
		return nil, fmt.Errorf("discovery: %w", err)
	}
	defer file.Close()
	list, err := readAddresses(file)
	if err != nil {
		return nil, fmt.Errorf("discovery: %s: %w", f.Path, err)
	}
	return list, nil
}

// readAddresses reads one address a line.
func readAddresses(r io.Reader) (list []string, err error) {
	content, err := io.ReadAll(io.LimitReader(r, maxFile+1))
	switch {
	case err != nil:
		return nil, err
	case len(content) > maxFile:
		return nil, fmt.Errorf("%w: more than %d bytes", ErrBadList, maxFile)
	}
	text, err := wholefile.Text(content)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadList, err)
	}
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line != "" {
			list = append(list, line)
		}
	}
	return list, nil
}
