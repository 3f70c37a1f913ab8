// Drives jetcd by the commands that ../scenario.ts describes. jetcd itself resumes watches and renewals.
import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.stub.StreamObserver;

final long RETRY_PAUSE_MS = 200;

void main(String[] args) throws Exception {
  Client client = Client.builder().endpoints(Arrays.copyOfRange(args, 2, args.length)).build();
  long lease = client.getLeaseClient().grant(Long.parseLong(args[1])).get().getID();
  PutOption leased = PutOption.builder().withLeaseId(lease).build();
  client.getKVClient().put(bytes("/sessions/" + args[0]), bytes(""), leased).get();
  client.getLeaseClient().keepAlive(lease, new Session());
  IO.println("ready");

  ByteSequence held = null;
  for (String line; (line = IO.readln()) != null; ) {
    String[] words = line.split(" ");
    switch (words[0]) {
      case "lock" -> {
        held = untilOk(() -> client.getLockClient().lock(bytes("/lock"), lease)).getKey();
        IO.println("locked");
      }
      case "unlock" -> {
        ByteSequence key = held;
        untilOk(() -> client.getLockClient().unlock(key));
        IO.println("unlocked");
      }
      case "watch" -> watch(client, bytes(words[1]));
      default -> throw new IllegalArgumentException("unknown command: " + line);
    }
  }
  System.exit(0);
}

void watch(Client client, ByteSequence key) {
  client.getWatchClient().watch(
      key,
      WatchOption.builder().withRevision(1).build(),
      response ->
          response.getEvents().forEach(event -> IO.println("event " + event.getKeyValue().getVersion())),
      error -> IO.println(error instanceof CompactedException ? "compacted" : "watch: " + error));
}

/** A call that waits for a lock fails when its member dies. */
<T> T untilOk(Supplier<CompletableFuture<T>> call) throws InterruptedException {
  while (true) {
    try {
      return call.get().get();
    } catch (ExecutionException error) {
      IO.println("retrying after: " + error.getCause());
      Thread.sleep(RETRY_PAUSE_MS);
    }
  }
}

ByteSequence bytes(String text) {
  return ByteSequence.from(text, UTF_8);
}

class Session implements StreamObserver<LeaseKeepAliveResponse> {
  public void onNext(LeaseKeepAliveResponse response) {}

  public void onError(Throwable error) {
    boolean isLost = error instanceof EtcdException etcd && etcd.getErrorCode() == ErrorCode.NOT_FOUND;
    IO.println(isLost ? "lost" : "renewal: " + error);
  }

  /** jetcd gives a lease up after a whole TTL without a response. */
  public void onCompleted() {
    IO.println("given up");
  }
}
