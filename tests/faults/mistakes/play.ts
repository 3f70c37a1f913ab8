/** Plays a schedule against one program, and finds out what became of the acknowledged writes. */
import type { Schedule } from './events.ts';
import { ELECTION_MS, holdsWithin } from './pace.ts';
import { FOREIGN_KEY, type Site, valueFor } from './site.ts';

/** `right`: a member serves every acknowledged write and takes a new one, and none serves anything else. */
export interface Service {
  readonly kind: 'right' | 'wrong' | 'down';
  readonly text: string;
}

/** Enough for an election and a repair. */
export const SHORT_WAIT_MS = 20 * ELECTION_MS;

/** In the end the settings are right, the outcasts and strangers are off, and all other members have been restarted. */
export async function play(site: Site, { events, snapshotCount }: Schedule): Promise<void> {
  await site.found(snapshotCount);
  for (const [number, event] of events.entries()) {
    let batches = 0;
    const write = (): Promise<void> => site.write(`event-${number + 1}/${batches++}`);
    const stayingDown = (await event.play(site, write)) ?? [];
    site.down.clear();
    for (const host of stayingDown) site.down.add(host);
    await site.start();
    await site.write(`after-${number + 1}`);
  }
  await site.stop([...site.members, ...site.strangers], 'SIGTERM');
  site.down.clear();
  for (const member of site.members) member.mistakes = {};
  await site.start(site.rightful);
}

/** Waits until the members serve rightly, or the time is up. */
export async function awaitService(site: Site, waitLimitMs: number): Promise<Service> {
  let service: Service;
  let restarts = 0;
  await holdsWithin(waitLimitMs, async () => {
    service = await serviceOf(site);
    const hasEnded = site.rightful.some((member) => !member.isRunning);
    if (service.kind !== 'right' && hasEnded && restarts++ < 2) await site.start(site.rightful);
    return service.kind === 'right';
  });
  return service!;
}

async function serviceOf(site: Site): Promise<Service> {
  const { rightful, acknowledged } = site;
  const takes = await Promise.all(rightful.map((member) => member.put('scratch', 'last')));
  if (!takes.includes(true)) return { kind: 'down', text: 'no member takes a write' };
  const reads = await Promise.all(rightful.map((member) => member.read()));
  for (const [at, values] of reads.entries()) {
    if (values === undefined) continue;
    const { name } = rightful[at]!;
    const wrong = acknowledged.filter((key) => values.get(key) !== valueFor(key));
    if (wrong.length > 0)
      return { kind: 'wrong', text: `${name} lacks ${wrong.length} of ${acknowledged.length} writes` };
    if (values.has(FOREIGN_KEY)) return { kind: 'wrong', text: `${name} has a key of the other cluster` };
  }
  const serving = rightful.filter((_, at) => reads[at] !== undefined).map(({ name }) => name);
  if (serving.length === 0) return { kind: 'down', text: 'no member serves a read' };
  return { kind: 'right', text: `all ${acknowledged.length} writes are served by ${serving}` };
}
