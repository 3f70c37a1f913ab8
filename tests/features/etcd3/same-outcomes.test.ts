/** `quoin/etcd3` beside the npm package `etcd3`: the same calls to the same server must come out the same. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as original from 'etcd3';
import * as ours from '../../../src/programs/exports/etcd3.ts';
import { findEtcdServers, versionOf, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { COORDINATION_SCENARIOS } from './coordination-scenarios.ts';
import { KEY_SCENARIOS, type Package } from './scenarios.ts';
import { SERVICE_SCENARIOS } from './service-scenarios.ts';
import { openEtcd, openQuoin, releaseTimers, stageOn, type Target } from './stage.ts';

const GROUPS = { ...KEY_SCENARIOS, ...COORDINATION_SCENARIOS, ...SERVICE_SCENARIOS };

function compare(server: string, open: () => Promise<Target>): void {
  describe(`quoin/etcd3 behaves like etcd3, ${server}`, () => {
    const run = stageOn(open);
    for (const [group, scenarios] of Object.entries(GROUPS)) {
      describe(group, () => {
        for (const [name, scenario] of Object.entries(scenarios)) {
          test(name, { timeout: WAIT_TIMEOUT_MS }, async () => {
            const expected = await run(original, scenario);
            assert.deepEqual(await run(ours as unknown as Package, scenario), expected);
          });
        }
      });
    }
  });
}

releaseTimers();
compare('Quoin', openQuoin);
for (const path of findEtcdServers()) {
  compare(versionOf(path, ['--version']).replace('etcd Version:', 'etcd'), () => openEtcd(path));
}
