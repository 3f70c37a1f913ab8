/** Numbers the lines of the audit log, and passes them on in batches. It outlives each opening of the member. */
import type { Clock, Timer } from '../../base/platform/index.ts';
import { Coverage } from './accesses.ts';
import { Denials } from './denials.ts';
import { textField } from './fields.ts';
import { CHUNK_LENGTH, FLUSH_MS, PENDING_LENGTH_MAX } from './limits.ts';
import type { Outcome } from './outcome.ts';

export interface AuditLogParts {
  /** The member's name. */
  readonly member: string;
  /** The prefixes whose reads are recorded. */
  readonly reads: readonly Uint8Array[];
  readonly clock: Clock;
  /** Formats a time of day as RFC 3339 does. */
  timeText(wallTime: number): string;
  /** Takes texts of whole lines. It never waits, and may drop some, for which it writes a {@link AuditLog.gapLine}. */
  write(chunks: readonly string[]): void;
}

export interface Caller {
  readonly user: string | undefined;
  readonly address: string;
  readonly certificateName?: string | undefined;
  /** Undefined for gRPC. */
  readonly via?: string | undefined;
}

export class AuditLog {
  readonly coverage: Coverage;
  /** The calls that will get a line when they end. */
  openActions = 0;
  readonly #parts: AuditLogParts;
  readonly #member: string;
  readonly #denials: Denials;
  #sequence = 0;
  #chunks: string[] = [];
  #chunk = '';
  #pendingLength = 0;
  #timer: Timer | undefined;
  #caller: (Caller & { readonly text: string }) | undefined;
  #time = { at: Number.NaN, text: '' };

  constructor(parts: AuditLogParts) {
    this.#parts = parts;
    this.#member = textField('member', parts.member);
    this.coverage = new Coverage(parts.reads);
    this.#denials = new Denials(parts.clock, (fields) => this.#add(fields));
  }

  /** The lines so far, including those that were dropped. */
  get lineCount(): number {
    return this.#sequence;
  }

  /** `subject` and `result` are further fields. */
  record(caller: Caller, operation: string, subject: string, outcome: Outcome, result = ''): void {
    const { user, address, certificateName } = caller;
    // A request is validated before its caller is, so a failure needs no credentials either.
    const isAnonymous = operation === 'Authenticate' || (user === undefined && !certificateName);
    const hasNoEffect = outcome === 'failed' || (outcome === 'unknown' && operation === 'Authenticate');
    const isRefusal = outcome === 'denied' || (isAnonymous && hasNoEffect);
    if (isRefusal && !this.#denials.admit(address, user, operation, outcome)) return;
    this.#add(
      `${this.#callerText(caller)},"operation":"${operation}"${subject},"outcome":"${outcome}"${result}`,
    );
  }

  /** Most lines have the same caller as the line before. */
  #callerText(caller: Caller): string {
    const { user, address, certificateName, via } = caller;
    const last = this.#caller;
    if (
      last?.address === address &&
      last.user === user &&
      last.certificateName === certificateName &&
      last.via === via
    )
      return last.text;
    const text =
      textField('user', user) +
      textField('certificate', certificateName) +
      textField('address', address) +
      textField('via', via);
    this.#caller = { user, address, certificateName, via, text };
    return text;
  }

  /** The line that stands for dropped ones. */
  gapLine(count: number): string {
    return `{"time":"${this.#timeText()}"${this.#member},"operation":"gap","count":${count}}\n`;
  }

  /** Passes on everything, including the summaries that are not due yet. Calls that are still open count as a gap. */
  finish(): void {
    this.#denials.endPeriod();
    if (this.openActions > 0) this.#chunk += this.gapLine(this.openActions);
    this.#flush();
  }

  #timeText(): string {
    const at = this.#parts.clock.wallTime();
    if (at !== this.#time.at) this.#time = { at, text: this.#parts.timeText(at) };
    return this.#time.text;
  }

  #add(fields: string): void {
    const line = `{"time":"${this.#timeText()}","seq":${++this.#sequence}${this.#member}${fields}}\n`;
    if (this.#chunk.length + line.length > CHUNK_LENGTH) this.#endChunk();
    this.#chunk += line;
    this.#pendingLength += line.length;
    if (this.#pendingLength >= PENDING_LENGTH_MAX) this.#flush();
    else this.#timer ??= this.#parts.clock.setTimer(FLUSH_MS, () => this.#flush());
  }

  #endChunk(): void {
    if (this.#chunk !== '') this.#chunks.push(this.#chunk);
    this.#chunk = '';
  }

  #flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#endChunk();
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#pendingLength = 0;
    this.#parts.write(chunks);
  }
}
