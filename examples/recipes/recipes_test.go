package recipes

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// withCrashes runs a test with a crash before and after each commit, and checks that no send has failed.
func withCrashes(t *testing.T, handlers []entity.Handler, test func(*entitytest.Kit)) {
	entitytest.RunWithCrashes(t, func() []entity.Handler { return handlers }, func(k *entitytest.Kit) {
		test(k)
		for p, err := range entity.Parked(k.Context(), k) {
			k.Errorf("parked: %v, %v", p, err)
		}
	})
}

func wantError(k *entitytest.Kit, got, want error) {
	if k.Helper(); !errors.Is(got, want) {
		k.Fatalf("got error %v, want %v", got, want)
	}
}

// wantNames checks that exactly these names are reserved, and that the users agree with them.
func wantNames(k *entitytest.Kit, want ...string) {
	k.Helper()
	k.Advance(time.Minute)
	var reserved, used []string
	for name, err := range Names.IDs(k.Context(), k, "") {
		wantError(k, err, nil)
		reserved = append(reserved, name)
	}
	for u, err := range Users.List(k.Context(), k) {
		wantError(k, err, nil)
		used = append(used, u.State.Name)
		if owner, err := Owner.Call(k.Context(), k, u.State.Name, entity.None{}); owner != u.ID || u.State.Wanted != "" {
			k.Errorf("user %v: the name belongs to %q, %v", u, owner, err)
		}
	}
	slices.Sort(used)
	if !slices.Equal(reserved, want) || !slices.Equal(used, want) {
		k.Errorf("got %q reserved and %q used, want %q", reserved, used, want)
	}
}

func TestNamesFollowTheirUsers(t *testing.T) {
	withCrashes(t, nameHandlers, func(k *entitytest.Kit) {
		set := func(user, name string, want error) {
			k.Helper()
			_, err := setName(k.Context(), k, user, name)
			wantError(k, err, want)
		}
		set("1", "ada", nil)
		set("1", "ada", nil)
		set("2", "Ada", ErrName)
		set("2", "ada", ErrTaken)
		set("1", "eve", nil)
		set("1", "ada", nil) // its release may still be on the way
		wantNames(k, "ada")
		wantError(k, Rename.Call(k.Context(), k, "2", "eve"), nil) // this caller does not wait
		wantNames(k, "ada", "eve")
		set("2", "ada", ErrTaken)
		wantNames(k, "ada", "eve")
	})
}

func TestOneOfManyGetsAName(t *testing.T) {
	withCrashes(t, nameHandlers, func(k *entitytest.Kit) {
		var users sync.WaitGroup
		errs := make([]error, 3)
		for i := range errs {
			users.Go(func() { _, errs[i] = setName(k.Context(), k, fmt.Sprint(i), "ada") })
		}
		users.Wait()
		errs = slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, ErrTaken) })
		if len(errs) != 1 || errs[0] != nil {
			k.Errorf("got %v besides ErrTaken, want one success", errs)
		}
		wantNames(k, "ada")
	})
}

var sessionRoutes = []entityhttp.Route{
	entityhttp.Call("POST /login", 200, func(ctx context.Context, via entity.Caller, _ string, _ entity.None, _ ...entity.CallOption) (string, error) {
		return signIn(ctx, via, "ada")
	}),
	entityhttp.Call("POST /logout", 204, func(ctx context.Context, via entity.Caller, _ string, _ entity.None, _ ...entity.CallOption) (string, error) {
		return "", signOut(ctx, via)
	}),
	entityhttp.Read("GET /me", func(_ context.Context, _ entity.Caller, id string, _ entity.None) (string, error) { return id, nil }),
}

func TestSessions(t *testing.T) {
	withCrashes(t, sessionHandlers, func(k *entitytest.Kit) {
		h, err := entityhttp.Config{Identify: identify(k)}.Handler(k, sessionRoutes...)
		wantError(k, err, nil)
		want := func(status int, method, path, token string) string {
			k.Helper()
			w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, nil)
			r.Header.Set("Authorization", "Bearer "+token)
			if h.ServeHTTP(w, r); w.Code != status {
				k.Fatalf("%s: got %d %s, want %d", path, w.Code, w.Body, status)
			}
			return strings.Trim(w.Body.String(), "\"\n")
		}
		laptop, phone := want(200, "POST", "/login", ""), want(200, "POST", "/login", "")
		want(204, "POST", "/logout", laptop)
		for _, token := range []string{laptop, "", sessionID(phone)} {
			want(401, "GET", "/me", token)
		}
		k.Advance(29 * 24 * time.Hour)
		if got := want(200, "GET", "/me", phone); got != "ada" {
			k.Errorf("got user %q, want ada", got)
		}
		k.Advance(3 * 24 * time.Hour)
		want(401, "GET", "/me", phone)
	})
}

func TestTagsFollowTheirArticles(t *testing.T) {
	withCrashes(t, tagHandlers, func(k *entitytest.Kit) {
		put := func(id, title string, tags ...string) error {
			return Save.Call(k.Context(), k, id, Article{title, tags})
		}
		wantNewest := func(tag, want string) {
			k.Helper()
			k.Advance(time.Minute)
			got, err := Browse.Call(k.Context(), k, tag, entity.Span[string]{Limit: 1, Reverse: true})
			if err != nil || fmt.Sprint(got) != want {
				k.Errorf("tag %s: got %v, %v, want %s", tag, got, err, want)
			}
		}
		wantError(k, errors.Join(put("1", "A", "go", "sql"), put("2", "B", "go", "go")), nil)
		wantError(k, put("3", "C", "go", "{x}"), ErrArticle)
		wantNewest("go", "{[{2 B}] 2}")
		wantError(k, errors.Join(put("1", "D", "go"), Remove.Call(k.Context(), k, "2", entity.None{})), nil)
		wantNewest("go", "{[{1 D}] 1}")
		wantNewest("sql", "{[] 0}")
	})
}
