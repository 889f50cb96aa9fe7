package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/lease"
)

// ErrConfig is wrapped in errors that a retry cannot fix.
var ErrConfig = errors.New("kubernetes: bad configuration")

// errForbidden tells that the service account lacks a right.
var errForbidden = errors.New("kubernetes: forbidden")

// Register is a lease.Register that is backed by a Kubernetes Lease.
type Register struct {
	// Name is the name of the Lease, which is created if it does not exist. It is required.
	Name string
	// Namespace is the namespace of the Lease. The default is the pod's namespace.
	Namespace string
	// API is the URL of the API server, such as https://10.0.0.1:6443. The default is built from
	// KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT.
	API string
	// Account is the directory of the service account's files. The default is the standard mount
	// path.
	Account string

	copyStale atomic.Bool // the last write of the copy failed

	mu     sync.Mutex
	ca     string       // the CA that client trusts
	client *http.Client // nil before the first request
}

var _ lease.Register = (*Register)(nil)

// Annotations of the Lease.
const (
	sequenceKey = "pando-go/sequence"
	numberKey   = "pando-go/number"
	ttlKey      = "pando-go/ttl"
	noteKey     = "pando-go/note"
)

// object is what is read and written of a Lease. A nil pointer in a patch takes
// the field away.
type object struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Metadata   metadata `json:"metadata"`
	Spec       spec     `json:"spec"`
}

type metadata struct {
	Name            string            `json:"name,omitempty"`
	ResourceVersion string            `json:"resourceVersion,omitempty"`
	Annotations     map[string]string `json:"annotations"`
}

type spec struct {
	HolderIdentity       *string `json:"holderIdentity"`
	LeaseDurationSeconds int64   `json:"leaseDurationSeconds"`
	LeaseTransitions     int64   `json:"leaseTransitions"`
	RenewTime            string  `json:"renewTime,omitempty"`
}

// Load implements lease.Register. If the Lease was deleted, Load uses the duplicate to find out
// which owner may still rely on it.
func (r *Register) Load(ctx context.Context) (lease.Record, error) {
	rec, err := r.load(ctx, r.Name)
	if err != nil || rec.Version != "" {
		return rec, err
	}
	rec, err = r.load(ctx, r.Name+copySuffix)
	if errors.Is(err, errForbidden) {
		return lease.Record{}, nil
	}
	if rec.Version != "" {
		rec.Sequence += missedRenewals
	}
	rec.Version = "" // the Lease itself is to be created
	return rec, err
}

// copySuffix names the Lease that keeps a copy of the record.
const copySuffix = "-copy"

// missedRenewals is more than a copy can have missed. A sequence that came twice would look like
// a record that nobody has renewed in between.
const missedRenewals = 1 << 32

// load reads the record in one Lease, the zero one if there is none.
func (r *Register) load(ctx context.Context, name string) (lease.Record, error) {
	o := new(object)
	switch code, err := r.call(ctx, http.MethodGet, name, nil, o); {
	case code == http.StatusNotFound:
		return lease.Record{}, nil
	case err != nil:
		return lease.Record{}, err
	}
	return o.record()
}

// Swap implements lease.Register. It also updates the copy, unless only the sequence has changed.
func (r *Register) Swap(ctx context.Context, old, next lease.Record) error {
	if err := r.swap(ctx, r.Name, old.Version, next); err != nil {
		return err
	}
	if old.Version == "" || old.Owner != next.Owner || old.Note != next.Note || old.TTL != next.TTL || r.copyStale.Load() {
		r.copyStale.Store(r.writeCopy(ctx, next) != nil)
	}
	return nil
}

// writeCopy keeps the record a second time. An error costs nothing as long as nobody
// deletes the Lease, so the next renewal tries again.
func (r *Register) writeCopy(ctx context.Context, rec lease.Record) error {
	former, err := r.load(ctx, r.Name+copySuffix)
	if errors.Is(err, errForbidden) {
		return nil // the RBAC role allows only the Lease itself
	}
	if err != nil || former.Sequence > rec.Sequence { // the next holder may have been faster
		return err
	}
	return r.swap(ctx, r.Name+copySuffix, former.Version, rec)
}

// swap replaces the record in one Lease. The API server compares the version of the
// object, and creates none twice.
func (r *Register) swap(ctx context.Context, name, version string, next lease.Record) error {
	o := objectOf(next)
	o.Metadata.ResourceVersion = version
	if version == "" { // what is not found then is the namespace
		o.Metadata.Name = name
		code, err := r.call(ctx, http.MethodPost, "", o, nil)
		if code == http.StatusConflict {
			return fmt.Errorf("%w: %w", lease.ErrConflict, err)
		}
		return err
	}
	code, err := r.call(ctx, http.MethodPatch, name, o, nil)
	if code == http.StatusConflict || code == http.StatusNotFound {
		return fmt.Errorf("%w: %w", lease.ErrConflict, err)
	}
	return err
}

// record reads a Lease. One without our annotations, which somebody made by hand
// or for something else, is not touched.
func (o *object) record() (lease.Record, error) {
	rec := lease.Record{Note: o.Metadata.Annotations[noteKey], Version: o.Metadata.ResourceVersion}
	if o.Spec.HolderIdentity != nil {
		rec.Owner = *o.Spec.HolderIdentity
	}
	var errs [3]error
	rec.Sequence, errs[0] = strconv.ParseUint(o.Metadata.Annotations[sequenceKey], 10, 64)
	rec.Number, errs[1] = strconv.ParseUint(o.Metadata.Annotations[numberKey], 10, 64)
	rec.TTL, errs[2] = time.ParseDuration(o.Metadata.Annotations[ttlKey])
	if rec.Version == "" {
		return lease.Record{}, fmt.Errorf("%w: kubernetes: the Lease has no resourceVersion", lease.ErrBadRecord)
	}
	if err := errors.Join(errs[:]...); err != nil {
		return lease.Record{}, fmt.Errorf("%w: kubernetes: %w", lease.ErrBadRecord, err)
	}
	return rec, nil
}

func objectOf(rec lease.Record) *object {
	o := &object{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
	o.Metadata.Annotations = map[string]string{
		sequenceKey: strconv.FormatUint(rec.Sequence, 10),
		numberKey:   strconv.FormatUint(rec.Number, 10),
		ttlKey:      rec.TTL.String(),
		noteKey:     rec.Note,
	}
	o.Spec = spec{
		LeaseDurationSeconds: max(1, int64((rec.TTL+time.Second-1)/time.Second)),
		LeaseTransitions:     int64(min(rec.Number, 1<<31-1)),
		RenewTime:            time.Now().UTC().Format("2006-01-02T15:04:05.000000Z07:00"),
	}
	if rec.Owner != "" {
		o.Spec.HolderIdentity = &rec.Owner
	}
	return o
}
