/** Real S3 servers on loopback, each with one bucket. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, findInPath, freePort, runCommand, tempDir } from '../../support/harness/index.ts';

/** In the form that Garage requires. */
export const CREDENTIALS = {
  AWS_ACCESS_KEY_ID: `GK${'1a'.repeat(12)}`,
  AWS_SECRET_ACCESS_KEY: '2b'.repeat(32),
};

export function findS3Server(name: 'weed' | 'garage'): string | undefined {
  const folder = process.env['QUOIN_S3_SERVERS'];
  return folder !== undefined && existsSync(join(folder, name)) ? join(folder, name) : findInPath(name);
}

function start(t: TestContext, path: string, args: readonly string[], cwd: string): void {
  const child = spawn(path, args, { cwd, stdio: 'ignore' });
  t.after(() => void child.kill('SIGKILL'));
}

/** Resolves with the server's URL. */
export async function startSeaweed(t: TestContext): Promise<string> {
  const [weed, folder] = [findS3Server('weed')!, tempDir('seaweed')];
  const credentials = [
    { accessKey: CREDENTIALS.AWS_ACCESS_KEY_ID, secretKey: CREDENTIALS.AWS_SECRET_ACCESS_KEY },
  ];
  const identities = [{ name: 'test', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }];
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
  const ports: Record<string, number> = {};
  for (const part of ['master', 'volume', 'filer', 's3']) {
    for (const name of [`${part}.port`, `${part}.port.grpc`]) ports[name] = await freePort();
  }
  const args = [
    ...[
      'server',
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-s3.ip.bind=127.0.0.1',
      '-master.telemetry=false',
      `-dir=${folder}`,
    ],
    ...[
      '-s3',
      '-s3.config=s3.json',
      '-s3.port.iceberg=0',
      '-master.volumeSizeLimitMB=64',
      '-volume.max=32',
      '-master.electionTimeout=1s',
    ],
    ...[`-s3.localSocket=${folder}/s3.sock`, `-filer.localSocket=${folder}/filer.sock`],
    ...Object.entries(ports).map(([name, port]) => `-${name}=${port}`),
  ];
  start(t, weed, args, folder);
  await eventually(async () => {
    const response = await fetch(`http://127.0.0.1:${ports['filer.port']}/buckets/backups/`, {
      method: 'POST',
    });
    assert.ok(response.ok, await response.text());
  });
  return `http://127.0.0.1:${ports['s3.port']}`;
}

/** Garage ignores conditional writes. Resolves with the server's URL. */
export async function startGarage(t: TestContext): Promise<string> {
  const [garage, folder] = [findS3Server('garage')!, tempDir('garage')];
  const [rpc, s3] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const config = join(folder, 'garage.toml');
  writeFileSync(
    config,
    `metadata_dir = "${folder}/meta"\ndata_dir = "${folder}/data"\ndb_engine = "sqlite"\nreplication_factor = 1
rpc_bind_addr = "${rpc}"\nrpc_public_addr = "${rpc}"\nrpc_secret = "${'3c'.repeat(32)}"
[s3_api]\ns3_region = "us-east-1"\napi_bind_addr = "${s3}"\n`,
  );
  start(t, garage, ['-c', config, 'server'], folder);
  const run = (...args: string[]): Promise<string> =>
    eventually(async () => {
      const { code, stdout, stderr } = await runCommand(garage, ['-c', config, ...args]);
      assert.equal(code, 0, stderr);
      return stdout;
    });
  await run('layout', 'assign', '-z', 'test', '-c', '1G', (await run('node', 'id', '-q')).slice(0, 16));
  await run('layout', 'apply', '--version', '1');
  await run('key', 'import', '--yes', CREDENTIALS.AWS_ACCESS_KEY_ID, CREDENTIALS.AWS_SECRET_ACCESS_KEY);
  await run('bucket', 'create', 'backups');
  await run('bucket', 'allow', '--read', '--write', 'backups', '--key', CREDENTIALS.AWS_ACCESS_KEY_ID);
  return `http://${s3}`;
}
