package main

import (
	"context"
	"errors"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// fakeBank keeps the books for one order. It takes a second per request.
type fakeBank struct {
	mu          sync.Mutex
	silentUntil time.Time // until then it carries out requests, but its replies are lost
	held        int64
	refunded    bool
}

func (b *fakeBank) Charge(ctx context.Context, _, card string, cents int64) error {
	return b.do(ctx, func() error {
		if card == "stolen" || b.refunded {
			return ErrDeclined
		}
		b.held = cents
		return nil
	})
}

func (b *fakeBank) Refund(ctx context.Context, _ string) error {
	return b.do(ctx, func() error {
		b.held, b.refunded = 0, true
		return nil
	})
}

func (b *fakeBank) do(ctx context.Context, request func() error) error {
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
		return ctx.Err()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	err := request()
	if time.Now().Before(b.silentUntil) {
		return errBankDown
	}
	return err
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantBalance(k *entitytest.Kit, id string, want int64) {
	k.Helper()
	if got, err := GetWallet.Call(k.Context(), k, id, entity.None{}); got.Cents != want || err != nil {
		k.Errorf("%s has %d cents, %v; want %d", id, got.Cents, err, want)
	}
}

func wantOpen(k *entitytest.Kit, listed int, incomplete bool) {
	k.Helper()
	if got := entitytest.State(k, Customers, "cy"); len(got.Open) != listed || got.Incomplete != incomplete {
		k.Errorf("got %+v, want %d orders and Incomplete:%t", got, listed, incomplete)
	}
}

func TestOrderSurvivesACrashAfterAnyCommit(t *testing.T) {
	for _, tt := range []struct {
		name, card      string
		outage          time.Duration
		deliver, frozen bool
		want            Status
		reason          string
		cents           int64 // what the buyer has paid and the seller has received
	}{
		{name: "delivered", deliver: true, want: Delivered, cents: 500},
		{name: "short bank outage", outage: 10 * time.Second, deliver: true, want: Delivered, cents: 500},
		{name: "declined", card: "stolen", want: Declined},
		{name: "long bank outage", outage: 10 * time.Minute, want: Refunded, reason: "not paid in time"},
		{name: "never delivered", want: Refunded, reason: "not delivered in time"},
		{name: "frozen seller", deliver: true, frozen: true, want: Refunded, reason: "the seller cannot be paid"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var bank *fakeBank
			entitytest.RunWithCrashes(t, func() []entity.Handler {
				bank = &fakeBank{}
				return handlers(bank)
			}, func(k *entitytest.Kit) {
				bank.silentUntil = time.Now().Add(tt.outage)
				check(k, Freeze.Call(k.Context(), k, "ada", tt.frozen))
				check(k, Place.Call(k.Context(), k, "1", Purchase{Customer: "cy", Card: tt.card, Seller: "ada", Cents: 500}))
				k.Advance(payWithin)
				if tt.deliver {
					check(k, Deliver.Call(k.Context(), k, "1", entity.None{}))
				}
				k.Advance(time.Hour)
				if got := entitytest.State(k, Orders, "1"); got.Status != tt.want || got.Reason != tt.reason || bank.held != tt.cents {
					k.Errorf("got %+v with %d cents charged; want %q, %q and %d", got, bank.held, tt.want, tt.reason, tt.cents)
				}
				wantBalance(k, "ada", tt.cents)
				wantOpen(k, 0, false)
			})
		})
	}
}

func TestUnconfirmedRefundNeedsReview(t *testing.T) {
	failing := Refund.Fake(func(*entity.Attempt, entity.None) (entity.None, error) { return entity.None{}, errBankDown })
	entitytest.Run(t, append(handlers(&fakeBank{}), failing), func(k *entitytest.Kit) {
		check(k, Place.Call(k.Context(), k, "1", Purchase{Customer: "cy", Seller: "ada", Cents: 500}))
		k.Advance(25 * time.Hour)
		if got := entitytest.State(k, Orders, "1").Status; got != NeedsReview {
			k.Errorf("got %q, want %q", got, NeedsReview)
		}
	})
}

func TestCustomerWithManyOrders(t *testing.T) {
	entitytest.Run(t, handlers(&fakeBank{}), func(k *entitytest.Kit) {
		for i := range maxListed + 2 {
			check(k, Place.Call(k.Context(), k, strconv.Itoa(i), Purchase{Customer: "cy", Seller: "ada", Cents: 1}))
		}
		check(k, OpenOrders.WaitAll(k.Context(), k))
		wantOpen(k, maxListed, true)
		k.Advance(2 * deliverWithin)
		wantOpen(k, 0, true)
	})
}

func TestTransferArrivesOrBounces(t *testing.T) {
	entitytest.RunWithCrashes(t, walletHandlers, func(k *entitytest.Kit) {
		check(k, Freeze.Call(k.Context(), k, "eve", true))
		_, err := Deposit.Call(k.Context(), k, "ada", 100)
		check(k, err)
		for _, to := range []string{"bob", "eve"} {
			_, err := Transfer.Call(k.Context(), k, "ada", Payment{To: to, Cents: 30})
			check(k, err)
		}
		k.Advance(time.Minute)
		wantBalance(k, "ada", 70)
		wantBalance(k, "bob", 30)
		wantBalance(k, "eve", 0)
	})
}

func TestNightlyReportIsMadeAfterAnOutageAndExpires(t *testing.T) {
	entitytest.Run(t, handlers(&fakeBank{}), func(k *entitytest.Kit) {
		check(k, Place.Call(k.Context(), k, "1", Purchase{Customer: "cy", Card: "stolen", Seller: "ada", Cents: 500}))
		k.Advance(time.Hour)
		k.Crash(2 * time.Hour)
		k.Advance(time.Minute)
		if got, err := GetReport.Call(k.Context(), k, "2000-01-01", entity.None{}); got.Orders[Declined] != 1 || err != nil {
			k.Errorf("got %+v, %v; want one declined order", got, err)
		}
		k.Advance(33 * 24 * time.Hour)
		if _, err := GetReport.Call(k.Context(), k, "2000-01-01", entity.None{}); !errors.Is(err, ErrNotFound) {
			k.Errorf("after 33 days: got %v, want ErrNotFound", err)
		}
	})
}

func TestHTTP(t *testing.T) {
	entitytest.Run(t, handlers(&fakeBank{}), func(k *entitytest.Kit) {
		api, err := routes(k)
		check(k, err)
		for _, step := range []struct {
			method, path, key, body string
			status                  int
			reply                   string
		}{
			{"GET", "/orders/1", "", "", 404, "not_found"},
			{"POST", "/orders/1", "", `{"Seller":"ada","Cents":-1}`, 400, "amount"},
			{"POST", "/orders/1", "", `{"Cents":1}`, 400, "receiver"},
			{"POST", "/orders/1", "", `{"Card":"` + strings.Repeat("x", maxBody), 400, "too large"},
			{"GET", "/orders/%00", "", "", 400, "an ID"},
			{"POST", "/orders/1", "", `{"Seller":"ada","Cents":500}`, 400, "customer"},
			{"GET", "/orders/1/history", "", "", 404, "not_found"},
			{"POST", "/orders/1", "", `{"Customer":"cy","Seller":"ada","Cents":500}`, 200, "{}"},
			{"GET", "/customers/cy/orders?after=1", "", "", 200, `{"Open":["1"]}`},
			{"POST", "/orders/1/deliver", "", "", 200, "{}"},
			{"POST", "/orders/1/cancel", "", `"too slow"`, 409, "delivered"},
			{"GET", "/customers/cy/orders?after=1", "", "", 200, "{}"},
			{"GET", "/orders/1/history", "", "", 200, `"Status":"delivered"}]`},
			{"POST", "/wallets/ada/transfer", "a", `{"To":"bob","Cents":200}`, 200, "300"},
			{"POST", "/wallets/ada/transfer", "a", `{"To":"bob","Cents":200}`, 200, "300"},
			{"POST", "/wallets/ada/transfer", "", `{"To":"bob","Cents":301}`, 409, "insufficient_funds"},
			{"GET", "/wallets/bob", "", "", 200, `"Cents":200`},
		} {
			r := httptest.NewRequest(step.method, step.path, strings.NewReader(step.body))
			r.Header.Set("Idempotency-Key", step.key)
			w := httptest.NewRecorder()
			api.ServeHTTP(w, r)
			if w.Code != step.status || !strings.Contains(w.Body.String(), step.reply) {
				k.Errorf("%s %s: got %d %s; want %d with %q", step.method, step.path, w.Code, w.Body, step.status, step.reply)
			}
			k.Advance(5 * time.Second)
		}
	})
}
