/**
 * What a Quoin member says about itself in a header of its response to `GET /members`, even before it has started.
 * etcd members neither send nor read the header.
 */
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import type { Sha1 } from '../../../store/membership/index.ts';
import { isLogOutline, type LogOutline, type Member, REPORT_HEADER } from '../../server/index.ts';
import type { Condition } from '../condition.ts';
import type { Conflicts } from '../incarnation/conflicts.ts';
import type { Incarnation, SharedIncarnation } from '../incarnation/incarnation.ts';
import { isRestore, type Restore } from '../incarnation/restored-state.ts';
import { REASON_CHARACTERS_MAX } from '../limits.ts';
import type { Continuity } from '../replacement/continuity.ts';

/** The IDs of the secrets in a member's cluster file. It presents the first, and trusts the others too. */
export interface HeldSecrets {
  readonly secret: string;
  readonly nextSecret?: string | undefined;
  readonly formerSecret?: string | undefined;
  /** Which password root has, once this member has dropped a secret and has looked. */
  readonly rootPassword?: 'former' | 'derived' | 'other' | undefined;
  /** Some of the users who are connected with a certificate of the former secret. */
  readonly oldLogins?: readonly string[] | undefined;
  /** True if the file on the disk has secrets that the member refuses to take. */
  readonly isContradicted?: boolean;
}

/** Returns {@link Condition.rotation}. */
function rotationOf(secrets: HeldSecrets | undefined): string {
  if (secrets?.isContradicted) return 'contradicted';
  if (secrets?.nextSecret !== undefined) return 'trust';
  if (secrets?.formerSecret !== undefined) return 'present';
  return secrets?.rootPassword === 'former' ? 'drop' : '';
}

/** The state of the process, and the description of its member if that runs. Ids are in hexadecimal. */
export interface MemberReport {
  /** Tells two processes with the same settings apart. */
  readonly instance: string;
  /** The id of the cluster that a member without data is willing to create. */
  readonly founds?: string | undefined;
  readonly memberId?: string;
  /** True if the member holds more than the first entries of a new cluster. */
  readonly hasHistory?: boolean;
  /** The members that have sent this process a vote, an entry or an acknowledgement. */
  readonly heardFrom?: readonly string[];
  /** The processes that had confirmed that the cluster is new when this one created it. */
  readonly foundedWith?: readonly string[];
  /** The sorted peer URLs of the members that its autopilot wants. */
  readonly wanted?: readonly string[] | undefined;
  /** The only peer URLs that may add themselves to the cluster. Undefined if every peer may. */
  readonly admits?: readonly string[] | undefined;
  readonly isDefragmenting?: boolean;
  readonly condition?: Condition;
  /** A hash of `--initial-cluster-token`. */
  readonly token?: string;
  readonly secrets?: HeldSecrets | undefined;
  readonly history?: SharedIncarnation | undefined;
  /** True if the member's log still begins at a restored state. */
  readonly isRestored?: boolean;
  /** The restored state with which the member began. */
  readonly restore?: Restore | undefined;
  /** True while this member asks whether it may give the cluster its first incarnation. */
  readonly claimsHistory?: boolean;
  /** '0' if there is none. */
  readonly leader?: string;
  /** The members with which this one is in touch. */
  readonly hears?: readonly string[];
  /** The relay of each of them that it cannot reach directly. */
  readonly relays?: Readonly<Record<string, string>> | undefined;
  readonly outline?: LogOutline;
  readonly revision?: number;
  readonly databaseBytes?: number;
  /** The memory that the data needs, and its limit. */
  readonly memory?: Readonly<Record<'dataBytes' | 'leaseBytes' | 'limitBytes', number>> | undefined;
  /** True if the disk of the database is nearly full. */
  readonly lacksDiskRoom?: boolean | undefined;
  /** How much more the database can grow before that is so. */
  readonly spareDiskBytes?: number | undefined;
  /** The time since its cluster was known to be serving, up to that of a full stop. Undefined if it looks for no replacement record. */
  readonly pauseMs?: number | undefined;
  /** How far the member has uploaded its backup. */
  readonly backup?: unknown;
  /** The samples of its periodic compaction. */
  readonly revisionAges?: unknown;
}

/** Far more than a cluster has. */
const DIALERS_MAX = 32;

/** Returns {@link MemberReport.token}. */
export function tokenHash(sha1: Sha1, token: string): string {
  return sha1(encodeUtf8(`token ${token}`))
    .subarray(0, 8)
    .toHex();
}

export interface ReportSettings {
  readonly instance: string;
  readonly name: string;
  readonly token: string;
  readonly isForced: boolean;
  readonly conflicts: Conflicts;
  /** Peer URLs by name. Undefined without the autopilot. */
  readonly wanted: () => ReadonlyMap<string, readonly string[]> | undefined;
  /** The peers that the settings name, if peers need no certificate. With auth on, only these may add themselves. */
  readonly trusted: () => readonly string[] | undefined;
  readonly recoveries: () => number;
  readonly continuity?: Continuity | undefined;
}

/** The report of this process. Its parts set the fields as the member goes from waiting to running, and back. */
export class OwnReport {
  readonly settings: ReportSettings;
  founds: bigint | undefined;
  foundedWith: readonly string[] = [];
  member: Member | undefined;
  incarnation: Incarnation | undefined;
  backup: (() => unknown) | undefined;
  disk: (() => Pick<MemberReport, 'lacksDiskRoom' | 'spareDiskBytes'>) | undefined;
  secrets: (() => HeldSecrets) | undefined;
  copies: Condition['copies'] = { count: 0, bytes: 0 };
  /** What the running member's autopilot cannot do. */
  obstacle = '';
  /** What a person can do about a member that has no leader because its peers belong to another cluster incarnation. */
  choice = '';
  memoryNeededBytes: number | undefined;
  /** What the archive records about the replacement of this cluster, and how to withdraw that. */
  replaced: string | undefined;
  claimsDefragmentation = false;
  claimsHistory = false;
  /** The peer URLs of the members that have dialled this process while it had no member, the latest last. */
  readonly dialers = new Set<string>();
  #openings = 0;
  #phase: Condition['phase'] = 'starting';
  #reason = '';

  constructor(settings: ReportSettings) {
    this.settings = settings;
  }

  /** What a peer has confirmed to one opening of the member does not hold for the next. */
  get instance(): string {
    return `${this.settings.instance}-${this.#openings}`;
  }

  /** The member has been closed. */
  reset(): void {
    this.#openings++;
    this.founds = undefined;
    this.foundedWith = [];
    this.member = undefined;
    this.backup = undefined;
    this.disk = undefined;
    this.obstacle = '';
    this.memoryNeededBytes = undefined;
    this.replaced = undefined;
    this.claimsDefragmentation = false;
    this.claimsHistory = false;
  }

  noteDialer(peerUrls: readonly string[]): void {
    for (const url of peerUrls) this.dialers.add(url);
    for (const oldest of this.dialers) if (this.dialers.size > DIALERS_MAX) this.dialers.delete(oldest);
  }

  note(phase: Condition['phase'], reason = ''): void {
    this.#phase = phase;
    this.#reason = reason;
  }

  condition(): Condition {
    const { name, isForced, wanted, recoveries } = this.settings;
    const { member, incarnation, copies } = this;
    const identity = member?.options ?? incarnation?.identity;
    const conflicts = this.settings.conflicts.recent();
    const other = member?.hasLeader === false ? conflicts.find(({ kind }) => kind !== 'cluster') : undefined;
    const reason =
      other === undefined
        ? this.#reason || this.obstacle || this.#snapshotReason()
        : `${other.text}. ${this.choice}`;
    const list = wanted();
    return {
      name,
      phase: this.#phase === 'starting' && reason !== '' ? 'waiting' : this.#phase,
      reason: reason.slice(0, REASON_CHARACTERS_MAX),
      clusterId: identity?.clusterId.toString(16),
      memberId: identity?.memberId.toString(16),
      history: incarnation?.id,
      wanted: list && [...list].flatMap(([each, urls]) => urls.map((url) => `${each}=${url}`)),
      isForced,
      conflicts:
        this.replaced === undefined ? conflicts : [...conflicts, { kind: 'replaced', text: this.replaced }],
      copies,
      recoveries: recoveries(),
      memoryNeededBytes: this.memoryNeededBytes,
      rotation: rotationOf(this.secrets?.()),
    };
  }

  #snapshotReason(): string {
    const problem = this.member?.snapshotProblem;
    if (problem === undefined) return '';
    const copies =
      this.copies.count === 0
        ? ''
        : ', or delete one of the preserved data directories that "quoinutl copies list" shows';
    return `this member cannot store the leader's snapshot: ${problem}. If its volume is full, enlarge it${copies}`;
  }

  headers(): Record<string, string> {
    // A cut text may end in half a character, which JSON escapes.
    return { [REPORT_HEADER]: encodeURIComponent(JSON.stringify(this.current())) };
  }

  current(): MemberReport {
    const { instance, member } = this;
    const { token, wanted, trusted, continuity } = this.settings;
    const always = {
      instance,
      token,
      secrets: this.secrets?.(),
      condition: this.condition(),
      pauseMs: continuity?.pauseMs,
    };
    if (member === undefined) return { ...always, founds: this.founds?.toString(16) };
    const described = member.describe();
    const { id, leader, hasHistory, heardFrom, hears, isRestored, outline, revision, databaseBytes, memory } =
      described;
    const relays = described.detours.map(({ to, via }) => [to.toString(16), via.toString(16)]);
    const list = wanted();
    return {
      ...always,
      memberId: id.toString(16),
      hasHistory,
      heardFrom: heardFrom.map((each) => each.toString(16)),
      foundedWith: this.foundedWith,
      wanted: list && [...list.values()].flat().sort(),
      admits: member.machine.auth.enabled ? trusted() : undefined,
      isDefragmenting: this.claimsDefragmentation || member.counters.defragmentsUnderWay > 0,
      history: this.incarnation?.shared,
      isRestored,
      restore: this.incarnation?.restore,
      claimsHistory: this.claimsHistory,
      leader: leader.toString(16),
      hears: hears.map((each) => each.toString(16)),
      relays: relays.length > 0 ? Object.fromEntries(relays) : undefined,
      outline,
      revision,
      databaseBytes,
      memory,
      ...this.disk?.(),
      backup: this.backup?.(),
      revisionAges: member.maintenance.samples.shared(),
    };
  }
}

/** etcd does not say, and counts as serving whenever it runs. */
export function isServing(report: MemberReport | undefined): boolean {
  return (report?.condition?.phase ?? 'serving') === 'serving';
}

/** Returns the members with which the reporter would stay in touch if `spared` stopped. etcd does not say. */
export function hearsWithout(
  report: MemberReport | undefined,
  spared: bigint,
): readonly string[] | undefined {
  return report?.hears?.filter((id) => report.relays?.[id] !== spared.toString(16));
}

/** Returns undefined if the header is missing or malformed. */
export function parseReport(header: string | undefined): MemberReport | undefined {
  try {
    const report = JSON.parse(decodeURIComponent(header ?? '')) as MemberReport;
    const { history: incarnation, outline, restore, memory } = report;
    const lists = [report.heardFrom, report.foundedWith, report.wanted, report.admits, report.hears];
    const isValid =
      typeof report.instance === 'string' &&
      lists.every((list) => list === undefined || Array.isArray(list)) &&
      (report.pauseMs === undefined || (Number.isFinite(report.pauseMs) && report.pauseMs >= 0)) &&
      (restore === undefined || isRestore(restore)) &&
      (memory === undefined ||
        [memory.dataBytes, memory.leaseBytes, memory.limitBytes].every(Number.isFinite)) &&
      (outline === undefined || isLogOutline(outline)) &&
      (incarnation === undefined ||
        [incarnation.id, ...incarnation.splitOff].every((id) => /^[0-9a-f]{1,64}$/.test(id)));
    return isValid ? report : undefined;
  } catch {
    return undefined;
  }
}
