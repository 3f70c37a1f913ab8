package consumer

import (
	"context"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

// A session outlasts an election on a busy machine, and learns of a revocation within a third of this.
const sessionSeconds = 20

func connect(t *testing.T) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

func newSession(t *testing.T) *concurrency.Session {
	session, err := concurrency.NewSession(connect(t), concurrency.WithTTL(sessionSeconds))
	must(t, err)
	return session
}

func hasEnded(session *concurrency.Session) bool {
	select {
	case <-session.Done():
		return true
	default:
		return false
	}
}

func get(t *testing.T, client *clientv3.Client, prefix string) (response *clientv3.GetResponse) {
	t.Helper()
	must(t, retry(func(ctx context.Context) (err error) {
		response, err = client.Get(ctx, prefix, clientv3.WithPrefix())
		return err
	}))
	return response
}

// repeat runs each step in a loop of its own, until stop is called.
func repeat(t *testing.T, steps ...func() error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var loops sync.WaitGroup
	for _, step := range steps {
		loops.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
				if err := step(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	t.Cleanup(loops.Wait)
	return func() {
		cancel()
		loops.Wait()
	}
}

// killLeaders kills each member while it leads. The work must go on before and after each kill.
func killLeaders(t *testing.T, awaitProgress func()) {
	for member := range endpoints {
		awaitProgress()
		request(t, "kill-as-leader", member)
		awaitProgress()
		request(t, "restart")
	}
}

func growthOf(t *testing.T, what string, count func() int64) func() {
	return func() {
		wanted := count() + 10
		eventually(t, "there are more "+what, func() bool { return count() >= wanted })
	}
}
