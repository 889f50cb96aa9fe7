package app

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestMalformedURLIsRefusedByNodesAndClients(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir()) // where a driver that misreads the URL connects
	env := environment{envPostgres: `"postgres://app:` + oldSecret + `@127.0.0.1/shop?sslmode=disable"`, envToken: token}
	wantError(t, failToStart(t, shop, env), envPostgres, "malformed")
	_, err := shop.connect(t.Context(), env)
	wantError(t, err, envPostgres, "malformed")
}

func TestOddDirectoryIsNotCreated(t *testing.T) {
	t.Chdir(t.TempDir())
	env := parseEnvironment(strings.Fields(onMachines))
	for _, env[envDir] = range []string{`"/var/shop"`, `'shop'`, "~/shop", "$HOME/shop", "shop # the volume", "postgres://u:" + oldSecret + "@db"} {
		_, err := shop.forNode(env)
		wantError(t, err, envDir)
		check(t, os.MkdirAll(env[envDir], 0o700))
		_, err = shop.forNode(env)
		check(t, err)
	}
	for _, env[envDir] = range []string{"my shop", "shop#1", "./~shop", "ada's", "disk #2/shop$"} {
		_, err := shop.forNode(env)
		check(t, err)
	}
}

func TestStrayPunctuationIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, value := range map[string]string{
		envName: "shop", envHTTP: "127.0.0.1:8080", envAdmin: "127.0.0.1:7080", envProbes: ":7081", envAddress: "a:1", envSeeds: "a:1,b:1",
		envDir: "data", envExisting: "1", envAdminPlaintext: "1", envDevelopment: "0", envSecret: oldSecret + ", " + newSecret, envToken: token,
		envSecret + fileSuffix: writeFile(t, oldSecret), envToken + fileSuffix: writeFile(t, token),
	} {
		isList := name == envSeeds || name == envSecret
		for written, accepted := range map[string]bool{value: true, value + ",": isList, `"` + value + `"`: false, "'" + value + "',": false} {
			env := parseEnvironment(strings.Fields(onMachines))
			delete(env, strings.TrimSuffix(name, fileSuffix))
			env[name] = written
			if _, err := shop.forNode(env); (err == nil) != accepted || err != nil && !strings.Contains(err.Error(), name) {
				t.Errorf("%s=%s: got %v", name, written, err)
			}
		}
	}
}

func TestSecretWithSpacesNamesTheCause(t *testing.T) {
	env := parseEnvironment(append(strings.Fields(onMachines), envSecret+"=correct horse battery staple"))
	_, err := shop.forNode(env)
	wantError(t, err, envSecret, "spaces")
	_, err = shop.forClient(env)
	wantError(t, err, envSecret, "spaces")
}

func TestSecretInTheNameOfAVariableIsNotPrinted(t *testing.T) {
	_, err := shop.forNode(parseEnvironment(append(strings.Fields(onMachines), envSecret+":"+newSecret+"=")))
	if wantError(t, err, "unknown variable", envSecret+"…"); strings.Contains(err.Error(), newSecret) {
		t.Errorf("got %v", err)
	}
}

func TestLogNamesTheDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	path, err := filepath.Abs(developmentDir)
	check(t, err)
	for _, isNew := range []string{"true", "false"} {
		node := start(t, shop, nil)
		increment(t, node, map[string]int{"true": 1, "false": 2}[isNew])
		node.stop()
		if want := "dir=" + path + " new=" + isNew; !strings.Contains(node.log.String(), want) {
			t.Errorf("the log lacks %q", want)
		}
	}
}

func TestGuessableCredentialsAreReported(t *testing.T) {
	for value, want := range map[string]bool{
		writeFile(t, oldSecret): true, "${SHOP_CLUSTER_SECRET}": true, "$(SHOP_CLUSTER_SECRET)": true, "$SHOP_CLUSTER_SECRET": true,
		newSecret: false, "/k3Jd8+Qm2/x9LpA7vTz0w==": false, "$Xk9Tr7Lm2Qv5Zp1aB": false,
	} {
		for name, setting := range map[string]string{envSecret: value, envToken: value, envSecret + fileSuffix: writeFile(t, value)} {
			env := withOneSeed(t)
			delete(env, strings.TrimSuffix(name, fileSuffix))
			env[name] = setting
			c, log := onFreePorts(t, inNewDir(t))
			c.Admin.Drain = -time.Second // ends the start early
			wantError(t, c.run(t.Context(), env), "Drain")
			if got := strings.Contains(log.String(), "setting="+name); got != want {
				t.Errorf("%s with %s: got warning %t, want %t", name, value, got, want)
			}
			checkNoSecret(t, log.String(), value)
		}
	}
}
