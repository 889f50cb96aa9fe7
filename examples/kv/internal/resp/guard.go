package resp

import (
	"bytes"
	"errors"
	"math"
	"net"
)

// Limits of what a client may send.
const (
	MaxWords   = 1 << 16  // arguments of one command, including its name
	MaxBulk    = 64 << 20 // bytes of one argument
	MaxCommand = 80 << 20 // bytes of one command, which the parser holds in memory
	MaxInline  = 64 << 10 // bytes of an inline command
)

// Protocol errors. Guard sends them to the client before Read fails.
var (
	ErrWords   = errors.New("invalid multibulk length")
	ErrBulk    = errors.New("invalid bulk length")
	ErrCommand = errors.New("command is too large")
	ErrInline  = errors.New("too big inline request")
)

// Guard is a connection whose Read fails once the client exceeds a limit. It scans the RESP framing
// and skips the payloads, so the parser never sees an excessive length. It turns an empty command,
// which is legal but which the parser rejects, into a blank line.
type Guard struct {
	net.Conn
	// OnPartial,, if not nil, is called after each read with the bytes received of an incomplete
	// command.
	OnPartial func(bytes int)
	scan      scanner
	head      []byte // the first line of a command that was read in parts
}

// NewGuard wraps a connection that has not been read from. command is the size limit of a command
// in bytes, at most [MaxCommand].
func NewGuard(c net.Conn, command int) *Guard { return &Guard{Conn: c, scan: scanner{limit: command}} }

// Write skips empty writes, which would cost a system call or wait for a TLS handshake.
func (g *Guard) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	return g.Conn.Write(b)
}

// Read reads from the connection. It sends a protocol error to the client before returning it.
func (g *Guard) Read(b []byte) (int, error) {
	if len(g.head) > 0 {
		return g.readHead(b)
	}
	n, err := g.Conn.Read(b)
	if bad := g.validate(b[:n], 0); bad != nil {
		return 0, bad
	}
	if g.scan.at == inCount && err == nil {
		n -= g.scan.size
		g.head = append(g.head, b[n:n+g.scan.size]...)
	}
	return n, err
}

// readHead reads the rest of a multibulk header, and returns it only once it is validated.
func (g *Guard) readHead(b []byte) (int, error) {
	for g.scan.at == inCount {
		last := len(g.head)
		g.head = append(g.head, 0)
		n, err := g.Conn.Read(g.head[last:])
		g.head = g.head[:last+n]
		if bad := g.validate(g.head, last); bad != nil {
			return 0, bad
		}
		if err != nil {
			return 0, err
		}
	}
	n := copy(b, g.head)
	g.head = g.head[n:]
	return n, nil
}

// validate scans b from byte i on, and sends any error to the client.
func (g *Guard) validate(b []byte, i int) error {
	if bad := g.scan.feed(b, i); bad != nil {
		_, _ = g.Conn.Write([]byte("-ERR Protocol error: " + bad.Error() + "\r\n")) // it may be gone
		return bad
	}
	if g.OnPartial != nil {
		g.OnPartial(g.scan.size)
	}
	return nil
}

// scanState is the scanner's position within a command.
type scanState uint8

const (
	atStart scanState = iota // before a command
	inLine                   // in an inline command
	inCount                  // in the multibulk length
	atWord                   // before the '$' of an argument
	inSize                   // in its length
	inWord                   // in the argument or its CRLF
)

// scanner tracks the framing of one stream of commands.
type scanner struct {
	at    scanState
	num   int // the number that is being read, or the bytes left of a word
	words int // arguments left in the command
	size  int // bytes of the command so far
	limit int // maximum size

	negative bool // the multibulk length is negative
}

// feed scans b from byte i on.
func (s *scanner) feed(b []byte, i int) error {
	for i < len(b) {
		if s.at == inWord {
			n := min(s.num, len(b)-i)
			s.num -= n
			s.size += n
			i += n
			if s.num == 0 {
				s.wordDone()
			}
			continue
		}
		head := s.at == inCount
		if err := s.step(b[i]); err != nil {
			return err
		}
		i++
		if head && s.at == atStart {
			blank(b[:i-1])
		}
	}
	return nil
}

// blank overwrites the multibulk header at the end of b with spaces.
func blank(b []byte) {
	for i := bytes.LastIndexByte(b, '*'); i < len(b); i++ {
		b[i] = ' '
	}
}

func (s *scanner) wordDone() {
	s.words--
	s.at = atWord
	if s.words == 0 {
		s.at, s.size = atStart, 0
	}
}

func (s *scanner) step(c byte) error {
	s.size++
	if s.size > s.limit {
		return ErrCommand
	}
	switch s.at {
	case atStart:
		s.num, s.at = 0, inLine
		if c == '*' {
			s.at = inCount
		}
		return s.line(c)
	case inLine:
		return s.line(c)
	case inCount:
		return s.count(c)
	case atWord:
		s.num, s.at = 0, inSize
		if c != '$' {
			s.at, s.size = inLine, 1 // the parser refuses it
		}
	case inSize:
		return s.length(c)
	}
	return nil
}

func (s *scanner) line(c byte) error {
	if s.at == inLine && c == '\n' {
		s.at, s.size = atStart, 0
	}
	if s.size > MaxInline {
		return ErrInline
	}
	return nil
}

func (s *scanner) count(c byte) error {
	if c == '-' && s.size == 2 {
		s.negative = true
		return nil
	}
	limit := MaxWords
	if s.negative {
		limit = math.MaxInt / 10
	}
	done, ok := s.digit(c, limit)
	if !ok || done && s.size < len("*0\r\n") || s.negative && done && s.num == 0 {
		return ErrWords
	}
	if done {
		s.words, s.at = s.num, atWord
		if s.num == 0 || s.negative {
			s.at, s.size, s.negative = atStart, 0, false
		}
	}
	return nil
}

func (s *scanner) length(c byte) error {
	done, ok := s.digit(c, MaxBulk)
	if !ok {
		return ErrBulk
	}
	if done {
		if s.size+s.num > s.limit {
			return ErrCommand
		}
		s.num, s.at = s.num+2, inWord
	}
	return nil
}

// digit takes one more character of a number; done at the end of its line.
func (s *scanner) digit(c byte, limit int) (done, ok bool) {
	switch {
	case c == '\n':
		return true, true
	case c == '\r':
		return false, true
	case c < '0' || c > '9':
		return false, false
	}
	s.num = s.num*10 + int(c-'0')
	return false, s.num <= limit
}
