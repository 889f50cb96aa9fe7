//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package reliable_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/remote/reliable"
)

func producerOnFile(sys *actor.System, to actor.Addressable, path string) (*reliable.Producer[text], error) {
	return reliable.NewProducer[text](sys, "shop", to, reliable.Config{Queue: &reliable.FileQueue{Path: path}})
}

// TestFileQueueRefusesASecondProducer: the first producer keeps working.
func TestFileQueueRefusesASecondProducer(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		b, path := new(book), filepath.Join(k.TempDir(), "queue")
		to := actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{}))
		first, err := producerOnFile(k.System(), to, path)
		if err != nil {
			k.Fatal(err)
		}
		for range 2 { // a refusal must not release the lock
			_, err = producerOnFile(k.System(), to, path)
			if want := path + " is in use by another producer"; err == nil || !strings.Contains(err.Error(), want) {
				k.Fatalf("got %v, want %q", err, want)
			}
		}
		send(k, first, numbers(1, 3)...)
		k.Advance(time.Minute)
		wantBook(k, b, numbers(1, 3)...)
	})
}

// TestFileQueueLockIsReleased: each step needs the lock that the step before it took.
func TestFileQueueLockIsReleased(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		must := func(err error) {
			if k.Helper(); err != nil {
				k.Fatal(err)
			}
		}
		path := filepath.Join(k.TempDir(), "queue")
		to := actortest.Spawn(k, new(book).behavior(reliable.ConsumerConfig{}))
		sys, err := actor.NewSystem(actor.Config{Small: true})
		must(err)
		defer sys.Close(k.Context())

		must(os.WriteFile(path, []byte("no queue"), 0o600))
		if _, err := producerOnFile(sys, to, path); err == nil {
			k.Fatal("a damaged queue was opened")
		}
		must(os.Remove(path))

		p, err := producerOnFile(sys, to, path)
		must(err)
		must(p.Close(k.Context()))

		_, err = producerOnFile(sys, to, path)
		must(err)
		must(sys.Close(k.Context()))

		if _, err := producerOnFile(sys, to, path); err == nil {
			k.Fatal("a producer started in a closed system")
		}
		_, err = producerOnFile(k.System(), to, path)
		must(err)
	})
}

// TestFileQueueLockIsAnFlock: a producer and one of another release, which makes this system call, exclude each other.
func TestFileQueueLockIsAnFlock(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		path := filepath.Join(k.TempDir(), "queue")
		to := actortest.Spawn(k, new(book).behavior(reliable.ConsumerConfig{}))
		other, err := os.Create(path + ".lock")
		if err != nil {
			k.Fatal(err)
		}
		defer other.Close()
		flock := func(how int) error { return syscall.Flock(int(other.Fd()), how|syscall.LOCK_NB) }
		if err := flock(syscall.LOCK_EX); err != nil {
			k.Skipf("no file locks here: %v", err)
		}
		if _, err := producerOnFile(k.System(), to, path); err == nil {
			k.Fatal("a producer started on a locked queue")
		}
		if err := flock(syscall.LOCK_UN); err != nil {
			k.Fatal(err)
		}
		if _, err := producerOnFile(k.System(), to, path); err != nil {
			k.Fatal(err)
		}
		if err := flock(syscall.LOCK_EX); err != syscall.EWOULDBLOCK {
			k.Errorf("locking the queue of a running producer: got %v, want %v", err, syscall.EWOULDBLOCK)
		}
	})
}
