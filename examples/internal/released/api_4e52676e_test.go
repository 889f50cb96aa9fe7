// Code generated from the exported names of release 4e52676e by apiuse. DO NOT EDIT.

//lint:file-ignore SA1019 programs of the release use what is deprecated since

package released

import (
	p2 "context"
	p30 "crypto/tls"
	p1 "github.com/asynkron/protoactor-go/actor"
	p11 "github.com/google/go-cmp/cmp"
	p6 "github.com/pando-go/pando/actor"
	p8 "github.com/pando-go/pando/actor/actortest"
	p32 "github.com/pando-go/pando/clusterd"
	p43 "github.com/pando-go/pando/clusterd/admin"
	p46 "github.com/pando-go/pando/clusterd/client"
	p48 "github.com/pando-go/pando/clusterd/clustertest"
	p21 "github.com/pando-go/pando/clusterd/engine"
	p14 "github.com/pando-go/pando/clusterd/engine/downing"
	p16 "github.com/pando-go/pando/clusterd/engine/gossip"
	p12 "github.com/pando-go/pando/clusterd/engine/member"
	p18 "github.com/pando-go/pando/clusterd/engine/message"
	p20 "github.com/pando-go/pando/clusterd/engine/phi"
	p15 "github.com/pando-go/pando/clusterd/engine/reach"
	p19 "github.com/pando-go/pando/clusterd/engine/rules"
	p25 "github.com/pando-go/pando/clusterd/lease"
	p51 "github.com/pando-go/pando/clusterd/lease/kubernetes"
	p35 "github.com/pando-go/pando/clusterd/pubsub"
	p36 "github.com/pando-go/pando/clusterd/replicated"
	p38 "github.com/pando-go/pando/clusterd/ring"
	p40 "github.com/pando-go/pando/clusterd/sharding"
	p52 "github.com/pando-go/pando/clusterd/sharding/boltstore"
	p42 "github.com/pando-go/pando/clusterd/sharding/durable"
	p53 "github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	p34 "github.com/pando-go/pando/clusterd/sharding/store"
	p54 "github.com/pando-go/pando/clusterd/sharding/store/storetest"
	p55 "github.com/pando-go/pando/clusterd/sim"
	p57 "github.com/pando-go/pando/clusterd/sim/rounds"
	p37 "github.com/pando-go/pando/clusterd/slots"
	p23 "github.com/pando-go/pando/clusterd/wholefile"
	p0 "github.com/pando-go/pando/mailbox"
	p29 "github.com/pando-go/pando/remote"
	p47 "github.com/pando-go/pando/remote/memnet"
	p26 "github.com/pando-go/pando/remote/rawsocket"
	p58 "github.com/pando-go/pando/remote/reliable"
	p59 "github.com/pando-go/pando/remote/reliable/queuetest"
	p28 "github.com/pando-go/pando/remote/textfile"
	p3 "github.com/pando-go/pando/remote/throttle"
	p60 "github.com/pando-go/pando/remote/zstd"
	p22 "github.com/pando-go/pando/seedjoin"
	p31 "github.com/pando-go/pando/seedjoin/discovery"
	p61 "github.com/pando-go/pando/seedjoin/discovery/httpjson"
	p49 "github.com/pando-go/pando/seedjoin/discovery/kubernetes"
	p44 "github.com/prometheus/client_golang/prometheus"
	p7 "go.opentelemetry.io/otel/trace"
	p39 "google.golang.org/protobuf/proto"
	p10 "io"
	p13 "iter"
	p4 "log/slog"
	p17 "math/rand/v2"
	p27 "net"
	p45 "net/http"
	p50 "net/url"
	p24 "os"
	p9 "testing"
	p5 "time"
)

func _(x p0.Answerer) {
	_ = x
	{
		var v func(msg any, from *p1.PID) = x.InvokeFrom
		_ = v
	}
}

type impl1Of4e52676e struct{}

func (impl1Of4e52676e) InvokeFrom(msg any, from *p1.PID) { panic(0) }
func _()                                                 { var _ p0.Answerer = impl1Of4e52676e{} }
func _() {
	{
		var v p0.Policy = p0.BackPressure
		_ = v
	}
}
func _() {
	{
		var v func(n int, p p0.Policy) p0.Producer = p0.Bounded
		_ = v
	}
}
func _(x *p0.Box) {
	_ = x
	_ = p0.Box{}
	var _ map[p0.Box]bool
	{
		var v func() bool = x.Acquire
		_ = v
	}
	{
		var v func() bool = x.BackPressures
		_ = v
	}
	{
		var v func(each func(msg any)) = x.Close
		_ = v
	}
	{
		var v func(void func(msg any) bool) = x.Discard
		_ = v
	}
	{
		var v func(inv p1.MessageInvoker, d p1.Dispatcher) = x.Init
		_ = v
	}
	{
		var v func(msgs []any) bool = x.PostAll
		_ = v
	}
	{
		var v func(msg any, from *p1.PID) = x.PostFrom
		_ = v
	}
	{
		var v func(msg any) (held bool) = x.PostHeld
		_ = v
	}
	{
		var v func(msg any) = x.PostSystemMessage
		_ = v
	}
	{
		var v func(msg any) = x.PostUserMessage
		_ = v
	}
	{
		var v func(ctx p2.Context, msg any) error = x.PostWait
		_ = v
	}
	{
		var v func(ctx p2.Context, msg any, from *p1.PID) error = x.PostWaitFrom
		_ = v
	}
	{
		var v func(inv p1.MessageInvoker, d p1.Dispatcher) = x.RegisterHandlers
		_ = v
	}
	{
		var v func() = x.Release
		_ = v
	}
	{
		var v func() = x.RunHeld
		_ = v
	}
	{
		var v func() = x.Start
		_ = v
	}
	{
		var v func() int = x.UserMessageCount
		_ = v
	}
}
func _(x p0.Carrier) {
	_ = x
	{
		var v func() any = x.Carried
		_ = v
	}
}

type impl5Of4e52676e struct{}

func (impl5Of4e52676e) Carried() any { panic(0) }
func _()                             { var _ p0.Carrier = impl5Of4e52676e{} }
func _(x p0.Control) {
	_ = x
	{
		var v func() = x.ControlMessage
		_ = v
	}
}

type impl6Of4e52676e struct{}

func (impl6Of4e52676e) ControlMessage() { panic(0) }
func _()                                { var _ p0.Control = impl6Of4e52676e{} }
func _() {
	{
		var v func(isControl func(msg any) bool) p0.Producer = p0.ControlAware
		_ = v
	}
}
func _() {
	{
		var v p0.Policy = p0.DropNewest
		_ = v
	}
}
func _() {
	{
		var v p0.Policy = p0.DropOldest
		_ = v
	}
}
func _() {
	{
		var v error = p0.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p0.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p0.ErrGoexit
		_ = v
	}
}
func _() {
	{
		var v error = p0.ErrSelfSend
		_ = v
	}
}
func _(x p0.Exempt) {
	_ = x
	{
		var v func() = x.ExemptFromLimit
		_ = v
	}
}

type impl14Of4e52676e struct{}

func (impl14Of4e52676e) ExemptFromLimit() { panic(0) }
func _()                                  { var _ p0.Exempt = impl14Of4e52676e{} }
func _() {
	{
		var v p0.Policy = p0.Fail
		_ = v
	}
}
func _(x *p0.Inline) {
	_ = x
	_ = p0.Inline{}
	{
		var v func(fn func()) = x.Schedule
		_ = v
	}
	{
		var v func() int = x.Throughput
		_ = v
	}
}
func _() {
	{
		var v func(workers int, throughput int) *p0.Pool = p0.NewPool
		_ = v
	}
}
func _(x *p0.Policy) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p0.Policy(v)
	}
	var _ map[p0.Policy]bool
	_ = p0.Policy.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p0.Pool) {
	_ = x
	_ = p0.Pool{}
	{
		var v func() = x.Close
		_ = v
	}
	{
		var v func(fn func()) = x.Schedule
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Shutdown
		_ = v
	}
	{
		var v func() int = x.Throughput
		_ = v
	}
}
func _(x *p0.Producer) {
	_ = x
	{
		var v func() p1.Mailbox = (func() p1.Mailbox)(*x)
		_ = p0.Producer(v)
	}
}
func _(x p0.Refuser) {
	_ = x
	{
		var v func(msg any, reason error) = x.Refuse
		_ = v
	}
}

type impl21Of4e52676e struct{}

func (impl21Of4e52676e) Refuse(msg any, reason error) { panic(0) }
func _()                                              { var _ p0.Refuser = impl21Of4e52676e{} }
func _() {
	{
		var v func(levelCount int, level func(msg any) int) p0.Producer = p0.StablePriority
		_ = v
	}
}
func _() {
	{
		var v func(less func(a any, b any) bool) p0.Producer = p0.StablePriorityFunc
		_ = v
	}
}
func _() {
	{
		var v func() p0.Producer = p0.Unbounded
		_ = v
	}
}
func _(x p0.Waiter) {
	_ = x
	{
		var v func(ctx p2.Context, msg any) error = x.PostWait
		_ = v
	}
}

type impl25Of4e52676e struct{}

func (impl25Of4e52676e) PostWait(ctx p2.Context, msg any) error { panic(0) }
func _()                                                        { var _ p0.Waiter = impl25Of4e52676e{} }
func _() {
	const _ = p3.Burst
}
func _() {
	{
		var v func(l *p4.Logger) *p4.Logger = p3.Logger
		_ = v
	}
}
func _() {
	{
		var v p5.Duration = p3.Window
		_ = v
	}
}
func _() {
	{
		var v p5.Duration = p3.WriteTimeout
		_ = v
	}
}
func _() {
	{
		var v func(asker *p1.PID) (answer any, wanted bool) = p6.Acknowledgement
		_ = v
	}
}
func _[A any, B any]() {
	{
		var v func(to p6.Ref[B], f func(A) B) p6.Ref[A] = p6.Adapt[A, B]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(group p6.Ref[M], who p6.Ref[M]) = p6.AddRoutee[M]
		_ = v
	}
}
func _(x p6.Addressable) {
	_ = x
	{
		var v func() *p1.PID = x.PID
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
}

type impl33Of4e52676e struct{}

func (impl33Of4e52676e) PID() *p1.PID       { panic(0) }
func (impl33Of4e52676e) System() *p6.System { panic(0) }
func _()                                    { var _ p6.Addressable = impl33Of4e52676e{} }
func _() {
	{
		var v func(ps *p1.ActorSystem, cfg p6.Config) (*p6.System, error) = p6.Adopt
		_ = v
	}
}
func _() {
	{
		var v func(s p6.Supervisor) p6.Supervisor = p6.AllForOne
		_ = v
	}
}
func _(x *p6.AnswerTypeError) {
	_ = x
	{
		var v string = x.Ref
		_ = v
	}
	{
		var v string = x.Got
		_ = v
	}
	{
		var v string = x.Want
		_ = v
	}
	_ = p6.AnswerTypeError{Ref: x.Ref, Got: x.Got, Want: x.Want}
	var _ map[p6.AnswerTypeError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x p6.AnyKind) {
	_ = x
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) (R, error) = p6.Ask[R]
		_ = v
	}
}
func _(x *p6.AskError) {
	_ = x
	{
		var v string = x.Ref
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	_ = p6.AskError{Ref: x.Ref, Err: x.Err}
	var _ map[p6.AskError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) *p6.Future[R] = p6.AskFuture[R]
		_ = v
	}
}
func _[R any, M any]() {
	{
		var v func(c *p6.Context[M], e p6.Envelope, d p5.Duration, then func(R, error) M) = p6.AskThen[R, M]
		_ = v
	}
}
func _(x p6.Awaiter) {
	_ = x
	{
		var v func(answer <-chan any) = x.Await
		_ = v
	}
}

type impl42Of4e52676e struct{}

func (impl42Of4e52676e) Await(answer <-chan any) { panic(0) }
func _()                                         { var _ p6.Awaiter = impl42Of4e52676e{} }
func _(x *p6.Backoff) {
	_ = x
	{
		var v p5.Duration = x.Min
		_ = v
	}
	{
		var v p5.Duration = x.Max
		_ = v
	}
	{
		var v float64 = x.Jitter
		_ = v
	}
	{
		var v p5.Duration = x.Reset
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	{
		var v p5.Duration = x.Within
		_ = v
	}
	{
		var v bool = x.Escalate
		_ = v
	}
	_ = p6.Backoff{Min: x.Min, Max: x.Max, Jitter: x.Jitter, Reset: x.Reset, Limit: x.Limit, Within: x.Within, Escalate: x.Escalate}
	var _ map[p6.Backoff]bool
	_ = p6.Backoff.Decide
	{
		var v func(f p6.Fault) p6.Decision = x.Decide
		_ = v
	}
}
func _[M any](x p6.Behavior[M]) {
	_ = x
	{
		var v func(c *p6.Context[M], m M) error = x.Receive
		_ = v
	}
}

type impl44Of4e52676e[M any] struct{}

func (impl44Of4e52676e[M]) Receive(c *p6.Context[M], m M) error { panic(0) }
func _[M any]()                                                 { var _ p6.Behavior[M] = impl44Of4e52676e[M]{} }
func _[M any]() {
	{
		var v func() p6.Strategy[M] = p6.Broadcast[M]
		_ = v
	}
}
func _() {
	{
		var v func(f p1.ReceiveFunc, opts ...p6.SpawnOption) *p1.Props = p6.CellFunc
		_ = v
	}
}
func _() {
	{
		var v func(producer p1.Producer, opts ...p6.SpawnOption) *p1.Props = p6.CellProps
		_ = v
	}
}
func _() {
	const _ = p6.CodeCanceled
	_ = p6.CodeCanceled + ""
}
func _(x *p6.Config) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	{
		var v *p4.Logger = x.Logger
		_ = v
	}
	{
		var v bool = x.Small
		_ = v
	}
	{
		var v p1.Dispatcher = x.Dispatcher
		_ = v
	}
	{
		var v p7.Tracer = x.Tracer
		_ = v
	}
	_ = p6.Config{Name: x.Name, Address: x.Address, UID: x.UID, Logger: x.Logger, Small: x.Small, Dispatcher: x.Dispatcher, Tracer: x.Tracer}
	var _ map[p6.Config]bool
}
func _[M any]() {
	{
		var v func(key func(m M) string) p6.Routing[M] = p6.ConsistentHash[M]
		_ = v
	}
}
func _[M any](x *p6.Context[M]) {
	_ = x
	_ = p6.Context[M]{}
	var _ map[p6.Context[M]]bool
	{
		var v func(d p5.Duration, m M) p6.Timer = x.After
		_ = v
	}
	{
		var v func(b p6.Behavior[M]) = x.Become
		_ = v
	}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func(d p5.Duration, m M) p6.Timer = x.Every
		_ = v
	}
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func(to p6.Ref[M]) = x.Forward
		_ = v
	}
	{
		var v func(d p5.Duration, m M) p6.Timer = x.Idle
		_ = v
	}
	{
		var v func() *p4.Logger = x.Log
		_ = v
	}
	{
		var v func() M = x.None
		_ = v
	}
	{
		var v func() p1.Context = x.Proto
		_ = v
	}
	{
		var v func() p6.Replier = x.Replier
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func() p6.Ref[M] = x.Self
		_ = v
	}
	{
		var v func() error = x.Stash
		_ = v
	}
	{
		var v func() = x.Stop
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func() p2.Context = x.Trace
		_ = v
	}
	{
		var v func() = x.Unstash
		_ = v
	}
	{
		var v func(who p6.Addressable) = x.Unwatch
		_ = v
	}
	{
		var v func(who p6.Addressable) = x.Watch
		_ = v
	}
}
func _() {
	{
		var v func(id string) (bare string, uid uint64, pinned bool) = p6.CutUID
		_ = v
	}
}
func _(x *p6.DeadLetter) {
	_ = x
	{
		var v *p1.PID = x.To
		_ = v
	}
	{
		var v *p1.PID = x.From
		_ = v
	}
	{
		var v any = x.Message
		_ = v
	}
	{
		var v error = x.Reason
		_ = v
	}
	_ = p6.DeadLetter{To: x.To, From: x.From, Message: x.Message, Reason: x.Reason}
	var _ map[p6.DeadLetter]bool
}
func _(x *p6.DeadLetterCounts) {
	_ = x
	{
		var v uint64 = x.NoActor
		_ = v
	}
	{
		var v uint64 = x.Stopped
		_ = v
	}
	{
		var v uint64 = x.MailboxFull
		_ = v
	}
	{
		var v uint64 = x.NodeRemoved
		_ = v
	}
	{
		var v uint64 = x.MessageType
		_ = v
	}
	{
		var v uint64 = x.NotPortable
		_ = v
	}
	{
		var v uint64 = x.NoAsker
		_ = v
	}
	{
		var v uint64 = x.NotExposed
		_ = v
	}
	{
		var v uint64 = x.Other
		_ = v
	}
	_ = p6.DeadLetterCounts{NoActor: x.NoActor, Stopped: x.Stopped, MailboxFull: x.MailboxFull, NodeRemoved: x.NodeRemoved, MessageType: x.MessageType, NotPortable: x.NotPortable, NoAsker: x.NoAsker, NotExposed: x.NotExposed, Other: x.Other}
	var _ map[p6.DeadLetterCounts]bool
}
func _(x p6.DeadLetterSuppression) {
	_ = x
	{
		var v func() = x.SuppressDeadLetter
		_ = v
	}
}

type impl55Of4e52676e struct{}

func (impl55Of4e52676e) SuppressDeadLetter() { panic(0) }
func _()                                     { var _ p6.DeadLetterSuppression = impl55Of4e52676e{} }
func _(x *p6.Decision) {
	_ = x
	_ = p6.Decision{}
	var _ map[p6.Decision]bool
	_ = p6.Decision.ForAll
	{
		var v func() p6.Decision = x.ForAll
		_ = v
	}
}
func _() {
	const _ = p6.EntityAddress
	_ = p6.EntityAddress + ""
}
func _[M any]() {
	{
		var v func(s *p6.System, kind string, id string) p6.Ref[M] = p6.EntityRef[M]
		_ = v
	}
}
func _(x *p6.Envelope) {
	_ = x
	_ = p6.Envelope{}
	var _ map[p6.Envelope]bool
	_ = p6.Envelope.Ack
	_ = p6.Envelope.Within
	{
		var v func() p6.Envelope = x.Ack
		_ = v
	}
	{
		var v func(d p5.Duration) p6.Envelope = x.Within
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrAnswerLost
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrBadName
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrBadRef
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrMailboxFull
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrMessageType
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNameTaken
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNoActor
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNoAsker
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNodeRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNotExposed
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrNotPortable
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrStashFull
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrTimeout
		_ = v
	}
}
func _() {
	{
		var v error = p6.ErrUnknownKind
		_ = v
	}
}
func _() {
	{
		var v func() p6.Decision = p6.Escalate
		_ = v
	}
}
func _(x *p6.Failure) {
	_ = x
	{
		var v string = x.Code
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p6.Failure{Code: x.Code, Text: x.Text}
	var _ map[p6.Failure]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p6.Fault) {
	_ = x
	{
		var v string = x.Ref
		_ = v
	}
	{
		var v any = x.Message
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	{
		var v string = x.Stack
		_ = v
	}
	{
		var v int = x.Failures
		_ = v
	}
	_ = p6.Fault{Ref: x.Ref, Message: x.Message, Err: x.Err, Stack: x.Stack, Failures: x.Failures}
	_ = p6.Fault.Streak
	_ = p6.Fault.Within
	{
		var v func(calm p5.Duration) (n int) = x.Streak
		_ = v
	}
	{
		var v func(d p5.Duration) int = x.Within
		_ = v
	}
}
func _(x *p6.FrozenBytes) {
	_ = x
	{
		var v []byte = ([]byte)(*x)
		_ = p6.FrozenBytes(v)
	}
}
func _[M any]() {
	{
		var v func(f func(*p6.Context[M], M) error) func() p6.Behavior[M] = p6.Func[M]
		_ = v
	}
}
func _[R any](x *p6.Future[R]) {
	_ = x
	_ = p6.Future[R]{}
	{
		var v func() (R, error) = x.Result
		_ = v
	}
}
func _[T any, M any]() {
	{
		var v func(c *p6.Context[M], work func(p2.Context) (T, error), then func(T, error) M) = p6.Go[T, M]
		_ = v
	}
}
func _(x *p6.Gone) {
	_ = x
	{
		var v *p1.PID = x.PID
		_ = v
	}
	{
		var v string = x.Ref
		_ = v
	}
	{
		var v error = x.Why
		_ = v
	}
	_ = p6.Gone{PID: x.PID, Ref: x.Ref, Why: x.Why}
	var _ map[p6.Gone]bool
}
func _[M any]() {
	{
		var v func(in p6.Spawner, name string, routees []p6.Ref[M], r p6.Routing[M], opts ...p6.SpawnOption) (p6.Ref[M], error) = p6.Group[M]
		_ = v
	}
}
func _(x *p6.Inlet) {
	_ = x
	_ = p6.Inlet{}
	var _ map[p6.Inlet]bool
	{
		var v func(from *p1.PID, header map[string]string, msg any) = x.Deliver
		_ = v
	}
	{
		var v func(msgs []any) bool = x.DeliverAll
		_ = v
	}
	{
		var v func(from *p1.PID, header map[string]string, msg any) p6.Turn = x.Lend
		_ = v
	}
}
func _() {
	{
		var v func(answer any) bool = p6.IsRefusal
		_ = v
	}
}
func _() {
	{
		var v func(address string) bool = p6.IsTunnelAddress
		_ = v
	}
}
func _() {
	{
		var v func() p6.SpawnOption = p6.KeepRoutees
		_ = v
	}
}
func _[M any](x *p6.Kind[M]) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v func(id string) p6.Behavior[M] = x.New
		_ = v
	}
	_ = p6.Kind[M]{Name: x.Name, New: x.New}
	_ = p6.Kind[M].KindName
	_ = p6.Kind[M].Ref
	{
		var v func() string = x.KindName
		_ = v
	}
	{
		var v func(s *p6.System, id string) p6.Ref[M] = x.Ref
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string, new func(id string) p6.Behavior[M]) p6.Kind[M] = p6.NewKind[M]
		_ = v
	}
}
func _() {
	{
		var v func(cfg p6.Config) (*p6.System, error) = p6.NewSystem
		_ = v
	}
}
func _() {
	{
		var v func(address string, uid uint64) *p1.PID = p6.NodePID
		_ = v
	}
}
func _[M any]() {
	{
		var v func(s *p6.System, text string) (p6.Ref[M], error) = p6.ParseRef[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(in p6.Spawner, name string, size int, new func() p6.Behavior[M], r p6.Routing[M], opts ...p6.SpawnOption) (p6.Ref[M], error) = p6.Pool[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(new func() p6.Behavior[M], opts ...p6.SpawnOption) *p1.Props = p6.Props[M]
		_ = v
	}
}
func _(x *p6.ProtocolBytes) {
	_ = x
	{
		var v []byte = ([]byte)(*x)
		_ = p6.ProtocolBytes(v)
	}
}
func _[M any]() {
	{
		var v func() p6.Strategy[M] = p6.Random[M]
		_ = v
	}
}
func _(x *p6.Reach) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p6.Reach(v)
	}
	var _ map[p6.Reach]bool
}
func _() {
	{
		var v p6.Reach = p6.ReachKnown
		_ = v
	}
}
func _() {
	{
		var v p6.Reach = p6.ReachNamed
		_ = v
	}
}
func _() {
	{
		var v p6.Reach = p6.ReachNone
		_ = v
	}
}
func _[M any](x *p6.Ref[M]) {
	_ = x
	_ = p6.Ref[M]{}
	_ = p6.Ref[M].IsZero
	_ = p6.Ref[M].PID
	_ = p6.Ref[M].Send
	_ = p6.Ref[M].String
	_ = p6.Ref[M].System
	_ = p6.Ref[M].Tell
	_ = p6.Ref[M].With
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() *p1.PID = x.PID
		_ = v
	}
	{
		var v func(ctx p2.Context, m M) error = x.Send
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func(m M) = x.Tell
		_ = v
	}
	{
		var v func(m M) p6.Envelope = x.With
		_ = v
	}
}
func _[M any]() {
	{
		var v func(s *p6.System, pid *p1.PID) p6.Ref[M] = p6.RefOf[M]
		_ = v
	}
}
func _(x p6.Relay) {
	_ = x
	{
		var v func(id string) *p1.PID = x.Addressee
		_ = v
	}
}

type impl104Of4e52676e struct{}

func (impl104Of4e52676e) Addressee(id string) *p1.PID { panic(0) }
func _()                                              { var _ p6.Relay = impl104Of4e52676e{} }
func _[M any]() {
	{
		var v func(group p6.Ref[M], who p6.Ref[M]) = p6.RemoveRoutee[M]
		_ = v
	}
}
func _(x *p6.Replier) {
	_ = x
	_ = p6.Replier{}
	var _ map[p6.Replier]bool
	_ = p6.Replier.Fail
	_ = p6.Replier.Reply
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
}
func _() {
	{
		var v func(after p5.Duration) p6.Decision = p6.Restart
		_ = v
	}
}
func _() {
	{
		var v func() p6.Decision = p6.Resume
		_ = v
	}
}
func _[M any]() {
	{
		var v func() p6.Strategy[M] = p6.RoundRobin[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, of p6.Ref[M]) ([]p6.Ref[M], error) = p6.Routees[M]
		_ = v
	}
}
func _[M any](x *p6.Routing[M]) {
	_ = x
	{
		var v func() p6.Strategy[M] = (func() p6.Strategy[M])(*x)
		_ = p6.Routing[M](v)
	}
}
func _[M any]() {
	{
		var v func(d p5.Duration) p6.Routing[M] = p6.ScatterGather[M]
		_ = v
	}
}
func _(x p6.Sender) {
	_ = x
	{
		var v func(ctx p2.Context, to *p1.PID, msg any) error = x.SendWait
		_ = v
	}
}

type impl113Of4e52676e struct{}

func (impl113Of4e52676e) SendWait(ctx p2.Context, to *p1.PID, msg any) error { panic(0) }
func _()                                                                     { var _ p6.Sender = impl113Of4e52676e{} }
func _[M any]() {
	{
		var v func() p6.Strategy[M] = p6.SmallestMailbox[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(in p6.Spawner, name string, new func() p6.Behavior[M], opts ...p6.SpawnOption) (p6.Ref[M], error) = p6.Spawn[M]
		_ = v
	}
}
func _(x *p6.SpawnError) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	_ = p6.SpawnError{Name: x.Name, Err: x.Err}
	var _ map[p6.SpawnError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x p6.SpawnOption) {
	_ = x
}
func _(x p6.Spawner) {
	_ = x
}
func _[M any](x p6.Starter[M]) {
	_ = x
	{
		var v func(c *p6.Context[M]) error = x.Started
		_ = v
	}
}

type impl119Of4e52676e[M any] struct{}

func (impl119Of4e52676e[M]) Started(c *p6.Context[M]) error { panic(0) }
func _[M any]()                                             { var _ p6.Starter[M] = impl119Of4e52676e[M]{} }
func _() {
	{
		var v func(ctx p2.Context, who p6.Addressable) error = p6.Stop
		_ = v
	}
}
func _() {
	{
		var v func() p6.Decision = p6.StopIt
		_ = v
	}
}
func _[M any](x p6.Stopper[M]) {
	_ = x
	{
		var v func(c *p6.Context[M], cause error) = x.Stopped
		_ = v
	}
}

type impl122Of4e52676e[M any] struct{}

func (impl122Of4e52676e[M]) Stopped(c *p6.Context[M], cause error) { panic(0) }
func _[M any]()                                                    { var _ p6.Stopper[M] = impl122Of4e52676e[M]{} }
func _[M any](x p6.Strategy[M]) {
	_ = x
}
func _(x p6.Supervisor) {
	_ = x
	{
		var v func(f p6.Fault) p6.Decision = x.Decide
		_ = v
	}
}

type impl124Of4e52676e struct{}

func (impl124Of4e52676e) Decide(f p6.Fault) p6.Decision { panic(0) }
func _()                                                { var _ p6.Supervisor = impl124Of4e52676e{} }
func _(x *p6.SupervisorFunc) {
	_ = x
	{
		var v func(p6.Fault) p6.Decision = (func(p6.Fault) p6.Decision)(*x)
		_ = p6.SupervisorFunc(v)
	}
	_ = p6.SupervisorFunc.Decide
	{
		var v func(fault p6.Fault) p6.Decision = x.Decide
		_ = v
	}
}
func _(x *p6.System) {
	_ = x
	_ = p6.System{}
	{
		var v func() string = x.Address
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Close
		_ = v
	}
	{
		var v func(to *p1.PID, from *p1.PID, msg any, reason error) = x.DeadLetter
		_ = v
	}
	{
		var v func() p6.DeadLetterCounts = x.DeadLetters
		_ = v
	}
	{
		var v func(id string, from *p1.PID, msg any) = x.Deliver
		_ = v
	}
	{
		var v func(id []byte, from *p1.PID, header map[string]string, msg any) = x.DeliverAnswer
		_ = v
	}
	{
		var v func(id string, from *p1.PID, header map[string]string, msg any) = x.DeliverWith
		_ = v
	}
	{
		var v func(name string) bool = x.Exposed
		_ = v
	}
	{
		var v func(asker *p1.PID, err error) = x.Fail
		_ = v
	}
	{
		var v func(prefix string, p p1.Process) = x.HandlePrefix
		_ = v
	}
	{
		var v func(id string) *p6.Inlet = x.Inlet
		_ = v
	}
	{
		var v func() *p4.Logger = x.Log
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func(address string, uid uint64) = x.NodeHandedOff
		_ = v
	}
	{
		var v func(address string, uid uint64) = x.NodeRemoved
		_ = v
	}
	{
		var v func(pid *p1.PID) (address string, id string) = x.Portable
		_ = v
	}
	{
		var v func() *p1.ActorSystem = x.Proto
		_ = v
	}
	{
		var v func(id string) p6.Reach = x.Reach
		_ = v
	}
	{
		var v func(kinds ...p6.AnyKind) error = x.Register
		_ = v
	}
	{
		var v func(uid uint64) = x.Reincarnate
		_ = v
	}
	{
		var v func(asker *p1.PID, to *p1.PID) = x.SetAskTarget
		_ = v
	}
	{
		var v func(name string, exposed bool) = x.SetExposed
		_ = v
	}
	{
		var v func(kind string, id string, name string) (*p1.PID, error) = x.SpawnKind
		_ = v
	}
	{
		var v func(f func(event any)) (cancel func()) = x.Subscribe
		_ = v
	}
	{
		var v func(to *p1.PID, msg any) bool = x.SuppressesDeadLetter
		_ = v
	}
	{
		var v func(ctx p2.Context, name string, kind p7.SpanKind, actor string, msg any) (p2.Context, p7.Span) = x.Trace
		_ = v
	}
	{
		var v func(parent p2.Context, header map[string]string) (p2.Context, bool) = x.TraceOf
		_ = v
	}
	{
		var v func() uint64 = x.UID
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, to p6.Ref[M], m M) = p6.TellIn[M]
		_ = v
	}
}
func _(x *p6.Timer) {
	_ = x
	_ = p6.Timer{}
	var _ map[p6.Timer]bool
	_ = p6.Timer.Stop
	{
		var v func() = x.Stop
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, header map[string]string) map[string]string = p6.TraceHeader
		_ = v
	}
}
func _(x *p6.Turn) {
	_ = x
	_ = p6.Turn{}
	var _ map[p6.Turn]bool
	_ = p6.Turn.IsZero
	_ = p6.Turn.Run
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() = x.Run
		_ = v
	}
}
func _[M any](x p6.Watcher[M]) {
	_ = x
	{
		var v func(c *p6.Context[M], who p6.Gone) error = x.Terminated
		_ = v
	}
}

type impl131Of4e52676e[M any] struct{}

func (impl131Of4e52676e[M]) Terminated(c *p6.Context[M], who p6.Gone) error { panic(0) }
func _[M any]()                                                             { var _ p6.Watcher[M] = impl131Of4e52676e[M]{} }
func _() {
	{
		var v func(parent func() p2.Context) p6.SpawnOption = p6.WithContext
		_ = v
	}
}
func _() {
	{
		var v func(d ...p1.ContextDecorator) p6.SpawnOption = p6.WithContextDecorator
		_ = v
	}
}
func _() {
	{
		var v func(d p1.Dispatcher) p6.SpawnOption = p6.WithDispatcher
		_ = v
	}
}
func _() {
	{
		var v func(p p0.Producer) p6.SpawnOption = p6.WithMailbox
		_ = v
	}
}
func _() {
	{
		var v func(f ...func(p1.Context)) p6.SpawnOption = p6.WithOnInit
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.ReceiverMiddleware) p6.SpawnOption = p6.WithReceiverMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.SenderMiddleware) p6.SpawnOption = p6.WithSenderMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.SpawnMiddleware) p6.SpawnOption = p6.WithSpawnMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(s p1.SupervisorStrategy) p6.SpawnOption = p6.WithStrategy
		_ = v
	}
}
func _() {
	{
		var v func(s p6.Supervisor) p6.SpawnOption = p6.WithSupervisor
		_ = v
	}
}
func _(x p6.WrappedMessage) {
	_ = x
	{
		var v func() (to *p1.PID, from *p1.PID, msg any) = x.UnwrapMessage
		_ = v
	}
}

type impl142Of4e52676e struct{}

func (impl142Of4e52676e) UnwrapMessage() (to *p1.PID, from *p1.PID, msg any) { panic(0) }
func _()                                                                     { var _ p6.WrappedMessage = impl142Of4e52676e{} }
func _[R any]() {
	{
		var v func(k *p8.Kit, e p6.Envelope) R = p8.Ask[R]
		_ = v
	}
}
func _(x *p8.Kit) {
	_ = x
	{
		var v p9.TB = x.TB
		_ = v
	}
	_ = p8.Kit{TB: x.TB}
	_ = p8.Kit.ArtifactDir
	_ = p8.Kit.Attr
	_ = p8.Kit.Chdir
	_ = p8.Kit.Cleanup
	_ = p8.Kit.Context
	_ = p8.Kit.Error
	_ = p8.Kit.Errorf
	_ = p8.Kit.Fail
	_ = p8.Kit.FailNow
	_ = p8.Kit.Failed
	_ = p8.Kit.Fatal
	_ = p8.Kit.Fatalf
	_ = p8.Kit.Helper
	_ = p8.Kit.Log
	_ = p8.Kit.Logf
	_ = p8.Kit.Name
	_ = p8.Kit.Output
	_ = p8.Kit.Setenv
	_ = p8.Kit.Skip
	_ = p8.Kit.SkipNow
	_ = p8.Kit.Skipf
	_ = p8.Kit.Skipped
	_ = p8.Kit.TempDir
	{
		var v func(d p5.Duration) = x.Advance
		_ = v
	}
	{
		var v func() string = x.ArtifactDir
		_ = v
	}
	{
		var v func(key string, value string) = x.Attr
		_ = v
	}
	{
		var v func(dir string) = x.Chdir
		_ = v
	}
	{
		var v func(func()) = x.Cleanup
		_ = v
	}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() []*p6.DeadLetter = x.DeadLetters
		_ = v
	}
	{
		var v func(args ...any) = x.Error
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Errorf
		_ = v
	}
	{
		var v func() = x.Fail
		_ = v
	}
	{
		var v func() = x.FailNow
		_ = v
	}
	{
		var v func() bool = x.Failed
		_ = v
	}
	{
		var v func(args ...any) = x.Fatal
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Fatalf
		_ = v
	}
	{
		var v func() []*p6.Fault = x.Faults
		_ = v
	}
	{
		var v func() = x.Helper
		_ = v
	}
	{
		var v func(kinds ...p6.AnyKind) = x.Host
		_ = v
	}
	{
		var v func(args ...any) = x.Log
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Logf
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func() p10.Writer = x.Output
		_ = v
	}
	{
		var v func(key string, value string) = x.Setenv
		_ = v
	}
	{
		var v func() = x.Settle
		_ = v
	}
	{
		var v func(args ...any) = x.Skip
		_ = v
	}
	{
		var v func() = x.SkipNow
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Skipf
		_ = v
	}
	{
		var v func() bool = x.Skipped
		_ = v
	}
	{
		var v func(who p6.Addressable) = x.Stop
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func() string = x.TempDir
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k *p8.Kit, opts ...p11.Option) *p8.Probe[M] = p8.NewProbe[M]
		_ = v
	}
}
func _() {
	{
		var v p5.Duration = p8.Patience
		_ = v
	}
}
func _[M any](x *p8.Probe[M]) {
	_ = x
	_ = p8.Probe[M]{}
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func() M = x.Next
		_ = v
	}
	{
		var v func() p6.Ref[M] = x.Ref
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func(m M) = x.Want
		_ = v
	}
	{
		var v func(ms ...M) = x.WantAll
		_ = v
	}
	{
		var v func(d p5.Duration) = x.WantNone
		_ = v
	}
	{
		var v func(who p6.Addressable) p6.Gone = x.WantTerminated
		_ = v
	}
	{
		var v func(who p6.Addressable) = x.Watch
		_ = v
	}
}
func _() {
	{
		var v func(t *p9.T, f func(k *p8.Kit)) = p8.Run
		_ = v
	}
}
func _() {
	{
		var v func(t *p9.T, f func(k *p8.Kit)) = p8.RunInline
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k *p8.Kit, new func() p6.Behavior[M], opts ...p6.SpawnOption) p6.Ref[M] = p8.Spawn[M]
		_ = v
	}
}
func _() {
	{
		var v func(a *p12.View, b *p12.View) p13.Seq2[*p12.Entry, *p12.Entry] = p12.Beside
		_ = v
	}
}
func _(x *p12.Cause) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p12.Cause(v)
	}
	var _ map[p12.Cause]bool
	_ = p12.Cause.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p12.Cause = p12.CauseDown
		_ = v
	}
}
func _() {
	{
		var v p12.Cause = p12.CauseLeft
		_ = v
	}
}
func _() {
	{
		var v p12.Cause = p12.CauseOverdue
		_ = v
	}
}
func _() {
	{
		var v p12.Cause = p12.CauseReplaced
		_ = v
	}
}
func _() {
	{
		var v p12.Cause = p12.CauseUnreachable
		_ = v
	}
}
func _(x *p12.ClusterID) {
	_ = x
	{
		var v [16]byte = ([16]byte)(*x)
		_ = p12.ClusterID(v)
	}
	var _ map[p12.ClusterID]bool
	_ = p12.ClusterID.Compare
	_ = p12.ClusterID.String
	{
		var v func(o p12.ClusterID) int = x.Compare
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(a string, b string) int = p12.CompareAddress
		_ = v
	}
}
func _() {
	{
		var v func(list []p12.Node, n p12.Node) bool = p12.Contains
		_ = v
	}
}
func _() {
	{
		var v func(base *p12.View, next *p12.View) *p12.Patch = p12.Diff
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Down
		_ = v
	}
}
func _[T any]() {
	{
		var v func(list []T) p13.Seq[*T] = p12.Each[T]
		_ = v
	}
}
func _(x *p12.Entry) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p12.Status = x.Status
		_ = v
	}
	{
		var v uint64 = x.UpNumber
		_ = v
	}
	{
		var v p12.Cause = x.Cause
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p12.Entry{Node: x.Node, Status: x.Status, UpNumber: x.UpNumber, Cause: x.Cause, Info: x.Info}
	_ = p12.Entry.AppendBinary
	_ = p12.Entry.Compare
	_ = p12.Entry.IsZero
	_ = p12.Entry.String
	_ = p12.Entry.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
	{
		var v func() bool = x.Votes
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Exiting
		_ = v
	}
}
func _(x *p12.Identity) {
	_ = x
	{
		var v p12.ClusterID = x.Cluster
		_ = v
	}
	{
		var v uint64 = x.Branch
		_ = v
	}
	_ = p12.Identity{Cluster: x.Cluster, Branch: x.Branch}
	var _ map[p12.Identity]bool
	_ = p12.Identity.Compare
	_ = p12.Identity.IsZero
	{
		var v func(o p12.Identity) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
}
func _(x *p12.Info) {
	_ = x
	{
		var v []string = x.Roles
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	{
		var v string = x.Version
		_ = v
	}
	{
		var v []string = x.Kinds
		_ = v
	}
	{
		var v []p12.Pair = x.Meta
		_ = v
	}
	{
		var v bool = x.NonVoting
		_ = v
	}
	{
		var v p5.Duration = x.Leaving
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v bool = x.Voteless
		_ = v
	}
	_ = p12.Info{Roles: x.Roles, Zone: x.Zone, Version: x.Version, Kinds: x.Kinds, Meta: x.Meta, NonVoting: x.NonVoting, Leaving: x.Leaving, Protocol: x.Protocol, Finalized: x.Finalized, Voteless: x.Voteless}
	_ = p12.Info.Canonical
	{
		var v func() p12.Info = x.Canonical
		_ = v
	}
	{
		var v func(role string) bool = x.Has
		_ = v
	}
	{
		var v func() []p12.Pair = x.Pairs
		_ = v
	}
	{
		var v func(pairs []p12.Pair) = x.SetPairs
		_ = v
	}
	{
		var v func(protocol uint32) bool = x.SetProtocol
		_ = v
	}
	{
		var v func() int = x.Size
		_ = v
	}
	{
		var v func() uint32 = x.Speaks
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Joining
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Leaving
		_ = v
	}
}
func _() {
	const _ = p12.MaxAddress
}
func _() {
	const _ = p12.MaxInfo
}
func _() {
	const _ = p12.MaxMeta
}
func _() {
	{
		var v func(a *p12.Record, b *p12.Record) *p12.Record = p12.Merge
		_ = v
	}
}
func _() {
	{
		var v func(now p5.Time, highest uint64, random uint64) uint64 = p12.NextUID
		_ = v
	}
}
func _(x *p12.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p12.Node{Address: x.Address, UID: x.UID}
	var _ map[p12.Node]bool
	_ = p12.Node.AppendBinary
	_ = p12.Node.Compare
	_ = p12.Node.IsZero
	_ = p12.Node.String
	_ = p12.Node.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x p12.NodeList) {
	_ = x
	{
		var v func() p13.Seq[p12.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p12.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}

type impl176Of4e52676e struct{}

func (impl176Of4e52676e) All() p13.Seq[p12.Node]               { panic(0) }
func (impl176Of4e52676e) Find(address string) (p12.Node, bool) { panic(0) }
func (impl176Of4e52676e) Len() int                             { panic(0) }
func _()                                                       { var _ p12.NodeList = impl176Of4e52676e{} }
func _(x *p12.Nodes) {
	_ = x
	{
		var v []p12.Node = ([]p12.Node)(*x)
		_ = p12.Nodes(v)
	}
	_ = p12.Nodes.All
	_ = p12.Nodes.Find
	_ = p12.Nodes.Len
	{
		var v func() p13.Seq[p12.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p12.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}
func _(x *p12.Own) {
	_ = x
	{
		var v uint64 = x.Version
		_ = v
	}
	{
		var v bool = x.Present
		_ = v
	}
	{
		var v bool = x.Leaving
		_ = v
	}
	{
		var v bool = x.Drained
		_ = v
	}
	{
		var v bool = x.Halt
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p12.Own{Version: x.Version, Present: x.Present, Leaving: x.Leaving, Drained: x.Drained, Halt: x.Halt, Info: x.Info}
}
func _(x *p12.Pair) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v string = x.Value
		_ = v
	}
	_ = p12.Pair{Key: x.Key, Value: x.Value}
	var _ map[p12.Pair]bool
}
func _[A any, B any]() {
	{
		var v func(as []A, bs p13.Seq[*B], order func(*A, *B) int) p13.Seq2[*A, *B] = p12.Pairs[A, B]
		_ = v
	}
}
func _(x *p12.Patch) {
	_ = x
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p12.Term = x.BaseTerm
		_ = v
	}
	{
		var v p12.View = x.Head
		_ = v
	}
	{
		var v []string = x.Gone
		_ = v
	}
	{
		var v []p12.Entry = x.Members
		_ = v
	}
	{
		var v []string = x.Forgotten
		_ = v
	}
	{
		var v []p12.Tombstone = x.Removed
		_ = v
	}
	_ = p12.Patch{Base: x.Base, BaseTerm: x.BaseTerm, Head: x.Head, Gone: x.Gone, Members: x.Members, Forgotten: x.Forgotten, Removed: x.Removed}
	{
		var v func(base *p12.View) (*p12.View, error) = x.Apply
		_ = v
	}
	{
		var v func(v *p12.View) bool = x.Names
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	const _ = p12.Protocol
}
func _(x *p12.Record) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.Accepted
		_ = v
	}
	{
		var v p12.Own = x.Own
		_ = v
	}
	{
		var v bool = x.Weakly
		_ = v
	}
	{
		var v p12.Cause = x.Wanted
		_ = v
	}
	{
		var v uint64 = x.Removed
		_ = v
	}
	_ = p12.Record{Node: x.Node, Accepted: x.Accepted, Own: x.Own, Weakly: x.Weakly, Wanted: x.Wanted, Removed: x.Removed}
	_ = p12.Record.Compare
	_ = p12.Record.IsZero
	_ = p12.Record.String
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() uint64 = x.Hash
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() bool = x.Live
		_ = v
	}
	{
		var v func() = x.Normalize
		_ = v
	}
	{
		var v func() int = x.Size
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Removed
		_ = v
	}
}
func _() {
	{
		var v func(key string) bool = p12.Reserved
		_ = v
	}
}
func _(x p12.Roll) {
	_ = x
	{
		var v func() p13.Seq[p12.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p12.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}

type impl186Of4e52676e struct{}

func (impl186Of4e52676e) All() p13.Seq[p12.Node]               { panic(0) }
func (impl186Of4e52676e) Find(address string) (p12.Node, bool) { panic(0) }
func (impl186Of4e52676e) Len() int                             { panic(0) }
func _()                                                       { var _ p12.Roll = impl186Of4e52676e{} }
func _() {
	{
		var v func(d p5.Duration) p5.Duration = p12.RoundLeaving
		_ = v
	}
}
func _(x *p12.Standing) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Lease
		_ = v
	}
	{
		var v bool = x.Leaving
		_ = v
	}
	{
		var v bool = x.Steward
		_ = v
	}
	{
		var v p12.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p12.NodeList = x.Members
		_ = v
	}
	{
		var v p12.NodeList = x.Voters
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []p12.Node = x.Replaced
		_ = v
	}
	_ = p12.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p12.Status) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p12.Status(v)
	}
	var _ map[p12.Status]bool
	_ = p12.Status.Hosts
	_ = p12.Status.String
	_ = p12.Status.Votes
	{
		var v func() bool = x.Hosts
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() bool = x.Votes
		_ = v
	}
}
func _() {
	{
		var v func(sort byte, f interface{ AppendBinary([]byte) []byte }) (hash uint64, size int) = p12.Sum
		_ = v
	}
}
func _(x *p12.Term) {
	_ = x
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v p12.Node = x.Leader
		_ = v
	}
	_ = p12.Term{Counter: x.Counter, Leader: x.Leader}
	var _ map[p12.Term]bool
	_ = p12.Term.Compare
	{
		var v func(o p12.Term) int = x.Compare
		_ = v
	}
}
func _(x *p12.Tombstone) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p12.Cause = x.Cause
		_ = v
	}
	_ = p12.Tombstone{Node: x.Node, View: x.View, Cause: x.Cause}
	var _ map[p12.Tombstone]bool
	_ = p12.Tombstone.AppendBinary
	_ = p12.Tombstone.Compare
	_ = p12.Tombstone.IsZero
	_ = p12.Tombstone.String
	_ = p12.Tombstone.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.Up
		_ = v
	}
}
func _(x *p12.View) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v []p12.Entry = x.Members
		_ = v
	}
	{
		var v []p12.Tombstone = x.Removed
		_ = v
	}
	{
		var v uint64 = x.NextUp
		_ = v
	}
	{
		var v uint64 = x.Floor
		_ = v
	}
	{
		var v bool = x.Open
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	_ = p12.View{Number: x.Number, Term: x.Term, Members: x.Members, Removed: x.Removed, NextUp: x.NextUp, Floor: x.Floor, Open: x.Open, Shutdown: x.Shutdown}
	{
		var v func(n p12.Node) []p12.Entry = x.After
		_ = v
	}
	{
		var v func(address string) *p12.Entry = x.At
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Buries
		_ = v
	}
	{
		var v func(e *p12.Entry, n p12.Node) bool = x.BuriesBeside
		_ = v
	}
	{
		var v func() uint32 = x.Finalized
		_ = v
	}
	{
		var v func(n p12.Node) *p12.Entry = x.Find
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Hosts
		_ = v
	}
	{
		var v func() uint32 = x.Protocol
		_ = v
	}
	{
		var v func(address string) *p12.Tombstone = x.Tombstone
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
	{
		var v func() int = x.Voters
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Votes
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.WasRemoved
		_ = v
	}
	{
		var v func(e *p12.Entry, n p12.Node) bool = x.WasRemovedGiven
		_ = v
	}
}
func _() {
	{
		var v p12.Status = p12.WeaklyUp
		_ = v
	}
}
func _() {
	{
		var v func(v *p12.View, links []p14.Link, s p14.Strategy) []p12.Node = p14.Cover
		_ = v
	}
}
func _(x *p14.DownAll) {
	_ = x
	_ = p14.DownAll{}
	var _ map[p14.DownAll]bool
	_ = p14.DownAll.Quorum
	_ = p14.DownAll.String
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p14.ErrUnknownStrategy
		_ = v
	}
}
func _(x *p14.KeepMajority) {
	_ = x
	_ = p14.KeepMajority{}
	var _ map[p14.KeepMajority]bool
	_ = p14.KeepMajority.Least
	_ = p14.KeepMajority.Quorum
	_ = p14.KeepMajority.String
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p14.KeepOldest) {
	_ = x
	_ = p14.KeepOldest{}
	var _ map[p14.KeepOldest]bool
	_ = p14.KeepOldest.Quorum
	_ = p14.KeepOldest.String
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p14.KeepReferee) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p14.KeepReferee{Address: x.Address}
	var _ map[p14.KeepReferee]bool
	_ = p14.KeepReferee.Quorum
	_ = p14.KeepReferee.String
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p14.LeaseMajority) {
	_ = x
	{
		var v p5.Duration = x.TTL
		_ = v
	}
	_ = p14.LeaseMajority{TTL: x.TTL}
	var _ map[p14.LeaseMajority]bool
	_ = p14.LeaseMajority.Lease
	_ = p14.LeaseMajority.Quorum
	_ = p14.LeaseMajority.String
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p14.Leased) {
	_ = x
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl203Of4e52676e struct{}

func (impl203Of4e52676e) Lease() p5.Duration                                { panic(0) }
func (impl203Of4e52676e) Quorum(v *p12.View, have func(p12.Node) bool) bool { panic(0) }
func (impl203Of4e52676e) String() string                                    { panic(0) }
func _()                                                                    { var _ p14.Leased = impl203Of4e52676e{} }
func _(x p14.Limiter) {
	_ = x
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl204Of4e52676e struct{}

func (impl204Of4e52676e) Limit() int                                        { panic(0) }
func (impl204Of4e52676e) Quorum(v *p12.View, have func(p12.Node) bool) bool { panic(0) }
func (impl204Of4e52676e) String() string                                    { panic(0) }
func _()                                                                    { var _ p14.Limiter = impl204Of4e52676e{} }
func _(x *p14.Link) {
	_ = x
	{
		var v p12.Node = x.A
		_ = v
	}
	{
		var v p12.Node = x.B
		_ = v
	}
	_ = p14.Link{A: x.A, B: x.B}
	var _ map[p14.Link]bool
}
func _() {
	{
		var v func(s p14.Strategy, v *p12.View, have func(p12.Node) bool) bool = p14.MayAct
		_ = v
	}
}
func _() {
	{
		var v func(text string) (p14.Strategy, error) = p14.Parse
		_ = v
	}
}
func _(x p14.Sized) {
	_ = x
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl208Of4e52676e struct{}

func (impl208Of4e52676e) Least(voters int) int                              { panic(0) }
func (impl208Of4e52676e) Quorum(v *p12.View, have func(p12.Node) bool) bool { panic(0) }
func (impl208Of4e52676e) String() string                                    { panic(0) }
func _()                                                                    { var _ p14.Sized = impl208Of4e52676e{} }
func _() {
	{
		var v func(base p5.Duration, n int) p5.Duration = p14.StableAfter
		_ = v
	}
}
func _(x *p14.StaticQuorum) {
	_ = x
	{
		var v int = x.Size
		_ = v
	}
	_ = p14.StaticQuorum{Size: x.Size}
	var _ map[p14.StaticQuorum]bool
	_ = p14.StaticQuorum.Limit
	_ = p14.StaticQuorum.Quorum
	_ = p14.StaticQuorum.String
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p14.Strategy) {
	_ = x
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl211Of4e52676e struct{}

func (impl211Of4e52676e) Quorum(v *p12.View, have func(p12.Node) bool) bool { panic(0) }
func (impl211Of4e52676e) String() string                                    { panic(0) }
func _()                                                                    { var _ p14.Strategy = impl211Of4e52676e{} }
func _(x *p14.Timers) {
	_ = x
	_ = p14.Timers{}
	{
		var v func(now p5.Time) = x.Accused
		_ = v
	}
	{
		var v func(now p5.Time, stable p5.Duration, quiet p5.Duration) []p12.Node = x.Due
		_ = v
	}
	{
		var v func(now p5.Time) = x.RecordSuspicion
		_ = v
	}
	{
		var v func(now p5.Time, unreachable []p12.Node) = x.Update
		_ = v
	}
}
func _() {
	const _ = p15.All
}
func _() {
	{
		var v func(rows []*p15.Row, counts func(observer p12.Node) bool) map[p12.Node]int = p15.Count
		_ = v
	}
}
func _() {
	const _ = p15.MaxAccused
}
func _() {
	const _ = p15.MaxSuspected
}
func _() {
	{
		var v func(a *p15.Row, b *p15.Row) *p15.Row = p15.Merge
		_ = v
	}
}
func _(x *p15.Nearest) {
	_ = x
	_ = p15.Nearest{}
	var _ map[p15.Nearest]bool
	{
		var v func(list []p12.Node) []p12.Node = x.AppendTo
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Has
		_ = v
	}
	{
		var v func(n p12.Node) = x.Offer
		_ = v
	}
}
func _() {
	{
		var v func(heard int) int = p15.Needed
		_ = v
	}
}
func _() {
	{
		var v func(self p12.Node) p15.Nearest = p15.NewNearest
		_ = v
	}
}
func _(x *p15.Observers) {
	_ = x
	{
		var v func(p12.Node) bool = x.Counts
		_ = v
	}
	{
		var v func(p12.Node) bool = x.Hears
		_ = v
	}
	{
		var v func() int = x.Needed
		_ = v
	}
	_ = p15.Observers{Counts: x.Counts, Hears: x.Hears, Needed: x.Needed}
	_ = p15.Observers.Unreachable
	{
		var v func(rows []*p15.Row, subject func(p12.Node) bool) []p12.Node = x.Unreachable
		_ = v
	}
}
func _() {
	{
		var v func(self p12.Node, others []p12.Node, skip func(p12.Node) bool) []p12.Node = p15.Ring
		_ = v
	}
}
func _(x *p15.Row) {
	_ = x
	{
		var v p12.Node = x.Observer
		_ = v
	}
	{
		var v uint64 = x.Version
		_ = v
	}
	{
		var v []p12.Node = x.Accused
		_ = v
	}
	{
		var v []p12.Node = x.Around
		_ = v
	}
	_ = p15.Row{Observer: x.Observer, Version: x.Version, Accused: x.Accused, Around: x.Around}
	{
		var v func(n p12.Node) bool = x.Accuses
		_ = v
	}
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func() bool = x.Empty
		_ = v
	}
	{
		var v func() uint64 = x.Hash
		_ = v
	}
	{
		var v func() int = x.Size
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Suspects
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v func(self p12.Node, nodes []p12.Node) = p15.Sort
		_ = v
	}
}
func _() {
	const _ = p15.Successors
}
func _() {
	{
		var v p16.Report = p16.Begun
		_ = v
	}
}
func _() {
	const _ = p16.Buckets
}
func _() {
	{
		var v p16.Kind = p16.ByDelegate
		_ = v
	}
}
func _() {
	{
		var v p16.Kind = p16.ByMemory
		_ = v
	}
}
func _() {
	{
		var v p16.Kind = p16.ByRandom
		_ = v
	}
}
func _() {
	{
		var v p16.Kind = p16.BySeenSet
		_ = v
	}
}
func _(x *p16.Config) {
	_ = x
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v p16.Kind = x.Strategy
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v p5.Duration = x.Extra
		_ = v
	}
	{
		var v p5.Duration = x.Hop
		_ = v
	}
	{
		var v int = x.MaxBytes
		_ = v
	}
	{
		var v bool = x.Paced
		_ = v
	}
	{
		var v bool = x.Endless
		_ = v
	}
	{
		var v func(p12.Node) bool = x.Doubt
		_ = v
	}
	_ = p16.Config{Self: x.Self, Strategy: x.Strategy, Fanout: x.Fanout, Extra: x.Extra, Hop: x.Hop, MaxBytes: x.MaxBytes, Paced: x.Paced, Endless: x.Endless, Doubt: x.Doubt}
}
func _() {
	const _ = p16.DefaultConfirm
}
func _() {
	const _ = p16.DefaultFanout
}
func _(x *p16.Delegate) {
	_ = x
	_ = p16.Delegate{}
	{
		var v func(all func() []p12.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, _ *p17.Rand) []p16.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(_ p5.Time, _ uint64, news p16.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(now p5.Time, from p12.Node, note *p16.Note, news p16.Facts) []p16.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p5.Time, peer p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.Next
		_ = v
	}
}
func _(x *p16.Facts) {
	_ = x
	{
		var v []*p12.Record = x.Records
		_ = v
	}
	{
		var v []*p15.Row = x.Rows
		_ = v
	}
	_ = p16.Facts{Records: x.Records, Rows: x.Rows}
}
func _() {
	{
		var v p16.Report = p16.Final
		_ = v
	}
}
func _(x *p16.Inquiry) {
	_ = x
	{
		var v []uint32 = x.Buckets
		_ = v
	}
	{
		var v []uint64 = x.Have
		_ = v
	}
	_ = p16.Inquiry{Buckets: x.Buckets, Have: x.Have}
}
func _(x *p16.Kind) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p16.Kind(v)
	}
	var _ map[p16.Kind]bool
	_ = p16.Kind.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p16.Letter) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	{
		var v p16.Note = x.Note
		_ = v
	}
	{
		var v p16.Facts = x.News
		_ = v
	}
	{
		var v bool = x.Latest
		_ = v
	}
	_ = p16.Letter{To: x.To, Note: x.Note, News: x.News, Latest: x.Latest}
}
func _() {
	const _ = p16.MaxFacts
}
func _(x *p16.Memory) {
	_ = x
	_ = p16.Memory{}
	{
		var v func(all func() []p12.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p16.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p12.Node, note *p16.Note, _ p16.Facts) []p16.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.Next
		_ = v
	}
}
func _() {
	{
		var v func(cfg p16.Config) p16.Strategy = p16.New
		_ = v
	}
}
func _[K comparable, P any]() {
	{
		var v func(cfg p16.TreeConfig) *p16.Tree[K, P] = p16.NewTree[K, P]
		_ = v
	}
}
func _(x *p16.Note) {
	_ = x
	{
		var v uint64 = x.Digest
		_ = v
	}
	{
		var v bool = x.Answer
		_ = v
	}
	{
		var v uint64 = x.Peers
		_ = v
	}
	{
		var v []uint64 = x.Seen
		_ = v
	}
	{
		var v p16.Rumour = x.Rumour
		_ = v
	}
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p12.Node = x.Share
		_ = v
	}
	{
		var v p16.Report = x.Report
		_ = v
	}
	{
		var v []p12.Node = x.Missing
		_ = v
	}
	_ = p16.Note{Digest: x.Digest, Answer: x.Answer, Peers: x.Peers, Seen: x.Seen, Rumour: x.Rumour, Ticket: x.Ticket, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _[K comparable, P any](x *p16.Parcel[K, P]) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	{
		var v K = x.Key
		_ = v
	}
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v P = x.Load
		_ = v
	}
	{
		var v []p12.Node = x.Share
		_ = v
	}
	{
		var v p16.Report = x.Report
		_ = v
	}
	{
		var v []p12.Node = x.Missing
		_ = v
	}
	_ = p16.Parcel[K, P]{To: x.To, Key: x.Key, Ticket: x.Ticket, Load: x.Load, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _() {
	{
		var v func(name string) (p16.Kind, error) = p16.ParseKind
		_ = v
	}
}
func _() {
	{
		var v p16.Report = p16.Partial
		_ = v
	}
}
func _(x *p16.Random) {
	_ = x
	_ = p16.Random{}
	{
		var v func(all func() []p12.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p16.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p12.Node, note *p16.Note, _ p16.Facts) []p16.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.Next
		_ = v
	}
}
func _(x *p16.Report) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p16.Report(v)
	}
	var _ map[p16.Report]bool
}
func _(x *p16.Rumour) {
	_ = x
	{
		var v p12.Node = x.Origin
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	_ = p16.Rumour{Origin: x.Origin, Number: x.Number}
	var _ map[p16.Rumour]bool
}
func _(x *p16.SeenSet) {
	_ = x
	_ = p16.SeenSet{}
	{
		var v func(all func() []p12.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p16.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p12.Node, note *p16.Note, _ p16.Facts) []p16.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.Next
		_ = v
	}
}
func _(x p16.Strategy) {
	_ = x
	{
		var v func(all func() []p12.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, news p16.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(now p5.Time, from p12.Node, note *p16.Note, news p16.Facts) []p16.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p5.Time, peer p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p17.Rand) []p16.Letter = x.Next
		_ = v
	}
}

type impl253Of4e52676e struct{}

func (impl253Of4e52676e) Aim(all func() []p12.Node)                          { panic(0) }
func (impl253Of4e52676e) CatchUp(now p5.Time, r *p17.Rand) []p16.Letter      { panic(0) }
func (impl253Of4e52676e) Changed(now p5.Time, digest uint64, news p16.Facts) { panic(0) }
func (impl253Of4e52676e) Due() p5.Time                                       { panic(0) }
func (impl253Of4e52676e) Heard(now p5.Time, from p12.Node, note *p16.Note, news p16.Facts) []p16.Letter {
	panic(0)
}
func (impl253Of4e52676e) Lost(now p5.Time, peer p12.Node)            { panic(0) }
func (impl253Of4e52676e) Next(now p5.Time, r *p17.Rand) []p16.Letter { panic(0) }
func _()                                                             { var _ p16.Strategy = impl253Of4e52676e{} }
func _(x *p16.Table) {
	_ = x
	{
		var v int = x.Limit
		_ = v
	}
	_ = p16.Table{Limit: x.Limit}
	{
		var v func() []p16.Facts = x.All
		_ = v
	}
	{
		var v func() []uint64 = x.BucketDigests
		_ = v
	}
	{
		var v func(buckets []uint32, have []uint64) (lacking []p16.Facts, unknown []uint64) = x.Compare
		_ = v
	}
	{
		var v func() uint64 = x.Digest
		_ = v
	}
	{
		var v func(address string) = x.DropRecord
		_ = v
	}
	{
		var v func(address string) = x.DropRow
		_ = v
	}
	{
		var v func(digests []uint64) []p16.Inquiry = x.Inquire
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(r *p12.Record) (old *p12.Record, now *p12.Record) = x.MergeRecord
		_ = v
	}
	{
		var v func(r *p15.Row) (old *p15.Row, now *p15.Row) = x.MergeRow
		_ = v
	}
	{
		var v func(hashes []uint64) []p16.Facts = x.Pick
		_ = v
	}
	{
		var v func(address string) *p12.Record = x.Record
		_ = v
	}
	{
		var v func(i int) *p12.Record = x.RecordAt
		_ = v
	}
	{
		var v func() p13.Seq[*p12.Record] = x.Records
		_ = v
	}
	{
		var v func(address string) *p15.Row = x.Row
		_ = v
	}
	{
		var v func() []*p15.Row = x.Rows
		_ = v
	}
	{
		var v func() uint64 = x.Seq
		_ = v
	}
	{
		var v func(seq uint64) []p16.Facts = x.Since
		_ = v
	}
}
func _[K comparable, P any](x *p16.Tree[K, P]) {
	_ = x
	_ = p16.Tree[K, P]{}
	{
		var v func(now p5.Time, key K, load P, audience []p12.Node, r *p17.Rand) = x.Begin
		_ = v
	}
	{
		var v func(match func(K) bool) = x.Drop
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func() []p16.Parcel[K, P] = x.Flush
		_ = v
	}
	{
		var v func(now p5.Time, from p12.Node, key K, ticket uint64, missing []p12.Node, report p16.Report) (reached []p12.Node) = x.Hear
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(now p5.Time, n p12.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time) []p16.Parcel[K, P] = x.Next
		_ = v
	}
	{
		var v func(key K) bool = x.Serving
		_ = v
	}
	{
		var v func(now p5.Time, parent p12.Node, key K, ticket uint64, load P, share []p12.Node) = x.Take
		_ = v
	}
}
func _(x *p16.TreeConfig) {
	_ = x
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v p5.Duration = x.Hop
		_ = v
	}
	{
		var v bool = x.Steady
		_ = v
	}
	{
		var v bool = x.Paced
		_ = v
	}
	{
		var v int = x.Confirm
		_ = v
	}
	{
		var v int = x.MaxShare
		_ = v
	}
	{
		var v func(p12.Node) bool = x.Doubt
		_ = v
	}
	{
		var v func(to p12.Node, ticket uint64) p5.Time = x.InTransitUntil
		_ = v
	}
	_ = p16.TreeConfig{Self: x.Self, Fanout: x.Fanout, Hop: x.Hop, Steady: x.Steady, Paced: x.Paced, Confirm: x.Confirm, MaxShare: x.MaxShare, Doubt: x.Doubt, InTransitUntil: x.InTransitUntil}
}
func _(x *p18.Accept) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p18.Accept{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _(x *p18.Ack) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v bool = x.Quiet
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p18.Ack{Term: x.Term, Number: x.Number, Quiet: x.Quiet, Tally: x.Tally}
}
func _(x *p18.Age) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p5.Duration = x.Age
		_ = v
	}
	_ = p18.Age{Number: x.Number, Age: x.Age}
	var _ map[p18.Age]bool
}
func _(x *p18.Ages) {
	_ = x
	{
		var v []p18.Age = x.Views
		_ = v
	}
	_ = p18.Ages{Views: x.Views}
}
func _(x *p18.Aside) {
	_ = x
	{
		var v p16.Note = x.Note
		_ = v
	}
	_ = p18.Aside{Note: x.Note}
}
func _(x p18.Body) {
	_ = x
}
func _() {
	{
		var v func(b p18.Body) error = p18.Check
		_ = v
	}
}
func _(x *p18.Commit) {
	_ = x
	{
		var v *p12.View = x.View
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p18.Commit{View: x.View, Change: x.Change, Active: x.Active, Leg: x.Leg}
}
func _(x *p18.Delta) {
	_ = x
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v []*p12.Record = x.Records
		_ = v
	}
	{
		var v []*p15.Row = x.Rows
		_ = v
	}
	{
		var v p16.Note = x.Note
		_ = v
	}
	_ = p18.Delta{Facts: x.Facts, View: x.View, Active: x.Active, Records: x.Records, Rows: x.Rows, Note: x.Note}
}
func _(x *p18.Digest) {
	_ = x
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v []uint64 = x.Buckets
		_ = v
	}
	_ = p18.Digest{Facts: x.Facts, View: x.View, Active: x.Active, Buckets: x.Buckets}
}
func _(x *p18.Ended) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	_ = p18.Ended{View: x.View}
	var _ map[p18.Ended]bool
}
func _(x *p18.Gone) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p12.Cause = x.Cause
		_ = v
	}
	_ = p18.Gone{View: x.View, Cause: x.Cause}
	var _ map[p18.Gone]bool
}
func _(x *p18.Heartbeat) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v int64 = x.Echo
		_ = v
	}
	{
		var v int64 = x.Lease
		_ = v
	}
	{
		var v bool = x.Reply
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Decided
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	_ = p18.Heartbeat{Stamp: x.Stamp, Echo: x.Echo, Lease: x.Lease, Reply: x.Reply, View: x.View, Decided: x.Decided, Active: x.Active, Counter: x.Counter, Facts: x.Facts, Ballot: x.Ballot}
	var _ map[p18.Heartbeat]bool
}
func _(x *p18.Known) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p18.Known{Term: x.Term, Number: x.Number, Tally: x.Tally}
}
func _(x *p18.Lack) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	_ = p18.Lack{Number: x.Number, Term: x.Term, First: x.First}
	var _ map[p18.Lack]bool
}
func _(x *p18.Leg) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p12.Node = x.Share
		_ = v
	}
	_ = p18.Leg{Ticket: x.Ticket, Share: x.Share}
}
func _() {
	const _ = p18.MaxFacts
}
func _() {
	const _ = p18.MaxRecords
}
func _(x *p18.Page) {
	_ = x
	{
		var v p12.View = x.Head
		_ = v
	}
	{
		var v uint32 = x.Members
		_ = v
	}
	{
		var v uint32 = x.Buried
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	{
		var v []p12.Entry = x.Entries
		_ = v
	}
	{
		var v []p12.Tombstone = x.Removed
		_ = v
	}
	{
		var v bool = x.Last
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p12.Record = x.Record
		_ = v
	}
	{
		var v *p18.Ages = x.Ages
		_ = v
	}
	{
		var v p12.Identity = x.From
		_ = v
	}
	_ = p18.Page{Head: x.Head, Members: x.Members, Buried: x.Buried, First: x.First, Entries: x.Entries, Removed: x.Removed, Last: x.Last, Active: x.Active, Record: x.Record, Ages: x.Ages, From: x.From}
}
func _() {
	{
		var v func(v *p12.View, first int, limit int, maxPages int) (list []*p18.Page) = p18.Pages
		_ = v
	}
}
func _(x *p18.PartialView) {
	_ = x
	{
		var v p12.View = x.View
		_ = v
	}
	{
		var v p18.Page = x.Newest
		_ = v
	}
	_ = p18.PartialView{View: x.View, Newest: x.Newest}
	{
		var v func() *p12.View = x.Complete
		_ = v
	}
	{
		var v func() int = x.Have
		_ = v
	}
	{
		var v func(p *p18.Page) (added bool, err error) = x.Take
		_ = v
	}
}
func _(x *p18.Pending) {
	_ = x
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	_ = p18.Pending{Ballot: x.Ballot, Change: x.Change}
	var _ map[p18.Pending]bool
}
func _(x *p18.PingAck) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Decided
		_ = v
	}
	_ = p18.PingAck{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p18.PingAck]bool
}
func _(x *p18.PingRequest) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p18.PingRequest{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p18.PingRequest]bool
}
func _(x *p18.Poll) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p12.Node = x.Nodes
		_ = v
	}
	_ = p18.Poll{View: x.View, Nodes: x.Nodes}
}
func _(x *p18.Prepare) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p18.Prepare{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p18.Promise) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v uint64 = x.Newer
		_ = v
	}
	{
		var v *p12.Patch = x.Acked
		_ = v
	}
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p18.Promise{Term: x.Term, Base: x.Base, Newer: x.Newer, Acked: x.Acked, Ballot: x.Ballot, Tally: x.Tally}
}
func _(x *p18.Recovered) {
	_ = x
	{
		var v p12.Identity = x.From
		_ = v
	}
	{
		var v *p12.View = x.View
		_ = v
	}
	_ = p18.Recovered{From: x.From, View: x.View}
	var _ map[p18.Recovered]bool
}
func _(x *p18.Refusal) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v p12.Term = x.Highest
		_ = v
	}
	_ = p18.Refusal{Term: x.Term, Highest: x.Highest}
	var _ map[p18.Refusal]bool
}
func _(x *p18.Request) {
	_ = x
	{
		var v []uint32 = x.Buckets
		_ = v
	}
	{
		var v []uint64 = x.Have
		_ = v
	}
	{
		var v []uint64 = x.Want
		_ = v
	}
	_ = p18.Request{Buckets: x.Buckets, Have: x.Have, Want: x.Want}
}
func _(x *p18.Tally) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v p16.Report = x.Report
		_ = v
	}
	{
		var v []p12.Node = x.Missing
		_ = v
	}
	_ = p18.Tally{Ticket: x.Ticket, Report: x.Report, Missing: x.Missing}
}
func _(x *p18.Vouch) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p12.Node = x.Nodes
		_ = v
	}
	_ = p18.Vouch{View: x.View, Nodes: x.Nodes}
}
func _(x *p18.Welcome) {
	_ = x
	{
		var v *p12.View = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p12.Record = x.Record
		_ = v
	}
	{
		var v *p18.Ages = x.Ages
		_ = v
	}
	_ = p18.Welcome{View: x.View, Active: x.Active, Record: x.Record, Ages: x.Ages}
	var _ map[p18.Welcome]bool
}
func _() {
	{
		var v p19.Rule = p19.Accusers
		_ = v
	}
}
func _() {
	{
		var v func() []p19.Rule = p19.All
		_ = v
	}
}
func _() {
	{
		var v error = p19.ErrUnknown
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.Floor
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.Growing
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L1Echo
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L2Newer
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L2Removed
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L3Later
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L3Relay
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L3Stamp
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L4Drained
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.L5Clock
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.LeaseNote
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.LeaseWait
		_ = v
	}
}
func _() {
	{
		var v func(list ...p19.Rule) (s p19.Set) = p19.Of
		_ = v
	}
}
func _() {
	{
		var v func(names string) (p19.Set, error) = p19.Parse
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.Probes
		_ = v
	}
}
func _(x *p19.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p19.Rule(v)
	}
	var _ map[p19.Rule]bool
	_ = p19.Rule.Breaks
	_ = p19.Rule.String
	_ = p19.Rule.Text
	{
		var v func() string = x.Breaks
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() string = x.Text
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.S1Silence
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.S2Promise
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.S3Invite
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.S4Names
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.S5Void
		_ = v
	}
}
func _(x *p19.Set) {
	_ = x
	_ = p19.Set{}
	var _ map[p19.Set]bool
	_ = p19.Set.Has
	_ = p19.Set.String
	{
		var v func(r p19.Rule) bool = x.Has
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V1Removed
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V2Finish
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V2Read
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V3Promise
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V3Quorum
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V3Size
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V3Voters
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4All
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4Base
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4Half
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4Quiet
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4Quorum
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V4Wait
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.V5Active
		_ = v
	}
}
func _(x *p20.Attention) {
	_ = x
	_ = p20.Attention{}
	var _ map[p20.Attention]bool
	{
		var v func(now p5.Time) p5.Duration = x.Advance
		_ = v
	}
	{
		var v func() (total p5.Duration, worst p5.Duration) = x.Lost
		_ = v
	}
	{
		var v func() p5.Duration = x.Now
		_ = v
	}
}
func _(x *p20.Config) {
	_ = x
	{
		var v float64 = x.Threshold
		_ = v
	}
	{
		var v p5.Duration = x.Interval
		_ = v
	}
	{
		var v p5.Duration = x.Deviation
		_ = v
	}
	{
		var v p5.Duration = x.Pause
		_ = v
	}
	{
		var v p5.Duration = x.After
		_ = v
	}
	_ = p20.Config{Threshold: x.Threshold, Interval: x.Interval, Deviation: x.Deviation, Pause: x.Pause, After: x.After}
	var _ map[p20.Config]bool
}
func _(x *p20.Detector) {
	_ = x
	_ = p20.Detector{}
	var _ map[p20.Detector]bool
	{
		var v func(now p5.Duration) = x.Heard
		_ = v
	}
	{
		var v func(now p5.Duration) float64 = x.Phi
		_ = v
	}
	{
		var v func(now p5.Duration) p5.Duration = x.Silence
		_ = v
	}
	{
		var v func(now p5.Duration) bool = x.Suspect
		_ = v
	}
}
func _() {
	{
		var v func(cfg p20.Config, now p5.Duration) *p20.Detector = p20.New
		_ = v
	}
}
func _() {
	{
		var v func(period p5.Duration) p20.Attention = p20.NewAttention
		_ = v
	}
}
func _(x *p21.Abandon) {
	_ = x
	_ = p21.Abandon{}
	var _ map[p21.Abandon]bool
}
func _(x *p21.Accept) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p21.Accept{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _(x *p21.Ack) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v bool = x.Quiet
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p21.Ack{Term: x.Term, Number: x.Number, Quiet: x.Quiet, Tally: x.Tally}
}
func _(x *p21.Admit) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p21.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p21.Aside) {
	_ = x
	{
		var v p16.Note = x.Note
		_ = v
	}
	_ = p21.Aside{Note: x.Note}
}
func _(x p21.Body) {
	_ = x
}
func _(x *p21.Bootstrap) {
	_ = x
	{
		var v p12.ClusterID = x.ID
		_ = v
	}
	_ = p21.Bootstrap{ID: x.ID}
	var _ map[p21.Bootstrap]bool
}
func _(x *p21.Claim) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v string = x.Owner
		_ = v
	}
	{
		var v p5.Duration = x.TTL
		_ = v
	}
	{
		var v bool = x.Renew
		_ = v
	}
	{
		var v bool = x.Release
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	_ = p21.Claim{Stamp: x.Stamp, Owner: x.Owner, TTL: x.TTL, Renew: x.Renew, Release: x.Release, Note: x.Note}
	var _ map[p21.Claim]bool
}
func _(x *p21.ClusterShutdown) {
	_ = x
	_ = p21.ClusterShutdown{}
	var _ map[p21.ClusterShutdown]bool
	_ = p21.ClusterShutdown.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Commit) {
	_ = x
	{
		var v *p12.View = x.View
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p21.Commit{View: x.View, Change: x.Change, Active: x.Active, Leg: x.Leg}
}
func _(x *p21.Config) {
	_ = x
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	{
		var v p21.Timing = x.Timing
		_ = v
	}
	{
		var v *p17.Rand = x.Rand
		_ = v
	}
	{
		var v int = x.MinMembers
		_ = v
	}
	{
		var v map[string]int = x.MinByRole
		_ = v
	}
	{
		var v p14.Strategy = x.Downing
		_ = v
	}
	{
		var v bool = x.FinalizeUpgrades
		_ = v
	}
	{
		var v p16.Kind = x.Gossip
		_ = v
	}
	{
		var v p19.Set = x.Without
		_ = v
	}
	{
		var v func(now p5.Duration) p21.Detector = x.Detector
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v int = x.MaxMessage
		_ = v
	}
	_ = p21.Config{Self: x.Self, Info: x.Info, Timing: x.Timing, Rand: x.Rand, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Downing: x.Downing, FinalizeUpgrades: x.FinalizeUpgrades, Gossip: x.Gossip, Without: x.Without, Detector: x.Detector, Fanout: x.Fanout, MaxMessage: x.MaxMessage}
}
func _(x *p21.Delta) {
	_ = x
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v []*p12.Record = x.Records
		_ = v
	}
	{
		var v []*p15.Row = x.Rows
		_ = v
	}
	{
		var v p16.Note = x.Note
		_ = v
	}
	_ = p21.Delta{Facts: x.Facts, View: x.View, Active: x.Active, Records: x.Records, Rows: x.Rows, Note: x.Note}
}
func _(x *p21.Denied) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v bool = x.Lost
		_ = v
	}
	_ = p21.Denied{Stamp: x.Stamp, Lost: x.Lost}
	var _ map[p21.Denied]bool
}
func _(x *p21.Describe) {
	_ = x
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p21.Describe{Info: x.Info}
}
func _(x p21.Detector) {
	_ = x
	{
		var v func(now p5.Duration) = x.Heard
		_ = v
	}
	{
		var v func(now p5.Duration) bool = x.Suspect
		_ = v
	}
}

type impl348Of4e52676e struct{}

func (impl348Of4e52676e) Heard(now p5.Duration)        { panic(0) }
func (impl348Of4e52676e) Suspect(now p5.Duration) bool { panic(0) }
func _()                                               { var _ p21.Detector = impl348Of4e52676e{} }
func _(x *p21.Digest) {
	_ = x
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v []uint64 = x.Buckets
		_ = v
	}
	_ = p21.Digest{Facts: x.Facts, View: x.View, Active: x.Active, Buckets: x.Buckets}
}
func _(x *p21.Down) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p21.Down{Address: x.Address}
	var _ map[p21.Down]bool
}
func _(x *p21.Drained) {
	_ = x
	_ = p21.Drained{}
	var _ map[p21.Drained]bool
}
func _(x *p21.Ended) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	_ = p21.Ended{View: x.View}
	var _ map[p21.Ended]bool
}
func _(x *p21.Engine) {
	_ = x
	_ = p21.Engine{}
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p21.Inspection = x.Inspect
		_ = v
	}
	{
		var v func() p21.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p21.Lease = x.Lease
		_ = v
	}
	{
		var v func() p21.Snapshot = x.Outline
		_ = v
	}
	{
		var v func() p21.Ready = x.Ready
		_ = v
	}
	{
		var v func() p21.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v func() p21.Standing = x.Standing
		_ = v
	}
	{
		var v func(now p5.Time, in p21.Input) error = x.Step
		_ = v
	}
	{
		var v func(now p5.Time) = x.Tick
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrAddressInUse
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrForeign
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrHasQuorum
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrMalformed
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrMember
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrNotAccepting
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrNotForMe
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrNotLeaving
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrShutdown
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrStranger
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrUnexpected
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrUnknown
		_ = v
	}
}
func _(x p21.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Expect) {
	_ = x
	{
		var v p12.Node = x.From
		_ = v
	}
	_ = p21.Expect{From: x.From}
	var _ map[p21.Expect]bool
}
func _() {
	{
		var v func() p21.Timing = p21.Fast
		_ = v
	}
}
func _(x *p21.Finalize) {
	_ = x
	_ = p21.Finalize{}
	var _ map[p21.Finalize]bool
}
func _(x *p21.Found) {
	_ = x
	{
		var v p12.ClusterID = x.ID
		_ = v
	}
	_ = p21.Found{ID: x.ID}
	var _ map[p21.Found]bool
}
func _(x *p21.Gone) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p12.Cause = x.Cause
		_ = v
	}
	_ = p21.Gone{View: x.View, Cause: x.Cause}
	var _ map[p21.Gone]bool
}
func _(x *p21.Granted) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	_ = p21.Granted{Stamp: x.Stamp, Number: x.Number, Note: x.Note}
	var _ map[p21.Granted]bool
}
func _(x *p21.Hail) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	_ = p21.Hail{Node: x.Node}
	var _ map[p21.Hail]bool
}
func _(x *p21.Heartbeat) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v int64 = x.Echo
		_ = v
	}
	{
		var v int64 = x.Lease
		_ = v
	}
	{
		var v bool = x.Reply
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Decided
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	_ = p21.Heartbeat{Stamp: x.Stamp, Echo: x.Echo, Lease: x.Lease, Reply: x.Reply, View: x.View, Decided: x.Decided, Active: x.Active, Counter: x.Counter, Facts: x.Facts, Ballot: x.Ballot}
	var _ map[p21.Heartbeat]bool
}
func _(x *p21.InfoChanged) {
	_ = x
	{
		var v p21.Member = x.Member
		_ = v
	}
	_ = p21.InfoChanged{Member: x.Member}
	_ = p21.InfoChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p21.Input) {
	_ = x
}
func _(x *p21.Inspection) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v p12.Term = x.Promised
		_ = v
	}
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	{
		var v *p12.View = x.Acked
		_ = v
	}
	{
		var v *p12.View = x.Decided
		_ = v
	}
	{
		var v *p12.View = x.Active
		_ = v
	}
	{
		var v []*p12.Record = x.Records
		_ = v
	}
	{
		var v []*p15.Row = x.Rows
		_ = v
	}
	{
		var v bool = x.Removed
		_ = v
	}
	{
		var v uint64 = x.Facts
		_ = v
	}
	{
		var v int = x.Unreachable
		_ = v
	}
	_ = p21.Inspection{Identity: x.Identity, Promised: x.Promised, Ballot: x.Ballot, Acked: x.Acked, Decided: x.Decided, Active: x.Active, Records: x.Records, Rows: x.Rows, Removed: x.Removed, Facts: x.Facts, Unreachable: x.Unreachable}
}
func _(x *p21.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v int = x.Size
		_ = v
	}
	{
		var v int = x.Own
		_ = v
	}
	{
		var v string = x.Plan
		_ = v
	}
	_ = p21.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p21.IslandDetected]bool
	_ = p21.IslandDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Known) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p21.Known{Term: x.Term, Number: x.Number, Tally: x.Tally}
}
func _(x *p21.Lack) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	_ = p21.Lack{Number: x.Number, Term: x.Term, First: x.First}
	var _ map[p21.Lack]bool
}
func _() {
	{
		var v func() p21.Timing = p21.Lan
		_ = v
	}
}
func _(x *p21.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p21.LeaderChanged{Leader: x.Leader}
	var _ map[p21.LeaderChanged]bool
	_ = p21.LeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Lease) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p5.Time = x.Until
		_ = v
	}
	_ = p21.Lease{View: x.View, Until: x.Until}
	var _ map[p21.Lease]bool
	_ = p21.Lease.Valid
	{
		var v func(now p5.Time) bool = x.Valid
		_ = v
	}
}
func _(x *p21.LeaseBack) {
	_ = x
	{
		var v p21.Lease = x.Lease
		_ = v
	}
	_ = p21.LeaseBack{Lease: x.Lease}
	var _ map[p21.LeaseBack]bool
	_ = p21.LeaseBack.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.LeaseLost) {
	_ = x
	_ = p21.LeaseLost{}
	var _ map[p21.LeaseLost]bool
	_ = p21.LeaseLost.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Leave) {
	_ = x
	_ = p21.Leave{}
	var _ map[p21.Leave]bool
}
func _(x *p21.Leg) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p12.Node = x.Share
		_ = v
	}
	_ = p21.Leg{Ticket: x.Ticket, Share: x.Share}
}
func _(x *p21.LimitError) {
	_ = x
	{
		var v string = x.Strategy
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p21.LimitError{Strategy: x.Strategy, Limit: x.Limit}
	var _ map[p21.LimitError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p21.Member) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p12.Status = x.Status
		_ = v
	}
	{
		var v bool = x.Reachable
		_ = v
	}
	{
		var v uint64 = x.UpNumber
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p21.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	_ = p21.Member.AppendBinary
	_ = p21.Member.Compare
	_ = p21.Member.IsZero
	_ = p21.Member.Older
	_ = p21.Member.String
	_ = p21.Member.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p21.Member) bool = x.Older
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p21.MemberChanged) {
	_ = x
	{
		var v p21.Member = x.Member
		_ = v
	}
	{
		var v p12.Status = x.Previous
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p21.MemberChanged{Member: x.Member, Previous: x.Previous, Cause: x.Cause}
	_ = p21.MemberChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Message) {
	_ = x
	{
		var v p12.Node = x.From
		_ = v
	}
	{
		var v p12.Node = x.To
		_ = v
	}
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v p21.Body = x.Body
		_ = v
	}
	_ = p21.Message{From: x.From, To: x.To, Identity: x.Identity, Body: x.Body}
	var _ map[p21.Message]bool
}
func _() {
	{
		var v func(cfg p21.Config) (*p21.Engine, error) = p21.New
		_ = v
	}
}
func _(x *p21.OldUIDError) {
	_ = x
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p21.OldUIDError{Exceed: x.Exceed}
	var _ map[p21.OldUIDError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p21.OutdatedError) {
	_ = x
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []p12.Node = x.Members
		_ = v
	}
	_ = p21.OutdatedError{Protocol: x.Protocol, Members: x.Members}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p21.Page) {
	_ = x
	{
		var v p12.View = x.Head
		_ = v
	}
	{
		var v uint32 = x.Members
		_ = v
	}
	{
		var v uint32 = x.Buried
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	{
		var v []p12.Entry = x.Entries
		_ = v
	}
	{
		var v []p12.Tombstone = x.Removed
		_ = v
	}
	{
		var v bool = x.Last
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p12.Record = x.Record
		_ = v
	}
	{
		var v *p18.Ages = x.Ages
		_ = v
	}
	{
		var v p12.Identity = x.From
		_ = v
	}
	_ = p21.Page{Head: x.Head, Members: x.Members, Buried: x.Buried, First: x.First, Entries: x.Entries, Removed: x.Removed, Last: x.Last, Active: x.Active, Record: x.Record, Ages: x.Ages, From: x.From}
}
func _(x *p21.Pending) {
	_ = x
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	_ = p21.Pending{Ballot: x.Ballot, Change: x.Change}
	var _ map[p21.Pending]bool
}
func _(x *p21.PingAck) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Decided
		_ = v
	}
	_ = p21.PingAck{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p21.PingAck]bool
}
func _(x *p21.PingRequest) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p21.PingRequest{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p21.PingRequest]bool
}
func _(x *p21.Poll) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p12.Node = x.Nodes
		_ = v
	}
	_ = p21.Poll{View: x.View, Nodes: x.Nodes}
}
func _(x *p21.Prepare) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p21.Prepare{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p21.Promise) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v uint64 = x.Newer
		_ = v
	}
	{
		var v *p12.Patch = x.Acked
		_ = v
	}
	{
		var v p12.Term = x.Ballot
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p21.Promise{Term: x.Term, Base: x.Base, Newer: x.Newer, Acked: x.Acked, Ballot: x.Ballot, Tally: x.Tally}
}
func _(x *p21.ReachabilityChanged) {
	_ = x
	{
		var v p21.Member = x.Member
		_ = v
	}
	_ = p21.ReachabilityChanged{Member: x.Member}
	_ = p21.ReachabilityChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.ReadWave) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p21.ReadWave{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p21.Ready) {
	_ = x
	{
		var v p21.Lease = x.Lease
		_ = v
	}
	{
		var v []*p21.Message = x.Messages
		_ = v
	}
	{
		var v []p21.Claim = x.Claims
		_ = v
	}
	{
		var v []p21.Event = x.Events
		_ = v
	}
	{
		var v p5.Time = x.Wake
		_ = v
	}
	_ = p21.Ready{Lease: x.Lease, Messages: x.Messages, Claims: x.Claims, Events: x.Events, Wake: x.Wake}
}
func _(x *p21.Recover) {
	_ = x
	_ = p21.Recover{}
	var _ map[p21.Recover]bool
}
func _(x *p21.RecoverWithout) {
	_ = x
	{
		var v []p12.Node = x.Replaced
		_ = v
	}
	_ = p21.RecoverWithout{Replaced: x.Replaced}
}
func _(x *p21.Recovered) {
	_ = x
	{
		var v p12.Identity = x.From
		_ = v
	}
	{
		var v *p12.View = x.View
		_ = v
	}
	_ = p21.Recovered{From: x.From, View: x.View}
	var _ map[p21.Recovered]bool
}
func _(x *p21.Refusal) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v p12.Term = x.Highest
		_ = v
	}
	_ = p21.Refusal{Term: x.Term, Highest: x.Highest}
	var _ map[p21.Refusal]bool
}
func _(x *p21.Replace) {
	_ = x
	{
		var v p12.Node = x.Old
		_ = v
	}
	_ = p21.Replace{Old: x.Old}
	var _ map[p21.Replace]bool
}
func _(x *p21.Request) {
	_ = x
	{
		var v []uint32 = x.Buckets
		_ = v
	}
	{
		var v []uint64 = x.Have
		_ = v
	}
	{
		var v []uint64 = x.Want
		_ = v
	}
	_ = p21.Request{Buckets: x.Buckets, Have: x.Have, Want: x.Want}
}
func _(x *p21.RoleLeader) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p21.RoleLeader{Role: x.Role, Leader: x.Leader}
	var _ map[p21.RoleLeader]bool
}
func _(x *p21.RoleLeaderChanged) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p21.RoleLeaderChanged{Role: x.Role, Leader: x.Leader}
	var _ map[p21.RoleLeaderChanged]bool
	_ = p21.RoleLeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Seek) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p21.Seek{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p21.Seek]bool
}
func _(x *p21.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p21.SelfRemoved{Cause: x.Cause}
	var _ map[p21.SelfRemoved]bool
	_ = p21.SelfRemoved.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.SendFailed) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	_ = p21.SendFailed{To: x.To}
	var _ map[p21.SendFailed]bool
}
func _(x *p21.Shutdown) {
	_ = x
	_ = p21.Shutdown{}
	var _ map[p21.Shutdown]bool
}
func _(x *p21.Sign) {
	_ = x
	{
		var v p12.Node = x.Subject
		_ = v
	}
	{
		var v p12.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint64 = x.Decided
		_ = v
	}
	_ = p21.Sign{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p21.Sign]bool
}
func _(x *p21.Snapshot) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v bool = x.Converged
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Open
		_ = v
	}
	{
		var v p21.Lease = x.Lease
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v []p21.Member = x.Members
		_ = v
	}
	{
		var v []p14.Link = x.BrokenLinks
		_ = v
	}
	{
		var v []p21.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p21.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Finalized: x.Finalized, Members: x.Members, BrokenLinks: x.BrokenLinks, RoleLeaders: x.RoleLeaders}
	_ = p21.Snapshot.ByAge
	_ = p21.Snapshot.LeaderOf
	_ = p21.Snapshot.Oldest
	_ = p21.Snapshot.String
	{
		var v func() []p21.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p21.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Standing) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Lease
		_ = v
	}
	{
		var v bool = x.Leaving
		_ = v
	}
	{
		var v bool = x.Steward
		_ = v
	}
	{
		var v p12.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p12.NodeList = x.Members
		_ = v
	}
	{
		var v p12.NodeList = x.Voters
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []p12.Node = x.Replaced
		_ = v
	}
	_ = p21.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p21.SyncWith) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	_ = p21.SyncWith{Node: x.Node}
	var _ map[p21.SyncWith]bool
}
func _(x *p21.Tally) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v p16.Report = x.Report
		_ = v
	}
	{
		var v []p12.Node = x.Missing
		_ = v
	}
	_ = p21.Tally{Ticket: x.Ticket, Report: x.Report, Missing: x.Missing}
}
func _(x *p21.Timing) {
	_ = x
	{
		var v p5.Duration = x.Gossip
		_ = v
	}
	{
		var v p5.Duration = x.Heartbeat
		_ = v
	}
	{
		var v p5.Duration = x.Accuse
		_ = v
	}
	{
		var v p5.Duration = x.Probe
		_ = v
	}
	{
		var v float64 = x.Phi
		_ = v
	}
	{
		var v p5.Duration = x.Deviation
		_ = v
	}
	{
		var v p5.Duration = x.Pause
		_ = v
	}
	{
		var v p5.Duration = x.StableAfter
		_ = v
	}
	{
		var v p5.Duration = x.Mend
		_ = v
	}
	{
		var v p5.Duration = x.LeaseFor
		_ = v
	}
	{
		var v float64 = x.Drift
		_ = v
	}
	{
		var v p5.Duration = x.Found
		_ = v
	}
	{
		var v p5.Duration = x.GiveUp
		_ = v
	}
	{
		var v p5.Duration = x.Retry
		_ = v
	}
	{
		var v p5.Duration = x.WeaklyUp
		_ = v
	}
	{
		var v p5.Duration = x.Leave
		_ = v
	}
	{
		var v p5.Duration = x.Tombstones
		_ = v
	}
	{
		var v p5.Duration = x.LeaseOfOthers
		_ = v
	}
	_ = p21.Timing{Gossip: x.Gossip, Heartbeat: x.Heartbeat, Accuse: x.Accuse, Probe: x.Probe, Phi: x.Phi, Deviation: x.Deviation, Pause: x.Pause, StableAfter: x.StableAfter, Mend: x.Mend, LeaseFor: x.LeaseFor, Drift: x.Drift, Found: x.Found, GiveUp: x.GiveUp, Retry: x.Retry, WeaklyUp: x.WeaklyUp, Leave: x.Leave, Tombstones: x.Tombstones, LeaseOfOthers: x.LeaseOfOthers}
	var _ map[p21.Timing]bool
}
func _(x *p21.ViewActive) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v []p21.Member = x.Members
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	_ = p21.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members, Protocol: x.Protocol, Finalized: x.Finalized}
	_ = p21.ViewActive.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p21.Vouch) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p12.Node = x.Nodes
		_ = v
	}
	_ = p21.Vouch{View: x.View, Nodes: x.Nodes}
}
func _() {
	{
		var v func() p21.Timing = p21.Wan
		_ = v
	}
}
func _(x *p21.Welcome) {
	_ = x
	{
		var v *p12.View = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p12.Record = x.Record
		_ = v
	}
	{
		var v *p18.Ages = x.Ages
		_ = v
	}
	_ = p21.Welcome{View: x.View, Active: x.Active, Record: x.Record, Ages: x.Ages}
	var _ map[p21.Welcome]bool
}
func _(x *p21.WriteWave) {
	_ = x
	{
		var v p12.Term = x.Term
		_ = v
	}
	{
		var v *p12.Patch = x.Change
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p21.WriteWave{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _() {
	{
		var v p22.Code = p22.AddressInUse
		_ = v
	}
}
func _(x *p22.Admit) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p22.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p22.Answer) {
	_ = x
	{
		var v string = x.Asked
		_ = v
	}
	{
		var v p22.Stamp = x.Stamp
		_ = v
	}
	{
		var v p22.State = x.State
		_ = v
	}
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Lease
		_ = v
	}
	{
		var v bool = x.Leaving
		_ = v
	}
	{
		var v uint32 = x.Size
		_ = v
	}
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	_ = p22.Answer{Asked: x.Asked, Stamp: x.Stamp, State: x.State, Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Size: x.Size, Node: x.Node, Stores: x.Stores}
	var _ map[p22.Answer]bool
}
func _() {
	{
		var v p22.Code = p22.AskAnother
		_ = v
	}
}
func _(x *p22.Asked) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	_ = p22.Asked{To: x.To}
	var _ map[p22.Asked]bool
}
func _(x p22.Body) {
	_ = x
}
func _(x *p22.Code) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p22.Code(v)
	}
	var _ map[p22.Code]bool
}
func _(x *p22.Config) {
	_ = x
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v []string = x.Seeds
		_ = v
	}
	{
		var v bool = x.Symmetric
		_ = v
	}
	{
		var v int = x.Expect
		_ = v
	}
	{
		var v []string = x.Contacts
		_ = v
	}
	{
		var v p12.Identity = x.Shun
		_ = v
	}
	{
		var v p22.Former = x.Former
		_ = v
	}
	{
		var v bool = x.ReportOnly
		_ = v
	}
	{
		var v bool = x.Leased
		_ = v
	}
	{
		var v bool = x.Durable
		_ = v
	}
	{
		var v bool = x.FoundAlone
		_ = v
	}
	{
		var v p5.Duration = x.Found
		_ = v
	}
	{
		var v p5.Duration = x.Retry
		_ = v
	}
	{
		var v p5.Duration = x.GiveUp
		_ = v
	}
	{
		var v *p17.Rand = x.Rand
		_ = v
	}
	{
		var v []p22.Setting = x.Settings
		_ = v
	}
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	{
		var v p22.Versions = x.Versions
		_ = v
	}
	{
		var v p19.Set = x.Without
		_ = v
	}
	{
		var v p22.Views = x.Views
		_ = v
	}
	_ = p22.Config{Self: x.Self, Info: x.Info, Name: x.Name, Seeds: x.Seeds, Symmetric: x.Symmetric, Expect: x.Expect, Contacts: x.Contacts, Shun: x.Shun, Former: x.Former, ReportOnly: x.ReportOnly, Leased: x.Leased, Durable: x.Durable, FoundAlone: x.FoundAlone, Found: x.Found, Retry: x.Retry, GiveUp: x.GiveUp, Rand: x.Rand, Settings: x.Settings, Stores: x.Stores, Versions: x.Versions, Without: x.Without, Views: x.Views}
}
func _(x *p22.DataConflict) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v string = x.Why
		_ = v
	}
	{
		var v bool = x.Barred
		_ = v
	}
	_ = p22.DataConflict{By: x.By, Why: x.Why, Barred: x.Barred}
	var _ map[p22.DataConflict]bool
}
func _(x *p22.Denied) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.Exceed
		_ = v
	}
	{
		var v bool = x.Full
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p22.Denied{Node: x.Node, Exceed: x.Exceed, Full: x.Full, Text: x.Text}
	var _ map[p22.Denied]bool
}
func _(x *p22.Differs) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p22.Differs{Node: x.Node, Text: x.Text}
	var _ map[p22.Differs]bool
}
func _(x *p22.Dissolve) {
	_ = x
	_ = p22.Dissolve{}
	var _ map[p22.Dissolve]bool
}
func _(x *p22.Dissolved) {
	_ = x
	{
		var v p12.Identity = x.From
		_ = v
	}
	{
		var v p12.Identity = x.To
		_ = v
	}
	{
		var v p12.Node = x.By
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p22.Dissolved{From: x.From, To: x.To, By: x.By, Asked: x.Asked}
	var _ map[p22.Dissolved]bool
}
func _() {
	{
		var v error = p22.ErrFixedSeeds
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrMalformed
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrMisaddressed
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrUnknownInput
		_ = v
	}
}
func _(x p22.Event) {
	_ = x
}
func _(x *p22.Former) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v []p12.Node = x.Voters
		_ = v
	}
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	{
		var v func(have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	_ = p22.Former{Identity: x.Identity, Voters: x.Voters, Stores: x.Stores, Quorum: x.Quorum}
}
func _() {
	{
		var v p22.State = p22.Forming
		_ = v
	}
}
func _(x *p22.Founded) {
	_ = x
	{
		var v p12.ClusterID = x.ID
		_ = v
	}
	_ = p22.Founded{ID: x.ID}
	var _ map[p22.Founded]bool
}
func _() {
	{
		var v p22.State = p22.Founding
		_ = v
	}
}
func _() {
	{
		var v p22.Code = p22.Full
		_ = v
	}
}
func _(x *p22.Hail) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	_ = p22.Hail{Node: x.Node}
	var _ map[p22.Hail]bool
}
func _() {
	{
		var v p22.State = p22.Heard
		_ = v
	}
}
func _(x p22.Input) {
	_ = x
}
func _(x *p22.Invite) {
	_ = x
	{
		var v string = x.Asked
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v p22.Stamp = x.Stamp
		_ = v
	}
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v uint32 = x.Size
		_ = v
	}
	{
		var v bool = x.Paused
		_ = v
	}
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	_ = p22.Invite{Asked: x.Asked, Name: x.Name, Stamp: x.Stamp, Identity: x.Identity, View: x.View, Size: x.Size, Paused: x.Paused, Stores: x.Stores}
	var _ map[p22.Invite]bool
}
func _(x *p22.Island) {
	_ = x
	{
		var v p12.Node = x.By
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v int = x.Size
		_ = v
	}
	{
		var v int = x.Own
		_ = v
	}
	{
		var v string = x.Plan
		_ = v
	}
	{
		var v bool = x.Stays
		_ = v
	}
	_ = p22.Island{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan, Stays: x.Stays}
	var _ map[p22.Island]bool
}
func _(x *p22.Join) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	{
		var v p22.Versions = x.Versions
		_ = v
	}
	{
		var v []p22.Setting = x.Settings
		_ = v
	}
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	_ = p22.Join{Name: x.Name, Info: x.Info, Versions: x.Versions, Settings: x.Settings, Stores: x.Stores}
}
func _(x *p22.JoinSent) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	_ = p22.JoinSent{To: x.To}
	var _ map[p22.JoinSent]bool
}
func _(x *p22.Look) {
	_ = x
	{
		var v p12.Identity = x.Own
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v p12.Node = x.At
		_ = v
	}
	_ = p22.Look{Own: x.Own, Other: x.Other, At: x.At}
	var _ map[p22.Look]bool
}
func _(x *p22.Lost) {
	_ = x
	{
		var v string = x.Why
		_ = v
	}
	_ = p22.Lost{Why: x.Why}
	var _ map[p22.Lost]bool
}
func _(x *p22.Machine) {
	_ = x
	_ = p22.Machine{}
	{
		var v func() p22.Ready = x.Ready
		_ = v
	}
	{
		var v func(now p5.Time, in p22.Input) error = x.Step
		_ = v
	}
	{
		var v func(now p5.Time) = x.Tick
		_ = v
	}
}
func _() {
	const _ = p22.MaxContacts
}
func _() {
	const _ = p22.MaxSeeds
}
func _() {
	{
		var v p22.Rule = p22.MayDiffer
		_ = v
	}
}
func _() {
	{
		var v p22.Rule = p22.MayMiss
		_ = v
	}
}
func _() {
	{
		var v p22.State = p22.Member
		_ = v
	}
}
func _(x *p22.Message) {
	_ = x
	{
		var v p12.Node = x.From
		_ = v
	}
	{
		var v p12.Node = x.To
		_ = v
	}
	{
		var v p22.Body = x.Body
		_ = v
	}
	_ = p22.Message{From: x.From, To: x.To, Body: x.Body}
	var _ map[p22.Message]bool
}
func _() {
	{
		var v p22.Rule = p22.MustMatch
		_ = v
	}
}
func _() {
	{
		var v func(cfg p22.Config) (*p22.Machine, error) = p22.New
		_ = v
	}
}
func _() {
	const _ = p22.NextPrefix
	_ = p22.NextPrefix + ""
}
func _() {
	{
		var v p22.State = p22.None
		_ = v
	}
}
func _(x *p22.Probe) {
	_ = x
	{
		var v string = x.Asked
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v bool = x.Candidate
		_ = v
	}
	{
		var v p22.Stamp = x.Stamp
		_ = v
	}
	_ = p22.Probe{Asked: x.Asked, Name: x.Name, Candidate: x.Candidate, Stamp: x.Stamp}
	var _ map[p22.Probe]bool
}
func _() {
	const _ = p22.Protocol
}
func _(x *p22.Reached) {
	_ = x
	{
		var v p12.Identity = x.Own
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v p12.Node = x.At
		_ = v
	}
	{
		var v uint32 = x.Size
		_ = v
	}
	{
		var v bool = x.Durable
		_ = v
	}
	_ = p22.Reached{Own: x.Own, Other: x.Other, At: x.At, Size: x.Size, Durable: x.Durable}
	var _ map[p22.Reached]bool
}
func _(x *p22.Ready) {
	_ = x
	{
		var v []*p22.Message = x.Messages
		_ = v
	}
	{
		var v []p22.Event = x.Events
		_ = v
	}
	{
		var v p5.Time = x.Wake
		_ = v
	}
	_ = p22.Ready{Messages: x.Messages, Events: x.Events, Wake: x.Wake}
}
func _(x *p22.RecoveryAgreed) {
	_ = x
	{
		var v []p12.Node = x.Replaced
		_ = v
	}
	_ = p22.RecoveryAgreed{Replaced: x.Replaced}
}
func _(x *p22.Refusal) {
	_ = x
	{
		var v p22.Code = x.Code
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p22.Refusal{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p22.Refusal]bool
}
func _(x *p22.Refused) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p22.Code = x.Code
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p22.Refused{By: x.By, Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p22.Refused]bool
}
func _(x *p22.Replaced) {
	_ = x
	{
		var v p12.Node = x.Old
		_ = v
	}
	{
		var v p12.Node = x.By
		_ = v
	}
	_ = p22.Replaced{Old: x.Old, By: x.By}
	var _ map[p22.Replaced]bool
}
func _(x *p22.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p22.Rule(v)
	}
	var _ map[p22.Rule]bool
}
func _(x *p22.Seeds) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Unsettled
		_ = v
	}
	_ = p22.Seeds{Addresses: x.Addresses, Unsettled: x.Unsettled}
}
func _(x *p22.SendFailed) {
	_ = x
	{
		var v p12.Node = x.To
		_ = v
	}
	{
		var v bool = x.Nobody
		_ = v
	}
	{
		var v string = x.Refused
		_ = v
	}
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p22.SendFailed{To: x.To, Nobody: x.Nobody, Refused: x.Refused, Exceed: x.Exceed}
	var _ map[p22.SendFailed]bool
}
func _(x *p22.SeparateClusterDetected) {
	_ = x
	{
		var v p12.Node = x.By
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v int = x.Size
		_ = v
	}
	{
		var v int = x.Own
		_ = v
	}
	{
		var v string = x.Plan
		_ = v
	}
	{
		var v bool = x.Stays
		_ = v
	}
	_ = p22.SeparateClusterDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan, Stays: x.Stays}
	var _ map[p22.SeparateClusterDetected]bool
}
func _(x *p22.SetStanding) {
	_ = x
	{
		var v p22.Standing = x.Standing
		_ = v
	}
	_ = p22.SetStanding{Standing: x.Standing}
}
func _(x *p22.SetStores) {
	_ = x
	{
		var v p22.Stores = x.Stores
		_ = v
	}
	_ = p22.SetStores{Stores: x.Stores}
	var _ map[p22.SetStores]bool
}
func _(x *p22.Setting) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v string = x.Value
		_ = v
	}
	{
		var v p22.Rule = x.Rule
		_ = v
	}
	_ = p22.Setting{Key: x.Key, Value: x.Value, Rule: x.Rule}
	var _ map[p22.Setting]bool
}
func _(x *p22.SettingsDiffer) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p22.SettingsDiffer{Node: x.Node, Text: x.Text}
	var _ map[p22.SettingsDiffer]bool
}
func _() {
	{
		var v p22.Code = p22.StaleUID
		_ = v
	}
}
func _(x *p22.Stamp) {
	_ = x
	{
		var v int64 = (int64)(*x)
		_ = p22.Stamp(v)
	}
	var _ map[p22.Stamp]bool
	_ = p22.Stamp.Abs
	_ = p22.Stamp.Hours
	_ = p22.Stamp.Microseconds
	_ = p22.Stamp.Milliseconds
	_ = p22.Stamp.Minutes
	_ = p22.Stamp.Nanoseconds
	_ = p22.Stamp.Round
	_ = p22.Stamp.Seconds
	_ = p22.Stamp.String
	_ = p22.Stamp.Truncate
	{
		var v func() p5.Duration = x.Abs
		_ = v
	}
	{
		var v func() float64 = x.Hours
		_ = v
	}
	{
		var v func() int64 = x.Microseconds
		_ = v
	}
	{
		var v func() int64 = x.Milliseconds
		_ = v
	}
	{
		var v func() float64 = x.Minutes
		_ = v
	}
	{
		var v func() int64 = x.Nanoseconds
		_ = v
	}
	{
		var v func(m p5.Duration) p5.Duration = x.Round
		_ = v
	}
	{
		var v func() float64 = x.Seconds
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func(m p5.Duration) p5.Duration = x.Truncate
		_ = v
	}
}
func _(x *p22.Stand) {
	_ = x
	{
		var v p22.Standing = x.Standing
		_ = v
	}
	_ = p22.Stand{Standing: x.Standing}
}
func _(x *p22.Standing) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Lease
		_ = v
	}
	{
		var v bool = x.Leaving
		_ = v
	}
	{
		var v bool = x.Steward
		_ = v
	}
	{
		var v p12.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p12.NodeList = x.Members
		_ = v
	}
	{
		var v p12.NodeList = x.Voters
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []p12.Node = x.Replaced
		_ = v
	}
	_ = p22.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p22.State) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p22.State(v)
	}
	var _ map[p22.State]bool
}
func _(x *p22.Stores) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p22.Stores(v)
	}
	var _ map[p22.Stores]bool
	_ = p22.Stores.Differ
	_ = p22.Stores.Has
	_ = p22.Stores.With
	{
		var v func(there p22.Stores) string = x.Differ
		_ = v
	}
	{
		var v func(service string) bool = x.Has
		_ = v
	}
	{
		var v func(o p22.Stores) p22.Stores = x.With
		_ = v
	}
}
func _(x *p22.SyncWith) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	_ = p22.SyncWith{Node: x.Node}
	var _ map[p22.SyncWith]bool
}
func _(x *p22.Versions) {
	_ = x
	{
		var v uint32 = x.Min
		_ = v
	}
	{
		var v uint32 = x.Max
		_ = v
	}
	_ = p22.Versions{Min: x.Min, Max: x.Max}
	var _ map[p22.Versions]bool
	_ = p22.Versions.Meets
	_ = p22.Versions.String
	{
		var v func(o p22.Versions) bool = x.Meets
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p22.Views) {
	_ = x
	{
		var v func(have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func(n p12.Node) bool = x.Removes
		_ = v
	}
}

type impl498Of4e52676e struct{}

func (impl498Of4e52676e) Quorum(have func(p12.Node) bool) bool { panic(0) }
func (impl498Of4e52676e) Removes(n p12.Node) bool              { panic(0) }
func _()                                                       { var _ p22.Views = impl498Of4e52676e{} }
func _() {
	{
		var v p22.Code = p22.Wait
		_ = v
	}
}
func _(x *p22.Waiting) {
	_ = x
	{
		var v []string = x.For
		_ = v
	}
	{
		var v string = x.Why
		_ = v
	}
	_ = p22.Waiting{For: x.For, Why: x.Why}
}
func _() {
	{
		var v p22.Code = p22.WrongName
		_ = v
	}
}
func _() {
	{
		var v p22.Code = p22.WrongSettings
		_ = v
	}
}
func _() {
	{
		var v p22.Code = p22.WrongVersion
		_ = v
	}
}
func _(x *p22.Yield) {
	_ = x
	_ = p22.Yield{}
	var _ map[p22.Yield]bool
}
func _(x *p22.Yielded) {
	_ = x
	{
		var v p12.Identity = x.From
		_ = v
	}
	{
		var v p12.Identity = x.To
		_ = v
	}
	{
		var v p12.Node = x.By
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p22.Yielded{From: x.From, To: x.To, By: x.By, Asked: x.Asked}
	var _ map[p22.Yielded]bool
}
func _(x *p22.Yielding) {
	_ = x
	{
		var v p12.Identity = x.Own
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v p12.Node = x.At
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p22.Yielding{Own: x.Own, Other: x.Other, At: x.At, Asked: x.Asked}
	var _ map[p22.Yielding]bool
}
func _() {
	{
		var v func(dir string) error = p23.CheckDir
		_ = v
	}
}
func _() {
	{
		var v func(staging string, dir string) error = p23.CommitDir
		_ = v
	}
}
func _() {
	{
		var v error = p23.ErrStaged
		_ = v
	}
}
func _() {
	{
		var v func(from string, to string) error = p23.Rename
		_ = v
	}
}
func _() {
	{
		var v func(dir string) (staging string, err error) = p23.StageDir
		_ = v
	}
}
func _() {
	{
		var v func(dir string) string = p23.Staged
		_ = v
	}
}
func _() {
	{
		var v func(dir string) error = p23.SyncDir
		_ = v
	}
}
func _() {
	{
		var v func(path string, data []byte, perm p24.FileMode) error = p23.Write
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrBadRecord
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrConflict
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrLost
		_ = v
	}
}
func _(x *p25.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p25.File{Path: x.Path}
	var _ map[p25.File]bool
	{
		var v func(ctx p2.Context) (r p25.Record, err error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p25.Record, next p25.Record) error = x.Swap
		_ = v
	}
}
func _(x *p25.Grant) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	_ = p25.Grant{Number: x.Number, Note: x.Note}
	var _ map[p25.Grant]bool
}
func _(x *p25.HeldError) {
	_ = x
	{
		var v string = x.Owner
		_ = v
	}
	{
		var v p5.Duration = x.For
		_ = v
	}
	_ = p25.HeldError{Owner: x.Owner, For: x.For}
	var _ map[p25.HeldError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, s p25.Store, owner string, ttl p5.Duration, work func(ctx p2.Context, number uint64) error) error = p25.Hold
		_ = v
	}
}
func _(x *p25.Majority) {
	_ = x
	{
		var v p14.LeaseMajority = x.LeaseMajority
		_ = v
	}
	{
		var v p25.Store = x.Store
		_ = v
	}
	_ = p25.Majority{LeaseMajority: x.LeaseMajority, Store: x.Store}
	var _ map[p25.Majority]bool
	_ = p25.Majority.Lease
	_ = p25.Majority.Quorum
	_ = p25.Majority.String
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p12.View, have func(p12.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	const _ = p25.MaxText
}
func _() {
	{
		var v func(r p25.Register) p25.Store = p25.New
		_ = v
	}
}
func _(x *p25.Record) {
	_ = x
	{
		var v string = x.Owner
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v uint64 = x.Sequence
		_ = v
	}
	{
		var v p5.Duration = x.TTL
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	{
		var v string = x.Version
		_ = v
	}
	_ = p25.Record{Owner: x.Owner, Number: x.Number, Sequence: x.Sequence, TTL: x.TTL, Note: x.Note, Version: x.Version}
	var _ map[p25.Record]bool
}
func _(x p25.Register) {
	_ = x
	{
		var v func(ctx p2.Context) (p25.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p25.Record, next p25.Record) error = x.Swap
		_ = v
	}
}

type impl526Of4e52676e struct{}

func (impl526Of4e52676e) Load(ctx p2.Context) (p25.Record, error)                    { panic(0) }
func (impl526Of4e52676e) Swap(ctx p2.Context, old p25.Record, next p25.Record) error { panic(0) }
func _()                                                                             { var _ p25.Register = impl526Of4e52676e{} }
func _(x p25.Store) {
	_ = x
	{
		var v func(ctx p2.Context, owner string, ttl p5.Duration) (p25.Grant, error) = x.Acquire
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string) error = x.Release
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string, ttl p5.Duration, note string) (p25.Grant, error) = x.Renew
		_ = v
	}
}

type impl527Of4e52676e struct{}

func (impl527Of4e52676e) Acquire(ctx p2.Context, owner string, ttl p5.Duration) (p25.Grant, error) {
	panic(0)
}
func (impl527Of4e52676e) Release(ctx p2.Context, owner string) error { panic(0) }
func (impl527Of4e52676e) Renew(ctx p2.Context, owner string, ttl p5.Duration, note string) (p25.Grant, error) {
	panic(0)
}
func _() { var _ p25.Store = impl527Of4e52676e{} }
func _(x *p26.Conn) {
	_ = x
	{
		var v p27.Conn = x.Conn
		_ = v
	}
	_ = p26.Conn{Conn: x.Conn}
	_ = p26.Conn.Close
	_ = p26.Conn.LocalAddr
	_ = p26.Conn.RemoteAddr
	_ = p26.Conn.SetDeadline
	_ = p26.Conn.SetReadDeadline
	_ = p26.Conn.SetWriteDeadline
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() p27.Addr = x.LocalAddr
		_ = v
	}
	{
		var v func(b []byte) (int, error) = x.Read
		_ = v
	}
	{
		var v func() p27.Addr = x.RemoteAddr
		_ = v
	}
	{
		var v func(t p5.Time) error = x.SetDeadline
		_ = v
	}
	{
		var v func(t p5.Time) error = x.SetReadDeadline
		_ = v
	}
	{
		var v func(t p5.Time) error = x.SetWriteDeadline
		_ = v
	}
	{
		var v func(b []byte) (int, error) = x.TryRead
		_ = v
	}
	{
		var v func(b []byte) (int, error) = x.Write
		_ = v
	}
}
func _() {
	{
		var v func(conn p27.Conn) p27.Conn = p26.New
		_ = v
	}
}
func _() {
	{
		var v func(file []byte) string = p28.Decode
		_ = v
	}
}
func _() {
	const _ = p29.CodeAddress
	_ = p29.CodeAddress + ""
}
func _() {
	const _ = p29.CodeBusy
	_ = p29.CodeBusy + ""
}
func _() {
	const _ = p29.CodeCertificate
	_ = p29.CodeCertificate + ""
}
func _() {
	const _ = p29.CodeClosing
	_ = p29.CodeClosing + ""
}
func _() {
	const _ = p29.CodeCluster
	_ = p29.CodeCluster + ""
}
func _() {
	const _ = p29.CodeMalformed
	_ = p29.CodeMalformed + ""
}
func _() {
	const _ = p29.CodeProtocol
	_ = p29.CodeProtocol + ""
}
func _() {
	const _ = p29.CodeRemoved
	_ = p29.CodeRemoved + ""
}
func _() {
	const _ = p29.CodeSecret
	_ = p29.CodeSecret + ""
}
func _() {
	const _ = p29.CodeTLS
	_ = p29.CodeTLS + ""
}
func _() {
	const _ = p29.CodeUID
	_ = p29.CodeUID + ""
}
func _() {
	const _ = p29.CodeVersion
	_ = p29.CodeVersion + ""
}
func _(x p29.Codec) {
	_ = x
	{
		var v func(b []byte, typ string, msg any) ([]byte, error) = x.Append
		_ = v
	}
	{
		var v func(typ string, payload []byte) (any, error) = x.Decode
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func(msg any) (typ string, ok bool) = x.TypeOf
		_ = v
	}
}

type impl543Of4e52676e struct{}

func (impl543Of4e52676e) Append(b []byte, typ string, msg any) ([]byte, error) { panic(0) }
func (impl543Of4e52676e) Decode(typ string, payload []byte) (any, error)       { panic(0) }
func (impl543Of4e52676e) Name() string                                         { panic(0) }
func (impl543Of4e52676e) TypeOf(msg any) (typ string, ok bool)                 { panic(0) }
func _()                                                                       { var _ p29.Codec = impl543Of4e52676e{} }
func _(x p29.Compression) {
	_ = x
	{
		var v func(dst []byte, src []byte) []byte = x.Compress
		_ = v
	}
	{
		var v func(dst []byte, src []byte, limit int) ([]byte, error) = x.Decompress
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
}

type impl544Of4e52676e struct{}

func (impl544Of4e52676e) Compress(dst []byte, src []byte) []byte                       { panic(0) }
func (impl544Of4e52676e) Decompress(dst []byte, src []byte, limit int) ([]byte, error) { panic(0) }
func (impl544Of4e52676e) Name() string                                                 { panic(0) }
func _()                                                                               { var _ p29.Compression = impl544Of4e52676e{} }
func _(x *p29.Config) {
	_ = x
	{
		var v func(ctx p2.Context, address string) (p27.Conn, error) = x.Dial
		_ = v
	}
	{
		var v *p30.Config = x.TLS
		_ = v
	}
	{
		var v p29.TLSFiles = x.TLSFiles
		_ = v
	}
	{
		var v []string = x.Secrets
		_ = v
	}
	{
		var v string = x.SecretFile
		_ = v
	}
	{
		var v bool = x.Plaintext
		_ = v
	}
	{
		var v []string = x.Expose
		_ = v
	}
	{
		var v *p4.Logger = x.Logger
		_ = v
	}
	{
		var v int = x.UserLanes
		_ = v
	}
	{
		var v p5.Duration = x.IdleTimeout
		_ = v
	}
	{
		var v p5.Duration = x.ControlIdleTimeout
		_ = v
	}
	{
		var v p5.Duration = x.ForgetAfter
		_ = v
	}
	{
		var v []p29.Codec = x.Codecs
		_ = v
	}
	{
		var v []p29.Compression = x.Compressions
		_ = v
	}
	{
		var v int = x.CompressBytes
		_ = v
	}
	{
		var v func(p29.Frame) = x.Dump
		_ = v
	}
	{
		var v int = x.MaxMessage
		_ = v
	}
	{
		var v int = x.QueueBytes
		_ = v
	}
	{
		var v int = x.ControlMessages
		_ = v
	}
	{
		var v int = x.ControlBytes
		_ = v
	}
	{
		var v p5.Duration = x.DialTimeout
		_ = v
	}
	{
		var v p5.Duration = x.HandshakeTimeout
		_ = v
	}
	{
		var v p5.Duration = x.SilenceTimeout
		_ = v
	}
	{
		var v p5.Duration = x.SpawnTimeout
		_ = v
	}
	{
		var v p5.Duration = x.AckTimeout
		_ = v
	}
	{
		var v p5.Duration = x.BackoffMin
		_ = v
	}
	{
		var v p5.Duration = x.BackoffMax
		_ = v
	}
	{
		var v int = x.MaxConns
		_ = v
	}
	{
		var v int = x.MaxHandshakes
		_ = v
	}
	{
		var v int = x.MaxPeers
		_ = v
	}
	{
		var v int = x.MaxConnsPerHost
		_ = v
	}
	{
		var v int = x.MaxHandshakesPerHost
		_ = v
	}
	{
		var v int = x.MaxWatches
		_ = v
	}
	_ = p29.Config{Dial: x.Dial, TLS: x.TLS, TLSFiles: x.TLSFiles, Secrets: x.Secrets, SecretFile: x.SecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Logger: x.Logger, UserLanes: x.UserLanes, IdleTimeout: x.IdleTimeout, ControlIdleTimeout: x.ControlIdleTimeout, ForgetAfter: x.ForgetAfter, Codecs: x.Codecs, Compressions: x.Compressions, CompressBytes: x.CompressBytes, Dump: x.Dump, MaxMessage: x.MaxMessage, QueueBytes: x.QueueBytes, ControlMessages: x.ControlMessages, ControlBytes: x.ControlBytes, DialTimeout: x.DialTimeout, HandshakeTimeout: x.HandshakeTimeout, SilenceTimeout: x.SilenceTimeout, SpawnTimeout: x.SpawnTimeout, AckTimeout: x.AckTimeout, BackoffMin: x.BackoffMin, BackoffMax: x.BackoffMax, MaxConns: x.MaxConns, MaxHandshakes: x.MaxHandshakes, MaxPeers: x.MaxPeers, MaxConnsPerHost: x.MaxConnsPerHost, MaxHandshakesPerHost: x.MaxHandshakesPerHost, MaxWatches: x.MaxWatches}
	_ = p29.Config.Check
	{
		var v func(self string) error = x.Check
		_ = v
	}
}
func _() {
	{
		var v func(sys *p6.System, cfg p29.Config) (*p29.Remote, error) = p29.Connect
		_ = v
	}
}
func _(x *p29.Drops) {
	_ = x
	{
		var v uint64 = x.Full
		_ = v
	}
	{
		var v uint64 = x.NodeRemoved
		_ = v
	}
	{
		var v uint64 = x.NotPortable
		_ = v
	}
	{
		var v uint64 = x.Other
		_ = v
	}
	_ = p29.Drops{Full: x.Full, NodeRemoved: x.NodeRemoved, NotPortable: x.NotPortable, Other: x.Other}
	var _ map[p29.Drops]bool
}
func _() {
	{
		var v error = p29.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p29.ErrLost
		_ = v
	}
}
func _() {
	{
		var v error = p29.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p29.ErrQueueFull
		_ = v
	}
}
func _() {
	{
		var v error = p29.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p29.ErrUnknownType
		_ = v
	}
}
func _() {
	const _ = p29.FailureBusy
	_ = p29.FailureBusy + ""
}
func _() {
	const _ = p29.FailurePanic
	_ = p29.FailurePanic + ""
}
func _() {
	const _ = p29.FailureSpawn
	_ = p29.FailureSpawn + ""
}
func _() {
	const _ = p29.FailureTimeout
	_ = p29.FailureTimeout + ""
}
func _(x *p29.Frame) {
	_ = x
	{
		var v string = x.Peer
		_ = v
	}
	{
		var v bool = x.Written
		_ = v
	}
	{
		var v string = x.Lane
		_ = v
	}
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v int = x.Bytes
		_ = v
	}
	{
		var v func() string = x.Text
		_ = v
	}
	_ = p29.Frame{Peer: x.Peer, Written: x.Written, Lane: x.Lane, Kind: x.Kind, Bytes: x.Bytes, Text: x.Text}
}
func _(x *p29.IncarnationError) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.Want
		_ = v
	}
	{
		var v uint64 = x.Got
		_ = v
	}
	_ = p29.IncarnationError{Address: x.Address, Want: x.Want, Got: x.Got}
	var _ map[p29.IncarnationError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(types map[string]any) p29.Codec = p29.JSON
		_ = v
	}
}
func _(x *p29.LaneStats) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v bool = x.Up
		_ = v
	}
	{
		var v uint64 = x.Connects
		_ = v
	}
	{
		var v uint64 = x.Sent
		_ = v
	}
	{
		var v uint64 = x.SentBytes
		_ = v
	}
	{
		var v uint64 = x.Received
		_ = v
	}
	{
		var v uint64 = x.Fragments
		_ = v
	}
	{
		var v uint64 = x.PackedFrom
		_ = v
	}
	{
		var v uint64 = x.PackedTo
		_ = v
	}
	{
		var v p5.Duration = x.AckLatency
		_ = v
	}
	_ = p29.LaneStats{Name: x.Name, Up: x.Up, Connects: x.Connects, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, Fragments: x.Fragments, PackedFrom: x.PackedFrom, PackedTo: x.PackedTo, AckLatency: x.AckLatency}
	var _ map[p29.LaneStats]bool
}
func _() {
	{
		var v func(sys *p6.System, ln p27.Listener, cfg p29.Config) (*p29.Remote, error) = p29.Listen
		_ = v
	}
}
func _(x *p29.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p29.Node{Address: x.Address, UID: x.UID}
	var _ map[p29.Node]bool
}
func _(x *p29.PeerStats) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	{
		var v bool = x.Removed
		_ = v
	}
	{
		var v int = x.Queued
		_ = v
	}
	{
		var v p29.Drops = x.Dropped
		_ = v
	}
	{
		var v []p29.LaneStats = x.Lanes
		_ = v
	}
	_ = p29.PeerStats{Address: x.Address, UID: x.UID, Removed: x.Removed, Queued: x.Queued, Dropped: x.Dropped, Lanes: x.Lanes}
}
func _(x *p29.RefusedError) {
	_ = x
	{
		var v string = x.Code
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p29.RefusedError{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p29.RefusedError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p29.Remote) {
	_ = x
	_ = p29.Remote{}
	{
		var v func(ctx p2.Context) error = x.Close
		_ = v
	}
	{
		var v func(names ...string) = x.Expose
		_ = v
	}
	{
		var v func(service string, s p29.Service) = x.Handle
		_ = v
	}
	{
		var v func(n p29.Node) = x.Known
		_ = v
	}
	{
		var v func() []p29.PeerStats = x.PeerStats
		_ = v
	}
	{
		var v func(to p29.Node, service string, payload []byte) = x.Post
		_ = v
	}
	{
		var v func(n p29.Node) = x.Removed
		_ = v
	}
	{
		var v func(ln p27.Listener) (*p29.Remote, error) = x.Reopen
		_ = v
	}
	{
		var v func() p29.Stats = x.Stats
		_ = v
	}
	{
		var v func(ln p27.Listener) (*p29.Remote, error) = x.Succeed
		_ = v
	}
}
func _(x *p29.Service) {
	_ = x
	{
		var v func(from p29.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(to p29.Node, payload []byte, err error) = x.Failed
		_ = v
	}
	_ = p29.Service{Receive: x.Receive, Failed: x.Failed}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, r *p29.Remote, address string, k p6.Kind[M], id string, name string) (p6.Ref[M], error) = p29.Spawn[M]
		_ = v
	}
}
func _(x *p29.Stats) {
	_ = x
	{
		var v int = x.Peers
		_ = v
	}
	{
		var v int = x.Inbound
		_ = v
	}
	{
		var v int = x.Outbound
		_ = v
	}
	{
		var v uint64 = x.Accepted
		_ = v
	}
	{
		var v uint64 = x.Dialled
		_ = v
	}
	{
		var v uint64 = x.Failed
		_ = v
	}
	{
		var v uint64 = x.Refused
		_ = v
	}
	{
		var v uint64 = x.Malformed
		_ = v
	}
	{
		var v uint64 = x.Sent
		_ = v
	}
	{
		var v uint64 = x.SentBytes
		_ = v
	}
	{
		var v uint64 = x.Received
		_ = v
	}
	{
		var v uint64 = x.ReceivedBytes
		_ = v
	}
	{
		var v uint64 = x.Resent
		_ = v
	}
	{
		var v uint64 = x.Overflow
		_ = v
	}
	{
		var v uint64 = x.Undelivered
		_ = v
	}
	{
		var v uint64 = x.Undecodable
		_ = v
	}
	{
		var v uint64 = x.Panics
		_ = v
	}
	{
		var v uint64 = x.NotExposed
		_ = v
	}
	{
		var v uint64 = x.Control
		_ = v
	}
	{
		var v uint64 = x.ControlFailed
		_ = v
	}
	{
		var v uint64 = x.ControlDropped
		_ = v
	}
	{
		var v uint64 = x.UnknownServices
		_ = v
	}
	_ = p29.Stats{Peers: x.Peers, Inbound: x.Inbound, Outbound: x.Outbound, Accepted: x.Accepted, Dialled: x.Dialled, Failed: x.Failed, Refused: x.Refused, Malformed: x.Malformed, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, ReceivedBytes: x.ReceivedBytes, Resent: x.Resent, Overflow: x.Overflow, Undelivered: x.Undelivered, Undecodable: x.Undecodable, Panics: x.Panics, NotExposed: x.NotExposed, Control: x.Control, ControlFailed: x.ControlFailed, ControlDropped: x.ControlDropped, UnknownServices: x.UnknownServices}
	var _ map[p29.Stats]bool
}
func _(x *p29.TLSFiles) {
	_ = x
	{
		var v string = x.Cert
		_ = v
	}
	{
		var v string = x.Key
		_ = v
	}
	{
		var v string = x.CA
		_ = v
	}
	_ = p29.TLSFiles{Cert: x.Cert, Key: x.Key, CA: x.CA}
	var _ map[p29.TLSFiles]bool
}
func _() {
	{
		var v func(name string, cfg p29.Config) (string, error) = p29.TunnelAddress
		_ = v
	}
}
func _(x *p29.Undecoded) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v []byte = x.Payload
		_ = v
	}
	_ = p29.Undecoded{Type: x.Type, Payload: x.Payload}
	{
		var v func() string = x.WireType
		_ = v
	}
}
func _(x *p31.Config) {
	_ = x
	{
		var v p31.Source = x.Source
		_ = v
	}
	{
		var v p5.Duration = x.Every
		_ = v
	}
	{
		var v p5.Duration = x.Margin
		_ = v
	}
	{
		var v p5.Duration = x.Timeout
		_ = v
	}
	{
		var v p5.Duration = x.Backoff
		_ = v
	}
	{
		var v *p4.Logger = x.Logger
		_ = v
	}
	{
		var v func(error) = x.Failed
		_ = v
	}
	_ = p31.Config{Source: x.Source, Every: x.Every, Margin: x.Margin, Timeout: x.Timeout, Backoff: x.Backoff, Logger: x.Logger, Failed: x.Failed}
	_ = p31.Config.Validate
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p31.DNS) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v int = x.Port
		_ = v
	}
	{
		var v string = x.Server
		_ = v
	}
	_ = p31.DNS{Name: x.Name, Port: x.Port, Server: x.Server}
	var _ map[p31.DNS]bool
	_ = p31.DNS.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p31.ErrBadList
		_ = v
	}
}
func _() {
	{
		var v error = p31.ErrConfig
		_ = v
	}
}
func _(x *p31.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p31.File{Path: x.Path}
	var _ map[p31.File]bool
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	const _ = p31.Limit
}
func _(x *p31.List) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Stable
		_ = v
	}
	_ = p31.List{Addresses: x.Addresses, Stable: x.Stable}
}
func _() {
	{
		var v func(list []string) []string = p31.OneFamily
		_ = v
	}
}
func _(x *p31.SRV) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Server
		_ = v
	}
	_ = p31.SRV{Name: x.Name, Server: x.Server}
	var _ map[p31.SRV]bool
	_ = p31.SRV.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _(x p31.Source) {
	_ = x
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}

type impl582Of4e52676e struct{}

func (impl582Of4e52676e) Discover(ctx p2.Context) ([]string, error) { panic(0) }
func _()                                                            { var _ p31.Source = impl582Of4e52676e{} }
func _(x *p31.Static) {
	_ = x
	{
		var v []string = ([]string)(*x)
		_ = p31.Static(v)
	}
	_ = p31.Static.Discover
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p31.Config, changed func(p31.List)) error = p31.Watch
		_ = v
	}
}
func _() {
	{
		var v p32.Phase = p32.AfterLeave
		_ = v
	}
}
func _(x p32.Attached) {
	_ = x
	{
		var v func(fenced bool) = x.Fenced
		_ = v
	}
	{
		var v func() = x.Leaving
		_ = v
	}
	{
		var v func(from p12.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Removed
		_ = v
	}
	{
		var v func(to p12.Node, payload []byte, err error) = x.SendFailed
		_ = v
	}
	{
		var v func(ctx p2.Context) = x.Stop
		_ = v
	}
	{
		var v func(now p5.Time) (next p5.Time) = x.Tick
		_ = v
	}
	{
		var v func(v p32.ViewActive) = x.ViewActive
		_ = v
	}
}

type impl586Of4e52676e struct{}

func (impl586Of4e52676e) Fenced(fenced bool)                                { panic(0) }
func (impl586Of4e52676e) Leaving()                                          { panic(0) }
func (impl586Of4e52676e) Receive(from p12.Node, payload []byte)             { panic(0) }
func (impl586Of4e52676e) Removed(ctx p2.Context) error                      { panic(0) }
func (impl586Of4e52676e) SendFailed(to p12.Node, payload []byte, err error) { panic(0) }
func (impl586Of4e52676e) Stop(ctx p2.Context)                               { panic(0) }
func (impl586Of4e52676e) Tick(now p5.Time) (next p5.Time)                   { panic(0) }
func (impl586Of4e52676e) ViewActive(v p32.ViewActive)                       { panic(0) }
func _()                                                                    { var _ p32.Attached = impl586Of4e52676e{} }
func _() {
	{
		var v p32.Phase = p32.BeforeLeave
		_ = v
	}
}
func _(x *p32.Config) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Listen
		_ = v
	}
	{
		var v string = x.Advertise
		_ = v
	}
	{
		var v []string = x.Seeds
		_ = v
	}
	{
		var v bool = x.Symmetric
		_ = v
	}
	{
		var v p31.Config = x.Discovery
		_ = v
	}
	{
		var v int = x.Expect
		_ = v
	}
	{
		var v bool = x.FoundAlone
		_ = v
	}
	{
		var v []string = x.Roles
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	{
		var v string = x.Version
		_ = v
	}
	{
		var v map[string]string = x.Meta
		_ = v
	}
	{
		var v bool = x.NonVoting
		_ = v
	}
	{
		var v *p30.Config = x.TLS
		_ = v
	}
	{
		var v p29.TLSFiles = x.TLSFiles
		_ = v
	}
	{
		var v []string = x.JoinSecrets
		_ = v
	}
	{
		var v string = x.JoinSecretFile
		_ = v
	}
	{
		var v bool = x.Plaintext
		_ = v
	}
	{
		var v []string = x.Expose
		_ = v
	}
	{
		var v p29.Config = x.Transport
		_ = v
	}
	{
		var v []p32.Service = x.Services
		_ = v
	}
	{
		var v p16.Kind = x.Gossip
		_ = v
	}
	{
		var v int = x.GossipFanout
		_ = v
	}
	{
		var v map[string]string = x.Settings
		_ = v
	}
	{
		var v []string = x.OptionalSettings
		_ = v
	}
	{
		var v bool = x.ReportIslands
		_ = v
	}
	{
		var v p14.Strategy = x.Downing
		_ = v
	}
	{
		var v int = x.MinMembers
		_ = v
	}
	{
		var v map[string]int = x.MinByRole
		_ = v
	}
	{
		var v p21.Timing = x.Timing
		_ = v
	}
	{
		var v p21.Timing = x.NextTiming
		_ = v
	}
	{
		var v p14.Strategy = x.NextDowning
		_ = v
	}
	{
		var v bool = x.FinalizeUpgrades
		_ = v
	}
	{
		var v p5.Duration = x.LeaveTimeout
		_ = v
	}
	{
		var v bool = x.StopWhenRemoved
		_ = v
	}
	{
		var v *p4.Logger = x.Logger
		_ = v
	}
	{
		var v p7.Tracer = x.Tracer
		_ = v
	}
	_ = x.Harness
	_ = p32.Config{Name: x.Name, Listen: x.Listen, Advertise: x.Advertise, Seeds: x.Seeds, Symmetric: x.Symmetric, Discovery: x.Discovery, Expect: x.Expect, FoundAlone: x.FoundAlone, Roles: x.Roles, Zone: x.Zone, Version: x.Version, Meta: x.Meta, NonVoting: x.NonVoting, TLS: x.TLS, TLSFiles: x.TLSFiles, JoinSecrets: x.JoinSecrets, JoinSecretFile: x.JoinSecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Transport: x.Transport, Services: x.Services, Gossip: x.Gossip, GossipFanout: x.GossipFanout, Settings: x.Settings, OptionalSettings: x.OptionalSettings, ReportIslands: x.ReportIslands, Downing: x.Downing, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Timing: x.Timing, NextTiming: x.NextTiming, NextDowning: x.NextDowning, FinalizeUpgrades: x.FinalizeUpgrades, LeaveTimeout: x.LeaveTimeout, StopWhenRemoved: x.StopWhenRemoved, Logger: x.Logger, Tracer: x.Tracer, Harness: x.Harness}
}
func _(x *p32.Description) {
	_ = x
	{
		var v []string = x.Roles
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	{
		var v string = x.Version
		_ = v
	}
	{
		var v map[string]string = x.Meta
		_ = v
	}
	_ = p32.Description{Roles: x.Roles, Zone: x.Zone, Version: x.Version, Meta: x.Meta}
}
func _() {
	{
		var v error = p32.ErrInterrupted
		_ = v
	}
}
func _() {
	{
		var v error = p32.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p32.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p32.ErrStopped
		_ = v
	}
}
func _(x p32.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p32.Phase = p32.HandedOver
		_ = v
	}
}
func _(x *p32.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v int = x.Size
		_ = v
	}
	{
		var v int = x.Own
		_ = v
	}
	{
		var v string = x.Plan
		_ = v
	}
	_ = p32.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p32.IslandDetected]bool
	_ = p32.IslandDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p32.LeaderChanged{Leader: x.Leader}
	var _ map[p32.LeaderChanged]bool
	_ = p32.LeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.Member) {
	_ = x
	{
		var v p12.Node = x.Node
		_ = v
	}
	{
		var v p12.Status = x.Status
		_ = v
	}
	{
		var v bool = x.Reachable
		_ = v
	}
	{
		var v uint64 = x.UpNumber
		_ = v
	}
	{
		var v p12.Info = x.Info
		_ = v
	}
	_ = p32.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	_ = p32.Member.AppendBinary
	_ = p32.Member.Compare
	_ = p32.Member.IsZero
	_ = p32.Member.Older
	_ = p32.Member.String
	_ = p32.Member.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p12.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p21.Member) bool = x.Older
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p32.MemberChanged) {
	_ = x
	{
		var v p21.Member = x.Member
		_ = v
	}
	{
		var v p12.Status = x.Previous
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p32.MemberChanged{Member: x.Member, Previous: x.Previous, Cause: x.Cause}
	_ = p32.MemberChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.Node) {
	_ = x
	_ = p32.Node{}
	{
		var v func(ctx p2.Context) error = x.Alive
		_ = v
	}
	{
		var v func(name string, s p32.Attached) error = x.Attach
		_ = v
	}
	{
		var v func(name string) p32.Attached = x.Attachment
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(service string) bool = x.ClusterHasData
		_ = v
	}
	{
		var v func(key string, value string) error = x.Compare
		_ = v
	}
	{
		var v func() bool = x.DataGivenUp
		_ = v
	}
	{
		var v func(ctx p2.Context, d p32.Description) error = x.Describe
		_ = v
	}
	{
		var v func() p32.Description = x.Description
		_ = v
	}
	{
		var v func() <-chan struct{} = x.Done
		_ = v
	}
	{
		var v func(ctx p2.Context, address string) error = x.Down
		_ = v
	}
	{
		var v func(service string) = x.Drained
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func(ctx p2.Context) p13.Seq[p32.Event] = x.Events
		_ = v
	}
	{
		var v func(names ...string) = x.Expose
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.FinalizeUpgrade
		_ = v
	}
	{
		var v func() uint32 = x.Finalized
		_ = v
	}
	{
		var v func() error = x.Healthy
		_ = v
	}
	{
		var v func(kind string) error = x.Host
		_ = v
	}
	{
		var v func(service string, id string) error = x.KeepsData
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Leave
		_ = v
	}
	{
		var v func() bool = x.MayAct
		_ = v
	}
	{
		var v func(p p32.Phase, name string, task func(ctx p2.Context) error) (cancel func()) = x.OnLeave
		_ = v
	}
	{
		var v func() (e p32.SeparateClusterDetected, ok bool) = x.OtherCluster
		_ = v
	}
	{
		var v func() []p29.PeerStats = x.PeerStats
		_ = v
	}
	{
		var v func(service string) = x.Poke
		_ = v
	}
	{
		var v func(to p12.Node, service string, payload []byte) = x.Post
		_ = v
	}
	{
		var v func(key string, value string) error = x.Publish
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Ready
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Recover
		_ = v
	}
	{
		var v func(bytes int) error = x.RequireMessageSize
		_ = v
	}
	{
		var v func(version uint32) error = x.RequireProtocol
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Run
		_ = v
	}
	{
		var v func() p32.Member = x.Self
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Shutdown
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func() p21.Timing = x.Timing
		_ = v
	}
	{
		var v func() p29.Stats = x.TransportStats
		_ = v
	}
	{
		var v func() p32.View = x.View
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Yield
		_ = v
	}
}
func _() {
	{
		var v func(s *p6.System) *p32.Node = p32.NodeOf
		_ = v
	}
}
func _(x *p32.Phase) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p32.Phase(v)
	}
	var _ map[p32.Phase]bool
	_ = p32.Phase.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.ReachabilityChanged) {
	_ = x
	{
		var v p21.Member = x.Member
		_ = v
	}
	_ = p32.ReachabilityChanged{Member: x.Member}
	_ = p32.ReachabilityChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.RefusedError) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v string = x.Reason
		_ = v
	}
	_ = p32.RefusedError{By: x.By, Reason: x.Reason}
	var _ map[p32.RefusedError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p32.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p32.SelfRemoved{Cause: x.Cause}
	var _ map[p32.SelfRemoved]bool
	_ = p32.SelfRemoved.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.SeparateClusterDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p12.Identity = x.Other
		_ = v
	}
	{
		var v int = x.Size
		_ = v
	}
	{
		var v int = x.Own
		_ = v
	}
	{
		var v string = x.Plan
		_ = v
	}
	_ = p32.SeparateClusterDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p32.SeparateClusterDetected]bool
	_ = p32.SeparateClusterDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p32.Service) {
	_ = x
	{
		var v func(n *p32.Node) error = x.Install
		_ = v
	}
}

type impl607Of4e52676e struct{}

func (impl607Of4e52676e) Install(n *p32.Node) error { panic(0) }
func _()                                            { var _ p32.Service = impl607Of4e52676e{} }
func _(x *p32.Snapshot) {
	_ = x
	{
		var v p12.Identity = x.Identity
		_ = v
	}
	{
		var v p12.Node = x.Self
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v bool = x.Converged
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Open
		_ = v
	}
	{
		var v p21.Lease = x.Lease
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	{
		var v []p21.Member = x.Members
		_ = v
	}
	{
		var v []p14.Link = x.BrokenLinks
		_ = v
	}
	{
		var v []p21.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p32.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Finalized: x.Finalized, Members: x.Members, BrokenLinks: x.BrokenLinks, RoleLeaders: x.RoleLeaders}
	_ = p32.Snapshot.ByAge
	_ = p32.Snapshot.LeaderOf
	_ = p32.Snapshot.Oldest
	_ = p32.Snapshot.String
	{
		var v func() []p21.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p21.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, n *p32.Node, address string, k p6.Kind[M], id string, name string) (p6.Ref[M], error) = p32.Spawn[M]
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p32.Config) (*p32.Node, error) = p32.Start
		_ = v
	}
}
func _(x p32.Starting) {
	_ = x
	{
		var v func() string = x.Waiting
		_ = v
	}
}

type impl611Of4e52676e struct{}

func (impl611Of4e52676e) Waiting() string { panic(0) }
func _()                                  { var _ p32.Starting = impl611Of4e52676e{} }
func _() {
	{
		var v func(ctx p2.Context) (first p2.Context, second <-chan struct{}, release func()) = p32.UntilSignal
		_ = v
	}
}
func _(x *p32.View) {
	_ = x
	{
		var v string = x.ClusterID
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v bool = x.Converged
		_ = v
	}
	{
		var v []p32.Member = x.Members
		_ = v
	}
	{
		var v uint64 = x.Branch
		_ = v
	}
	_ = p32.View{ClusterID: x.ClusterID, Leader: x.Leader, Converged: x.Converged, Members: x.Members, Branch: x.Branch}
}
func _(x *p32.ViewActive) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v []p21.Member = x.Members
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v uint32 = x.Finalized
		_ = v
	}
	_ = p32.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members, Protocol: x.Protocol, Finalized: x.Finalized}
	_ = p32.ViewActive.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p32.WaitingError) {
	_ = x
	{
		var v string = x.For
		_ = v
	}
	{
		var v error = x.Cause
		_ = v
	}
	_ = p32.WaitingError{For: x.For, Cause: x.Cause}
	var _ map[p32.WaitingError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x p34.Copied) {
	_ = x
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() bool = x.Copied
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
}

type impl616Of4e52676e struct{}

func (impl616Of4e52676e) Adopt() error                        { panic(0) }
func (impl616Of4e52676e) Apply(ops []p34.Op, sync bool) error { panic(0) }
func (impl616Of4e52676e) Close() error                        { panic(0) }
func (impl616Of4e52676e) Copied() bool                        { panic(0) }
func (impl616Of4e52676e) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p34.Copied = impl616Of4e52676e{} }
func _() {
	{
		var v func(key []byte) p34.Op = p34.Delete
		_ = v
	}
}
func _() {
	{
		var v func(from []byte, to []byte) p34.Op = p34.DeleteRange
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrLocked
		_ = v
	}
}
func _(x *p34.Memory) {
	_ = x
	{
		var v func(ops []p34.Op, sync bool) error = x.Fault
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p34.Memory{Fault: x.Fault, Limit: x.Limit}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() bool = x.Copied
		_ = v
	}
	{
		var v func() *p34.Memory = x.Copy
		_ = v
	}
	{
		var v func() = x.Crash
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
	{
		var v func() int = x.Size
		_ = v
	}
	{
		var v func() (p34.Space, error) = x.Space
		_ = v
	}
}
func _(x *p34.Op) {
	_ = x
	{
		var v []byte = x.Key
		_ = v
	}
	{
		var v []byte = x.Value
		_ = v
	}
	{
		var v []byte = x.To
		_ = v
	}
	_ = p34.Op{Key: x.Key, Value: x.Value, To: x.To}
}
func _() {
	{
		var v func(key []byte, value []byte) p34.Op = p34.Put
		_ = v
	}
}
func _() {
	{
		var v func(s p34.Store, from []byte, to []byte, f func(key []byte, value []byte) error) error = p34.RangeBack
		_ = v
	}
}
func _(x p34.ReverseRanger) {
	_ = x
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.RangeBack
		_ = v
	}
}

type impl625Of4e52676e struct{}

func (impl625Of4e52676e) Apply(ops []p34.Op, sync bool) error { panic(0) }
func (impl625Of4e52676e) Close() error                        { panic(0) }
func (impl625Of4e52676e) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl625Of4e52676e) RangeBack(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p34.ReverseRanger = impl625Of4e52676e{} }
func _(x *p34.Space) {
	_ = x
	{
		var v int64 = x.Used
		_ = v
	}
	{
		var v int64 = x.Free
		_ = v
	}
	{
		var v int64 = x.Fragmented
		_ = v
	}
	_ = p34.Space{Used: x.Used, Free: x.Free, Fragmented: x.Fragmented}
	var _ map[p34.Space]bool
}
func _(x p34.SpaceReporter) {
	_ = x
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
	{
		var v func() (p34.Space, error) = x.Space
		_ = v
	}
}

type impl627Of4e52676e struct{}

func (impl627Of4e52676e) Apply(ops []p34.Op, sync bool) error { panic(0) }
func (impl627Of4e52676e) Close() error                        { panic(0) }
func (impl627Of4e52676e) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl627Of4e52676e) Space() (p34.Space, error) { panic(0) }
func _()                                            { var _ p34.SpaceReporter = impl627Of4e52676e{} }
func _(x p34.Store) {
	_ = x
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
}

type impl628Of4e52676e struct{}

func (impl628Of4e52676e) Apply(ops []p34.Op, sync bool) error { panic(0) }
func (impl628Of4e52676e) Close() error                        { panic(0) }
func (impl628Of4e52676e) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p34.Store = impl628Of4e52676e{} }
func _(x p34.Volatile) {
	_ = x
	{
		var v func(ops []p34.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
	{
		var v func() = x.Volatile
		_ = v
	}
}

type impl629Of4e52676e struct{}

func (impl629Of4e52676e) Apply(ops []p34.Op, sync bool) error { panic(0) }
func (impl629Of4e52676e) Close() error                        { panic(0) }
func (impl629Of4e52676e) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl629Of4e52676e) Volatile() { panic(0) }
func _()                            { var _ p34.Volatile = impl629Of4e52676e{} }
func _() {
	{
		var v error = p35.ErrBadName
		_ = v
	}
}
func _() {
	{
		var v error = p35.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p35.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p35.ErrNotLocal
		_ = v
	}
}
func _() {
	{
		var v func(opts ...p35.Option) string = p35.GroupOf
		_ = v
	}
}
func _() {
	{
		var v func() p32.Service = p35.Host
		_ = v
	}
}
func _() {
	{
		var v func(name string) p35.Option = p35.InGroup
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, most int) ([]p35.TopicStats, error) = p35.Largest
		_ = v
	}
}
func _[M any](x *p35.Member[M]) {
	_ = x
	{
		var v p6.Ref[M] = x.Ref
		_ = v
	}
	{
		var v string = x.Node
		_ = v
	}
	{
		var v string = x.Group
		_ = v
	}
	{
		var v bool = x.Reachable
		_ = v
	}
	_ = p35.Member[M]{Ref: x.Ref, Node: x.Node, Group: x.Group, Reachable: x.Reachable}
}
func _[M any]() {
	{
		var v func(name string) p35.Topic[M] = p35.NewTopic[M]
		_ = v
	}
}
func _(x *p35.Option) {
	_ = x
}
func _[M any]() {
	{
		var v func(n *p32.Node, name string, t p35.Topic[M], r p6.Routing[M]) (p6.Ref[M], error) = p35.Router[M]
		_ = v
	}
}
func _(x *p35.Stats) {
	_ = x
	{
		var v int = x.Topics
		_ = v
	}
	{
		var v int = x.Subscriptions
		_ = v
	}
	_ = p35.Stats{Topics: x.Topics, Subscriptions: x.Subscriptions}
	var _ map[p35.Stats]bool
}
func _() {
	{
		var v func(n *p32.Node) (p35.Stats, error) = p35.StatsOf
		_ = v
	}
}
func _[M any](x *p35.Topic[M]) {
	_ = x
	_ = p35.Topic[M]{}
	var _ map[p35.Topic[M]]bool
	_ = p35.Topic[M].Members
	_ = p35.Topic[M].Name
	_ = p35.Topic[M].Publish
	_ = p35.Topic[M].Subscribe
	_ = p35.Topic[M].Unsubscribe
	{
		var v func(n *p32.Node) p13.Seq[p35.Member[M]] = x.Members
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func(n *p32.Node, m M) error = x.Publish
		_ = v
	}
	{
		var v func(n *p32.Node, who p6.Ref[M], opts ...p35.Option) error = x.Subscribe
		_ = v
	}
	{
		var v func(n *p32.Node, who p6.Ref[M]) error = x.Unsubscribe
		_ = v
	}
}
func _(x *p35.TopicStats) {
	_ = x
	{
		var v string = x.Topic
		_ = v
	}
	{
		var v int = x.Subscribers
		_ = v
	}
	{
		var v int = x.Groups
		_ = v
	}
	_ = p35.TopicStats{Topic: x.Topic, Subscribers: x.Subscribers, Groups: x.Groups}
	var _ map[p35.TopicStats]bool
}
func _() {
	{
		var v p36.Level = p36.All
		_ = v
	}
}
func _[V any](x *p36.Change[V]) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v V = x.Value
		_ = v
	}
	{
		var v bool = x.Deleted
		_ = v
	}
	{
		var v bool = x.Lost
		_ = v
	}
	_ = p36.Change[V]{Key: x.Key, Value: x.Value, Deleted: x.Deleted, Lost: x.Lost}
}
func _(x *p36.Counter) {
	_ = x
	_ = p36.Counter{}
	var _ map[p36.Counter]bool
	_ = p36.Counter.At
	{
		var v func(n *p32.Node) p36.CounterAt = x.At
		_ = v
	}
}
func _(x *p36.CounterAt) {
	_ = x
	_ = p36.CounterAt{}
	var _ map[p36.CounterAt]bool
	_ = p36.CounterAt.Add
	_ = p36.CounterAt.Value
	{
		var v func(n int64) error = x.Add
		_ = v
	}
	{
		var v func() (total int64) = x.Value
		_ = v
	}
}
func _() {
	{
		var v error = p36.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p36.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p36.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v p36.Level = p36.Here
		_ = v
	}
}
func _() {
	{
		var v func(opts ...p36.Option) p32.Service = p36.Host
		_ = v
	}
}
func _(x *p36.Level) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p36.Level(v)
	}
	var _ map[p36.Level]bool
}
func _[V any](x *p36.Map[V]) {
	_ = x
	_ = p36.Map[V]{}
	_ = p36.Map[V].At
	{
		var v func(n *p32.Node) p36.MapAt[V] = x.At
		_ = v
	}
}
func _[V any](x *p36.MapAt[V]) {
	_ = x
	_ = p36.MapAt[V]{}
	_ = p36.MapAt[V].All
	_ = p36.MapAt[V].Changes
	_ = p36.MapAt[V].Delete
	_ = p36.MapAt[V].DeleteAt
	_ = p36.MapAt[V].Get
	_ = p36.MapAt[V].GetAt
	_ = p36.MapAt[V].Set
	_ = p36.MapAt[V].SetAt
	{
		var v func() p13.Seq2[string, V] = x.All
		_ = v
	}
	{
		var v func(ctx p2.Context) p13.Seq[p36.Change[V]] = x.Changes
		_ = v
	}
	{
		var v func(key string) error = x.Delete
		_ = v
	}
	{
		var v func(ctx p2.Context, level p36.Level, key string) error = x.DeleteAt
		_ = v
	}
	{
		var v func(key string) (v V, ok bool) = x.Get
		_ = v
	}
	{
		var v func(ctx p2.Context, level p36.Level, key string) (v V, ok bool, err error) = x.GetAt
		_ = v
	}
	{
		var v func(key string, v V) error = x.Set
		_ = v
	}
	{
		var v func(ctx p2.Context, level p36.Level, key string, v V) error = x.SetAt
		_ = v
	}
}
func _() {
	{
		var v p36.Level = p36.Most
		_ = v
	}
}
func _() {
	{
		var v func(name string) p36.Counter = p36.NewCounter
		_ = v
	}
}
func _[V any]() {
	{
		var v func(name string) p36.Map[V] = p36.NewMap[V]
		_ = v
	}
}
func _[V any]() {
	{
		var v func(name string, merge func(a V, b V) V) p36.Map[V] = p36.NewMerged[V]
		_ = v
	}
}
func _() {
	{
		var v func(name string) p36.Set = p36.NewSet
		_ = v
	}
}
func _(x p36.Option) {
	_ = x
}
func _(x *p36.Set) {
	_ = x
	_ = p36.Set{}
	var _ map[p36.Set]bool
	_ = p36.Set.At
	{
		var v func(n *p32.Node) p36.SetAt = x.At
		_ = v
	}
}
func _(x *p36.SetAt) {
	_ = x
	_ = p36.SetAt{}
	var _ map[p36.SetAt]bool
	_ = p36.SetAt.Add
	_ = p36.SetAt.All
	_ = p36.SetAt.Has
	_ = p36.SetAt.Len
	_ = p36.SetAt.Remove
	{
		var v func(element string) error = x.Add
		_ = v
	}
	{
		var v func() p13.Seq[string] = x.All
		_ = v
	}
	{
		var v func(element string) (has bool) = x.Has
		_ = v
	}
	{
		var v func() (n int) = x.Len
		_ = v
	}
	{
		var v func(element string) error = x.Remove
		_ = v
	}
}
func _(x *p36.Stats) {
	_ = x
	{
		var v int = x.Keys
		_ = v
	}
	{
		var v int = x.Bytes
		_ = v
	}
	{
		var v string = x.StoreFault
		_ = v
	}
	_ = p36.Stats{Keys: x.Keys, Bytes: x.Bytes, StoreFault: x.StoreFault}
	var _ map[p36.Stats]bool
}
func _() {
	{
		var v func(n *p32.Node) (p36.Stats, error) = p36.StatsOf
		_ = v
	}
}
func _() {
	{
		var v func(s p34.Store) p36.Option = p36.StoredIn
		_ = v
	}
}
func _(x *p36.TableStats) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v int = x.Keys
		_ = v
	}
	{
		var v int = x.Bytes
		_ = v
	}
	_ = p36.TableStats{Type: x.Type, Name: x.Name, Keys: x.Keys, Bytes: x.Bytes}
	var _ map[p36.TableStats]bool
}
func _() {
	{
		var v func(n *p32.Node) ([]p36.TableStats, error) = p36.TablesOf
		_ = v
	}
}
func _() {
	{
		var v func() *p37.Set = p37.All
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, rows []p37.Shard) []byte = p37.AppendRows
		_ = v
	}
}
func _() {
	{
		var v func(s string) uint16 = p37.CRC16
		_ = v
	}
}
func _() {
	const _ = p37.Count
}
func _(x *p37.Digest) {
	_ = x
	{
		var v [64]uint64 = ([64]uint64)(*x)
		_ = p37.Digest(v)
	}
	var _ map[p37.Digest]bool
}
func _() {
	{
		var v error = p37.ErrEncoding
		_ = v
	}
}
func _() {
	{
		var v error = p37.ErrRows
		_ = v
	}
}
func _() {
	const _ = p37.MaxEncoded
}
func _() {
	const _ = p37.MaxReplicas
}
func _(x *p37.Member) {
	_ = x
	{
		var v p37.Node = x.Node
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	{
		var v int = x.Weight
		_ = v
	}
	_ = p37.Member{Node: x.Node, Zone: x.Zone, Weight: x.Weight}
	var _ map[p37.Member]bool
}
func _(x *p37.Movement) {
	_ = x
	{
		var v uint64 = x.First
		_ = v
	}
	{
		var v uint64 = x.Last
		_ = v
	}
	{
		var v p37.Node = x.From
		_ = v
	}
	{
		var v p37.Node = x.To
		_ = v
	}
	_ = p37.Movement{First: x.First, Last: x.Last, From: x.From, To: x.To}
	var _ map[p37.Movement]bool
}
func _() {
	{
		var v func(from [][]p37.Node, to [][]p37.Node) []p37.Movement = p37.Movements
		_ = v
	}
}
func _() {
	{
		var v func(p p37.Planner, units int) *p37.Placed = p37.NewPlaced
		_ = v
	}
}
func _() {
	{
		var v func(shards int) *p37.Table = p37.NewTable
		_ = v
	}
}
func _(x *p37.Node) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p37.Node(v)
	}
	var _ map[p37.Node]bool
}
func _() {
	{
		var v func(key string) uint16 = p37.Of
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, shards int) ([]p37.Shard, error) = p37.ParseRows
		_ = v
	}
}
func _(x *p37.Placed) {
	_ = x
	_ = p37.Placed{}
	{
		var v func(members []p37.Member) (p37.Placement, []p37.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p37.Node = x.Replicas
		_ = v
	}
}
func _(x p37.Placement) {
	_ = x
	{
		var v func(members []p37.Member) (p37.Placement, []p37.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p37.Node = x.Replicas
		_ = v
	}
}

type impl689Of4e52676e struct{}

func (impl689Of4e52676e) Next(members []p37.Member) (p37.Placement, []p37.Movement) { panic(0) }
func (impl689Of4e52676e) Replicas(key string) []p37.Node                            { panic(0) }
func _()                                                                            { var _ p37.Placement = impl689Of4e52676e{} }
func _(x *p37.Planner) {
	_ = x
	{
		var v int = x.Copies
		_ = v
	}
	_ = p37.Planner{Copies: x.Copies}
	var _ map[p37.Planner]bool
	_ = p37.Planner.Plan
	_ = p37.Planner.PlanSets
	{
		var v func(current [][]p37.Node, members []p37.Member) [][]p37.Node = x.Plan
		_ = v
	}
	{
		var v func(current [][]p37.Node, members []p37.Member, sets ...[]int) [][]p37.Node = x.PlanSets
		_ = v
	}
}
func _(x *p37.Range) {
	_ = x
	{
		var v uint16 = x.First
		_ = v
	}
	{
		var v uint16 = x.Last
		_ = v
	}
	{
		var v p37.Shard = x.Shard
		_ = v
	}
	_ = p37.Range{First: x.First, Last: x.Last, Shard: x.Shard}
}
func _() {
	{
		var v func(current [][]p37.Node, load []uint64, members []p37.Member) [][]p37.Node = p37.Relieve
		_ = v
	}
}
func _(x *p37.Set) {
	_ = x
	_ = p37.Set{}
	var _ map[p37.Set]bool
	{
		var v func(slot uint16) = x.Add
		_ = v
	}
	{
		var v func(first uint16, last uint16) = x.AddRange
		_ = v
	}
	{
		var v func(b []byte) ([]byte, error) = x.AppendBinary
		_ = v
	}
	{
		var v func() = x.Clear
		_ = v
	}
	{
		var v func() *p37.Set = x.Clone
		_ = v
	}
	{
		var v func() bool = x.Empty
		_ = v
	}
	{
		var v func(o *p37.Set) bool = x.Equal
		_ = v
	}
	{
		var v func(n int) *p37.Set = x.First
		_ = v
	}
	{
		var v func(slot uint16) bool = x.Has
		_ = v
	}
	{
		var v func(o *p37.Set) = x.Intersect
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func() ([]byte, error) = x.MarshalBinary
		_ = v
	}
	{
		var v func() p13.Seq2[uint16, uint16] = x.Ranges
		_ = v
	}
	{
		var v func(slot uint16) = x.Remove
		_ = v
	}
	{
		var v func() p13.Seq[uint16] = x.Slots
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func(o *p37.Set) = x.Subtract
		_ = v
	}
	{
		var v func(o *p37.Set) = x.Union
		_ = v
	}
	{
		var v func(b []byte) error = x.UnmarshalBinary
		_ = v
	}
}
func _() {
	{
		var v func(list ...uint16) *p37.Set = p37.SetOf
		_ = v
	}
}
func _(x *p37.Shard) {
	_ = x
	{
		var v uint16 = x.ID
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	{
		var v p37.Node = x.Primary
		_ = v
	}
	{
		var v []p37.Node = x.Replicas
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	_ = p37.Shard{ID: x.ID, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, Zone: x.Zone}
	_ = p37.Shard.Equal
	{
		var v func(o p37.Shard) bool = x.Equal
		_ = v
	}
}
func _(x *p37.Table) {
	_ = x
	_ = p37.Table{}
	{
		var v func(of p37.Digest) []p37.Shard = x.Delta
		_ = v
	}
	{
		var v func() p37.Digest = x.Digest
		_ = v
	}
	{
		var v func(slot uint16) p37.Shard = x.Lookup
		_ = v
	}
	{
		var v func(rows ...p37.Shard) int = x.Merge
		_ = v
	}
	{
		var v func() []p37.Range = x.Ranges
		_ = v
	}
	{
		var v func() []p37.Shard = x.Rows
		_ = v
	}
	{
		var v func(id uint16) p37.Shard = x.Shard
		_ = v
	}
	{
		var v func(slot uint16) uint16 = x.ShardOf
		_ = v
	}
	{
		var v func() int = x.Shards
		_ = v
	}
	{
		var v func(version uint64) []p37.Shard = x.Since
		_ = v
	}
	{
		var v func(shard uint16) (first uint16, last uint16) = x.Slots
		_ = v
	}
	{
		var v func() uint64 = x.Version
		_ = v
	}
}
func _() {
	{
		var v func(key string) string = p37.Tag
		_ = v
	}
}
func _(x *p38.Action) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p38.Action(v)
	}
	var _ map[p38.Action]bool
}
func _() {
	{
		var v p38.Level = p38.All
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.Any
		_ = v
	}
}
func _(x *p38.Backup) {
	_ = x
	{
		var v int = x.Lost
		_ = v
	}
	{
		var v int = x.Uncertain
		_ = v
	}
	{
		var v bool = x.AcceptLoss
		_ = v
	}
	_ = p38.Backup{Lost: x.Lost, Uncertain: x.Uncertain, AcceptLoss: x.AcceptLoss}
	{
		var v func(ctx p2.Context, into []p34.Store, progress func(done int, all int)) error = x.Restore
		_ = v
	}
}
func _(x *p38.Config) {
	_ = x
	{
		var v p34.Store = x.Store
		_ = v
	}
	{
		var v int = x.Cache
		_ = v
	}
	{
		var v int = x.Copies
		_ = v
	}
	{
		var v int = x.Expect
		_ = v
	}
	{
		var v p5.Duration = x.Rebuild
		_ = v
	}
	_ = p38.Config{Store: x.Store, Cache: x.Cache, Copies: x.Copies, Expect: x.Expect, Rebuild: x.Rebuild}
	var _ map[p38.Config]bool
}
func _(x *p38.CopiesError) {
	_ = x
	{
		var v int = x.Need
		_ = v
	}
	{
		var v int = x.Have
		_ = v
	}
	{
		var v bool = x.Late
		_ = v
	}
	_ = p38.CopiesError{Need: x.Need, Have: x.Have, Late: x.Late}
	var _ map[p38.CopiesError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.EachQuorum
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrCopiedStore
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrDiskFull
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrRangesLost
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrTooFew
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrUnknownOutcome
		_ = v
	}
}
func _() {
	{
		var v func(d p5.Duration) p38.WriteOption = p38.Expire
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(f func(value M) p5.Time) p38.TableOption[M] = p38.Expiry[M]
		_ = v
	}
}
func _() {
	{
		var v func(cfg p38.Config) p32.Service = p38.Host
		_ = v
	}
}
func _() {
	{
		var v func(s p34.Store) bool = p38.IsStore
		_ = v
	}
}
func _() {
	{
		var v p38.Action = p38.Keep
		_ = v
	}
}
func _(x *p38.Level) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p38.Level(v)
	}
	var _ map[p38.Level]bool
}
func _() {
	{
		var v p38.Level = p38.LocalOne
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.LocalQuorum
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(f func(a M, b M) M) p38.TableOption[M] = p38.Merge[M]
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(name string, opts ...p38.TableOption[M]) p38.Table[M] = p38.NewTable[M]
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.One
		_ = v
	}
}
func _() {
	{
		var v func(partition string) p38.Partition = p38.Part
		_ = v
	}
}
func _(x *p38.Partition) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p38.Partition(v)
	}
	var _ map[p38.Partition]bool
}
func _() {
	{
		var v p38.Level = p38.Quorum
		_ = v
	}
}
func _(x *p38.Range) {
	_ = x
	{
		var v string = x.Partition
		_ = v
	}
	{
		var v string = x.From
		_ = v
	}
	{
		var v string = x.To
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	{
		var v bool = x.Reverse
		_ = v
	}
	_ = p38.Range{Partition: x.Partition, From: x.From, To: x.To, Limit: x.Limit, Reverse: x.Reverse}
	var _ map[p38.Range]bool
}
func _() {
	{
		var v func(ctx p2.Context, copies []p34.Store, progress func(done int, all int)) (*p38.Backup, error) = p38.ReadBackup
		_ = v
	}
}
func _(x p38.ReadOption) {
	_ = x
}
func _() {
	{
		var v p38.Action = p38.Remove
		_ = v
	}
}
func _[M p39.Message](x *p38.Row[M]) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v M = x.Value
		_ = v
	}
	{
		var v string = x.Partition
		_ = v
	}
	{
		var v p5.Time = x.Written
		_ = v
	}
	{
		var v p5.Time = x.Expires
		_ = v
	}
	_ = p38.Row[M]{Key: x.Key, Value: x.Value, Partition: x.Partition, Written: x.Written, Expires: x.Expires}
}
func _() {
	{
		var v p38.Action = p38.Set
		_ = v
	}
}
func _() {
	{
		var v func(t p5.Time) p38.WriteOption = p38.Stamp
		_ = v
	}
}
func _(x *p38.Status) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Waiting
		_ = v
	}
	{
		var v int = x.Ranges
		_ = v
	}
	{
		var v int = x.Filling
		_ = v
	}
	{
		var v int = x.Leaving
		_ = v
	}
	{
		var v int = x.Missing
		_ = v
	}
	{
		var v int = x.NodesMissing
		_ = v
	}
	{
		var v int = x.NoQuorum
		_ = v
	}
	{
		var v int = x.Entries
		_ = v
	}
	{
		var v bool = x.DiskFull
		_ = v
	}
	{
		var v string = x.StoreFault
		_ = v
	}
	_ = p38.Status{ID: x.ID, Waiting: x.Waiting, Ranges: x.Ranges, Filling: x.Filling, Leaving: x.Leaving, Missing: x.Missing, NodesMissing: x.NodesMissing, NoQuorum: x.NoQuorum, Entries: x.Entries, DiskFull: x.DiskFull, StoreFault: x.StoreFault}
	var _ map[p38.Status]bool
}
func _() {
	{
		var v func(n *p32.Node) (p38.Status, error) = p38.StatusOf
		_ = v
	}
}
func _[M p39.Message](x *p38.Table[M]) {
	_ = x
	_ = p38.Table[M]{}
	_ = p38.Table[M].At
	{
		var v func(n *p32.Node) p38.TableAt[M] = x.At
		_ = v
	}
}
func _[M p39.Message](x *p38.TableAt[M]) {
	_ = x
	_ = p38.TableAt[M]{}
	_ = p38.TableAt[M].Change
	_ = p38.TableAt[M].Delete
	_ = p38.TableAt[M].Get
	_ = p38.TableAt[M].Page
	_ = p38.TableAt[M].Put
	_ = p38.TableAt[M].Rows
	_ = p38.TableAt[M].Scan
	{
		var v func(ctx p2.Context, key string, f func(value M, ok bool) (M, p38.Action), opts ...p38.WriteOption) error = x.Change
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, opts ...p38.WriteOption) error = x.Delete
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, opts ...p38.ReadOption) (value M, ok bool, err error) = x.Get
		_ = v
	}
	{
		var v func(ctx p2.Context, q p38.Tokens, level ...p38.Level) (rows []p38.Row[M], next string, err error) = x.Page
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, value M, opts ...p38.WriteOption) error = x.Put
		_ = v
	}
	{
		var v func(ctx p2.Context, r p38.Range, level ...p38.Level) p13.Seq2[p38.Row[M], error] = x.Rows
		_ = v
	}
	{
		var v func(ctx p2.Context, level ...p38.Level) p13.Seq2[p38.Row[M], error] = x.Scan
		_ = v
	}
}
func _[M p39.Message](x *p38.TableOption[M]) {
	_ = x
	{
		var v func(*p38.Table[M]) = (func(*p38.Table[M]))(*x)
		_ = p38.TableOption[M](v)
	}
}
func _() {
	{
		var v p38.Level = p38.Three
		_ = v
	}
}
func _() {
	{
		var v func(partition string) int64 = p38.TokenOf
		_ = v
	}
}
func _(x *p38.Tokens) {
	_ = x
	{
		var v int64 = x.After
		_ = v
	}
	{
		var v int64 = x.UpTo
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	{
		var v string = x.From
		_ = v
	}
	_ = p38.Tokens{After: x.After, UpTo: x.UpTo, Limit: x.Limit, From: x.From}
	var _ map[p38.Tokens]bool
}
func _() {
	{
		var v p38.Level = p38.Two
		_ = v
	}
}
func _(x p38.WriteOption) {
	_ = x
}
func _() {
	{
		var v func(ids ...string) p40.Option = p40.Always
		_ = v
	}
}
func _() {
	{
		var v func(entities int) p40.Option = p40.AtMost
		_ = v
	}
}
func _(x *p40.Change) {
	_ = x
	{
		var v []p37.Member = x.Join
		_ = v
	}
	{
		var v []string = x.Leave
		_ = v
	}
	_ = p40.Change{Join: x.Join, Leave: x.Leave}
}
func _() {
	{
		var v func(n *p32.Node, kind string, slot uint16) int = p40.CountInSlot
		_ = v
	}
}
func _(x *p40.Counts) {
	_ = x
	{
		var v []p40.KindCounts = x.Kinds
		_ = v
	}
	{
		var v int = x.Waiting
		_ = v
	}
	{
		var v uint64 = x.Forwarded
		_ = v
	}
	{
		var v uint64 = x.Moved
		_ = v
	}
	{
		var v uint64 = x.Expired
		_ = v
	}
	{
		var v uint64 = x.Passivated
		_ = v
	}
	{
		var v uint64 = x.Corrected
		_ = v
	}
	_ = p40.Counts{Kinds: x.Kinds, Waiting: x.Waiting, Forwarded: x.Forwarded, Moved: x.Moved, Expired: x.Expired, Passivated: x.Passivated, Corrected: x.Corrected}
}
func _() {
	{
		var v error = p40.ErrBadID
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrNoHome
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrNotStarted
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p32.Node) p13.Seq[p40.Progress] = p40.Events
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, id string) string = p40.Home
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k p6.Kind[M], opts ...p40.Option) p32.Service = p40.Host[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string) func(yield func(string) bool) = p40.IDs
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, slot uint16, limit int) []string = p40.IDsInSlot
		_ = v
	}
}
func _(x *p40.KindCounts) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v int = x.Slots
		_ = v
	}
	{
		var v int = x.Entities
		_ = v
	}
	_ = p40.KindCounts{Kind: x.Kind, Slots: x.Slots, Entities: x.Entities}
	var _ map[p40.KindCounts]bool
}
func _() {
	{
		var v func(n *p32.Node, kind string, id string) p40.Location = p40.Locate
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, slot uint16) p40.Location = p40.LocateSlot
		_ = v
	}
}
func _(x *p40.Location) {
	_ = x
	{
		var v uint16 = x.Slot
		_ = v
	}
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	{
		var v bool = x.Local
		_ = v
	}
	{
		var v bool = x.Moving
		_ = v
	}
	_ = p40.Location{Slot: x.Slot, Address: x.Address, Epoch: x.Epoch, Local: x.Local, Moving: x.Moving}
	var _ map[p40.Location]bool
}
func _(x p40.Mover) {
	_ = x
	{
		var v func(p39.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p39.Message, error) = x.Snapshot
		_ = v
	}
}

type impl764Of4e52676e struct{}

func (impl764Of4e52676e) Restore(p39.Message) error      { panic(0) }
func (impl764Of4e52676e) Snapshot() (p39.Message, error) { panic(0) }
func _()                                                 { var _ p40.Mover = impl764Of4e52676e{} }
func _() {
	{
		var v func(n int) []string = p40.Numbered
		_ = v
	}
}
func _() {
	{
		var v func(role string) p40.Option = p40.OnRole
		_ = v
	}
}
func _(x p40.Option) {
	_ = x
}
func _() {
	{
		var v func(idle p5.Duration) p40.Option = p40.PassivateAfter
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, c p40.Change) []p37.Movement = p40.Preview
		_ = v
	}
}
func _(x *p40.Progress) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v uint32 = x.Plan
		_ = v
	}
	{
		var v int = x.Total
		_ = v
	}
	{
		var v int = x.Left
		_ = v
	}
	{
		var v uint64 = x.Bytes
		_ = v
	}
	{
		var v p5.Time = x.Began
		_ = v
	}
	{
		var v p5.Duration = x.Took
		_ = v
	}
	{
		var v p5.Duration = x.ETA
		_ = v
	}
	_ = p40.Progress{Kind: x.Kind, Plan: x.Plan, Total: x.Total, Left: x.Left, Bytes: x.Bytes, Began: x.Began, Took: x.Took, ETA: x.ETA}
	var _ map[p40.Progress]bool
}
func _() {
	{
		var v func() p32.Service = p40.Proxy
		_ = v
	}
}
func _(x *p40.Range) {
	_ = x
	{
		var v uint16 = x.First
		_ = v
	}
	{
		var v uint16 = x.Last
		_ = v
	}
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	_ = p40.Range{First: x.First, Last: x.Last, Address: x.Address, UID: x.UID, Epoch: x.Epoch}
	var _ map[p40.Range]bool
}
func _[M any]() {
	{
		var v func(n *p32.Node, k p6.Kind[M], id string) p6.Ref[M] = p40.Ref[M]
		_ = v
	}
}
func _() {
	{
		var v func() p40.Option = p40.Remember
		_ = v
	}
}
func _(x *p40.Settings) {
	_ = x
	{
		var v int = x.Moves
		_ = v
	}
	{
		var v p5.Duration = x.Rebalance
		_ = v
	}
	_ = p40.Settings{Moves: x.Moves, Rebalance: x.Rebalance}
	var _ map[p40.Settings]bool
	_ = p40.Settings.Install
	{
		var v func(n *p32.Node) error = x.Install
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k p6.Kind[M], opts ...p40.Option) p32.Service = p40.Singleton[M]
		_ = v
	}
}
func _() {
	const _ = p40.SingletonID
	_ = p40.SingletonID + ""
}
func _() {
	{
		var v func(n *p32.Node) p40.Counts = p40.Stats
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string) []p40.Range = p40.Table
		_ = v
	}
}
func _() {
	{
		var v func(c interface{ Context() p2.Context }) string = p40.Term
		_ = v
	}
}
func _(x *p40.Timing) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	_ = x.Waiting
	_ = x.Handling
	_ = p40.Timing{Kind: x.Kind, Waiting: x.Waiting, Handling: x.Handling}
	var _ map[p40.Timing]bool
}
func _() {
	{
		var v func(n *p32.Node) []p40.Timing = p40.Timings
		_ = v
	}
}
func _() {
	const _ = p40.WeightKey
	_ = p40.WeightKey + ""
}
func _() {
	{
		var v p42.Level = p42.All
		_ = v
	}
}
func _(x *p42.Alone) {
	_ = x
	_ = p42.Alone{}
	{
		var v func() error = x.Restart
		_ = v
	}
	{
		var v func() = x.RetryStarts
		_ = v
	}
	{
		var v func() []p42.Sent = x.Sent
		_ = v
	}
	{
		var v func(kind string, id string, into p39.Message) (bool, error) = x.State
		_ = v
	}
	{
		var v func() = x.Stop
		_ = v
	}
	{
		var v func(kind string, id string) map[string]p5.Time = x.Timers
		_ = v
	}
}
func _(x p42.AnyKind) {
	_ = x
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) (R, error) = p42.Ask[R]
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) p42.Future[R] = p42.AskFuture[R]
		_ = v
	}
}
func _() {
	{
		var v p42.Level = p42.Async
		_ = v
	}
}
func _[M any](x p42.Behavior[M]) {
	_ = x
	{
		var v func(c *p42.Context, m M) error = x.Receive
		_ = v
	}
}

type impl790Of4e52676e[M any] struct{}

func (impl790Of4e52676e[M]) Receive(c *p42.Context, m M) error { panic(0) }
func _[M any]()                                                { var _ p42.Behavior[M] = impl790Of4e52676e[M]{} }
func _() {
	{
		var v func(copies []p34.Store) error = p42.CheckCopies
		_ = v
	}
}
func _(x *p42.Config) {
	_ = x
	{
		var v p34.Store = x.Store
		_ = v
	}
	{
		var v bool = x.Standby
		_ = v
	}
	{
		var v int = x.Shards
		_ = v
	}
	{
		var v int = x.Replicas
		_ = v
	}
	{
		var v int = x.Expect
		_ = v
	}
	{
		var v p5.Duration = x.Rebuild
		_ = v
	}
	{
		var v p5.Duration = x.Idle
		_ = v
	}
	{
		var v int = x.MaxLive
		_ = v
	}
	{
		var v p5.Duration = x.MaxWait
		_ = v
	}
	_ = p42.Config{Store: x.Store, Standby: x.Standby, Shards: x.Shards, Replicas: x.Replicas, Expect: x.Expect, Rebuild: x.Rebuild, Idle: x.Idle, MaxLive: x.MaxLive, MaxWait: x.MaxWait}
	var _ map[p42.Config]bool
}
func _(x *p42.Context) {
	_ = x
	_ = p42.Context{}
	{
		var v func(d p5.Duration, name string, msg p39.Message) error = x.After
		_ = v
	}
	{
		var v func(t p5.Time, name string, msg p39.Message) error = x.At
		_ = v
	}
	{
		var v func(name string) = x.Cancel
		_ = v
	}
	{
		var v func() error = x.CheckSpace
		_ = v
	}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() = x.Delete
		_ = v
	}
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func() string = x.ID
		_ = v
	}
	{
		var v func() string = x.Kind
		_ = v
	}
	{
		var v func(l p42.Level) = x.Level
		_ = v
	}
	{
		var v func() *p4.Logger = x.Log
		_ = v
	}
	{
		var v func(ev p39.Message) error = x.Persist
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func(to p6.Addressable, msg p39.Message) error = x.Send
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func(f func()) = x.Then
		_ = v
	}
	{
		var v func() p2.Context = x.Trace
		_ = v
	}
	{
		var v func() = x.Unchanged
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, slot uint16) (int, error) = p42.Count
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p32.Node, kind string) p13.Seq2[p42.Entry, error] = p42.Entities
		_ = v
	}
}
func _(x *p42.Entry) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	_ = p42.Entry{ID: x.ID}
	_ = p42.Entry.State
	{
		var v func(into p39.Message) error = x.State
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrBadID
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrDiskFull
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrForeignStore
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNoPrimary
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNoReplica
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNotDone
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNotEmpty
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNotFinalized
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrStandby
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrStoreInUse
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrUnknownOutcome
		_ = v
	}
}
func _[R any](x *p42.Future[R]) {
	_ = x
	_ = p42.Future[R]{}
	var _ map[p42.Future[R]]bool
	_ = p42.Future[R].Result
	{
		var v func() (R, error) = x.Result
		_ = v
	}
}
func _() {
	{
		var v func(cfg p42.Config, kinds ...p42.AnyKind) p32.Service = p42.Host
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, slot uint16) ([]string, error) = p42.Keys
		_ = v
	}
}
func _[M any](x *p42.Kind[M]) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v func(id string) p42.Behavior[M] = x.New
		_ = v
	}
	{
		var v p42.Level = x.Level
		_ = v
	}
	{
		var v int = x.SnapshotEvery
		_ = v
	}
	{
		var v []string = x.Always
		_ = v
	}
	{
		var v bool = x.Remember
		_ = v
	}
	_ = p42.Kind[M]{Name: x.Name, New: x.New, Level: x.Level, SnapshotEvery: x.SnapshotEvery, Always: x.Always, Remember: x.Remember}
	_ = p42.Kind[M].KindName
	_ = p42.Kind[M].Ref
	{
		var v func() string = x.KindName
		_ = v
	}
	{
		var v func(s *p6.System, id string) p6.Ref[M] = x.Ref
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node) ([]string, error) = p42.Kinds
		_ = v
	}
}
func _(x *p42.Level) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p42.Level(v)
	}
	var _ map[p42.Level]bool
	_ = p42.Level.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string, new func(id string) p42.Behavior[M]) p42.Kind[M] = p42.NewKind[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, id string, into p39.Message) (bool, error) = p42.Peek
		_ = v
	}
}
func _() {
	{
		var v func(cfg p42.Config, kinds ...p42.AnyKind) p32.Service = p42.Proxy
		_ = v
	}
}
func _() {
	{
		var v p42.Level = p42.Quorum
		_ = v
	}
}
func _[M any]() {
	{
		var v func(n *p32.Node, k p42.Kind[M], id string) p6.Ref[M] = p42.Ref[M]
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, into []p34.Store, copies []p34.Store, progress func(done int, all int)) error = p42.Restore
		_ = v
	}
}
func _(x *p42.Row) {
	_ = x
	{
		var v int = x.Shard
		_ = v
	}
	{
		var v uint16 = x.First
		_ = v
	}
	{
		var v uint16 = x.Last
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	{
		var v string = x.Primary
		_ = v
	}
	{
		var v []string = x.Replicas
		_ = v
	}
	{
		var v int = x.Voters
		_ = v
	}
	{
		var v int = x.Filling
		_ = v
	}
	{
		var v string = x.To
		_ = v
	}
	_ = p42.Row{Shard: x.Shard, First: x.First, Last: x.Last, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, Voters: x.Voters, Filling: x.Filling, To: x.To}
}
func _() {
	{
		var v func(n *p32.Node, slot uint16) (p42.Row, error) = p42.RowOf
		_ = v
	}
}
func _() {
	{
		var v func(sys *p6.System, kinds ...p42.AnyKind) (*p42.Alone, error) = p42.RunAlone
		_ = v
	}
}
func _(x *p42.Sent) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v string = x.ID
		_ = v
	}
	{
		var v p39.Message = x.Message
		_ = v
	}
	_ = p42.Sent{Kind: x.Kind, ID: x.ID, Message: x.Message}
	var _ map[p42.Sent]bool
}
func _(x p42.Sourced) {
	_ = x
	{
		var v func(event p39.Message) error = x.Apply
		_ = v
	}
	{
		var v func(state p39.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p39.Message, error) = x.Snapshot
		_ = v
	}
}

type impl828Of4e52676e struct{}

func (impl828Of4e52676e) Apply(event p39.Message) error   { panic(0) }
func (impl828Of4e52676e) Restore(state p39.Message) error { panic(0) }
func (impl828Of4e52676e) Snapshot() (p39.Message, error)  { panic(0) }
func _()                                                  { var _ p42.Sourced = impl828Of4e52676e{} }
func _(x p42.Starter) {
	_ = x
	{
		var v func(c *p42.Context) error = x.Started
		_ = v
	}
}

type impl829Of4e52676e struct{}

func (impl829Of4e52676e) Started(c *p42.Context) error { panic(0) }
func _()                                               { var _ p42.Starter = impl829Of4e52676e{} }
func _(x p42.Stateful) {
	_ = x
	{
		var v func() p39.Message = x.State
		_ = v
	}
}

type impl830Of4e52676e struct{}

func (impl830Of4e52676e) State() p39.Message { panic(0) }
func _()                                     { var _ p42.Stateful = impl830Of4e52676e{} }
func _(x *p42.Status) {
	_ = x
	{
		var v uint64 = x.Node
		_ = v
	}
	{
		var v uint64 = x.Store
		_ = v
	}
	{
		var v bool = x.Founded
		_ = v
	}
	{
		var v string = x.Waiting
		_ = v
	}
	{
		var v error = x.Fault
		_ = v
	}
	{
		var v error = x.StoreFault
		_ = v
	}
	{
		var v p34.Space = x.Space
		_ = v
	}
	{
		var v bool = x.Full
		_ = v
	}
	{
		var v p5.Duration = x.WriteTime
		_ = v
	}
	{
		var v p5.Duration = x.SlowWrites
		_ = v
	}
	{
		var v uint64 = x.Lag
		_ = v
	}
	{
		var v int = x.Recovering
		_ = v
	}
	{
		var v int = x.Undelivered
		_ = v
	}
	{
		var v []int = x.Failed
		_ = v
	}
	_ = p42.Status{Node: x.Node, Store: x.Store, Founded: x.Founded, Waiting: x.Waiting, Fault: x.Fault, StoreFault: x.StoreFault, Space: x.Space, Full: x.Full, WriteTime: x.WriteTime, SlowWrites: x.SlowWrites, Lag: x.Lag, Recovering: x.Recovering, Undelivered: x.Undelivered, Failed: x.Failed}
}
func _() {
	{
		var v func(n *p32.Node) (p42.Status, error) = p42.StatusOf
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node) ([]p42.Row, error) = p42.Table
		_ = v
	}
}
func _(x *p42.Timing) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	_ = x.Waiting
	_ = x.Handling
	_ = p42.Timing{Kind: x.Kind, Waiting: x.Waiting, Handling: x.Handling}
	var _ map[p42.Timing]bool
}
func _() {
	{
		var v func(n *p32.Node) (all []p42.Timing) = p42.Timings
		_ = v
	}
}
func _() {
	{
		var v func(n *p32.Node, kind string, replicas bool) (int, error) = p42.Total
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p32.Node, slot uint16, to string) error = p42.Transfer
		_ = v
	}
}
func _() {
	{
		var v func(copies []p34.Store) (shards int, err error) = p42.UncertainShards
		_ = v
	}
}
func _(x *p43.Cluster) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Node
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v bool = x.Converged
		_ = v
	}
	{
		var v uint32 = x.FinalizedProtocol
		_ = v
	}
	{
		var v bool = x.ShuttingDown
		_ = v
	}
	{
		var v []p43.Member = x.Members
		_ = v
	}
	{
		var v [][2]string = x.BrokenLinks
		_ = v
	}
	_ = p43.Cluster{ID: x.ID, Node: x.Node, Leader: x.Leader, View: x.View, Converged: x.Converged, FinalizedProtocol: x.FinalizedProtocol, ShuttingDown: x.ShuttingDown, Members: x.Members, BrokenLinks: x.BrokenLinks}
}
func _() {
	{
		var v func(node *p32.Node) p44.Collector = p43.Collector
		_ = v
	}
}
func _(x *p43.Config) {
	_ = x
	{
		var v string = x.Token
		_ = v
	}
	{
		var v *p30.Config = x.TLS
		_ = v
	}
	{
		var v bool = x.Plaintext
		_ = v
	}
	{
		var v *p4.LevelVar = x.LogLevel
		_ = v
	}
	{
		var v func() (p43.Copy, error) = x.Backup
		_ = v
	}
	{
		var v map[string]func() (p43.Copy, error) = x.Stores
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Ready
		_ = v
	}
	{
		var v p5.Duration = x.Drain
		_ = v
	}
	_ = p43.Config{Token: x.Token, TLS: x.TLS, Plaintext: x.Plaintext, LogLevel: x.LogLevel, Backup: x.Backup, Stores: x.Stores, Ready: x.Ready, Drain: x.Drain}
}
func _(x p43.Copy) {
	_ = x
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() int64 = x.Size
		_ = v
	}
	{
		var v func(w p10.Writer) (n int64, err error) = x.WriteTo
		_ = v
	}
}

type impl842Of4e52676e struct{}

func (impl842Of4e52676e) Close() error                              { panic(0) }
func (impl842Of4e52676e) Size() int64                               { panic(0) }
func (impl842Of4e52676e) WriteTo(w p10.Writer) (n int64, err error) { panic(0) }
func _()                                                            { var _ p43.Copy = impl842Of4e52676e{} }
func _(x *p43.Effect) {
	_ = x
	{
		var v bool = x.DryRun
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p43.Effect{DryRun: x.DryRun, Text: x.Text}
	var _ map[p43.Effect]bool
}
func _(x *p43.Event) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	{
		var v *p43.Cluster = x.Cluster
		_ = v
	}
	{
		var v *p43.Member = x.Member
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p43.Event{Type: x.Type, Text: x.Text, Cluster: x.Cluster, Member: x.Member, Cause: x.Cause}
	var _ map[p43.Event]bool
}
func _(x *p43.Explanation) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v string = x.Status
		_ = v
	}
	{
		var v []string = x.Reasons
		_ = v
	}
	_ = p43.Explanation{Address: x.Address, Status: x.Status, Reasons: x.Reasons}
}
func _(x *p43.Handler) {
	_ = x
	_ = p43.Handler{}
	{
		var v func(w p45.ResponseWriter, r *p45.Request) = x.ServeHTTP
		_ = v
	}
}
func _(x *p43.Kind) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v bool = x.Durable
		_ = v
	}
	{
		var v int = x.Entities
		_ = v
	}
	{
		var v int = x.Slots
		_ = v
	}
	_ = p43.Kind{Kind: x.Kind, Durable: x.Durable, Entities: x.Entities, Slots: x.Slots}
	var _ map[p43.Kind]bool
}
func _(x *p43.Member) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v string = x.UID
		_ = v
	}
	{
		var v string = x.Status
		_ = v
	}
	{
		var v bool = x.Reachable
		_ = v
	}
	{
		var v bool = x.Leader
		_ = v
	}
	{
		var v int = x.AgeRank
		_ = v
	}
	{
		var v []string = x.Roles
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	{
		var v string = x.Version
		_ = v
	}
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []string = x.Kinds
		_ = v
	}
	{
		var v map[string]string = x.Meta
		_ = v
	}
	_ = p43.Member{Address: x.Address, UID: x.UID, Status: x.Status, Reachable: x.Reachable, Leader: x.Leader, AgeRank: x.AgeRank, Roles: x.Roles, Zone: x.Zone, Version: x.Version, Protocol: x.Protocol, Kinds: x.Kinds, Meta: x.Meta}
}
func _(x *p43.Move) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v int = x.Slots
		_ = v
	}
	{
		var v int = x.SlotsLeft
		_ = v
	}
	{
		var v uint64 = x.Bytes
		_ = v
	}
	{
		var v float64 = x.ETA
		_ = v
	}
	_ = p43.Move{Kind: x.Kind, Slots: x.Slots, SlotsLeft: x.SlotsLeft, Bytes: x.Bytes, ETA: x.ETA}
	var _ map[p43.Move]bool
}
func _() {
	{
		var v func(node *p32.Node, cfg p43.Config) (*p43.Handler, error) = p43.New
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, node *p32.Node) error = p43.NotifySystemd
		_ = v
	}
}
func _(x *p43.Overview) {
	_ = x
	{
		var v p43.Cluster = x.Cluster
		_ = v
	}
	{
		var v []p43.Report = x.Nodes
		_ = v
	}
	{
		var v p43.Shards = x.Shards
		_ = v
	}
	{
		var v []p43.Problem = x.Problems
		_ = v
	}
	_ = p43.Overview{Cluster: x.Cluster, Nodes: x.Nodes, Shards: x.Shards, Problems: x.Problems}
}
func _(x *p43.Peer) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.Sent
		_ = v
	}
	{
		var v uint64 = x.Received
		_ = v
	}
	{
		var v uint64 = x.Connects
		_ = v
	}
	{
		var v int = x.Queued
		_ = v
	}
	{
		var v float64 = x.AckLatency
		_ = v
	}
	{
		var v map[string]uint64 = x.Dropped
		_ = v
	}
	_ = p43.Peer{Address: x.Address, Sent: x.Sent, Received: x.Received, Connects: x.Connects, Queued: x.Queued, AckLatency: x.AckLatency, Dropped: x.Dropped}
}
func _(x *p43.Placement) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v map[string]int = x.Slots
		_ = v
	}
	{
		var v []p43.Range = x.Ranges
		_ = v
	}
	_ = p43.Placement{Kind: x.Kind, Slots: x.Slots, Ranges: x.Ranges}
}
func _(x *p43.Problem) {
	_ = x
	{
		var v string = x.Member
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	{
		var v string = x.Remedy
		_ = v
	}
	{
		var v bool = x.Urgent
		_ = v
	}
	_ = p43.Problem{Member: x.Member, Text: x.Text, Remedy: x.Remedy, Urgent: x.Urgent}
	var _ map[p43.Problem]bool
}
func _(x *p43.Range) {
	_ = x
	{
		var v uint16 = x.First
		_ = v
	}
	{
		var v uint16 = x.Last
		_ = v
	}
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	_ = p43.Range{First: x.First, Last: x.Last, Address: x.Address, Epoch: x.Epoch}
	var _ map[p43.Range]bool
}
func _(x *p43.Report) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v string = x.Status
		_ = v
	}
	{
		var v bool = x.Healthy
		_ = v
	}
	{
		var v string = x.Reason
		_ = v
	}
	{
		var v bool = x.NoAdmin
		_ = v
	}
	{
		var v string = x.LogLevel
		_ = v
	}
	{
		var v []p43.Kind = x.Kinds
		_ = v
	}
	{
		var v []p43.Move = x.Moves
		_ = v
	}
	{
		var v int = x.WaitingMessages
		_ = v
	}
	{
		var v map[string]uint64 = x.DeadLetters
		_ = v
	}
	{
		var v p43.Traffic = x.Traffic
		_ = v
	}
	{
		var v *p43.Store = x.Store
		_ = v
	}
	{
		var v *p43.Ring = x.Ring
		_ = v
	}
	{
		var v string = x.ReplicatedFault
		_ = v
	}
	{
		var v string = x.OtherCluster
		_ = v
	}
	_ = p43.Report{Address: x.Address, Status: x.Status, Healthy: x.Healthy, Reason: x.Reason, NoAdmin: x.NoAdmin, LogLevel: x.LogLevel, Kinds: x.Kinds, Moves: x.Moves, WaitingMessages: x.WaitingMessages, DeadLetters: x.DeadLetters, Traffic: x.Traffic, Store: x.Store, Ring: x.Ring, ReplicatedFault: x.ReplicatedFault, OtherCluster: x.OtherCluster}
}
func _(x *p43.Ring) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Waiting
		_ = v
	}
	{
		var v int = x.Ranges
		_ = v
	}
	{
		var v int = x.Filling
		_ = v
	}
	{
		var v int = x.Leaving
		_ = v
	}
	{
		var v int = x.Missing
		_ = v
	}
	{
		var v int = x.NodesMissing
		_ = v
	}
	{
		var v int = x.NoQuorum
		_ = v
	}
	{
		var v int = x.Entries
		_ = v
	}
	{
		var v bool = x.DiskFull
		_ = v
	}
	{
		var v string = x.StoreFault
		_ = v
	}
	_ = p43.Ring{ID: x.ID, Waiting: x.Waiting, Ranges: x.Ranges, Filling: x.Filling, Leaving: x.Leaving, Missing: x.Missing, NodesMissing: x.NodesMissing, NoQuorum: x.NoQuorum, Entries: x.Entries, DiskFull: x.DiskFull, StoreFault: x.StoreFault}
	var _ map[p43.Ring]bool
}
func _() {
	{
		var v func(node *p32.Node, address string, cfg p43.Config) (*p43.Server, error) = p43.Serve
		_ = v
	}
}
func _(x *p43.Server) {
	_ = x
	_ = p43.Server{}
	var _ map[p43.Server]bool
	{
		var v func() string = x.Address
		_ = v
	}
	{
		var v func() = x.Wait
		_ = v
	}
}
func _(x *p43.Shard) {
	_ = x
	{
		var v int = x.Shard
		_ = v
	}
	{
		var v uint16 = x.First
		_ = v
	}
	{
		var v uint16 = x.Last
		_ = v
	}
	{
		var v string = x.Primary
		_ = v
	}
	{
		var v []string = x.Replicas
		_ = v
	}
	{
		var v int = x.Missing
		_ = v
	}
	{
		var v string = x.MovingTo
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	_ = p43.Shard{Shard: x.Shard, First: x.First, Last: x.Last, Primary: x.Primary, Replicas: x.Replicas, Missing: x.Missing, MovingTo: x.MovingTo, Epoch: x.Epoch}
}
func _(x *p43.Shards) {
	_ = x
	{
		var v []p43.Placement = x.Kinds
		_ = v
	}
	{
		var v []p43.Shard = x.Shards
		_ = v
	}
	_ = p43.Shards{Kinds: x.Kinds, Shards: x.Shards}
}
func _(x *p43.Store) {
	_ = x
	{
		var v bool = x.Ready
		_ = v
	}
	{
		var v string = x.WaitingFor
		_ = v
	}
	{
		var v string = x.Fault
		_ = v
	}
	{
		var v bool = x.Unused
		_ = v
	}
	{
		var v int64 = x.Used
		_ = v
	}
	{
		var v int64 = x.Free
		_ = v
	}
	{
		var v bool = x.Full
		_ = v
	}
	{
		var v float64 = x.WriteTime
		_ = v
	}
	{
		var v string = x.SlowWrites
		_ = v
	}
	{
		var v uint64 = x.Lag
		_ = v
	}
	{
		var v int = x.Recovering
		_ = v
	}
	{
		var v []int = x.FailedShards
		_ = v
	}
	{
		var v int = x.Undelivered
		_ = v
	}
	_ = p43.Store{Ready: x.Ready, WaitingFor: x.WaitingFor, Fault: x.Fault, Unused: x.Unused, Used: x.Used, Free: x.Free, Full: x.Full, WriteTime: x.WriteTime, SlowWrites: x.SlowWrites, Lag: x.Lag, Recovering: x.Recovering, FailedShards: x.FailedShards, Undelivered: x.Undelivered}
}
func _(x *p43.Table) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v int = x.Keys
		_ = v
	}
	{
		var v int = x.Bytes
		_ = v
	}
	_ = p43.Table{Type: x.Type, Name: x.Name, Keys: x.Keys, Bytes: x.Bytes}
	var _ map[p43.Table]bool
}
func _(x *p43.Topic) {
	_ = x
	{
		var v string = x.Topic
		_ = v
	}
	{
		var v int = x.Subscribers
		_ = v
	}
	{
		var v int = x.Groups
		_ = v
	}
	_ = p43.Topic{Topic: x.Topic, Subscribers: x.Subscribers, Groups: x.Groups}
	var _ map[p43.Topic]bool
}
func _(x *p43.Topics) {
	_ = x
	{
		var v int = x.Topics
		_ = v
	}
	{
		var v int = x.Subscriptions
		_ = v
	}
	{
		var v []p43.Topic = x.Largest
		_ = v
	}
	_ = p43.Topics{Topics: x.Topics, Subscriptions: x.Subscriptions, Largest: x.Largest}
}
func _(x *p43.Traffic) {
	_ = x
	{
		var v uint64 = x.Sent
		_ = v
	}
	{
		var v uint64 = x.Received
		_ = v
	}
	{
		var v uint64 = x.SentBytes
		_ = v
	}
	{
		var v uint64 = x.ReceivedBytes
		_ = v
	}
	{
		var v int = x.Queued
		_ = v
	}
	{
		var v float64 = x.AckLatency
		_ = v
	}
	_ = p43.Traffic{Sent: x.Sent, Received: x.Received, SentBytes: x.SentBytes, ReceivedBytes: x.ReceivedBytes, Queued: x.Queued, AckLatency: x.AckLatency}
	var _ map[p43.Traffic]bool
}
func _(x *p46.Client) {
	_ = x
	_ = p46.Client{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
}
func _(x *p46.Config) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v []string = x.Nodes
		_ = v
	}
	{
		var v string = x.ID
		_ = v
	}
	{
		var v p29.Config = x.Transport
		_ = v
	}
	_ = p46.Config{Name: x.Name, Nodes: x.Nodes, ID: x.ID, Transport: x.Transport}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p46.Config) (*p46.Client, error) = p46.Connect
		_ = v
	}
}
func _() {
	{
		var v error = p46.ErrNoGateway
		_ = v
	}
}
func _() {
	{
		var v func() p32.Service = p46.Gateway
		_ = v
	}
}
func _[M any]() {
	{
		var v func(c *p46.Client, t p35.Topic[M], m M) = p46.Publish[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p46.Client, t p35.Topic[M], who p6.Ref[M], opts ...p35.Option) error = p46.Subscribe[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p46.Client, t p35.Topic[M], who p6.Ref[M]) error = p46.Unsubscribe[M]
		_ = v
	}
}
func _(x *p47.Network) {
	_ = x
	_ = p47.Network{}
	{
		var v func(other string, address string) = x.Alias
		_ = v
	}
	{
		var v func() int = x.Conns
		_ = v
	}
	{
		var v func(a string, b string) = x.Cut
		_ = v
	}
	{
		var v func(from string, to string) = x.CutOneWay
		_ = v
	}
	{
		var v func(ctx p2.Context, from string, address string) (p27.Conn, error) = x.Dial
		_ = v
	}
	{
		var v func(from string) func(ctx p2.Context, address string) (p27.Conn, error) = x.Dialer
		_ = v
	}
	{
		var v func(a string, b string) = x.Heal
		_ = v
	}
	{
		var v func(from string, to string) = x.HealOneWay
		_ = v
	}
	{
		var v func(address string) = x.Kill
		_ = v
	}
	{
		var v func(address string) (p27.Listener, error) = x.Listen
		_ = v
	}
	{
		var v func(a string, b string) = x.Reset
		_ = v
	}
	{
		var v func(from string, to string, d p5.Duration) = x.Slow
		_ = v
	}
}
func _() {
	{
		var v func() *p47.Network = p47.New
		_ = v
	}
}
func _(x *p48.Kit) {
	_ = x
	{
		var v *p9.T = x.T
		_ = v
	}
	_ = p48.Kit{T: x.T}
	{
		var v func() int = x.Add
		_ = v
	}
	{
		var v func(i int) string = x.Address
		_ = v
	}
	{
		var v func() int = x.Begin
		_ = v
	}
	{
		var v func(address string) (p27.Listener, func(ctx p2.Context, address string) (p27.Conn, error)) = x.ClientNetwork
		_ = v
	}
	{
		var v func(a int, b int) = x.Cut
		_ = v
	}
	{
		var v func(from int, to int) = x.CutOneWay
		_ = v
	}
	{
		var v func(what string, ok func() bool) = x.Eventually
		_ = v
	}
	{
		var v func(i int) = x.Freeze
		_ = v
	}
	{
		var v func(a int, b int) = x.Heal
		_ = v
	}
	{
		var v func() = x.HealAll
		_ = v
	}
	{
		var v func(i int) = x.Kill
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(i int) *p32.Node = x.Node
		_ = v
	}
	{
		var v func(i int) = x.Restart
		_ = v
	}
	{
		var v func() = x.Settle
		_ = v
	}
	{
		var v func(nodes ...int) = x.SettleAmong
		_ = v
	}
	{
		var v func(a int, b int, d p5.Duration) = x.Slow
		_ = v
	}
	{
		var v func(groups ...[]int) = x.Split
		_ = v
	}
	{
		var v func(i int) = x.Thaw
		_ = v
	}
	{
		var v func(i int) []string = x.Up
		_ = v
	}
}
func _() {
	{
		var v func(t *p9.T, n int, cfg func(i int) p32.Config, f func(k *p48.Kit)) = p48.Run
		_ = v
	}
}
func _() {
	const _ = p49.Account
	_ = p49.Account + ""
}
func _() {
	{
		var v func(ca string) (*p45.Client, error) = p49.Client
		_ = v
	}
}
func _(x *p49.Pod) {
	_ = x
	{
		var v string = x.API
		_ = v
	}
	{
		var v string = x.Account
		_ = v
	}
	_ = p49.Pod{API: x.API, Account: x.Account}
	var _ map[p49.Pod]bool
	_ = p49.Pod.Secret
	_ = p49.Pod.Server
	{
		var v func(name string) (string, error) = x.Secret
		_ = v
	}
	{
		var v func() (*p50.URL, error) = x.Server
		_ = v
	}
}
func _() {
	{
		var v func(status string, body []byte) error = p49.Refusal
		_ = v
	}
}
func _(x *p49.Source) {
	_ = x
	{
		var v string = x.Service
		_ = v
	}
	{
		var v string = x.Selector
		_ = v
	}
	{
		var v string = x.Port
		_ = v
	}
	{
		var v string = x.Namespace
		_ = v
	}
	{
		var v string = x.API
		_ = v
	}
	{
		var v string = x.Account
		_ = v
	}
	_ = p49.Source{Service: x.Service, Selector: x.Selector, Port: x.Port, Namespace: x.Namespace, API: x.API, Account: x.Account}
	var _ map[p49.Source]bool
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p51.ErrConfig
		_ = v
	}
}
func _(x *p51.Register) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Namespace
		_ = v
	}
	{
		var v string = x.API
		_ = v
	}
	{
		var v string = x.Account
		_ = v
	}
	_ = p51.Register{Name: x.Name, Namespace: x.Namespace, API: x.API, Account: x.Account}
	var _ map[p51.Register]bool
	{
		var v func() = x.Close
		_ = v
	}
	{
		var v func(ctx p2.Context) (p25.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p25.Record, next p25.Record) error = x.Swap
		_ = v
	}
}
func _() {
	{
		var v func(dir string) error = p52.CheckRestore
		_ = v
	}
}
func _(x *p52.Copy) {
	_ = x
	_ = p52.Copy{}
	var _ map[p52.Copy]bool
	{
		var v func([]p34.Op, bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
}
func _() {
	{
		var v func(n int) p52.Option = p52.MaxSize
		_ = v
	}
}
func _() {
	{
		var v func(dir string, opts ...p52.Option) (*p52.Store, error) = p52.Open
		_ = v
	}
}
func _() {
	{
		var v func(path string) (*p52.Copy, error) = p52.OpenCopy
		_ = v
	}
}
func _(x *p52.Option) {
	_ = x
	{
		var v func(*p52.Store) = (func(*p52.Store))(*x)
		_ = p52.Option(v)
	}
}
func _(x *p52.Snapshot) {
	_ = x
	_ = p52.Snapshot{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() int64 = x.Size
		_ = v
	}
	{
		var v func(w p10.Writer) (int64, error) = x.WriteTo
		_ = v
	}
}
func _(x *p52.Store) {
	_ = x
	_ = p52.Store{}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p34.Op, _ bool) error = x.Apply
		_ = v
	}
	{
		var v func() (err error) = x.Close
		_ = v
	}
	{
		var v func() bool = x.Copied
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.Range
		_ = v
	}
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.RangeBack
		_ = v
	}
	{
		var v func() (*p52.Snapshot, error) = x.Snapshot
		_ = v
	}
	{
		var v func() (p34.Space, error) = x.Space
		_ = v
	}
}
func _(x *p53.Kit) {
	_ = x
	{
		var v *p8.Kit = x.Kit
		_ = v
	}
	_ = p53.Kit{Kit: x.Kit}
	var _ map[p53.Kit]bool
	_ = p53.Kit.Advance
	_ = p53.Kit.ArtifactDir
	_ = p53.Kit.Attr
	_ = p53.Kit.Chdir
	_ = p53.Kit.Cleanup
	_ = p53.Kit.Context
	_ = p53.Kit.DeadLetters
	_ = p53.Kit.Error
	_ = p53.Kit.Errorf
	_ = p53.Kit.Fail
	_ = p53.Kit.FailNow
	_ = p53.Kit.Failed
	_ = p53.Kit.Fatal
	_ = p53.Kit.Fatalf
	_ = p53.Kit.Faults
	_ = p53.Kit.Helper
	_ = p53.Kit.Log
	_ = p53.Kit.Logf
	_ = p53.Kit.Name
	_ = p53.Kit.Output
	_ = p53.Kit.Setenv
	_ = p53.Kit.Settle
	_ = p53.Kit.Skip
	_ = p53.Kit.SkipNow
	_ = p53.Kit.Skipf
	_ = p53.Kit.Skipped
	_ = p53.Kit.Stop
	_ = p53.Kit.System
	_ = p53.Kit.TempDir
	{
		var v func(d p5.Duration) = x.Advance
		_ = v
	}
	{
		var v func() string = x.ArtifactDir
		_ = v
	}
	{
		var v func(key string, value string) = x.Attr
		_ = v
	}
	{
		var v func(dir string) = x.Chdir
		_ = v
	}
	{
		var v func(func()) = x.Cleanup
		_ = v
	}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() []*p6.DeadLetter = x.DeadLetters
		_ = v
	}
	{
		var v func(args ...any) = x.Error
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Errorf
		_ = v
	}
	{
		var v func() = x.Fail
		_ = v
	}
	{
		var v func() = x.FailNow
		_ = v
	}
	{
		var v func() bool = x.Failed
		_ = v
	}
	{
		var v func(args ...any) = x.Fatal
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Fatalf
		_ = v
	}
	{
		var v func() []*p6.Fault = x.Faults
		_ = v
	}
	{
		var v func() = x.Helper
		_ = v
	}
	{
		var v func(kinds ...p6.AnyKind) = x.Host
		_ = v
	}
	{
		var v func(args ...any) = x.Log
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Logf
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func() p10.Writer = x.Output
		_ = v
	}
	{
		var v func() = x.Restart
		_ = v
	}
	{
		var v func() []p42.Sent = x.Sent
		_ = v
	}
	{
		var v func(key string, value string) = x.Setenv
		_ = v
	}
	{
		var v func() = x.Settle
		_ = v
	}
	{
		var v func(args ...any) = x.Skip
		_ = v
	}
	{
		var v func() = x.SkipNow
		_ = v
	}
	{
		var v func(format string, args ...any) = x.Skipf
		_ = v
	}
	{
		var v func() bool = x.Skipped
		_ = v
	}
	{
		var v func(kind p42.AnyKind, id string, into p39.Message) bool = x.State
		_ = v
	}
	{
		var v func(who p6.Addressable) = x.Stop
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func() string = x.TempDir
		_ = v
	}
	{
		var v func(kind p42.AnyKind, id string) map[string]p5.Time = x.Timers
		_ = v
	}
}
func _() {
	{
		var v func(t *p9.T, f func(k *p53.Kit), kinds ...p42.AnyKind) = p53.Run
		_ = v
	}
}
func _(x *p54.Open) {
	_ = x
	{
		var v func(t *p9.T) (s p34.Store, again func() p34.Store) = (func(t *p9.T) (s p34.Store, again func() p34.Store))(*x)
		_ = p54.Open(v)
	}
}
func _() {
	{
		var v func(t *p9.T, open p54.Open) = p54.Run
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p55.Address
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p55.Alias
		_ = v
	}
}
func _(x *p55.Config) {
	_ = x
	{
		var v uint64 = x.Seed
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v []int = x.Seeds
		_ = v
	}
	{
		var v p21.Timing = x.Timing
		_ = v
	}
	{
		var v p55.Link = x.Link
		_ = v
	}
	{
		var v int = x.Tail
		_ = v
	}
	{
		var v p14.Strategy = x.Downing
		_ = v
	}
	{
		var v p5.Duration = x.Timeout
		_ = v
	}
	{
		var v p5.Duration = x.Drain
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v int = x.MinMembers
		_ = v
	}
	{
		var v int = x.MaxMessage
		_ = v
	}
	{
		var v p5.Duration = x.Rejoin
		_ = v
	}
	{
		var v p5.Duration = x.Skew
		_ = v
	}
	{
		var v float64 = x.Drift
		_ = v
	}
	{
		var v bool = x.Symmetric
		_ = v
	}
	{
		var v bool = x.ReportIslands
		_ = v
	}
	{
		var v bool = x.Sealed
		_ = v
	}
	{
		var v p19.Set = x.Without
		_ = v
	}
	{
		var v int = x.Watch
		_ = v
	}
	_ = x.New
	{
		var v func(p55.Sight) = x.Seen
		_ = v
	}
	{
		var v p10.Writer = x.Transcript
		_ = v
	}
	_ = p55.Config{Seed: x.Seed, Name: x.Name, Seeds: x.Seeds, Timing: x.Timing, Link: x.Link, Tail: x.Tail, Downing: x.Downing, Timeout: x.Timeout, Drain: x.Drain, Fanout: x.Fanout, MinMembers: x.MinMembers, MaxMessage: x.MaxMessage, Rejoin: x.Rejoin, Skew: x.Skew, Drift: x.Drift, Symmetric: x.Symmetric, ReportIslands: x.ReportIslands, Sealed: x.Sealed, Without: x.Without, Watch: x.Watch, New: x.New, Seen: x.Seen, Transcript: x.Transcript}
}
func _() {
	{
		var v func(seed uint64) p55.Script = p55.ConsensusStress
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p55.Script = p55.CutStress
		_ = v
	}
}
func _(x *p55.Day) {
	_ = x
	{
		var v uint64 = x.Seed
		_ = v
	}
	{
		var v int = x.Nodes
		_ = v
	}
	{
		var v p5.Duration = x.Length
		_ = v
	}
	{
		var v float64 = x.Loss
		_ = v
	}
	{
		var v p5.Duration = x.Delay
		_ = v
	}
	{
		var v p5.Duration = x.Every
		_ = v
	}
	{
		var v p5.Duration = x.Stall
		_ = v
	}
	{
		var v p21.Timing = x.Timing
		_ = v
	}
	_ = p55.Day{Seed: x.Seed, Nodes: x.Nodes, Length: x.Length, Loss: x.Loss, Delay: x.Delay, Every: x.Every, Stall: x.Stall, Timing: x.Timing}
	var _ map[p55.Day]bool
	_ = p55.Day.Run
	{
		var v func(progress func(p55.DayReport)) (p55.DayReport, error) = x.Run
		_ = v
	}
}
func _(x *p55.DayReport) {
	_ = x
	{
		var v p5.Duration = x.Passed
		_ = v
	}
	{
		var v int = x.Stalls
		_ = v
	}
	{
		var v uint64 = x.Unreachable
		_ = v
	}
	{
		var v int = x.Removed
		_ = v
	}
	{
		var v uint64 = x.Leaders
		_ = v
	}
	{
		var v uint64 = x.Packets
		_ = v
	}
	{
		var v uint64 = x.Events
		_ = v
	}
	_ = p55.DayReport{Passed: x.Passed, Stalls: x.Stalls, Unreachable: x.Unreachable, Removed: x.Removed, Leaders: x.Leaders, Packets: x.Packets, Events: x.Events}
	var _ map[p55.DayReport]bool
	_ = p55.DayReport.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p55.ErrCommand
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p55.Script = p55.ExternalLeaseStress
		_ = v
	}
}
func _(x *p55.Failure) {
	_ = x
	{
		var v string = x.Invariant
		_ = v
	}
	{
		var v string = x.Detail
		_ = v
	}
	{
		var v uint64 = x.Seed
		_ = v
	}
	{
		var v p5.Duration = x.At
		_ = v
	}
	{
		var v uint64 = x.Event
		_ = v
	}
	{
		var v []string = x.Tail
		_ = v
	}
	_ = p55.Failure{Invariant: x.Invariant, Detail: x.Detail, Seed: x.Seed, At: x.At, Event: x.Event, Tail: x.Tail}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(address string) int = p55.ID
		_ = v
	}
}
func _() {
	{
		var v func() []p12.Pair = p55.Invariants
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p55.Script = p55.LeaseStress
		_ = v
	}
}
func _(x *p55.Link) {
	_ = x
	{
		var v p5.Duration = x.Min
		_ = v
	}
	{
		var v p5.Duration = x.Max
		_ = v
	}
	{
		var v float64 = x.Loss
		_ = v
	}
	{
		var v float64 = x.Duplicate
		_ = v
	}
	{
		var v float64 = x.Reorder
		_ = v
	}
	_ = p55.Link{Min: x.Min, Max: x.Max, Loss: x.Loss, Duplicate: x.Duplicate, Reorder: x.Reorder}
	var _ map[p55.Link]bool
}
func _(x p55.Machine) {
	_ = x
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p21.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p21.Lease = x.Lease
		_ = v
	}
	{
		var v func() p21.Snapshot = x.Outline
		_ = v
	}
	_ = x.Ready
	_ = x.RejoinState
	{
		var v func() p21.Snapshot = x.Snapshot
		_ = v
	}
	_ = x.Step
	{
		var v func(now p5.Time) = x.Tick
		_ = v
	}
}
func _() {
	const _ = p55.MaxID
}
func _() {
	{
		var v func(cfg p55.Config) *p55.Sim = p55.New
		_ = v
	}
}
func _(x *p55.Outcome) {
	_ = x
	{
		var v string = x.Text
		_ = v
	}
	{
		var v uint64 = x.Hash
		_ = v
	}
	{
		var v uint64 = x.Events
		_ = v
	}
	{
		var v uint64 = x.Packets
		_ = v
	}
	{
		var v p5.Duration = x.Time
		_ = v
	}
	_ = p55.Outcome{Text: x.Text, Hash: x.Hash, Events: x.Events, Packets: x.Packets, Time: x.Time}
	var _ map[p55.Outcome]bool
}
func _() {
	{
		var v func(text string) p55.Script = p55.ParseScript
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p55.Script = p55.Random
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p55.Script = p55.RandomPair
		_ = v
	}
}
func _(x *p55.Script) {
	_ = x
	_ = p55.Script{}
	_ = p55.Script.Run
	_ = p55.Script.String
	{
		var v func(cfg p55.Config) (p55.Outcome, error) = x.Run
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(sc p55.Script, cfg p55.Config) p55.Script = p55.Shrink
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p55.Script = p55.Siege
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p55.Script = p55.SiegeOfLease
		_ = v
	}
}
func _(x *p55.Sight) {
	_ = x
	{
		var v p5.Duration = x.At
		_ = v
	}
	{
		var v int = x.Node
		_ = v
	}
	{
		var v p21.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v string = x.Action
		_ = v
	}
	_ = p55.Sight{At: x.At, Node: x.Node, Snapshot: x.Snapshot, Action: x.Action}
}
func _(x *p55.Sim) {
	_ = x
	_ = p55.Sim{}
	{
		var v func() string = x.Amiss
		_ = v
	}
	{
		var v func() uint64 = x.Bytes
		_ = v
	}
	{
		var v func(ids ...int) error = x.Calm
		_ = v
	}
	{
		var v func(id int) = x.Crash
		_ = v
	}
	{
		var v func(a []int, b []int) = x.Cut
		_ = v
	}
	{
		var v func(a []int, b []int) = x.CutOneWay
		_ = v
	}
	{
		var v func(ids ...int) = x.CutStore
		_ = v
	}
	{
		var v func(id int, info p12.Info) error = x.Describe
		_ = v
	}
	{
		var v func(at int, id int) error = x.Down
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func() uint64 = x.Events
		_ = v
	}
	{
		var v func(d p5.Duration) error = x.Finish
		_ = v
	}
	{
		var v func(id int) = x.FoundAlone
		_ = v
	}
	{
		var v func(id int) = x.Freeze
		_ = v
	}
	{
		var v func() uint64 = x.Hash
		_ = v
	}
	{
		var v func() = x.Heal
		_ = v
	}
	{
		var v func(a []int, b []int) = x.HealBetween
		_ = v
	}
	{
		var v func() = x.HealStore
		_ = v
	}
	{
		var v func(id int, version string) (count int) = x.Know
		_ = v
	}
	{
		var v func(id int) (p21.Lease, bool) = x.Lease
		_ = v
	}
	{
		var v func(id int) error = x.Leave
		_ = v
	}
	_ = x.MeasurePackets
	{
		var v func() p5.Duration = x.Now
		_ = v
	}
	{
		var v func() uint64 = x.Packets
		_ = v
	}
	{
		var v func(at int) error = x.Recover
		_ = v
	}
	{
		var v func(id int, cluster string) = x.Rename
		_ = v
	}
	{
		var v func(d p5.Duration) = x.Run
		_ = v
	}
	{
		var v func(id int, data string) = x.SetData
		_ = v
	}
	{
		var v func(from int, to int, l p55.Link) = x.SetLink
		_ = v
	}
	{
		var v func(l p55.Link) = x.SetLinks
		_ = v
	}
	{
		var v func(id int, seeds ...int) = x.SetNodeSeeds
		_ = v
	}
	{
		var v func(id int, nonVoting bool) = x.SetNonVoting
		_ = v
	}
	{
		var v func(id int, protocol uint32) = x.SetProtocol
		_ = v
	}
	{
		var v func(seeds ...string) = x.SetSeeds
		_ = v
	}
	{
		var v func(d p5.Duration) bool = x.Settle
		_ = v
	}
	{
		var v func(at int) error = x.Shutdown
		_ = v
	}
	{
		var v func(id int, d p5.Duration) = x.Slow
		_ = v
	}
	{
		var v func(seeds ...string) = x.Spell
		_ = v
	}
	{
		var v func(id int) = x.Start
		_ = v
	}
	{
		var v func() int = x.StoreOwner
		_ = v
	}
	{
		var v func() []string = x.Tail
		_ = v
	}
	{
		var v func(id int) = x.Thaw
		_ = v
	}
	_ = x.Weigh
	{
		var v func() string = x.WhyNotCalm
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.Delegate
		_ = v
	}
}
func _() {
	{
		var v func(nodes int, fanout int) (rounds int, messages int) = p57.Exact
		_ = v
	}
}
func _(x *p57.Figure) {
	_ = x
	{
		var v float64 = x.Mean
		_ = v
	}
	{
		var v float64 = x.SD
		_ = v
	}
	{
		var v float64 = x.Max
		_ = v
	}
	_ = p57.Figure{Mean: x.Mean, SD: x.SD, Max: x.Max}
	var _ map[p57.Figure]bool
}
func _() {
	{
		var v func(s p57.Setup) *p57.Reference = p57.Find
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.HopByHop
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.Memberlist
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.Memory
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.Random
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.Recall
		_ = v
	}
}
func _(x *p57.Reference) {
	_ = x
	{
		var v p57.Way = x.Way
		_ = v
	}
	{
		var v int = x.Nodes
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v int = x.Runs
		_ = v
	}
	{
		var v float64 = x.Rounds
		_ = v
	}
	{
		var v float64 = x.Messages
		_ = v
	}
	{
		var v float64 = x.Total
		_ = v
	}
	_ = p57.Reference{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Total: x.Total}
	var _ map[p57.Reference]bool
	{
		var v func(s p57.Summary) error = x.Check
		_ = v
	}
}
func _() {
	{
		var v func() []p57.Reference = p57.References
		_ = v
	}
}
func _() {
	{
		var v func(s p57.Setup, seed uint64, runs int) p57.Summary = p57.Repeat
		_ = v
	}
}
func _(x *p57.Result) {
	_ = x
	{
		var v int = x.Rounds
		_ = v
	}
	{
		var v int = x.Messages
		_ = v
	}
	{
		var v int = x.Silence
		_ = v
	}
	{
		var v int = x.Total
		_ = v
	}
	{
		var v int = x.Live
		_ = v
	}
	{
		var v int = x.Untold
		_ = v
	}
	{
		var v int = x.Repairs
		_ = v
	}
	_ = p57.Result{Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Live: x.Live, Untold: x.Untold, Repairs: x.Repairs}
	var _ map[p57.Result]bool
}
func _() {
	{
		var v func(s p57.Setup, seed uint64, number uint64) p57.Result = p57.Run
		_ = v
	}
}
func _() {
	{
		var v p57.Way = p57.SeenSet
		_ = v
	}
}
func _(x *p57.Setup) {
	_ = x
	{
		var v p57.Way = x.Way
		_ = v
	}
	{
		var v int = x.Nodes
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v float64 = x.Loss
		_ = v
	}
	{
		var v float64 = x.Dead
		_ = v
	}
	{
		var v float64 = x.Fatal
		_ = v
	}
	_ = p57.Setup{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Loss: x.Loss, Dead: x.Dead, Fatal: x.Fatal}
	var _ map[p57.Setup]bool
}
func _(x *p57.Summary) {
	_ = x
	{
		var v p57.Setup = x.Setup
		_ = v
	}
	{
		var v int = x.Runs
		_ = v
	}
	{
		var v p57.Figure = x.Rounds
		_ = v
	}
	{
		var v p57.Figure = x.Messages
		_ = v
	}
	{
		var v p57.Figure = x.Silence
		_ = v
	}
	{
		var v p57.Figure = x.Total
		_ = v
	}
	{
		var v int = x.Untold
		_ = v
	}
	{
		var v int = x.Short
		_ = v
	}
	_ = p57.Summary{Setup: x.Setup, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Untold: x.Untold, Short: x.Short}
	var _ map[p57.Summary]bool
}
func _(x *p57.Way) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p57.Way(v)
	}
	var _ map[p57.Way]bool
	_ = p57.Way.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p58.Config) {
	_ = x
	{
		var v int = x.Buffer
		_ = v
	}
	{
		var v int = x.MaxMessage
		_ = v
	}
	{
		var v p58.Queue = x.Queue
		_ = v
	}
	{
		var v p5.Duration = x.Resend
		_ = v
	}
	{
		var v p5.Duration = x.ResendMax
		_ = v
	}
	_ = p58.Config{Buffer: x.Buffer, MaxMessage: x.MaxMessage, Queue: x.Queue, Resend: x.Resend, ResendMax: x.ResendMax}
	var _ map[p58.Config]bool
}
func _(x *p58.Confirmation) {
	_ = x
	_ = p58.Confirmation{}
	var _ map[p58.Confirmation]bool
	_ = p58.Confirmation.Confirm
	{
		var v func() = x.Confirm
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(new func() p58.Handler[M], cfg p58.ConsumerConfig) func() p6.Behavior[any] = p58.Consumer[M]
		_ = v
	}
}
func _(x *p58.ConsumerConfig) {
	_ = x
	{
		var v int = x.Window
		_ = v
	}
	{
		var v int = x.Producers
		_ = v
	}
	{
		var v p5.Duration = x.Forget
		_ = v
	}
	_ = p58.ConsumerConfig{Window: x.Window, Producers: x.Producers, Forget: x.Forget}
	var _ map[p58.ConsumerConfig]bool
	_ = p58.ConsumerConfig.Validate
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p58.Context) {
	_ = x
	_ = p58.Context{}
	var _ map[p58.Context]bool
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() p58.Confirmation = x.Hold
		_ = v
	}
	{
		var v func() *p4.Logger = x.Log
		_ = v
	}
	{
		var v func() string = x.Producer
		_ = v
	}
	{
		var v func() p6.Ref[any] = x.Self
		_ = v
	}
	{
		var v func() uint64 = x.Seq
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
}
func _() {
	{
		var v error = p58.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p58.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p58.ErrNotPool
		_ = v
	}
}
func _() {
	{
		var v error = p58.ErrTooLarge
		_ = v
	}
}
func _(x *p58.FileQueue) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p58.FileQueue{Path: x.Path}
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p58.State, error) = x.Open
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(f func(*p58.Context, M) error) func() p58.Handler[M] = p58.Func[M]
		_ = v
	}
}
func _[M p39.Message](x p58.Handler[M]) {
	_ = x
	{
		var v func(c *p58.Context, m M) error = x.Handle
		_ = v
	}
}

type impl955Of4e52676e[M p39.Message] struct{}

func (impl955Of4e52676e[M]) Handle(c *p58.Context, m M) error { panic(0) }
func _[M p39.Message]()                                       { var _ p58.Handler[M] = impl955Of4e52676e[M]{} }
func _(x *p58.MemoryQueue) {
	_ = x
	_ = p58.MemoryQueue{}
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p58.State, error) = x.Open
		_ = v
	}
}
func _() {
	{
		var v func() *p58.MemoryQueue = p58.NewMemoryQueue
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(sys *p6.System, id string, cfg p58.Config) (*p58.Producer[M], error) = p58.NewPool[M]
		_ = v
	}
}
func _[M p39.Message]() {
	{
		var v func(sys *p6.System, id string, to p6.Addressable, cfg p58.Config) (*p58.Producer[M], error) = p58.NewProducer[M]
		_ = v
	}
}
func _() {
	{
		var v func() uint64 = p58.NewStream
		_ = v
	}
}
func _[M p39.Message](x *p58.Producer[M]) {
	_ = x
	_ = p58.Producer[M]{}
	{
		var v func(ctx p2.Context, worker p6.Addressable) error = x.AddWorker
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Close
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Flush
		_ = v
	}
	{
		var v func(ctx p2.Context, worker p6.Addressable) error = x.RemoveWorker
		_ = v
	}
	{
		var v func(ctx p2.Context, m M) error = x.Send
		_ = v
	}
	{
		var v func(m M) error = x.TrySend
		_ = v
	}
	{
		var v func() int = x.Unconfirmed
		_ = v
	}
}
func _(x p58.Queue) {
	_ = x
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p58.State, error) = x.Open
		_ = v
	}
}

type impl962Of4e52676e struct{}

func (impl962Of4e52676e) Append(seq uint64, message []byte) error { panic(0) }
func (impl962Of4e52676e) Confirm(seq uint64) error                { panic(0) }
func (impl962Of4e52676e) Open() (p58.State, error)                { panic(0) }
func _()                                                          { var _ p58.Queue = impl962Of4e52676e{} }
func _(x *p58.State) {
	_ = x
	{
		var v uint64 = x.Stream
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	{
		var v uint64 = x.Confirmed
		_ = v
	}
	{
		var v [][]byte = x.Unconfirmed
		_ = v
	}
	{
		var v int = x.Dropped
		_ = v
	}
	_ = p58.State{Stream: x.Stream, Epoch: x.Epoch, Confirmed: x.Confirmed, Unconfirmed: x.Unconfirmed, Dropped: x.Dropped}
}
func _[M p39.Message, A any]() {
	{
		var v func(p *p58.Producer[M], to p6.Ref[A], m A) error = p58.WhenRoom[M, A]
		_ = v
	}
}
func _() {
	{
		var v func(t *p9.T, fresh func(t *p9.T) (open func() p58.Queue)) = p59.Run
		_ = v
	}
}
func _(x *p60.Codec) {
	_ = x
	_ = p60.Codec{}
	var _ map[p60.Codec]bool
	{
		var v func(dst []byte, src []byte) []byte = x.Compress
		_ = v
	}
	{
		var v func(dst []byte, src []byte, limit int) ([]byte, error) = x.Decompress
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
}
func _() {
	{
		var v error = p60.ErrTooLong
		_ = v
	}
}
func _() {
	{
		var v func() *p60.Codec = p60.New
		_ = v
	}
}
func _(x *p61.Source) {
	_ = x
	{
		var v string = x.URL
		_ = v
	}
	{
		var v p45.Header = x.Header
		_ = v
	}
	{
		var v *p45.Client = x.Client
		_ = v
	}
	_ = p61.Source{URL: x.URL, Header: x.Header, Client: x.Client}
	_ = p61.Source.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
