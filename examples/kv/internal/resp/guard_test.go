package resp_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/tidwall/redcon"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// fakeConn reads from r and keeps what is written.
type fakeConn struct {
	net.Conn
	r       io.Reader
	written strings.Builder
}

func (c *fakeConn) Read(b []byte) (int, error)  { return c.r.Read(b) }
func (c *fakeConn) Write(b []byte) (int, error) { return c.written.Write(b) }

func TestGuard(t *testing.T) {
	get := "*2\r\n$3\r\nGET\r\n$1\r\na\r\n"
	for _, c := range []struct {
		name, input string
		want        error
	}{
		{"commands", get + get + "PING\r\n" + get, nil},
		{"a word that looks like a header", "*2\r\n$4\r\nECHO\r\n$12\r\n*99999999999\r\n" + get, nil},
		{"empty words", "*2\r\n$4\r\nECHO\r\n$0\r\n\r\n*0\r\n" + get, nil},
		{"a large word", fmt.Sprintf("*2\r\n$4\r\nECHO\r\n$%d\r\n%s\r\n%s", 1<<20, strings.Repeat("*", 1<<20), get), nil},
		{"too many words", "*65537\r\n", resp.ErrWords},
		{"very many words", "*99999999999999999999999999\r\n", resp.ErrWords},
		{"commands without words", "*-1\r\n*0\r\n*-10\r\n" + get, nil},
		{"no number of words", "*\r\n", resp.ErrWords},
		{"a minus without a number", "*-\r\n", resp.ErrWords},
		{"nonsense for a number of words", "*-x\r\n", resp.ErrWords},
		{"a huge word", "*1\r\n$67108865\r\n", resp.ErrBulk},
		{"a negative length", "*1\r\n$-1\r\n", resp.ErrBulk},
		{"a huge command", "*2\r\n$67108864\r\n" + strings.Repeat("x", 64<<20) + "\r\n$67108864\r\n", resp.ErrCommand},
		{"a line without an end", strings.Repeat("x", 70_000), resp.ErrInline},
		{"no word where one should be", "*2\r\nxyz", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			conn := &fakeConn{r: strings.NewReader(c.input)}
			if len(c.input) < 1<<10 {
				conn.r = iotest.OneByteReader(conn.r)
			}
			_, err := io.Copy(io.Discard, resp.NewGuard(conn, resp.MaxCommand))
			if !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			if told := conn.written.String(); c.want != nil && told != "-ERR Protocol error: "+c.want.Error()+"\r\n" {
				t.Errorf("the client was told %q", told)
			}
		})
	}
}

// TestGuardLimitsLeadingZeros: zeros, which never make a number too large, count as bytes of the command.
func TestGuardLimitsLeadingZeros(t *testing.T) {
	for _, head := range []string{"*", "*1\r\n$"} {
		conn := &fakeConn{r: strings.NewReader(head + strings.Repeat("0", 100_000))}
		if _, err := io.Copy(io.Discard, resp.NewGuard(conn, 1000)); !errors.Is(err, resp.ErrCommand) {
			t.Errorf("%q: got %v, want %v", head, err, resp.ErrCommand)
		}
	}
}

// TestEmptyCommandIsIgnored: a command without words is nothing to the parser, however it comes.
func TestEmptyCommandIsIgnored(t *testing.T) {
	const input = "*0\r\n*1\r\n$4\r\nPING\r\n*-12\r\n*0\r\nPING\r\n"
	for name, r := range map[string]io.Reader{
		"at once": strings.NewReader(input), "in bytes": iotest.OneByteReader(strings.NewReader(input)),
		"in halves": iotest.HalfReader(strings.NewReader(input)),
	} {
		in := redcon.NewReader(resp.NewGuard(&fakeConn{r: r}, resp.MaxCommand))
		for i := range 2 {
			if cmd, err := in.ReadCommand(); err != nil || len(cmd.Args) != 1 || string(cmd.Args[0]) != "PING" {
				t.Errorf("%s: command %d: got %q, %v", name, i, cmd.Args, err)
			}
		}
	}
}

// FuzzGuard sees that what is cut into pieces is judged as what is not.
func FuzzGuard(f *testing.F) {
	f.Add([]byte("*2\r\n$3\r\nGET\r\n$1\r\na\r\nPING\r\n"))
	f.Add([]byte("*70000\r\n"))
	f.Add([]byte("*1\r\n$99999999999\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, whole := io.Copy(io.Discard, resp.NewGuard(&fakeConn{r: strings.NewReader(string(data))}, resp.MaxCommand))
		_, pieces := io.Copy(io.Discard, resp.NewGuard(&fakeConn{r: iotest.OneByteReader(strings.NewReader(string(data)))}, resp.MaxCommand))
		if !errors.Is(pieces, whole) {
			t.Fatalf("whole: %v, in pieces: %v", whole, pieces)
		}
	})
}
