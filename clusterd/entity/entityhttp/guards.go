package entityhttp

import (
	"maps"
	"reflect"
	"runtime"
	"strings"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file compares routes with guards, which only a process that hosts their kind knows.

// checkAllowed logs a warning if the method that has filled in a probe accepts no calls.
func (h *handler) checkAllowed(p pattern, probe typed.Probe) {
	k := caller.Of(h.via.System()).GuardedKind(probe.Kind)
	if k != nil && k.Methods[probe.Method] != nil && !k.Callable(k.Methods[probe.Method]) {
		h.warnUnlisted(p, typed.DeclaredName(k.Name)+"."+probe.Method)
	}
}

// allowedEvents returns the events that some user may see, and logs a warning if there are none.
func (h *handler) allowedEvents(p pattern, kind string, declared map[string]apijson.Type) map[string]apijson.Type {
	allowed := maps.Clone(declared)
	if k := caller.Of(h.via.System()).GuardedKind(kind); k != nil {
		maps.DeleteFunc(allowed, func(name string, _ apijson.Type) bool { return !k.HasEventGuard(name) })
	}
	if len(allowed) == 0 {
		h.warnUnlisted(p, "events of "+typed.DeclaredName(kind))
	}
	return allowed
}

func (h *handler) warnUnlisted(p pattern, operation string) {
	h.via.System().Log().Warn("HTTP route is not listed by any Allow", "route", p.text, "operation", operation,
		"remedy", "its requests fail with status 500; list the operation in an Allow, or remove the route")
}

// isMethodCall reports whether the function f is the Call of an [entity.Method], and so accepts a probe.
func isMethodCall(f reflect.Value) bool {
	return strings.HasPrefix(runtime.FuncForPC(f.Pointer()).Name(), reflect.TypeFor[entity.Cursor]().PkgPath()+".Method[")
}
