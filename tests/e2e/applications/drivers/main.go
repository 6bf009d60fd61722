// The driver for Go, as ../drivers.ts describes it. It also waits in an election, which it wins when the test ends the leader's key.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	ctx := context.Background()
	client, err := connect(os.Args[1], os.Args[2])
	check(err)
	if os.Getenv("ONLY_WATCH") != "" {
		follow(watch(ctx, client, "/orders/busy"))
		return
	}
	ttl, err := strconv.Atoi(cmp.Or(os.Getenv("LEASE_SECONDS"), "10"))
	check(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttl))
	check(err)
	check(concurrency.NewMutex(session, "/orders/held/go").Lock(ctx))
	go follow(watch(ctx, client, "/orders/busy"))
	go follow(watch(ctx, client, "/orders/quiet"))
	go func() {
		check(campaign(ctx, concurrency.NewElection(session, "/orders/election"), "standby"))
		fmt.Println("elected")
	}()
	for range time.Tick(200 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		if _, err := client.Put(attempt, "/orders/busy", ""); err != nil {
			fmt.Println("failed", err)
		} else {
			fmt.Println("wrote")
		}
		cancel()
	}
}

func follow(responses clientv3.WatchChan) {
	for response := range responses {
		check(response.Err())
		for _, event := range response.Events {
			fmt.Println(string(event.Kv.Key), event.Kv.Version)
		}
	}
}

func check(err error) {
	if err != nil {
		fmt.Println("lost", err)
	}
}
