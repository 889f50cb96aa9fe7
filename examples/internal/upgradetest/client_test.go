package upgradetest

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/tidwall/redcon"
)

// client has one connection, to the node that it was sent to last.
type client struct {
	nodes []string
	next  int    // of nodes, when nobody has sent it anywhere
	to    string // where conn leads, "" = to the next one
	conn  net.Conn
	in    []byte
}

// How an attempt can end without a reply that counts.
var (
	errMoved = errors.New("another node has the key")
	errDown  = errors.New("not carried out")
	errLost  = errors.New("nobody knows whether it was carried out")
)

// replyTime is longer than a node waits before it says that it has no answer.
const replyTime = 15 * time.Second

// do sends a command once. A reply that is an error of the command itself is a reply.
func (c *client) do(args ...string) (redcon.RESP, error) {
	if c.conn == nil {
		if err := c.dial(); err != nil {
			return redcon.RESP{}, fmt.Errorf("%w: %w", errDown, err)
		}
	}
	reply, err := c.exchange(args)
	if err != nil {
		c.close("")
		return reply, fmt.Errorf("%w: %w", errLost, err)
	}
	if reply.Type != redcon.Error {
		return reply, nil
	}
	switch text := reply.String(); {
	case strings.HasPrefix(text, "MOVED "):
		c.close(text[strings.LastIndex(text, " ")+1:])
		return reply, errMoved
	case strings.HasPrefix(text, "CLUSTERDOWN "):
		c.close("")
		return reply, fmt.Errorf("%w: %s", errDown, text)
	case strings.HasPrefix(text, "ERR no answer in time"):
		return reply, fmt.Errorf("%w: %s", errLost, text)
	}
	return reply, nil
}

func (c *client) dial() (err error) {
	if c.to == "" {
		c.next = (c.next + 1) % len(c.nodes)
		c.to = c.nodes[c.next]
	}
	if c.conn, err = net.DialTimeout("tcp", c.to, time.Second); err != nil {
		c.conn, c.to = nil, ""
	}
	return err
}

func (c *client) exchange(args []string) (redcon.RESP, error) {
	out := redcon.AppendArray(nil, len(args))
	for _, a := range args {
		out = redcon.AppendBulkString(out, a)
	}
	if err := c.conn.SetDeadline(time.Now().Add(replyTime)); err != nil {
		return redcon.RESP{}, err
	}
	if _, err := c.conn.Write(out); err != nil {
		return redcon.RESP{}, err
	}
	c.in = c.in[:0]
	for buffer := make([]byte, 4096); ; {
		n, err := c.conn.Read(buffer)
		c.in = append(c.in, buffer[:n]...)
		if size, reply := redcon.ReadNextRESP(c.in); size > 0 {
			return reply, nil
		}
		if err != nil {
			return redcon.RESP{}, err
		}
	}
}

// close ends the connection. The next one leads to the address, if there is one.
func (c *client) close(to string) {
	if c.conn != nil {
		_ = c.conn.Close() // it may be broken
	}
	c.conn, c.to = nil, to
}
