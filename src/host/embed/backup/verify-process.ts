/** Runs a scheduled verification as `quoinutl backup verify`, so that its memory and CPU time are not the member's. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { constants, setPriority } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BackupError, type Verified } from '../../../member/backup/index.js';
import type { ArchiveConfig } from '../../config/backup.js';

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** The log names only so many damaged objects. */
const DAMAGE_SHOWN_MAX = 10;

/** The tool is beside the bundle that this file has become a part of, or in the compiled sources. */
function toolPath(): string {
  const here = import.meta.url === undefined ? '' : dirname(fileURLToPath(import.meta.url));
  const paths = ['.', '..', '../../../programs/cmd'].map((folder) => join(here, folder, 'quoinutl.js'));
  const path = here === '' ? undefined : paths.find((each) => existsSync(each));
  if (path === undefined)
    throw new BackupError('quoinutl, which verifies the backup, is not installed beside the server');
  return path;
}

/** Resolves with the damage. The temporary files are in `memberDir`, if there is one. */
export async function verifyInProcess(
  { url, keyFile }: ArchiveConfig,
  timeline: string,
  memberDir: string | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const options = { from: url, 'backup-key-file': keyFile, timeline, 'write-out': 'json' };
  const args = [
    toolPath(),
    'backup',
    'verify',
    ...Object.entries(options).map(([name, value]) => `--${name}=${value}`),
  ];
  const env = { ...process.env };
  if (memberDir !== undefined) {
    env['TMPDIR'] = join(memberDir, 'verify.tmp');
    await rm(env['TMPDIR'], { recursive: true, force: true });
    await mkdir(env['TMPDIR'], 0o700);
  }
  return new Promise((resolve, reject) => {
    const child = execFile(
      process.execPath,
      args,
      { env, signal, maxBuffer: OUTPUT_BYTES_MAX },
      (error, output, errors) => {
        try {
          resolve(
            (JSON.parse(output) as Verified[]).flatMap(({ damage }) => damage).slice(0, DAMAGE_SHOWN_MAX),
          );
        } catch {
          const reason = /^Error: (.*)/m.exec(errors)?.[1] ?? `it ended with ${error?.signal ?? error?.code}`;
          reject(new BackupError(`cannot verify the backup: ${reason}`));
        }
      },
    );
    if (child.pid !== undefined) yieldToMember(child.pid);
  });
}

/** The child has a lower priority, and Linux kills it first if memory runs out. Either may be forbidden, which is harmless. */
function yieldToMember(pid: number): void {
  writeFile(`/proc/${pid}/oom_score_adj`, '1000').catch(() => {});
  try {
    setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // The verification then competes with the member on equal terms.
  }
}
