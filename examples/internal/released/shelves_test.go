package released

import (
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// writeShelves stores what protocol version 4 has added: maps, an index, permits, the idempotency keys of
// users, a full history with a cursor, and the fields of the types.
func (c *cluster) writeShelves(group string) {
	room := "room " + group + "hall"
	c.change(group+"items", "put-number 10", "put-number -1", "put-number 2", "put-number 3", "put-name ü", "put-name ")
	c.change(group+"items", "put-number 2", "delete-number 3")
	c.change(group+"cleared", room, "title z", "put-number 1", "put-name a")
	c.change(group+"cleared", "title b", "clear-numbers", "put-number 2")
	c.change(group+"deleted", room, "title d", "put-number 1")
	c.change(group+"deleted", "delete")
	c.change(group+"listed", room, "title a")
	c.change(group+"moving", room, "title c")
	for _, id := range []string{"b", "c", "a"} {
		c.startLoan(group, id)
	}
	c.signAsTwoUsers(group)
	for r, err := range shelves.History(c.T.Context(), c.Node(1), group+"signed") {
		must(c.T, err)
		c.script(group+"cursors", "add "+string(r.Cursor()))
	}
	must(c.T, setPrice.Call(c.T.Context(), c.Node(1), group+"price", 100))
	c.checkShelves(group, false)
}

func (c *cluster) checkShelves(group string, due bool) {
	c.wantItems(group+"items", "3+2 -1=x 2=xx 10=x = ü=Ü")
	c.wantItems(group+"cleared", "1+1 2=x a=A")
	c.wantItems(group+"deleted", "0+0")
	c.wantRoom(group+"hall", "a", "b", "c")
	admitted := "b"
	if due {
		admitted = "b c a"
	}
	c.wantPage(group+"loans", admitted)
	c.signAsTwoUsers(group)
	c.wantSignatures(group, "ada", "bob")
}

// checkShelvesAcceptWrites checks the records that only a write reads: the highest key of a map, an
// entity's former index entry, the number of granted permits, and the end of a history.
func (c *cluster) checkShelvesAcceptWrites(group string) {
	c.change(group+"items", "put-number 10", "put-number 11", "delete-number -1", "put-name ü")
	c.wantItems(group+"items", "3+2 2=xx 10=xx 11=x = ü=Ü")
	c.change(group+"cleared", "delete")
	c.wantItems(group+"cleared", "0+0")
	c.change(group+"moving", "room "+group+"attic")
	time.Sleep(time.Second)
	c.wantRoom(group+"hall", "a")
	c.wantRoom(group+"attic", "c")
	c.startLoan(group, "d")
	c.wantPage(group+"loans", "b c a d")
	c.sign(group, "eve", "adabobeve")
	c.wantSignatures(group, "ada", "bob", "eve")
}

// checkChangeIsRefused starts a program that has changed a field. Only the fields that the release has
// recorded can reveal that.
func (c *cluster) checkChangeIsRefused(change priceChange) {
	c.typed.change = change
	for range nodeCount {
		c.Begin()
	}
	c.Eventually("the node names the field", func() bool { return strings.Contains(fmt.Sprint(c.Node(1).Healthy()), "Cents") })
}

func (c *cluster) change(id string, commands ...string) {
	c.T.Helper()
	must(c.T, changeShelf.Call(c.T.Context(), c.Node(1), id, commands))
}

// startLoan starts a limited task, and waits until it has its permit or its place in the queue.
func (c *cluster) startLoan(group, id string) {
	c.change(group+"loans"+id, "lend "+group+"loans")
	time.Sleep(time.Second)
}

// signAsTwoUsers must have the same results when it is repeated.
func (c *cluster) signAsTwoUsers(group string) {
	c.sign(group, "ada", "ada")
	c.sign(group, "bob", "adabob")
}

// sign uses the same idempotency key for all users.
func (c *cluster) sign(group, user, want string) {
	c.T.Helper()
	ctx := entity.WithIdentity(c.T.Context(), entity.Identity{Subject: user})
	got, err := signShelf.Call(ctx, c.Node(1), group+"signed", entity.None{}, entity.Key("key"))
	must(c.T, err)
	equal(c.T, "reply to "+user, got, want)
}

// wantSignatures reads a history from its start, and from each cursor that the release has returned.
func (c *cluster) wantSignatures(group string, want ...string) {
	c.T.Helper()
	cursors, err := readPage.Call(c.T.Context(), c.Node(1), group+"cursors", entity.None{})
	must(c.T, err)
	for i, cursor := range strings.Split(" "+cursors, " ") {
		got := []string{}
		for r, err := range shelves.HistoryAfter(c.T.Context(), c.Node(1), group+"signed", entity.Cursor(cursor)) {
			must(c.T, err)
			user, _ := signed.From(r)
			got = append(got, user)
		}
		equal(c.T, fmt.Sprintf("history of %ssigned after %q", group, cursor), got, want[i:])
	}
}

func (c *cluster) wantItems(id, want string) {
	c.T.Helper()
	got, err := readItems.Call(c.T.Context(), c.Node(1), id, entity.None{})
	must(c.T, err)
	equal(c.T, "items of "+id, got, want)
}

func (c *cluster) wantRoom(room string, want ...string) {
	c.T.Helper()
	entries, err := byRoom.List.Call(c.T.Context(), c.Node(1), room, entity.Span[string]{})
	must(c.T, err)
	var got []string
	for _, entry := range entries {
		got = append(got, entry.Value)
	}
	equal(c.T, "index of "+room, got, want)
	count, err := byRoom.Count.Call(c.T.Context(), c.Node(1), room, entity.None{})
	must(c.T, err)
	equal(c.T, "count of "+room, count, len(want))
}
