/** Records a data directory of each etcd that is installed: `QUOIN_ETCD=... node tests/etcd/takeover/record.ts` */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Prng } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { findEtcdServers, MemberProcess, sleep, tempDir, versionOf } from '../../support/harness/index.ts';
import { enableAuth, Load, ROOT, WRITER } from './load.ts';
import { writeRecorded } from './recorded.ts';
import { stateOf } from './state.ts';

/** The log's files are made large before they are needed. */
function withoutZerosAtEnd(content: Buffer): Buffer {
  return content.subarray(0, content.findLastIndex((byte) => byte !== 0) + 9);
}

function contentOf(dataDir: string): Record<string, string> {
  const files: Record<string, string> = {};
  for (const folder of ['member/snap', 'member/wal']) {
    for (const name of readdirSync(join(dataDir, folder))) {
      if (!/^db$|\.snap$|\.wal$/.test(name)) continue;
      const content = readFileSync(join(dataDir, folder, name));
      const kept = name.endsWith('.wal') ? withoutZerosAtEnd(content) : content;
      files[`${folder}/${name}`] = kept.toString('base64');
    }
  }
  return files;
}

for (const path of findEtcdServers()) {
  const version = versionOf(path, ['--version']).replace('etcd Version: ', '');
  const flags = ['--snapshot-count=200'];
  const etcd = await MemberProcess.launch('etcd', { path, flags });
  const load = new Load(new Prng(11));
  const client = connect({ endpoints: [etcd.endpoint] });
  await load.run(client, 250);
  client.close();
  await enableAuth(etcd.endpoint);
  const clients = [ROOT, WRITER].map((user) => connect({ endpoints: [etcd.endpoint], user }));
  const loads = clients.map((each) => load.run(each, 100_000));
  await sleep(400);
  await etcd.kill9();
  for (const each of clients) each.close();
  await Promise.allSettled(loads);
  const files = contentOf(etcd.dataDir);
  const dataDir = join(tempDir('copy'), 'data');
  cpSync(etcd.dataDir, dataDir, { recursive: true });
  const { name, peerPort, clientPort } = etcd;
  const again = await MemberProcess.launch('etcd', { path, flags, name, peerPort, clientPort, dataDir });
  writeRecorded(version, { files, state: await stateOf(again.endpoint, true) });
  await again.stop();
  console.log(`recorded ${version}`);
}
