package main

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// newClient returns a client for one endpoint that leaves a member without a leader. Its watches and leases resume.
func newClient(config clientv3.Config) (*clientv3.Client, error) {
	var current atomic.Pointer[net.Conn]
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err == nil {
			current.Store(&connection)
		}
		return connection, err
	}
	// A Service also leads to a dead node until Kubernetes notices that, and gRPC would wait there for 20 s.
	connecting := grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: 2 * time.Second}
	config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(dial), grpc.WithConnectParams(connecting))
	client, err := clientv3.New(config)
	if err != nil {
		return nil, err
	}
	go func() {
		for misses := 0; client.Ctx().Err() == nil; time.Sleep(time.Second) {
			if !lacksLeader(client) {
				misses = 0
			} else if misses++; misses > 1 { // One miss may be an ordinary election.
				_ = (*current.Load()).Close()
			}
		}
	}()
	return client, nil
}

// lacksLeader needs no permission. It avoids client.MemberList, which would retry on the same member.
func lacksLeader(client *clientv3.Client) bool {
	ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(client.Ctx()), time.Second)
	defer cancel()
	_, err := etcdserverpb.NewClusterClient(client.ActiveConnection()).MemberList(ctx, &etcdserverpb.MemberListRequest{})
	return errors.Is(rpctypes.Error(err), rpctypes.ErrNoLeader)
}
