/** The bundled programs name the source files in their log and in the stack of a crash. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const skip = skipWithoutServer('quoin');
const SOURCE = join(REPOSITORY_ROOT, 'src');
const FILES = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' });

/** Returns that line and the next, of each source file whose path ends so. The bundle joins an `if` with its statement. */
function textAt(position: string): string {
  const [ending, line] = position.split(':');
  return FILES.filter((file) => `/src/${file}`.endsWith(`/${ending}`))
    .flatMap((file) =>
      readFileSync(join(SOURCE, file), 'utf8')
        .split('\n')
        .splice(Number(line) - 1, 2),
    )
    .join('\n');
}

test('the caller of each log line is the line of the source that logs it', { skip }, async (t) => {
  const member = await MemberProcess.launch('quoin');
  t.after(() => member.stop());
  const callers = [...member.log.matchAll(/"caller":"([^"]+)"/g)].map((match) => match[1]!);
  assert.ok(callers.length > 5, member.log);
  for (const caller of callers) assert.match(textAt(caller), /\blog\b/, caller);
});

/** Every log line needs this function, so the first one fails. */
const BROKEN = 'data:text/javascript,Date.prototype.toISOString=()=>{throw(Error())}';

test('the stack of a crash names the source', { skip }, async () => {
  const args = ['--import', BROKEN, join(REPOSITORY_ROOT, 'bin', 'quoin'), '--data-dir', tempDir('crash')];
  const { code, stderr } = await runCommand(process.execPath, args, { timeoutMs: WAIT_TIMEOUT_MS });
  assert.equal(code, 1);
  assert.match(textAt(/at timestamp \((.+)\)/.exec(stderr)?.[1] ?? ''), /toISOString/, stderr);
  assert.doesNotMatch(stderr, /at .*member\.cjs/);
});
