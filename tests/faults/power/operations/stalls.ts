/** All three members lose power while a disk of member 0 is stalled, and that member serves revisions that its files lack. */
import assert from 'node:assert/strict';
import { eventually, sleep } from '../../../support/harness/wait.ts';
import { clientUrl, type Site } from '../site.ts';
import { Witness } from '../witness.ts';
import type { Operation, Operations } from './operation.ts';
import { seed } from './steps.ts';

/** An election would end the hiding of the stall, so a busy machine must not cause one. */
const ELECTION_MS = 2000;
const FLAGS = [`--election-timeout=${ELECTION_MS}`, '--backend-batch-limit=4'];
const WRITE_INTERVAL_MS = 50;
/** How long member 0 runs alone after the cut, with only its own files. */
const ALONE_MS = 500;

type Role = 'follower' | 'leader';
/** The disk that stalls. With `log` and `db`, the two are on different disks. */
type Stalled = 'both' | 'log' | 'db';

const put = ({ client, random }: Site): Promise<void> =>
  client.put([`key${random.below(4)}`], 30 + random.below(5000));

async function statusOf({ client }: Site, member: number): Promise<{ id: string; leads: boolean }> {
  client.connect(clientUrl(member));
  const { header, leader } = await client.call('maintenance/status');
  return { id: header.member_id, leads: leader === header.member_id };
}

async function makeLeader(site: Site, member: number): Promise<void> {
  await eventually(async () => {
    const { id, leads } = await statusOf(site, member);
    if (leads) return true;
    for (const other of site.members.keys()) {
      if ((await statusOf(site, other)).leads)
        await site.client.call('maintenance/transfer-leadership', { targetID: id });
    }
    return false;
  });
  site.client.connect(clientUrl(0));
}

/** Member 0 must acknowledge each write, and show it to the witness. */
async function writeFor(site: Site, witness: Witness, ms: number): Promise<void> {
  const end = performance.now() + ms;
  do {
    await put(site);
    await witness.reach(site.client.history.latest.revision);
    await sleep(WRITE_INTERVAL_MS);
  } while (performance.now() < end);
}

const newWitness = ({ client }: Site): Witness => new Witness(clientUrl(0), client.history.latest.revision);

/** The witness of the recording stays connected for the first recovery, which is that of the recording's end. */
const survivors = new WeakMap<Site, Witness>();

async function act(site: Site, role: Role, stalled: Stalled): Promise<void> {
  const { machine } = site;
  // Member 0 is a process, because a wait of its main thread would otherwise keep this one from ending the stall.
  await site.restart({ program: 'quoin', flags: FLAGS }, { members: [1, 2], flags: FLAGS });
  await makeLeader(site, role === 'leader' ? 0 : 1);
  const disk = stalled === 'log' ? machine.disks.length - 1 : 0;
  const witness = newWitness(site);
  survivors.set(site, witness);
  await writeFor(site, witness, 200);
  site.beginCuts();
  // Some cuts hit the member while it stores what it has held.
  machine.ask('stall', [disk]);
  await writeFor(site, witness, 500);
  machine.ask('stall', []);
  await writeFor(site, witness, 100);
  machine.ask('stall', [disk]);
  await writeFor(site, witness, 1.25 * ELECTION_MS);
  assert.equal((await statusOf(site, 0)).leads, role === 'leader', `member 0 is no longer a ${role}`);
}

/** The witness has seen all that member 0 had acknowledged at the cut, and calls it before any other member runs. */
async function recover(site: Site): Promise<void> {
  const witness = survivors.get(site) ?? newWitness(site);
  survivors.delete(site);
  try {
    const starting = site.start();
    await Promise.race([starting, sleep(ALONE_MS)]);
    await Promise.all([starting, site.start({ members: [1 + site.random.below(2)] })]);
    await site.compare();
    await put(site);
    await witness.reach(site.client.history.latest.revision);
  } finally {
    await witness.close();
  }
}

const stall = (role: Role, stalled: Stalled): Operation => ({
  cluster: 'all',
  hasShortLog: true,
  hasLogDisk: stalled !== 'both',
  prepare: (site) => seed(site, { members: [0, 1, 2] }),
  act: (site) => act(site, role, stalled),
  recover,
});

export const STALL_OPERATIONS: Operations = {
  'stall-follower': stall('follower', 'both'),
  'stall-follower-log': stall('follower', 'log'),
  'stall-follower-db': stall('follower', 'db'),
  'stall-leader': stall('leader', 'both'),
  'stall-leader-log': stall('leader', 'log'),
  'stall-leader-db': stall('leader', 'db'),
};
