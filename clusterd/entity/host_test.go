package entity_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestHostReportsMistakes(t *testing.T) {
	type hidden struct{ secret int }
	type clash struct {
		narrow
		wide
	}
	_ = hidden{secret: 1}
	_ = clash{narrow{}, wide{}}
	command := func(kind, name string, aliases ...string) []entity.Handler {
		return []entity.Handler{entity.NewCommand[string](entity.Define[account](kind), name, aliases...).Handle(addNote)}
	}
	job := func(schedule string) entity.Handler {
		return entity.Job("j", schedule, "UTC", func(*entity.Attempt, time.Time) error { return nil })
	}
	for want, handlers := range map[string][]entity.Handler{
		"account.add has no handler":  program()[1:],
		`"note" has two handlers`:     append(program(), note.Handle(addNote)),
		`"m" has two handlers`:        command("k", "m", "m"),
		"two kinds are named":         append(program(), command("account", "m")...),
		`name "a/b"`:                  command("a/b", "m"),
		`name ""`:                     command("k", ""),
		"reserved":                    command("pando.shard", "m"),
		"zero Handler":                {{}},
		"function is nil":             {add.Handle(nil)},
		"a fake needs":                {work.Fake(func(*entity.Attempt, int) (string, error) { return "", nil })},
		"MaxConcurrent":               program(entity.MaxConcurrent(0)),
		"given twice":                 {job("@daily"), job("@daily")},
		"cron schedule":               {job("61 * * * *")},
		"secret":                      newCell[hidden]().handlers,
		"clash":                       newCell[clash]().handlers,
		"interface":                   newCell[map[string]any]().handlers,
		"must not be a pointer":       newCell[*wrapperspb.Int64Value]().handlers,
		"versions must be":            newCell[int](entity.Version(0)).handlers,
		"must not be negative":        newCell[int](entity.KeyTTL(-1)).handlers,
		"version 1 is declared twice": newCell[int](entity.ReadVersion(1, func(_, _ *int) {})).handlers,
		"must convert to int":         newCell[int](entity.ReadVersion(2, func(_, _ *string) {})).handlers,
		"ReadVersion(2) needs":        newCell[int](entity.ReadVersion[int, int](2, nil)).handlers,
	} {
		if err := entity.Host(acceptAll{}, handlers...).Install(nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for _, service := range []clusterd.Service{entity.Host(nil), entity.Config{MaxHandlers: -1}.Host(acceptAll{})} {
		if service.Install(nil) == nil {
			t.Errorf("%+v was accepted", service)
		}
	}
}

type acceptAll struct{}

func (acceptAll) InstallTyped(*clusterd.Node, *typed.Application) error { return nil }

func TestSystemWrongTypesDoNotCompile(t *testing.T) {
	longtest.Only(t)
	const file = "testdata/wrongtypes.go"
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	output, _ := exec.CommandContext(t.Context(), "go", "build", "-gcflags=-e", file).CombinedOutput() // it must fail
	for i, line := range strings.Split(string(source), "\n") {
		if got, want := strings.Contains(string(output), fmt.Sprintf("wrongtypes.go:%d:", i+1)), strings.Contains(line, "// wrong"); got != want {
			t.Fatalf("%s: got an error: %v, want %v\n%s", line, got, want, output)
		}
	}
}
