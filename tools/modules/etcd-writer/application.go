package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	changeEvery = 100 * time.Millisecond
	// For how long holders may catch up at the end. gRPC needs 20 s to give up a former address.
	settleWithin = 30 * time.Second
)

// application uses etcd as most of its users do: for locks, an election and watches.
type application struct {
	config  *Config
	holders []*holder
	// Whether all members have accepted the destination scheme.
	switched atomic.Bool
	mutex    sync.Mutex
	log      *json.Encoder
}

// record is a line of the log, which tests/e2e/harness/load/application.ts judges.
type record struct {
	At      int64  `json:"at"`
	Holder  string `json:"holder"`
	What    string `json:"what"`
	Detail  string `json:"detail,omitempty"`
	Version int64  `json:"version,omitempty"`
}

// hold runs a holder of a lock on every member, and the leader of an election, which knows only the endpoints.
func hold(ctx context.Context, config *Config) error {
	file, err := os.Create(config.Log)
	if err != nil {
		return err
	}
	defer file.Close()
	a := &application{config: config, log: json.NewEncoder(file)}
	a.holders = []*holder{{application: a, name: "election"}}
	for _, member := range config.Members {
		a.holders = append(a.holders, &holder{application: a, name: member.Name, home: &member})
	}
	var all sync.WaitGroup
	for _, h := range a.holders {
		all.Go(func() { h.run(ctx) })
	}
	if config.Start != config.Destination {
		all.Go(func() { a.switched.Store(config.awaitDestination(ctx)) })
	}
	a.changeWatchedKey(ctx)
	all.Wait()
	return nil
}

func (a *application) watchedKey() string {
	return a.config.Prefix + "watched"
}

// changeWatchedKey ignores failures: etcd counts the changes that took place in the key's version. It waits for
// each write, because with a password every one that is refused logs in again, and many logins overload a member.
func (a *application) changeWatchedKey(ctx context.Context) {
	for turn := 0; ctx.Err() == nil; turn++ {
		if client := a.holders[turn%len(a.holders)].client.Load(); client != nil {
			limited, cancel := context.WithTimeout(ctx, time.Second)
			_, _ = client.Put(limited, a.watchedKey(), fmt.Sprint(turn))
			cancel()
		}
		time.Sleep(changeEvery)
	}
}

// schemes returns those to try, in order.
func (a *application) schemes() []string {
	scheme := a.config.Start
	if a.switched.Load() {
		scheme = a.config.Destination
	}
	if a.config.Retry.EitherScheme {
		return []string{scheme, map[string]string{"http": "https", "https": "http"}[scheme]}
	}
	return []string{scheme}
}

// settings returns a value that changes whenever clients must connect anew.
func (a *application) settings() string {
	if a.schemes()[0] == "http" {
		return "http"
	}
	return a.config.Credentials.stamp()
}

func (a *application) write(r record) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	r.At = time.Now().UnixMilli()
	_ = a.log.Encode(r)
}
