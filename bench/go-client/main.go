// An API server's calls, one by one, by the client that it uses. Prints their medians as JSON.
//
// usage: go-client ENDPOINT
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const calls = 1000

func medianMicros(call func(ctx context.Context, i int) error) int64 {
	took := make([]time.Duration, calls)
	for i := range took {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		began := time.Now()
		if err := call(ctx, i); err != nil {
			log.Fatal(err)
		}
		took[i] = time.Since(began)
		cancel()
	}
	slices.Sort(took)
	return took[calls/2].Microseconds()
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	prefix := fmt.Sprintf("/registry/pods/%d/", time.Now().UnixNano())
	object := strings.Repeat("k", 1024)
	figures := map[string]int64{}

	figures["create p50 us"] = medianMicros(func(ctx context.Context, i int) error {
		key := fmt.Sprint(prefix, i)
		absent := clientv3.Compare(clientv3.ModRevision(key), "=", 0)
		answer, err := client.Txn(ctx).If(absent).Then(clientv3.OpPut(key, object)).Commit()
		if err == nil && !answer.Succeeded {
			return errors.New("the key exists: " + key)
		}
		return err
	})

	figures["get p50 us"] = medianMicros(func(ctx context.Context, i int) error {
		answer, err := client.Get(ctx, fmt.Sprint(prefix, i))
		if err == nil && len(answer.Kvs) != 1 {
			return errors.New("a key is missing")
		}
		return err
	})

	watch := client.Watch(context.Background(), prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	<-watch
	// etcd reports no progress before the revision at which the watch starts.
	if _, err := client.Put(context.Background(), prefix, ""); err != nil {
		log.Fatal(err)
	}
	<-watch
	figures["progress p50 us"] = medianMicros(func(ctx context.Context, _ int) error {
		if err := client.RequestProgress(ctx); err != nil {
			return err
		}
		select {
		case answer := <-watch:
			if !answer.IsProgressNotify() {
				return errors.New("the watch has sent something else than progress")
			}
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})

	if err := json.NewEncoder(os.Stdout).Encode(figures); err != nil {
		log.Fatal(err)
	}
}
