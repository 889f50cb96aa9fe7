package released

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
)

// page is the state of a typed entity that collects words.
type page struct{ Words []string }

func (p *page) add(word string) string {
	p.Words = append(p.Words, word)
	return p.String()
}

func (p *page) String() string { return strings.Join(p.Words, " ") }

// edit is a request with several fields, so that its fingerprint depends on their canonical form.
type edit struct {
	Word   string
	Reject bool
	Tags   map[string]float64
}

var (
	pages      = entity.Define[page]("page", entity.Version(2), entity.KeyTTL(24*time.Hour))
	editPage   = entity.NewMethod[edit, string](pages, "edit")
	runScript  = entity.NewCommand[[]string](pages, "script")
	addWord    = entity.NewCommand[string](pages, "add")
	addLater   = entity.NewCommand[edit](pages, "add-later")
	addOrPark  = entity.NewCommand[string](pages, "add-or-park")
	bounce     = entity.NewFallback[edit](pages, "bounce")
	capitalize = entity.NewTask[string, string](pages, "capitalize")
	isPending  = entity.NewMethod[string, bool](pages, "pending")
	readPage   = entity.NewQuery[entity.None, string](pages, "read")

	// Labels have a protobuf state, and a JSON and a protobuf event.
	labels    = entity.Define[text]("label", entity.KeepHistory(2), entity.KeyTTL(24*time.Hour))
	setLabel  = entity.NewMethod[*text, *text](labels, "set")
	readLabel = entity.NewQuery[entity.None, string](labels, "read")
	replaced  = entity.NewEvent[*text](labels, "replaced")
	labeled   = entity.NewEvent[string](labels, "labeled")
	audit     = entity.NewProjection("audit")

	drafts    = entity.Define[page]("draft", entity.ExpireAfter(30*time.Minute))
	saveDraft = entity.NewMethod[string, string](drafts, "save")

	errEdit     = entity.NewError("edit_rejected")
	errNotReady = errors.New("postponed until the upgrade")
)

// typedApp is a program with typed entities. Before the upgrade some of its handlers fail or block, so
// that their work is still pending in the recorded data.
type typedApp struct {
	features
	upgraded bool
	change   priceChange
	stalled  atomic.Bool // whether the projections fail, which leaves records in the feeds

	mu     sync.Mutex
	events map[string][]string // the events that the projection has handled, by entity
	states map[string]string   // the latest state that it has handled
}

// features are the parts of typedApp that not all recorded data has.
type features struct {
	hasShelves bool // whether it uses the features of protocol version 4
	hasPurges  bool // whether it purges entities, and the types of its fields are recorded
	keepsEmpty bool // whether its purges have kept the empty replies
	hasSaved   bool // whether it has saved entities
}

var allFeatures = features{hasShelves: true, hasPurges: true, keepsEmpty: true, hasSaved: true}

// recordingApp returns the program with which the newest release writes its data.
func recordingApp() *typedApp {
	return &typedApp{features: allFeatures, events: map[string][]string{}, states: map[string]string{}}
}

// upgradedApp returns the program that opens the data of a release.
func upgradedApp(release string) *typedApp { return upgradedAppWith(releases[release].features) }

func upgradedAppWith(f features) *typedApp {
	app := recordingApp()
	app.features, app.upgraded = f, true
	return app
}

func (app *typedApp) handlers() []entity.Handler {
	return slices.Concat(app.pageHandlers(), app.labelHandlers(), app.shelfHandlers(), app.visitorHandlers(), app.savedHandlers(), []entity.Handler{
		saveDraft.Handle(func(c *entity.Context[page], word string) (string, error) { return c.State.add(word), nil }),
		entity.Job("nightly", "30 0 * * *", "UTC", func(a *entity.Attempt, planned time.Time) error {
			return addWord.Call(a, a, "job", planned.UTC().Format(time.Kitchen), entity.Key(a.Key))
		}),
	})
}

func (app *typedApp) pageHandlers() []entity.Handler {
	return []entity.Handler{
		editPage.Handle(func(c *entity.Context[page], e edit) (string, error) {
			if e.Reject && !app.upgraded { // afterwards, only a stored rejection rejects it
				return "", errEdit
			}
			return c.State.add(e.Word), nil
		}),
		runScript.Handle(script),
		addWord.Handle(func(c *entity.Context[page], word string) error {
			c.State.add(word)
			return nil
		}),
		addLater.Handle(func(c *entity.Context[page], e edit) error {
			if !app.upgraded {
				<-c.Done()
				return c.Err()
			}
			if e.Reject {
				return errEdit
			}
			c.State.add(e.Word)
			return nil
		}),
		addOrPark.Handle(func(c *entity.Context[page], word string) error {
			if !app.upgraded {
				return errEdit
			}
			c.State.add(word)
			return nil
		}),
		bounce.Handle(func(c *entity.Context[page], failed entity.FailedSend[edit]) error {
			c.State.add("bounced-" + failed.Request.Word)
			return nil
		}),
		capitalize.Handle(func(a *entity.Attempt, word string) (string, error) {
			// The word is added once only if all attempts have the same key.
			if err := addWord.Call(a, a, a.ID+"-attempts", word, entity.Key(a.Key)); err != nil || !app.upgraded {
				return "", errors.Join(err, errNotReady)
			}
			return strings.ToUpper(word), nil
		}, func(c *entity.Context[page], _, result string, err error) error {
			c.State.add(result)
			return err
		}),
		isPending.Handle(func(c *entity.Context[page], name string) (bool, error) { return c.Pending(name), nil }),
		readPage.Handle(func(p *page, _ entity.None) (string, error) { return p.String(), nil }),
	}
}

// script executes commands that consist of a verb and a word.
func script(c *entity.Context[page], commands []string) error {
	for _, command := range commands {
		switch verb, word, _ := strings.Cut(command, " "); verb {
		case "add":
			c.State.add(word)
		case "delete":
			c.Delete()
		case "every-40m":
			addWord.Every(c, word, 40*time.Minute, word)
		case "daily-0:50":
			addWord.Cron(c, word, "50 0 * * *", "UTC", word)
		case "at-downtime":
			addWord.At(c, word, downtime, word)
		case "at-due-time":
			addWord.At(c, word, dueTime, word)
		case "cancel":
			c.Cancel(word)
		case "send":
			addWord.Send(c, c.ID+"-delivered", word)
		case "send-unconfirmed": // is applied, but stays in the outbox if the next send to its receiver blocks
			addWord.Send(c, c.ID+"-pending", word)
		case "send-later":
			addLater.Send(c, c.ID+"-pending", edit{Word: word})
		case "send-bouncing":
			addLater.SendOr(c, c.ID+"-pending", edit{Word: word, Reject: true}, bounce)
		case "send-parked":
			addOrPark.Send(c, c.ID+"-parked", word)
		case "task":
			capitalize.Start(c, word, word)
		default:
			return fmt.Errorf("unknown command %q", command)
		}
	}
	return nil
}

func (app *typedApp) labelHandlers() []entity.Handler {
	return []entity.Handler{
		setLabel.Handle(func(c *entity.Context[text], label *text) (*text, error) {
			old := wrapperspb.String(c.State.Value)
			c.State.Value = label.Value
			replaced.Emit(c, old)
			labeled.Emit(c, label.Value)
			return old, nil
		}),
		readLabel.Handle(func(label *text, _ entity.None) (string, error) { return label.Value, nil }),
		audit.Handle(entity.OnEvent(labeled, func(_ *entity.Attempt, r entity.Record[string]) error {
			return app.project(func() {
				if !slices.Contains(app.events[r.ID], r.Value) { // a move may repeat a record
					app.events[r.ID] = append(app.events[r.ID], r.Value)
				}
			})
		}), entity.OnState(labels, func(_ *entity.Attempt, r entity.Record[*text]) error {
			return app.project(func() { app.states[r.ID] = r.Value.GetValue() })
		})),
	}
}

func (app *typedApp) project(update func()) error {
	if app.stalled.Load() {
		return errNotReady
	}
	app.mu.Lock()
	defer app.mu.Unlock()
	update()
	return nil
}
