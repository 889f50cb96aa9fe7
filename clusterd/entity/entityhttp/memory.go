package entityhttp

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/budget"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
)

const minPoolBytes = 64 << 20

var (
	requestWait = budget.Wait{Timeout: 5 * time.Second}
	// updateWait is for streams that have sent a result, because one change can wake all of them.
	updateWait = budget.Wait{Timeout: maxOutage, Patient: true}

	errNoMemory = fmt.Errorf("%w: %w", entity.ErrRetryable, budget.ErrFull)
)

// memory limits what the requests of a handler hold together. A request waits for the pools only in the
// order of these fields, so requests do not block each other in a cycle.
type memory struct {
	buffers  *budget.Pool // bodies, and results that wait for their own pool
	requests *budget.Pool // decoded requests, and the copies that their calls make
	results  *budget.Pool // results and pages of events, until the client has accepted them
}

func newMemory(size int64) memory {
	return memory{budget.NewPool(size), budget.NewPool(size), budget.NewPool(size)}
}

// poolBytes grows with GOMEMLIMIT.
func poolBytes() int64 {
	if limit := debug.SetMemoryLimit(-1); limit != math.MaxInt64 {
		return max(minPoolBytes, limit/16)
	}
	return minPoolBytes
}

type accountKey struct{}

// limit gives each request of an endpoint an account.
func (m *memory) limit(serve endpoint) endpoint {
	return func(w http.ResponseWriter, r *http.Request) error {
		a := &account{buffers: m.buffers, body: m.buffers.NewShare(), request: m.requests.NewShare(), result: m.results.NewShare()}
		defer a.close()
		return serve(w, r.WithContext(context.WithValue(r.Context(), accountKey{}, a)))
	}
}

// account is the memory of one request. A route's function may pass its gate concurrently.
type account struct {
	buffers               *budget.Pool
	body, request, result *budget.Share

	isStream, hasSent bool         // only the goroutine of a stream sets them
	requestBytes      int64        // set before the first call
	resultBytes       atomic.Int64 // the encoded size of the latest result
}

func accountOf(ctx context.Context) *account { return ctx.Value(accountKey{}).(*account) }

func (a *account) close() {
	a.body.Close()
	a.request.Close()
	a.result.Close()
}

// beginStream lets other requests end a stream that holds their memory for long.
func (a *account) beginStream(cancel context.CancelFunc) {
	a.isStream = true
	a.request.OnEviction(cancel)
	a.result.OnEviction(cancel)
}

// callEvictably lets other requests end a read that holds their memory for long, such as a join that waits for
// one slow entity.
func (a *account) callEvictably(ctx context.Context, read func(context.Context) (any, error)) (any, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	a.result.OnEviction(func() { cancel(errNoMemory) })
	defer a.result.OnEviction(nil)
	res, err := read(ctx)
	if err != nil && context.Cause(ctx) == errNoMemory {
		err = errNoMemory
	}
	return res, err
}

// readBody reads the body of r through limited. It reserves nothing for a client that only announces a
// large body.
func (a *account) readBody(w http.ResponseWriter, r *http.Request, limited io.Reader) ([]byte, error) {
	start, err := io.ReadAll(io.LimitReader(limited, budget.Free))
	if err != nil || len(start) < budget.Free {
		return start, err
	}
	size := r.ContentLength
	if size < budget.Free || size > maxBodyBytes {
		size = maxBodyBytes
	}
	if a.body.Reserve(r.Context(), size, requestWait) != nil {
		return nil, refuseBody(w, r)
	}
	evicted := false
	a.body.OnEviction(func() { evicted = http.NewResponseController(w).SetReadDeadline(time.Now()) == nil })
	body := bytes.NewBuffer(append(make([]byte, 0, size+bytes.MinRead), start...))
	_, err = body.ReadFrom(limited)
	a.body.OnEviction(nil)
	if evicted {
		return nil, refuseBody(w, r)
	}
	return body.Bytes(), err
}

// refuseBody keeps an HTTP/1 server from waiting for the rest of the body before it responds.
func refuseBody(w http.ResponseWriter, r *http.Request) error {
	if r.ProtoMajor == 1 {
		w.Header().Set("Connection", "close")
	}
	return errNoMemory
}

// reserveRequest precedes decoding. size includes the body.
func (a *account) reserveRequest(ctx context.Context, size int64) error {
	defer a.body.Close()
	a.requestBytes = size
	if a.request.Reserve(ctx, size, requestWait) != nil {
		return errNoMemory
	}
	return nil
}

// latestGate reserves memory for each result before it is decoded, in place of the previous one.
func (a *account) latestGate(result apijson.Type) caller.ResultGate {
	return func(ctx context.Context, size int) error {
		// The call's copies of the request are gone, and a function may now wait for a long time.
		_ = a.request.Reserve(ctx, a.requestBytes/4, budget.Wait{})
		a.resultBytes.Store(int64(size))
		if a.isStream { // a live read fetches a large result only after this
			return a.result.Reserve(ctx, result.ResultCost(size), a.wait())
		}
		return a.reserveResult(ctx, result.ResultCost(size), int64(size))
	}
}

// sumGate is like latestGate for a function that keeps all its results. It reserves ahead in large steps.
// If requests queued again for each result, they would all grow together, and none would finish.
func (a *account) sumGate(result apijson.Type) caller.ResultGate {
	var (
		lock     = make(chan struct{}, 1) // unlike a mutex, it lets virtual time pass
		sum      int
		reserved int64 = budget.Free
		err      error // final, so that concurrent calls do not each wait in turn
	)
	return func(ctx context.Context, size int) error {
		if size == 0 {
			return nil
		}
		lock <- struct{}{}
		defer func() { <-lock }()
		sum += size
		if cost := result.ResultCost(sum); err == nil && cost > reserved {
			reserved = roundUpShare(cost)
			_ = a.result.Reserve(ctx, 0, budget.Wait{}) // or the share might grow without waiting
			err = a.reserveResult(ctx, reserved, int64(sum))
		}
		return err
	}
}

// roundUpShare returns the next power of four.
func roundUpShare(bytes int64) int64 {
	share := int64(1)
	for share < bytes {
		share *= 4
	}
	return share
}

// reserveMessage corrects the estimate for a result, once the text for the client is known.
func (a *account) reserveMessage(ctx context.Context, text []byte) error {
	size := 3*a.resultBytes.Load() + 2*int64(len(text))
	if a.reserveResult(ctx, size, size) != nil {
		return errNoMemory
	}
	if a.isStream {
		a.hasSent = true
	}
	return nil
}

// reserveResponse is like reserveMessage for a whole response, which other requests may then interrupt.
func (a *account) reserveResponse(w http.ResponseWriter, r *http.Request, body []byte) error {
	a.request.Close()
	a.resultBytes.Store(0) // only the body remains
	err := a.reserveMessage(r.Context(), body)
	switch {
	case err == nil:
		a.result.OnEviction(func() { _ = http.NewResponseController(w).SetWriteDeadline(time.Now()) })
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		err = fmt.Errorf("%w: after a write: %v", entity.ErrUnknownOutcome, err)
	}
	return err
}

// reserveResult reserves size bytes, some of which are already allocated. It waits only if those fit
// among the buffers meanwhile.
func (a *account) reserveResult(ctx context.Context, size, allocated int64) error {
	buffer, wait := a.buffers.NewShare(), a.wait()
	defer buffer.Close()
	if buffer.Reserve(ctx, allocated, budget.Wait{}) != nil {
		wait = budget.Wait{}
	}
	return a.result.Reserve(ctx, size, wait)
}

func (a *account) wait() budget.Wait {
	if a.hasSent {
		return updateWait
	}
	return requestWait
}
