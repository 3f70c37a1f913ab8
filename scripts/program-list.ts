// The programs of `npm run bench` and `npm run test:long`. Each row has a source file, a purpose, and perhaps options.

interface ProgramOptions {
  /** Words before the user's own. */
  readonly words?: readonly string[];
  readonly nodeFlags?: readonly string[];
  readonly needsPages?: boolean;
}

type Program = readonly [file: string, purpose: string, options?: ProgramOptions];

const PAGES = { needsPages: true };

// biome-ignore format: a table
export const BENCHMARKS: Record<string, Program> = {
  audit: ['bench/audit', 'Saturating puts with the audit log. Needs etcd and h2load.'],
  backup: ['bench/backup', 'What a backup loses in a disaster and costs, and the speed of a restore.'],
  compaction: ['bench/compaction', 'The speed of compaction, and of puts during it. Needs etcd.'],
  console: ['bench/console', 'The console on a million keys, and its cost to clients. Needs Chromium.', PAGES],
  'console-etcd': ['bench/console-etcd', 'What the console and du cost etcd. Needs etcd and Chromium.', PAGES],
  failover: ['bench/failover', 'What clients notice when a member fails. Needs etcd.'],
  footprint: ['bench/footprint', 'The memory of a member, watcher, lease and connection. Needs etcd.'],
  growth: ['bench/growth', 'Puts, restarts, a compaction and a join of a large store. Needs 60 GB of disk.'],
  kubernetes: ['bench/kubernetes', 'CPU time and memory under a real kube-apiserver. Needs etcd and that program.'],
  guard: ['bench/guard', 'Fails on a large regression of the CPU time of requests. Needs h2load.'],
  heavy: ['bench/heavy', 'The CPU time of large gets and of a wide watch. Needs etcd.'],
  keys: ['bench/many-keys', 'Puts, gets and ranges among a million keys. Needs etcd.'],
  lab: ['bench/lab', 'Frame times and jumps in the Raft Lab. Needs Chromium.', PAGES],
  leases: ['bench/leases', '10,000 leases that are renewed through a distant follower. Needs etcd.'],
  overhead: ['bench/overhead', 'Small differences in CPU time between two builds. Needs h2load.'],
  recovery: ['bench/recovery', 'Resumed watches, cold disks and crowds of clients. Needs etcd.'],
  space: ['bench/space', 'How a full store behaves.'],
  steady: ['bench/steady', 'Mixed values with regular compaction, also on slow disks and links. Needs etcd.'],
  summary: ['bench/summary', 'The main figures of Quoin and etcd, in an hour. Needs etcd, h2load and 8 GB of disk.'],
  sweep: ['bench/sweep', 'The CPU time of every feature, in about 180 rows. Needs etcd 3.7 and its tools.'],
  versus: ['bench/versus', 'Throughput, latency and CPU time at saturation. Needs etcd and h2load.'],
  watchers: ['bench/watchers', 'The effect of stalled watchers on writers.'],
};

const preset = (name: string, purpose: string): Program => [
  'tests/faults/runner/main',
  purpose,
  { words: [name] },
];
/** The limits on an input's memory assume the young generation of a server. */
const SMALL_HEAP = { nodeFlags: ['--max-semi-space-size=8'] };

// biome-ignore format: a table
export const LONG_TESTS: Record<string, Program> = {
  aged: ['tests/etcd/aged/main', 'Quoin joins or takes over etcd clusters with a long history.'],
  'backup:chaos': preset('backup:chaos', 'Backups under kills, outages and clock skew.'),
  chaos: preset('chaos', 'Kills, pauses, partitions, and slow or wiped disks.'),
  'client:chaos': preset('client:chaos', "The client's watches and locks while members and links fail."),
  consumers: ['tests/etcd/consumers/main', 'The programs that people run on etcd, under faults.'],
  damage: preset('damage', 'Damage to every kind of page and frame.'),
  differential: ['tests/etcd/differential/main', 'Random requests to etcd and Quoin.'],
  distance: ['tests/faults/netns/distance', 'Members and a client with high latency between them.'],
  exhaustion: ['tests/faults/robustness/exhaustion', 'A member without descriptors, threads, disk or memory.'],
  fuzz: ['tests/faults/fuzz/main', 'Random input to HTTP/2, HPACK, HTTP/1.1, JSON and gzip.', SMALL_HEAP],
  'fuzz:permissions': ['src/store/state-machine/permissions.fuzz', 'Permissions, compared with a naive model.'],
  'fuzz:rpc': ['tests/faults/robustness/fuzz-rpc', 'Malformed bodies for every RPC.'],
  interop: ['tests/etcd/interop/suite/main', 'Every RPC, option and error against both servers.'],
  interrupted: ['tests/faults/interrupted/main', 'Commands that are killed while they write files.'],
  kill9: preset('kill9', 'A member that is killed under load.'),
  kubernetes: ['tests/release/kubernetes/main', 'The chart on a one-node Kubernetes.'],
  leases: ['tests/faults/robustness/leases', 'Tens of thousands of leases, none of which may expire.'],
  limits: ['tests/faults/limits/main', 'Members with 256 MiB to 1 GiB of memory, compared with etcd.'],
  mistakes: ['tests/faults/mistakes/main', "Operators' mistakes, on Quoin and on etcd."],
  mixed: ['tests/etcd/mixed/operations', 'Random requests to a cluster of both etcd and Quoin.'],
  netns: ['tests/faults/netns/partitions', 'Partitions between network namespaces.'],
  overload: ['tests/faults/overload/main', 'A flood of the largest requests, beside a polite client.'],
  power: ['tests/faults/power/main', 'Power cuts below real file systems.'],
  'proxy:chaos': preset('proxy:chaos', 'Watches through proxies while members and proxies are killed.'),
  'raft:replay': ['scripts/raft-replay', 'The data-driven tests of etcd-io/raft.'],
  replacement: ['tests/etcd/mixed/replacement', 'Quoin members replace etcd members and back, under load.'],
  'sim:mutants': ['tests/simulated/sim/find-mutants', 'The simulator must notice each deliberate bug.'],
  slopes: ['tests/faults/slopes/main', 'Leaks of memory, descriptors and files.'],
  soak: preset('soak', 'A cluster with every feature under load, for two hours.'),
  states: ['tests/etcd/mixed/large-states', 'Large snapshots between etcd and Quoin over a bad link.'],
  upgrade: ['tests/faults/robustness/upgrade', 'A rolling upgrade under load, and the way back.'],
};
