package consumer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"
)

// A pod has the size of an event, so that some sixty fill a chunk of a streamed range.
var padding = strings.Repeat("x", 1000)

// change is a write, as its writer, a list or a watch has seen it.
type change struct {
	revision  int64
	name      string
	serial    string
	isDeleted bool
}

func changeOf(object runtime.Object) change {
	if cached, ok := object.(runtime.CacheableObject); ok {
		object = cached.GetObject()
	}
	pod := object.(*example.Pod)
	return change{revision: revisionOf(pod.ResourceVersion), name: pod.Name, serial: pod.Labels["serial"]}
}

func changeIn(event watch.Event) change {
	seen := changeOf(event.Object)
	seen.isDeleted = event.Type == watch.Deleted
	return seen
}

func podNumber(number, serial int) *example.Pod {
	return &example.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace:   "default",
		Name:        fmt.Sprintf("pod-%05d", number),
		Labels:      map[string]string{"serial": strconv.Itoa(serial)},
		Annotations: map[string]string{"padding": padding},
	}}
}

// history holds every acknowledged write. Lists and watches are compared with it.
type history struct {
	store   storage.Interface
	lock    sync.Mutex
	changes []change
}

func (h *history) add(written change) {
	h.lock.Lock()
	defer h.lock.Unlock()
	h.changes = append(h.changes, written)
}

func (h *history) sorted() []change {
	h.lock.Lock()
	defer h.lock.Unlock()
	slices.SortFunc(h.changes, func(a, b change) int { return int(a.revision - b.revision) })
	return slices.Clone(h.changes)
}

func (h *history) lastRevision() int64 {
	changes := h.sorted()
	return changes[len(changes)-1].revision
}

// put survives a lost response: the store does not write the same content again, and returns the first write.
func (h *history) put(pod *example.Pod, ttl uint64) error {
	replace := func(runtime.Object, storage.ResponseMeta) (runtime.Object, *uint64, error) {
		return pod.DeepCopy(), &ttl, nil
	}
	return retry(func(ctx context.Context) error {
		stored := &example.Pod{}
		err := h.store.GuaranteedUpdate(ctx, keyOf(pod), stored, true, nil, replace, nil)
		if err == nil {
			h.add(changeOf(stored))
		}
		return err
	})
}

func (h *history) remove(ctx context.Context, pod *example.Pod) error {
	removed := &example.Pod{}
	err := h.store.Delete(ctx, keyOf(pod), removed, nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{})
	if err == nil {
		h.add(changeIn(watch.Event{Type: watch.Deleted, Object: removed}))
	}
	return err
}

// at returns the pods of a revision, in the order of their keys.
func (h *history) at(revision int64) []change {
	latest := map[string]change{}
	for _, each := range h.sorted() {
		if each.revision <= revision {
			latest[each.name] = each
		}
	}
	maps.DeleteFunc(latest, func(_ string, each change) bool { return each.isDeleted })
	return slices.SortedFunc(maps.Values(latest), byName)
}

func byName(a, b change) int { return strings.Compare(a.name, b.name) }

// keepWriting calls write with 1, 2, ... until stop is called.
func keepWriting(t *testing.T, write func(serial int) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for serial := 1; ctx.Err() == nil; serial++ {
			if err := write(serial); err != nil {
				t.Errorf("write %d: %v", serial, err)
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
	})
	t.Cleanup(writer.Wait)
	return func() {
		cancel()
		writer.Wait()
	}
}

func expectChanges(t *testing.T, what string, got, want []change) {
	t.Helper()
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s: item %d is %+v, not %+v", what, i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Fatalf("%s: %d items, not %d", what, len(got), len(want))
	}
}
