package consumer

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

// follower watches as an informer does: when its watch ends, it continues from the last revision that it has seen.
type follower struct {
	layer string
	store storage.Interface
	lock  sync.Mutex
	seen  []change
	// The revisions after the first, up to the second, that it had to skip by listing again.
	skipped  [][2]int64
	revision int64
}

func follow(t *testing.T, layer string, store storage.Interface, revision int64) *follower {
	w := &follower{layer: layer, store: store, revision: revision}
	var running sync.WaitGroup
	running.Go(func() {
		for ctx := t.Context(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			if err := w.watchOnce(ctx); apierrors.IsResourceExpired(err) {
				w.relist(ctx)
			}
		}
	})
	t.Cleanup(running.Wait)
	return w
}

func watchAfter(ctx context.Context, store storage.Interface, revision int64) (watch.Interface, error) {
	options := storage.ListOptions{Recursive: true, Predicate: storage.Everything}
	options.ResourceVersion = strconv.FormatInt(revision, 10)
	return store.Watch(ctx, podsKey, options)
}

func (w *follower) watchOnce(ctx context.Context) error {
	source, err := watchAfter(ctx, w.store, w.revision)
	if err != nil {
		return err
	}
	defer source.Stop()
	for event := range source.ResultChan() {
		if event.Type == watch.Error {
			return apierrors.FromObject(event.Object)
		}
		seen := changeIn(event)
		w.lock.Lock()
		w.seen, w.revision = append(w.seen, seen), seen.revision
		w.lock.Unlock()
	}
	return nil
}

func (w *follower) relist(ctx context.Context) {
	var l listing
	if l.readPage(ctx, w.store, 0) == nil {
		w.lock.Lock()
		defer w.lock.Unlock()
		w.skipped, w.revision = append(w.skipped, [2]int64{w.revision, l.revision}), l.revision
	}
}

// expect waits for the last change, and checks that the follower has seen each one once and in order.
func (w *follower) expect(t *testing.T, changes []change) {
	t.Helper()
	eventually(t, "the "+w.layer+"'s watch has caught up", func() bool {
		w.lock.Lock()
		defer w.lock.Unlock()
		return w.revision >= changes[len(changes)-1].revision
	})
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, skipped := range w.skipped {
		// The cache starts anew if its member has no leader for some seconds, with etcd too. The store has no such reason.
		if w.layer == "store" {
			t.Fatalf("the store's watch could not continue after revision %d", skipped[0])
		}
		t.Logf("the cache has listed again at revision %d", skipped[1])
		changes = slices.DeleteFunc(changes, func(c change) bool { return skipped[0] < c.revision && c.revision <= skipped[1] })
	}
	expectChanges(t, "the "+w.layer+"'s watch", w.seen, changes)
}

func TestFaults(t *testing.T) {
	f := newFixture(t, "").addCache(t)
	h := &history{store: f.store}
	var empty listing
	must(t, retry(func(ctx context.Context) error { return empty.readPage(ctx, f, 0) }))
	followers := []*follower{follow(t, "store", f.store, empty.revision), follow(t, "cache", f, empty.revision)}
	expectAll := func() {
		t.Helper()
		for _, each := range followers {
			each.expect(t, h.sorted())
			var l listing
			must(t, retry(func(ctx context.Context) error { return l.readPage(ctx, each.store, 0) }))
			expectChanges(t, "the "+each.layer+"'s list", l.items, h.at(h.lastRevision()))
		}
	}

	// Its lease must outlive every leader.
	leased := podNumber(100, 0)
	must(t, h.put(leased, 3600))
	killLeaders(t, h)
	expectAll()

	compactHistory(t, f, h, expectAll)
	expectAll()

	// Nothing else writes, so each deletion has the next revision.
	expectDeletion := func(last change, revision int64) {
		last.revision, last.isDeleted = revision+1, true
		h.add(last)
		expectAll()
	}
	before := h.lastRevision()
	request(t, "revoke-leases", keyOf(leased))
	expectDeletion(changeOf(leased), before)
	expiring := podNumber(101, 0)
	must(t, h.put(expiring, 5))
	expectDeletion(changeOf(expiring), h.lastRevision())
}

func killLeaders(t *testing.T, h *history) {
	defer keepWriting(t, func(serial int) error { return h.put(podNumber(serial%20, serial), 0) })()
	awaitWrites := func() {
		wanted := h.lastRevision() + 20
		eventually(t, "writes succeed", func() bool { return h.lastRevision() >= wanted })
	}
	for member := range endpoints {
		awaitWrites()
		request(t, "kill-as-leader", member)
		awaitWrites()
		request(t, "restart")
	}
}

// The open watches must go on, and readers of the discarded history must be told to list again.
func compactHistory(t *testing.T, f *fixture, h *history, catchUp func()) {
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	old := &listing{what: "a list from before the compaction"}
	must(t, retry(func(ctx context.Context) error { return old.readPage(ctx, f.store, 5) }))
	for number := range 3 {
		must(t, h.put(podNumber(number, -1), 0))
	}
	// A watch that lags behind a compaction may end, with etcd too.
	catchUp()
	f.compact(ctx, t, strconv.FormatInt(h.lastRevision(), 10))
	must(t, h.put(podNumber(0, -2), 0))

	if err := old.readPage(ctx, f.store, 5); !apierrors.IsResourceExpired(err) {
		t.Fatalf("the next page of a compacted list gives %v", err)
	}
	late, err := watchAfter(ctx, f.store, old.revision)
	must(t, err)
	defer late.Stop()
	if event := <-late.ResultChan(); event.Type != watch.Error || !apierrors.IsResourceExpired(apierrors.FromObject(event.Object)) {
		t.Fatalf("a watch of compacted revisions gives %+v", event)
	}
}
