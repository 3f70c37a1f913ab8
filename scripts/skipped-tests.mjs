// A reporter for Node.js's test runner. It prints the skipped tests whose reason tests/skips.json does not list, and then fails the run.
import { readFileSync } from 'node:fs';

const { skips } = JSON.parse(readFileSync(new URL('../tests/skips.json', import.meta.url), 'utf8'));

export default async function* unlistedSkips(events) {
  for await (const { type, data } of events) {
    if (type !== 'test:pass' || !data.skip) continue;
    if (typeof data.skip === 'string' && skips.some(({ reason }) => data.skip.includes(reason))) continue;
    process.exitCode = 1;
    const reason = data.skip === true ? 'no reason' : data.skip;
    yield `Skipped, but not listed in tests/skips.json: "${data.name}" (${reason})\n`;
  }
}
