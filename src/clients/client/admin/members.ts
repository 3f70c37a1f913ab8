/** The members of the cluster. */
import { Status } from '../../../base/stdx/index.ts';
import type { Member } from '../../../rpc/wire/index.ts';
import { OptionRules, type Warn } from '../checks/options.ts';
import { BOOLEAN, checkValue, ID } from '../checks/values.ts';
import { CALL_RULES, type CallOptions } from '../engine/call-options.ts';
import { EtcdError } from '../errors.ts';
import { serializable } from '../json.ts';
import type { Rpcs } from '../rpc/rpc.ts';

const ADD_OPTIONS = new OptionRules({ ...CALL_RULES, isLearner: BOOLEAN }, [
  'isLearner',
  'learner',
  'asLearner',
  'voter',
]);

/** The members of the cluster. */
export class Members {
  readonly #rpc: Rpcs;
  readonly #warn: Warn | undefined;

  /** @internal */
  constructor(rpc: Rpcs, warn: Warn | undefined) {
    this.#warn = warn;
    this.#rpc = rpc;
  }

  async list(options?: CallOptions): Promise<readonly Member[]> {
    return (await this.#rpc.cluster.memberList({ linearizable: true }, options)).members.map(serializable);
  }

  /** Adds a member to the cluster; start it afterwards. A learner has no vote until it is promoted. */
  async add(
    peerUrls: readonly string[],
    given: CallOptions & { readonly isLearner?: boolean | undefined } = {},
  ): Promise<Member> {
    ADD_OPTIONS.check('members.add', given, this.#warn);
    const { isLearner = false, ...options } = given;
    const { member } = await this.#rpc.cluster.memberAdd({ peerUrls, isLearner }, options);
    if (member === undefined) throw new EtcdError(Status.INTERNAL, 'the response contains no member');
    return serializable(member);
  }

  /** Turns a learner into a voting member. */
  async promote(id: bigint, options?: CallOptions): Promise<void> {
    checkValue('the member id', id, ID);
    await this.#rpc.cluster.memberPromote({ id }, options);
  }

  /** Changes a member's peer URLs. */
  async update(id: bigint, peerUrls: readonly string[], options?: CallOptions): Promise<void> {
    checkValue('the member id', id, ID);
    await this.#rpc.cluster.memberUpdate({ id, peerUrls }, options);
  }

  async remove(id: bigint, options?: CallOptions): Promise<void> {
    checkValue('the member id', id, ID);
    await this.#rpc.cluster.memberRemove({ id }, options);
  }
}
