package rawsocket

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"

	"github.com/pando-go/pando/remote/internal/spin"
)

// Conn is a socket that uses raw system calls. It allows one reader at a time and concurrent
// writers. Deadlines and Close interrupt both, as with any net.Conn.
type Conn struct {
	net.Conn
	raw syscall.RawConn
	in  transfer
	mu  sync.Mutex // guards out
	out transfer
}

// transfer is one Read or Write. The functions are made once, so that neither allocates.
type transfer struct {
	b     []byte
	n     int
	errno syscall.Errno
	try   func(fd uintptr) (done bool) // false: to be called again when the socket is ready
	once  func(fd uintptr) (done bool) // like try, but always returns true, so it never waits
}

// plainBytes is the size from which a write uses an ordinary system call. Copying that much takes long
// enough that the scheduler should know about it.
const plainBytes = 16 << 10

// New wraps conn in a [Conn]. It returns conn itself if that is not a socket or the platform is
// unsupported.
func New(conn net.Conn) net.Conn {
	s, ok := conn.(syscall.Conn)
	if !ok || write == nil {
		return conn
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return conn
	}
	c := &Conn{Conn: conn, raw: raw}
	c.in.try, c.out.try = c.in.read, c.out.write
	c.in.once = func(fd uintptr) bool { c.in.read(fd); return true }
	return c
}

func (t *transfer) read(fd uintptr) (done bool) {
	t.n, t.errno = read(fd, t.b)
	return t.errno != syscall.EAGAIN
}

func (t *transfer) write(fd uintptr) (done bool) {
	for t.errno = 0; t.n < len(t.b) && t.errno == 0; {
		n := 0
		n, t.errno = write(fd, t.b[t.n:])
		t.n += n
	}
	return t.errno != syscall.EAGAIN
}

// Read implements [net.Conn].
func (c *Conn) Read(b []byte) (int, error) { return c.receive(b, c.in.try) }

var _ spin.Socket = (*Conn)(nil)

// TryRead is a non-blocking Read: it returns 0 and no error if no data is available.
func (c *Conn) TryRead(b []byte) (int, error) { return c.receive(b, c.in.once) }

func (c *Conn) receive(b []byte, how func(fd uintptr) bool) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	c.in.b = b
	err := c.raw.Read(how)
	c.in.b = nil
	switch {
	case err != nil:
		return 0, err
	case c.in.errno == syscall.EAGAIN:
		return 0, nil
	case c.in.errno != 0:
		return 0, c.opError("read", c.in.errno)
	case c.in.n == 0:
		return 0, io.EOF
	}
	return c.in.n, nil
}

// Write writes all of b or returns an error.
func (c *Conn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(b) >= plainBytes {
		return c.Conn.Write(b)
	}
	c.out.b, c.out.n = b, 0
	err := c.raw.Write(c.out.try)
	c.out.b = nil
	if err == nil && c.out.errno != 0 {
		err = c.opError("write", c.out.errno)
	}
	return c.out.n, err
}

func (c *Conn) opError(call string, errno syscall.Errno) error {
	return &net.OpError{
		Op: call, Net: c.LocalAddr().Network(), Source: c.LocalAddr(), Addr: c.RemoteAddr(),
		Err: os.NewSyscallError(call, errno),
	}
}
