package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// watch logs the version in every event of one key. Versions count up by one, so the log shows gaps and repeats.
type watch struct {
	key    string
	holder string
	write  func(record)
	// Up to which revision the key is known.
	revision atomic.Int64
	running  sync.WaitGroup
}

// begin reads the version that the first event must follow. Later calls do nothing.
func (w *watch) begin(ctx context.Context, client *clientv3.Client) error {
	if w.revision.Load() > 0 {
		return nil
	}
	found, err := w.read(ctx, client, "first version")
	if err == nil {
		w.revision.Store(found.Header.Revision)
	}
	return err
}

// continueOn watches until the client is closed. The previous client must be closed already.
func (w *watch) continueOn(client *clientv3.Client) {
	w.running.Wait()
	w.running.Go(func() {
		for ctx := client.Ctx(); ctx.Err() == nil; {
			for response := range client.Watch(ctx, w.key, clientv3.WithRev(w.revision.Load()+1), clientv3.WithProgressNotify()) {
				w.receive(ctx, response)
			}
			select {
			case <-ctx.Done():
			case <-time.After(changeEvery):
			}
		}
	})
}

func (w *watch) receive(ctx context.Context, response clientv3.WatchResponse) {
	for _, event := range response.Events {
		w.write(record{Holder: w.holder, What: "event", Version: event.Kv.Version})
		w.revision.Store(event.Kv.ModRevision)
	}
	if err := response.Err(); err != nil && ctx.Err() == nil {
		w.write(record{Holder: w.holder, What: "watch ended", Detail: err.Error()})
	}
	if response.CompactRevision > 0 {
		w.revision.Store(response.CompactRevision - 1)
	}
}

func (w *watch) hasCaughtUp(ctx context.Context, client *clientv3.Client) (bool, error) {
	found, err := w.read(ctx, client, "last version")
	if err != nil {
		return false, err
	}
	return found.Count == 0 || found.Kvs[0].ModRevision <= w.revision.Load(), nil
}

func (w *watch) read(ctx context.Context, client *clientv3.Client, what string) (*clientv3.GetResponse, error) {
	found, err := client.Get(ctx, w.key)
	if err != nil {
		return nil, err
	}
	line := record{Holder: w.holder, What: what}
	if found.Count > 0 {
		line.Version = found.Kvs[0].Version
	}
	w.write(line)
	return found, nil
}
