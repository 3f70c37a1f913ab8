/** Network outages, in a namespace that has only a loopback device. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { sleep } from '../../support/harness/index.ts';
import { tool } from './install.ts';

const MARK = 'QUOIN_OWN_NETWORK';

export const hasOwnNetwork = process.env[MARK] === String(process.ppid);

/** Runs this program again in a new namespace. Resolves with whether it has succeeded. */
export async function runInOwnNetwork(args: readonly string[]): Promise<boolean> {
  const program = [process.execPath, ...process.execArgv, process.argv[1]!, ...args];
  const child = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program], {
    stdio: 'inherit',
    env: { ...process.env, [MARK]: String(process.pid) },
  });
  process.once('exit', () => child.kill());
  const [code] = await once(child, 'exit');
  return code === 0;
}

/** Drops the packets from and to an address. They are dropped on arrival, so that their sender gets no error. */
export async function beginOutage(address: string, seconds: number): Promise<{ ended: Promise<void> }> {
  assert.ok(hasOwnNetwork, "the machine's own firewall must not be changed");
  const table = `table ip outage_${address.replaceAll('.', '_')}`;
  const rules = `ip saddr ${address} counter drop; ip daddr ${address} counter drop;`;
  await tool('nft', [`${table} { chain lost { type filter hook input priority 0; ${rules} }; }`]);
  const ended = sleep(seconds * 1000).then(async () => {
    assert.match(await tool('nft', [`list ${table}`]), /packets [1-9]/, `no packet of ${address} was lost`);
    await tool('nft', [`delete ${table}`]);
  });
  return { ended };
}
