/**
 * Checks that permissions are evaluated when a request is applied, not when it is made, so a revocation is
 * immediate.
 */
import { decodeLatin1 } from '../../../base/stdx/index.ts';
import { demand } from '../violation.ts';
import { GUARDED_KEYS } from './guarded-keys.ts';
import type { Truth } from './truth.ts';

/** A span of revisions in which no user had the permission. */
export class Forbidden {
  readonly after: number;
  /** The last of them. */
  last = Number.POSITIVE_INFINITY;

  constructor(after: number) {
    this.after = after;
  }

  endAt(revision: number): void {
    this.last = revision;
  }
}

/** A response that the guest received. */
export interface UserResponse {
  readonly kind: 'read' | 'denied';
  readonly calledMs: number;
  readonly respondedMs: number;
}

interface Allowed {
  readonly fromMs: number;
  toMs: number;
}

/** When the guest had the permission, as the administrator knows it. */
export class RightsRecord {
  readonly forbidden: Forbidden[] = [];
  readonly answers: UserResponse[] = [];
  readonly #allowed: Allowed[] = [];
  /** The periods between an acknowledged revocation and the next grant. */
  readonly #gaps: Allowed[] = [];

  /** A grant was answered. */
  allow(ms: number): void {
    this.#allowed.push({ fromMs: ms, toMs: Number.POSITIVE_INFINITY });
  }

  /** A revocation is sent. */
  disallow(ms: number): void {
    this.#allowed.at(-1)!.toMs = ms;
  }

  /** Records that the permission was gone at this revision, until the next grant. */
  forbid(revision: number, ms: number): void {
    this.forbidden.push(new Forbidden(revision));
    this.#gaps.push({ fromMs: ms, toMs: Number.POSITIVE_INFINITY });
  }

  /** A grant is sent while `revision` is the newest that any client has seen. */
  release(revision: number, ms: number): void {
    this.forbidden.at(-1)?.endAt(revision);
    const gap = this.#gaps.at(-1);
    if (gap !== undefined) gap.toMs = ms;
  }

  check(truth: Truth): void {
    for (const period of this.forbidden) checkPeriod(truth, period);
    for (const response of this.answers) {
      const periods = response.kind === 'read' ? this.#gaps : this.#allowed;
      const within = periods.find(
        ({ fromMs, toMs }) => response.calledMs > fromMs && response.respondedMs < toMs,
      );
      demand(within === undefined, () =>
        response.kind === 'read'
          ? `the guest read at ${response.calledMs}, though it had no right to since ${within!.fromMs}`
          : `the guest was denied at ${response.calledMs}, though it had the right since ${within!.fromMs}`,
      );
    }
  }
}

function checkPeriod(truth: Truth, { after, last }: Forbidden): void {
  for (let revision = after + 1; revision <= Math.min(last, truth.revision); revision++) {
    for (const { isDelete, kv } of truth.events[revision]!) {
      const name = decodeLatin1(kv.key);
      demand(
        isDelete || !name.startsWith(GUARDED_KEYS),
        () => `${name} was put at revision ${revision}, though the right to it was gone at ${after}`,
      );
    }
  }
}
