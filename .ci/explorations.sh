# shellcheck shell=bash disable=SC2034,SC2154
# The long randomized tests, which take new seeds in each run. `search` and `once` are in explore.sh.

EXPLORATIONS=(
  long-sim long-scenarios long-raft long-differential long-kill9 long-power long-damage long-mistakes
  long-overload limits long-chaos soak long-slopes long-netns long-aged long-backup long-client long-consumers
  long-mixed long-proxy leases distance long-lab long-fuzz long-cost arm64 reproducible kubernetes
)

# The image for arm64, under emulation.
step_arm64() {
  use_plain_node
  need_packages binutils qemu-user-static
  export QUOIN_RELEASE=$work/release QUOIN_REQUIRE_ALL=1
  run release image --node "$(installing .ci/get-arm64-node "$temporary/quoin-arm64-node")" --out "$QUOIN_RELEASE"
  npm test -- tests/release/deploy/arm64
}

step_long-sim() {
  search 1000 8 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2
  search 200 6 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --lease-clients 4
  search 200 6 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --users 4
  search 5000 40 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --impatient --light --minutes 0.2
  search 1000 12 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --limits --minutes 0.5
  search 1000 12 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --priorities --minutes 0.5
  search 1000 12 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --cold --minutes 0.5
  search 200 12 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --slice-keys 2 --minutes 0.5
  search 500 12 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --autopilot --minutes 0.5
  search 10000 100 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --mistakes
  search 5000 60 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --backup
  search 10000 200 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --failover
  search 3000 48 seeds npm run sim -- --seed {seed} --seeds {count} --workers 2 --latency
}

step_long-scenarios() {
  search 20 1 seeds env QUOIN_SCENARIO_SEEDS={list} npm test -- tests/simulated/scenarios/
  once env QUOIN_PRIORITY_HOURS=20 npm test -- priority-hours
}

step_long-netns() {
  need_system
  long netns --timed
}

step_long-raft() {
  search 20000 2000 seeds env QUOIN_RAFT_SEEDS={range} npm test -- src/raft/cluster
}

step_long-differential() {
  need_system
  for seed in 200 2001 "$fresh" $((fresh + 1)); do once npm run test:long -- differential --seed "$seed" --ops 2000; done
  search 2000 2000 requests npm run test:long -- differential --seed {seed} --ops {count}
}

step_long-kill9() {
  search 20 2 points npm run test:long -- interrupted --seed {seed} --points {count}
  search 100 10 rounds npm run test:long -- kill9 --seed {seed} --rounds {count}
  search 5 1 rounds npm run test:long -- exhaustion --seed {seed} --rounds {count} --quiet --resource descriptors
  search 5 1 rounds npm run test:long -- exhaustion --seed {seed} --rounds {count} --quiet --resource threads
  search 5 1 rounds npm run test:long -- exhaustion --seed {seed} --rounds {count} --quiet --resource disk
  search 5 1 rounds npm run test:long -- exhaustion --seed {seed} --rounds {count} --quiet --resource memory
}

step_long-power() {
  need_system
  need_file_systems
  once npm run test:long -- power --seed "$fresh" --cuts 50 --controls --fs ext4,ext4-writeback,xfs,btrfs
  search 0 1 runs npm run test:long -- power --seed {seed} --cuts 3 --rotate
}

step_long-overload() {
  export QUOIN_REQUIRE_ALL=1
  once npm run test:long -- overload --anonymous --seconds 4
  search 600 30 seconds npm run test:long -- overload --seed {seed} --seconds {count}
}

step_limits() {
  need_system
  need_packages haproxy
  QUOIN_ETCD=$(get_etcd 3.7)
  once npm run test:long -- limits --seed "$((fresh % 100000))"
  search 0 1 runs npm run test:long -- limits --seed {seed} --mebibytes 256 --members 1 --kinds '^(burst|read)'
  search 0 1 runs npm run test:long -- limits --seed {seed} --mebibytes 256 --members 1 --kinds '^(watch|clean-up)'
  search 0 1 runs npm run test:long -- limits --seed {seed} --mebibytes 256 --members 1 --kinds '^fill'
  once npm run test:long -- limits --mebibytes 4096 --members 3 --kinds '^import'
}

step_long-damage() {
  search 2000 24 trials npm run test:long -- damage --seed {seed} --trials {count}
}

step_long-mistakes() {
  need_system
  search 200 3 schedules npm run test:long -- mistakes --seed {seed} --schedules {count}
}

step_soak() {
  search 20 7 minutes npm run test:long -- soak --seed {seed} --minutes {count} --restart-seconds 60
}

step_long-slopes() {
  once npm run test:long -- slopes
  once npm run test:long -- slopes --connections 100000
}

step_long-chaos() {
  need_system
  search 30 5 rounds npm run test:long -- chaos --seed {seed} --rounds {count} --size 3
  search 30 5 rounds npm run test:long -- chaos --seed {seed} --rounds {count} --size 5
  search 10 3 rounds npm run test:long -- chaos --seed {seed} --rounds {count} --program etcd --quoin-members 2
  search 10 3 rounds npm run test:long -- chaos --seed {seed} --rounds {count} --program etcd --quoin-members 2 --partitions --only cut
}

step_long-aged() {
  need_older_etcds
  search 200 3 histories npm run test:long -- aged --seed {seed} --histories {count}
}

step_long-backup() {
  need_system
  search 200 2 runs npm run test:long -- backup:chaos --seed {seed} --runs {count}
  search 200 2 runs npm run test:long -- backup:chaos --seed {seed} --runs {count} --etcd
}

# The other steps test the clients against etcd 3.4 and 3.5 only.
step_long-client() {
  need_system
  search 200 8 rounds npm run test:long -- client:chaos --seed {seed} --rounds {count} --go
  is_short_run || need_newer_etcds
  once npm test -- tests/features/client/ tests/features/etcd3/
}

# --latest tries the newest releases of the consumers.
step_long-consumers() {
  need_newer_etcds
  need_program mvn https://maven.apache.org
  need_program cargo https://rustup.rs
  need_packages haproxy nginx-light nftables iproute2
  long consumers --etcd
  long consumers
  use_plain_node
  long consumers --latest
}

step_long-mixed() {
  need_system
  long states --megabytes 200
  QUOIN_MIGRATIONS=20 npm test -- --all takeover/leases.test
}

step_long-proxy() {
  search 200 8 rounds npm run test:long -- proxy:chaos --seed {seed} --rounds {count}
}

step_leases() { long leases --members 3 --kill-leader; }

step_distance() {
  need_system
  need_packages vde2
  long distance --round-trip 200
}

step_long-lab() {
  need_system
  npm test -- --all tests/features/lab/determinism
  run bench lab
}

step_long-fuzz() {
  search 1000000 20000 inputs npm run test:long -- fuzz --seed {seed} --count {count}
  search 2000 300 inputs npm run test:long -- fuzz:rpc --seed {seed} --count {count}
  once env QUOIN_GATEWAY_BODIES=10000 npm test -- e2e/gateway.test
}

# The CPU time per request, compared with that of the previous release.
step_long-cost() {
  need_packages nghttp2-client
  search 7 3 rounds npm run bench -- overhead --base previous --ratio-max 1.25 --rounds {count} --only range
  search 7 3 rounds npm run bench -- overhead --base previous --ratio-max 1.25 --rounds {count} --only put
}

# Two builds of the last commit must be equal, although their folders, times, zones and umasks differ. lintian checks one of them.
step_reproducible() {
  use_plain_node
  need_packages binutils lintian
  builds=$(mktemp -d)
  trap 'rm -rf "$builds"' EXIT
  build() {
    git -c safe.directory='*' clone --quiet . "$builds/$1"
    (cd "$builds/$1" && run release --node "$(release_node)" --out "$builds/$2")
  }
  build first a &
  (sleep 5 && umask 077 && TZ=Asia/Tokyo build second/clone b)
  wait $!
  (cd "$builds/first" && run release:compare "$builds/a" "$builds/b")
  # Only the publisher can give the package a real address.
  local unknown=()
  [ -n "$(node -p 'require("./deploy/publisher.json").maintainerEmail')" ] ||
    unknown=(--suppress-tags 'bogus-mail-host,bogus-mail-host-in-debian-changelog,root-in-contact')
  lintian --allow-root --fail-on error "${unknown[@]}" "$builds"/a/*.deb
}

# The chart on a one-node Kubernetes (tests/release/kubernetes/README.md).
step_kubernetes() {
  use_plain_node
  need_system
  need_packages binutils busybox-static containerd containernetworking-plugins nftables runc strace
  PATH=$PATH:$(from_conda helm helm kubernetes-helm=4.2.0)
  PATH=$PATH:$(from_conda kubernetes kubelet kubernetes=1.34.3 coredns=1.8.4)
  run release image --node "$(release_node)"
  long kubernetes
}
