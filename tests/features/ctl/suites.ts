/** Plays command lines with a client and a server, and compares the outcomes with those recorded from etcdctl 3.5 and etcd. */
import { after, before, describe, test } from 'node:test';
import {
  findEtcdProgram,
  type Program,
  skipUnless,
  skipWithoutServer,
  versionOf,
} from '../../support/harness/index.ts';
import { compare } from './compare.ts';
import type { Outcome } from './mask.ts';
import { readRecorded, writeRecorded } from './recorded.ts';
import { runAsEtcdctl, runnerOf } from './runners.ts';
import type { Script } from './script.ts';
import { Session } from './session.ts';

type Runner = Parameters<typeof Session.begin>[1];

function play(
  client: string,
  run: Runner,
  server: Program,
  scripts: readonly Script[],
  records = false,
): void {
  const recorded = readRecorded();
  const pair = `${client} with ${server}`;
  for (const script of scripts) {
    describe(`${pair}: ${Object.keys(script.commands).join(', ')}`, {
      skip: skipWithoutServer(server),
    }, () => {
      let session: Session;
      before(async () => {
        session = await Session.begin(server, run, script);
      });
      after(() => session.end());

      for (const [command, lines] of Object.entries(script.commands)) {
        test(command, async () => {
          const actual: Outcome[] = [];
          for (const line of lines) actual.push(await session.run(line));
          if (records) writeRecorded({ ...readRecorded(), [command]: actual });
          else compare(lines, recorded[command]!, actual, pair);
        });
      }
    });
  }
}

export function besideRecorded(scripts: readonly Script[]): void {
  play('quoinctl', runAsEtcdctl, 'quoin', scripts);
}

/** Each of our programs with etcd's counterpart. With `QUOIN_RECORD=1`, this records etcdctl with etcd instead. */
export function besideEtcd(scripts: readonly Script[]): void {
  const isAsked = process.env['QUOIN_ETCD'] !== undefined;
  const etcdctl = isAsked ? findEtcdProgram('etcdctl') : undefined;
  const isKnown = etcdctl !== undefined && versionOf(etcdctl, ['version']).includes(' 3.5.');
  describe('quoinctl beside etcdctl', { skip: skipUnless(isKnown, 'QUOIN_ETCD names no etcd 3.5') }, () => {
    if (process.env['QUOIN_RECORD'] === '1')
      return play('etcdctl', runnerOf(etcdctl!), 'etcd', scripts, true);
    play('quoinctl', runAsEtcdctl, 'etcd', scripts);
    play('etcdctl', runnerOf(etcdctl!), 'quoin', scripts);
  });
}
