package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A tenth of the work of one run.
const (
	costRequests    = 1000
	costWatches     = 100
	costChanges     = 30
	costConnections = 30
	costCallers     = 50
)

// printCosts prints how many milliseconds of processor time all members together spend on fixed amounts of work.
func printCosts(ctx context.Context, config *Config) error {
	way := access{scheme: config.Start}
	client, err := config.connect(config.Members, way)
	if err != nil {
		return err
	}
	defer client.Close()
	payload := strings.Repeat("v", 1024)
	keyOf := func(turn int) string { return fmt.Sprint(config.Prefix, turn%1000) }
	put := func(turn int) error { _, err := client.Put(ctx, keyOf(turn), payload); return err }
	get := func(turn int) error { _, err := client.Get(ctx, keyOf(turn)); return err }
	dial := func(turn int) error {
		own, err := config.connect([]Member{config.Members[turn%len(config.Members)]}, way)
		if err != nil {
			return err
		}
		defer own.Close()
		_, err = own.Get(ctx, keyOf(turn), clientv3.WithSerializable())
		return err
	}
	costs := map[string]float64{}
	for _, work := range []struct {
		name string
		do   func() error
	}{
		{"writes", func() error { return inParallel(costRequests, costCallers, put) }},
		{"reads", func() error { return inParallel(costRequests, costCallers, get) }},
		{"events", func() error { return fanOut(ctx, client, keyOf(0), payload) }},
		{"connections", func() error { return inParallel(costConnections, 3, dial) }},
	} {
		before, early := config.processorSeconds()
		failure := work.do()
		after, late := config.processorSeconds()
		if err := errors.Join(early, failure, late); err != nil {
			return fmt.Errorf("%s: %w", work.name, err)
		}
		costs[work.name] = 1000 * (after - before)
	}
	return json.NewEncoder(os.Stdout).Encode(costs)
}

func inParallel(turns, callers int, call func(turn int) error) (all error) {
	ends := make(chan error)
	for first := range callers {
		go func() {
			var err error
			for turn := first; turn < turns && err == nil; turn += callers {
				err = call(turn)
			}
			ends <- err
		}()
	}
	for range callers {
		all = errors.Join(all, <-ends)
	}
	return all
}

// fanOut changes a key only when every watch has the last change, so that etcd cannot put events together.
func fanOut(ctx context.Context, client *clientv3.Client, key, payload string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	streams := make([]clientv3.WatchChan, costWatches)
	for index := range streams {
		streams[index] = client.Watch(ctx, key)
	}
	for range costChanges {
		written, err := client.Put(ctx, key, payload)
		if err != nil {
			return err
		}
		for _, stream := range streams {
			if answer := <-stream; len(answer.Events) == 0 || answer.Events[0].Kv.ModRevision != written.Header.Revision {
				return fmt.Errorf("a watch has missed revision %d", written.Header.Revision)
			}
		}
	}
	return nil
}

var processorMetric = regexp.MustCompile(`(?m)^process_cpu_seconds_total (\S+)$`)

func (c *Config) processorSeconds() (total float64, _ error) {
	direct := http.Client{Transport: &http.Transport{DisableCompression: true, DisableKeepAlives: true}}
	for _, member := range c.Members {
		host, _, _ := net.SplitHostPort(member.Address)
		answer, err := direct.Get("http://" + net.JoinHostPort(host, "2381") + "/metrics")
		if err != nil {
			return 0, err
		}
		page, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		found := processorMetric.FindSubmatch(page)
		if found == nil {
			return 0, errors.Join(fmt.Errorf("%s does not tell its processor time", member.Name), err)
		}
		seconds, err := strconv.ParseFloat(string(found[1]), 64)
		if err != nil {
			return 0, err
		}
		total += seconds
	}
	return total, nil
}
