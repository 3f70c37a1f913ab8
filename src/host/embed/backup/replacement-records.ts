/** Connects the life cycle to the replacement records in the archive. This file is loaded at the first look. */
import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { timeText } from '../../../base/platform/index.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { type Archive, replacementName, replacementsOf } from '../../../member/backup/index.ts';
import type { ReplacementRecords } from '../../../member/lifecycle/index.ts';
import { type ClusterFile, recordKeysOf } from '../../cluster-file/index.ts';
import { NodeEnvelope } from '../../node/backup/envelope.ts';
import { readNote } from '../../node/backup/local-state.ts';
import { withKeys } from '../../node/backup/open-archive.ts';
import { publishContent } from '../../node/fs/publish.ts';

/** The record waits in the member's directory until the member serves. */
const PENDING_NAME = 'replacement';

/** `init` seals the record, so that the new member needs neither the old token nor the old key. */
export async function leaveRecord(
  memberDir: string,
  old: ClusterFile,
  token: string,
  peerUrl: string,
): Promise<string> {
  const name = replacementName({ newSha256: () => createHash('sha256') }, old.token, token);
  const content = encodeUtf8(JSON.stringify({ time: Date.now(), peerUrl }));
  const sealed = await new NodeEnvelope(recordKeysOf(old)).seal(name, content);
  const path = join(memberDir, PENDING_NAME);
  await publishContent(path, `${JSON.stringify({ name, sealed: sealed.toBase64() })}\n`);
  return path;
}

export async function publishRecord(archive: Archive, memberDir: string): Promise<void> {
  const path = join(memberDir, PENDING_NAME);
  const note = readNote<{ name: string; sealed: string }>(path);
  if (note === undefined) return;
  // A bucket that forbids overwriting would refuse the repetition of an upload that has arrived.
  if (!(await archive.has(note.name))) await archive.store.put(note.name, Uint8Array.fromBase64(note.sealed));
  await rm(path, { force: true });
}

export async function lookForRecords(
  archive: Archive,
  file: ClusterFile,
): ReturnType<ReplacementRecords['look']> {
  const found = await replacementsOf(withKeys(archive.store, recordKeysOf(file)), file.token);
  return found.map(({ name, time, peerUrl, isWithdrawn }) => ({
    id: name,
    text: `a restore at ${timeText(time)} has replaced this cluster with one that began at ${peerUrl}`,
    isWithdrawn,
  }));
}
