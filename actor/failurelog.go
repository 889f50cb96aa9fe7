package actor

import (
	"errors"
	"fmt"
	"strings"
)

const stopFailed = "actor failed while stopping"

// failureKind is the unit in which an actor's failures are counted for the log.
type failureKind struct {
	message string // its type
	code    string // empty unless the failure is a panic
}

// logFailure logs the first failure of each kind, a panic with its stack. It logs later errors when
// their count is a power of two, because a supervisor that resumes makes them routine.
func (c *core) logFailure(f Fault) {
	kind, x := failureKind{message: fmt.Sprintf("%T", f.Message)}, c.extra()
	if p := panicIn(f.Err); p != nil {
		kind.code = p.code()
	}
	if x.failureCounts == nil {
		x.failureCounts = map[failureKind]int{}
	}
	x.failureCounts[kind]++
	switch n := x.failureCounts[kind]; {
	case n == 1 && f.Message == nil:
		c.logError("actor failed", f.Err, "remedy", "fix the start, callback or child that has failed, or restore what it needs, such as a store")
	case n == 1:
		c.logError("actor failed", f.Err, "message", kind.message,
			"remedy", "fix the handler; to reject a request, call Context.Fail instead of returning an error")
	case kind.code != "":
		c.sys.throttled.Warn("actor keeps failing", c.logAttrs("message", kind.message, "err", f.Err, "times", n, "code", kind.code)...)
	case n&(n-1) == 0:
		c.sys.throttled.Warn("actor keeps failing", c.logAttrs("message", kind.message, "err", f.Err, "times", n)...)
	}
}

// logError logs an error of the actor, with the stack if it is a panic. Any goroutine may call it.
func (c *core) logError(text string, err error, attrs ...any) {
	attrs = c.logAttrs(append(attrs, "err", err)...)
	if p := panicIn(err); p != nil {
		attrs = append(attrs, "code", p.code(), "stack", string(p.stack))
	}
	c.sys.throttled.Error(text, attrs...)
}

// logAttrs adds the attributes that identify the actor and its entity.
func (c *core) logAttrs(more ...any) []any {
	attrs := append([]any{"actor", c.sys.format(c.self())}, more...)
	if entity := c.entity(); entity != nil {
		attrs = append(attrs, entity.LogAttrs()...)
	}
	return attrs
}

// panicIn returns the panic that an error is or wraps, or nil.
func panicIn(err error) (p *panicError) {
	_ = safeCall(func() error { p, _ = errors.AsType[*panicError](err); return nil }) // the user's Unwrap may panic
	return p
}

// code identifies a panic in the log. The log's limits apply to each code, so other failures cannot hide it.
func (e *panicError) code() string { return strings.TrimSuffix("panic at "+e.site, " at ") }
