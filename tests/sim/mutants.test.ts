/** The simulator notices a sample of the mutants. `npm run sim:mutants` tries all of them. */
import assert from 'node:assert/strict';
import { test } from '../support/unhooked-test.js';
import { CLUSTER_MUTANTS } from './cluster-mutants.js';
import { ETCD_MUTANTS } from './etcd-mutants.js';
import { findClusterMutant, findMutant } from './find-mutant.js';
import { MISTAKE_MUTANTS } from './mistake-mutants.js';
import { MUTANTS } from './mutants.js';

for (const name of ['a proposal is delivered twice', 'a member that was removed is answered']) {
  test(`a bug in the peer protocol is noticed: ${name}`, async () => {
    const mutant = ETCD_MUTANTS.find((each) => each.name === name)!;
    const found = await findClusterMutant(mutant, { first: 1, minutes: 0.5 });
    assert.ok(found !== undefined, 'no seed noticed it');
  });
}

for (const name of [
  'the log acknowledges before the write is durable',
  'a read is answered from an old answer',
  'a watch drops a response',
]) {
  test(`a broken part is noticed: ${name}`, async () => {
    const mutant = MUTANTS.find((each) => each.name === name)!;
    const found = await findMutant(mutant, { first: 1, minutes: 0.1 });
    assert.ok(found !== undefined, 'no seed noticed it');
  });
}

for (const name of [
  'a vote is not persisted',
  'a leader counts itself before its own write is durable',
  'a read does not wait for the state',
]) {
  test(`broken consensus is noticed: ${name}`, async () => {
    const mutant = CLUSTER_MUTANTS.find((each) => each.name === name)!;
    const found = await findClusterMutant(mutant, { first: 1, minutes: 0.3 });
    assert.ok(found !== undefined, 'no seed noticed it');
  });
}

for (const name of [
  'histories are not compared',
  'any copy is deleted when room is needed',
  'a member leaves on a signal',
  'a majority without data founds a cluster',
  'repairs repeat without a pause',
]) {
  test(`a mistake reveals a broken rule: ${name}`, async () => {
    const mutant = MISTAKE_MUTANTS.find((each) => each.name === `mistakes: ${name}`)!;
    assert.ok(
      (await findClusterMutant(mutant, { first: 1, minutes: 0 })) !== undefined,
      'no seed noticed it',
    );
  });
}
