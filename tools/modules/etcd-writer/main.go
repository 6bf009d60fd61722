// Command etcd-writer is the etcd client of the end-to-end tests: it writes at a steady rate, holds leases and watches,
// samples the leader, and inspects a cluster from outside. Its config is a JSON file.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: etcd-writer write|hold|leader|inspect|admission|cost|enable-auth CONFIG.json")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "etcd-writer:", err)
		os.Exit(1)
	}
}

func run(command, path string) error {
	config, err := loadConfig(path)
	if err != nil {
		return err
	}
	ctx, cancel := untilStopped(config)
	defer cancel()
	switch command {
	case "write":
		return write(ctx, config)
	case "hold":
		return hold(ctx, config)
	case "leader":
		return sampleLeader(ctx, config)
	case "inspect":
		return inspect(ctx, config)
	case "admission":
		return printAdmissions(ctx, config)
	case "cost":
		return printCosts(ctx, config)
	case "enable-auth":
		return enableAuth(ctx, config)
	}
	return fmt.Errorf("unknown command %q: use write, hold, leader, inspect, admission, cost or enable-auth", command)
}

// staleAfter: if the run file was not touched for this long, the test run is assumed dead.
const staleAfter = 20 * time.Second

// untilStopped returns a context that ends with the run file, a signal or the time limit. A client that outlives its
// test would disturb the next test.
func untilStopped(config *Config) (context.Context, context.CancelFunc) {
	limit := time.Duration(config.MaxSeconds) * time.Second
	timed, cancelTimed := context.WithTimeout(context.Background(), limit)
	ctx, cancel := signal.NotifyContext(timed, os.Interrupt, syscall.SIGTERM)
	if config.RunFile != "" {
		go func() {
			for ctx.Err() == nil && isFresh(config.RunFile) {
				time.Sleep(100 * time.Millisecond)
			}
			cancel()
		}()
	}
	return ctx, func() { cancel(); cancelTimed() }
}

func isFresh(path string) bool {
	file, err := os.Stat(path)
	return err == nil && time.Since(file.ModTime()) < staleAfter
}
