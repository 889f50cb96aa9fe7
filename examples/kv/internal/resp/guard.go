package resp

import (
	"bytes"
	"errors"
	"math"
	"net"
)

// Limits of what a client may send.
const (
	MaxWords   = 1 << 16  // words of one command
	MaxBulk    = 64 << 20 // bytes of one word
	MaxCommand = 80 << 20 // bytes of one command, which the parser holds in memory
	MaxInline  = 64 << 10 // bytes of a command that was typed as a line
)

// Why a connection was closed. The client is told.
var (
	ErrWords   = errors.New("invalid multibulk length")
	ErrBulk    = errors.New("invalid bulk length")
	ErrCommand = errors.New("command is too large")
	ErrInline  = errors.New("too big inline request")
)

// Guard is a connection whose Read fails once the client goes beyond the limits.
// It follows the frames of the protocol byte by byte but for the words
// themselves, which it skips, so that the parser behind it never waits for
// gigabytes nor counts to billions. A command of no words, which clients may send and
// the parser refuses, it turns into an empty line.
type Guard struct {
	net.Conn
	// Partly, unless it is nil, is told after each read how many bytes have come of a
	// command that is not whole yet.
	Partly func(bytes int)
	scan   scanner
	head   []byte // the first line of a command that was read in parts
}

// NewGuard stands before a connection that has not been read from. A command may have
// so many bytes, [MaxCommand] at most.
func NewGuard(c net.Conn, command int) *Guard { return &Guard{Conn: c, scan: scanner{most: command}} }

// Write writes. Nothing is no reason to ask the system, nor to wait for a handshake.
func (g *Guard) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	return g.Conn.Write(b)
}

// Read reads, and tells the client why before it fails.
func (g *Guard) Read(b []byte) (int, error) {
	if len(g.head) > 0 {
		return g.readHead(b)
	}
	n, err := g.Conn.Read(b)
	if bad := g.follow(b[:n], 0); bad != nil {
		return 0, bad
	}
	if g.scan.at == inCount && err == nil {
		n -= g.scan.size
		g.head = append(g.head, b[n:n+g.scan.size]...)
	}
	return n, err
}

// readHead reads the rest of a line with a number of words, and hands it over once it is
// known whether the parser may see it.
func (g *Guard) readHead(b []byte) (int, error) {
	for g.scan.at == inCount {
		last := len(g.head)
		g.head = append(g.head, 0)
		n, err := g.Conn.Read(g.head[last:])
		g.head = g.head[:last+n]
		if bad := g.follow(g.head, last); bad != nil {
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

// follow judges b from byte i on.
func (g *Guard) follow(b []byte, i int) error {
	if bad := g.scan.feed(b, i); bad != nil {
		_, _ = g.Conn.Write([]byte("-ERR Protocol error: " + bad.Error() + "\r\n")) // it may be gone
		return bad
	}
	if g.Partly != nil {
		g.Partly(g.scan.size)
	}
	return nil
}

// place is where in a command the scanner is.
type place uint8

const (
	atStart place = iota // before a command
	inLine               // in one that was typed as a line
	inCount              // in the number of words
	atWord               // before the '$' of a word
	inSize               // in its length
	inWord               // in the word or the end of line behind it
)

// scanner follows one stream of commands.
type scanner struct {
	at    place
	num   int // the number that is being read, or the bytes left of a word
	words int // left of the command
	size  int // bytes of the command so far
	most  int // bytes that it may have

	negative bool // the number of words
}

// feed follows b from byte i on.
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

// blank turns the last line of b, whose end follows it, into an empty one.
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
	if s.size++; s.size > s.most {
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
		if s.size+s.num > s.most {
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
