/** Masked answers of etcdctl 3.5 to the lines: kept, so that quoinctl is compared without an installation of etcd. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';
import type { Outcome } from './mask.ts';

const PATH = join(REPOSITORY_ROOT, 'tests/features/ctl/testdata/etcdctl-answers.json');

/** Of each command, in the order of its lines. */
export type Recorded = Readonly<Record<string, readonly Outcome[]>>;

export function readRecorded(): Recorded {
  return JSON.parse(readFileSync(PATH, 'utf8')) as Recorded;
}

export function writeRecorded(responses: Recorded): void {
  writeFileSync(PATH, `${JSON.stringify(responses, undefined, 1)}\n`);
}
