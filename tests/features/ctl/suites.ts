/** Two comparisons of the command lines: with the kept answers of etcdctl 3.5, and with an installed one, four ways. */
import { after, before, describe, test } from 'node:test';
import { findEtcdProgram, skipUnless, skipWithoutServer, versionOf } from '../../support/harness/index.js';
import { compare } from './compare.js';
import type { Outcome } from './mask.js';
import { readRecorded, writeRecorded } from './recorded.js';
import { runAsEtcdctl, runnerOf } from './runners.js';
import type { Script } from './script.js';
import { Session } from './session.js';

/** quoinctl with Quoin beside the responses that are kept. */
export function besideRecorded(scripts: readonly Script[]): void {
  const responses = readRecorded();
  for (const script of scripts) {
    const title = `quoinctl ${Object.keys(script.commands).join(', ')}`;
    describe(title, { skip: skipWithoutServer('quoin') }, () => {
      let session: Session;
      before(async () => {
        session = await Session.begin('quoin', runAsEtcdctl, script);
      });
      after(() => session.end());

      for (const [command, lines] of Object.entries(script.commands)) {
        test(command, async () => {
          const actual: Outcome[] = [];
          for (const line of lines) actual.push(await session.run(line));
          compare(lines, responses[command]!, actual, 'quoinctl with Quoin');
        });
      }
    });
  }
}

const WAYS = [
  'etcdctl with etcd',
  'quoinctl with Quoin',
  'quoinctl with etcd',
  'etcdctl with Quoin',
] as const;

/** All four ways, where `QUOIN_ETCD` names etcd's programs; `QUOIN_RECORD=1` keeps the responses of the first. */
export function besideEtcd(scripts: readonly Script[]): void {
  const isAsked = process.env['QUOIN_ETCD'] !== undefined;
  const etcdctl = isAsked ? findEtcdProgram('etcdctl') : undefined;
  const isKnown = etcdctl !== undefined && versionOf(etcdctl, ['version']).includes(' 3.5.');
  describe('quoinctl beside etcdctl', { skip: skipUnless(isKnown, 'QUOIN_ETCD names no etcd 3.5') }, () => {
    const recorded: Record<string, readonly Outcome[]> = {};
    after(() => {
      if (process.env['QUOIN_RECORD'] === '1') writeRecorded({ ...readRecorded(), ...recorded });
    });
    for (const script of scripts) fourWays(script, etcdctl!, recorded);
  });
}

function fourWays(script: Script, etcdctl: string, recorded: Record<string, readonly Outcome[]>): void {
  describe(Object.keys(script.commands).join(', '), () => {
    let sessions: Session[];
    before(async () => {
      sessions = await Promise.all(
        WAYS.map((way) =>
          Session.begin(
            way.endsWith('etcd') ? 'etcd' : 'quoin',
            way.startsWith('etcdctl') ? runnerOf(etcdctl) : runAsEtcdctl,
            script,
          ),
        ),
      );
    });
    after(() => Promise.all(sessions.map((session) => session.end())));

    for (const [command, lines] of Object.entries(script.commands)) {
      test(command, async () => {
        const outcomes: Outcome[][] = WAYS.map(() => []);
        for (const line of lines) {
          const all = await Promise.all(sessions.map((session) => session.run(line)));
          for (const [i, outcome] of all.entries()) outcomes[i]!.push(outcome);
        }
        const [expected, ...others] = outcomes as [Outcome[], ...Outcome[][]];
        recorded[command] = expected;
        for (const [i, actual] of others.entries()) compare(lines, expected, actual, WAYS[i + 1]!);
      });
    }
  });
}
