/**
 * TLS files that are valid only together, and what was last made of them. An unusable change is logged once, and the
 * previous content stays in use. So it does while the files do not respond: after the start, they are only read in the
 * thread pool.
 */
import { type BigIntStats, readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { type LogSink, Notable } from '../../../base/platform/index.ts';
import { threadPool } from '../thread-pool.ts';
import { fileErrorText } from './go-errors.ts';
import { pemBytes } from './pem.ts';

/** The files cannot be used. `message` is for the operator. */
export class TlsFileError extends Error {
  override readonly name = 'TlsFileError';
}

/** Returns a file's content. Throws {@link TlsFileError}. */
export type Load = (path: string) => Buffer;

export class WatchedFiles<T> {
  readonly paths: readonly string[];
  readonly #log: LogSink;
  readonly #parse: (load: Load) => T;
  #content: T;
  /** The files' state when they were read last. */
  #seen: string;
  /** True if one of them could not be read then. That may pass without a change, so each check tries again. */
  #isUnread = false;

  /** Empty paths are left out. `parse` throws {@link TlsFileError}, and so does this. */
  constructor(paths: readonly string[], log: LogSink, parse: (load: Load) => T) {
    this.paths = paths.filter((path) => path !== '');
    this.#log = log;
    this.#parse = parse;
    this.#seen = this.paths.map(looksOf).join(' ');
    this.#content = parse(readTlsFile);
  }

  get content(): T {
    return this.#content;
  }

  /** Resolves with true if the content was replaced. */
  async reload(): Promise<boolean> {
    const { paths } = this;
    const looks = await Promise.all(paths.map(lookOnThread));
    const isChanged = looks.join(' ') !== this.#seen;
    if (!isChanged && !this.#isUnread) return false;
    this.#seen = looks.join(' ');
    const contents = await Promise.all(paths.map((path, i) => readOnThread(path, looks[i]!)));
    try {
      this.#content = this.#parse((path) => {
        const content = contents[paths.indexOf(path)]!;
        if (content instanceof TlsFileError) throw content;
        return content;
      });
    } catch (error) {
      if (!(error instanceof TlsFileError)) throw error;
      this.#isUnread = contents.includes(error);
      if (isChanged)
        this.#log.log('warn', 'failed to reload TLS files; the former ones go on', {
          paths,
          error: error.message,
          remedy: 'correct the files; until then, the member keeps using the versions that it loaded earlier',
        });
      return false;
    }
    this.#isUnread = false;
    this.#log.log('info', Notable.RELOADED_TLS, { paths });
    return true;
  }
}

/** A pipe, such as `<(command)`, can be read once per process. */
const PIPES_READ = new Map<string, Buffer>();

/** A replaced file has a new inode, and a rewritten file has a new timestamp. */
function looksFrom(stats: BigIntStats): string {
  if (!stats.isFile() && !stats.isDirectory()) return 'pipe';
  const { dev, ino, size, mtimeNs, ctimeNs } = stats;
  return `${dev}:${ino}:${size}:${mtimeNs}:${ctimeNs}`;
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown';

function looksOf(path: string): string {
  try {
    return PIPES_READ.has(path) ? 'pipe' : looksFrom(statSync(path, { bigint: true }));
  } catch (error) {
    return codeOf(error);
  }
}

async function lookOnThread(path: string): Promise<string> {
  if (PIPES_READ.has(path)) return 'pipe';
  return threadPool.run('certificates', () => stat(path, { bigint: true })).then(looksFrom, codeOf);
}

async function readOnThread(path: string, looks: string): Promise<Buffer | TlsFileError> {
  // A new pipe may never get a writer, and would then keep its thread and end all reloading.
  if (looks === 'pipe') return PIPES_READ.get(path) ?? new TlsFileError(`${path}: not a regular file`);
  return threadPool
    .run('certificates', () => readFile(path))
    .then(pemBytes, (error) => new TlsFileError(fileErrorText(path, error)));
}

/** Throws {@link TlsFileError}. */
export function readTlsFile(path: string): Buffer {
  try {
    const content = PIPES_READ.get(path) ?? pemBytes(readFileSync(path));
    if (looksOf(path) === 'pipe') PIPES_READ.set(path, content);
    return content;
  } catch (error) {
    throw new TlsFileError(fileErrorText(path, error));
  }
}
