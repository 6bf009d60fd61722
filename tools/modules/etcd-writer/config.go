package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// Config is the config of all commands. Each command uses a part of it.
type Config struct {
	Members     []Member    `json:"members"`
	Credentials Credentials `json:"credentials"`
	// What a writer connects to. Default: the members.
	Endpoints []Member `json:"endpoints"`
	// File with the pods of the members, which the tests keep up to date; optional.
	Pods string `json:"pods"`
	// Required if etcd's authentication is on.
	User *User `json:"user,omitempty"`
	// Prefix of all keys.
	Prefix        string `json:"prefix"`
	RatePerSecond int    `json:"ratePerSecond"`
	// How many writes start at once, and how many clients take turns at that.
	Burst       int `json:"burst"`
	Connections int `json:"connections"`
	// Pause between two samples of the leader.
	SampleMs int `json:"sampleMs"`
	// Of the Node client's retries, holders of leases share whether they try both schemes.
	Retry struct {
		EitherScheme bool `json:"eitherScheme"`
	} `json:"retry"`
	// Whether holders of leases do not make a stopping member wait. See hangingUp.
	HangsUp bool `json:"hangsUp"`
	// Deadline of one write. Only the client library itself retries.
	WriteTimeoutMs int `json:"writeTimeoutMs"`
	// Scheme at the start, and the scheme to switch to as soon as all members accept it.
	Start       string `json:"start"`
	Destination string `json:"destination"`
	// Files for the events, one JSON object per line, and for their summary.
	Log     string `json:"log"`
	Summary string `json:"summary"`
	// Clients run until this file is deleted or no longer touched, or until MaxSeconds are over.
	RunFile    string `json:"runFile"`
	MaxSeconds int    `json:"maxSeconds"`
}

// Member is an etcd member, with host and port of its client URL.
type Member struct {
	Name    string `json:"name"`
	Address string `json:"address"`
}

// User is a user of etcd's own authentication.
type User struct {
	Name     string `json:"name"`
	Password string `json:"password"`
}

// Credentials are files, which may be created later: every new connection reads them again.
type Credentials struct {
	CA          string `json:"ca"`
	Certificate string `json:"certificate"`
	Key         string `json:"key"`
}

func loadConfig(path string) (*Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	config := &Config{
		RatePerSecond: 40, Burst: 1, Connections: 1, SampleMs: 150, WriteTimeoutMs: 5000,
		Start: "http", Destination: "http", MaxSeconds: 600,
	}
	if err := json.Unmarshal(text, config); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(config.Members) == 0 {
		return nil, fmt.Errorf("%s: has no members", path)
	}
	if len(config.Endpoints) == 0 {
		config.Endpoints = config.Members
	}
	return config, nil
}

func (c *Credentials) trust() (*x509.CertPool, error) {
	pem, err := os.ReadFile(c.CA)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s contains no certificate", c.CA)
	}
	return pool, nil
}

// tlsConfig includes the client certificate unless the client is anonymous.
func (c *Credentials) tlsConfig(anonymous bool) (*tls.Config, error) {
	pool, err := c.trust()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}
	if anonymous {
		return config, nil
	}
	pair, err := tls.LoadX509KeyPair(c.Certificate, c.Key)
	if err != nil {
		return nil, err
	}
	config.Certificates = []tls.Certificate{pair}
	return config, nil
}

// access is a kind of connection to a member.
type access struct {
	scheme    string
	anonymous bool
	// Whether to dial the present pods of the members, whatever DNS says.
	direct  bool
	hangsUp bool
	// A sign-in costs the member a round of bcrypt, which is too much for a probe that is repeated.
	withoutPassword bool
	// Called for every error of TLS itself; optional.
	onTLSError func(error)
}

// stamp returns a value that changes whenever a file is replaced.
func (c *Credentials) stamp() string {
	stamp := ""
	for _, path := range []string{c.CA, c.Certificate, c.Key} {
		if file, err := os.Stat(path); err == nil {
			stamp += fmt.Sprintf("%d ", file.ModTime().UnixNano())
		}
	}
	return stamp
}

// connect creates a client with the settings of docs/clients.md. It does not wait for a connection.
func (c *Config) connect(members []Member, way access) (*clientv3.Client, error) {
	config := clientv3.Config{
		Endpoints: urlsOf(way.scheme, members), Logger: zap.NewNop(),
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second,
	}
	if c.User != nil && !way.withoutPassword {
		config.Username, config.Password = c.User.Name, c.User.Password
		// New requests a token, by default without a time limit. The first renewal of a lease may take a second
		// longer than this, which is then the default.
		config.DialTimeout = 4 * time.Second
	}
	if way.direct {
		config.DialOptions = append(config.DialOptions, grpc.WithContextDialer(c.dialDirectly(members...)))
	}
	switch way.scheme {
	case "http":
	case "https":
		tlsConfig, err := c.Credentials.tlsConfig(way.anonymous)
		if err != nil {
			return nil, err
		}
		config.TLS = tlsConfig
		if way.onTLSError != nil {
			watched := watchedCredentials{credentials.NewTLS(tlsConfig), way.onTLSError}
			config.DialOptions = append(config.DialOptions, grpc.WithTransportCredentials(watched))
		}
	default:
		return nil, errors.New("scheme must be http or https")
	}
	if way.hangsUp {
		transport := insecure.NewCredentials()
		if config.TLS != nil {
			transport = credentials.NewTLS(config.TLS)
		}
		config.DialOptions = append(config.DialOptions, grpc.WithTransportCredentials(hangingUp{transport}))
	}
	if len(members) == 1 && !way.direct {
		return newClient(config)
	}
	return clientv3.New(config)
}

func urlsOf(scheme string, members []Member) (urls []string) {
	for _, member := range members {
		urls = append(urls, scheme+"://"+member.Address)
	}
	return urls
}

func milliseconds(duration time.Duration) float64 {
	return float64(duration.Microseconds()) / 1000
}
