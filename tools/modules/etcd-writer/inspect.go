package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// memberFacts is an entry of etcd's member list.
type memberFacts struct {
	Name       string   `json:"name"`
	ID         string   `json:"id"`
	PeerURLs   []string `json:"peerUrls"`
	ClientURLs []string `json:"clientUrls"`
}

// admission has the outcome of each kind of connection to a member: `accepted`, `refused: ...` or `unreachable: ...`.
type admission struct {
	Member       string `json:"member"`
	Plaintext    string `json:"plaintext"`
	AnonymousTLS string `json:"anonymousTls"`
	TLS          string `json:"tls"`
}

type inspection struct {
	Members   []memberFacts `json:"members"`
	Admission []admission   `json:"admission"`
	Served    []served      `json:"served"`
}

// inspect prints the member list, who can connect, and the served certificates. It writes the keys with the prefix to
// the log file.
func inspect(ctx context.Context, config *Config) error {
	result := inspection{Members: []memberFacts{}, Served: []served{}}
	result.Admission = config.admissions(ctx)
	for _, member := range config.Members {
		result.Served = append(result.Served, config.servedBy(member)...)
	}
	client, err := config.connectAnyhow(ctx)
	if err != nil {
		return err
	}
	defer client.Close()

	list, err := client.MemberList(ctx)
	if err != nil {
		return fmt.Errorf("member list: %w", err)
	}
	for _, member := range list.Members {
		id := strconv.FormatUint(member.ID, 16)
		facts := memberFacts{Name: member.Name, ID: id, PeerURLs: member.PeerURLs, ClientURLs: member.ClientURLs}
		result.Members = append(result.Members, facts)
	}
	if config.Prefix != "" {
		if err := config.readBack(ctx, client); err != nil {
			return err
		}
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

// printAdmissions prints only who can connect. Unlike inspect, it works if nobody can.
func printAdmissions(ctx context.Context, config *Config) error {
	return json.NewEncoder(os.Stdout).Encode(config.admissions(ctx))
}

// admissions tries all connections at once, because a refused gRPC client waits until its deadline.
func (c *Config) admissions(ctx context.Context) []admission {
	all := make([]admission, len(c.Members))
	var members sync.WaitGroup
	for i, member := range c.Members {
		members.Go(func() { all[i] = c.admissionTo(ctx, member) })
	}
	members.Wait()
	return all
}

func (c *Config) admissionTo(ctx context.Context, member Member) admission {
	try := func(way access) string {
		connection, err := net.DialTimeout("tcp", c.locate(member), 3*time.Second)
		if err != nil {
			return "unreachable: " + err.Error()
		}
		connection.Close()
		// HTTP/1.1 responses say why a client is refused; etcd's clients use gRPC.
		refusal := c.tryVersion(ctx, member, way)
		if refusal == nil || c.tryStatus(ctx, member, way) == nil {
			return "accepted"
		}
		return "refused: " + refusal.Error()
	}
	found := admission{Member: member.Name}
	var ways sync.WaitGroup
	ways.Go(func() { found.Plaintext = try(access{scheme: "http"}) })
	ways.Go(func() { found.AnonymousTLS = try(access{scheme: "https", anonymous: true}) })
	ways.Go(func() { found.TLS = try(access{scheme: "https"}) })
	ways.Wait()
	return found
}

func (c *Config) tryVersion(ctx context.Context, member Member, way access) error {
	transport := &http.Transport{DisableKeepAlives: true}
	transport.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		return c.dialDirectly(member)(ctx, address)
	}
	if way.scheme == "https" {
		tlsConfig, err := c.Credentials.tlsConfig(way.anonymous)
		if err != nil {
			return err
		}
		transport.TLSClientConfig = tlsConfig
	}
	limited, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(limited, http.MethodGet, way.scheme+"://"+member.Address+"/version", nil)
	if err != nil {
		return err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(response.Body, 200))
		return fmt.Errorf("HTTP %d: %s", response.StatusCode, strings.TrimSpace(string(body)))
	}
	return nil
}

// connectAnyhow connects over the scheme that the first member accepts.
func (c *Config) connectAnyhow(ctx context.Context) (*clientv3.Client, error) {
	var last error
	for _, scheme := range []string{"https", "http"} {
		if last = c.tryStatus(ctx, c.Members[0], access{scheme: scheme}); last == nil {
			return c.connect(c.Members, access{scheme: scheme, direct: true})
		}
	}
	return nil, fmt.Errorf("%s refuses every connection: %w", c.Members[0].Name, last)
}

// readBack lists the keys that still have the value that was written. Its reads are linearizable.
func (c *Config) readBack(ctx context.Context, client *clientv3.Client) error {
	file, err := os.Create(c.Log)
	if err != nil {
		return err
	}
	defer file.Close()
	out := bufio.NewWriter(file)
	for from, end := c.Prefix, clientv3.GetPrefixRangeEnd(c.Prefix); ; {
		page, err := client.Get(ctx, from, clientv3.WithRange(end), clientv3.WithLimit(5000),
			clientv3.WithSort(clientv3.SortByKey, clientv3.SortAscend))
		if err != nil {
			return fmt.Errorf("read back: %w", err)
		}
		for _, pair := range page.Kvs {
			if string(pair.Key) == string(pair.Value) {
				fmt.Fprintln(out, string(pair.Key))
			}
		}
		if !page.More {
			return out.Flush()
		}
		from = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
	}
}
