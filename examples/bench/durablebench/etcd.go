//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
)

// etcd sends its requests to the leader. A write is a Put, which reads nothing; a read is linearizable.
type etcd struct{ conn *grpc.ClientConn }

func startEtcd(ctx context.Context, s *system) (client, error) {
	clients, peers := s.takeAddresses(3), s.takeAddresses(3)
	members := fmt.Sprintf("n0=http://%s,n1=http://%s,n2=http://%s", peers[0], peers[1], peers[2])
	for i := range 3 {
		err := s.launch("etcd", fmt.Sprint("--name=n", i), "--data-dir", s.dataDir(i), "--initial-cluster", members, "--log-level=error",
			"--listen-client-urls=http://"+clients[i], "--advertise-client-urls=http://"+clients[i],
			"--listen-peer-urls=http://"+peers[i], "--initial-advertise-peer-urls=http://"+peers[i], "--quota-backend-bytes=8000000000")
		if err != nil {
			return nil, err
		}
	}
	e := &etcd{}
	return e, s.await(ctx, func() (err error) {
		for _, address := range clients {
			if e.conn, err = grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy()); err != nil {
				return err
			}
			if e.isLeader(ctx) {
				return nil
			}
			e.close()
		}
		return errors.New("no leader")
	})
}

// Field numbers in etcd's v3 API. Encoding these few by hand avoids its generated packages and
// their dependencies.
const (
	requestKey, requestValue   = 1, 2 // PutRequest and RangeRequest
	rangeKVs, kvValue          = 2, 5 // RangeResponse and KeyValue
	statusHeader, statusLeader = 1, 4 // StatusResponse
	headerMember               = 2    // ResponseHeader
)

func (e *etcd) isLeader(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	status, err := e.call(ctx, "/etcdserverpb.Maintenance/Status", nil)
	return err == nil && bytes.Equal(field(status, statusLeader), field(field(status, statusHeader), headerMember))
}

func (e *etcd) write(ctx context.Context, _ int, id string, state []byte) error {
	_, err := e.call(ctx, "/etcdserverpb.KV/Put", appendField(appendField(nil, requestKey, []byte(id)), requestValue, state))
	return err
}

func (e *etcd) read(ctx context.Context, _ int, id string) ([]byte, error) {
	reply, err := e.call(ctx, "/etcdserverpb.KV/Range", appendField(nil, requestKey, []byte(id)))
	return field(field(reply, rangeKVs), kvValue), err
}

// call exchanges encoded messages, which it passes to gRPC as the unknown fields of empty ones.
func (e *etcd) call(ctx context.Context, method string, request []byte) ([]byte, error) {
	var in, out emptypb.Empty
	in.ProtoReflect().SetUnknown(request)
	err := e.conn.Invoke(ctx, method, &in, &out)
	return out.ProtoReflect().GetUnknown(), err
}

func appendField(message []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, number, protowire.BytesType), value)
}

// field returns the first value of a field, or nil. A number is returned in its encoded form.
func field(message []byte, want protowire.Number) []byte {
	for {
		number, typ, n := protowire.ConsumeField(message)
		if n < 0 {
			return nil
		}
		if number == want {
			value := message[protowire.SizeTag(number):n]
			if typ == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			return value
		}
		message = message[n:]
	}
}

func (e *etcd) close() { _ = e.conn.Close() }
