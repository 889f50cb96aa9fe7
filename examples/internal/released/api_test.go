// Code generated from the exported names of all releases by examples/internal/released/record. DO NOT EDIT.

//lint:file-ignore SA1019 programs of a release use names that were deprecated later

package released_test

import (
	context "context"
	tls "crypto/tls"
	actor2 "github.com/asynkron/protoactor-go/actor"
	cmp "github.com/google/go-cmp/cmp"
	pgx "github.com/jackc/pgx/v5"
	pgconn "github.com/jackc/pgx/v5/pgconn"
	pgxpool "github.com/jackc/pgx/v5/pgxpool"
	actor "github.com/pando-go/pando/actor"
	actortest "github.com/pando-go/pando/actor/actortest"
	clusterd "github.com/pando-go/pando/clusterd"
	admin "github.com/pando-go/pando/clusterd/admin"
	app "github.com/pando-go/pando/clusterd/app"
	backup "github.com/pando-go/pando/clusterd/backup"
	client "github.com/pando-go/pando/clusterd/client"
	clustertest "github.com/pando-go/pando/clusterd/clustertest"
	engine "github.com/pando-go/pando/clusterd/engine"
	downing "github.com/pando-go/pando/clusterd/engine/downing"
	gossip "github.com/pando-go/pando/clusterd/engine/gossip"
	member "github.com/pando-go/pando/clusterd/engine/member"
	message "github.com/pando-go/pando/clusterd/engine/message"
	phi "github.com/pando-go/pando/clusterd/engine/phi"
	reach "github.com/pando-go/pando/clusterd/engine/reach"
	rules "github.com/pando-go/pando/clusterd/engine/rules"
	entity "github.com/pando-go/pando/clusterd/entity"
	embedded "github.com/pando-go/pando/clusterd/entity/embedded"
	entityhttp "github.com/pando-go/pando/clusterd/entity/entityhttp"
	entitytest "github.com/pando-go/pando/clusterd/entity/entitytest"
	postgres "github.com/pando-go/pando/clusterd/entity/postgres"
	postgrestest "github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	lease "github.com/pando-go/pando/clusterd/lease"
	kubernetes2 "github.com/pando-go/pando/clusterd/lease/kubernetes"
	pubsub "github.com/pando-go/pando/clusterd/pubsub"
	replicated "github.com/pando-go/pando/clusterd/replicated"
	ring "github.com/pando-go/pando/clusterd/ring"
	wide "github.com/pando-go/pando/clusterd/ring/wide"
	sharding "github.com/pando-go/pando/clusterd/sharding"
	boltstore "github.com/pando-go/pando/clusterd/sharding/boltstore"
	durable "github.com/pando-go/pando/clusterd/sharding/durable"
	durabletest "github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	store "github.com/pando-go/pando/clusterd/sharding/store"
	storetest "github.com/pando-go/pando/clusterd/sharding/store/storetest"
	sim "github.com/pando-go/pando/clusterd/sim"
	rounds "github.com/pando-go/pando/clusterd/sim/rounds"
	slots "github.com/pando-go/pando/clusterd/slots"
	store2 "github.com/pando-go/pando/clusterd/store"
	boltstore2 "github.com/pando-go/pando/clusterd/store/boltstore"
	datadir "github.com/pando-go/pando/clusterd/store/datadir"
	pebblestore "github.com/pando-go/pando/clusterd/store/pebblestore"
	storetest2 "github.com/pando-go/pando/clusterd/store/storetest"
	wholefile "github.com/pando-go/pando/clusterd/wholefile"
	mailbox "github.com/pando-go/pando/mailbox"
	remote "github.com/pando-go/pando/remote"
	jsoncheck "github.com/pando-go/pando/remote/jsoncheck"
	memnet "github.com/pando-go/pando/remote/memnet"
	rawsocket "github.com/pando-go/pando/remote/rawsocket"
	reliable "github.com/pando-go/pando/remote/reliable"
	queuetest "github.com/pando-go/pando/remote/reliable/queuetest"
	textfile "github.com/pando-go/pando/remote/textfile"
	throttle "github.com/pando-go/pando/remote/throttle"
	zstd "github.com/pando-go/pando/remote/zstd"
	seedjoin "github.com/pando-go/pando/seedjoin"
	discovery "github.com/pando-go/pando/seedjoin/discovery"
	httpjson "github.com/pando-go/pando/seedjoin/discovery/httpjson"
	kubernetes "github.com/pando-go/pando/seedjoin/discovery/kubernetes"
	prometheus "github.com/prometheus/client_golang/prometheus"
	trace "go.opentelemetry.io/otel/trace"
	proto "google.golang.org/protobuf/proto"
	protoreflect "google.golang.org/protobuf/reflect/protoreflect"
	io "io"
	iter "iter"
	slog "log/slog"
	rand "math/rand/v2"
	net "net"
	http "net/http"
	url "net/url"
	os "os"
	reflect "reflect"
	testing "testing"
	time "time"
)

func _() {
	var _ func(*actor2.PID) (any, bool) = actor.Acknowledgement
	var _ *actor.Addressable
	var _ actor.Addressable = *new(interface {
		PID() *actor2.PID
		System() *actor.System
	})
	var _ func() *actor.System = (*new(actor.Addressable)).System
	var _ func() *actor2.PID = (*new(actor.Addressable)).PID
	var _ func(*actor2.ActorSystem, actor.Config) (*actor.System, error) = actor.Adopt
	var _ func(actor.Supervisor) actor.Supervisor = actor.AllForOne
	_ = actor.AnswerTypeError{}
	var _ func() string = new(actor.AnswerTypeError).Error
	var _ map[actor.AnswerTypeError]bool
	var _ string = actor.AnswerTypeError{Got: new(actor.AnswerTypeError).Got}.Got
	var _ string = actor.AnswerTypeError{Ref: new(actor.AnswerTypeError).Ref}.Ref
	var _ string = actor.AnswerTypeError{Want: new(actor.AnswerTypeError).Want}.Want
	var _ *actor.AnyKind
	var _ func() string = (*new(actor.AnyKind)).KindName
	_ = actor.AskError{}
	var _ error = actor.AskError{Err: new(actor.AskError).Err}.Err
	var _ func() error = new(actor.AskError).Unwrap
	var _ func() string = new(actor.AskError).Error
	var _ map[actor.AskError]bool
	var _ string = actor.AskError{Ref: new(actor.AskError).Ref}.Ref
	var _ *actor.Awaiter
	var _ actor.Awaiter = *new(interface{ Await(<-chan any) })
	var _ func(<-chan any) = (*new(actor.Awaiter)).Await
	_ = actor.Backoff.Decide
	_ = actor.Backoff{}
	var _ bool = actor.Backoff{Escalate: new(actor.Backoff).Escalate}.Escalate
	var _ float64 = actor.Backoff{Jitter: new(actor.Backoff).Jitter}.Jitter
	var _ func(actor.Fault) actor.Decision = new(actor.Backoff).Decide
	var _ int = actor.Backoff{Limit: new(actor.Backoff).Limit}.Limit
	var _ map[actor.Backoff]bool
	var _ time.Duration = actor.Backoff{Max: new(actor.Backoff).Max}.Max
	var _ time.Duration = actor.Backoff{Min: new(actor.Backoff).Min}.Min
	var _ time.Duration = actor.Backoff{Reset: new(actor.Backoff).Reset}.Reset
	var _ time.Duration = actor.Backoff{Within: new(actor.Backoff).Within}.Within
	var _ func(actor2.ReceiveFunc, ...actor.SpawnOption) *actor2.Props = actor.CellFunc
	var _ func(actor2.Producer, ...actor.SpawnOption) *actor2.Props = actor.CellProps
	_ = actor.CodeCanceled + ""
	const _ = actor.CodeCanceled
	_ = actor.Config{}
	var _ *slog.Logger = actor.Config{Logger: new(actor.Config).Logger}.Logger
	var _ actor2.Dispatcher = actor.Config{Dispatcher: new(actor.Config).Dispatcher}.Dispatcher
	var _ bool = actor.Config{Small: new(actor.Config).Small}.Small
	var _ map[actor.Config]bool
	var _ string = actor.Config{Address: new(actor.Config).Address}.Address
	var _ string = actor.Config{Name: new(actor.Config).Name}.Name
	var _ trace.Tracer = actor.Config{Tracer: new(actor.Config).Tracer}.Tracer
	var _ uint64 = actor.Config{UID: new(actor.Config).UID}.UID
	var _ func(string) (string, uint64, bool) = actor.CutUID
	_ = actor.DeadLetter{}
	var _ *actor2.PID = actor.DeadLetter{From: new(actor.DeadLetter).From}.From
	var _ *actor2.PID = actor.DeadLetter{To: new(actor.DeadLetter).To}.To
	var _ any = actor.DeadLetter{Message: new(actor.DeadLetter).Message}.Message
	var _ bool = actor.DeadLetter{MaybeDelivered: new(actor.DeadLetter).MaybeDelivered}.MaybeDelivered
	var _ error = actor.DeadLetter{Reason: new(actor.DeadLetter).Reason}.Reason
	var _ map[actor.DeadLetter]bool
	_ = actor.DeadLetterCounts{}
	var _ map[actor.DeadLetterCounts]bool
	var _ uint64 = actor.DeadLetterCounts{MailboxFull: new(actor.DeadLetterCounts).MailboxFull}.MailboxFull
	var _ uint64 = actor.DeadLetterCounts{MessageType: new(actor.DeadLetterCounts).MessageType}.MessageType
	var _ uint64 = actor.DeadLetterCounts{NoActor: new(actor.DeadLetterCounts).NoActor}.NoActor
	var _ uint64 = actor.DeadLetterCounts{NoAsker: new(actor.DeadLetterCounts).NoAsker}.NoAsker
	var _ uint64 = actor.DeadLetterCounts{NodeRemoved: new(actor.DeadLetterCounts).NodeRemoved}.NodeRemoved
	var _ uint64 = actor.DeadLetterCounts{NotExposed: new(actor.DeadLetterCounts).NotExposed}.NotExposed
	var _ uint64 = actor.DeadLetterCounts{NotPortable: new(actor.DeadLetterCounts).NotPortable}.NotPortable
	var _ uint64 = actor.DeadLetterCounts{Other: new(actor.DeadLetterCounts).Other}.Other
	var _ uint64 = actor.DeadLetterCounts{Stopped: new(actor.DeadLetterCounts).Stopped}.Stopped
	var _ *actor.DeadLetterSuppression
	var _ actor.DeadLetterSuppression = *new(interface{ SuppressDeadLetter() })
	var _ func() = (*new(actor.DeadLetterSuppression)).SuppressDeadLetter
	_ = actor.Decision.ForAll
	_ = actor.Decision{}
	var _ func() actor.Decision = new(actor.Decision).ForAll
	var _ map[actor.Decision]bool
	_ = actor.EntityAddress + ""
	const _ = actor.EntityAddress
	_ = actor.Envelope.Ack
	_ = actor.Envelope.Within
	_ = actor.Envelope{}
	var _ func() actor.Envelope = new(actor.Envelope).Ack
	var _ func(time.Duration) actor.Envelope = new(actor.Envelope).Within
	var _ map[actor.Envelope]bool
	var _ error = actor.ErrAnswerLost
	var _ error = actor.ErrBadName
	var _ error = actor.ErrBadRef
	var _ error = actor.ErrClosed
	var _ error = actor.ErrLeaseLost
	var _ error = actor.ErrMailboxFull
	var _ error = actor.ErrMessageType
	var _ error = actor.ErrNameTaken
	var _ error = actor.ErrNoActor
	var _ error = actor.ErrNoAsker
	var _ error = actor.ErrNodeRemoved
	var _ error = actor.ErrNotExposed
	var _ error = actor.ErrNotPortable
	var _ error = actor.ErrRejoined
	var _ error = actor.ErrStashFull
	var _ error = actor.ErrStopped
	var _ error = actor.ErrTimeout
	var _ error = actor.ErrUnknownKind
	var _ func() actor.Decision = actor.Escalate
	_ = actor.Failure{}
	var _ func() string = new(actor.Failure).Error
	var _ map[actor.Failure]bool
	var _ string = actor.Failure{Code: new(actor.Failure).Code}.Code
	var _ string = actor.Failure{Text: new(actor.Failure).Text}.Text
	_ = actor.Fault.Streak
	_ = actor.Fault.Within
	_ = actor.Fault{}
	var _ any = actor.Fault{Message: new(actor.Fault).Message}.Message
	var _ error = actor.Fault{Err: new(actor.Fault).Err}.Err
	var _ func(time.Duration) int = new(actor.Fault).Streak
	var _ func(time.Duration) int = new(actor.Fault).Within
	var _ int = actor.Fault{Failures: new(actor.Fault).Failures}.Failures
	var _ string = actor.Fault{Ref: new(actor.Fault).Ref}.Ref
	var _ string = actor.Fault{Stack: new(actor.Fault).Stack}.Stack
	_ = actor.FrozenBytes(([]byte)(*new(actor.FrozenBytes)))
	_ = actor.Gone{}
	var _ *actor2.PID = actor.Gone{PID: new(actor.Gone).PID}.PID
	var _ error = actor.Gone{Why: new(actor.Gone).Why}.Why
	var _ map[actor.Gone]bool
	var _ string = actor.Gone{Ref: new(actor.Gone).Ref}.Ref
	_ = actor.Inlet{}
	var _ func(*actor2.PID, map[string]string, any) = new(actor.Inlet).Deliver
	var _ func(*actor2.PID, map[string]string, any) actor.Turn = new(actor.Inlet).Lend
	var _ func([]any) bool = new(actor.Inlet).DeliverAll
	var _ map[actor.Inlet]bool
	var _ func(any) bool = actor.IsRefusal
	var _ func(string) bool = actor.IsTunnelAddress
	var _ func() actor.SpawnOption = actor.KeepRoutees
	var _ func(actor.Config) (*actor.System, error) = actor.NewSystem
	var _ func(string, uint64) *actor2.PID = actor.NodePID
	_ = actor.ProtocolBytes(([]byte)(*new(actor.ProtocolBytes)))
	_ = actor.Reach((uint8)(*new(actor.Reach)))
	var _ map[actor.Reach]bool
	var _ actor.Reach = actor.ReachKnown
	var _ actor.Reach = actor.ReachNamed
	var _ actor.Reach = actor.ReachNone
	var _ *actor.Relay
	var _ actor.Relay = *new(interface{ Addressee(string) *actor2.PID })
	var _ func(string) *actor2.PID = (*new(actor.Relay)).Addressee
	_ = actor.Replier.Fail
	_ = actor.Replier.Reply
	_ = actor.Replier{}
	var _ func(any) = new(actor.Replier).Reply
	var _ func(error) = new(actor.Replier).Fail
	var _ map[actor.Replier]bool
	var _ func(time.Duration) actor.Decision = actor.Restart
	var _ func() actor.Decision = actor.Resume
	var _ *actor.Sender
	var _ actor.Sender = *new(interface {
		SendWait(context.Context, *actor2.PID, any) error
	})
	var _ func(context.Context, *actor2.PID, any) error = (*new(actor.Sender)).SendWait
	var _ func(*actor2.PID, time.Duration) = actor.SetTimeLeft
	_ = actor.SpawnError{}
	var _ error = actor.SpawnError{Err: new(actor.SpawnError).Err}.Err
	var _ func() error = new(actor.SpawnError).Unwrap
	var _ func() string = new(actor.SpawnError).Error
	var _ map[actor.SpawnError]bool
	var _ string = actor.SpawnError{Name: new(actor.SpawnError).Name}.Name
	var _ *actor.SpawnOption
	var _ *actor.Spawner
	var _ func(context.Context, actor.Addressable) error = actor.Stop
	var _ func() actor.Decision = actor.StopIt
	var _ *actor.Supervisor
	var _ actor.Supervisor = *new(interface {
		Decide(actor.Fault) actor.Decision
	})
	var _ func(actor.Fault) actor.Decision = (*new(actor.Supervisor)).Decide
	_ = actor.SupervisorFunc((func(actor.Fault) actor.Decision)(*new(actor.SupervisorFunc)))
	_ = actor.SupervisorFunc.Decide
	var _ func(actor.Fault) actor.Decision = new(actor.SupervisorFunc).Decide
	_ = actor.System{}
	var _ func() *actor2.ActorSystem = new(actor.System).Proto
	var _ func() *slog.Logger = new(actor.System).Log
	var _ func() actor.DeadLetterCounts = new(actor.System).DeadLetters
	var _ func() string = new(actor.System).Address
	var _ func() string = new(actor.System).Name
	var _ func() uint64 = new(actor.System).UID
	var _ func(*actor2.PID) (string, string) = new(actor.System).Portable
	var _ func(*actor2.PID, *actor2.PID) = new(actor.System).SetAskTarget
	var _ func(*actor2.PID, *actor2.PID, any, error) = new(actor.System).DeadLetter
	var _ func(*actor2.PID, any) bool = new(actor.System).SuppressesDeadLetter
	var _ func(*actor2.PID, error) = new(actor.System).Fail
	var _ func(...actor.AnyKind) error = new(actor.System).Register
	var _ func([]byte, *actor2.PID, map[string]string, any) = new(actor.System).DeliverAnswer
	var _ func(any) error = new(actor.System).BindRefs
	var _ func(any, ...reflect.Type) = new(actor.System).CheckBehavior
	var _ func(context.Context) error = new(actor.System).Close
	var _ func(context.Context, map[string]string) (context.Context, bool) = new(actor.System).TraceOf
	var _ func(context.Context, string, trace.SpanKind, string, any) (context.Context, trace.Span) = new(actor.System).Trace
	var _ func(func(event any)) func() = new(actor.System).Subscribe
	var _ func(string) *actor.Inlet = new(actor.System).Inlet
	var _ func(string) actor.Reach = new(actor.System).Reach
	var _ func(string) bool = new(actor.System).Exposed
	var _ func(string, *actor2.PID, any) = new(actor.System).Deliver
	var _ func(string, *actor2.PID, map[string]string, any) = new(actor.System).DeliverWith
	var _ func(string, actor2.Process) = new(actor.System).HandlePrefix
	var _ func(string, bool) = new(actor.System).SetExposed
	var _ func(string, string, string) (*actor2.PID, error) = new(actor.System).SpawnKind
	var _ func(string, uint64) = new(actor.System).IncarnationEnded
	var _ func(string, uint64) = new(actor.System).IncarnationRemoved
	var _ func(string, uint64) = new(actor.System).NodeHandedOff
	var _ func(string, uint64) = new(actor.System).NodeRemoved
	var _ func(uint64) = new(actor.System).Reincarnate
	var _ func(*actor2.PID) (time.Duration, bool) = actor.TimeLeft
	_ = actor.Timer.Stop
	_ = actor.Timer{}
	var _ func() = new(actor.Timer).Stop
	var _ map[actor.Timer]bool
	var _ func(trace.Span, error) = actor.TraceError
	var _ func(context.Context, map[string]string) map[string]string = actor.TraceHeader
	_ = actor.Turn.IsZero
	_ = actor.Turn.Run
	_ = actor.Turn{}
	var _ func() = new(actor.Turn).Run
	var _ func() bool = new(actor.Turn).IsZero
	var _ map[actor.Turn]bool
	var _ func(func() context.Context) actor.SpawnOption = actor.WithContext
	var _ func(...actor2.ContextDecorator) actor.SpawnOption = actor.WithContextDecorator
	var _ func(actor2.Dispatcher) actor.SpawnOption = actor.WithDispatcher
	var _ func(mailbox.Producer) actor.SpawnOption = actor.WithMailbox
	var _ func(...func(actor2.Context)) actor.SpawnOption = actor.WithOnInit
	var _ func(...actor2.ReceiverMiddleware) actor.SpawnOption = actor.WithReceiverMiddleware
	var _ func(...actor2.SenderMiddleware) actor.SpawnOption = actor.WithSenderMiddleware
	var _ func(...actor2.SpawnMiddleware) actor.SpawnOption = actor.WithSpawnMiddleware
	var _ func(actor2.SupervisorStrategy) actor.SpawnOption = actor.WithStrategy
	var _ func(actor.Supervisor) actor.SpawnOption = actor.WithSupervisor
	var _ *actor.WrappedMessage
	var _ actor.WrappedMessage = *new(interface {
		UnwrapMessage() (*actor2.PID, *actor2.PID, any)
	})
	var _ func() (*actor2.PID, *actor2.PID, any) = (*new(actor.WrappedMessage)).UnwrapMessage
	_ = actortest.Kit.ArtifactDir
	_ = actortest.Kit.Attr
	_ = actortest.Kit.Chdir
	_ = actortest.Kit.Cleanup
	_ = actortest.Kit.Context
	_ = actortest.Kit.Error
	_ = actortest.Kit.Errorf
	_ = actortest.Kit.Fail
	_ = actortest.Kit.FailNow
	_ = actortest.Kit.Failed
	_ = actortest.Kit.Fatal
	_ = actortest.Kit.Fatalf
	_ = actortest.Kit.Helper
	_ = actortest.Kit.Log
	_ = actortest.Kit.Logf
	_ = actortest.Kit.Name
	_ = actortest.Kit.Output
	_ = actortest.Kit.Setenv
	_ = actortest.Kit.Skip
	_ = actortest.Kit.SkipNow
	_ = actortest.Kit.Skipf
	_ = actortest.Kit.Skipped
	_ = actortest.Kit.TempDir
	_ = actortest.Kit{}
	var _ func() *actor.System = new(actortest.Kit).System
	var _ func() = new(actortest.Kit).Fail
	var _ func() = new(actortest.Kit).FailNow
	var _ func() = new(actortest.Kit).Helper
	var _ func() = new(actortest.Kit).Settle
	var _ func() = new(actortest.Kit).SkipNow
	var _ func() []*actor.DeadLetter = new(actortest.Kit).DeadLetters
	var _ func() []*actor.Fault = new(actortest.Kit).Faults
	var _ func() bool = new(actortest.Kit).Failed
	var _ func() bool = new(actortest.Kit).Skipped
	var _ func() context.Context = new(actortest.Kit).Context
	var _ func() io.Writer = new(actortest.Kit).Output
	var _ func() string = new(actortest.Kit).ArtifactDir
	var _ func() string = new(actortest.Kit).Name
	var _ func() string = new(actortest.Kit).TempDir
	var _ func(...actor.AnyKind) = new(actortest.Kit).Host
	var _ func(...any) = new(actortest.Kit).Error
	var _ func(...any) = new(actortest.Kit).Fatal
	var _ func(...any) = new(actortest.Kit).Log
	var _ func(...any) = new(actortest.Kit).Skip
	var _ func(actor.Addressable) = new(actortest.Kit).Stop
	var _ func(func()) = new(actortest.Kit).Cleanup
	var _ func(string) = new(actortest.Kit).Chdir
	var _ func(string, ...any) = new(actortest.Kit).Errorf
	var _ func(string, ...any) = new(actortest.Kit).Fatalf
	var _ func(string, ...any) = new(actortest.Kit).Logf
	var _ func(string, ...any) = new(actortest.Kit).Skipf
	var _ func(string, string) = new(actortest.Kit).Attr
	var _ func(string, string) = new(actortest.Kit).Setenv
	var _ func(time.Duration) = new(actortest.Kit).Advance
	var _ testing.TB = actortest.Kit{TB: new(actortest.Kit).TB}.TB
	var _ time.Duration = actortest.Patience
	var _ func(*testing.T, func(k *actortest.Kit)) = actortest.Run
	var _ func(*testing.T, func(k *actortest.Kit)) = actortest.RunInline
	_ = admin.Cluster{}
	var _ [][2]string = admin.Cluster{BrokenLinks: new(admin.Cluster).BrokenLinks}.BrokenLinks
	var _ []admin.Member = admin.Cluster{Members: new(admin.Cluster).Members}.Members
	var _ []admin.Removal = admin.Cluster{Removed: new(admin.Cluster).Removed}.Removed
	var _ bool = admin.Cluster{Converged: new(admin.Cluster).Converged}.Converged
	var _ bool = admin.Cluster{NoQuorum: new(admin.Cluster).NoQuorum}.NoQuorum
	var _ bool = admin.Cluster{ShuttingDown: new(admin.Cluster).ShuttingDown}.ShuttingDown
	var _ string = admin.Cluster{ID: new(admin.Cluster).ID}.ID
	var _ string = admin.Cluster{Leader: new(admin.Cluster).Leader}.Leader
	var _ string = admin.Cluster{Name: new(admin.Cluster).Name}.Name
	var _ string = admin.Cluster{Node: new(admin.Cluster).Node}.Node
	var _ uint32 = admin.Cluster{FinalizedProtocol: new(admin.Cluster).FinalizedProtocol}.FinalizedProtocol
	var _ uint64 = admin.Cluster{View: new(admin.Cluster).View}.View
	var _ func(*clusterd.Node) prometheus.Collector = admin.Collector
	_ = admin.Config{}
	var _ *slog.LevelVar = admin.Config{LogLevel: new(admin.Config).LogLevel}.LogLevel
	var _ *tls.Config = admin.Config{TLS: new(admin.Config).TLS}.TLS
	var _ bool = admin.Config{Plaintext: new(admin.Config).Plaintext}.Plaintext
	var _ func() (admin.Copy, error) = admin.Config{Backup: new(admin.Config).Backup}.Backup
	var _ func(ctx context.Context) error = admin.Config{Ready: new(admin.Config).Ready}.Ready
	var _ map[string]func() (admin.Copy, error) = admin.Config{Stores: new(admin.Config).Stores}.Stores
	var _ string = admin.Config{ProbeAddress: new(admin.Config).ProbeAddress}.ProbeAddress
	var _ string = admin.Config{Token: new(admin.Config).Token}.Token
	var _ time.Duration = admin.Config{Drain: new(admin.Config).Drain}.Drain
	var _ *admin.Copy
	var _ admin.Copy = *new(interface {
		Close() error
		Size() int64
		WriteTo(io.Writer) (int64, error)
	})
	var _ func() error = (*new(admin.Copy)).Close
	var _ func() int64 = (*new(admin.Copy)).Size
	var _ func(io.Writer) (int64, error) = (*new(admin.Copy)).WriteTo
	_ = admin.Database{}
	var _ bool = admin.Database{Available: new(admin.Database).Available}.Available
	var _ int64 = admin.Database{CachedBytes: new(admin.Database).CachedBytes}.CachedBytes
	var _ map[admin.Database]bool
	var _ string = admin.Database{System: new(admin.Database).System}.System
	_ = admin.Effect{}
	var _ bool = admin.Effect{DryRun: new(admin.Effect).DryRun}.DryRun
	var _ map[admin.Effect]bool
	var _ string = admin.Effect{Text: new(admin.Effect).Text}.Text
	_ = admin.Event{}
	var _ *admin.Cluster = admin.Event{Cluster: new(admin.Event).Cluster}.Cluster
	var _ *admin.Member = admin.Event{Member: new(admin.Event).Member}.Member
	var _ map[admin.Event]bool
	var _ string = admin.Event{Cause: new(admin.Event).Cause}.Cause
	var _ string = admin.Event{Text: new(admin.Event).Text}.Text
	var _ string = admin.Event{Type: new(admin.Event).Type}.Type
	_ = admin.Explanation{}
	var _ []string = admin.Explanation{Reasons: new(admin.Explanation).Reasons}.Reasons
	var _ string = admin.Explanation{Address: new(admin.Explanation).Address}.Address
	var _ string = admin.Explanation{Status: new(admin.Explanation).Status}.Status
	_ = admin.Handler{}
	var _ func(http.ResponseWriter, *http.Request) = new(admin.Handler).ServeHTTP
	_ = admin.Kind{}
	var _ bool = admin.Kind{Durable: new(admin.Kind).Durable}.Durable
	var _ int = admin.Kind{Entities: new(admin.Kind).Entities}.Entities
	var _ int = admin.Kind{Slots: new(admin.Kind).Slots}.Slots
	var _ map[admin.Kind]bool
	var _ string = admin.Kind{Kind: new(admin.Kind).Kind}.Kind
	var _ func(string, admin.Config) (*admin.Server, error) = admin.Listen
	_ = admin.Member{}
	var _ []string = admin.Member{Kinds: new(admin.Member).Kinds}.Kinds
	var _ []string = admin.Member{Roles: new(admin.Member).Roles}.Roles
	var _ bool = admin.Member{Leader: new(admin.Member).Leader}.Leader
	var _ bool = admin.Member{Reachable: new(admin.Member).Reachable}.Reachable
	var _ int = admin.Member{AgeRank: new(admin.Member).AgeRank}.AgeRank
	var _ map[string]string = admin.Member{Meta: new(admin.Member).Meta}.Meta
	var _ string = admin.Member{Address: new(admin.Member).Address}.Address
	var _ string = admin.Member{Status: new(admin.Member).Status}.Status
	var _ string = admin.Member{UID: new(admin.Member).UID}.UID
	var _ string = admin.Member{Version: new(admin.Member).Version}.Version
	var _ string = admin.Member{Zone: new(admin.Member).Zone}.Zone
	var _ time.Time = admin.Member{Started: new(admin.Member).Started}.Started
	var _ uint32 = admin.Member{Protocol: new(admin.Member).Protocol}.Protocol
	_ = admin.Memory{}
	var _ map[admin.Memory]bool
	var _ uint64 = admin.Memory{Limit: new(admin.Memory).Limit}.Limit
	var _ uint64 = admin.Memory{Used: new(admin.Memory).Used}.Used
	_ = admin.Move{}
	var _ float64 = admin.Move{ETA: new(admin.Move).ETA}.ETA
	var _ int = admin.Move{Slots: new(admin.Move).Slots}.Slots
	var _ int = admin.Move{SlotsLeft: new(admin.Move).SlotsLeft}.SlotsLeft
	var _ map[admin.Move]bool
	var _ string = admin.Move{Kind: new(admin.Move).Kind}.Kind
	var _ uint64 = admin.Move{Bytes: new(admin.Move).Bytes}.Bytes
	var _ func(*clusterd.Node, admin.Config) (*admin.Handler, error) = admin.New
	var _ func(context.Context, *clusterd.Node) error = admin.NotifySystemd
	_ = admin.Overview{}
	var _ []admin.Problem = admin.Overview{Problems: new(admin.Overview).Problems}.Problems
	var _ []admin.Report = admin.Overview{Nodes: new(admin.Overview).Nodes}.Nodes
	var _ admin.Cluster = admin.Overview{Cluster: new(admin.Overview).Cluster}.Cluster
	var _ admin.Shards = admin.Overview{Shards: new(admin.Overview).Shards}.Shards
	_ = admin.Peer{}
	var _ float64 = admin.Peer{AckLatency: new(admin.Peer).AckLatency}.AckLatency
	var _ int = admin.Peer{Queued: new(admin.Peer).Queued}.Queued
	var _ map[string]uint64 = admin.Peer{Dropped: new(admin.Peer).Dropped}.Dropped
	var _ string = admin.Peer{Address: new(admin.Peer).Address}.Address
	var _ uint64 = admin.Peer{Connects: new(admin.Peer).Connects}.Connects
	var _ uint64 = admin.Peer{Received: new(admin.Peer).Received}.Received
	var _ uint64 = admin.Peer{Sent: new(admin.Peer).Sent}.Sent
	_ = admin.Placement{}
	var _ []admin.Range = admin.Placement{Ranges: new(admin.Placement).Ranges}.Ranges
	var _ map[string]int = admin.Placement{Slots: new(admin.Placement).Slots}.Slots
	var _ string = admin.Placement{Kind: new(admin.Placement).Kind}.Kind
	_ = admin.Problem{}
	var _ bool = admin.Problem{Urgent: new(admin.Problem).Urgent}.Urgent
	var _ map[admin.Problem]bool
	var _ string = admin.Problem{Code: new(admin.Problem).Code}.Code
	var _ string = admin.Problem{Member: new(admin.Problem).Member}.Member
	var _ string = admin.Problem{Remedy: new(admin.Problem).Remedy}.Remedy
	var _ string = admin.Problem{Text: new(admin.Problem).Text}.Text
	_ = admin.Range{}
	var _ map[admin.Range]bool
	var _ string = admin.Range{Address: new(admin.Range).Address}.Address
	var _ uint16 = admin.Range{First: new(admin.Range).First}.First
	var _ uint16 = admin.Range{Last: new(admin.Range).Last}.Last
	var _ uint64 = admin.Range{Epoch: new(admin.Range).Epoch}.Epoch
	_ = admin.Removal{}
	var _ bool = admin.Removal{Rejoined: new(admin.Removal).Rejoined}.Rejoined
	var _ map[admin.Removal]bool
	var _ string = admin.Removal{Address: new(admin.Removal).Address}.Address
	var _ string = admin.Removal{Cause: new(admin.Removal).Cause}.Cause
	var _ string = admin.Removal{UID: new(admin.Removal).UID}.UID
	var _ time.Time = admin.Removal{Time: new(admin.Removal).Time}.Time
	_ = admin.Report{}
	var _ *admin.Database = admin.Report{Database: new(admin.Report).Database}.Database
	var _ *admin.Ring = admin.Report{Ring: new(admin.Report).Ring}.Ring
	var _ *admin.Store = admin.Report{Store: new(admin.Report).Store}.Store
	var _ []admin.Kind = admin.Report{Kinds: new(admin.Report).Kinds}.Kinds
	var _ []admin.Move = admin.Report{Moves: new(admin.Report).Moves}.Moves
	var _ []admin.Problem = admin.Report{Findings: new(admin.Report).Findings}.Findings
	var _ admin.Memory = admin.Report{Memory: new(admin.Report).Memory}.Memory
	var _ admin.Traffic = admin.Report{Traffic: new(admin.Report).Traffic}.Traffic
	var _ bool = admin.Report{Healthy: new(admin.Report).Healthy}.Healthy
	var _ bool = admin.Report{NoAdmin: new(admin.Report).NoAdmin}.NoAdmin
	var _ int = admin.Report{QueuedMessages: new(admin.Report).QueuedMessages}.QueuedMessages
	var _ int = admin.Report{WaitingMessages: new(admin.Report).WaitingMessages}.WaitingMessages
	var _ map[string]uint64 = admin.Report{DeadLetters: new(admin.Report).DeadLetters}.DeadLetters
	var _ string = admin.Report{Address: new(admin.Report).Address}.Address
	var _ string = admin.Report{LogLevel: new(admin.Report).LogLevel}.LogLevel
	var _ string = admin.Report{OtherCluster: new(admin.Report).OtherCluster}.OtherCluster
	var _ string = admin.Report{Reason: new(admin.Report).Reason}.Reason
	var _ string = admin.Report{Release: new(admin.Report).Release}.Release
	var _ string = admin.Report{ReplicatedFault: new(admin.Report).ReplicatedFault}.ReplicatedFault
	var _ string = admin.Report{Status: new(admin.Report).Status}.Status
	_ = admin.Ring{}
	var _ bool = admin.Ring{DiskFull: new(admin.Ring).DiskFull}.DiskFull
	var _ int = admin.Ring{Entries: new(admin.Ring).Entries}.Entries
	var _ int = admin.Ring{Filling: new(admin.Ring).Filling}.Filling
	var _ int = admin.Ring{Leaving: new(admin.Ring).Leaving}.Leaving
	var _ int = admin.Ring{Missing: new(admin.Ring).Missing}.Missing
	var _ int = admin.Ring{NoQuorum: new(admin.Ring).NoQuorum}.NoQuorum
	var _ int = admin.Ring{NodesMissing: new(admin.Ring).NodesMissing}.NodesMissing
	var _ int = admin.Ring{Ranges: new(admin.Ring).Ranges}.Ranges
	var _ map[admin.Ring]bool
	var _ string = admin.Ring{ID: new(admin.Ring).ID}.ID
	var _ string = admin.Ring{StoreFault: new(admin.Ring).StoreFault}.StoreFault
	var _ string = admin.Ring{Waiting: new(admin.Ring).Waiting}.Waiting
	var _ func(*clusterd.Node, string, admin.Config) (*admin.Server, error) = admin.Serve
	_ = admin.Server{}
	var _ func() = new(admin.Server).Close
	var _ func() = new(admin.Server).Wait
	var _ func() string = new(admin.Server).Address
	var _ func(*clusterd.Node, admin.Config) error = new(admin.Server).Attach
	var _ map[admin.Server]bool
	_ = admin.Shard{}
	var _ []string = admin.Shard{Replicas: new(admin.Shard).Replicas}.Replicas
	var _ int = admin.Shard{Missing: new(admin.Shard).Missing}.Missing
	var _ int = admin.Shard{Shard: new(admin.Shard).Shard}.Shard
	var _ string = admin.Shard{MovingTo: new(admin.Shard).MovingTo}.MovingTo
	var _ string = admin.Shard{Primary: new(admin.Shard).Primary}.Primary
	var _ uint16 = admin.Shard{First: new(admin.Shard).First}.First
	var _ uint16 = admin.Shard{Last: new(admin.Shard).Last}.Last
	var _ uint64 = admin.Shard{Epoch: new(admin.Shard).Epoch}.Epoch
	_ = admin.Shards{}
	var _ []admin.Placement = admin.Shards{Kinds: new(admin.Shards).Kinds}.Kinds
	var _ []admin.Shard = admin.Shards{Shards: new(admin.Shards).Shards}.Shards
	_ = admin.StopCheck{}
	var _ bool = admin.StopCheck{Safe: new(admin.StopCheck).Safe}.Safe
	var _ map[admin.StopCheck]bool
	var _ string = admin.StopCheck{Address: new(admin.StopCheck).Address}.Address
	_ = admin.Store{}
	var _ []int = admin.Store{FailedShards: new(admin.Store).FailedShards}.FailedShards
	var _ bool = admin.Store{Full: new(admin.Store).Full}.Full
	var _ bool = admin.Store{MemoryFull: new(admin.Store).MemoryFull}.MemoryFull
	var _ bool = admin.Store{NearlyFull: new(admin.Store).NearlyFull}.NearlyFull
	var _ bool = admin.Store{Ready: new(admin.Store).Ready}.Ready
	var _ bool = admin.Store{Unused: new(admin.Store).Unused}.Unused
	var _ float64 = admin.Store{WriteTime: new(admin.Store).WriteTime}.WriteTime
	var _ int = admin.Store{NodesMissing: new(admin.Store).NodesMissing}.NodesMissing
	var _ int = admin.Store{Recovering: new(admin.Store).Recovering}.Recovering
	var _ int = admin.Store{Replicas: new(admin.Store).Replicas}.Replicas
	var _ int = admin.Store{Undelivered: new(admin.Store).Undelivered}.Undelivered
	var _ int64 = admin.Store{Free: new(admin.Store).Free}.Free
	var _ int64 = admin.Store{Used: new(admin.Store).Used}.Used
	var _ map[string]int = admin.Store{Behind: new(admin.Store).Behind}.Behind
	var _ string = admin.Store{Fault: new(admin.Store).Fault}.Fault
	var _ string = admin.Store{SlowWrites: new(admin.Store).SlowWrites}.SlowWrites
	var _ string = admin.Store{WaitingFor: new(admin.Store).WaitingFor}.WaitingFor
	var _ uint64 = admin.Store{Lag: new(admin.Store).Lag}.Lag
	_ = admin.Table{}
	var _ int = admin.Table{Bytes: new(admin.Table).Bytes}.Bytes
	var _ int = admin.Table{Keys: new(admin.Table).Keys}.Keys
	var _ map[admin.Table]bool
	var _ string = admin.Table{Name: new(admin.Table).Name}.Name
	var _ string = admin.Table{Type: new(admin.Table).Type}.Type
	_ = admin.Topic{}
	var _ int = admin.Topic{Groups: new(admin.Topic).Groups}.Groups
	var _ int = admin.Topic{Subscribers: new(admin.Topic).Subscribers}.Subscribers
	var _ map[admin.Topic]bool
	var _ string = admin.Topic{Topic: new(admin.Topic).Topic}.Topic
	_ = admin.Topics{}
	var _ []admin.Topic = admin.Topics{Largest: new(admin.Topics).Largest}.Largest
	var _ int = admin.Topics{Subscriptions: new(admin.Topics).Subscriptions}.Subscriptions
	var _ int = admin.Topics{Topics: new(admin.Topics).Topics}.Topics
	_ = admin.Traffic{}
	var _ float64 = admin.Traffic{AckLatency: new(admin.Traffic).AckLatency}.AckLatency
	var _ int = admin.Traffic{Queued: new(admin.Traffic).Queued}.Queued
	var _ map[admin.Traffic]bool
	var _ uint64 = admin.Traffic{Received: new(admin.Traffic).Received}.Received
	var _ uint64 = admin.Traffic{ReceivedBytes: new(admin.Traffic).ReceivedBytes}.ReceivedBytes
	var _ uint64 = admin.Traffic{Sent: new(admin.Traffic).Sent}.Sent
	var _ uint64 = admin.Traffic{SentBytes: new(admin.Traffic).SentBytes}.SentBytes
	_ = app.Config.Connect
	_ = app.Config.Run
	_ = app.Config{}
	var _ []entity.Handler = app.Config{Handlers: new(app.Config).Handlers}.Handlers
	var _ admin.Config = app.Config{Admin: new(app.Config).Admin}.Admin
	var _ clusterd.Config = app.Config{Cluster: new(app.Config).Cluster}.Cluster
	var _ durable.Config = app.Config{Embedded: new(app.Config).Embedded}.Embedded
	var _ entity.Config = app.Config{Entities: new(app.Config).Entities}.Entities
	var _ func(context.Context) (*client.Client, error) = new(app.Config).Connect
	var _ func(context.Context) error = new(app.Config).Run
	var _ func(ctx context.Context, node *clusterd.Node) error = app.Config{OnStart: new(app.Config).OnStart}.OnStart
	var _ func(entity.Caller) (http.Handler, error) = app.Config{HTTP: new(app.Config).HTTP}.HTTP
	var _ int = app.Config{Shards: new(app.Config).Shards}.Shards
	var _ postgres.Config = app.Config{Database: new(app.Config).Database}.Database
	var _ string = app.Config{AdminAddress: new(app.Config).AdminAddress}.AdminAddress
	var _ string = app.Config{Dir: new(app.Config).Dir}.Dir
	var _ string = app.Config{HTTPAddress: new(app.Config).HTTPAddress}.HTTPAddress
	var _ string = app.Config{Name: new(app.Config).Name}.Name
	var _ string = app.Config{Postgres: new(app.Config).Postgres}.Postgres
	_ = backup.Agent{}
	var _ func(context.Context, io.Writer) error = new(backup.Agent).Stream
	var _ map[backup.Agent]bool
	var _ func([]string) error = backup.CheckDirs
	_ = backup.Cluster{}
	var _ func() backup.Summary = new(backup.Cluster).Summary
	var _ func(context.Context, []string, backup.Options) error = new(backup.Cluster).Restore
	_ = backup.Durable + ""
	var _ backup.Service = backup.Durable
	var _ error = backup.ErrDamaged
	var _ error = backup.ErrIncomplete
	var _ error = backup.ErrInvalid
	var _ error = backup.ErrOldRelease
	var _ error = backup.ErrUnavailable
	var _ func(string) bool = backup.IsCluster
	var _ func(context.Context, []string, func(done int, all int)) (*backup.Set, error) = backup.Open
	var _ func(context.Context, string, func(backup.Progress)) (*backup.Cluster, error) = backup.OpenCluster
	_ = backup.Options{}
	var _ bool = backup.Options{AcceptLoss: new(backup.Options).AcceptLoss}.AcceptLoss
	var _ bool = backup.Options{DryRun: new(backup.Options).DryRun}.DryRun
	var _ datadir.Engine = backup.Options{Engine: new(backup.Options).Engine}.Engine
	var _ func(done int, all int) = backup.Options{Progress: new(backup.Options).Progress}.Progress
	_ = backup.Progress.String
	_ = backup.Progress{}
	var _ func() string = new(backup.Progress).String
	var _ int64 = backup.Progress{All: new(backup.Progress).All}.All
	var _ int64 = backup.Progress{Done: new(backup.Progress).Done}.Done
	var _ map[backup.Progress]bool
	var _ string = backup.Progress{Step: new(backup.Progress).Step}.Step
	_ = backup.Replicated + ""
	var _ backup.Service = backup.Replicated
	_ = backup.Ring + ""
	var _ backup.Service = backup.Ring
	var _ func(context.Context, io.Reader, string, backup.SaveOptions) (*backup.Cluster, error) = backup.Save
	_ = backup.SaveOptions{}
	var _ bool = backup.SaveOptions{AcceptLoss: new(backup.SaveOptions).AcceptLoss}.AcceptLoss
	var _ func(backup.Progress) = backup.SaveOptions{Progress: new(backup.SaveOptions).Progress}.Progress
	_ = backup.Service((string)(*new(backup.Service)))
	var _ map[backup.Service]bool
	_ = backup.Set{}
	var _ func() backup.Service = new(backup.Set).Service
	var _ func() error = new(backup.Set).Close
	var _ func() string = new(backup.Set).Loss
	var _ func(context.Context, []string, backup.Options) error = new(backup.Set).Restore
	var _ func(*clusterd.Node, map[string]func() (store2.Snapshot, error)) (*backup.Agent, error) = backup.StartAgent
	_ = backup.StoreSummary{}
	var _ int = backup.StoreSummary{Files: new(backup.StoreSummary).Files}.Files
	var _ int64 = backup.StoreSummary{Bytes: new(backup.StoreSummary).Bytes}.Bytes
	var _ map[backup.StoreSummary]bool
	var _ string = backup.StoreSummary{Content: new(backup.StoreSummary).Content}.Content
	var _ string = backup.StoreSummary{Dir: new(backup.StoreSummary).Dir}.Dir
	_ = backup.Summary{}
	var _ []backup.StoreSummary = backup.Summary{Stores: new(backup.Summary).Stores}.Stores
	var _ []string = backup.Summary{Losses: new(backup.Summary).Losses}.Losses
	var _ []string = backup.Summary{Omitted: new(backup.Summary).Omitted}.Omitted
	var _ time.Duration = backup.Summary{Pause: new(backup.Summary).Pause}.Pause
	var _ time.Time = backup.Summary{Time: new(backup.Summary).Time}.Time
	var _ func(string) error = boltstore.CheckRestore
	_ = boltstore.Copy{}
	var _ func() bool = new(boltstore.Copy).Copied
	var _ func() error = new(boltstore.Copy).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore.Copy).Range
	var _ func([]store.Op, bool) error = new(boltstore.Copy).Apply
	var _ func([]store2.Op, bool) error = new(boltstore.Copy).Apply
	var _ map[boltstore.Copy]bool
	var _ func(int) boltstore.Option = boltstore.MaxSize
	var _ func(string, ...boltstore.Option) (*boltstore.Store, error) = boltstore.Open
	var _ func(string) (*boltstore.Copy, error) = boltstore.OpenCopy
	_ = boltstore.Option((func(*boltstore.Store))(*new(boltstore.Option)))
	_ = boltstore.Option((func(*boltstore2.Store))(*new(boltstore.Option)))
	_ = boltstore.Snapshot{}
	var _ func() error = new(boltstore.Snapshot).Close
	var _ func() int64 = new(boltstore.Snapshot).Size
	var _ func() string = new(boltstore.Snapshot).Engine
	var _ func([]byte) (bool, error) = new(boltstore.Snapshot).Has
	var _ func(io.Writer) (int64, error) = new(boltstore.Snapshot).WriteTo
	_ = boltstore.Store{}
	var _ func() (*boltstore.Snapshot, error) = new(boltstore.Store).Snapshot
	var _ func() (*boltstore2.Snapshot, error) = new(boltstore.Store).Snapshot
	var _ func() (store.Space, error) = new(boltstore.Store).Space
	var _ func() (store2.Space, error) = new(boltstore.Store).Space
	var _ func() bool = new(boltstore.Store).Copied
	var _ func() error = new(boltstore.Store).Adopt
	var _ func() error = new(boltstore.Store).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore.Store).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore.Store).RangeBack
	var _ func([]store.Op, bool) error = new(boltstore.Store).Apply
	var _ func([]store2.Op, bool) error = new(boltstore.Store).Apply
	var _ func(func(error)) = new(boltstore.Store).OnDamage
	var _ func(string) error = boltstore2.CheckRestore
	_ = boltstore2.Copy{}
	var _ func() bool = new(boltstore2.Copy).Copied
	var _ func() error = new(boltstore2.Copy).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore2.Copy).Range
	var _ func([]store2.Op, bool) error = new(boltstore2.Copy).Apply
	var _ map[boltstore2.Copy]bool
	var _ func(int) boltstore2.Option = boltstore2.MaxSize
	var _ func(string, ...boltstore2.Option) (*boltstore2.Store, error) = boltstore2.Open
	var _ func(string) (*boltstore2.Copy, error) = boltstore2.OpenCopy
	_ = boltstore2.Option((func(*boltstore2.Store))(*new(boltstore2.Option)))
	_ = boltstore2.Snapshot{}
	var _ func() error = new(boltstore2.Snapshot).Close
	var _ func() int64 = new(boltstore2.Snapshot).Size
	var _ func() string = new(boltstore2.Snapshot).Engine
	var _ func([]byte) (bool, error) = new(boltstore2.Snapshot).Has
	var _ func(io.Writer) (int64, error) = new(boltstore2.Snapshot).WriteTo
	_ = boltstore2.Store{}
	var _ func() (*boltstore2.Snapshot, error) = new(boltstore2.Store).Snapshot
	var _ func() (store2.Space, error) = new(boltstore2.Store).Space
	var _ func() bool = new(boltstore2.Store).Copied
	var _ func() error = new(boltstore2.Store).Adopt
	var _ func() error = new(boltstore2.Store).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore2.Store).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(boltstore2.Store).RangeBack
	var _ func([]store2.Op, bool) error = new(boltstore2.Store).Apply
	var _ func(func(error)) = new(boltstore2.Store).OnDamage
	_ = client.Client{}
	var _ func() *actor.System = new(client.Client).System
	var _ func() error = new(client.Client).Close
	_ = client.Config{}
	var _ []string = client.Config{Nodes: new(client.Config).Nodes}.Nodes
	var _ bool = client.Config{DeriveTLS: new(client.Config).DeriveTLS}.DeriveTLS
	var _ remote.Config = client.Config{Transport: new(client.Config).Transport}.Transport
	var _ string = client.Config{ID: new(client.Config).ID}.ID
	var _ string = client.Config{Name: new(client.Config).Name}.Name
	var _ trace.Tracer = client.Config{Tracer: new(client.Config).Tracer}.Tracer
	var _ func(context.Context, client.Config) (*client.Client, error) = client.Connect
	var _ error = client.ErrNoGateway
	var _ func() clusterd.Service = client.Gateway
	var _ clusterd.Phase = clusterd.AfterLeave
	var _ *clusterd.Attached
	var _ clusterd.Attached = *new(interface {
		Fenced(bool)
		Leaving()
		Receive(member.Node, []byte)
		Removed(context.Context) error
		SendFailed(member.Node, []byte, error)
		Stop(context.Context)
		Tick(time.Time) time.Time
		ViewActive(clusterd.ViewActive)
	})
	var _ func() = (*new(clusterd.Attached)).Leaving
	var _ func(bool) = (*new(clusterd.Attached)).Fenced
	var _ func(clusterd.ViewActive) = (*new(clusterd.Attached)).ViewActive
	var _ func(context.Context) = (*new(clusterd.Attached)).Stop
	var _ func(context.Context) error = (*new(clusterd.Attached)).Removed
	var _ func(member.Node, []byte) = (*new(clusterd.Attached)).Receive
	var _ func(member.Node, []byte, error) = (*new(clusterd.Attached)).SendFailed
	var _ func(time.Time) time.Time = (*new(clusterd.Attached)).Tick
	var _ clusterd.Phase = clusterd.BeforeLeave
	_ = clusterd.Config{Harness: new(clusterd.Config).Harness}.Harness
	_ = clusterd.Config{}
	var _ *slog.Logger = clusterd.Config{Logger: new(clusterd.Config).Logger}.Logger
	var _ *tls.Config = clusterd.Config{TLS: new(clusterd.Config).TLS}.TLS
	var _ []clusterd.Service = clusterd.Config{Services: new(clusterd.Config).Services}.Services
	var _ []string = clusterd.Config{Expose: new(clusterd.Config).Expose}.Expose
	var _ []string = clusterd.Config{JoinSecrets: new(clusterd.Config).JoinSecrets}.JoinSecrets
	var _ []string = clusterd.Config{OptionalSettings: new(clusterd.Config).OptionalSettings}.OptionalSettings
	var _ []string = clusterd.Config{Roles: new(clusterd.Config).Roles}.Roles
	var _ []string = clusterd.Config{Seeds: new(clusterd.Config).Seeds}.Seeds
	var _ bool = clusterd.Config{DeriveTLS: new(clusterd.Config).DeriveTLS}.DeriveTLS
	var _ bool = clusterd.Config{FinalizeUpgrades: new(clusterd.Config).FinalizeUpgrades}.FinalizeUpgrades
	var _ bool = clusterd.Config{FoundAlone: new(clusterd.Config).FoundAlone}.FoundAlone
	var _ bool = clusterd.Config{NonVoting: new(clusterd.Config).NonVoting}.NonVoting
	var _ bool = clusterd.Config{Plaintext: new(clusterd.Config).Plaintext}.Plaintext
	var _ bool = clusterd.Config{ReportIslands: new(clusterd.Config).ReportIslands}.ReportIslands
	var _ bool = clusterd.Config{StopWhenRemoved: new(clusterd.Config).StopWhenRemoved}.StopWhenRemoved
	var _ bool = clusterd.Config{Symmetric: new(clusterd.Config).Symmetric}.Symmetric
	var _ discovery.Config = clusterd.Config{Discovery: new(clusterd.Config).Discovery}.Discovery
	var _ downing.Strategy = clusterd.Config{Downing: new(clusterd.Config).Downing}.Downing
	var _ downing.Strategy = clusterd.Config{NextDowning: new(clusterd.Config).NextDowning}.NextDowning
	var _ engine.Timing = clusterd.Config{NextTiming: new(clusterd.Config).NextTiming}.NextTiming
	var _ engine.Timing = clusterd.Config{Timing: new(clusterd.Config).Timing}.Timing
	var _ gossip.Kind = clusterd.Config{Gossip: new(clusterd.Config).Gossip}.Gossip
	var _ int = clusterd.Config{Expect: new(clusterd.Config).Expect}.Expect
	var _ int = clusterd.Config{GossipFanout: new(clusterd.Config).GossipFanout}.GossipFanout
	var _ int = clusterd.Config{MinMembers: new(clusterd.Config).MinMembers}.MinMembers
	var _ map[string]int = clusterd.Config{MinByRole: new(clusterd.Config).MinByRole}.MinByRole
	var _ map[string]string = clusterd.Config{Meta: new(clusterd.Config).Meta}.Meta
	var _ map[string]string = clusterd.Config{Settings: new(clusterd.Config).Settings}.Settings
	var _ remote.Config = clusterd.Config{Transport: new(clusterd.Config).Transport}.Transport
	var _ remote.TLSFiles = clusterd.Config{TLSFiles: new(clusterd.Config).TLSFiles}.TLSFiles
	var _ string = clusterd.Config{Advertise: new(clusterd.Config).Advertise}.Advertise
	var _ string = clusterd.Config{JoinSecretFile: new(clusterd.Config).JoinSecretFile}.JoinSecretFile
	var _ string = clusterd.Config{Listen: new(clusterd.Config).Listen}.Listen
	var _ string = clusterd.Config{Name: new(clusterd.Config).Name}.Name
	var _ string = clusterd.Config{Version: new(clusterd.Config).Version}.Version
	var _ string = clusterd.Config{Zone: new(clusterd.Config).Zone}.Zone
	var _ time.Duration = clusterd.Config{LeaveTimeout: new(clusterd.Config).LeaveTimeout}.LeaveTimeout
	var _ trace.Tracer = clusterd.Config{Tracer: new(clusterd.Config).Tracer}.Tracer
	_ = clusterd.Description{}
	var _ []string = clusterd.Description{Roles: new(clusterd.Description).Roles}.Roles
	var _ map[string]string = clusterd.Description{Meta: new(clusterd.Description).Meta}.Meta
	var _ string = clusterd.Description{Version: new(clusterd.Description).Version}.Version
	var _ string = clusterd.Description{Zone: new(clusterd.Description).Zone}.Zone
	var _ error = clusterd.ErrDiskFull
	var _ error = clusterd.ErrInterrupted
	var _ error = clusterd.ErrMemoryFull
	var _ error = clusterd.ErrNotMember
	var _ error = clusterd.ErrRemoved
	var _ error = clusterd.ErrStopped
	var _ error = clusterd.ErrUnknownOutcome
	var _ *clusterd.Event
	var _ func() string = (*new(clusterd.Event)).String
	var _ clusterd.Phase = clusterd.HandedOver
	_ = clusterd.IslandDetected.String
	_ = clusterd.IslandDetected{}
	var _ func() string = new(clusterd.IslandDetected).String
	var _ int = clusterd.IslandDetected{Own: new(clusterd.IslandDetected).Own}.Own
	var _ int = clusterd.IslandDetected{Size: new(clusterd.IslandDetected).Size}.Size
	var _ map[clusterd.IslandDetected]bool
	var _ member.Identity = clusterd.IslandDetected{Other: new(clusterd.IslandDetected).Other}.Other
	var _ string = clusterd.IslandDetected{By: new(clusterd.IslandDetected).By}.By
	var _ string = clusterd.IslandDetected{Plan: new(clusterd.IslandDetected).Plan}.Plan
	_ = clusterd.LeaderChanged.String
	_ = clusterd.LeaderChanged{}
	var _ func() string = new(clusterd.LeaderChanged).String
	var _ map[clusterd.LeaderChanged]bool
	var _ string = clusterd.LeaderChanged{Leader: new(clusterd.LeaderChanged).Leader}.Leader
	_ = clusterd.Member.AppendBinary
	_ = clusterd.Member.Compare
	_ = clusterd.Member.IsZero
	_ = clusterd.Member.Older
	_ = clusterd.Member.String
	_ = clusterd.Member.Validate
	_ = clusterd.Member{}
	var _ bool = clusterd.Member{Reachable: new(clusterd.Member).Reachable}.Reachable
	var _ func() bool = new(clusterd.Member).IsZero
	var _ func() error = new(clusterd.Member).Validate
	var _ func() string = new(clusterd.Member).String
	var _ func([]byte) []byte = new(clusterd.Member).AppendBinary
	var _ func(engine.Member) bool = new(clusterd.Member).Older
	var _ func(member.Node) int = new(clusterd.Member).Compare
	var _ member.Info = clusterd.Member{Info: new(clusterd.Member).Info}.Info
	var _ member.Node = clusterd.Member{Node: new(clusterd.Member).Node}.Node
	var _ member.Status = clusterd.Member{Status: new(clusterd.Member).Status}.Status
	var _ uint64 = clusterd.Member{UpNumber: new(clusterd.Member).UpNumber}.UpNumber
	_ = clusterd.MemberChanged.String
	_ = clusterd.MemberChanged{}
	var _ engine.Member = clusterd.MemberChanged{Member: new(clusterd.MemberChanged).Member}.Member
	var _ func() string = new(clusterd.MemberChanged).String
	var _ member.Status = clusterd.MemberChanged{Previous: new(clusterd.MemberChanged).Previous}.Previous
	var _ string = clusterd.MemberChanged{Cause: new(clusterd.MemberChanged).Cause}.Cause
	_ = clusterd.Node{}
	var _ func() (clusterd.SeparateClusterDetected, bool) = new(clusterd.Node).OtherCluster
	var _ func() (time.Time, bool) = new(clusterd.Node).CertificateExpiry
	var _ func() *actor.System = new(clusterd.Node).System
	var _ func() <-chan struct{} = new(clusterd.Node).Done
	var _ func() []remote.PeerStats = new(clusterd.Node).PeerStats
	var _ func() bool = new(clusterd.Node).DataGivenUp
	var _ func() bool = new(clusterd.Node).MayAct
	var _ func() clusterd.Description = new(clusterd.Node).Description
	var _ func() clusterd.Member = new(clusterd.Node).Self
	var _ func() clusterd.ServiceHandle = new(clusterd.Node).ServiceHandle
	var _ func() clusterd.View = new(clusterd.Node).View
	var _ func() engine.Timing = new(clusterd.Node).Timing
	var _ func() error = new(clusterd.Node).Close
	var _ func() error = new(clusterd.Node).Err
	var _ func() error = new(clusterd.Node).Healthy
	var _ func() remote.Stats = new(clusterd.Node).TransportStats
	var _ func() uint32 = new(clusterd.Node).Finalized
	var _ func(...string) = new(clusterd.Node).Expose
	var _ func(clusterd.Phase, string, func(ctx context.Context) error) func() = new(clusterd.Node).OnLeave
	var _ func(context.Context) error = new(clusterd.Node).Alive
	var _ func(context.Context) error = new(clusterd.Node).FinalizeUpgrade
	var _ func(context.Context) error = new(clusterd.Node).Leave
	var _ func(context.Context) error = new(clusterd.Node).Ready
	var _ func(context.Context) error = new(clusterd.Node).Recover
	var _ func(context.Context) error = new(clusterd.Node).Run
	var _ func(context.Context) error = new(clusterd.Node).Shutdown
	var _ func(context.Context) error = new(clusterd.Node).Yield
	var _ func(context.Context) iter.Seq[clusterd.Event] = new(clusterd.Node).Events
	var _ func(context.Context, clusterd.Description) error = new(clusterd.Node).Describe
	var _ func(context.Context, string) error = new(clusterd.Node).Down
	var _ func(int) error = new(clusterd.Node).RequireMessageSize
	var _ func(member.Node, string, []byte) = new(clusterd.Node).Post
	var _ func(string) = new(clusterd.Node).Drained
	var _ func(string) = new(clusterd.Node).Poke
	var _ func(string) bool = new(clusterd.Node).ClusterHasData
	var _ func(string) clusterd.Attached = new(clusterd.Node).Attachment
	var _ func(string) error = new(clusterd.Node).Host
	var _ func(string, clusterd.Attached) error = new(clusterd.Node).Attach
	var _ func(string, string) error = new(clusterd.Node).Compare
	var _ func(string, string) error = new(clusterd.Node).KeepsData
	var _ func(string, string) error = new(clusterd.Node).Publish
	var _ func(uint32) error = new(clusterd.Node).RequireProtocol
	var _ func(*actor.System) *clusterd.Node = clusterd.NodeOf
	_ = clusterd.Phase((int)(*new(clusterd.Phase)))
	_ = clusterd.Phase.String
	var _ func() string = new(clusterd.Phase).String
	var _ map[clusterd.Phase]bool
	_ = clusterd.ReachabilityChanged.String
	_ = clusterd.ReachabilityChanged{}
	var _ engine.Member = clusterd.ReachabilityChanged{Member: new(clusterd.ReachabilityChanged).Member}.Member
	var _ func() string = new(clusterd.ReachabilityChanged).String
	_ = clusterd.RefusedError{}
	var _ func() string = new(clusterd.RefusedError).Error
	var _ map[clusterd.RefusedError]bool
	var _ string = clusterd.RefusedError{By: new(clusterd.RefusedError).By}.By
	var _ string = clusterd.RefusedError{Reason: new(clusterd.RefusedError).Reason}.Reason
	_ = clusterd.SelfRemoved.String
	_ = clusterd.SelfRemoved{}
	var _ func() string = new(clusterd.SelfRemoved).String
	var _ map[clusterd.SelfRemoved]bool
	var _ string = clusterd.SelfRemoved{Cause: new(clusterd.SelfRemoved).Cause}.Cause
	_ = clusterd.SeparateClusterDetected.String
	_ = clusterd.SeparateClusterDetected{}
	var _ func() string = new(clusterd.SeparateClusterDetected).String
	var _ int = clusterd.SeparateClusterDetected{Own: new(clusterd.SeparateClusterDetected).Own}.Own
	var _ int = clusterd.SeparateClusterDetected{Size: new(clusterd.SeparateClusterDetected).Size}.Size
	var _ map[clusterd.SeparateClusterDetected]bool
	var _ member.Identity = clusterd.SeparateClusterDetected{Other: new(clusterd.SeparateClusterDetected).Other}.Other
	var _ string = clusterd.SeparateClusterDetected{By: new(clusterd.SeparateClusterDetected).By}.By
	var _ string = clusterd.SeparateClusterDetected{Plan: new(clusterd.SeparateClusterDetected).Plan}.Plan
	var _ *clusterd.Service
	var _ clusterd.Service = *new(interface{ Install(*clusterd.Node) error })
	var _ func(*clusterd.Node) error = (*new(clusterd.Service)).Install
	_ = clusterd.ServiceHandle.Attach
	_ = clusterd.ServiceHandle.Attachment
	_ = clusterd.ServiceHandle.ClusterHasData
	_ = clusterd.ServiceHandle.Compare
	_ = clusterd.ServiceHandle.DataGivenUp
	_ = clusterd.ServiceHandle.Drained
	_ = clusterd.ServiceHandle.Host
	_ = clusterd.ServiceHandle.KeepsData
	_ = clusterd.ServiceHandle.Loading
	_ = clusterd.ServiceHandle.MayBeReplaced
	_ = clusterd.ServiceHandle.Poke
	_ = clusterd.ServiceHandle.Post
	_ = clusterd.ServiceHandle.PublishMeta
	_ = clusterd.ServiceHandle.RequireMessageSize
	_ = clusterd.ServiceHandle.RequireProtocol
	_ = clusterd.ServiceHandle{}
	var _ func() bool = new(clusterd.ServiceHandle).DataGivenUp
	var _ func() bool = new(clusterd.ServiceHandle).Loading
	var _ func() bool = new(clusterd.ServiceHandle).MayBeReplaced
	var _ func(int) error = new(clusterd.ServiceHandle).RequireMessageSize
	var _ func(member.Node, string, []byte) = new(clusterd.ServiceHandle).Post
	var _ func(string) = new(clusterd.ServiceHandle).Drained
	var _ func(string) = new(clusterd.ServiceHandle).Poke
	var _ func(string) bool = new(clusterd.ServiceHandle).ClusterHasData
	var _ func(string) clusterd.Attached = new(clusterd.ServiceHandle).Attachment
	var _ func(string) error = new(clusterd.ServiceHandle).Host
	var _ func(string, clusterd.Attached) error = new(clusterd.ServiceHandle).Attach
	var _ func(string, string) error = new(clusterd.ServiceHandle).Compare
	var _ func(string, string) error = new(clusterd.ServiceHandle).KeepsData
	var _ func(string, string) error = new(clusterd.ServiceHandle).PublishMeta
	var _ func(uint32) error = new(clusterd.ServiceHandle).RequireProtocol
	var _ map[clusterd.ServiceHandle]bool
	_ = clusterd.Snapshot.ByAge
	_ = clusterd.Snapshot.LeaderOf
	_ = clusterd.Snapshot.Oldest
	_ = clusterd.Snapshot.String
	_ = clusterd.Snapshot{}
	var _ []downing.Link = clusterd.Snapshot{BrokenLinks: new(clusterd.Snapshot).BrokenLinks}.BrokenLinks
	var _ []engine.Member = clusterd.Snapshot{Members: new(clusterd.Snapshot).Members}.Members
	var _ []engine.RoleLeader = clusterd.Snapshot{RoleLeaders: new(clusterd.Snapshot).RoleLeaders}.RoleLeaders
	var _ bool = clusterd.Snapshot{Converged: new(clusterd.Snapshot).Converged}.Converged
	var _ bool = clusterd.Snapshot{Open: new(clusterd.Snapshot).Open}.Open
	var _ bool = clusterd.Snapshot{Shutdown: new(clusterd.Snapshot).Shutdown}.Shutdown
	var _ engine.Lease = clusterd.Snapshot{Lease: new(clusterd.Snapshot).Lease}.Lease
	var _ func() []engine.Member = new(clusterd.Snapshot).ByAge
	var _ func() string = new(clusterd.Snapshot).String
	var _ func(string) (engine.Member, bool) = new(clusterd.Snapshot).Oldest
	var _ func(string) string = new(clusterd.Snapshot).LeaderOf
	var _ member.Identity = clusterd.Snapshot{Identity: new(clusterd.Snapshot).Identity}.Identity
	var _ member.Node = clusterd.Snapshot{Self: new(clusterd.Snapshot).Self}.Self
	var _ string = clusterd.Snapshot{Leader: new(clusterd.Snapshot).Leader}.Leader
	var _ uint32 = clusterd.Snapshot{Finalized: new(clusterd.Snapshot).Finalized}.Finalized
	var _ uint64 = clusterd.Snapshot{View: new(clusterd.Snapshot).View}.View
	var _ func(context.Context, clusterd.Config) (*clusterd.Node, error) = clusterd.Start
	var _ *clusterd.Starting
	var _ clusterd.Starting = *new(interface{ Waiting() string })
	var _ func() string = (*new(clusterd.Starting)).Waiting
	var _ func(context.Context) (context.Context, <-chan struct{}, func()) = clusterd.UntilSignal
	_ = clusterd.View{}
	var _ []clusterd.Member = clusterd.View{Members: new(clusterd.View).Members}.Members
	var _ bool = clusterd.View{Converged: new(clusterd.View).Converged}.Converged
	var _ string = clusterd.View{ClusterID: new(clusterd.View).ClusterID}.ClusterID
	var _ string = clusterd.View{Leader: new(clusterd.View).Leader}.Leader
	var _ uint64 = clusterd.View{Branch: new(clusterd.View).Branch}.Branch
	_ = clusterd.ViewActive.String
	_ = clusterd.ViewActive{}
	var _ []engine.Member = clusterd.ViewActive{Members: new(clusterd.ViewActive).Members}.Members
	var _ bool = clusterd.ViewActive{Shutdown: new(clusterd.ViewActive).Shutdown}.Shutdown
	var _ func() string = new(clusterd.ViewActive).String
	var _ string = clusterd.ViewActive{Leader: new(clusterd.ViewActive).Leader}.Leader
	var _ uint32 = clusterd.ViewActive{Finalized: new(clusterd.ViewActive).Finalized}.Finalized
	var _ uint32 = clusterd.ViewActive{Protocol: new(clusterd.ViewActive).Protocol}.Protocol
	var _ uint64 = clusterd.ViewActive{Number: new(clusterd.ViewActive).Number}.Number
	_ = clusterd.WaitingError{}
	var _ error = clusterd.WaitingError{Cause: new(clusterd.WaitingError).Cause}.Cause
	var _ func() error = new(clusterd.WaitingError).Unwrap
	var _ func() string = new(clusterd.WaitingError).Error
	var _ map[clusterd.WaitingError]bool
	var _ string = clusterd.WaitingError{For: new(clusterd.WaitingError).For}.For
	_ = clustertest.Kit{}
	var _ *testing.T = clustertest.Kit{T: new(clustertest.Kit).T}.T
	var _ func() = new(clustertest.Kit).HealAll
	var _ func() = new(clustertest.Kit).Settle
	var _ func() int = new(clustertest.Kit).Add
	var _ func() int = new(clustertest.Kit).Begin
	var _ func() int = new(clustertest.Kit).Len
	var _ func(...[]int) = new(clustertest.Kit).Split
	var _ func(...int) = new(clustertest.Kit).SettleAmong
	var _ func(int) *clusterd.Node = new(clustertest.Kit).Node
	var _ func(int) = new(clustertest.Kit).Freeze
	var _ func(int) = new(clustertest.Kit).Kill
	var _ func(int) = new(clustertest.Kit).Restart
	var _ func(int) = new(clustertest.Kit).Thaw
	var _ func(int) []string = new(clustertest.Kit).Up
	var _ func(int) string = new(clustertest.Kit).Address
	var _ func(int, int) = new(clustertest.Kit).Cut
	var _ func(int, int) = new(clustertest.Kit).CutOneWay
	var _ func(int, int) = new(clustertest.Kit).Heal
	var _ func(int, int, time.Duration) = new(clustertest.Kit).Slow
	var _ func(string) (net.Listener, func(ctx context.Context, address string) (net.Conn, error)) = new(clustertest.Kit).ClientNetwork
	var _ func(string, func() bool) = new(clustertest.Kit).Eventually
	var _ func(*testing.T, int, func(i int) clusterd.Config, func(k *clustertest.Kit)) = clustertest.Run
	var _ func(string) error = datadir.Adopt
	_ = datadir.Bolt + ""
	var _ datadir.Engine = datadir.Bolt
	_ = datadir.Engine((string)(*new(datadir.Engine)))
	_ = datadir.Engine.Open
	_ = datadir.Engine.Validate
	var _ func() error = new(datadir.Engine).Validate
	var _ func(string) (datadir.Store, error) = new(datadir.Engine).Open
	var _ map[datadir.Engine]bool
	var _ func(string) ([]string, error) = datadir.List
	var _ func(context.Context, string, datadir.Engine) error = datadir.Migrate
	var _ func(string) (datadir.Store, error) = datadir.Open
	var _ func(string, ...string) (datadir.Stores, error) = datadir.OpenAll
	var _ func(string) (store2.Store, error) = datadir.OpenCopy
	_ = datadir.Pebble + ""
	var _ datadir.Engine = datadir.Pebble
	var _ func(context.Context, string, string) error = datadir.Relocate
	var _ *datadir.Store
	var _ datadir.Store = *new(interface {
		Adopt() error
		Apply([]store2.Op, bool) error
		Close() error
		Copied() bool
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		RangeBack([]byte, []byte, func(key []byte, value []byte) error) error
		Snapshot() (store2.Snapshot, error)
		Space() (store2.Space, error)
	})
	var _ func() (store2.Snapshot, error) = (*new(datadir.Store)).Snapshot
	var _ func() (store2.Space, error) = (*new(datadir.Store)).Space
	var _ func() bool = (*new(datadir.Store)).Copied
	var _ func() error = (*new(datadir.Store)).Adopt
	var _ func() error = (*new(datadir.Store)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(datadir.Store)).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(datadir.Store)).RangeBack
	var _ func([]store2.Op, bool) error = (*new(datadir.Store)).Apply
	_ = datadir.Stores((map[string]datadir.Store)(*new(datadir.Stores)))
	_ = datadir.Stores.Close
	_ = datadir.Stores.Snapshots
	var _ func() error = new(datadir.Stores).Close
	var _ func() map[string]func() (store2.Snapshot, error) = new(datadir.Stores).Snapshots
	_ = discovery.Config.Validate
	_ = discovery.Config{}
	var _ *slog.Logger = discovery.Config{Logger: new(discovery.Config).Logger}.Logger
	var _ discovery.Source = discovery.Config{Source: new(discovery.Config).Source}.Source
	var _ func() error = new(discovery.Config).Validate
	var _ func(error) = discovery.Config{Failed: new(discovery.Config).Failed}.Failed
	var _ time.Duration = discovery.Config{Backoff: new(discovery.Config).Backoff}.Backoff
	var _ time.Duration = discovery.Config{Every: new(discovery.Config).Every}.Every
	var _ time.Duration = discovery.Config{Margin: new(discovery.Config).Margin}.Margin
	var _ time.Duration = discovery.Config{Timeout: new(discovery.Config).Timeout}.Timeout
	_ = discovery.DNS.Discover
	_ = discovery.DNS{}
	var _ func(context.Context) ([]string, error) = new(discovery.DNS).Discover
	var _ int = discovery.DNS{Port: new(discovery.DNS).Port}.Port
	var _ map[discovery.DNS]bool
	var _ string = discovery.DNS{Name: new(discovery.DNS).Name}.Name
	var _ string = discovery.DNS{Server: new(discovery.DNS).Server}.Server
	var _ error = discovery.ErrBadList
	var _ error = discovery.ErrConfig
	_ = discovery.File{}
	var _ func(context.Context) ([]string, error) = new(discovery.File).Discover
	var _ map[discovery.File]bool
	var _ string = discovery.File{Path: new(discovery.File).Path}.Path
	const _ = discovery.Limit
	_ = discovery.List{}
	var _ []string = discovery.List{Addresses: new(discovery.List).Addresses}.Addresses
	var _ bool = discovery.List{Stable: new(discovery.List).Stable}.Stable
	var _ func([]string) []string = discovery.OneFamily
	_ = discovery.SRV.Discover
	_ = discovery.SRV{}
	var _ func(context.Context) ([]string, error) = new(discovery.SRV).Discover
	var _ map[discovery.SRV]bool
	var _ string = discovery.SRV{Name: new(discovery.SRV).Name}.Name
	var _ string = discovery.SRV{Server: new(discovery.SRV).Server}.Server
	var _ *discovery.Source
	var _ discovery.Source = *new(interface {
		Discover(context.Context) ([]string, error)
	})
	var _ func(context.Context) ([]string, error) = (*new(discovery.Source)).Discover
	_ = discovery.Static(([]string)(*new(discovery.Static)))
	_ = discovery.Static.Discover
	var _ func(context.Context) ([]string, error) = new(discovery.Static).Discover
	var _ func(context.Context, discovery.Config, func(discovery.List)) error = discovery.Watch
	var _ func(*member.View, []downing.Link, downing.Strategy) []member.Node = downing.Cover
	_ = downing.DownAll.Quorum
	_ = downing.DownAll.String
	_ = downing.DownAll{}
	var _ func() string = new(downing.DownAll).String
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.DownAll).Quorum
	var _ map[downing.DownAll]bool
	var _ error = downing.ErrUnknownStrategy
	_ = downing.KeepMajority.Least
	_ = downing.KeepMajority.Quorum
	_ = downing.KeepMajority.String
	_ = downing.KeepMajority{}
	var _ func() string = new(downing.KeepMajority).String
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.KeepMajority).Quorum
	var _ func(int) int = new(downing.KeepMajority).Least
	var _ map[downing.KeepMajority]bool
	_ = downing.KeepOldest.Quorum
	_ = downing.KeepOldest.String
	_ = downing.KeepOldest{}
	var _ func() string = new(downing.KeepOldest).String
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.KeepOldest).Quorum
	var _ map[downing.KeepOldest]bool
	_ = downing.KeepReferee.Quorum
	_ = downing.KeepReferee.String
	_ = downing.KeepReferee{}
	var _ func() string = new(downing.KeepReferee).String
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.KeepReferee).Quorum
	var _ map[downing.KeepReferee]bool
	var _ string = downing.KeepReferee{Address: new(downing.KeepReferee).Address}.Address
	_ = downing.LeaseMajority.Lease
	_ = downing.LeaseMajority.Quorum
	_ = downing.LeaseMajority.String
	_ = downing.LeaseMajority{}
	var _ func() string = new(downing.LeaseMajority).String
	var _ func() time.Duration = new(downing.LeaseMajority).Lease
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.LeaseMajority).Quorum
	var _ map[downing.LeaseMajority]bool
	var _ time.Duration = downing.LeaseMajority{TTL: new(downing.LeaseMajority).TTL}.TTL
	var _ *downing.Leased
	var _ downing.Leased = *new(interface {
		Lease() time.Duration
		Quorum(*member.View, func(member.Node) bool) bool
		String() string
	})
	var _ func() string = (*new(downing.Leased)).String
	var _ func() time.Duration = (*new(downing.Leased)).Lease
	var _ func(*member.View, func(member.Node) bool) bool = (*new(downing.Leased)).Quorum
	var _ *downing.Limiter
	var _ downing.Limiter = *new(interface {
		Limit() int
		Quorum(*member.View, func(member.Node) bool) bool
		String() string
	})
	var _ func() int = (*new(downing.Limiter)).Limit
	var _ func() string = (*new(downing.Limiter)).String
	var _ func(*member.View, func(member.Node) bool) bool = (*new(downing.Limiter)).Quorum
	_ = downing.Link{}
	var _ map[downing.Link]bool
	var _ member.Node = downing.Link{A: new(downing.Link).A}.A
	var _ member.Node = downing.Link{B: new(downing.Link).B}.B
	var _ func(downing.Strategy, *member.View, func(member.Node) bool) bool = downing.MayAct
	var _ func(string) (downing.Strategy, error) = downing.Parse
	var _ *downing.Sized
	var _ downing.Sized = *new(interface {
		Least(int) int
		Quorum(*member.View, func(member.Node) bool) bool
		String() string
	})
	var _ func() string = (*new(downing.Sized)).String
	var _ func(*member.View, func(member.Node) bool) bool = (*new(downing.Sized)).Quorum
	var _ func(int) int = (*new(downing.Sized)).Least
	var _ func(time.Duration, int) time.Duration = downing.StableAfter
	_ = downing.StaticQuorum.Limit
	_ = downing.StaticQuorum.Quorum
	_ = downing.StaticQuorum.String
	_ = downing.StaticQuorum{}
	var _ func() int = new(downing.StaticQuorum).Limit
	var _ func() string = new(downing.StaticQuorum).String
	var _ func(*member.View, func(member.Node) bool) bool = new(downing.StaticQuorum).Quorum
	var _ int = downing.StaticQuorum{Size: new(downing.StaticQuorum).Size}.Size
	var _ map[downing.StaticQuorum]bool
	var _ *downing.Strategy
	var _ downing.Strategy = *new(interface {
		Quorum(*member.View, func(member.Node) bool) bool
		String() string
	})
	var _ func() string = (*new(downing.Strategy)).String
	var _ func(*member.View, func(member.Node) bool) bool = (*new(downing.Strategy)).Quorum
	_ = downing.Timers{}
	var _ func(time.Time) = new(downing.Timers).Accused
	var _ func(time.Time) = new(downing.Timers).RecordSuspicion
	var _ func(time.Time, []member.Node) = new(downing.Timers).Update
	var _ func(time.Time, time.Duration, time.Duration) []member.Node = new(downing.Timers).Due
	var _ durable.Level = durable.All
	_ = durable.Alone{}
	var _ func() = new(durable.Alone).RetryStarts
	var _ func() = new(durable.Alone).Stop
	var _ func() []durable.Sent = new(durable.Alone).Sent
	var _ func() error = new(durable.Alone).Restart
	var _ func(string, string) map[string]time.Time = new(durable.Alone).Timers
	var _ func(string, string, proto.Message) (bool, error) = new(durable.Alone).State
	var _ map[durable.Alone]bool
	var _ *durable.AnyKind
	var _ func() string = (*new(durable.AnyKind)).KindName
	var _ durable.Level = durable.Async
	var _ func([]store.Store) error = durable.CheckCopies
	var _ func([]store2.Store) error = durable.CheckCopies
	_ = durable.Config{}
	var _ bool = durable.Config{Standby: new(durable.Config).Standby}.Standby
	var _ int = durable.Config{Expect: new(durable.Config).Expect}.Expect
	var _ int = durable.Config{MaxLive: new(durable.Config).MaxLive}.MaxLive
	var _ int = durable.Config{MaxLivePerNode: new(durable.Config).MaxLivePerNode}.MaxLivePerNode
	var _ int = durable.Config{Replicas: new(durable.Config).Replicas}.Replicas
	var _ int = durable.Config{Shards: new(durable.Config).Shards}.Shards
	var _ int64 = durable.Config{MemoryLimit: new(durable.Config).MemoryLimit}.MemoryLimit
	var _ map[durable.Config]bool
	var _ store.Store = durable.Config{Store: new(durable.Config).Store}.Store
	var _ store2.Store = durable.Config{Store: new(durable.Config).Store}.Store
	var _ time.Duration = durable.Config{Idle: new(durable.Config).Idle}.Idle
	var _ time.Duration = durable.Config{MaxWait: new(durable.Config).MaxWait}.MaxWait
	var _ time.Duration = durable.Config{Rebuild: new(durable.Config).Rebuild}.Rebuild
	_ = durable.Context{}
	var _ func() *actor.System = new(durable.Context).System
	var _ func() *slog.Logger = new(durable.Context).Log
	var _ func() = new(durable.Context).Delete
	var _ func() = new(durable.Context).Unchanged
	var _ func() context.Context = new(durable.Context).Context
	var _ func() context.Context = new(durable.Context).Trace
	var _ func() error = new(durable.Context).CheckSpace
	var _ func() string = new(durable.Context).ID
	var _ func() string = new(durable.Context).Kind
	var _ func(actor.Addressable, proto.Message) error = new(durable.Context).Send
	var _ func(any) = new(durable.Context).Reply
	var _ func(durable.Level) = new(durable.Context).Level
	var _ func(error) = new(durable.Context).Fail
	var _ func(func()) = new(durable.Context).Then
	var _ func(proto.Message) error = new(durable.Context).Persist
	var _ func(string) = new(durable.Context).Cancel
	var _ func(time.Duration, string, proto.Message) error = new(durable.Context).After
	var _ func(time.Time, string, proto.Message) error = new(durable.Context).At
	var _ func(*clusterd.Node, string, uint16) (int, error) = durable.Count
	var _ func(context.Context, *clusterd.Node, string) iter.Seq2[durable.Entry, error] = durable.Entities
	_ = durable.Entry.State
	_ = durable.Entry{}
	var _ func(proto.Message) error = new(durable.Entry).State
	var _ string = durable.Entry{ID: new(durable.Entry).ID}.ID
	var _ error = durable.ErrBadID
	var _ error = durable.ErrDiskFull
	var _ error = durable.ErrForeignStore
	var _ error = durable.ErrFull
	var _ error = durable.ErrMemoryFull
	var _ error = durable.ErrNoPrimary
	var _ error = durable.ErrNoReplica
	var _ error = durable.ErrNotDone
	var _ error = durable.ErrNotEmpty
	var _ error = durable.ErrNotFinalized
	var _ error = durable.ErrNotInstalled
	var _ error = durable.ErrStandby
	var _ error = durable.ErrStopped
	var _ error = durable.ErrStoreInUse
	var _ error = durable.ErrTooLarge
	var _ error = durable.ErrUnknownOutcome
	var _ func(durable.Config, ...durable.AnyKind) clusterd.Service = durable.Host
	var _ func(*clusterd.Node, string, uint16) ([]string, error) = durable.Keys
	var _ func(*clusterd.Node) ([]string, error) = durable.Kinds
	_ = durable.Level((uint8)(*new(durable.Level)))
	_ = durable.Level.String
	var _ func() string = new(durable.Level).String
	var _ map[durable.Level]bool
	var _ func(*clusterd.Node, string, string, proto.Message) (bool, error) = durable.Peek
	var _ func(durable.Config, ...durable.AnyKind) clusterd.Service = durable.Proxy
	var _ durable.Level = durable.Quorum
	var _ func(context.Context, []store.Store, []store.Store, func(done int, all int)) error = durable.Restore
	var _ func(context.Context, []store2.Store, []store2.Store, func(done int, all int)) error = durable.Restore
	_ = durable.Row{}
	var _ []string = durable.Row{Replicas: new(durable.Row).Replicas}.Replicas
	var _ int = durable.Row{Filling: new(durable.Row).Filling}.Filling
	var _ int = durable.Row{Shard: new(durable.Row).Shard}.Shard
	var _ int = durable.Row{Voters: new(durable.Row).Voters}.Voters
	var _ string = durable.Row{Primary: new(durable.Row).Primary}.Primary
	var _ string = durable.Row{To: new(durable.Row).To}.To
	var _ uint16 = durable.Row{First: new(durable.Row).First}.First
	var _ uint16 = durable.Row{Last: new(durable.Row).Last}.Last
	var _ uint64 = durable.Row{Epoch: new(durable.Row).Epoch}.Epoch
	var _ func(*clusterd.Node, uint16) (durable.Row, error) = durable.RowOf
	var _ func(*actor.System, ...durable.AnyKind) (*durable.Alone, error) = durable.RunAlone
	_ = durable.Sent{}
	var _ map[durable.Sent]bool
	var _ proto.Message = durable.Sent{Message: new(durable.Sent).Message}.Message
	var _ string = durable.Sent{ID: new(durable.Sent).ID}.ID
	var _ string = durable.Sent{Kind: new(durable.Sent).Kind}.Kind
	var _ *durable.Sourced
	var _ durable.Sourced = *new(interface {
		Apply(proto.Message) error
		Restore(proto.Message) error
		Snapshot() (proto.Message, error)
	})
	var _ func() (proto.Message, error) = (*new(durable.Sourced)).Snapshot
	var _ func(proto.Message) error = (*new(durable.Sourced)).Apply
	var _ func(proto.Message) error = (*new(durable.Sourced)).Restore
	var _ *durable.Starter
	var _ durable.Starter = *new(interface{ Started(*durable.Context) error })
	var _ func(*durable.Context) error = (*new(durable.Starter)).Started
	var _ *durable.Stateful
	var _ durable.Stateful = *new(interface{ State() proto.Message })
	var _ func() proto.Message = (*new(durable.Stateful)).State
	_ = durable.Status{}
	var _ []int = durable.Status{Failed: new(durable.Status).Failed}.Failed
	var _ bool = durable.Status{Founded: new(durable.Status).Founded}.Founded
	var _ bool = durable.Status{Full: new(durable.Status).Full}.Full
	var _ bool = durable.Status{MemoryFull: new(durable.Status).MemoryFull}.MemoryFull
	var _ bool = durable.Status{NearlyFull: new(durable.Status).NearlyFull}.NearlyFull
	var _ error = durable.Status{Fault: new(durable.Status).Fault}.Fault
	var _ error = durable.Status{StoreFault: new(durable.Status).StoreFault}.StoreFault
	var _ int = durable.Status{NodesMissing: new(durable.Status).NodesMissing}.NodesMissing
	var _ int = durable.Status{Recovering: new(durable.Status).Recovering}.Recovering
	var _ int = durable.Status{Replicas: new(durable.Status).Replicas}.Replicas
	var _ int = durable.Status{Unconverted: new(durable.Status).Unconverted}.Unconverted
	var _ int = durable.Status{Undelivered: new(durable.Status).Undelivered}.Undelivered
	var _ int64 = durable.Status{MemoryNeeded: new(durable.Status).MemoryNeeded}.MemoryNeeded
	var _ map[string]int = durable.Status{Behind: new(durable.Status).Behind}.Behind
	var _ store.Space = durable.Status{Space: new(durable.Status).Space}.Space
	var _ store2.Space = durable.Status{Space: new(durable.Status).Space}.Space
	var _ string = durable.Status{Waiting: new(durable.Status).Waiting}.Waiting
	var _ time.Duration = durable.Status{SlowWrites: new(durable.Status).SlowWrites}.SlowWrites
	var _ time.Duration = durable.Status{WriteTime: new(durable.Status).WriteTime}.WriteTime
	var _ uint64 = durable.Status{DroppedAsks: new(durable.Status).DroppedAsks}.DroppedAsks
	var _ uint64 = durable.Status{Lag: new(durable.Status).Lag}.Lag
	var _ uint64 = durable.Status{Node: new(durable.Status).Node}.Node
	var _ uint64 = durable.Status{Refused: new(durable.Status).Refused}.Refused
	var _ uint64 = durable.Status{Store: new(durable.Status).Store}.Store
	var _ func(*clusterd.Node) (durable.Status, error) = durable.StatusOf
	var _ func(*clusterd.Node) ([]durable.Row, error) = durable.Table
	_ = durable.Timing{Handling: new(durable.Timing).Handling}.Handling
	_ = durable.Timing{Waiting: new(durable.Timing).Waiting}.Waiting
	_ = durable.Timing{}
	var _ map[durable.Timing]bool
	var _ string = durable.Timing{Kind: new(durable.Timing).Kind}.Kind
	var _ func(*clusterd.Node) []durable.Timing = durable.Timings
	var _ func(*clusterd.Node, string, bool) (int, error) = durable.Total
	var _ func(context.Context, *clusterd.Node, uint16, string) error = durable.Transfer
	var _ func([]store.Store) (int, error) = durable.UncertainShards
	var _ func([]store2.Store) (int, error) = durable.UncertainShards
	_ = durabletest.Kit.Advance
	_ = durabletest.Kit.ArtifactDir
	_ = durabletest.Kit.Attr
	_ = durabletest.Kit.Chdir
	_ = durabletest.Kit.Cleanup
	_ = durabletest.Kit.Context
	_ = durabletest.Kit.DeadLetters
	_ = durabletest.Kit.Error
	_ = durabletest.Kit.Errorf
	_ = durabletest.Kit.Fail
	_ = durabletest.Kit.FailNow
	_ = durabletest.Kit.Failed
	_ = durabletest.Kit.Fatal
	_ = durabletest.Kit.Fatalf
	_ = durabletest.Kit.Faults
	_ = durabletest.Kit.Helper
	_ = durabletest.Kit.Log
	_ = durabletest.Kit.Logf
	_ = durabletest.Kit.Name
	_ = durabletest.Kit.Output
	_ = durabletest.Kit.Setenv
	_ = durabletest.Kit.Settle
	_ = durabletest.Kit.Skip
	_ = durabletest.Kit.SkipNow
	_ = durabletest.Kit.Skipf
	_ = durabletest.Kit.Skipped
	_ = durabletest.Kit.Stop
	_ = durabletest.Kit.System
	_ = durabletest.Kit.TempDir
	_ = durabletest.Kit{}
	var _ *actortest.Kit = durabletest.Kit{Kit: new(durabletest.Kit).Kit}.Kit
	var _ func() *actor.System = new(durabletest.Kit).System
	var _ func() = new(durabletest.Kit).Fail
	var _ func() = new(durabletest.Kit).FailNow
	var _ func() = new(durabletest.Kit).Helper
	var _ func() = new(durabletest.Kit).Restart
	var _ func() = new(durabletest.Kit).Settle
	var _ func() = new(durabletest.Kit).SkipNow
	var _ func() []*actor.DeadLetter = new(durabletest.Kit).DeadLetters
	var _ func() []*actor.Fault = new(durabletest.Kit).Faults
	var _ func() []durable.Sent = new(durabletest.Kit).Sent
	var _ func() bool = new(durabletest.Kit).Failed
	var _ func() bool = new(durabletest.Kit).Skipped
	var _ func() context.Context = new(durabletest.Kit).Context
	var _ func() io.Writer = new(durabletest.Kit).Output
	var _ func() string = new(durabletest.Kit).ArtifactDir
	var _ func() string = new(durabletest.Kit).Name
	var _ func() string = new(durabletest.Kit).TempDir
	var _ func(...actor.AnyKind) = new(durabletest.Kit).Host
	var _ func(...any) = new(durabletest.Kit).Error
	var _ func(...any) = new(durabletest.Kit).Fatal
	var _ func(...any) = new(durabletest.Kit).Log
	var _ func(...any) = new(durabletest.Kit).Skip
	var _ func(actor.Addressable) = new(durabletest.Kit).Stop
	var _ func(durable.AnyKind, string) map[string]time.Time = new(durabletest.Kit).Timers
	var _ func(durable.AnyKind, string, proto.Message) bool = new(durabletest.Kit).State
	var _ func(func()) = new(durabletest.Kit).Cleanup
	var _ func(string) = new(durabletest.Kit).Chdir
	var _ func(string, ...any) = new(durabletest.Kit).Errorf
	var _ func(string, ...any) = new(durabletest.Kit).Fatalf
	var _ func(string, ...any) = new(durabletest.Kit).Logf
	var _ func(string, ...any) = new(durabletest.Kit).Skipf
	var _ func(string, string) = new(durabletest.Kit).Attr
	var _ func(string, string) = new(durabletest.Kit).Setenv
	var _ func(time.Duration) = new(durabletest.Kit).Advance
	var _ map[durabletest.Kit]bool
	var _ func(*testing.T, func(k *durabletest.Kit), ...durable.AnyKind) = durabletest.Run
	var _ func(string) embedded.Directory = embedded.Dir
	_ = (*new(embedded.Directory)).InstallTyped
	var _ *embedded.Directory
	var _ func() (store2.Snapshot, error) = (*new(embedded.Directory)).Snapshot
	var _ func(durable.Config, ...durable.AnyKind) entity.Backend = embedded.New
	var _ func(context.Context, string, ...entity.Handler) (*clusterd.Node, error) = embedded.StartDev
	_ = engine.Abandon{}
	var _ map[engine.Abandon]bool
	_ = engine.Accept{}
	var _ *member.Patch = engine.Accept{Change: new(engine.Accept).Change}.Change
	var _ member.Term = engine.Accept{Term: new(engine.Accept).Term}.Term
	var _ message.Leg = engine.Accept{Leg: new(engine.Accept).Leg}.Leg
	_ = engine.Ack{}
	var _ bool = engine.Ack{Quiet: new(engine.Ack).Quiet}.Quiet
	var _ engine.Tally = engine.Ack{Tally: new(engine.Ack).Tally}.Tally
	var _ member.Term = engine.Ack{Term: new(engine.Ack).Term}.Term
	var _ message.Tally = engine.Ack{Tally: new(engine.Ack).Tally}.Tally
	var _ uint64 = engine.Ack{Number: new(engine.Ack).Number}.Number
	_ = engine.Admit{}
	var _ member.Info = engine.Admit{Info: new(engine.Admit).Info}.Info
	var _ member.Node = engine.Admit{Node: new(engine.Admit).Node}.Node
	_ = engine.Aside{}
	var _ gossip.Note = engine.Aside{Note: new(engine.Aside).Note}.Note
	var _ *engine.Body
	_ = engine.Bootstrap{}
	var _ map[engine.Bootstrap]bool
	var _ member.ClusterID = engine.Bootstrap{ID: new(engine.Bootstrap).ID}.ID
	_ = engine.Claim{}
	var _ bool = engine.Claim{Release: new(engine.Claim).Release}.Release
	var _ bool = engine.Claim{Renew: new(engine.Claim).Renew}.Renew
	var _ int64 = engine.Claim{Stamp: new(engine.Claim).Stamp}.Stamp
	var _ map[engine.Claim]bool
	var _ string = engine.Claim{Note: new(engine.Claim).Note}.Note
	var _ string = engine.Claim{Owner: new(engine.Claim).Owner}.Owner
	var _ time.Duration = engine.Claim{TTL: new(engine.Claim).TTL}.TTL
	_ = engine.ClusterShutdown.String
	_ = engine.ClusterShutdown{}
	var _ func() string = new(engine.ClusterShutdown).String
	var _ map[engine.ClusterShutdown]bool
	_ = engine.Commit{}
	var _ *member.Patch = engine.Commit{Change: new(engine.Commit).Change}.Change
	var _ *member.View = engine.Commit{View: new(engine.Commit).View}.View
	var _ engine.Leg = engine.Commit{Leg: new(engine.Commit).Leg}.Leg
	var _ message.Leg = engine.Commit{Leg: new(engine.Commit).Leg}.Leg
	var _ uint64 = engine.Commit{Active: new(engine.Commit).Active}.Active
	_ = engine.Config{}
	var _ *rand.Rand = engine.Config{Rand: new(engine.Config).Rand}.Rand
	var _ bool = engine.Config{FinalizeUpgrades: new(engine.Config).FinalizeUpgrades}.FinalizeUpgrades
	var _ downing.Strategy = engine.Config{Downing: new(engine.Config).Downing}.Downing
	var _ engine.Timing = engine.Config{Timing: new(engine.Config).Timing}.Timing
	var _ func(now time.Duration) engine.Detector = engine.Config{Detector: new(engine.Config).Detector}.Detector
	var _ gossip.Kind = engine.Config{Gossip: new(engine.Config).Gossip}.Gossip
	var _ int = engine.Config{Fanout: new(engine.Config).Fanout}.Fanout
	var _ int = engine.Config{MaxMessage: new(engine.Config).MaxMessage}.MaxMessage
	var _ int = engine.Config{MinMembers: new(engine.Config).MinMembers}.MinMembers
	var _ map[string]int = engine.Config{MinByRole: new(engine.Config).MinByRole}.MinByRole
	var _ member.Info = engine.Config{Info: new(engine.Config).Info}.Info
	var _ member.Node = engine.Config{Self: new(engine.Config).Self}.Self
	var _ rules.Set = engine.Config{Without: new(engine.Config).Without}.Without
	_ = engine.Delta{}
	var _ []*member.Record = engine.Delta{Records: new(engine.Delta).Records}.Records
	var _ []*reach.Row = engine.Delta{Rows: new(engine.Delta).Rows}.Rows
	var _ gossip.Note = engine.Delta{Note: new(engine.Delta).Note}.Note
	var _ uint64 = engine.Delta{Active: new(engine.Delta).Active}.Active
	var _ uint64 = engine.Delta{Facts: new(engine.Delta).Facts}.Facts
	var _ uint64 = engine.Delta{View: new(engine.Delta).View}.View
	_ = engine.Denied{}
	var _ bool = engine.Denied{Lost: new(engine.Denied).Lost}.Lost
	var _ int64 = engine.Denied{Stamp: new(engine.Denied).Stamp}.Stamp
	var _ map[engine.Denied]bool
	_ = engine.Describe{}
	var _ member.Info = engine.Describe{Info: new(engine.Describe).Info}.Info
	var _ *engine.Detector
	var _ engine.Detector = *new(interface {
		Heard(time.Duration)
		Suspect(time.Duration) bool
	})
	var _ func(time.Duration) = (*new(engine.Detector)).Heard
	var _ func(time.Duration) bool = (*new(engine.Detector)).Suspect
	_ = engine.Digest{}
	var _ []uint64 = engine.Digest{Buckets: new(engine.Digest).Buckets}.Buckets
	var _ uint64 = engine.Digest{Active: new(engine.Digest).Active}.Active
	var _ uint64 = engine.Digest{Facts: new(engine.Digest).Facts}.Facts
	var _ uint64 = engine.Digest{View: new(engine.Digest).View}.View
	_ = engine.Down{}
	var _ map[engine.Down]bool
	var _ string = engine.Down{Address: new(engine.Down).Address}.Address
	_ = engine.Drained{}
	var _ map[engine.Drained]bool
	_ = engine.Ended{}
	var _ map[engine.Ended]bool
	var _ uint64 = engine.Ended{View: new(engine.Ended).View}.View
	_ = engine.Engine{}
	var _ func() engine.Inspection = new(engine.Engine).Inspect
	var _ func() engine.Inspection = new(engine.Engine).InspectViews
	var _ func() engine.Lease = new(engine.Engine).Lease
	var _ func() engine.Ready = new(engine.Engine).Ready
	var _ func() engine.Snapshot = new(engine.Engine).Outline
	var _ func() engine.Snapshot = new(engine.Engine).Snapshot
	var _ func() engine.Standing = new(engine.Engine).Standing
	var _ func() uint64 = new(engine.Engine).Changes
	var _ func(time.Time) = new(engine.Engine).Tick
	var _ func(time.Time, engine.Input) error = new(engine.Engine).Step
	var _ error = engine.ErrAddressInUse
	var _ error = engine.ErrForeign
	var _ error = engine.ErrFull
	var _ error = engine.ErrHasQuorum
	var _ error = engine.ErrMalformed
	var _ error = engine.ErrMember
	var _ error = engine.ErrNotAccepting
	var _ error = engine.ErrNotForMe
	var _ error = engine.ErrNotLeaving
	var _ error = engine.ErrNotMember
	var _ error = engine.ErrRemoved
	var _ error = engine.ErrShutdown
	var _ error = engine.ErrStranger
	var _ error = engine.ErrUnexpected
	var _ error = engine.ErrUnknown
	var _ *engine.Event
	var _ func() string = (*new(engine.Event)).String
	_ = engine.Expect{}
	var _ map[engine.Expect]bool
	var _ member.Node = engine.Expect{From: new(engine.Expect).From}.From
	var _ func() engine.Timing = engine.Fast
	_ = engine.Finalize{}
	var _ map[engine.Finalize]bool
	_ = engine.Found{}
	var _ map[engine.Found]bool
	var _ member.ClusterID = engine.Found{ID: new(engine.Found).ID}.ID
	_ = engine.Gone{}
	var _ map[engine.Gone]bool
	var _ member.Cause = engine.Gone{Cause: new(engine.Gone).Cause}.Cause
	var _ uint64 = engine.Gone{View: new(engine.Gone).View}.View
	_ = engine.Granted{}
	var _ int64 = engine.Granted{Stamp: new(engine.Granted).Stamp}.Stamp
	var _ map[engine.Granted]bool
	var _ string = engine.Granted{Note: new(engine.Granted).Note}.Note
	var _ uint64 = engine.Granted{Number: new(engine.Granted).Number}.Number
	_ = engine.Hail{}
	var _ map[engine.Hail]bool
	var _ member.Node = engine.Hail{Node: new(engine.Hail).Node}.Node
	_ = engine.Heartbeat{}
	var _ bool = engine.Heartbeat{Reply: new(engine.Heartbeat).Reply}.Reply
	var _ int64 = engine.Heartbeat{Echo: new(engine.Heartbeat).Echo}.Echo
	var _ int64 = engine.Heartbeat{Lease: new(engine.Heartbeat).Lease}.Lease
	var _ int64 = engine.Heartbeat{Stamp: new(engine.Heartbeat).Stamp}.Stamp
	var _ map[engine.Heartbeat]bool
	var _ member.Term = engine.Heartbeat{Ballot: new(engine.Heartbeat).Ballot}.Ballot
	var _ uint64 = engine.Heartbeat{Active: new(engine.Heartbeat).Active}.Active
	var _ uint64 = engine.Heartbeat{Counter: new(engine.Heartbeat).Counter}.Counter
	var _ uint64 = engine.Heartbeat{Decided: new(engine.Heartbeat).Decided}.Decided
	var _ uint64 = engine.Heartbeat{Facts: new(engine.Heartbeat).Facts}.Facts
	var _ uint64 = engine.Heartbeat{View: new(engine.Heartbeat).View}.View
	_ = engine.InfoChanged.String
	_ = engine.InfoChanged{}
	var _ engine.Member = engine.InfoChanged{Member: new(engine.InfoChanged).Member}.Member
	var _ func() string = new(engine.InfoChanged).String
	var _ *engine.Input
	_ = engine.Inspection{}
	var _ *member.View = engine.Inspection{Acked: new(engine.Inspection).Acked}.Acked
	var _ *member.View = engine.Inspection{Active: new(engine.Inspection).Active}.Active
	var _ *member.View = engine.Inspection{Decided: new(engine.Inspection).Decided}.Decided
	var _ []*member.Record = engine.Inspection{Records: new(engine.Inspection).Records}.Records
	var _ []*reach.Row = engine.Inspection{Rows: new(engine.Inspection).Rows}.Rows
	var _ bool = engine.Inspection{Removed: new(engine.Inspection).Removed}.Removed
	var _ int = engine.Inspection{Unreachable: new(engine.Inspection).Unreachable}.Unreachable
	var _ member.Identity = engine.Inspection{Identity: new(engine.Inspection).Identity}.Identity
	var _ member.Term = engine.Inspection{Ballot: new(engine.Inspection).Ballot}.Ballot
	var _ member.Term = engine.Inspection{Promised: new(engine.Inspection).Promised}.Promised
	var _ uint64 = engine.Inspection{Facts: new(engine.Inspection).Facts}.Facts
	_ = engine.IslandDetected.String
	_ = engine.IslandDetected{}
	var _ func() string = new(engine.IslandDetected).String
	var _ int = engine.IslandDetected{Own: new(engine.IslandDetected).Own}.Own
	var _ int = engine.IslandDetected{Size: new(engine.IslandDetected).Size}.Size
	var _ map[engine.IslandDetected]bool
	var _ member.Identity = engine.IslandDetected{Other: new(engine.IslandDetected).Other}.Other
	var _ string = engine.IslandDetected{By: new(engine.IslandDetected).By}.By
	var _ string = engine.IslandDetected{Plan: new(engine.IslandDetected).Plan}.Plan
	_ = engine.Known{}
	var _ engine.Tally = engine.Known{Tally: new(engine.Known).Tally}.Tally
	var _ member.Term = engine.Known{Term: new(engine.Known).Term}.Term
	var _ message.Tally = engine.Known{Tally: new(engine.Known).Tally}.Tally
	var _ uint64 = engine.Known{Number: new(engine.Known).Number}.Number
	_ = engine.Lack{}
	var _ map[engine.Lack]bool
	var _ member.Term = engine.Lack{Term: new(engine.Lack).Term}.Term
	var _ uint32 = engine.Lack{First: new(engine.Lack).First}.First
	var _ uint64 = engine.Lack{Number: new(engine.Lack).Number}.Number
	var _ func() engine.Timing = engine.Lan
	_ = engine.LeaderChanged.String
	_ = engine.LeaderChanged{}
	var _ func() string = new(engine.LeaderChanged).String
	var _ map[engine.LeaderChanged]bool
	var _ string = engine.LeaderChanged{Leader: new(engine.LeaderChanged).Leader}.Leader
	_ = engine.Lease.Valid
	_ = engine.Lease{}
	var _ func(time.Time) bool = new(engine.Lease).Valid
	var _ map[engine.Lease]bool
	var _ time.Time = engine.Lease{Until: new(engine.Lease).Until}.Until
	var _ uint64 = engine.Lease{View: new(engine.Lease).View}.View
	_ = engine.LeaseBack.String
	_ = engine.LeaseBack{}
	var _ engine.Lease = engine.LeaseBack{Lease: new(engine.LeaseBack).Lease}.Lease
	var _ func() string = new(engine.LeaseBack).String
	var _ map[engine.LeaseBack]bool
	_ = engine.LeaseLost.String
	_ = engine.LeaseLost{}
	var _ func() string = new(engine.LeaseLost).String
	var _ map[engine.LeaseLost]bool
	_ = engine.Leave{}
	var _ map[engine.Leave]bool
	_ = engine.Leg{}
	var _ []member.Node = engine.Leg{Share: new(engine.Leg).Share}.Share
	var _ uint64 = engine.Leg{Ticket: new(engine.Leg).Ticket}.Ticket
	_ = engine.LimitError{}
	var _ func() string = new(engine.LimitError).Error
	var _ int = engine.LimitError{Limit: new(engine.LimitError).Limit}.Limit
	var _ map[engine.LimitError]bool
	var _ string = engine.LimitError{Strategy: new(engine.LimitError).Strategy}.Strategy
	_ = engine.Member.AppendBinary
	_ = engine.Member.Compare
	_ = engine.Member.IsZero
	_ = engine.Member.Older
	_ = engine.Member.String
	_ = engine.Member.Validate
	_ = engine.Member{}
	var _ bool = engine.Member{Reachable: new(engine.Member).Reachable}.Reachable
	var _ func() bool = new(engine.Member).IsZero
	var _ func() error = new(engine.Member).Validate
	var _ func() string = new(engine.Member).String
	var _ func([]byte) []byte = new(engine.Member).AppendBinary
	var _ func(engine.Member) bool = new(engine.Member).Older
	var _ func(member.Node) int = new(engine.Member).Compare
	var _ member.Info = engine.Member{Info: new(engine.Member).Info}.Info
	var _ member.Node = engine.Member{Node: new(engine.Member).Node}.Node
	var _ member.Status = engine.Member{Status: new(engine.Member).Status}.Status
	var _ uint64 = engine.Member{UpNumber: new(engine.Member).UpNumber}.UpNumber
	_ = engine.MemberChanged.String
	_ = engine.MemberChanged{}
	var _ engine.Member = engine.MemberChanged{Member: new(engine.MemberChanged).Member}.Member
	var _ func() string = new(engine.MemberChanged).String
	var _ member.Status = engine.MemberChanged{Previous: new(engine.MemberChanged).Previous}.Previous
	var _ string = engine.MemberChanged{Cause: new(engine.MemberChanged).Cause}.Cause
	_ = engine.Message{}
	var _ engine.Body = engine.Message{Body: new(engine.Message).Body}.Body
	var _ map[engine.Message]bool
	var _ member.Identity = engine.Message{Identity: new(engine.Message).Identity}.Identity
	var _ member.Node = engine.Message{From: new(engine.Message).From}.From
	var _ member.Node = engine.Message{To: new(engine.Message).To}.To
	var _ func(engine.Config) (*engine.Engine, error) = engine.New
	_ = engine.OldUIDError{}
	var _ func() string = new(engine.OldUIDError).Error
	var _ map[engine.OldUIDError]bool
	var _ uint64 = engine.OldUIDError{Exceed: new(engine.OldUIDError).Exceed}.Exceed
	_ = engine.OutdatedError{}
	var _ []member.Node = engine.OutdatedError{Members: new(engine.OutdatedError).Members}.Members
	var _ func() string = new(engine.OutdatedError).Error
	var _ uint32 = engine.OutdatedError{Protocol: new(engine.OutdatedError).Protocol}.Protocol
	_ = engine.Page{}
	var _ *member.Record = engine.Page{Record: new(engine.Page).Record}.Record
	var _ *message.Ages = engine.Page{Ages: new(engine.Page).Ages}.Ages
	var _ []member.Entry = engine.Page{Entries: new(engine.Page).Entries}.Entries
	var _ []member.Tombstone = engine.Page{Removed: new(engine.Page).Removed}.Removed
	var _ bool = engine.Page{Last: new(engine.Page).Last}.Last
	var _ member.Identity = engine.Page{From: new(engine.Page).From}.From
	var _ member.View = engine.Page{Head: new(engine.Page).Head}.Head
	var _ uint32 = engine.Page{Buried: new(engine.Page).Buried}.Buried
	var _ uint32 = engine.Page{First: new(engine.Page).First}.First
	var _ uint32 = engine.Page{Members: new(engine.Page).Members}.Members
	var _ uint64 = engine.Page{Active: new(engine.Page).Active}.Active
	_ = engine.Pending{}
	var _ *member.Patch = engine.Pending{Change: new(engine.Pending).Change}.Change
	var _ map[engine.Pending]bool
	var _ member.Term = engine.Pending{Ballot: new(engine.Pending).Ballot}.Ballot
	_ = engine.PingAck{}
	var _ int64 = engine.PingAck{Stamp: new(engine.PingAck).Stamp}.Stamp
	var _ map[engine.PingAck]bool
	var _ member.Node = engine.PingAck{Asker: new(engine.PingAck).Asker}.Asker
	var _ member.Node = engine.PingAck{Subject: new(engine.PingAck).Subject}.Subject
	var _ uint64 = engine.PingAck{Counter: new(engine.PingAck).Counter}.Counter
	var _ uint64 = engine.PingAck{Decided: new(engine.PingAck).Decided}.Decided
	var _ uint64 = engine.PingAck{View: new(engine.PingAck).View}.View
	_ = engine.PingRequest{}
	var _ int64 = engine.PingRequest{Stamp: new(engine.PingRequest).Stamp}.Stamp
	var _ map[engine.PingRequest]bool
	var _ member.Node = engine.PingRequest{Asker: new(engine.PingRequest).Asker}.Asker
	var _ member.Node = engine.PingRequest{Subject: new(engine.PingRequest).Subject}.Subject
	_ = engine.Poll{}
	var _ []member.Node = engine.Poll{Nodes: new(engine.Poll).Nodes}.Nodes
	var _ uint64 = engine.Poll{View: new(engine.Poll).View}.View
	_ = engine.Prepare{}
	var _ member.Term = engine.Prepare{Term: new(engine.Prepare).Term}.Term
	var _ message.Leg = engine.Prepare{Leg: new(engine.Prepare).Leg}.Leg
	var _ uint64 = engine.Prepare{Base: new(engine.Prepare).Base}.Base
	_ = engine.Promise{}
	var _ *member.Patch = engine.Promise{Acked: new(engine.Promise).Acked}.Acked
	var _ engine.Tally = engine.Promise{Tally: new(engine.Promise).Tally}.Tally
	var _ member.Term = engine.Promise{Ballot: new(engine.Promise).Ballot}.Ballot
	var _ member.Term = engine.Promise{Term: new(engine.Promise).Term}.Term
	var _ message.Tally = engine.Promise{Tally: new(engine.Promise).Tally}.Tally
	var _ uint64 = engine.Promise{Base: new(engine.Promise).Base}.Base
	var _ uint64 = engine.Promise{Newer: new(engine.Promise).Newer}.Newer
	_ = engine.ReachabilityChanged.String
	_ = engine.ReachabilityChanged{}
	var _ engine.Member = engine.ReachabilityChanged{Member: new(engine.ReachabilityChanged).Member}.Member
	var _ func() string = new(engine.ReachabilityChanged).String
	_ = engine.ReadWave{}
	var _ engine.Leg = engine.ReadWave{Leg: new(engine.ReadWave).Leg}.Leg
	var _ member.Term = engine.ReadWave{Term: new(engine.ReadWave).Term}.Term
	var _ message.Leg = engine.ReadWave{Leg: new(engine.ReadWave).Leg}.Leg
	var _ uint64 = engine.ReadWave{Base: new(engine.ReadWave).Base}.Base
	_ = engine.Ready{}
	var _ []*engine.Message = engine.Ready{Messages: new(engine.Ready).Messages}.Messages
	var _ []engine.Claim = engine.Ready{Claims: new(engine.Ready).Claims}.Claims
	var _ []engine.Event = engine.Ready{Events: new(engine.Ready).Events}.Events
	var _ engine.Lease = engine.Ready{Lease: new(engine.Ready).Lease}.Lease
	var _ time.Time = engine.Ready{Wake: new(engine.Ready).Wake}.Wake
	_ = engine.Recover{}
	var _ map[engine.Recover]bool
	_ = engine.RecoverWithout{}
	var _ []member.Node = engine.RecoverWithout{Replaced: new(engine.RecoverWithout).Replaced}.Replaced
	_ = engine.Recovered{}
	var _ *member.View = engine.Recovered{View: new(engine.Recovered).View}.View
	var _ map[engine.Recovered]bool
	var _ member.Identity = engine.Recovered{From: new(engine.Recovered).From}.From
	_ = engine.Refusal{}
	var _ map[engine.Refusal]bool
	var _ member.Term = engine.Refusal{Highest: new(engine.Refusal).Highest}.Highest
	var _ member.Term = engine.Refusal{Term: new(engine.Refusal).Term}.Term
	_ = engine.Replace{}
	var _ map[engine.Replace]bool
	var _ member.Node = engine.Replace{Old: new(engine.Replace).Old}.Old
	_ = engine.Request{}
	var _ []uint32 = engine.Request{Buckets: new(engine.Request).Buckets}.Buckets
	var _ []uint64 = engine.Request{Have: new(engine.Request).Have}.Have
	var _ []uint64 = engine.Request{Want: new(engine.Request).Want}.Want
	_ = engine.RoleLeader{}
	var _ map[engine.RoleLeader]bool
	var _ string = engine.RoleLeader{Leader: new(engine.RoleLeader).Leader}.Leader
	var _ string = engine.RoleLeader{Role: new(engine.RoleLeader).Role}.Role
	_ = engine.RoleLeaderChanged.String
	_ = engine.RoleLeaderChanged{}
	var _ func() string = new(engine.RoleLeaderChanged).String
	var _ map[engine.RoleLeaderChanged]bool
	var _ string = engine.RoleLeaderChanged{Leader: new(engine.RoleLeaderChanged).Leader}.Leader
	var _ string = engine.RoleLeaderChanged{Role: new(engine.RoleLeaderChanged).Role}.Role
	_ = engine.Seek{}
	var _ int64 = engine.Seek{Stamp: new(engine.Seek).Stamp}.Stamp
	var _ map[engine.Seek]bool
	var _ member.Node = engine.Seek{Asker: new(engine.Seek).Asker}.Asker
	var _ member.Node = engine.Seek{Subject: new(engine.Seek).Subject}.Subject
	_ = engine.SelfRemoved.String
	_ = engine.SelfRemoved{}
	var _ func() string = new(engine.SelfRemoved).String
	var _ map[engine.SelfRemoved]bool
	var _ string = engine.SelfRemoved{Cause: new(engine.SelfRemoved).Cause}.Cause
	_ = engine.SendFailed{}
	var _ map[engine.SendFailed]bool
	var _ member.Node = engine.SendFailed{To: new(engine.SendFailed).To}.To
	_ = engine.Shutdown{}
	var _ map[engine.Shutdown]bool
	_ = engine.Sign{}
	var _ int64 = engine.Sign{Stamp: new(engine.Sign).Stamp}.Stamp
	var _ map[engine.Sign]bool
	var _ member.Node = engine.Sign{Asker: new(engine.Sign).Asker}.Asker
	var _ member.Node = engine.Sign{Subject: new(engine.Sign).Subject}.Subject
	var _ uint64 = engine.Sign{Counter: new(engine.Sign).Counter}.Counter
	var _ uint64 = engine.Sign{Decided: new(engine.Sign).Decided}.Decided
	var _ uint64 = engine.Sign{View: new(engine.Sign).View}.View
	_ = engine.Snapshot.ByAge
	_ = engine.Snapshot.LeaderOf
	_ = engine.Snapshot.Oldest
	_ = engine.Snapshot.String
	_ = engine.Snapshot{}
	var _ []downing.Link = engine.Snapshot{BrokenLinks: new(engine.Snapshot).BrokenLinks}.BrokenLinks
	var _ []engine.Member = engine.Snapshot{Members: new(engine.Snapshot).Members}.Members
	var _ []engine.RoleLeader = engine.Snapshot{RoleLeaders: new(engine.Snapshot).RoleLeaders}.RoleLeaders
	var _ bool = engine.Snapshot{Converged: new(engine.Snapshot).Converged}.Converged
	var _ bool = engine.Snapshot{Open: new(engine.Snapshot).Open}.Open
	var _ bool = engine.Snapshot{Shutdown: new(engine.Snapshot).Shutdown}.Shutdown
	var _ engine.Lease = engine.Snapshot{Lease: new(engine.Snapshot).Lease}.Lease
	var _ func() []engine.Member = new(engine.Snapshot).ByAge
	var _ func() string = new(engine.Snapshot).String
	var _ func(string) (engine.Member, bool) = new(engine.Snapshot).Oldest
	var _ func(string) string = new(engine.Snapshot).LeaderOf
	var _ member.Identity = engine.Snapshot{Identity: new(engine.Snapshot).Identity}.Identity
	var _ member.Node = engine.Snapshot{Self: new(engine.Snapshot).Self}.Self
	var _ string = engine.Snapshot{Leader: new(engine.Snapshot).Leader}.Leader
	var _ uint32 = engine.Snapshot{Finalized: new(engine.Snapshot).Finalized}.Finalized
	var _ uint64 = engine.Snapshot{View: new(engine.Snapshot).View}.View
	_ = engine.Standing{}
	var _ []member.Node = engine.Standing{Replaced: new(engine.Standing).Replaced}.Replaced
	var _ bool = engine.Standing{Lease: new(engine.Standing).Lease}.Lease
	var _ bool = engine.Standing{Leaving: new(engine.Standing).Leaving}.Leaving
	var _ bool = engine.Standing{Steward: new(engine.Standing).Steward}.Steward
	var _ member.Identity = engine.Standing{Identity: new(engine.Standing).Identity}.Identity
	var _ member.Node = engine.Standing{OtherSteward: new(engine.Standing).OtherSteward}.OtherSteward
	var _ member.NodeList = engine.Standing{Members: new(engine.Standing).Members}.Members
	var _ member.NodeList = engine.Standing{Voters: new(engine.Standing).Voters}.Voters
	var _ member.Roll = engine.Standing{Members: new(engine.Standing).Members}.Members
	var _ member.Roll = engine.Standing{Voters: new(engine.Standing).Voters}.Voters
	var _ uint32 = engine.Standing{Finalized: new(engine.Standing).Finalized}.Finalized
	var _ uint32 = engine.Standing{Protocol: new(engine.Standing).Protocol}.Protocol
	var _ uint64 = engine.Standing{Change: new(engine.Standing).Change}.Change
	var _ uint64 = engine.Standing{View: new(engine.Standing).View}.View
	_ = engine.SyncWith{}
	var _ map[engine.SyncWith]bool
	var _ member.Node = engine.SyncWith{Node: new(engine.SyncWith).Node}.Node
	_ = engine.Tally{}
	var _ []member.Node = engine.Tally{Missing: new(engine.Tally).Missing}.Missing
	var _ gossip.Report = engine.Tally{Report: new(engine.Tally).Report}.Report
	var _ uint64 = engine.Tally{Ticket: new(engine.Tally).Ticket}.Ticket
	_ = engine.Timing{}
	var _ float64 = engine.Timing{Drift: new(engine.Timing).Drift}.Drift
	var _ float64 = engine.Timing{Phi: new(engine.Timing).Phi}.Phi
	var _ map[engine.Timing]bool
	var _ time.Duration = engine.Timing{Accuse: new(engine.Timing).Accuse}.Accuse
	var _ time.Duration = engine.Timing{Deviation: new(engine.Timing).Deviation}.Deviation
	var _ time.Duration = engine.Timing{Found: new(engine.Timing).Found}.Found
	var _ time.Duration = engine.Timing{GiveUp: new(engine.Timing).GiveUp}.GiveUp
	var _ time.Duration = engine.Timing{Gossip: new(engine.Timing).Gossip}.Gossip
	var _ time.Duration = engine.Timing{Heartbeat: new(engine.Timing).Heartbeat}.Heartbeat
	var _ time.Duration = engine.Timing{LeaseFor: new(engine.Timing).LeaseFor}.LeaseFor
	var _ time.Duration = engine.Timing{LeaseOfOthers: new(engine.Timing).LeaseOfOthers}.LeaseOfOthers
	var _ time.Duration = engine.Timing{Leave: new(engine.Timing).Leave}.Leave
	var _ time.Duration = engine.Timing{Mend: new(engine.Timing).Mend}.Mend
	var _ time.Duration = engine.Timing{Pause: new(engine.Timing).Pause}.Pause
	var _ time.Duration = engine.Timing{Probe: new(engine.Timing).Probe}.Probe
	var _ time.Duration = engine.Timing{Retry: new(engine.Timing).Retry}.Retry
	var _ time.Duration = engine.Timing{StableAfter: new(engine.Timing).StableAfter}.StableAfter
	var _ time.Duration = engine.Timing{Tombstones: new(engine.Timing).Tombstones}.Tombstones
	var _ time.Duration = engine.Timing{WeaklyUp: new(engine.Timing).WeaklyUp}.WeaklyUp
	_ = engine.ViewActive.String
	_ = engine.ViewActive{}
	var _ []engine.Member = engine.ViewActive{Members: new(engine.ViewActive).Members}.Members
	var _ bool = engine.ViewActive{Shutdown: new(engine.ViewActive).Shutdown}.Shutdown
	var _ func() string = new(engine.ViewActive).String
	var _ string = engine.ViewActive{Leader: new(engine.ViewActive).Leader}.Leader
	var _ uint32 = engine.ViewActive{Finalized: new(engine.ViewActive).Finalized}.Finalized
	var _ uint32 = engine.ViewActive{Protocol: new(engine.ViewActive).Protocol}.Protocol
	var _ uint64 = engine.ViewActive{Number: new(engine.ViewActive).Number}.Number
	_ = engine.Vouch{}
	var _ []member.Node = engine.Vouch{Nodes: new(engine.Vouch).Nodes}.Nodes
	var _ uint64 = engine.Vouch{View: new(engine.Vouch).View}.View
	var _ func() engine.Timing = engine.Wan
	_ = engine.Welcome{}
	var _ *member.Record = engine.Welcome{Record: new(engine.Welcome).Record}.Record
	var _ *member.View = engine.Welcome{View: new(engine.Welcome).View}.View
	var _ *message.Ages = engine.Welcome{Ages: new(engine.Welcome).Ages}.Ages
	var _ map[engine.Welcome]bool
	var _ uint64 = engine.Welcome{Active: new(engine.Welcome).Active}.Active
	_ = engine.WriteWave{}
	var _ *member.Patch = engine.WriteWave{Change: new(engine.WriteWave).Change}.Change
	var _ engine.Leg = engine.WriteWave{Leg: new(engine.WriteWave).Leg}.Leg
	var _ member.Term = engine.WriteWave{Term: new(engine.WriteWave).Term}.Term
	var _ message.Leg = engine.WriteWave{Leg: new(engine.WriteWave).Leg}.Leg
	_ = entity.Attempt.Deadline
	_ = entity.Attempt.Done
	_ = entity.Attempt.Err
	_ = entity.Attempt.Value
	_ = entity.Attempt{}
	var _ context.Context = entity.Attempt{Context: new(entity.Attempt).Context}.Context
	var _ func() (time.Time, bool) = new(entity.Attempt).Deadline
	var _ func() *actor.System = new(entity.Attempt).System
	var _ func() <-chan struct{} = new(entity.Attempt).Done
	var _ func() error = new(entity.Attempt).Err
	var _ func(any) any = new(entity.Attempt).Value
	var _ map[entity.Attempt]bool
	var _ string = entity.Attempt{ID: new(entity.Attempt).ID}.ID
	var _ string = entity.Attempt{Key: new(entity.Attempt).Key}.Key
	var _ func(time.Duration) entity.TaskOption = entity.AttemptTimeout
	_ = (*new(entity.Backend)).InstallTyped
	var _ *entity.Backend
	var _ *entity.CallOption
	var _ *entity.Caller
	var _ entity.Caller = *new(interface{ System() *actor.System })
	var _ func() *actor.System = (*new(entity.Caller)).System
	_ = entity.Config.Host
	_ = entity.Config{}
	var _ bool = entity.Config{IgnoreMissingTypes: new(entity.Config).IgnoreMissingTypes}.IgnoreMissingTypes
	var _ func(entity.Backend, ...entity.Handler) clusterd.Service = new(entity.Config).Host
	var _ int = entity.Config{MaxCrashes: new(entity.Config).MaxCrashes}.MaxCrashes
	var _ int = entity.Config{MaxFeedBytes: new(entity.Config).MaxFeedBytes}.MaxFeedBytes
	var _ int = entity.Config{MaxHandlers: new(entity.Config).MaxHandlers}.MaxHandlers
	var _ int = entity.Config{MaxHeldReads: new(entity.Config).MaxHeldReads}.MaxHeldReads
	var _ int = entity.Config{MaxQueueBytes: new(entity.Config).MaxQueueBytes}.MaxQueueBytes
	var _ int64 = entity.Config{CacheBytes: new(entity.Config).CacheBytes}.CacheBytes
	var _ map[entity.Config]bool
	var _ time.Duration = entity.Config{AbandonAfter: new(entity.Config).AbandonAfter}.AbandonAfter
	var _ time.Duration = entity.Config{TurnTimeout: new(entity.Config).TurnTimeout}.TurnTimeout
	_ = entity.Cursor((string)(*new(entity.Cursor)))
	var _ map[entity.Cursor]bool
	var _ error = entity.ErrBadCall
	var _ error = entity.ErrGap
	var _ error = entity.ErrKeyReused
	var _ error = entity.ErrPermanent
	var _ error = entity.ErrPurged
	var _ error = entity.ErrRejected
	var _ error = entity.ErrRetryable
	var _ error = entity.ErrUnknownOutcome
	var _ func(time.Duration) entity.KindOption = entity.ExpireAfter
	var _ func(time.Duration) entity.TaskOption = entity.GiveUpAfter
	_ = entity.Handler{}
	var _ func(entity.Backend, ...entity.Handler) clusterd.Service = entity.Host
	_ = entity.Identity.Is
	_ = entity.Identity{}
	var _ func(string) bool = new(entity.Identity).Is
	var _ map[string]string = entity.Identity{Claims: new(entity.Identity).Claims}.Claims
	var _ string = entity.Identity{Subject: new(entity.Identity).Subject}.Subject
	var _ func(context.Context) entity.Identity = entity.IdentityOf
	var _ func(string, string, string, func(a *entity.Attempt, planned time.Time) error, ...entity.TaskOption) entity.Handler = entity.Job
	var _ func() entity.KindOption = entity.KeepFullHistory
	var _ func(int) entity.KindOption = entity.KeepHistory
	var _ func(string) entity.CallOption = entity.Key
	var _ func(time.Duration) entity.KindOption = entity.KeyTTL
	var _ *entity.KindOption
	{
		type generic[_ entity.MapKey] struct{}
		type _[Admitted interface{ ~string | ~int64 }] generic[Admitted]
	}
	var _ func(int) entity.TaskOption = entity.MaxConcurrent
	var _ func(string) error = entity.NewError
	var _ func(string) entity.Projection = entity.NewProjection
	_ = entity.None{}
	var _ map[entity.None]bool
	var _ func(context.Context, entity.Caller) iter.Seq2[entity.ParkedSend, error] = entity.Parked
	_ = entity.ParkedSend.Discard
	_ = entity.ParkedSend.Retry
	_ = entity.ParkedSend{}
	var _ []byte = entity.ParkedSend{Request: new(entity.ParkedSend).Request}.Request
	var _ func(context.Context, entity.Caller) error = new(entity.ParkedSend).Discard
	var _ func(context.Context, entity.Caller) error = new(entity.ParkedSend).Retry
	var _ string = entity.ParkedSend{Error: new(entity.ParkedSend).Error}.Error
	var _ string = entity.ParkedSend{FromID: new(entity.ParkedSend).FromID}.FromID
	var _ string = entity.ParkedSend{FromKind: new(entity.ParkedSend).FromKind}.FromKind
	var _ string = entity.ParkedSend{ID: new(entity.ParkedSend).ID}.ID
	var _ string = entity.ParkedSend{Kind: new(entity.ParkedSend).Kind}.Kind
	var _ string = entity.ParkedSend{Method: new(entity.ParkedSend).Method}.Method
	var _ time.Time = entity.ParkedSend{Since: new(entity.ParkedSend).Since}.Since
	_ = entity.Projection.Drop
	_ = entity.Projection.Handle
	_ = entity.Projection.Rebuild
	_ = entity.Projection.Wait
	_ = entity.Projection.WaitAll
	_ = entity.Projection{}
	var _ func(...entity.Source[*entity.Attempt]) entity.Handler = new(entity.Projection).Handle
	var _ func(context.Context, entity.Caller) error = new(entity.Projection).Drop
	var _ func(context.Context, entity.Caller) error = new(entity.Projection).WaitAll
	var _ func(context.Context, entity.Caller, entity.RebuildOptions) error = new(entity.Projection).Rebuild
	var _ func(context.Context, entity.Caller, string) error = new(entity.Projection).Wait
	var _ map[entity.Projection]bool
	_ = entity.ProjectionStatus{}
	var _ int = entity.ProjectionStatus{Building: new(entity.ProjectionStatus).Building}.Building
	var _ int = entity.ProjectionStatus{Dropped: new(entity.ProjectionStatus).Dropped}.Dropped
	var _ int = entity.ProjectionStatus{Stopped: new(entity.ProjectionStatus).Stopped}.Stopped
	var _ map[entity.ProjectionStatus]bool
	var _ string = entity.ProjectionStatus{Error: new(entity.ProjectionStatus).Error}.Error
	var _ string = entity.ProjectionStatus{Name: new(entity.ProjectionStatus).Name}.Name
	var _ time.Duration = entity.ProjectionStatus{Lag: new(entity.ProjectionStatus).Lag}.Lag
	var _ uint64 = entity.ProjectionStatus{Behind: new(entity.ProjectionStatus).Behind}.Behind
	var _ func(context.Context, entity.Caller) ([]entity.ProjectionStatus, error) = entity.Projections
	var _ func() entity.KindOption = entity.PurgeOnDelete
	_ = entity.RebuildOptions{}
	var _ bool = entity.RebuildOptions{AcceptPartialHistory: new(entity.RebuildOptions).AcceptPartialHistory}.AcceptPartialHistory
	var _ func(context.Context) error = entity.RebuildOptions{Clear: new(entity.RebuildOptions).Clear}.Clear
	var _ func(time.Duration, error) error = entity.RetryAfter
	var _ *entity.TaskOption
	var _ *entity.Turn
	var _ func() (time.Time, bool) = (*new(entity.Turn)).Deadline
	var _ func() <-chan struct{} = (*new(entity.Turn)).Done
	var _ func() error = (*new(entity.Turn)).Err
	var _ func(any) any = (*new(entity.Turn)).Value
	var _ func(int) entity.KindOption = entity.Version
	var _ func(context.Context, entity.Identity) context.Context = entity.WithIdentity
	_ = entityhttp.Config.Handler
	_ = entityhttp.Config{}
	var _ []string = entityhttp.Config{TrustedOrigins: new(entityhttp.Config).TrustedOrigins}.TrustedOrigins
	var _ bool = entityhttp.Config{IgnoreUnknownFields: new(entityhttp.Config).IgnoreUnknownFields}.IgnoreUnknownFields
	var _ bool = entityhttp.Config{PathFields: new(entityhttp.Config).PathFields}.PathFields
	var _ func(entity.Caller, ...entityhttp.Route) (http.Handler, error) = new(entityhttp.Config).Handler
	var _ func(r *http.Request) (who entity.Identity, id string, err error) = entityhttp.Config{Identify: new(entityhttp.Config).Identify}.Identify
	var _ func(w http.ResponseWriter, r *http.Request, status int, code string, detail string, err error) = entityhttp.Config{WriteError: new(entityhttp.Config).WriteError}.WriteError
	var _ int = entityhttp.Config{MaxStreams: new(entityhttp.Config).MaxStreams}.MaxStreams
	var _ int = entityhttp.Config{MaxStreamsPerSubject: new(entityhttp.Config).MaxStreamsPerSubject}.MaxStreamsPerSubject
	var _ map[error]int = entityhttp.Config{Status: new(entityhttp.Config).Status}.Status
	var _ time.Duration = entityhttp.Config{MaxStreamTime: new(entityhttp.Config).MaxStreamTime}.MaxStreamTime
	var _ time.Duration = entityhttp.Config{Timeout: new(entityhttp.Config).Timeout}.Timeout
	var _ func(string) entityhttp.Route = entityhttp.OpenAPI
	_ = entityhttp.Route{}
	var _ func(testing.TB, []entity.Handler, string) = entitytest.CheckTypes
	_ = entitytest.Kit.ArtifactDir
	_ = entitytest.Kit.Attr
	_ = entitytest.Kit.Chdir
	_ = entitytest.Kit.Cleanup
	_ = entitytest.Kit.Context
	_ = entitytest.Kit.Error
	_ = entitytest.Kit.Errorf
	_ = entitytest.Kit.Fail
	_ = entitytest.Kit.FailNow
	_ = entitytest.Kit.Failed
	_ = entitytest.Kit.Fatal
	_ = entitytest.Kit.Fatalf
	_ = entitytest.Kit.Helper
	_ = entitytest.Kit.Log
	_ = entitytest.Kit.Logf
	_ = entitytest.Kit.Name
	_ = entitytest.Kit.Output
	_ = entitytest.Kit.Setenv
	_ = entitytest.Kit.Skip
	_ = entitytest.Kit.SkipNow
	_ = entitytest.Kit.Skipf
	_ = entitytest.Kit.Skipped
	_ = entitytest.Kit.TempDir
	_ = entitytest.Kit{}
	var _ func() *actor.System = new(entitytest.Kit).System
	var _ func() = new(entitytest.Kit).Fail
	var _ func() = new(entitytest.Kit).FailNow
	var _ func() = new(entitytest.Kit).Helper
	var _ func() = new(entitytest.Kit).SkipNow
	var _ func() bool = new(entitytest.Kit).Failed
	var _ func() bool = new(entitytest.Kit).Skipped
	var _ func() context.Context = new(entitytest.Kit).Context
	var _ func() io.Writer = new(entitytest.Kit).Output
	var _ func() string = new(entitytest.Kit).ArtifactDir
	var _ func() string = new(entitytest.Kit).Name
	var _ func() string = new(entitytest.Kit).TempDir
	var _ func(...any) = new(entitytest.Kit).Error
	var _ func(...any) = new(entitytest.Kit).Fatal
	var _ func(...any) = new(entitytest.Kit).Log
	var _ func(...any) = new(entitytest.Kit).Skip
	var _ func([]entity.Handler) error = new(entitytest.Kit).Deploy
	var _ func(func()) = new(entitytest.Kit).Cleanup
	var _ func(string) = new(entitytest.Kit).Chdir
	var _ func(string, ...any) = new(entitytest.Kit).Errorf
	var _ func(string, ...any) = new(entitytest.Kit).Fatalf
	var _ func(string, ...any) = new(entitytest.Kit).Logf
	var _ func(string, ...any) = new(entitytest.Kit).Skipf
	var _ func(string, string) = new(entitytest.Kit).Attr
	var _ func(string, string) = new(entitytest.Kit).Setenv
	var _ func(time.Duration) = new(entitytest.Kit).Advance
	var _ func(time.Duration) = new(entitytest.Kit).Crash
	var _ testing.TB = entitytest.Kit{TB: new(entitytest.Kit).TB}.TB
	var _ func(*testing.T, []entity.Handler, func(*entitytest.Kit)) = entitytest.Run
	var _ func(*testing.T, func() []entity.Handler, func(*entitytest.Kit)) = entitytest.RunWithCrashes
	var _ gossip.Report = gossip.Begun
	const _ = gossip.Buckets
	var _ gossip.Kind = gossip.ByDelegate
	var _ gossip.Kind = gossip.ByMemory
	var _ gossip.Kind = gossip.ByRandom
	var _ gossip.Kind = gossip.BySeenSet
	_ = gossip.Config{}
	var _ bool = gossip.Config{Endless: new(gossip.Config).Endless}.Endless
	var _ bool = gossip.Config{Paced: new(gossip.Config).Paced}.Paced
	var _ func(member.Node) bool = gossip.Config{Doubt: new(gossip.Config).Doubt}.Doubt
	var _ gossip.Kind = gossip.Config{Strategy: new(gossip.Config).Strategy}.Strategy
	var _ int = gossip.Config{Fanout: new(gossip.Config).Fanout}.Fanout
	var _ int = gossip.Config{MaxBytes: new(gossip.Config).MaxBytes}.MaxBytes
	var _ member.Node = gossip.Config{Self: new(gossip.Config).Self}.Self
	var _ time.Duration = gossip.Config{Extra: new(gossip.Config).Extra}.Extra
	var _ time.Duration = gossip.Config{Hop: new(gossip.Config).Hop}.Hop
	const _ = gossip.DefaultConfirm
	const _ = gossip.DefaultFanout
	_ = gossip.Delegate{}
	var _ func() time.Time = new(gossip.Delegate).Due
	var _ func(func() []member.Node) = new(gossip.Delegate).Aim
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Delegate).CatchUp
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Delegate).Next
	var _ func(time.Time, member.Node) = new(gossip.Delegate).Lost
	var _ func(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter = new(gossip.Delegate).Heard
	var _ func(time.Time, uint64, gossip.Facts) = new(gossip.Delegate).Changed
	_ = gossip.Facts{}
	var _ []*member.Record = gossip.Facts{Records: new(gossip.Facts).Records}.Records
	var _ []*reach.Row = gossip.Facts{Rows: new(gossip.Facts).Rows}.Rows
	var _ gossip.Report = gossip.Final
	_ = gossip.Inquiry{}
	var _ []uint32 = gossip.Inquiry{Buckets: new(gossip.Inquiry).Buckets}.Buckets
	var _ []uint64 = gossip.Inquiry{Have: new(gossip.Inquiry).Have}.Have
	_ = gossip.Kind((uint8)(*new(gossip.Kind)))
	_ = gossip.Kind.String
	var _ func() string = new(gossip.Kind).String
	var _ map[gossip.Kind]bool
	_ = gossip.Letter{}
	var _ bool = gossip.Letter{Latest: new(gossip.Letter).Latest}.Latest
	var _ gossip.Facts = gossip.Letter{News: new(gossip.Letter).News}.News
	var _ gossip.Note = gossip.Letter{Note: new(gossip.Letter).Note}.Note
	var _ member.Node = gossip.Letter{To: new(gossip.Letter).To}.To
	const _ = gossip.MaxFacts
	_ = gossip.Memory{}
	var _ func() time.Time = new(gossip.Memory).Due
	var _ func(func() []member.Node) = new(gossip.Memory).Aim
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Memory).CatchUp
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Memory).Next
	var _ func(time.Time, member.Node) = new(gossip.Memory).Lost
	var _ func(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter = new(gossip.Memory).Heard
	var _ func(time.Time, uint64, gossip.Facts) = new(gossip.Memory).Changed
	var _ func(gossip.Config) gossip.Strategy = gossip.New
	_ = gossip.Note{}
	var _ []member.Node = gossip.Note{Missing: new(gossip.Note).Missing}.Missing
	var _ []member.Node = gossip.Note{Share: new(gossip.Note).Share}.Share
	var _ []uint64 = gossip.Note{Seen: new(gossip.Note).Seen}.Seen
	var _ bool = gossip.Note{Answer: new(gossip.Note).Answer}.Answer
	var _ gossip.Report = gossip.Note{Report: new(gossip.Note).Report}.Report
	var _ gossip.Rumour = gossip.Note{Rumour: new(gossip.Note).Rumour}.Rumour
	var _ uint64 = gossip.Note{Digest: new(gossip.Note).Digest}.Digest
	var _ uint64 = gossip.Note{Peers: new(gossip.Note).Peers}.Peers
	var _ uint64 = gossip.Note{Ticket: new(gossip.Note).Ticket}.Ticket
	var _ func(string) (gossip.Kind, error) = gossip.ParseKind
	var _ gossip.Report = gossip.Partial
	_ = gossip.Random{}
	var _ func() time.Time = new(gossip.Random).Due
	var _ func(func() []member.Node) = new(gossip.Random).Aim
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Random).CatchUp
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.Random).Next
	var _ func(time.Time, member.Node) = new(gossip.Random).Lost
	var _ func(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter = new(gossip.Random).Heard
	var _ func(time.Time, uint64, gossip.Facts) = new(gossip.Random).Changed
	_ = gossip.Report((uint8)(*new(gossip.Report)))
	var _ map[gossip.Report]bool
	_ = gossip.Rumour{}
	var _ map[gossip.Rumour]bool
	var _ member.Node = gossip.Rumour{Origin: new(gossip.Rumour).Origin}.Origin
	var _ uint64 = gossip.Rumour{Number: new(gossip.Rumour).Number}.Number
	_ = gossip.SeenSet{}
	var _ func() time.Time = new(gossip.SeenSet).Due
	var _ func(func() []member.Node) = new(gossip.SeenSet).Aim
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.SeenSet).CatchUp
	var _ func(time.Time, *rand.Rand) []gossip.Letter = new(gossip.SeenSet).Next
	var _ func(time.Time, member.Node) = new(gossip.SeenSet).Lost
	var _ func(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter = new(gossip.SeenSet).Heard
	var _ func(time.Time, uint64, gossip.Facts) = new(gossip.SeenSet).Changed
	var _ *gossip.Strategy
	var _ func() time.Time = (*new(gossip.Strategy)).Due
	var _ func(func() []member.Node) = (*new(gossip.Strategy)).Aim
	var _ func(time.Time, *rand.Rand) []gossip.Letter = (*new(gossip.Strategy)).CatchUp
	var _ func(time.Time, *rand.Rand) []gossip.Letter = (*new(gossip.Strategy)).Next
	var _ func(time.Time, member.Node) = (*new(gossip.Strategy)).Lost
	var _ func(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter = (*new(gossip.Strategy)).Heard
	var _ func(time.Time, uint64, gossip.Facts) = (*new(gossip.Strategy)).Changed
	var _ gossip.Strategy = *new(interface {
		Aim(func() []member.Node)
		CatchUp(time.Time, *rand.Rand) []gossip.Letter
		Changed(time.Time, uint64, gossip.Facts)
		Due() time.Time
		Heard(time.Time, member.Node, *gossip.Note, gossip.Facts) []gossip.Letter
		Lost(time.Time, member.Node)
		Next(time.Time, *rand.Rand) []gossip.Letter
	})
	_ = gossip.Table{}
	var _ func() []*reach.Row = new(gossip.Table).Rows
	var _ func() []gossip.Facts = new(gossip.Table).All
	var _ func() []uint64 = new(gossip.Table).BucketDigests
	var _ func() int = new(gossip.Table).Len
	var _ func() iter.Seq[*member.Record] = new(gossip.Table).Records
	var _ func() uint64 = new(gossip.Table).Digest
	var _ func() uint64 = new(gossip.Table).Seq
	var _ func(*member.Record) (*member.Record, *member.Record) = new(gossip.Table).MergeRecord
	var _ func(*reach.Row) (*reach.Row, *reach.Row) = new(gossip.Table).MergeRow
	var _ func([]uint32, []uint64) ([]gossip.Facts, []uint64) = new(gossip.Table).Compare
	var _ func([]uint64) []gossip.Facts = new(gossip.Table).Pick
	var _ func([]uint64) []gossip.Inquiry = new(gossip.Table).Inquire
	var _ func(int) *member.Record = new(gossip.Table).RecordAt
	var _ func(string) *member.Record = new(gossip.Table).Record
	var _ func(string) *reach.Row = new(gossip.Table).Row
	var _ func(string) = new(gossip.Table).DropRecord
	var _ func(string) = new(gossip.Table).DropRow
	var _ func(uint64) []gossip.Facts = new(gossip.Table).Since
	var _ int = gossip.Table{Limit: new(gossip.Table).Limit}.Limit
	_ = gossip.TreeConfig{}
	var _ bool = gossip.TreeConfig{Paced: new(gossip.TreeConfig).Paced}.Paced
	var _ bool = gossip.TreeConfig{Steady: new(gossip.TreeConfig).Steady}.Steady
	var _ func(member.Node) bool = gossip.TreeConfig{Doubt: new(gossip.TreeConfig).Doubt}.Doubt
	var _ func(to member.Node, ticket uint64) time.Time = gossip.TreeConfig{InTransitUntil: new(gossip.TreeConfig).InTransitUntil}.InTransitUntil
	var _ int = gossip.TreeConfig{Confirm: new(gossip.TreeConfig).Confirm}.Confirm
	var _ int = gossip.TreeConfig{Fanout: new(gossip.TreeConfig).Fanout}.Fanout
	var _ int = gossip.TreeConfig{MaxShare: new(gossip.TreeConfig).MaxShare}.MaxShare
	var _ member.Node = gossip.TreeConfig{Self: new(gossip.TreeConfig).Self}.Self
	var _ time.Duration = gossip.TreeConfig{Hop: new(gossip.TreeConfig).Hop}.Hop
	_ = httpjson.Source.Discover
	_ = httpjson.Source{}
	var _ *http.Client = httpjson.Source{Client: new(httpjson.Source).Client}.Client
	var _ func(context.Context) ([]string, error) = new(httpjson.Source).Discover
	var _ http.Header = httpjson.Source{Header: new(httpjson.Source).Header}.Header
	var _ string = httpjson.Source{URL: new(httpjson.Source).URL}.URL
	var _ func(reflect.Type, reflect.Type) bool = jsoncheck.Calls
	var _ func(reflect.Type, bool) error = jsoncheck.Type
	_ = kubernetes.Account + ""
	const _ = kubernetes.Account
	var _ func(string) (*http.Client, error) = kubernetes.Client
	_ = kubernetes.Pod.Secret
	_ = kubernetes.Pod.Server
	_ = kubernetes.Pod{}
	var _ func() (*url.URL, error) = new(kubernetes.Pod).Server
	var _ func(string) (string, error) = new(kubernetes.Pod).Secret
	var _ map[kubernetes.Pod]bool
	var _ string = kubernetes.Pod{API: new(kubernetes.Pod).API}.API
	var _ string = kubernetes.Pod{Account: new(kubernetes.Pod).Account}.Account
	var _ func(string, []byte) error = kubernetes.Refusal
	_ = kubernetes.Source{}
	var _ func(context.Context) ([]string, error) = new(kubernetes.Source).Discover
	var _ map[kubernetes.Source]bool
	var _ string = kubernetes.Source{API: new(kubernetes.Source).API}.API
	var _ string = kubernetes.Source{Account: new(kubernetes.Source).Account}.Account
	var _ string = kubernetes.Source{Namespace: new(kubernetes.Source).Namespace}.Namespace
	var _ string = kubernetes.Source{Port: new(kubernetes.Source).Port}.Port
	var _ string = kubernetes.Source{Selector: new(kubernetes.Source).Selector}.Selector
	var _ string = kubernetes.Source{Service: new(kubernetes.Source).Service}.Service
	var _ error = kubernetes2.ErrConfig
	_ = kubernetes2.Register{}
	var _ func() = new(kubernetes2.Register).Close
	var _ func(context.Context) (lease.Record, error) = new(kubernetes2.Register).Load
	var _ func(context.Context, lease.Record, lease.Record) error = new(kubernetes2.Register).Swap
	var _ map[kubernetes2.Register]bool
	var _ string = kubernetes2.Register{API: new(kubernetes2.Register).API}.API
	var _ string = kubernetes2.Register{Account: new(kubernetes2.Register).Account}.Account
	var _ string = kubernetes2.Register{Name: new(kubernetes2.Register).Name}.Name
	var _ string = kubernetes2.Register{Namespace: new(kubernetes2.Register).Namespace}.Namespace
	var _ error = lease.ErrBadRecord
	var _ error = lease.ErrConflict
	var _ error = lease.ErrLost
	_ = lease.File{}
	var _ func(context.Context) (lease.Record, error) = new(lease.File).Load
	var _ func(context.Context, lease.Record, lease.Record) error = new(lease.File).Swap
	var _ map[lease.File]bool
	var _ string = lease.File{Path: new(lease.File).Path}.Path
	_ = lease.Grant{}
	var _ map[lease.Grant]bool
	var _ string = lease.Grant{Note: new(lease.Grant).Note}.Note
	var _ uint64 = lease.Grant{Number: new(lease.Grant).Number}.Number
	_ = lease.HeldError{}
	var _ func() string = new(lease.HeldError).Error
	var _ map[lease.HeldError]bool
	var _ string = lease.HeldError{Owner: new(lease.HeldError).Owner}.Owner
	var _ time.Duration = lease.HeldError{For: new(lease.HeldError).For}.For
	var _ func(context.Context, lease.Store, string, time.Duration, func(ctx context.Context, number uint64) error) error = lease.Hold
	_ = lease.Majority.Lease
	_ = lease.Majority.Quorum
	_ = lease.Majority.String
	_ = lease.Majority{}
	var _ downing.LeaseMajority = lease.Majority{LeaseMajority: new(lease.Majority).LeaseMajority}.LeaseMajority
	var _ func() string = new(lease.Majority).String
	var _ func() time.Duration = new(lease.Majority).Lease
	var _ func(*member.View, func(member.Node) bool) bool = new(lease.Majority).Quorum
	var _ lease.Store = lease.Majority{Store: new(lease.Majority).Store}.Store
	var _ map[lease.Majority]bool
	const _ = lease.MaxText
	var _ func(lease.Register) lease.Store = lease.New
	_ = lease.Record{}
	var _ map[lease.Record]bool
	var _ string = lease.Record{Note: new(lease.Record).Note}.Note
	var _ string = lease.Record{Owner: new(lease.Record).Owner}.Owner
	var _ string = lease.Record{Version: new(lease.Record).Version}.Version
	var _ time.Duration = lease.Record{TTL: new(lease.Record).TTL}.TTL
	var _ uint64 = lease.Record{Number: new(lease.Record).Number}.Number
	var _ uint64 = lease.Record{Sequence: new(lease.Record).Sequence}.Sequence
	var _ *lease.Register
	var _ func(context.Context) (lease.Record, error) = (*new(lease.Register)).Load
	var _ func(context.Context, lease.Record, lease.Record) error = (*new(lease.Register)).Swap
	var _ lease.Register = *new(interface {
		Load(context.Context) (lease.Record, error)
		Swap(context.Context, lease.Record, lease.Record) error
	})
	var _ *lease.Store
	var _ func(context.Context, string) error = (*new(lease.Store)).Release
	var _ func(context.Context, string, time.Duration) (lease.Grant, error) = (*new(lease.Store)).Acquire
	var _ func(context.Context, string, time.Duration, string) (lease.Grant, error) = (*new(lease.Store)).Renew
	var _ lease.Store = *new(interface {
		Acquire(context.Context, string, time.Duration) (lease.Grant, error)
		Release(context.Context, string) error
		Renew(context.Context, string, time.Duration, string) (lease.Grant, error)
	})
	var _ *mailbox.Answerer
	var _ func(any, *actor2.PID) = (*new(mailbox.Answerer)).InvokeFrom
	var _ mailbox.Answerer = *new(interface{ InvokeFrom(any, *actor2.PID) })
	var _ mailbox.Policy = mailbox.BackPressure
	var _ func(int, mailbox.Policy) mailbox.Producer = mailbox.Bounded
	_ = mailbox.Box{}
	var _ func() = new(mailbox.Box).Release
	var _ func() = new(mailbox.Box).RunHeld
	var _ func() = new(mailbox.Box).Start
	var _ func() bool = new(mailbox.Box).Acquire
	var _ func() bool = new(mailbox.Box).BackPressures
	var _ func() int = new(mailbox.Box).UserMessageCount
	var _ func([]any) bool = new(mailbox.Box).PostAll
	var _ func(actor2.MessageInvoker, actor2.Dispatcher) = new(mailbox.Box).Init
	var _ func(actor2.MessageInvoker, actor2.Dispatcher) = new(mailbox.Box).RegisterHandlers
	var _ func(any) = new(mailbox.Box).PostSystemMessage
	var _ func(any) = new(mailbox.Box).PostUserMessage
	var _ func(any) bool = new(mailbox.Box).PostHeld
	var _ func(any, *actor2.PID) = new(mailbox.Box).PostFrom
	var _ func(context.Context, any) error = new(mailbox.Box).PostWait
	var _ func(context.Context, any, *actor2.PID) error = new(mailbox.Box).PostWaitFrom
	var _ func(func(msg any) bool) = new(mailbox.Box).Discard
	var _ func(func(msg any)) = new(mailbox.Box).Close
	var _ map[mailbox.Box]bool
	var _ *mailbox.Carrier
	var _ func() any = (*new(mailbox.Carrier)).Carried
	var _ mailbox.Carrier = *new(interface{ Carried() any })
	var _ *mailbox.Control
	var _ func() = (*new(mailbox.Control)).ControlMessage
	var _ mailbox.Control = *new(interface{ ControlMessage() })
	var _ func(func(msg any) bool) mailbox.Producer = mailbox.ControlAware
	var _ mailbox.Policy = mailbox.DropNewest
	var _ mailbox.Policy = mailbox.DropOldest
	var _ error = mailbox.ErrClosed
	var _ error = mailbox.ErrFull
	var _ error = mailbox.ErrGoexit
	var _ error = mailbox.ErrSelfSend
	var _ *mailbox.Exempt
	var _ func() = (*new(mailbox.Exempt)).ExemptFromLimit
	var _ mailbox.Exempt = *new(interface{ ExemptFromLimit() })
	var _ mailbox.Policy = mailbox.Fail
	_ = mailbox.Inline{}
	var _ func() int = new(mailbox.Inline).Throughput
	var _ func(func()) = new(mailbox.Inline).Schedule
	var _ func(int, int) *mailbox.Pool = mailbox.NewPool
	_ = mailbox.Policy((uint8)(*new(mailbox.Policy)))
	_ = mailbox.Policy.String
	var _ func() string = new(mailbox.Policy).String
	var _ map[mailbox.Policy]bool
	_ = mailbox.Pool{}
	var _ func() = new(mailbox.Pool).Close
	var _ func() int = new(mailbox.Pool).Throughput
	var _ func(context.Context) error = new(mailbox.Pool).Shutdown
	var _ func(func()) = new(mailbox.Pool).Schedule
	_ = mailbox.Producer((func() actor2.Mailbox)(*new(mailbox.Producer)))
	var _ *mailbox.Refuser
	var _ func(any, error) = (*new(mailbox.Refuser)).Refuse
	var _ mailbox.Refuser = *new(interface{ Refuse(any, error) })
	var _ func(int, func(msg any) int) mailbox.Producer = mailbox.StablePriority
	var _ func(func(a any, b any) bool) mailbox.Producer = mailbox.StablePriorityFunc
	var _ func() mailbox.Producer = mailbox.Unbounded
	var _ *mailbox.Waiter
	var _ func(context.Context, any) error = (*new(mailbox.Waiter)).PostWait
	var _ mailbox.Waiter = *new(interface {
		PostWait(context.Context, any) error
	})
	var _ func(*member.View, *member.View) iter.Seq2[*member.Entry, *member.Entry] = member.Beside
	_ = member.Cause((uint8)(*new(member.Cause)))
	_ = member.Cause.String
	var _ func() string = new(member.Cause).String
	var _ map[member.Cause]bool
	var _ member.Cause = member.CauseDown
	var _ member.Cause = member.CauseLeft
	var _ member.Cause = member.CauseOverdue
	var _ member.Cause = member.CauseReplaced
	var _ member.Cause = member.CauseUnreachable
	_ = member.ClusterID(([16]byte)(*new(member.ClusterID)))
	_ = member.ClusterID.Compare
	_ = member.ClusterID.String
	var _ func() string = new(member.ClusterID).String
	var _ func(member.ClusterID) int = new(member.ClusterID).Compare
	var _ map[member.ClusterID]bool
	var _ func(string, string) int = member.CompareAddress
	var _ func([]member.Node, member.Node) bool = member.Contains
	var _ func(*member.View, *member.View) *member.Patch = member.Diff
	var _ member.Status = member.Down
	_ = member.Entry.AppendBinary
	_ = member.Entry.Compare
	_ = member.Entry.IsZero
	_ = member.Entry.String
	_ = member.Entry.Validate
	_ = member.Entry{}
	var _ func() bool = new(member.Entry).IsZero
	var _ func() bool = new(member.Entry).Votes
	var _ func() error = new(member.Entry).Validate
	var _ func() string = new(member.Entry).String
	var _ func([]byte) []byte = new(member.Entry).AppendBinary
	var _ func(member.Node) int = new(member.Entry).Compare
	var _ member.Cause = member.Entry{Cause: new(member.Entry).Cause}.Cause
	var _ member.Info = member.Entry{Info: new(member.Entry).Info}.Info
	var _ member.Node = member.Entry{Node: new(member.Entry).Node}.Node
	var _ member.Status = member.Entry{Status: new(member.Entry).Status}.Status
	var _ uint64 = member.Entry{UpNumber: new(member.Entry).UpNumber}.UpNumber
	var _ member.Status = member.Exiting
	_ = member.Identity.Compare
	_ = member.Identity.IsZero
	_ = member.Identity{}
	var _ func() bool = new(member.Identity).IsZero
	var _ func(member.Identity) int = new(member.Identity).Compare
	var _ map[member.Identity]bool
	var _ member.ClusterID = member.Identity{Cluster: new(member.Identity).Cluster}.Cluster
	var _ uint64 = member.Identity{Branch: new(member.Identity).Branch}.Branch
	_ = member.Info.Canonical
	_ = member.Info{}
	var _ []member.Pair = member.Info{Meta: new(member.Info).Meta}.Meta
	var _ []string = member.Info{Kinds: new(member.Info).Kinds}.Kinds
	var _ []string = member.Info{Roles: new(member.Info).Roles}.Roles
	var _ bool = member.Info{NonVoting: new(member.Info).NonVoting}.NonVoting
	var _ bool = member.Info{Voteless: new(member.Info).Voteless}.Voteless
	var _ func() []member.Pair = new(member.Info).Pairs
	var _ func() error = new(member.Info).Validate
	var _ func() int = new(member.Info).Size
	var _ func() member.Info = new(member.Info).Canonical
	var _ func() uint32 = new(member.Info).Speaks
	var _ func([]member.Pair) = new(member.Info).SetPairs
	var _ func(string) bool = new(member.Info).Has
	var _ func(uint32) bool = new(member.Info).SetProtocol
	var _ string = member.Info{Version: new(member.Info).Version}.Version
	var _ string = member.Info{Zone: new(member.Info).Zone}.Zone
	var _ time.Duration = member.Info{Leaving: new(member.Info).Leaving}.Leaving
	var _ uint32 = member.Info{Finalized: new(member.Info).Finalized}.Finalized
	var _ uint32 = member.Info{Protocol: new(member.Info).Protocol}.Protocol
	var _ member.Status = member.Joining
	var _ member.Status = member.Leaving
	const _ = member.MaxAddress
	const _ = member.MaxInfo
	const _ = member.MaxMeta
	var _ func(*member.Record, *member.Record) *member.Record = member.Merge
	var _ func(time.Time, uint64, uint64) uint64 = member.NextUID
	_ = member.Node.AppendBinary
	_ = member.Node.Compare
	_ = member.Node.IsZero
	_ = member.Node.String
	_ = member.Node.Validate
	_ = member.Node{}
	var _ func() bool = new(member.Node).IsZero
	var _ func() error = new(member.Node).Validate
	var _ func() string = new(member.Node).String
	var _ func([]byte) []byte = new(member.Node).AppendBinary
	var _ func(member.Node) int = new(member.Node).Compare
	var _ map[member.Node]bool
	var _ string = member.Node{Address: new(member.Node).Address}.Address
	var _ uint64 = member.Node{UID: new(member.Node).UID}.UID
	var _ *member.NodeList
	var _ func() int = (*new(member.NodeList)).Len
	var _ func() iter.Seq[member.Node] = (*new(member.NodeList)).All
	var _ func(string) (member.Node, bool) = (*new(member.NodeList)).Find
	var _ member.NodeList = *new(interface {
		All() iter.Seq[member.Node]
		Find(string) (member.Node, bool)
		Len() int
	})
	_ = member.Nodes(([]member.Node)(*new(member.Nodes)))
	_ = member.Nodes.All
	_ = member.Nodes.Find
	_ = member.Nodes.Len
	var _ func() int = new(member.Nodes).Len
	var _ func() iter.Seq[member.Node] = new(member.Nodes).All
	var _ func(string) (member.Node, bool) = new(member.Nodes).Find
	_ = member.Own{}
	var _ bool = member.Own{Drained: new(member.Own).Drained}.Drained
	var _ bool = member.Own{Halt: new(member.Own).Halt}.Halt
	var _ bool = member.Own{Leaving: new(member.Own).Leaving}.Leaving
	var _ bool = member.Own{Present: new(member.Own).Present}.Present
	var _ member.Info = member.Own{Info: new(member.Own).Info}.Info
	var _ uint64 = member.Own{Version: new(member.Own).Version}.Version
	_ = member.Pair{}
	var _ map[member.Pair]bool
	var _ string = member.Pair{Key: new(member.Pair).Key}.Key
	var _ string = member.Pair{Value: new(member.Pair).Value}.Value
	_ = member.Patch{}
	var _ []member.Entry = member.Patch{Members: new(member.Patch).Members}.Members
	var _ []member.Tombstone = member.Patch{Removed: new(member.Patch).Removed}.Removed
	var _ []string = member.Patch{Forgotten: new(member.Patch).Forgotten}.Forgotten
	var _ []string = member.Patch{Gone: new(member.Patch).Gone}.Gone
	var _ func() error = new(member.Patch).Validate
	var _ func(*member.View) (*member.View, error) = new(member.Patch).Apply
	var _ func(*member.View) bool = new(member.Patch).Names
	var _ member.Term = member.Patch{BaseTerm: new(member.Patch).BaseTerm}.BaseTerm
	var _ member.View = member.Patch{Head: new(member.Patch).Head}.Head
	var _ uint64 = member.Patch{Base: new(member.Patch).Base}.Base
	const _ = member.Protocol
	_ = member.Record.Compare
	_ = member.Record.IsZero
	_ = member.Record.String
	_ = member.Record{}
	var _ bool = member.Record{Weakly: new(member.Record).Weakly}.Weakly
	var _ func() = new(member.Record).Normalize
	var _ func() bool = new(member.Record).IsZero
	var _ func() bool = new(member.Record).Live
	var _ func() error = new(member.Record).Validate
	var _ func() int = new(member.Record).Size
	var _ func() string = new(member.Record).String
	var _ func() uint64 = new(member.Record).Hash
	var _ func([]byte) []byte = new(member.Record).AppendBinary
	var _ func(member.Node) int = new(member.Record).Compare
	var _ member.Cause = member.Record{Wanted: new(member.Record).Wanted}.Wanted
	var _ member.Node = member.Record{Node: new(member.Record).Node}.Node
	var _ member.Own = member.Record{Own: new(member.Record).Own}.Own
	var _ uint64 = member.Record{Accepted: new(member.Record).Accepted}.Accepted
	var _ uint64 = member.Record{Removed: new(member.Record).Removed}.Removed
	var _ member.Status = member.Removed
	var _ func(string) bool = member.Reserved
	var _ *member.Roll
	var _ func() int = (*new(member.Roll)).Len
	var _ func() iter.Seq[member.Node] = (*new(member.Roll)).All
	var _ func(string) (member.Node, bool) = (*new(member.Roll)).Find
	var _ member.Roll = *new(interface {
		All() iter.Seq[member.Node]
		Find(string) (member.Node, bool)
		Len() int
	})
	var _ func(time.Duration) time.Duration = member.RoundLeaving
	_ = member.Standing{}
	var _ []member.Node = member.Standing{Replaced: new(member.Standing).Replaced}.Replaced
	var _ bool = member.Standing{Lease: new(member.Standing).Lease}.Lease
	var _ bool = member.Standing{Leaving: new(member.Standing).Leaving}.Leaving
	var _ bool = member.Standing{Steward: new(member.Standing).Steward}.Steward
	var _ member.Identity = member.Standing{Identity: new(member.Standing).Identity}.Identity
	var _ member.Node = member.Standing{OtherSteward: new(member.Standing).OtherSteward}.OtherSteward
	var _ member.NodeList = member.Standing{Members: new(member.Standing).Members}.Members
	var _ member.NodeList = member.Standing{Voters: new(member.Standing).Voters}.Voters
	var _ uint32 = member.Standing{Finalized: new(member.Standing).Finalized}.Finalized
	var _ uint32 = member.Standing{Protocol: new(member.Standing).Protocol}.Protocol
	var _ uint64 = member.Standing{Change: new(member.Standing).Change}.Change
	var _ uint64 = member.Standing{View: new(member.Standing).View}.View
	_ = member.Status((uint8)(*new(member.Status)))
	_ = member.Status.Hosts
	_ = member.Status.String
	_ = member.Status.Votes
	var _ func() bool = new(member.Status).Hosts
	var _ func() bool = new(member.Status).Votes
	var _ func() string = new(member.Status).String
	var _ map[member.Status]bool
	var _ func(byte, interface{ AppendBinary([]byte) []byte }) (uint64, int) = member.Sum
	_ = member.Term.Compare
	_ = member.Term{}
	var _ func(member.Term) int = new(member.Term).Compare
	var _ map[member.Term]bool
	var _ member.Node = member.Term{Leader: new(member.Term).Leader}.Leader
	var _ uint64 = member.Term{Counter: new(member.Term).Counter}.Counter
	_ = member.Tombstone.AppendBinary
	_ = member.Tombstone.Compare
	_ = member.Tombstone.IsZero
	_ = member.Tombstone.String
	_ = member.Tombstone.Validate
	_ = member.Tombstone{}
	var _ func() bool = new(member.Tombstone).IsZero
	var _ func() error = new(member.Tombstone).Validate
	var _ func() string = new(member.Tombstone).String
	var _ func([]byte) []byte = new(member.Tombstone).AppendBinary
	var _ func(member.Node) int = new(member.Tombstone).Compare
	var _ map[member.Tombstone]bool
	var _ member.Cause = member.Tombstone{Cause: new(member.Tombstone).Cause}.Cause
	var _ member.Node = member.Tombstone{Node: new(member.Tombstone).Node}.Node
	var _ uint64 = member.Tombstone{View: new(member.Tombstone).View}.View
	var _ member.Status = member.Up
	_ = member.View{}
	var _ []member.Entry = member.View{Members: new(member.View).Members}.Members
	var _ []member.Tombstone = member.View{Removed: new(member.View).Removed}.Removed
	var _ bool = member.View{Open: new(member.View).Open}.Open
	var _ bool = member.View{Shutdown: new(member.View).Shutdown}.Shutdown
	var _ func() error = new(member.View).Validate
	var _ func() int = new(member.View).Voters
	var _ func() uint32 = new(member.View).Finalized
	var _ func() uint32 = new(member.View).Protocol
	var _ func(*member.Entry, member.Node) bool = new(member.View).BuriesBeside
	var _ func(*member.Entry, member.Node) bool = new(member.View).WasRemovedGiven
	var _ func(member.Node) *member.Entry = new(member.View).Find
	var _ func(member.Node) []member.Entry = new(member.View).After
	var _ func(member.Node) bool = new(member.View).Buries
	var _ func(member.Node) bool = new(member.View).Hosts
	var _ func(member.Node) bool = new(member.View).Votes
	var _ func(member.Node) bool = new(member.View).WasRemoved
	var _ func(string) *member.Entry = new(member.View).At
	var _ func(string) *member.Tombstone = new(member.View).Tombstone
	var _ member.Term = member.View{Term: new(member.View).Term}.Term
	var _ uint64 = member.View{Floor: new(member.View).Floor}.Floor
	var _ uint64 = member.View{NextUp: new(member.View).NextUp}.NextUp
	var _ uint64 = member.View{Number: new(member.View).Number}.Number
	var _ member.Status = member.WeaklyUp
	_ = memnet.Network{}
	var _ func() int = new(memnet.Network).Conns
	var _ func(context.Context, string, string) (net.Conn, error) = new(memnet.Network).Dial
	var _ func(string) (net.Listener, error) = new(memnet.Network).Listen
	var _ func(string) = new(memnet.Network).Kill
	var _ func(string) func(ctx context.Context, address string) (net.Conn, error) = new(memnet.Network).Dialer
	var _ func(string, string) = new(memnet.Network).Alias
	var _ func(string, string) = new(memnet.Network).Cut
	var _ func(string, string) = new(memnet.Network).CutOneWay
	var _ func(string, string) = new(memnet.Network).Heal
	var _ func(string, string) = new(memnet.Network).HealOneWay
	var _ func(string, string) = new(memnet.Network).Reset
	var _ func(string, string, time.Duration) = new(memnet.Network).Slow
	var _ func() *memnet.Network = memnet.New
	_ = message.Accept{}
	var _ *member.Patch = message.Accept{Change: new(message.Accept).Change}.Change
	var _ member.Term = message.Accept{Term: new(message.Accept).Term}.Term
	var _ message.Leg = message.Accept{Leg: new(message.Accept).Leg}.Leg
	_ = message.Ack{}
	var _ bool = message.Ack{Quiet: new(message.Ack).Quiet}.Quiet
	var _ member.Term = message.Ack{Term: new(message.Ack).Term}.Term
	var _ message.Tally = message.Ack{Tally: new(message.Ack).Tally}.Tally
	var _ uint64 = message.Ack{Number: new(message.Ack).Number}.Number
	_ = message.Age{}
	var _ map[message.Age]bool
	var _ time.Duration = message.Age{Age: new(message.Age).Age}.Age
	var _ uint64 = message.Age{Number: new(message.Age).Number}.Number
	_ = message.Ages{}
	var _ []message.Age = message.Ages{Views: new(message.Ages).Views}.Views
	_ = message.Aside{}
	var _ gossip.Note = message.Aside{Note: new(message.Aside).Note}.Note
	var _ *message.Body
	var _ func(message.Body) error = message.Check
	_ = message.Commit{}
	var _ *member.Patch = message.Commit{Change: new(message.Commit).Change}.Change
	var _ *member.View = message.Commit{View: new(message.Commit).View}.View
	var _ message.Leg = message.Commit{Leg: new(message.Commit).Leg}.Leg
	var _ uint64 = message.Commit{Active: new(message.Commit).Active}.Active
	_ = message.Delta{}
	var _ []*member.Record = message.Delta{Records: new(message.Delta).Records}.Records
	var _ []*reach.Row = message.Delta{Rows: new(message.Delta).Rows}.Rows
	var _ gossip.Note = message.Delta{Note: new(message.Delta).Note}.Note
	var _ uint64 = message.Delta{Active: new(message.Delta).Active}.Active
	var _ uint64 = message.Delta{Facts: new(message.Delta).Facts}.Facts
	var _ uint64 = message.Delta{View: new(message.Delta).View}.View
	_ = message.Digest{}
	var _ []uint64 = message.Digest{Buckets: new(message.Digest).Buckets}.Buckets
	var _ uint64 = message.Digest{Active: new(message.Digest).Active}.Active
	var _ uint64 = message.Digest{Facts: new(message.Digest).Facts}.Facts
	var _ uint64 = message.Digest{View: new(message.Digest).View}.View
	_ = message.Ended{}
	var _ map[message.Ended]bool
	var _ uint64 = message.Ended{View: new(message.Ended).View}.View
	_ = message.Gone{}
	var _ map[message.Gone]bool
	var _ member.Cause = message.Gone{Cause: new(message.Gone).Cause}.Cause
	var _ uint64 = message.Gone{View: new(message.Gone).View}.View
	_ = message.Heartbeat{}
	var _ bool = message.Heartbeat{Reply: new(message.Heartbeat).Reply}.Reply
	var _ int64 = message.Heartbeat{Echo: new(message.Heartbeat).Echo}.Echo
	var _ int64 = message.Heartbeat{Lease: new(message.Heartbeat).Lease}.Lease
	var _ int64 = message.Heartbeat{Stamp: new(message.Heartbeat).Stamp}.Stamp
	var _ map[message.Heartbeat]bool
	var _ member.Term = message.Heartbeat{Ballot: new(message.Heartbeat).Ballot}.Ballot
	var _ uint64 = message.Heartbeat{Active: new(message.Heartbeat).Active}.Active
	var _ uint64 = message.Heartbeat{Counter: new(message.Heartbeat).Counter}.Counter
	var _ uint64 = message.Heartbeat{Decided: new(message.Heartbeat).Decided}.Decided
	var _ uint64 = message.Heartbeat{Facts: new(message.Heartbeat).Facts}.Facts
	var _ uint64 = message.Heartbeat{View: new(message.Heartbeat).View}.View
	_ = message.Known{}
	var _ member.Term = message.Known{Term: new(message.Known).Term}.Term
	var _ message.Tally = message.Known{Tally: new(message.Known).Tally}.Tally
	var _ uint64 = message.Known{Number: new(message.Known).Number}.Number
	_ = message.Lack{}
	var _ map[message.Lack]bool
	var _ member.Term = message.Lack{Term: new(message.Lack).Term}.Term
	var _ uint32 = message.Lack{First: new(message.Lack).First}.First
	var _ uint64 = message.Lack{Number: new(message.Lack).Number}.Number
	_ = message.Leg{}
	var _ []member.Node = message.Leg{Share: new(message.Leg).Share}.Share
	var _ uint64 = message.Leg{Ticket: new(message.Leg).Ticket}.Ticket
	const _ = message.MaxFacts
	const _ = message.MaxRecords
	_ = message.Page{}
	var _ *member.Record = message.Page{Record: new(message.Page).Record}.Record
	var _ *message.Ages = message.Page{Ages: new(message.Page).Ages}.Ages
	var _ []member.Entry = message.Page{Entries: new(message.Page).Entries}.Entries
	var _ []member.Tombstone = message.Page{Removed: new(message.Page).Removed}.Removed
	var _ bool = message.Page{Last: new(message.Page).Last}.Last
	var _ member.Identity = message.Page{From: new(message.Page).From}.From
	var _ member.View = message.Page{Head: new(message.Page).Head}.Head
	var _ uint32 = message.Page{Buried: new(message.Page).Buried}.Buried
	var _ uint32 = message.Page{First: new(message.Page).First}.First
	var _ uint32 = message.Page{Members: new(message.Page).Members}.Members
	var _ uint64 = message.Page{Active: new(message.Page).Active}.Active
	var _ func(*member.View, int, int, int) []*message.Page = message.Pages
	_ = message.PartialView{}
	var _ func() *member.View = new(message.PartialView).Complete
	var _ func() int = new(message.PartialView).Have
	var _ func(*message.Page) (bool, error) = new(message.PartialView).Take
	var _ member.View = message.PartialView{View: new(message.PartialView).View}.View
	var _ message.Page = message.PartialView{Newest: new(message.PartialView).Newest}.Newest
	_ = message.Pending{}
	var _ *member.Patch = message.Pending{Change: new(message.Pending).Change}.Change
	var _ map[message.Pending]bool
	var _ member.Term = message.Pending{Ballot: new(message.Pending).Ballot}.Ballot
	_ = message.PingAck{}
	var _ int64 = message.PingAck{Stamp: new(message.PingAck).Stamp}.Stamp
	var _ map[message.PingAck]bool
	var _ member.Node = message.PingAck{Asker: new(message.PingAck).Asker}.Asker
	var _ member.Node = message.PingAck{Subject: new(message.PingAck).Subject}.Subject
	var _ uint64 = message.PingAck{Counter: new(message.PingAck).Counter}.Counter
	var _ uint64 = message.PingAck{Decided: new(message.PingAck).Decided}.Decided
	var _ uint64 = message.PingAck{View: new(message.PingAck).View}.View
	_ = message.PingRequest{}
	var _ int64 = message.PingRequest{Stamp: new(message.PingRequest).Stamp}.Stamp
	var _ map[message.PingRequest]bool
	var _ member.Node = message.PingRequest{Asker: new(message.PingRequest).Asker}.Asker
	var _ member.Node = message.PingRequest{Subject: new(message.PingRequest).Subject}.Subject
	_ = message.Poll{}
	var _ []member.Node = message.Poll{Nodes: new(message.Poll).Nodes}.Nodes
	var _ uint64 = message.Poll{View: new(message.Poll).View}.View
	_ = message.Prepare{}
	var _ member.Term = message.Prepare{Term: new(message.Prepare).Term}.Term
	var _ message.Leg = message.Prepare{Leg: new(message.Prepare).Leg}.Leg
	var _ uint64 = message.Prepare{Base: new(message.Prepare).Base}.Base
	_ = message.Promise{}
	var _ *member.Patch = message.Promise{Acked: new(message.Promise).Acked}.Acked
	var _ member.Term = message.Promise{Ballot: new(message.Promise).Ballot}.Ballot
	var _ member.Term = message.Promise{Term: new(message.Promise).Term}.Term
	var _ message.Tally = message.Promise{Tally: new(message.Promise).Tally}.Tally
	var _ uint64 = message.Promise{Base: new(message.Promise).Base}.Base
	var _ uint64 = message.Promise{Newer: new(message.Promise).Newer}.Newer
	_ = message.Recovered{}
	var _ *member.View = message.Recovered{View: new(message.Recovered).View}.View
	var _ map[message.Recovered]bool
	var _ member.Identity = message.Recovered{From: new(message.Recovered).From}.From
	_ = message.Refusal{}
	var _ map[message.Refusal]bool
	var _ member.Term = message.Refusal{Highest: new(message.Refusal).Highest}.Highest
	var _ member.Term = message.Refusal{Term: new(message.Refusal).Term}.Term
	_ = message.Request{}
	var _ []uint32 = message.Request{Buckets: new(message.Request).Buckets}.Buckets
	var _ []uint64 = message.Request{Have: new(message.Request).Have}.Have
	var _ []uint64 = message.Request{Want: new(message.Request).Want}.Want
	_ = message.Tally{}
	var _ []member.Node = message.Tally{Missing: new(message.Tally).Missing}.Missing
	var _ gossip.Report = message.Tally{Report: new(message.Tally).Report}.Report
	var _ uint64 = message.Tally{Ticket: new(message.Tally).Ticket}.Ticket
	_ = message.Vouch{}
	var _ []member.Node = message.Vouch{Nodes: new(message.Vouch).Nodes}.Nodes
	var _ uint64 = message.Vouch{View: new(message.Vouch).View}.View
	_ = message.Welcome{}
	var _ *member.Record = message.Welcome{Record: new(message.Welcome).Record}.Record
	var _ *member.View = message.Welcome{View: new(message.Welcome).View}.View
	var _ *message.Ages = message.Welcome{Ages: new(message.Welcome).Ages}.Ages
	var _ map[message.Welcome]bool
	var _ uint64 = message.Welcome{Active: new(message.Welcome).Active}.Active
	var _ func(int64) pebblestore.Option = pebblestore.CacheSize
	var _ func(string, ...pebblestore.Option) (*pebblestore.Store, error) = pebblestore.Open
	_ = pebblestore.Option((func(*pebblestore.Store))(*new(pebblestore.Option)))
	var _ func() pebblestore.Option = pebblestore.ReadOnly
	_ = pebblestore.Store{}
	var _ func() (store2.Snapshot, error) = new(pebblestore.Store).Snapshot
	var _ func() (store2.Space, error) = new(pebblestore.Store).Space
	var _ func() bool = new(pebblestore.Store).Copied
	var _ func() error = new(pebblestore.Store).Adopt
	var _ func() error = new(pebblestore.Store).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(pebblestore.Store).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(pebblestore.Store).RangeBack
	var _ func([]store2.Op, bool) error = new(pebblestore.Store).Apply
	var _ func(func(error)) = new(pebblestore.Store).OnDamage
	var _ func(store2.Store) (store2.View, error) = new(pebblestore.Store).ViewOf
	_ = phi.Attention{}
	var _ func() (time.Duration, time.Duration) = new(phi.Attention).Lost
	var _ func() time.Duration = new(phi.Attention).Now
	var _ func(time.Time) time.Duration = new(phi.Attention).Advance
	var _ map[phi.Attention]bool
	_ = phi.Config{}
	var _ float64 = phi.Config{Threshold: new(phi.Config).Threshold}.Threshold
	var _ map[phi.Config]bool
	var _ time.Duration = phi.Config{After: new(phi.Config).After}.After
	var _ time.Duration = phi.Config{Deviation: new(phi.Config).Deviation}.Deviation
	var _ time.Duration = phi.Config{Interval: new(phi.Config).Interval}.Interval
	var _ time.Duration = phi.Config{Pause: new(phi.Config).Pause}.Pause
	_ = phi.Detector{}
	var _ func(time.Duration) = new(phi.Detector).Heard
	var _ func(time.Duration) bool = new(phi.Detector).Suspect
	var _ func(time.Duration) float64 = new(phi.Detector).Phi
	var _ func(time.Duration) time.Duration = new(phi.Detector).Silence
	var _ map[phi.Detector]bool
	var _ func(phi.Config, time.Duration) *phi.Detector = phi.New
	var _ func(time.Duration) phi.Attention = phi.NewAttention
	_ = postgres.Config.New
	_ = postgres.Config.SQL
	_ = postgres.Config.Sink
	_ = postgres.Config{}
	var _ func() (string, error) = new(postgres.Config).SQL
	var _ func(*pgxpool.Pool) entity.Backend = new(postgres.Config).New
	var _ func(*pgxpool.Pool) entity.Sink[postgres.Tx] = new(postgres.Config).Sink
	var _ int = postgres.Config{Shards: new(postgres.Config).Shards}.Shards
	var _ int = postgres.Config{Writers: new(postgres.Config).Writers}.Writers
	var _ int64 = postgres.Config{CacheBytes: new(postgres.Config).CacheBytes}.CacheBytes
	var _ map[postgres.Config]bool
	var _ string = postgres.Config{Schema: new(postgres.Config).Schema}.Schema
	var _ func(*pgxpool.Pool) entity.Backend = postgres.New
	_ = postgres.NodeConfig.Start
	_ = postgres.NodeConfig{}
	var _ *pgxpool.Pool = postgres.NodeConfig{Pool: new(postgres.NodeConfig).Pool}.Pool
	var _ clusterd.Config = postgres.NodeConfig{Cluster: new(postgres.NodeConfig).Cluster}.Cluster
	var _ entity.Config = postgres.NodeConfig{Entities: new(postgres.NodeConfig).Entities}.Entities
	var _ func(context.Context, string, ...entity.Handler) (*clusterd.Node, error) = new(postgres.NodeConfig).Start
	var _ postgres.Config = postgres.NodeConfig{Backend: new(postgres.NodeConfig).Backend}.Backend
	var _ func(postgres.Tx, string, ...any) error = postgres.Queue
	var _ func(*pgxpool.Pool) entity.Sink[postgres.Tx] = postgres.Sink
	var _ func(context.Context, string, ...entity.Handler) (*clusterd.Node, error) = postgres.Start
	var _ *postgres.Tx
	var _ func() (time.Time, bool) = (*new(postgres.Tx)).Deadline
	var _ func() <-chan struct{} = (*new(postgres.Tx)).Done
	var _ func() error = (*new(postgres.Tx)).Err
	var _ func(any) any = (*new(postgres.Tx)).Value
	var _ func(context.Context) (pgx.Tx, error) = (*new(postgres.Tx)).Begin
	var _ func(context.Context, *pgx.Batch) pgx.BatchResults = (*new(postgres.Tx)).SendBatch
	var _ func(context.Context, pgx.Identifier, []string, pgx.CopyFromSource) (int64, error) = (*new(postgres.Tx)).CopyFrom
	var _ func(context.Context, string, ...any) (pgconn.CommandTag, error) = (*new(postgres.Tx)).Exec
	var _ func(context.Context, string, ...any) (pgx.Rows, error) = (*new(postgres.Tx)).Query
	var _ func(context.Context, string, ...any) pgx.Row = (*new(postgres.Tx)).QueryRow
	var _ postgres.Tx = *new(interface {
		Begin(context.Context) (pgx.Tx, error)
		CopyFrom(context.Context, pgx.Identifier, []string, pgx.CopyFromSource) (int64, error)
		Deadline() (time.Time, bool)
		Done() <-chan struct{}
		Err() error
		Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
		Query(context.Context, string, ...any) (pgx.Rows, error)
		QueryRow(context.Context, string, ...any) pgx.Row
		SendBatch(context.Context, *pgx.Batch) pgx.BatchResults
		Value(any) any
	})
	_ = postgrestest.Commit{}
	var _ func() = new(postgrestest.Commit).Deliver
	var _ func() = new(postgrestest.Commit).Disconnect
	var _ func(testing.TB) string = postgrestest.Database
	var _ func(testing.TB, string) *postgrestest.Proxy = postgrestest.NewProxy
	var _ func(testing.TB, string) string = postgrestest.PgBouncer
	_ = postgrestest.Proxy{}
	var _ func() = new(postgrestest.Proxy).Block
	var _ func() = new(postgrestest.Proxy).Unblock
	var _ func() string = new(postgrestest.Proxy).URL
	var _ func(string, func(*postgrestest.Commit)) = new(postgrestest.Proxy).CutCommit
	var _ func(*testing.M) int = postgrestest.Run
	_ = postgrestest.Server{}
	var _ func() = new(postgrestest.Server).Crash
	var _ func() string = new(postgrestest.Server).URL
	var _ func(testing.TB) = new(postgrestest.Server).Restart
	var _ map[postgrestest.Server]bool
	var _ func(testing.TB, ...string) *postgrestest.Server = postgrestest.Start
	var _ error = pubsub.ErrBadName
	var _ error = pubsub.ErrFull
	var _ error = pubsub.ErrNotInstalled
	var _ error = pubsub.ErrNotLocal
	var _ error = pubsub.ErrSlowReader
	var _ func(...pubsub.Option) string = pubsub.GroupOf
	var _ func() clusterd.Service = pubsub.Host
	var _ func(string) pubsub.Option = pubsub.InGroup
	var _ func(*clusterd.Node, int) ([]pubsub.TopicStats, error) = pubsub.Largest
	var _ *pubsub.Option
	_ = pubsub.Stats{}
	var _ int = pubsub.Stats{Subscriptions: new(pubsub.Stats).Subscriptions}.Subscriptions
	var _ int = pubsub.Stats{Topics: new(pubsub.Stats).Topics}.Topics
	var _ map[pubsub.Stats]bool
	var _ func(*clusterd.Node) (pubsub.Stats, error) = pubsub.StatsOf
	_ = pubsub.TopicStats{}
	var _ int = pubsub.TopicStats{Groups: new(pubsub.TopicStats).Groups}.Groups
	var _ int = pubsub.TopicStats{Subscribers: new(pubsub.TopicStats).Subscribers}.Subscribers
	var _ map[pubsub.TopicStats]bool
	var _ string = pubsub.TopicStats{Topic: new(pubsub.TopicStats).Topic}.Topic
	var _ func(*testing.T, func(t *testing.T) (open func() reliable.Queue)) = queuetest.Run
	_ = rawsocket.Conn.Close
	_ = rawsocket.Conn.LocalAddr
	_ = rawsocket.Conn.RemoteAddr
	_ = rawsocket.Conn.SetDeadline
	_ = rawsocket.Conn.SetReadDeadline
	_ = rawsocket.Conn.SetWriteDeadline
	_ = rawsocket.Conn{}
	var _ func() error = new(rawsocket.Conn).Close
	var _ func() net.Addr = new(rawsocket.Conn).LocalAddr
	var _ func() net.Addr = new(rawsocket.Conn).RemoteAddr
	var _ func([]byte) (int, error) = new(rawsocket.Conn).Read
	var _ func([]byte) (int, error) = new(rawsocket.Conn).TryRead
	var _ func([]byte) (int, error) = new(rawsocket.Conn).Write
	var _ func(time.Time) error = new(rawsocket.Conn).SetDeadline
	var _ func(time.Time) error = new(rawsocket.Conn).SetReadDeadline
	var _ func(time.Time) error = new(rawsocket.Conn).SetWriteDeadline
	var _ net.Conn = rawsocket.Conn{Conn: new(rawsocket.Conn).Conn}.Conn
	var _ func(net.Conn) net.Conn = rawsocket.New
	const _ = reach.All
	var _ func([]*reach.Row, func(observer member.Node) bool) map[member.Node]int = reach.Count
	const _ = reach.MaxAccused
	const _ = reach.MaxSuspected
	var _ func(*reach.Row, *reach.Row) *reach.Row = reach.Merge
	_ = reach.Nearest{}
	var _ func([]member.Node) []member.Node = new(reach.Nearest).AppendTo
	var _ func(member.Node) = new(reach.Nearest).Offer
	var _ func(member.Node) bool = new(reach.Nearest).Has
	var _ map[reach.Nearest]bool
	var _ func(int) int = reach.Needed
	var _ func(member.Node) reach.Nearest = reach.NewNearest
	_ = reach.Observers.Unreachable
	_ = reach.Observers{}
	var _ func() int = reach.Observers{Needed: new(reach.Observers).Needed}.Needed
	var _ func([]*reach.Row, func(member.Node) bool) []member.Node = new(reach.Observers).Unreachable
	var _ func(member.Node) bool = reach.Observers{Counts: new(reach.Observers).Counts}.Counts
	var _ func(member.Node) bool = reach.Observers{Hears: new(reach.Observers).Hears}.Hears
	var _ func(member.Node, []member.Node, func(member.Node) bool) []member.Node = reach.Ring
	_ = reach.Row{}
	var _ []member.Node = reach.Row{Accused: new(reach.Row).Accused}.Accused
	var _ []member.Node = reach.Row{Around: new(reach.Row).Around}.Around
	var _ func() bool = new(reach.Row).Empty
	var _ func() error = new(reach.Row).Validate
	var _ func() int = new(reach.Row).Size
	var _ func() uint64 = new(reach.Row).Hash
	var _ func([]byte) []byte = new(reach.Row).AppendBinary
	var _ func(member.Node) bool = new(reach.Row).Accuses
	var _ func(member.Node) bool = new(reach.Row).Suspects
	var _ member.Node = reach.Row{Observer: new(reach.Row).Observer}.Observer
	var _ uint64 = reach.Row{Version: new(reach.Row).Version}.Version
	var _ func(member.Node, []member.Node) = reach.Sort
	const _ = reach.Successors
	_ = reliable.Config{}
	var _ int = reliable.Config{Buffer: new(reliable.Config).Buffer}.Buffer
	var _ int = reliable.Config{MaxMessage: new(reliable.Config).MaxMessage}.MaxMessage
	var _ map[reliable.Config]bool
	var _ reliable.Queue = reliable.Config{Queue: new(reliable.Config).Queue}.Queue
	var _ time.Duration = reliable.Config{Resend: new(reliable.Config).Resend}.Resend
	var _ time.Duration = reliable.Config{ResendMax: new(reliable.Config).ResendMax}.ResendMax
	_ = reliable.Confirmation.Confirm
	_ = reliable.Confirmation{}
	var _ func() = new(reliable.Confirmation).Confirm
	var _ map[reliable.Confirmation]bool
	_ = reliable.ConsumerConfig.Validate
	_ = reliable.ConsumerConfig{}
	var _ func() error = new(reliable.ConsumerConfig).Validate
	var _ int = reliable.ConsumerConfig{Producers: new(reliable.ConsumerConfig).Producers}.Producers
	var _ int = reliable.ConsumerConfig{Window: new(reliable.ConsumerConfig).Window}.Window
	var _ map[reliable.ConsumerConfig]bool
	var _ time.Duration = reliable.ConsumerConfig{Forget: new(reliable.ConsumerConfig).Forget}.Forget
	_ = reliable.Context{}
	var _ func() *actor.System = new(reliable.Context).System
	var _ func() *slog.Logger = new(reliable.Context).Log
	var _ func() actor.Ref[any] = new(reliable.Context).Self
	var _ func() context.Context = new(reliable.Context).Context
	var _ func() reliable.Confirmation = new(reliable.Context).Hold
	var _ func() string = new(reliable.Context).Producer
	var _ func() uint64 = new(reliable.Context).Seq
	var _ map[reliable.Context]bool
	var _ error = reliable.ErrClosed
	var _ error = reliable.ErrFull
	var _ error = reliable.ErrNotPool
	var _ error = reliable.ErrTooLarge
	_ = reliable.FileQueue{}
	var _ func() (reliable.State, error) = new(reliable.FileQueue).Open
	var _ func(uint64) error = new(reliable.FileQueue).Confirm
	var _ func(uint64, []byte) error = new(reliable.FileQueue).Append
	var _ string = reliable.FileQueue{Path: new(reliable.FileQueue).Path}.Path
	_ = reliable.MemoryQueue{}
	var _ func() (reliable.State, error) = new(reliable.MemoryQueue).Open
	var _ func(uint64) error = new(reliable.MemoryQueue).Confirm
	var _ func(uint64, []byte) error = new(reliable.MemoryQueue).Append
	var _ func() *reliable.MemoryQueue = reliable.NewMemoryQueue
	var _ func() uint64 = reliable.NewStream
	var _ *reliable.Queue
	var _ func() (reliable.State, error) = (*new(reliable.Queue)).Open
	var _ func(uint64) error = (*new(reliable.Queue)).Confirm
	var _ func(uint64, []byte) error = (*new(reliable.Queue)).Append
	var _ reliable.Queue = *new(interface {
		Append(uint64, []byte) error
		Confirm(uint64) error
		Open() (reliable.State, error)
	})
	_ = reliable.State{}
	var _ [][]byte = reliable.State{Unconfirmed: new(reliable.State).Unconfirmed}.Unconfirmed
	var _ int = reliable.State{Dropped: new(reliable.State).Dropped}.Dropped
	var _ uint64 = reliable.State{Confirmed: new(reliable.State).Confirmed}.Confirmed
	var _ uint64 = reliable.State{Epoch: new(reliable.State).Epoch}.Epoch
	var _ uint64 = reliable.State{Stream: new(reliable.State).Stream}.Stream
	var _ func(string, proto.Message) error = remote.AliasType
	_ = remote.CodeAddress + ""
	const _ = remote.CodeAddress
	_ = remote.CodeBusy + ""
	const _ = remote.CodeBusy
	_ = remote.CodeCertificate + ""
	const _ = remote.CodeCertificate
	_ = remote.CodeClosing + ""
	const _ = remote.CodeClosing
	_ = remote.CodeCluster + ""
	const _ = remote.CodeCluster
	_ = remote.CodeMalformed + ""
	const _ = remote.CodeMalformed
	_ = remote.CodeProtocol + ""
	const _ = remote.CodeProtocol
	_ = remote.CodeRemoved + ""
	const _ = remote.CodeRemoved
	_ = remote.CodeSecret + ""
	const _ = remote.CodeSecret
	_ = remote.CodeTLS + ""
	const _ = remote.CodeTLS
	_ = remote.CodeUID + ""
	const _ = remote.CodeUID
	_ = remote.CodeVersion + ""
	const _ = remote.CodeVersion
	var _ *remote.Codec
	var _ func() string = (*new(remote.Codec)).Name
	var _ func([]byte, string, any) ([]byte, error) = (*new(remote.Codec)).Append
	var _ func(any) (string, bool) = (*new(remote.Codec)).TypeOf
	var _ func(string, []byte) (any, error) = (*new(remote.Codec)).Decode
	var _ remote.Codec = *new(interface {
		Append([]byte, string, any) ([]byte, error)
		Decode(string, []byte) (any, error)
		Name() string
		TypeOf(any) (string, bool)
	})
	var _ *remote.Compression
	var _ func() string = (*new(remote.Compression)).Name
	var _ func([]byte, []byte) []byte = (*new(remote.Compression)).Compress
	var _ func([]byte, []byte, int) ([]byte, error) = (*new(remote.Compression)).Decompress
	var _ remote.Compression = *new(interface {
		Compress([]byte, []byte) []byte
		Decompress([]byte, []byte, int) ([]byte, error)
		Name() string
	})
	_ = remote.Config.Check
	_ = remote.Config{}
	var _ *slog.Logger = remote.Config{Logger: new(remote.Config).Logger}.Logger
	var _ *tls.Config = remote.Config{TLS: new(remote.Config).TLS}.TLS
	var _ []remote.Codec = remote.Config{Codecs: new(remote.Config).Codecs}.Codecs
	var _ []remote.Compression = remote.Config{Compressions: new(remote.Config).Compressions}.Compressions
	var _ []string = remote.Config{Expose: new(remote.Config).Expose}.Expose
	var _ []string = remote.Config{Secrets: new(remote.Config).Secrets}.Secrets
	var _ bool = remote.Config{DisableBusyPoll: new(remote.Config).DisableBusyPoll}.DisableBusyPoll
	var _ bool = remote.Config{Plaintext: new(remote.Config).Plaintext}.Plaintext
	var _ func(ctx context.Context, address string) (net.Conn, error) = remote.Config{Dial: new(remote.Config).Dial}.Dial
	var _ func(ctx context.Context, address string, ip string) (net.Conn, error) = remote.Config{DialRemembered: new(remote.Config).DialRemembered}.DialRemembered
	var _ func(remote.Frame) = remote.Config{Dump: new(remote.Config).Dump}.Dump
	var _ func(string) error = new(remote.Config).Check
	var _ int = remote.Config{CompressBytes: new(remote.Config).CompressBytes}.CompressBytes
	var _ int = remote.Config{ControlBytes: new(remote.Config).ControlBytes}.ControlBytes
	var _ int = remote.Config{ControlMessages: new(remote.Config).ControlMessages}.ControlMessages
	var _ int = remote.Config{MaxConns: new(remote.Config).MaxConns}.MaxConns
	var _ int = remote.Config{MaxConnsPerHost: new(remote.Config).MaxConnsPerHost}.MaxConnsPerHost
	var _ int = remote.Config{MaxHandshakes: new(remote.Config).MaxHandshakes}.MaxHandshakes
	var _ int = remote.Config{MaxHandshakesPerHost: new(remote.Config).MaxHandshakesPerHost}.MaxHandshakesPerHost
	var _ int = remote.Config{MaxMessage: new(remote.Config).MaxMessage}.MaxMessage
	var _ int = remote.Config{MaxPeers: new(remote.Config).MaxPeers}.MaxPeers
	var _ int = remote.Config{MaxWatches: new(remote.Config).MaxWatches}.MaxWatches
	var _ int = remote.Config{QueueBytes: new(remote.Config).QueueBytes}.QueueBytes
	var _ int = remote.Config{UserLanes: new(remote.Config).UserLanes}.UserLanes
	var _ remote.TLSFiles = remote.Config{TLSFiles: new(remote.Config).TLSFiles}.TLSFiles
	var _ string = remote.Config{SecretFile: new(remote.Config).SecretFile}.SecretFile
	var _ time.Duration = remote.Config{AckTimeout: new(remote.Config).AckTimeout}.AckTimeout
	var _ time.Duration = remote.Config{BackoffMax: new(remote.Config).BackoffMax}.BackoffMax
	var _ time.Duration = remote.Config{BackoffMin: new(remote.Config).BackoffMin}.BackoffMin
	var _ time.Duration = remote.Config{ControlIdleTimeout: new(remote.Config).ControlIdleTimeout}.ControlIdleTimeout
	var _ time.Duration = remote.Config{DialTimeout: new(remote.Config).DialTimeout}.DialTimeout
	var _ time.Duration = remote.Config{ForgetAfter: new(remote.Config).ForgetAfter}.ForgetAfter
	var _ time.Duration = remote.Config{HandshakeTimeout: new(remote.Config).HandshakeTimeout}.HandshakeTimeout
	var _ time.Duration = remote.Config{IdleTimeout: new(remote.Config).IdleTimeout}.IdleTimeout
	var _ time.Duration = remote.Config{SilenceTimeout: new(remote.Config).SilenceTimeout}.SilenceTimeout
	var _ time.Duration = remote.Config{SpawnTimeout: new(remote.Config).SpawnTimeout}.SpawnTimeout
	var _ func(*actor.System, remote.Config) (*remote.Remote, error) = remote.Connect
	_ = remote.Drops{}
	var _ map[remote.Drops]bool
	var _ uint64 = remote.Drops{Full: new(remote.Drops).Full}.Full
	var _ uint64 = remote.Drops{NodeRemoved: new(remote.Drops).NodeRemoved}.NodeRemoved
	var _ uint64 = remote.Drops{NotPortable: new(remote.Drops).NotPortable}.NotPortable
	var _ uint64 = remote.Drops{Other: new(remote.Drops).Other}.Other
	var _ error = remote.ErrClosed
	var _ error = remote.ErrLost
	var _ error = remote.ErrNobody
	var _ error = remote.ErrQueueFull
	var _ error = remote.ErrTooLarge
	var _ error = remote.ErrUnknownType
	_ = remote.FailureBusy + ""
	const _ = remote.FailureBusy
	_ = remote.FailurePanic + ""
	const _ = remote.FailurePanic
	_ = remote.FailureSpawn + ""
	const _ = remote.FailureSpawn
	_ = remote.FailureTimeout + ""
	const _ = remote.FailureTimeout
	_ = remote.Frame{}
	var _ bool = remote.Frame{Written: new(remote.Frame).Written}.Written
	var _ func() string = remote.Frame{Text: new(remote.Frame).Text}.Text
	var _ int = remote.Frame{Bytes: new(remote.Frame).Bytes}.Bytes
	var _ string = remote.Frame{Kind: new(remote.Frame).Kind}.Kind
	var _ string = remote.Frame{Lane: new(remote.Frame).Lane}.Lane
	var _ string = remote.Frame{Peer: new(remote.Frame).Peer}.Peer
	_ = remote.IncarnationError{}
	var _ func() string = new(remote.IncarnationError).Error
	var _ map[remote.IncarnationError]bool
	var _ string = remote.IncarnationError{Address: new(remote.IncarnationError).Address}.Address
	var _ uint64 = remote.IncarnationError{Got: new(remote.IncarnationError).Got}.Got
	var _ uint64 = remote.IncarnationError{Want: new(remote.IncarnationError).Want}.Want
	var _ func(map[string]any) remote.Codec = remote.JSON
	_ = remote.LaneStats{}
	var _ bool = remote.LaneStats{Up: new(remote.LaneStats).Up}.Up
	var _ map[remote.LaneStats]bool
	var _ string = remote.LaneStats{Name: new(remote.LaneStats).Name}.Name
	var _ time.Duration = remote.LaneStats{AckLatency: new(remote.LaneStats).AckLatency}.AckLatency
	var _ uint64 = remote.LaneStats{Connects: new(remote.LaneStats).Connects}.Connects
	var _ uint64 = remote.LaneStats{Fragments: new(remote.LaneStats).Fragments}.Fragments
	var _ uint64 = remote.LaneStats{PackedFrom: new(remote.LaneStats).PackedFrom}.PackedFrom
	var _ uint64 = remote.LaneStats{PackedTo: new(remote.LaneStats).PackedTo}.PackedTo
	var _ uint64 = remote.LaneStats{Received: new(remote.LaneStats).Received}.Received
	var _ uint64 = remote.LaneStats{Sent: new(remote.LaneStats).Sent}.Sent
	var _ uint64 = remote.LaneStats{SentBytes: new(remote.LaneStats).SentBytes}.SentBytes
	var _ func(*actor.System, net.Listener, remote.Config) (*remote.Remote, error) = remote.Listen
	_ = remote.Node{}
	var _ map[remote.Node]bool
	var _ string = remote.Node{Address: new(remote.Node).Address}.Address
	var _ uint64 = remote.Node{UID: new(remote.Node).UID}.UID
	_ = remote.PeerStats{}
	var _ []remote.LaneStats = remote.PeerStats{Lanes: new(remote.PeerStats).Lanes}.Lanes
	var _ bool = remote.PeerStats{Removed: new(remote.PeerStats).Removed}.Removed
	var _ int = remote.PeerStats{Queued: new(remote.PeerStats).Queued}.Queued
	var _ remote.Drops = remote.PeerStats{Dropped: new(remote.PeerStats).Dropped}.Dropped
	var _ string = remote.PeerStats{Address: new(remote.PeerStats).Address}.Address
	var _ string = remote.PeerStats{LookupError: new(remote.PeerStats).LookupError}.LookupError
	var _ uint64 = remote.PeerStats{UID: new(remote.PeerStats).UID}.UID
	_ = remote.RefusedError{}
	var _ func() string = new(remote.RefusedError).Error
	var _ map[remote.RefusedError]bool
	var _ string = remote.RefusedError{Code: new(remote.RefusedError).Code}.Code
	var _ string = remote.RefusedError{Text: new(remote.RefusedError).Text}.Text
	var _ uint64 = remote.RefusedError{Exceed: new(remote.RefusedError).Exceed}.Exceed
	_ = remote.Remote{}
	var _ func() (time.Time, bool) = new(remote.Remote).CertificateExpiry
	var _ func() []remote.PeerStats = new(remote.Remote).PeerStats
	var _ func() remote.Stats = new(remote.Remote).Stats
	var _ func(...string) = new(remote.Remote).Expose
	var _ func(context.Context) error = new(remote.Remote).Close
	var _ func(net.Listener) (*remote.Remote, error) = new(remote.Remote).Reopen
	var _ func(net.Listener) (*remote.Remote, error) = new(remote.Remote).Succeed
	var _ func(remote.Node) = new(remote.Remote).Known
	var _ func(remote.Node) = new(remote.Remote).Removed
	var _ func(remote.Node, string, []byte) = new(remote.Remote).Post
	var _ func(string, remote.Service) = new(remote.Remote).Handle
	_ = remote.Service{}
	var _ func(from remote.Node, payload []byte) = remote.Service{Receive: new(remote.Service).Receive}.Receive
	var _ func(to remote.Node, payload []byte, err error) = remote.Service{Failed: new(remote.Service).Failed}.Failed
	_ = remote.Stats{}
	var _ int = remote.Stats{Inbound: new(remote.Stats).Inbound}.Inbound
	var _ int = remote.Stats{Outbound: new(remote.Stats).Outbound}.Outbound
	var _ int = remote.Stats{Peers: new(remote.Stats).Peers}.Peers
	var _ map[remote.Stats]bool
	var _ uint64 = remote.Stats{Accepted: new(remote.Stats).Accepted}.Accepted
	var _ uint64 = remote.Stats{Control: new(remote.Stats).Control}.Control
	var _ uint64 = remote.Stats{ControlDropped: new(remote.Stats).ControlDropped}.ControlDropped
	var _ uint64 = remote.Stats{ControlFailed: new(remote.Stats).ControlFailed}.ControlFailed
	var _ uint64 = remote.Stats{Dialled: new(remote.Stats).Dialled}.Dialled
	var _ uint64 = remote.Stats{Failed: new(remote.Stats).Failed}.Failed
	var _ uint64 = remote.Stats{Malformed: new(remote.Stats).Malformed}.Malformed
	var _ uint64 = remote.Stats{NotExposed: new(remote.Stats).NotExposed}.NotExposed
	var _ uint64 = remote.Stats{Overflow: new(remote.Stats).Overflow}.Overflow
	var _ uint64 = remote.Stats{Panics: new(remote.Stats).Panics}.Panics
	var _ uint64 = remote.Stats{Received: new(remote.Stats).Received}.Received
	var _ uint64 = remote.Stats{ReceivedBytes: new(remote.Stats).ReceivedBytes}.ReceivedBytes
	var _ uint64 = remote.Stats{Refused: new(remote.Stats).Refused}.Refused
	var _ uint64 = remote.Stats{Resent: new(remote.Stats).Resent}.Resent
	var _ uint64 = remote.Stats{Sent: new(remote.Stats).Sent}.Sent
	var _ uint64 = remote.Stats{SentBytes: new(remote.Stats).SentBytes}.SentBytes
	var _ uint64 = remote.Stats{Undecodable: new(remote.Stats).Undecodable}.Undecodable
	var _ uint64 = remote.Stats{Undelivered: new(remote.Stats).Undelivered}.Undelivered
	var _ uint64 = remote.Stats{UnknownServices: new(remote.Stats).UnknownServices}.UnknownServices
	_ = remote.TLSFiles{}
	var _ map[remote.TLSFiles]bool
	var _ string = remote.TLSFiles{CA: new(remote.TLSFiles).CA}.CA
	var _ string = remote.TLSFiles{Cert: new(remote.TLSFiles).Cert}.Cert
	var _ string = remote.TLSFiles{Key: new(remote.TLSFiles).Key}.Key
	var _ func(string, remote.Config) (string, error) = remote.TunnelAddress
	_ = remote.Undecoded{}
	var _ []byte = remote.Undecoded{Payload: new(remote.Undecoded).Payload}.Payload
	var _ func() string = new(remote.Undecoded).WireType
	var _ string = remote.Undecoded{Type: new(remote.Undecoded).Type}.Type
	var _ replicated.Level = replicated.All
	_ = replicated.Counter.At
	_ = replicated.Counter{}
	var _ func(*clusterd.Node) replicated.CounterAt = new(replicated.Counter).At
	var _ map[replicated.Counter]bool
	_ = replicated.CounterAt.Add
	_ = replicated.CounterAt.Value
	_ = replicated.CounterAt{}
	var _ func() int64 = new(replicated.CounterAt).Value
	var _ func(int64) error = new(replicated.CounterAt).Add
	var _ map[replicated.CounterAt]bool
	var _ error = replicated.ErrDecode
	var _ error = replicated.ErrFull
	var _ error = replicated.ErrNotInstalled
	var _ error = replicated.ErrTooLarge
	var _ replicated.Level = replicated.Here
	var _ func(...replicated.Option) clusterd.Service = replicated.Host
	_ = replicated.Level((int)(*new(replicated.Level)))
	var _ map[replicated.Level]bool
	var _ replicated.Level = replicated.Local
	var _ replicated.Level = replicated.Most
	var _ func(string) replicated.Counter = replicated.NewCounter
	var _ func(string) replicated.Set = replicated.NewSet
	var _ *replicated.Option
	var _ replicated.Level = replicated.Quorum
	_ = replicated.Set.At
	_ = replicated.Set{}
	var _ func(*clusterd.Node) replicated.SetAt = new(replicated.Set).At
	var _ map[replicated.Set]bool
	_ = replicated.SetAt.Add
	_ = replicated.SetAt.All
	_ = replicated.SetAt.Has
	_ = replicated.SetAt.Len
	_ = replicated.SetAt.Remove
	_ = replicated.SetAt{}
	var _ func() int = new(replicated.SetAt).Len
	var _ func() iter.Seq[string] = new(replicated.SetAt).All
	var _ func(string) bool = new(replicated.SetAt).Has
	var _ func(string) error = new(replicated.SetAt).Add
	var _ func(string) error = new(replicated.SetAt).Remove
	var _ map[replicated.SetAt]bool
	_ = replicated.Stats{}
	var _ int = replicated.Stats{Bytes: new(replicated.Stats).Bytes}.Bytes
	var _ int = replicated.Stats{Keys: new(replicated.Stats).Keys}.Keys
	var _ map[replicated.Stats]bool
	var _ string = replicated.Stats{StoreFault: new(replicated.Stats).StoreFault}.StoreFault
	var _ func(*clusterd.Node) (replicated.Stats, error) = replicated.StatsOf
	var _ func(store.Store) replicated.Option = replicated.StoredIn
	var _ func(store2.Store) replicated.Option = replicated.StoredIn
	_ = replicated.TableStats{}
	var _ int = replicated.TableStats{Bytes: new(replicated.TableStats).Bytes}.Bytes
	var _ int = replicated.TableStats{Keys: new(replicated.TableStats).Keys}.Keys
	var _ map[replicated.TableStats]bool
	var _ string = replicated.TableStats{Name: new(replicated.TableStats).Name}.Name
	var _ string = replicated.TableStats{Type: new(replicated.TableStats).Type}.Type
	var _ func(*clusterd.Node) ([]replicated.TableStats, error) = replicated.TablesOf
	_ = ring.Action((int)(*new(ring.Action)))
	var _ map[ring.Action]bool
	var _ ring.Level = ring.All
	var _ ring.Level = ring.Any
	var _ func(context.Context, ring.TableAt[*wide.Row], ring.Mutation, ring.Level) error = ring.Apply
	_ = ring.Backup{}
	var _ bool = ring.Backup{AcceptLoss: new(ring.Backup).AcceptLoss}.AcceptLoss
	var _ func(context.Context, []store.Store, func(done int, all int)) error = new(ring.Backup).Restore
	var _ func(context.Context, []store2.Store, func(done int, all int)) error = new(ring.Backup).Restore
	var _ int = ring.Backup{Lost: new(ring.Backup).Lost}.Lost
	var _ int = ring.Backup{Uncertain: new(ring.Backup).Uncertain}.Uncertain
	_ = ring.Config{}
	var _ int = ring.Config{Cache: new(ring.Config).Cache}.Cache
	var _ int = ring.Config{Copies: new(ring.Config).Copies}.Copies
	var _ int = ring.Config{Expect: new(ring.Config).Expect}.Expect
	var _ int = ring.Config{Replicas: new(ring.Config).Replicas}.Replicas
	var _ map[ring.Config]bool
	var _ store.Store = ring.Config{Store: new(ring.Config).Store}.Store
	var _ store2.Store = ring.Config{Store: new(ring.Config).Store}.Store
	var _ time.Duration = ring.Config{Rebuild: new(ring.Config).Rebuild}.Rebuild
	_ = ring.CopiesError{}
	var _ bool = ring.CopiesError{Late: new(ring.CopiesError).Late}.Late
	var _ func() error = new(ring.CopiesError).Unwrap
	var _ func() string = new(ring.CopiesError).Error
	var _ int = ring.CopiesError{Have: new(ring.CopiesError).Have}.Have
	var _ int = ring.CopiesError{Need: new(ring.CopiesError).Need}.Need
	var _ map[ring.CopiesError]bool
	_ = ring.Deletion{}
	var _ int64 = ring.Deletion{KeepUntil: new(ring.Deletion).KeepUntil}.KeepUntil
	var _ int64 = ring.Deletion{Written: new(ring.Deletion).Written}.Written
	var _ map[ring.Deletion]bool
	var _ string = ring.Deletion{From: new(ring.Deletion).From}.From
	var _ string = ring.Deletion{To: new(ring.Deletion).To}.To
	var _ ring.Level = ring.EachQuorum
	var _ error = ring.ErrCopiedStore
	var _ error = ring.ErrDiskFull
	var _ error = ring.ErrDropped
	var _ error = ring.ErrMutationTooLarge
	var _ error = ring.ErrNotInstalled
	var _ error = ring.ErrRangesLost
	var _ error = ring.ErrTooFew
	var _ error = ring.ErrTooLarge
	var _ error = ring.ErrUnknownOutcome
	var _ func(time.Duration) ring.WriteOption = ring.Expire
	var _ func(ring.Config) clusterd.Service = ring.Host
	var _ func(store.Store) bool = ring.IsStore
	var _ func(store2.Store) bool = ring.IsStore
	var _ ring.Action = ring.Keep
	_ = ring.Level((int)(*new(ring.Level)))
	var _ map[ring.Level]bool
	var _ ring.Level = ring.LocalOne
	var _ ring.Level = ring.LocalQuorum
	_ = ring.Mutation.Validate
	_ = ring.Mutation{}
	var _ []ring.Deletion = ring.Mutation{Deletions: new(ring.Mutation).Deletions}.Deletions
	var _ func() error = new(ring.Mutation).Validate
	var _ map[string]*wide.Row = ring.Mutation{Rows: new(ring.Mutation).Rows}.Rows
	var _ string = ring.Mutation{Partition: new(ring.Mutation).Partition}.Partition
	var _ ring.Level = ring.One
	var _ func(string) ring.Partition = ring.Part
	_ = ring.Partition((string)(*new(ring.Partition)))
	var _ map[ring.Partition]bool
	var _ ring.Level = ring.Quorum
	_ = ring.Range{}
	var _ bool = ring.Range{Reverse: new(ring.Range).Reverse}.Reverse
	var _ int = ring.Range{Limit: new(ring.Range).Limit}.Limit
	var _ map[ring.Range]bool
	var _ string = ring.Range{From: new(ring.Range).From}.From
	var _ string = ring.Range{Partition: new(ring.Range).Partition}.Partition
	var _ string = ring.Range{To: new(ring.Range).To}.To
	var _ func(context.Context, []store.Store, func(done int, all int)) (*ring.Backup, error) = ring.ReadBackup
	var _ func(context.Context, []store2.Store, func(done int, all int)) (*ring.Backup, error) = ring.ReadBackup
	var _ *ring.ReadOption
	var _ ring.Action = ring.Remove
	var _ ring.Action = ring.Set
	var _ func(time.Time) ring.WriteOption = ring.Stamp
	_ = ring.Status{}
	var _ bool = ring.Status{DiskFull: new(ring.Status).DiskFull}.DiskFull
	var _ int = ring.Status{Entries: new(ring.Status).Entries}.Entries
	var _ int = ring.Status{Filling: new(ring.Status).Filling}.Filling
	var _ int = ring.Status{Leaving: new(ring.Status).Leaving}.Leaving
	var _ int = ring.Status{Missing: new(ring.Status).Missing}.Missing
	var _ int = ring.Status{NoQuorum: new(ring.Status).NoQuorum}.NoQuorum
	var _ int = ring.Status{NodesMissing: new(ring.Status).NodesMissing}.NodesMissing
	var _ int = ring.Status{Ranges: new(ring.Status).Ranges}.Ranges
	var _ map[ring.Status]bool
	var _ string = ring.Status{ID: new(ring.Status).ID}.ID
	var _ string = ring.Status{StoreFault: new(ring.Status).StoreFault}.StoreFault
	var _ string = ring.Status{Waiting: new(ring.Status).Waiting}.Waiting
	var _ func(*clusterd.Node) (ring.Status, error) = ring.StatusOf
	var _ func(time.Duration) ring.WriteOption = ring.TTL
	var _ ring.Level = ring.Three
	var _ func(time.Time) ring.WriteOption = ring.Timestamp
	var _ func(string) int64 = ring.TokenOf
	_ = ring.Tokens{}
	var _ bool = ring.Tokens{EndEarly: new(ring.Tokens).EndEarly}.EndEarly
	var _ int = ring.Tokens{Limit: new(ring.Tokens).Limit}.Limit
	var _ int64 = ring.Tokens{After: new(ring.Tokens).After}.After
	var _ int64 = ring.Tokens{UpTo: new(ring.Tokens).UpTo}.UpTo
	var _ map[ring.Tokens]bool
	var _ string = ring.Tokens{From: new(ring.Tokens).From}.From
	var _ ring.Level = ring.Two
	var _ *ring.WriteOption
	var _ rounds.Way = rounds.Delegate
	var _ func(int, int) (int, int) = rounds.Exact
	_ = rounds.Figure{}
	var _ float64 = rounds.Figure{Max: new(rounds.Figure).Max}.Max
	var _ float64 = rounds.Figure{Mean: new(rounds.Figure).Mean}.Mean
	var _ float64 = rounds.Figure{SD: new(rounds.Figure).SD}.SD
	var _ map[rounds.Figure]bool
	var _ func(rounds.Setup) *rounds.Reference = rounds.Find
	var _ rounds.Way = rounds.HopByHop
	var _ rounds.Way = rounds.Memberlist
	var _ rounds.Way = rounds.Memory
	var _ rounds.Way = rounds.Random
	var _ rounds.Way = rounds.Recall
	_ = rounds.Reference{}
	var _ float64 = rounds.Reference{Messages: new(rounds.Reference).Messages}.Messages
	var _ float64 = rounds.Reference{Rounds: new(rounds.Reference).Rounds}.Rounds
	var _ float64 = rounds.Reference{Total: new(rounds.Reference).Total}.Total
	var _ func(rounds.Summary) error = new(rounds.Reference).Check
	var _ int = rounds.Reference{Fanout: new(rounds.Reference).Fanout}.Fanout
	var _ int = rounds.Reference{Nodes: new(rounds.Reference).Nodes}.Nodes
	var _ int = rounds.Reference{Runs: new(rounds.Reference).Runs}.Runs
	var _ map[rounds.Reference]bool
	var _ rounds.Way = rounds.Reference{Way: new(rounds.Reference).Way}.Way
	var _ func() []rounds.Reference = rounds.References
	var _ func(rounds.Setup, uint64, int) rounds.Summary = rounds.Repeat
	_ = rounds.Result{}
	var _ int = rounds.Result{Live: new(rounds.Result).Live}.Live
	var _ int = rounds.Result{Messages: new(rounds.Result).Messages}.Messages
	var _ int = rounds.Result{Repairs: new(rounds.Result).Repairs}.Repairs
	var _ int = rounds.Result{Rounds: new(rounds.Result).Rounds}.Rounds
	var _ int = rounds.Result{Silence: new(rounds.Result).Silence}.Silence
	var _ int = rounds.Result{Total: new(rounds.Result).Total}.Total
	var _ int = rounds.Result{Untold: new(rounds.Result).Untold}.Untold
	var _ map[rounds.Result]bool
	var _ func(rounds.Setup, uint64, uint64) rounds.Result = rounds.Run
	var _ rounds.Way = rounds.SeenSet
	_ = rounds.Setup{}
	var _ float64 = rounds.Setup{Dead: new(rounds.Setup).Dead}.Dead
	var _ float64 = rounds.Setup{Fatal: new(rounds.Setup).Fatal}.Fatal
	var _ float64 = rounds.Setup{Loss: new(rounds.Setup).Loss}.Loss
	var _ int = rounds.Setup{Fanout: new(rounds.Setup).Fanout}.Fanout
	var _ int = rounds.Setup{Nodes: new(rounds.Setup).Nodes}.Nodes
	var _ map[rounds.Setup]bool
	var _ rounds.Way = rounds.Setup{Way: new(rounds.Setup).Way}.Way
	_ = rounds.Summary{}
	var _ int = rounds.Summary{Runs: new(rounds.Summary).Runs}.Runs
	var _ int = rounds.Summary{Short: new(rounds.Summary).Short}.Short
	var _ int = rounds.Summary{Untold: new(rounds.Summary).Untold}.Untold
	var _ map[rounds.Summary]bool
	var _ rounds.Figure = rounds.Summary{Messages: new(rounds.Summary).Messages}.Messages
	var _ rounds.Figure = rounds.Summary{Rounds: new(rounds.Summary).Rounds}.Rounds
	var _ rounds.Figure = rounds.Summary{Silence: new(rounds.Summary).Silence}.Silence
	var _ rounds.Figure = rounds.Summary{Total: new(rounds.Summary).Total}.Total
	var _ rounds.Setup = rounds.Summary{Setup: new(rounds.Summary).Setup}.Setup
	_ = rounds.Way((uint8)(*new(rounds.Way)))
	_ = rounds.Way.String
	var _ func() string = new(rounds.Way).String
	var _ map[rounds.Way]bool
	var _ rules.Rule = rules.Accusers
	var _ func() []rules.Rule = rules.All
	var _ error = rules.ErrUnknown
	var _ rules.Rule = rules.Floor
	var _ rules.Rule = rules.Growing
	var _ rules.Rule = rules.L1Echo
	var _ rules.Rule = rules.L2Newer
	var _ rules.Rule = rules.L2Removed
	var _ rules.Rule = rules.L3Later
	var _ rules.Rule = rules.L3Relay
	var _ rules.Rule = rules.L3Stamp
	var _ rules.Rule = rules.L4Drained
	var _ rules.Rule = rules.L5Clock
	var _ rules.Rule = rules.LeaseNote
	var _ rules.Rule = rules.LeaseWait
	var _ func(...rules.Rule) rules.Set = rules.Of
	var _ func(string) (rules.Set, error) = rules.Parse
	var _ rules.Rule = rules.Probes
	_ = rules.Rule((uint8)(*new(rules.Rule)))
	_ = rules.Rule.Breaks
	_ = rules.Rule.String
	_ = rules.Rule.Text
	var _ func() string = new(rules.Rule).Breaks
	var _ func() string = new(rules.Rule).String
	var _ func() string = new(rules.Rule).Text
	var _ map[rules.Rule]bool
	var _ rules.Rule = rules.S1Silence
	var _ rules.Rule = rules.S2Promise
	var _ rules.Rule = rules.S3Invite
	var _ rules.Rule = rules.S4Names
	var _ rules.Rule = rules.S5Void
	_ = rules.Set.Has
	_ = rules.Set.String
	_ = rules.Set{}
	var _ func() string = new(rules.Set).String
	var _ func(rules.Rule) bool = new(rules.Set).Has
	var _ map[rules.Set]bool
	var _ rules.Rule = rules.V1Removed
	var _ rules.Rule = rules.V2Finish
	var _ rules.Rule = rules.V2Read
	var _ rules.Rule = rules.V3Promise
	var _ rules.Rule = rules.V3Quorum
	var _ rules.Rule = rules.V3Size
	var _ rules.Rule = rules.V3Voters
	var _ rules.Rule = rules.V4All
	var _ rules.Rule = rules.V4Base
	var _ rules.Rule = rules.V4Half
	var _ rules.Rule = rules.V4Quiet
	var _ rules.Rule = rules.V4Quorum
	var _ rules.Rule = rules.V4Wait
	var _ rules.Rule = rules.V5Active
	var _ seedjoin.Code = seedjoin.AddressInUse
	_ = seedjoin.Admit{}
	var _ member.Info = seedjoin.Admit{Info: new(seedjoin.Admit).Info}.Info
	var _ member.Node = seedjoin.Admit{Node: new(seedjoin.Admit).Node}.Node
	_ = seedjoin.Answer{}
	var _ bool = seedjoin.Answer{Lease: new(seedjoin.Answer).Lease}.Lease
	var _ bool = seedjoin.Answer{Leaving: new(seedjoin.Answer).Leaving}.Leaving
	var _ map[seedjoin.Answer]bool
	var _ member.Identity = seedjoin.Answer{Identity: new(seedjoin.Answer).Identity}.Identity
	var _ member.Node = seedjoin.Answer{Node: new(seedjoin.Answer).Node}.Node
	var _ seedjoin.Stamp = seedjoin.Answer{Stamp: new(seedjoin.Answer).Stamp}.Stamp
	var _ seedjoin.State = seedjoin.Answer{State: new(seedjoin.Answer).State}.State
	var _ seedjoin.Stores = seedjoin.Answer{Stores: new(seedjoin.Answer).Stores}.Stores
	var _ string = seedjoin.Answer{Asked: new(seedjoin.Answer).Asked}.Asked
	var _ uint32 = seedjoin.Answer{Size: new(seedjoin.Answer).Size}.Size
	var _ uint64 = seedjoin.Answer{View: new(seedjoin.Answer).View}.View
	var _ seedjoin.Code = seedjoin.AskAnother
	_ = seedjoin.Asked{}
	var _ map[seedjoin.Asked]bool
	var _ member.Node = seedjoin.Asked{To: new(seedjoin.Asked).To}.To
	var _ *seedjoin.Body
	_ = seedjoin.Code((uint8)(*new(seedjoin.Code)))
	var _ map[seedjoin.Code]bool
	_ = seedjoin.Config{}
	var _ *rand.Rand = seedjoin.Config{Rand: new(seedjoin.Config).Rand}.Rand
	var _ []seedjoin.Setting = seedjoin.Config{Settings: new(seedjoin.Config).Settings}.Settings
	var _ []string = seedjoin.Config{Contacts: new(seedjoin.Config).Contacts}.Contacts
	var _ []string = seedjoin.Config{Seeds: new(seedjoin.Config).Seeds}.Seeds
	var _ bool = seedjoin.Config{Durable: new(seedjoin.Config).Durable}.Durable
	var _ bool = seedjoin.Config{FoundAlone: new(seedjoin.Config).FoundAlone}.FoundAlone
	var _ bool = seedjoin.Config{Leased: new(seedjoin.Config).Leased}.Leased
	var _ bool = seedjoin.Config{ReportOnly: new(seedjoin.Config).ReportOnly}.ReportOnly
	var _ bool = seedjoin.Config{Symmetric: new(seedjoin.Config).Symmetric}.Symmetric
	var _ int = seedjoin.Config{Expect: new(seedjoin.Config).Expect}.Expect
	var _ member.Identity = seedjoin.Config{Shun: new(seedjoin.Config).Shun}.Shun
	var _ member.Info = seedjoin.Config{Info: new(seedjoin.Config).Info}.Info
	var _ member.Node = seedjoin.Config{Self: new(seedjoin.Config).Self}.Self
	var _ rules.Set = seedjoin.Config{Without: new(seedjoin.Config).Without}.Without
	var _ seedjoin.Former = seedjoin.Config{Former: new(seedjoin.Config).Former}.Former
	var _ seedjoin.Stores = seedjoin.Config{Stores: new(seedjoin.Config).Stores}.Stores
	var _ seedjoin.Versions = seedjoin.Config{Versions: new(seedjoin.Config).Versions}.Versions
	var _ seedjoin.Views = seedjoin.Config{Views: new(seedjoin.Config).Views}.Views
	var _ string = seedjoin.Config{Name: new(seedjoin.Config).Name}.Name
	var _ time.Duration = seedjoin.Config{Found: new(seedjoin.Config).Found}.Found
	var _ time.Duration = seedjoin.Config{GiveUp: new(seedjoin.Config).GiveUp}.GiveUp
	var _ time.Duration = seedjoin.Config{Retry: new(seedjoin.Config).Retry}.Retry
	_ = seedjoin.Connected{}
	var _ map[seedjoin.Connected]bool
	var _ string = seedjoin.Connected{Address: new(seedjoin.Connected).Address}.Address
	_ = seedjoin.DataConflict{}
	var _ bool = seedjoin.DataConflict{Barred: new(seedjoin.DataConflict).Barred}.Barred
	var _ map[seedjoin.DataConflict]bool
	var _ string = seedjoin.DataConflict{By: new(seedjoin.DataConflict).By}.By
	var _ string = seedjoin.DataConflict{Why: new(seedjoin.DataConflict).Why}.Why
	_ = seedjoin.Denied{}
	var _ bool = seedjoin.Denied{Full: new(seedjoin.Denied).Full}.Full
	var _ map[seedjoin.Denied]bool
	var _ member.Node = seedjoin.Denied{Node: new(seedjoin.Denied).Node}.Node
	var _ string = seedjoin.Denied{Text: new(seedjoin.Denied).Text}.Text
	var _ uint64 = seedjoin.Denied{Exceed: new(seedjoin.Denied).Exceed}.Exceed
	_ = seedjoin.Differs{}
	var _ map[seedjoin.Differs]bool
	var _ member.Node = seedjoin.Differs{Node: new(seedjoin.Differs).Node}.Node
	var _ string = seedjoin.Differs{Text: new(seedjoin.Differs).Text}.Text
	_ = seedjoin.Dissolve{}
	var _ map[seedjoin.Dissolve]bool
	_ = seedjoin.Dissolved{}
	var _ bool = seedjoin.Dissolved{Asked: new(seedjoin.Dissolved).Asked}.Asked
	var _ map[seedjoin.Dissolved]bool
	var _ member.Identity = seedjoin.Dissolved{From: new(seedjoin.Dissolved).From}.From
	var _ member.Identity = seedjoin.Dissolved{To: new(seedjoin.Dissolved).To}.To
	var _ member.Node = seedjoin.Dissolved{By: new(seedjoin.Dissolved).By}.By
	var _ error = seedjoin.ErrFixedSeeds
	var _ error = seedjoin.ErrMalformed
	var _ error = seedjoin.ErrMisaddressed
	var _ error = seedjoin.ErrUnknownInput
	var _ *seedjoin.Event
	_ = seedjoin.Former{}
	var _ []member.Node = seedjoin.Former{Voters: new(seedjoin.Former).Voters}.Voters
	var _ func(have func(member.Node) bool) bool = seedjoin.Former{Quorum: new(seedjoin.Former).Quorum}.Quorum
	var _ member.Identity = seedjoin.Former{Identity: new(seedjoin.Former).Identity}.Identity
	var _ seedjoin.Stores = seedjoin.Former{Stores: new(seedjoin.Former).Stores}.Stores
	var _ seedjoin.State = seedjoin.Forming
	_ = seedjoin.Founded{}
	var _ map[seedjoin.Founded]bool
	var _ member.ClusterID = seedjoin.Founded{ID: new(seedjoin.Founded).ID}.ID
	var _ seedjoin.State = seedjoin.Founding
	var _ seedjoin.Code = seedjoin.Full
	_ = seedjoin.Hail{}
	var _ map[seedjoin.Hail]bool
	var _ member.Node = seedjoin.Hail{Node: new(seedjoin.Hail).Node}.Node
	var _ seedjoin.State = seedjoin.Heard
	var _ *seedjoin.Input
	_ = seedjoin.Invite{}
	var _ bool = seedjoin.Invite{Paused: new(seedjoin.Invite).Paused}.Paused
	var _ map[seedjoin.Invite]bool
	var _ member.Identity = seedjoin.Invite{Identity: new(seedjoin.Invite).Identity}.Identity
	var _ seedjoin.Stamp = seedjoin.Invite{Stamp: new(seedjoin.Invite).Stamp}.Stamp
	var _ seedjoin.Stores = seedjoin.Invite{Stores: new(seedjoin.Invite).Stores}.Stores
	var _ string = seedjoin.Invite{Asked: new(seedjoin.Invite).Asked}.Asked
	var _ string = seedjoin.Invite{Name: new(seedjoin.Invite).Name}.Name
	var _ uint32 = seedjoin.Invite{Size: new(seedjoin.Invite).Size}.Size
	var _ uint64 = seedjoin.Invite{View: new(seedjoin.Invite).View}.View
	_ = seedjoin.Island{}
	var _ bool = seedjoin.Island{Stays: new(seedjoin.Island).Stays}.Stays
	var _ int = seedjoin.Island{Own: new(seedjoin.Island).Own}.Own
	var _ int = seedjoin.Island{Size: new(seedjoin.Island).Size}.Size
	var _ map[seedjoin.Island]bool
	var _ member.Identity = seedjoin.Island{Other: new(seedjoin.Island).Other}.Other
	var _ member.Node = seedjoin.Island{By: new(seedjoin.Island).By}.By
	var _ string = seedjoin.Island{Plan: new(seedjoin.Island).Plan}.Plan
	_ = seedjoin.Join{}
	var _ []seedjoin.Setting = seedjoin.Join{Settings: new(seedjoin.Join).Settings}.Settings
	var _ member.Info = seedjoin.Join{Info: new(seedjoin.Join).Info}.Info
	var _ seedjoin.Stores = seedjoin.Join{Stores: new(seedjoin.Join).Stores}.Stores
	var _ seedjoin.Versions = seedjoin.Join{Versions: new(seedjoin.Join).Versions}.Versions
	var _ string = seedjoin.Join{Name: new(seedjoin.Join).Name}.Name
	_ = seedjoin.JoinSent{}
	var _ map[seedjoin.JoinSent]bool
	var _ member.Node = seedjoin.JoinSent{To: new(seedjoin.JoinSent).To}.To
	_ = seedjoin.Look{}
	var _ map[seedjoin.Look]bool
	var _ member.Identity = seedjoin.Look{Other: new(seedjoin.Look).Other}.Other
	var _ member.Identity = seedjoin.Look{Own: new(seedjoin.Look).Own}.Own
	var _ member.Node = seedjoin.Look{At: new(seedjoin.Look).At}.At
	_ = seedjoin.Lost{}
	var _ map[seedjoin.Lost]bool
	var _ string = seedjoin.Lost{Why: new(seedjoin.Lost).Why}.Why
	_ = seedjoin.Machine{}
	var _ func() seedjoin.Ready = new(seedjoin.Machine).Ready
	var _ func(time.Time) = new(seedjoin.Machine).Tick
	var _ func(time.Time, seedjoin.Input) error = new(seedjoin.Machine).Step
	const _ = seedjoin.MaxContacts
	const _ = seedjoin.MaxSeeds
	var _ seedjoin.Rule = seedjoin.MayDiffer
	var _ seedjoin.Rule = seedjoin.MayMiss
	var _ seedjoin.State = seedjoin.Member
	_ = seedjoin.Message{}
	var _ map[seedjoin.Message]bool
	var _ member.Node = seedjoin.Message{From: new(seedjoin.Message).From}.From
	var _ member.Node = seedjoin.Message{To: new(seedjoin.Message).To}.To
	var _ seedjoin.Body = seedjoin.Message{Body: new(seedjoin.Message).Body}.Body
	var _ seedjoin.Rule = seedjoin.MustMatch
	var _ func(seedjoin.Config) (*seedjoin.Machine, error) = seedjoin.New
	_ = seedjoin.NextPrefix + ""
	const _ = seedjoin.NextPrefix
	var _ seedjoin.State = seedjoin.None
	_ = seedjoin.Probe{}
	var _ bool = seedjoin.Probe{Candidate: new(seedjoin.Probe).Candidate}.Candidate
	var _ map[seedjoin.Probe]bool
	var _ seedjoin.Stamp = seedjoin.Probe{Stamp: new(seedjoin.Probe).Stamp}.Stamp
	var _ string = seedjoin.Probe{Asked: new(seedjoin.Probe).Asked}.Asked
	var _ string = seedjoin.Probe{Name: new(seedjoin.Probe).Name}.Name
	const _ = seedjoin.Protocol
	_ = seedjoin.Reached{}
	var _ bool = seedjoin.Reached{Durable: new(seedjoin.Reached).Durable}.Durable
	var _ map[seedjoin.Reached]bool
	var _ member.Identity = seedjoin.Reached{Other: new(seedjoin.Reached).Other}.Other
	var _ member.Identity = seedjoin.Reached{Own: new(seedjoin.Reached).Own}.Own
	var _ member.Node = seedjoin.Reached{At: new(seedjoin.Reached).At}.At
	var _ uint32 = seedjoin.Reached{Size: new(seedjoin.Reached).Size}.Size
	_ = seedjoin.Ready{}
	var _ []*seedjoin.Message = seedjoin.Ready{Messages: new(seedjoin.Ready).Messages}.Messages
	var _ []seedjoin.Event = seedjoin.Ready{Events: new(seedjoin.Ready).Events}.Events
	var _ time.Time = seedjoin.Ready{Wake: new(seedjoin.Ready).Wake}.Wake
	_ = seedjoin.RecoveryAgreed{}
	var _ []member.Node = seedjoin.RecoveryAgreed{Replaced: new(seedjoin.RecoveryAgreed).Replaced}.Replaced
	_ = seedjoin.Refusal{}
	var _ map[seedjoin.Refusal]bool
	var _ seedjoin.Code = seedjoin.Refusal{Code: new(seedjoin.Refusal).Code}.Code
	var _ string = seedjoin.Refusal{Text: new(seedjoin.Refusal).Text}.Text
	var _ uint64 = seedjoin.Refusal{Exceed: new(seedjoin.Refusal).Exceed}.Exceed
	_ = seedjoin.Refused{}
	var _ map[seedjoin.Refused]bool
	var _ seedjoin.Code = seedjoin.Refused{Code: new(seedjoin.Refused).Code}.Code
	var _ string = seedjoin.Refused{By: new(seedjoin.Refused).By}.By
	var _ string = seedjoin.Refused{Text: new(seedjoin.Refused).Text}.Text
	var _ uint64 = seedjoin.Refused{Exceed: new(seedjoin.Refused).Exceed}.Exceed
	_ = seedjoin.Replaced{}
	var _ map[seedjoin.Replaced]bool
	var _ member.Node = seedjoin.Replaced{By: new(seedjoin.Replaced).By}.By
	var _ member.Node = seedjoin.Replaced{Old: new(seedjoin.Replaced).Old}.Old
	_ = seedjoin.Rule((uint8)(*new(seedjoin.Rule)))
	var _ map[seedjoin.Rule]bool
	_ = seedjoin.Seeds{}
	var _ []string = seedjoin.Seeds{Addresses: new(seedjoin.Seeds).Addresses}.Addresses
	var _ bool = seedjoin.Seeds{Unsettled: new(seedjoin.Seeds).Unsettled}.Unsettled
	_ = seedjoin.SendFailed{}
	var _ bool = seedjoin.SendFailed{Nobody: new(seedjoin.SendFailed).Nobody}.Nobody
	var _ map[seedjoin.SendFailed]bool
	var _ member.Node = seedjoin.SendFailed{To: new(seedjoin.SendFailed).To}.To
	var _ string = seedjoin.SendFailed{Refused: new(seedjoin.SendFailed).Refused}.Refused
	var _ uint64 = seedjoin.SendFailed{Exceed: new(seedjoin.SendFailed).Exceed}.Exceed
	_ = seedjoin.SeparateClusterDetected{}
	var _ bool = seedjoin.SeparateClusterDetected{Stays: new(seedjoin.SeparateClusterDetected).Stays}.Stays
	var _ int = seedjoin.SeparateClusterDetected{Own: new(seedjoin.SeparateClusterDetected).Own}.Own
	var _ int = seedjoin.SeparateClusterDetected{Size: new(seedjoin.SeparateClusterDetected).Size}.Size
	var _ map[seedjoin.SeparateClusterDetected]bool
	var _ member.Identity = seedjoin.SeparateClusterDetected{Other: new(seedjoin.SeparateClusterDetected).Other}.Other
	var _ member.Node = seedjoin.SeparateClusterDetected{By: new(seedjoin.SeparateClusterDetected).By}.By
	var _ string = seedjoin.SeparateClusterDetected{Plan: new(seedjoin.SeparateClusterDetected).Plan}.Plan
	_ = seedjoin.SetStanding{}
	var _ seedjoin.Standing = seedjoin.SetStanding{Standing: new(seedjoin.SetStanding).Standing}.Standing
	_ = seedjoin.SetStores{}
	var _ map[seedjoin.SetStores]bool
	var _ seedjoin.Stores = seedjoin.SetStores{Stores: new(seedjoin.SetStores).Stores}.Stores
	_ = seedjoin.Setting{}
	var _ map[seedjoin.Setting]bool
	var _ seedjoin.Rule = seedjoin.Setting{Rule: new(seedjoin.Setting).Rule}.Rule
	var _ string = seedjoin.Setting{Key: new(seedjoin.Setting).Key}.Key
	var _ string = seedjoin.Setting{Value: new(seedjoin.Setting).Value}.Value
	_ = seedjoin.SettingsDiffer{}
	var _ map[seedjoin.SettingsDiffer]bool
	var _ member.Node = seedjoin.SettingsDiffer{Node: new(seedjoin.SettingsDiffer).Node}.Node
	var _ string = seedjoin.SettingsDiffer{Text: new(seedjoin.SettingsDiffer).Text}.Text
	var _ seedjoin.Code = seedjoin.StaleUID
	_ = seedjoin.Stamp((int64)(*new(seedjoin.Stamp)))
	_ = seedjoin.Stamp.Abs
	_ = seedjoin.Stamp.Hours
	_ = seedjoin.Stamp.Microseconds
	_ = seedjoin.Stamp.Milliseconds
	_ = seedjoin.Stamp.Minutes
	_ = seedjoin.Stamp.Nanoseconds
	_ = seedjoin.Stamp.Round
	_ = seedjoin.Stamp.Seconds
	_ = seedjoin.Stamp.String
	_ = seedjoin.Stamp.Truncate
	var _ func() float64 = new(seedjoin.Stamp).Hours
	var _ func() float64 = new(seedjoin.Stamp).Minutes
	var _ func() float64 = new(seedjoin.Stamp).Seconds
	var _ func() int64 = new(seedjoin.Stamp).Microseconds
	var _ func() int64 = new(seedjoin.Stamp).Milliseconds
	var _ func() int64 = new(seedjoin.Stamp).Nanoseconds
	var _ func() string = new(seedjoin.Stamp).String
	var _ func() time.Duration = new(seedjoin.Stamp).Abs
	var _ func(time.Duration) time.Duration = new(seedjoin.Stamp).Round
	var _ func(time.Duration) time.Duration = new(seedjoin.Stamp).Truncate
	var _ map[seedjoin.Stamp]bool
	_ = seedjoin.Stand{}
	var _ seedjoin.Standing = seedjoin.Stand{Standing: new(seedjoin.Stand).Standing}.Standing
	_ = seedjoin.Standing{}
	var _ []member.Node = seedjoin.Standing{Replaced: new(seedjoin.Standing).Replaced}.Replaced
	var _ bool = seedjoin.Standing{Lease: new(seedjoin.Standing).Lease}.Lease
	var _ bool = seedjoin.Standing{Leaving: new(seedjoin.Standing).Leaving}.Leaving
	var _ bool = seedjoin.Standing{Steward: new(seedjoin.Standing).Steward}.Steward
	var _ member.Identity = seedjoin.Standing{Identity: new(seedjoin.Standing).Identity}.Identity
	var _ member.Node = seedjoin.Standing{OtherSteward: new(seedjoin.Standing).OtherSteward}.OtherSteward
	var _ member.NodeList = seedjoin.Standing{Members: new(seedjoin.Standing).Members}.Members
	var _ member.NodeList = seedjoin.Standing{Voters: new(seedjoin.Standing).Voters}.Voters
	var _ member.Roll = seedjoin.Standing{Members: new(seedjoin.Standing).Members}.Members
	var _ member.Roll = seedjoin.Standing{Voters: new(seedjoin.Standing).Voters}.Voters
	var _ uint32 = seedjoin.Standing{Finalized: new(seedjoin.Standing).Finalized}.Finalized
	var _ uint32 = seedjoin.Standing{Protocol: new(seedjoin.Standing).Protocol}.Protocol
	var _ uint64 = seedjoin.Standing{Change: new(seedjoin.Standing).Change}.Change
	var _ uint64 = seedjoin.Standing{View: new(seedjoin.Standing).View}.View
	_ = seedjoin.State((uint8)(*new(seedjoin.State)))
	var _ map[seedjoin.State]bool
	_ = seedjoin.Stores((string)(*new(seedjoin.Stores)))
	_ = seedjoin.Stores.Differ
	_ = seedjoin.Stores.Has
	_ = seedjoin.Stores.With
	var _ func(seedjoin.Stores) seedjoin.Stores = new(seedjoin.Stores).With
	var _ func(seedjoin.Stores) string = new(seedjoin.Stores).Differ
	var _ func(string) bool = new(seedjoin.Stores).Has
	var _ map[seedjoin.Stores]bool
	_ = seedjoin.SyncWith{}
	var _ map[seedjoin.SyncWith]bool
	var _ member.Node = seedjoin.SyncWith{Node: new(seedjoin.SyncWith).Node}.Node
	_ = seedjoin.Versions.Meets
	_ = seedjoin.Versions.String
	_ = seedjoin.Versions{}
	var _ func() string = new(seedjoin.Versions).String
	var _ func(seedjoin.Versions) bool = new(seedjoin.Versions).Meets
	var _ map[seedjoin.Versions]bool
	var _ uint32 = seedjoin.Versions{Max: new(seedjoin.Versions).Max}.Max
	var _ uint32 = seedjoin.Versions{Min: new(seedjoin.Versions).Min}.Min
	var _ *seedjoin.Views
	var _ func(func(member.Node) bool) bool = (*new(seedjoin.Views)).Quorum
	var _ func(member.Node) bool = (*new(seedjoin.Views)).Removes
	var _ seedjoin.Views = *new(interface {
		Quorum(func(member.Node) bool) bool
		Removes(member.Node) bool
	})
	var _ seedjoin.Code = seedjoin.Wait
	_ = seedjoin.Waiting{}
	var _ []string = seedjoin.Waiting{For: new(seedjoin.Waiting).For}.For
	var _ string = seedjoin.Waiting{Why: new(seedjoin.Waiting).Why}.Why
	var _ seedjoin.Code = seedjoin.WrongName
	var _ seedjoin.Code = seedjoin.WrongSettings
	var _ seedjoin.Code = seedjoin.WrongVersion
	_ = seedjoin.Yield{}
	var _ map[seedjoin.Yield]bool
	_ = seedjoin.Yielded{}
	var _ bool = seedjoin.Yielded{Asked: new(seedjoin.Yielded).Asked}.Asked
	var _ map[seedjoin.Yielded]bool
	var _ member.Identity = seedjoin.Yielded{From: new(seedjoin.Yielded).From}.From
	var _ member.Identity = seedjoin.Yielded{To: new(seedjoin.Yielded).To}.To
	var _ member.Node = seedjoin.Yielded{By: new(seedjoin.Yielded).By}.By
	_ = seedjoin.Yielding{}
	var _ bool = seedjoin.Yielding{Asked: new(seedjoin.Yielding).Asked}.Asked
	var _ map[seedjoin.Yielding]bool
	var _ member.Identity = seedjoin.Yielding{Other: new(seedjoin.Yielding).Other}.Other
	var _ member.Identity = seedjoin.Yielding{Own: new(seedjoin.Yielding).Own}.Own
	var _ member.Node = seedjoin.Yielding{At: new(seedjoin.Yielding).At}.At
	var _ func(...string) sharding.Option = sharding.Always
	var _ func(int) sharding.Option = sharding.AtMost
	_ = sharding.Change{}
	var _ []slots.Member = sharding.Change{Join: new(sharding.Change).Join}.Join
	var _ []string = sharding.Change{Leave: new(sharding.Change).Leave}.Leave
	var _ func(*clusterd.Node, string, uint16) int = sharding.CountInSlot
	_ = sharding.Counts{}
	var _ []sharding.KindCounts = sharding.Counts{Kinds: new(sharding.Counts).Kinds}.Kinds
	var _ int = sharding.Counts{Waiting: new(sharding.Counts).Waiting}.Waiting
	var _ uint64 = sharding.Counts{Corrected: new(sharding.Counts).Corrected}.Corrected
	var _ uint64 = sharding.Counts{DroppedAsks: new(sharding.Counts).DroppedAsks}.DroppedAsks
	var _ uint64 = sharding.Counts{Expired: new(sharding.Counts).Expired}.Expired
	var _ uint64 = sharding.Counts{Forwarded: new(sharding.Counts).Forwarded}.Forwarded
	var _ uint64 = sharding.Counts{Moved: new(sharding.Counts).Moved}.Moved
	var _ uint64 = sharding.Counts{Passivated: new(sharding.Counts).Passivated}.Passivated
	var _ uint64 = sharding.Counts{Refused: new(sharding.Counts).Refused}.Refused
	var _ func() sharding.Option = sharding.DropExpiredAsks
	var _ error = sharding.ErrBadID
	var _ error = sharding.ErrFull
	var _ error = sharding.ErrNoHome
	var _ error = sharding.ErrNobody
	var _ error = sharding.ErrNotInstalled
	var _ error = sharding.ErrNotStarted
	var _ error = sharding.ErrStopped
	var _ func(context.Context, *clusterd.Node) iter.Seq[sharding.Progress] = sharding.Events
	var _ func(*clusterd.Node, string, string) string = sharding.Home
	var _ func(*clusterd.Node, string) func(yield func(string) bool) = sharding.IDs
	var _ func(*clusterd.Node, string, uint16, int) []string = sharding.IDsInSlot
	var _ *sharding.Inspector
	var _ func() any = (*new(sharding.Inspector)).InspectState
	var _ sharding.Inspector = *new(interface{ InspectState() any })
	_ = sharding.KindCounts{}
	var _ int = sharding.KindCounts{Entities: new(sharding.KindCounts).Entities}.Entities
	var _ int = sharding.KindCounts{Slots: new(sharding.KindCounts).Slots}.Slots
	var _ map[sharding.KindCounts]bool
	var _ string = sharding.KindCounts{Kind: new(sharding.KindCounts).Kind}.Kind
	var _ func(*clusterd.Node, string, string) sharding.Location = sharding.Locate
	var _ func(*clusterd.Node, string, uint16) sharding.Location = sharding.LocateSlot
	_ = sharding.Location{}
	var _ bool = sharding.Location{Local: new(sharding.Location).Local}.Local
	var _ bool = sharding.Location{Moving: new(sharding.Location).Moving}.Moving
	var _ map[sharding.Location]bool
	var _ string = sharding.Location{Address: new(sharding.Location).Address}.Address
	var _ uint16 = sharding.Location{Slot: new(sharding.Location).Slot}.Slot
	var _ uint64 = sharding.Location{Epoch: new(sharding.Location).Epoch}.Epoch
	var _ func(int) sharding.Option = sharding.MaxQueue
	var _ *sharding.Mover
	var _ func() (proto.Message, error) = (*new(sharding.Mover)).Snapshot
	var _ func(proto.Message) error = (*new(sharding.Mover)).Restore
	var _ sharding.Mover = *new(interface {
		Restore(proto.Message) error
		Snapshot() (proto.Message, error)
	})
	var _ func(int) []string = sharding.Numbered
	var _ func(string) sharding.Option = sharding.OnRole
	var _ *sharding.Option
	var _ func(time.Duration) sharding.Option = sharding.PassivateAfter
	var _ func(*clusterd.Node, string, sharding.Change) []slots.Movement = sharding.Preview
	_ = sharding.Progress{}
	var _ int = sharding.Progress{Left: new(sharding.Progress).Left}.Left
	var _ int = sharding.Progress{Total: new(sharding.Progress).Total}.Total
	var _ map[sharding.Progress]bool
	var _ string = sharding.Progress{Kind: new(sharding.Progress).Kind}.Kind
	var _ time.Duration = sharding.Progress{ETA: new(sharding.Progress).ETA}.ETA
	var _ time.Duration = sharding.Progress{Took: new(sharding.Progress).Took}.Took
	var _ time.Time = sharding.Progress{Began: new(sharding.Progress).Began}.Began
	var _ uint32 = sharding.Progress{Plan: new(sharding.Progress).Plan}.Plan
	var _ uint64 = sharding.Progress{Bytes: new(sharding.Progress).Bytes}.Bytes
	var _ func() clusterd.Service = sharding.Proxy
	_ = sharding.Range{}
	var _ map[sharding.Range]bool
	var _ string = sharding.Range{Address: new(sharding.Range).Address}.Address
	var _ uint16 = sharding.Range{First: new(sharding.Range).First}.First
	var _ uint16 = sharding.Range{Last: new(sharding.Range).Last}.Last
	var _ uint64 = sharding.Range{Epoch: new(sharding.Range).Epoch}.Epoch
	var _ uint64 = sharding.Range{UID: new(sharding.Range).UID}.UID
	var _ func() sharding.Option = sharding.Remember
	_ = sharding.Settings.Install
	_ = sharding.Settings{}
	var _ func(*clusterd.Node) error = new(sharding.Settings).Install
	var _ int = sharding.Settings{Moves: new(sharding.Settings).Moves}.Moves
	var _ map[sharding.Settings]bool
	var _ time.Duration = sharding.Settings{Rebalance: new(sharding.Settings).Rebalance}.Rebalance
	_ = sharding.SingletonID + ""
	const _ = sharding.SingletonID
	var _ func(*clusterd.Node) sharding.Counts = sharding.Stats
	var _ func(*clusterd.Node, string) []sharding.Range = sharding.Table
	var _ func(interface{ Context() context.Context }) string = sharding.Term
	_ = sharding.Timing{Handling: new(sharding.Timing).Handling}.Handling
	_ = sharding.Timing{Waiting: new(sharding.Timing).Waiting}.Waiting
	_ = sharding.Timing{}
	var _ map[sharding.Timing]bool
	var _ string = sharding.Timing{Kind: new(sharding.Timing).Kind}.Kind
	var _ func(*clusterd.Node) []sharding.Timing = sharding.Timings
	_ = sharding.WeightKey + ""
	const _ = sharding.WeightKey
	var _ func(actor.Supervisor) sharding.Option = sharding.WithSupervisor
	var _ func(int) string = sim.Address
	var _ func(int) string = sim.Alias
	_ = sim.Config{New: new(sim.Config).New}.New
	_ = sim.Config{}
	var _ []int = sim.Config{Seeds: new(sim.Config).Seeds}.Seeds
	var _ bool = sim.Config{ReportIslands: new(sim.Config).ReportIslands}.ReportIslands
	var _ bool = sim.Config{Sealed: new(sim.Config).Sealed}.Sealed
	var _ bool = sim.Config{Symmetric: new(sim.Config).Symmetric}.Symmetric
	var _ downing.Strategy = sim.Config{Downing: new(sim.Config).Downing}.Downing
	var _ engine.Timing = sim.Config{Timing: new(sim.Config).Timing}.Timing
	var _ float64 = sim.Config{Drift: new(sim.Config).Drift}.Drift
	var _ func(sim.Sight) = sim.Config{Seen: new(sim.Config).Seen}.Seen
	var _ int = sim.Config{Fanout: new(sim.Config).Fanout}.Fanout
	var _ int = sim.Config{MaxMessage: new(sim.Config).MaxMessage}.MaxMessage
	var _ int = sim.Config{MinMembers: new(sim.Config).MinMembers}.MinMembers
	var _ int = sim.Config{Tail: new(sim.Config).Tail}.Tail
	var _ int = sim.Config{Watch: new(sim.Config).Watch}.Watch
	var _ io.Writer = sim.Config{Transcript: new(sim.Config).Transcript}.Transcript
	var _ rules.Set = sim.Config{Without: new(sim.Config).Without}.Without
	var _ sim.Link = sim.Config{Link: new(sim.Config).Link}.Link
	var _ string = sim.Config{Name: new(sim.Config).Name}.Name
	var _ time.Duration = sim.Config{Drain: new(sim.Config).Drain}.Drain
	var _ time.Duration = sim.Config{Rejoin: new(sim.Config).Rejoin}.Rejoin
	var _ time.Duration = sim.Config{Skew: new(sim.Config).Skew}.Skew
	var _ time.Duration = sim.Config{Timeout: new(sim.Config).Timeout}.Timeout
	var _ uint64 = sim.Config{Seed: new(sim.Config).Seed}.Seed
	var _ func(uint64) sim.Script = sim.ConsensusStress
	var _ func(uint64, int) sim.Script = sim.CutStress
	_ = sim.Day.Run
	_ = sim.Day{}
	var _ engine.Timing = sim.Day{Timing: new(sim.Day).Timing}.Timing
	var _ float64 = sim.Day{Loss: new(sim.Day).Loss}.Loss
	var _ func(func(sim.DayReport)) (sim.DayReport, error) = new(sim.Day).Run
	var _ int = sim.Day{Nodes: new(sim.Day).Nodes}.Nodes
	var _ map[sim.Day]bool
	var _ time.Duration = sim.Day{Delay: new(sim.Day).Delay}.Delay
	var _ time.Duration = sim.Day{Every: new(sim.Day).Every}.Every
	var _ time.Duration = sim.Day{Length: new(sim.Day).Length}.Length
	var _ time.Duration = sim.Day{Stall: new(sim.Day).Stall}.Stall
	var _ uint64 = sim.Day{Seed: new(sim.Day).Seed}.Seed
	_ = sim.DayReport.String
	_ = sim.DayReport{}
	var _ func() string = new(sim.DayReport).String
	var _ int = sim.DayReport{Removed: new(sim.DayReport).Removed}.Removed
	var _ int = sim.DayReport{Stalls: new(sim.DayReport).Stalls}.Stalls
	var _ map[sim.DayReport]bool
	var _ time.Duration = sim.DayReport{Passed: new(sim.DayReport).Passed}.Passed
	var _ uint64 = sim.DayReport{Events: new(sim.DayReport).Events}.Events
	var _ uint64 = sim.DayReport{Leaders: new(sim.DayReport).Leaders}.Leaders
	var _ uint64 = sim.DayReport{Packets: new(sim.DayReport).Packets}.Packets
	var _ uint64 = sim.DayReport{Unreachable: new(sim.DayReport).Unreachable}.Unreachable
	var _ error = sim.ErrCommand
	var _ func(uint64) sim.Script = sim.ExternalLeaseStress
	_ = sim.Failure{}
	var _ []string = sim.Failure{Tail: new(sim.Failure).Tail}.Tail
	var _ func() string = new(sim.Failure).Error
	var _ string = sim.Failure{Detail: new(sim.Failure).Detail}.Detail
	var _ string = sim.Failure{Invariant: new(sim.Failure).Invariant}.Invariant
	var _ time.Duration = sim.Failure{At: new(sim.Failure).At}.At
	var _ uint64 = sim.Failure{Event: new(sim.Failure).Event}.Event
	var _ uint64 = sim.Failure{Seed: new(sim.Failure).Seed}.Seed
	var _ func(string) int = sim.ID
	var _ func() []member.Pair = sim.Invariants
	var _ func(uint64) sim.Script = sim.LeaseStress
	_ = sim.Link{}
	var _ float64 = sim.Link{Duplicate: new(sim.Link).Duplicate}.Duplicate
	var _ float64 = sim.Link{Loss: new(sim.Link).Loss}.Loss
	var _ float64 = sim.Link{Reorder: new(sim.Link).Reorder}.Reorder
	var _ map[sim.Link]bool
	var _ time.Duration = sim.Link{Max: new(sim.Link).Max}.Max
	var _ time.Duration = sim.Link{Min: new(sim.Link).Min}.Min
	_ = (*new(sim.Machine)).Ready
	_ = (*new(sim.Machine)).RejoinState
	_ = (*new(sim.Machine)).Step
	var _ *sim.Machine
	var _ func() engine.Inspection = (*new(sim.Machine)).InspectViews
	var _ func() engine.Lease = (*new(sim.Machine)).Lease
	var _ func() engine.Snapshot = (*new(sim.Machine)).Outline
	var _ func() engine.Snapshot = (*new(sim.Machine)).Snapshot
	var _ func() uint64 = (*new(sim.Machine)).Changes
	var _ func(time.Time) = (*new(sim.Machine)).Tick
	const _ = sim.MaxID
	var _ func(sim.Config) *sim.Sim = sim.New
	_ = sim.Outcome{}
	var _ map[sim.Outcome]bool
	var _ string = sim.Outcome{Text: new(sim.Outcome).Text}.Text
	var _ time.Duration = sim.Outcome{Time: new(sim.Outcome).Time}.Time
	var _ uint64 = sim.Outcome{Events: new(sim.Outcome).Events}.Events
	var _ uint64 = sim.Outcome{Hash: new(sim.Outcome).Hash}.Hash
	var _ uint64 = sim.Outcome{Packets: new(sim.Outcome).Packets}.Packets
	var _ func(string) sim.Script = sim.ParseScript
	var _ func(uint64, int) sim.Script = sim.Random
	var _ func(uint64, int) sim.Script = sim.RandomPair
	_ = sim.Script.Run
	_ = sim.Script.String
	_ = sim.Script{}
	var _ func() string = new(sim.Script).String
	var _ func(sim.Config) (sim.Outcome, error) = new(sim.Script).Run
	var _ func(sim.Script, sim.Config) sim.Script = sim.Shrink
	var _ func(uint64) sim.Script = sim.Siege
	var _ func(uint64) sim.Script = sim.SiegeOfLease
	_ = sim.Sight{}
	var _ engine.Snapshot = sim.Sight{Snapshot: new(sim.Sight).Snapshot}.Snapshot
	var _ int = sim.Sight{Node: new(sim.Sight).Node}.Node
	var _ string = sim.Sight{Action: new(sim.Sight).Action}.Action
	var _ time.Duration = sim.Sight{At: new(sim.Sight).At}.At
	_ = new(sim.Sim).MeasurePackets
	_ = new(sim.Sim).Weigh
	_ = sim.Sim{}
	var _ func() = new(sim.Sim).Heal
	var _ func() = new(sim.Sim).HealStore
	var _ func() []string = new(sim.Sim).Tail
	var _ func() error = new(sim.Sim).Err
	var _ func() int = new(sim.Sim).StoreOwner
	var _ func() string = new(sim.Sim).Amiss
	var _ func() string = new(sim.Sim).WhyNotCalm
	var _ func() time.Duration = new(sim.Sim).Now
	var _ func() uint64 = new(sim.Sim).Bytes
	var _ func() uint64 = new(sim.Sim).Events
	var _ func() uint64 = new(sim.Sim).Hash
	var _ func() uint64 = new(sim.Sim).Packets
	var _ func(...int) = new(sim.Sim).CutStore
	var _ func(...int) error = new(sim.Sim).Calm
	var _ func(...string) = new(sim.Sim).SetSeeds
	var _ func(...string) = new(sim.Sim).Spell
	var _ func([]int, []int) = new(sim.Sim).Cut
	var _ func([]int, []int) = new(sim.Sim).CutOneWay
	var _ func([]int, []int) = new(sim.Sim).HealBetween
	var _ func(int) (engine.Lease, bool) = new(sim.Sim).Lease
	var _ func(int) = new(sim.Sim).Crash
	var _ func(int) = new(sim.Sim).FoundAlone
	var _ func(int) = new(sim.Sim).Freeze
	var _ func(int) = new(sim.Sim).Start
	var _ func(int) = new(sim.Sim).Thaw
	var _ func(int) error = new(sim.Sim).Leave
	var _ func(int) error = new(sim.Sim).Recover
	var _ func(int) error = new(sim.Sim).Shutdown
	var _ func(int, ...int) = new(sim.Sim).SetNodeSeeds
	var _ func(int, bool) = new(sim.Sim).SetNonVoting
	var _ func(int, int) error = new(sim.Sim).Down
	var _ func(int, int, sim.Link) = new(sim.Sim).SetLink
	var _ func(int, member.Info) error = new(sim.Sim).Describe
	var _ func(int, string) = new(sim.Sim).Rename
	var _ func(int, string) = new(sim.Sim).SetData
	var _ func(int, string) int = new(sim.Sim).Know
	var _ func(int, time.Duration) = new(sim.Sim).Slow
	var _ func(int, uint32) = new(sim.Sim).SetProtocol
	var _ func(sim.Link) = new(sim.Sim).SetLinks
	var _ func(time.Duration) = new(sim.Sim).Run
	var _ func(time.Duration) bool = new(sim.Sim).Settle
	var _ func(time.Duration) error = new(sim.Sim).Finish
	var _ func() *slots.Set = slots.All
	var _ func([]byte, []slots.Shard) []byte = slots.AppendRows
	var _ func(string) uint16 = slots.CRC16
	const _ = slots.Count
	_ = slots.Digest(([64]uint64)(*new(slots.Digest)))
	var _ map[slots.Digest]bool
	var _ error = slots.ErrEncoding
	var _ error = slots.ErrRows
	const _ = slots.MaxEncoded
	const _ = slots.MaxReplicas
	_ = slots.Member{}
	var _ int = slots.Member{Weight: new(slots.Member).Weight}.Weight
	var _ map[slots.Member]bool
	var _ slots.Node = slots.Member{Node: new(slots.Member).Node}.Node
	var _ string = slots.Member{Zone: new(slots.Member).Zone}.Zone
	_ = slots.Movement{}
	var _ map[slots.Movement]bool
	var _ slots.Node = slots.Movement{From: new(slots.Movement).From}.From
	var _ slots.Node = slots.Movement{To: new(slots.Movement).To}.To
	var _ uint64 = slots.Movement{First: new(slots.Movement).First}.First
	var _ uint64 = slots.Movement{Last: new(slots.Movement).Last}.Last
	var _ func([][]slots.Node, [][]slots.Node) []slots.Movement = slots.Movements
	var _ func(slots.Planner, int) *slots.Placed = slots.NewPlaced
	var _ func(int) *slots.Table = slots.NewTable
	_ = slots.Node((string)(*new(slots.Node)))
	var _ map[slots.Node]bool
	var _ func(string) uint16 = slots.Of
	var _ func([]byte, int) ([]slots.Shard, error) = slots.ParseRows
	_ = slots.Placed{}
	var _ func([]slots.Member) (slots.Placement, []slots.Movement) = new(slots.Placed).Next
	var _ func(string) []slots.Node = new(slots.Placed).Replicas
	var _ *slots.Placement
	var _ func([]slots.Member) (slots.Placement, []slots.Movement) = (*new(slots.Placement)).Next
	var _ func(string) []slots.Node = (*new(slots.Placement)).Replicas
	var _ slots.Placement = *new(interface {
		Next([]slots.Member) (slots.Placement, []slots.Movement)
		Replicas(string) []slots.Node
	})
	_ = slots.Planner.Plan
	_ = slots.Planner.PlanSets
	_ = slots.Planner{}
	var _ func([][]slots.Node, []slots.Member) [][]slots.Node = new(slots.Planner).Plan
	var _ func([][]slots.Node, []slots.Member, ...[]int) [][]slots.Node = new(slots.Planner).PlanSets
	var _ int = slots.Planner{Copies: new(slots.Planner).Copies}.Copies
	var _ map[slots.Planner]bool
	_ = slots.Range{}
	var _ slots.Shard = slots.Range{Shard: new(slots.Range).Shard}.Shard
	var _ uint16 = slots.Range{First: new(slots.Range).First}.First
	var _ uint16 = slots.Range{Last: new(slots.Range).Last}.Last
	var _ func([][]slots.Node, []uint64, []slots.Member) [][]slots.Node = slots.Relieve
	_ = slots.Set{}
	var _ func() ([]byte, error) = new(slots.Set).MarshalBinary
	var _ func() *slots.Set = new(slots.Set).Clone
	var _ func() = new(slots.Set).Clear
	var _ func() bool = new(slots.Set).Empty
	var _ func() int = new(slots.Set).Len
	var _ func() iter.Seq2[uint16, uint16] = new(slots.Set).Ranges
	var _ func() iter.Seq[uint16] = new(slots.Set).Slots
	var _ func() string = new(slots.Set).String
	var _ func(*slots.Set) = new(slots.Set).Intersect
	var _ func(*slots.Set) = new(slots.Set).Subtract
	var _ func(*slots.Set) = new(slots.Set).Union
	var _ func(*slots.Set) bool = new(slots.Set).Equal
	var _ func([]byte) ([]byte, error) = new(slots.Set).AppendBinary
	var _ func([]byte) error = new(slots.Set).UnmarshalBinary
	var _ func(int) *slots.Set = new(slots.Set).First
	var _ func(uint16) = new(slots.Set).Add
	var _ func(uint16) = new(slots.Set).Remove
	var _ func(uint16) bool = new(slots.Set).Has
	var _ func(uint16, uint16) = new(slots.Set).AddRange
	var _ map[slots.Set]bool
	var _ func(...uint16) *slots.Set = slots.SetOf
	_ = slots.Shard.Equal
	_ = slots.Shard{}
	var _ []slots.Node = slots.Shard{Replicas: new(slots.Shard).Replicas}.Replicas
	var _ func(slots.Shard) bool = new(slots.Shard).Equal
	var _ slots.Node = slots.Shard{Primary: new(slots.Shard).Primary}.Primary
	var _ string = slots.Shard{Zone: new(slots.Shard).Zone}.Zone
	var _ uint16 = slots.Shard{ID: new(slots.Shard).ID}.ID
	var _ uint64 = slots.Shard{Epoch: new(slots.Shard).Epoch}.Epoch
	_ = slots.Table{}
	var _ func() []slots.Range = new(slots.Table).Ranges
	var _ func() []slots.Shard = new(slots.Table).Rows
	var _ func() int = new(slots.Table).Shards
	var _ func() slots.Digest = new(slots.Table).Digest
	var _ func() uint64 = new(slots.Table).Version
	var _ func(...slots.Shard) int = new(slots.Table).Merge
	var _ func(slots.Digest) []slots.Shard = new(slots.Table).Delta
	var _ func(uint16) (uint16, uint16) = new(slots.Table).Slots
	var _ func(uint16) slots.Shard = new(slots.Table).Lookup
	var _ func(uint16) slots.Shard = new(slots.Table).Shard
	var _ func(uint16) uint16 = new(slots.Table).ShardOf
	var _ func(uint64) []slots.Shard = new(slots.Table).Since
	var _ func(string) string = slots.Tag
	var _ *store.Copied
	var _ func() bool = (*new(store.Copied)).Copied
	var _ func() error = (*new(store.Copied)).Adopt
	var _ func() error = (*new(store.Copied)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.Copied)).Range
	var _ func([]store.Op, bool) error = (*new(store.Copied)).Apply
	var _ func([]store2.Op, bool) error = (*new(store.Copied)).Apply
	var _ store.Copied = *new(interface {
		Adopt() error
		Apply([]store.Op, bool) error
		Close() error
		Copied() bool
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ store.Copied = *new(interface {
		Adopt() error
		Apply([]store2.Op, bool) error
		Close() error
		Copied() bool
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ func([]byte) store.Op = store.Delete
	var _ func([]byte, []byte) store.Op = store.DeleteRange
	var _ error = store.ErrFull
	var _ error = store.ErrLocked
	_ = store.Memory{}
	var _ func() (store.Space, error) = new(store.Memory).Space
	var _ func() (store2.Space, error) = new(store.Memory).Space
	var _ func() *store.Memory = new(store.Memory).Copy
	var _ func() *store2.Memory = new(store.Memory).Copy
	var _ func() = new(store.Memory).Crash
	var _ func() bool = new(store.Memory).Copied
	var _ func() error = new(store.Memory).Adopt
	var _ func() error = new(store.Memory).Close
	var _ func() int = new(store.Memory).Size
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(store.Memory).Range
	var _ func([]store.Op, bool) error = new(store.Memory).Apply
	var _ func([]store2.Op, bool) error = new(store.Memory).Apply
	var _ func(ops []store.Op, sync bool) error = store.Memory{Fault: new(store.Memory).Fault}.Fault
	var _ func(ops []store2.Op, sync bool) error = store.Memory{Fault: new(store.Memory).Fault}.Fault
	var _ func(store2.Store) (store2.View, error) = new(store.Memory).ViewOf
	var _ int = store.Memory{Limit: new(store.Memory).Limit}.Limit
	_ = store.Op{}
	var _ []byte = store.Op{Key: new(store.Op).Key}.Key
	var _ []byte = store.Op{To: new(store.Op).To}.To
	var _ []byte = store.Op{Value: new(store.Op).Value}.Value
	var _ func([]byte, []byte) store.Op = store.Put
	var _ func(store.Store, []byte, []byte, func(key []byte, value []byte) error) error = store.RangeBack
	var _ *store.ReverseRanger
	var _ func() error = (*new(store.ReverseRanger)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.ReverseRanger)).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.ReverseRanger)).RangeBack
	var _ func([]store.Op, bool) error = (*new(store.ReverseRanger)).Apply
	var _ func([]store2.Op, bool) error = (*new(store.ReverseRanger)).Apply
	var _ store.ReverseRanger = *new(interface {
		Apply([]store.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		RangeBack([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ store.ReverseRanger = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		RangeBack([]byte, []byte, func(key []byte, value []byte) error) error
	})
	_ = store.Space{}
	var _ int64 = store.Space{Fragmented: new(store.Space).Fragmented}.Fragmented
	var _ int64 = store.Space{Free: new(store.Space).Free}.Free
	var _ int64 = store.Space{Used: new(store.Space).Used}.Used
	var _ map[store.Space]bool
	var _ *store.SpaceReporter
	var _ func() (store.Space, error) = (*new(store.SpaceReporter)).Space
	var _ func() (store2.Space, error) = (*new(store.SpaceReporter)).Space
	var _ func() error = (*new(store.SpaceReporter)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.SpaceReporter)).Range
	var _ func([]store.Op, bool) error = (*new(store.SpaceReporter)).Apply
	var _ func([]store2.Op, bool) error = (*new(store.SpaceReporter)).Apply
	var _ store.SpaceReporter = *new(interface {
		Apply([]store.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Space() (store.Space, error)
	})
	var _ store.SpaceReporter = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Space() (store2.Space, error)
	})
	var _ *store.Store
	var _ func() error = (*new(store.Store)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.Store)).Range
	var _ func([]store.Op, bool) error = (*new(store.Store)).Apply
	var _ func([]store2.Op, bool) error = (*new(store.Store)).Apply
	var _ store.Store = *new(interface {
		Apply([]store.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ store.Store = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ *store.Volatile
	var _ func() = (*new(store.Volatile)).Volatile
	var _ func() error = (*new(store.Volatile)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store.Volatile)).Range
	var _ func([]store.Op, bool) error = (*new(store.Volatile)).Apply
	var _ func([]store2.Op, bool) error = (*new(store.Volatile)).Apply
	var _ store.Volatile = *new(interface {
		Apply([]store.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Volatile()
	})
	var _ store.Volatile = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Volatile()
	})
	var _ *store2.Copied
	var _ func() bool = (*new(store2.Copied)).Copied
	var _ func() error = (*new(store2.Copied)).Adopt
	var _ func() error = (*new(store2.Copied)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.Copied)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.Copied)).Apply
	var _ store2.Copied = *new(interface {
		Adopt() error
		Apply([]store2.Op, bool) error
		Close() error
		Copied() bool
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ *store2.DamageReporter
	var _ func() error = (*new(store2.DamageReporter)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.DamageReporter)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.DamageReporter)).Apply
	var _ func(func(error)) = (*new(store2.DamageReporter)).OnDamage
	var _ store2.DamageReporter = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		OnDamage(func(error))
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ func([]byte) store2.Op = store2.Delete
	var _ func([]byte, []byte) store2.Op = store2.DeleteRange
	var _ error = store2.ErrFull
	var _ error = store2.ErrLocked
	_ = store2.Memory{}
	var _ func() (store2.Space, error) = new(store2.Memory).Space
	var _ func() *store2.Memory = new(store2.Memory).Copy
	var _ func() = new(store2.Memory).Crash
	var _ func() bool = new(store2.Memory).Copied
	var _ func() error = new(store2.Memory).Adopt
	var _ func() error = new(store2.Memory).Close
	var _ func() int = new(store2.Memory).Size
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = new(store2.Memory).Range
	var _ func([]store2.Op, bool) error = new(store2.Memory).Apply
	var _ func(ops []store2.Op, sync bool) error = store2.Memory{Fault: new(store2.Memory).Fault}.Fault
	var _ func(store2.Store) (store2.View, error) = new(store2.Memory).ViewOf
	var _ int = store2.Memory{Limit: new(store2.Memory).Limit}.Limit
	_ = store2.Op{}
	var _ []byte = store2.Op{Key: new(store2.Op).Key}.Key
	var _ []byte = store2.Op{To: new(store2.Op).To}.To
	var _ []byte = store2.Op{Value: new(store2.Op).Value}.Value
	var _ func(store2.Store) (store2.View, error) = store2.OpenView
	var _ func([]byte, []byte) store2.Op = store2.Put
	var _ func(store2.Store, []byte, []byte, func(key []byte, value []byte) error) error = store2.RangeBack
	var _ *store2.ReverseRanger
	var _ func() error = (*new(store2.ReverseRanger)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.ReverseRanger)).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.ReverseRanger)).RangeBack
	var _ func([]store2.Op, bool) error = (*new(store2.ReverseRanger)).Apply
	var _ store2.ReverseRanger = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		RangeBack([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ *store2.Snapshot
	var _ func() error = (*new(store2.Snapshot)).Close
	var _ func() int64 = (*new(store2.Snapshot)).Size
	var _ func(io.Writer) (int64, error) = (*new(store2.Snapshot)).WriteTo
	var _ store2.Snapshot = *new(interface {
		Close() error
		Size() int64
		WriteTo(io.Writer) (int64, error)
	})
	_ = store2.Space{}
	var _ int64 = store2.Space{Fragmented: new(store2.Space).Fragmented}.Fragmented
	var _ int64 = store2.Space{Free: new(store2.Space).Free}.Free
	var _ int64 = store2.Space{Used: new(store2.Space).Used}.Used
	var _ map[store2.Space]bool
	var _ *store2.SpaceReporter
	var _ func() (store2.Space, error) = (*new(store2.SpaceReporter)).Space
	var _ func() error = (*new(store2.SpaceReporter)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.SpaceReporter)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.SpaceReporter)).Apply
	var _ store2.SpaceReporter = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Space() (store2.Space, error)
	})
	var _ *store2.Store
	var _ func() error = (*new(store2.Store)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.Store)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.Store)).Apply
	var _ store2.Store = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ *store2.View
	var _ func() error = (*new(store2.View)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.View)).Range
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.View)).RangeBack
	var _ store2.View = *new(interface {
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		RangeBack([]byte, []byte, func(key []byte, value []byte) error) error
	})
	var _ *store2.Viewer
	var _ func() error = (*new(store2.Viewer)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.Viewer)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.Viewer)).Apply
	var _ func(store2.Store) (store2.View, error) = (*new(store2.Viewer)).ViewOf
	var _ store2.Viewer = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		ViewOf(store2.Store) (store2.View, error)
	})
	var _ *store2.Volatile
	var _ func() = (*new(store2.Volatile)).Volatile
	var _ func() error = (*new(store2.Volatile)).Close
	var _ func([]byte, []byte, func(key []byte, value []byte) error) error = (*new(store2.Volatile)).Range
	var _ func([]store2.Op, bool) error = (*new(store2.Volatile)).Apply
	var _ store2.Volatile = *new(interface {
		Apply([]store2.Op, bool) error
		Close() error
		Range([]byte, []byte, func(key []byte, value []byte) error) error
		Volatile()
	})
	_ = storetest.Open((func(t *testing.T) (s store.Store, again func() store.Store))(*new(storetest.Open)))
	_ = storetest.Open((func(t *testing.T) (s store2.Store, again func() store2.Store))(*new(storetest.Open)))
	var _ func(*testing.T, storetest.Open) = storetest.Run
	_ = storetest2.Open((func(t *testing.T) (s store2.Store, again func() store2.Store))(*new(storetest2.Open)))
	var _ func(*testing.T, storetest2.Open) = storetest2.Run
	var _ func([]byte) string = textfile.Decode
	const _ = throttle.Burst
	var _ func(*slog.Logger) *slog.Logger = throttle.Logger
	var _ time.Duration = throttle.Window
	var _ time.Duration = throttle.WriteTimeout
	var _ func(string) error = wholefile.CheckDir
	var _ func(string, string) error = wholefile.CommitDir
	var _ error = wholefile.ErrStaged
	var _ func(string, string) error = wholefile.Rename
	var _ func(string) (string, error) = wholefile.StageDir
	var _ func(string) string = wholefile.Staged
	var _ func(string) error = wholefile.SyncDir
	var _ func(string, []byte, os.FileMode) error = wholefile.Write
	_ = wide.Cell{}
	var _ []byte = wide.Cell{Value: new(wide.Cell).Value}.Value
	var _ bool = wide.Cell{Deleted: new(wide.Cell).Deleted}.Deleted
	var _ func() ([]byte, []int) = new(wide.Cell).Descriptor
	var _ func() = new(wide.Cell).ProtoMessage
	var _ func() = new(wide.Cell).Reset
	var _ func() []byte = new(wide.Cell).GetValue
	var _ func() bool = new(wide.Cell).GetDeleted
	var _ func() int64 = new(wide.Cell).GetExpires
	var _ func() int64 = new(wide.Cell).GetWritten
	var _ func() protoreflect.Message = new(wide.Cell).ProtoReflect
	var _ func() string = new(wide.Cell).String
	var _ func() uint32 = new(wide.Cell).GetColumn
	var _ func() uint32 = new(wide.Cell).GetTtl
	var _ int64 = wide.Cell{Expires: new(wide.Cell).Expires}.Expires
	var _ int64 = wide.Cell{Written: new(wide.Cell).Written}.Written
	var _ uint32 = wide.Cell{Column: new(wide.Cell).Column}.Column
	var _ uint32 = wide.Cell{Ttl: new(wide.Cell).Ttl}.Ttl
	var _ func(*wide.Row, time.Time) *wide.Row = wide.Compact
	var _ protoreflect.FileDescriptor = wide.File_pando_ring_wide_v1_wide_proto
	var _ func(*wide.Row, *wide.Row) *wide.Row = wide.Merge
	_ = wide.Row{}
	var _ *int64 = wide.Row{Deleted: new(wide.Row).Deleted}.Deleted
	var _ []*wide.Cell = wide.Row{Cells: new(wide.Row).Cells}.Cells
	var _ func() ([]byte, []int) = new(wide.Row).Descriptor
	var _ func() = new(wide.Row).ProtoMessage
	var _ func() = new(wide.Row).Reset
	var _ func() []*wide.Cell = new(wide.Row).GetCells
	var _ func() int64 = new(wide.Row).GetDeleted
	var _ func() int64 = new(wide.Row).GetKeepUntil
	var _ func() protoreflect.Message = new(wide.Row).ProtoReflect
	var _ func() string = new(wide.Row).String
	var _ int64 = wide.Row{KeepUntil: new(wide.Row).KeepUntil}.KeepUntil
	_ = zstd.Codec{}
	var _ func() string = new(zstd.Codec).Name
	var _ func([]byte, []byte) []byte = new(zstd.Codec).Compress
	var _ func([]byte, []byte, int) ([]byte, error) = new(zstd.Codec).Decompress
	var _ map[zstd.Codec]bool
	var _ error = zstd.ErrTooLong
	var _ func() *zstd.Codec = zstd.New
}

func _[A any, B any]() {
	var _ func(actor.Ref[B], func(A) B) actor.Ref[A] = actor.Adapt[A, B]
	var _ func([]A, iter.Seq[*B], func(*A, *B) int) iter.Seq2[*A, *B] = member.Pairs[A, B]
}

func _[C context.Context, E any, S any]() {
	var _ func(entity.Event[E, S], func(C, entity.Record[E]) error) entity.Source[C] = entity.OnEvent[C, E, S]
}

func _[C context.Context, S any]() {
	var _ func(*entity.Kind[S], func(C, entity.Record[*S]) error) entity.Source[C] = entity.OnState[C, S]
}

func _[C context.Context]() {
	_ = entity.Source[C]{}
}

func _[E any, S any]() {
	_ = entity.Event[E, S].Emit
	_ = entity.Event[E, S].From
	_ = entity.Event[E, S].String
	_ = entity.Event[E, S]{}
	var _ func() string = new(entity.Event[E, S]).String
	var _ func(*entity.Context[S], E) = new(entity.Event[E, S]).Emit
	var _ func(entity.Record[any]) (E, bool) = new(entity.Event[E, S]).From
	var _ map[entity.Event[E, S]]bool
	var _ func(*entity.Kind[S], string, ...string) entity.Event[E, S] = entity.NewEvent[E, S]
	var _ func(*entitytest.Kit, entity.Event[E, S], string) []E = entitytest.Emitted[E, S]
}

func _[K comparable, P any]() {
	var _ func(gossip.TreeConfig) *gossip.Tree[K, P] = gossip.NewTree[K, P]
	_ = gossip.Parcel[K, P]{}
	var _ K = gossip.Parcel[K, P]{Key: new(gossip.Parcel[K, P]).Key}.Key
	var _ P = gossip.Parcel[K, P]{Load: new(gossip.Parcel[K, P]).Load}.Load
	var _ []member.Node = gossip.Parcel[K, P]{Missing: new(gossip.Parcel[K, P]).Missing}.Missing
	var _ []member.Node = gossip.Parcel[K, P]{Share: new(gossip.Parcel[K, P]).Share}.Share
	var _ gossip.Report = gossip.Parcel[K, P]{Report: new(gossip.Parcel[K, P]).Report}.Report
	var _ member.Node = gossip.Parcel[K, P]{To: new(gossip.Parcel[K, P]).To}.To
	var _ uint64 = gossip.Parcel[K, P]{Ticket: new(gossip.Parcel[K, P]).Ticket}.Ticket
	_ = gossip.Tree[K, P]{}
	var _ func() []gossip.Parcel[K, P] = new(gossip.Tree[K, P]).Flush
	var _ func() int = new(gossip.Tree[K, P]).Len
	var _ func() time.Time = new(gossip.Tree[K, P]).Due
	var _ func(K) bool = new(gossip.Tree[K, P]).Serving
	var _ func(func(K) bool) = new(gossip.Tree[K, P]).Drop
	var _ func(time.Time) []gossip.Parcel[K, P] = new(gossip.Tree[K, P]).Next
	var _ func(time.Time, K, P, []member.Node, *rand.Rand) = new(gossip.Tree[K, P]).Begin
	var _ func(time.Time, member.Node) = new(gossip.Tree[K, P]).Lost
	var _ func(time.Time, member.Node, K, uint64, P, []member.Node) = new(gossip.Tree[K, P]).Take
	var _ func(time.Time, member.Node, K, uint64, []member.Node, gossip.Report) []member.Node = new(gossip.Tree[K, P]).Hear
}

func _[K entity.MapKey, V any, S any]() {
	_ = entity.Map[K, V, S].Clear
	_ = entity.Map[K, V, S].Delete
	_ = entity.Map[K, V, S].Get
	_ = entity.Map[K, V, S].Len
	_ = entity.Map[K, V, S].Page
	_ = entity.Map[K, V, S].Put
	_ = entity.Map[K, V, S]{}
	var _ func(*entity.Context[S]) = new(entity.Map[K, V, S]).Clear
	var _ func(*entity.Context[S], K) = new(entity.Map[K, V, S]).Delete
	var _ func(*entity.Context[S], K, V) = new(entity.Map[K, V, S]).Put
	var _ func(entity.Reader[S]) int = new(entity.Map[K, V, S]).Len
	var _ func(entity.Reader[S], K) (V, bool) = new(entity.Map[K, V, S]).Get
	var _ func(entity.Reader[S], entity.Span[K]) []entity.Item[K, V] = new(entity.Map[K, V, S]).Page
	var _ map[entity.Map[K, V, S]]bool
	var _ func(*entity.Kind[S], string) entity.Map[K, V, S] = entity.NewMap[K, V, S]
}

func _[K entity.MapKey, V any]() {
	_ = entity.Item[K, V]{}
	var _ K = entity.Item[K, V]{Key: new(entity.Item[K, V]).Key}.Key
	var _ V = entity.Item[K, V]{Value: new(entity.Item[K, V]).Value}.Value
}

func _[K entity.MapKey]() {
	_ = entity.Span[K]{}
	var _ *K = entity.Span[K]{After: new(entity.Span[K]).After}.After
	var _ bool = entity.Span[K]{Reverse: new(entity.Span[K]).Reverse}.Reverse
	var _ int = entity.Span[K]{Limit: new(entity.Span[K]).Limit}.Limit
	var _ map[entity.Span[K]]bool
}

func _[M any]() {
	var _ func(actor.Ref[M], actor.Ref[M]) = actor.AddRoutee[M]
	var _ *actor.Behavior[M]
	var _ actor.Behavior[M] = *new(interface {
		Receive(*actor.Context[M], M) error
	})
	var _ func(*actor.Context[M], M) error = (*new(actor.Behavior[M])).Receive
	var _ func() actor.Strategy[M] = actor.Broadcast[M]
	var _ func(func(m M) string) actor.Routing[M] = actor.ConsistentHash[M]
	_ = actor.Context[M]{}
	var _ func() *actor.System = new(actor.Context[M]).System
	var _ func() *slog.Logger = new(actor.Context[M]).Log
	var _ func() = new(actor.Context[M]).Stop
	var _ func() = new(actor.Context[M]).Unstash
	var _ func() M = new(actor.Context[M]).None
	var _ func() actor.Ref[M] = new(actor.Context[M]).Self
	var _ func() actor.Replier = new(actor.Context[M]).Replier
	var _ func() actor2.Context = new(actor.Context[M]).Proto
	var _ func() context.Context = new(actor.Context[M]).Context
	var _ func() context.Context = new(actor.Context[M]).Trace
	var _ func() error = new(actor.Context[M]).Stash
	var _ func(actor.Addressable) = new(actor.Context[M]).Unwatch
	var _ func(actor.Addressable) = new(actor.Context[M]).Watch
	var _ func(actor.Behavior[M]) = new(actor.Context[M]).Become
	var _ func(actor.Ref[M]) = new(actor.Context[M]).Forward
	var _ func(any) = new(actor.Context[M]).Reply
	var _ func(error) = new(actor.Context[M]).Fail
	var _ func(time.Duration, M) actor.Timer = new(actor.Context[M]).After
	var _ func(time.Duration, M) actor.Timer = new(actor.Context[M]).Every
	var _ func(time.Duration, M) actor.Timer = new(actor.Context[M]).Idle
	var _ map[actor.Context[M]]bool
	var _ func(*actor.System, string, string) actor.Ref[M] = actor.EntityRef[M]
	var _ func(func(*actor.Context[M], M) error) func() actor.Behavior[M] = actor.Func[M]
	var _ func(actor.Spawner, string, []actor.Ref[M], actor.Routing[M], ...actor.SpawnOption) (actor.Ref[M], error) = actor.Group[M]
	_ = actor.Kind[M].KindName
	_ = actor.Kind[M].Ref
	_ = actor.Kind[M]{}
	var _ func() string = new(actor.Kind[M]).KindName
	var _ func(*actor.System, string) actor.Ref[M] = new(actor.Kind[M]).Ref
	var _ func(id string) actor.Behavior[M] = actor.Kind[M]{New: new(actor.Kind[M]).New}.New
	var _ string = actor.Kind[M]{Name: new(actor.Kind[M]).Name}.Name
	var _ func(string, func(id string) actor.Behavior[M]) actor.Kind[M] = actor.NewKind[M]
	var _ func(*actor.System, string) (actor.Ref[M], error) = actor.ParseRef[M]
	var _ func(actor.Spawner, string, int, func() actor.Behavior[M], actor.Routing[M], ...actor.SpawnOption) (actor.Ref[M], error) = actor.Pool[M]
	var _ func(func() actor.Behavior[M], ...actor.SpawnOption) *actor2.Props = actor.Props[M]
	var _ func() actor.Strategy[M] = actor.Random[M]
	var _ func(*actor.System, *actor2.PID) actor.Ref[M] = actor.RefOf[M]
	_ = actor.Ref[M].IsZero
	_ = actor.Ref[M].PID
	_ = actor.Ref[M].Send
	_ = actor.Ref[M].String
	_ = actor.Ref[M].System
	_ = actor.Ref[M].Tell
	_ = actor.Ref[M].With
	_ = actor.Ref[M]{RefData: new(actor.Ref[M]).RefData}.RefData
	_ = actor.Ref[M]{}
	var _ func() *actor.System = new(actor.Ref[M]).System
	var _ func() *actor2.PID = new(actor.Ref[M]).PID
	var _ func() bool = new(actor.Ref[M]).IsZero
	var _ func() string = new(actor.Ref[M]).String
	var _ func(M) = new(actor.Ref[M]).Tell
	var _ func(M) actor.Envelope = new(actor.Ref[M]).With
	var _ func(context.Context, M) error = new(actor.Ref[M]).Send
	var _ func(actor.Ref[M], actor.Ref[M]) = actor.RemoveRoutee[M]
	var _ func() actor.Strategy[M] = actor.RoundRobin[M]
	var _ func(context.Context, actor.Ref[M]) ([]actor.Ref[M], error) = actor.Routees[M]
	_ = actor.Routing[M]((func() actor.Strategy[M])(*new(actor.Routing[M])))
	var _ func(time.Duration) actor.Routing[M] = actor.ScatterGather[M]
	var _ func() actor.Strategy[M] = actor.SmallestMailbox[M]
	var _ func(actor.Spawner, string, func() actor.Behavior[M], ...actor.SpawnOption) (actor.Ref[M], error) = actor.Spawn[M]
	var _ *actor.Starter[M]
	var _ actor.Starter[M] = *new(interface{ Started(*actor.Context[M]) error })
	var _ func(*actor.Context[M]) error = (*new(actor.Starter[M])).Started
	var _ *actor.Stopper[M]
	var _ actor.Stopper[M] = *new(interface {
		Stopped(*actor.Context[M], error)
	})
	var _ func(*actor.Context[M], error) = (*new(actor.Stopper[M])).Stopped
	var _ *actor.Strategy[M]
	var _ func(context.Context, actor.Ref[M], M) = actor.TellIn[M]
	var _ *actor.Watcher[M]
	var _ actor.Watcher[M] = *new(interface {
		Terminated(*actor.Context[M], actor.Gone) error
	})
	var _ func(*actor.Context[M], actor.Gone) error = (*new(actor.Watcher[M])).Terminated
	var _ func(*actortest.Kit, ...cmp.Option) *actortest.Probe[M] = actortest.NewProbe[M]
	_ = actortest.Probe[M]{}
	var _ func() M = new(actortest.Probe[M]).Next
	var _ func() actor.Ref[M] = new(actortest.Probe[M]).Ref
	var _ func(...M) = new(actortest.Probe[M]).WantAll
	var _ func(M) = new(actortest.Probe[M]).Want
	var _ func(actor.Addressable) = new(actortest.Probe[M]).Watch
	var _ func(actor.Addressable) actor.Gone = new(actortest.Probe[M]).WantTerminated
	var _ func(any) = new(actortest.Probe[M]).Reply
	var _ func(error) = new(actortest.Probe[M]).Fail
	var _ func(time.Duration) = new(actortest.Probe[M]).WantNone
	var _ func(*actortest.Kit, func() actor.Behavior[M], ...actor.SpawnOption) actor.Ref[M] = actortest.Spawn[M]
	var _ func(context.Context, *client.Client, pubsub.Topic[M], ...pubsub.Option) (iter.Seq2[M, error], error) = client.Listen[M]
	var _ func(context.Context, *client.Client, pubsub.Topic[M], M) = client.PublishIn[M]
	var _ func(*client.Client, pubsub.Topic[M], M) = client.Publish[M]
	var _ func(context.Context, *client.Client, pubsub.Topic[M], actor.Ref[M], ...pubsub.Option) error = client.Subscribe[M]
	var _ func(context.Context, *client.Client, pubsub.Topic[M], actor.Ref[M]) error = client.Unsubscribe[M]
	var _ func(context.Context, *clusterd.Node, string, actor.Kind[M], string, string) (actor.Ref[M], error) = clusterd.Spawn[M]
	var _ *durable.Behavior[M]
	var _ durable.Behavior[M] = *new(interface {
		Receive(*durable.Context, M) error
	})
	var _ func(*durable.Context, M) error = (*new(durable.Behavior[M])).Receive
	_ = durable.Kind[M].KindName
	_ = durable.Kind[M].Ref
	_ = durable.Kind[M]{}
	var _ []string = durable.Kind[M]{Always: new(durable.Kind[M]).Always}.Always
	var _ bool = durable.Kind[M]{DropExpiredAsks: new(durable.Kind[M]).DropExpiredAsks}.DropExpiredAsks
	var _ bool = durable.Kind[M]{Remember: new(durable.Kind[M]).Remember}.Remember
	var _ bool = durable.Kind[M]{RetryTimers: new(durable.Kind[M]).RetryTimers}.RetryTimers
	var _ bool = durable.Kind[M]{SkipReplayOnRefusal: new(durable.Kind[M]).SkipReplayOnRefusal}.SkipReplayOnRefusal
	var _ durable.Level = durable.Kind[M]{Level: new(durable.Kind[M]).Level}.Level
	var _ func() string = new(durable.Kind[M]).KindName
	var _ func(*actor.System, string) actor.Ref[M] = new(durable.Kind[M]).Ref
	var _ func(id string) durable.Behavior[M] = durable.Kind[M]{New: new(durable.Kind[M]).New}.New
	var _ int = durable.Kind[M]{MaxQueue: new(durable.Kind[M]).MaxQueue}.MaxQueue
	var _ int = durable.Kind[M]{SnapshotEvery: new(durable.Kind[M]).SnapshotEvery}.SnapshotEvery
	var _ string = durable.Kind[M]{Name: new(durable.Kind[M]).Name}.Name
	var _ time.Duration = durable.Kind[M]{KeyTTL: new(durable.Kind[M]).KeyTTL}.KeyTTL
	var _ func(string, func(id string) durable.Behavior[M]) durable.Kind[M] = durable.NewKind[M]
	var _ func(*clusterd.Node, durable.Kind[M], string) actor.Ref[M] = durable.Ref[M]
	var _ func(entity.Turn, pubsub.Topic[M], M) = entity.Publish[M]
	var _ func(*entitytest.Kit, pubsub.Topic[M]) []M = entitytest.Published[M]
	_ = pubsub.Member[M]{}
	var _ actor.Ref[M] = pubsub.Member[M]{Ref: new(pubsub.Member[M]).Ref}.Ref
	var _ bool = pubsub.Member[M]{Reachable: new(pubsub.Member[M]).Reachable}.Reachable
	var _ string = pubsub.Member[M]{Group: new(pubsub.Member[M]).Group}.Group
	var _ string = pubsub.Member[M]{Node: new(pubsub.Member[M]).Node}.Node
	var _ func(string) pubsub.Topic[M] = pubsub.NewJSONTopic[M]
	var _ func(string) pubsub.Topic[M] = pubsub.NewTopic[M]
	var _ func(*clusterd.Node, string, pubsub.Topic[M], actor.Routing[M]) (actor.Ref[M], error) = pubsub.Router[M]
	_ = pubsub.Topic[M].Listen
	_ = pubsub.Topic[M].Members
	_ = pubsub.Topic[M].Name
	_ = pubsub.Topic[M].Publish
	_ = pubsub.Topic[M].PublishIn
	_ = pubsub.Topic[M].Subscribe
	_ = pubsub.Topic[M].Unsubscribe
	_ = pubsub.Topic[M]{}
	var _ func() string = new(pubsub.Topic[M]).Name
	var _ func(*clusterd.Node) iter.Seq[pubsub.Member[M]] = new(pubsub.Topic[M]).Members
	var _ func(*clusterd.Node, M) error = new(pubsub.Topic[M]).Publish
	var _ func(*clusterd.Node, actor.Ref[M]) error = new(pubsub.Topic[M]).Unsubscribe
	var _ func(*clusterd.Node, actor.Ref[M], ...pubsub.Option) error = new(pubsub.Topic[M]).Subscribe
	var _ func(context.Context, *clusterd.Node, ...pubsub.Option) (iter.Seq2[M, error], error) = new(pubsub.Topic[M]).Listen
	var _ func(context.Context, *clusterd.Node, M) error = new(pubsub.Topic[M]).PublishIn
	var _ map[pubsub.Topic[M]]bool
	var _ func(context.Context, *remote.Remote, string, actor.Kind[M], string, string) (actor.Ref[M], error) = remote.Spawn[M]
	var _ func(actor.Kind[M], ...sharding.Option) clusterd.Service = sharding.Host[M]
	var _ func(*clusterd.Node, actor.Kind[M], string) actor.Ref[M] = sharding.Ref[M]
	var _ func(actor.Kind[M], ...sharding.Option) clusterd.Service = sharding.Singleton[M]
}

func _[M proto.Message, A any]() {
	var _ func(*reliable.Producer[M], actor.Ref[A], A) error = reliable.WhenRoom[M, A]
}

func _[M proto.Message]() {
	var _ func(func() reliable.Handler[M], reliable.ConsumerConfig) func() actor.Behavior[any] = reliable.Consumer[M]
	var _ func(func(*reliable.Context, M) error) func() reliable.Handler[M] = reliable.Func[M]
	var _ *reliable.Handler[M]
	var _ func(*reliable.Context, M) error = (*new(reliable.Handler[M])).Handle
	var _ reliable.Handler[M] = *new(interface {
		Handle(*reliable.Context, M) error
	})
	var _ func(*actor.System, string, reliable.Config) (*reliable.Producer[M], error) = reliable.NewPool[M]
	var _ func(*actor.System, string, actor.Addressable, reliable.Config) (*reliable.Producer[M], error) = reliable.NewProducer[M]
	_ = reliable.Producer[M]{}
	var _ func() int = new(reliable.Producer[M]).Unconfirmed
	var _ func(M) error = new(reliable.Producer[M]).TrySend
	var _ func(context.Context) error = new(reliable.Producer[M]).Close
	var _ func(context.Context) error = new(reliable.Producer[M]).Flush
	var _ func(context.Context, M) error = new(reliable.Producer[M]).Send
	var _ func(context.Context, actor.Addressable) error = new(reliable.Producer[M]).AddWorker
	var _ func(context.Context, actor.Addressable) error = new(reliable.Producer[M]).RemoveWorker
	var _ func(func(value M) time.Time) ring.TableOption[M] = ring.Expiry[M]
	var _ func(func(a M, b M) M) ring.TableOption[M] = ring.Merge[M]
	var _ func(string, ...ring.TableOption[M]) ring.Table[M] = ring.NewTable[M]
	_ = ring.Row[M]{}
	var _ M = ring.Row[M]{Value: new(ring.Row[M]).Value}.Value
	var _ string = ring.Row[M]{Key: new(ring.Row[M]).Key}.Key
	var _ string = ring.Row[M]{Partition: new(ring.Row[M]).Partition}.Partition
	var _ time.Time = ring.Row[M]{Expires: new(ring.Row[M]).Expires}.Expires
	var _ time.Time = ring.Row[M]{Written: new(ring.Row[M]).Written}.Written
	_ = ring.TableAt[M].Change
	_ = ring.TableAt[M].Delete
	_ = ring.TableAt[M].Drop
	_ = ring.TableAt[M].Get
	_ = ring.TableAt[M].GetMany
	_ = ring.TableAt[M].Page
	_ = ring.TableAt[M].Put
	_ = ring.TableAt[M].Rows
	_ = ring.TableAt[M].Scan
	_ = ring.TableAt[M]{}
	var _ func(context.Context) error = new(ring.TableAt[M]).Drop
	var _ func(context.Context, ...ring.Level) iter.Seq2[ring.Row[M], error] = new(ring.TableAt[M]).Scan
	var _ func(context.Context, ring.Range, ...ring.Level) iter.Seq2[ring.Row[M], error] = new(ring.TableAt[M]).Rows
	var _ func(context.Context, ring.Tokens, ...ring.Level) ([]ring.Row[M], string, error) = new(ring.TableAt[M]).Page
	var _ func(context.Context, string, ...ring.ReadOption) (M, bool, error) = new(ring.TableAt[M]).Get
	var _ func(context.Context, string, ...ring.WriteOption) error = new(ring.TableAt[M]).Delete
	var _ func(context.Context, string, M, ...ring.WriteOption) error = new(ring.TableAt[M]).Put
	var _ func(context.Context, string, []string, ...ring.Level) iter.Seq2[ring.Row[M], error] = new(ring.TableAt[M]).GetMany
	var _ func(context.Context, string, func(value M, ok bool) (M, ring.Action), ...ring.WriteOption) error = new(ring.TableAt[M]).Change
	_ = ring.TableOption[M]((func(*ring.Table[M]))(*new(ring.TableOption[M])))
	_ = ring.Table[M].At
	_ = ring.Table[M]{}
	var _ func(*clusterd.Node) ring.TableAt[M] = new(ring.Table[M]).At
}

func _[R any, M any]() {
	var _ func(context.Context, *actor.Context[M], actor.Envelope, time.Duration, func(R, error) M) = actor.AskThenIn[R, M]
	var _ func(*actor.Context[M], actor.Envelope, time.Duration, func(R, error) M) = actor.AskThen[R, M]
	var _ func(context.Context, actor.Ref[M], string, M) (R, error) = durable.AskOnce[R, M]
}

func _[R any]() {
	var _ func(context.Context, actor.Envelope) *actor.Future[R] = actor.AskFuture[R]
	var _ func(context.Context, actor.Envelope) (R, error) = actor.Ask[R]
	_ = actor.Future[R]{}
	var _ func() (R, error) = new(actor.Future[R]).Result
	var _ func(*actortest.Kit, actor.Envelope) R = actortest.Ask[R]
	var _ func(context.Context, actor.Envelope) durable.Future[R] = durable.AskFuture[R]
	var _ func(context.Context, actor.Envelope) (R, error) = durable.Ask[R]
	_ = durable.Future[R].Result
	_ = durable.Future[R]{}
	var _ func() (R, error) = new(durable.Future[R]).Result
	var _ map[durable.Future[R]]bool
}

func _[Req any, Res any, S any]() {
	_ = entity.Method[Req, Res, S].After
	_ = entity.Method[Req, Res, S].At
	_ = entity.Method[Req, Res, S].Call
	_ = entity.Method[Req, Res, S].Cron
	_ = entity.Method[Req, Res, S].Every
	_ = entity.Method[Req, Res, S].Handle
	_ = entity.Method[Req, Res, S].Send
	_ = entity.Method[Req, Res, S].SendOr
	_ = entity.Method[Req, Res, S]{}
	var _ func(*entity.Context[S], string, string, string, Req) = new(entity.Method[Req, Res, S]).Cron
	var _ func(*entity.Context[S], string, time.Duration, Req) = new(entity.Method[Req, Res, S]).After
	var _ func(*entity.Context[S], string, time.Duration, Req) = new(entity.Method[Req, Res, S]).Every
	var _ func(*entity.Context[S], string, time.Time, Req) = new(entity.Method[Req, Res, S]).At
	var _ func(context.Context, entity.Caller, string, Req, ...entity.CallOption) (Res, error) = new(entity.Method[Req, Res, S]).Call
	var _ func(entity.Turn, string, Req) = new(entity.Method[Req, Res, S]).Send
	var _ func(entity.Turn, string, Req, entity.FallbackFor[Req]) = new(entity.Method[Req, Res, S]).SendOr
	var _ func(func(*entity.Context[S], Req) (Res, error)) entity.Handler = new(entity.Method[Req, Res, S]).Handle
	var _ map[entity.Method[Req, Res, S]]bool
	var _ func(*entity.Kind[S], string, ...string) entity.Method[Req, Res, S] = entity.NewMethod[Req, Res, S]
	var _ func(*entity.Kind[S], string, ...string) entity.Query[Req, Res, S] = entity.NewQuery[Req, Res, S]
	var _ func(*entity.Kind[S], string, ...string) entity.Task[Req, Res, S] = entity.NewTask[Req, Res, S]
	_ = entity.Query[Req, Res, S].Call
	_ = entity.Query[Req, Res, S].Handle
	_ = entity.Query[Req, Res, S].HandleView
	_ = entity.Query[Req, Res, S].Read
	_ = entity.Query[Req, Res, S].Wait
	_ = entity.Query[Req, Res, S].Watch
	_ = entity.Query[Req, Res, S]{}
	var _ func(context.Context, entity.Caller, string, Req) (Res, error) = new(entity.Query[Req, Res, S]).Call
	var _ func(context.Context, entity.Caller, string, Req) iter.Seq2[Res, error] = new(entity.Query[Req, Res, S]).Watch
	var _ func(context.Context, entity.Caller, string, Req, func(Res) bool) (Res, error) = new(entity.Query[Req, Res, S]).Wait
	var _ func(entity.Turn, string, Req) (Res, error) = new(entity.Query[Req, Res, S]).Read
	var _ func(func(*S, Req) (Res, error)) entity.Handler = new(entity.Query[Req, Res, S]).Handle
	var _ func(func(*entity.View[S], Req) (Res, error)) entity.Handler = new(entity.Query[Req, Res, S]).HandleView
	var _ map[entity.Query[Req, Res, S]]bool
	_ = entity.Task[Req, Res, S].Fake
	_ = entity.Task[Req, Res, S].Handle
	_ = entity.Task[Req, Res, S].Limit
	_ = entity.Task[Req, Res, S].Start
	_ = entity.Task[Req, Res, S]{}
	var _ func(*entity.Context[S], string, Req) = new(entity.Task[Req, Res, S]).Start
	var _ func(func(*entity.Attempt, Req) (Res, error)) entity.Handler = new(entity.Task[Req, Res, S]).Fake
	var _ func(func(*entity.Attempt, Req) (Res, error), func(*entity.Context[S], Req, Res, error) error, ...entity.TaskOption) entity.Handler = new(entity.Task[Req, Res, S]).Handle
	var _ func(int, func(id string, req Req) string) entity.TaskOption = new(entity.Task[Req, Res, S]).Limit
	var _ map[entity.Task[Req, Res, S]]bool
	var _ func(string, entity.Query[Req, Res, S]) entityhttp.Route = entityhttp.Query[Req, Res, S]
}

func _[Req any, Res any]() {
	var _ func(string, int, func(ctx context.Context, via entity.Caller, id string, req Req, opts ...entity.CallOption) (Res, error)) entityhttp.Route = entityhttp.Call[Req, Res]
	var _ func(string, func(ctx context.Context, via entity.Caller, id string, req Req) (Res, error)) entityhttp.Route = entityhttp.Read[Req, Res]
}

func _[Req any, S any]() {
	_ = entity.Command[Req, S].After
	_ = entity.Command[Req, S].At
	_ = entity.Command[Req, S].Call
	_ = entity.Command[Req, S].Cron
	_ = entity.Command[Req, S].Every
	_ = entity.Command[Req, S].Handle
	_ = entity.Command[Req, S].Send
	_ = entity.Command[Req, S].SendOr
	_ = entity.Command[Req, S]{}
	var _ func(*entity.Context[S], string, string, string, Req) = new(entity.Command[Req, S]).Cron
	var _ func(*entity.Context[S], string, time.Duration, Req) = new(entity.Command[Req, S]).After
	var _ func(*entity.Context[S], string, time.Duration, Req) = new(entity.Command[Req, S]).Every
	var _ func(*entity.Context[S], string, time.Time, Req) = new(entity.Command[Req, S]).At
	var _ func(context.Context, entity.Caller, string, Req, ...entity.CallOption) error = new(entity.Command[Req, S]).Call
	var _ func(entity.Turn, string, Req) = new(entity.Command[Req, S]).Send
	var _ func(entity.Turn, string, Req, entity.FallbackFor[Req]) = new(entity.Command[Req, S]).SendOr
	var _ func(func(*entity.Context[S], Req) error) entity.Handler = new(entity.Command[Req, S]).Handle
	var _ map[entity.Command[Req, S]]bool
	_ = entity.Fallback[Req, S].Handle
	_ = entity.Fallback[Req, S]{}
	var _ func(func(*entity.Context[S], entity.FailedSend[Req]) error) entity.Handler = new(entity.Fallback[Req, S]).Handle
	var _ map[entity.Fallback[Req, S]]bool
	var _ func(*entity.Kind[S], string, ...string) entity.Command[Req, S] = entity.NewCommand[Req, S]
	var _ func(*entity.Kind[S], string, ...string) entity.Fallback[Req, S] = entity.NewFallback[Req, S]
	var _ func(string, entity.Command[Req, S]) entityhttp.Route = entityhttp.Command[Req, S]
}

func _[Req any]() {
	_ = entity.FailedSend[Req]{}
	var _ Req = entity.FailedSend[Req]{Request: new(entity.FailedSend[Req]).Request}.Request
	var _ error = entity.FailedSend[Req]{Err: new(entity.FailedSend[Req]).Err}.Err
	var _ string = entity.FailedSend[Req]{To: new(entity.FailedSend[Req]).To}.To
	var _ *entity.FallbackFor[Req]
}

func _[S any]() {
	_ = entity.Context[S].Deadline
	_ = entity.Context[S].Done
	_ = entity.Context[S].Err
	_ = entity.Context[S].Value
	_ = entity.Context[S]{}
	var _ *S = entity.Context[S]{State: new(entity.Context[S]).State}.State
	var _ context.Context = entity.Context[S]{Context: new(entity.Context[S]).Context}.Context
	var _ func() (time.Time, bool) = new(entity.Context[S]).Deadline
	var _ func() <-chan struct{} = new(entity.Context[S]).Done
	var _ func() = new(entity.Context[S]).Delete
	var _ func() = new(entity.Context[S]).EraseHistory
	var _ func() error = new(entity.Context[S]).Err
	var _ func(any) any = new(entity.Context[S]).Value
	var _ func(string) = new(entity.Context[S]).Cancel
	var _ func(string) bool = new(entity.Context[S]).Pending
	var _ map[entity.Context[S]]bool
	var _ string = entity.Context[S]{ID: new(entity.Context[S]).ID}.ID
	var _ func(string, ...entity.KindOption) *entity.Kind[S] = entity.Define[S]
	_ = entity.Entry[S]{}
	var _ *S = entity.Entry[S]{State: new(entity.Entry[S]).State}.State
	var _ map[entity.Entry[S]]bool
	var _ string = entity.Entry[S]{ID: new(entity.Entry[S]).ID}.ID
	_ = entity.Kind[S]{}
	var _ func(context.Context, entity.Caller) iter.Seq2[entity.Entry[S], error] = new(entity.Kind[S]).List
	var _ func(context.Context, entity.Caller, string) error = new(entity.Kind[S]).Delete
	var _ func(context.Context, entity.Caller, string) error = new(entity.Kind[S]).EraseHistory
	var _ func(context.Context, entity.Caller, string) error = new(entity.Kind[S]).Purge
	var _ func(context.Context, entity.Caller, string) error = new(entity.Kind[S]).Rewrite
	var _ func(context.Context, entity.Caller, string) iter.Seq2[entity.Record[any], error] = new(entity.Kind[S]).History
	var _ func(context.Context, entity.Caller, string) iter.Seq2[string, error] = new(entity.Kind[S]).IDs
	var _ func(context.Context, entity.Caller, string, entity.Cursor) iter.Seq2[entity.Record[any], error] = new(entity.Kind[S]).Follow
	var _ func(context.Context, entity.Caller, string, entity.Cursor) iter.Seq2[entity.Record[any], error] = new(entity.Kind[S]).HistoryAfter
	var _ func(func(*entity.View[S]) error, ...entity.Operation[S]) entity.Handler = new(entity.Kind[S]).Allow
	var _ map[entity.Kind[S]]bool
	var _ *entity.Operation[S]
	var _ *entity.Reader[S]
	_ = entity.View[S].Deadline
	_ = entity.View[S].Done
	_ = entity.View[S].Err
	_ = entity.View[S].Value
	_ = entity.View[S]{}
	var _ *S = entity.View[S]{State: new(entity.View[S]).State}.State
	var _ context.Context = entity.View[S]{Context: new(entity.View[S]).Context}.Context
	var _ func() (time.Time, bool) = new(entity.View[S]).Deadline
	var _ func() <-chan struct{} = new(entity.View[S]).Done
	var _ func() error = new(entity.View[S]).Err
	var _ func(any) any = new(entity.View[S]).Value
	var _ map[entity.View[S]]bool
	var _ string = entity.View[S]{ID: new(entity.View[S]).ID}.ID
	var _ func(string, *entity.Kind[S]) entityhttp.Route = entityhttp.Events[S]
	var _ func(*entitytest.Kit, *entity.Kind[S], string) *S = entitytest.State[S]
	_ = sharding.Movable[S]{}
	var _ S = sharding.Movable[S]{State: new(sharding.Movable[S]).State}.State
	var _ func() (proto.Message, error) = new(sharding.Movable[S]).Snapshot
	var _ func(proto.Message) error = new(sharding.Movable[S]).Restore
}

func _[Stored any, S any]() {
	var _ func(int, func(from *Stored, to *S)) entity.KindOption = entity.ReadVersion[Stored, S]
}

func _[T any, M any]() {
	var _ func(*actor.Context[M], func(context.Context) (T, error), func(T, error) M) = actor.Go[T, M]
}

func _[T any]() {
	var _ func(...string) entity.KindOption = entity.DropFields[T]
	var _ func([]T) iter.Seq[*T] = member.Each[T]
	var _ func(string) error = remote.RegisterType[T]
}

func _[Tx context.Context]() {
	var _ func(entity.Sink[Tx], entity.Projection, ...entity.Source[Tx]) entity.Handler = entity.ProjectInto[Tx]
	_ = (*new(entity.Sink[Tx])).Commit
	_ = (*new(entity.Sink[Tx])).CommitAll
	_ = (*new(entity.Sink[Tx])).Offset
	_ = (*new(entity.Sink[Tx])).Offsets
	var _ *entity.Sink[Tx]
	var _ func() (any, int) = (*new(entity.Sink[Tx])).Pool
	var _ func() error = (*new(entity.Sink[Tx])).Check
	var _ func(context.Context) Tx = (*new(entity.Sink[Tx])).Transaction
}

func _[V any, S any]() {
	_ = entity.Index[V, S].Allow
	_ = entity.Index[V, S].Handle
	_ = entity.Index[V, S]{}
	var _ entity.Query[entity.None, int, entity.None] = entity.Index[V, S]{Count: new(entity.Index[V, S]).Count}.Count
	var _ entity.Query[entity.Span[string], []entity.Item[string, V], entity.None] = entity.Index[V, S]{List: new(entity.Index[V, S]).List}.List
	var _ func(func(*entity.View[entity.None]) error) entity.Handler = new(entity.Index[V, S]).Allow
	var _ func(func(id string, state *S) (group string, order string, value V)) entity.Handler = new(entity.Index[V, S]).Handle
	var _ map[entity.Index[V, S]]bool
	var _ func(*entity.Kind[S], string) entity.Index[V, S] = entity.NewIndex[V, S]
}

func _[V any]() {
	_ = entity.Record[V].Cursor
	_ = entity.Record[V]{}
	var _ V = entity.Record[V]{Value: new(entity.Record[V]).Value}.Value
	var _ func() entity.Cursor = new(entity.Record[V]).Cursor
	var _ string = entity.Record[V]{ID: new(entity.Record[V]).ID}.ID
	var _ string = entity.Record[V]{Name: new(entity.Record[V]).Name}.Name
	var _ time.Time = entity.Record[V]{Time: new(entity.Record[V]).Time}.Time
	var _ uint64 = entity.Record[V]{Number: new(entity.Record[V]).Number}.Number
	_ = replicated.Change[V]{}
	var _ V = replicated.Change[V]{Value: new(replicated.Change[V]).Value}.Value
	var _ bool = replicated.Change[V]{Deleted: new(replicated.Change[V]).Deleted}.Deleted
	var _ bool = replicated.Change[V]{Lost: new(replicated.Change[V]).Lost}.Lost
	var _ string = replicated.Change[V]{Key: new(replicated.Change[V]).Key}.Key
	_ = replicated.MapAt[V].All
	_ = replicated.MapAt[V].Changes
	_ = replicated.MapAt[V].Delete
	_ = replicated.MapAt[V].DeleteAt
	_ = replicated.MapAt[V].Get
	_ = replicated.MapAt[V].GetAt
	_ = replicated.MapAt[V].Set
	_ = replicated.MapAt[V].SetAt
	_ = replicated.MapAt[V]{}
	var _ func() iter.Seq2[string, V] = new(replicated.MapAt[V]).All
	var _ func(context.Context) iter.Seq[replicated.Change[V]] = new(replicated.MapAt[V]).Changes
	var _ func(context.Context, replicated.Level, string) (V, bool, error) = new(replicated.MapAt[V]).GetAt
	var _ func(context.Context, replicated.Level, string) error = new(replicated.MapAt[V]).DeleteAt
	var _ func(context.Context, replicated.Level, string, V) error = new(replicated.MapAt[V]).SetAt
	var _ func(string) (V, bool) = new(replicated.MapAt[V]).Get
	var _ func(string) error = new(replicated.MapAt[V]).Delete
	var _ func(string, V) error = new(replicated.MapAt[V]).Set
	_ = replicated.Map[V].At
	_ = replicated.Map[V]{}
	var _ func(*clusterd.Node) replicated.MapAt[V] = new(replicated.Map[V]).At
	var _ func(string) replicated.Map[V] = replicated.NewMap[V]
	var _ func(string, func(a V, b V) V) replicated.Map[V] = replicated.NewMerged[V]
}
