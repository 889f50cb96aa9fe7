package actor

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
)

// protoactor keeps what its options set in unexported fields of pa.Props, where only its
// own context finds it. These read them, for actors that run on this package's cells.
var (
	producerOf   = propsField[pa.ProducerWithActorSystem]("producer")
	mailboxOf    = propsField[pa.MailboxProducer]("mailboxProducer")
	dispatcherOf = propsField[pa.Dispatcher]("dispatcher")
	strategyOf   = propsField[pa.SupervisorStrategy]("supervisionStrategy")
	receiversOf  = propsField[[]pa.ReceiverMiddleware]("receiverMiddleware")
	sendersOf    = propsField[[]pa.SenderMiddleware]("senderMiddleware")
	spawnersOf   = propsField[[]pa.SpawnMiddleware]("spawnMiddleware")
	decoratorsOf = propsField[[]pa.ContextDecorator]("contextDecorator")
	initsOf      = propsField[[]func(pa.Context)]("onInit")
)

// unreadProps has the fields of pa.Props that no getter reads, and the getters without a field. It is
// empty with the supported version of protoactor, once the getters exist.
var unreadProps = func() map[string]bool {
	// These are derived from other fields, or concern only protoactor's own spawner.
	unused := []string{"spawner", "guardianStrategy", "receiverMiddlewareChain", "senderMiddlewareChain", "spawnMiddlewareChain", "contextDecoratorChain"}
	names := map[string]bool{}
	for f := range reflect.TypeFor[pa.Props]().Fields() {
		if !slices.Contains(unused, f.Name) {
			names[f.Name] = true
		}
	}
	return names
}()

// warnOfUnreadProps logs that another version of protoactor may have options that are ignored.
func (s *System) warnOfUnreadProps() {
	if len(unreadProps) > 0 {
		s.throttled.Warn("some options of Props are ignored with this version of protoactor-go",
			"fields", strings.Join(slices.Sorted(maps.Keys(unreadProps)), " "),
			"remedy", "pass the options to actor.Props or actor.CellProps instead, or use the version in Pando's go.mod")
	}
}

// propsField returns a getter for a field of pa.Props. If another version of protoactor has no
// field of that name and type, the getter returns zero.
func propsField[T any](name string) func(*pa.Props) T {
	f, ok := reflect.TypeFor[pa.Props]().FieldByName(name)
	if !ok || f.Type != reflect.TypeFor[T]() {
		unreadProps[name] = true
		return func(*pa.Props) (none T) { return none }
	}
	delete(unreadProps, name)
	return func(p *pa.Props) T {
		return *(*T)(reflect.ValueOf(p).Elem().FieldByIndex(f.Index).Addr().UnsafePointer())
	}
}

// optionsFromProps translates protoactor's options into those of this package.
func optionsFromProps(p *pa.Props) (opts []SpawnOption) {
	if m := mailboxOf(p); m != nil {
		opts = append(opts, WithMailbox(m))
	}
	if d := dispatcherOf(p); d != nil {
		opts = append(opts, WithDispatcher(d))
	}
	if s := strategyOf(p); s != nil {
		opts = append(opts, WithStrategy(s))
	}
	opts = append(opts, optionIfAny(receiversOf(p), WithReceiverMiddleware)...)
	opts = append(opts, optionIfAny(sendersOf(p), WithSenderMiddleware)...)
	opts = append(opts, optionIfAny(spawnersOf(p), WithSpawnMiddleware)...)
	opts = append(opts, optionIfAny(decoratorsOf(p), WithContextDecorator)...)
	return append(opts, optionIfAny(initsOf(p), WithOnInit)...)
}

// optionIfAny returns the option for a list, or none if the list is empty.
func optionIfAny[T any](list []T, with func(...T) SpawnOption) []SpawnOption {
	if len(list) == 0 {
		return nil
	}
	return []SpawnOption{with(list...)}
}

// propsFor makes Props that this package spawns: with spawn, unless protoactor's options
// have named a producer.
func propsFor(opts []SpawnOption, spawn func(s *System, id string, parent *pa.PID, p *spawnConfig) (*pa.PID, error)) *pa.Props {
	return (&pa.Props{}).Configure(pa.WithSpawnFunc(
		func(ps *pa.ActorSystem, id string, props *pa.Props, parent pa.SpawnerContext) (*pa.PID, error) {
			s := systemOf(ps)
			if s == nil {
				return nil, errNoSystem
			}
			s.propsChecked.Do(s.warnOfUnreadProps)
			p := s.spawnConfig(append(opts[:len(opts):len(opts)], optionsFromProps(props)...))
			if producer := producerOf(props); producer != nil {
				return s.spawnUntyped(id, parent.Self(), producer, p)
			}
			return spawn(s, id, parent.Self(), p)
		}))
}
