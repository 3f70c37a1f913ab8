// Saturates a server from 256 goroutines that share one client. Prints the rate and the latency as JSON.
//
// usage: load URL CA_FILE KIND KEY VALUE_BYTES DURATION
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const goroutines = 256

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	url, caFile, kind, key := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	value := strings.Repeat("v", must(strconv.Atoi(os.Args[5])))
	config := clientv3.Config{Endpoints: []string{url}}
	if caFile != "" {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: caFile}.ClientConfig())
	}
	client := must(clientv3.New(config))
	defer client.Close()
	ctx := context.Background()
	must(client.Get(ctx, key))

	began := time.Now()
	end := began.Add(must(time.ParseDuration(os.Args[6])))
	took := make([][]time.Duration, goroutines)
	var group sync.WaitGroup
	for i := range took {
		group.Go(func() {
			for at := time.Now(); at.Before(end); at = time.Now() {
				if kind == "put" {
					must(client.Put(ctx, key, value))
				} else if len(must(client.Get(ctx, key)).Kvs) != 1 {
					log.Fatal("the key is missing")
				}
				took[i] = append(took[i], time.Since(at))
			}
		})
	}
	group.Wait()
	seconds := time.Since(began).Seconds()

	all := slices.Concat(took...)
	slices.Sort(all)
	figures := map[string]float64{
		"done":      float64(len(all)),
		"perSecond": float64(len(all)) / seconds,
		"p50":       all[len(all)/2].Seconds() * 1000,
		"p99":       all[len(all)*99/100].Seconds() * 1000,
	}
	os.Stdout.Write(must(json.Marshal(figures)))
}
