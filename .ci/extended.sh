# shellcheck shell=bash disable=SC2034,SC2154
# The steps that take too long for each commit. They run every night, and before a release.

EXTENDED=(
  extended-tests extended-interop consumers extended-console firefox extended-package extended-mixed rpcs
  deploy aged netns extended-backup slopes diagnostics api-server extended-chaos mistakes
  extended-power model cost bounds
)

# Slow test files that only `.ci/run extended` runs in full. tests/README.md says what the gate has in their place.
EXTENDED_TESTS=(
  e2e/{auto-defrag,autopilot-histories,autopilot-space,bootstrap,certificates,change-of-leader,cluster,consistency}.test
  e2e/{copied-directories,damage,departures,discovery,distance,early-join,fairness,force-new-cluster,how-it-works}.test
  e2e/{local-cluster,locks,lost-data,memory-limit,memory-plan,priority,root-password,slow-watcher,snapshot,tls-peers}.test
  ctl/{as-typed,beside-etcd,discovery,plain-urls,processes,doctor/remedies,doctor/staged-conditions,doctor/staged-processes}.test
  features/backup/{archive,cluster,docs,forks}.test features/bench/ features/utl/{copies,salvage}.test
  features/etcd3/{process,same-outcomes}.test audit/seeded.test embed/docs.test
  setup/kills.test robustness/exhaustion.test presets/soak.test takeover/switch.test
)
EXTENDED_INTEROP=(
  interop/{etcd-versions,etcdctl-auth,malformed,proxies,quota-sweep,quota-way-back,range-stream,snapshot-file,stream-shapes}.test
  interop/mixed-{leases,refusals,removal,renewals,roles}.test interop/takeover/{cluster,leases,migrating,private-state,refusals,takeover}.test
)

# The client's tests run against each etcd in QUOIN_ETCD, which here includes 3.4.
step_extended-tests() {
  need_file_tools
  npm test -- --all "${EXTENDED_TESTS[@]}"
  QUOIN_ETCD+=:$(get_etcd bookworm)
  npm test -- tests/features/client/
}

step_extended-interop() {
  need_newer_etcds
  npm test -- --all "${EXTENDED_INTEROP[@]}"
}

step_extended-package() {
  need_system
  npm test -- --all tests/release/package/install.test
}

step_extended-console() { test_console blind commands interruptions locks-and-users on-call-changes outage sessions slow-requests transfer values; }

# The main paths of both pages in a second browser.
step_firefox() {
  need_system
  need_packages firefox-esr
  npm test -- --all tests/features/firefox/
}

# Slow requests, traces and profiles, with a real Kubernetes API server. One file at a time, because load changes what is slow.
step_diagnostics() {
  need_newer_etcds
  need_packages strace
  PATH=$PATH:$(from_conda kubernetes kubelet kubernetes=1.34.3 coredns=1.8.4)
  for file in tests/features/diagnostics/*.test.ts; do npm test -- "$file"; done
}

# A real Kubernetes API server on a cluster of `init` and `join`.
step_api-server() {
  PATH=$PATH:$(from_conda kubernetes kubelet kubernetes=1.34.3 coredns=1.8.4)
  npm test -- --all tests/features/api-server/
}

# Every RPC, option and error against both servers. `npm run test:long -- interop` alone adds three members and TLS.
step_rpcs() {
  need_system
  long interop --members 1 --security plain
}

# Programs that people run on etcd, unmodified. The exploration plays all of them, and on etcd too.
step_consumers() { long consumers kubernetes-storage patroni-4.0.7; }

step_extended-power() {
  need_file_systems
  long power --seed 1 --cuts 4 --rotate auto-tls leases users failed-write offline-defrag truncate-log snapshot-save \
    snapshot-restore standby-promote move-database move-linked-database cluster-writes \
    stall-follower stall-follower-log stall-leader stall-leader-log
}

# An exhaustive search of the model of reads and early commits. Spin generates a verifier in C.
step_model() {
  need_packages spin gcc libc6-dev
  npm test -- --all tests/simulated/model/
}

step_mistakes() {
  need_system
  long mistakes --schedules 3 --seed 7
}

step_slopes() { QUOIN_REQUIRE_ALL=1 long slopes --short; }

# A real S3 server from conda-forge, and a backup of etcd.
step_extended-backup() {
  need_system
  QUOIN_S3_SERVERS=${QUOIN_S3_SERVERS:-$(from_conda s3-servers weed seaweedfs=4.18)}
  export QUOIN_S3_SERVERS
  npm test -- --all tests/features/s3/
  long backup:chaos --runs 1 --seed 2
  long backup:chaos --runs 1 --seed 1 --etcd
}

step_cost() {
  need_system
  run bench guard
}

# Benchmarks that fail if a lease expires, or if the console costs etcd too much.
step_bounds() {
  need_browser
  run bench leases --quoin-only
  run bench console-etcd
}

step_extended-mixed() {
  need_system
  long mixed --ops 5000 --seed 12
  long chaos --program etcd --quoin-members 2 --partitions --only cut --rounds 3 --seed 3004
  long chaos --program etcd --quoin-members 2 --round-trips-ms 20,28,36 --only kill,pause --rounds 6 --seed 3005
}

# etcd clusters with a history.
step_aged() {
  need_older_etcds
  npm test -- tests/etcd/aged/
  long aged --seed 1 --histories 3
}

step_extended-chaos() {
  long chaos --rounds 5 --size 3 --seed 3001
  long chaos --rounds 3 --size 5 --seed 3002
}

step_netns() {
  need_system
  long netns
  long netns --quoin-members 1 --leader quoin --only 'black hole'
  long netns --quoin-members 2 --leader etcd --only 'black hole'
}

# The images, the packages, the chart and the monitoring. Tests that need a privilege which this machine lacks are skipped.
step_deploy() {
  use_plain_node
  need_packages binutils gpg gpg-agent gpgv iproute2 prometheus runc systemd
  PATH=$PATH:$(from_conda helm helm kubernetes-helm=4.2.0)
  export QUOIN_RELEASE=$work/release QUOIN_REQUIRE_ALL=1
  run release image archive deb npm chart --node "$(release_node)" --out "$QUOIN_RELEASE"
  npm test -- tests/release/deploy/
}
