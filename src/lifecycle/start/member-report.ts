/**
 * What a Quoin member says about itself in a header of its response to `GET /members`, even before it has started.
 * etcd members and older releases neither send nor read the header.
 */
import type { Member } from '../../server/index.js';
import type { Condition } from '../condition.js';

export const REPORT_HEADER = 'x-quoin-member';

/** Ids are in hexadecimal. */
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
  readonly isStopping?: boolean;
  readonly isDefragmenting?: boolean;
  /** Release 0.3 does not report it. */
  readonly condition?: Condition;
}

/** The report of this process. Its parts set the fields as the member goes from waiting to running. */
export class OwnReport {
  readonly instance: string;
  founds: bigint | undefined;
  foundedWith: readonly string[] = [];
  member: Member | undefined;
  wanted: () => readonly string[] | undefined = () => undefined;
  /** The peers that the settings name, if peers need no certificate. With auth on, only these may add themselves. */
  trusted: () => readonly string[] | undefined = () => undefined;
  isStopping = false;
  claimsDefragmentation = false;

  constructor(instance: string) {
    this.instance = instance;
  }

  condition(): Condition {
    const { member } = this;
    return {
      name: member?.options.name ?? '',
      phase: member?.isReady === true ? 'serving' : 'starting',
      reason: '',
      clusterId: member?.options.clusterId.toString(16),
      memberId: member?.options.memberId.toString(16),
      history: undefined,
      wanted: undefined,
      isForced: false,
      conflicts: [],
      copies: { count: 0, bytes: 0 },
      recoveries: 0,
    };
  }

  headers(): Record<string, string> {
    return { [REPORT_HEADER]: encodeURIComponent(JSON.stringify(this.#report())) };
  }

  #report(): MemberReport {
    const { instance, member } = this;
    if (member === undefined) return { instance, founds: this.founds?.toString(16) };
    const { appliedIndex, appliedTerm, store, auth } = member.machine;
    return {
      instance,
      memberId: member.options.memberId.toString(16),
      // A restored snapshot has keys in the first term.
      hasHistory: appliedTerm > 1 || member.raftStatus().lastIndex > appliedIndex || store.revision > 1,
      heardFrom: [...member.heardFrom].map((id) => id.toString(16)),
      foundedWith: this.foundedWith,
      wanted: this.wanted(),
      admits: auth.enabled ? this.trusted() : undefined,
      isStopping: this.isStopping,
      isDefragmenting: this.claimsDefragmentation || member.counters.defragmentsUnderWay > 0,
    };
  }
}

/** Returns undefined if the header is missing or malformed. */
export function parseReport(header: string | undefined): MemberReport | undefined {
  try {
    const report = JSON.parse(decodeURIComponent(header ?? '')) as MemberReport;
    const lists = [report.heardFrom, report.foundedWith, report.wanted, report.admits];
    const isValid = lists.every((list) => list === undefined || Array.isArray(list));
    return isValid && typeof report.instance === 'string' ? report : undefined;
  } catch {
    return undefined;
  }
}
