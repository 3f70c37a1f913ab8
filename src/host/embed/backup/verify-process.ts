/** Runs a scheduled verification as `quoinutl backup verify`, so that its memory and CPU time are not the member's. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { constants, setPriority, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bytesText } from '../../../base/platform/index.ts';
import { BackupError, type Skipped, type Verified } from '../../../member/backup/index.ts';
import { clusterFileText } from '../../cluster-file/index.ts';
import type { ArchiveConfig } from '../../config/backup.ts';
import { adopt } from '../../node/fs/owner.ts';
import { boundMemory, type MemberMemory, mayFit } from './verifier-memory.ts';

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** By default, V8 would take up to 192 MiB for it. */
const YOUNG_GENERATION = '--max-semi-space-size=4';

/** The log names only so many damaged objects. */
const DAMAGE_SHOWN_MAX = 10;

/** The tool is next to the bundle that this file has become a part of, or among the sources. */
function toolPath(): string {
  const here = import.meta.url === undefined ? '' : dirname(fileURLToPath(import.meta.url));
  const paths = ['quoinutl.cjs', '../quoinutl.cjs', '../../../programs/cmd/quoinutl.ts'].map((name) =>
    join(here, name),
  );
  const path = here === '' ? undefined : paths.find((each) => existsSync(each));
  if (path === undefined)
    throw new BackupError('quoinutl, which verifies the backup, is not installed next to the server');
  return path;
}

/** Resolves with the damage. The temporary files are in `memberDir`, if there is one. */
export async function verifyInProcess(
  { url, keyFile, clusterFile }: ArchiveConfig,
  timeline: string,
  memberDir: string | undefined,
  memory: MemberMemory,
  signal: AbortSignal,
): Promise<readonly string[] | Skipped> {
  const options = { from: url, 'backup-key-file': keyFile, timeline, 'write-out': 'json' };
  const args = [
    YOUNG_GENERATION,
    toolPath(),
    'backup',
    'verify',
    ...Object.entries(options).map(([name, value]) => `--${name}=${value}`),
    ...(clusterFile === undefined ? [] : ['--cluster-file=-']),
  ];
  const folder = join(
    memberDir ?? tmpdir(),
    memberDir === undefined ? `quoin-verify-${randomUUID()}` : 'verify.tmp',
  );
  const removeFolder = () => rm(folder, { recursive: true, force: true, maxRetries: 5 });
  await removeFolder();
  if (!mayFit(memory)) return tooLarge(memory);
  await mkdir(folder, 0o700);
  adopt(folder);
  // A verifier that is killed leaves its decrypted files behind.
  const results = await run(
    args,
    clusterFile && clusterFileText(clusterFile.current),
    folder,
    memory,
    signal,
  ).finally(removeFolder);
  if (results === undefined) return tooLarge(memory);
  const damage = results.flatMap((each) => each.damage).slice(0, DAMAGE_SHOWN_MAX);
  const reason = results.find(({ cold }) => cold?.needed !== undefined)?.cold?.needed;
  return damage.length > 0 || reason === undefined ? damage : { cause: 'cold', reason };
}

function tooLarge({ memoryBytes }: MemberMemory): Skipped {
  const reason = `the verification and the member together do not fit into ${bytesText(memoryBytes)} of memory, which is the limit of the machine, of the container or of --memory-limit`;
  return { cause: 'memory', reason };
}

/** Resolves with undefined if the verifier has run out of memory. */
function run(
  args: readonly string[],
  input: string | undefined,
  folder: string,
  memory: MemberMemory,
  signal: AbortSignal,
): Promise<Verified[] | undefined> {
  const env = { ...process.env, TMPDIR: folder, QUOINCTL_CLUSTER_FILE: '' };
  const options = { env, signal, maxBuffer: OUTPUT_BYTES_MAX };
  return new Promise((resolve, reject) => {
    const child = execFile(process.execPath, args, options, (error, output, errors) => {
      try {
        resolve(JSON.parse(output) as Verified[]);
      } catch {
        // V8 ends with SIGABRT after any fatal error, and names the cause only in its output.
        if (error?.signal === 'SIGKILL' || errors.includes('heap out of memory')) return resolve(undefined);
        const reason = /^Error: (.*)/m.exec(errors)?.[1] ?? `it ended with ${error?.signal ?? error?.code}`;
        reject(new BackupError(`cannot verify the backup: ${reason}`));
      }
    });
    if (child.pid === undefined) return;
    // A child that ends before it has read this is reported by its exit.
    child.stdin?.on('error', () => {}).end(input);
    yieldToMember(child.pid);
    boundMemory(child, memory);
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
