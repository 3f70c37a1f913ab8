package consumer

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// counter is a key that only the lock protects from lost updates.
type counter struct {
	holders, increments atomic.Int64
}

func (c *counter) increment(session *concurrency.Session) error {
	mutex, client := concurrency.NewMutex(session, "/lock"), session.Client()
	if err := retry(mutex.Lock); err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	if c.holders.Add(1) != 1 {
		return errors.New("two sessions hold the lock")
	}
	var value int64
	err := retry(func(ctx context.Context) error {
		response, err := client.Get(ctx, "/counter")
		if err == nil && len(response.Kvs) > 0 {
			value, err = strconv.ParseInt(string(response.Kvs[0].Value), 10, 64)
		}
		return err
	})
	if want := c.increments.Load(); err != nil || value != want {
		return fmt.Errorf("the counter is %d after %d increments (%v)", value, want, err)
	}
	err = retry(func(ctx context.Context) error {
		put := clientv3.OpPut("/counter", strconv.FormatInt(value+1, 10))
		response, err := client.Txn(ctx).If(mutex.IsOwner()).Then(put).Commit()
		if err == nil && !response.Succeeded {
			return errors.New("the holder does not own the lock")
		}
		return err
	})
	c.increments.Add(1)
	c.holders.Add(-1)
	return errors.Join(err, retry(mutex.Unlock))
}

func TestLocks(t *testing.T) {
	began := time.Now()
	holder, rival := newSession(t), newSession(t)
	held, election := concurrency.NewMutex(holder, "/held"), concurrency.NewElection(holder, "/election")
	must(t, retry(held.Lock))
	must(t, retry(func(ctx context.Context) error { return election.Campaign(ctx, "holder") }))

	var shared counter
	sessions := []*concurrency.Session{newSession(t), newSession(t), newSession(t)}
	var steps []func() error
	for _, session := range sessions {
		steps = append(steps, func() error { return shared.increment(session) })
	}
	stop := repeat(t, steps...)
	awaitIncrements := growthOf(t, "increments", shared.increments.Load)
	killLeaders(t, awaitIncrements)
	request(t, "compact")
	awaitIncrements()
	stop()

	// Only renewals can have kept a session for longer than its TTL.
	time.Sleep(time.Until(began.Add((sessionSeconds + 2) * time.Second)))
	for _, session := range append(sessions, holder, rival) {
		if hasEnded(session) {
			t.Fatal("a session has not survived")
		}
	}
	wanted := concurrency.NewMutex(rival, "/held")
	if err := wanted.TryLock(t.Context()); !errors.Is(err, concurrency.ErrLocked) {
		t.Fatalf("trying a held lock gives %v", err)
	}
	expectLeader(t, election, "holder")
	loseLease(t, holder, held, rival)
}

func loseLease(t *testing.T, holder *concurrency.Session, held *concurrency.Mutex, rival *concurrency.Session) {
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	election := concurrency.NewElection(rival, "/election")
	results := make(chan error, 2)
	go func() { results <- concurrency.NewMutex(rival, "/held").Lock(ctx) }()
	go func() { results <- election.Campaign(ctx, "rival") }()
	eventually(t, "the rival waits", func() bool {
		return get(t, rival.Client(), "/held/").Count == 2 && get(t, rival.Client(), "/election/").Count == 2
	})
	if len(results) > 0 {
		t.Fatalf("the rival did not wait for the holder (%v)", <-results)
	}

	request(t, "revoke-leases", held.Key())
	must(t, errors.Join(<-results, <-results))
	expectLeader(t, election, "rival")
	eventually(t, "the session reports its lost lease", func() bool { return hasEnded(holder) })
	fenced, err := holder.Client().Txn(ctx).If(held.IsOwner()).Commit()
	must(t, err)
	if fenced.Succeeded {
		t.Fatal("the former holder still owns the lock")
	}
}

func expectLeader(t *testing.T, election *concurrency.Election, want string) {
	t.Helper()
	leader, err := election.Leader(t.Context())
	must(t, err)
	if got := string(leader.Kvs[0].Value); got != want {
		t.Fatalf("the %s leads, not the %s", got, want)
	}
}
