/** Masked answers of etcdctl 3.5 to the lines: kept, so that quoinctl is compared without an installation of etcd. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../harness/index.js';
import type { Outcome } from './mask.js';

const PATH = join(REPOSITORY_ROOT, 'tests/ctl/testdata/etcdctl-answers.json');

/** Of each command, in the order of its lines. */
export type Answers = Readonly<Record<string, readonly Outcome[]>>;

export function readAnswers(): Answers {
  return JSON.parse(readFileSync(PATH, 'utf8')) as Answers;
}

export function writeAnswers(answers: Answers): void {
  writeFileSync(PATH, `${JSON.stringify(answers, undefined, 1)}\n`);
}
