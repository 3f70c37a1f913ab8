/**
 * The anonymous memory of an empty member at rest, and what each watcher, lease and connection adds to it, beside etcd. Each
 * figure has a member of its own.
 */
import { type LoadConnection, parseEndpoint } from '../src/clients/bench/index.ts';
import { connectForLoad } from '../src/programs/cmd/bench-connect.ts';
import { findServer, MemberProcess, type Program, removeDir, sleep } from '../tests/support/harness/index.ts';
import { ANY_CERTIFICATE, type Leaked, leakConnections, leakLeases, leakWatchers } from './leaks.ts';
import { memoryOf } from './process-usage.ts';

/** Quoin returns its spare memory 20 s after a load. */
const REST_MS = 35_000;

type Connect = () => Promise<LoadConnection>;

const LOADS: readonly { name: string; count: number; run(connect: Connect): Promise<Leaked> }[] = [
  { name: 'empty', count: 1, run: (connect) => leakConnections(connect, 1) },
  { name: 'watcher', count: 200_000, run: async (connect) => leakWatchers(await connect(), 200, 1000) },
  { name: 'lease', count: 200_000, run: async (connect) => leakLeases(await connect(), 200_000) },
  { name: 'stream', count: 20_000, run: async (connect) => leakWatchers(await connect(), 20_000, 1) },
  { name: 'connection', count: 3000, run: (connect) => leakConnections(connect, 3000) },
  { name: 'TLS connection', count: 1500, run: (connect) => leakConnections(connect, 1500) },
];

const programs = (['quoin', 'etcd'] as Program[]).filter((program) => findServer(program) !== undefined);
const members = new Map<string, MemberProcess>();
try {
  for (const program of programs) {
    for (const { name, run } of LOADS) {
      const isSecure = name.startsWith('TLS');
      const member = await MemberProcess.launch(
        program,
        isSecure ? { flags: ['--auto-tls'], tls: { clients: {} } } : {},
      );
      members.set(`${program} ${name}`, member);
      const endpoint = parseEndpoint(member.endpoint)!;
      const { refusal } = await run(() => connectForLoad(endpoint, isSecure ? ANY_CERTIFICATE : undefined));
      if (refusal !== undefined) throw new Error(`${program} has refused a ${name}: ${refusal}`);
    }
  }
  await sleep(REST_MS);
  for (const program of programs) {
    const bytesOf = (name: string): number =>
      memoryOf([members.get(`${program} ${name}`)!.pid]).anonymousBytes;
    const empty = bytesOf('empty');
    console.log(`${program}: ${(empty / 2 ** 20).toFixed(1)} MiB when empty`);
    for (const { name, count } of LOADS.slice(1))
      console.log(`  ${name}: ${Math.round((bytesOf(name) - empty) / count)} bytes`);
  }
} finally {
  for (const member of members.values()) {
    await member.kill9();
    removeDir(member.dataDir);
  }
}
