import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/index.ts';
import { REFUSAL_REASONS, Refusals } from '../../base/platform/index.ts';
import { Reason } from '../../rpc/wire/index.ts';
import { overloaded } from './overload.ts';

const read = (path: string): string => readFileSync(join(REPOSITORY_ROOT, path), 'utf8');

test('no other code can send "too many requests" without counting it', () => {
  const naming = readdirSync(join(REPOSITORY_ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => /(?<!\.test)\.ts$/.test(path))
    .filter((path) => /TOO_MANY_REQUESTS|etcdserver: too many requests/.test(read(`src/${path}`)));
  // The others define the error, or recognize it.
  assert.deepEqual(naming.sort(), [
    'clients/client/engine/fate.ts',
    'clients/client/errors.ts',
    'member/audit/outcome.ts',
    'member/server/overload.ts',
    'programs/ctl/mirror.ts',
    'rpc/wire/refusal.ts',
  ]);
});

test('the reference lists every reason', () => {
  const page = read('docs/reference/overload.md');
  assert.deepEqual(
    Object.keys(REFUSAL_REASONS).filter((reason) => !page.includes(`\`${reason}\``)),
    [],
  );
});

test('every refusal is counted, and each reason is logged with its remedy once a minute', () => {
  const clock = new ManualClock();
  const lines: Record<string, unknown>[] = [];
  const refusals = new Refusals(clock, { log: (_level, _message, fields) => void lines.push(fields!) });
  for (let i = 0; i < 100; i++, clock.advance(1000))
    assert.equal(overloaded(refusals, 'logins'), Reason.TOO_MANY_REQUESTS);
  assert.equal(overloaded(refusals, 'no-leader'), Reason.TIMEOUT);
  assert.equal(refusals.totals.get('logins')?.count, 100);
  assert.deepEqual(
    lines.map((line) => [line['reason'], line['refused-so-far'], line['remedy']]),
    [
      ['logins', 1, REFUSAL_REASONS.logins.remedy],
      ['logins', 61, REFUSAL_REASONS.logins.remedy],
      ['no-leader', 1, REFUSAL_REASONS['no-leader'].remedy],
    ],
  );
});
