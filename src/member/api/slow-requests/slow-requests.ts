/** Explains slow calls for the log, and keeps a sample of the recent ones for the inspection service. */
import { durationText } from '../../../base/platform/index.ts';
import { decodeLossless, EMPTY_BYTES, printable } from '../../../base/stdx/index.ts';
import type { ServerCall, SlowCallObserver, TimedCall } from '../../../rpc/transport/index.ts';
import type { SlowRequest } from '../../../rpc/wire/index.ts';
import type { ApiContext } from '../v3/context.ts';
import { type BreakdownMember, intervalsOf, marksOf, totalsOf } from './breakdown.ts';

/** The list is part of each report to another member, so it is short. */
const KEPT_MAX = 32;
const KEPT_MS = 15 * 60_000;

/** Explaining must not worsen an overload, so only this many calls are examined per second, and fewer of one connection. */
const EXAMINED_MAX = 32;
const EXAMINED_PER_CONNECTION_MAX = 2;
const PERIOD_MS = 1000;

/** Shorter steps are left out. */
const STEP_MS_MIN = 0.5;

export interface SlowRequestsParts {
  readonly member: BreakdownMember & Pick<ApiContext['member'], 'clock'>;
  readonly userOf: (call: ServerCall) => string | undefined;
}

export class SlowRequests implements SlowCallObserver {
  readonly #parts: SlowRequestsParts;
  #kept: { readonly at: number; readonly request: SlowRequest }[] = [];
  #periodBegan = Number.NEGATIVE_INFINITY;
  #examined = 0;
  readonly #examinedByAddress = new Map<string, number>();

  constructor(parts: SlowRequestsParts) {
    this.#parts = parts;
  }

  /** Oldest first. */
  get recent(): SlowRequest[] {
    const now = this.#parts.member.clock.now();
    this.#kept = this.#kept.filter(({ at }) => now - at < KEPT_MS);
    return this.#kept.map(({ request }) => request);
  }

  note(call: TimedCall, code: number, now: number): void {
    // Inspection yields to clients and waits for silent peers, so it is slow by design.
    if (call.path.startsWith('/quoinpb.') || !this.#mayExamine(call.remoteAddress, now)) return;
    const request = { ...this.#describe(call, now), code };
    // Waiting for a lock is the purpose of such a call.
    if (request.steps[0]?.step === 'lock') return;
    if (this.#kept.push({ at: now, request }) > KEPT_MAX) this.#evict();
  }

  fieldsOf(call: TimedCall, now: number): Readonly<Record<string, unknown>> {
    const { user, key, steps, traceId } = this.#describe(call, now);
    return {
      ...(user !== '' && { user }),
      ...(key.length > 0 && { key: printable(decodeLossless(key)) }),
      'slowest-step': steps[0]?.step,
      steps: steps.map(({ step, microseconds }) => `${step} ${durationText(microseconds / 1000)}`).join(', '),
      ...(traceId !== '' && { 'trace-id': traceId }),
    };
  }

  #describe(call: TimedCall, now: number): Omit<SlowRequest, 'code'> {
    const { member, userOf } = this.#parts;
    const totals = totalsOf(intervalsOf(member, call, call.dispatchedAt, now));
    const key = marksOf(call).find(({ phase }) => phase === 'read')?.detail as Uint8Array | undefined;
    return {
      wallTimeMs: Math.round(member.clock.wallTime()),
      method: call.path,
      address: call.remoteAddress,
      user: userOf(call) ?? '',
      microseconds: Math.round(1000 * totals.reduce((sum, [, ms]) => sum + ms, 0)),
      steps: totals
        .filter(([, ms], at) => at === 0 || ms >= STEP_MS_MIN)
        .map(([step, ms]) => ({ step, microseconds: Math.round(ms * 1000) })),
      key: key ?? EMPTY_BYTES,
      traceId: call.trace?.id ?? '',
    };
  }

  #mayExamine(address: string, now: number): boolean {
    if (now - this.#periodBegan >= PERIOD_MS) {
      this.#periodBegan = now;
      this.#examined = 0;
      this.#examinedByAddress.clear();
    }
    if (this.#examined === EXAMINED_MAX) return false;
    const count = this.#examinedByAddress.get(address) ?? 0;
    if (count === EXAMINED_PER_CONNECTION_MAX) return false;
    this.#examinedByAddress.set(address, count + 1);
    this.#examined++;
    return true;
  }

  /** Drops the oldest request of the client that has most, so that one client cannot displace the others. */
  #evict(): void {
    const clients = this.#kept.map(
      ({ request }) => `${request.user} ${request.address.replace(/:\d+$/, '')}`,
    );
    const counts = clients.map((client) => clients.filter((other) => other === client).length);
    this.#kept.splice(counts.indexOf(Math.max(...counts)), 1);
  }
}
