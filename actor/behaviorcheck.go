package actor

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
)

// CheckBehavior logs a warning for each optional interface that a behavior nearly implements: it has
// a method with one of the interface's names, but a method is missing or has another signature. The
// compiler cannot report this, and such methods are never called. Each type of behavior is checked
// once, against the interfaces of the first call.
//
// Each call returns an error if such an interface has one method, as for a mistyped Started. The behavior must
// then not start. An accessor that merely has the name, such as "Started() time.Time", is no error.
//
// Applications do not need to call CheckBehavior. It is for packages that wrap behaviors and look for
// optional interfaces themselves. It panics if an element of optional is not an interface type.
func (h ServiceHandle) CheckBehavior(behavior any, optional ...reflect.Type) (err error) {
	t := reflect.TypeOf(behavior)
	if known, checked := h.sys.checkedBehaviors.Load(t); checked || t == nil {
		err, _ = known.(error)
		return err
	}
	for _, iface := range optional {
		if problems := nearMisses(t, iface); len(problems) > 0 {
			h.sys.Log().Warn("behavior does not implement an optional interface, so its methods are not called",
				"behavior", t.String(), "interface", iface.String(), "problem", strings.Join(problems, "; "))
			if iface.NumMethod() == 1 && !hasAccessor(t, iface.Method(0).Name) {
				err = errors.Join(err, fmt.Errorf("behavior %v: %s", t, problems[0]))
			}
		}
	}
	h.sys.checkedBehaviors.Store(t, err)
	return err
}

// hasAccessor reports whether t has a method of that name without parameters, whose first result is no error.
func hasAccessor(t reflect.Type, name string) bool {
	m, ok := t.MethodByName(name)
	if !ok {
		m, ok = reflect.PointerTo(t).MethodByName(name)
	}
	return ok && m.Type.NumIn() == 1 && m.Type.NumOut() > 0 && m.Type.Out(0) != reflect.TypeFor[error]()
}

// checkBehavior checks a behavior against the optional interfaces of this package.
func checkBehavior[M any](s *System, b Behavior[M]) error {
	return s.ServiceHandle().CheckBehavior(b, reflect.TypeFor[Starter[M]](), reflect.TypeFor[Stopper[M]](), reflect.TypeFor[Watcher[M]]())
}

// nearMisses returns why t does not implement iface, or nil if it does or has none of its method names.
func nearMisses(t, iface reflect.Type) (problems []string) {
	missing := 0
	for want := range iface.Methods() {
		got := reflect.Zero(t).MethodByName(want.Name)
		_, onPointer := reflect.PointerTo(t).MethodByName(want.Name)
		switch {
		case got.IsValid() && got.Type() == want.Type:
		case got.IsValid():
			problems = append(problems, fmt.Sprintf("method %s is %v, want %v", want.Name, got.Type(), want.Type))
		case onPointer:
			problems = append(problems, fmt.Sprintf("method %s has a pointer receiver, but the behavior is not a pointer", want.Name))
		default:
			problems = append(problems, fmt.Sprintf("method %s is missing", want.Name))
			missing++
		}
	}
	if missing == iface.NumMethod() {
		return nil
	}
	return problems
}
