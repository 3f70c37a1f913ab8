/** Under the name `etcdutl`, quoinutl answers every line as etcd's tool does: output, errors and exit code. */
import assert from 'node:assert/strict';
import { existsSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, test } from 'node:test';
import { findEtcdServers, REPOSITORY_ROOT, skipUnless, versionOf } from '../../support/harness/index.ts';
import {
  LINES,
  makeFolder,
  type Outcome,
  readRecorded,
  runLine,
  type Version,
  writeRecorded,
} from './lines.ts';

/** The tool of that version, if it is installed. */
function findTool(version: Version): string | undefined {
  const tools = findEtcdServers().map((server) => join(dirname(server), 'etcdutl'));
  return tools.find(
    (path) => existsSync(path) && versionOf(path, ['version']).includes(`version: ${version}.`),
  );
}

async function responsesOf(program: string, folder: string, version: Version): Promise<Outcome[]> {
  const responses: Outcome[] = [];
  for (const line of LINES[version]) responses.push(await runLine(program, folder, line));
  return responses;
}

/** Quoin counts as etcdutl 3.7 does, but keeps the layout of 3.5, which has no empty column for the version. */
const figuresOf = (outcome: Outcome) => ({ ...outcome, stdout: outcome.stdout.match(/\w*\d\w*/g) });

function compare(version: Version, actual: readonly Outcome[]): void {
  const expected = readRecorded(version);
  LINES[version].forEach((line, i) => {
    if (version === '3.7') assert.deepEqual(figuresOf(actual[i]!), figuresOf(expected[i]!), line);
    else assert.deepEqual(actual[i], expected[i], line);
  });
}

for (const version of Object.keys(LINES) as Version[]) {
  describe(`the offline tool, by the lines of etcdutl ${version}`, () => {
    test('responds as it does', async () => {
      const folder = await makeFolder();
      const link = join(folder, 'etcdutl');
      symlinkSync(join(REPOSITORY_ROOT, 'bin', 'quoinutl'), link);
      compare(version, await responsesOf(link, folder, version));
    });

    const tool = findTool(version);
    // Continuous integration has one version only.
    const reason = `there is no etcdutl ${version}`;
    const skip = version === '3.5' ? skipUnless(tool !== undefined, reason) : tool === undefined && reason;
    test('whose recorded responses are real', { skip }, async () => {
      const responses = await responsesOf(tool!, await makeFolder(), version);
      if (process.env['QUOIN_RECORD'] === '1') writeRecorded(version, responses);
      compare(version, responses);
    });
  });
}
