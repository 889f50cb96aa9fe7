package banktest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file purges a customer in the middle of its enrollment, and gives its ID to another owner. Every step of an
// enrollment leaves a note with the owner's name in the customer, so work that outlives the purge is visible.

const formerOwner, nextOwner = "former", "next"

// The notes of an enrollment that is stalled, and those that its end adds.
var (
	earlyNotes = []string{"agent command", "agent method", "greet command", "greet method", "projection command", "projection method", "send", "verify command", "verify method"}
	lateNotes  = []string{"greet outcome", "greet progress", "verify outcome", "verify progress"}
)

var (
	errStalled  = errors.New("the registry is unavailable")
	errDeclined = entity.NewError("declined")

	// An agent has the ID of its customer and is never purged. Its state counts its unfinished tasks.
	agents       = entity.Define[int]("agent")
	briefAgent   = entity.NewCommand[string](agents, "brief")
	declineOffer = entity.NewCommand[string](agents, "decline")
	agentVisit   = entity.NewTask[string, entity.None](agents, "visit")
	openVisits   = entity.NewQuery[entity.None, int](agents, "open-visits")
	enrollments  = entity.NewProjection("enrollments")
)

// registry is the external system of enrollments.
type registry struct {
	stalled  atomic.Bool
	owners   sync.Map    // by ID, as the projection has seen them
	confused atomic.Bool // the projection got a later state before the purge of the former owner
}

func (g *registry) check() error {
	if g.stalled.Load() {
		return errStalled
	}
	return nil
}

// enrollment holds the declarations of that workflow for customers with the state S.
type enrollment[S any] struct {
	kind         *entity.Kind[S]
	enroll, note entity.Command[string, S]
	echo         entity.Method[string, string, S] // like note, with a result
	notes        entity.Query[entity.None, []string, S]
}

func newEnrollment[S any](k *entity.Kind[S]) enrollment[S] {
	return enrollment[S]{
		kind: k, enroll: entity.NewCommand[string](k, "enroll"), note: entity.NewCommand[string](k, "note"),
		echo: entity.NewMethod[string, string](k, "echo"), notes: entity.NewQuery[entity.None, []string](k, "notes"),
	}
}

func (e enrollment[S]) handlers(g *registry) []entity.Handler {
	notes, enrolled := entity.NewMap[string, bool](e.kind, "notes"), entity.NewEvent[string](e.kind, "enrolled")
	greet, verify := entity.NewTask[string, entity.None](e.kind, "greet"), entity.NewTask[string, string](e.kind, "verify")
	note := func(c *entity.Context[S], text string) error { notes.Put(c, text, true); return nil }
	return append(e.agentHandlers(g), e.projection(g, enrolled),
		e.note.Handle(note),
		e.echo.Handle(func(c *entity.Context[S], text string) (string, error) { return text, note(c, text) }),
		e.notes.HandleView(func(v *entity.View[S], _ entity.None) (all []string, _ error) {
			for _, item := range notes.Page(v, entity.Span[string]{}) {
				all = append(all, item.Key)
			}
			return all, nil
		}),
		e.enroll.Handle(func(c *entity.Context[S], owner string) error {
			greet.Start(c, "greet", owner)
			verify.Start(c, "verify", owner)
			enrolled.Emit(c, owner)
			briefAgent.Send(c, c.ID, owner)
			if owner == formerOwner {
				declineOffer.Send(c, c.ID, owner) // it is parked
			}
			return nil
		}),
		greet.Handle(
			func(a *entity.Attempt, owner string) (entity.None, error) {
				return entity.None{}, e.attempt(a, owner, "greet")
			},
			func(c *entity.Context[S], owner string, _ entity.None, _ error) error {
				return note(c, owner+" greet outcome")
			}),
		verify.Handle(
			func(a *entity.Attempt, owner string) (string, error) { return owner, e.attempt(a, owner, "verify") },
			func(c *entity.Context[S], _, owner string, _ error) error { return note(c, owner+" verify outcome") }),
	)
}

// attempt is a customer's own task. That of the former owner continues once it is cancelled.
func (e enrollment[S]) attempt(a *entity.Attempt, owner, task string) error {
	if err := e.callWithKeys(a, owner+" "+task); err != nil {
		return err
	}
	if owner == formerOwner {
		<-a.Done()
	}
	_ = e.note.Call(context.WithoutCancel(a), a, a.ID, owner+" "+task+" progress") // a purge refuses it
	return nil
}

// callWithKeys calls the customer without and with a result. Only the second call has to expect a purge.
func (e enrollment[S]) callWithKeys(a *entity.Attempt, source string) error {
	if err := e.note.Call(a, a, a.ID, source+" command", entity.Key(a.Key+"/note")); err != nil {
		return err
	}
	if _, err := e.echo.Call(a, a, a.ID, source+" method", entity.Key(a.Key+"/echo")); !errors.Is(err, entity.ErrPurged) {
		return err
	}
	return nil
}

func (e enrollment[S]) agentHandlers(g *registry) []entity.Handler {
	return []entity.Handler{
		briefAgent.Handle(func(c *entity.Context[int], owner string) error {
			*c.State++
			agentVisit.Start(c, "", owner)
			e.note.Send(c, c.ID, owner+" send")
			return nil
		}),
		agentVisit.Handle(func(a *entity.Attempt, owner string) (entity.None, error) {
			return entity.None{}, errors.Join(g.check(), e.callWithKeys(a, owner+" agent"))
		}, func(c *entity.Context[int], _ string, _ entity.None, err error) error { *c.State--; return err }),
		declineOffer.Handle(func(*entity.Context[int], string) error { return errDeclined }),
		openVisits.Handle(func(open *int, _ entity.None) (int, error) { return *open, nil }),
	}
}

func (e enrollment[S]) projection(g *registry, enrolled entity.Event[string, S]) entity.Handler {
	return enrollments.Handle(
		entity.OnEvent(enrolled, func(a *entity.Attempt, r entity.Record[string]) error {
			err := errors.Join(g.check(), e.callWithKeys(a, r.Value+" projection"))
			if err == nil {
				g.owners.Store(r.ID, r.Value)
			}
			return err
		}),
		entity.OnState(e.kind, func(_ *entity.Attempt, r entity.Record[*S]) error {
			if r.Value == nil {
				g.owners.Delete(r.ID)
			} else if owner, _ := g.owners.Load(r.ID); owner == formerOwner {
				g.confused.Store(true)
			}
			return nil
		}))
}

// enrollFormerOwner returns once all work has reached the customer for the first time. A purge does not stop
// sends and calls that arrive later.
func (r *routine) enrollFormerOwner(id string) {
	r.registry.stalled.Store(true)
	r.must(r.program.enroll.Call(r.T.Context(), r.anyCaller(), id, formerOwner, entity.Key("enroll")))
	r.must(r.echoFormerOwner(id))
	r.setLimit(id) // the projection lags behind this state
	r.await("the enrollment stalls", func() bool {
		got := r.notesOf(id)
		return r.hasParkedSend(id) && !slices.ContainsFunc(earlyNotes, func(note string) bool { return !slices.Contains(got, formerOwner+" "+note) })
	})
}

func (r *routine) echoFormerOwner(id string) error {
	_, err := r.program.echo.Call(r.T.Context(), r.anyCaller(), id, formerOwner, entity.Key("echo"))
	return err
}

// enrollNextOwner lets the work of both owners finish, and finds anything that is left of the former one.
func (r *routine) enrollNextOwner(id string) {
	ctx, cancel := context.WithTimeout(r.T.Context(), 3*time.Minute)
	defer cancel()
	r.setLimit(id)
	r.must(r.program.enroll.Call(ctx, r.anyCaller(), id, nextOwner))
	r.registry.stalled.Store(false)
	r.must(enrollments.WaitAll(ctx, r.anyCaller()))
	r.must(r.program.enroll.Call(ctx, r.anyCaller(), id, formerOwner, entity.Key("enroll"))) // it must not run
	if err := r.echoFormerOwner(id); !errors.Is(err, entity.ErrPurged) {
		r.fatalf("the former owner's key returns %v, want ErrPurged", err)
	}
	var want []string
	for _, note := range slices.Sorted(slices.Values(slices.Concat(earlyNotes, lateNotes))) {
		want = append(want, nextOwner+" "+note)
	}
	r.eventually(80*time.Second, func() error {
		open, err := openVisits.Call(ctx, r.caller(0), id, entity.None{})
		if got := r.notesOf(id); open > 0 || !slices.Equal(got, want) {
			return fmt.Errorf("got %d open visits and the notes %q, want none and %q", open, got, want)
		}
		return err
	})
	if r.hasParkedSend(id) {
		r.fatalf("the next owner of %s has inherited a parked send", id)
	}
	if r.registry.confused.Load() {
		r.fatalf("the projection got the next state of %s before its purge", id)
	}
}

func (r *routine) notesOf(id string) []string {
	notes, err := r.program.notes.Call(r.T.Context(), r.caller(0), id, entity.None{})
	r.must(err)
	return notes
}

func (r *routine) hasParkedSend(id string) (found bool) {
	for send, err := range entity.Parked(r.T.Context(), r.caller(0)) {
		r.must(err)
		found = found || send.FromID == id
	}
	return found
}
