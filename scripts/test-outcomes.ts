// A reporter for Node.js's test runner. It writes the number of passed tests, and the skipped ones, as JSON.
import { resolve } from 'node:path';
import type { TestEvent } from 'node:test/reporters';

export interface Outcomes {
  readonly passed: number;
  readonly skipped: { name: string; reason: string }[];
}

export default async function* outcomes(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  let passed = 0;
  const skipped: Outcomes['skipped'] = [];
  for await (const { type, data } of events) {
    if (type !== 'test:pass') continue;
    if (data.skip) skipped.push({ name: data.name, reason: data.skip === true ? 'no reason' : data.skip });
    // The runner reports a process without tests as a test that has the name of its file.
    else if (data.details.type !== 'suite' && resolve(data.name) !== data.file) passed++;
  }
  yield JSON.stringify({ passed, skipped });
}
