// Runs the recipes of etcd's Go client for go-client.test.ts: one command for each line of input, one line of output for each.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func main() {
	ctx := context.Background()
	client := must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:]}))
	session := must(concurrency.NewSession(client))
	var held *recipe.RWMutex
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := append(strings.Fields(input.Text()), "", "")
		name, value, result := words[1], words[2], "done"
		switch words[0] {
		case "read":
			held = recipe.NewRWMutex(session, name)
			check(held.RLock())
		case "write":
			held = recipe.NewRWMutex(session, name)
			check(held.Lock())
		case "unlock":
			check(held.Unlock())
		case "enqueue":
			check(recipe.NewQueue(client, name).Enqueue(value))
		case "dequeue":
			result = must(recipe.NewQueue(client, name).Dequeue())
		case "hold":
			check(recipe.NewBarrier(client, name).Hold())
		case "release":
			check(recipe.NewBarrier(client, name).Release())
		case "wait":
			check(recipe.NewBarrier(client, name).Wait())
		case "register":
			endpoint := endpoints.Endpoint{Addr: value, Metadata: "from Go"}
			check(must(endpoints.NewManager(client, name)).AddEndpoint(ctx, name+"/"+value, endpoint))
		case "list":
			result = fmt.Sprint(must(must(endpoints.NewManager(client, name)).List(ctx)))
		}
		fmt.Println(result)
	}
}
