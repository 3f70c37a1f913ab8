package consumer

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

// patientStore adapts RunWatchSemantics, which assumes a new server in its own process: it takes revision 1 for the
// empty store, and gives an event 150 ms. Here those begin when the event has arrived. No event is changed or dropped.
type patientStore struct {
	storage.Interface
	emptyAt uint64
	// Maps each *patientWatch to its key.
	watches sync.Map
}

func newPatientStore(t *testing.T, f *fixture) *patientStore {
	emptyAt, err := f.GetCurrentResourceVersion(t.Context())
	must(t, err)
	return &patientStore{Interface: f, emptyAt: emptyAt}
}

func (s *patientStore) Create(ctx context.Context, key string, object, out runtime.Object, ttl uint64) error {
	if err := s.Interface.Create(ctx, key, object, out, ttl); err != nil {
		return err
	}
	revision, err := versioner.ObjectResourceVersion(out)
	for each, watched := range s.watches.Range {
		if strings.HasPrefix(key, watched.(string)+"/") {
			each.(*patientWatch).written.Store(revision)
		}
	}
	return err
}

func (s *patientStore) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	if options.ResourceVersion == "1" {
		options.ResourceVersion = strconv.FormatUint(s.emptyAt, 10)
	}
	source, err := s.Interface.Watch(ctx, key, options)
	if err != nil {
		return nil, err
	}
	// The test makes five pods for each watch.
	w := &patientWatch{Interface: source, events: make(chan watch.Event, 100)}
	s.watches.Store(w, key)
	go w.receive()
	return w, nil
}

type patientWatch struct {
	watch.Interface
	events            chan watch.Event
	written, received atomic.Uint64
	hasEnded          atomic.Bool
}

func (w *patientWatch) receive() {
	for event := range w.Interface.ResultChan() {
		w.events <- event
		if event.Type == watch.Added {
			revision, _ := versioner.ObjectResourceVersion(event.Object)
			w.received.Store(revision)
		}
	}
	close(w.events)
	w.hasEnded.Store(true)
}

// The test calls ResultChan just before it starts its timer.
func (w *patientWatch) ResultChan() <-chan watch.Event {
	deadline := time.Now().Add(waitTimeout)
	for w.received.Load() < w.written.Load() && !w.hasEnded.Load() && time.Now().Before(deadline) {
		time.Sleep(5 * time.Millisecond)
	}
	return w.events
}
