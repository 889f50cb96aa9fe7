package actor

import (
	"log/slog"
	"reflect"
	"strings"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"
)

// TestPropsGetters fails if protoactor renames a private field that this package reads, changes its
// type, or stores the option elsewhere.
func TestPropsGetters(t *testing.T) {
	checkGetter(t, producerOf, pa.WithFunc(func(pa.Context) {}))
	checkGetter(t, mailboxOf, pa.WithMailbox(pa.Unbounded()))
	checkGetter(t, dispatcherOf, pa.WithDispatcher(pa.NewDefaultDispatcher(1)))
	checkGetter(t, strategyOf, pa.WithSupervisor(pa.DefaultSupervisorStrategy()))
	checkGetter(t, receiversOf, pa.WithReceiverMiddleware(func(next pa.ReceiverFunc) pa.ReceiverFunc { return next }))
	checkGetter(t, sendersOf, pa.WithSenderMiddleware(func(next pa.SenderFunc) pa.SenderFunc { return next }))
	checkGetter(t, spawnersOf, pa.WithSpawnMiddleware(func(next pa.SpawnFunc) pa.SpawnFunc { return next }))
	checkGetter(t, decoratorsOf, pa.WithContextDecorator(func(next pa.ContextDecoratorFunc) pa.ContextDecoratorFunc { return next }))
	checkGetter(t, initsOf, pa.WithOnInit(func(pa.Context) {}))
}

func TestUnreadPropsAreLoggedOnce(t *testing.T) {
	spawnTwice := func() string {
		var log strings.Builder
		sys, err := NewSystem(Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		if err != nil {
			t.Fatal(err)
		}
		defer sys.Close(t.Context())
		for range 2 {
			sys.Proto().Root.Spawn(CellFunc(func(pa.Context) {}))
		}
		return log.String()
	}
	if log := spawnTwice(); log != "" {
		t.Errorf("with the supported version, the log has:\n%s", log)
	}
	defer clear(unreadProps)
	propsField[int]("onInit")      // its type has changed
	propsField[int]("supervision") // it was renamed
	if log := spawnTwice(); strings.Count(log, "\n") != 1 || !strings.Contains(log, `fields="onInit supervision"`) {
		t.Errorf("want one line that names both fields, got:\n%s", log)
	}
}

func checkGetter[T any](t *testing.T, get func(*pa.Props) T, option pa.PropsOption) {
	t.Helper()
	if got := get(new(pa.Props).Configure(option)); reflect.ValueOf(&got).Elem().IsZero() {
		t.Errorf("cannot read the %v that an option has set in pa.Props", reflect.TypeFor[T]())
	}
}

// TestProtoactorFields fails if the fields of a struct change that this package translates or builds
// by itself. optionsFromProps would ignore a new option. smallProto would leave a new field zero, or
// share it among systems.
func TestProtoactorFields(t *testing.T) {
	for typ, want := range map[reflect.Type]string{
		reflect.TypeFor[pa.Props](): "spawner producer mailboxProducer guardianStrategy supervisionStrategy dispatcher " +
			"receiverMiddleware senderMiddleware spawnMiddleware receiverMiddlewareChain senderMiddlewareChain " +
			"spawnMiddlewareChain contextDecorator contextDecoratorChain onInit",
		reflect.TypeFor[pa.ActorSystem]():          "ProcessRegistry Root EventStream Guardians DeadLetter Extensions Config ID stopper logger",
		reflect.TypeFor[pa.ProcessRegistryValue](): "SequenceID ActorSystem Address LocalPIDs RemoteHandlers",
		reflect.TypeFor[pa.SliceMap]():             "LocalPIDs",
	} {
		var names []string
		for field := range typ.Fields() {
			names = append(names, field.Name)
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%v: got fields %q, want %q", typ, got, want)
		}
	}
}
