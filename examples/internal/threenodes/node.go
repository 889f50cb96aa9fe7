package threenodes

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/endpoint"
)

// UsesEnvironment reports whether a sample is started as a service of package app, and not with its flags.
// Variables that pandoctl also reads do not count, because a shell may export them for that command.
func UsesEnvironment() bool {
	return len(os.Args) == 1 && (os.Getenv("PANDO_HTTP") != "" || os.Getenv("PANDO_SEEDS") != "")
}

// RunNode runs one node of a sample whose flags have filled in the service. The flags keep their own defaults:
// the node needs no token, does not encrypt on loopback or with a secret file, and ignores the variables of
// package app.
func RunNode(ctx context.Context, service app.Config) error {
	cluster := &service.Cluster
	hasSeeds := len(cluster.Seeds) > 0 || cluster.Discovery.Source != nil
	cluster.Plaintext = hasSeeds || cluster.JoinSecretFile != ""
	if !hasSeeds && service.Postgres == "" {
		return errors.New("-seeds has no address")
	}
	hasSecret := !hasSeeds || cluster.JoinSecretFile != "" // without seeds, it is in the database
	if err := errors.Join(endpoint.CheckPublic("listen", cluster.Listen, hasSecret, "give it a secret"), adminflag.CheckLoopback(service.AdminAddress)); err != nil {
		return err
	}
	cluster.LeaveTimeout = 10 * time.Second
	service.Embedded.Expect = 3
	if service.Admin.Drain == 0 {
		service.Admin.Drain = time.Nanosecond // zero would select the default of package app
	}
	if service.Admin.Token == "" { // nobody learns this token, so all commands are refused
		service.Admin.Token = rand.Text()
	}
	if err := errors.Join(unsetVariables(), announceHTTP(&service)); err != nil {
		return err
	}
	return service.Run(ctx)
}

func unsetVariables() (err error) {
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(strings.ToUpper(name), "PANDO_") {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	return err
}

// announceHTTP makes the service print its HTTP address when it starts. It replaces port 0 with a free port.
func announceHTTP(service *app.Config) error {
	listener, err := net.Listen("tcp", service.HTTPAddress)
	if err != nil {
		return err
	}
	routes := service.HTTP
	service.HTTPAddress = listener.Addr().String()
	service.HTTP = func(via entity.Caller) (http.Handler, error) {
		fmt.Printf("serving http://%s\n", service.HTTPAddress)
		return routes(via)
	}
	return listener.Close()
}
