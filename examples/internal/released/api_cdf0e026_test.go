// Code generated from the exported names of release cdf0e026 by apiuse. DO NOT EDIT.

//lint:file-ignore SA1019 programs of the release use what is deprecated since

package released

import (
	p2 "context"
	p32 "crypto/tls"
	p1 "github.com/asynkron/protoactor-go/actor"
	p12 "github.com/google/go-cmp/cmp"
	p63 "github.com/jackc/pgx/v5"
	p64 "github.com/jackc/pgx/v5/pgconn"
	p62 "github.com/jackc/pgx/v5/pgxpool"
	p6 "github.com/pando-go/pando/actor"
	p9 "github.com/pando-go/pando/actor/actortest"
	p34 "github.com/pando-go/pando/clusterd"
	p46 "github.com/pando-go/pando/clusterd/admin"
	p52 "github.com/pando-go/pando/clusterd/backup"
	p53 "github.com/pando-go/pando/clusterd/client"
	p55 "github.com/pando-go/pando/clusterd/clustertest"
	p22 "github.com/pando-go/pando/clusterd/engine"
	p15 "github.com/pando-go/pando/clusterd/engine/downing"
	p17 "github.com/pando-go/pando/clusterd/engine/gossip"
	p13 "github.com/pando-go/pando/clusterd/engine/member"
	p19 "github.com/pando-go/pando/clusterd/engine/message"
	p21 "github.com/pando-go/pando/clusterd/engine/phi"
	p16 "github.com/pando-go/pando/clusterd/engine/reach"
	p20 "github.com/pando-go/pando/clusterd/engine/rules"
	p56 "github.com/pando-go/pando/clusterd/entity"
	p59 "github.com/pando-go/pando/clusterd/entity/embedded"
	p60 "github.com/pando-go/pando/clusterd/entity/entitytest"
	p61 "github.com/pando-go/pando/clusterd/entity/postgres"
	p65 "github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	p26 "github.com/pando-go/pando/clusterd/lease"
	p68 "github.com/pando-go/pando/clusterd/lease/kubernetes"
	p39 "github.com/pando-go/pando/clusterd/pubsub"
	p37 "github.com/pando-go/pando/clusterd/replicated"
	p42 "github.com/pando-go/pando/clusterd/ring"
	p40 "github.com/pando-go/pando/clusterd/ring/wide"
	p43 "github.com/pando-go/pando/clusterd/sharding"
	p69 "github.com/pando-go/pando/clusterd/sharding/boltstore"
	p45 "github.com/pando-go/pando/clusterd/sharding/durable"
	p70 "github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	p71 "github.com/pando-go/pando/clusterd/sharding/store"
	p73 "github.com/pando-go/pando/clusterd/sharding/store/storetest"
	p74 "github.com/pando-go/pando/clusterd/sim"
	p76 "github.com/pando-go/pando/clusterd/sim/rounds"
	p38 "github.com/pando-go/pando/clusterd/slots"
	p36 "github.com/pando-go/pando/clusterd/store"
	p49 "github.com/pando-go/pando/clusterd/store/boltstore"
	p51 "github.com/pando-go/pando/clusterd/store/datadir"
	p50 "github.com/pando-go/pando/clusterd/store/pebblestore"
	p72 "github.com/pando-go/pando/clusterd/store/storetest"
	p24 "github.com/pando-go/pando/clusterd/wholefile"
	p0 "github.com/pando-go/pando/mailbox"
	p30 "github.com/pando-go/pando/remote"
	p54 "github.com/pando-go/pando/remote/memnet"
	p27 "github.com/pando-go/pando/remote/rawsocket"
	p77 "github.com/pando-go/pando/remote/reliable"
	p78 "github.com/pando-go/pando/remote/reliable/queuetest"
	p29 "github.com/pando-go/pando/remote/textfile"
	p3 "github.com/pando-go/pando/remote/throttle"
	p79 "github.com/pando-go/pando/remote/zstd"
	p23 "github.com/pando-go/pando/seedjoin"
	p33 "github.com/pando-go/pando/seedjoin/discovery"
	p80 "github.com/pando-go/pando/seedjoin/discovery/httpjson"
	p66 "github.com/pando-go/pando/seedjoin/discovery/kubernetes"
	p47 "github.com/prometheus/client_golang/prometheus"
	p7 "go.opentelemetry.io/otel/trace"
	p31 "google.golang.org/protobuf/proto"
	p41 "google.golang.org/protobuf/reflect/protoreflect"
	p11 "io"
	p14 "iter"
	p4 "log/slog"
	p18 "math/rand/v2"
	p28 "net"
	p48 "net/http"
	p67 "net/url"
	p25 "os"
	p8 "reflect"
	p10 "testing"
	p5 "time"
)

func _(x p0.Answerer) {
	_ = x
	{
		var v func(msg any, from *p1.PID) = x.InvokeFrom
		_ = v
	}
}

type impl1Ofcdf0e026 struct{}

func (impl1Ofcdf0e026) InvokeFrom(msg any, from *p1.PID) { panic(0) }
func _()                                                 { var _ p0.Answerer = impl1Ofcdf0e026{} }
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

type impl5Ofcdf0e026 struct{}

func (impl5Ofcdf0e026) Carried() any { panic(0) }
func _()                             { var _ p0.Carrier = impl5Ofcdf0e026{} }
func _(x p0.Control) {
	_ = x
	{
		var v func() = x.ControlMessage
		_ = v
	}
}

type impl6Ofcdf0e026 struct{}

func (impl6Ofcdf0e026) ControlMessage() { panic(0) }
func _()                                { var _ p0.Control = impl6Ofcdf0e026{} }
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

type impl14Ofcdf0e026 struct{}

func (impl14Ofcdf0e026) ExemptFromLimit() { panic(0) }
func _()                                  { var _ p0.Exempt = impl14Ofcdf0e026{} }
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

type impl21Ofcdf0e026 struct{}

func (impl21Ofcdf0e026) Refuse(msg any, reason error) { panic(0) }
func _()                                              { var _ p0.Refuser = impl21Ofcdf0e026{} }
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

type impl25Ofcdf0e026 struct{}

func (impl25Ofcdf0e026) PostWait(ctx p2.Context, msg any) error { panic(0) }
func _()                                                        { var _ p0.Waiter = impl25Ofcdf0e026{} }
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

type impl33Ofcdf0e026 struct{}

func (impl33Ofcdf0e026) PID() *p1.PID       { panic(0) }
func (impl33Ofcdf0e026) System() *p6.System { panic(0) }
func _()                                    { var _ p6.Addressable = impl33Ofcdf0e026{} }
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
func _[R any, M any]() {
	{
		var v func(ctx p2.Context, c *p6.Context[M], e p6.Envelope, d p5.Duration, then func(R, error) M) = p6.AskThenIn[R, M]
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

type impl43Ofcdf0e026 struct{}

func (impl43Ofcdf0e026) Await(answer <-chan any) { panic(0) }
func _()                                         { var _ p6.Awaiter = impl43Ofcdf0e026{} }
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

type impl45Ofcdf0e026[M any] struct{}

func (impl45Ofcdf0e026[M]) Receive(c *p6.Context[M], m M) error { panic(0) }
func _[M any]()                                                 { var _ p6.Behavior[M] = impl45Ofcdf0e026[M]{} }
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
	{
		var v bool = x.MaybeDelivered
		_ = v
	}
	_ = p6.DeadLetter{To: x.To, From: x.From, Message: x.Message, Reason: x.Reason, MaybeDelivered: x.MaybeDelivered}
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

type impl56Ofcdf0e026 struct{}

func (impl56Ofcdf0e026) SuppressDeadLetter() { panic(0) }
func _()                                     { var _ p6.DeadLetterSuppression = impl56Ofcdf0e026{} }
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

type impl105Ofcdf0e026 struct{}

func (impl105Ofcdf0e026) Addressee(id string) *p1.PID { panic(0) }
func _()                                              { var _ p6.Relay = impl105Ofcdf0e026{} }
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

type impl114Ofcdf0e026 struct{}

func (impl114Ofcdf0e026) SendWait(ctx p2.Context, to *p1.PID, msg any) error { panic(0) }
func _()                                                                     { var _ p6.Sender = impl114Ofcdf0e026{} }
func _() {
	{
		var v func(asker *p1.PID, left p5.Duration) = p6.SetTimeLeft
		_ = v
	}
}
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

type impl121Ofcdf0e026[M any] struct{}

func (impl121Ofcdf0e026[M]) Started(c *p6.Context[M]) error { panic(0) }
func _[M any]()                                             { var _ p6.Starter[M] = impl121Ofcdf0e026[M]{} }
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

type impl124Ofcdf0e026[M any] struct{}

func (impl124Ofcdf0e026[M]) Stopped(c *p6.Context[M], cause error) { panic(0) }
func _[M any]()                                                    { var _ p6.Stopper[M] = impl124Ofcdf0e026[M]{} }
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

type impl126Ofcdf0e026 struct{}

func (impl126Ofcdf0e026) Decide(f p6.Fault) p6.Decision { panic(0) }
func _()                                                { var _ p6.Supervisor = impl126Ofcdf0e026{} }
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
		var v func(behavior any, optional ...p8.Type) = x.CheckBehavior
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
		var v func(address string, uid uint64) = x.IncarnationEnded
		_ = v
	}
	{
		var v func(address string, uid uint64) = x.IncarnationRemoved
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
func _() {
	{
		var v func(asker *p1.PID) (left p5.Duration, ok bool) = p6.TimeLeft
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
		var v func(span p7.Span, err error) = p6.TraceError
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

type impl135Ofcdf0e026[M any] struct{}

func (impl135Ofcdf0e026[M]) Terminated(c *p6.Context[M], who p6.Gone) error { panic(0) }
func _[M any]()                                                             { var _ p6.Watcher[M] = impl135Ofcdf0e026[M]{} }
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

type impl146Ofcdf0e026 struct{}

func (impl146Ofcdf0e026) UnwrapMessage() (to *p1.PID, from *p1.PID, msg any) { panic(0) }
func _()                                                                     { var _ p6.WrappedMessage = impl146Ofcdf0e026{} }
func _[R any]() {
	{
		var v func(k *p9.Kit, e p6.Envelope) R = p9.Ask[R]
		_ = v
	}
}
func _(x *p9.Kit) {
	_ = x
	{
		var v p10.TB = x.TB
		_ = v
	}
	_ = p9.Kit{TB: x.TB}
	_ = p9.Kit.ArtifactDir
	_ = p9.Kit.Attr
	_ = p9.Kit.Chdir
	_ = p9.Kit.Cleanup
	_ = p9.Kit.Context
	_ = p9.Kit.Error
	_ = p9.Kit.Errorf
	_ = p9.Kit.Fail
	_ = p9.Kit.FailNow
	_ = p9.Kit.Failed
	_ = p9.Kit.Fatal
	_ = p9.Kit.Fatalf
	_ = p9.Kit.Helper
	_ = p9.Kit.Log
	_ = p9.Kit.Logf
	_ = p9.Kit.Name
	_ = p9.Kit.Output
	_ = p9.Kit.Setenv
	_ = p9.Kit.Skip
	_ = p9.Kit.SkipNow
	_ = p9.Kit.Skipf
	_ = p9.Kit.Skipped
	_ = p9.Kit.TempDir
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
		var v func() p11.Writer = x.Output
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
		var v func(k *p9.Kit, opts ...p12.Option) *p9.Probe[M] = p9.NewProbe[M]
		_ = v
	}
}
func _() {
	{
		var v p5.Duration = p9.Patience
		_ = v
	}
}
func _[M any](x *p9.Probe[M]) {
	_ = x
	_ = p9.Probe[M]{}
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
		var v func(t *p10.T, f func(k *p9.Kit)) = p9.Run
		_ = v
	}
}
func _() {
	{
		var v func(t *p10.T, f func(k *p9.Kit)) = p9.RunInline
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k *p9.Kit, new func() p6.Behavior[M], opts ...p6.SpawnOption) p6.Ref[M] = p9.Spawn[M]
		_ = v
	}
}
func _() {
	{
		var v func(a *p13.View, b *p13.View) p14.Seq2[*p13.Entry, *p13.Entry] = p13.Beside
		_ = v
	}
}
func _(x *p13.Cause) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p13.Cause(v)
	}
	var _ map[p13.Cause]bool
	_ = p13.Cause.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p13.Cause = p13.CauseDown
		_ = v
	}
}
func _() {
	{
		var v p13.Cause = p13.CauseLeft
		_ = v
	}
}
func _() {
	{
		var v p13.Cause = p13.CauseOverdue
		_ = v
	}
}
func _() {
	{
		var v p13.Cause = p13.CauseReplaced
		_ = v
	}
}
func _() {
	{
		var v p13.Cause = p13.CauseUnreachable
		_ = v
	}
}
func _(x *p13.ClusterID) {
	_ = x
	{
		var v [16]byte = ([16]byte)(*x)
		_ = p13.ClusterID(v)
	}
	var _ map[p13.ClusterID]bool
	_ = p13.ClusterID.Compare
	_ = p13.ClusterID.String
	{
		var v func(o p13.ClusterID) int = x.Compare
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(a string, b string) int = p13.CompareAddress
		_ = v
	}
}
func _() {
	{
		var v func(list []p13.Node, n p13.Node) bool = p13.Contains
		_ = v
	}
}
func _() {
	{
		var v func(base *p13.View, next *p13.View) *p13.Patch = p13.Diff
		_ = v
	}
}
func _() {
	{
		var v p13.Status = p13.Down
		_ = v
	}
}
func _[T any]() {
	{
		var v func(list []T) p14.Seq[*T] = p13.Each[T]
		_ = v
	}
}
func _(x *p13.Entry) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p13.Status = x.Status
		_ = v
	}
	{
		var v uint64 = x.UpNumber
		_ = v
	}
	{
		var v p13.Cause = x.Cause
		_ = v
	}
	{
		var v p13.Info = x.Info
		_ = v
	}
	_ = p13.Entry{Node: x.Node, Status: x.Status, UpNumber: x.UpNumber, Cause: x.Cause, Info: x.Info}
	_ = p13.Entry.AppendBinary
	_ = p13.Entry.Compare
	_ = p13.Entry.IsZero
	_ = p13.Entry.String
	_ = p13.Entry.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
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
		var v p13.Status = p13.Exiting
		_ = v
	}
}
func _(x *p13.Identity) {
	_ = x
	{
		var v p13.ClusterID = x.Cluster
		_ = v
	}
	{
		var v uint64 = x.Branch
		_ = v
	}
	_ = p13.Identity{Cluster: x.Cluster, Branch: x.Branch}
	var _ map[p13.Identity]bool
	_ = p13.Identity.Compare
	_ = p13.Identity.IsZero
	{
		var v func(o p13.Identity) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
}
func _(x *p13.Info) {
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
		var v []p13.Pair = x.Meta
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
	_ = p13.Info{Roles: x.Roles, Zone: x.Zone, Version: x.Version, Kinds: x.Kinds, Meta: x.Meta, NonVoting: x.NonVoting, Leaving: x.Leaving, Protocol: x.Protocol, Finalized: x.Finalized, Voteless: x.Voteless}
	_ = p13.Info.Canonical
	{
		var v func() p13.Info = x.Canonical
		_ = v
	}
	{
		var v func(role string) bool = x.Has
		_ = v
	}
	{
		var v func() []p13.Pair = x.Pairs
		_ = v
	}
	{
		var v func(pairs []p13.Pair) = x.SetPairs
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
		var v p13.Status = p13.Joining
		_ = v
	}
}
func _() {
	{
		var v p13.Status = p13.Leaving
		_ = v
	}
}
func _() {
	const _ = p13.MaxAddress
}
func _() {
	const _ = p13.MaxInfo
}
func _() {
	const _ = p13.MaxMeta
}
func _() {
	{
		var v func(a *p13.Record, b *p13.Record) *p13.Record = p13.Merge
		_ = v
	}
}
func _() {
	{
		var v func(now p5.Time, highest uint64, random uint64) uint64 = p13.NextUID
		_ = v
	}
}
func _(x *p13.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p13.Node{Address: x.Address, UID: x.UID}
	var _ map[p13.Node]bool
	_ = p13.Node.AppendBinary
	_ = p13.Node.Compare
	_ = p13.Node.IsZero
	_ = p13.Node.String
	_ = p13.Node.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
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
func _(x p13.NodeList) {
	_ = x
	{
		var v func() p14.Seq[p13.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p13.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}

type impl180Ofcdf0e026 struct{}

func (impl180Ofcdf0e026) All() p14.Seq[p13.Node]               { panic(0) }
func (impl180Ofcdf0e026) Find(address string) (p13.Node, bool) { panic(0) }
func (impl180Ofcdf0e026) Len() int                             { panic(0) }
func _()                                                       { var _ p13.NodeList = impl180Ofcdf0e026{} }
func _(x *p13.Nodes) {
	_ = x
	{
		var v []p13.Node = ([]p13.Node)(*x)
		_ = p13.Nodes(v)
	}
	_ = p13.Nodes.All
	_ = p13.Nodes.Find
	_ = p13.Nodes.Len
	{
		var v func() p14.Seq[p13.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p13.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}
func _(x *p13.Own) {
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
		var v p13.Info = x.Info
		_ = v
	}
	_ = p13.Own{Version: x.Version, Present: x.Present, Leaving: x.Leaving, Drained: x.Drained, Halt: x.Halt, Info: x.Info}
}
func _(x *p13.Pair) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v string = x.Value
		_ = v
	}
	_ = p13.Pair{Key: x.Key, Value: x.Value}
	var _ map[p13.Pair]bool
}
func _[A any, B any]() {
	{
		var v func(as []A, bs p14.Seq[*B], order func(*A, *B) int) p14.Seq2[*A, *B] = p13.Pairs[A, B]
		_ = v
	}
}
func _(x *p13.Patch) {
	_ = x
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p13.Term = x.BaseTerm
		_ = v
	}
	{
		var v p13.View = x.Head
		_ = v
	}
	{
		var v []string = x.Gone
		_ = v
	}
	{
		var v []p13.Entry = x.Members
		_ = v
	}
	{
		var v []string = x.Forgotten
		_ = v
	}
	{
		var v []p13.Tombstone = x.Removed
		_ = v
	}
	_ = p13.Patch{Base: x.Base, BaseTerm: x.BaseTerm, Head: x.Head, Gone: x.Gone, Members: x.Members, Forgotten: x.Forgotten, Removed: x.Removed}
	{
		var v func(base *p13.View) (*p13.View, error) = x.Apply
		_ = v
	}
	{
		var v func(v *p13.View) bool = x.Names
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	const _ = p13.Protocol
}
func _(x *p13.Record) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.Accepted
		_ = v
	}
	{
		var v p13.Own = x.Own
		_ = v
	}
	{
		var v bool = x.Weakly
		_ = v
	}
	{
		var v p13.Cause = x.Wanted
		_ = v
	}
	{
		var v uint64 = x.Removed
		_ = v
	}
	_ = p13.Record{Node: x.Node, Accepted: x.Accepted, Own: x.Own, Weakly: x.Weakly, Wanted: x.Wanted, Removed: x.Removed}
	_ = p13.Record.Compare
	_ = p13.Record.IsZero
	_ = p13.Record.String
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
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
		var v p13.Status = p13.Removed
		_ = v
	}
}
func _() {
	{
		var v func(key string) bool = p13.Reserved
		_ = v
	}
}
func _(x p13.Roll) {
	_ = x
	{
		var v func() p14.Seq[p13.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p13.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}

type impl190Ofcdf0e026 struct{}

func (impl190Ofcdf0e026) All() p14.Seq[p13.Node]               { panic(0) }
func (impl190Ofcdf0e026) Find(address string) (p13.Node, bool) { panic(0) }
func (impl190Ofcdf0e026) Len() int                             { panic(0) }
func _()                                                       { var _ p13.Roll = impl190Ofcdf0e026{} }
func _() {
	{
		var v func(d p5.Duration) p5.Duration = p13.RoundLeaving
		_ = v
	}
}
func _(x *p13.Standing) {
	_ = x
	{
		var v p13.Identity = x.Identity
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
		var v p13.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p13.NodeList = x.Members
		_ = v
	}
	{
		var v p13.NodeList = x.Voters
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
		var v []p13.Node = x.Replaced
		_ = v
	}
	_ = p13.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p13.Status) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p13.Status(v)
	}
	var _ map[p13.Status]bool
	_ = p13.Status.Hosts
	_ = p13.Status.String
	_ = p13.Status.Votes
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
		var v func(sort byte, f interface{ AppendBinary([]byte) []byte }) (hash uint64, size int) = p13.Sum
		_ = v
	}
}
func _(x *p13.Term) {
	_ = x
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v p13.Node = x.Leader
		_ = v
	}
	_ = p13.Term{Counter: x.Counter, Leader: x.Leader}
	var _ map[p13.Term]bool
	_ = p13.Term.Compare
	{
		var v func(o p13.Term) int = x.Compare
		_ = v
	}
}
func _(x *p13.Tombstone) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p13.Cause = x.Cause
		_ = v
	}
	_ = p13.Tombstone{Node: x.Node, View: x.View, Cause: x.Cause}
	var _ map[p13.Tombstone]bool
	_ = p13.Tombstone.AppendBinary
	_ = p13.Tombstone.Compare
	_ = p13.Tombstone.IsZero
	_ = p13.Tombstone.String
	_ = p13.Tombstone.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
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
		var v p13.Status = p13.Up
		_ = v
	}
}
func _(x *p13.View) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v []p13.Entry = x.Members
		_ = v
	}
	{
		var v []p13.Tombstone = x.Removed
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
	_ = p13.View{Number: x.Number, Term: x.Term, Members: x.Members, Removed: x.Removed, NextUp: x.NextUp, Floor: x.Floor, Open: x.Open, Shutdown: x.Shutdown}
	{
		var v func(n p13.Node) []p13.Entry = x.After
		_ = v
	}
	{
		var v func(address string) *p13.Entry = x.At
		_ = v
	}
	{
		var v func(n p13.Node) bool = x.Buries
		_ = v
	}
	{
		var v func(e *p13.Entry, n p13.Node) bool = x.BuriesBeside
		_ = v
	}
	{
		var v func() uint32 = x.Finalized
		_ = v
	}
	{
		var v func(n p13.Node) *p13.Entry = x.Find
		_ = v
	}
	{
		var v func(n p13.Node) bool = x.Hosts
		_ = v
	}
	{
		var v func() uint32 = x.Protocol
		_ = v
	}
	{
		var v func(address string) *p13.Tombstone = x.Tombstone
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
		var v func(n p13.Node) bool = x.Votes
		_ = v
	}
	{
		var v func(n p13.Node) bool = x.WasRemoved
		_ = v
	}
	{
		var v func(e *p13.Entry, n p13.Node) bool = x.WasRemovedGiven
		_ = v
	}
}
func _() {
	{
		var v p13.Status = p13.WeaklyUp
		_ = v
	}
}
func _() {
	{
		var v func(v *p13.View, links []p15.Link, s p15.Strategy) []p13.Node = p15.Cover
		_ = v
	}
}
func _(x *p15.DownAll) {
	_ = x
	_ = p15.DownAll{}
	var _ map[p15.DownAll]bool
	_ = p15.DownAll.Quorum
	_ = p15.DownAll.String
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p15.ErrUnknownStrategy
		_ = v
	}
}
func _(x *p15.KeepMajority) {
	_ = x
	_ = p15.KeepMajority{}
	var _ map[p15.KeepMajority]bool
	_ = p15.KeepMajority.Least
	_ = p15.KeepMajority.Quorum
	_ = p15.KeepMajority.String
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p15.KeepOldest) {
	_ = x
	_ = p15.KeepOldest{}
	var _ map[p15.KeepOldest]bool
	_ = p15.KeepOldest.Quorum
	_ = p15.KeepOldest.String
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p15.KeepReferee) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p15.KeepReferee{Address: x.Address}
	var _ map[p15.KeepReferee]bool
	_ = p15.KeepReferee.Quorum
	_ = p15.KeepReferee.String
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p15.LeaseMajority) {
	_ = x
	{
		var v p5.Duration = x.TTL
		_ = v
	}
	_ = p15.LeaseMajority{TTL: x.TTL}
	var _ map[p15.LeaseMajority]bool
	_ = p15.LeaseMajority.Lease
	_ = p15.LeaseMajority.Quorum
	_ = p15.LeaseMajority.String
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p15.Leased) {
	_ = x
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl207Ofcdf0e026 struct{}

func (impl207Ofcdf0e026) Lease() p5.Duration                                { panic(0) }
func (impl207Ofcdf0e026) Quorum(v *p13.View, have func(p13.Node) bool) bool { panic(0) }
func (impl207Ofcdf0e026) String() string                                    { panic(0) }
func _()                                                                    { var _ p15.Leased = impl207Ofcdf0e026{} }
func _(x p15.Limiter) {
	_ = x
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl208Ofcdf0e026 struct{}

func (impl208Ofcdf0e026) Limit() int                                        { panic(0) }
func (impl208Ofcdf0e026) Quorum(v *p13.View, have func(p13.Node) bool) bool { panic(0) }
func (impl208Ofcdf0e026) String() string                                    { panic(0) }
func _()                                                                    { var _ p15.Limiter = impl208Ofcdf0e026{} }
func _(x *p15.Link) {
	_ = x
	{
		var v p13.Node = x.A
		_ = v
	}
	{
		var v p13.Node = x.B
		_ = v
	}
	_ = p15.Link{A: x.A, B: x.B}
	var _ map[p15.Link]bool
}
func _() {
	{
		var v func(s p15.Strategy, v *p13.View, have func(p13.Node) bool) bool = p15.MayAct
		_ = v
	}
}
func _() {
	{
		var v func(text string) (p15.Strategy, error) = p15.Parse
		_ = v
	}
}
func _(x p15.Sized) {
	_ = x
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl212Ofcdf0e026 struct{}

func (impl212Ofcdf0e026) Least(voters int) int                              { panic(0) }
func (impl212Ofcdf0e026) Quorum(v *p13.View, have func(p13.Node) bool) bool { panic(0) }
func (impl212Ofcdf0e026) String() string                                    { panic(0) }
func _()                                                                    { var _ p15.Sized = impl212Ofcdf0e026{} }
func _() {
	{
		var v func(base p5.Duration, n int) p5.Duration = p15.StableAfter
		_ = v
	}
}
func _(x *p15.StaticQuorum) {
	_ = x
	{
		var v int = x.Size
		_ = v
	}
	_ = p15.StaticQuorum{Size: x.Size}
	var _ map[p15.StaticQuorum]bool
	_ = p15.StaticQuorum.Limit
	_ = p15.StaticQuorum.Quorum
	_ = p15.StaticQuorum.String
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p15.Strategy) {
	_ = x
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl215Ofcdf0e026 struct{}

func (impl215Ofcdf0e026) Quorum(v *p13.View, have func(p13.Node) bool) bool { panic(0) }
func (impl215Ofcdf0e026) String() string                                    { panic(0) }
func _()                                                                    { var _ p15.Strategy = impl215Ofcdf0e026{} }
func _(x *p15.Timers) {
	_ = x
	_ = p15.Timers{}
	{
		var v func(now p5.Time) = x.Accused
		_ = v
	}
	{
		var v func(now p5.Time, stable p5.Duration, quiet p5.Duration) []p13.Node = x.Due
		_ = v
	}
	{
		var v func(now p5.Time) = x.RecordSuspicion
		_ = v
	}
	{
		var v func(now p5.Time, unreachable []p13.Node) = x.Update
		_ = v
	}
}
func _() {
	const _ = p16.All
}
func _() {
	{
		var v func(rows []*p16.Row, counts func(observer p13.Node) bool) map[p13.Node]int = p16.Count
		_ = v
	}
}
func _() {
	const _ = p16.MaxAccused
}
func _() {
	const _ = p16.MaxSuspected
}
func _() {
	{
		var v func(a *p16.Row, b *p16.Row) *p16.Row = p16.Merge
		_ = v
	}
}
func _(x *p16.Nearest) {
	_ = x
	_ = p16.Nearest{}
	var _ map[p16.Nearest]bool
	{
		var v func(list []p13.Node) []p13.Node = x.AppendTo
		_ = v
	}
	{
		var v func(n p13.Node) bool = x.Has
		_ = v
	}
	{
		var v func(n p13.Node) = x.Offer
		_ = v
	}
}
func _() {
	{
		var v func(heard int) int = p16.Needed
		_ = v
	}
}
func _() {
	{
		var v func(self p13.Node) p16.Nearest = p16.NewNearest
		_ = v
	}
}
func _(x *p16.Observers) {
	_ = x
	{
		var v func(p13.Node) bool = x.Counts
		_ = v
	}
	{
		var v func(p13.Node) bool = x.Hears
		_ = v
	}
	{
		var v func() int = x.Needed
		_ = v
	}
	_ = p16.Observers{Counts: x.Counts, Hears: x.Hears, Needed: x.Needed}
	_ = p16.Observers.Unreachable
	{
		var v func(rows []*p16.Row, subject func(p13.Node) bool) []p13.Node = x.Unreachable
		_ = v
	}
}
func _() {
	{
		var v func(self p13.Node, others []p13.Node, skip func(p13.Node) bool) []p13.Node = p16.Ring
		_ = v
	}
}
func _(x *p16.Row) {
	_ = x
	{
		var v p13.Node = x.Observer
		_ = v
	}
	{
		var v uint64 = x.Version
		_ = v
	}
	{
		var v []p13.Node = x.Accused
		_ = v
	}
	{
		var v []p13.Node = x.Around
		_ = v
	}
	_ = p16.Row{Observer: x.Observer, Version: x.Version, Accused: x.Accused, Around: x.Around}
	{
		var v func(n p13.Node) bool = x.Accuses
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
		var v func(n p13.Node) bool = x.Suspects
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v func(self p13.Node, nodes []p13.Node) = p16.Sort
		_ = v
	}
}
func _() {
	const _ = p16.Successors
}
func _() {
	{
		var v p17.Report = p17.Begun
		_ = v
	}
}
func _() {
	const _ = p17.Buckets
}
func _() {
	{
		var v p17.Kind = p17.ByDelegate
		_ = v
	}
}
func _() {
	{
		var v p17.Kind = p17.ByMemory
		_ = v
	}
}
func _() {
	{
		var v p17.Kind = p17.ByRandom
		_ = v
	}
}
func _() {
	{
		var v p17.Kind = p17.BySeenSet
		_ = v
	}
}
func _(x *p17.Config) {
	_ = x
	{
		var v p13.Node = x.Self
		_ = v
	}
	{
		var v p17.Kind = x.Strategy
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
		var v func(p13.Node) bool = x.Doubt
		_ = v
	}
	_ = p17.Config{Self: x.Self, Strategy: x.Strategy, Fanout: x.Fanout, Extra: x.Extra, Hop: x.Hop, MaxBytes: x.MaxBytes, Paced: x.Paced, Endless: x.Endless, Doubt: x.Doubt}
}
func _() {
	const _ = p17.DefaultConfirm
}
func _() {
	const _ = p17.DefaultFanout
}
func _(x *p17.Delegate) {
	_ = x
	_ = p17.Delegate{}
	{
		var v func(all func() []p13.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, _ *p18.Rand) []p17.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(_ p5.Time, _ uint64, news p17.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(now p5.Time, from p13.Node, note *p17.Note, news p17.Facts) []p17.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p5.Time, peer p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.Next
		_ = v
	}
}
func _(x *p17.Facts) {
	_ = x
	{
		var v []*p13.Record = x.Records
		_ = v
	}
	{
		var v []*p16.Row = x.Rows
		_ = v
	}
	_ = p17.Facts{Records: x.Records, Rows: x.Rows}
}
func _() {
	{
		var v p17.Report = p17.Final
		_ = v
	}
}
func _(x *p17.Inquiry) {
	_ = x
	{
		var v []uint32 = x.Buckets
		_ = v
	}
	{
		var v []uint64 = x.Have
		_ = v
	}
	_ = p17.Inquiry{Buckets: x.Buckets, Have: x.Have}
}
func _(x *p17.Kind) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p17.Kind(v)
	}
	var _ map[p17.Kind]bool
	_ = p17.Kind.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p17.Letter) {
	_ = x
	{
		var v p13.Node = x.To
		_ = v
	}
	{
		var v p17.Note = x.Note
		_ = v
	}
	{
		var v p17.Facts = x.News
		_ = v
	}
	{
		var v bool = x.Latest
		_ = v
	}
	_ = p17.Letter{To: x.To, Note: x.Note, News: x.News, Latest: x.Latest}
}
func _() {
	const _ = p17.MaxFacts
}
func _(x *p17.Memory) {
	_ = x
	_ = p17.Memory{}
	{
		var v func(all func() []p13.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p17.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p13.Node, note *p17.Note, _ p17.Facts) []p17.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.Next
		_ = v
	}
}
func _() {
	{
		var v func(cfg p17.Config) p17.Strategy = p17.New
		_ = v
	}
}
func _[K comparable, P any]() {
	{
		var v func(cfg p17.TreeConfig) *p17.Tree[K, P] = p17.NewTree[K, P]
		_ = v
	}
}
func _(x *p17.Note) {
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
		var v p17.Rumour = x.Rumour
		_ = v
	}
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p13.Node = x.Share
		_ = v
	}
	{
		var v p17.Report = x.Report
		_ = v
	}
	{
		var v []p13.Node = x.Missing
		_ = v
	}
	_ = p17.Note{Digest: x.Digest, Answer: x.Answer, Peers: x.Peers, Seen: x.Seen, Rumour: x.Rumour, Ticket: x.Ticket, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _[K comparable, P any](x *p17.Parcel[K, P]) {
	_ = x
	{
		var v p13.Node = x.To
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
		var v []p13.Node = x.Share
		_ = v
	}
	{
		var v p17.Report = x.Report
		_ = v
	}
	{
		var v []p13.Node = x.Missing
		_ = v
	}
	_ = p17.Parcel[K, P]{To: x.To, Key: x.Key, Ticket: x.Ticket, Load: x.Load, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _() {
	{
		var v func(name string) (p17.Kind, error) = p17.ParseKind
		_ = v
	}
}
func _() {
	{
		var v p17.Report = p17.Partial
		_ = v
	}
}
func _(x *p17.Random) {
	_ = x
	_ = p17.Random{}
	{
		var v func(all func() []p13.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p17.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p13.Node, note *p17.Note, _ p17.Facts) []p17.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.Next
		_ = v
	}
}
func _(x *p17.Report) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p17.Report(v)
	}
	var _ map[p17.Report]bool
}
func _(x *p17.Rumour) {
	_ = x
	{
		var v p13.Node = x.Origin
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	_ = p17.Rumour{Origin: x.Origin, Number: x.Number}
	var _ map[p17.Rumour]bool
}
func _(x *p17.SeenSet) {
	_ = x
	_ = p17.SeenSet{}
	{
		var v func(all func() []p13.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, _ p17.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(_ p5.Time, from p13.Node, note *p17.Note, _ p17.Facts) []p17.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p5.Time, peer p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.Next
		_ = v
	}
}
func _(x p17.Strategy) {
	_ = x
	{
		var v func(all func() []p13.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p5.Time, digest uint64, news p17.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p5.Time = x.Due
		_ = v
	}
	{
		var v func(now p5.Time, from p13.Node, note *p17.Note, news p17.Facts) []p17.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p5.Time, peer p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time, r *p18.Rand) []p17.Letter = x.Next
		_ = v
	}
}

type impl257Ofcdf0e026 struct{}

func (impl257Ofcdf0e026) Aim(all func() []p13.Node)                          { panic(0) }
func (impl257Ofcdf0e026) CatchUp(now p5.Time, r *p18.Rand) []p17.Letter      { panic(0) }
func (impl257Ofcdf0e026) Changed(now p5.Time, digest uint64, news p17.Facts) { panic(0) }
func (impl257Ofcdf0e026) Due() p5.Time                                       { panic(0) }
func (impl257Ofcdf0e026) Heard(now p5.Time, from p13.Node, note *p17.Note, news p17.Facts) []p17.Letter {
	panic(0)
}
func (impl257Ofcdf0e026) Lost(now p5.Time, peer p13.Node)            { panic(0) }
func (impl257Ofcdf0e026) Next(now p5.Time, r *p18.Rand) []p17.Letter { panic(0) }
func _()                                                             { var _ p17.Strategy = impl257Ofcdf0e026{} }
func _(x *p17.Table) {
	_ = x
	{
		var v int = x.Limit
		_ = v
	}
	_ = p17.Table{Limit: x.Limit}
	{
		var v func() []p17.Facts = x.All
		_ = v
	}
	{
		var v func() []uint64 = x.BucketDigests
		_ = v
	}
	{
		var v func(buckets []uint32, have []uint64) (lacking []p17.Facts, unknown []uint64) = x.Compare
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
		var v func(digests []uint64) []p17.Inquiry = x.Inquire
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(r *p13.Record) (old *p13.Record, now *p13.Record) = x.MergeRecord
		_ = v
	}
	{
		var v func(r *p16.Row) (old *p16.Row, now *p16.Row) = x.MergeRow
		_ = v
	}
	{
		var v func(hashes []uint64) []p17.Facts = x.Pick
		_ = v
	}
	{
		var v func(address string) *p13.Record = x.Record
		_ = v
	}
	{
		var v func(i int) *p13.Record = x.RecordAt
		_ = v
	}
	{
		var v func() p14.Seq[*p13.Record] = x.Records
		_ = v
	}
	{
		var v func(address string) *p16.Row = x.Row
		_ = v
	}
	{
		var v func() []*p16.Row = x.Rows
		_ = v
	}
	{
		var v func() uint64 = x.Seq
		_ = v
	}
	{
		var v func(seq uint64) []p17.Facts = x.Since
		_ = v
	}
}
func _[K comparable, P any](x *p17.Tree[K, P]) {
	_ = x
	_ = p17.Tree[K, P]{}
	{
		var v func(now p5.Time, key K, load P, audience []p13.Node, r *p18.Rand) = x.Begin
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
		var v func() []p17.Parcel[K, P] = x.Flush
		_ = v
	}
	{
		var v func(now p5.Time, from p13.Node, key K, ticket uint64, missing []p13.Node, report p17.Report) (reached []p13.Node) = x.Hear
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(now p5.Time, n p13.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p5.Time) []p17.Parcel[K, P] = x.Next
		_ = v
	}
	{
		var v func(key K) bool = x.Serving
		_ = v
	}
	{
		var v func(now p5.Time, parent p13.Node, key K, ticket uint64, load P, share []p13.Node) = x.Take
		_ = v
	}
}
func _(x *p17.TreeConfig) {
	_ = x
	{
		var v p13.Node = x.Self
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
		var v func(p13.Node) bool = x.Doubt
		_ = v
	}
	{
		var v func(to p13.Node, ticket uint64) p5.Time = x.InTransitUntil
		_ = v
	}
	_ = p17.TreeConfig{Self: x.Self, Fanout: x.Fanout, Hop: x.Hop, Steady: x.Steady, Paced: x.Paced, Confirm: x.Confirm, MaxShare: x.MaxShare, Doubt: x.Doubt, InTransitUntil: x.InTransitUntil}
}
func _(x *p19.Accept) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p19.Accept{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _(x *p19.Ack) {
	_ = x
	{
		var v p13.Term = x.Term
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
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p19.Ack{Term: x.Term, Number: x.Number, Quiet: x.Quiet, Tally: x.Tally}
}
func _(x *p19.Age) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p5.Duration = x.Age
		_ = v
	}
	_ = p19.Age{Number: x.Number, Age: x.Age}
	var _ map[p19.Age]bool
}
func _(x *p19.Ages) {
	_ = x
	{
		var v []p19.Age = x.Views
		_ = v
	}
	_ = p19.Ages{Views: x.Views}
}
func _(x *p19.Aside) {
	_ = x
	{
		var v p17.Note = x.Note
		_ = v
	}
	_ = p19.Aside{Note: x.Note}
}
func _(x p19.Body) {
	_ = x
}
func _() {
	{
		var v func(b p19.Body) error = p19.Check
		_ = v
	}
}
func _(x *p19.Commit) {
	_ = x
	{
		var v *p13.View = x.View
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p19.Commit{View: x.View, Change: x.Change, Active: x.Active, Leg: x.Leg}
}
func _(x *p19.Delta) {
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
		var v []*p13.Record = x.Records
		_ = v
	}
	{
		var v []*p16.Row = x.Rows
		_ = v
	}
	{
		var v p17.Note = x.Note
		_ = v
	}
	_ = p19.Delta{Facts: x.Facts, View: x.View, Active: x.Active, Records: x.Records, Rows: x.Rows, Note: x.Note}
}
func _(x *p19.Digest) {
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
	_ = p19.Digest{Facts: x.Facts, View: x.View, Active: x.Active, Buckets: x.Buckets}
}
func _(x *p19.Ended) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	_ = p19.Ended{View: x.View}
	var _ map[p19.Ended]bool
}
func _(x *p19.Gone) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p13.Cause = x.Cause
		_ = v
	}
	_ = p19.Gone{View: x.View, Cause: x.Cause}
	var _ map[p19.Gone]bool
}
func _(x *p19.Heartbeat) {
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
		var v p13.Term = x.Ballot
		_ = v
	}
	_ = p19.Heartbeat{Stamp: x.Stamp, Echo: x.Echo, Lease: x.Lease, Reply: x.Reply, View: x.View, Decided: x.Decided, Active: x.Active, Counter: x.Counter, Facts: x.Facts, Ballot: x.Ballot}
	var _ map[p19.Heartbeat]bool
}
func _(x *p19.Known) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p19.Known{Term: x.Term, Number: x.Number, Tally: x.Tally}
}
func _(x *p19.Lack) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	_ = p19.Lack{Number: x.Number, Term: x.Term, First: x.First}
	var _ map[p19.Lack]bool
}
func _(x *p19.Leg) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p13.Node = x.Share
		_ = v
	}
	_ = p19.Leg{Ticket: x.Ticket, Share: x.Share}
}
func _() {
	const _ = p19.MaxFacts
}
func _() {
	const _ = p19.MaxRecords
}
func _(x *p19.Page) {
	_ = x
	{
		var v p13.View = x.Head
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
		var v []p13.Entry = x.Entries
		_ = v
	}
	{
		var v []p13.Tombstone = x.Removed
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
		var v *p13.Record = x.Record
		_ = v
	}
	{
		var v *p19.Ages = x.Ages
		_ = v
	}
	{
		var v p13.Identity = x.From
		_ = v
	}
	_ = p19.Page{Head: x.Head, Members: x.Members, Buried: x.Buried, First: x.First, Entries: x.Entries, Removed: x.Removed, Last: x.Last, Active: x.Active, Record: x.Record, Ages: x.Ages, From: x.From}
}
func _() {
	{
		var v func(v *p13.View, first int, limit int, maxPages int) (list []*p19.Page) = p19.Pages
		_ = v
	}
}
func _(x *p19.PartialView) {
	_ = x
	{
		var v p13.View = x.View
		_ = v
	}
	{
		var v p19.Page = x.Newest
		_ = v
	}
	_ = p19.PartialView{View: x.View, Newest: x.Newest}
	{
		var v func() *p13.View = x.Complete
		_ = v
	}
	{
		var v func() int = x.Have
		_ = v
	}
	{
		var v func(p *p19.Page) (added bool, err error) = x.Take
		_ = v
	}
}
func _(x *p19.Pending) {
	_ = x
	{
		var v p13.Term = x.Ballot
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	_ = p19.Pending{Ballot: x.Ballot, Change: x.Change}
	var _ map[p19.Pending]bool
}
func _(x *p19.PingAck) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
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
	_ = p19.PingAck{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p19.PingAck]bool
}
func _(x *p19.PingRequest) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p19.PingRequest{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p19.PingRequest]bool
}
func _(x *p19.Poll) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p13.Node = x.Nodes
		_ = v
	}
	_ = p19.Poll{View: x.View, Nodes: x.Nodes}
}
func _(x *p19.Prepare) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p19.Prepare{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p19.Promise) {
	_ = x
	{
		var v p13.Term = x.Term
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
		var v *p13.Patch = x.Acked
		_ = v
	}
	{
		var v p13.Term = x.Ballot
		_ = v
	}
	{
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p19.Promise{Term: x.Term, Base: x.Base, Newer: x.Newer, Acked: x.Acked, Ballot: x.Ballot, Tally: x.Tally}
}
func _(x *p19.Recovered) {
	_ = x
	{
		var v p13.Identity = x.From
		_ = v
	}
	{
		var v *p13.View = x.View
		_ = v
	}
	_ = p19.Recovered{From: x.From, View: x.View}
	var _ map[p19.Recovered]bool
}
func _(x *p19.Refusal) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v p13.Term = x.Highest
		_ = v
	}
	_ = p19.Refusal{Term: x.Term, Highest: x.Highest}
	var _ map[p19.Refusal]bool
}
func _(x *p19.Request) {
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
	_ = p19.Request{Buckets: x.Buckets, Have: x.Have, Want: x.Want}
}
func _(x *p19.Tally) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v p17.Report = x.Report
		_ = v
	}
	{
		var v []p13.Node = x.Missing
		_ = v
	}
	_ = p19.Tally{Ticket: x.Ticket, Report: x.Report, Missing: x.Missing}
}
func _(x *p19.Vouch) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p13.Node = x.Nodes
		_ = v
	}
	_ = p19.Vouch{View: x.View, Nodes: x.Nodes}
}
func _(x *p19.Welcome) {
	_ = x
	{
		var v *p13.View = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p13.Record = x.Record
		_ = v
	}
	{
		var v *p19.Ages = x.Ages
		_ = v
	}
	_ = p19.Welcome{View: x.View, Active: x.Active, Record: x.Record, Ages: x.Ages}
	var _ map[p19.Welcome]bool
}
func _() {
	{
		var v p20.Rule = p20.Accusers
		_ = v
	}
}
func _() {
	{
		var v func() []p20.Rule = p20.All
		_ = v
	}
}
func _() {
	{
		var v error = p20.ErrUnknown
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.Floor
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.Growing
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L1Echo
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L2Newer
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L2Removed
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L3Later
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L3Relay
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L3Stamp
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L4Drained
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.L5Clock
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.LeaseNote
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.LeaseWait
		_ = v
	}
}
func _() {
	{
		var v func(list ...p20.Rule) (s p20.Set) = p20.Of
		_ = v
	}
}
func _() {
	{
		var v func(names string) (p20.Set, error) = p20.Parse
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.Probes
		_ = v
	}
}
func _(x *p20.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p20.Rule(v)
	}
	var _ map[p20.Rule]bool
	_ = p20.Rule.Breaks
	_ = p20.Rule.String
	_ = p20.Rule.Text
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
		var v p20.Rule = p20.S1Silence
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.S2Promise
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.S3Invite
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.S4Names
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.S5Void
		_ = v
	}
}
func _(x *p20.Set) {
	_ = x
	_ = p20.Set{}
	var _ map[p20.Set]bool
	_ = p20.Set.Has
	_ = p20.Set.String
	{
		var v func(r p20.Rule) bool = x.Has
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V1Removed
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V2Finish
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V2Read
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V3Promise
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V3Quorum
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V3Size
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V3Voters
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4All
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4Base
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4Half
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4Quiet
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4Quorum
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V4Wait
		_ = v
	}
}
func _() {
	{
		var v p20.Rule = p20.V5Active
		_ = v
	}
}
func _(x *p21.Attention) {
	_ = x
	_ = p21.Attention{}
	var _ map[p21.Attention]bool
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
func _(x *p21.Config) {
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
	_ = p21.Config{Threshold: x.Threshold, Interval: x.Interval, Deviation: x.Deviation, Pause: x.Pause, After: x.After}
	var _ map[p21.Config]bool
}
func _(x *p21.Detector) {
	_ = x
	_ = p21.Detector{}
	var _ map[p21.Detector]bool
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
		var v func(cfg p21.Config, now p5.Duration) *p21.Detector = p21.New
		_ = v
	}
}
func _() {
	{
		var v func(period p5.Duration) p21.Attention = p21.NewAttention
		_ = v
	}
}
func _(x *p22.Abandon) {
	_ = x
	_ = p22.Abandon{}
	var _ map[p22.Abandon]bool
}
func _(x *p22.Accept) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p22.Accept{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _(x *p22.Ack) {
	_ = x
	{
		var v p13.Term = x.Term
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
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p22.Ack{Term: x.Term, Number: x.Number, Quiet: x.Quiet, Tally: x.Tally}
}
func _(x *p22.Admit) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p13.Info = x.Info
		_ = v
	}
	_ = p22.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p22.Aside) {
	_ = x
	{
		var v p17.Note = x.Note
		_ = v
	}
	_ = p22.Aside{Note: x.Note}
}
func _(x p22.Body) {
	_ = x
}
func _(x *p22.Bootstrap) {
	_ = x
	{
		var v p13.ClusterID = x.ID
		_ = v
	}
	_ = p22.Bootstrap{ID: x.ID}
	var _ map[p22.Bootstrap]bool
}
func _(x *p22.Claim) {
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
	_ = p22.Claim{Stamp: x.Stamp, Owner: x.Owner, TTL: x.TTL, Renew: x.Renew, Release: x.Release, Note: x.Note}
	var _ map[p22.Claim]bool
}
func _(x *p22.ClusterShutdown) {
	_ = x
	_ = p22.ClusterShutdown{}
	var _ map[p22.ClusterShutdown]bool
	_ = p22.ClusterShutdown.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Commit) {
	_ = x
	{
		var v *p13.View = x.View
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p22.Commit{View: x.View, Change: x.Change, Active: x.Active, Leg: x.Leg}
}
func _(x *p22.Config) {
	_ = x
	{
		var v p13.Node = x.Self
		_ = v
	}
	{
		var v p13.Info = x.Info
		_ = v
	}
	{
		var v p22.Timing = x.Timing
		_ = v
	}
	{
		var v *p18.Rand = x.Rand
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
		var v p15.Strategy = x.Downing
		_ = v
	}
	{
		var v bool = x.FinalizeUpgrades
		_ = v
	}
	{
		var v p17.Kind = x.Gossip
		_ = v
	}
	{
		var v p20.Set = x.Without
		_ = v
	}
	{
		var v func(now p5.Duration) p22.Detector = x.Detector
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
	_ = p22.Config{Self: x.Self, Info: x.Info, Timing: x.Timing, Rand: x.Rand, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Downing: x.Downing, FinalizeUpgrades: x.FinalizeUpgrades, Gossip: x.Gossip, Without: x.Without, Detector: x.Detector, Fanout: x.Fanout, MaxMessage: x.MaxMessage}
}
func _(x *p22.Delta) {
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
		var v []*p13.Record = x.Records
		_ = v
	}
	{
		var v []*p16.Row = x.Rows
		_ = v
	}
	{
		var v p17.Note = x.Note
		_ = v
	}
	_ = p22.Delta{Facts: x.Facts, View: x.View, Active: x.Active, Records: x.Records, Rows: x.Rows, Note: x.Note}
}
func _(x *p22.Denied) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v bool = x.Lost
		_ = v
	}
	_ = p22.Denied{Stamp: x.Stamp, Lost: x.Lost}
	var _ map[p22.Denied]bool
}
func _(x *p22.Describe) {
	_ = x
	{
		var v p13.Info = x.Info
		_ = v
	}
	_ = p22.Describe{Info: x.Info}
}
func _(x p22.Detector) {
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

type impl352Ofcdf0e026 struct{}

func (impl352Ofcdf0e026) Heard(now p5.Duration)        { panic(0) }
func (impl352Ofcdf0e026) Suspect(now p5.Duration) bool { panic(0) }
func _()                                               { var _ p22.Detector = impl352Ofcdf0e026{} }
func _(x *p22.Digest) {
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
	_ = p22.Digest{Facts: x.Facts, View: x.View, Active: x.Active, Buckets: x.Buckets}
}
func _(x *p22.Down) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p22.Down{Address: x.Address}
	var _ map[p22.Down]bool
}
func _(x *p22.Drained) {
	_ = x
	_ = p22.Drained{}
	var _ map[p22.Drained]bool
}
func _(x *p22.Ended) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	_ = p22.Ended{View: x.View}
	var _ map[p22.Ended]bool
}
func _(x *p22.Engine) {
	_ = x
	_ = p22.Engine{}
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p22.Inspection = x.Inspect
		_ = v
	}
	{
		var v func() p22.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p22.Lease = x.Lease
		_ = v
	}
	{
		var v func() p22.Snapshot = x.Outline
		_ = v
	}
	{
		var v func() p22.Ready = x.Ready
		_ = v
	}
	{
		var v func() p22.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v func() p22.Standing = x.Standing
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
	{
		var v error = p22.ErrAddressInUse
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrForeign
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrHasQuorum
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
		var v error = p22.ErrMember
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrNotAccepting
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrNotForMe
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrNotLeaving
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrShutdown
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrStranger
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrUnexpected
		_ = v
	}
}
func _() {
	{
		var v error = p22.ErrUnknown
		_ = v
	}
}
func _(x p22.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Expect) {
	_ = x
	{
		var v p13.Node = x.From
		_ = v
	}
	_ = p22.Expect{From: x.From}
	var _ map[p22.Expect]bool
}
func _() {
	{
		var v func() p22.Timing = p22.Fast
		_ = v
	}
}
func _(x *p22.Finalize) {
	_ = x
	_ = p22.Finalize{}
	var _ map[p22.Finalize]bool
}
func _(x *p22.Found) {
	_ = x
	{
		var v p13.ClusterID = x.ID
		_ = v
	}
	_ = p22.Found{ID: x.ID}
	var _ map[p22.Found]bool
}
func _(x *p22.Gone) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p13.Cause = x.Cause
		_ = v
	}
	_ = p22.Gone{View: x.View, Cause: x.Cause}
	var _ map[p22.Gone]bool
}
func _(x *p22.Granted) {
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
	_ = p22.Granted{Stamp: x.Stamp, Number: x.Number, Note: x.Note}
	var _ map[p22.Granted]bool
}
func _(x *p22.Hail) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	_ = p22.Hail{Node: x.Node}
	var _ map[p22.Hail]bool
}
func _(x *p22.Heartbeat) {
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
		var v p13.Term = x.Ballot
		_ = v
	}
	_ = p22.Heartbeat{Stamp: x.Stamp, Echo: x.Echo, Lease: x.Lease, Reply: x.Reply, View: x.View, Decided: x.Decided, Active: x.Active, Counter: x.Counter, Facts: x.Facts, Ballot: x.Ballot}
	var _ map[p22.Heartbeat]bool
}
func _(x *p22.InfoChanged) {
	_ = x
	{
		var v p22.Member = x.Member
		_ = v
	}
	_ = p22.InfoChanged{Member: x.Member}
	_ = p22.InfoChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p22.Input) {
	_ = x
}
func _(x *p22.Inspection) {
	_ = x
	{
		var v p13.Identity = x.Identity
		_ = v
	}
	{
		var v p13.Term = x.Promised
		_ = v
	}
	{
		var v p13.Term = x.Ballot
		_ = v
	}
	{
		var v *p13.View = x.Acked
		_ = v
	}
	{
		var v *p13.View = x.Decided
		_ = v
	}
	{
		var v *p13.View = x.Active
		_ = v
	}
	{
		var v []*p13.Record = x.Records
		_ = v
	}
	{
		var v []*p16.Row = x.Rows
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
	_ = p22.Inspection{Identity: x.Identity, Promised: x.Promised, Ballot: x.Ballot, Acked: x.Acked, Decided: x.Decided, Active: x.Active, Records: x.Records, Rows: x.Rows, Removed: x.Removed, Facts: x.Facts, Unreachable: x.Unreachable}
}
func _(x *p22.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p13.Identity = x.Other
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
	_ = p22.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p22.IslandDetected]bool
	_ = p22.IslandDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Known) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p22.Known{Term: x.Term, Number: x.Number, Tally: x.Tally}
}
func _(x *p22.Lack) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	_ = p22.Lack{Number: x.Number, Term: x.Term, First: x.First}
	var _ map[p22.Lack]bool
}
func _() {
	{
		var v func() p22.Timing = p22.Lan
		_ = v
	}
}
func _(x *p22.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p22.LeaderChanged{Leader: x.Leader}
	var _ map[p22.LeaderChanged]bool
	_ = p22.LeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Lease) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p5.Time = x.Until
		_ = v
	}
	_ = p22.Lease{View: x.View, Until: x.Until}
	var _ map[p22.Lease]bool
	_ = p22.Lease.Valid
	{
		var v func(now p5.Time) bool = x.Valid
		_ = v
	}
}
func _(x *p22.LeaseBack) {
	_ = x
	{
		var v p22.Lease = x.Lease
		_ = v
	}
	_ = p22.LeaseBack{Lease: x.Lease}
	var _ map[p22.LeaseBack]bool
	_ = p22.LeaseBack.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.LeaseLost) {
	_ = x
	_ = p22.LeaseLost{}
	var _ map[p22.LeaseLost]bool
	_ = p22.LeaseLost.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Leave) {
	_ = x
	_ = p22.Leave{}
	var _ map[p22.Leave]bool
}
func _(x *p22.Leg) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p13.Node = x.Share
		_ = v
	}
	_ = p22.Leg{Ticket: x.Ticket, Share: x.Share}
}
func _(x *p22.LimitError) {
	_ = x
	{
		var v string = x.Strategy
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p22.LimitError{Strategy: x.Strategy, Limit: x.Limit}
	var _ map[p22.LimitError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p22.Member) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p13.Status = x.Status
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
		var v p13.Info = x.Info
		_ = v
	}
	_ = p22.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	_ = p22.Member.AppendBinary
	_ = p22.Member.Compare
	_ = p22.Member.IsZero
	_ = p22.Member.Older
	_ = p22.Member.String
	_ = p22.Member.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p22.Member) bool = x.Older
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
func _(x *p22.MemberChanged) {
	_ = x
	{
		var v p22.Member = x.Member
		_ = v
	}
	{
		var v p13.Status = x.Previous
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p22.MemberChanged{Member: x.Member, Previous: x.Previous, Cause: x.Cause}
	_ = p22.MemberChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Message) {
	_ = x
	{
		var v p13.Node = x.From
		_ = v
	}
	{
		var v p13.Node = x.To
		_ = v
	}
	{
		var v p13.Identity = x.Identity
		_ = v
	}
	{
		var v p22.Body = x.Body
		_ = v
	}
	_ = p22.Message{From: x.From, To: x.To, Identity: x.Identity, Body: x.Body}
	var _ map[p22.Message]bool
}
func _() {
	{
		var v func(cfg p22.Config) (*p22.Engine, error) = p22.New
		_ = v
	}
}
func _(x *p22.OldUIDError) {
	_ = x
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p22.OldUIDError{Exceed: x.Exceed}
	var _ map[p22.OldUIDError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p22.OutdatedError) {
	_ = x
	{
		var v uint32 = x.Protocol
		_ = v
	}
	{
		var v []p13.Node = x.Members
		_ = v
	}
	_ = p22.OutdatedError{Protocol: x.Protocol, Members: x.Members}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p22.Page) {
	_ = x
	{
		var v p13.View = x.Head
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
		var v []p13.Entry = x.Entries
		_ = v
	}
	{
		var v []p13.Tombstone = x.Removed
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
		var v *p13.Record = x.Record
		_ = v
	}
	{
		var v *p19.Ages = x.Ages
		_ = v
	}
	{
		var v p13.Identity = x.From
		_ = v
	}
	_ = p22.Page{Head: x.Head, Members: x.Members, Buried: x.Buried, First: x.First, Entries: x.Entries, Removed: x.Removed, Last: x.Last, Active: x.Active, Record: x.Record, Ages: x.Ages, From: x.From}
}
func _(x *p22.Pending) {
	_ = x
	{
		var v p13.Term = x.Ballot
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	_ = p22.Pending{Ballot: x.Ballot, Change: x.Change}
	var _ map[p22.Pending]bool
}
func _(x *p22.PingAck) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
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
	_ = p22.PingAck{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p22.PingAck]bool
}
func _(x *p22.PingRequest) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p22.PingRequest{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p22.PingRequest]bool
}
func _(x *p22.Poll) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p13.Node = x.Nodes
		_ = v
	}
	_ = p22.Poll{View: x.View, Nodes: x.Nodes}
}
func _(x *p22.Prepare) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p22.Prepare{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p22.Promise) {
	_ = x
	{
		var v p13.Term = x.Term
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
		var v *p13.Patch = x.Acked
		_ = v
	}
	{
		var v p13.Term = x.Ballot
		_ = v
	}
	{
		var v p19.Tally = x.Tally
		_ = v
	}
	_ = p22.Promise{Term: x.Term, Base: x.Base, Newer: x.Newer, Acked: x.Acked, Ballot: x.Ballot, Tally: x.Tally}
}
func _(x *p22.ReachabilityChanged) {
	_ = x
	{
		var v p22.Member = x.Member
		_ = v
	}
	_ = p22.ReachabilityChanged{Member: x.Member}
	_ = p22.ReachabilityChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.ReadWave) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p22.ReadWave{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p22.Ready) {
	_ = x
	{
		var v p22.Lease = x.Lease
		_ = v
	}
	{
		var v []*p22.Message = x.Messages
		_ = v
	}
	{
		var v []p22.Claim = x.Claims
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
	_ = p22.Ready{Lease: x.Lease, Messages: x.Messages, Claims: x.Claims, Events: x.Events, Wake: x.Wake}
}
func _(x *p22.Recover) {
	_ = x
	_ = p22.Recover{}
	var _ map[p22.Recover]bool
}
func _(x *p22.RecoverWithout) {
	_ = x
	{
		var v []p13.Node = x.Replaced
		_ = v
	}
	_ = p22.RecoverWithout{Replaced: x.Replaced}
}
func _(x *p22.Recovered) {
	_ = x
	{
		var v p13.Identity = x.From
		_ = v
	}
	{
		var v *p13.View = x.View
		_ = v
	}
	_ = p22.Recovered{From: x.From, View: x.View}
	var _ map[p22.Recovered]bool
}
func _(x *p22.Refusal) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v p13.Term = x.Highest
		_ = v
	}
	_ = p22.Refusal{Term: x.Term, Highest: x.Highest}
	var _ map[p22.Refusal]bool
}
func _(x *p22.Replace) {
	_ = x
	{
		var v p13.Node = x.Old
		_ = v
	}
	_ = p22.Replace{Old: x.Old}
	var _ map[p22.Replace]bool
}
func _(x *p22.Request) {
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
	_ = p22.Request{Buckets: x.Buckets, Have: x.Have, Want: x.Want}
}
func _(x *p22.RoleLeader) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p22.RoleLeader{Role: x.Role, Leader: x.Leader}
	var _ map[p22.RoleLeader]bool
}
func _(x *p22.RoleLeaderChanged) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p22.RoleLeaderChanged{Role: x.Role, Leader: x.Leader}
	var _ map[p22.RoleLeaderChanged]bool
	_ = p22.RoleLeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Seek) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p22.Seek{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
	var _ map[p22.Seek]bool
}
func _(x *p22.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p22.SelfRemoved{Cause: x.Cause}
	var _ map[p22.SelfRemoved]bool
	_ = p22.SelfRemoved.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.SendFailed) {
	_ = x
	{
		var v p13.Node = x.To
		_ = v
	}
	_ = p22.SendFailed{To: x.To}
	var _ map[p22.SendFailed]bool
}
func _(x *p22.Shutdown) {
	_ = x
	_ = p22.Shutdown{}
	var _ map[p22.Shutdown]bool
}
func _(x *p22.Sign) {
	_ = x
	{
		var v p13.Node = x.Subject
		_ = v
	}
	{
		var v p13.Node = x.Asker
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
	_ = p22.Sign{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
	var _ map[p22.Sign]bool
}
func _(x *p22.Snapshot) {
	_ = x
	{
		var v p13.Identity = x.Identity
		_ = v
	}
	{
		var v p13.Node = x.Self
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
		var v p22.Lease = x.Lease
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
		var v []p22.Member = x.Members
		_ = v
	}
	{
		var v []p15.Link = x.BrokenLinks
		_ = v
	}
	{
		var v []p22.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p22.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Finalized: x.Finalized, Members: x.Members, BrokenLinks: x.BrokenLinks, RoleLeaders: x.RoleLeaders}
	_ = p22.Snapshot.ByAge
	_ = p22.Snapshot.LeaderOf
	_ = p22.Snapshot.Oldest
	_ = p22.Snapshot.String
	{
		var v func() []p22.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p22.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Standing) {
	_ = x
	{
		var v p13.Identity = x.Identity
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
		var v p13.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p13.NodeList = x.Members
		_ = v
	}
	{
		var v p13.NodeList = x.Voters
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
		var v []p13.Node = x.Replaced
		_ = v
	}
	_ = p22.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p22.SyncWith) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	_ = p22.SyncWith{Node: x.Node}
	var _ map[p22.SyncWith]bool
}
func _(x *p22.Tally) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v p17.Report = x.Report
		_ = v
	}
	{
		var v []p13.Node = x.Missing
		_ = v
	}
	_ = p22.Tally{Ticket: x.Ticket, Report: x.Report, Missing: x.Missing}
}
func _(x *p22.Timing) {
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
	_ = p22.Timing{Gossip: x.Gossip, Heartbeat: x.Heartbeat, Accuse: x.Accuse, Probe: x.Probe, Phi: x.Phi, Deviation: x.Deviation, Pause: x.Pause, StableAfter: x.StableAfter, Mend: x.Mend, LeaseFor: x.LeaseFor, Drift: x.Drift, Found: x.Found, GiveUp: x.GiveUp, Retry: x.Retry, WeaklyUp: x.WeaklyUp, Leave: x.Leave, Tombstones: x.Tombstones, LeaseOfOthers: x.LeaseOfOthers}
	var _ map[p22.Timing]bool
}
func _(x *p22.ViewActive) {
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
		var v []p22.Member = x.Members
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
	_ = p22.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members, Protocol: x.Protocol, Finalized: x.Finalized}
	_ = p22.ViewActive.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p22.Vouch) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p13.Node = x.Nodes
		_ = v
	}
	_ = p22.Vouch{View: x.View, Nodes: x.Nodes}
}
func _() {
	{
		var v func() p22.Timing = p22.Wan
		_ = v
	}
}
func _(x *p22.Welcome) {
	_ = x
	{
		var v *p13.View = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p13.Record = x.Record
		_ = v
	}
	{
		var v *p19.Ages = x.Ages
		_ = v
	}
	_ = p22.Welcome{View: x.View, Active: x.Active, Record: x.Record, Ages: x.Ages}
	var _ map[p22.Welcome]bool
}
func _(x *p22.WriteWave) {
	_ = x
	{
		var v p13.Term = x.Term
		_ = v
	}
	{
		var v *p13.Patch = x.Change
		_ = v
	}
	{
		var v p19.Leg = x.Leg
		_ = v
	}
	_ = p22.WriteWave{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _() {
	{
		var v p23.Code = p23.AddressInUse
		_ = v
	}
}
func _(x *p23.Admit) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p13.Info = x.Info
		_ = v
	}
	_ = p23.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p23.Answer) {
	_ = x
	{
		var v string = x.Asked
		_ = v
	}
	{
		var v p23.Stamp = x.Stamp
		_ = v
	}
	{
		var v p23.State = x.State
		_ = v
	}
	{
		var v p13.Identity = x.Identity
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
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p23.Stores = x.Stores
		_ = v
	}
	_ = p23.Answer{Asked: x.Asked, Stamp: x.Stamp, State: x.State, Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Size: x.Size, Node: x.Node, Stores: x.Stores}
	var _ map[p23.Answer]bool
}
func _() {
	{
		var v p23.Code = p23.AskAnother
		_ = v
	}
}
func _(x *p23.Asked) {
	_ = x
	{
		var v p13.Node = x.To
		_ = v
	}
	_ = p23.Asked{To: x.To}
	var _ map[p23.Asked]bool
}
func _(x p23.Body) {
	_ = x
}
func _(x *p23.Code) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p23.Code(v)
	}
	var _ map[p23.Code]bool
}
func _(x *p23.Config) {
	_ = x
	{
		var v p13.Node = x.Self
		_ = v
	}
	{
		var v p13.Info = x.Info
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
		var v p13.Identity = x.Shun
		_ = v
	}
	{
		var v p23.Former = x.Former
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
		var v *p18.Rand = x.Rand
		_ = v
	}
	{
		var v []p23.Setting = x.Settings
		_ = v
	}
	{
		var v p23.Stores = x.Stores
		_ = v
	}
	{
		var v p23.Versions = x.Versions
		_ = v
	}
	{
		var v p20.Set = x.Without
		_ = v
	}
	{
		var v p23.Views = x.Views
		_ = v
	}
	_ = p23.Config{Self: x.Self, Info: x.Info, Name: x.Name, Seeds: x.Seeds, Symmetric: x.Symmetric, Expect: x.Expect, Contacts: x.Contacts, Shun: x.Shun, Former: x.Former, ReportOnly: x.ReportOnly, Leased: x.Leased, Durable: x.Durable, FoundAlone: x.FoundAlone, Found: x.Found, Retry: x.Retry, GiveUp: x.GiveUp, Rand: x.Rand, Settings: x.Settings, Stores: x.Stores, Versions: x.Versions, Without: x.Without, Views: x.Views}
}
func _(x *p23.DataConflict) {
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
	_ = p23.DataConflict{By: x.By, Why: x.Why, Barred: x.Barred}
	var _ map[p23.DataConflict]bool
}
func _(x *p23.Denied) {
	_ = x
	{
		var v p13.Node = x.Node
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
	_ = p23.Denied{Node: x.Node, Exceed: x.Exceed, Full: x.Full, Text: x.Text}
	var _ map[p23.Denied]bool
}
func _(x *p23.Differs) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p23.Differs{Node: x.Node, Text: x.Text}
	var _ map[p23.Differs]bool
}
func _(x *p23.Dissolve) {
	_ = x
	_ = p23.Dissolve{}
	var _ map[p23.Dissolve]bool
}
func _(x *p23.Dissolved) {
	_ = x
	{
		var v p13.Identity = x.From
		_ = v
	}
	{
		var v p13.Identity = x.To
		_ = v
	}
	{
		var v p13.Node = x.By
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p23.Dissolved{From: x.From, To: x.To, By: x.By, Asked: x.Asked}
	var _ map[p23.Dissolved]bool
}
func _() {
	{
		var v error = p23.ErrFixedSeeds
		_ = v
	}
}
func _() {
	{
		var v error = p23.ErrMalformed
		_ = v
	}
}
func _() {
	{
		var v error = p23.ErrMisaddressed
		_ = v
	}
}
func _() {
	{
		var v error = p23.ErrUnknownInput
		_ = v
	}
}
func _(x p23.Event) {
	_ = x
}
func _(x *p23.Former) {
	_ = x
	{
		var v p13.Identity = x.Identity
		_ = v
	}
	{
		var v []p13.Node = x.Voters
		_ = v
	}
	{
		var v p23.Stores = x.Stores
		_ = v
	}
	{
		var v func(have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	_ = p23.Former{Identity: x.Identity, Voters: x.Voters, Stores: x.Stores, Quorum: x.Quorum}
}
func _() {
	{
		var v p23.State = p23.Forming
		_ = v
	}
}
func _(x *p23.Founded) {
	_ = x
	{
		var v p13.ClusterID = x.ID
		_ = v
	}
	_ = p23.Founded{ID: x.ID}
	var _ map[p23.Founded]bool
}
func _() {
	{
		var v p23.State = p23.Founding
		_ = v
	}
}
func _() {
	{
		var v p23.Code = p23.Full
		_ = v
	}
}
func _(x *p23.Hail) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	_ = p23.Hail{Node: x.Node}
	var _ map[p23.Hail]bool
}
func _() {
	{
		var v p23.State = p23.Heard
		_ = v
	}
}
func _(x p23.Input) {
	_ = x
}
func _(x *p23.Invite) {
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
		var v p23.Stamp = x.Stamp
		_ = v
	}
	{
		var v p13.Identity = x.Identity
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
		var v p23.Stores = x.Stores
		_ = v
	}
	_ = p23.Invite{Asked: x.Asked, Name: x.Name, Stamp: x.Stamp, Identity: x.Identity, View: x.View, Size: x.Size, Paused: x.Paused, Stores: x.Stores}
	var _ map[p23.Invite]bool
}
func _(x *p23.Island) {
	_ = x
	{
		var v p13.Node = x.By
		_ = v
	}
	{
		var v p13.Identity = x.Other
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
	_ = p23.Island{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan, Stays: x.Stays}
	var _ map[p23.Island]bool
}
func _(x *p23.Join) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v p13.Info = x.Info
		_ = v
	}
	{
		var v p23.Versions = x.Versions
		_ = v
	}
	{
		var v []p23.Setting = x.Settings
		_ = v
	}
	{
		var v p23.Stores = x.Stores
		_ = v
	}
	_ = p23.Join{Name: x.Name, Info: x.Info, Versions: x.Versions, Settings: x.Settings, Stores: x.Stores}
}
func _(x *p23.JoinSent) {
	_ = x
	{
		var v p13.Node = x.To
		_ = v
	}
	_ = p23.JoinSent{To: x.To}
	var _ map[p23.JoinSent]bool
}
func _(x *p23.Look) {
	_ = x
	{
		var v p13.Identity = x.Own
		_ = v
	}
	{
		var v p13.Identity = x.Other
		_ = v
	}
	{
		var v p13.Node = x.At
		_ = v
	}
	_ = p23.Look{Own: x.Own, Other: x.Other, At: x.At}
	var _ map[p23.Look]bool
}
func _(x *p23.Lost) {
	_ = x
	{
		var v string = x.Why
		_ = v
	}
	_ = p23.Lost{Why: x.Why}
	var _ map[p23.Lost]bool
}
func _(x *p23.Machine) {
	_ = x
	_ = p23.Machine{}
	{
		var v func() p23.Ready = x.Ready
		_ = v
	}
	{
		var v func(now p5.Time, in p23.Input) error = x.Step
		_ = v
	}
	{
		var v func(now p5.Time) = x.Tick
		_ = v
	}
}
func _() {
	const _ = p23.MaxContacts
}
func _() {
	const _ = p23.MaxSeeds
}
func _() {
	{
		var v p23.Rule = p23.MayDiffer
		_ = v
	}
}
func _() {
	{
		var v p23.Rule = p23.MayMiss
		_ = v
	}
}
func _() {
	{
		var v p23.State = p23.Member
		_ = v
	}
}
func _(x *p23.Message) {
	_ = x
	{
		var v p13.Node = x.From
		_ = v
	}
	{
		var v p13.Node = x.To
		_ = v
	}
	{
		var v p23.Body = x.Body
		_ = v
	}
	_ = p23.Message{From: x.From, To: x.To, Body: x.Body}
	var _ map[p23.Message]bool
}
func _() {
	{
		var v p23.Rule = p23.MustMatch
		_ = v
	}
}
func _() {
	{
		var v func(cfg p23.Config) (*p23.Machine, error) = p23.New
		_ = v
	}
}
func _() {
	const _ = p23.NextPrefix
	_ = p23.NextPrefix + ""
}
func _() {
	{
		var v p23.State = p23.None
		_ = v
	}
}
func _(x *p23.Probe) {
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
		var v p23.Stamp = x.Stamp
		_ = v
	}
	_ = p23.Probe{Asked: x.Asked, Name: x.Name, Candidate: x.Candidate, Stamp: x.Stamp}
	var _ map[p23.Probe]bool
}
func _() {
	const _ = p23.Protocol
}
func _(x *p23.Reached) {
	_ = x
	{
		var v p13.Identity = x.Own
		_ = v
	}
	{
		var v p13.Identity = x.Other
		_ = v
	}
	{
		var v p13.Node = x.At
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
	_ = p23.Reached{Own: x.Own, Other: x.Other, At: x.At, Size: x.Size, Durable: x.Durable}
	var _ map[p23.Reached]bool
}
func _(x *p23.Ready) {
	_ = x
	{
		var v []*p23.Message = x.Messages
		_ = v
	}
	{
		var v []p23.Event = x.Events
		_ = v
	}
	{
		var v p5.Time = x.Wake
		_ = v
	}
	_ = p23.Ready{Messages: x.Messages, Events: x.Events, Wake: x.Wake}
}
func _(x *p23.RecoveryAgreed) {
	_ = x
	{
		var v []p13.Node = x.Replaced
		_ = v
	}
	_ = p23.RecoveryAgreed{Replaced: x.Replaced}
}
func _(x *p23.Refusal) {
	_ = x
	{
		var v p23.Code = x.Code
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
	_ = p23.Refusal{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p23.Refusal]bool
}
func _(x *p23.Refused) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p23.Code = x.Code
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
	_ = p23.Refused{By: x.By, Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p23.Refused]bool
}
func _(x *p23.Replaced) {
	_ = x
	{
		var v p13.Node = x.Old
		_ = v
	}
	{
		var v p13.Node = x.By
		_ = v
	}
	_ = p23.Replaced{Old: x.Old, By: x.By}
	var _ map[p23.Replaced]bool
}
func _(x *p23.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p23.Rule(v)
	}
	var _ map[p23.Rule]bool
}
func _(x *p23.Seeds) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Unsettled
		_ = v
	}
	_ = p23.Seeds{Addresses: x.Addresses, Unsettled: x.Unsettled}
}
func _(x *p23.SendFailed) {
	_ = x
	{
		var v p13.Node = x.To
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
	_ = p23.SendFailed{To: x.To, Nobody: x.Nobody, Refused: x.Refused, Exceed: x.Exceed}
	var _ map[p23.SendFailed]bool
}
func _(x *p23.SeparateClusterDetected) {
	_ = x
	{
		var v p13.Node = x.By
		_ = v
	}
	{
		var v p13.Identity = x.Other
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
	_ = p23.SeparateClusterDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan, Stays: x.Stays}
	var _ map[p23.SeparateClusterDetected]bool
}
func _(x *p23.SetStanding) {
	_ = x
	{
		var v p23.Standing = x.Standing
		_ = v
	}
	_ = p23.SetStanding{Standing: x.Standing}
}
func _(x *p23.SetStores) {
	_ = x
	{
		var v p23.Stores = x.Stores
		_ = v
	}
	_ = p23.SetStores{Stores: x.Stores}
	var _ map[p23.SetStores]bool
}
func _(x *p23.Setting) {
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
		var v p23.Rule = x.Rule
		_ = v
	}
	_ = p23.Setting{Key: x.Key, Value: x.Value, Rule: x.Rule}
	var _ map[p23.Setting]bool
}
func _(x *p23.SettingsDiffer) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p23.SettingsDiffer{Node: x.Node, Text: x.Text}
	var _ map[p23.SettingsDiffer]bool
}
func _() {
	{
		var v p23.Code = p23.StaleUID
		_ = v
	}
}
func _(x *p23.Stamp) {
	_ = x
	{
		var v int64 = (int64)(*x)
		_ = p23.Stamp(v)
	}
	var _ map[p23.Stamp]bool
	_ = p23.Stamp.Abs
	_ = p23.Stamp.Hours
	_ = p23.Stamp.Microseconds
	_ = p23.Stamp.Milliseconds
	_ = p23.Stamp.Minutes
	_ = p23.Stamp.Nanoseconds
	_ = p23.Stamp.Round
	_ = p23.Stamp.Seconds
	_ = p23.Stamp.String
	_ = p23.Stamp.Truncate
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
func _(x *p23.Stand) {
	_ = x
	{
		var v p23.Standing = x.Standing
		_ = v
	}
	_ = p23.Stand{Standing: x.Standing}
}
func _(x *p23.Standing) {
	_ = x
	{
		var v p13.Identity = x.Identity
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
		var v p13.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p13.NodeList = x.Members
		_ = v
	}
	{
		var v p13.NodeList = x.Voters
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
		var v []p13.Node = x.Replaced
		_ = v
	}
	_ = p23.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters, Finalized: x.Finalized, Protocol: x.Protocol, Replaced: x.Replaced}
}
func _(x *p23.State) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p23.State(v)
	}
	var _ map[p23.State]bool
}
func _(x *p23.Stores) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p23.Stores(v)
	}
	var _ map[p23.Stores]bool
	_ = p23.Stores.Differ
	_ = p23.Stores.Has
	_ = p23.Stores.With
	{
		var v func(there p23.Stores) string = x.Differ
		_ = v
	}
	{
		var v func(service string) bool = x.Has
		_ = v
	}
	{
		var v func(o p23.Stores) p23.Stores = x.With
		_ = v
	}
}
func _(x *p23.SyncWith) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	_ = p23.SyncWith{Node: x.Node}
	var _ map[p23.SyncWith]bool
}
func _(x *p23.Versions) {
	_ = x
	{
		var v uint32 = x.Min
		_ = v
	}
	{
		var v uint32 = x.Max
		_ = v
	}
	_ = p23.Versions{Min: x.Min, Max: x.Max}
	var _ map[p23.Versions]bool
	_ = p23.Versions.Meets
	_ = p23.Versions.String
	{
		var v func(o p23.Versions) bool = x.Meets
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p23.Views) {
	_ = x
	{
		var v func(have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func(n p13.Node) bool = x.Removes
		_ = v
	}
}

type impl502Ofcdf0e026 struct{}

func (impl502Ofcdf0e026) Quorum(have func(p13.Node) bool) bool { panic(0) }
func (impl502Ofcdf0e026) Removes(n p13.Node) bool              { panic(0) }
func _()                                                       { var _ p23.Views = impl502Ofcdf0e026{} }
func _() {
	{
		var v p23.Code = p23.Wait
		_ = v
	}
}
func _(x *p23.Waiting) {
	_ = x
	{
		var v []string = x.For
		_ = v
	}
	{
		var v string = x.Why
		_ = v
	}
	_ = p23.Waiting{For: x.For, Why: x.Why}
}
func _() {
	{
		var v p23.Code = p23.WrongName
		_ = v
	}
}
func _() {
	{
		var v p23.Code = p23.WrongSettings
		_ = v
	}
}
func _() {
	{
		var v p23.Code = p23.WrongVersion
		_ = v
	}
}
func _(x *p23.Yield) {
	_ = x
	_ = p23.Yield{}
	var _ map[p23.Yield]bool
}
func _(x *p23.Yielded) {
	_ = x
	{
		var v p13.Identity = x.From
		_ = v
	}
	{
		var v p13.Identity = x.To
		_ = v
	}
	{
		var v p13.Node = x.By
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p23.Yielded{From: x.From, To: x.To, By: x.By, Asked: x.Asked}
	var _ map[p23.Yielded]bool
}
func _(x *p23.Yielding) {
	_ = x
	{
		var v p13.Identity = x.Own
		_ = v
	}
	{
		var v p13.Identity = x.Other
		_ = v
	}
	{
		var v p13.Node = x.At
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p23.Yielding{Own: x.Own, Other: x.Other, At: x.At, Asked: x.Asked}
	var _ map[p23.Yielding]bool
}
func _() {
	{
		var v func(dir string) error = p24.CheckDir
		_ = v
	}
}
func _() {
	{
		var v func(staging string, dir string) error = p24.CommitDir
		_ = v
	}
}
func _() {
	{
		var v error = p24.ErrStaged
		_ = v
	}
}
func _() {
	{
		var v func(from string, to string) error = p24.Rename
		_ = v
	}
}
func _() {
	{
		var v func(dir string) (staging string, err error) = p24.StageDir
		_ = v
	}
}
func _() {
	{
		var v func(dir string) string = p24.Staged
		_ = v
	}
}
func _() {
	{
		var v func(dir string) error = p24.SyncDir
		_ = v
	}
}
func _() {
	{
		var v func(path string, data []byte, perm p25.FileMode) error = p24.Write
		_ = v
	}
}
func _() {
	{
		var v error = p26.ErrBadRecord
		_ = v
	}
}
func _() {
	{
		var v error = p26.ErrConflict
		_ = v
	}
}
func _() {
	{
		var v error = p26.ErrLost
		_ = v
	}
}
func _(x *p26.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p26.File{Path: x.Path}
	var _ map[p26.File]bool
	{
		var v func(ctx p2.Context) (r p26.Record, err error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p26.Record, next p26.Record) error = x.Swap
		_ = v
	}
}
func _(x *p26.Grant) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	_ = p26.Grant{Number: x.Number, Note: x.Note}
	var _ map[p26.Grant]bool
}
func _(x *p26.HeldError) {
	_ = x
	{
		var v string = x.Owner
		_ = v
	}
	{
		var v p5.Duration = x.For
		_ = v
	}
	_ = p26.HeldError{Owner: x.Owner, For: x.For}
	var _ map[p26.HeldError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, s p26.Store, owner string, ttl p5.Duration, work func(ctx p2.Context, number uint64) error) error = p26.Hold
		_ = v
	}
}
func _(x *p26.Majority) {
	_ = x
	{
		var v p15.LeaseMajority = x.LeaseMajority
		_ = v
	}
	{
		var v p26.Store = x.Store
		_ = v
	}
	_ = p26.Majority{LeaseMajority: x.LeaseMajority, Store: x.Store}
	var _ map[p26.Majority]bool
	_ = p26.Majority.Lease
	_ = p26.Majority.Quorum
	_ = p26.Majority.String
	{
		var v func() p5.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p13.View, have func(p13.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	const _ = p26.MaxText
}
func _() {
	{
		var v func(r p26.Register) p26.Store = p26.New
		_ = v
	}
}
func _(x *p26.Record) {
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
	_ = p26.Record{Owner: x.Owner, Number: x.Number, Sequence: x.Sequence, TTL: x.TTL, Note: x.Note, Version: x.Version}
	var _ map[p26.Record]bool
}
func _(x p26.Register) {
	_ = x
	{
		var v func(ctx p2.Context) (p26.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p26.Record, next p26.Record) error = x.Swap
		_ = v
	}
}

type impl530Ofcdf0e026 struct{}

func (impl530Ofcdf0e026) Load(ctx p2.Context) (p26.Record, error)                    { panic(0) }
func (impl530Ofcdf0e026) Swap(ctx p2.Context, old p26.Record, next p26.Record) error { panic(0) }
func _()                                                                             { var _ p26.Register = impl530Ofcdf0e026{} }
func _(x p26.Store) {
	_ = x
	{
		var v func(ctx p2.Context, owner string, ttl p5.Duration) (p26.Grant, error) = x.Acquire
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string) error = x.Release
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string, ttl p5.Duration, note string) (p26.Grant, error) = x.Renew
		_ = v
	}
}

type impl531Ofcdf0e026 struct{}

func (impl531Ofcdf0e026) Acquire(ctx p2.Context, owner string, ttl p5.Duration) (p26.Grant, error) {
	panic(0)
}
func (impl531Ofcdf0e026) Release(ctx p2.Context, owner string) error { panic(0) }
func (impl531Ofcdf0e026) Renew(ctx p2.Context, owner string, ttl p5.Duration, note string) (p26.Grant, error) {
	panic(0)
}
func _() { var _ p26.Store = impl531Ofcdf0e026{} }
func _(x *p27.Conn) {
	_ = x
	{
		var v p28.Conn = x.Conn
		_ = v
	}
	_ = p27.Conn{Conn: x.Conn}
	_ = p27.Conn.Close
	_ = p27.Conn.LocalAddr
	_ = p27.Conn.RemoteAddr
	_ = p27.Conn.SetDeadline
	_ = p27.Conn.SetReadDeadline
	_ = p27.Conn.SetWriteDeadline
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() p28.Addr = x.LocalAddr
		_ = v
	}
	{
		var v func(b []byte) (int, error) = x.Read
		_ = v
	}
	{
		var v func() p28.Addr = x.RemoteAddr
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
		var v func(conn p28.Conn) p28.Conn = p27.New
		_ = v
	}
}
func _() {
	{
		var v func(file []byte) string = p29.Decode
		_ = v
	}
}
func _() {
	{
		var v func(name string, target p31.Message) error = p30.AliasType
		_ = v
	}
}
func _() {
	const _ = p30.CodeAddress
	_ = p30.CodeAddress + ""
}
func _() {
	const _ = p30.CodeBusy
	_ = p30.CodeBusy + ""
}
func _() {
	const _ = p30.CodeCertificate
	_ = p30.CodeCertificate + ""
}
func _() {
	const _ = p30.CodeClosing
	_ = p30.CodeClosing + ""
}
func _() {
	const _ = p30.CodeCluster
	_ = p30.CodeCluster + ""
}
func _() {
	const _ = p30.CodeMalformed
	_ = p30.CodeMalformed + ""
}
func _() {
	const _ = p30.CodeProtocol
	_ = p30.CodeProtocol + ""
}
func _() {
	const _ = p30.CodeRemoved
	_ = p30.CodeRemoved + ""
}
func _() {
	const _ = p30.CodeSecret
	_ = p30.CodeSecret + ""
}
func _() {
	const _ = p30.CodeTLS
	_ = p30.CodeTLS + ""
}
func _() {
	const _ = p30.CodeUID
	_ = p30.CodeUID + ""
}
func _() {
	const _ = p30.CodeVersion
	_ = p30.CodeVersion + ""
}
func _(x p30.Codec) {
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

type impl548Ofcdf0e026 struct{}

func (impl548Ofcdf0e026) Append(b []byte, typ string, msg any) ([]byte, error) { panic(0) }
func (impl548Ofcdf0e026) Decode(typ string, payload []byte) (any, error)       { panic(0) }
func (impl548Ofcdf0e026) Name() string                                         { panic(0) }
func (impl548Ofcdf0e026) TypeOf(msg any) (typ string, ok bool)                 { panic(0) }
func _()                                                                       { var _ p30.Codec = impl548Ofcdf0e026{} }
func _(x p30.Compression) {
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

type impl549Ofcdf0e026 struct{}

func (impl549Ofcdf0e026) Compress(dst []byte, src []byte) []byte                       { panic(0) }
func (impl549Ofcdf0e026) Decompress(dst []byte, src []byte, limit int) ([]byte, error) { panic(0) }
func (impl549Ofcdf0e026) Name() string                                                 { panic(0) }
func _()                                                                               { var _ p30.Compression = impl549Ofcdf0e026{} }
func _(x *p30.Config) {
	_ = x
	{
		var v func(ctx p2.Context, address string) (p28.Conn, error) = x.Dial
		_ = v
	}
	{
		var v *p32.Config = x.TLS
		_ = v
	}
	{
		var v p30.TLSFiles = x.TLSFiles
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
		var v []p30.Codec = x.Codecs
		_ = v
	}
	{
		var v []p30.Compression = x.Compressions
		_ = v
	}
	{
		var v int = x.CompressBytes
		_ = v
	}
	{
		var v func(p30.Frame) = x.Dump
		_ = v
	}
	{
		var v bool = x.DisableBusyPoll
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
	_ = p30.Config{Dial: x.Dial, TLS: x.TLS, TLSFiles: x.TLSFiles, Secrets: x.Secrets, SecretFile: x.SecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Logger: x.Logger, UserLanes: x.UserLanes, IdleTimeout: x.IdleTimeout, ControlIdleTimeout: x.ControlIdleTimeout, ForgetAfter: x.ForgetAfter, Codecs: x.Codecs, Compressions: x.Compressions, CompressBytes: x.CompressBytes, Dump: x.Dump, DisableBusyPoll: x.DisableBusyPoll, MaxMessage: x.MaxMessage, QueueBytes: x.QueueBytes, ControlMessages: x.ControlMessages, ControlBytes: x.ControlBytes, DialTimeout: x.DialTimeout, HandshakeTimeout: x.HandshakeTimeout, SilenceTimeout: x.SilenceTimeout, SpawnTimeout: x.SpawnTimeout, AckTimeout: x.AckTimeout, BackoffMin: x.BackoffMin, BackoffMax: x.BackoffMax, MaxConns: x.MaxConns, MaxHandshakes: x.MaxHandshakes, MaxPeers: x.MaxPeers, MaxConnsPerHost: x.MaxConnsPerHost, MaxHandshakesPerHost: x.MaxHandshakesPerHost, MaxWatches: x.MaxWatches}
	_ = p30.Config.Check
	{
		var v func(self string) error = x.Check
		_ = v
	}
}
func _() {
	{
		var v func(sys *p6.System, cfg p30.Config) (*p30.Remote, error) = p30.Connect
		_ = v
	}
}
func _(x *p30.Drops) {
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
	_ = p30.Drops{Full: x.Full, NodeRemoved: x.NodeRemoved, NotPortable: x.NotPortable, Other: x.Other}
	var _ map[p30.Drops]bool
}
func _() {
	{
		var v error = p30.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p30.ErrLost
		_ = v
	}
}
func _() {
	{
		var v error = p30.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p30.ErrQueueFull
		_ = v
	}
}
func _() {
	{
		var v error = p30.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p30.ErrUnknownType
		_ = v
	}
}
func _() {
	const _ = p30.FailureBusy
	_ = p30.FailureBusy + ""
}
func _() {
	const _ = p30.FailurePanic
	_ = p30.FailurePanic + ""
}
func _() {
	const _ = p30.FailureSpawn
	_ = p30.FailureSpawn + ""
}
func _() {
	const _ = p30.FailureTimeout
	_ = p30.FailureTimeout + ""
}
func _(x *p30.Frame) {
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
	_ = p30.Frame{Peer: x.Peer, Written: x.Written, Lane: x.Lane, Kind: x.Kind, Bytes: x.Bytes, Text: x.Text}
}
func _(x *p30.IncarnationError) {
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
	_ = p30.IncarnationError{Address: x.Address, Want: x.Want, Got: x.Got}
	var _ map[p30.IncarnationError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(types map[string]any) p30.Codec = p30.JSON
		_ = v
	}
}
func _(x *p30.LaneStats) {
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
	_ = p30.LaneStats{Name: x.Name, Up: x.Up, Connects: x.Connects, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, Fragments: x.Fragments, PackedFrom: x.PackedFrom, PackedTo: x.PackedTo, AckLatency: x.AckLatency}
	var _ map[p30.LaneStats]bool
}
func _() {
	{
		var v func(sys *p6.System, ln p28.Listener, cfg p30.Config) (*p30.Remote, error) = p30.Listen
		_ = v
	}
}
func _(x *p30.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p30.Node{Address: x.Address, UID: x.UID}
	var _ map[p30.Node]bool
}
func _(x *p30.PeerStats) {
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
		var v p30.Drops = x.Dropped
		_ = v
	}
	{
		var v []p30.LaneStats = x.Lanes
		_ = v
	}
	_ = p30.PeerStats{Address: x.Address, UID: x.UID, Removed: x.Removed, Queued: x.Queued, Dropped: x.Dropped, Lanes: x.Lanes}
}
func _(x *p30.RefusedError) {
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
	_ = p30.RefusedError{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	var _ map[p30.RefusedError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p30.Remote) {
	_ = x
	_ = p30.Remote{}
	{
		var v func() (expires p5.Time, due bool) = x.CertificateExpiry
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Close
		_ = v
	}
	{
		var v func(names ...string) = x.Expose
		_ = v
	}
	{
		var v func(service string, s p30.Service) = x.Handle
		_ = v
	}
	{
		var v func(n p30.Node) = x.Known
		_ = v
	}
	{
		var v func() []p30.PeerStats = x.PeerStats
		_ = v
	}
	{
		var v func(to p30.Node, service string, payload []byte) = x.Post
		_ = v
	}
	{
		var v func(n p30.Node) = x.Removed
		_ = v
	}
	{
		var v func(ln p28.Listener) (*p30.Remote, error) = x.Reopen
		_ = v
	}
	{
		var v func() p30.Stats = x.Stats
		_ = v
	}
	{
		var v func(ln p28.Listener) (*p30.Remote, error) = x.Succeed
		_ = v
	}
}
func _(x *p30.Service) {
	_ = x
	{
		var v func(from p30.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(to p30.Node, payload []byte, err error) = x.Failed
		_ = v
	}
	_ = p30.Service{Receive: x.Receive, Failed: x.Failed}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, r *p30.Remote, address string, k p6.Kind[M], id string, name string) (p6.Ref[M], error) = p30.Spawn[M]
		_ = v
	}
}
func _(x *p30.Stats) {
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
	_ = p30.Stats{Peers: x.Peers, Inbound: x.Inbound, Outbound: x.Outbound, Accepted: x.Accepted, Dialled: x.Dialled, Failed: x.Failed, Refused: x.Refused, Malformed: x.Malformed, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, ReceivedBytes: x.ReceivedBytes, Resent: x.Resent, Overflow: x.Overflow, Undelivered: x.Undelivered, Undecodable: x.Undecodable, Panics: x.Panics, NotExposed: x.NotExposed, Control: x.Control, ControlFailed: x.ControlFailed, ControlDropped: x.ControlDropped, UnknownServices: x.UnknownServices}
	var _ map[p30.Stats]bool
}
func _(x *p30.TLSFiles) {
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
	_ = p30.TLSFiles{Cert: x.Cert, Key: x.Key, CA: x.CA}
	var _ map[p30.TLSFiles]bool
}
func _() {
	{
		var v func(name string, cfg p30.Config) (string, error) = p30.TunnelAddress
		_ = v
	}
}
func _(x *p30.Undecoded) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v []byte = x.Payload
		_ = v
	}
	_ = p30.Undecoded{Type: x.Type, Payload: x.Payload}
	{
		var v func() string = x.WireType
		_ = v
	}
}
func _(x *p33.Config) {
	_ = x
	{
		var v p33.Source = x.Source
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
	_ = p33.Config{Source: x.Source, Every: x.Every, Margin: x.Margin, Timeout: x.Timeout, Backoff: x.Backoff, Logger: x.Logger, Failed: x.Failed}
	_ = p33.Config.Validate
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p33.DNS) {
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
	_ = p33.DNS{Name: x.Name, Port: x.Port, Server: x.Server}
	var _ map[p33.DNS]bool
	_ = p33.DNS.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p33.ErrBadList
		_ = v
	}
}
func _() {
	{
		var v error = p33.ErrConfig
		_ = v
	}
}
func _(x *p33.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p33.File{Path: x.Path}
	var _ map[p33.File]bool
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	const _ = p33.Limit
}
func _(x *p33.List) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Stable
		_ = v
	}
	_ = p33.List{Addresses: x.Addresses, Stable: x.Stable}
}
func _() {
	{
		var v func(list []string) []string = p33.OneFamily
		_ = v
	}
}
func _(x *p33.SRV) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Server
		_ = v
	}
	_ = p33.SRV{Name: x.Name, Server: x.Server}
	var _ map[p33.SRV]bool
	_ = p33.SRV.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _(x p33.Source) {
	_ = x
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}

type impl587Ofcdf0e026 struct{}

func (impl587Ofcdf0e026) Discover(ctx p2.Context) ([]string, error) { panic(0) }
func _()                                                            { var _ p33.Source = impl587Ofcdf0e026{} }
func _(x *p33.Static) {
	_ = x
	{
		var v []string = ([]string)(*x)
		_ = p33.Static(v)
	}
	_ = p33.Static.Discover
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p33.Config, changed func(p33.List)) error = p33.Watch
		_ = v
	}
}
func _() {
	{
		var v p34.Phase = p34.AfterLeave
		_ = v
	}
}
func _(x p34.Attached) {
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
		var v func(from p13.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Removed
		_ = v
	}
	{
		var v func(to p13.Node, payload []byte, err error) = x.SendFailed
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
		var v func(v p34.ViewActive) = x.ViewActive
		_ = v
	}
}

type impl591Ofcdf0e026 struct{}

func (impl591Ofcdf0e026) Fenced(fenced bool)                                { panic(0) }
func (impl591Ofcdf0e026) Leaving()                                          { panic(0) }
func (impl591Ofcdf0e026) Receive(from p13.Node, payload []byte)             { panic(0) }
func (impl591Ofcdf0e026) Removed(ctx p2.Context) error                      { panic(0) }
func (impl591Ofcdf0e026) SendFailed(to p13.Node, payload []byte, err error) { panic(0) }
func (impl591Ofcdf0e026) Stop(ctx p2.Context)                               { panic(0) }
func (impl591Ofcdf0e026) Tick(now p5.Time) (next p5.Time)                   { panic(0) }
func (impl591Ofcdf0e026) ViewActive(v p34.ViewActive)                       { panic(0) }
func _()                                                                    { var _ p34.Attached = impl591Ofcdf0e026{} }
func _() {
	{
		var v p34.Phase = p34.BeforeLeave
		_ = v
	}
}
func _(x *p34.Config) {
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
		var v p33.Config = x.Discovery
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
		var v *p32.Config = x.TLS
		_ = v
	}
	{
		var v p30.TLSFiles = x.TLSFiles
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
		var v p30.Config = x.Transport
		_ = v
	}
	{
		var v []p34.Service = x.Services
		_ = v
	}
	{
		var v p17.Kind = x.Gossip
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
		var v p15.Strategy = x.Downing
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
		var v p22.Timing = x.Timing
		_ = v
	}
	{
		var v p22.Timing = x.NextTiming
		_ = v
	}
	{
		var v p15.Strategy = x.NextDowning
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
	_ = p34.Config{Name: x.Name, Listen: x.Listen, Advertise: x.Advertise, Seeds: x.Seeds, Symmetric: x.Symmetric, Discovery: x.Discovery, Expect: x.Expect, FoundAlone: x.FoundAlone, Roles: x.Roles, Zone: x.Zone, Version: x.Version, Meta: x.Meta, NonVoting: x.NonVoting, TLS: x.TLS, TLSFiles: x.TLSFiles, JoinSecrets: x.JoinSecrets, JoinSecretFile: x.JoinSecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Transport: x.Transport, Services: x.Services, Gossip: x.Gossip, GossipFanout: x.GossipFanout, Settings: x.Settings, OptionalSettings: x.OptionalSettings, ReportIslands: x.ReportIslands, Downing: x.Downing, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Timing: x.Timing, NextTiming: x.NextTiming, NextDowning: x.NextDowning, FinalizeUpgrades: x.FinalizeUpgrades, LeaveTimeout: x.LeaveTimeout, StopWhenRemoved: x.StopWhenRemoved, Logger: x.Logger, Tracer: x.Tracer, Harness: x.Harness}
}
func _(x *p34.Description) {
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
	_ = p34.Description{Roles: x.Roles, Zone: x.Zone, Version: x.Version, Meta: x.Meta}
}
func _() {
	{
		var v error = p34.ErrDiskFull
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrInterrupted
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrMemoryFull
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrUnknownOutcome
		_ = v
	}
}
func _(x p34.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p34.Phase = p34.HandedOver
		_ = v
	}
}
func _(x *p34.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p13.Identity = x.Other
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
	_ = p34.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p34.IslandDetected]bool
	_ = p34.IslandDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p34.LeaderChanged{Leader: x.Leader}
	var _ map[p34.LeaderChanged]bool
	_ = p34.LeaderChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.Member) {
	_ = x
	{
		var v p13.Node = x.Node
		_ = v
	}
	{
		var v p13.Status = x.Status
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
		var v p13.Info = x.Info
		_ = v
	}
	_ = p34.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	_ = p34.Member.AppendBinary
	_ = p34.Member.Compare
	_ = p34.Member.IsZero
	_ = p34.Member.Older
	_ = p34.Member.String
	_ = p34.Member.Validate
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p13.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p22.Member) bool = x.Older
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
func _(x *p34.MemberChanged) {
	_ = x
	{
		var v p22.Member = x.Member
		_ = v
	}
	{
		var v p13.Status = x.Previous
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p34.MemberChanged{Member: x.Member, Previous: x.Previous, Cause: x.Cause}
	_ = p34.MemberChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.Node) {
	_ = x
	_ = p34.Node{}
	{
		var v func(ctx p2.Context) error = x.Alive
		_ = v
	}
	{
		var v func(name string, s p34.Attached) error = x.Attach
		_ = v
	}
	{
		var v func(name string) p34.Attached = x.Attachment
		_ = v
	}
	{
		var v func() (expires p5.Time, due bool) = x.CertificateExpiry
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
		var v func(ctx p2.Context, d p34.Description) error = x.Describe
		_ = v
	}
	{
		var v func() p34.Description = x.Description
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
		var v func(ctx p2.Context) p14.Seq[p34.Event] = x.Events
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
		var v func(p p34.Phase, name string, task func(ctx p2.Context) error) (cancel func()) = x.OnLeave
		_ = v
	}
	{
		var v func() (e p34.SeparateClusterDetected, ok bool) = x.OtherCluster
		_ = v
	}
	{
		var v func() []p30.PeerStats = x.PeerStats
		_ = v
	}
	{
		var v func(service string) = x.Poke
		_ = v
	}
	{
		var v func(to p13.Node, service string, payload []byte) = x.Post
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
		var v func() p34.Member = x.Self
		_ = v
	}
	{
		var v func() p34.ServiceHandle = x.ServiceHandle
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
		var v func() p22.Timing = x.Timing
		_ = v
	}
	{
		var v func() p30.Stats = x.TransportStats
		_ = v
	}
	{
		var v func() p34.View = x.View
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Yield
		_ = v
	}
}
func _() {
	{
		var v func(s *p6.System) *p34.Node = p34.NodeOf
		_ = v
	}
}
func _(x *p34.Phase) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p34.Phase(v)
	}
	var _ map[p34.Phase]bool
	_ = p34.Phase.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.ReachabilityChanged) {
	_ = x
	{
		var v p22.Member = x.Member
		_ = v
	}
	_ = p34.ReachabilityChanged{Member: x.Member}
	_ = p34.ReachabilityChanged.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.RefusedError) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v string = x.Reason
		_ = v
	}
	_ = p34.RefusedError{By: x.By, Reason: x.Reason}
	var _ map[p34.RefusedError]bool
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p34.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p34.SelfRemoved{Cause: x.Cause}
	var _ map[p34.SelfRemoved]bool
	_ = p34.SelfRemoved.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.SeparateClusterDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p13.Identity = x.Other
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
	_ = p34.SeparateClusterDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	var _ map[p34.SeparateClusterDetected]bool
	_ = p34.SeparateClusterDetected.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p34.Service) {
	_ = x
	{
		var v func(n *p34.Node) error = x.Install
		_ = v
	}
}

type impl615Ofcdf0e026 struct{}

func (impl615Ofcdf0e026) Install(n *p34.Node) error { panic(0) }
func _()                                            { var _ p34.Service = impl615Ofcdf0e026{} }
func _(x *p34.ServiceHandle) {
	_ = x
	_ = p34.ServiceHandle{}
	var _ map[p34.ServiceHandle]bool
	_ = p34.ServiceHandle.Attach
	_ = p34.ServiceHandle.Attachment
	_ = p34.ServiceHandle.ClusterHasData
	_ = p34.ServiceHandle.Compare
	_ = p34.ServiceHandle.DataGivenUp
	_ = p34.ServiceHandle.Drained
	_ = p34.ServiceHandle.Host
	_ = p34.ServiceHandle.KeepsData
	_ = p34.ServiceHandle.Loading
	_ = p34.ServiceHandle.Poke
	_ = p34.ServiceHandle.Post
	_ = p34.ServiceHandle.PublishMeta
	_ = p34.ServiceHandle.RequireMessageSize
	_ = p34.ServiceHandle.RequireProtocol
	{
		var v func(name string, s p34.Attached) error = x.Attach
		_ = v
	}
	{
		var v func(name string) p34.Attached = x.Attachment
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
		var v func(service string) = x.Drained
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
		var v func() bool = x.Loading
		_ = v
	}
	{
		var v func(service string) = x.Poke
		_ = v
	}
	{
		var v func(to p13.Node, service string, payload []byte) = x.Post
		_ = v
	}
	{
		var v func(key string, value string) error = x.PublishMeta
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
}
func _(x *p34.Snapshot) {
	_ = x
	{
		var v p13.Identity = x.Identity
		_ = v
	}
	{
		var v p13.Node = x.Self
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
		var v p22.Lease = x.Lease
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
		var v []p22.Member = x.Members
		_ = v
	}
	{
		var v []p15.Link = x.BrokenLinks
		_ = v
	}
	{
		var v []p22.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p34.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Finalized: x.Finalized, Members: x.Members, BrokenLinks: x.BrokenLinks, RoleLeaders: x.RoleLeaders}
	_ = p34.Snapshot.ByAge
	_ = p34.Snapshot.LeaderOf
	_ = p34.Snapshot.Oldest
	_ = p34.Snapshot.String
	{
		var v func() []p22.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p22.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, n *p34.Node, address string, k p6.Kind[M], id string, name string) (p6.Ref[M], error) = p34.Spawn[M]
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p34.Config) (*p34.Node, error) = p34.Start
		_ = v
	}
}
func _(x p34.Starting) {
	_ = x
	{
		var v func() string = x.Waiting
		_ = v
	}
}

type impl620Ofcdf0e026 struct{}

func (impl620Ofcdf0e026) Waiting() string { panic(0) }
func _()                                  { var _ p34.Starting = impl620Ofcdf0e026{} }
func _() {
	{
		var v func(ctx p2.Context) (first p2.Context, second <-chan struct{}, release func()) = p34.UntilSignal
		_ = v
	}
}
func _(x *p34.View) {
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
		var v []p34.Member = x.Members
		_ = v
	}
	{
		var v uint64 = x.Branch
		_ = v
	}
	_ = p34.View{ClusterID: x.ClusterID, Leader: x.Leader, Converged: x.Converged, Members: x.Members, Branch: x.Branch}
}
func _(x *p34.ViewActive) {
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
		var v []p22.Member = x.Members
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
	_ = p34.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members, Protocol: x.Protocol, Finalized: x.Finalized}
	_ = p34.ViewActive.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p34.WaitingError) {
	_ = x
	{
		var v string = x.For
		_ = v
	}
	{
		var v error = x.Cause
		_ = v
	}
	_ = p34.WaitingError{For: x.For, Cause: x.Cause}
	var _ map[p34.WaitingError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x p36.Copied) {
	_ = x
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl625Ofcdf0e026 struct{}

func (impl625Ofcdf0e026) Adopt() error                        { panic(0) }
func (impl625Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl625Ofcdf0e026) Close() error                        { panic(0) }
func (impl625Ofcdf0e026) Copied() bool                        { panic(0) }
func (impl625Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p36.Copied = impl625Ofcdf0e026{} }
func _() {
	{
		var v func(key []byte) p36.Op = p36.Delete
		_ = v
	}
}
func _() {
	{
		var v func(from []byte, to []byte) p36.Op = p36.DeleteRange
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
		var v error = p36.ErrLocked
		_ = v
	}
}
func _(x *p36.Memory) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Fault
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p36.Memory{Fault: x.Fault, Limit: x.Limit}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
		var v func() *p36.Memory = x.Copy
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
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}
func _(x *p36.Op) {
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
	_ = p36.Op{Key: x.Key, Value: x.Value, To: x.To}
}
func _() {
	{
		var v func(key []byte, value []byte) p36.Op = p36.Put
		_ = v
	}
}
func _() {
	{
		var v func(s p36.Store, from []byte, to []byte, f func(key []byte, value []byte) error) error = p36.RangeBack
		_ = v
	}
}
func _(x p36.ReverseRanger) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl634Ofcdf0e026 struct{}

func (impl634Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl634Ofcdf0e026) Close() error                        { panic(0) }
func (impl634Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl634Ofcdf0e026) RangeBack(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p36.ReverseRanger = impl634Ofcdf0e026{} }
func _(x p36.Snapshot) {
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
		var v func(w p11.Writer) (n int64, err error) = x.WriteTo
		_ = v
	}
}

type impl635Ofcdf0e026 struct{}

func (impl635Ofcdf0e026) Close() error                              { panic(0) }
func (impl635Ofcdf0e026) Size() int64                               { panic(0) }
func (impl635Ofcdf0e026) WriteTo(w p11.Writer) (n int64, err error) { panic(0) }
func _()                                                            { var _ p36.Snapshot = impl635Ofcdf0e026{} }
func _(x *p36.Space) {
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
	_ = p36.Space{Used: x.Used, Free: x.Free, Fragmented: x.Fragmented}
	var _ map[p36.Space]bool
}
func _(x p36.SpaceReporter) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}

type impl637Ofcdf0e026 struct{}

func (impl637Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl637Ofcdf0e026) Close() error                        { panic(0) }
func (impl637Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl637Ofcdf0e026) Space() (p36.Space, error) { panic(0) }
func _()                                            { var _ p36.SpaceReporter = impl637Ofcdf0e026{} }
func _(x p36.Store) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl638Ofcdf0e026 struct{}

func (impl638Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl638Ofcdf0e026) Close() error                        { panic(0) }
func (impl638Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p36.Store = impl638Ofcdf0e026{} }
func _(x p36.Volatile) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl639Ofcdf0e026 struct{}

func (impl639Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl639Ofcdf0e026) Close() error                        { panic(0) }
func (impl639Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl639Ofcdf0e026) Volatile() { panic(0) }
func _()                            { var _ p36.Volatile = impl639Ofcdf0e026{} }
func _() {
	{
		var v p37.Level = p37.All
		_ = v
	}
}
func _[V any](x *p37.Change[V]) {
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
	_ = p37.Change[V]{Key: x.Key, Value: x.Value, Deleted: x.Deleted, Lost: x.Lost}
}
func _(x *p37.Counter) {
	_ = x
	_ = p37.Counter{}
	var _ map[p37.Counter]bool
	_ = p37.Counter.At
	{
		var v func(n *p34.Node) p37.CounterAt = x.At
		_ = v
	}
}
func _(x *p37.CounterAt) {
	_ = x
	_ = p37.CounterAt{}
	var _ map[p37.CounterAt]bool
	_ = p37.CounterAt.Add
	_ = p37.CounterAt.Value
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
		var v error = p37.ErrDecode
		_ = v
	}
}
func _() {
	{
		var v error = p37.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p37.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p37.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v p37.Level = p37.Here
		_ = v
	}
}
func _() {
	{
		var v func(opts ...p37.Option) p34.Service = p37.Host
		_ = v
	}
}
func _(x *p37.Level) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p37.Level(v)
	}
	var _ map[p37.Level]bool
}
func _() {
	{
		var v p37.Level = p37.Local
		_ = v
	}
}
func _[V any](x *p37.Map[V]) {
	_ = x
	_ = p37.Map[V]{}
	_ = p37.Map[V].At
	{
		var v func(n *p34.Node) p37.MapAt[V] = x.At
		_ = v
	}
}
func _[V any](x *p37.MapAt[V]) {
	_ = x
	_ = p37.MapAt[V]{}
	_ = p37.MapAt[V].All
	_ = p37.MapAt[V].Changes
	_ = p37.MapAt[V].Delete
	_ = p37.MapAt[V].DeleteAt
	_ = p37.MapAt[V].Get
	_ = p37.MapAt[V].GetAt
	_ = p37.MapAt[V].Set
	_ = p37.MapAt[V].SetAt
	{
		var v func() p14.Seq2[string, V] = x.All
		_ = v
	}
	{
		var v func(ctx p2.Context) p14.Seq[p37.Change[V]] = x.Changes
		_ = v
	}
	{
		var v func(key string) error = x.Delete
		_ = v
	}
	{
		var v func(ctx p2.Context, level p37.Level, key string) error = x.DeleteAt
		_ = v
	}
	{
		var v func(key string) (v V, ok bool) = x.Get
		_ = v
	}
	{
		var v func(ctx p2.Context, level p37.Level, key string) (v V, ok bool, err error) = x.GetAt
		_ = v
	}
	{
		var v func(key string, v V) error = x.Set
		_ = v
	}
	{
		var v func(ctx p2.Context, level p37.Level, key string, v V) error = x.SetAt
		_ = v
	}
}
func _() {
	{
		var v p37.Level = p37.Most
		_ = v
	}
}
func _() {
	{
		var v func(name string) p37.Counter = p37.NewCounter
		_ = v
	}
}
func _[V any]() {
	{
		var v func(name string) p37.Map[V] = p37.NewMap[V]
		_ = v
	}
}
func _[V any]() {
	{
		var v func(name string, merge func(a V, b V) V) p37.Map[V] = p37.NewMerged[V]
		_ = v
	}
}
func _() {
	{
		var v func(name string) p37.Set = p37.NewSet
		_ = v
	}
}
func _(x p37.Option) {
	_ = x
}
func _() {
	{
		var v p37.Level = p37.Quorum
		_ = v
	}
}
func _(x *p37.Set) {
	_ = x
	_ = p37.Set{}
	var _ map[p37.Set]bool
	_ = p37.Set.At
	{
		var v func(n *p34.Node) p37.SetAt = x.At
		_ = v
	}
}
func _(x *p37.SetAt) {
	_ = x
	_ = p37.SetAt{}
	var _ map[p37.SetAt]bool
	_ = p37.SetAt.Add
	_ = p37.SetAt.All
	_ = p37.SetAt.Has
	_ = p37.SetAt.Len
	_ = p37.SetAt.Remove
	{
		var v func(element string) error = x.Add
		_ = v
	}
	{
		var v func() p14.Seq[string] = x.All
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
func _(x *p37.Stats) {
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
	_ = p37.Stats{Keys: x.Keys, Bytes: x.Bytes, StoreFault: x.StoreFault}
	var _ map[p37.Stats]bool
}
func _() {
	{
		var v func(n *p34.Node) (p37.Stats, error) = p37.StatsOf
		_ = v
	}
}
func _() {
	{
		var v func(s p36.Store) p37.Option = p37.StoredIn
		_ = v
	}
}
func _(x *p37.TableStats) {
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
	_ = p37.TableStats{Type: x.Type, Name: x.Name, Keys: x.Keys, Bytes: x.Bytes}
	var _ map[p37.TableStats]bool
}
func _() {
	{
		var v func(n *p34.Node) ([]p37.TableStats, error) = p37.TablesOf
		_ = v
	}
}
func _() {
	{
		var v func() *p38.Set = p38.All
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, rows []p38.Shard) []byte = p38.AppendRows
		_ = v
	}
}
func _() {
	{
		var v func(s string) uint16 = p38.CRC16
		_ = v
	}
}
func _() {
	const _ = p38.Count
}
func _(x *p38.Digest) {
	_ = x
	{
		var v [64]uint64 = ([64]uint64)(*x)
		_ = p38.Digest(v)
	}
	var _ map[p38.Digest]bool
}
func _() {
	{
		var v error = p38.ErrEncoding
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrRows
		_ = v
	}
}
func _() {
	const _ = p38.MaxEncoded
}
func _() {
	const _ = p38.MaxReplicas
}
func _(x *p38.Member) {
	_ = x
	{
		var v p38.Node = x.Node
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
	_ = p38.Member{Node: x.Node, Zone: x.Zone, Weight: x.Weight}
	var _ map[p38.Member]bool
}
func _(x *p38.Movement) {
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
		var v p38.Node = x.From
		_ = v
	}
	{
		var v p38.Node = x.To
		_ = v
	}
	_ = p38.Movement{First: x.First, Last: x.Last, From: x.From, To: x.To}
	var _ map[p38.Movement]bool
}
func _() {
	{
		var v func(from [][]p38.Node, to [][]p38.Node) []p38.Movement = p38.Movements
		_ = v
	}
}
func _() {
	{
		var v func(p p38.Planner, units int) *p38.Placed = p38.NewPlaced
		_ = v
	}
}
func _() {
	{
		var v func(shards int) *p38.Table = p38.NewTable
		_ = v
	}
}
func _(x *p38.Node) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p38.Node(v)
	}
	var _ map[p38.Node]bool
}
func _() {
	{
		var v func(key string) uint16 = p38.Of
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, shards int) ([]p38.Shard, error) = p38.ParseRows
		_ = v
	}
}
func _(x *p38.Placed) {
	_ = x
	_ = p38.Placed{}
	{
		var v func(members []p38.Member) (p38.Placement, []p38.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p38.Node = x.Replicas
		_ = v
	}
}
func _(x p38.Placement) {
	_ = x
	{
		var v func(members []p38.Member) (p38.Placement, []p38.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p38.Node = x.Replicas
		_ = v
	}
}

type impl686Ofcdf0e026 struct{}

func (impl686Ofcdf0e026) Next(members []p38.Member) (p38.Placement, []p38.Movement) { panic(0) }
func (impl686Ofcdf0e026) Replicas(key string) []p38.Node                            { panic(0) }
func _()                                                                            { var _ p38.Placement = impl686Ofcdf0e026{} }
func _(x *p38.Planner) {
	_ = x
	{
		var v int = x.Copies
		_ = v
	}
	_ = p38.Planner{Copies: x.Copies}
	var _ map[p38.Planner]bool
	_ = p38.Planner.Plan
	_ = p38.Planner.PlanSets
	{
		var v func(current [][]p38.Node, members []p38.Member) [][]p38.Node = x.Plan
		_ = v
	}
	{
		var v func(current [][]p38.Node, members []p38.Member, sets ...[]int) [][]p38.Node = x.PlanSets
		_ = v
	}
}
func _(x *p38.Range) {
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
		var v p38.Shard = x.Shard
		_ = v
	}
	_ = p38.Range{First: x.First, Last: x.Last, Shard: x.Shard}
}
func _() {
	{
		var v func(current [][]p38.Node, load []uint64, members []p38.Member) [][]p38.Node = p38.Relieve
		_ = v
	}
}
func _(x *p38.Set) {
	_ = x
	_ = p38.Set{}
	var _ map[p38.Set]bool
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
		var v func() *p38.Set = x.Clone
		_ = v
	}
	{
		var v func() bool = x.Empty
		_ = v
	}
	{
		var v func(o *p38.Set) bool = x.Equal
		_ = v
	}
	{
		var v func(n int) *p38.Set = x.First
		_ = v
	}
	{
		var v func(slot uint16) bool = x.Has
		_ = v
	}
	{
		var v func(o *p38.Set) = x.Intersect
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
		var v func() p14.Seq2[uint16, uint16] = x.Ranges
		_ = v
	}
	{
		var v func(slot uint16) = x.Remove
		_ = v
	}
	{
		var v func() p14.Seq[uint16] = x.Slots
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func(o *p38.Set) = x.Subtract
		_ = v
	}
	{
		var v func(o *p38.Set) = x.Union
		_ = v
	}
	{
		var v func(b []byte) error = x.UnmarshalBinary
		_ = v
	}
}
func _() {
	{
		var v func(list ...uint16) *p38.Set = p38.SetOf
		_ = v
	}
}
func _(x *p38.Shard) {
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
		var v p38.Node = x.Primary
		_ = v
	}
	{
		var v []p38.Node = x.Replicas
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	_ = p38.Shard{ID: x.ID, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, Zone: x.Zone}
	_ = p38.Shard.Equal
	{
		var v func(o p38.Shard) bool = x.Equal
		_ = v
	}
}
func _(x *p38.Table) {
	_ = x
	_ = p38.Table{}
	{
		var v func(of p38.Digest) []p38.Shard = x.Delta
		_ = v
	}
	{
		var v func() p38.Digest = x.Digest
		_ = v
	}
	{
		var v func(slot uint16) p38.Shard = x.Lookup
		_ = v
	}
	{
		var v func(rows ...p38.Shard) int = x.Merge
		_ = v
	}
	{
		var v func() []p38.Range = x.Ranges
		_ = v
	}
	{
		var v func() []p38.Shard = x.Rows
		_ = v
	}
	{
		var v func(id uint16) p38.Shard = x.Shard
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
		var v func(version uint64) []p38.Shard = x.Since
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
		var v func(key string) string = p38.Tag
		_ = v
	}
}
func _() {
	{
		var v error = p39.ErrBadName
		_ = v
	}
}
func _() {
	{
		var v error = p39.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p39.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p39.ErrNotLocal
		_ = v
	}
}
func _() {
	{
		var v error = p39.ErrSlowReader
		_ = v
	}
}
func _() {
	{
		var v func(opts ...p39.Option) string = p39.GroupOf
		_ = v
	}
}
func _() {
	{
		var v func() p34.Service = p39.Host
		_ = v
	}
}
func _() {
	{
		var v func(name string) p39.Option = p39.InGroup
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, most int) ([]p39.TopicStats, error) = p39.Largest
		_ = v
	}
}
func _[M any](x *p39.Member[M]) {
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
	_ = p39.Member[M]{Ref: x.Ref, Node: x.Node, Group: x.Group, Reachable: x.Reachable}
}
func _[M any]() {
	{
		var v func(name string) p39.Topic[M] = p39.NewJSONTopic[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string) p39.Topic[M] = p39.NewTopic[M]
		_ = v
	}
}
func _(x *p39.Option) {
	_ = x
}
func _[M any]() {
	{
		var v func(n *p34.Node, name string, t p39.Topic[M], r p6.Routing[M]) (p6.Ref[M], error) = p39.Router[M]
		_ = v
	}
}
func _(x *p39.Stats) {
	_ = x
	{
		var v int = x.Topics
		_ = v
	}
	{
		var v int = x.Subscriptions
		_ = v
	}
	_ = p39.Stats{Topics: x.Topics, Subscriptions: x.Subscriptions}
	var _ map[p39.Stats]bool
}
func _() {
	{
		var v func(n *p34.Node) (p39.Stats, error) = p39.StatsOf
		_ = v
	}
}
func _[M any](x *p39.Topic[M]) {
	_ = x
	_ = p39.Topic[M]{}
	var _ map[p39.Topic[M]]bool
	_ = p39.Topic[M].Listen
	_ = p39.Topic[M].Members
	_ = p39.Topic[M].Name
	_ = p39.Topic[M].Publish
	_ = p39.Topic[M].PublishIn
	_ = p39.Topic[M].Subscribe
	_ = p39.Topic[M].Unsubscribe
	{
		var v func(ctx p2.Context, n *p34.Node, opts ...p39.Option) (p14.Seq2[M, error], error) = x.Listen
		_ = v
	}
	{
		var v func(n *p34.Node) p14.Seq[p39.Member[M]] = x.Members
		_ = v
	}
	{
		var v func() string = x.Name
		_ = v
	}
	{
		var v func(n *p34.Node, m M) error = x.Publish
		_ = v
	}
	{
		var v func(ctx p2.Context, n *p34.Node, m M) error = x.PublishIn
		_ = v
	}
	{
		var v func(n *p34.Node, who p6.Ref[M], opts ...p39.Option) error = x.Subscribe
		_ = v
	}
	{
		var v func(n *p34.Node, who p6.Ref[M]) error = x.Unsubscribe
		_ = v
	}
}
func _(x *p39.TopicStats) {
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
	_ = p39.TopicStats{Topic: x.Topic, Subscribers: x.Subscribers, Groups: x.Groups}
	var _ map[p39.TopicStats]bool
}
func _(x *p40.Cell) {
	_ = x
	{
		var v uint32 = x.Column
		_ = v
	}
	{
		var v int64 = x.Written
		_ = v
	}
	{
		var v []byte = x.Value
		_ = v
	}
	{
		var v bool = x.Deleted
		_ = v
	}
	{
		var v int64 = x.Expires
		_ = v
	}
	{
		var v uint32 = x.Ttl
		_ = v
	}
	_ = p40.Cell{Column: x.Column, Written: x.Written, Value: x.Value, Deleted: x.Deleted, Expires: x.Expires, Ttl: x.Ttl}
	{
		var v func() ([]byte, []int) = x.Descriptor
		_ = v
	}
	{
		var v func() uint32 = x.GetColumn
		_ = v
	}
	{
		var v func() bool = x.GetDeleted
		_ = v
	}
	{
		var v func() int64 = x.GetExpires
		_ = v
	}
	{
		var v func() uint32 = x.GetTtl
		_ = v
	}
	{
		var v func() []byte = x.GetValue
		_ = v
	}
	{
		var v func() int64 = x.GetWritten
		_ = v
	}
	{
		var v func() = x.ProtoMessage
		_ = v
	}
	{
		var v func() p41.Message = x.ProtoReflect
		_ = v
	}
	{
		var v func() = x.Reset
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(r *p40.Row, now p5.Time) *p40.Row = p40.Compact
		_ = v
	}
}
func _() {
	{
		var v p41.FileDescriptor = p40.File_pando_ring_wide_v1_wide_proto
		_ = v
	}
}
func _() {
	{
		var v func(a *p40.Row, b *p40.Row) *p40.Row = p40.Merge
		_ = v
	}
}
func _(x *p40.Row) {
	_ = x
	{
		var v []*p40.Cell = x.Cells
		_ = v
	}
	{
		var v *int64 = x.Deleted
		_ = v
	}
	{
		var v int64 = x.KeepUntil
		_ = v
	}
	_ = p40.Row{Cells: x.Cells, Deleted: x.Deleted, KeepUntil: x.KeepUntil}
	{
		var v func() ([]byte, []int) = x.Descriptor
		_ = v
	}
	{
		var v func() []*p40.Cell = x.GetCells
		_ = v
	}
	{
		var v func() int64 = x.GetDeleted
		_ = v
	}
	{
		var v func() int64 = x.GetKeepUntil
		_ = v
	}
	{
		var v func() = x.ProtoMessage
		_ = v
	}
	{
		var v func() p41.Message = x.ProtoReflect
		_ = v
	}
	{
		var v func() = x.Reset
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p42.Action) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p42.Action(v)
	}
	var _ map[p42.Action]bool
}
func _() {
	{
		var v p42.Level = p42.All
		_ = v
	}
}
func _() {
	{
		var v p42.Level = p42.Any
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, t p42.TableAt[*p40.Row], m p42.Mutation, level p42.Level) error = p42.Apply
		_ = v
	}
}
func _(x *p42.Backup) {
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
	_ = p42.Backup{Lost: x.Lost, Uncertain: x.Uncertain, AcceptLoss: x.AcceptLoss}
	{
		var v func(ctx p2.Context, into []p36.Store, progress func(done int, all int)) error = x.Restore
		_ = v
	}
}
func _(x *p42.Config) {
	_ = x
	{
		var v p36.Store = x.Store
		_ = v
	}
	{
		var v int = x.Cache
		_ = v
	}
	{
		var v int = x.Replicas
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
	_ = p42.Config{Store: x.Store, Cache: x.Cache, Replicas: x.Replicas, Copies: x.Copies, Expect: x.Expect, Rebuild: x.Rebuild}
	var _ map[p42.Config]bool
}
func _(x *p42.CopiesError) {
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
	_ = p42.CopiesError{Need: x.Need, Have: x.Have, Late: x.Late}
	var _ map[p42.CopiesError]bool
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x *p42.Deletion) {
	_ = x
	{
		var v string = x.From
		_ = v
	}
	{
		var v string = x.To
		_ = v
	}
	{
		var v int64 = x.Written
		_ = v
	}
	{
		var v int64 = x.KeepUntil
		_ = v
	}
	_ = p42.Deletion{From: x.From, To: x.To, Written: x.Written, KeepUntil: x.KeepUntil}
	var _ map[p42.Deletion]bool
}
func _() {
	{
		var v p42.Level = p42.EachQuorum
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrCopiedStore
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
		var v error = p42.ErrDropped
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrMutationTooLarge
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
		var v error = p42.ErrRangesLost
		_ = v
	}
}
func _() {
	{
		var v error = p42.ErrTooFew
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
func _() {
	{
		var v func(d p5.Duration) p42.WriteOption = p42.Expire
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(f func(value M) p5.Time) p42.TableOption[M] = p42.Expiry[M]
		_ = v
	}
}
func _() {
	{
		var v func(cfg p42.Config) p34.Service = p42.Host
		_ = v
	}
}
func _() {
	{
		var v func(s p36.Store) bool = p42.IsStore
		_ = v
	}
}
func _() {
	{
		var v p42.Action = p42.Keep
		_ = v
	}
}
func _(x *p42.Level) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p42.Level(v)
	}
	var _ map[p42.Level]bool
}
func _() {
	{
		var v p42.Level = p42.LocalOne
		_ = v
	}
}
func _() {
	{
		var v p42.Level = p42.LocalQuorum
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(f func(a M, b M) M) p42.TableOption[M] = p42.Merge[M]
		_ = v
	}
}
func _(x *p42.Mutation) {
	_ = x
	{
		var v string = x.Partition
		_ = v
	}
	{
		var v map[string]*p40.Row = x.Rows
		_ = v
	}
	{
		var v []p42.Deletion = x.Deletions
		_ = v
	}
	_ = p42.Mutation{Partition: x.Partition, Rows: x.Rows, Deletions: x.Deletions}
	_ = p42.Mutation.Validate
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(name string, opts ...p42.TableOption[M]) p42.Table[M] = p42.NewTable[M]
		_ = v
	}
}
func _() {
	{
		var v p42.Level = p42.One
		_ = v
	}
}
func _() {
	{
		var v func(partition string) p42.Partition = p42.Part
		_ = v
	}
}
func _(x *p42.Partition) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p42.Partition(v)
	}
	var _ map[p42.Partition]bool
}
func _() {
	{
		var v p42.Level = p42.Quorum
		_ = v
	}
}
func _(x *p42.Range) {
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
	_ = p42.Range{Partition: x.Partition, From: x.From, To: x.To, Limit: x.Limit, Reverse: x.Reverse}
	var _ map[p42.Range]bool
}
func _() {
	{
		var v func(ctx p2.Context, copies []p36.Store, progress func(done int, all int)) (*p42.Backup, error) = p42.ReadBackup
		_ = v
	}
}
func _(x p42.ReadOption) {
	_ = x
}
func _() {
	{
		var v p42.Action = p42.Remove
		_ = v
	}
}
func _[M p31.Message](x *p42.Row[M]) {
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
	_ = p42.Row[M]{Key: x.Key, Value: x.Value, Partition: x.Partition, Written: x.Written, Expires: x.Expires}
}
func _() {
	{
		var v p42.Action = p42.Set
		_ = v
	}
}
func _() {
	{
		var v func(t p5.Time) p42.WriteOption = p42.Stamp
		_ = v
	}
}
func _(x *p42.Status) {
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
	_ = p42.Status{ID: x.ID, Waiting: x.Waiting, Ranges: x.Ranges, Filling: x.Filling, Leaving: x.Leaving, Missing: x.Missing, NodesMissing: x.NodesMissing, NoQuorum: x.NoQuorum, Entries: x.Entries, DiskFull: x.DiskFull, StoreFault: x.StoreFault}
	var _ map[p42.Status]bool
}
func _() {
	{
		var v func(n *p34.Node) (p42.Status, error) = p42.StatusOf
		_ = v
	}
}
func _() {
	{
		var v func(d p5.Duration) p42.WriteOption = p42.TTL
		_ = v
	}
}
func _[M p31.Message](x *p42.Table[M]) {
	_ = x
	_ = p42.Table[M]{}
	_ = p42.Table[M].At
	{
		var v func(n *p34.Node) p42.TableAt[M] = x.At
		_ = v
	}
}
func _[M p31.Message](x *p42.TableAt[M]) {
	_ = x
	_ = p42.TableAt[M]{}
	_ = p42.TableAt[M].Change
	_ = p42.TableAt[M].Delete
	_ = p42.TableAt[M].Drop
	_ = p42.TableAt[M].Get
	_ = p42.TableAt[M].GetMany
	_ = p42.TableAt[M].Page
	_ = p42.TableAt[M].Put
	_ = p42.TableAt[M].Rows
	_ = p42.TableAt[M].Scan
	{
		var v func(ctx p2.Context, key string, f func(value M, ok bool) (M, p42.Action), opts ...p42.WriteOption) error = x.Change
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, opts ...p42.WriteOption) error = x.Delete
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Drop
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, opts ...p42.ReadOption) (value M, ok bool, err error) = x.Get
		_ = v
	}
	{
		var v func(ctx p2.Context, partition string, keys []string, level ...p42.Level) p14.Seq2[p42.Row[M], error] = x.GetMany
		_ = v
	}
	{
		var v func(ctx p2.Context, q p42.Tokens, level ...p42.Level) (rows []p42.Row[M], next string, err error) = x.Page
		_ = v
	}
	{
		var v func(ctx p2.Context, key string, value M, opts ...p42.WriteOption) error = x.Put
		_ = v
	}
	{
		var v func(ctx p2.Context, r p42.Range, level ...p42.Level) p14.Seq2[p42.Row[M], error] = x.Rows
		_ = v
	}
	{
		var v func(ctx p2.Context, level ...p42.Level) p14.Seq2[p42.Row[M], error] = x.Scan
		_ = v
	}
}
func _[M p31.Message](x *p42.TableOption[M]) {
	_ = x
	{
		var v func(*p42.Table[M]) = (func(*p42.Table[M]))(*x)
		_ = p42.TableOption[M](v)
	}
}
func _() {
	{
		var v p42.Level = p42.Three
		_ = v
	}
}
func _() {
	{
		var v func(t p5.Time) p42.WriteOption = p42.Timestamp
		_ = v
	}
}
func _() {
	{
		var v func(partition string) int64 = p42.TokenOf
		_ = v
	}
}
func _(x *p42.Tokens) {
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
	{
		var v bool = x.EndEarly
		_ = v
	}
	_ = p42.Tokens{After: x.After, UpTo: x.UpTo, Limit: x.Limit, From: x.From, EndEarly: x.EndEarly}
	var _ map[p42.Tokens]bool
}
func _() {
	{
		var v p42.Level = p42.Two
		_ = v
	}
}
func _(x p42.WriteOption) {
	_ = x
}
func _() {
	{
		var v func(ids ...string) p43.Option = p43.Always
		_ = v
	}
}
func _() {
	{
		var v func(entities int) p43.Option = p43.AtMost
		_ = v
	}
}
func _(x *p43.Change) {
	_ = x
	{
		var v []p38.Member = x.Join
		_ = v
	}
	{
		var v []string = x.Leave
		_ = v
	}
	_ = p43.Change{Join: x.Join, Leave: x.Leave}
}
func _() {
	{
		var v func(n *p34.Node, kind string, slot uint16) int = p43.CountInSlot
		_ = v
	}
}
func _(x *p43.Counts) {
	_ = x
	{
		var v []p43.KindCounts = x.Kinds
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
	{
		var v uint64 = x.DroppedAsks
		_ = v
	}
	{
		var v uint64 = x.Refused
		_ = v
	}
	_ = p43.Counts{Kinds: x.Kinds, Waiting: x.Waiting, Forwarded: x.Forwarded, Moved: x.Moved, Expired: x.Expired, Passivated: x.Passivated, Corrected: x.Corrected, DroppedAsks: x.DroppedAsks, Refused: x.Refused}
}
func _() {
	{
		var v func() p43.Option = p43.DropExpiredAsks
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrBadID
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrNoHome
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrNotStarted
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p34.Node) p14.Seq[p43.Progress] = p43.Events
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, id string) string = p43.Home
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k p6.Kind[M], opts ...p43.Option) p34.Service = p43.Host[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string) func(yield func(string) bool) = p43.IDs
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, slot uint16, limit int) []string = p43.IDsInSlot
		_ = v
	}
}
func _(x p43.Inspector) {
	_ = x
	{
		var v func() any = x.InspectState
		_ = v
	}
}

type impl788Ofcdf0e026 struct{}

func (impl788Ofcdf0e026) InspectState() any { panic(0) }
func _()                                    { var _ p43.Inspector = impl788Ofcdf0e026{} }
func _(x *p43.KindCounts) {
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
	_ = p43.KindCounts{Kind: x.Kind, Slots: x.Slots, Entities: x.Entities}
	var _ map[p43.KindCounts]bool
}
func _() {
	{
		var v func(n *p34.Node, kind string, id string) p43.Location = p43.Locate
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, slot uint16) p43.Location = p43.LocateSlot
		_ = v
	}
}
func _(x *p43.Location) {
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
	_ = p43.Location{Slot: x.Slot, Address: x.Address, Epoch: x.Epoch, Local: x.Local, Moving: x.Moving}
	var _ map[p43.Location]bool
}
func _() {
	{
		var v func(messages int) p43.Option = p43.MaxQueue
		_ = v
	}
}
func _(x p43.Mover) {
	_ = x
	{
		var v func(p31.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p31.Message, error) = x.Snapshot
		_ = v
	}
}

type impl794Ofcdf0e026 struct{}

func (impl794Ofcdf0e026) Restore(p31.Message) error      { panic(0) }
func (impl794Ofcdf0e026) Snapshot() (p31.Message, error) { panic(0) }
func _()                                                 { var _ p43.Mover = impl794Ofcdf0e026{} }
func _() {
	{
		var v func(n int) []string = p43.Numbered
		_ = v
	}
}
func _() {
	{
		var v func(role string) p43.Option = p43.OnRole
		_ = v
	}
}
func _(x p43.Option) {
	_ = x
}
func _() {
	{
		var v func(idle p5.Duration) p43.Option = p43.PassivateAfter
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, c p43.Change) []p38.Movement = p43.Preview
		_ = v
	}
}
func _(x *p43.Progress) {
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
	_ = p43.Progress{Kind: x.Kind, Plan: x.Plan, Total: x.Total, Left: x.Left, Bytes: x.Bytes, Began: x.Began, Took: x.Took, ETA: x.ETA}
	var _ map[p43.Progress]bool
}
func _() {
	{
		var v func() p34.Service = p43.Proxy
		_ = v
	}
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
		var v uint64 = x.UID
		_ = v
	}
	{
		var v uint64 = x.Epoch
		_ = v
	}
	_ = p43.Range{First: x.First, Last: x.Last, Address: x.Address, UID: x.UID, Epoch: x.Epoch}
	var _ map[p43.Range]bool
}
func _[M any]() {
	{
		var v func(n *p34.Node, k p6.Kind[M], id string) p6.Ref[M] = p43.Ref[M]
		_ = v
	}
}
func _() {
	{
		var v func() p43.Option = p43.Remember
		_ = v
	}
}
func _(x *p43.Settings) {
	_ = x
	{
		var v int = x.Moves
		_ = v
	}
	{
		var v p5.Duration = x.Rebalance
		_ = v
	}
	_ = p43.Settings{Moves: x.Moves, Rebalance: x.Rebalance}
	var _ map[p43.Settings]bool
	_ = p43.Settings.Install
	{
		var v func(n *p34.Node) error = x.Install
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k p6.Kind[M], opts ...p43.Option) p34.Service = p43.Singleton[M]
		_ = v
	}
}
func _() {
	const _ = p43.SingletonID
	_ = p43.SingletonID + ""
}
func _() {
	{
		var v func(n *p34.Node) p43.Counts = p43.Stats
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string) []p43.Range = p43.Table
		_ = v
	}
}
func _() {
	{
		var v func(c interface{ Context() p2.Context }) string = p43.Term
		_ = v
	}
}
func _(x *p43.Timing) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	_ = x.Waiting
	_ = x.Handling
	_ = p43.Timing{Kind: x.Kind, Waiting: x.Waiting, Handling: x.Handling}
	var _ map[p43.Timing]bool
}
func _() {
	{
		var v func(n *p34.Node) []p43.Timing = p43.Timings
		_ = v
	}
}
func _() {
	const _ = p43.WeightKey
	_ = p43.WeightKey + ""
}
func _() {
	{
		var v p45.Level = p45.All
		_ = v
	}
}
func _(x *p45.Alone) {
	_ = x
	_ = p45.Alone{}
	var _ map[p45.Alone]bool
	{
		var v func() error = x.Restart
		_ = v
	}
	{
		var v func() = x.RetryStarts
		_ = v
	}
	{
		var v func() (all []p45.Sent) = x.Sent
		_ = v
	}
	{
		var v func(kind string, id string, into p31.Message) (bool, error) = x.State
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
func _(x p45.AnyKind) {
	_ = x
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) (R, error) = p45.Ask[R]
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p6.Envelope) p45.Future[R] = p45.AskFuture[R]
		_ = v
	}
}
func _[R any, M any]() {
	{
		var v func(ctx p2.Context, to p6.Ref[M], key string, msg M) (reply R, err error) = p45.AskOnce[R, M]
		_ = v
	}
}
func _() {
	{
		var v p45.Level = p45.Async
		_ = v
	}
}
func _[M any](x p45.Behavior[M]) {
	_ = x
	{
		var v func(c *p45.Context, m M) error = x.Receive
		_ = v
	}
}

type impl821Ofcdf0e026[M any] struct{}

func (impl821Ofcdf0e026[M]) Receive(c *p45.Context, m M) error { panic(0) }
func _[M any]()                                                { var _ p45.Behavior[M] = impl821Ofcdf0e026[M]{} }
func _() {
	{
		var v func(copies []p36.Store) error = p45.CheckCopies
		_ = v
	}
}
func _(x *p45.Config) {
	_ = x
	{
		var v p36.Store = x.Store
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
		var v int = x.MaxLivePerNode
		_ = v
	}
	{
		var v int64 = x.MemoryLimit
		_ = v
	}
	{
		var v p5.Duration = x.MaxWait
		_ = v
	}
	_ = p45.Config{Store: x.Store, Standby: x.Standby, Shards: x.Shards, Replicas: x.Replicas, Expect: x.Expect, Rebuild: x.Rebuild, Idle: x.Idle, MaxLive: x.MaxLive, MaxLivePerNode: x.MaxLivePerNode, MemoryLimit: x.MemoryLimit, MaxWait: x.MaxWait}
	var _ map[p45.Config]bool
}
func _(x *p45.Context) {
	_ = x
	_ = p45.Context{}
	{
		var v func(d p5.Duration, name string, msg p31.Message) error = x.After
		_ = v
	}
	{
		var v func(t p5.Time, name string, msg p31.Message) error = x.At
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
		var v func(l p45.Level) = x.Level
		_ = v
	}
	{
		var v func() *p4.Logger = x.Log
		_ = v
	}
	{
		var v func(ev p31.Message) error = x.Persist
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func(to p6.Addressable, msg p31.Message) error = x.Send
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
		var v func(n *p34.Node, kind string, slot uint16) (int, error) = p45.Count
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p34.Node, kind string) p14.Seq2[p45.Entry, error] = p45.Entities
		_ = v
	}
}
func _(x *p45.Entry) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	_ = p45.Entry{ID: x.ID}
	_ = p45.Entry.State
	{
		var v func(into p31.Message) error = x.State
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrBadID
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrDiskFull
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrForeignStore
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrMemoryFull
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNoPrimary
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNoReplica
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNotDone
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNotEmpty
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNotFinalized
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrNotInstalled
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrStandby
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrStoreInUse
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p45.ErrUnknownOutcome
		_ = v
	}
}
func _[R any](x *p45.Future[R]) {
	_ = x
	_ = p45.Future[R]{}
	var _ map[p45.Future[R]]bool
	_ = p45.Future[R].Result
	{
		var v func() (R, error) = x.Result
		_ = v
	}
}
func _() {
	{
		var v func(cfg p45.Config, kinds ...p45.AnyKind) p34.Service = p45.Host
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, slot uint16) ([]string, error) = p45.Keys
		_ = v
	}
}
func _[M any](x *p45.Kind[M]) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v func(id string) p45.Behavior[M] = x.New
		_ = v
	}
	{
		var v p45.Level = x.Level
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
	{
		var v bool = x.DropExpiredAsks
		_ = v
	}
	{
		var v int = x.MaxQueue
		_ = v
	}
	{
		var v bool = x.RetryTimers
		_ = v
	}
	{
		var v p5.Duration = x.KeyTTL
		_ = v
	}
	_ = p45.Kind[M]{Name: x.Name, New: x.New, Level: x.Level, SnapshotEvery: x.SnapshotEvery, Always: x.Always, Remember: x.Remember, DropExpiredAsks: x.DropExpiredAsks, MaxQueue: x.MaxQueue, RetryTimers: x.RetryTimers, KeyTTL: x.KeyTTL}
	_ = p45.Kind[M].KindName
	_ = p45.Kind[M].Ref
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
		var v func(n *p34.Node) ([]string, error) = p45.Kinds
		_ = v
	}
}
func _(x *p45.Level) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p45.Level(v)
	}
	var _ map[p45.Level]bool
	_ = p45.Level.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string, new func(id string) p45.Behavior[M]) p45.Kind[M] = p45.NewKind[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, id string, into p31.Message) (bool, error) = p45.Peek
		_ = v
	}
}
func _() {
	{
		var v func(cfg p45.Config, kinds ...p45.AnyKind) p34.Service = p45.Proxy
		_ = v
	}
}
func _() {
	{
		var v p45.Level = p45.Quorum
		_ = v
	}
}
func _[M any]() {
	{
		var v func(n *p34.Node, k p45.Kind[M], id string) p6.Ref[M] = p45.Ref[M]
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, into []p36.Store, copies []p36.Store, progress func(done int, all int)) error = p45.Restore
		_ = v
	}
}
func _(x *p45.Row) {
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
	_ = p45.Row{Shard: x.Shard, First: x.First, Last: x.Last, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, Voters: x.Voters, Filling: x.Filling, To: x.To}
}
func _() {
	{
		var v func(n *p34.Node, slot uint16) (p45.Row, error) = p45.RowOf
		_ = v
	}
}
func _() {
	{
		var v func(sys *p6.System, kinds ...p45.AnyKind) (*p45.Alone, error) = p45.RunAlone
		_ = v
	}
}
func _(x *p45.Sent) {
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
		var v p31.Message = x.Message
		_ = v
	}
	_ = p45.Sent{Kind: x.Kind, ID: x.ID, Message: x.Message}
	var _ map[p45.Sent]bool
}
func _(x p45.Sourced) {
	_ = x
	{
		var v func(event p31.Message) error = x.Apply
		_ = v
	}
	{
		var v func(state p31.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p31.Message, error) = x.Snapshot
		_ = v
	}
}

type impl860Ofcdf0e026 struct{}

func (impl860Ofcdf0e026) Apply(event p31.Message) error   { panic(0) }
func (impl860Ofcdf0e026) Restore(state p31.Message) error { panic(0) }
func (impl860Ofcdf0e026) Snapshot() (p31.Message, error)  { panic(0) }
func _()                                                  { var _ p45.Sourced = impl860Ofcdf0e026{} }
func _(x p45.Starter) {
	_ = x
	{
		var v func(c *p45.Context) error = x.Started
		_ = v
	}
}

type impl861Ofcdf0e026 struct{}

func (impl861Ofcdf0e026) Started(c *p45.Context) error { panic(0) }
func _()                                               { var _ p45.Starter = impl861Ofcdf0e026{} }
func _(x p45.Stateful) {
	_ = x
	{
		var v func() p31.Message = x.State
		_ = v
	}
}

type impl862Ofcdf0e026 struct{}

func (impl862Ofcdf0e026) State() p31.Message { panic(0) }
func _()                                     { var _ p45.Stateful = impl862Ofcdf0e026{} }
func _(x *p45.Status) {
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
		var v p36.Space = x.Space
		_ = v
	}
	{
		var v bool = x.Full
		_ = v
	}
	{
		var v bool = x.NearlyFull
		_ = v
	}
	{
		var v int64 = x.MemoryNeeded
		_ = v
	}
	{
		var v bool = x.MemoryFull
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
		var v map[string]int = x.Behind
		_ = v
	}
	{
		var v int = x.Replicas
		_ = v
	}
	{
		var v int = x.NodesMissing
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
		var v uint64 = x.DroppedAsks
		_ = v
	}
	{
		var v uint64 = x.Refused
		_ = v
	}
	{
		var v []int = x.Failed
		_ = v
	}
	_ = p45.Status{Node: x.Node, Store: x.Store, Founded: x.Founded, Waiting: x.Waiting, Fault: x.Fault, StoreFault: x.StoreFault, Space: x.Space, Full: x.Full, NearlyFull: x.NearlyFull, MemoryNeeded: x.MemoryNeeded, MemoryFull: x.MemoryFull, WriteTime: x.WriteTime, SlowWrites: x.SlowWrites, Lag: x.Lag, Behind: x.Behind, Replicas: x.Replicas, NodesMissing: x.NodesMissing, Recovering: x.Recovering, Undelivered: x.Undelivered, DroppedAsks: x.DroppedAsks, Refused: x.Refused, Failed: x.Failed}
}
func _() {
	{
		var v func(n *p34.Node) (p45.Status, error) = p45.StatusOf
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node) ([]p45.Row, error) = p45.Table
		_ = v
	}
}
func _(x *p45.Timing) {
	_ = x
	{
		var v string = x.Kind
		_ = v
	}
	_ = x.Waiting
	_ = x.Handling
	_ = p45.Timing{Kind: x.Kind, Waiting: x.Waiting, Handling: x.Handling}
	var _ map[p45.Timing]bool
}
func _() {
	{
		var v func(n *p34.Node) (all []p45.Timing) = p45.Timings
		_ = v
	}
}
func _() {
	{
		var v func(n *p34.Node, kind string, replicas bool) (int, error) = p45.Total
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p34.Node, slot uint16, to string) error = p45.Transfer
		_ = v
	}
}
func _() {
	{
		var v func(copies []p36.Store) (shards int, err error) = p45.UncertainShards
		_ = v
	}
}
func _(x *p46.Cluster) {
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
		var v []p46.Member = x.Members
		_ = v
	}
	{
		var v [][2]string = x.BrokenLinks
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v bool = x.NoQuorum
		_ = v
	}
	{
		var v []p46.Removal = x.Removed
		_ = v
	}
	_ = p46.Cluster{ID: x.ID, Node: x.Node, Leader: x.Leader, View: x.View, Converged: x.Converged, FinalizedProtocol: x.FinalizedProtocol, ShuttingDown: x.ShuttingDown, Members: x.Members, BrokenLinks: x.BrokenLinks, Name: x.Name, NoQuorum: x.NoQuorum, Removed: x.Removed}
}
func _() {
	{
		var v func(node *p34.Node) p47.Collector = p46.Collector
		_ = v
	}
}
func _(x *p46.Config) {
	_ = x
	{
		var v string = x.Token
		_ = v
	}
	{
		var v *p32.Config = x.TLS
		_ = v
	}
	{
		var v bool = x.Plaintext
		_ = v
	}
	{
		var v string = x.ProbeAddress
		_ = v
	}
	{
		var v *p4.LevelVar = x.LogLevel
		_ = v
	}
	{
		var v func() (p46.Copy, error) = x.Backup
		_ = v
	}
	{
		var v map[string]func() (p46.Copy, error) = x.Stores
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
	_ = p46.Config{Token: x.Token, TLS: x.TLS, Plaintext: x.Plaintext, ProbeAddress: x.ProbeAddress, LogLevel: x.LogLevel, Backup: x.Backup, Stores: x.Stores, Ready: x.Ready, Drain: x.Drain}
}
func _(x p46.Copy) {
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
		var v func(w p11.Writer) (n int64, err error) = x.WriteTo
		_ = v
	}
}

type impl874Ofcdf0e026 struct{}

func (impl874Ofcdf0e026) Close() error                              { panic(0) }
func (impl874Ofcdf0e026) Size() int64                               { panic(0) }
func (impl874Ofcdf0e026) WriteTo(w p11.Writer) (n int64, err error) { panic(0) }
func _()                                                            { var _ p46.Copy = impl874Ofcdf0e026{} }
func _(x *p46.Database) {
	_ = x
	{
		var v string = x.System
		_ = v
	}
	{
		var v bool = x.Available
		_ = v
	}
	{
		var v int64 = x.CachedBytes
		_ = v
	}
	_ = p46.Database{System: x.System, Available: x.Available, CachedBytes: x.CachedBytes}
	var _ map[p46.Database]bool
}
func _(x *p46.Effect) {
	_ = x
	{
		var v bool = x.DryRun
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p46.Effect{DryRun: x.DryRun, Text: x.Text}
	var _ map[p46.Effect]bool
}
func _(x *p46.Event) {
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
		var v *p46.Cluster = x.Cluster
		_ = v
	}
	{
		var v *p46.Member = x.Member
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	_ = p46.Event{Type: x.Type, Text: x.Text, Cluster: x.Cluster, Member: x.Member, Cause: x.Cause}
	var _ map[p46.Event]bool
}
func _(x *p46.Explanation) {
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
	_ = p46.Explanation{Address: x.Address, Status: x.Status, Reasons: x.Reasons}
}
func _(x *p46.Handler) {
	_ = x
	_ = p46.Handler{}
	{
		var v func(w p48.ResponseWriter, r *p48.Request) = x.ServeHTTP
		_ = v
	}
}
func _(x *p46.Kind) {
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
	_ = p46.Kind{Kind: x.Kind, Durable: x.Durable, Entities: x.Entities, Slots: x.Slots}
	var _ map[p46.Kind]bool
}
func _() {
	{
		var v func(address string, cfg p46.Config) (*p46.Server, error) = p46.Listen
		_ = v
	}
}
func _(x *p46.Member) {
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
	{
		var v p5.Time = x.Started
		_ = v
	}
	_ = p46.Member{Address: x.Address, UID: x.UID, Status: x.Status, Reachable: x.Reachable, Leader: x.Leader, AgeRank: x.AgeRank, Roles: x.Roles, Zone: x.Zone, Version: x.Version, Protocol: x.Protocol, Kinds: x.Kinds, Meta: x.Meta, Started: x.Started}
}
func _(x *p46.Memory) {
	_ = x
	{
		var v uint64 = x.Used
		_ = v
	}
	{
		var v uint64 = x.Limit
		_ = v
	}
	_ = p46.Memory{Used: x.Used, Limit: x.Limit}
	var _ map[p46.Memory]bool
}
func _(x *p46.Move) {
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
	_ = p46.Move{Kind: x.Kind, Slots: x.Slots, SlotsLeft: x.SlotsLeft, Bytes: x.Bytes, ETA: x.ETA}
	var _ map[p46.Move]bool
}
func _() {
	{
		var v func(node *p34.Node, cfg p46.Config) (*p46.Handler, error) = p46.New
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, node *p34.Node) error = p46.NotifySystemd
		_ = v
	}
}
func _(x *p46.Overview) {
	_ = x
	{
		var v p46.Cluster = x.Cluster
		_ = v
	}
	{
		var v []p46.Report = x.Nodes
		_ = v
	}
	{
		var v p46.Shards = x.Shards
		_ = v
	}
	{
		var v []p46.Problem = x.Problems
		_ = v
	}
	_ = p46.Overview{Cluster: x.Cluster, Nodes: x.Nodes, Shards: x.Shards, Problems: x.Problems}
}
func _(x *p46.Peer) {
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
	_ = p46.Peer{Address: x.Address, Sent: x.Sent, Received: x.Received, Connects: x.Connects, Queued: x.Queued, AckLatency: x.AckLatency, Dropped: x.Dropped}
}
func _(x *p46.Placement) {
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
		var v []p46.Range = x.Ranges
		_ = v
	}
	_ = p46.Placement{Kind: x.Kind, Slots: x.Slots, Ranges: x.Ranges}
}
func _(x *p46.Problem) {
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
	{
		var v string = x.Code
		_ = v
	}
	_ = p46.Problem{Member: x.Member, Text: x.Text, Remedy: x.Remedy, Urgent: x.Urgent, Code: x.Code}
	var _ map[p46.Problem]bool
}
func _(x *p46.Range) {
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
	_ = p46.Range{First: x.First, Last: x.Last, Address: x.Address, Epoch: x.Epoch}
	var _ map[p46.Range]bool
}
func _(x *p46.Removal) {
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
		var v p5.Time = x.Time
		_ = v
	}
	{
		var v string = x.Cause
		_ = v
	}
	{
		var v bool = x.Rejoined
		_ = v
	}
	_ = p46.Removal{Address: x.Address, UID: x.UID, Time: x.Time, Cause: x.Cause, Rejoined: x.Rejoined}
	var _ map[p46.Removal]bool
}
func _(x *p46.Report) {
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
		var v []p46.Kind = x.Kinds
		_ = v
	}
	{
		var v []p46.Move = x.Moves
		_ = v
	}
	{
		var v int = x.WaitingMessages
		_ = v
	}
	{
		var v int = x.QueuedMessages
		_ = v
	}
	{
		var v map[string]uint64 = x.DeadLetters
		_ = v
	}
	{
		var v p46.Traffic = x.Traffic
		_ = v
	}
	{
		var v *p46.Store = x.Store
		_ = v
	}
	{
		var v *p46.Ring = x.Ring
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
	{
		var v string = x.Release
		_ = v
	}
	{
		var v p46.Memory = x.Memory
		_ = v
	}
	{
		var v *p46.Database = x.Database
		_ = v
	}
	{
		var v []p46.Problem = x.Findings
		_ = v
	}
	_ = p46.Report{Address: x.Address, Status: x.Status, Healthy: x.Healthy, Reason: x.Reason, NoAdmin: x.NoAdmin, LogLevel: x.LogLevel, Kinds: x.Kinds, Moves: x.Moves, WaitingMessages: x.WaitingMessages, QueuedMessages: x.QueuedMessages, DeadLetters: x.DeadLetters, Traffic: x.Traffic, Store: x.Store, Ring: x.Ring, ReplicatedFault: x.ReplicatedFault, OtherCluster: x.OtherCluster, Release: x.Release, Memory: x.Memory, Database: x.Database, Findings: x.Findings}
}
func _(x *p46.Ring) {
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
	_ = p46.Ring{ID: x.ID, Waiting: x.Waiting, Ranges: x.Ranges, Filling: x.Filling, Leaving: x.Leaving, Missing: x.Missing, NodesMissing: x.NodesMissing, NoQuorum: x.NoQuorum, Entries: x.Entries, DiskFull: x.DiskFull, StoreFault: x.StoreFault}
	var _ map[p46.Ring]bool
}
func _() {
	{
		var v func(node *p34.Node, address string, cfg p46.Config) (*p46.Server, error) = p46.Serve
		_ = v
	}
}
func _(x *p46.Server) {
	_ = x
	_ = p46.Server{}
	var _ map[p46.Server]bool
	{
		var v func() string = x.Address
		_ = v
	}
	{
		var v func(node *p34.Node, cfg p46.Config) error = x.Attach
		_ = v
	}
	{
		var v func() = x.Close
		_ = v
	}
	{
		var v func() = x.Wait
		_ = v
	}
}
func _(x *p46.Shard) {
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
	_ = p46.Shard{Shard: x.Shard, First: x.First, Last: x.Last, Primary: x.Primary, Replicas: x.Replicas, Missing: x.Missing, MovingTo: x.MovingTo, Epoch: x.Epoch}
}
func _(x *p46.Shards) {
	_ = x
	{
		var v []p46.Placement = x.Kinds
		_ = v
	}
	{
		var v []p46.Shard = x.Shards
		_ = v
	}
	_ = p46.Shards{Kinds: x.Kinds, Shards: x.Shards}
}
func _(x *p46.StopCheck) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v bool = x.Safe
		_ = v
	}
	_ = p46.StopCheck{Address: x.Address, Safe: x.Safe}
	var _ map[p46.StopCheck]bool
}
func _(x *p46.Store) {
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
		var v bool = x.MemoryFull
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
	{
		var v bool = x.NearlyFull
		_ = v
	}
	{
		var v int = x.Replicas
		_ = v
	}
	{
		var v int = x.NodesMissing
		_ = v
	}
	{
		var v map[string]int = x.Behind
		_ = v
	}
	_ = p46.Store{Ready: x.Ready, WaitingFor: x.WaitingFor, Fault: x.Fault, Unused: x.Unused, Used: x.Used, Free: x.Free, Full: x.Full, MemoryFull: x.MemoryFull, WriteTime: x.WriteTime, SlowWrites: x.SlowWrites, Lag: x.Lag, Recovering: x.Recovering, FailedShards: x.FailedShards, Undelivered: x.Undelivered, NearlyFull: x.NearlyFull, Replicas: x.Replicas, NodesMissing: x.NodesMissing, Behind: x.Behind}
}
func _(x *p46.Table) {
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
	_ = p46.Table{Type: x.Type, Name: x.Name, Keys: x.Keys, Bytes: x.Bytes}
	var _ map[p46.Table]bool
}
func _(x *p46.Topic) {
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
	_ = p46.Topic{Topic: x.Topic, Subscribers: x.Subscribers, Groups: x.Groups}
	var _ map[p46.Topic]bool
}
func _(x *p46.Topics) {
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
		var v []p46.Topic = x.Largest
		_ = v
	}
	_ = p46.Topics{Topics: x.Topics, Subscriptions: x.Subscriptions, Largest: x.Largest}
}
func _(x *p46.Traffic) {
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
	_ = p46.Traffic{Sent: x.Sent, Received: x.Received, SentBytes: x.SentBytes, ReceivedBytes: x.ReceivedBytes, Queued: x.Queued, AckLatency: x.AckLatency}
	var _ map[p46.Traffic]bool
}
func _() {
	{
		var v func(dir string) error = p49.CheckRestore
		_ = v
	}
}
func _(x *p49.Copy) {
	_ = x
	_ = p49.Copy{}
	var _ map[p49.Copy]bool
	{
		var v func([]p36.Op, bool) error = x.Apply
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
func _() {
	{
		var v func(n int) p49.Option = p49.MaxSize
		_ = v
	}
}
func _() {
	{
		var v func(dir string, opts ...p49.Option) (*p49.Store, error) = p49.Open
		_ = v
	}
}
func _() {
	{
		var v func(path string) (*p49.Copy, error) = p49.OpenCopy
		_ = v
	}
}
func _(x *p49.Option) {
	_ = x
	{
		var v func(*p49.Store) = (func(*p49.Store))(*x)
		_ = p49.Option(v)
	}
}
func _(x *p49.Snapshot) {
	_ = x
	_ = p49.Snapshot{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() string = x.Engine
		_ = v
	}
	{
		var v func(key []byte) (found bool, err error) = x.Has
		_ = v
	}
	{
		var v func() int64 = x.Size
		_ = v
	}
	{
		var v func(w p11.Writer) (int64, error) = x.WriteTo
		_ = v
	}
}
func _(x *p49.Store) {
	_ = x
	_ = p49.Store{}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, _ bool) error = x.Apply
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
		var v func() (*p49.Snapshot, error) = x.Snapshot
		_ = v
	}
	{
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}
func _() {
	{
		var v func(n int64) p50.Option = p50.CacheSize
		_ = v
	}
}
func _() {
	{
		var v func(dir string, opts ...p50.Option) (*p50.Store, error) = p50.Open
		_ = v
	}
}
func _(x *p50.Option) {
	_ = x
	{
		var v func(*p50.Store) = (func(*p50.Store))(*x)
		_ = p50.Option(v)
	}
}
func _() {
	{
		var v func() p50.Option = p50.ReadOnly
		_ = v
	}
}
func _(x *p50.Store) {
	_ = x
	_ = p50.Store{}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
		var v func() (p36.Snapshot, error) = x.Snapshot
		_ = v
	}
	{
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}
func _() {
	{
		var v func(dir string) error = p51.Adopt
		_ = v
	}
}
func _() {
	{
		var v p51.Engine = p51.Bolt
		_ = v
	}
	_ = p51.Bolt + ""
}
func _(x *p51.Engine) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p51.Engine(v)
	}
	var _ map[p51.Engine]bool
	_ = p51.Engine.Open
	_ = p51.Engine.Validate
	{
		var v func(dir string) (p51.Store, error) = x.Open
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v func(dir string) (stores []string, err error) = p51.List
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, dir string, to p51.Engine) error = p51.Migrate
		_ = v
	}
}
func _() {
	{
		var v func(dir string) (p51.Store, error) = p51.Open
		_ = v
	}
}
func _() {
	{
		var v func(dir string, names ...string) (p51.Stores, error) = p51.OpenAll
		_ = v
	}
}
func _() {
	{
		var v func(path string) (p36.Store, error) = p51.OpenCopy
		_ = v
	}
}
func _() {
	{
		var v p51.Engine = p51.Pebble
		_ = v
	}
	_ = p51.Pebble + ""
}
func _() {
	{
		var v func(ctx p2.Context, from string, to string) error = p51.Relocate
		_ = v
	}
}
func _(x p51.Store) {
	_ = x
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
	{
		var v func(from []byte, to []byte, f func(key []byte, value []byte) error) error = x.RangeBack
		_ = v
	}
	{
		var v func() (p36.Snapshot, error) = x.Snapshot
		_ = v
	}
	{
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}

type impl928Ofcdf0e026 struct{}

func (impl928Ofcdf0e026) Adopt() error                        { panic(0) }
func (impl928Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl928Ofcdf0e026) Close() error                        { panic(0) }
func (impl928Ofcdf0e026) Copied() bool                        { panic(0) }
func (impl928Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl928Ofcdf0e026) RangeBack(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl928Ofcdf0e026) Snapshot() (p36.Snapshot, error) { panic(0) }
func (impl928Ofcdf0e026) Space() (p36.Space, error)       { panic(0) }
func _()                                                  { var _ p51.Store = impl928Ofcdf0e026{} }
func _(x *p51.Stores) {
	_ = x
	{
		var v map[string]p51.Store = (map[string]p51.Store)(*x)
		_ = p51.Stores(v)
	}
	_ = p51.Stores.Close
	_ = p51.Stores.Snapshots
	{
		var v func() (err error) = x.Close
		_ = v
	}
	{
		var v func() map[string]func() (p36.Snapshot, error) = x.Snapshots
		_ = v
	}
}
func _(x *p52.Agent) {
	_ = x
	_ = p52.Agent{}
	var _ map[p52.Agent]bool
	{
		var v func(ctx p2.Context, w p11.Writer) error = x.Stream
		_ = v
	}
}
func _() {
	{
		var v func(dirs []string) error = p52.CheckDirs
		_ = v
	}
}
func _(x *p52.Cluster) {
	_ = x
	_ = p52.Cluster{}
	{
		var v func(ctx p2.Context, dirs []string, o p52.Options) error = x.Restore
		_ = v
	}
	{
		var v func() p52.Summary = x.Summary
		_ = v
	}
}
func _() {
	{
		var v p52.Service = p52.Durable
		_ = v
	}
	_ = p52.Durable + ""
}
func _() {
	{
		var v error = p52.ErrDamaged
		_ = v
	}
}
func _() {
	{
		var v error = p52.ErrIncomplete
		_ = v
	}
}
func _() {
	{
		var v error = p52.ErrInvalid
		_ = v
	}
}
func _() {
	{
		var v error = p52.ErrOldRelease
		_ = v
	}
}
func _() {
	{
		var v error = p52.ErrUnavailable
		_ = v
	}
}
func _() {
	{
		var v func(path string) bool = p52.IsCluster
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, paths []string, progress func(done int, all int)) (*p52.Set, error) = p52.Open
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, dir string, progress func(p52.Progress)) (*p52.Cluster, error) = p52.OpenCluster
		_ = v
	}
}
func _(x *p52.Options) {
	_ = x
	{
		var v p51.Engine = x.Engine
		_ = v
	}
	{
		var v bool = x.AcceptLoss
		_ = v
	}
	{
		var v bool = x.DryRun
		_ = v
	}
	{
		var v func(done int, all int) = x.Progress
		_ = v
	}
	_ = p52.Options{Engine: x.Engine, AcceptLoss: x.AcceptLoss, DryRun: x.DryRun, Progress: x.Progress}
}
func _(x *p52.Progress) {
	_ = x
	{
		var v string = x.Step
		_ = v
	}
	{
		var v int64 = x.Done
		_ = v
	}
	{
		var v int64 = x.All
		_ = v
	}
	_ = p52.Progress{Step: x.Step, Done: x.Done, All: x.All}
	var _ map[p52.Progress]bool
	_ = p52.Progress.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p52.Service = p52.Replicated
		_ = v
	}
	_ = p52.Replicated + ""
}
func _() {
	{
		var v p52.Service = p52.Ring
		_ = v
	}
	_ = p52.Ring + ""
}
func _() {
	{
		var v func(ctx p2.Context, stream p11.Reader, dir string, o p52.SaveOptions) (*p52.Cluster, error) = p52.Save
		_ = v
	}
}
func _(x *p52.SaveOptions) {
	_ = x
	{
		var v bool = x.AcceptLoss
		_ = v
	}
	{
		var v func(p52.Progress) = x.Progress
		_ = v
	}
	_ = p52.SaveOptions{AcceptLoss: x.AcceptLoss, Progress: x.Progress}
}
func _(x *p52.Service) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p52.Service(v)
	}
	var _ map[p52.Service]bool
}
func _(x *p52.Set) {
	_ = x
	_ = p52.Set{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() string = x.Loss
		_ = v
	}
	{
		var v func(ctx p2.Context, dirs []string, o p52.Options) error = x.Restore
		_ = v
	}
	{
		var v func() p52.Service = x.Service
		_ = v
	}
}
func _() {
	{
		var v func(node *p34.Node, stores map[string]func() (p36.Snapshot, error)) (*p52.Agent, error) = p52.StartAgent
		_ = v
	}
}
func _(x *p52.StoreSummary) {
	_ = x
	{
		var v string = x.Content
		_ = v
	}
	{
		var v string = x.Dir
		_ = v
	}
	{
		var v int = x.Files
		_ = v
	}
	{
		var v int64 = x.Bytes
		_ = v
	}
	_ = p52.StoreSummary{Content: x.Content, Dir: x.Dir, Files: x.Files, Bytes: x.Bytes}
	var _ map[p52.StoreSummary]bool
}
func _(x *p52.Summary) {
	_ = x
	{
		var v p5.Time = x.Time
		_ = v
	}
	{
		var v p5.Duration = x.Pause
		_ = v
	}
	{
		var v []p52.StoreSummary = x.Stores
		_ = v
	}
	{
		var v []string = x.Omitted
		_ = v
	}
	{
		var v []string = x.Losses
		_ = v
	}
	_ = p52.Summary{Time: x.Time, Pause: x.Pause, Stores: x.Stores, Omitted: x.Omitted, Losses: x.Losses}
}
func _(x *p53.Client) {
	_ = x
	_ = p53.Client{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
}
func _(x *p53.Config) {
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
		var v p30.Config = x.Transport
		_ = v
	}
	{
		var v p7.Tracer = x.Tracer
		_ = v
	}
	_ = p53.Config{Name: x.Name, Nodes: x.Nodes, ID: x.ID, Transport: x.Transport, Tracer: x.Tracer}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p53.Config) (*p53.Client, error) = p53.Connect
		_ = v
	}
}
func _() {
	{
		var v error = p53.ErrNoGateway
		_ = v
	}
}
func _() {
	{
		var v func() p34.Service = p53.Gateway
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p53.Client, t p39.Topic[M], opts ...p39.Option) (p14.Seq2[M, error], error) = p53.Listen[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(c *p53.Client, t p39.Topic[M], m M) = p53.Publish[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p53.Client, t p39.Topic[M], m M) = p53.PublishIn[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p53.Client, t p39.Topic[M], who p6.Ref[M], opts ...p39.Option) error = p53.Subscribe[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, c *p53.Client, t p39.Topic[M], who p6.Ref[M]) error = p53.Unsubscribe[M]
		_ = v
	}
}
func _(x *p54.Network) {
	_ = x
	_ = p54.Network{}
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
		var v func(ctx p2.Context, from string, address string) (p28.Conn, error) = x.Dial
		_ = v
	}
	{
		var v func(from string) func(ctx p2.Context, address string) (p28.Conn, error) = x.Dialer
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
		var v func(address string) (p28.Listener, error) = x.Listen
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
		var v func() *p54.Network = p54.New
		_ = v
	}
}
func _(x *p55.Kit) {
	_ = x
	{
		var v *p10.T = x.T
		_ = v
	}
	_ = p55.Kit{T: x.T}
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
		var v func(address string) (p28.Listener, func(ctx p2.Context, address string) (p28.Conn, error)) = x.ClientNetwork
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
		var v func(i int) *p34.Node = x.Node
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
		var v func(t *p10.T, n int, cfg func(i int) p34.Config, f func(k *p55.Kit)) = p55.Run
		_ = v
	}
}
func _(x *p56.Attempt) {
	_ = x
	{
		var v p2.Context = x.Context
		_ = v
	}
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Key
		_ = v
	}
	_ = p56.Attempt{Context: x.Context, ID: x.ID, Key: x.Key}
	var _ map[p56.Attempt]bool
	_ = p56.Attempt.Deadline
	_ = p56.Attempt.Done
	_ = p56.Attempt.Err
	_ = p56.Attempt.Value
	{
		var v func() (deadline p5.Time, ok bool) = x.Deadline
		_ = v
	}
	{
		var v func() <-chan struct{} = x.Done
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func() *p6.System = x.System
		_ = v
	}
	{
		var v func(key any) any = x.Value
		_ = v
	}
}
func _() {
	{
		var v func(d p5.Duration) p56.TaskOption = p56.AttemptTimeout
		_ = v
	}
}
func _(x p56.Backend) {
	_ = x
	_ = x.InstallTyped
}
func _(x *p56.CallOption) {
	_ = x
}
func _(x p56.Caller) {
	_ = x
	{
		var v func() *p6.System = x.System
		_ = v
	}
}

type impl971Ofcdf0e026 struct{}

func (impl971Ofcdf0e026) System() *p6.System { panic(0) }
func _()                                     { var _ p56.Caller = impl971Ofcdf0e026{} }
func _[Req any, S any](x *p56.Command[Req, S]) {
	_ = x
	_ = p56.Command[Req, S]{}
	var _ map[p56.Command[Req, S]]bool
	_ = p56.Command[Req, S].After
	_ = p56.Command[Req, S].At
	_ = p56.Command[Req, S].Call
	_ = p56.Command[Req, S].Cron
	_ = p56.Command[Req, S].Every
	_ = p56.Command[Req, S].Handle
	_ = p56.Command[Req, S].Send
	_ = p56.Command[Req, S].SendOr
	{
		var v func(c *p56.Context[S], name string, delay p5.Duration, req Req) = x.After
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, at p5.Time, req Req) = x.At
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, id string, req Req, opts ...p56.CallOption) error = x.Call
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, schedule string, zone string, req Req) = x.Cron
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, period p5.Duration, req Req) = x.Every
		_ = v
	}
	{
		var v func(f func(*p56.Context[S], Req) error) p56.Handler = x.Handle
		_ = v
	}
	{
		var v func(c p56.Turn, id string, req Req) = x.Send
		_ = v
	}
	{
		var v func(c p56.Turn, id string, req Req, fallback p56.FallbackFor[Req]) = x.SendOr
		_ = v
	}
}
func _(x *p56.Config) {
	_ = x
	{
		var v int = x.MaxHandlers
		_ = v
	}
	{
		var v int = x.MaxQueueBytes
		_ = v
	}
	{
		var v int = x.MaxFeedBytes
		_ = v
	}
	{
		var v bool = x.IgnoreMissingTypes
		_ = v
	}
	_ = p56.Config{MaxHandlers: x.MaxHandlers, MaxQueueBytes: x.MaxQueueBytes, MaxFeedBytes: x.MaxFeedBytes, IgnoreMissingTypes: x.IgnoreMissingTypes}
	var _ map[p56.Config]bool
	_ = p56.Config.Host
	{
		var v func(backend p56.Backend, handlers ...p56.Handler) p34.Service = x.Host
		_ = v
	}
}
func _[S any](x *p56.Context[S]) {
	_ = x
	{
		var v p2.Context = x.Context
		_ = v
	}
	{
		var v string = x.ID
		_ = v
	}
	{
		var v *S = x.State
		_ = v
	}
	_ = p56.Context[S]{Context: x.Context, ID: x.ID, State: x.State}
	var _ map[p56.Context[S]]bool
	_ = p56.Context[S].Deadline
	_ = p56.Context[S].Done
	_ = p56.Context[S].Err
	_ = p56.Context[S].Value
	{
		var v func(name string) = x.Cancel
		_ = v
	}
	{
		var v func() (deadline p5.Time, ok bool) = x.Deadline
		_ = v
	}
	{
		var v func() = x.Delete
		_ = v
	}
	{
		var v func() <-chan struct{} = x.Done
		_ = v
	}
	{
		var v func() = x.EraseHistory
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func(name string) bool = x.Pending
		_ = v
	}
	{
		var v func(key any) any = x.Value
		_ = v
	}
}
func _[S any]() {
	{
		var v func(name string, opts ...p56.KindOption) *p56.Kind[S] = p56.Define[S]
		_ = v
	}
}
func _[S any](x *p56.Entry[S]) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	{
		var v *S = x.State
		_ = v
	}
	_ = p56.Entry[S]{ID: x.ID, State: x.State}
	var _ map[p56.Entry[S]]bool
}
func _() {
	{
		var v error = p56.ErrBadCall
		_ = v
	}
}
func _() {
	{
		var v error = p56.ErrPermanent
		_ = v
	}
}
func _() {
	{
		var v error = p56.ErrRejected
		_ = v
	}
}
func _() {
	{
		var v error = p56.ErrRetryable
		_ = v
	}
}
func _() {
	{
		var v error = p56.ErrUnknownOutcome
		_ = v
	}
}
func _[E any, S any](x *p56.Event[E, S]) {
	_ = x
	_ = p56.Event[E, S]{}
	var _ map[p56.Event[E, S]]bool
	_ = p56.Event[E, S].Emit
	_ = p56.Event[E, S].From
	_ = p56.Event[E, S].String
	{
		var v func(c *p56.Context[S], value E) = x.Emit
		_ = v
	}
	{
		var v func(r p56.Record[any]) (value E, ok bool) = x.From
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(d p5.Duration) p56.KindOption = p56.ExpireAfter
		_ = v
	}
}
func _[Req any](x *p56.FailedSend[Req]) {
	_ = x
	{
		var v string = x.To
		_ = v
	}
	{
		var v Req = x.Request
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	_ = p56.FailedSend[Req]{To: x.To, Request: x.Request, Err: x.Err}
}
func _[Req any, S any](x *p56.Fallback[Req, S]) {
	_ = x
	_ = p56.Fallback[Req, S]{}
	var _ map[p56.Fallback[Req, S]]bool
	_ = p56.Fallback[Req, S].Handle
	{
		var v func(handle func(*p56.Context[S], p56.FailedSend[Req]) error) p56.Handler = x.Handle
		_ = v
	}
}
func _[Req any](x p56.FallbackFor[Req]) {
	_ = x
}
func _() {
	{
		var v func(d p5.Duration) p56.TaskOption = p56.GiveUpAfter
		_ = v
	}
}
func _(x *p56.Handler) {
	_ = x
	_ = p56.Handler{}
}
func _() {
	{
		var v func(backend p56.Backend, handlers ...p56.Handler) p34.Service = p56.Host
		_ = v
	}
}
func _() {
	{
		var v func(name string, schedule string, zone string, run func(a *p56.Attempt, planned p5.Time) error, opts ...p56.TaskOption) p56.Handler = p56.Job
		_ = v
	}
}
func _() {
	{
		var v func() p56.KindOption = p56.KeepFullHistory
		_ = v
	}
}
func _() {
	{
		var v func(n int) p56.KindOption = p56.KeepHistory
		_ = v
	}
}
func _() {
	{
		var v func(key string) p56.CallOption = p56.Key
		_ = v
	}
}
func _() {
	{
		var v func(d p5.Duration) p56.KindOption = p56.KeyTTL
		_ = v
	}
}
func _[S any](x *p56.Kind[S]) {
	_ = x
	_ = p56.Kind[S]{}
	{
		var v func(ctx p2.Context, via p56.Caller, id string) error = x.Delete
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, id string) error = x.EraseHistory
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, id string) p14.Seq2[p56.Record[any], error] = x.History
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller) p14.Seq2[p56.Entry[S], error] = x.List
		_ = v
	}
}
func _(x *p56.KindOption) {
	_ = x
}
func _() {
	{
		var v func(n int) p56.TaskOption = p56.MaxConcurrent
		_ = v
	}
}
func _[Req any, Res any, S any](x *p56.Method[Req, Res, S]) {
	_ = x
	_ = p56.Method[Req, Res, S]{}
	var _ map[p56.Method[Req, Res, S]]bool
	_ = p56.Method[Req, Res, S].After
	_ = p56.Method[Req, Res, S].At
	_ = p56.Method[Req, Res, S].Call
	_ = p56.Method[Req, Res, S].Cron
	_ = p56.Method[Req, Res, S].Every
	_ = p56.Method[Req, Res, S].Handle
	_ = p56.Method[Req, Res, S].Send
	_ = p56.Method[Req, Res, S].SendOr
	{
		var v func(c *p56.Context[S], name string, delay p5.Duration, req Req) = x.After
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, at p5.Time, req Req) = x.At
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, id string, req Req, opts ...p56.CallOption) (Res, error) = x.Call
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, schedule string, zone string, req Req) = x.Cron
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, period p5.Duration, req Req) = x.Every
		_ = v
	}
	{
		var v func(f func(*p56.Context[S], Req) (Res, error)) p56.Handler = x.Handle
		_ = v
	}
	{
		var v func(c p56.Turn, id string, req Req) = x.Send
		_ = v
	}
	{
		var v func(c p56.Turn, id string, req Req, fallback p56.FallbackFor[Req]) = x.SendOr
		_ = v
	}
}
func _[Req any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Command[Req, S] = p56.NewCommand[Req, S]
		_ = v
	}
}
func _() {
	{
		var v func(name string) error = p56.NewError
		_ = v
	}
}
func _[E any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Event[E, S] = p56.NewEvent[E, S]
		_ = v
	}
}
func _[Req any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Fallback[Req, S] = p56.NewFallback[Req, S]
		_ = v
	}
}
func _[Req any, Res any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Method[Req, Res, S] = p56.NewMethod[Req, Res, S]
		_ = v
	}
}
func _() {
	{
		var v func(name string) p56.Projection = p56.NewProjection
		_ = v
	}
}
func _[Req any, Res any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Query[Req, Res, S] = p56.NewQuery[Req, Res, S]
		_ = v
	}
}
func _[Req any, Res any, S any]() {
	{
		var v func(k *p56.Kind[S], name string, aliases ...string) p56.Task[Req, Res, S] = p56.NewTask[Req, Res, S]
		_ = v
	}
}
func _(x *p56.None) {
	_ = x
	_ = p56.None{}
	var _ map[p56.None]bool
}
func _[C p2.Context, E any, S any]() {
	{
		var v func(event p56.Event[E, S], f func(C, p56.Record[E]) error) p56.Source[C] = p56.OnEvent[C, E, S]
		_ = v
	}
}
func _[C p2.Context, S any]() {
	{
		var v func(k *p56.Kind[S], f func(C, p56.Record[*S]) error) p56.Source[C] = p56.OnState[C, S]
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, via p56.Caller) p14.Seq2[p56.ParkedSend, error] = p56.Parked
		_ = v
	}
}
func _(x *p56.ParkedSend) {
	_ = x
	{
		var v string = x.FromKind
		_ = v
	}
	{
		var v string = x.FromID
		_ = v
	}
	{
		var v string = x.Kind
		_ = v
	}
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Method
		_ = v
	}
	{
		var v []byte = x.Request
		_ = v
	}
	{
		var v string = x.Error
		_ = v
	}
	{
		var v p5.Time = x.Since
		_ = v
	}
	_ = p56.ParkedSend{FromKind: x.FromKind, FromID: x.FromID, Kind: x.Kind, ID: x.ID, Method: x.Method, Request: x.Request, Error: x.Error, Since: x.Since}
	_ = p56.ParkedSend.Discard
	_ = p56.ParkedSend.Retry
	{
		var v func(ctx p2.Context, via p56.Caller) error = x.Discard
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller) error = x.Retry
		_ = v
	}
}
func _[Tx p2.Context]() {
	{
		var v func(sink p56.Sink[Tx], p p56.Projection, sources ...p56.Source[Tx]) p56.Handler = p56.ProjectInto[Tx]
		_ = v
	}
}
func _(x *p56.Projection) {
	_ = x
	_ = p56.Projection{}
	var _ map[p56.Projection]bool
	_ = p56.Projection.Drop
	_ = p56.Projection.Handle
	_ = p56.Projection.Rebuild
	_ = p56.Projection.Wait
	_ = p56.Projection.WaitAll
	{
		var v func(ctx p2.Context, via p56.Caller) error = x.Drop
		_ = v
	}
	{
		var v func(sources ...p56.Source[*p56.Attempt]) p56.Handler = x.Handle
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, opts p56.RebuildOptions) error = x.Rebuild
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller, id string) error = x.Wait
		_ = v
	}
	{
		var v func(ctx p2.Context, via p56.Caller) error = x.WaitAll
		_ = v
	}
}
func _(x *p56.ProjectionStatus) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v uint64 = x.Behind
		_ = v
	}
	{
		var v p5.Duration = x.Lag
		_ = v
	}
	{
		var v int = x.Building
		_ = v
	}
	{
		var v int = x.Stopped
		_ = v
	}
	{
		var v int = x.Dropped
		_ = v
	}
	{
		var v string = x.Error
		_ = v
	}
	_ = p56.ProjectionStatus{Name: x.Name, Behind: x.Behind, Lag: x.Lag, Building: x.Building, Stopped: x.Stopped, Dropped: x.Dropped, Error: x.Error}
	var _ map[p56.ProjectionStatus]bool
}
func _() {
	{
		var v func(ctx p2.Context, via p56.Caller) ([]p56.ProjectionStatus, error) = p56.Projections
		_ = v
	}
}
func _[M any]() {
	{
		var v func(c p56.Turn, topic p39.Topic[M], message M) = p56.Publish[M]
		_ = v
	}
}
func _[Req any, Res any, S any](x *p56.Query[Req, Res, S]) {
	_ = x
	_ = p56.Query[Req, Res, S]{}
	var _ map[p56.Query[Req, Res, S]]bool
	_ = p56.Query[Req, Res, S].Call
	_ = p56.Query[Req, Res, S].Handle
	_ = p56.Query[Req, Res, S].Read
	{
		var v func(ctx p2.Context, via p56.Caller, id string, req Req) (Res, error) = x.Call
		_ = v
	}
	{
		var v func(f func(*S, Req) (Res, error)) p56.Handler = x.Handle
		_ = v
	}
	{
		var v func(c p56.Turn, id string, req Req) (Res, error) = x.Read
		_ = v
	}
}
func _[Stored any, S any]() {
	{
		var v func(version int, convert func(from *Stored, to *S)) p56.KindOption = p56.ReadVersion[Stored, S]
		_ = v
	}
}
func _(x *p56.RebuildOptions) {
	_ = x
	{
		var v func(p2.Context) error = x.Clear
		_ = v
	}
	{
		var v bool = x.AcceptPartialHistory
		_ = v
	}
	_ = p56.RebuildOptions{Clear: x.Clear, AcceptPartialHistory: x.AcceptPartialHistory}
}
func _[V any](x *p56.Record[V]) {
	_ = x
	{
		var v string = x.ID
		_ = v
	}
	{
		var v string = x.Name
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p5.Time = x.Time
		_ = v
	}
	{
		var v V = x.Value
		_ = v
	}
	_ = p56.Record[V]{ID: x.ID, Name: x.Name, Number: x.Number, Time: x.Time, Value: x.Value}
}
func _[Tx p2.Context](x p56.Sink[Tx]) {
	_ = x
	{
		var v func() error = x.Check
		_ = v
	}
	_ = x.Commit
	_ = x.Offset
	{
		var v func() (identity any, connections int) = x.Pool
		_ = v
	}
	{
		var v func(p2.Context) Tx = x.Transaction
		_ = v
	}
}
func _[C p2.Context](x *p56.Source[C]) {
	_ = x
	_ = p56.Source[C]{}
}
func _[Req any, Res any, S any](x *p56.Task[Req, Res, S]) {
	_ = x
	_ = p56.Task[Req, Res, S]{}
	var _ map[p56.Task[Req, Res, S]]bool
	_ = p56.Task[Req, Res, S].Fake
	_ = p56.Task[Req, Res, S].Handle
	_ = p56.Task[Req, Res, S].Start
	{
		var v func(run func(*p56.Attempt, Req) (Res, error)) p56.Handler = x.Fake
		_ = v
	}
	{
		var v func(run func(*p56.Attempt, Req) (Res, error), done func(*p56.Context[S], Req, Res, error) error, opts ...p56.TaskOption) p56.Handler = x.Handle
		_ = v
	}
	{
		var v func(c *p56.Context[S], name string, req Req) = x.Start
		_ = v
	}
}
func _(x *p56.TaskOption) {
	_ = x
}
func _(x p56.Turn) {
	_ = x
	{
		var v func() (deadline p5.Time, ok bool) = x.Deadline
		_ = v
	}
	{
		var v func() <-chan struct{} = x.Done
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func(key any) any = x.Value
		_ = v
	}
}
func _() {
	{
		var v func(version int) p56.KindOption = p56.Version
		_ = v
	}
}
func _() {
	{
		var v func(path string) p59.Directory = p59.Dir
		_ = v
	}
}
func _(x p59.Directory) {
	_ = x
	_ = x.InstallTyped
	{
		var v func() (p36.Snapshot, error) = x.Snapshot
		_ = v
	}
}
func _() {
	{
		var v func(cfg p45.Config, kinds ...p45.AnyKind) p56.Backend = p59.New
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, dir string, handlers ...p56.Handler) (*p34.Node, error) = p59.StartDev
		_ = v
	}
}
func _[E any, S any]() {
	{
		var v func(k *p60.Kit, event p56.Event[E, S], id string) (all []E) = p60.Emitted[E, S]
		_ = v
	}
}
func _(x *p60.Kit) {
	_ = x
	{
		var v p10.TB = x.TB
		_ = v
	}
	_ = p60.Kit{TB: x.TB}
	_ = p60.Kit.ArtifactDir
	_ = p60.Kit.Attr
	_ = p60.Kit.Chdir
	_ = p60.Kit.Cleanup
	_ = p60.Kit.Context
	_ = p60.Kit.Error
	_ = p60.Kit.Errorf
	_ = p60.Kit.Fail
	_ = p60.Kit.FailNow
	_ = p60.Kit.Failed
	_ = p60.Kit.Fatal
	_ = p60.Kit.Fatalf
	_ = p60.Kit.Helper
	_ = p60.Kit.Log
	_ = p60.Kit.Logf
	_ = p60.Kit.Name
	_ = p60.Kit.Output
	_ = p60.Kit.Setenv
	_ = p60.Kit.Skip
	_ = p60.Kit.SkipNow
	_ = p60.Kit.Skipf
	_ = p60.Kit.Skipped
	_ = p60.Kit.TempDir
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
		var v func(downtime p5.Duration) = x.Crash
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
		var v func() = x.Helper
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
		var v func() p11.Writer = x.Output
		_ = v
	}
	{
		var v func(key string, value string) = x.Setenv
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
		var v func(k *p60.Kit, topic p39.Topic[M]) (all []M) = p60.Published[M]
		_ = v
	}
}
func _() {
	{
		var v func(t *p10.T, handlers []p56.Handler, test func(*p60.Kit)) = p60.Run
		_ = v
	}
}
func _() {
	{
		var v func(t *p10.T, handlers func() []p56.Handler, test func(*p60.Kit)) = p60.RunWithCrashes
		_ = v
	}
}
func _[S any]() {
	{
		var v func(k *p60.Kit, kind *p56.Kind[S], id string) *S = p60.State[S]
		_ = v
	}
}
func _(x *p61.Config) {
	_ = x
	{
		var v string = x.Schema
		_ = v
	}
	{
		var v int = x.Shards
		_ = v
	}
	{
		var v int64 = x.CacheBytes
		_ = v
	}
	{
		var v int = x.Writers
		_ = v
	}
	_ = p61.Config{Schema: x.Schema, Shards: x.Shards, CacheBytes: x.CacheBytes, Writers: x.Writers}
	var _ map[p61.Config]bool
	_ = p61.Config.New
	_ = p61.Config.SQL
	_ = p61.Config.Sink
	{
		var v func(pool *p62.Pool) p56.Backend = x.New
		_ = v
	}
	{
		var v func() (string, error) = x.SQL
		_ = v
	}
	{
		var v func(pool *p62.Pool) p56.Sink[p61.Tx] = x.Sink
		_ = v
	}
}
func _() {
	{
		var v func(pool *p62.Pool) p56.Backend = p61.New
		_ = v
	}
}
func _() {
	{
		var v func(pool *p62.Pool) p56.Sink[p61.Tx] = p61.Sink
		_ = v
	}
}
func _(x p61.Tx) {
	_ = x
	{
		var v func(ctx p2.Context) (p63.Tx, error) = x.Begin
		_ = v
	}
	{
		var v func(ctx p2.Context, table p63.Identifier, columns []string, rows p63.CopyFromSource) (int64, error) = x.CopyFrom
		_ = v
	}
	{
		var v func() (deadline p5.Time, ok bool) = x.Deadline
		_ = v
	}
	{
		var v func() <-chan struct{} = x.Done
		_ = v
	}
	{
		var v func() error = x.Err
		_ = v
	}
	{
		var v func(ctx p2.Context, sql string, args ...any) (p64.CommandTag, error) = x.Exec
		_ = v
	}
	{
		var v func(ctx p2.Context, sql string, args ...any) (p63.Rows, error) = x.Query
		_ = v
	}
	{
		var v func(ctx p2.Context, sql string, args ...any) p63.Row = x.QueryRow
		_ = v
	}
	{
		var v func(ctx p2.Context, b *p63.Batch) p63.BatchResults = x.SendBatch
		_ = v
	}
	{
		var v func(key any) any = x.Value
		_ = v
	}
}

type impl1040Ofcdf0e026 struct{}

func (impl1040Ofcdf0e026) Begin(ctx p2.Context) (p63.Tx, error) { panic(0) }
func (impl1040Ofcdf0e026) CopyFrom(ctx p2.Context, table p63.Identifier, columns []string, rows p63.CopyFromSource) (int64, error) {
	panic(0)
}
func (impl1040Ofcdf0e026) Deadline() (deadline p5.Time, ok bool) { panic(0) }
func (impl1040Ofcdf0e026) Done() <-chan struct{}                 { panic(0) }
func (impl1040Ofcdf0e026) Err() error                            { panic(0) }
func (impl1040Ofcdf0e026) Exec(ctx p2.Context, sql string, args ...any) (p64.CommandTag, error) {
	panic(0)
}
func (impl1040Ofcdf0e026) Query(ctx p2.Context, sql string, args ...any) (p63.Rows, error) { panic(0) }
func (impl1040Ofcdf0e026) QueryRow(ctx p2.Context, sql string, args ...any) p63.Row        { panic(0) }
func (impl1040Ofcdf0e026) SendBatch(ctx p2.Context, b *p63.Batch) p63.BatchResults         { panic(0) }
func (impl1040Ofcdf0e026) Value(key any) any                                               { panic(0) }
func _()                                                                                   { var _ p61.Tx = impl1040Ofcdf0e026{} }
func _(x *p65.Commit) {
	_ = x
	_ = p65.Commit{}
	{
		var v func() = x.Deliver
		_ = v
	}
	{
		var v func() = x.Disconnect
		_ = v
	}
}
func _() {
	{
		var v func(t p10.TB) string = p65.Database
		_ = v
	}
}
func _() {
	{
		var v func(t p10.TB, databaseURL string) *p65.Proxy = p65.NewProxy
		_ = v
	}
}
func _() {
	{
		var v func(t p10.TB, databaseURL string) string = p65.PgBouncer
		_ = v
	}
}
func _(x *p65.Proxy) {
	_ = x
	_ = p65.Proxy{}
	{
		var v func() = x.Block
		_ = v
	}
	{
		var v func(text string, fault func(*p65.Commit)) = x.CutCommit
		_ = v
	}
	{
		var v func() string = x.URL
		_ = v
	}
	{
		var v func() = x.Unblock
		_ = v
	}
}
func _() {
	{
		var v func(m *p10.M) int = p65.Run
		_ = v
	}
}
func _(x *p65.Server) {
	_ = x
	_ = p65.Server{}
	{
		var v func() = x.Crash
		_ = v
	}
	{
		var v func(t p10.TB) = x.Restart
		_ = v
	}
	{
		var v func() string = x.URL
		_ = v
	}
}
func _() {
	{
		var v func(t p10.TB, settings ...string) *p65.Server = p65.Start
		_ = v
	}
}
func _() {
	const _ = p66.Account
	_ = p66.Account + ""
}
func _() {
	{
		var v func(ca string) (*p48.Client, error) = p66.Client
		_ = v
	}
}
func _(x *p66.Pod) {
	_ = x
	{
		var v string = x.API
		_ = v
	}
	{
		var v string = x.Account
		_ = v
	}
	_ = p66.Pod{API: x.API, Account: x.Account}
	var _ map[p66.Pod]bool
	_ = p66.Pod.Secret
	_ = p66.Pod.Server
	{
		var v func(name string) (string, error) = x.Secret
		_ = v
	}
	{
		var v func() (*p67.URL, error) = x.Server
		_ = v
	}
}
func _() {
	{
		var v func(status string, body []byte) error = p66.Refusal
		_ = v
	}
}
func _(x *p66.Source) {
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
	_ = p66.Source{Service: x.Service, Selector: x.Selector, Port: x.Port, Namespace: x.Namespace, API: x.API, Account: x.Account}
	var _ map[p66.Source]bool
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p68.ErrConfig
		_ = v
	}
}
func _(x *p68.Register) {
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
	_ = p68.Register{Name: x.Name, Namespace: x.Namespace, API: x.API, Account: x.Account}
	var _ map[p68.Register]bool
	{
		var v func() = x.Close
		_ = v
	}
	{
		var v func(ctx p2.Context) (p26.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p26.Record, next p26.Record) error = x.Swap
		_ = v
	}
}
func _() {
	{
		var v func(dir string) error = p69.CheckRestore
		_ = v
	}
}
func _(x *p69.Copy) {
	_ = x
	_ = p69.Copy{}
	var _ map[p69.Copy]bool
	{
		var v func([]p36.Op, bool) error = x.Apply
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
func _() {
	{
		var v func(n int) p69.Option = p69.MaxSize
		_ = v
	}
}
func _() {
	{
		var v func(dir string, opts ...p69.Option) (*p69.Store, error) = p69.Open
		_ = v
	}
}
func _() {
	{
		var v func(path string) (*p69.Copy, error) = p69.OpenCopy
		_ = v
	}
}
func _(x *p69.Option) {
	_ = x
	{
		var v func(*p49.Store) = (func(*p49.Store))(*x)
		_ = p69.Option(v)
	}
}
func _(x *p69.Snapshot) {
	_ = x
	_ = p69.Snapshot{}
	{
		var v func() error = x.Close
		_ = v
	}
	{
		var v func() string = x.Engine
		_ = v
	}
	{
		var v func(key []byte) (found bool, err error) = x.Has
		_ = v
	}
	{
		var v func() int64 = x.Size
		_ = v
	}
	{
		var v func(w p11.Writer) (int64, error) = x.WriteTo
		_ = v
	}
}
func _(x *p69.Store) {
	_ = x
	_ = p69.Store{}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, _ bool) error = x.Apply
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
		var v func() (*p49.Snapshot, error) = x.Snapshot
		_ = v
	}
	{
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}
func _(x *p70.Kit) {
	_ = x
	{
		var v *p9.Kit = x.Kit
		_ = v
	}
	_ = p70.Kit{Kit: x.Kit}
	var _ map[p70.Kit]bool
	_ = p70.Kit.Advance
	_ = p70.Kit.ArtifactDir
	_ = p70.Kit.Attr
	_ = p70.Kit.Chdir
	_ = p70.Kit.Cleanup
	_ = p70.Kit.Context
	_ = p70.Kit.DeadLetters
	_ = p70.Kit.Error
	_ = p70.Kit.Errorf
	_ = p70.Kit.Fail
	_ = p70.Kit.FailNow
	_ = p70.Kit.Failed
	_ = p70.Kit.Fatal
	_ = p70.Kit.Fatalf
	_ = p70.Kit.Faults
	_ = p70.Kit.Helper
	_ = p70.Kit.Log
	_ = p70.Kit.Logf
	_ = p70.Kit.Name
	_ = p70.Kit.Output
	_ = p70.Kit.Setenv
	_ = p70.Kit.Settle
	_ = p70.Kit.Skip
	_ = p70.Kit.SkipNow
	_ = p70.Kit.Skipf
	_ = p70.Kit.Skipped
	_ = p70.Kit.Stop
	_ = p70.Kit.System
	_ = p70.Kit.TempDir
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
		var v func() p11.Writer = x.Output
		_ = v
	}
	{
		var v func() = x.Restart
		_ = v
	}
	{
		var v func() []p45.Sent = x.Sent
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
		var v func(kind p45.AnyKind, id string, into p31.Message) bool = x.State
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
		var v func(kind p45.AnyKind, id string) map[string]p5.Time = x.Timers
		_ = v
	}
}
func _() {
	{
		var v func(t *p10.T, f func(k *p70.Kit), kinds ...p45.AnyKind) = p70.Run
		_ = v
	}
}
func _(x p71.Copied) {
	_ = x
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl1066Ofcdf0e026 struct{}

func (impl1066Ofcdf0e026) Adopt() error                        { panic(0) }
func (impl1066Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl1066Ofcdf0e026) Close() error                        { panic(0) }
func (impl1066Ofcdf0e026) Copied() bool                        { panic(0) }
func (impl1066Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p71.Copied = impl1066Ofcdf0e026{} }
func _() {
	{
		var v func(key []byte) p71.Op = p71.Delete
		_ = v
	}
}
func _() {
	{
		var v func(from []byte, to []byte) p71.Op = p71.DeleteRange
		_ = v
	}
}
func _() {
	{
		var v error = p71.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p71.ErrLocked
		_ = v
	}
}
func _(x *p71.Memory) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Fault
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p71.Memory{Fault: x.Fault, Limit: x.Limit}
	{
		var v func() error = x.Adopt
		_ = v
	}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
		var v func() *p36.Memory = x.Copy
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
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}
func _(x *p71.Op) {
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
	_ = p71.Op{Key: x.Key, Value: x.Value, To: x.To}
}
func _() {
	{
		var v func(key []byte, value []byte) p71.Op = p71.Put
		_ = v
	}
}
func _() {
	{
		var v func(s p71.Store, from []byte, to []byte, f func(key []byte, value []byte) error) error = p71.RangeBack
		_ = v
	}
}
func _(x p71.ReverseRanger) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl1075Ofcdf0e026 struct{}

func (impl1075Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl1075Ofcdf0e026) Close() error                        { panic(0) }
func (impl1075Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl1075Ofcdf0e026) RangeBack(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p71.ReverseRanger = impl1075Ofcdf0e026{} }
func _(x *p71.Space) {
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
	_ = p71.Space{Used: x.Used, Free: x.Free, Fragmented: x.Fragmented}
	var _ map[p71.Space]bool
}
func _(x p71.SpaceReporter) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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
		var v func() (p36.Space, error) = x.Space
		_ = v
	}
}

type impl1077Ofcdf0e026 struct{}

func (impl1077Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl1077Ofcdf0e026) Close() error                        { panic(0) }
func (impl1077Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl1077Ofcdf0e026) Space() (p36.Space, error) { panic(0) }
func _()                                             { var _ p71.SpaceReporter = impl1077Ofcdf0e026{} }
func _(x p71.Store) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl1078Ofcdf0e026 struct{}

func (impl1078Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl1078Ofcdf0e026) Close() error                        { panic(0) }
func (impl1078Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func _() { var _ p71.Store = impl1078Ofcdf0e026{} }
func _(x p71.Volatile) {
	_ = x
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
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

type impl1079Ofcdf0e026 struct{}

func (impl1079Ofcdf0e026) Apply(ops []p36.Op, sync bool) error { panic(0) }
func (impl1079Ofcdf0e026) Close() error                        { panic(0) }
func (impl1079Ofcdf0e026) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error {
	panic(0)
}
func (impl1079Ofcdf0e026) Volatile() { panic(0) }
func _()                             { var _ p71.Volatile = impl1079Ofcdf0e026{} }
func _(x *p72.Open) {
	_ = x
	{
		var v func(t *p10.T) (s p36.Store, again func() p36.Store) = (func(t *p10.T) (s p36.Store, again func() p36.Store))(*x)
		_ = p72.Open(v)
	}
}
func _() {
	{
		var v func(t *p10.T, open p72.Open) = p72.Run
		_ = v
	}
}
func _(x *p73.Open) {
	_ = x
	{
		var v func(t *p10.T) (s p36.Store, again func() p36.Store) = (func(t *p10.T) (s p36.Store, again func() p36.Store))(*x)
		_ = p73.Open(v)
	}
}
func _() {
	{
		var v func(t *p10.T, open p73.Open) = p73.Run
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p74.Address
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p74.Alias
		_ = v
	}
}
func _(x *p74.Config) {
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
		var v p22.Timing = x.Timing
		_ = v
	}
	{
		var v p74.Link = x.Link
		_ = v
	}
	{
		var v int = x.Tail
		_ = v
	}
	{
		var v p15.Strategy = x.Downing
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
		var v p20.Set = x.Without
		_ = v
	}
	{
		var v int = x.Watch
		_ = v
	}
	_ = x.New
	{
		var v func(p74.Sight) = x.Seen
		_ = v
	}
	{
		var v p11.Writer = x.Transcript
		_ = v
	}
	_ = p74.Config{Seed: x.Seed, Name: x.Name, Seeds: x.Seeds, Timing: x.Timing, Link: x.Link, Tail: x.Tail, Downing: x.Downing, Timeout: x.Timeout, Drain: x.Drain, Fanout: x.Fanout, MinMembers: x.MinMembers, MaxMessage: x.MaxMessage, Rejoin: x.Rejoin, Skew: x.Skew, Drift: x.Drift, Symmetric: x.Symmetric, ReportIslands: x.ReportIslands, Sealed: x.Sealed, Without: x.Without, Watch: x.Watch, New: x.New, Seen: x.Seen, Transcript: x.Transcript}
}
func _() {
	{
		var v func(seed uint64) p74.Script = p74.ConsensusStress
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p74.Script = p74.CutStress
		_ = v
	}
}
func _(x *p74.Day) {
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
		var v p22.Timing = x.Timing
		_ = v
	}
	_ = p74.Day{Seed: x.Seed, Nodes: x.Nodes, Length: x.Length, Loss: x.Loss, Delay: x.Delay, Every: x.Every, Stall: x.Stall, Timing: x.Timing}
	var _ map[p74.Day]bool
	_ = p74.Day.Run
	{
		var v func(progress func(p74.DayReport)) (p74.DayReport, error) = x.Run
		_ = v
	}
}
func _(x *p74.DayReport) {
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
	_ = p74.DayReport{Passed: x.Passed, Stalls: x.Stalls, Unreachable: x.Unreachable, Removed: x.Removed, Leaders: x.Leaders, Packets: x.Packets, Events: x.Events}
	var _ map[p74.DayReport]bool
	_ = p74.DayReport.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p74.ErrCommand
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p74.Script = p74.ExternalLeaseStress
		_ = v
	}
}
func _(x *p74.Failure) {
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
	_ = p74.Failure{Invariant: x.Invariant, Detail: x.Detail, Seed: x.Seed, At: x.At, Event: x.Event, Tail: x.Tail}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(address string) int = p74.ID
		_ = v
	}
}
func _() {
	{
		var v func() []p13.Pair = p74.Invariants
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p74.Script = p74.LeaseStress
		_ = v
	}
}
func _(x *p74.Link) {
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
	_ = p74.Link{Min: x.Min, Max: x.Max, Loss: x.Loss, Duplicate: x.Duplicate, Reorder: x.Reorder}
	var _ map[p74.Link]bool
}
func _(x p74.Machine) {
	_ = x
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p22.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p22.Lease = x.Lease
		_ = v
	}
	{
		var v func() p22.Snapshot = x.Outline
		_ = v
	}
	_ = x.Ready
	_ = x.RejoinState
	{
		var v func() p22.Snapshot = x.Snapshot
		_ = v
	}
	_ = x.Step
	{
		var v func(now p5.Time) = x.Tick
		_ = v
	}
}
func _() {
	const _ = p74.MaxID
}
func _() {
	{
		var v func(cfg p74.Config) *p74.Sim = p74.New
		_ = v
	}
}
func _(x *p74.Outcome) {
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
	_ = p74.Outcome{Text: x.Text, Hash: x.Hash, Events: x.Events, Packets: x.Packets, Time: x.Time}
	var _ map[p74.Outcome]bool
}
func _() {
	{
		var v func(text string) p74.Script = p74.ParseScript
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p74.Script = p74.Random
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p74.Script = p74.RandomPair
		_ = v
	}
}
func _(x *p74.Script) {
	_ = x
	_ = p74.Script{}
	_ = p74.Script.Run
	_ = p74.Script.String
	{
		var v func(cfg p74.Config) (p74.Outcome, error) = x.Run
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(sc p74.Script, cfg p74.Config) p74.Script = p74.Shrink
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p74.Script = p74.Siege
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p74.Script = p74.SiegeOfLease
		_ = v
	}
}
func _(x *p74.Sight) {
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
		var v p22.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v string = x.Action
		_ = v
	}
	_ = p74.Sight{At: x.At, Node: x.Node, Snapshot: x.Snapshot, Action: x.Action}
}
func _(x *p74.Sim) {
	_ = x
	_ = p74.Sim{}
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
		var v func(id int, info p13.Info) error = x.Describe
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
		var v func(id int) (p22.Lease, bool) = x.Lease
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
		var v func(from int, to int, l p74.Link) = x.SetLink
		_ = v
	}
	{
		var v func(l p74.Link) = x.SetLinks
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
		var v p76.Way = p76.Delegate
		_ = v
	}
}
func _() {
	{
		var v func(nodes int, fanout int) (rounds int, messages int) = p76.Exact
		_ = v
	}
}
func _(x *p76.Figure) {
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
	_ = p76.Figure{Mean: x.Mean, SD: x.SD, Max: x.Max}
	var _ map[p76.Figure]bool
}
func _() {
	{
		var v func(s p76.Setup) *p76.Reference = p76.Find
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.HopByHop
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.Memberlist
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.Memory
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.Random
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.Recall
		_ = v
	}
}
func _(x *p76.Reference) {
	_ = x
	{
		var v p76.Way = x.Way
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
	_ = p76.Reference{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Total: x.Total}
	var _ map[p76.Reference]bool
	{
		var v func(s p76.Summary) error = x.Check
		_ = v
	}
}
func _() {
	{
		var v func() []p76.Reference = p76.References
		_ = v
	}
}
func _() {
	{
		var v func(s p76.Setup, seed uint64, runs int) p76.Summary = p76.Repeat
		_ = v
	}
}
func _(x *p76.Result) {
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
	_ = p76.Result{Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Live: x.Live, Untold: x.Untold, Repairs: x.Repairs}
	var _ map[p76.Result]bool
}
func _() {
	{
		var v func(s p76.Setup, seed uint64, number uint64) p76.Result = p76.Run
		_ = v
	}
}
func _() {
	{
		var v p76.Way = p76.SeenSet
		_ = v
	}
}
func _(x *p76.Setup) {
	_ = x
	{
		var v p76.Way = x.Way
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
	_ = p76.Setup{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Loss: x.Loss, Dead: x.Dead, Fatal: x.Fatal}
	var _ map[p76.Setup]bool
}
func _(x *p76.Summary) {
	_ = x
	{
		var v p76.Setup = x.Setup
		_ = v
	}
	{
		var v int = x.Runs
		_ = v
	}
	{
		var v p76.Figure = x.Rounds
		_ = v
	}
	{
		var v p76.Figure = x.Messages
		_ = v
	}
	{
		var v p76.Figure = x.Silence
		_ = v
	}
	{
		var v p76.Figure = x.Total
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
	_ = p76.Summary{Setup: x.Setup, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Untold: x.Untold, Short: x.Short}
	var _ map[p76.Summary]bool
}
func _(x *p76.Way) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p76.Way(v)
	}
	var _ map[p76.Way]bool
	_ = p76.Way.String
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p77.Config) {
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
		var v p77.Queue = x.Queue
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
	_ = p77.Config{Buffer: x.Buffer, MaxMessage: x.MaxMessage, Queue: x.Queue, Resend: x.Resend, ResendMax: x.ResendMax}
	var _ map[p77.Config]bool
}
func _(x *p77.Confirmation) {
	_ = x
	_ = p77.Confirmation{}
	var _ map[p77.Confirmation]bool
	_ = p77.Confirmation.Confirm
	{
		var v func() = x.Confirm
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(new func() p77.Handler[M], cfg p77.ConsumerConfig) func() p6.Behavior[any] = p77.Consumer[M]
		_ = v
	}
}
func _(x *p77.ConsumerConfig) {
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
	_ = p77.ConsumerConfig{Window: x.Window, Producers: x.Producers, Forget: x.Forget}
	var _ map[p77.ConsumerConfig]bool
	_ = p77.ConsumerConfig.Validate
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p77.Context) {
	_ = x
	_ = p77.Context{}
	var _ map[p77.Context]bool
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() p77.Confirmation = x.Hold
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
		var v error = p77.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p77.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p77.ErrNotPool
		_ = v
	}
}
func _() {
	{
		var v error = p77.ErrTooLarge
		_ = v
	}
}
func _(x *p77.FileQueue) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p77.FileQueue{Path: x.Path}
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p77.State, error) = x.Open
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(f func(*p77.Context, M) error) func() p77.Handler[M] = p77.Func[M]
		_ = v
	}
}
func _[M p31.Message](x p77.Handler[M]) {
	_ = x
	{
		var v func(c *p77.Context, m M) error = x.Handle
		_ = v
	}
}

type impl1140Ofcdf0e026[M p31.Message] struct{}

func (impl1140Ofcdf0e026[M]) Handle(c *p77.Context, m M) error { panic(0) }
func _[M p31.Message]()                                        { var _ p77.Handler[M] = impl1140Ofcdf0e026[M]{} }
func _(x *p77.MemoryQueue) {
	_ = x
	_ = p77.MemoryQueue{}
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p77.State, error) = x.Open
		_ = v
	}
}
func _() {
	{
		var v func() *p77.MemoryQueue = p77.NewMemoryQueue
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(sys *p6.System, id string, cfg p77.Config) (*p77.Producer[M], error) = p77.NewPool[M]
		_ = v
	}
}
func _[M p31.Message]() {
	{
		var v func(sys *p6.System, id string, to p6.Addressable, cfg p77.Config) (*p77.Producer[M], error) = p77.NewProducer[M]
		_ = v
	}
}
func _() {
	{
		var v func() uint64 = p77.NewStream
		_ = v
	}
}
func _[M p31.Message](x *p77.Producer[M]) {
	_ = x
	_ = p77.Producer[M]{}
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
func _(x p77.Queue) {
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
		var v func() (p77.State, error) = x.Open
		_ = v
	}
}

type impl1147Ofcdf0e026 struct{}

func (impl1147Ofcdf0e026) Append(seq uint64, message []byte) error { panic(0) }
func (impl1147Ofcdf0e026) Confirm(seq uint64) error                { panic(0) }
func (impl1147Ofcdf0e026) Open() (p77.State, error)                { panic(0) }
func _()                                                           { var _ p77.Queue = impl1147Ofcdf0e026{} }
func _(x *p77.State) {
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
	_ = p77.State{Stream: x.Stream, Epoch: x.Epoch, Confirmed: x.Confirmed, Unconfirmed: x.Unconfirmed, Dropped: x.Dropped}
}
func _[M p31.Message, A any]() {
	{
		var v func(p *p77.Producer[M], to p6.Ref[A], m A) error = p77.WhenRoom[M, A]
		_ = v
	}
}
func _() {
	{
		var v func(t *p10.T, fresh func(t *p10.T) (open func() p77.Queue)) = p78.Run
		_ = v
	}
}
func _(x *p79.Codec) {
	_ = x
	_ = p79.Codec{}
	var _ map[p79.Codec]bool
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
		var v error = p79.ErrTooLong
		_ = v
	}
}
func _() {
	{
		var v func() *p79.Codec = p79.New
		_ = v
	}
}
func _(x *p80.Source) {
	_ = x
	{
		var v string = x.URL
		_ = v
	}
	{
		var v p48.Header = x.Header
		_ = v
	}
	{
		var v *p48.Client = x.Client
		_ = v
	}
	_ = p80.Source{URL: x.URL, Header: x.Header, Client: x.Client}
	_ = p80.Source.Discover
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
