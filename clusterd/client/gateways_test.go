package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote"
)

// TestGatewayByAnotherAddress: a client stays with a gateway that it reaches by a forwarded port
// alone, and not by the address that the cluster knows.
func TestGatewayByAnotherAddress(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		dial := outside(k)
		forwarded := func(ctx context.Context, address string) (net.Conn, error) {
			if address != "door:7001" {
				return nil, errors.New("no route")
			}
			return dial(ctx, k.Address(1))
		}
		c, err := client.Connect(k.T.Context(), client.Config{
			Name: k.Node(1).System().Name(), Nodes: []string{"door:7001"}, Transport: remote.Config{Dial: forwarded},
		})
		must(k, err)
		defer c.Close()
		for i := range 10 {
			if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), fmt.Sprint(i)).With(wrapperspb.String("x")).Within(time.Second)); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(time.Second)
		}
	})
}
