package remote

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"hash"
	"net"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/tunnel"
	"github.com/pando-go/pando/remote/internal/wire"
)

// handshake is a handshake in progress, on either side. Every frame goes into a transcript hash, so
// a proof covers all before it: versions, cluster, addresses, UIDs, lane and both nonces. None of
// that can be changed in transit. A proof cannot be replayed, since its verifier chose one of the
// nonces.
type handshake struct {
	net.Conn
	frames     *wire.Reader
	transcript hash.Hash
}

// newHandshake starts a handshake. Under TLS, the transcript begins with keying material of the session, so
// that a proof cannot be relayed into another session.
func newHandshake(conn net.Conn) (*handshake, error) {
	t := &handshake{Conn: conn, frames: wire.NewReader(conn), transcript: sha256.New()}
	if c := tlsOf(conn); c != nil {
		state := c.ConnectionState()
		channel, err := state.ExportKeyingMaterial("EXPORTER-pando-join", nil, 32)
		if err != nil {
			return nil, fmt.Errorf("remote: bind the handshake to its TLS session: %w", err)
		}
		t.transcript.Write(channel)
	}
	return t, nil
}

// writeHashed writes the prefix before, followed by a frame. Only the frame is added to the transcript.
func (t *handshake) writeHashed(before string, k wire.Kind, m proto.Message) error {
	b, err := wire.AppendFrame([]byte(before), k, m)
	if err != nil {
		return err
	}
	t.transcript.Write(b[len(before):])
	_, err = t.Write(b)
	return err
}

// readFrame reads a frame. Its body is valid until the next one. A refusal is an error.
func (t *handshake) readFrame() (wire.Kind, []byte, error) {
	k, body, err := t.frames.Next()
	if err == nil && k == wire.KindRefusal {
		err = refusalOf(body)
	}
	return k, body, err
}

// readHashed reads a frame and adds it to the transcript.
func (t *handshake) readHashed() (wire.Kind, []byte, error) {
	k, body, err := t.readFrame()
	if err == nil {
		t.hashFrame(k, body)
	}
	return k, body, err
}

// hashFrame adds a frame to the transcript, in its wire encoding.
func (t *handshake) hashFrame(k wire.Kind, body []byte) {
	var head [wire.HeadLen]byte
	binary.BigEndian.PutUint32(head[:], uint32(len(body)+1))
	head[wire.HeadLen-1] = byte(k)
	t.transcript.Write(head[:])
	t.transcript.Write(body)
}

// Each side hashes its role into its proof, so that a proof cannot be reflected to its sender.
const (
	roleDialled  = "pando join 1: the side that dialled"
	roleAnswered = "pando join 1: the side that answered"
)

// mac returns a role's proof of a secret over the transcript so far.
func (t *handshake) mac(role, secret string) []byte {
	m := hmac.New(sha256.New, []byte(secret))
	m.Write([]byte(role))
	m.Write(t.transcript.Sum(nil))
	return m.Sum(nil)
}

// matchSecret returns the secret that produced mac. It always tries all secrets, in constant time, so that
// its timing reveals nothing about them.
func (t *handshake) matchSecret(mac []byte, role string, secrets []string) (secret string, ok bool) {
	for _, s := range secrets {
		if hmac.Equal(mac, t.mac(role, s)) {
			secret, ok = s, true
		}
	}
	return secret, ok
}

func newNonce() []byte {
	b := make([]byte, wire.NonceLen)
	rand.Read(b) // never fails
	return b
}

// challenge runs on the accepting side. It requires the proof of one of the secrets, and returns
// that secret.
func (t *handshake) challenge(self string, h *remotepb.Hello, secrets []string) (secret string, err error) {
	if err := t.writeHashed("", wire.KindChallenge, &remotepb.Challenge{Nonce: newNonce()}); err != nil {
		return "", err
	}
	k, body, err := t.readFrame()
	if err != nil {
		return "", err
	}
	proof, err := wire.ParseProof(k, body)
	if err != nil {
		return "", err
	}
	secret, ok := t.matchSecret(proof.Mac, roleDialled, secrets)
	if !ok {
		return "", deny(CodeSecret, "%s and %s have different join secrets; configure the same secret on both", h.Address, self)
	}
	t.hashFrame(k, body)
	return secret, nil
}

// prove runs on the dialing side, and answers a challenge. secret is "" if this node has none.
func (t *handshake) prove(self, address string, body []byte, k wire.Kind, secret string, limit time.Duration) error {
	if _, err := wire.ParseChallenge(k, body); err != nil {
		return err
	}
	if secret == "" {
		err := refused(CodeSecret, "%s requires a join secret but %s has none; configure the same secret on both", address, self)
		refuse(t, err, limit)
		return err
	}
	return t.writeHashed("", wire.KindProof, &remotepb.Proof{Mac: t.mac(roleDialled, secret)})
}

// verifyProof reads and checks the proof of the accepting side.
func (t *handshake) verifyProof(address, secret string) error {
	k, body, err := t.readFrame()
	if err != nil {
		return err
	}
	proof, err := wire.ParseProof(k, body)
	if err != nil || hmac.Equal(proof.Mac, t.mac(roleAnswered, secret)) {
		return err
	}
	return refused(CodeSecret, "%s did not prove the join secret: it is not a node of this cluster, or the handshake was tampered with", address)
}

// tlsOf returns the TLS connection under conn, nil if there is none.
func tlsOf(conn net.Conn) *tls.Conn {
	for {
		switch c := conn.(type) {
		case *tls.Conn:
			return c
		case *tcp.SilenceTimeoutConn:
			conn = c.Conn
		case *tunnel.Conn:
			conn = c.Outer()
		default:
			return nil
		}
	}
}
