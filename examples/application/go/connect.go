package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

// connect returns a client for these endpoints. With https, it uses the files ca.crt, tls.crt and tls.key of the folder.
func connect(endpoints []string, folder string) (*clientv3.Client, error) {
	config := clientv3.Config{Endpoints: endpoints, DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 5 * time.Second}
	if strings.HasPrefix(endpoints[0], "https:") {
		following := followingFiles{credentials.NewTLS(nil), folder}
		config.DialOptions = []grpc.DialOption{grpc.WithTransportCredentials(following)}
	}
	return newClient(config)
}

// followingFiles reads the files again for every connection, so that a client knows new CAs and has its new certificate
// without a restart. With clientv3.Config.TLS, it would keep the CAs of its start.
type followingFiles struct {
	credentials.TransportCredentials
	folder string
}

func (f followingFiles) ClientHandshake(
	ctx context.Context, authority string, connection net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	config, err := readFiles(f.folder)
	if err != nil {
		return nil, nil, err
	}
	return credentials.NewTLS(config).ClientHandshake(ctx, authority, connection)
}

// Clone is called by gRPC for every connection.
func (f followingFiles) Clone() credentials.TransportCredentials {
	return f
}

func readFiles(folder string) (*tls.Config, error) {
	path := filepath.Join(folder, "ca.crt")
	pem, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	cas := x509.NewCertPool()
	if !cas.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s has no certificate", path)
	}
	pair, err := tls.LoadX509KeyPair(filepath.Join(folder, "tls.crt"), filepath.Join(folder, "tls.key"))
	if err != nil {
		return nil, err
	}
	return &tls.Config{RootCAs: cas, Certificates: []tls.Certificate{pair}}, nil
}
