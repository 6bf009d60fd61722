package main

import (
	"bytes"
	"context"
	"io"
	"net"

	"google.golang.org/grpc/credentials"
)

// Of HTTP/2 (RFC 9113). A header has three bytes of length, and then the type.
const (
	frameHeaderBytes = 9
	frameGoAway      = 7
)

// hangingUp ends a connection as soon as the member announces that it stops. Otherwise etcd waits 7 s for the open
// streams, and then ends it. The library must fail over just the same, but tests do not wait for that at every restart.
type hangingUp struct {
	credentials.TransportCredentials
}

func (h hangingUp) ClientHandshake(
	ctx context.Context, authority string, raw net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	connection, info, err := h.TransportCredentials.ClientHandshake(ctx, authority, raw)
	if err != nil {
		return nil, nil, err
	}
	return &untilGoAway{Conn: connection}, info, nil
}

func (h hangingUp) Clone() credentials.TransportCredentials {
	return hangingUp{h.TransportCredentials.Clone()}
}

type untilGoAway struct {
	net.Conn
	frame bytes.Buffer
}

func (u *untilGoAway) Read(buffer []byte) (int, error) {
	if u.frame.Len() == 0 {
		if _, err := io.CopyN(&u.frame, u.Conn, frameHeaderBytes); err != nil {
			return 0, err
		}
		header := u.frame.Bytes()
		if header[3] == frameGoAway {
			return 0, io.EOF
		}
		length := int64(header[0])<<16 | int64(header[1])<<8 | int64(header[2])
		if _, err := io.CopyN(&u.frame, u.Conn, length); err != nil {
			return 0, err
		}
	}
	return u.frame.Read(buffer)
}
