package remote

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/pando-go/pando/remote/internal/rawsocket"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/spin"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/wire"
)

// inboundConns tracks the connections from other nodes. Remote.mu guards it.
type inboundConns struct {
	conns      map[net.Conn]connClass
	counted    int                    // connections that count towards MaxConns
	dedicated  int                    // connections of dedicated lanes
	perTunnel  map[net.Conn]int       // connections in each tunnel, by its outer connection
	handshakes int                    // connections whose handshake is not complete
	perHost    map[string]*hostCounts // by hostKey
}

// drainTime is how long a reader may keep handling received data after a newer connection of the same
// stream is established.
const drainTime = 200 * time.Millisecond

// acceptLoop accepts connections until the listener is closed.
func (r *Remote) acceptLoop() {
	wait := time.Duration(0)
	for {
		conn, err := r.ln.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) || r.isClosing() {
				return
			}
			wait = min(max(2*wait, 5*time.Millisecond), time.Second)
			r.log.Warn("cannot accept connections", "reason", err,
				"remedy", "if the process is out of file descriptors, raise its limit on open files")
			select {
			case <-time.After(wait):
			case <-r.closeStarted:
			}
			continue
		}
		wait = 0
		r.acceptConn(conn)
	}
}

// acceptConn serves a connection from another node, if the limits allow it.
func (r *Remote) acceptConn(conn net.Conn) {
	if code, reason := r.admitConn(conn); code != "" {
		r.count.refused.Add(1)
		r.warn(code, "connection refused", "remote", conn.RemoteAddr(), "reason", reason)
		conn.Close()
		return
	}
	go r.serveConn(conn)
}

func (r *Remote) isClosing() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closing
}

// serveConn performs the handshake on a connection from another node, and then serves it. admitConn
// has already added it to r.wg.
func (r *Remote) serveConn(plain net.Conn) {
	defer r.closeConn(plain)
	plain.SetDeadline(time.Now().Add(r.cfg.HandshakeTimeout))
	socket := rawsocket.New(plain)
	if !r.cfg.DisableBusyPoll {
		socket = spin.New(socket, plain)
	}
	conn, err := r.acceptTLS(socket)
	if err != nil {
		r.handshakeDone(plain)
		return
	}
	c, err := r.serverHandshake(plain, &tcp.SilenceTimeoutConn{Conn: conn})
	r.handshakeDone(plain)
	if err == nil {
		c.socket = socket
		err = c.serve()
	}
	r.reportEnd(conn, err)
	if c != nil {
		c.releaseStream()
	}
}

// closeConn closes a connection and undoes admitConn.
func (r *Remote) closeConn(plain net.Conn) {
	plain.Close()
	r.releaseConn(plain)
	r.wg.Done()
}

// reportEnd logs why a connection ended. A protocol violation is also reported to the peer.
func (r *Remote) reportEnd(conn net.Conn, err error) {
	if r.reportMalformed(conn, err) {
		refuse(conn, refused(CodeMalformed, "%v", err), r.cfg.AckTimeout)
		return
	}
	r.warnRefused(err, "connection refused by the dialing node", "remote", conn.RemoteAddr())
	r.log.Debug("connection closed", "remote", conn.RemoteAddr(), "reason", err)
}

// reportMalformed logs and counts an error if it is the other side's breach of
// the protocol.
func (r *Remote) reportMalformed(conn net.Conn, err error) bool {
	malformed, ok := errors.AsType[*wire.MalformedError](err)
	if !ok {
		return false
	}
	r.count.malformed.Add(1)
	r.warn(CodeMalformed, "connection closed: malformed frame", "remote", conn.RemoteAddr(), "reason", malformed.Reason)
	return true
}

// refuse tells the other side why its connection ends.
func refuse(conn net.Conn, e *RefusedError, limit time.Duration) {
	m := &remotepb.Refusal{Code: e.Code, Text: e.Text, Exceed: e.Exceed}
	if b, err := wire.AppendFrame(nil, wire.KindRefusal, m); err == nil {
		conn.SetWriteDeadline(time.Now().Add(limit))
		conn.Write(b)
	}
}

// serverHandshake performs the handshake of the accepting side. Once the connection is attached to
// its stream, it is returned even with an error.
func (r *Remote) serverHandshake(plain net.Conn, conn *tcp.SilenceTimeoutConn) (*inbound, error) {
	t, err := newHandshake(conn)
	if err != nil {
		return nil, err
	}
	hello, err := r.readHello(t)
	if err != nil {
		return nil, err
	}
	c, err := r.handleHello(t, plain, conn, hello)
	if d, ok := err.(denial); ok {
		r.count.refused.Add(1)
		if !d.justReplaced {
			r.warn(d.Code, "connection refused", "remote", conn.RemoteAddr(), "from", hello.Address, "reason", d.Text)
		}
		refuse(conn, d.RefusedError, r.cfg.HandshakeTimeout)
		return nil, fmt.Errorf("refused: %s", d.Code)
	}
	return c, err
}

// handleHello answers a Hello. The order matters. The checks whose result any caller may know come
// first, then the proofs of secret and address. Only a caller that has passed them causes peer
// state to be read or changed.
func (r *Remote) handleHello(t *handshake, plain net.Conn, conn *tcp.SilenceTimeoutConn, hello *remotepb.Hello) (*inbound, error) {
	version, err := r.checkHello(hello)
	if err != nil {
		return nil, err
	}
	secret, err := r.authenticate(t, hello)
	if err == nil {
		err = r.checkNotSelf(hello)
	}
	if err == nil {
		err = r.classifyConn(plain, hello)
	}
	if err != nil {
		return nil, err
	}
	c := newInbound(r, conn, t.frames, hello)
	before, err := r.attachInbound(c, hello.Address)
	if err != nil {
		return nil, err
	}
	if err := c.takeOverStream(before); err != nil {
		return c, err
	}
	return c, r.sendWelcome(t, c, hello, version, secret)
}

// attachInbound makes c the reader of its stream from the peer at address. It returns the previous reader,
// if any.
func (r *Remote) attachInbound(c *inbound, address string) (before *inbound, err error) {
	for err = errForgotten; err == errForgotten; {
		c.p = r.ensurePeer(address)
		if c.p == nil {
			return nil, deny(CodeBusy, "too many addresses")
		}
		if c.p.knownUIDStillAnswers(c.uid) {
			return nil, deny(CodeAddress, "another node is running at %s; stop it or advertise a different address", address)
		}
		before, err = c.p.attach(c)
	}
	return before, err
}

func (r *Remote) readHello(t *handshake) (*remotepb.Hello, error) {
	if err := t.frames.Magic(); err != nil {
		return nil, err
	}
	if _, err := t.Write([]byte(wire.Magic)); err != nil {
		return nil, err
	}
	kind, body, err := t.readHashed()
	if err != nil {
		return nil, err
	}
	return wire.ParseHello(kind, body)
}

// authenticate checks the caller's proof of the join secret, if one is configured. Under TLS it
// also checks that the certificate covers the claimed address. It returns the secret that was
// proved.
func (r *Remote) authenticate(t *handshake, h *remotepb.Hello) (secret string, err error) {
	switch secrets := r.secrets(); {
	case len(secrets) > 0:
		if secret, err = t.challenge(r.self.Address, h, secrets); err != nil {
			return "", err
		}
	case len(h.Nonce) > 0:
		return "", deny(CodeSecret, "%s has a join secret but %s has none; configure the same secret on both", h.Address, r.self.Address)
	}
	if err := verifyPeerAddress(t.Conn, h.Address); err != nil {
		return "", deny(CodeCertificate, "the dialing node claims to be %s: %v; add the host of its address to the certificate's SANs", h.Address, err)
	}
	return secret, nil
}

// checkHello makes the checks that need no authentication, and negotiates the version.
func (r *Remote) checkHello(h *remotepb.Hello) (version uint32, _ error) {
	theirs, ours := wire.Versions{Min: h.MinVersion, Max: h.MaxVersion}, r.cfg.versions
	version, ok := theirs.Common(ours)
	switch {
	case !ok:
		return 0, deny(CodeVersion, "%s supports protocol versions %d to %d, %s supports %d to %d; run releases with a version in common",
			r.self.Address, ours.Min, ours.Max, h.Address, theirs.Min, theirs.Max)
	case h.Expect != 0 && (h.Expect != r.self.UID || h.Dialled != r.self.Address):
		return 0, deny(codeMoved, "the expected incarnation of %s is not at this IP address", h.Dialled)
	case h.Cluster != r.sys.Name():
		return 0, deny(CodeCluster, "%s belongs to cluster %q, %s to %q; use the same cluster name on both, or correct the address being dialed",
			r.self.Address, r.sys.Name(), h.Address, h.Cluster)
	case r.isClosing():
		return 0, deny(CodeClosing, "%s is stopping", r.self.Address)
	}
	return version, nil
}

// checkNotSelf refuses a caller that claims this node's address with another UID.
func (r *Remote) checkNotSelf(h *remotepb.Hello) error {
	switch {
	case h.Address == r.self.Address && h.Uid < r.self.UID:
		return denyUID(r.self.UID, "%s is held by UID %d, not %d; a node that replaces it needs a higher UID", h.Address, r.self.UID, h.Uid)
	case h.Address == r.self.Address && h.Uid > r.self.UID:
		return deny(CodeAddress, "%s is the address of the node being dialed; advertise a different address", h.Address)
	}
	return nil
}

// sendWelcome sends the welcome, with the proof of the secret if the caller proved one,
// and lifts the limits of the handshake.
func (r *Remote) sendWelcome(t *handshake, c *inbound, h *remotepb.Hello, version uint32, secret string) error {
	w := &remotepb.Welcome{
		Version: version, Cluster: r.sys.Name(), Address: r.self.Address, Uid: r.self.UID,
		Received: c.stream.batchSeq.Load(), MaxMessage: uint32(r.cfg.MaxMessage),
	}
	if c.lane == remotepb.Lane_LANE_CONTROL {
		w.Received = c.stream.systemSeq.Load()
	} else {
		w.Compression = r.cfg.chooseCompression(h.Compressions)
		c.compression = r.cfg.compression(w.Compression)
	}
	if err := t.writeHashed("", wire.KindWelcome, w); err != nil {
		return err
	}
	if secret != "" {
		if err := t.writeHashed("", wire.KindProof, &remotepb.Proof{Mac: t.mac(roleAnswered, secret)}); err != nil {
			return err
		}
	}
	c.SetDeadline(time.Time{})
	t.Conn.(*tcp.SilenceTimeoutConn).Timeout = r.cfg.SilenceTimeout
	c.frames.Limit(wire.MaxFrame(0))
	if c.lane == remotepb.Lane_LANE_CONTROL {
		c.frames.Limit(wire.MaxFrame(r.cfg.MaxMessage))
	}
	r.count.accepted.Add(1)
	r.log.Debug("connection accepted", "remote", c.RemoteAddr(), "from", c.p.address, "lane", c.lane)
	return nil
}
