package consumer

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	// A session outlasts the long outage, and its renewal falls into it.
	outageSessionSeconds = 300
	burstPuts            = 10
)

// The routes share one cluster, which all their bursts at once would overload on a slow machine.
var bursting sync.Mutex

// TestOutage is played by ../../intermediaries. Each endpoint is another route through a proxy.
func TestOutage(t *testing.T) {
	var prepared, routes sync.WaitGroup
	outage, recovery := make(chan struct{}), make(chan struct{})
	for _, endpoint := range endpoints {
		prepared.Add(1)
		routes.Go(func() {
			if t.Run(endpoint, func(t *testing.T) { outlast(t, endpoint, prepared.Done, outage, recovery) }) {
				fmt.Println("passed", endpoint)
			}
		})
	}
	prepared.Wait()
	request(t, "outage")
	close(outage)
	request(t, "recovery")
	close(recovery)
	routes.Wait()
}

func outlast(t *testing.T, endpoint string, prepared func(), outage, recovery <-chan struct{}) {
	ctx := t.Context()
	dial := func() *clientv3.Client {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
		must(t, err)
		t.Cleanup(func() { client.Close() })
		return client
	}
	contender := func() (*concurrency.Session, *concurrency.Mutex) {
		session, err := concurrency.NewSession(dial(), concurrency.WithTTL(outageSessionSeconds))
		must(t, err)
		return session, concurrency.NewMutex(session, "go/"+endpoint)
	}
	holder, held := contender()
	waiter, wanted := contender()
	must(t, held.Lock(ctx))
	turn := make(chan error, 1)
	go func() { turn <- wanted.Lock(ctx) }()
	// Nothing else is sent on the watch's connection.
	watch := dial().Watch(ctx, "watched", clientv3.WithCreatedNotify())
	<-watch
	prepared()

	<-outage
	putLarge(t, holder.Client(), 1)

	<-recovery
	if response := <-watch; len(response.Events) != 1 {
		t.Fatalf("the watch has not delivered the change: %v", response.Err())
	}
	_, err := holder.Client().KeepAliveOnce(ctx, holder.Lease())
	must(t, err)
	if hasEnded(holder) || hasEnded(waiter) || len(turn) > 0 {
		t.Fatal("a session or the wait has ended while the lock was held")
	}
	must(t, held.Unlock(ctx))
	must(t, <-turn)

	bursting.Lock()
	defer bursting.Unlock()
	putLarge(t, holder.Client(), burstPuts)
}

func putLarge(t *testing.T, client *clientv3.Client, count int) {
	value := strings.Repeat("v", 1_000_000)
	results := make(chan error, count)
	for range count {
		go func() {
			for ; ; time.Sleep(5 * time.Second) {
				// A proxy that cannot connect to the member says Unavailable.
				if _, err := client.Put(t.Context(), "large", value); status.Code(err) != codes.Unavailable {
					results <- err
					return
				}
			}
		}()
	}
	for range count {
		must(t, <-results)
	}
}
