package typed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
)

// Application is the typed kinds of one node, with their handlers. entity.Config describes the limits.
type Application struct {
	Kinds                      map[string]*Kind // by stored name
	MaxHandlers, MaxQueueBytes int
	MaxHeldReads               int
	MaxCrashes                 int
	TurnTimeout, AbandonAfter  time.Duration
	IgnoreMissingTypes         bool
	Projections                map[string]*Projection // by name
	MaxFeedBytes               int
	CacheBytes                 int64
	// UserKinds holds the stored names of the kinds that are not built in.
	UserKinds []string
	// NoHandlers is set if the program has no handler, job or projection of its own.
	NoHandlers bool
	// ShardCap, if not 0, replaces the caps on the tasks, sends and timers of a shard, for a test.
	ShardCap int
	// CommitAllEvents puts events into commands even if nothing stores them, for a test kit.
	CommitAllEvents bool
	// NoReminderTimer keeps limits from committing a tick every minute, for a test kit. It loses no records, and
	// may repeat a test for each commit.
	NoReminderTimer bool
	// Development lets the node become ready although the program lacks stored kinds, methods or events.
	Development bool
	// RunIfRefused lets a program write although it cannot read the stored types, for a test kit.
	RunIfRefused bool
	// Intercept, if not nil, receives the publications of turns instead of package pubsub.
	Intercept func(topic string, message any)
	// StartFailed, if not nil, is called if the node fails to start after the application was installed.
	StartFailed func()
}

// Kind is a typed kind.
type Kind struct {
	Name        string             // the stored name, with shardstate.TypedPrefix
	Methods     map[string]*Method // by name and by alias
	Versions    []int              // the state versions that this program reads; it writes the first
	Events      []string           // the names and aliases of its events
	KeyTTL      time.Duration      // 0 means the backend's default
	ExpireAfter time.Duration      // 0 means never
	History     int                // the events that each entity keeps, or shardstate.KeepAll
	Unhosted    bool               // the program lacks this kind
	// PurgeOnDelete means that a deletion or an expiry removes all parts of an entity.
	PurgeOnDelete bool
	// Guarded means that only methods with a guard accept calls, and only the events of EventGuards are visible.
	Guarded     bool
	EventGuards []EventGuard
	// Init runs for each of the ids in Always whenever its shard gets a primary.
	Init   *Method
	Always []string
	// DecodeState and DecodeEvent return stored protobuf data for display. They may be nil.
	DecodeState func(stored []byte) (any, error)
	DecodeEvent func(*durablepb.FeedEntry) (any, error)
	// Editors convert the states of each of the Versions for an operator.
	Editors map[int]Editor
	Maps    map[string]*Map // by name
	Indexes []*Index
	// Subjects are the types of its states, requests, results, events and items.
	Subjects []*shape.Subject
}

// Editor converts between the data of a state, without its version, and JSON.
type Editor interface {
	ToJSON(data []byte) ([]byte, error)
	// FromJSON fails unless the text fits the state's type exactly.
	FromJSON(text []byte) ([]byte, error)
}

// Method is a handler.
type Method struct {
	Name string
	Role Role
	// Run handles a turn. Its effects are discarded unless the outcome is OK.
	Run func(*Turn) *durablepb.Outcome
	// Guard, if not nil, runs before each call.
	Guard Guard
	// SeesIdentity means that the outcome of a query may depend on its caller's identity.
	SeesIdentity bool
	// ReadsShard means that a query needs all acknowledged changes in Turn.Shard.
	ReadsShard bool
	// Task is set if the method is a task. Run then handles the task's outcome.
	Task *Task
}

// IsBuiltIn reports whether the method is Pando's own. Declared names cannot contain '$'.
func (m *Method) IsBuiltIn() bool { return strings.HasPrefix(m.Name, "$") }

// WakeMethod is the timer with which package saved starts an in-memory entity.
const WakeMethod = "saved.wake"

// MayCrash reports whether the method has a handler of the program's, which may be what has crashed a process.
func (m *Method) MayCrash() bool { return !m.IsBuiltIn() && m.Name != WakeMethod }

// DependsOnProgram reports whether the program's code or settings decide what the method changes.
func (m *Method) DependsOnProgram() bool {
	return !m.IsBuiltIn() || m.Name == RewriteMethod || m.Name == ReindexMethod || m.Name == expireMethod
}

// Role says how a method may be invoked.
type Role uint8

// The roles.
const (
	Internal Role = iota // only by the runtime
	Write                // by calls, timers and sends
	Query                // by calls that store nothing
)

// Task is work outside an entity.
type Task struct {
	// Attempt tries the work once. A FAILED outcome is retried.
	Attempt                     func(ctx context.Context, sys *actor.System, id string, in *durablepb.Invocation) *durablepb.Outcome
	MaxConcurrent               int
	AttemptTimeout, GiveUpAfter time.Duration
	Limit                       *Limit // may be nil
	// ByID replaces the function and the times for some entities.
	ByID map[string]*Task
}

// Methods that every kind has.
const (
	DeleteMethod = "$delete"
	expireMethod = "$expire"
	// unparkTimerMethod resumes or removes a parked timer.
	unparkTimerMethod = "$unpark-timer"
	// unhandledMethod receives the failure of a send that has no fallback.
	unhandledMethod = "$unhandled"
)

// JobKind is a built-in kind with one entity per scheduled job.
const JobKind = shardstate.TypedPrefix + "pando.job"

// ShardKind is a built-in kind with one entity per shard, whose methods concern the whole shard.
const ShardKind = shardstate.TypedPrefix + "pando.shard"

// Methods of [ShardKind]. The queries take a List and return a Page. The others take the id of a
// parked send.
const (
	ListQuery     = "list"
	ParkedQuery   = "parked"
	NamesQuery    = "names"
	RetryMethod   = "retry"
	DiscardMethod = "discard"
)

// NewKind returns a kind that has only the built-in methods.
func NewKind(storedName string) *Kind {
	k := &Kind{Name: storedName, Methods: map[string]*Method{}}
	k.Add(newDeleteMethod())
	k.Add(newEraseHistoryMethod())
	k.Add(&Method{Name: InspectQuery, Role: Query, Run: (*Turn).inspect})
	k.Add(&Method{Name: EventsQuery, Role: Query}) // the runtime calls Turn.ReadEvents
	k.Add(&Method{Name: expireMethod, Run: (*Turn).expire})
	k.Add(&Method{Name: unparkTimerMethod, Run: (*Turn).unparkTimer})
	k.Add(&Method{Name: unhandledMethod, Run: (*Turn).parkOriginal})
	k.Add(&Method{Name: GrantMethod, Run: (*Turn).Granted})
	k.addPurgeMethods()
	k.addRepairMethods()
	k.addIndexMethods()
	return k
}

// UnhostedKind stands in for a kind that the program lacks. Its entities can only be deleted, purged or repaired.
func UnhostedKind(storedName string) *Kind {
	k := &Kind{Name: storedName, Unhosted: true, Methods: map[string]*Method{}}
	k.Add(newDeleteMethod())
	k.Add(newEraseHistoryMethod())
	k.Add(&Method{Name: GrantMethod, Run: (*Turn).Granted})
	k.addPurgeMethods()
	k.addRepairMethods()
	k.addIndexMethods()
	return k
}

func newDeleteMethod() *Method {
	return &Method{Name: DeleteMethod, Role: Write, Run: func(t *Turn) *durablepb.Outcome { t.Delete(); return OK(nil) }}
}

// Add adds a method under its name.
func (k *Kind) Add(m *Method) { k.Methods[m.Name] = m }

// IsJob reports whether an entity of the kind is a job of this program.
func (k *Kind) IsJob(id string) bool { return slices.Contains(k.Always, id) }

// DeclaredName returns the name under which a stored kind was declared.
func DeclaredName(kind string) string { return strings.TrimPrefix(kind, shardstate.TypedPrefix) }

// MaxCallTime is the longest time for which a call is retried.
const MaxCallTime = time.Minute

// StoreFailedCode marks the refusal of a turn that could not read from its store, or reach it.
const StoreFailedCode = "$store-failed"

// DiskFullCode marks a refusal for lack of disk space.
const DiskFullCode = "$disk-full"

// MemoryFullCode marks a refusal because a node has reached its memory limit.
const MemoryFullCode = "$memory-full"

// HeldReadsFullCode marks the refusal of a node that holds as many reads as it may.
const HeldReadsFullCode = "$held-reads-full"

// OK returns a successful outcome.
func OK(result []byte) *durablepb.Outcome {
	return &durablepb.Outcome{Status: durablepb.Outcome_OK, Result: result}
}

// Errorf returns an unsuccessful outcome. Its text is cut to a size and form that can be stored.
func Errorf(status durablepb.Outcome_Status, format string, args ...any) *durablepb.Outcome {
	text := proclimit.Shorten(fmt.Sprintf(format, args...))
	return &durablepb.Outcome{Status: status, Text: strings.ReplaceAll(text, "\x00", "\uFFFD")}
}

// Failed returns the outcome of a handler that has failed.
func Failed(err error) *durablepb.Outcome { return Errorf(durablepb.Outcome_FAILED, "%v", err) }

// BadCallCode marks a failure that the arguments of a call have caused.
const BadCallCode = "$bad-call"

// ErrKeyReused is the cause of a [BadCall]. It shares that code, so callers recognize it by its text, which
// must not change.
var ErrKeyReused = errors.New("the idempotency key was already used for a different request")

// IsKeyReused reports whether [ErrKeyReused] has caused an outcome.
func IsKeyReused(o *durablepb.Outcome) bool {
	return o.GetCode() == BadCallCode && o.Text == ErrKeyReused.Error()
}

// BadCall returns such a failure.
func BadCall(err error) *durablepb.Outcome {
	outcome := Failed(err)
	outcome.Code = BadCallCode
	return outcome
}

// Refused returns the outcome of an attempt that may be repeated.
func Refused(format string, args ...any) *durablepb.Outcome {
	return Errorf(durablepb.Outcome_REFUSED, format, args...)
}

// storeFailed returns a refusal with StoreFailedCode.
func storeFailed(format string, args ...any) *durablepb.Outcome {
	outcome := Refused(format, args...)
	outcome.Code = StoreFailedCode
	return outcome
}

// CheckName returns an error unless a program may declare this name.
func CheckName(name string) error {
	const allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_."
	if name == "" || len(name) > 48 || strings.TrimLeft(name, allowed) != "" {
		return fmt.Errorf("name %.60q: want 1 to 48 letters, digits, '-', '_' or '.'", name)
	}
	return nil
}

// CheckText returns an error unless an id, a key or the name of a timer can be stored.
func CheckText(what, text string) error {
	const maxBytes = 512
	if text == "" || len(text) > maxBytes || !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return fmt.Errorf("%s %.40q: want 1 to %d bytes of UTF-8 without NUL", what, text, maxBytes)
	}
	return nil
}

// Installer is a service that can host typed kinds in addition to its own.
type Installer interface {
	InstallTyped(*clusterd.Node, *Application) error
}
