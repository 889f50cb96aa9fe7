package app

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/pando-go/pando/remote/wholefile"
)

const (
	envPrefix   = "PANDO_"
	envName     = "PANDO_NAME"
	envHTTP     = "PANDO_HTTP"
	envAdmin    = "PANDO_ADMIN"
	envDir      = "PANDO_DIR"
	envPostgres = "PANDO_POSTGRES"
	envSeeds    = "PANDO_SEEDS"
	envAddress  = "PANDO_ADDRESS"
	envSecret   = "PANDO_SECRET"
	envToken    = "PANDO_TOKEN"
	envProbes   = "PANDO_PROBES"
	fileSuffix  = "_FILE"

	envDevelopment    = "PANDO_DEVELOPMENT"
	envAdminPlaintext = "PANDO_ADMIN_PLAINTEXT"
	envExisting       = "PANDO_EXISTING"
)

var variables = []string{
	envAddress, envAdmin, envAdminPlaintext, envDevelopment, envDir, envExisting, envHTTP, envName,
	envPostgres, envPostgres + fileSuffix, envProbes, envSecret, envSecret + fileSuffix, envSeeds, envToken, envToken + fileSuffix,
}

// maxFileBytes bounds what is read of a file, which may be a device.
const maxFileBytes = 1 << 20

// environment holds the trimmed values of the variables that start with PANDO_, in either case.
type environment map[string]string

func parseEnvironment(pairs []string) environment {
	env := environment{}
	for _, pair := range pairs {
		text, _ := wholefile.Text([]byte(pair)) // an env file leaves its mark and line endings, but no NUL bytes
		name, value, _ := strings.Cut(text, "=")
		if name = strings.TrimSpace(name); strings.HasPrefix(strings.ToUpper(name), envPrefix) {
			env[name] = strings.TrimSpace(value)
		}
	}
	return env
}

// quotableName cuts a name at the first character that no variable has. After a mistyped "=", a secret follows.
func quotableName(name string) string {
	if i := strings.IndexFunc(name, func(r rune) bool { return r != '_' && !unicode.IsLetter(r) }); i >= 0 && len(name) > i+1 {
		return name[:i] + "…"
	}
	return name
}

// checkNames reports the variables that are unknown or exclude each other, and malformed switches and credentials.
func (env environment) checkNames() error {
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(env)) {
		switch {
		case strings.Contains(name, "_TEST_") || env.isServiceLink(name):
		case !slices.Contains(variables, name):
			faults = append(faults, fmt.Errorf("unknown variable %q; want one of %s", quotableName(name), strings.Join(variables, ", ")))
		case env[name] != "" && env[name+fileSuffix] != "":
			faults = append(faults, fmt.Errorf("%s and %s are both set; unset one", name, name+fileSuffix))
		case name == envDevelopment || name == envAdminPlaintext:
			faults = append(faults, env.checkSwitch(name))
		case name == envSecret || name == envToken || strings.HasSuffix(name, fileSuffix):
			faults = append(faults, settingError(name, checkPunctuation(name, env[name])))
		}
	}
	return errors.Join(faults...)
}

func (env environment) checkSwitch(name string) error {
	if env.isOn(name) || env.isOff(name) {
		return nil
	}
	return fmt.Errorf("%s: want 1 or 0, without quotes", name)
}

var (
	quoted        = regexp.MustCompile(`(?s)^["'].*["'],?$`)
	spaceInSecret = regexp.MustCompile(`[^\s,][ \t]+[^\s,]`)
)

// checkPunctuation refuses characters that would become part of a value, although they were meant for the
// syntax of a shell or a file. Removing them silently would change a secret that a running cluster uses.
func checkPunctuation(name, value string) error {
	switch {
	case quoted.MatchString(value):
		return errors.New("has quotes that no shell has interpreted; remove them")
	case name == envSecret && spaceInSecret.MatchString(value):
		return errors.New("a secret cannot contain spaces; separate several with commas, and " + useOpenSSL)
	case name != envSecret && strings.HasSuffix(value, ","):
		return errors.New("ends with a comma; remove it")
	}
	return nil
}

// isServiceLink reports whether Kubernetes has set a variable, as it does for a Service named pando-db.
func (env environment) isServiceLink(name string) bool {
	for other := range env { // order: any match suffices
		service, ok := strings.CutSuffix(other, "_SERVICE_HOST")
		if ok && (strings.HasPrefix(name, service+"_SERVICE_") || strings.HasPrefix(name, service+"_PORT")) {
			return true
		}
	}
	return false
}

func (env environment) isOn(name string) bool { return env[name] == "1" || env[name] == "true" }

func (env environment) isOff(name string) bool {
	return env[name] == "" || env[name] == "0" || env[name] == "false"
}

func (env environment) list(name string) []string {
	return strings.Fields(strings.ReplaceAll(env[name], ",", " "))
}

// fill sets an empty field to the value of a variable, or to the text of the file that NAME_FILE names.
func (env environment) fill(field *string, name string) (err error) {
	*field = cmp.Or(*field, env[name])
	if path := env[name+fileSuffix]; *field == "" && path != "" {
		*field, err = readValue(path)
	}
	return settingError(name+fileSuffix, err)
}

func readValue(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxFileBytes))
	if err != nil {
		return "", err
	}
	text, err := wholefile.Text(content)
	value := strings.TrimSpace(text)
	if err == nil && value == "" {
		err = errors.New("the file is empty")
	}
	return value, err
}

// settingError attributes err, which may be nil, to a variable. It omits the path of an unreadable file,
// because that may be a secret in the wrong variable.
func settingError(name string, err error) error {
	if err == nil {
		return nil
	}
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		err = file.Err
	}
	return fmt.Errorf("%s: %w", name, err)
}
