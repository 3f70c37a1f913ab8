/** Runs the functions of .ci/run with planted steps, and without installing or building anything. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { findInPath, REPOSITORY_ROOT, skipUnless, tempDir } from '../harness/index.ts';

export const skip = skipUnless(
  process.platform === 'linux' && ['bash', 'ps', 'flock'].every(findInPath),
  'the gate needs Linux with bash, ps and flock',
);

const WITHOUT_SETUP = 'step_build() { :; }';

/** The script finds `folder` in `$TMPDIR`. */
export function startGate(script: string, variables: Record<string, string> = {}) {
  const folder = tempDir('gate');
  const env = { PATH: process.env['PATH'], TMPDIR: folder, GOFLAGS: '', ...variables };
  const child = spawn('bash', ['-c', `exec 2>&1; . .ci/run; ${WITHOUT_SETUP}\n${script}`], {
    cwd: REPOSITORY_ROOT,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output += text;
  });
  const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, output }));
  return { child, folder, ended };
}
