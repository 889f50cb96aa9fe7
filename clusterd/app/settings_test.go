package app

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	onMachines = "PANDO_SEEDS=a:1,b:1,c:1 PANDO_DIR=/data PANDO_SECRET=" + oldSecret + " PANDO_TOKEN=" + token + " "
	onPostgres = "PANDO_POSTGRES=postgres://db/shop PANDO_TOKEN=" + token + " "
)

func writeFile(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func TestWrongEnvironmentIsRefused(t *testing.T) {
	for name, c := range map[string]struct{ env, want string }{
		"only seeds":                {"PANDO_SEEDS=a:1", "PANDO_SECRET: PANDO_TOKEN: PANDO_DIR:"},
		"only a database":           {"PANDO_POSTGRES=postgres://db", "PANDO_TOKEN:"},
		"only a directory":          {"PANDO_DIR=/data", "PANDO_DIR: PANDO_SEEDS"},
		"only a secret":             {"PANDO_SECRET=" + oldSecret, "PANDO_SECRET PANDO_SEEDS"},
		"only an address":           {"PANDO_ADDRESS=127.0.0.1:1", "PANDO_ADDRESS:"},
		"public development node":   {"PANDO_HTTP=:80 PANDO_PROBES=:81 PANDO_ADMIN=a:82", "PANDO_HTTP: PANDO_PROBES: PANDO_ADMIN:"},
		"development with seeds":    {onMachines + "PANDO_DEVELOPMENT=1", "PANDO_DEVELOPMENT: combined"},
		"development on a database": {onPostgres + "PANDO_DEVELOPMENT=1", "PANDO_DEVELOPMENT: combined"},
		"development is off":        {"PANDO_DEVELOPMENT=0 PANDO_DIR=/data PANDO_HTTP=:80", "PANDO_DIR: PANDO_HTTP: PANDO_DEVELOPMENT=1"},
		"malformed switches":        {`PANDO_DEVELOPMENT="1" PANDO_ADMIN_PLAINTEXT=no`, "PANDO_DEVELOPMENT: PANDO_ADMIN_PLAINTEXT:"},
		"malformed store switch":    {onMachines + "PANDO_EXISTING=yes", "PANDO_EXISTING:"},
		"public admin service":      {onMachines + "PANDO_ADMIN=:7080", "PANDO_ADMIN: PANDO_ADMIN_PLAINTEXT=1"},
		"empty URL":                 {"PANDO_POSTGRES= PANDO_TOKEN=" + token, "PANDO_POSTGRES: empty"},
		"empty seeds":               {"PANDO_SEEDS=,", "PANDO_SEEDS: empty"},
		"both backends":             {onMachines + onPostgres, "PANDO_SEEDS: PANDO_DIR: PANDO_POSTGRES"},
		"misspelled":                {"PANDO_SECRETS=" + oldSecret + " pando_seeds=a:1 PANDO_PORT=1", `"PANDO_SECRETS" "pando_seeds" "PANDO_PORT"`},
		"seed without a port":       {onMachines + "PANDO_SEEDS=a:1,b", "PANDO_SEEDS, 2:"},
		"repeated seed":             {onMachines + "PANDO_SEEDS=a:1,b:1,a:1", "PANDO_SEEDS, 3:"},
		"quoted seeds":              {onMachines + `PANDO_SEEDS="a:1,b:1"`, "PANDO_SEEDS, 1: 2:"},
		"URL as a seed":             {onMachines + "PANDO_SEEDS=postgres://u:" + oldSecret + "@db:1", "PANDO_SEEDS,"},
		"unexpanded address":        {onMachines + "PANDO_ADDRESS=$(POD).shop:1", "PANDO_ADDRESS:"},
		"bad name":                  {"PANDO_NAME=a/b", "PANDO_NAME:"},
		"short secret and token":    {onMachines + "PANDO_SECRET=a PANDO_TOKEN=b", "PANDO_SECRET: PANDO_TOKEN:"},
		"secret as the token":       {onMachines + "PANDO_TOKEN=" + oldSecret, "PANDO_TOKEN: differ"},
		"value and file":            {onMachines + "PANDO_SECRET_FILE=/f", "PANDO_SECRET_FILE both"},
		"secret instead of a path":  {onMachines + "PANDO_SECRET= PANDO_SECRET_FILE=" + oldSecret, "PANDO_SECRET_FILE:"},
		"token instead of a path":   {"PANDO_TOKEN_FILE=" + token, "PANDO_TOKEN_FILE:"},
		"empty file":                {"PANDO_POSTGRES_FILE=" + os.DevNull, "PANDO_POSTGRES_FILE: empty"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := shop.forNode(parseEnvironment(strings.Fields(c.env)))
			wantError(t, err, strings.Fields(c.want)...)
		})
	}
}

func TestEnvironmentSelectsTheMode(t *testing.T) {
	const serviceLinks = "PANDO_DB_SERVICE_HOST=h PANDO_DB_SERVICE_PORT=1 PANDO_DB_PORT=tcp://h:1 PANDO_DB_PORT_1_TCP_ADDR=h"
	for env, want := range map[string]mode{
		"HOME=/ PANDORA=1 PANDO_TEST_LONG=1":          developmentMode,
		"PANDO_ADMIN=7090 PANDO_TOKEN=" + token:       developmentMode,
		onMachines + "PANDO_POSTGRES=":                embeddedMode,
		onMachines + "PANDO_SEEDS=[2001:db8::1]:7101": embeddedMode,
		onPostgres + serviceLinks:                     postgresMode,
		onPostgres + "PANDO_ADDRESS=:7101 PANDO_DIR=": postgresMode,
	} {
		if c, err := shop.forNode(parseEnvironment(strings.Fields(env))); err != nil || c.mode() != want {
			t.Errorf("%s: got mode %d and error %v, want mode %d", env, c.mode(), err, want)
		}
	}
}

func TestUntidyEnvironmentIsAccepted(t *testing.T) {
	service := Config{Name: "shop"}
	want, err := service.forNode(parseEnvironment(strings.Fields(onMachines)))
	check(t, err)
	got, err := service.forNode(parseEnvironment([]string{
		"\ufeffPANDO_SEEDS= a:1, b:1 ,c:1,\r", "PANDO_DIR = /data\r", "PANDO_SECRET=" + oldSecret + ",\r\n", "PANDO_PROBES=\r",
		"PANDO_TOKEN_FILE=" + writeFile(t, "\ufeff"+token+" \r\n") + "\r",
	}))
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and error %v, want %+v", got, err, want)
	}
}

func TestFieldsTakePrecedenceExceptName(t *testing.T) {
	c := Config{Name: "shop", Dir: "/own"}
	c.Cluster.Seeds, c.Cluster.JoinSecrets, c.Admin.Token = []string{"own:1"}, []string{newSecret}, "own-"+token
	_, err := c.forNode(nil)
	check(t, err)
	_, err = c.forNode(parseEnvironment(strings.Fields(onMachines)))
	wantError(t, err, "PANDO_DIR: differs")
	got, err := c.forNode(parseEnvironment(strings.Fields(onMachines + "PANDO_DIR= PANDO_NAME=staging")))
	check(t, err)
	values := slices.Concat([]string{got.Cluster.Name, got.Dir, got.Admin.Token}, got.Cluster.Seeds, got.Cluster.JoinSecrets)
	if want := []string{"staging", "/own", "own-" + token, "own:1", newSecret}; !slices.Equal(values, want) {
		t.Errorf("got %q, want %q", values, want)
	}
}

func TestLeaveTimeoutFitsTheDrain(t *testing.T) {
	for _, drain := range []time.Duration{0, 30 * time.Second, time.Hour} {
		c := shop
		c.Admin.Drain = drain
		c, err := c.forNode(parseEnvironment(strings.Fields(onPostgres + "PANDO_PROBES=:7081")))
		if err != nil || c.Admin.Drain != max(drain, defaultDrain) || c.Cluster.LeaveTimeout <= 2*c.Admin.Drain {
			t.Errorf("Drain %v: got Drain %v, LeaveTimeout %v and error %v", drain, c.Admin.Drain, c.Cluster.LeaveTimeout, err)
		}
	}
}

func TestExistingSwitch(t *testing.T) {
	const existing = "PANDO_EXISTING=1 "
	for name, c := range map[string]struct {
		service  Config
		env      string
		client   bool
		existing bool
		warnings int
	}{
		"default":          {service: shop, env: onMachines},
		"off":              {service: shop, env: onMachines + "PANDO_EXISTING=0"},
		"existing":         {service: shop, env: onMachines + existing, existing: true},
		"development":      {service: shop, env: existing, existing: true},
		"database":         {service: shop, env: onPostgres + existing, warnings: 1},
		"database and off": {service: shop, env: onPostgres + "PANDO_EXISTING=0"},
		"actors":           {service: Config{Name: "chat"}, env: onMachines + existing + "PANDO_DIR=", warnings: 1},
		"client":           {service: shop, env: onMachines + "PANDO_EXISTING=yes", client: true},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			c.service.Cluster.Logger = slog.New(slog.NewTextHandler(&log, nil))
			complete := c.service.forNode
			if c.client {
				complete = c.service.forClient
			}
			got, err := complete(parseEnvironment(strings.Fields(c.env)))
			check(t, err)
			if e := got.Embedded; e.Existing != c.existing {
				t.Errorf("got Existing %t, want %t", e.Existing, c.existing)
			}
			if n := strings.Count(log.String(), "level=WARN"); n != c.warnings {
				t.Errorf("got %d warnings, want %d: %s", n, c.warnings, &log)
			}
		})
	}
}

func TestFileInUTF16NeedsItsMark(t *testing.T) {
	wide := strings.Join(strings.Split(token+"\r\n", ""), "\x00") + "\x00"
	var got string
	check(t, environment{"PANDO_TOKEN_FILE": writeFile(t, "\xff\xfe"+wide)}.fill(&got, "PANDO_TOKEN"))
	if got != token {
		t.Errorf("got %q, want %q", got, token)
	}
	err := environment{"PANDO_TOKEN_FILE": writeFile(t, wide)}.fill(new(string), "PANDO_TOKEN")
	if text := fmt.Sprint(err); !strings.Contains(text, "PANDO_TOKEN_FILE") || !strings.Contains(text, "without a byte-order mark") || strings.Contains(text, token) {
		t.Errorf("got %v, want the variable, the cause and no token", err)
	}
}
