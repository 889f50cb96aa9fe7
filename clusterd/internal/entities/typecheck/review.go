package typecheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/valuescan"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// review decides whether a program can read the stored values of one subject. The catalog only says when
// to look at them, because it records what programs have declared, not what they have written.
type review struct {
	host    *host
	subject *shape.Subject
	names   []shardstate.Name // see StoredNames

	change          shape.TypeChange // that decode checks
	renames, decode *valuescan.Scan  // nil until they are needed
}

func (r *review) isStored(stored storedNames) bool { return slices.ContainsFunc(r.names, stored.Has) }

// lostFieldsInUse reports whether values may have the fields that the subject seems to have renamed.
func (r *review) lostFieldsInUse(ctx context.Context, catalog shape.Catalog, stored storedNames, upgrading bool) bool {
	sinceAny, sinceLatest := catalog.Renames(r.subject)
	if !sinceAny || sinceLatest && upgrading { // the other program can write any value at any time
		return true
	}
	if r.renames == nil {
		r.renames = r.newScan(checkFields)
	}
	_, passed := r.search(ctx, r.renames, stored)
	return !passed
}

// checkTypes returns a problem if a stored value cannot be decoded since its type has changed. If shards are
// unavailable, it may neither do that nor pass.
func (r *review) checkTypes(ctx context.Context, catalog shape.Catalog, stored storedNames) (p *shape.Problem, passed bool) {
	if r.decode == nil {
		r.change = catalog.TypeChange(r.subject)
		if r.change.Compatibility == shape.ReadsAll {
			return nil, true
		}
		r.decode = r.newScan(checkDecoding)
		r.host.guard.log.Warn("entity type has changed, so its stored values are checked", "type", r.subject.String(), "change", r.change.String())
	}
	failure, passed := r.search(ctx, r.decode, stored)
	if failure != nil {
		p = TypeProblem(r.subject, r.change)
	}
	return p, passed
}

func (r *review) newScan(check func(*shape.Subject, *durablepb.StoredValue) error) *valuescan.Scan {
	return valuescan.New(caller.Of(r.host.guard.sys), r.host.shards, r.subject, func(v *durablepb.StoredValue) (err error) {
		defer func() { // the type may have its own unmarshaler
			if reason := recover(); reason != nil {
				err = fmt.Errorf("panic: %v", reason)
			}
		}()
		return check(r.subject, v)
	})
}

// search runs a scan, unless nothing is stored. Only the log names the entity, because readiness is public.
func (r *review) search(ctx context.Context, scan *valuescan.Scan, stored storedNames) (failure *valuescan.Failure, passed bool) {
	if len(r.names) == 0 || stored.Complete && !r.isStored(stored) {
		return nil, true
	}
	failure, passed = scan.Run(ctx)
	if failure != nil {
		r.host.guard.log.Error("this program cannot read a stored value", "type", r.subject.String(), "id", failure.ID, "error", fmt.Sprintf("%.500v", failure.Err),
			"remedy", "roll this node back, and see docs/operations/troubleshooting.md#a-stored-type-has-changed")
	}
	return failure, passed
}

// checkFields returns an error unless the subject's type knows every field that is set in a value.
func checkFields(s *shape.Subject, v *durablepb.StoredValue) error {
	unknown, err := s.Decode(v.Data)
	if len(unknown) > 0 {
		return fmt.Errorf("it has the unknown fields %s", shape.Quote(unknown))
	}
	return err
}

// checkDecoding returns an error unless the subject's type decodes a value.
func checkDecoding(s *shape.Subject, v *durablepb.StoredValue) error {
	if s.Role == shape.Map && s.Encoding.Key != shape.KeyType(v.IntKey) {
		return errors.New("its key has another type")
	}
	unknown, err := s.Decode(v.Data)
	// Protobuf takes a field with another wire type for an unknown one.
	if i := slices.IndexFunc(unknown, s.Shape.Has); i >= 0 && s.Encoding.Protobuf {
		return fmt.Errorf("its field %q has another wire type", unknown[i])
	}
	return err
}

// TypeProblem describes a change after which stored values cannot be decoded.
func TypeProblem(s *shape.Subject, c shape.TypeChange) *shape.Problem {
	instead := "declare the new type under a new name, and keep the old declaration while it has stored values"
	if typed.IsGroupsKind(s.Kind) {
		instead = "give the index a new name"
	} else if s.Role == shape.State {
		instead = "declare a new entity.Version, with a ReadVersion for the former type"
	}
	return &shape.Problem{
		Text:   fmt.Sprintf("in this program, %v has %v, so stored values cannot be decoded", s, c),
		Remedy: "restore the type, or " + instead,
	}
}

// StoredNames returns the names under which a shard lists the values of a subject. There are none if only
// calls carry its values, or if no program can change its type.
func StoredNames(k *typed.Kind, s *shape.Subject) (all []shardstate.Name) {
	for _, name := range s.Names {
		n := shardstate.Name{Kind: k.Name}
		switch {
		case k.Name == typed.JobKind:
			continue
		case s.Role == shape.State:
			n.Version, _ = strconv.Atoi(name)
		case s.Role == shape.Event:
			n.Event = name
		case s.Role == shape.Map:
			n.Map = name
		case s.Role == shape.Request && k.Methods[name].Role != typed.Query, k.Methods[name].Task != nil:
			n.Method = name
		default:
			continue
		}
		all = append(all, n)
	}
	return all
}
