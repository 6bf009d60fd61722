package main

import (
	"context"
	"encoding/json"
	"net"
	"os"
)

// pod is what Kubernetes says about the pod of a member.
type pod struct {
	IP    string `json:"ip"`
	Ready bool   `json:"ready"`
}

// podOf returns the zero value if the member has no pod.
func (c *Config) podOf(member Member) pod {
	var pods map[string]pod
	if text, err := os.ReadFile(c.Pods); err == nil {
		_ = json.Unmarshal(text, &pods)
	}
	return pods[member.Name]
}

// locate returns the present address of a member. A DNS cache may still have that of its former pod.
func (c *Config) locate(member Member) string {
	_, port, err := net.SplitHostPort(member.Address)
	if ip := c.podOf(member).IP; err == nil && ip != "" {
		return net.JoinHostPort(ip, port)
	}
	return member.Address
}

// dialDirectly returns a dialer that asks DNS for all but these members.
func (c *Config) dialDirectly(members ...Member) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		for _, member := range members {
			if member.Address == address {
				address = c.locate(member)
			}
		}
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
}
