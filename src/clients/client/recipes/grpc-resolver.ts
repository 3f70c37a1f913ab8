/** A name resolver for `@grpc/grpc-js` that follows a service's instances. The program passes in its own copy of the package. */
import { Status } from '../../../base/stdx/index.ts';
import { OptionRules } from '../checks/options.ts';
import { checkValue, FUNCTION, rule, STRING } from '../checks/values.ts';
import type { Follow } from '../watch/follow.ts';
import type { Instance, ServiceRegistry } from './services.ts';

/** The part of `@grpc/grpc-js` (1.10 or newer) that the resolver needs. Pass the whole module. */
export interface GrpcModule {
  readonly Metadata: new () => unknown;
  readonly experimental: { registerResolver(scheme: string, resolver: never): void };
}

interface Endpoint {
  readonly addresses: readonly ({ host: string; port: number } | { path: string })[];
}

/** grpc-js changed its listener from an object to a function in 1.14. */
type Listener =
  | ((endpoints: object, attributes: object, serviceConfig: null, note: string) => unknown)
  | {
      onSuccessfulResolution(
        endpoints: Endpoint[],
        config: null,
        error: null,
        selector: null,
        attributes: object,
      ): void;
      onError(status: object): void;
    };

interface Registries {
  service(name: string): ServiceRegistry;
}

const GRPC = rule('the module @grpc/grpc-js', (value) =>
  FUNCTION.accepts(Object(value).experimental?.registerResolver),
);
const CLIENT = rule('a client or a namespace', (value) => FUNCTION.accepts(Object(value).service));
const OPTIONS = new OptionRules({ scheme: STRING }, ['scheme', 'prefix']);

/**
 * Lets gRPC clients connect to `etcd:///SERVICE`. They then use the addresses that are registered for that service, and follow
 * their changes. While the cluster cannot be reached, they keep the last addresses.
 */
export function registerGrpcResolver(
  grpc: GrpcModule,
  client: Registries,
  options: { /** Default: `etcd`. */ readonly scheme?: string | undefined } = {},
): void {
  checkValue('registerGrpcResolver: the first argument', grpc, GRPC);
  checkValue('registerGrpcResolver: the second argument', client, CLIENT);
  OPTIONS.check('registerGrpcResolver', options, undefined);
  class Resolver extends ServiceResolver {
    constructor(target: { readonly path: string }, listener: Listener) {
      super(grpc, client.service(target.path), target.path, listener);
    }

    static getDefaultAuthority(target: { readonly path: string }): string {
      // It must be a valid host name.
      return target.path.slice(target.path.lastIndexOf('/') + 1).replace(/[^\w.-]/g, '-');
    }
  }
  grpc.experimental.registerResolver(options.scheme ?? 'etcd', Resolver as never);
}

class ServiceResolver {
  readonly #grpc: GrpcModule;
  readonly #registry: ServiceRegistry;
  readonly #name: string;
  readonly #listener: Listener;
  /** Undefined while the channel is idle. */
  #following: AbortController | undefined;
  #instances: Follow<Instance> | undefined;

  constructor(grpc: GrpcModule, registry: ServiceRegistry, name: string, listener: Listener) {
    this.#grpc = grpc;
    this.#registry = registry;
    this.#name = name;
    this.#listener = listener;
  }

  /** Also called whenever a connection fails. The channel has the latest list by then, and repeating it would loop. */
  updateResolution(): void {
    if (this.#following === undefined) void this.#follow();
  }

  /** Called when the channel is closed or becomes idle. An idle channel uses the resolver again later. */
  destroy(): void {
    this.#following?.abort();
    this.#following = undefined;
    this.#instances = undefined;
  }

  async #follow(): Promise<void> {
    this.#following = new AbortController();
    const { signal } = this.#following;
    try {
      const instances = await this.#registry.discover({ signal });
      if (signal.aborted) return;
      this.#instances = instances;
      instances.on('change', () => this.#report());
      instances.on('end', () => void (signal.aborted || this.destroy()));
      this.#report();
    } catch (error) {
      if (signal.aborted) return;
      this.destroy();
      this.#fail((error as Error).message);
    }
  }

  #report(): void {
    if (this.#instances === undefined) return;
    const endpoints = [...this.#instances.values()].flatMap(({ address }) => endpointsOf(address));
    const note = `${endpoints.length} instances of ${this.#name} are registered`;
    const listener = this.#listener;
    if (typeof listener === 'function') listener({ ok: true, value: endpoints }, {}, null, note);
    else listener.onSuccessfulResolution(endpoints, null, null, null, {});
    // An empty list only drops the connections. The error makes calls fail instead of wait.
    if (endpoints.length === 0) this.#fail(note);
  }

  #fail(problem: string): void {
    const details = `the service ${this.#name} cannot be resolved: ${problem}`;
    const error = { code: Status.UNAVAILABLE, details, metadata: new this.#grpc.Metadata() };
    const listener = this.#listener;
    if (typeof listener === 'function') listener({ ok: false, error }, {}, null, '');
    else listener.onError(error);
  }
}

/** An instance whose address gRPC cannot use must not take the others down. */
function endpointsOf(address: string): Endpoint[] {
  const path = /^unix:(?:\/\/)?(.+)$/.exec(address)?.[1];
  if (path !== undefined) return [{ addresses: [{ path }] }];
  const [, bracketed, plain, port] = /^(?:\w+:\/\/)?(?:\[(.+)\]|([^:/]+)):(\d+)\/?$/.exec(address) ?? [];
  return port === undefined ? [] : [{ addresses: [{ host: (bracketed ?? plain)!, port: Number(port) }] }];
}
