/** One of three members is lost, and lookups of its name time out. Then the connections between the other two are reset. */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeUtf8 } from '../../src/base/stdx/index.ts';
import { callUnary, PUT_PATH } from '../../src/clients/bench/index.ts';
import { connectForLoad } from '../../src/programs/cmd/bench-connect.ts';
import { PutRequest } from '../../src/rpc/wire/index.ts';
import {
  eventually,
  freePort,
  MemberProcess,
  removeDir,
  sleep,
  TcpRelay,
  tempDir,
} from '../../tests/support/harness/index.ts';
import type { Entrant } from '../failover/testbed.ts';
import type { Figures } from '../paired-loads.ts';
import type { Situation } from './situation.ts';

const NAMES = ['one', 'two', 'lost'];
/** Long enough for repeated lookups to pile up. */
const LOST_MS = 8000;
const WRITE_MS_MAX = 15_000;
const PUT_DEADLINE_MS = 500;
const PUT_REQUEST = PutRequest.toBytes(PutRequest.create({ key: encodeUtf8('k') }));

const DNS_HEADER_BYTES = 12;
const TYPE_A = 1;
/** The name of the question, type A, class IN, no caching, and 127.0.0.1 (RFC 1035, section 4.1.3). */
const LOOPBACK_RECORD = Buffer.from('c00c000100010000000000047f000001', 'hex');

function responseTo(query: Buffer): Buffer {
  const questionEnd = query.indexOf(0, DNS_HEADER_BYTES) + 5;
  const records = query.readUInt16BE(questionEnd - 4) === TYPE_A ? [LOOPBACK_RECORD] : [];
  const response = Buffer.concat([query.subarray(0, questionEnd), ...records]);
  response.writeUInt16BE(0x8180, 2);
  response.fill(0, 6, DNS_HEADER_BYTES).writeUInt16BE(records.length, 6);
  return response;
}

/** Each member gets a mount namespace with its own `resolv.conf`, and a relay in front of its peer port. */
async function prepareMembers({ program, path }: Entrant, folder: string, nameServer: string) {
  const resolvConf = join(folder, 'resolv.conf');
  writeFileSync(resolvConf, `nameserver ${nameServer}\n`);
  const launcher = [
    'unshare',
    '-m',
    'sh',
    '-c',
    'mount --bind "$0" /etc/resolv.conf && exec "$@"',
    resolvConf,
  ];
  const ports: number[] = [];
  for (const _ of NAMES) ports.push(await freePort());
  const urls = NAMES.map((name, i) => `http://${name}.example.test:${ports[i]}`);
  const initialCluster = NAMES.map((name, i) => `${name}=${urls[i]}`).join();
  const env = { NO_PROXY: '*' };
  const members: MemberProcess[] = [];
  const relays: TcpRelay[] = [];
  for (const [i, name] of NAMES.entries()) {
    const flags = [`--initial-advertise-peer-urls=${urls[i]}`];
    const options = { path, name, dataDir: join(folder, name), initialCluster, launcher, env, flags };
    members.push(await MemberProcess.prepare(program, options));
    relays.push(await TcpRelay.open(members[i]!.peerPort, { port: ports[i]! }));
  }
  return { members, relays };
}

async function play(entrant: Entrant): Promise<Figures> {
  const folder = tempDir('names');
  // `resolv.conf` cannot name a port, so each round takes a loopback address of its own.
  const nameServer = `127.53.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  let isLost = false;
  const dns = createSocket('udp4', (query, { port, address }) => {
    if (!isLost || !query.includes('lost')) dns.send(responseTo(query), port, address);
  });
  await once(dns.bind(53, nameServer), 'listening');
  const { members, relays } = await prepareMembers(entrant, folder, nameServer);
  try {
    await Promise.all(members.map((member) => member.start()));
    const connection = await connectForLoad({ host: '127.0.0.1', port: members[0]!.clientPort });
    const put = () => callUnary(connection, PUT_PATH, PUT_REQUEST, undefined, PUT_DEADLINE_MS);
    isLost = true;
    await members[2]!.kill9();
    await sleep(LOST_MS);
    await eventually(put);
    for (const relay of relays) relay.reset();
    const began = performance.now();
    await eventually(put, { timeoutMs: WRITE_MS_MAX, pollMs: 10 }).catch(() => {});
    connection.close();
    return { 'until a write, s': (performance.now() - began) / 1000 };
  } finally {
    await Promise.all(members.filter((member) => member.isRunning).map((member) => member.kill9()));
    for (const each of [dns, ...relays]) each.close();
    removeDir(folder);
  }
}

export const names: Situation = {
  name: 'names',
  bounds: [{ figure: 'until a write, s', max: 2 }],
  whyNot: () =>
    spawnSync('unshare', ['-m', 'true']).status === 0 ? undefined : 'it needs root and mount namespaces',
  prepare: async (entrant) => () => play(entrant),
};
