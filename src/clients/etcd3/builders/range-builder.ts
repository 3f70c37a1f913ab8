/** The common part of reads of one key and of many. */
import type { CallOptions } from '../call-options.ts';
import type { KeyPrefix } from '../key-prefix.ts';
import type { IRangeRequest, IRangeResponse, IRequestOp } from '../messages/kv.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import type { IOperation } from './operation.ts';
import { Thenable } from './thenable.ts';

export abstract class RangeBuilder<T> extends Thenable<T> implements IOperation {
  protected readonly kv: KVClient;
  protected readonly namespace: KeyPrefix;
  protected request: IRangeRequest = {};
  protected callOptions: CallOptions | undefined;

  constructor(kv: KVClient, namespace: KeyPrefix) {
    super();
    this.kv = kv;
    this.namespace = namespace;
  }

  /** Reads the state at this revision. */
  revision(rev: number | string): this {
    this.request.revision = rev;
    return this;
  }

  /** Lets the member answer from its own state, which may be stale. */
  serializable(serializable: boolean): this {
    this.request.serializable = serializable;
    return this;
  }

  minModRevision(minModRevision: number | string): this {
    this.request.min_mod_revision = minModRevision;
    return this;
  }

  maxModRevision(maxModRevision: number | string): this {
    this.request.max_mod_revision = maxModRevision;
    return this;
  }

  minCreateRevision(minCreateRevision: number | string): this {
    this.request.min_create_revision = minCreateRevision;
    return this;
  }

  maxCreateRevision(maxCreateRevision: number | string): this {
    this.request.max_create_revision = maxCreateRevision;
    return this;
  }

  options(options: CallOptions | undefined): this {
    this.callOptions = options;
    return this;
  }

  async op(): Promise<IRequestOp> {
    return { request_range: this.namespace.apply(this.request) };
  }

  /** Resolves with etcd's raw response. */
  exec(): Promise<IRangeResponse> {
    return this.run();
  }

  protected run(more: IRangeRequest = {}): Promise<IRangeResponse> {
    return this.kv.range(this.namespace.apply({ ...this.request, ...more }), this.callOptions);
  }
}
