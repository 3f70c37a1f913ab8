# shellcheck shell=bash disable=SC2034,SC2154
# What the steps share: the versions, the installation of what they need, and the build.

temporary=${TMPDIR:-/tmp}
# The data-driven test files of etcd-io/raft and recorded traffic of etcd members are not part of this repository.
testdata=${QUOIN_RAFT_TESTDATA:-$PWD/../shared/raft-testdata}
if [ -d "$testdata" ]; then export QUOIN_RAFT_TESTDATA=$testdata; fi
recorded=${QUOIN_ETCD_PEER:-$PWD/../shared/etcd-peer/recorded}
if [ -d "$recorded" ]; then export QUOIN_ETCD_PEER=$recorded; fi
# The gate's seeds are fixed, so that the same tree gives the same result. The explorations take new ones in each run.
fresh=$(new_seed)

run() { npm run --silent "$1" -- "${@:2}"; }
long() { run test:long "$@"; }
# These runs are so short that V8's last compiler costs more than it saves, and a second worker would mostly repeat its work.
briefly() { node --no-turbofan --min-semi-space-size=64 --single-threaded-gc "$1.ts" "${@:2}"; }
sim() { briefly scripts/sim --seed 1 --workers 1 --seeds "$@"; }

# Runs a command while no other step installs packages.
installing() { flock "$temporary/quoin-install.lock" "$@"; }
apt_install() {
  installing apt-get update -q
  DEBIAN_FRONTEND=noninteractive installing apt-get install -y -q --no-install-recommends "$@"
}
# Each release has its own lock, so that no step waits for the build of one that it does not need.
get_etcd() { flock "$temporary/quoin-etcd-$1.lock" .ci/get-etcd "$1" "$temporary/quoin-etcd-$1"; }

# Thousands of short processes compile the same modules, and each starts more threads for V8 than there are CPUs. Programs
# in Go, which include etcd and the TypeScript compiler, collect their garbage less often.
use_less_cpu() {
  export GOGC=400 NODE_COMPILE_CACHE=$work/compile-cache NODE_OPTIONS="${NODE_OPTIONS-} --v8-pool-size=0"
}

# A buffer that is used after it was given back to the pool then has wrong bytes. Benchmarks do without.
use_poison() { export NODE_OPTIONS="${NODE_OPTIONS-} --require=\"$PWD/tests/support/poison.cjs\""; }

# For steps that build a release.
use_plain_node() { unset NODE_OPTIONS NODE_COMPILE_CACHE; }

# Prints the path of a Node.js that a release can contain. It needs its licence, which not every installation has.
release_node() { echo "$(from_conda node-26 node nodejs=26.10.0)/node"; }

# Installs the system packages and etcd 3.5. From here on, a missing program fails a test instead of skipping it.
need_system() {
  local missing=no program
  for program in h2load etcdctl curl chromium promtool ip; do command -v "$program" >/dev/null || missing=yes; done
  /usr/bin/python3 -c 'import etcd3' 2>/dev/null || missing=yes
  [ "$missing" = no ] || apt_install nghttp2-client etcd-client python3-etcd3 curl chromium prometheus iproute2
  QUOIN_ETCD=${QUOIN_ETCD:-$(get_etcd 3.5)}
  export QUOIN_ETCD QUOIN_REQUIRE_ALL=1 QUOIN_GO=1
}

# Installs the Debian packages that are missing.
need_packages() {
  local package
  for package in "$@"; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' && continue
    apt_install "$@"
    return
  done
}

# Chromium's headless shell is the same engine, and needs a fifth less CPU time. Not every distribution has it.
need_browser() {
  need_system
  apt-cache show chromium-headless-shell >/dev/null 2>&1 || return 0
  need_packages chromium-headless-shell
  export QUOIN_CHROMIUM=${QUOIN_CHROMIUM:-/usr/bin/chromium-headless-shell}
}

# from_conda NAME PROGRAM PACKAGE...: installs packages of conda-forge unless PROGRAM is there, and prints the folder of their programs.
from_conda() {
  local folder=$temporary/quoin-$1
  if [ ! -x "$folder/bin/$2" ]; then
    need_program micromamba https://mamba.readthedocs.io || return
    installing micromamba create -q -y -p "$folder" -c conda-forge "${@:3}" >&2 || return
  fi
  echo "$folder/bin"
}

need_program() { command -v "$1" >/dev/null || { echo "This step needs $1. See $2" >&2 && false; }; }

# Adds etcd 3.6 and 3.7 to QUOIN_ETCD.
need_newer_etcds() {
  need_system
  QUOIN_ETCD+=:$(get_etcd 3.6)
  QUOIN_ETCD+=:$(get_etcd 3.7)
}

step_build() { run prepare; }

need_file_tools() {
  need_system
  need_packages jq rsync unzip xz-utils zip
}

# The console in Chromium, served by members and by quoinctl. One file at a time, because they measure how soon it is right.
test_console() {
  need_browser
  need_packages zsh
  for file in "$@"; do npm test -- --all "tests/features/console/$file.test.ts"; done
}

need_file_systems() { need_packages e2fsprogs xfsprogs btrfs-progs iproute2 util-linux; }

# Adds etcd 3.5.16 and 3.4 to QUOIN_ETCD.
need_older_etcds() {
  need_system
  QUOIN_ETCD+=:$(get_etcd trixie)
  QUOIN_ETCD+=:$(get_etcd bookworm)
}
