package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// link is the clients of one scheme and their writes in flight.
type link struct {
	clients []*clientv3.Client
	scheme  string
	writes  sync.WaitGroup
}

// close waits for the writes in flight.
func (l *link) close() {
	l.writes.Wait()
	for _, client := range l.clients {
		client.Close()
	}
}

// writer has the link for new writes.
type writer struct {
	config *Config
	ledger *ledger
	mutex  sync.Mutex
	link   *link
}

func write(ctx context.Context, config *Config) error {
	ledger, err := openLedger(config)
	if err != nil {
		return err
	}
	w := &writer{config: config, ledger: ledger}
	stamp := config.Credentials.stamp()
	if w.link, err = w.open(config.Start); err != nil {
		return err
	}
	var following sync.WaitGroup
	if config.Start != config.Destination {
		following.Go(func() { w.switchWhenAccepted(ctx) })
	} else if config.Start == "https" {
		following.Go(func() { w.reloadWhenChanged(ctx, stamp) })
	}
	w.writeSteadily(ctx)
	following.Wait()
	w.link.close()
	return ledger.close()
}

// writeSteadily starts writes on schedule without waiting for earlier ones, so that a stall affects all writes in its
// time. A ticker would skip some at high rates.
func (w *writer) writeSteadily(ctx context.Context) {
	burst := w.config.Burst
	pause := time.Duration(burst) * time.Second / time.Duration(w.config.RatePerSecond)
	for turn, started := 0, time.Now(); ; turn++ {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(started.Add(time.Duration(turn+1) * pause))):
			for i := range burst {
				go w.put(fmt.Sprintf("%s%08d", w.config.Prefix, turn*burst+i), w.take(), turn)
			}
		}
	}
}

// take returns the current link, and keeps it open until the write is done.
func (w *writer) take() *link {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.link.writes.Add(1)
	return w.link
}

func (w *writer) put(key string, through *link, turn int) {
	defer through.writes.Done()
	// Not derived from the context of the run: writes in flight must complete.
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(w.config.WriteTimeoutMs)*time.Millisecond)
	defer cancel()
	started := time.Now()
	_, err := through.clients[turn%len(through.clients)].Put(ctx, key, key)
	w.ledger.record(event{Key: key, At: started.UnixMilli(), Ms: milliseconds(time.Since(started)), Scheme: through.scheme}, err)
}

// switchWhenAccepted switches to the destination scheme as clients do during the bridge: when every member accepts it.
func (w *writer) switchWhenAccepted(ctx context.Context) {
	if !w.config.awaitDestination(ctx) {
		return
	}
	next, err := w.open(w.config.Destination)
	if err != nil {
		w.ledger.note("switch", err.Error())
		return
	}
	w.ledger.note("switch", next.scheme)
	w.replace(next)
}

// reloadWhenChanged reconnects whenever the credential files have changed, as clients with mounted Secrets do.
func (w *writer) reloadWhenChanged(ctx context.Context, stamp string) {
	for ctx.Err() == nil {
		time.Sleep(100 * time.Millisecond)
		latest := w.config.Credentials.stamp()
		if latest == stamp {
			continue
		}
		next, err := w.open("https")
		if err != nil {
			// Only one file of certificate and key has been replaced so far.
			continue
		}
		stamp = latest
		w.ledger.note("reload", latest)
		w.replace(next)
	}
}

func (w *writer) open(scheme string) (*link, error) {
	report := func(err error) { w.ledger.note("tls", err.Error()) }
	opened := &link{scheme: scheme}
	for range w.config.Connections {
		client, err := w.config.connect(w.config.Endpoints, access{scheme: scheme, onTLSError: report})
		if err != nil {
			opened.close()
			return nil, err
		}
		opened.clients = append(opened.clients, client)
	}
	return opened, nil
}

// replace sets the link for new writes, and closes the old one after its writes are done.
func (w *writer) replace(next *link) {
	w.mutex.Lock()
	old := w.link
	w.link = next
	w.mutex.Unlock()
	old.close()
}

// awaitDestination reports whether every member has accepted the destination scheme before the run ended.
func (c *Config) awaitDestination(ctx context.Context) bool {
	for !c.allAccept(ctx, access{scheme: c.Destination, withoutPassword: true}) {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(200 * time.Millisecond):
		}
	}
	return true
}

func (c *Config) allAccept(ctx context.Context, way access) bool {
	for _, member := range c.Members {
		// A member that asks for a user has accepted the connection.
		err := rpctypes.Error(c.tryStatus(ctx, member, way))
		if err != nil && !errors.Is(err, rpctypes.ErrUserEmpty) && !errors.Is(err, rpctypes.ErrPermissionDenied) {
			return false
		}
	}
	return true
}

// tryStatus uses a new client for each call: an old one would wait longer after each refusal.
func (c *Config) tryStatus(ctx context.Context, member Member, way access) error {
	way.direct = true
	client, err := c.connect([]Member{member}, way)
	if err != nil {
		return err
	}
	defer client.Close()
	limited, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err = client.Status(limited, way.scheme+"://"+member.Address)
	return err
}
