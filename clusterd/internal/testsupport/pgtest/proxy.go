package pgtest

import (
	"bufio"
	"context"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// Proxy forwards connections to a database, without TLS, and injects network faults. Its methods may be
// called from any goroutine.
type Proxy struct {
	url, target string

	mu           sync.Mutex
	blocked      bool
	clients      map[net.Conn]bool
	interceptors []interceptor
}

type interceptor struct {
	text  string
	fault func(*Commit)
}

// NewProxy starts a proxy for a database, until the test ends.
func NewProxy(t testing.TB, databaseURL string) *Proxy {
	t.Helper()
	u := ParseURL(t, databaseURL)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatalf("pgtest: %v", err)
	}
	p := &Proxy{url: Redirect(*u, l.Addr().String()), target: u.Host, clients: map[net.Conn]bool{}}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			wg.Go(func() { p.serve(ctx, client) })
		}
	})
	t.Cleanup(func() {
		l.Close()
		p.Block()
		cancel()
		wg.Wait()
	})
	return p
}

// URL returns the URL that reaches the database through the proxy.
func (p *Proxy) URL() string { return p.url }

// Block closes all connections, and every new one until [Proxy.Unblock].
func (p *Proxy) Block() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocked = true
	for client := range p.clients {
		client.Close()
	}
}

// Unblock accepts connections again.
func (p *Proxy) Unblock() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blocked = false
}

// CutCommit holds back the next COMMIT of a transaction with a statement that contains text, and calls
// fault on another goroutine. The connection is closed when fault returns, so the client never learns
// the outcome. The transaction is rolled back unless fault calls [Commit.Deliver].
func (p *Proxy) CutCommit(text string, fault func(*Commit)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.interceptors = append(p.interceptors, interceptor{text, fault})
}

// Commit is a COMMIT that a [Proxy] holds back, with the statements that were pipelined before it.
type Commit struct {
	client, server net.Conn
	request        []byte
	serverClosed   <-chan struct{}
}

// Deliver passes the commit to the server, and waits until the server has processed it.
func (c *Commit) Deliver() {
	const terminate = "X\x00\x00\x00\x04"
	c.server.Write(append(c.request, terminate...))
	<-c.serverClosed
}

// Disconnect closes the client's connection. The commit can still be delivered afterwards.
func (c *Commit) Disconnect() { c.client.Close() }

func (p *Proxy) admit(client net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clients[client] = true
	return !p.blocked
}

func (p *Proxy) dismiss(client net.Conn) {
	client.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.clients, client)
}

func (p *Proxy) serve(ctx context.Context, client net.Conn) {
	defer p.dismiss(client)
	if !p.admit(client) {
		return
	}
	server, err := new(net.Dialer).DialContext(ctx, "tcp", p.target)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	replies, serverClosed := &replyWriter{w: client}, make(chan struct{})
	go func() {
		defer close(serverClosed)
		io.Copy(replies, server)
		if !replies.muted.Load() {
			client.Close()
		}
	}()
	if request, fault := p.forward(bufio.NewReader(client), server); fault != nil {
		replies.muted.Store(true)
		fault(&Commit{client, server, request, serverClosed})
	}
	server.Close()
	<-serverClosed
}

// forward copies requests until a connection fails or a commit is intercepted.
func (p *Proxy) forward(client io.Reader, server io.Writer) (request []byte, fault func(*Commit)) {
	startup, err := ReadMessage(client, 4)
	if err == nil {
		_, err = server.Write(startup)
	}
	s := session{prepared: map[string]string{}}
	for err == nil {
		var msg []byte
		if msg, err = ReadMessage(client, 5); err != nil {
			break
		}
		request = append(request, msg...)
		if statements, commits := s.observe(msg[0], string(msg[5:])); commits && fault == nil {
			fault = p.takeFault(statements)
		}
		if strings.IndexByte("PBDEC", msg[0]) >= 0 { // part of a pipeline, which ends with Sync or Flush
			continue
		}
		if fault != nil {
			return request, fault
		}
		_, err = server.Write(request)
		request = request[:0]
	}
	return nil, nil
}

func (p *Proxy) takeFault(statements string) func(*Commit) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, in := range p.interceptors {
		if strings.Contains(statements, in.text) {
			p.interceptors = slices.Delete(p.interceptors, i, i+1)
			return in.fault
		}
	}
	return nil
}

// session follows the statements that a client executes.
type session struct {
	prepared    map[string]string
	transaction []string // nil outside a transaction
}

// observe returns the statements of the transaction that a message commits, if it commits one.
func (s *session) observe(kind byte, body string) (statements string, commits bool) {
	first, rest, _ := strings.Cut(body, "\x00")
	second, _, _ := strings.Cut(rest, "\x00")
	var sql string
	switch kind {
	case 'P':
		s.prepared[first] = second
	case 'B':
		sql = s.prepared[second]
	case 'Q':
		sql = first
	}
	switch verb, _, _ := strings.Cut(sql, " "); strings.ToUpper(verb) {
	case "BEGIN":
		s.transaction = []string{sql}
	case "COMMIT":
		statements, s.transaction = strings.Join(s.transaction, ";"), nil
		return statements, true
	case "ROLLBACK":
		s.transaction = nil
	default:
		if s.transaction != nil && sql != "" {
			s.transaction = append(s.transaction, sql)
		}
	}
	return "", false
}

// replyWriter discards what is written once it is muted.
type replyWriter struct {
	w     io.Writer
	muted atomic.Bool
}

func (m *replyWriter) Write(b []byte) (int, error) {
	if m.muted.Load() {
		return len(b), nil
	}
	return m.w.Write(b)
}
