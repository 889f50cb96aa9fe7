package recipes

import (
	"context"
	"regexp"

	"github.com/pando-go/pando/clusterd/entity"
)

// User has a permanent ID, and a name that can change.
type User struct {
	Name   string
	Wanted string // the name whose claim awaits its answer
}

// Name has the unique text as its ID.
type Name struct{ Owner string }

var (
	Users   = entity.Define[User]("user")
	Rename  = entity.NewCommand[string](Users, "rename")
	Answer  = entity.NewCommand[bool](Users, "answer")
	GetUser = entity.NewQuery[entity.None, User](Users, "get")

	Names   = entity.Define[Name]("name")
	Claim   = entity.NewCommand[string](Names, "claim")
	Release = entity.NewCommand[string](Names, "release")
	Owner   = entity.NewQuery[entity.None, string](Names, "owner")

	ErrName  = entity.NewError("invalid_name")
	ErrBusy  = entity.NewError("busy")
	ErrTaken = entity.NewError("taken")

	validName = regexp.MustCompile(`^[a-z0-9_]{1,40}$`)
)

func rename(c *entity.Context[User], name string) error {
	switch {
	case !validName.MatchString(name):
		return ErrName
	case c.State.Wanted != "":
		return ErrBusy
	case name != c.State.Name:
		c.State.Wanted = name
		Claim.Send(c, name, c.ID)
	}
	return nil
}

func claim(c *entity.Context[Name], user string) error {
	if c.State.Owner == "" {
		c.State.Owner = user
	}
	Answer.Send(c, user, c.State.Owner == user)
	return nil
}

func answer(c *entity.Context[User], granted bool) error {
	u := c.State
	if granted {
		if u.Name != "" {
			Release.Send(c, u.Name, c.ID)
		}
		u.Name = u.Wanted
	}
	u.Wanted = ""
	if u.Name == "" {
		c.Delete() // the registration has failed
	}
	return nil
}

func release(c *entity.Context[Name], user string) error {
	if c.State.Owner == user {
		c.Delete()
	}
	return nil
}

var nameHandlers = []entity.Handler{
	Rename.Handle(rename), Claim.Handle(claim), Answer.Handle(answer), Release.Handle(release),
	GetUser.Handle(func(u *User, _ entity.None) (User, error) { return *u, nil }),
	Owner.Handle(func(n *Name, _ entity.None) (string, error) { return n.Owner, nil }),
}

// setName registers or renames a user, and waits for the outcome.
func setName(ctx context.Context, via entity.Caller, id, name string, opts ...entity.CallOption) (User, error) {
	if err := Rename.Call(ctx, via, id, name, opts...); err != nil {
		return User{}, err
	}
	u, err := GetUser.Wait(ctx, via, id, entity.None{}, func(u User) bool { return u.Wanted != name })
	if err == nil && u.Name != name {
		err = ErrTaken
	}
	return u, err
}
