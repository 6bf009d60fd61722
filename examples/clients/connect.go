// Connects to etcd with clientv3. It needs ../application/go/leader.go, whose newClient leaves a member that is cut off or down.
package main

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func connect(url, folder string) (*clientv3.Client, error) {
	files := transport.TLSInfo{TrustedCAFile: folder + "/ca.crt", CertFile: folder + "/tls.crt", KeyFile: folder + "/tls.key"}
	tls, err := files.ClientConfig()
	if err != nil {
		return nil, err
	}
	return newClient(clientv3.Config{
		Endpoints: []string{url}, TLS: tls,
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second,
	})
}

func watch(ctx context.Context, client *clientv3.Client, key string) clientv3.WatchChan {
	return client.Watch(ctx, key, clientv3.WithProgressNotify())
}

// campaign retries, because a compaction can make Campaign fail.
func campaign(ctx context.Context, election *concurrency.Election, name string) error {
	for {
		if err := election.Campaign(ctx, name); !errors.Is(err, rpctypes.ErrCompacted) {
			return err
		}
	}
}
