/**
 * The file `member/withdrawn`, which keeps a restart from loading data that does not fit. It is only a precaution: without it the
 * member starts, and decides again.
 */
import { type Disk, DiskError } from '../../../base/platform/index.ts';
import type { Withdrawal } from '../../server/index.ts';
import { readSmallFile, removeSmallFile, writeSmallFile } from '../small-file.ts';

export const WITHDRAWAL_MARK_NAME = 'withdrawn';

const MARK = /^([0-9a-f]{1,16}) ([0-9a-f]{1,16}) (\d+) (\d+)\n(.*)$/s;

function ignoreDiskError(error: unknown): void {
  if (!(error instanceof DiskError)) throw error;
}

export function writeWithdrawalMark(disk: Disk, memberDir: string, withdrawal: Withdrawal): Promise<void> {
  const { clusterId, memberId, own, peerUrls } = withdrawal;
  const ids = [clusterId, memberId].map((id) => id.toString(16));
  const head = [...ids, ...[own.dataBytes, own.leaseBytes].map(Math.round)].join(' ');
  const text = [head, ...peerUrls, ''].join('\n');
  return writeSmallFile(disk, memberDir, WITHDRAWAL_MARK_NAME, text).catch(ignoreDiskError);
}

/** Resolves with undefined if there is no mark, or it is malformed. */
export async function readWithdrawalMark(disk: Disk, memberDir: string): Promise<Withdrawal | undefined> {
  const match = MARK.exec((await readSmallFile(disk, memberDir, WITHDRAWAL_MARK_NAME)) ?? '');
  if (match === null) return undefined;
  const [, clusterId, memberId, dataBytes, leaseBytes, urls] = match;
  return {
    clusterId: BigInt(`0x${clusterId}`),
    memberId: BigInt(`0x${memberId}`),
    own: { dataBytes: Number(dataBytes), leaseBytes: Number(leaseBytes) },
    // A long list is cut, possibly within a line.
    peerUrls: urls!.split('\n').slice(0, -1),
  };
}

export function clearWithdrawalMark(disk: Disk, memberDir: string): Promise<void> {
  return removeSmallFile(disk, memberDir, WITHDRAWAL_MARK_NAME).catch(ignoreDiskError);
}
