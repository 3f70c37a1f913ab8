/**
 * The members of the cluster. Changed only by committed entries, so that they are the same on every member at the same
 * index; kept in the backend with them.
 */
import { assert, must } from '../../base/stdx/index.ts';
import type { Member } from './member.ts';

export class Cluster {
  readonly #members = new Map<bigint, Member>();
  readonly #removed = new Set<bigint>();
  /** The result of {@link list} until the next change. */
  #sorted: readonly Member[] | undefined;

  /** Fails an assertion for an id that is in use or was: ids are never used twice. */
  add(member: Member): void {
    assert(!this.#members.has(member.id), 'a member id is added once');
    assert(!this.#removed.has(member.id), 'a removed member never comes back');
    this.#members.set(member.id, member);
    this.#sorted = undefined;
  }

  copy(): Cluster {
    const copy = new Cluster();
    for (const member of this.#members.values()) copy.add(member);
    for (const id of this.#removed) copy.remove(id);
    return copy;
  }

  /** Removes all members before another state is loaded. */
  clear(): void {
    this.#members.clear();
    this.#removed.clear();
    this.#sorted = undefined;
  }

  /** Replaces what is known of a member. */
  update(member: Member): void {
    assert(this.#members.has(member.id), 'only a member can be updated');
    this.#members.set(member.id, member);
    this.#sorted = undefined;
  }

  /** Replaces some of what is known of a member. */
  amend(id: bigint, changed: Partial<Omit<Member, 'id'>>): void {
    this.update({ ...must(this.#members.get(id), 'only a member can be amended'), ...changed });
  }

  remove(id: bigint): void {
    this.#members.delete(id);
    this.#removed.add(id);
    this.#sorted = undefined;
  }

  get(id: bigint): Member | undefined {
    return this.#members.get(id);
  }

  /** True for a member, and for one that was removed. */
  knows(id: bigint): boolean {
    return this.#members.has(id) || this.#removed.has(id);
  }

  isRemoved(id: bigint): boolean {
    return this.#removed.has(id);
  }

  /** By ascending id, as etcd lists them. */
  list(): readonly Member[] {
    this.#sorted ??= [...this.#members.values()].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
    return this.#sorted;
  }

  /** Voters, by ascending id. */
  voters(): Member[] {
    return this.list().filter((member) => !member.isLearner);
  }

  /** Learners, which get the log but do not vote, by ascending id. */
  learners(): Member[] {
    return this.list().filter((member) => member.isLearner);
  }

  removedIds(): bigint[] {
    return [...this.#removed];
  }
}
