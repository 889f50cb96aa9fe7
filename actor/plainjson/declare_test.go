package plainjson

import (
	"encoding/json"
	htmltemplate "html/template"
	"reflect"
	"testing"
	texttemplate "text/template"
	"time"
)

func TestPackagesWithOneNameAreToldApart(t *testing.T) {
	text, html := Declare(reflect.TypeFor[[]*texttemplate.Template]()), Declare(reflect.TypeFor[[]*htmltemplate.Template]())
	if text.Ambiguous() || DeclaredName("[]*text/template.Template") != text || DeclaredName("[]*html/template.Template") != html {
		t.Errorf("%s and %s are confused", text.WireName, html.WireName)
	}
	if got := DeclaredName("[]*template.Template"); got != nil {
		t.Errorf("got %s for the name that both print", got.WireName)
	}
}

func TestTypesOfTwoFunctionsAreAmbiguous(t *testing.T) {
	first := func() *Declared { type local struct{}; return Declare(reflect.TypeFor[local]()) }()
	second := func() *Declared { type local struct{}; return Declare(reflect.TypeFor[local]()) }()
	if !first.Ambiguous() || !second.Ambiguous() {
		t.Errorf("got %t and %t, want both ambiguous", first.Ambiguous(), second.Ambiguous())
	}
}

type box[T any] struct{ Value T }

func TestNames(t *testing.T) {
	for want, typ := range map[string]reflect.Type{
		"json:map[string][2]time.Duration":                               reflect.TypeFor[map[string][2]time.Duration](),
		"json:[]encoding/json.RawMessage":                                reflect.TypeFor[[]json.RawMessage](),
		"json:struct {}":                                                 reflect.TypeFor[struct{}](),
		"json:github.com/pando-go/pando/actor/plainjson.box[time.Month]": reflect.TypeFor[box[time.Month]](),
	} {
		if got := Declare(typ); got.WireName != want || Declare(typ) != got || DeclaredName(typ.String()) != got {
			t.Errorf("got %q, want %q, and one record under the printed name", got.WireName, want)
		}
	}
}
