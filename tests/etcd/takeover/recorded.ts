/** Data directories that versions of etcd have left, with the state that these versions themselves made of them. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';

export interface Recorded {
  /** Contents in base64, by their names in the data directory. */
  readonly files: Readonly<Record<string, string>>;
  /** As `stateOf` tells it. */
  readonly state: readonly string[];
}

const FOLDER = join(REPOSITORY_ROOT, 'tests/etcd/takeover/testdata');
const SUFFIX = '.json.gz';

export function recordedVersions(): string[] {
  return readdirSync(FOLDER).map((name) => name.replace(SUFFIX, ''));
}

export function readRecorded(version: string): Recorded {
  return JSON.parse(gunzipSync(readFileSync(join(FOLDER, version + SUFFIX))).toString()) as Recorded;
}

export function writeRecorded(version: string, recorded: Recorded): void {
  writeFileSync(join(FOLDER, version + SUFFIX), gzipSync(JSON.stringify(recorded), { level: 9 }));
}

export function unpack({ files }: Recorded, dataDir: string): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(dataDir, name);
    mkdirSync(join(path, '..'), { recursive: true, mode: 0o700 });
    writeFileSync(path, Buffer.from(content, 'base64'), { mode: 0o600 });
  }
}
