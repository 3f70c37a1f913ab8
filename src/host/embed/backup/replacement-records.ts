/** Connects the life cycle to the replacement records in the archive. This file is loaded at the first look. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { timeText } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import {
  type Archive,
  replacementNames,
  replacementsOf,
  type StoredReplacement,
} from '../../../member/backup/index.ts';
import type { ReplacementRecords } from '../../../member/lifecycle/index.ts';
import { backupKeysOf, type ClusterFile, recordKeysOf } from '../../cluster-file/index.ts';
import { NodeEnvelope } from '../../node/backup/envelope.ts';
import { readNote } from '../../node/backup/local-state.ts';
import { withKeys } from '../../node/backup/open-archive.ts';
import { publishContent } from '../../node/fs/publish.ts';

/** The record waits in the member's directory until the member serves. */
const PENDING_NAME = 'replacement';

/** `init` seals the records, so that the new member needs neither the old token nor the old key. */
export async function leaveRecords(
  { store }: Archive,
  memberDir: string,
  old: ClusterFile,
  { token, peerUrls: [peerUrl] }: Pick<ClusterFile, 'token' | 'peerUrls'>,
): Promise<string> {
  const keys = backupKeysOf(old);
  const starts = await replacementNames(withKeys(store, keys), old.token, token);
  const content = encodeUtf8(JSON.stringify({ time: Date.now(), peerUrl }));
  // The old hosts may be at any step of a rotation, so each key gets a record. A host ignores those of other keys.
  const sealing = starts.flatMap((start) =>
    keys.map(async (key, at) => {
      const name = `${start}-${at}`;
      return [name, (await new NodeEnvelope([key]).seal(name, content)).toBase64()];
    }),
  );
  const records = await Promise.all(sealing);
  const path = join(memberDir, PENDING_NAME);
  await publishContent(path, `${JSON.stringify(Object.fromEntries(records))}\n`);
  return path;
}

export async function publishRecord(archive: Archive, memberDir: string): Promise<void> {
  const path = join(memberDir, PENDING_NAME);
  const note = readNote<Record<string, string>>(path);
  if (note === undefined) return;
  for (const [name, sealed] of Object.entries(note)) {
    // A bucket that forbids overwriting would refuse the repetition of an upload that has arrived.
    if (!(await archive.has(name))) await archive.store.put(name, Uint8Array.fromBase64(sealed));
  }
  await rm(path, { force: true });
}

/** The restores that have replaced the cluster of this file. */
export function replacementsFor(store: Archive['store'], file: ClusterFile): Promise<StoredReplacement[]> {
  return replacementsOf(withKeys(store, recordKeysOf(file)), withKeys(store, backupKeysOf(file)), file.token);
}

export async function lookForRecords(
  archive: Archive,
  file: ClusterFile,
): ReturnType<ReplacementRecords['look']> {
  const found = await replacementsFor(archive.store, file);
  return found.map(({ name, time, peerUrl, isWithdrawn }) => ({
    id: name,
    text: `a restore at ${timeText(time)} has replaced this cluster with one that began at ${peerUrl}`,
    isWithdrawn,
  }));
}
