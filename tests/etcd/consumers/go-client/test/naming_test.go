package consumer

import (
	"context"
	"fmt"
	"maps"
	"net"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	naming "go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
)

func startServer(t *testing.T) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// reachedBy returns the servers that answer two rounds of calls.
func reachedBy(connection *grpc.ClientConn, servers int) map[string]bool {
	reached := map[string]bool{}
	for range 2 * (servers + 1) {
		var from peer.Peer
		if _, err := grpc_health_v1.NewHealthClient(connection).Check(context.Background(), nil, grpc.Peer(&from)); err != nil {
			return nil
		}
		reached[from.Addr.String()] = true
	}
	return reached
}

func TestNaming(t *testing.T) {
	manager, err := naming.NewManager(connect(t), "service")
	must(t, err)
	builder, err := resolver.NewBuilder(connect(t))
	must(t, err)
	connection, err := grpc.NewClient("etcd:///service",
		grpc.WithResolvers(builder),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingPolicy":"round_robin"}`))
	must(t, err)
	defer connection.Close()

	registered := map[string]bool{}
	expectRegistered := func() {
		eventually(t, fmt.Sprint("the calls reach exactly ", registered), func() bool {
			return maps.Equal(reachedBy(connection, len(registered)), registered)
		})
	}
	register := func(options ...clientv3.OpOption) string {
		address := startServer(t)
		must(t, retry(func(ctx context.Context) error {
			return manager.AddEndpoint(ctx, "service/"+address, naming.Endpoint{Addr: address}, options...)
		}))
		registered[address] = true
		expectRegistered()
		return address
	}
	leased := register(clientv3.WithLease(newSession(t).Lease()))
	killLeaders(t, func() { register() })
	// The resolver does not recover if a compaction overtakes its watch, so it must have caught up.
	register()
	request(t, "compact")
	register()

	request(t, "revoke-leases", "service/"+leased)
	delete(registered, leased)
	expectRegistered()
}
