# shellcheck shell=bash disable=SC2034,SC2154
# The steps that run for each commit.

# The steps start in this order. The long ones come first, so that the short ones fill the gaps at the end.
GATE=(
  slow-tests test interop package upgrade console lab mixed backup damage chaos power kill9 mutants sim style
  fuzz overload
)

step_test() {
  need_system
  npm test
  npm test -- tests/features/client/ tests/simulated/{scenarios,sim}/ --except=client/faults/
}

step_style() { run check --no-tests; }

# The later commands take one test with real processes from each of the larger extended files.
step_slow-tests() {
  need_file_tools
  QUOIN_RAFT_SEEDS=1..1000 npm test -- --all --slow --except=tests/{features/client,simulated}/ "${EXTENDED_TESTS[@]/#/--except=}"
  npm test -- e2e/autopilot-histories.test --name 'a forced start splits'
  npm test -- e2e/copied-directories.test --name 'a backup by tar|a foreign host'
  npm test -- features/backup/archive.test --name 'retention deletes'
  npm test -- features/backup/cluster.test --name 'one member uploads'
  npm test -- features/backup/forks.test --name 'a staging clone'
}

# Unmodified clients against Quoin, and Quoin next to a real etcd.
step_interop() {
  need_newer_etcds
  npm test -- --all tests/etcd/{interop,differential}/ "${EXTENDED_INTEROP[@]/#/--except=}"
}

# The extended step builds the package in a clean clone, and installs it from git.
step_package() {
  need_system
  need_packages systemd python3-seccomp
  npm test -- --all tests/release/package/ --except=install.test
}

step_lab() {
  need_browser
  QUOIN_LAB_RUNS=15 npm test -- --all tests/features/lab/
}

step_console() { test_console by-hand screens security surprises write-dialogs; }

# In the second run the log is cut all the time, so that a start rests on the backend alone.
step_kill9() {
  long kill9 --rounds 20 --seed 1
  long kill9 --rounds 3 --load-ms 300 --seed 1 --value-bytes 100000 --flag=--snapshot-count=20
}

# The controls prove that a missing fsync is noticed. The exploration has all operations, each on every file system.
step_power() {
  need_file_systems
  long power --seed 1 --cuts 4 --rotate --controls first-start writes log-roll defrag
}

step_damage() { long damage --trials 24 --episodes 4 --seed 100 --parallel 2; }

step_overload() { QUOIN_REQUIRE_ALL=1 long overload --seconds 20 --seed 1; }

# A backup under faults. The other tests of backups are in the slow tier.
step_backup() {
  need_system
  long backup:chaos --runs 1 --seed 1
}

# A rolling upgrade from the last release, whose first round goes halfway and back, and the other tests that run that release.
step_upgrade() {
  long upgrade --rounds 2 --seed 7
  npm test -- tests/release/upgrade/
}

# Clusters with members of both etcd and Quoin.
step_mixed() {
  need_system
  long replacement --rounds 1 --seed 11 --peer-tls
  long chaos --program etcd --quoin-members 2 --rounds 3 --seed 3003
}

step_chaos() {
  long chaos --rounds 3 --size 3 --seed 1 --only 'kill the leader,kill all'
  long chaos --rounds 3 --size 3 --seed 3001
}

step_sim() {
  run sim --regressions
  sim 8
  sim 3 --lease-clients 4
  sim 3 --guests 4
  sim 10 --impatient --light --minutes 0.3
  sim 6 --limits --minutes 0.3
  sim 5 --slice-keys 2 --minutes 0.5
  sim 8 --cold --minutes 0.3
  sim 6 --autopilot --minutes 0.5
  sim 60 --mistakes
  sim 40 --backup
  sim 160 --failover
  sim 24 --latency
}

# The simulator must notice every deliberate bug.
step_mutants() { briefly tests/simulated/sim/find-mutants; }

step_fuzz() {
  long fuzz --count 20000 --seed 1000
  long fuzz:permissions --count 300000 --seed 1000
}
