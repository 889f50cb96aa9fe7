package entitytest

import (
	"context"
	"fmt"
	"sync"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Deploy is like [Kit.Crash] without downtime, and restarts with other handlers. Use it to test a migration
// and its rollback.
//
// It returns an error if a node with these handlers would not become ready, because they cannot read the
// stored data. They run nevertheless, whereas a real node with a changed or renamed field would answer only
// queries. Handlers with which a node would not even start end the test, as they do in [Run].
//
// Like a new process, the new program has its own [Kit.System]. The previous one is closed, which stops its
// actors and its unfinished calls.
func (k *Kit) Deploy(handlers []entity.Handler) error {
	k.Helper()
	app, err := declare(handlers)
	if err != nil {
		k.Fatal(err)
	}
	synctest.Wait()
	k.stop()
	k.start(k.nextSystem(), app, k.store().Successor)
	if why := k.store().Runtime().Waiting(); why != "" {
		return fmt.Errorf("entitytest: a node would not be ready: %s", why)
	}
	return nil
}

// node is one deployment of a program.
type node struct {
	sys   *actor.System
	store *entities.Alone
}

// start runs a program, and waits until it has checked the stored types and is idle.
func (k *Kit) start(sys *actor.System, app *typed.Application, open func(entities.Config) (*entities.Alone, error)) {
	k.Helper()
	app.CommitAllEvents, app.NoReminderTimer, app.RunIfRefused = true, true, true
	for _, kind := range app.Kinds { // order: independent
		for _, index := range kind.Indexes {
			index.Program = fmt.Append(nil, sys.UID()) // each deployment stands for another executable
		}
	}
	app.Intercept = func(topic string, message any) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.published[topic] = append(k.published[topic], message)
	}
	var once sync.Once
	checked := make(chan struct{})
	store, err := open(entities.Config{
		System: sys, Log: proclimit.Logger(sys.Log()), Typed: app, MaxWait: time.Minute, SteadyClock: true, KeyTTL: entities.DiskKeyTTL,
		TypesChecked: func(bool) { once.Do(func() { close(checked) }) },
	})
	if err != nil {
		k.Fatal(err)
	}
	k.node.Store(&node{sys, store})
	store.Runtime().CheckStoredNames()
	<-checked
	synctest.Wait()
}

func (k *Kit) stop() {
	k.Helper()
	k.store().Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := k.System().Close(ctx); err != nil {
		k.Errorf("entitytest: stop the program: %v", err)
	}
}

// nextSystem returns a system like the current one, which package actortest has configured.
func (k *Kit) nextSystem() *actor.System {
	k.Helper()
	const throughput = 300
	previous := k.System()
	sys, err := actor.NewSystem(actor.Config{
		Name: previous.Name(), UID: previous.UID() + 1, Small: true, Dispatcher: pa.NewDefaultDispatcher(throughput), Logger: previous.Log(),
	})
	if err != nil {
		k.Fatal(err)
	}
	return sys
}

// declare checks handlers as a starting node does, and returns their program.
func declare(handlers []entity.Handler) (*typed.Application, error) {
	var b idleBackend
	err := entity.Host(&b, handlers...).Install(nil)
	return b.app, err
}

// idleBackend keeps a program without running it.
type idleBackend struct{ app *typed.Application }

func (b *idleBackend) InstallTyped(_ *clusterd.Node, app *typed.Application) error {
	b.app = app
	return nil
}
