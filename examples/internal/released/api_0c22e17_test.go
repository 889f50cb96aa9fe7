// Code generated from the exported names of release 0c22e17 by apiuse. DO NOT EDIT.

//lint:file-ignore SA1019 programs of the release use what is deprecated since

package released

import (
	p2 "context"
	p23 "crypto/tls"
	p1 "github.com/asynkron/protoactor-go/actor"
	p9 "github.com/google/go-cmp/cmp"
	p3 "github.com/pando-go/pando/actor"
	p6 "github.com/pando-go/pando/actor/actortest"
	p25 "github.com/pando-go/pando/clusterd"
	p28 "github.com/pando-go/pando/clusterd/clustertest"
	p18 "github.com/pando-go/pando/clusterd/engine"
	p12 "github.com/pando-go/pando/clusterd/engine/downing"
	p14 "github.com/pando-go/pando/clusterd/engine/gossip"
	p10 "github.com/pando-go/pando/clusterd/engine/member"
	p16 "github.com/pando-go/pando/clusterd/engine/phi"
	p13 "github.com/pando-go/pando/clusterd/engine/reach"
	p17 "github.com/pando-go/pando/clusterd/engine/rules"
	p20 "github.com/pando-go/pando/clusterd/lease"
	p32 "github.com/pando-go/pando/clusterd/lease/kubernetes"
	p34 "github.com/pando-go/pando/clusterd/sharding"
	p37 "github.com/pando-go/pando/clusterd/sharding/boltstore"
	p38 "github.com/pando-go/pando/clusterd/sharding/durable"
	p36 "github.com/pando-go/pando/clusterd/sharding/store"
	p39 "github.com/pando-go/pando/clusterd/sharding/store/storetest"
	p40 "github.com/pando-go/pando/clusterd/sim"
	p42 "github.com/pando-go/pando/clusterd/sim/rounds"
	p33 "github.com/pando-go/pando/clusterd/slots"
	p0 "github.com/pando-go/pando/mailbox"
	p21 "github.com/pando-go/pando/remote"
	p27 "github.com/pando-go/pando/remote/memnet"
	p43 "github.com/pando-go/pando/remote/reliable"
	p44 "github.com/pando-go/pando/remote/reliable/queuetest"
	p45 "github.com/pando-go/pando/remote/zstd"
	p19 "github.com/pando-go/pando/seedjoin"
	p24 "github.com/pando-go/pando/seedjoin/discovery"
	p46 "github.com/pando-go/pando/seedjoin/discovery/httpjson"
	p29 "github.com/pando-go/pando/seedjoin/discovery/kubernetes"
	p35 "google.golang.org/protobuf/proto"
	p8 "io"
	p11 "iter"
	p5 "log/slog"
	p15 "math/rand/v2"
	p22 "net"
	p30 "net/http"
	p31 "net/url"
	p7 "testing"
	p4 "time"
)

func _(x p0.Answerer) {
	_ = x
	{
		var v func(msg any, from *p1.PID) = x.InvokeFrom
		_ = v
	}
}

type impl1 struct{}

func (impl1) InvokeFrom(msg any, from *p1.PID) { panic(0) }
func _()                                       { var _ p0.Answerer = impl1{} }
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
	{
		var v func() bool = x.Acquire
		_ = v
	}
	{
		var v func(each func(msg any)) = x.Close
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
func _(x p0.Control) {
	_ = x
	{
		var v func() = x.ControlMessage
		_ = v
	}
}

type impl5 struct{}

func (impl5) ControlMessage() { panic(0) }
func _()                      { var _ p0.Control = impl5{} }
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

type impl13 struct{}

func (impl13) ExemptFromLimit() { panic(0) }
func _()                        { var _ p0.Exempt = impl13{} }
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

type impl20 struct{}

func (impl20) Refuse(msg any, reason error) { panic(0) }
func _()                                    { var _ p0.Refuser = impl20{} }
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

type impl24 struct{}

func (impl24) PostWait(ctx p2.Context, msg any) error { panic(0) }
func _()                                              { var _ p0.Waiter = impl24{} }
func _[A any, B any]() {
	{
		var v func(to p3.Ref[B], f func(A) B) p3.Ref[A] = p3.Adapt[A, B]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(group p3.Ref[M], who p3.Ref[M]) = p3.AddRoutee[M]
		_ = v
	}
}
func _(x p3.Addressable) {
	_ = x
	{
		var v func() *p1.PID = x.PID
		_ = v
	}
	{
		var v func() *p3.System = x.System
		_ = v
	}
}

type impl27 struct{}

func (impl27) PID() *p1.PID       { panic(0) }
func (impl27) System() *p3.System { panic(0) }
func _()                          { var _ p3.Addressable = impl27{} }
func _() {
	{
		var v func(ps *p1.ActorSystem, cfg p3.Config) (*p3.System, error) = p3.Adopt
		_ = v
	}
}
func _() {
	{
		var v func(s p3.Supervisor) p3.Supervisor = p3.AllForOne
		_ = v
	}
}
func _(x *p3.AnswerTypeError) {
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
	_ = p3.AnswerTypeError{Ref: x.Ref, Got: x.Got, Want: x.Want}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x p3.AnyKind) {
	_ = x
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p3.Envelope) (R, error) = p3.Ask[R]
		_ = v
	}
}
func _(x *p3.AskError) {
	_ = x
	{
		var v string = x.Ref
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	_ = p3.AskError{Ref: x.Ref, Err: x.Err}
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _[R any, M any]() {
	{
		var v func(c *p3.Context[M], e p3.Envelope, d p4.Duration, then func(R, error) M) = p3.AskThen[R, M]
		_ = v
	}
}
func _(x p3.Awaiter) {
	_ = x
	{
		var v func(answer <-chan any) = x.Await
		_ = v
	}
}

type impl35 struct{}

func (impl35) Await(answer <-chan any) { panic(0) }
func _()                               { var _ p3.Awaiter = impl35{} }
func _(x *p3.Backoff) {
	_ = x
	{
		var v p4.Duration = x.Min
		_ = v
	}
	{
		var v p4.Duration = x.Max
		_ = v
	}
	{
		var v float64 = x.Jitter
		_ = v
	}
	{
		var v p4.Duration = x.Reset
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	{
		var v p4.Duration = x.Within
		_ = v
	}
	{
		var v bool = x.Escalate
		_ = v
	}
	_ = p3.Backoff{Min: x.Min, Max: x.Max, Jitter: x.Jitter, Reset: x.Reset, Limit: x.Limit, Within: x.Within, Escalate: x.Escalate}
	{
		var v func(f p3.Fault) p3.Decision = x.Decide
		_ = v
	}
}
func _[M any](x p3.Behavior[M]) {
	_ = x
	{
		var v func(c *p3.Context[M], m M) error = x.Receive
		_ = v
	}
}

type impl37[M any] struct{}

func (impl37[M]) Receive(c *p3.Context[M], m M) error { panic(0) }
func _[M any]()                                       { var _ p3.Behavior[M] = impl37[M]{} }
func _[M any]() {
	{
		var v func() p3.Strategy[M] = p3.Broadcast[M]
		_ = v
	}
}
func _() {
	{
		var v func(f p1.ReceiveFunc, opts ...p3.SpawnOption) *p1.Props = p3.CellFunc
		_ = v
	}
}
func _() {
	{
		var v func(producer p1.Producer, opts ...p3.SpawnOption) *p1.Props = p3.CellProps
		_ = v
	}
}
func _(x *p3.Config) {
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
		var v *p5.Logger = x.Logger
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
	_ = p3.Config{Name: x.Name, Address: x.Address, UID: x.UID, Logger: x.Logger, Small: x.Small, Dispatcher: x.Dispatcher}
}
func _[M any]() {
	{
		var v func(key func(m M) string) p3.Routing[M] = p3.ConsistentHash[M]
		_ = v
	}
}
func _[M any](x *p3.Context[M]) {
	_ = x
	_ = p3.Context[M]{}
	{
		var v func(d p4.Duration, m M) p3.Timer = x.After
		_ = v
	}
	{
		var v func(b p3.Behavior[M]) = x.Become
		_ = v
	}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func(d p4.Duration, m M) p3.Timer = x.Every
		_ = v
	}
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func(to p3.Ref[M]) = x.Forward
		_ = v
	}
	{
		var v func(d p4.Duration, m M) p3.Timer = x.Idle
		_ = v
	}
	{
		var v func() *p5.Logger = x.Log
		_ = v
	}
	{
		var v func() p1.Context = x.Proto
		_ = v
	}
	{
		var v func() p3.Replier = x.Replier
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func() p3.Ref[M] = x.Self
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
		var v func() *p3.System = x.System
		_ = v
	}
	{
		var v func() = x.Unstash
		_ = v
	}
	{
		var v func(who p3.Addressable) = x.Unwatch
		_ = v
	}
	{
		var v func(who p3.Addressable) = x.Watch
		_ = v
	}
}
func _() {
	{
		var v func(id string) (bare string, uid uint64, pinned bool) = p3.CutUID
		_ = v
	}
}
func _(x *p3.DeadLetter) {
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
	_ = p3.DeadLetter{To: x.To, From: x.From, Message: x.Message, Reason: x.Reason}
}
func _(x *p3.DeadLetterCounts) {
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
	_ = p3.DeadLetterCounts{NoActor: x.NoActor, Stopped: x.Stopped, MailboxFull: x.MailboxFull, NodeRemoved: x.NodeRemoved, MessageType: x.MessageType, NotPortable: x.NotPortable, NoAsker: x.NoAsker, NotExposed: x.NotExposed, Other: x.Other}
}
func _(x *p3.Decision) {
	_ = x
	_ = p3.Decision{}
	{
		var v func() p3.Decision = x.ForAll
		_ = v
	}
}
func _() {
	const _ = p3.EntityAddress
	_ = p3.EntityAddress + ""
}
func _[M any]() {
	{
		var v func(s *p3.System, kind string, id string) p3.Ref[M] = p3.EntityRef[M]
		_ = v
	}
}
func _(x *p3.Envelope) {
	_ = x
	_ = p3.Envelope{}
	{
		var v func(d p4.Duration) p3.Envelope = x.Within
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrBadName
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrBadRef
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrMailboxFull
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrMessageType
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNameTaken
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNoActor
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNoAsker
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNodeRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNotExposed
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrNotPortable
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrStashFull
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrStopped
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrTimeout
		_ = v
	}
}
func _() {
	{
		var v error = p3.ErrUnknownKind
		_ = v
	}
}
func _() {
	{
		var v func() p3.Decision = p3.Escalate
		_ = v
	}
}
func _(x *p3.Failure) {
	_ = x
	{
		var v string = x.Code
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p3.Failure{Code: x.Code, Text: x.Text}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p3.Fault) {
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
	_ = p3.Fault{Ref: x.Ref, Message: x.Message, Err: x.Err, Stack: x.Stack, Failures: x.Failures}
	{
		var v func(calm p4.Duration) (n int) = x.Streak
		_ = v
	}
	{
		var v func(d p4.Duration) int = x.Within
		_ = v
	}
}
func _[M any]() {
	{
		var v func(f func(*p3.Context[M], M) error) func() p3.Behavior[M] = p3.Func[M]
		_ = v
	}
}
func _[T any, M any]() {
	{
		var v func(c *p3.Context[M], work func(p2.Context) (T, error), then func(T, error) M) = p3.Go[T, M]
		_ = v
	}
}
func _(x *p3.Gone) {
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
	_ = p3.Gone{PID: x.PID, Ref: x.Ref, Why: x.Why}
}
func _[M any]() {
	{
		var v func(in p3.Spawner, name string, routees []p3.Ref[M], r p3.Routing[M], opts ...p3.SpawnOption) (p3.Ref[M], error) = p3.Group[M]
		_ = v
	}
}
func _(x *p3.Inlet) {
	_ = x
	_ = p3.Inlet{}
	{
		var v func(from *p1.PID, header map[string]string, msg any) = x.Deliver
		_ = v
	}
	{
		var v func(msgs []any) bool = x.DeliverAll
		_ = v
	}
	{
		var v func(from *p1.PID, header map[string]string, msg any) p3.Turn = x.Lend
		_ = v
	}
}
func _[M any](x *p3.Kind[M]) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v func(id string) p3.Behavior[M] = x.New
		_ = v
	}
	_ = p3.Kind[M]{Name: x.Name, New: x.New}
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string, new func(id string) p3.Behavior[M]) p3.Kind[M] = p3.NewKind[M]
		_ = v
	}
}
func _() {
	{
		var v func(cfg p3.Config) (*p3.System, error) = p3.NewSystem
		_ = v
	}
}
func _[M any]() {
	{
		var v func(s *p3.System, text string) (p3.Ref[M], error) = p3.ParseRef[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(in p3.Spawner, name string, size int, new func() p3.Behavior[M], r p3.Routing[M], opts ...p3.SpawnOption) (p3.Ref[M], error) = p3.Pool[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(new func() p3.Behavior[M], opts ...p3.SpawnOption) *p1.Props = p3.Props[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func() p3.Strategy[M] = p3.Random[M]
		_ = v
	}
}
func _(x *p3.Reach) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p3.Reach(v)
	}
}
func _() {
	{
		var v p3.Reach = p3.ReachKnown
		_ = v
	}
}
func _() {
	{
		var v p3.Reach = p3.ReachNamed
		_ = v
	}
}
func _() {
	{
		var v p3.Reach = p3.ReachNone
		_ = v
	}
}
func _[M any](x *p3.Ref[M]) {
	_ = x
	_ = p3.Ref[M]{}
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
		var v func() *p3.System = x.System
		_ = v
	}
	{
		var v func(m M) = x.Tell
		_ = v
	}
	{
		var v func(m M) p3.Envelope = x.With
		_ = v
	}
}
func _[M any]() {
	{
		var v func(s *p3.System, pid *p1.PID) p3.Ref[M] = p3.RefOf[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(group p3.Ref[M], who p3.Ref[M]) = p3.RemoveRoutee[M]
		_ = v
	}
}
func _(x *p3.Replier) {
	_ = x
	_ = p3.Replier{}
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
		var v func(after p4.Duration) p3.Decision = p3.Restart
		_ = v
	}
}
func _() {
	{
		var v func() p3.Decision = p3.Resume
		_ = v
	}
}
func _[M any]() {
	{
		var v func() p3.Strategy[M] = p3.RoundRobin[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, of p3.Ref[M]) ([]p3.Ref[M], error) = p3.Routees[M]
		_ = v
	}
}
func _[M any](x *p3.Routing[M]) {
	_ = x
	{
		var v func() p3.Strategy[M] = (func() p3.Strategy[M])(*x)
		_ = p3.Routing[M](v)
	}
}
func _[M any]() {
	{
		var v func(d p4.Duration) p3.Routing[M] = p3.ScatterGather[M]
		_ = v
	}
}
func _(x p3.Sender) {
	_ = x
	{
		var v func(ctx p2.Context, to *p1.PID, msg any) error = x.SendWait
		_ = v
	}
}

type impl94 struct{}

func (impl94) SendWait(ctx p2.Context, to *p1.PID, msg any) error { panic(0) }
func _()                                                          { var _ p3.Sender = impl94{} }
func _[M any]() {
	{
		var v func() p3.Strategy[M] = p3.SmallestMailbox[M]
		_ = v
	}
}
func _[M any]() {
	{
		var v func(in p3.Spawner, name string, new func() p3.Behavior[M], opts ...p3.SpawnOption) (p3.Ref[M], error) = p3.Spawn[M]
		_ = v
	}
}
func _(x *p3.SpawnError) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v error = x.Err
		_ = v
	}
	_ = p3.SpawnError{Name: x.Name, Err: x.Err}
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x p3.SpawnOption) {
	_ = x
}
func _(x p3.Spawner) {
	_ = x
}
func _[M any](x p3.Starter[M]) {
	_ = x
	{
		var v func(c *p3.Context[M]) error = x.Started
		_ = v
	}
}

type impl100[M any] struct{}

func (impl100[M]) Started(c *p3.Context[M]) error { panic(0) }
func _[M any]()                                   { var _ p3.Starter[M] = impl100[M]{} }
func _() {
	{
		var v func(ctx p2.Context, who p3.Addressable) error = p3.Stop
		_ = v
	}
}
func _() {
	{
		var v func() p3.Decision = p3.StopIt
		_ = v
	}
}
func _[M any](x p3.Stopper[M]) {
	_ = x
	{
		var v func(c *p3.Context[M], cause error) = x.Stopped
		_ = v
	}
}

type impl103[M any] struct{}

func (impl103[M]) Stopped(c *p3.Context[M], cause error) { panic(0) }
func _[M any]()                                          { var _ p3.Stopper[M] = impl103[M]{} }
func _[M any](x p3.Strategy[M]) {
	_ = x
}
func _(x p3.Supervisor) {
	_ = x
	{
		var v func(f p3.Fault) p3.Decision = x.Decide
		_ = v
	}
}

type impl105 struct{}

func (impl105) Decide(f p3.Fault) p3.Decision { panic(0) }
func _()                                      { var _ p3.Supervisor = impl105{} }
func _(x *p3.SupervisorFunc) {
	_ = x
	{
		var v func(p3.Fault) p3.Decision = (func(p3.Fault) p3.Decision)(*x)
		_ = p3.SupervisorFunc(v)
	}
	{
		var v func(fault p3.Fault) p3.Decision = x.Decide
		_ = v
	}
}
func _(x *p3.System) {
	_ = x
	_ = p3.System{}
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
		var v func() p3.DeadLetterCounts = x.DeadLetters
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
		var v func(prefix string, p p1.Process) = x.HandlePrefix
		_ = v
	}
	{
		var v func(id string) *p3.Inlet = x.Inlet
		_ = v
	}
	{
		var v func() *p5.Logger = x.Log
		_ = v
	}
	{
		var v func() string = x.Name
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
		var v func(id string) p3.Reach = x.Reach
		_ = v
	}
	{
		var v func(kinds ...p3.AnyKind) error = x.Register
		_ = v
	}
	{
		var v func(uid uint64) = x.Reincarnate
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
		var v func() uint64 = x.UID
		_ = v
	}
}
func _(x *p3.Timer) {
	_ = x
	_ = p3.Timer{}
	{
		var v func() = x.Stop
		_ = v
	}
}
func _(x *p3.Turn) {
	_ = x
	_ = p3.Turn{}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func() = x.Run
		_ = v
	}
}
func _[M any](x p3.Watcher[M]) {
	_ = x
	{
		var v func(c *p3.Context[M], who p3.Gone) error = x.Terminated
		_ = v
	}
}

type impl110[M any] struct{}

func (impl110[M]) Terminated(c *p3.Context[M], who p3.Gone) error { panic(0) }
func _[M any]()                                                   { var _ p3.Watcher[M] = impl110[M]{} }
func _() {
	{
		var v func(parent func() p2.Context) p3.SpawnOption = p3.WithContext
		_ = v
	}
}
func _() {
	{
		var v func(d ...p1.ContextDecorator) p3.SpawnOption = p3.WithContextDecorator
		_ = v
	}
}
func _() {
	{
		var v func(p p0.Producer) p3.SpawnOption = p3.WithMailbox
		_ = v
	}
}
func _() {
	{
		var v func(f ...func(p1.Context)) p3.SpawnOption = p3.WithOnInit
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.ReceiverMiddleware) p3.SpawnOption = p3.WithReceiverMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.SenderMiddleware) p3.SpawnOption = p3.WithSenderMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(m ...p1.SpawnMiddleware) p3.SpawnOption = p3.WithSpawnMiddleware
		_ = v
	}
}
func _() {
	{
		var v func(s p1.SupervisorStrategy) p3.SpawnOption = p3.WithStrategy
		_ = v
	}
}
func _() {
	{
		var v func(s p3.Supervisor) p3.SpawnOption = p3.WithSupervisor
		_ = v
	}
}
func _[R any]() {
	{
		var v func(k *p6.Kit, e p3.Envelope) R = p6.Ask[R]
		_ = v
	}
}
func _(x *p6.Kit) {
	_ = x
	{
		var v p7.TB = x.TB
		_ = v
	}
	_ = p6.Kit{TB: x.TB}
	{
		var v func(d p4.Duration) = x.Advance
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
		var v func() []*p3.DeadLetter = x.DeadLetters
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
		var v func() []*p3.Fault = x.Faults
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
		var v func() p8.Writer = x.Output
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
		var v func(who p3.Addressable) = x.Stop
		_ = v
	}
	{
		var v func() *p3.System = x.System
		_ = v
	}
	{
		var v func() string = x.TempDir
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k *p6.Kit, opts ...p9.Option) *p6.Probe[M] = p6.NewProbe[M]
		_ = v
	}
}
func _() {
	{
		var v p4.Duration = p6.Patience
		_ = v
	}
}
func _[M any](x *p6.Probe[M]) {
	_ = x
	_ = p6.Probe[M]{}
	{
		var v func(err error) = x.Fail
		_ = v
	}
	{
		var v func() M = x.Next
		_ = v
	}
	{
		var v func() p3.Ref[M] = x.Ref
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
		var v func(d p4.Duration) = x.WantNone
		_ = v
	}
	{
		var v func(who p3.Addressable) p3.Gone = x.WantTerminated
		_ = v
	}
	{
		var v func(who p3.Addressable) = x.Watch
		_ = v
	}
}
func _() {
	{
		var v func(t *p7.T, f func(k *p6.Kit)) = p6.Run
		_ = v
	}
}
func _() {
	{
		var v func(t *p7.T, f func(k *p6.Kit)) = p6.RunInline
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k *p6.Kit, new func() p3.Behavior[M], opts ...p3.SpawnOption) p3.Ref[M] = p6.Spawn[M]
		_ = v
	}
}
func _() {
	{
		var v func(a *p10.View, b *p10.View) p11.Seq2[*p10.Entry, *p10.Entry] = p10.Beside
		_ = v
	}
}
func _(x *p10.Cause) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p10.Cause(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p10.Cause = p10.CauseDown
		_ = v
	}
}
func _() {
	{
		var v p10.Cause = p10.CauseLeft
		_ = v
	}
}
func _() {
	{
		var v p10.Cause = p10.CauseOverdue
		_ = v
	}
}
func _() {
	{
		var v p10.Cause = p10.CauseReplaced
		_ = v
	}
}
func _() {
	{
		var v p10.Cause = p10.CauseUnreachable
		_ = v
	}
}
func _(x *p10.ClusterID) {
	_ = x
	{
		var v [16]byte = ([16]byte)(*x)
		_ = p10.ClusterID(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(a string, b string) int = p10.CompareAddress
		_ = v
	}
}
func _() {
	{
		var v func(base *p10.View, next *p10.View) *p10.Patch = p10.Diff
		_ = v
	}
}
func _() {
	{
		var v p10.Status = p10.Down
		_ = v
	}
}
func _(x *p10.Entry) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v p10.Status = x.Status
		_ = v
	}
	{
		var v uint64 = x.UpNumber
		_ = v
	}
	{
		var v p10.Cause = x.Cause
		_ = v
	}
	{
		var v p10.Info = x.Info
		_ = v
	}
	_ = p10.Entry{Node: x.Node, Status: x.Status, UpNumber: x.UpNumber, Cause: x.Cause, Info: x.Info}
	{
		var v func(o p10.Node) int = x.Compare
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
		var v p10.Status = p10.Exiting
		_ = v
	}
}
func _(x *p10.Identity) {
	_ = x
	{
		var v p10.ClusterID = x.Cluster
		_ = v
	}
	{
		var v uint64 = x.Branch
		_ = v
	}
	_ = p10.Identity{Cluster: x.Cluster, Branch: x.Branch}
	{
		var v func() bool = x.IsZero
		_ = v
	}
}
func _(x *p10.Info) {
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
		var v []p10.Pair = x.Meta
		_ = v
	}
	_ = p10.Info{Roles: x.Roles, Zone: x.Zone, Version: x.Version, Kinds: x.Kinds, Meta: x.Meta}
	{
		var v func(role string) bool = x.Has
		_ = v
	}
	{
		var v func() int = x.Size
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v p10.Status = p10.Joining
		_ = v
	}
}
func _() {
	{
		var v p10.Status = p10.Leaving
		_ = v
	}
}
func _() {
	const _ = p10.MaxAddress
}
func _() {
	const _ = p10.MaxInfo
}
func _() {
	const _ = p10.MaxMeta
}
func _() {
	{
		var v func(a *p10.Record, b *p10.Record) *p10.Record = p10.Merge
		_ = v
	}
}
func _() {
	{
		var v func(now p4.Time, highest uint64, random uint64) uint64 = p10.NextUID
		_ = v
	}
}
func _(x *p10.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p10.Node{Address: x.Address, UID: x.UID}
	{
		var v func(o p10.Node) int = x.Compare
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
func _(x *p10.Nodes) {
	_ = x
	{
		var v []p10.Node = ([]p10.Node)(*x)
		_ = p10.Nodes(v)
	}
	{
		var v func() p11.Seq[p10.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p10.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}
func _(x *p10.Own) {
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
		var v p10.Info = x.Info
		_ = v
	}
	_ = p10.Own{Version: x.Version, Present: x.Present, Leaving: x.Leaving, Drained: x.Drained, Halt: x.Halt, Info: x.Info}
}
func _(x *p10.Pair) {
	_ = x
	{
		var v string = x.Key
		_ = v
	}
	{
		var v string = x.Value
		_ = v
	}
	_ = p10.Pair{Key: x.Key, Value: x.Value}
}
func _(x *p10.Patch) {
	_ = x
	{
		var v uint64 = x.Base
		_ = v
	}
	{
		var v p10.Term = x.BaseTerm
		_ = v
	}
	{
		var v p10.View = x.Head
		_ = v
	}
	{
		var v []string = x.Gone
		_ = v
	}
	{
		var v []p10.Entry = x.Members
		_ = v
	}
	{
		var v []string = x.Forgotten
		_ = v
	}
	{
		var v []p10.Tombstone = x.Removed
		_ = v
	}
	_ = p10.Patch{Base: x.Base, BaseTerm: x.BaseTerm, Head: x.Head, Gone: x.Gone, Members: x.Members, Forgotten: x.Forgotten, Removed: x.Removed}
	{
		var v func(base *p10.View) (*p10.View, error) = x.Apply
		_ = v
	}
	{
		var v func(v *p10.View) bool = x.Names
		_ = v
	}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p10.Record) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.Accepted
		_ = v
	}
	{
		var v p10.Own = x.Own
		_ = v
	}
	{
		var v bool = x.Weakly
		_ = v
	}
	{
		var v p10.Cause = x.Wanted
		_ = v
	}
	{
		var v uint64 = x.Removed
		_ = v
	}
	_ = p10.Record{Node: x.Node, Accepted: x.Accepted, Own: x.Own, Weakly: x.Weakly, Wanted: x.Wanted, Removed: x.Removed}
	{
		var v func(b []byte) []byte = x.AppendBinary
		_ = v
	}
	{
		var v func(o p10.Node) int = x.Compare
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
		var v p10.Status = p10.Removed
		_ = v
	}
}
func _(x p10.Roll) {
	_ = x
	{
		var v func() p11.Seq[p10.Node] = x.All
		_ = v
	}
	{
		var v func(address string) (p10.Node, bool) = x.Find
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
}

type impl157 struct{}

func (impl157) All() p11.Seq[p10.Node]               { panic(0) }
func (impl157) Find(address string) (p10.Node, bool) { panic(0) }
func (impl157) Len() int                             { panic(0) }
func _()                                             { var _ p10.Roll = impl157{} }
func _(x *p10.Status) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p10.Status(v)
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
		var v func(sort byte, f interface{ AppendBinary([]byte) []byte }) (hash uint64, size int) = p10.Sum
		_ = v
	}
}
func _(x *p10.Term) {
	_ = x
	{
		var v uint64 = x.Counter
		_ = v
	}
	{
		var v p10.Node = x.Leader
		_ = v
	}
	_ = p10.Term{Counter: x.Counter, Leader: x.Leader}
	{
		var v func(o p10.Term) int = x.Compare
		_ = v
	}
}
func _(x *p10.Tombstone) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p10.Cause = x.Cause
		_ = v
	}
	_ = p10.Tombstone{Node: x.Node, View: x.View, Cause: x.Cause}
	{
		var v func(o p10.Node) int = x.Compare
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
		var v p10.Status = p10.Up
		_ = v
	}
}
func _(x *p10.View) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v p10.Term = x.Term
		_ = v
	}
	{
		var v []p10.Entry = x.Members
		_ = v
	}
	{
		var v []p10.Tombstone = x.Removed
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
	_ = p10.View{Number: x.Number, Term: x.Term, Members: x.Members, Removed: x.Removed, NextUp: x.NextUp, Floor: x.Floor, Open: x.Open, Shutdown: x.Shutdown}
	{
		var v func(n p10.Node) []p10.Entry = x.After
		_ = v
	}
	{
		var v func(address string) *p10.Entry = x.At
		_ = v
	}
	{
		var v func(n p10.Node) bool = x.Buries
		_ = v
	}
	{
		var v func(e *p10.Entry, n p10.Node) bool = x.BuriesBeside
		_ = v
	}
	{
		var v func(n p10.Node) *p10.Entry = x.Find
		_ = v
	}
	{
		var v func(address string) *p10.Tombstone = x.Tombstone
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
		var v func(n p10.Node) bool = x.Votes
		_ = v
	}
}
func _() {
	{
		var v p10.Status = p10.WeaklyUp
		_ = v
	}
}
func _() {
	{
		var v func(v *p10.View, links []p12.Link, s p12.Strategy) []p10.Node = p12.Cover
		_ = v
	}
}
func _(x *p12.DownAll) {
	_ = x
	_ = p12.DownAll{}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p12.ErrUnknownStrategy
		_ = v
	}
}
func _(x *p12.KeepMajority) {
	_ = x
	_ = p12.KeepMajority{}
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p12.KeepOldest) {
	_ = x
	_ = p12.KeepOldest{}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p12.KeepReferee) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p12.KeepReferee{Address: x.Address}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p12.LeaseMajority) {
	_ = x
	{
		var v p4.Duration = x.TTL
		_ = v
	}
	_ = p12.LeaseMajority{TTL: x.TTL}
	{
		var v func() p4.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p12.Leased) {
	_ = x
	{
		var v func() p4.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl172 struct{}

func (impl172) Lease() p4.Duration                                { panic(0) }
func (impl172) Quorum(v *p10.View, have func(p10.Node) bool) bool { panic(0) }
func (impl172) String() string                                    { panic(0) }
func _()                                                          { var _ p12.Leased = impl172{} }
func _(x p12.Limiter) {
	_ = x
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl173 struct{}

func (impl173) Limit() int                                        { panic(0) }
func (impl173) Quorum(v *p10.View, have func(p10.Node) bool) bool { panic(0) }
func (impl173) String() string                                    { panic(0) }
func _()                                                          { var _ p12.Limiter = impl173{} }
func _(x *p12.Link) {
	_ = x
	{
		var v p10.Node = x.A
		_ = v
	}
	{
		var v p10.Node = x.B
		_ = v
	}
	_ = p12.Link{A: x.A, B: x.B}
}
func _() {
	{
		var v func(text string) (p12.Strategy, error) = p12.Parse
		_ = v
	}
}
func _(x p12.Sized) {
	_ = x
	{
		var v func(voters int) int = x.Least
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl176 struct{}

func (impl176) Least(voters int) int                              { panic(0) }
func (impl176) Quorum(v *p10.View, have func(p10.Node) bool) bool { panic(0) }
func (impl176) String() string                                    { panic(0) }
func _()                                                          { var _ p12.Sized = impl176{} }
func _() {
	{
		var v func(base p4.Duration, n int) p4.Duration = p12.StableAfter
		_ = v
	}
}
func _(x *p12.StaticQuorum) {
	_ = x
	{
		var v int = x.Size
		_ = v
	}
	_ = p12.StaticQuorum{Size: x.Size}
	{
		var v func() int = x.Limit
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p12.Strategy) {
	_ = x
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}

type impl179 struct{}

func (impl179) Quorum(v *p10.View, have func(p10.Node) bool) bool { panic(0) }
func (impl179) String() string                                    { panic(0) }
func _()                                                          { var _ p12.Strategy = impl179{} }
func _(x *p12.Timers) {
	_ = x
	_ = p12.Timers{}
	{
		var v func(now p4.Time) = x.Accused
		_ = v
	}
	{
		var v func(now p4.Time, stable p4.Duration, quiet p4.Duration) []p10.Node = x.Due
		_ = v
	}
	{
		var v func(now p4.Time, unreachable []p10.Node) = x.Update
		_ = v
	}
}
func _() {
	const _ = p13.All
}
func _() {
	{
		var v func(rows []*p13.Row, counts func(observer p10.Node) bool) map[p10.Node]int = p13.Count
		_ = v
	}
}
func _() {
	const _ = p13.MaxAccused
}
func _() {
	{
		var v func(a *p13.Row, b *p13.Row) *p13.Row = p13.Merge
		_ = v
	}
}
func _(x *p13.Nearest) {
	_ = x
	_ = p13.Nearest{}
	{
		var v func(list []p10.Node) []p10.Node = x.AppendTo
		_ = v
	}
	{
		var v func(n p10.Node) bool = x.Has
		_ = v
	}
	{
		var v func(n p10.Node) = x.Offer
		_ = v
	}
}
func _() {
	{
		var v func(heard int) int = p13.Needed
		_ = v
	}
}
func _() {
	{
		var v func(self p10.Node) p13.Nearest = p13.NewNearest
		_ = v
	}
}
func _() {
	{
		var v func(self p10.Node, others []p10.Node, skip func(p10.Node) bool) []p10.Node = p13.Ring
		_ = v
	}
}
func _(x *p13.Row) {
	_ = x
	{
		var v p10.Node = x.Observer
		_ = v
	}
	{
		var v uint64 = x.Version
		_ = v
	}
	{
		var v []p10.Node = x.Accused
		_ = v
	}
	{
		var v []p10.Node = x.Around
		_ = v
	}
	_ = p13.Row{Observer: x.Observer, Version: x.Version, Accused: x.Accused, Around: x.Around}
	{
		var v func(n p10.Node) bool = x.Accuses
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
		var v func() error = x.Validate
		_ = v
	}
}
func _() {
	{
		var v func(self p10.Node, nodes []p10.Node) = p13.Sort
		_ = v
	}
}
func _() {
	const _ = p13.Successors
}
func _() {
	{
		var v p14.Report = p14.Begun
		_ = v
	}
}
func _() {
	const _ = p14.Buckets
}
func _() {
	{
		var v p14.Kind = p14.ByDelegate
		_ = v
	}
}
func _() {
	{
		var v p14.Kind = p14.ByMemory
		_ = v
	}
}
func _() {
	{
		var v p14.Kind = p14.ByRandom
		_ = v
	}
}
func _() {
	{
		var v p14.Kind = p14.BySeenSet
		_ = v
	}
}
func _(x *p14.Config) {
	_ = x
	{
		var v p10.Node = x.Self
		_ = v
	}
	{
		var v p14.Kind = x.Strategy
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v p4.Duration = x.Extra
		_ = v
	}
	{
		var v p4.Duration = x.Hop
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
		var v func(p10.Node) bool = x.Doubt
		_ = v
	}
	_ = p14.Config{Self: x.Self, Strategy: x.Strategy, Fanout: x.Fanout, Extra: x.Extra, Hop: x.Hop, MaxBytes: x.MaxBytes, Paced: x.Paced, Endless: x.Endless, Doubt: x.Doubt}
}
func _() {
	const _ = p14.DefaultConfirm
}
func _() {
	const _ = p14.DefaultFanout
}
func _(x *p14.Delegate) {
	_ = x
	_ = p14.Delegate{}
	{
		var v func(all func() []p10.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p4.Time, _ *p15.Rand) []p14.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(_ p4.Time, _ uint64, news p14.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func(now p4.Time, from p10.Node, note *p14.Note, news p14.Facts) []p14.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p4.Time, peer p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.Next
		_ = v
	}
}
func _(x *p14.Facts) {
	_ = x
	{
		var v []*p10.Record = x.Records
		_ = v
	}
	{
		var v []*p13.Row = x.Rows
		_ = v
	}
	_ = p14.Facts{Records: x.Records, Rows: x.Rows}
}
func _() {
	{
		var v p14.Report = p14.Final
		_ = v
	}
}
func _(x *p14.Inquiry) {
	_ = x
	{
		var v []uint32 = x.Buckets
		_ = v
	}
	{
		var v []uint64 = x.Have
		_ = v
	}
	_ = p14.Inquiry{Buckets: x.Buckets, Have: x.Have}
}
func _(x *p14.Kind) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p14.Kind(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p14.Letter) {
	_ = x
	{
		var v p10.Node = x.To
		_ = v
	}
	{
		var v p14.Note = x.Note
		_ = v
	}
	{
		var v p14.Facts = x.News
		_ = v
	}
	{
		var v bool = x.Latest
		_ = v
	}
	_ = p14.Letter{To: x.To, Note: x.Note, News: x.News, Latest: x.Latest}
}
func _() {
	const _ = p14.MaxFacts
}
func _(x *p14.Memory) {
	_ = x
	_ = p14.Memory{}
	{
		var v func(all func() []p10.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p4.Time, digest uint64, _ p14.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func(_ p4.Time, from p10.Node, note *p14.Note, _ p14.Facts) []p14.Letter = x.Heard
		_ = v
	}
	{
		var v func(_ p4.Time, peer p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.Next
		_ = v
	}
}
func _() {
	{
		var v func(cfg p14.Config) p14.Strategy = p14.New
		_ = v
	}
}
func _[K comparable, P any]() {
	{
		var v func(cfg p14.TreeConfig) *p14.Tree[K, P] = p14.NewTree[K, P]
		_ = v
	}
}
func _(x *p14.Note) {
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
		var v p14.Rumour = x.Rumour
		_ = v
	}
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p10.Node = x.Share
		_ = v
	}
	{
		var v p14.Report = x.Report
		_ = v
	}
	{
		var v []p10.Node = x.Missing
		_ = v
	}
	_ = p14.Note{Digest: x.Digest, Answer: x.Answer, Peers: x.Peers, Seen: x.Seen, Rumour: x.Rumour, Ticket: x.Ticket, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _[K comparable, P any](x *p14.Parcel[K, P]) {
	_ = x
	{
		var v p10.Node = x.To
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
		var v []p10.Node = x.Share
		_ = v
	}
	{
		var v p14.Report = x.Report
		_ = v
	}
	{
		var v []p10.Node = x.Missing
		_ = v
	}
	_ = p14.Parcel[K, P]{To: x.To, Key: x.Key, Ticket: x.Ticket, Load: x.Load, Share: x.Share, Report: x.Report, Missing: x.Missing}
}
func _() {
	{
		var v func(name string) (p14.Kind, error) = p14.ParseKind
		_ = v
	}
}
func _() {
	{
		var v p14.Report = p14.Partial
		_ = v
	}
}
func _(x *p14.Random) {
	_ = x
	_ = p14.Random{}
	{
		var v func(all func() []p10.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p4.Time, digest uint64, _ p14.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func(p4.Time, p10.Node, *p14.Note, p14.Facts) []p14.Letter = x.Heard
		_ = v
	}
	{
		var v func(p4.Time, p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.Next
		_ = v
	}
}
func _(x *p14.Report) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p14.Report(v)
	}
}
func _(x *p14.Rumour) {
	_ = x
	{
		var v p10.Node = x.Origin
		_ = v
	}
	{
		var v uint64 = x.Number
		_ = v
	}
	_ = p14.Rumour{Origin: x.Origin, Number: x.Number}
}
func _(x *p14.SeenSet) {
	_ = x
	_ = p14.SeenSet{}
	{
		var v func(all func() []p10.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p4.Time, digest uint64, _ p14.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func(_ p4.Time, from p10.Node, note *p14.Note, _ p14.Facts) []p14.Letter = x.Heard
		_ = v
	}
	{
		var v func(p4.Time, p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.Next
		_ = v
	}
}
func _(x p14.Strategy) {
	_ = x
	{
		var v func(all func() []p10.Node) = x.Aim
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.CatchUp
		_ = v
	}
	{
		var v func(now p4.Time, digest uint64, news p14.Facts) = x.Changed
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func(now p4.Time, from p10.Node, note *p14.Note, news p14.Facts) []p14.Letter = x.Heard
		_ = v
	}
	{
		var v func(now p4.Time, peer p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time, r *p15.Rand) []p14.Letter = x.Next
		_ = v
	}
}

type impl219 struct{}

func (impl219) Aim(all func() []p10.Node)                          { panic(0) }
func (impl219) CatchUp(now p4.Time, r *p15.Rand) []p14.Letter      { panic(0) }
func (impl219) Changed(now p4.Time, digest uint64, news p14.Facts) { panic(0) }
func (impl219) Due() p4.Time                                       { panic(0) }
func (impl219) Heard(now p4.Time, from p10.Node, note *p14.Note, news p14.Facts) []p14.Letter {
	panic(0)
}
func (impl219) Lost(now p4.Time, peer p10.Node)            { panic(0) }
func (impl219) Next(now p4.Time, r *p15.Rand) []p14.Letter { panic(0) }
func _()                                                   { var _ p14.Strategy = impl219{} }
func _(x *p14.Table) {
	_ = x
	{
		var v int = x.Limit
		_ = v
	}
	_ = p14.Table{Limit: x.Limit}
	{
		var v func() []p14.Facts = x.All
		_ = v
	}
	{
		var v func() []uint64 = x.BucketDigests
		_ = v
	}
	{
		var v func(buckets []uint32, have []uint64) (lacking []p14.Facts, unknown []uint64) = x.Compare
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
		var v func(digests []uint64) []p14.Inquiry = x.Inquire
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(r *p10.Record) (old *p10.Record, now *p10.Record) = x.MergeRecord
		_ = v
	}
	{
		var v func(r *p13.Row) (old *p13.Row, now *p13.Row) = x.MergeRow
		_ = v
	}
	{
		var v func(hashes []uint64) []p14.Facts = x.Pick
		_ = v
	}
	{
		var v func(address string) *p10.Record = x.Record
		_ = v
	}
	{
		var v func(i int) *p10.Record = x.RecordAt
		_ = v
	}
	{
		var v func() p11.Seq[*p10.Record] = x.Records
		_ = v
	}
	{
		var v func(address string) *p13.Row = x.Row
		_ = v
	}
	{
		var v func() []*p13.Row = x.Rows
		_ = v
	}
	{
		var v func() uint64 = x.Seq
		_ = v
	}
	{
		var v func(seq uint64) []p14.Facts = x.Since
		_ = v
	}
}
func _[K comparable, P any](x *p14.Tree[K, P]) {
	_ = x
	_ = p14.Tree[K, P]{}
	{
		var v func(now p4.Time, key K, load P, audience []p10.Node, r *p15.Rand) = x.Begin
		_ = v
	}
	{
		var v func(match func(K) bool) = x.Drop
		_ = v
	}
	{
		var v func() p4.Time = x.Due
		_ = v
	}
	{
		var v func() []p14.Parcel[K, P] = x.Flush
		_ = v
	}
	{
		var v func(now p4.Time, from p10.Node, key K, ticket uint64, missing []p10.Node, report p14.Report) (reached []p10.Node) = x.Hear
		_ = v
	}
	{
		var v func() int = x.Len
		_ = v
	}
	{
		var v func(now p4.Time, n p10.Node) = x.Lost
		_ = v
	}
	{
		var v func(now p4.Time) []p14.Parcel[K, P] = x.Next
		_ = v
	}
	{
		var v func(key K) bool = x.Serving
		_ = v
	}
	{
		var v func(now p4.Time, parent p10.Node, key K, ticket uint64, load P, share []p10.Node) = x.Take
		_ = v
	}
}
func _(x *p14.TreeConfig) {
	_ = x
	{
		var v p10.Node = x.Self
		_ = v
	}
	{
		var v int = x.Fanout
		_ = v
	}
	{
		var v p4.Duration = x.Hop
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
		var v func(p10.Node) bool = x.Doubt
		_ = v
	}
	_ = p14.TreeConfig{Self: x.Self, Fanout: x.Fanout, Hop: x.Hop, Steady: x.Steady, Paced: x.Paced, Confirm: x.Confirm, MaxShare: x.MaxShare, Doubt: x.Doubt}
}
func _(x *p16.Attention) {
	_ = x
	_ = p16.Attention{}
	{
		var v func(now p4.Time) p4.Duration = x.Advance
		_ = v
	}
	{
		var v func() (total p4.Duration, worst p4.Duration) = x.Lost
		_ = v
	}
	{
		var v func() p4.Duration = x.Now
		_ = v
	}
}
func _(x *p16.Config) {
	_ = x
	{
		var v float64 = x.Threshold
		_ = v
	}
	{
		var v p4.Duration = x.Interval
		_ = v
	}
	{
		var v p4.Duration = x.Deviation
		_ = v
	}
	{
		var v p4.Duration = x.Pause
		_ = v
	}
	{
		var v p4.Duration = x.After
		_ = v
	}
	_ = p16.Config{Threshold: x.Threshold, Interval: x.Interval, Deviation: x.Deviation, Pause: x.Pause, After: x.After}
}
func _(x *p16.Detector) {
	_ = x
	_ = p16.Detector{}
	{
		var v func(now p4.Duration) = x.Heard
		_ = v
	}
	{
		var v func(now p4.Duration) float64 = x.Phi
		_ = v
	}
	{
		var v func(now p4.Duration) p4.Duration = x.Silence
		_ = v
	}
	{
		var v func(now p4.Duration) bool = x.Suspect
		_ = v
	}
}
func _() {
	{
		var v func(cfg p16.Config, now p4.Duration) *p16.Detector = p16.New
		_ = v
	}
}
func _() {
	{
		var v func(period p4.Duration) p16.Attention = p16.NewAttention
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.Accusers
		_ = v
	}
}
func _() {
	{
		var v func() []p17.Rule = p17.All
		_ = v
	}
}
func _() {
	{
		var v error = p17.ErrUnknown
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.Floor
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.Growing
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L1Echo
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L2Newer
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L2Removed
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L3Later
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L3Relay
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L3Stamp
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L4Drained
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.L5Clock
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.LeaseNote
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.LeaseWait
		_ = v
	}
}
func _() {
	{
		var v func(list ...p17.Rule) (s p17.Set) = p17.Of
		_ = v
	}
}
func _() {
	{
		var v func(names string) (p17.Set, error) = p17.Parse
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.Probes
		_ = v
	}
}
func _(x *p17.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p17.Rule(v)
	}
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
		var v p17.Rule = p17.S1Silence
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.S2Promise
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.S3Invite
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.S4Names
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.S5Void
		_ = v
	}
}
func _(x *p17.Set) {
	_ = x
	_ = p17.Set{}
	{
		var v func(r p17.Rule) bool = x.Has
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V1Removed
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V2Finish
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V2Read
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V3Promise
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V3Quorum
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V3Size
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V3Voters
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4All
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4Base
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4Half
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4Quiet
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4Quorum
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V4Wait
		_ = v
	}
}
func _() {
	{
		var v p17.Rule = p17.V5Active
		_ = v
	}
}
func _(x *p18.Abandon) {
	_ = x
	_ = p18.Abandon{}
}
func _(x *p18.Ack) {
	_ = x
	{
		var v p10.Term = x.Term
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
func _(x *p18.Admit) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v p10.Info = x.Info
		_ = v
	}
	_ = p18.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p18.Aside) {
	_ = x
	{
		var v p14.Note = x.Note
		_ = v
	}
	_ = p18.Aside{Note: x.Note}
}
func _(x p18.Body) {
	_ = x
}
func _(x *p18.Claim) {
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
		var v p4.Duration = x.TTL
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
	_ = p18.Claim{Stamp: x.Stamp, Owner: x.Owner, TTL: x.TTL, Renew: x.Renew, Release: x.Release, Note: x.Note}
}
func _(x *p18.ClusterShutdown) {
	_ = x
	_ = p18.ClusterShutdown{}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Commit) {
	_ = x
	{
		var v *p10.View = x.View
		_ = v
	}
	{
		var v *p10.Patch = x.Change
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
func _(x *p18.Config) {
	_ = x
	{
		var v p10.Node = x.Self
		_ = v
	}
	{
		var v p10.Info = x.Info
		_ = v
	}
	{
		var v p18.Timing = x.Timing
		_ = v
	}
	{
		var v *p15.Rand = x.Rand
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
		var v p12.Strategy = x.Downing
		_ = v
	}
	{
		var v p14.Kind = x.Gossip
		_ = v
	}
	{
		var v p17.Set = x.Without
		_ = v
	}
	{
		var v func(now p4.Duration) p18.Detector = x.Detector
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
	_ = p18.Config{Self: x.Self, Info: x.Info, Timing: x.Timing, Rand: x.Rand, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Downing: x.Downing, Gossip: x.Gossip, Without: x.Without, Detector: x.Detector, Fanout: x.Fanout, MaxMessage: x.MaxMessage}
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
		var v []*p10.Record = x.Records
		_ = v
	}
	{
		var v []*p13.Row = x.Rows
		_ = v
	}
	{
		var v p14.Note = x.Note
		_ = v
	}
	_ = p18.Delta{Facts: x.Facts, View: x.View, Active: x.Active, Records: x.Records, Rows: x.Rows, Note: x.Note}
}
func _(x *p18.Denied) {
	_ = x
	{
		var v int64 = x.Stamp
		_ = v
	}
	{
		var v bool = x.Lost
		_ = v
	}
	_ = p18.Denied{Stamp: x.Stamp, Lost: x.Lost}
}
func _(x *p18.Describe) {
	_ = x
	{
		var v p10.Info = x.Info
		_ = v
	}
	_ = p18.Describe{Info: x.Info}
}
func _(x p18.Detector) {
	_ = x
	{
		var v func(now p4.Duration) = x.Heard
		_ = v
	}
	{
		var v func(now p4.Duration) bool = x.Suspect
		_ = v
	}
}

type impl279 struct{}

func (impl279) Heard(now p4.Duration)        { panic(0) }
func (impl279) Suspect(now p4.Duration) bool { panic(0) }
func _()                                     { var _ p18.Detector = impl279{} }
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
func _(x *p18.Down) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	_ = p18.Down{Address: x.Address}
}
func _(x *p18.Drained) {
	_ = x
	_ = p18.Drained{}
}
func _(x *p18.Ended) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	_ = p18.Ended{View: x.View}
}
func _(x *p18.Engine) {
	_ = x
	_ = p18.Engine{}
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p18.Inspection = x.Inspect
		_ = v
	}
	{
		var v func() p18.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p18.Lease = x.Lease
		_ = v
	}
	{
		var v func() p18.Snapshot = x.Outline
		_ = v
	}
	{
		var v func() p18.Ready = x.Ready
		_ = v
	}
	{
		var v func() p18.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v func() p18.Standing = x.Standing
		_ = v
	}
	{
		var v func(now p4.Time, in p18.Input) error = x.Step
		_ = v
	}
	{
		var v func(now p4.Time) = x.Tick
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrAddressInUse
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrForeign
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrHasQuorum
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrMalformed
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrMember
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrNotAccepting
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrNotForMe
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrNotLeaving
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrShutdown
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrStranger
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrUnexpected
		_ = v
	}
}
func _() {
	{
		var v error = p18.ErrUnknown
		_ = v
	}
}
func _(x p18.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Expect) {
	_ = x
	{
		var v p10.Node = x.From
		_ = v
	}
	_ = p18.Expect{From: x.From}
}
func _() {
	{
		var v func() p18.Timing = p18.Fast
		_ = v
	}
}
func _(x *p18.Found) {
	_ = x
	{
		var v p10.ClusterID = x.ID
		_ = v
	}
	_ = p18.Found{ID: x.ID}
}
func _(x *p18.Gone) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p10.Cause = x.Cause
		_ = v
	}
	_ = p18.Gone{View: x.View, Cause: x.Cause}
}
func _(x *p18.Granted) {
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
	_ = p18.Granted{Stamp: x.Stamp, Number: x.Number, Note: x.Note}
}
func _(x *p18.Hail) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	_ = p18.Hail{Node: x.Node}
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
	_ = p18.Heartbeat{Stamp: x.Stamp, Echo: x.Echo, Lease: x.Lease, Reply: x.Reply, View: x.View, Decided: x.Decided, Active: x.Active, Counter: x.Counter}
}
func _(x *p18.InfoChanged) {
	_ = x
	{
		var v p18.Member = x.Member
		_ = v
	}
	_ = p18.InfoChanged{Member: x.Member}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p18.Input) {
	_ = x
}
func _(x *p18.Inspection) {
	_ = x
	{
		var v p10.Identity = x.Identity
		_ = v
	}
	{
		var v p10.Term = x.Promised
		_ = v
	}
	{
		var v p10.Term = x.Ballot
		_ = v
	}
	{
		var v *p10.View = x.Acked
		_ = v
	}
	{
		var v *p10.View = x.Decided
		_ = v
	}
	{
		var v *p10.View = x.Active
		_ = v
	}
	{
		var v []*p10.Record = x.Records
		_ = v
	}
	{
		var v []*p13.Row = x.Rows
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
	_ = p18.Inspection{Identity: x.Identity, Promised: x.Promised, Ballot: x.Ballot, Acked: x.Acked, Decided: x.Decided, Active: x.Active, Records: x.Records, Rows: x.Rows, Removed: x.Removed, Facts: x.Facts, Unreachable: x.Unreachable}
}
func _(x *p18.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p10.Identity = x.Other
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
	_ = p18.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Known) {
	_ = x
	{
		var v p10.Term = x.Term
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
		var v p10.Term = x.Term
		_ = v
	}
	{
		var v uint32 = x.First
		_ = v
	}
	_ = p18.Lack{Number: x.Number, Term: x.Term, First: x.First}
}
func _() {
	{
		var v func() p18.Timing = p18.Lan
		_ = v
	}
}
func _(x *p18.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p18.LeaderChanged{Leader: x.Leader}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Lease) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v p4.Time = x.Until
		_ = v
	}
	_ = p18.Lease{View: x.View, Until: x.Until}
	{
		var v func(now p4.Time) bool = x.Valid
		_ = v
	}
}
func _(x *p18.LeaseBack) {
	_ = x
	{
		var v p18.Lease = x.Lease
		_ = v
	}
	_ = p18.LeaseBack{Lease: x.Lease}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.LeaseLost) {
	_ = x
	_ = p18.LeaseLost{}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Leave) {
	_ = x
	_ = p18.Leave{}
}
func _(x *p18.Leg) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v []p10.Node = x.Share
		_ = v
	}
	_ = p18.Leg{Ticket: x.Ticket, Share: x.Share}
}
func _(x *p18.LimitError) {
	_ = x
	{
		var v string = x.Strategy
		_ = v
	}
	{
		var v int = x.Limit
		_ = v
	}
	_ = p18.LimitError{Strategy: x.Strategy, Limit: x.Limit}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p18.Member) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v p10.Status = x.Status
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
		var v p10.Info = x.Info
		_ = v
	}
	_ = p18.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	{
		var v func(o p10.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p18.Member) bool = x.Older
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
func _(x *p18.MemberChanged) {
	_ = x
	{
		var v p18.Member = x.Member
		_ = v
	}
	{
		var v p10.Status = x.Previous
		_ = v
	}
	_ = p18.MemberChanged{Member: x.Member, Previous: x.Previous}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Message) {
	_ = x
	{
		var v p10.Node = x.From
		_ = v
	}
	{
		var v p10.Node = x.To
		_ = v
	}
	{
		var v p10.Identity = x.Identity
		_ = v
	}
	{
		var v p18.Body = x.Body
		_ = v
	}
	_ = p18.Message{From: x.From, To: x.To, Identity: x.Identity, Body: x.Body}
}
func _() {
	{
		var v func(cfg p18.Config) (*p18.Engine, error) = p18.New
		_ = v
	}
}
func _(x *p18.OldUIDError) {
	_ = x
	{
		var v uint64 = x.Exceed
		_ = v
	}
	_ = p18.OldUIDError{Exceed: x.Exceed}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p18.Page) {
	_ = x
	{
		var v p10.View = x.Head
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
		var v []p10.Entry = x.Entries
		_ = v
	}
	{
		var v []p10.Tombstone = x.Removed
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
		var v *p10.Record = x.Record
		_ = v
	}
	{
		var v p10.Identity = x.From
		_ = v
	}
	_ = p18.Page{Head: x.Head, Members: x.Members, Buried: x.Buried, First: x.First, Entries: x.Entries, Removed: x.Removed, Last: x.Last, Active: x.Active, Record: x.Record, From: x.From}
}
func _(x *p18.Pending) {
	_ = x
	{
		var v p10.Term = x.Ballot
		_ = v
	}
	{
		var v *p10.Patch = x.Change
		_ = v
	}
	_ = p18.Pending{Ballot: x.Ballot, Change: x.Change}
}
func _(x *p18.Poll) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p10.Node = x.Nodes
		_ = v
	}
	_ = p18.Poll{View: x.View, Nodes: x.Nodes}
}
func _(x *p18.Promise) {
	_ = x
	{
		var v p10.Term = x.Term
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
		var v *p10.Patch = x.Acked
		_ = v
	}
	{
		var v p10.Term = x.Ballot
		_ = v
	}
	{
		var v p18.Tally = x.Tally
		_ = v
	}
	_ = p18.Promise{Term: x.Term, Base: x.Base, Newer: x.Newer, Acked: x.Acked, Ballot: x.Ballot, Tally: x.Tally}
}
func _(x *p18.ReachabilityChanged) {
	_ = x
	{
		var v p18.Member = x.Member
		_ = v
	}
	_ = p18.ReachabilityChanged{Member: x.Member}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.ReadWave) {
	_ = x
	{
		var v p10.Term = x.Term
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
	_ = p18.ReadWave{Term: x.Term, Base: x.Base, Leg: x.Leg}
}
func _(x *p18.Ready) {
	_ = x
	{
		var v p18.Lease = x.Lease
		_ = v
	}
	{
		var v []*p18.Message = x.Messages
		_ = v
	}
	{
		var v []p18.Claim = x.Claims
		_ = v
	}
	{
		var v []p18.Event = x.Events
		_ = v
	}
	{
		var v p4.Time = x.Wake
		_ = v
	}
	_ = p18.Ready{Lease: x.Lease, Messages: x.Messages, Claims: x.Claims, Events: x.Events, Wake: x.Wake}
}
func _(x *p18.Recover) {
	_ = x
	_ = p18.Recover{}
}
func _(x *p18.Recovered) {
	_ = x
	{
		var v p10.Identity = x.From
		_ = v
	}
	{
		var v *p10.View = x.View
		_ = v
	}
	_ = p18.Recovered{From: x.From, View: x.View}
}
func _(x *p18.Refusal) {
	_ = x
	{
		var v p10.Term = x.Term
		_ = v
	}
	{
		var v p10.Term = x.Highest
		_ = v
	}
	_ = p18.Refusal{Term: x.Term, Highest: x.Highest}
}
func _(x *p18.Replace) {
	_ = x
	{
		var v p10.Node = x.Old
		_ = v
	}
	_ = p18.Replace{Old: x.Old}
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
func _(x *p18.RoleLeader) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p18.RoleLeader{Role: x.Role, Leader: x.Leader}
}
func _(x *p18.RoleLeaderChanged) {
	_ = x
	{
		var v string = x.Role
		_ = v
	}
	{
		var v string = x.Leader
		_ = v
	}
	_ = p18.RoleLeaderChanged{Role: x.Role, Leader: x.Leader}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Seek) {
	_ = x
	{
		var v p10.Node = x.Subject
		_ = v
	}
	{
		var v p10.Node = x.Asker
		_ = v
	}
	{
		var v int64 = x.Stamp
		_ = v
	}
	_ = p18.Seek{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp}
}
func _(x *p18.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p18.SelfRemoved{Cause: x.Cause}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.SendFailed) {
	_ = x
	{
		var v p10.Node = x.To
		_ = v
	}
	_ = p18.SendFailed{To: x.To}
}
func _(x *p18.Shutdown) {
	_ = x
	_ = p18.Shutdown{}
}
func _(x *p18.Sign) {
	_ = x
	{
		var v p10.Node = x.Subject
		_ = v
	}
	{
		var v p10.Node = x.Asker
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
	_ = p18.Sign{Subject: x.Subject, Asker: x.Asker, Stamp: x.Stamp, Counter: x.Counter, View: x.View, Decided: x.Decided}
}
func _(x *p18.Snapshot) {
	_ = x
	{
		var v p10.Identity = x.Identity
		_ = v
	}
	{
		var v p10.Node = x.Self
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
		var v p18.Lease = x.Lease
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v []p18.Member = x.Members
		_ = v
	}
	{
		var v []p18.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p18.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Members: x.Members, RoleLeaders: x.RoleLeaders}
	{
		var v func() []p18.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p18.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Standing) {
	_ = x
	{
		var v p10.Identity = x.Identity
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
		var v p10.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p10.Roll = x.Members
		_ = v
	}
	{
		var v p10.Roll = x.Voters
		_ = v
	}
	_ = p18.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters}
}
func _(x *p18.Tally) {
	_ = x
	{
		var v uint64 = x.Ticket
		_ = v
	}
	{
		var v p14.Report = x.Report
		_ = v
	}
	{
		var v []p10.Node = x.Missing
		_ = v
	}
	_ = p18.Tally{Ticket: x.Ticket, Report: x.Report, Missing: x.Missing}
}
func _(x *p18.Timing) {
	_ = x
	{
		var v p4.Duration = x.Gossip
		_ = v
	}
	{
		var v p4.Duration = x.Heartbeat
		_ = v
	}
	{
		var v p4.Duration = x.Accuse
		_ = v
	}
	{
		var v p4.Duration = x.Probe
		_ = v
	}
	{
		var v float64 = x.Phi
		_ = v
	}
	{
		var v p4.Duration = x.Deviation
		_ = v
	}
	{
		var v p4.Duration = x.Pause
		_ = v
	}
	{
		var v p4.Duration = x.StableAfter
		_ = v
	}
	{
		var v p4.Duration = x.Mend
		_ = v
	}
	{
		var v p4.Duration = x.LeaseFor
		_ = v
	}
	{
		var v float64 = x.Drift
		_ = v
	}
	{
		var v p4.Duration = x.Found
		_ = v
	}
	{
		var v p4.Duration = x.GiveUp
		_ = v
	}
	{
		var v p4.Duration = x.Retry
		_ = v
	}
	{
		var v p4.Duration = x.WeaklyUp
		_ = v
	}
	{
		var v p4.Duration = x.Leave
		_ = v
	}
	{
		var v p4.Duration = x.Tombstones
		_ = v
	}
	_ = p18.Timing{Gossip: x.Gossip, Heartbeat: x.Heartbeat, Accuse: x.Accuse, Probe: x.Probe, Phi: x.Phi, Deviation: x.Deviation, Pause: x.Pause, StableAfter: x.StableAfter, Mend: x.Mend, LeaseFor: x.LeaseFor, Drift: x.Drift, Found: x.Found, GiveUp: x.GiveUp, Retry: x.Retry, WeaklyUp: x.WeaklyUp, Leave: x.Leave, Tombstones: x.Tombstones}
}
func _(x *p18.ViewActive) {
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
		var v []p18.Member = x.Members
		_ = v
	}
	_ = p18.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p18.Vouch) {
	_ = x
	{
		var v uint64 = x.View
		_ = v
	}
	{
		var v []p10.Node = x.Nodes
		_ = v
	}
	_ = p18.Vouch{View: x.View, Nodes: x.Nodes}
}
func _() {
	{
		var v func() p18.Timing = p18.Wan
		_ = v
	}
}
func _(x *p18.Welcome) {
	_ = x
	{
		var v *p10.View = x.View
		_ = v
	}
	{
		var v uint64 = x.Active
		_ = v
	}
	{
		var v *p10.Record = x.Record
		_ = v
	}
	_ = p18.Welcome{View: x.View, Active: x.Active, Record: x.Record}
}
func _(x *p18.WriteWave) {
	_ = x
	{
		var v p10.Term = x.Term
		_ = v
	}
	{
		var v *p10.Patch = x.Change
		_ = v
	}
	{
		var v p18.Leg = x.Leg
		_ = v
	}
	_ = p18.WriteWave{Term: x.Term, Change: x.Change, Leg: x.Leg}
}
func _() {
	{
		var v p19.Code = p19.AddressInUse
		_ = v
	}
}
func _(x *p19.Admit) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v p10.Info = x.Info
		_ = v
	}
	_ = p19.Admit{Node: x.Node, Info: x.Info}
}
func _(x *p19.Answer) {
	_ = x
	{
		var v string = x.Asked
		_ = v
	}
	{
		var v p19.Stamp = x.Stamp
		_ = v
	}
	{
		var v p19.State = x.State
		_ = v
	}
	{
		var v p10.Identity = x.Identity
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
		var v p10.Node = x.Node
		_ = v
	}
	_ = p19.Answer{Asked: x.Asked, Stamp: x.Stamp, State: x.State, Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Size: x.Size, Node: x.Node}
}
func _() {
	{
		var v p19.Code = p19.AskAnother
		_ = v
	}
}
func _(x *p19.Asked) {
	_ = x
	{
		var v p10.Node = x.To
		_ = v
	}
	_ = p19.Asked{To: x.To}
}
func _(x p19.Body) {
	_ = x
}
func _(x *p19.Code) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p19.Code(v)
	}
}
func _(x *p19.Config) {
	_ = x
	{
		var v p10.Node = x.Self
		_ = v
	}
	{
		var v p10.Info = x.Info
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
		var v p10.Identity = x.Shun
		_ = v
	}
	{
		var v p19.Former = x.Former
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
		var v p4.Duration = x.Found
		_ = v
	}
	{
		var v p4.Duration = x.Retry
		_ = v
	}
	{
		var v p4.Duration = x.GiveUp
		_ = v
	}
	{
		var v *p15.Rand = x.Rand
		_ = v
	}
	{
		var v []p19.Setting = x.Settings
		_ = v
	}
	{
		var v p19.Versions = x.Versions
		_ = v
	}
	{
		var v p17.Set = x.Without
		_ = v
	}
	_ = p19.Config{Self: x.Self, Info: x.Info, Name: x.Name, Seeds: x.Seeds, Symmetric: x.Symmetric, Expect: x.Expect, Contacts: x.Contacts, Shun: x.Shun, Former: x.Former, ReportOnly: x.ReportOnly, Leased: x.Leased, Durable: x.Durable, FoundAlone: x.FoundAlone, Found: x.Found, Retry: x.Retry, GiveUp: x.GiveUp, Rand: x.Rand, Settings: x.Settings, Versions: x.Versions, Without: x.Without}
}
func _(x *p19.Denied) {
	_ = x
	{
		var v p10.Node = x.Node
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
	_ = p19.Denied{Node: x.Node, Exceed: x.Exceed, Full: x.Full, Text: x.Text}
}
func _(x *p19.Differs) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v string = x.Text
		_ = v
	}
	_ = p19.Differs{Node: x.Node, Text: x.Text}
}
func _() {
	{
		var v error = p19.ErrFixedSeeds
		_ = v
	}
}
func _() {
	{
		var v error = p19.ErrMalformed
		_ = v
	}
}
func _() {
	{
		var v error = p19.ErrMisaddressed
		_ = v
	}
}
func _() {
	{
		var v error = p19.ErrUnknownInput
		_ = v
	}
}
func _(x p19.Event) {
	_ = x
}
func _(x *p19.Former) {
	_ = x
	{
		var v p10.Identity = x.Identity
		_ = v
	}
	{
		var v []p10.Node = x.Voters
		_ = v
	}
	_ = p19.Former{Identity: x.Identity, Voters: x.Voters}
}
func _(x *p19.Founded) {
	_ = x
	{
		var v p10.ClusterID = x.ID
		_ = v
	}
	_ = p19.Founded{ID: x.ID}
}
func _() {
	{
		var v p19.State = p19.Founding
		_ = v
	}
}
func _() {
	{
		var v p19.Code = p19.Full
		_ = v
	}
}
func _(x *p19.Hail) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	_ = p19.Hail{Node: x.Node}
}
func _() {
	{
		var v p19.State = p19.Heard
		_ = v
	}
}
func _(x p19.Input) {
	_ = x
}
func _(x *p19.Invite) {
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
		var v p19.Stamp = x.Stamp
		_ = v
	}
	{
		var v p10.Identity = x.Identity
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
	_ = p19.Invite{Asked: x.Asked, Name: x.Name, Stamp: x.Stamp, Identity: x.Identity, View: x.View, Size: x.Size, Paused: x.Paused}
}
func _(x *p19.Island) {
	_ = x
	{
		var v p10.Node = x.By
		_ = v
	}
	{
		var v p10.Identity = x.Other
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
	_ = p19.Island{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
}
func _(x *p19.Join) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v p10.Info = x.Info
		_ = v
	}
	{
		var v p19.Versions = x.Versions
		_ = v
	}
	{
		var v []p19.Setting = x.Settings
		_ = v
	}
	_ = p19.Join{Name: x.Name, Info: x.Info, Versions: x.Versions, Settings: x.Settings}
}
func _(x *p19.Look) {
	_ = x
	{
		var v p10.Identity = x.Own
		_ = v
	}
	{
		var v p10.Identity = x.Other
		_ = v
	}
	{
		var v p10.Node = x.At
		_ = v
	}
	_ = p19.Look{Own: x.Own, Other: x.Other, At: x.At}
}
func _(x *p19.Lost) {
	_ = x
	{
		var v string = x.Why
		_ = v
	}
	_ = p19.Lost{Why: x.Why}
}
func _(x *p19.Machine) {
	_ = x
	_ = p19.Machine{}
	{
		var v func() p19.Ready = x.Ready
		_ = v
	}
	{
		var v func(now p4.Time, in p19.Input) error = x.Step
		_ = v
	}
	{
		var v func(now p4.Time) = x.Tick
		_ = v
	}
}
func _() {
	const _ = p19.MaxContacts
}
func _() {
	const _ = p19.MaxSeeds
}
func _() {
	{
		var v p19.Rule = p19.MayDiffer
		_ = v
	}
}
func _() {
	{
		var v p19.Rule = p19.MayMiss
		_ = v
	}
}
func _() {
	{
		var v p19.State = p19.Member
		_ = v
	}
}
func _(x *p19.Message) {
	_ = x
	{
		var v p10.Node = x.From
		_ = v
	}
	{
		var v p10.Node = x.To
		_ = v
	}
	{
		var v p19.Body = x.Body
		_ = v
	}
	_ = p19.Message{From: x.From, To: x.To, Body: x.Body}
}
func _() {
	{
		var v p19.Rule = p19.MustMatch
		_ = v
	}
}
func _() {
	{
		var v func(cfg p19.Config) (*p19.Machine, error) = p19.New
		_ = v
	}
}
func _() {
	{
		var v p19.State = p19.None
		_ = v
	}
}
func _(x *p19.Probe) {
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
		var v p19.Stamp = x.Stamp
		_ = v
	}
	_ = p19.Probe{Asked: x.Asked, Name: x.Name, Candidate: x.Candidate, Stamp: x.Stamp}
}
func _() {
	const _ = p19.Protocol
}
func _(x *p19.Reached) {
	_ = x
	{
		var v p10.Identity = x.Own
		_ = v
	}
	{
		var v p10.Identity = x.Other
		_ = v
	}
	{
		var v p10.Node = x.At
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
	_ = p19.Reached{Own: x.Own, Other: x.Other, At: x.At, Size: x.Size, Durable: x.Durable}
}
func _(x *p19.Ready) {
	_ = x
	{
		var v []*p19.Message = x.Messages
		_ = v
	}
	{
		var v []p19.Event = x.Events
		_ = v
	}
	{
		var v p4.Time = x.Wake
		_ = v
	}
	_ = p19.Ready{Messages: x.Messages, Events: x.Events, Wake: x.Wake}
}
func _(x *p19.Refusal) {
	_ = x
	{
		var v p19.Code = x.Code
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
	_ = p19.Refusal{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
}
func _(x *p19.Refused) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p19.Code = x.Code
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
	_ = p19.Refused{By: x.By, Code: x.Code, Text: x.Text, Exceed: x.Exceed}
}
func _(x *p19.Replaced) {
	_ = x
	{
		var v p10.Node = x.Old
		_ = v
	}
	{
		var v p10.Node = x.By
		_ = v
	}
	_ = p19.Replaced{Old: x.Old, By: x.By}
}
func _(x *p19.Rule) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p19.Rule(v)
	}
}
func _(x *p19.Seeds) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Unsettled
		_ = v
	}
	_ = p19.Seeds{Addresses: x.Addresses, Unsettled: x.Unsettled}
}
func _(x *p19.SendFailed) {
	_ = x
	{
		var v p10.Node = x.To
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
	_ = p19.SendFailed{To: x.To, Nobody: x.Nobody, Refused: x.Refused, Exceed: x.Exceed}
}
func _(x *p19.Setting) {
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
		var v p19.Rule = x.Rule
		_ = v
	}
	_ = p19.Setting{Key: x.Key, Value: x.Value, Rule: x.Rule}
}
func _() {
	{
		var v p19.Code = p19.StaleUID
		_ = v
	}
}
func _(x *p19.Stamp) {
	_ = x
	{
		var v int64 = (int64)(*x)
		_ = p19.Stamp(v)
	}
	{
		var v func() p4.Duration = x.Abs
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
		var v func(m p4.Duration) p4.Duration = x.Round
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
		var v func(m p4.Duration) p4.Duration = x.Truncate
		_ = v
	}
}
func _(x *p19.Stand) {
	_ = x
	{
		var v p19.Standing = x.Standing
		_ = v
	}
	_ = p19.Stand{Standing: x.Standing}
}
func _(x *p19.Standing) {
	_ = x
	{
		var v p10.Identity = x.Identity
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
		var v p10.Node = x.OtherSteward
		_ = v
	}
	{
		var v uint64 = x.Change
		_ = v
	}
	{
		var v p10.Roll = x.Members
		_ = v
	}
	{
		var v p10.Roll = x.Voters
		_ = v
	}
	_ = p19.Standing{Identity: x.Identity, View: x.View, Lease: x.Lease, Leaving: x.Leaving, Steward: x.Steward, OtherSteward: x.OtherSteward, Change: x.Change, Members: x.Members, Voters: x.Voters}
}
func _(x *p19.State) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p19.State(v)
	}
}
func _(x *p19.Versions) {
	_ = x
	{
		var v uint32 = x.Min
		_ = v
	}
	{
		var v uint32 = x.Max
		_ = v
	}
	_ = p19.Versions{Min: x.Min, Max: x.Max}
	{
		var v func(o p19.Versions) bool = x.Meets
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p19.Code = p19.Wait
		_ = v
	}
}
func _(x *p19.Waiting) {
	_ = x
	{
		var v []string = x.For
		_ = v
	}
	{
		var v string = x.Why
		_ = v
	}
	_ = p19.Waiting{For: x.For, Why: x.Why}
}
func _() {
	{
		var v p19.Code = p19.WrongName
		_ = v
	}
}
func _() {
	{
		var v p19.Code = p19.WrongSettings
		_ = v
	}
}
func _() {
	{
		var v p19.Code = p19.WrongVersion
		_ = v
	}
}
func _(x *p19.Yield) {
	_ = x
	_ = p19.Yield{}
}
func _(x *p19.Yielded) {
	_ = x
	{
		var v p10.Identity = x.From
		_ = v
	}
	{
		var v p10.Identity = x.To
		_ = v
	}
	{
		var v p10.Node = x.By
		_ = v
	}
	_ = p19.Yielded{From: x.From, To: x.To, By: x.By}
}
func _(x *p19.Yielding) {
	_ = x
	{
		var v p10.Identity = x.Own
		_ = v
	}
	{
		var v p10.Identity = x.Other
		_ = v
	}
	{
		var v p10.Node = x.At
		_ = v
	}
	{
		var v bool = x.Asked
		_ = v
	}
	_ = p19.Yielding{Own: x.Own, Other: x.Other, At: x.At, Asked: x.Asked}
}
func _() {
	{
		var v error = p20.ErrBadRecord
		_ = v
	}
}
func _() {
	{
		var v error = p20.ErrConflict
		_ = v
	}
}
func _() {
	{
		var v error = p20.ErrLost
		_ = v
	}
}
func _(x *p20.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p20.File{Path: x.Path}
	{
		var v func(ctx p2.Context) (r p20.Record, err error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p20.Record, next p20.Record) error = x.Swap
		_ = v
	}
}
func _(x *p20.Grant) {
	_ = x
	{
		var v uint64 = x.Number
		_ = v
	}
	{
		var v string = x.Note
		_ = v
	}
	_ = p20.Grant{Number: x.Number, Note: x.Note}
}
func _(x *p20.HeldError) {
	_ = x
	{
		var v string = x.Owner
		_ = v
	}
	{
		var v p4.Duration = x.For
		_ = v
	}
	_ = p20.HeldError{Owner: x.Owner, For: x.For}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p20.Majority) {
	_ = x
	{
		var v p12.LeaseMajority = x.LeaseMajority
		_ = v
	}
	{
		var v p20.Store = x.Store
		_ = v
	}
	_ = p20.Majority{LeaseMajority: x.LeaseMajority, Store: x.Store}
	{
		var v func() p4.Duration = x.Lease
		_ = v
	}
	{
		var v func(v *p10.View, have func(p10.Node) bool) bool = x.Quorum
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	const _ = p20.MaxText
}
func _() {
	{
		var v func(r p20.Register) p20.Store = p20.New
		_ = v
	}
}
func _(x *p20.Record) {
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
		var v p4.Duration = x.TTL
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
	_ = p20.Record{Owner: x.Owner, Number: x.Number, Sequence: x.Sequence, TTL: x.TTL, Note: x.Note, Version: x.Version}
}
func _(x p20.Register) {
	_ = x
	{
		var v func(ctx p2.Context) (p20.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p20.Record, next p20.Record) error = x.Swap
		_ = v
	}
}

type impl427 struct{}

func (impl427) Load(ctx p2.Context) (p20.Record, error)                    { panic(0) }
func (impl427) Swap(ctx p2.Context, old p20.Record, next p20.Record) error { panic(0) }
func _()                                                                   { var _ p20.Register = impl427{} }
func _(x p20.Store) {
	_ = x
	{
		var v func(ctx p2.Context, owner string, ttl p4.Duration) (p20.Grant, error) = x.Acquire
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string) error = x.Release
		_ = v
	}
	{
		var v func(ctx p2.Context, owner string, ttl p4.Duration, note string) (p20.Grant, error) = x.Renew
		_ = v
	}
}

type impl428 struct{}

func (impl428) Acquire(ctx p2.Context, owner string, ttl p4.Duration) (p20.Grant, error) { panic(0) }
func (impl428) Release(ctx p2.Context, owner string) error                               { panic(0) }
func (impl428) Renew(ctx p2.Context, owner string, ttl p4.Duration, note string) (p20.Grant, error) {
	panic(0)
}
func _() { var _ p20.Store = impl428{} }
func _() {
	const _ = p21.CodeAddress
	_ = p21.CodeAddress + ""
}
func _() {
	const _ = p21.CodeBusy
	_ = p21.CodeBusy + ""
}
func _() {
	const _ = p21.CodeCertificate
	_ = p21.CodeCertificate + ""
}
func _() {
	const _ = p21.CodeClosing
	_ = p21.CodeClosing + ""
}
func _() {
	const _ = p21.CodeCluster
	_ = p21.CodeCluster + ""
}
func _() {
	const _ = p21.CodeMalformed
	_ = p21.CodeMalformed + ""
}
func _() {
	const _ = p21.CodeRemoved
	_ = p21.CodeRemoved + ""
}
func _() {
	const _ = p21.CodeSecret
	_ = p21.CodeSecret + ""
}
func _() {
	const _ = p21.CodeTLS
	_ = p21.CodeTLS + ""
}
func _() {
	const _ = p21.CodeUID
	_ = p21.CodeUID + ""
}
func _() {
	const _ = p21.CodeVersion
	_ = p21.CodeVersion + ""
}
func _(x p21.Codec) {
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

type impl440 struct{}

func (impl440) Append(b []byte, typ string, msg any) ([]byte, error) { panic(0) }
func (impl440) Decode(typ string, payload []byte) (any, error)       { panic(0) }
func (impl440) Name() string                                         { panic(0) }
func (impl440) TypeOf(msg any) (typ string, ok bool)                 { panic(0) }
func _()                                                             { var _ p21.Codec = impl440{} }
func _(x p21.Compression) {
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

type impl441 struct{}

func (impl441) Compress(dst []byte, src []byte) []byte                       { panic(0) }
func (impl441) Decompress(dst []byte, src []byte, limit int) ([]byte, error) { panic(0) }
func (impl441) Name() string                                                 { panic(0) }
func _()                                                                     { var _ p21.Compression = impl441{} }
func _(x *p21.Config) {
	_ = x
	{
		var v func(ctx p2.Context, address string) (p22.Conn, error) = x.Dial
		_ = v
	}
	{
		var v *p23.Config = x.TLS
		_ = v
	}
	{
		var v p21.TLSFiles = x.TLSFiles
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
		var v *p5.Logger = x.Logger
		_ = v
	}
	{
		var v int = x.UserLanes
		_ = v
	}
	{
		var v p4.Duration = x.IdleTimeout
		_ = v
	}
	{
		var v p4.Duration = x.ControlIdleTimeout
		_ = v
	}
	{
		var v p4.Duration = x.ForgetAfter
		_ = v
	}
	{
		var v []p21.Codec = x.Codecs
		_ = v
	}
	{
		var v []p21.Compression = x.Compressions
		_ = v
	}
	{
		var v int = x.CompressBytes
		_ = v
	}
	{
		var v func(p21.Frame) = x.Dump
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
		var v p4.Duration = x.DialTimeout
		_ = v
	}
	{
		var v p4.Duration = x.HandshakeTimeout
		_ = v
	}
	{
		var v p4.Duration = x.SilenceTimeout
		_ = v
	}
	{
		var v p4.Duration = x.SpawnTimeout
		_ = v
	}
	{
		var v p4.Duration = x.AckTimeout
		_ = v
	}
	{
		var v p4.Duration = x.BackoffMin
		_ = v
	}
	{
		var v p4.Duration = x.BackoffMax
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
	_ = p21.Config{Dial: x.Dial, TLS: x.TLS, TLSFiles: x.TLSFiles, Secrets: x.Secrets, SecretFile: x.SecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Logger: x.Logger, UserLanes: x.UserLanes, IdleTimeout: x.IdleTimeout, ControlIdleTimeout: x.ControlIdleTimeout, ForgetAfter: x.ForgetAfter, Codecs: x.Codecs, Compressions: x.Compressions, CompressBytes: x.CompressBytes, Dump: x.Dump, MaxMessage: x.MaxMessage, QueueBytes: x.QueueBytes, ControlMessages: x.ControlMessages, ControlBytes: x.ControlBytes, DialTimeout: x.DialTimeout, HandshakeTimeout: x.HandshakeTimeout, SilenceTimeout: x.SilenceTimeout, SpawnTimeout: x.SpawnTimeout, AckTimeout: x.AckTimeout, BackoffMin: x.BackoffMin, BackoffMax: x.BackoffMax, MaxConns: x.MaxConns, MaxHandshakes: x.MaxHandshakes, MaxPeers: x.MaxPeers, MaxConnsPerHost: x.MaxConnsPerHost, MaxHandshakesPerHost: x.MaxHandshakesPerHost, MaxWatches: x.MaxWatches}
	{
		var v func(self string) error = x.Check
		_ = v
	}
}
func _(x *p21.Drops) {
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
	_ = p21.Drops{Full: x.Full, NodeRemoved: x.NodeRemoved, NotPortable: x.NotPortable, Other: x.Other}
}
func _() {
	{
		var v error = p21.ErrClosed
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrLost
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrQueueFull
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrTooLarge
		_ = v
	}
}
func _() {
	{
		var v error = p21.ErrUnknownType
		_ = v
	}
}
func _() {
	const _ = p21.FailureBusy
	_ = p21.FailureBusy + ""
}
func _() {
	const _ = p21.FailurePanic
	_ = p21.FailurePanic + ""
}
func _() {
	const _ = p21.FailureSpawn
	_ = p21.FailureSpawn + ""
}
func _() {
	const _ = p21.FailureTimeout
	_ = p21.FailureTimeout + ""
}
func _(x *p21.Frame) {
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
	_ = p21.Frame{Peer: x.Peer, Written: x.Written, Lane: x.Lane, Kind: x.Kind, Bytes: x.Bytes, Text: x.Text}
}
func _(x *p21.IncarnationError) {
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
	_ = p21.IncarnationError{Address: x.Address, Want: x.Want, Got: x.Got}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(types map[string]any) p21.Codec = p21.JSON
		_ = v
	}
}
func _(x *p21.LaneStats) {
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
		var v p4.Duration = x.AckLatency
		_ = v
	}
	_ = p21.LaneStats{Name: x.Name, Up: x.Up, Connects: x.Connects, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, Fragments: x.Fragments, PackedFrom: x.PackedFrom, PackedTo: x.PackedTo, AckLatency: x.AckLatency}
}
func _() {
	{
		var v func(sys *p3.System, ln p22.Listener, cfg p21.Config) (*p21.Remote, error) = p21.Listen
		_ = v
	}
}
func _(x *p21.Node) {
	_ = x
	{
		var v string = x.Address
		_ = v
	}
	{
		var v uint64 = x.UID
		_ = v
	}
	_ = p21.Node{Address: x.Address, UID: x.UID}
}
func _(x *p21.PeerStats) {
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
		var v p21.Drops = x.Dropped
		_ = v
	}
	{
		var v []p21.LaneStats = x.Lanes
		_ = v
	}
	_ = p21.PeerStats{Address: x.Address, UID: x.UID, Removed: x.Removed, Queued: x.Queued, Dropped: x.Dropped, Lanes: x.Lanes}
}
func _(x *p21.RefusedError) {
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
	_ = p21.RefusedError{Code: x.Code, Text: x.Text, Exceed: x.Exceed}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p21.Remote) {
	_ = x
	_ = p21.Remote{}
	{
		var v func(ctx p2.Context) error = x.Close
		_ = v
	}
	{
		var v func(names ...string) = x.Expose
		_ = v
	}
	{
		var v func(service string, s p21.Service) = x.Handle
		_ = v
	}
	{
		var v func(n p21.Node) = x.Known
		_ = v
	}
	{
		var v func() []p21.PeerStats = x.PeerStats
		_ = v
	}
	{
		var v func(to p21.Node, service string, payload []byte) = x.Post
		_ = v
	}
	{
		var v func(n p21.Node) = x.Removed
		_ = v
	}
	{
		var v func() p21.Stats = x.Stats
		_ = v
	}
	{
		var v func(ln p22.Listener) (*p21.Remote, error) = x.Succeed
		_ = v
	}
}
func _(x *p21.Service) {
	_ = x
	{
		var v func(from p21.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(to p21.Node, payload []byte, err error) = x.Failed
		_ = v
	}
	_ = p21.Service{Receive: x.Receive, Failed: x.Failed}
}
func _[M any]() {
	{
		var v func(ctx p2.Context, r *p21.Remote, address string, k p3.Kind[M], id string, name string) (p3.Ref[M], error) = p21.Spawn[M]
		_ = v
	}
}
func _(x *p21.Stats) {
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
	_ = p21.Stats{Peers: x.Peers, Inbound: x.Inbound, Outbound: x.Outbound, Accepted: x.Accepted, Dialled: x.Dialled, Failed: x.Failed, Refused: x.Refused, Malformed: x.Malformed, Sent: x.Sent, SentBytes: x.SentBytes, Received: x.Received, ReceivedBytes: x.ReceivedBytes, Resent: x.Resent, Overflow: x.Overflow, Undelivered: x.Undelivered, Undecodable: x.Undecodable, Panics: x.Panics, NotExposed: x.NotExposed, Control: x.Control, ControlFailed: x.ControlFailed, ControlDropped: x.ControlDropped, UnknownServices: x.UnknownServices}
}
func _(x *p21.TLSFiles) {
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
	_ = p21.TLSFiles{Cert: x.Cert, Key: x.Key, CA: x.CA}
}
func _(x *p21.Undecoded) {
	_ = x
	{
		var v string = x.Type
		_ = v
	}
	{
		var v []byte = x.Payload
		_ = v
	}
	_ = p21.Undecoded{Type: x.Type, Payload: x.Payload}
}
func _(x *p24.Config) {
	_ = x
	{
		var v p24.Source = x.Source
		_ = v
	}
	{
		var v p4.Duration = x.Every
		_ = v
	}
	{
		var v p4.Duration = x.Margin
		_ = v
	}
	{
		var v p4.Duration = x.Timeout
		_ = v
	}
	{
		var v p4.Duration = x.Backoff
		_ = v
	}
	{
		var v *p5.Logger = x.Logger
		_ = v
	}
	_ = p24.Config{Source: x.Source, Every: x.Every, Margin: x.Margin, Timeout: x.Timeout, Backoff: x.Backoff, Logger: x.Logger}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p24.DNS) {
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
	_ = p24.DNS{Name: x.Name, Port: x.Port, Server: x.Server}
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p24.ErrBadList
		_ = v
	}
}
func _() {
	{
		var v error = p24.ErrConfig
		_ = v
	}
}
func _(x *p24.File) {
	_ = x
	{
		var v string = x.Path
		_ = v
	}
	_ = p24.File{Path: x.Path}
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	const _ = p24.Limit
}
func _(x *p24.List) {
	_ = x
	{
		var v []string = x.Addresses
		_ = v
	}
	{
		var v bool = x.Stable
		_ = v
	}
	_ = p24.List{Addresses: x.Addresses, Stable: x.Stable}
}
func _() {
	{
		var v func(list []string) []string = p24.OneFamily
		_ = v
	}
}
func _(x *p24.SRV) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v string = x.Server
		_ = v
	}
	_ = p24.SRV{Name: x.Name, Server: x.Server}
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _(x p24.Source) {
	_ = x
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}

type impl477 struct{}

func (impl477) Discover(ctx p2.Context) ([]string, error) { panic(0) }
func _()                                                  { var _ p24.Source = impl477{} }
func _(x *p24.Static) {
	_ = x
	{
		var v []string = ([]string)(*x)
		_ = p24.Static(v)
	}
	{
		var v func(p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p24.Config, changed func(p24.List)) error = p24.Watch
		_ = v
	}
}
func _() {
	{
		var v p25.Phase = p25.AfterLeave
		_ = v
	}
}
func _(x p25.Attached) {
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
		var v func(from p10.Node, payload []byte) = x.Receive
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Removed
		_ = v
	}
	{
		var v func(to p10.Node, payload []byte, err error) = x.SendFailed
		_ = v
	}
	{
		var v func(ctx p2.Context) = x.Stop
		_ = v
	}
	{
		var v func(now p4.Time) (next p4.Time) = x.Tick
		_ = v
	}
	{
		var v func(v p25.ViewActive) = x.ViewActive
		_ = v
	}
}

type impl481 struct{}

func (impl481) Fenced(fenced bool)                                { panic(0) }
func (impl481) Leaving()                                          { panic(0) }
func (impl481) Receive(from p10.Node, payload []byte)             { panic(0) }
func (impl481) Removed(ctx p2.Context) error                      { panic(0) }
func (impl481) SendFailed(to p10.Node, payload []byte, err error) { panic(0) }
func (impl481) Stop(ctx p2.Context)                               { panic(0) }
func (impl481) Tick(now p4.Time) (next p4.Time)                   { panic(0) }
func (impl481) ViewActive(v p25.ViewActive)                       { panic(0) }
func _()                                                          { var _ p25.Attached = impl481{} }
func _() {
	{
		var v p25.Phase = p25.BeforeLeave
		_ = v
	}
}
func _(x *p25.Config) {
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
		var v p24.Config = x.Discovery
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
		var v *p23.Config = x.TLS
		_ = v
	}
	{
		var v p21.TLSFiles = x.TLSFiles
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
		var v p21.Config = x.Transport
		_ = v
	}
	{
		var v []p25.Service = x.Services
		_ = v
	}
	{
		var v p14.Kind = x.Gossip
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
		var v bool = x.ReportIslands
		_ = v
	}
	{
		var v p12.Strategy = x.Downing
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
		var v p18.Timing = x.Timing
		_ = v
	}
	{
		var v p4.Duration = x.LeaveTimeout
		_ = v
	}
	{
		var v bool = x.StopWhenRemoved
		_ = v
	}
	{
		var v *p5.Logger = x.Logger
		_ = v
	}
	_ = x.Harness
	_ = p25.Config{Name: x.Name, Listen: x.Listen, Advertise: x.Advertise, Seeds: x.Seeds, Symmetric: x.Symmetric, Discovery: x.Discovery, Expect: x.Expect, FoundAlone: x.FoundAlone, Roles: x.Roles, Zone: x.Zone, Version: x.Version, Meta: x.Meta, TLS: x.TLS, TLSFiles: x.TLSFiles, JoinSecrets: x.JoinSecrets, JoinSecretFile: x.JoinSecretFile, Plaintext: x.Plaintext, Expose: x.Expose, Transport: x.Transport, Services: x.Services, Gossip: x.Gossip, GossipFanout: x.GossipFanout, Settings: x.Settings, ReportIslands: x.ReportIslands, Downing: x.Downing, MinMembers: x.MinMembers, MinByRole: x.MinByRole, Timing: x.Timing, LeaveTimeout: x.LeaveTimeout, StopWhenRemoved: x.StopWhenRemoved, Logger: x.Logger, Harness: x.Harness}
}
func _() {
	{
		var v error = p25.ErrInterrupted
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrNotMember
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrRemoved
		_ = v
	}
}
func _() {
	{
		var v error = p25.ErrStopped
		_ = v
	}
}
func _(x p25.Event) {
	_ = x
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v p25.Phase = p25.HandedOver
		_ = v
	}
}
func _(x *p25.IslandDetected) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v p10.Identity = x.Other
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
	_ = p25.IslandDetected{By: x.By, Other: x.Other, Size: x.Size, Own: x.Own, Plan: x.Plan}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.LeaderChanged) {
	_ = x
	{
		var v string = x.Leader
		_ = v
	}
	_ = p25.LeaderChanged{Leader: x.Leader}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.Member) {
	_ = x
	{
		var v p10.Node = x.Node
		_ = v
	}
	{
		var v p10.Status = x.Status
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
		var v p10.Info = x.Info
		_ = v
	}
	_ = p25.Member{Node: x.Node, Status: x.Status, Reachable: x.Reachable, UpNumber: x.UpNumber, Info: x.Info}
	{
		var v func(o p10.Node) int = x.Compare
		_ = v
	}
	{
		var v func() bool = x.IsZero
		_ = v
	}
	{
		var v func(o p18.Member) bool = x.Older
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
func _(x *p25.MemberChanged) {
	_ = x
	{
		var v p18.Member = x.Member
		_ = v
	}
	{
		var v p10.Status = x.Previous
		_ = v
	}
	_ = p25.MemberChanged{Member: x.Member, Previous: x.Previous}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.Node) {
	_ = x
	_ = p25.Node{}
	{
		var v func(name string, s p25.Attached) error = x.Attach
		_ = v
	}
	{
		var v func(name string) p25.Attached = x.Attachment
		_ = v
	}
	{
		var v func() error = x.Close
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
		var v func(ctx p2.Context) p11.Seq[p25.Event] = x.Events
		_ = v
	}
	{
		var v func(names ...string) = x.Expose
		_ = v
	}
	{
		var v func(kind string) error = x.Host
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
		var v func(p p25.Phase, name string, task func(ctx p2.Context) error) (cancel func()) = x.OnLeave
		_ = v
	}
	{
		var v func(service string) = x.Poke
		_ = v
	}
	{
		var v func(to p10.Node, service string, payload []byte) = x.Post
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
		var v func(ctx p2.Context) error = x.Run
		_ = v
	}
	{
		var v func() p25.Member = x.Self
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Shutdown
		_ = v
	}
	{
		var v func() *p3.System = x.System
		_ = v
	}
	{
		var v func() p18.Timing = x.Timing
		_ = v
	}
	{
		var v func() p21.Stats = x.TransportStats
		_ = v
	}
	{
		var v func() p25.View = x.View
		_ = v
	}
	{
		var v func(ctx p2.Context) error = x.Yield
		_ = v
	}
}
func _(x *p25.Phase) {
	_ = x
	{
		var v int = (int)(*x)
		_ = p25.Phase(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.ReachabilityChanged) {
	_ = x
	{
		var v p18.Member = x.Member
		_ = v
	}
	_ = p25.ReachabilityChanged{Member: x.Member}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.RefusedError) {
	_ = x
	{
		var v string = x.By
		_ = v
	}
	{
		var v string = x.Reason
		_ = v
	}
	_ = p25.RefusedError{By: x.By, Reason: x.Reason}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _(x *p25.SelfRemoved) {
	_ = x
	{
		var v string = x.Cause
		_ = v
	}
	_ = p25.SelfRemoved{Cause: x.Cause}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x p25.Service) {
	_ = x
	{
		var v func(n *p25.Node) error = x.Install
		_ = v
	}
}

type impl499 struct{}

func (impl499) Install(n *p25.Node) error { panic(0) }
func _()                                  { var _ p25.Service = impl499{} }
func _(x *p25.Snapshot) {
	_ = x
	{
		var v p10.Identity = x.Identity
		_ = v
	}
	{
		var v p10.Node = x.Self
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
		var v p18.Lease = x.Lease
		_ = v
	}
	{
		var v bool = x.Shutdown
		_ = v
	}
	{
		var v []p18.Member = x.Members
		_ = v
	}
	{
		var v []p18.RoleLeader = x.RoleLeaders
		_ = v
	}
	_ = p25.Snapshot{Identity: x.Identity, Self: x.Self, Leader: x.Leader, Converged: x.Converged, View: x.View, Open: x.Open, Lease: x.Lease, Shutdown: x.Shutdown, Members: x.Members, RoleLeaders: x.RoleLeaders}
	{
		var v func() []p18.Member = x.ByAge
		_ = v
	}
	{
		var v func(role string) string = x.LeaderOf
		_ = v
	}
	{
		var v func(role string) (oldest p18.Member, ok bool) = x.Oldest
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, cfg p25.Config) (*p25.Node, error) = p25.Start
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context) (first p2.Context, second <-chan struct{}, release func()) = p25.UntilSignal
		_ = v
	}
}
func _(x *p25.View) {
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
		var v []p25.Member = x.Members
		_ = v
	}
	_ = p25.View{ClusterID: x.ClusterID, Leader: x.Leader, Converged: x.Converged, Members: x.Members}
}
func _(x *p25.ViewActive) {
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
		var v []p18.Member = x.Members
		_ = v
	}
	_ = p25.ViewActive{Number: x.Number, Leader: x.Leader, Shutdown: x.Shutdown, Members: x.Members}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p25.WaitingError) {
	_ = x
	{
		var v string = x.For
		_ = v
	}
	{
		var v error = x.Cause
		_ = v
	}
	_ = p25.WaitingError{For: x.For, Cause: x.Cause}
	{
		var v func() string = x.Error
		_ = v
	}
	{
		var v func() error = x.Unwrap
		_ = v
	}
}
func _(x *p27.Network) {
	_ = x
	_ = p27.Network{}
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
		var v func(ctx p2.Context, from string, address string) (p22.Conn, error) = x.Dial
		_ = v
	}
	{
		var v func(from string) func(ctx p2.Context, address string) (p22.Conn, error) = x.Dialer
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
		var v func(address string) (p22.Listener, error) = x.Listen
		_ = v
	}
	{
		var v func(a string, b string) = x.Reset
		_ = v
	}
	{
		var v func(from string, to string, d p4.Duration) = x.Slow
		_ = v
	}
}
func _() {
	{
		var v func() *p27.Network = p27.New
		_ = v
	}
}
func _(x *p28.Kit) {
	_ = x
	{
		var v *p7.T = x.T
		_ = v
	}
	_ = p28.Kit{T: x.T}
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
		var v func(i int) *p25.Node = x.Node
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
		var v func(a int, b int, d p4.Duration) = x.Slow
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
		var v func(t *p7.T, n int, cfg func(i int) p25.Config, f func(k *p28.Kit)) = p28.Run
		_ = v
	}
}
func _() {
	const _ = p29.Account
	_ = p29.Account + ""
}
func _() {
	{
		var v func(ca string) (*p30.Client, error) = p29.Client
		_ = v
	}
}
func _(x *p29.Pod) {
	_ = x
	{
		var v string = x.API
		_ = v
	}
	{
		var v string = x.Account
		_ = v
	}
	_ = p29.Pod{API: x.API, Account: x.Account}
	{
		var v func(name string) (string, error) = x.Secret
		_ = v
	}
	{
		var v func() (*p31.URL, error) = x.Server
		_ = v
	}
}
func _() {
	{
		var v func(status string, body []byte) error = p29.Refusal
		_ = v
	}
}
func _(x *p29.Source) {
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
	_ = p29.Source{Service: x.Service, Selector: x.Selector, Port: x.Port, Namespace: x.Namespace, API: x.API, Account: x.Account}
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
func _() {
	{
		var v error = p32.ErrConfig
		_ = v
	}
}
func _(x *p32.Register) {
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
	_ = p32.Register{Name: x.Name, Namespace: x.Namespace, API: x.API, Account: x.Account}
	{
		var v func() = x.Close
		_ = v
	}
	{
		var v func(ctx p2.Context) (p20.Record, error) = x.Load
		_ = v
	}
	{
		var v func(ctx p2.Context, old p20.Record, next p20.Record) error = x.Swap
		_ = v
	}
}
func _() {
	{
		var v func() *p33.Set = p33.All
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, rows []p33.Shard) []byte = p33.AppendRows
		_ = v
	}
}
func _() {
	{
		var v func(s string) uint16 = p33.CRC16
		_ = v
	}
}
func _() {
	const _ = p33.Count
}
func _(x *p33.Digest) {
	_ = x
	{
		var v [64]uint64 = ([64]uint64)(*x)
		_ = p33.Digest(v)
	}
}
func _() {
	{
		var v error = p33.ErrEncoding
		_ = v
	}
}
func _() {
	{
		var v error = p33.ErrRows
		_ = v
	}
}
func _() {
	const _ = p33.MaxEncoded
}
func _() {
	const _ = p33.MaxReplicas
}
func _(x *p33.Member) {
	_ = x
	{
		var v p33.Node = x.Node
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
	_ = p33.Member{Node: x.Node, Zone: x.Zone, Weight: x.Weight}
}
func _(x *p33.Movement) {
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
		var v p33.Node = x.From
		_ = v
	}
	{
		var v p33.Node = x.To
		_ = v
	}
	_ = p33.Movement{First: x.First, Last: x.Last, From: x.From, To: x.To}
}
func _() {
	{
		var v func(from [][]p33.Node, to [][]p33.Node) []p33.Movement = p33.Movements
		_ = v
	}
}
func _() {
	{
		var v func(p p33.Planner, units int) *p33.Placed = p33.NewPlaced
		_ = v
	}
}
func _() {
	{
		var v func(shards int) *p33.Table = p33.NewTable
		_ = v
	}
}
func _(x *p33.Node) {
	_ = x
	{
		var v string = (string)(*x)
		_ = p33.Node(v)
	}
}
func _() {
	{
		var v func(key string) uint16 = p33.Of
		_ = v
	}
}
func _() {
	{
		var v func(b []byte, shards int) ([]p33.Shard, error) = p33.ParseRows
		_ = v
	}
}
func _(x *p33.Placed) {
	_ = x
	_ = p33.Placed{}
	{
		var v func(members []p33.Member) (p33.Placement, []p33.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p33.Node = x.Replicas
		_ = v
	}
}
func _(x p33.Placement) {
	_ = x
	{
		var v func(members []p33.Member) (p33.Placement, []p33.Movement) = x.Next
		_ = v
	}
	{
		var v func(key string) []p33.Node = x.Replicas
		_ = v
	}
}

type impl535 struct{}

func (impl535) Next(members []p33.Member) (p33.Placement, []p33.Movement) { panic(0) }
func (impl535) Replicas(key string) []p33.Node                            { panic(0) }
func _()                                                                  { var _ p33.Placement = impl535{} }
func _(x *p33.Planner) {
	_ = x
	{
		var v int = x.Copies
		_ = v
	}
	_ = p33.Planner{Copies: x.Copies}
	{
		var v func(current [][]p33.Node, members []p33.Member) [][]p33.Node = x.Plan
		_ = v
	}
}
func _(x *p33.Range) {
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
		var v p33.Shard = x.Shard
		_ = v
	}
	_ = p33.Range{First: x.First, Last: x.Last, Shard: x.Shard}
}
func _() {
	{
		var v func(current [][]p33.Node, load []uint64, members []p33.Member) [][]p33.Node = p33.Relieve
		_ = v
	}
}
func _(x *p33.Set) {
	_ = x
	_ = p33.Set{}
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
		var v func() *p33.Set = x.Clone
		_ = v
	}
	{
		var v func() bool = x.Empty
		_ = v
	}
	{
		var v func(o *p33.Set) bool = x.Equal
		_ = v
	}
	{
		var v func(n int) *p33.Set = x.First
		_ = v
	}
	{
		var v func(slot uint16) bool = x.Has
		_ = v
	}
	{
		var v func(o *p33.Set) = x.Intersect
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
		var v func() p11.Seq2[uint16, uint16] = x.Ranges
		_ = v
	}
	{
		var v func(slot uint16) = x.Remove
		_ = v
	}
	{
		var v func() p11.Seq[uint16] = x.Slots
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
	{
		var v func(o *p33.Set) = x.Subtract
		_ = v
	}
	{
		var v func(o *p33.Set) = x.Union
		_ = v
	}
	{
		var v func(b []byte) error = x.UnmarshalBinary
		_ = v
	}
}
func _() {
	{
		var v func(list ...uint16) *p33.Set = p33.SetOf
		_ = v
	}
}
func _(x *p33.Shard) {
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
		var v p33.Node = x.Primary
		_ = v
	}
	{
		var v []p33.Node = x.Replicas
		_ = v
	}
	{
		var v string = x.Zone
		_ = v
	}
	_ = p33.Shard{ID: x.ID, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, Zone: x.Zone}
	{
		var v func(o p33.Shard) bool = x.Equal
		_ = v
	}
}
func _(x *p33.Table) {
	_ = x
	_ = p33.Table{}
	{
		var v func(of p33.Digest) []p33.Shard = x.Delta
		_ = v
	}
	{
		var v func() p33.Digest = x.Digest
		_ = v
	}
	{
		var v func(slot uint16) p33.Shard = x.Lookup
		_ = v
	}
	{
		var v func(rows ...p33.Shard) int = x.Merge
		_ = v
	}
	{
		var v func() []p33.Range = x.Ranges
		_ = v
	}
	{
		var v func() []p33.Shard = x.Rows
		_ = v
	}
	{
		var v func(id uint16) p33.Shard = x.Shard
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
		var v func(version uint64) []p33.Shard = x.Since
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
		var v func(key string) string = p33.Tag
		_ = v
	}
}
func _() {
	{
		var v func(entities int) p34.Option = p34.AtMost
		_ = v
	}
}
func _(x *p34.Change) {
	_ = x
	{
		var v []p33.Member = x.Join
		_ = v
	}
	{
		var v []string = x.Leave
		_ = v
	}
	_ = p34.Change{Join: x.Join, Leave: x.Leave}
}
func _() {
	{
		var v func(n *p25.Node, kind string, slot uint16) int = p34.CountInSlot
		_ = v
	}
}
func _(x *p34.Counts) {
	_ = x
	{
		var v []p34.KindCounts = x.Kinds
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
	_ = p34.Counts{Kinds: x.Kinds, Waiting: x.Waiting, Forwarded: x.Forwarded, Moved: x.Moved, Expired: x.Expired, Passivated: x.Passivated, Corrected: x.Corrected}
}
func _() {
	{
		var v error = p34.ErrBadID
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
		var v error = p34.ErrNoHome
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrNobody
		_ = v
	}
}
func _() {
	{
		var v error = p34.ErrNotInstalled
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
		var v func(ctx p2.Context, n *p25.Node) p11.Seq[p34.Progress] = p34.Events
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, id string) string = p34.Home
		_ = v
	}
}
func _[M any]() {
	{
		var v func(k p3.Kind[M], opts ...p34.Option) p25.Service = p34.Host[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string) func(yield func(string) bool) = p34.IDs
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, slot uint16, limit int) []string = p34.IDsInSlot
		_ = v
	}
}
func _(x *p34.KindCounts) {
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
	_ = p34.KindCounts{Kind: x.Kind, Slots: x.Slots, Entities: x.Entities}
}
func _() {
	{
		var v func(n *p25.Node, kind string, id string) p34.Location = p34.Locate
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, slot uint16) p34.Location = p34.LocateSlot
		_ = v
	}
}
func _(x *p34.Location) {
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
	_ = p34.Location{Slot: x.Slot, Address: x.Address, Epoch: x.Epoch, Local: x.Local, Moving: x.Moving}
}
func _(x p34.Mover) {
	_ = x
	{
		var v func(p35.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p35.Message, error) = x.Snapshot
		_ = v
	}
}

type impl563 struct{}

func (impl563) Restore(p35.Message) error      { panic(0) }
func (impl563) Snapshot() (p35.Message, error) { panic(0) }
func _()                                       { var _ p34.Mover = impl563{} }
func _() {
	{
		var v func(role string) p34.Option = p34.OnRole
		_ = v
	}
}
func _(x p34.Option) {
	_ = x
}
func _() {
	{
		var v func(idle p4.Duration) p34.Option = p34.PassivateAfter
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, c p34.Change) []p33.Movement = p34.Preview
		_ = v
	}
}
func _(x *p34.Progress) {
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
		var v p4.Time = x.Began
		_ = v
	}
	{
		var v p4.Duration = x.Took
		_ = v
	}
	{
		var v p4.Duration = x.ETA
		_ = v
	}
	_ = p34.Progress{Kind: x.Kind, Plan: x.Plan, Total: x.Total, Left: x.Left, Bytes: x.Bytes, Began: x.Began, Took: x.Took, ETA: x.ETA}
}
func _() {
	{
		var v func() p25.Service = p34.Proxy
		_ = v
	}
}
func _(x *p34.Range) {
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
	_ = p34.Range{First: x.First, Last: x.Last, Address: x.Address, UID: x.UID, Epoch: x.Epoch}
}
func _[M any]() {
	{
		var v func(n *p25.Node, k p3.Kind[M], id string) p3.Ref[M] = p34.Ref[M]
		_ = v
	}
}
func _() {
	{
		var v func() p34.Option = p34.Remember
		_ = v
	}
}
func _(x *p34.Settings) {
	_ = x
	{
		var v int = x.Moves
		_ = v
	}
	{
		var v p4.Duration = x.Rebalance
		_ = v
	}
	_ = p34.Settings{Moves: x.Moves, Rebalance: x.Rebalance}
	{
		var v func(n *p25.Node) error = x.Install
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node) p34.Counts = p34.Stats
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string) []p34.Range = p34.Table
		_ = v
	}
}
func _() {
	const _ = p34.WeightKey
	_ = p34.WeightKey + ""
}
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
	_ = p36.Memory{Fault: x.Fault}
	{
		var v func(ops []p36.Op, sync bool) error = x.Apply
		_ = v
	}
	{
		var v func() error = x.Close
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

type impl584 struct{}

func (impl584) Apply(ops []p36.Op, sync bool) error                                        { panic(0) }
func (impl584) Close() error                                                               { panic(0) }
func (impl584) Range(from []byte, to []byte, f func(key []byte, value []byte) error) error { panic(0) }
func _()                                                                                   { var _ p36.Store = impl584{} }
func _() {
	{
		var v func(n int) p37.Option = p37.MaxSize
		_ = v
	}
}
func _() {
	{
		var v func(dir string, opts ...p37.Option) (*p37.Store, error) = p37.Open
		_ = v
	}
}
func _(x *p37.Option) {
	_ = x
	{
		var v func(*p37.Store) = (func(*p37.Store))(*x)
		_ = p37.Option(v)
	}
}
func _(x *p37.Store) {
	_ = x
	_ = p37.Store{}
	{
		var v func(ops []p36.Op, _ bool) error = x.Apply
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
		var v p38.Level = p38.All
		_ = v
	}
}
func _(x p38.AnyKind) {
	_ = x
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _[R any]() {
	{
		var v func(ctx p2.Context, e p3.Envelope) (R, error) = p38.Ask[R]
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.Async
		_ = v
	}
}
func _[M any](x p38.Behavior[M]) {
	_ = x
	{
		var v func(c *p38.Context, m M) error = x.Receive
		_ = v
	}
}

type impl593[M any] struct{}

func (impl593[M]) Receive(c *p38.Context, m M) error { panic(0) }
func _[M any]()                                      { var _ p38.Behavior[M] = impl593[M]{} }
func _(x *p38.Config) {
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
		var v p4.Duration = x.Rebuild
		_ = v
	}
	{
		var v p4.Duration = x.Idle
		_ = v
	}
	{
		var v int = x.MaxLive
		_ = v
	}
	{
		var v p4.Duration = x.MaxWait
		_ = v
	}
	_ = p38.Config{Store: x.Store, Standby: x.Standby, Shards: x.Shards, Replicas: x.Replicas, Expect: x.Expect, Rebuild: x.Rebuild, Idle: x.Idle, MaxLive: x.MaxLive, MaxWait: x.MaxWait}
}
func _(x *p38.Context) {
	_ = x
	_ = p38.Context{}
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
		var v func(l p38.Level) = x.Level
		_ = v
	}
	{
		var v func() *p5.Logger = x.Log
		_ = v
	}
	{
		var v func(ev p35.Message) error = x.Persist
		_ = v
	}
	{
		var v func(answer any) = x.Reply
		_ = v
	}
	{
		var v func() *p3.System = x.System
		_ = v
	}
	{
		var v func(f func()) = x.Then
		_ = v
	}
	{
		var v func() = x.Unchanged
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, slot uint16) (int, error) = p38.Count
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrBadID
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrForeignStore
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrFull
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrNoPrimary
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrNoReplica
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrNotDone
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
		var v error = p38.ErrStandby
		_ = v
	}
}
func _() {
	{
		var v error = p38.ErrStopped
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
		var v func(cfg p38.Config, kinds ...p38.AnyKind) p25.Service = p38.Host
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, slot uint16) ([]string, error) = p38.Keys
		_ = v
	}
}
func _[M any](x *p38.Kind[M]) {
	_ = x
	{
		var v string = x.Name
		_ = v
	}
	{
		var v func(id string) p38.Behavior[M] = x.New
		_ = v
	}
	{
		var v p38.Level = x.Level
		_ = v
	}
	{
		var v int = x.SnapshotEvery
		_ = v
	}
	_ = p38.Kind[M]{Name: x.Name, New: x.New, Level: x.Level, SnapshotEvery: x.SnapshotEvery}
	{
		var v func() string = x.KindName
		_ = v
	}
}
func _(x *p38.Level) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p38.Level(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _[M any]() {
	{
		var v func(name string, new func(id string) p38.Behavior[M]) p38.Kind[M] = p38.NewKind[M]
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, id string, into p35.Message) (bool, error) = p38.Peek
		_ = v
	}
}
func _() {
	{
		var v func(cfg p38.Config, kinds ...p38.AnyKind) p25.Service = p38.Proxy
		_ = v
	}
}
func _() {
	{
		var v p38.Level = p38.Quorum
		_ = v
	}
}
func _[M any]() {
	{
		var v func(n *p25.Node, k p38.Kind[M], id string) p3.Ref[M] = p38.Ref[M]
		_ = v
	}
}
func _(x *p38.Row) {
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
		var v string = x.To
		_ = v
	}
	_ = p38.Row{Shard: x.Shard, First: x.First, Last: x.Last, Epoch: x.Epoch, Primary: x.Primary, Replicas: x.Replicas, To: x.To}
}
func _() {
	{
		var v func(n *p25.Node, slot uint16) (p38.Row, error) = p38.RowOf
		_ = v
	}
}
func _(x p38.Sourced) {
	_ = x
	{
		var v func(event p35.Message) error = x.Apply
		_ = v
	}
	{
		var v func(state p35.Message) error = x.Restore
		_ = v
	}
	{
		var v func() (p35.Message, error) = x.Snapshot
		_ = v
	}
}

type impl619 struct{}

func (impl619) Apply(event p35.Message) error   { panic(0) }
func (impl619) Restore(state p35.Message) error { panic(0) }
func (impl619) Snapshot() (p35.Message, error)  { panic(0) }
func _()                                        { var _ p38.Sourced = impl619{} }
func _(x p38.Stateful) {
	_ = x
	{
		var v func() p35.Message = x.State
		_ = v
	}
}

type impl620 struct{}

func (impl620) State() p35.Message { panic(0) }
func _()                           { var _ p38.Stateful = impl620{} }
func _(x *p38.Status) {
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
		var v []int = x.Failed
		_ = v
	}
	_ = p38.Status{Node: x.Node, Store: x.Store, Founded: x.Founded, Waiting: x.Waiting, Fault: x.Fault, StoreFault: x.StoreFault, Failed: x.Failed}
}
func _() {
	{
		var v func(n *p25.Node) (p38.Status, error) = p38.StatusOf
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node) ([]p38.Row, error) = p38.Table
		_ = v
	}
}
func _() {
	{
		var v func(n *p25.Node, kind string, replicas bool) (int, error) = p38.Total
		_ = v
	}
}
func _() {
	{
		var v func(ctx p2.Context, n *p25.Node, slot uint16, to string) error = p38.Transfer
		_ = v
	}
}
func _(x *p39.Open) {
	_ = x
	{
		var v func(t *p7.T) (s p36.Store, again func() p36.Store) = (func(t *p7.T) (s p36.Store, again func() p36.Store))(*x)
		_ = p39.Open(v)
	}
}
func _() {
	{
		var v func(t *p7.T, open p39.Open) = p39.Run
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p40.Address
		_ = v
	}
}
func _() {
	{
		var v func(id int) string = p40.Alias
		_ = v
	}
}
func _(x *p40.Config) {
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
		var v p18.Timing = x.Timing
		_ = v
	}
	{
		var v p40.Link = x.Link
		_ = v
	}
	{
		var v int = x.Tail
		_ = v
	}
	{
		var v p12.Strategy = x.Downing
		_ = v
	}
	{
		var v p4.Duration = x.Timeout
		_ = v
	}
	{
		var v p4.Duration = x.Drain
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
		var v p4.Duration = x.Rejoin
		_ = v
	}
	{
		var v p4.Duration = x.Skew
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
		var v p17.Set = x.Without
		_ = v
	}
	{
		var v int = x.Watch
		_ = v
	}
	_ = x.New
	{
		var v func(p40.Sight) = x.Seen
		_ = v
	}
	{
		var v p8.Writer = x.Transcript
		_ = v
	}
	_ = p40.Config{Seed: x.Seed, Name: x.Name, Seeds: x.Seeds, Timing: x.Timing, Link: x.Link, Tail: x.Tail, Downing: x.Downing, Timeout: x.Timeout, Drain: x.Drain, Fanout: x.Fanout, MinMembers: x.MinMembers, MaxMessage: x.MaxMessage, Rejoin: x.Rejoin, Skew: x.Skew, Drift: x.Drift, Symmetric: x.Symmetric, ReportIslands: x.ReportIslands, Sealed: x.Sealed, Without: x.Without, Watch: x.Watch, New: x.New, Seen: x.Seen, Transcript: x.Transcript}
}
func _(x *p40.Day) {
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
		var v p4.Duration = x.Length
		_ = v
	}
	{
		var v float64 = x.Loss
		_ = v
	}
	{
		var v p4.Duration = x.Delay
		_ = v
	}
	{
		var v p4.Duration = x.Every
		_ = v
	}
	{
		var v p4.Duration = x.Stall
		_ = v
	}
	{
		var v p18.Timing = x.Timing
		_ = v
	}
	_ = p40.Day{Seed: x.Seed, Nodes: x.Nodes, Length: x.Length, Loss: x.Loss, Delay: x.Delay, Every: x.Every, Stall: x.Stall, Timing: x.Timing}
	{
		var v func(told func(p40.DayReport)) (p40.DayReport, error) = x.Run
		_ = v
	}
}
func _(x *p40.DayReport) {
	_ = x
	{
		var v p4.Duration = x.Passed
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
	_ = p40.DayReport{Passed: x.Passed, Stalls: x.Stalls, Unreachable: x.Unreachable, Removed: x.Removed, Leaders: x.Leaders, Packets: x.Packets, Events: x.Events}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v error = p40.ErrCommand
		_ = v
	}
}
func _(x *p40.Failure) {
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
		var v p4.Duration = x.At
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
	_ = p40.Failure{Invariant: x.Invariant, Detail: x.Detail, Seed: x.Seed, At: x.At, Event: x.Event, Tail: x.Tail}
	{
		var v func() string = x.Error
		_ = v
	}
}
func _() {
	{
		var v func(address string) int = p40.ID
		_ = v
	}
}
func _() {
	{
		var v func() []p10.Pair = p40.Invariants
		_ = v
	}
}
func _(x *p40.Link) {
	_ = x
	{
		var v p4.Duration = x.Min
		_ = v
	}
	{
		var v p4.Duration = x.Max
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
	_ = p40.Link{Min: x.Min, Max: x.Max, Loss: x.Loss, Duplicate: x.Duplicate, Reorder: x.Reorder}
}
func _(x p40.Machine) {
	_ = x
	{
		var v func() uint64 = x.Changes
		_ = v
	}
	{
		var v func() p18.Inspection = x.InspectViews
		_ = v
	}
	{
		var v func() p18.Lease = x.Lease
		_ = v
	}
	{
		var v func() p18.Snapshot = x.Outline
		_ = v
	}
	_ = x.Ready
	{
		var v func() p18.Snapshot = x.Snapshot
		_ = v
	}
	_ = x.Step
	{
		var v func(now p4.Time) = x.Tick
		_ = v
	}
}
func _() {
	{
		var v func(cfg p40.Config) *p40.Sim = p40.New
		_ = v
	}
}
func _(x *p40.Outcome) {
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
		var v p4.Duration = x.Time
		_ = v
	}
	_ = p40.Outcome{Text: x.Text, Hash: x.Hash, Events: x.Events, Packets: x.Packets, Time: x.Time}
}
func _() {
	{
		var v func(text string) p40.Script = p40.ParseScript
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64, nodes int) p40.Script = p40.Random
		_ = v
	}
}
func _(x *p40.Script) {
	_ = x
	_ = p40.Script{}
	{
		var v func(cfg p40.Config) (p40.Outcome, error) = x.Run
		_ = v
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _() {
	{
		var v func(sc p40.Script, cfg p40.Config) p40.Script = p40.Shrink
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p40.Script = p40.Siege
		_ = v
	}
}
func _() {
	{
		var v func(seed uint64) p40.Script = p40.SiegeOfLease
		_ = v
	}
}
func _(x *p40.Sight) {
	_ = x
	{
		var v p4.Duration = x.At
		_ = v
	}
	{
		var v int = x.Node
		_ = v
	}
	{
		var v p18.Snapshot = x.Snapshot
		_ = v
	}
	{
		var v string = x.Action
		_ = v
	}
	_ = p40.Sight{At: x.At, Node: x.Node, Snapshot: x.Snapshot, Action: x.Action}
}
func _(x *p40.Sim) {
	_ = x
	_ = p40.Sim{}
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
		var v func(id int, info p10.Info) error = x.Describe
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
		var v func(d p4.Duration) error = x.Finish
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
		var v func(id int) (p18.Lease, bool) = x.Lease
		_ = v
	}
	{
		var v func(id int) error = x.Leave
		_ = v
	}
	{
		var v func() p4.Duration = x.Now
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
		var v func(d p4.Duration) = x.Run
		_ = v
	}
	{
		var v func(from int, to int, l p40.Link) = x.SetLink
		_ = v
	}
	{
		var v func(l p40.Link) = x.SetLinks
		_ = v
	}
	{
		var v func(d p4.Duration) bool = x.Settle
		_ = v
	}
	{
		var v func(at int) error = x.Shutdown
		_ = v
	}
	{
		var v func(id int, d p4.Duration) = x.Slow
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
}
func _() {
	{
		var v p42.Way = p42.Delegate
		_ = v
	}
}
func _() {
	{
		var v func(nodes int, fanout int) (rounds int, messages int) = p42.Exact
		_ = v
	}
}
func _(x *p42.Figure) {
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
	_ = p42.Figure{Mean: x.Mean, SD: x.SD, Max: x.Max}
}
func _() {
	{
		var v func(s p42.Setup) *p42.Reference = p42.Find
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.HopByHop
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.Memberlist
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.Memory
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.Random
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.Recall
		_ = v
	}
}
func _(x *p42.Reference) {
	_ = x
	{
		var v p42.Way = x.Way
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
	_ = p42.Reference{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Total: x.Total}
	{
		var v func(s p42.Summary) error = x.Check
		_ = v
	}
}
func _() {
	{
		var v func() []p42.Reference = p42.References
		_ = v
	}
}
func _() {
	{
		var v func(s p42.Setup, seed uint64, runs int) p42.Summary = p42.Repeat
		_ = v
	}
}
func _(x *p42.Result) {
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
	_ = p42.Result{Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Live: x.Live, Untold: x.Untold, Repairs: x.Repairs}
}
func _() {
	{
		var v func(s p42.Setup, seed uint64, number uint64) p42.Result = p42.Run
		_ = v
	}
}
func _() {
	{
		var v p42.Way = p42.SeenSet
		_ = v
	}
}
func _(x *p42.Setup) {
	_ = x
	{
		var v p42.Way = x.Way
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
	_ = p42.Setup{Way: x.Way, Nodes: x.Nodes, Fanout: x.Fanout, Loss: x.Loss, Dead: x.Dead, Fatal: x.Fatal}
}
func _(x *p42.Summary) {
	_ = x
	{
		var v p42.Setup = x.Setup
		_ = v
	}
	{
		var v int = x.Runs
		_ = v
	}
	{
		var v p42.Figure = x.Rounds
		_ = v
	}
	{
		var v p42.Figure = x.Messages
		_ = v
	}
	{
		var v p42.Figure = x.Silence
		_ = v
	}
	{
		var v p42.Figure = x.Total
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
	_ = p42.Summary{Setup: x.Setup, Runs: x.Runs, Rounds: x.Rounds, Messages: x.Messages, Silence: x.Silence, Total: x.Total, Untold: x.Untold, Short: x.Short}
}
func _(x *p42.Way) {
	_ = x
	{
		var v uint8 = (uint8)(*x)
		_ = p42.Way(v)
	}
	{
		var v func() string = x.String
		_ = v
	}
}
func _(x *p43.Config) {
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
		var v p43.Queue = x.Queue
		_ = v
	}
	{
		var v p4.Duration = x.Resend
		_ = v
	}
	{
		var v p4.Duration = x.ResendMax
		_ = v
	}
	_ = p43.Config{Buffer: x.Buffer, MaxMessage: x.MaxMessage, Queue: x.Queue, Resend: x.Resend, ResendMax: x.ResendMax}
}
func _(x *p43.Confirmation) {
	_ = x
	_ = p43.Confirmation{}
	{
		var v func() = x.Confirm
		_ = v
	}
}
func _[M p35.Message]() {
	{
		var v func(new func() p43.Handler[M], cfg p43.ConsumerConfig) func() p3.Behavior[any] = p43.Consumer[M]
		_ = v
	}
}
func _(x *p43.ConsumerConfig) {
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
		var v p4.Duration = x.Forget
		_ = v
	}
	_ = p43.ConsumerConfig{Window: x.Window, Producers: x.Producers, Forget: x.Forget}
	{
		var v func() error = x.Validate
		_ = v
	}
}
func _(x *p43.Context) {
	_ = x
	_ = p43.Context{}
	{
		var v func() p2.Context = x.Context
		_ = v
	}
	{
		var v func() p43.Confirmation = x.Hold
		_ = v
	}
	{
		var v func() *p5.Logger = x.Log
		_ = v
	}
	{
		var v func() string = x.Producer
		_ = v
	}
	{
		var v func() p3.Ref[any] = x.Self
		_ = v
	}
	{
		var v func() uint64 = x.Seq
		_ = v
	}
	{
		var v func() *p3.System = x.System
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrClosed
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
		var v error = p43.ErrNotPool
		_ = v
	}
}
func _() {
	{
		var v error = p43.ErrTooLarge
		_ = v
	}
}
func _[M p35.Message]() {
	{
		var v func(f func(*p43.Context, M) error) func() p43.Handler[M] = p43.Func[M]
		_ = v
	}
}
func _[M p35.Message](x p43.Handler[M]) {
	_ = x
	{
		var v func(c *p43.Context, m M) error = x.Handle
		_ = v
	}
}

type impl677[M p35.Message] struct{}

func (impl677[M]) Handle(c *p43.Context, m M) error { panic(0) }
func _[M p35.Message]()                             { var _ p43.Handler[M] = impl677[M]{} }
func _(x *p43.MemoryQueue) {
	_ = x
	_ = p43.MemoryQueue{}
	{
		var v func(seq uint64, message []byte) error = x.Append
		_ = v
	}
	{
		var v func(seq uint64) error = x.Confirm
		_ = v
	}
	{
		var v func() (p43.State, error) = x.Open
		_ = v
	}
}
func _() {
	{
		var v func() *p43.MemoryQueue = p43.NewMemoryQueue
		_ = v
	}
}
func _[M p35.Message]() {
	{
		var v func(sys *p3.System, id string, cfg p43.Config) (*p43.Producer[M], error) = p43.NewPool[M]
		_ = v
	}
}
func _[M p35.Message]() {
	{
		var v func(sys *p3.System, id string, to p3.Addressable, cfg p43.Config) (*p43.Producer[M], error) = p43.NewProducer[M]
		_ = v
	}
}
func _() {
	{
		var v func() uint64 = p43.NewStream
		_ = v
	}
}
func _[M p35.Message](x *p43.Producer[M]) {
	_ = x
	_ = p43.Producer[M]{}
	{
		var v func(ctx p2.Context, worker p3.Addressable) error = x.AddWorker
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
		var v func(ctx p2.Context, worker p3.Addressable) error = x.RemoveWorker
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
func _(x p43.Queue) {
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
		var v func() (p43.State, error) = x.Open
		_ = v
	}
}

type impl684 struct{}

func (impl684) Append(seq uint64, message []byte) error { panic(0) }
func (impl684) Confirm(seq uint64) error                { panic(0) }
func (impl684) Open() (p43.State, error)                { panic(0) }
func _()                                                { var _ p43.Queue = impl684{} }
func _(x *p43.State) {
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
	_ = p43.State{Stream: x.Stream, Epoch: x.Epoch, Confirmed: x.Confirmed, Unconfirmed: x.Unconfirmed}
}
func _[M p35.Message, A any]() {
	{
		var v func(p *p43.Producer[M], to p3.Ref[A], m A) error = p43.WhenRoom[M, A]
		_ = v
	}
}
func _() {
	{
		var v func(t *p7.T, fresh func(t *p7.T) (open func() p43.Queue)) = p44.Run
		_ = v
	}
}
func _(x *p45.Codec) {
	_ = x
	_ = p45.Codec{}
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
		var v error = p45.ErrTooLong
		_ = v
	}
}
func _() {
	{
		var v func() *p45.Codec = p45.New
		_ = v
	}
}
func _(x *p46.Source) {
	_ = x
	{
		var v string = x.URL
		_ = v
	}
	{
		var v p30.Header = x.Header
		_ = v
	}
	{
		var v *p30.Client = x.Client
		_ = v
	}
	_ = p46.Source{URL: x.URL, Header: x.Header, Client: x.Client}
	{
		var v func(ctx p2.Context) ([]string, error) = x.Discover
		_ = v
	}
}
