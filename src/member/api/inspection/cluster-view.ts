/**
 * Every member as this one sees it. Quoin peers are asked for their reports on the peer port, and etcd peers only for
 * their version. Nothing here needs a leader.
 */

import type { Failure, FailureKind, HttpCaller } from '../../../base/platform/index.ts';
import { EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { type MemberCondition, MemberReport, type MemberView } from '../../../rpc/wire/index.ts';
import { isFailure, RESPONSE_TOO_LARGE, Requests, type WholeResponse } from '../../peer/index.ts';
import type { Member, PeerNetwork } from '../../server/index.ts';
import { REPORT_HEADER } from '../../server/index.ts';
import { type Endpoint, METHOD_NOT_ALLOWED, TEXT_HEADERS } from '../http/endpoint.ts';
import { conditionInHeader } from './condition.ts';
import {
  REPORT_BYTES_MAX,
  REPORT_FRESH_MS,
  REPORT_RETRY_WAIT_MS,
  REPORT_TIMEOUT_FACTOR,
  REPORT_TIMEOUT_MS_MIN,
} from './limits.ts';

export const REPORT_PATH = '/quoin/report';
export const CLUSTER_HEADER = 'x-etcd-cluster-id';

export interface ClusterViewParts {
  readonly member: Member;
  readonly network: Pick<PeerNetwork, 'programOf'>;
  readonly http: HttpCaller;
  readonly ownReport: () => MemberReport;
  /** Called before a report, so that it shows a renewed certificate. */
  readonly refreshHost: () => Promise<void>;
}

/** The kind of a failure stays within the member, for its console. */
type PeerView = MemberView & Pick<Outcome, 'failure'>;

interface Outcome {
  /** Empty if the peer responded. */
  readonly problem: string;
  readonly failure?: FailureKind | undefined;
  readonly report?: MemberReport;
  readonly condition?: MemberCondition | undefined;
}

interface Contact {
  outcome: Outcome;
  endedAt: number;
  respondedAt: number | undefined;
  /** The state of the peer's connection when it was last asked. */
  connectedSince?: number | undefined;
  /** The request in flight. */
  pending: { readonly since: number; readonly waiting: Set<() => void> } | undefined;
  /** Counts the failures, to try a member's peer URLs in turn. */
  failures: number;
}

export class ClusterView {
  readonly #parts: ClusterViewParts;
  readonly #requests: Requests;
  readonly #waitLimitMs: number;
  readonly #contacts = new Map<bigint, Contact>();

  constructor(parts: ClusterViewParts) {
    this.#parts = parts;
    const limits = { isStrict: true, responseBytesMax: REPORT_BYTES_MAX };
    this.#requests = new Requests({ http: parts.http, clock: parts.member.clock }, limits);
    this.#waitLimitMs = Math.max(REPORT_TIMEOUT_MS_MIN, parts.member.options.electionMs);
  }

  /** Serves this member's report to its peers. Like Raft's messages, it is protected only by the peer port's certificates. */
  get endpoint(): Endpoint {
    const { member, ownReport, refreshHost } = this.#parts;
    return [
      REPORT_PATH,
      async (request, respond) => {
        if (request.method !== 'GET') return respond(METHOD_NOT_ALLOWED);
        if (request.header(CLUSTER_HEADER) !== member.options.clusterId.toString(16)) {
          return respond({ status: 412, headers: TEXT_HEADERS, body: 'cluster ID mismatch\n' });
        }
        await refreshHost();
        if (member.isStopped) return respond({ status: 503, headers: TEXT_HEADERS, body: 'stopping\n' });
        const headers = { 'Content-Type': 'application/protobuf' };
        respond({ status: 200, headers, body: MemberReport.toBytes(ownReport()) });
      },
    ];
  }

  async members(): Promise<PeerView[]> {
    const { member, ownReport, refreshHost } = this.#parts;
    const { cluster } = member.machine;
    for (const id of this.#contacts.keys()) if (cluster.get(id) === undefined) this.#contacts.delete(id);
    const listed = cluster.list();
    const contacts = await Promise.all(
      listed.map(({ id, peerUrls }) =>
        id === member.options.memberId ? refreshHost().then(() => undefined) : this.#refresh(id, peerUrls),
      ),
    );
    const now = member.clock.now();
    return listed.map((each, at) => {
      const contact = contacts[at];
      if (contact === undefined && member.isStopped) {
        return { member: each, reachable: false, problem: 'it is stopping', ageMs: 0, report: undefined };
      }
      if (contact === undefined)
        return { member: each, reachable: true, problem: '', ageMs: 0, report: ownReport() };
      const { problem, failure, report, condition } = contact.outcome;
      const ageMs = contact.respondedAt === undefined ? -1 : Math.round(now - contact.respondedAt);
      return { member: each, reachable: problem === '', problem, failure, ageMs, report, condition };
    });
  }

  /** Resolves when the peer has responded or has had enough time. A late response serves the next view. */
  async #refresh(id: bigint, urls: readonly string[]): Promise<Contact> {
    const { clock } = this.#parts.member;
    const contact: Contact = this.#contacts.get(id) ?? {
      outcome: { problem: '' },
      endedAt: Number.NEGATIVE_INFINITY,
      respondedAt: undefined,
      pending: undefined,
      failures: 0,
    };
    this.#contacts.set(id, contact);
    const connectedSince = this.#parts.member.connectedSince(id);
    const isFresh =
      clock.now() - contact.endedAt < REPORT_FRESH_MS && connectedSince === contact.connectedSince;
    if (contact.pending === undefined && !isFresh) {
      contact.connectedSince = connectedSince;
      this.#ask(id, urls[contact.failures % urls.length] ?? '', contact);
    }
    const { pending } = contact;
    if (pending === undefined) return contact;
    const hasFailed = contact.outcome.problem !== '';
    const waitMs = pending.since + (hasFailed ? REPORT_RETRY_WAIT_MS : this.#waitLimitMs) - clock.now();
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        timer.cancel();
        pending.waiting.delete(wake);
        resolve();
      };
      const timer = clock.setTimer(Math.max(0, waitMs), wake);
      pending.waiting.add(wake);
    });
    if (contact.pending === pending && !hasFailed) contact.outcome = this.#silence();
    return contact;
  }

  #silence(): Outcome {
    return { problem: `no response in ${this.#waitLimitMs} ms`, failure: 'silent' };
  }

  #ask(id: bigint, server: string, contact: Contact): void {
    const { member, network } = this.#parts;
    const { clock } = member;
    const pending = { since: clock.now(), waiting: new Set<() => void>() };
    contact.pending = pending;
    const isQuoin = network.programOf === undefined || network.programOf(id) === 'quoin';
    const headers = { [CLUSTER_HEADER]: member.options.clusterId.toString(16) };
    const path = isQuoin ? REPORT_PATH : '/version';
    const request = {
      method: 'GET',
      server,
      path,
      headers,
      body: EMPTY_BYTES,
      sharesConnection: true,
    } as const;
    this.#requests.send(request, REPORT_TIMEOUT_FACTOR * this.#waitLimitMs, (response) => {
      const outcome =
        isFailure(response) && response.kind === 'silent'
          ? this.#silence()
          : outcomeOf(id, isQuoin, response);
      Object.assign(contact, { outcome, endedAt: clock.now(), pending: undefined });
      if (outcome.problem === '') contact.respondedAt = clock.now();
      else contact.failures++;
      for (const wake of pending.waiting) wake();
    });
  }
}

function outcomeOf(id: bigint, isQuoin: boolean, response: WholeResponse | Failure): Outcome {
  if (response === RESPONSE_TOO_LARGE) return { problem: 'its report is too large' };
  if (isFailure(response)) return { problem: response.text, failure: response.kind };
  const { status, body, header } = response;
  if (status === 503) {
    const condition = conditionInHeader(header(REPORT_HEADER));
    return { problem: `it is ${condition?.phase ?? 'starting or stopping'}`, condition };
  }
  if (status === 412) return { problem: 'a member of another cluster responds at its peer URL' };
  if (!isQuoin || status !== 200) return { problem: '' };
  try {
    const report = MemberReport.decode(body);
    if (report.status?.header?.memberId === id) return { problem: '', report };
    return { problem: 'another member responds at its peer URL' };
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    return { problem: `its report is malformed: ${error.message}` };
  }
}
