package ioerrors

import (
	"errors"
	"fmt"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/store"
)

func TestOnlyAMinuteOfCurrentErrorsIsPersistent(t *testing.T) {
	const s, eio = time.Second, syscall.EIO
	type step struct {
		outcome error
		pause   time.Duration // follows the outcome
	}
	for name, c := range map[string]struct {
		steps []step
		want  error
	}{
		"a minute":          {[]step{{eio, 30 * s}, {eio, 30 * s}, {eio, 5 * s}}, eio},
		"almost a minute":   {[]step{{eio, 59 * s}, {eio, 5 * s}}, nil},
		"one error":         {[]step{{eio, 70 * s}}, nil},
		"a success between": {[]step{{eio, 30 * s}, {nil, 30 * s}, {eio, 0}}, nil},
		"full at first":     {[]step{{store.ErrFull, 60 * s}, {eio, 0}}, nil},
		"no space":          {[]step{{syscall.ENOSPC, 60 * s}, {syscall.EDQUOT, 0}}, nil},
		"no descriptors":    {[]step{{syscall.EMFILE, 60 * s}, {fmt.Errorf("open: %w", syscall.ENFILE), 0}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, err := actor.NewSystem(actor.Config{Small: true})
				if err != nil {
					t.Fatal(err)
				}
				defer sys.Close(t.Context())
				healthy, series := Watch(sys), Watch(sys)
				for _, step := range c.steps {
					series.Record(step.outcome)
					healthy.Record(nil)
					time.Sleep(step.pause)
				}
				if got := Persistent(sys); !errors.Is(got, c.want) {
					t.Errorf("got %v, want %v", got, c.want)
				}
			})
		})
	}
}
