/**
 * One client of a chaos run: a random request, its answer, a pause, the next request, at one member as long as that
 * answers, and then at another. A request without an answer is recorded as unknown: it may have been done, or will be.
 */
import type { KvRequest } from '../../src/sim/check/model.js';
import type { Operation, Outcome } from '../../src/sim/check/record.js';
import { bytesOf, KV_METHODS } from '../../src/sim/workload/kv-call.js';
import type { Session } from '../../src/sim/workload/session.js';
import type { Prng } from '../../src/stdx/index.js';
import { Status } from '../../src/transport/index.js';
import { RawClient, sleep, type UnaryAnswer } from '../harness/index.js';

const CALL_TIMEOUT_MS = 4000;
/** Pause after a call without an answer, so that a dead cluster is not asked thousands of times a second. */
const RETRY_MS = 30;
/** Changes that may be under way unseen while a request is refused. */
const UNSEEN_REVISIONS_MAX = 100;

/** Statuses with which the store itself answers. */
const REFUSALS: ReadonlySet<number> = new Set([
  Status.INVALID_ARGUMENT,
  Status.NOT_FOUND,
  Status.OUT_OF_RANGE,
]);

export interface ChaosClientParts {
  readonly session: Session;
  readonly prng: Prng;
  readonly next: () => KvRequest;
  /** Client addresses of the present members. */
  readonly endpoints: () => readonly string[];
  /** The number of calls by status: for the report. */
  readonly refusals: Map<string, number>;
}

export class ChaosClient {
  readonly #parts: ChaosClientParts;
  readonly #thinkMsMax: number;
  readonly #home: number;
  #endpoint = '';
  #client: RawClient | undefined;
  #stopped = false;

  constructor(parts: ChaosClientParts, home: number, thinkMsMax: number) {
    this.#parts = parts;
    this.#home = home;
    this.#thinkMsMax = thinkMsMax;
  }

  async run(): Promise<void> {
    const { prng, next } = this.#parts;
    this.#moveTo(this.#home);
    while (!this.#stopped) {
      const { outcome } = await ask(this.#client!, next(), this.#parts);
      if (outcome?.kind === 'lost') {
        await sleep(RETRY_MS);
        if (prng.chance(0.5)) this.#moveTo(prng.below(64));
      } else if (prng.chance(0.7)) {
        await sleep(prng.float() * this.#thinkMsMax);
      }
    }
    this.#client?.close();
  }

  stop(): void {
    this.#stopped = true;
  }

  #moveTo(index: number): void {
    const endpoints = this.#parts.endpoints();
    const endpoint = endpoints[index % endpoints.length]!;
    if (endpoint === this.#endpoint) return;
    this.#client?.close();
    this.#endpoint = endpoint;
    this.#client = new RawClient(endpoint);
  }
}

/** Sends one request and records what came of it. */
export async function ask(
  client: RawClient,
  request: KvRequest,
  parts: Pick<ChaosClientParts, 'session' | 'refusals'>,
  timeoutMs: number = CALL_TIMEOUT_MS,
): Promise<Operation> {
  const { session } = parts;
  const operation = session.begin(request);
  const answer = await client.unary(KV_METHODS[request.kind], bytesOf(request), {}, timeoutMs);
  operation.outcome = outcomeOf(answer, parts.refusals);
  if (operation.outcome.kind === 'answered') session.answered(request, answer.body!);
  operation.ceiling = session.seenRevision + UNSEEN_REVISIONS_MAX;
  operation.compactedCeiling = session.compactedCeiling;
  return operation;
}

/** Only what the store itself says about the request counts as a refusal; everything else leaves open what happened. */
function outcomeOf(answer: UnaryAnswer, refusals: Map<string, number>): Outcome {
  const { code, message } = answer;
  if (code === Status.OK) return { kind: 'answered', bytes: answer.body! };
  const said = `${code} ${message.replace(/\d+/g, 'N').slice(0, 70)}`;
  refusals.set(said, (refusals.get(said) ?? 0) + 1);
  if (!REFUSALS.has(code) || !message.startsWith('etcdserver: ')) return { kind: 'lost' };
  return { kind: 'refused', code, message };
}
