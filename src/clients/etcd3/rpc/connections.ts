/** Calls by name, to the servers or to what stands in for them. */
import type { Engine } from '../../client/index.ts';
import { type CallOptions, type CallOptionsFactory, mergeCallOptions } from '../call-options.ts';
import { ClientClosedError, errorOf, GRPCDeadlineExceededError } from '../errors.ts';
import type { IOptions, IPolicy } from '../options.ts';
import type { CallContext, ServiceName } from './calls.ts';
import { type IDuplexStream, MessageChannel } from './message-channel.ts';
import { methodOf } from './methods.ts';
import { plainOf, recordOf } from './plain-messages.ts';

/** Something that executes calls: a client or a mock. */
export interface ICallable<_T = unknown> {
  exec<R>(service: ServiceName, method: string, params: unknown, options?: CallOptions): Promise<R>;
  stream?(service: ServiceName, method: string, options?: CallOptions): IDuplexStream<unknown, unknown>;
}

export class Connections implements ICallable {
  readonly engine: Engine;
  readonly #defaults: CallOptionsFactory | undefined;
  readonly #policy: IPolicy | undefined;
  #mock: Partial<ICallable> | undefined;

  constructor(engine: Engine, { defaultCallOptions, faultHandling }: Omit<IOptions, 'hosts'>) {
    this.engine = engine;
    this.#defaults = defaultCallOptions;
    this.#policy = faultHandling?.global;
  }

  get isMocked(): boolean {
    return this.#mock !== undefined;
  }

  mock(callable: Partial<ICallable>): void {
    this.#mock = callable;
  }

  unmock(): void {
    this.#mock = undefined;
  }

  async exec<R>(service: ServiceName, method: string, params: unknown, options?: CallOptions): Promise<R> {
    if (this.#mock?.exec !== undefined) return this.#mock.exec(service, method, params);
    const call = () => this.#call<R>(service, method, params, options);
    return this.#policy === undefined ? call() : this.#policy.execute(call);
  }

  async #call<R>(service: ServiceName, method: string, params: unknown, options?: CallOptions): Promise<R> {
    if (this.engine.isClosed) throw new ClientClosedError(service);
    const known = methodOf(service, method);
    const context = { service, method, params, isStream: false } as CallContext;
    const timeoutMs = this.#timeoutOf(mergeCallOptions(options, this.#defaults, context));
    const request = known.request.toBytes(recordOf(known.request, params));
    try {
      return await this.engine.unary(
        known,
        request,
        (message, start, end) => plainOf(known.answer, known.answer.decode(message, start, end)) as R,
        { timeoutMs },
      );
    } catch (error) {
      throw errorOf(error, service);
    }
  }

  stream(service: ServiceName, method: string, options?: CallOptions): IDuplexStream<unknown, unknown> {
    if (this.#mock?.stream !== undefined) return this.#mock.stream(service, method, options);
    if (this.engine.isClosed) throw new ClientClosedError(service);
    const context = { service, method, isStream: true } as CallContext;
    const timeoutMs = this.#timeoutOf(mergeCallOptions(options, this.#defaults, context));
    return new MessageChannel(this.engine, service, methodOf(service, method), timeoutMs);
  }

  /** The time until the deadline. */
  #timeoutOf({ deadline }: CallOptions): number | undefined {
    if (deadline === undefined) return undefined;
    const leftMs = Number(deadline) - this.engine.ports.clock.wallTime();
    if (leftMs > 0) return leftMs;
    throw new GRPCDeadlineExceededError('4 DEADLINE_EXCEEDED: Deadline exceeded');
  }
}
