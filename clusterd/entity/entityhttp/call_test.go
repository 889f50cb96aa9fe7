package entityhttp_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"google.golang.org/protobuf/types/known/typepb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

// postEach returns the result of each post, which is 0 for an empty one.
func postEach(ctx context.Context, via entity.Caller, id string, texts []string, opts ...entity.CallOption) (results []int, _ error) {
	for _, text := range texts {
		n, err := post.Call(ctx, via, id, note{text}, opts...)
		if err != nil && !errors.Is(err, errEmpty) {
			return nil, err
		}
		results = append(results, n)
	}
	return results, nil
}

func TestKeyCoversEveryWriteOfAFunction(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		key := "Idempotency-Key: " + strings.Repeat("k", 512)
		s.want(201, "1", "POST /boards/resumed", hello, key) // the first write has the key itself
		for range 2 {
			s.want(200, "[1,2]", "POST /each/different", `["a","b"]`, key)
			s.want(200, "[1,2,3]", "POST /each/equal", `["a","a","a"]`, key)
			s.want(200, "[0,1,0,2]", "POST /each/rejected", `["","a","","b"]`, key)
			s.want(200, "[1,2]", "POST /each/resumed", `["hello","b"]`, key)
		}
		s.want(422, "key_reused", "POST /each/different", `["a","c"]`, key)
		s.want(422, "key_reused", "POST /each/rejected", `["","c"]`, key)
		s.want(200, "[3,4]", "POST /each/different", `["a","b"]`, key, "User: bob")
	}, entityhttp.Call("POST /each/{id}", 200, postEach))
}

func TestKeyCoversConcurrentWrites(t *testing.T) {
	postFive := func(ctx context.Context, via entity.Caller, id string, n note, opts ...entity.CallOption) (entity.None, error) {
		var wg sync.WaitGroup
		errs := make([]error, 5)
		for i := range errs {
			wg.Go(func() { _, errs[i] = post.Call(ctx, via, id, n, opts...) })
		}
		wg.Wait()
		return entity.None{}, errors.Join(errs...)
	}
	run(t, entityhttp.Config{}, func(s site) {
		for range 2 {
			s.want(204, "", "POST /five/b", hello, "Idempotency-Key: k")
			s.want(200, "5", "GET /boards/b", "")
		}
	}, entityhttp.Call("POST /five/{id}", 204, postFive))
}

func TestWriteThatIsRetriedAfterADenialKeepsItsKey(t *testing.T) {
	insist := func(ctx context.Context, via entity.Caller, id string, n note, opts ...entity.CallOption) (int, error) {
		if notes, err := post.Call(ctx, via, id, n, opts...); !errors.Is(err, errBanned) {
			return notes, err
		}
		if err := ban.Call(entity.WithIdentity(ctx, entity.Identity{Subject: "ada"}), via, id, ""); err != nil {
			return 0, err
		}
		return post.Call(ctx, via, id, n, opts...)
	}
	run(t, entityhttp.Config{}, func(s site) {
		s.want(204, "", "DELETE /boards/b/users?value=bob", "")
		for range 2 {
			s.want(200, "1", "POST /insist/b", hello, "Idempotency-Key: k", "User: bob")
		}
	}, entityhttp.Call("POST /insist/{id}", 200, insist))
}

// echoRoute responds with its request.
func echoRoute[Req any](pattern string) entityhttp.Route {
	return entityhttp.Call(pattern, 200, func(_ context.Context, _ entity.Caller, _ string, req Req, _ ...entity.CallOption) (Req, error) {
		return req, nil
	})
}

type cartLine struct {
	ID    string `json:",omitempty"`
	Line  int
	Token string `json:"access_token,omitempty"`
}

var wildcardRoutes = []entityhttp.Route{
	echoRoute[cartLine]("DELETE /carts/{id}/{line}"),
	echoRoute[cartLine]("PATCH /carts/{id}/{line}"),
	echoRoute[cartLine]("PATCH /carts/{id}/{line}/{tenant}/{accessToken}"),
	echoRoute[note]("PUT /notes/{id}/{text...}"),
	echoRoute[int]("PUT /numbers/{id}/{value}"),
	echoRoute[int]("DELETE /numbers/{id}/{value}"),
	echoRoute[*typepb.Field]("PUT /messages/{id}/{oneof_index}"),
	entityhttp.Query("GET /sums/{id}/{plus}", count),
}

func TestPathFields(t *testing.T) {
	run(t, entityhttp.Config{PathFields: true}, func(s site) {
		s.want(200, `{"Line":2}`, "DELETE /carts/7/2", "")
		s.want(200, `{"Line":2,"access_token":"t"}`, "DELETE /carts/7/2?LINE=2&access_token=t", "")
		for _, body := range []string{"{}", "\ufeff { } \n", `{"line": 2}`} {
			s.want(200, `{"Line":2}`, "PATCH /carts/7/2", body)
		}
		s.want(200, `{"ID":"x","Line":2,"access_token":"3"}`, "PATCH /carts/7/2/acme/3", `{"id":"x"}`)
		s.want(200, `{"text":"a/\"b"}`, "PUT /notes/7/a/%22b", "")
		s.want(200, `{"text":"a"}`, "PUT /notes/7/a", `{"text":"\u0061"}`)
		s.want(200, "2", "PUT /numbers/7/2", "")
		s.want(200, "2", "DELETE /numbers/7/2", "")
		s.want(200, `"oneofIndex":2`, "PUT /messages/7/2", "{}")
		s.want(200, `"oneofIndex":2`, "PUT /messages/7/2", `{"oneof_index":"2"}`)
		s.want(200, "2", "GET /sums/7/2", "")
		s.open("/sums/7/2").want("data: 2")

		for _, value := range []string{"x", "null", "2.5", "99999999999999999999", "%FF", "2,%22ID%22:%22x%22"} {
			s.want(400, `"parameter":"line"`, "DELETE /carts/7/"+value, "")
			s.want(400, `"parameter":"line"`, "PATCH /carts/7/"+value, "{}")
		}
		s.want(400, "contradicts the path", "DELETE /carts/7/2?line=0", "")
		s.want(400, `contradicts the path","pointer":"#/line"`, "PATCH /carts/7/2", `{"line":0}`)
		s.want(400, "contradicts the path", "PUT /numbers/7/2", "3")
		s.want(400, "contradicts the path", "PUT /messages/7/2", `{"oneofIndex":null}`)
		s.want(400, "invalid_request", "DELETE /carts/7/2?line=2&line=3", "")
		s.want(400, "invalid_request", "DELETE /carts/7/2?%zz", "")
		for _, body := range []string{"", "null", "[]", "{", "{}{}", `{"line":2,"Line":2}`} {
			s.want(400, "invalid_request", "PATCH /carts/7/2", body)
			s.want(400, "invalid_request", "PUT /messages/7/2", body)
		}
	}, wildcardRoutes...)
}
