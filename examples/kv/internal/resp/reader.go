package resp

import (
	"bytes"
	"io"

	"github.com/tidwall/redcon"
)

// Reader reads commands. Commands that arrive together are returned together, because a split
// pipeline would cost two messages for each slot.
type Reader struct {
	from       io.Reader
	buf        []byte // returned commands alias it, so it is never overwritten
	start, end int    // bytes received and not yet returned
	words      int    // arguments in the last result, to size the next
}

const (
	bufferSize  = 16 << 10
	minReadSize = 4 << 10 // free space that a read needs
)

// SyntaxError reports input that cannot be parsed. The caller must send the error reply.
type SyntaxError struct{ error }

// NewReader reads from r, which is a [Guard] where clients are not trusted.
func NewReader(r io.Reader) *Reader { return &Reader{from: r} }

// Read returns the arguments of one or more commands. The caller owns them.
func (r *Reader) Read() (commands [][][]byte, err error) {
	for {
		if commands, err = r.parse(); len(commands) > 0 || err != nil {
			return commands, err
		}
		r.makeRoom()
		n, err := r.from.Read(r.buf[r.end:])
		r.end += n
		if n == 0 && err != nil {
			return nil, err
		}
	}
}

// makeRoom moves a partial command to a new buffer if the old one is full. It also drops a buffer
// that had grown for a large command.
func (r *Reader) makeRoom() {
	left := r.buf[r.start:r.end]
	if len(r.buf)-r.end >= minReadSize && (len(left) > 0 || len(r.buf) <= bufferSize) {
		return
	}
	r.buf = make([]byte, max(bufferSize, 2*len(left)))
	r.start, r.end = 0, copy(r.buf, left)
}

// parse returns the complete commands. It reports an error only once those before it are returned.
func (r *Reader) parse() (commands [][][]byte, err error) {
	if r.start == r.end {
		return nil, nil
	}
	space := make([][]byte, 0, max(r.words, 4))
	r.words = 0
	for r.start < r.end {
		whole, words, rest, err := next(r.buf[r.start:r.end], space)
		if err != nil && len(commands) == 0 {
			return nil, SyntaxError{err}
		}
		if err != nil || !whole {
			break
		}
		r.start = r.end - len(rest)
		if len(words) == 0 {
			continue
		}
		for i, w := range words {
			words[i] = w[:len(w):len(w)]
		}
		commands = append(commands, words[:len(words):len(words)])
		space = words[len(words):]
		r.words += len(words)
	}
	return commands, nil
}

// next parses one multibulk or inline command.
func next(b []byte, space [][]byte) (whole bool, words [][]byte, rest []byte, err error) {
	if b[0] == '*' {
		whole, words, _, rest, err = redcon.ReadNextCommand(b, space)
		return whole, words, rest, err
	}
	line, rest, whole := bytes.Cut(b, []byte("\n"))
	if len(bytes.Trim(line, " \r")) == 0 || !whole {
		return whole, nil, rest, nil
	}
	cmd, err := redcon.Parse(b[:len(line)+1])
	return true, cmd.Args, rest, err
}
