package consumer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
	etcdfeature "k8s.io/apiserver/pkg/storage/feature"
	"k8s.io/utils/ptr"
)

const podCount = 1200

// listing is one or more pages of a list.
type listing struct {
	what     string
	revision int64
	items    []change
	// How many items the last page said were left, and its token for them.
	remaining int64
	next      string
}

// readPage also checks the page against those before it.
func (l *listing) readPage(ctx context.Context, store storage.Interface, limit int64) error {
	options := storage.ListOptions{Recursive: true, Predicate: storage.Everything}
	options.Predicate.Limit, options.Predicate.Continue = limit, l.next
	page := &example.PodList{}
	if err := store.GetList(ctx, podsKey, options, page); err != nil {
		return fmt.Errorf("%s: %w", l.what, err)
	}
	revision, count := revisionOf(page.ResourceVersion), int64(len(page.Items))
	remaining := ptr.Deref(page.RemainingItemCount, 0)
	if l.next != "" && (revision != l.revision || count+remaining != l.remaining) {
		return fmt.Errorf("%s: %d items were left at revision %d, but the next page has %d and leaves %d at revision %d",
			l.what, l.remaining, l.revision, count, remaining, revision)
	}
	if hasMore := page.Continue != ""; hasMore != (remaining > 0) || hasMore && count != limit {
		return fmt.Errorf("%s: a page has %d items, leaves %d, and has the token %q", l.what, count, remaining, page.Continue)
	}
	for i := range page.Items {
		l.items = append(l.items, changeOf(&page.Items[i]))
	}
	l.revision, l.remaining, l.next = revision, remaining, page.Continue
	return nil
}

func listAll(t *testing.T, layer string, store storage.Interface, limit int64) *listing {
	l := &listing{what: fmt.Sprintf("the %s's list with limit %d", layer, limit)}
	err := l.readPage(t.Context(), store, limit)
	// The watch cache asks its client to try again if it was not fresh within 3 s.
	eventually(t, "the watch cache is fresh", func() bool {
		if apierrors.IsTooManyRequests(err) {
			err = l.readPage(t.Context(), store, limit)
		}
		return !apierrors.IsTooManyRequests(err)
	})
	for err == nil && l.next != "" {
		err = l.readPage(t.Context(), store, limit)
	}
	must(t, err)
	return l
}

// listByWatch lists as informers do: by a watch whose initial events end with a bookmark.
func listByWatch(t *testing.T, store storage.Interface) *listing {
	options := storage.ListOptions{Recursive: true, Predicate: storage.Everything, SendInitialEvents: ptr.To(true)}
	options.Predicate.AllowWatchBookmarks = true
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	w, err := store.Watch(ctx, podsKey, options)
	must(t, err)
	defer w.Stop()
	l := &listing{what: "the initial events of a watch"}
	for event := range w.ResultChan() {
		switch event.Type {
		case watch.Added:
			l.items = append(l.items, changeIn(event))
		case watch.Bookmark:
			l.revision = changeIn(event).revision
			slices.SortFunc(l.items, byName)
			return l
		default:
			t.Fatalf("%s: %+v", l.what, event)
		}
	}
	t.Fatalf("%s ended without a bookmark", l.what)
	return nil
}

func TestLists(t *testing.T) {
	f := newFixture(t, "")
	h := &history{store: f.store}
	failures := make([]error, 20)
	var writers sync.WaitGroup
	for writer := range failures {
		writers.Go(func() {
			for number := writer; number < podCount && failures[writer] == nil; number += len(failures) {
				failures[writer] = h.put(podNumber(number, 0), 0)
			}
		})
	}
	writers.Wait()
	must(t, errors.Join(failures...))

	t.Run("EveryLimit", func(t *testing.T) { checkEveryLimit(t, f, h) })
	t.Run("BesideWrites", func(t *testing.T) { checkBesideWrites(t, f.addCache(t), h) })
	if f.reads.GetStreamReadsAndReset() == 0 || !etcdfeature.DefaultFeatureSupportChecker.Supports(storage.RangeStream) {
		t.Error("the lists did not use RangeStream")
	}
}

// Kubernetes stops reading at its limit. Some of these limits end a page exactly at the end of a chunk.
func checkEveryLimit(t *testing.T, f *fixture, h *history) {
	all := h.at(h.lastRevision())
	for limit := int64(1); limit <= 150; limit++ {
		l := &listing{what: fmt.Sprintf("two pages with limit %d", limit)}
		must(t, l.readPage(t.Context(), f.store, limit))
		must(t, l.readPage(t.Context(), f.store, limit))
		expectChanges(t, l.what, l.items, all[:2*limit])
		if l.remaining != podCount-2*limit {
			t.Fatalf("%s leave %d of %d items", l.what, l.remaining, podCount)
		}
	}
}

func checkBesideWrites(t *testing.T, f *fixture, h *history) {
	stop := keepWriting(t, func(serial int) error {
		pod := podNumber(serial*37%podCount, serial)
		if err := h.put(pod, 0); err != nil || serial%3 != 0 {
			return err
		}
		return h.remove(context.Background(), pod)
	})
	defer stop()
	var listings []*listing
	for range 10 {
		acknowledged := h.lastRevision()
		round := []*listing{listByWatch(t, f.store), listAll(t, "cache", f, 0), listAll(t, "cache", f, 500)}
		for _, limit := range []int64{0, 100, 500, 500} {
			round = append(round, listAll(t, "store", f.store, limit))
		}
		for _, l := range round {
			if l.revision < acknowledged {
				t.Fatalf("%s has revision %d after a write at %d", l.what, l.revision, acknowledged)
			}
		}
		listings = append(listings, round...)
		eventually(t, "there is another write", func() bool { return h.lastRevision() > acknowledged })
	}
	stop()
	for _, l := range listings {
		expectChanges(t, l.what, l.items, h.at(l.revision))
	}
}
