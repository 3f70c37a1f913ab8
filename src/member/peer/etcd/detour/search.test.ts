import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import { HttpWeb } from '../../../../../tests/support/fixtures/peer/http-web.ts';
import type { EtcdPeerEnvironment } from '../environment.ts';
import type { EtcdLink } from '../etcd-link.ts';
import { Search } from './search.ts';

const CURRENT = { url: 'http://current:2380', relay: undefined };
const OTHER = { url: 'http://other:2380', relay: undefined };

interface Situation {
  readonly currentResponds?: boolean;
  readonly isOverdue?: boolean;
  readonly peerRelay?: bigint;
  readonly delayMs?: number;
}

/** Returns the result after 400 ms of a search in which both streams have brought something, and another route responds. */
async function resultOf({ currentResponds = false, isOverdue = false, peerRelay, delayMs = 0 }: Situation) {
  const http = new HttpWeb(new ManualClock());
  for (const { url } of [CURRENT, OTHER]) {
    http.listen(url, (_request, respond) => {
      if (currentResponds || url === OTHER.url)
        http.clock.setTimer(delayMs, () => respond({ status: 200, headers: {}, body: '' }));
    });
  }
  const self = { clusterId: 7n, memberId: 1n, peerUrls: [] };
  const env = { http, clock: http.clock, electionMs: 1000, self, version: () => '3.5.30' };
  const link = {
    peer: 2n,
    announced: { relay: peerRelay },
    isHeardSince: () => true,
    route: { noteDirectOutcome() {} },
  };
  let result: unknown;
  new Search([CURRENT, OTHER], {
    env: env as unknown as EtcdPeerEnvironment,
    link: link as unknown as EtcdLink,
    current: CURRENT,
    graceMs: 100,
    isOverdue: () => isOverdue,
    done: (found) => void (result = found),
  });
  for (let i = 0; i < 40; i++) await http.run(10);
  return result;
}

test('a starved peer that has responded keeps its route, although it is silent again', async () => {
  assert.equal(await resultOf({ currentResponds: true, isOverdue: true }), 'sound');
  assert.deepEqual(await resultOf({ isOverdue: true }), [OTHER]);
});

test('a search waits for a busy peer, unless that peer has given the link up itself', async () => {
  assert.equal(await resultOf({ delayMs: 150 }), undefined);
  assert.deepEqual(await resultOf({ delayMs: 150, peerRelay: 3n }), [OTHER]);
});

test('a route that lags far behind another is given up, although its streams bring something', async () => {
  assert.deepEqual(await resultOf({}), [OTHER]);
});
