package released

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
)

// shelf is the state of a typed entity that uses the features of protocol version 4.
type shelf struct{ Room, Title string }

var (
	shelves     = entity.Define[shelf]("shelf", entity.KeepFullHistory(), entity.KeyTTL(24*time.Hour))
	numbered    = entity.NewMap[int64, page](shelves, "numbered")
	named       = entity.NewMap[string, *text](shelves, "named")
	byRoom      = entity.NewIndex[string](shelves, "by-room")
	changeShelf = entity.NewCommand[[]string](shelves, "change")
	signShelf   = entity.NewMethod[entity.None, string](shelves, "sign")
	signed      = entity.NewEvent[string](shelves, "signed")
	lend        = entity.NewTask[string, entity.None](shelves, "lend") // its request is the key of its limit
	readItems   = entity.NewQuery[entity.None, string](shelves, "items")
)

// The kind price has three declarations, of which two cannot read the stored states.
type (
	price        struct{ Cents int }
	renamedPrice struct{ Amount int }
	retypedPrice struct{ Cents string }
)

// priceChange selects a declaration of the kind price.
type priceChange string

const (
	unchanged priceChange = ""
	renamed   priceChange = "renamed"
	retyped   priceChange = "retyped"
)

// refusedChanges returns the changes that the records of the release reveal.
func (app *typedApp) refusedChanges() (changes []priceChange) {
	if app != nil && app.hasShelves {
		changes = append(changes, renamed)
	}
	if app != nil && app.hasPurges {
		changes = append(changes, retyped)
	}
	return changes
}

var (
	setPrice        = entity.NewCommand[int](entity.Define[price]("price"), "set")
	setRenamedPrice = entity.NewCommand[int](entity.Define[renamedPrice]("price"), "set")
	setRetypedPrice = entity.NewCommand[int](entity.Define[retypedPrice]("price"), "set")
)

func (app *typedApp) shelfHandlers() []entity.Handler {
	if !app.hasShelves {
		return nil
	}
	return []entity.Handler{
		changeShelf.Handle(shelfScript),
		readItems.HandleView(describeItems),
		byRoom.Handle(func(_ string, s *shelf) (group, order, value string) { return s.Room, s.Title, s.Title }),
		signShelf.Handle(func(c *entity.Context[shelf], _ entity.None) (string, error) {
			user := entity.IdentityOf(c).Subject
			signed.Emit(c, user)
			c.State.Title += user
			return c.State.Title, nil
		}),
		lend.Handle(holdPermit, func(_ *entity.Context[shelf], _ string, _ entity.None, err error) error { return err },
			lend.Limit(1, func(_, key string) string { return key }), entity.AttemptTimeout(time.Hour)),
		app.priceHandler(),
	}
}

// shelfScript is like script for a shelf.
func shelfScript(c *entity.Context[shelf], commands []string) error {
	for _, command := range commands {
		verb, word, _ := strings.Cut(command, " ")
		number, _ := strconv.ParseInt(word, 10, 64) // only some verbs take a number
		switch verb {
		case "room":
			c.State.Room = word
		case "title":
			c.State.Title = word
		case "put-number":
			value, _ := numbered.Get(c, number)
			value.add("x")
			numbered.Put(c, number, value)
		case "delete-number":
			numbered.Delete(c, number)
		case "clear-numbers":
			numbered.Clear(c)
		case "put-name":
			named.Put(c, word, wrapperspb.String(strings.ToUpper(word)))
		case "lend":
			lend.Start(c, "loan", word)
		case "delete":
			c.Delete()
		default:
			return fmt.Errorf("unknown command %q", command)
		}
	}
	return nil
}

// describeItems returns the stored lengths of both maps, followed by their items.
func describeItems(v *entity.View[shelf], _ entity.None) (string, error) {
	all := fmt.Sprintf("%d+%d", numbered.Len(v), named.Len(v))
	for _, item := range numbered.Page(v, entity.Span[int64]{}) {
		all += fmt.Sprintf(" %d=%s", item.Key, strings.Join(item.Value.Words, ""))
	}
	for _, item := range named.Page(v, entity.Span[string]{}) {
		all += fmt.Sprintf(" %s=%s", item.Key, item.Value.GetValue())
	}
	return all, nil
}

// holdPermit adds its shelf to the page that is named after its key, and keeps its permit until dueTime.
func holdPermit(a *entity.Attempt, key string) (entity.None, error) {
	if err := addWord.Call(a, a, key, strings.TrimPrefix(a.ID, key), entity.Key(a.Key)); err != nil {
		return entity.None{}, err
	}
	select {
	case <-time.After(time.Until(dueTime)):
	case <-a.Done():
	}
	return entity.None{}, a.Err()
}

func (app *typedApp) priceHandler() entity.Handler {
	switch app.change {
	case retyped:
		return setRetypedPrice.Handle(func(*entity.Context[retypedPrice], int) error { return nil })
	case renamed:
		return setRenamedPrice.Handle(func(*entity.Context[renamedPrice], int) error { return nil })
	}
	return setPrice.Handle(func(c *entity.Context[price], cents int) error {
		c.State.Cents = cents
		return nil
	})
}
