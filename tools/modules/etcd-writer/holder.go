package main

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	leaseSeconds = 5
	// The library renews after a third of the lease's time, and looks twice a second whether that is due.
	overdueAfter  = leaseSeconds * time.Second / 2
	requestWithin = 2 * time.Second
	// Successive requests go to different endpoints, of which one may be dead.
	finalAttempts = 3
)

// holder has a session and a watch. The library renews, fails over and resumes by itself. The holder only gives them a
// new client: for other credentials, after a loss, and to return to its member.
type holder struct {
	*application
	name string
	// The member to renew through. Without one, the holder leads the election instead of holding a lock.
	home *Member

	client        atomic.Pointer[clientv3.Client]
	connectedWith string
	// Of the member at home; 0 if the client began elsewhere.
	homeID uint64

	session *concurrency.Session
	// The key of the lock or of the leadership.
	key       string
	renewals  <-chan *clientv3.LeaseKeepAliveResponse
	renewedAt time.Time
	isAway    bool

	watch watch
}

func (h *holder) note(what, detail string) {
	h.write(record{Holder: h.name, What: what, Detail: detail})
}

func (h *holder) run(ctx context.Context) {
	h.watch = watch{key: h.watchedKey(), holder: h.name, write: h.write}
	for ctx.Err() == nil {
		h.step()
	}
	for end := time.Now().Add(settleWithin); !h.settle(end) && time.Now().Before(end); {
		h.step()
	}
	if client := h.client.Load(); client != nil {
		client.Close()
	}
}

func (h *holder) step() {
	mustConnect := h.session == nil || h.connectedWith != h.settings()
	goesHome := h.home != nil && (mustConnect || h.isAway) && h.config.podOf(*h.home).Ready
	if arrived := goesHome && h.reconnect(true); mustConnect && !arrived {
		h.reconnect(false)
	}
	h.awaitRenewal(200 * time.Millisecond)
}

func (h *holder) awaitRenewal(within time.Duration) {
	select {
	case renewal, open := <-h.renewals:
		if !open {
			h.lose("its session has ended")
			return
		}
		h.renewedAt, h.isAway = time.Now(), renewal.MemberId != h.homeID
		h.note("renewed", map[bool]string{false: "at home", true: "through the endpoints"}[h.isAway])
	case <-time.After(within):
	}
}

func (h *holder) lose(why string) {
	h.note("lost lease", why+", "+time.Since(h.renewedAt).Round(time.Millisecond).String()+" after the last renewal")
	if h.home == nil {
		h.note("lost leadership", why)
	}
	h.session.Orphan()
	h.session, h.renewals = nil, nil
}

func (h *holder) reconnect(atHome bool) bool {
	settings := h.settings()
	for _, scheme := range h.schemes() {
		if err := h.moveTo(scheme, atHome); err != nil {
			h.note("not connected", err.Error())
			continue
		}
		h.connectedWith = settings
		return true
	}
	return false
}

// moveTo continues session and watch on a new client.
func (h *holder) moveTo(scheme string, atHome bool) error {
	members := h.config.Endpoints
	if atHome {
		members = []Member{*h.home}
	}
	client, err := h.config.connect(members, access{scheme: scheme, direct: atHome, hangsUp: h.config.HangsUp})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestWithin)
	defer cancel()
	status, err := overConnection(client).Status(ctx, "")
	if err == nil {
		err = h.watch.begin(ctx, client)
	}
	if err == nil {
		err = h.moveSession(ctx, client)
	}
	if err != nil {
		client.Close()
		return err
	}
	if old := h.client.Swap(client); old != nil {
		old.Close()
	}
	h.watch.continueOn(client)
	h.note("connected", scheme)
	h.homeID, h.isAway = 0, !atHome
	if atHome {
		h.homeID = status.Header.MemberId
		// Streams stay where they began. The other endpoints are for the library to fail over to.
		h.awaitRenewal(requestWithin)
		others := slices.DeleteFunc(slices.Clone(h.config.Endpoints), func(m Member) bool { return m.Address == h.home.Address })
		client.SetEndpoints(urlsOf(scheme, append(members, others...))...)
	}
	return nil
}

// moveSession keeps the lease if there is one. Otherwise it takes the lock, or wins the election, with a new one.
func (h *holder) moveSession(ctx context.Context, client *clientv3.Client) error {
	if h.session != nil && h.session.Ctx().Err() != nil {
		h.lose("its session has ended")
	}
	lease, err := h.lease(ctx, client)
	if err != nil {
		return err
	}
	// A session hides its renewals. This channel gets the same responses, and is closed when the session ends.
	renewals, err := client.KeepAlive(client.Ctx(), lease)
	if err != nil {
		return err
	}
	session, err := concurrency.NewSession(client, concurrency.WithLease(lease))
	if err != nil {
		return err
	}
	if h.session == nil {
		if err := h.acquire(ctx, session); err != nil {
			return err
		}
	}
	h.session, h.renewals = session, renewals
	return nil
}

func (h *holder) lease(ctx context.Context, client *clientv3.Client) (clientv3.LeaseID, error) {
	if h.session != nil {
		return h.session.Lease(), nil
	}
	granted, err := client.Grant(ctx, leaseSeconds)
	if err != nil {
		return 0, err
	}
	h.renewedAt = time.Now()
	return granted.ID, nil
}

func (h *holder) acquire(ctx context.Context, session *concurrency.Session) (err error) {
	// After a timeout, the library would try to delete its key for as long as the client is open.
	keepOpen := context.AfterFunc(ctx, func() { session.Client().Close() })
	// Under one name, each attempt would queue behind the keys of those that have failed.
	name := fmt.Sprintf("%s%s-%x", h.config.Prefix, h.name, session.Lease())
	if h.home == nil {
		election := concurrency.NewElection(session, name)
		err = election.Campaign(ctx, h.name)
		h.key = election.Key()
	} else {
		lock := concurrency.NewMutex(session, name)
		err = lock.Lock(ctx)
		h.key = lock.Key()
	}
	if !keepOpen() {
		return ctx.Err()
	}
	return err
}

// settle reports whether the outcome is known: no renewal is overdue, etcd has the key, and the watch has caught up. It
// then revokes the lease, whose expiry would change the data under a later test.
func (h *holder) settle(end time.Time) bool {
	if h.session == nil || time.Since(h.renewedAt) > overdueAfter {
		return false
	}
	client := h.client.Load()
	held, err := retry(end, func(ctx context.Context) (*clientv3.GetResponse, error) {
		return client.Get(ctx, h.key)
	})
	if err != nil {
		return false
	}
	if held.Count == 0 {
		h.lose("etcd no longer has its key")
		return false
	}
	hasCaughtUp, err := retry(end, func(ctx context.Context) (bool, error) {
		return h.watch.hasCaughtUp(ctx, client)
	})
	if err != nil || !hasCaughtUp {
		return false
	}
	_, _ = retry(end, func(ctx context.Context) (*clientv3.LeaseRevokeResponse, error) {
		return client.Revoke(ctx, h.session.Lease())
	})
	return true
}

// retry repeats one request, with a time limit for each attempt, and begins no further attempt after end. If a sequence
// of requests were repeated as a whole, the same one could reach the dead endpoint every time.
func retry[T any](end time.Time, request func(context.Context) (T, error)) (T, error) {
	for attempt := 1; ; attempt++ {
		ctx, cancel := context.WithTimeout(context.Background(), requestWithin)
		result, err := request(ctx)
		cancel()
		if err == nil || attempt == finalAttempts || time.Now().After(end) {
			return result, err
		}
	}
}
