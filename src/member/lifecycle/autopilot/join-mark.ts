/**
 * The file `joining` in the data directory, without which a member of a cluster without a list never adds itself. It has the
 * cluster's token, and then the peer URLs at which the cluster was last seen, one on each line.
 */
import type { Disk } from '../../../base/platform/index.ts';
import { readSmallFile, removeSmallFile, writeSmallFile } from '../small-file.ts';

export const JOIN_MARK_NAME = 'joining';

export function joinMarkText(token: string, peerUrls: readonly string[]): string {
  return [token, ...peerUrls, ''].join('\n');
}

export class JoinMark {
  readonly #disk: Disk;
  readonly #dataDir: string;
  readonly #token: string;

  constructor(disk: Disk, dataDir: string, token: string) {
    this.#disk = disk;
    this.#dataDir = dataDir;
    this.#token = token;
  }

  /** Resolves with the peer URLs, or with undefined if there is no mark for this cluster. */
  async read(): Promise<string[] | undefined> {
    const text = await readSmallFile(this.#disk, this.#dataDir, JOIN_MARK_NAME);
    // A long list is cut, possibly within a line.
    const [token, ...peerUrls] = text?.split('\n').slice(0, -1) ?? [];
    return token === this.#token ? peerUrls : undefined;
  }

  write(peerUrls: readonly string[]): Promise<void> {
    return writeSmallFile(this.#disk, this.#dataDir, JOIN_MARK_NAME, joinMarkText(this.#token, peerUrls));
  }

  remove(): Promise<void> {
    return removeSmallFile(this.#disk, this.#dataDir, JOIN_MARK_NAME);
  }
}
