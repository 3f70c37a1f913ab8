/** Plays one schedule against both programs, and judges whether Quoin ends worse than etcd. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { followAdvice } from './advice.ts';
import type { Schedule } from './events.ts';
import { awaitService, play, type Service, SHORT_WAIT_MS } from './play.ts';
import { Site } from './site.ts';

export interface Comparison {
  readonly etcd: Service;
  readonly quoin: Service;
  /** The command after which Quoin served, if it needed one. */
  readonly advice: string | undefined;
  /** Empty unless Quoin is worse. */
  readonly faults: readonly string[];
  /** The folder with the members' logs, if they were kept. */
  readonly logs: string | undefined;
}

/** Quoin's pauses between attempts grow, and the machine is busy. */
const LONG_WAIT_MS = 45_000;

export async function compare(
  schedule: Schedule,
  servers: { etcd: string; quoin: string },
  keepsLogs: boolean,
): Promise<Comparison> {
  const [etcd, quoin] = [new Site('etcd', servers.etcd), new Site('quoin', servers.quoin)];
  const playing = [etcd, quoin].map((site) =>
    play(site, schedule).then(() => awaitService(site, SHORT_WAIT_MS)),
  );
  try {
    const ofEtcd = await playing[0]!.finally(() => etcd.stop(etcd.members));
    let ofQuoin = await playing[1]!;
    const mustServe = ofEtcd.kind === 'right';
    if (mustServe && ofQuoin.kind !== 'right') ofQuoin = await awaitService(quoin, LONG_WAIT_MS);
    const faults: string[] = [];
    let advice: string | undefined;
    if (mustServe && ofQuoin.kind !== 'right') {
      const { helpful, tried } = await followAdvice(quoin);
      advice = helpful;
      const help = tried.length === 0 ? 'it names no command' : `these do not help: ${tried.join('; ')}`;
      if (helpful === undefined)
        faults.push(`with etcd ${ofEtcd.text}; with Quoin ${ofQuoin.text}, and ${help}`);
    }
    await quoin.stop(quoin.members);
    const lost = ofQuoin.kind === 'right' ? [] : lostByQuoinAlone(etcd, quoin);
    if (lost.length > 0)
      faults.push(`no file of Quoin has ${lost.length} acknowledged writes, from ${lost[0]} on`);
    return {
      etcd: ofEtcd,
      quoin: ofQuoin,
      advice,
      faults,
      logs: keepsLogs || faults.length > 0 ? saveLogs(etcd, quoin) : undefined,
    };
  } finally {
    await Promise.allSettled(playing);
    await Promise.all([etcd.close(), quoin.close()]);
  }
}

/** A write that only Quoin has acknowledged counts too, unless the schedule has destroyed some of etcd's. */
function lostByQuoinAlone(etcd: Site, quoin: Site): string[] {
  const [keptByEtcd, keptByQuoin] = [etcd.keysOnDisk(), quoin.keysOnDisk()];
  const hasEtcdAll = keptByEtcd.size === etcd.acknowledged.length;
  return quoin.acknowledged.filter((key) => !keptByQuoin.has(key) && (hasEtcdAll || keptByEtcd.has(key)));
}

function saveLogs(...sites: Site[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'quoin-mistakes-logs-'));
  for (const { program, members, strangers } of sites) {
    for (const [at, host] of [...members, ...strangers].entries())
      writeFileSync(join(folder, `${program}-${at}-${host.name}.log`), host.allLogs);
  }
  return folder;
}
