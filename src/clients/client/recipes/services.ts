/** Service discovery with the keys and values of Go's `naming/endpoints`: `SERVICE/ADDRESS` holds `{"Op":0,"Addr":...}`. */
import { OptionRules } from '../checks/options.ts';
import { ANYTHING, checkValue, isObject, rule } from '../checks/values.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { type Codec, json } from '../keys/codec.ts';
import type { Entry } from '../keys/entry.ts';
import { Keyspace } from '../keys/keyspace.ts';
import type { FollowOptions } from '../keys/options.ts';
import type { Follow } from '../watch/follow.ts';
import type { Place } from './locks.ts';
import type { RegisterOptions, Registration } from './registration.ts';
import { below } from './waiting-line.ts';

/** One running copy of a service. */
export interface Instance<Metadata = unknown> {
  /** Where it is reached: `host:port` for gRPC, or any other text that its callers understand. */
  readonly address: string;
  /** Any JSON value, such as a version or a zone. */
  readonly metadata?: Metadata | undefined;
}

interface Stored {
  readonly Op?: number;
  readonly Addr?: unknown;
  readonly Metadata?: unknown;
}

const ADDRESS = rule('a string that is not empty', (value) => typeof value === 'string' && value !== '');
const INSTANCE = rule('an object with an address', isObject);
const FIELDS = new OptionRules({ address: ADDRESS, metadata: ANYTHING }, ['ttl', 'lease']);

function codecOfInstances<M>(place: Place): Codec<Instance<M>> {
  const stored = json<Stored | null>();
  return {
    encode(instance) {
      checkInstance(instance, place);
      return stored.encode({ Op: 0, Addr: instance.address, Metadata: instance.metadata ?? null });
    },
    decode(bytes) {
      const { Addr, Metadata } = (stored.decode(bytes) as Stored | null) ?? {};
      checkValue('Addr', Addr, ADDRESS);
      const address = Addr as string;
      return Metadata === null || Metadata === undefined ? { address } : { address, metadata: Metadata as M };
    },
  };
}

function checkInstance(instance: Instance, { context }: Place): void {
  checkValue('the instance', instance, INSTANCE);
  checkValue("the instance's address", instance.address, ADDRESS);
  FIELDS.check('an instance', instance, context.engine.ports.warn);
}

/** The keys of the service `api/v2` are below `api` too. A slash that is part of the instance's address does not nest. */
function isOwn(entry: Entry<Instance>): boolean {
  return !entry.key.includes('/') || (entry.error === undefined && entry.value.address === entry.key);
}

/** The instances of one service. Compatible with Go's `naming/endpoints` and its gRPC resolver. */
export class ServiceRegistry<Metadata = unknown> {
  readonly #place: Place;
  readonly #instances: Keyspace<Instance<Metadata>>;

  /** @internal */
  constructor(place: Place) {
    this.#place = place;
    this.#instances = new Keyspace(place.context, below(place.name, ''), codecOfInstances(place));
  }

  /** Announces an instance until the result is closed. The client announces it again whenever its lease is lost. */
  async register(
    instance: Instance<Metadata>,
    options?: RegisterOptions,
  ): Promise<Registration<Instance<Metadata>>> {
    checkInstance(instance, this.#place);
    return await this.#instances.register(instance.address, instance, options);
  }

  /** The instances that are registered now. A key whose value is not an instance is left out. */
  async list(options?: CallOptions): Promise<Instance<Metadata>[]> {
    const entries = await this.#instances.list(options).toArray();
    return entries.filter((entry) => entry.error === undefined && isOwn(entry)).map(({ value }) => value);
  }

  /** A local map of the instances that the client keeps up to date. */
  discover(options?: FollowOptions): Promise<Follow<Instance<Metadata>>> {
    return this.#instances.followOnly(isOwn, options);
  }
}
