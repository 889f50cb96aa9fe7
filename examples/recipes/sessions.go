package recipes

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Session has the hash of its token as its ID.
type Session struct{ User string }

var (
	Sessions = entity.Define[Session]("session", entity.ExpireAfter(30*24*time.Hour))
	Begin    = entity.NewCommand[string](Sessions, "begin")
	Who      = entity.NewQuery[entity.None, string](Sessions, "who")

	ErrNoSession = entity.NewError("no_session")
)

var sessionHandlers = []entity.Handler{
	Begin.Handle(func(c *entity.Context[Session], user string) error {
		c.State.User = user
		return nil
	}),
	Who.Handle(func(s *Session, _ entity.None) (string, error) {
		if s.User == "" {
			return "", ErrNoSession
		}
		return s.User, nil
	}),
}

func sessionID(token string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(token))) }

// signIn returns a new token. Call it once you have checked the user's password.
func signIn(ctx context.Context, via entity.Caller, user string) (token string, err error) {
	token = rand.Text()
	return token, Begin.Call(ctx, via, sessionID(token), user)
}

// signOut ends the session that identify has found.
func signOut(ctx context.Context, via entity.Caller) error {
	return Sessions.Delete(ctx, via, entity.IdentityOf(ctx).Claims["session"])
}

// identify returns a function for entityhttp.Config.Identify.
func identify(via entity.Caller) func(*http.Request) (entity.Identity, string, error) {
	return func(r *http.Request) (entity.Identity, string, error) {
		if r.Pattern == "POST /login" {
			return entity.Identity{}, "anonymous", nil
		}
		session := sessionID(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
		user, err := Who.Call(r.Context(), via, session, entity.None{})
		who := entity.Identity{Subject: user, Claims: map[string]string{"session": session}}
		return who, cmp.Or(r.PathValue("id"), user), err
	}
}
