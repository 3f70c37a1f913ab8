// A reporter for Node.js's test runner. It writes the files that failed and the tests that were skipped as JSON.
import { resolve } from 'node:path';

export default async function* outcomes(events) {
  const failed = [];
  const skipped = [];
  let hasFailure = false;
  for await (const { type, data } of events) {
    if (type === 'test:pass' && data.skip)
      skipped.push({ name: data.name, reason: data.skip === true ? 'no reason' : data.skip });
    // The runner reports each process as a test that has the name of its file.
    if (type === 'test:complete' && !data.details.passed && resolve(data.name) === data.file)
      failed.push(data.file);
    // That test passes if only a top-level hook fails. The failure then precedes the summary of its process.
    if (type === 'test:fail' && data.details.error?.failureType === 'hookFailed') hasFailure = true;
    if (type === 'test:summary' && hasFailure) {
      failed.push(data.file);
      hasFailure = false;
    }
  }
  yield JSON.stringify({ failed, skipped });
}
