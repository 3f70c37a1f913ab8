/** The console's calls: who may make them, and where each goes. It outlives a source, which is one opening of a member. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { LogSink } from '../../base/platform/index.ts';
import { nameOf, notesOf, quorumOf, recentSlowRequests, votersOf } from '../doctor/index.ts';
import { Inspector } from '../inspect/index.ts';
import { ACCESS_WRITES } from './access-calls.ts';
import type { Context, Workspace } from './context.ts';
import { ConsoleError } from './failure.ts';
import type { Fields } from './fields.ts';
import { HISTORY_CALLS } from './history-calls.ts';
import { KEY_CALLS } from './key-calls.ts';
import { LEASE_READS, LEASE_WRITES } from './lease-calls.ts';
import { OBSERVATION_IDLE_MS, OVERVIEW_WAIT_MS_MAX } from './limits.ts';
import { Masks } from './masks.ts';
import { Monitor } from './monitor.ts';
import { backupOf, isBlind, type Picture, revisionOf, rowOf } from './picture.ts';
import { PlannedUndos } from './planned-undos.ts';
import type { Overview } from './protocol.ts';
import { type Session, type SessionOptions, Sessions } from './sessions.ts';
import type { Source } from './source.ts';
import { TRANSFER_READS, TRANSFER_WRITES } from './transfer-calls.ts';
import { USAGE_CALLS } from './usage-calls.ts';
import { WRITE_CALLS } from './write-calls.ts';

type Handler = (context: Context, request: Fields) => Promise<object>;

const READS = new Map<string, Handler>(
  Object.entries({ ...KEY_CALLS, ...HISTORY_CALLS, ...USAGE_CALLS, ...TRANSFER_READS, ...LEASE_READS }),
);
const WRITES = new Map<string, Handler>(
  Object.entries({ ...WRITE_CALLS, ...TRANSFER_WRITES, ...LEASE_WRITES, ...ACCESS_WRITES }),
);

/** The page refreshes the picture twice a second, so a read need not wait for a new one. */
const READ_PICTURE_AGE_MS = 2000;

export interface ConsoleOptions extends SessionOptions {
  readonly mayWrite: boolean;
  readonly masks: readonly string[];
  readonly log: LogSink;
}

export interface Visitor {
  readonly token: string;
  readonly address: string;
  /** Aborted when the page stops waiting. */
  readonly signal: AbortSignal;
}

export class Console {
  readonly sessions: Sessions;
  readonly #options: ConsoleOptions;
  readonly #masks: Masks;
  readonly #monitor = new Monitor();
  readonly #addresses = new WeakMap<Session, string>();
  readonly #workspaces = new WeakMap<Session, Workspace>();
  readonly #planned = new PlannedUndos();

  constructor(options: ConsoleOptions) {
    this.#options = options;
    this.#masks = new Masks(options.masks);
    this.sessions = new Sessions(options);
  }

  /**
   * Observes the cluster while no page does, so that the charts have earlier samples to show. Returns the function that
   * stops it.
   */
  follow(source: Source): () => void {
    const observe = (): void => {
      this.#monitor.picture(source, OBSERVATION_IDLE_MS / 2).catch((error) => this.noteBug(error));
    };
    const timer = setInterval(observe, OBSERVATION_IDLE_MS).unref();
    return () => clearInterval(timer);
  }

  /** The console holds none of the member's state, so a bug in it must not stop the member. */
  noteBug(error: unknown): void {
    this.#options.log.log('error', 'console request failed', {
      error: String(error),
      stacktrace: (error as Error).stack,
    });
  }

  async call(source: Source, name: string, request: Fields, visitor: Visitor): Promise<object> {
    if (name === 'hello') return { login: this.sessions.loginKind(source.users) };
    if (name === 'login') return { token: await this.#logIn(source, request, visitor) };
    const session = this.sessions.find(visitor.token, source.users);
    if (name === 'logout') return this.sessions.end(visitor.token) ?? {};
    if (name === 'overview') {
      await this.#monitor.whileUnchanged(source, Math.min(request.count('waitMs', 0), OVERVIEW_WAIT_MS_MAX));
      // The session may have ended meanwhile.
      return this.#overview(
        source,
        this.sessions.find(visitor.token, source.users),
        request.count('sinceMs'),
      );
    }
    const handler = READS.get(name) ?? WRITES.get(name);
    if (handler === undefined) throw new ConsoleError('invalid', 'there is no such call');
    if (session.isOverviewOnly)
      throw new ConsoleError(
        'overview-only',
        'a majority of the members has not yet confirmed your credentials',
      );
    const isWrite = WRITES.has(name);
    if (isWrite && !this.#options.mayWrite) throw new ConsoleError('read-only', 'this console is read-only');
    const picture = await this.#monitor.picture(source, isWrite ? undefined : READ_PICTURE_AGE_MS);
    if (isWrite && picture.leader === undefined && picture.rejection?.kind !== 'permission')
      throw new ConsoleError(
        'unavailable',
        isBlind(picture) ? 'no leader can be reached' : 'the cluster has no leader',
      );
    return handler(this.#contextOf(source, session, picture, visitor), request);
  }

  async #logIn({ users, noteLogin }: Source, request: Fields, { address }: Visitor): Promise<string> {
    const { sessions } = this;
    const kind = sessions.loginKind(users);
    if (kind === 'impossible')
      throw new ConsoleError(
        'session',
        'a console on an address other than loopback requires authentication to be enabled',
      );
    const user = kind === 'password' ? request.text('name') : undefined;
    try {
      const token =
        user === undefined
          ? sessions.logInWithCode(request.text('code'))
          : await sessions.logInWithPassword(users!, user, request.text('password'));
      this.#options.log.log('info', 'console login', { user, remote: address });
      noteLogin?.(user, address, true);
      return token;
    } catch (error) {
      this.#options.log.log('warn', 'console login refused', { user, remote: address });
      noteLogin?.(user, address, false);
      throw error;
    }
  }

  #contextOf(source: Source, session: Session, picture: Picture, { address, signal }: Visitor): Context {
    const user = session.user ?? source.user;
    this.#addresses.set(session, address);
    let workspace = this.#workspaces.get(session);
    if (workspace?.source !== source) {
      const rpc = source.rpcsOf(session.user, () => this.#addresses.get(session)!);
      workspace = { source, rpc, inspector: new Inspector({ rpc, sleep, user }) };
      this.#workspaces.set(session, workspace);
    }
    const { staleSource } = picture;
    return {
      ...{ source, rpc: workspace.rpc, inspector: workspace.inspector, workspace, user, picture },
      clock: this.#monitor.clock,
      ...{ planned: this.#planned, masks: this.#masks, serializable: staleSource !== undefined },
      options: { signal, ...(staleSource && { ...source.optionsFor(staleSource), requireLeader: false }) },
      audit: (action, fields) =>
        this.#options.log.log('info', 'console action', { action, ...fields, user, remote: address }),
    };
  }

  async #overview(source: Source, session: Session, sinceMs: number): Promise<Overview> {
    const monitor = this.#monitor;
    const picture = await monitor.picture(source);
    const { facts, state, aliveVoters, revision, electionMs, alarms, staleSource, self } = picture;
    // If the password has changed meanwhile, the next request finds another stamp.
    if (session.isOverviewOnly && picture.leader !== undefined)
      session.isOverviewOnly = !(await source.users!.catchUp());
    const { isOverviewOnly, user } = session;
    const lacksRoot = picture.lacksRoot || picture.rejection?.kind === 'permission';
    const isRoot = user === undefined ? !lacksRoot : !isOverviewOnly && source.users!.isRoot(user);
    const members = facts.members.map((member) => {
      const row = rowOf(picture, member);
      const lastSeenMs = row.state === 'down' ? monitor.lastSeenMs(member) : undefined;
      return {
        ...row,
        lastSeenMs,
        consoleUrl: monitor.identity.consoleUrlOf(member, picture),
        watchers: isRoot ? row.watchers : undefined,
        isAddressable: source.optionsFor(member) !== undefined,
      };
    });
    const compacted = facts.members.map(
      ({ metrics }) => metrics?.sum('etcd_debugging_mvcc_compact_revision') ?? 0,
    );
    const findings = [...picture.findings, ...notesOf(facts)].filter(
      ({ code }) => isRoot || !code.startsWith('backup'),
    );
    return {
      ...{ nowMs: facts.nowMs, state, aliveVoters, revision, electionMs, alarms, members },
      ...{
        voters: votersOf(facts).length,
        storingVoters: picture.storingVoters,
        quorum: quorumOf(facts),
        compactRevision: Math.max(0, ...compacted),
      },
      identity: monitor.identity.nameIn(picture),
      rejection: picture.rejection,
      findings: findings.map((finding) => ({
        ...finding,
        commands: finding.commands.map((command) => source.lineOf(command, user)),
      })),
      samples: monitor.samplesSince(sinceMs),
      events: monitor.events(picture, isRoot),
      slowRequests: isOverviewOnly ? [] : recentSlowRequests(facts.members, isRoot ? undefined : user),
      backup: isRoot && !isBlind(picture) ? backupOf(picture) : undefined,
      servedBy: members.find(({ id }) => id === self?.toString(16))?.name,
      staleFrom: staleSource && { name: nameOf(staleSource), revision: revisionOf(staleSource) },
      authEnabled: facts.isAuthEnabled,
      usesRanges:
        this.#workspaces.get(session)?.inspector.usesRanges === true ||
        (!isBlind(picture) && members.every(({ program }) => program !== 'quoin')),
      program: source.lineOf('', user).trimEnd(),
      session: { user: user ?? source.user, mayWrite: this.#options.mayWrite, isRoot, isOverviewOnly },
    };
  }
}
