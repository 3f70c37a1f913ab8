/** Writes the state to an etcd snapshot file. The file appears complete or not at all. */
import { createHash } from 'node:crypto';
import { closeSync, rmSync, writeSync } from 'node:fs';
import type { LogSink } from '../../../base/platform/index.ts';
import { createFile } from '../../../host/node/fs/owner.ts';
import { publish } from '../../../host/node/fs/publish.ts';
import { SnapshotFileWriter } from '../../../store/formats/index.ts';
import type { BackendReader } from '../../../store/mvcc/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { fileProblem } from '../../tool/file-problem.ts';
import { countedStep } from '../../tool/step-progress.ts';

const RECORDS_PER_STEP = 10_000;
const BYTES_PER_STEP = 4 * 1024 * 1024;

/**
 * With `isHashed` the file ends with the hash that distinguishes a snapshot from a database. Returns its
 * size.
 */
export function writeSnapshotFile(
  view: BackendReader,
  path: string,
  { progress }: LogSink,
  isHashed = true,
): number {
  const part = `${path}.part`;
  let fd: number;
  try {
    fd = createFile(part);
  } catch (error) {
    throw new CommandError(`open ${part}: ${fileProblem(error)}`);
  }
  try {
    const writer = new SnapshotFileWriter(view);
    const onMeasured = countedStep(progress, 'measuring the records');
    while (!writer.measure(RECORDS_PER_STEP)) onMeasured(writer.recordCount);
    const hash = createHash('sha256');
    let bytes = 0;
    const sink = (page: Uint8Array): void => {
      bytes += page.length;
      hash.update(page);
      writeWhole(fd, page);
    };
    while (!writer.write(RECORDS_PER_STEP, BYTES_PER_STEP, sink))
      progress?.show('writing the file', bytes / writer.fileBytes);
    if (isHashed) writeWhole(fd, hash.digest());
    publish(part, path);
    return writer.fileBytes;
  } catch (error) {
    rmSync(part, { force: true });
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw Object.assign(new CommandError(`write ${path}: ${fileProblem(error)}`), { cause: error });
  } finally {
    progress?.clear();
    closeSync(fd);
  }
}

function writeWhole(fd: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(fd, bytes, at);
}
