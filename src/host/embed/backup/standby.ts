/**
 * `--standby`: follows an archive until it is promoted, and then leaves the data of a new member. Its replica of the
 * data is kept on disk, so that it can restart and be promoted while the archive is out of reach.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type LogSink, Notable, timeText } from '../../../base/platform/index.ts';
import type { Origin } from '../../../member/backup/index.ts';
import {
  type Archive,
  BackupError,
  END_TOLERANCE_MS,
  type Followed,
  Follower,
  Replica,
  restoredRevision,
  summarizeAll,
  type Timeline,
} from '../../../member/backup/index.ts';
import type { Closing } from '../../../member/lifecycle/index.ts';
import type { RestoreConfig } from '../../config/backup.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { promotionRequest, standbyFolder, standbyStatusFile } from '../../data-dir/backup/folders.ts';
import { installState } from '../../data-dir/backup/install.ts';
import type { StandbyStatus } from '../../data-dir/backup/standby-status.ts';
import { readNote, writeNote } from '../../node/backup/local-state.ts';
import { openArchive } from '../../node/backup/open-archive.ts';
import { NodeWorkspace } from '../../node/backup/workspace.ts';
import { systemClock } from '../../node/clock.ts';
import { makeFolder } from '../../node/fs/make-folder.ts';
import { writeOwnedFileAsync } from '../../node/fs/owner.ts';
import { syncDirOf } from '../../node/fs/publish.ts';
import type { Audit } from '../audit.ts';
import type { MemberStorage } from '../storage.ts';
import { foundingFrom } from './founding.ts';
import { StandbyServer } from './standby-server.ts';

const POLL_MS = 1000;
const REQUEST_POLL_MS = 100;

/** A promotion waits this long for the archive's last entries. */
const LAST_POLL_MS = 10_000;

/** A replica that was replaced stays this long for the reads in progress. */
const RETIREMENT_MS = 30_000;

const NOTE = 'standby.json';

interface Note {
  /** The backend's name in the workspace. */
  readonly name: string;
  readonly timeline: Timeline;
  readonly time: number;
  /** After a crash, the replica may be ahead of this position. Release 0.3 does not record it. */
  readonly position?: { readonly index: number; readonly link: string };
  /** Set once the promotion has begun. The replica cannot follow the archive afterwards. */
  readonly origin?: Origin;
}

export interface StandbyParts {
  readonly config: ServerConfig;
  readonly restore: RestoreConfig;
  readonly storage: MemberStorage;
  readonly log: LogSink;
  readonly closing: Closing;
  readonly audit: Audit | undefined;
  /** Called once the ports are open. */
  readonly onServing: () => void;
  readonly onFatal: (error: Error) => void;
}

/** Resolves when the standby has been promoted, or closed. */
export async function runStandby(parts: StandbyParts): Promise<void> {
  const { config, restore, storage, log, closing } = parts;
  const { folders } = storage;
  const path = standbyFolder(folders);
  // Mistakes in the settings must show now, and not in the emergency.
  await foundingFrom(config, undefined, log);
  makeFolder(path, 0o700);
  syncDirOf(path);
  let note = readNote<Note>(join(path, NOTE));
  for (const name of readdirSync(path)) {
    const isKept = [NOTE, note?.name].includes(name) || (note?.origin !== undefined && name === 'promote');
    if (!isKept) rmSync(join(path, name), { recursive: true, force: true });
  }
  if (note?.origin === undefined) {
    const archive = await openArchive(restore.location, restore.keyFile, { isPatient: false });
    const following = new Standby(parts, archive, new NodeWorkspace(path)).run(note);
    closing.add(async () => {
      archive.store.close();
      await following.catch(() => {});
    });
    note = await following;
  }
  if (note?.origin === undefined || closing.hasBegun) return;
  const { origin } = note;
  await installState(folders, join(path, note.name, 'db'), origin, await foundingFrom(config, origin, log));
  rmSync(path, { recursive: true, force: true });
  log.log('info', Notable.STANDBY_PROMOTED, {
    revision: origin.revision,
    time: timeText(note.time),
    'new-revision': origin.newRevision,
  });
}

class Standby {
  readonly #parts: StandbyParts;
  readonly #archive: Archive;
  readonly #workspace: NodeWorkspace;
  readonly #retired = new Set<Replica>();
  #error: string | undefined;

  constructor(parts: StandbyParts, archive: Archive, workspace: NodeWorkspace) {
    this.#parts = parts;
    this.#archive = archive;
    this.#workspace = workspace;
  }

  /** Resolves with the note of a promotion, or with undefined if the server is closed. */
  async run(note: Note | undefined): Promise<Note | undefined> {
    const { config, restore, log, closing, storage, onServing, onFatal } = this.#parts;
    const workspace = this.#workspace;
    const onReplaced = async (next: Followed, previous: Followed | undefined): Promise<void> => {
      await this.#save(next);
      server.serve(next);
      if (previous === undefined) return;
      this.#retired.add(previous.replica);
      setTimeout(
        () => this.#retired.delete(previous.replica) && previous.replica.remove().catch(onFatal),
        RETIREMENT_MS,
      ).unref();
    };
    const resumed = note && (await this.#resume(note));
    const follower = new Follower(
      {
        archive: this.#archive,
        workspace,
        clock: systemClock,
        log,
        timelineId: restore.timelineId,
        onReplaced,
      },
      resumed,
    );
    const server = new StandbyServer({
      config,
      log,
      audit: this.#parts.audit,
      follower,
      error: () => this.#error,
      onFatal,
    });
    try {
      await server.open(storage);
      server.serve(resumed);
      log.log('info', Notable.STANDBY_READY, { url: this.#archive.store.url });
      onServing();
      await this.#follow(follower, server);
      if (follower.current === undefined || follower.isBroken) return undefined;
      return await this.#save(
        follower.current,
        closing.hasBegun ? undefined : await this.#originOf(follower),
      );
    } finally {
      this.#archive.store.close();
      await server.close();
      await follower.current?.replica.backend.close();
      for (const replica of this.#retired) if (this.#retired.delete(replica)) await replica.remove();
    }
  }

  async #resume({ name, timeline, time, position }: Note): Promise<Followed | undefined> {
    const { restore, log } = this.#parts;
    if (![timeline.id, ''].includes(restore.timelineId.split('+')[0]!)) return undefined;
    try {
      const replica = new Replica(await this.#workspace.openBackend(name), this.#workspace, timeline, time);
      if (position?.index === replica.point.index) replica.link = position.link;
      return replica.point.index > 0 ? { timeline, replica } : undefined;
    } catch (error) {
      log.log('warn', "the standby's copy is damaged and is loaded again", {
        error: (error as Error).message,
      });
      return undefined;
    }
  }

  async #save({ timeline, replica }: Followed, origin?: Origin): Promise<Note> {
    await replica.settle();
    const position = { index: replica.point.index, link: replica.link };
    const note: Note = {
      name: replica.name,
      timeline,
      time: replica.time,
      position,
      ...(origin && { origin }),
    };
    await writeNote(join(this.#workspace.path, NOTE), note);
    return note;
  }

  /** Resolves when the server is closed, or when a promotion is requested and the replica has the last entries. */
  async #follow(follower: Follower, server: StandbyServer): Promise<void> {
    const { closing, storage } = this.#parts;
    const isRequested = (): boolean => existsSync(promotionRequest(storage.folders));
    const isUsable = (): boolean => follower.current !== undefined && !follower.isBroken;
    let poll: Promise<void> | undefined;
    let nextPollAt = 0;
    let nextStatusAt = 0;
    while (!closing.hasBegun && !(isRequested() && isUsable())) {
      if (poll === undefined && systemClock.now() >= nextPollAt) {
        nextPollAt = systemClock.now() + POLL_MS;
        poll = this.#poll(follower, false).then(() => {
          if (follower.isBroken) server.serve(undefined);
          poll = undefined;
          nextStatusAt = 0;
        });
      }
      // A poll can hang, and the status must then show the growing lag.
      if (systemClock.now() >= nextStatusAt) {
        nextStatusAt = systemClock.now() + 2 * POLL_MS;
        await this.#writeStatus(follower);
      }
      await new Promise((resolve) => setTimeout(resolve, REQUEST_POLL_MS));
    }
    setTimeout(() => this.#archive.store.close(), LAST_POLL_MS).unref();
    await poll;
    if (closing.hasBegun) return;
    await this.#poll(follower, true);
    if (!isUsable()) throw new BackupError(`the standby cannot be promoted: ${this.#error}`);
  }

  async #writeStatus({ current, completeUntil, lagMs, quietMs, isForked, head }: Follower): Promise<void> {
    if (current === undefined) return;
    const { revision, time } = current.replica.point;
    const timeline = current.timeline.id;
    const status: StandbyStatus = {
      timeline,
      revision,
      time,
      completeUntil,
      lagMs,
      quietMs,
      silenceMsMax: END_TOLERANCE_MS + (head?.lookMs ?? 0),
      isForked,
      error: this.#error,
    };
    const path = standbyStatusFile(this.#parts.storage.folders);
    // A full disk must not stop the standby, and an old status must not stay.
    await writeOwnedFileAsync(path, `${JSON.stringify(status)}\n`).catch(() => rmSync(path, { force: true }));
  }

  async #poll(follower: Follower, isThorough: boolean): Promise<void> {
    const { log, closing } = this.#parts;
    try {
      await follower.poll(isThorough);
      if (this.#error !== undefined) log.log('info', Notable.STANDBY_FOLLOWS);
      this.#error = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#error && !closing.hasBegun)
        log.log('error', 'the standby cannot follow the archive; retrying', { error: message });
      this.#error = message;
    }
  }

  async #originOf(follower: Follower): Promise<Origin> {
    const { timeline, replica } = follower.current!;
    const last = replica.point;
    // If the archive is out of reach, the replica has the highest revision that can be known.
    const summaries = this.#error === undefined ? await summarizeAll(this.#archive).catch(() => []) : [];
    return {
      timeline: timeline.id,
      index: last.index,
      revision: last.revision,
      newRevision: restoredRevision([...summaries, { last }]),
    };
  }
}
