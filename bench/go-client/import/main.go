// Holds a lock, and starts all calls at once on its one connection. Prints the failures, and whether the lock was kept, as JSON.
//
// usage: import URL CALLS TTL_SECONDS
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	calls, ttl := must(strconv.Atoi(os.Args[2])), must(strconv.Atoi(os.Args[3]))
	// The servers of the trial have made their own certificates.
	config := clientv3.Config{Endpoints: os.Args[1:2], TLS: &tls.Config{InsecureSkipVerify: true}, Logger: zap.NewNop()}
	client := must(clientv3.New(config))
	ctx := context.Background()
	session := must(concurrency.NewSession(client, concurrency.WithTTL(ttl)))
	mutex := concurrency.NewMutex(session, "lock")
	must(0, mutex.Lock(ctx))

	errors := make([]error, calls)
	value := strings.Repeat("v", 100)
	var group sync.WaitGroup
	for n := range calls {
		group.Go(func() {
			if key := fmt.Sprint("import/", n); n%4 == 3 {
				_, errors[n] = client.Get(ctx, key)
			} else {
				_, errors[n] = client.Put(ctx, key, value)
			}
		})
	}
	group.Wait()

	failures := []string{}
	for _, err := range errors {
		if err != nil {
			failures = append(failures, err.Error())
		}
	}
	hasLock := must(client.Txn(ctx).If(mutex.IsOwner()).Commit()).Succeeded
	session.Close()
	os.Stdout.Write(must(json.Marshal(map[string]any{"failures": failures, "hasLock": hasLock})))
}
