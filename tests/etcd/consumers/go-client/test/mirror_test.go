package consumer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/mirror"
)

// The mirror reads its base in pages of 1,000 keys.
const baseKeys = 2500

// replica is a copy of the whole store. Each write changes one key, so the events must have consecutive revisions.
type replica struct {
	lock     sync.Mutex
	values   map[string]string
	revision int64
	failure  error
}

func (r *replica) follow(updates clientv3.WatchChan) {
	for response := range updates {
		r.lock.Lock()
		r.failure = errors.Join(r.failure, response.Err())
		for _, event := range response.Events {
			if event.Kv.ModRevision != r.revision+1 {
				r.failure = errors.Join(r.failure, fmt.Errorf("revision %d follows %d", event.Kv.ModRevision, r.revision))
			}
			r.revision = event.Kv.ModRevision
			r.values[string(event.Kv.Key)] = string(event.Kv.Value)
			if event.Type == mvccpb.DELETE {
				delete(r.values, string(event.Kv.Key))
			}
		}
		r.lock.Unlock()
	}
}

func valuesOf(response *clientv3.GetResponse) map[string]string {
	values := map[string]string{}
	for _, each := range response.Kvs {
		values[string(each.Key)] = string(each.Value)
	}
	return values
}

func (r *replica) expect(t *testing.T, client *clientv3.Client) {
	t.Helper()
	var want *clientv3.GetResponse
	eventually(t, "the replica has caught up", func() bool {
		r.lock.Lock()
		defer r.lock.Unlock()
		must(t, r.failure)
		want = get(t, client, "/")
		if r.revision == want.Header.Revision && !maps.Equal(r.values, valuesOf(want)) {
			t.Fatalf("the replica differs from the store at revision %d", r.revision)
		}
		return r.revision == want.Header.Revision
	})
}

func startMirror(t *testing.T, revision int64) *replica {
	r := &replica{values: map[string]string{}, revision: revision}
	syncer := mirror.NewSyncer(connect(t), "/", revision)
	pages, failures := syncer.SyncBase(t.Context())
	for page := range pages {
		maps.Copy(r.values, valuesOf(page))
	}
	must(t, <-failures)
	go r.follow(syncer.SyncUpdates(t.Context()))
	return r
}

func TestMirror(t *testing.T) {
	client, session := connect(t), newSession(t)
	for first := 0; first < baseKeys; first += 100 {
		var puts []clientv3.Op
		for number := first; number < first+100; number++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("/keys/%04d", number), "base"))
		}
		_, err := client.Txn(t.Context()).Then(puts...).Commit()
		must(t, err)
	}
	_, err := client.Put(t.Context(), "/leased", "", clientv3.WithLease(session.Lease()))
	must(t, err)
	base := get(t, client, "/")
	watched := &replica{values: valuesOf(base), revision: base.Header.Revision}
	go watched.follow(connect(t).Watch(t.Context(), "/", clientv3.WithPrefix(), clientv3.WithRev(watched.revision+1)))

	var writes atomic.Int64
	write := func() error {
		serial := writes.Load()
		defer writes.Add(1)
		key := fmt.Sprintf("/keys/%04d", serial*37%baseKeys)
		operation := clientv3.OpPut(key, strconv.FormatInt(serial, 10))
		if serial%3 == 0 {
			operation = clientv3.OpDelete(key)
		}
		return retry(func(ctx context.Context) error {
			_, err := client.Do(ctx, operation)
			return err
		})
	}
	stop := repeat(t, write)
	awaitWrites := growthOf(t, "writes", writes.Load)
	awaitWrites()
	replicas := []*replica{watched, startMirror(t, base.Header.Revision)}
	expectAll := func() {
		t.Helper()
		for _, each := range replicas {
			each.expect(t, client)
		}
	}
	killLeaders(t, awaitWrites)
	stop()
	expectAll()

	request(t, "compact")
	must(t, errors.Join(write(), write()))
	replicas = append(replicas, startMirror(t, get(t, client, "/leased").Header.Revision))
	expectAll()
	expectCompacted(t, client, base.Header.Revision)

	request(t, "revoke-leases", "/leased")
	expectAll()
	if get(t, client, "/leased").Count != 0 {
		t.Fatal("the key has outlived its lease")
	}
}

func expectCompacted(t *testing.T, client *clientv3.Client, revision int64) {
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	if _, failures := mirror.NewSyncer(client, "/", revision).SyncBase(ctx); !errors.Is(<-failures, rpctypes.ErrCompacted) {
		t.Fatal("a mirror of a compacted revision does not fail")
	}
	// The watch may begin on a member that has not applied the compaction yet.
	eventually(t, "a watch of a compacted revision fails", func() bool {
		response := <-client.Watch(ctx, "/", clientv3.WithPrefix(), clientv3.WithRev(revision))
		return errors.Is(response.Err(), rpctypes.ErrCompacted) && response.CompactRevision > revision
	})
}
