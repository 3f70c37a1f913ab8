// Writes, watches and holds a lock while the members restart. Prints "ready", runs until its input
// is closed, and prints what it has seen as JSON.
//
// usage: rolling [--cacert=FILE --cert=FILE --key=FILE] ENDPOINT...
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const (
	writers        = 4
	writePause     = 10 * time.Millisecond
	sessionSeconds = 3
	// Longer than the servers' own timeout of seven seconds.
	timeout = 10 * time.Second
)

var (
	caFile   = flag.String("cacert", "", "the trusted authority")
	certFile = flag.String("cert", "", "the client's certificate")
	keyFile  = flag.String("key", "", "the client's key")
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect() *clientv3.Client {
	config := clientv3.Config{Endpoints: flag.Args(), Logger: zap.NewNop()}
	if *caFile != "" {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(must(os.ReadFile(*caFile)))
		pair := must(tls.LoadX509KeyPair(*certFile, *keyFile))
		config.TLS = &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}}
	}
	return must(clientv3.New(config))
}

type writes struct {
	sync.Mutex
	acknowledged []string
	unknown      int
	slowest      time.Duration
}

// Each put has a key of its own. The client itself repeats a put that it knows was not sent, so
// every error leaves the outcome unknown.
func (w *writes) run(running context.Context, client *clientv3.Client, prefix string) {
	for i := 0; running.Err() == nil; i++ {
		key := fmt.Sprint(prefix, i)
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		began := time.Now()
		_, err := client.Put(ctx, key, "")
		cancel()
		w.Lock()
		w.slowest = max(w.slowest, time.Since(began))
		if err == nil {
			w.acknowledged = append(w.acknowledged, key)
		} else {
			w.unknown++
			log.Printf("a put failed after %v: %v", time.Since(began).Round(time.Millisecond), err)
		}
		w.Unlock()
		time.Sleep(writePause)
	}
}

// Counts the events of each key until lastKey arrives or the watch ends.
func countEvents(watch clientv3.WatchChan, lastKey string) map[string]int {
	counts := map[string]int{}
	for response := range watch {
		for _, event := range response.Events {
			counts[string(event.Kv.Key)]++
		}
		if counts[lastKey] > 0 {
			break
		}
	}
	return counts
}

func main() {
	flag.Parse()
	client := connect()
	prefix := fmt.Sprintf("/rolling/%d/", time.Now().UnixNano())
	lastKey := prefix + "last"
	session := must(concurrency.NewSession(client, concurrency.WithTTL(sessionSeconds)))
	mutex := concurrency.NewMutex(session, "/lock"+prefix)
	if err := mutex.Lock(context.Background()); err != nil {
		log.Fatal(err)
	}
	ctx, giveUp := context.WithCancel(context.Background())
	watch := client.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	<-watch
	events := make(chan map[string]int, 1)
	go func() { events <- countEvents(watch, lastKey) }()

	running, stop := context.WithCancel(context.Background())
	var written writes
	var group sync.WaitGroup
	for i := range writers {
		group.Go(func() { written.run(running, client, fmt.Sprint(prefix, i, "/")) })
	}
	fmt.Println("ready")
	must(io.Copy(io.Discard, os.Stdin))
	stop()
	group.Wait()

	time.AfterFunc(timeout, giveUp)
	must(client.Put(ctx, lastKey, ""))
	isOwner := must(client.Txn(ctx).If(mutex.IsOwner()).Commit()).Succeeded
	lostLocks, gaps, repeated := 0, 0, 0
	if !isOwner || session.Ctx().Err() != nil {
		lostLocks = 1
	}
	counts := <-events
	for _, key := range written.acknowledged {
		if counts[key] == 0 {
			gaps++
		}
	}
	for _, count := range counts {
		repeated += count - 1
	}
	fmt.Println(string(must(json.Marshal(map[string]int{
		"acknowledged writes":            len(written.acknowledged),
		"writes with an unknown outcome": written.unknown,
		"slowest write ms":               int(written.slowest.Milliseconds()),
		"watch gaps":                     gaps,
		"repeated events":                repeated,
		"lost locks":                     lostLocks,
	}))))
}
