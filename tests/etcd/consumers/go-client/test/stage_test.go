package consumer

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// Only a failing test waits this long.
const waitTimeout = time.Minute

var (
	endpoints = strings.Split(os.Getenv("ENDPOINTS"), ",")
	replies   = bufio.NewReader(os.Stdin)
)

// request asks the scenario for a fault (go-test.ts), and waits until it is done.
func request(t *testing.T, words ...any) {
	t.Helper()
	fmt.Println(append([]any{"request:"}, words...)...)
	_, err := replies.ReadString('\n')
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// retry repeats attempt until it succeeds. Each attempt has a deadline, because a killed leader loses requests.
func retry(attempt func(context.Context) error) error {
	deadline := time.Now().Add(waitTimeout)
	for timeout := 2 * time.Second; ; timeout += time.Second {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		err := attempt(ctx)
		cancel()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
