package connpool

import (
	"bytes"
	"errors"
	"io"
	"sync"

	"github.com/jackc/pgx/v5/pgproto3"
)

// If the wait for a synchronous standby is canceled, the server reports a successful commit with a warning.
// pgx passes warnings only to a hook that cannot be added to an open connection, so this file looks for
// them in the protocol trace. Its format is not specified, and applications choose their version of pgx.
// Therefore no transaction begins unless sample replies are recognized, and no commit succeeds unless its
// own reply is in the trace.

var errUnreadableTrace = errors.New("this version of github.com/jackc/pgx/v5 is not supported, because its protocol trace does not show " +
	"whether a commit was replicated; use the version in Pando's go.mod, or upgrade Pando")

var traceOptions = pgproto3.TracerOptions{SuppressTimestamps: true}

// confirm calls commit, which reads the reply to COMMIT, and checks that reply for a warning.
func (c *Conn) confirm(commit func() error) error {
	var trace bytes.Buffer
	frontend := c.PgConn().Frontend()
	frontend.Trace(&trace, traceOptions)
	err := commit()
	if !c.IsClosed() { // otherwise a goroutine of pgx owns the frontend
		frontend.Untrace()
	}
	if err != nil {
		return err
	}
	return commitOutcome(trace.Bytes())
}

// commitOutcome interprets the trace of a successful reply to COMMIT.
func commitOutcome(trace []byte) error {
	switch {
	case bytes.Contains(trace, []byte("NoticeResponse")):
		return ErrUnconfirmed
	case bytes.Contains(trace, []byte("CommandComplete")):
		return nil
	}
	return errUnreadableTrace
}

// checkDriver returns an error if the program's version of pgx could hide a warning.
var checkDriver = sync.OnceValue(func() error { return checkTracer(traceReply) })

// checkTracer checks that commitOutcome understands the traces of both kinds of reply.
func checkTracer(trace func(...pgproto3.BackendMessage) []byte) error {
	warning := &pgproto3.NoticeResponse{Severity: "WARNING", Code: "01000", Message: "sample"}
	complete := &pgproto3.CommandComplete{CommandTag: []byte("COMMIT")}
	if commitOutcome(trace(complete)) != nil || commitOutcome(trace(warning, complete)) != ErrUnconfirmed {
		return errUnreadableTrace
	}
	return nil
}

// traceReply returns what pgx traces when it receives the messages, or nil if it cannot.
func traceReply(messages ...pgproto3.BackendMessage) []byte {
	var wire, trace bytes.Buffer
	frontend := pgproto3.NewFrontend(&wire, io.Discard)
	frontend.Trace(&trace, traceOptions)
	for _, m := range messages {
		encoded, err := m.Encode(nil)
		if err != nil {
			return nil
		}
		wire.Write(encoded)
		if _, err := frontend.Receive(); err != nil {
			return nil
		}
	}
	return trace.Bytes()
}
