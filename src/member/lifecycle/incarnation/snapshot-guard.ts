/**
 * A snapshot replaces a database without any comparison of logs. If the leader has a cluster incarnation and this
 * member's data has none, the data may be that of the real cluster, and the leader's that of one which formed while the
 * volumes were not mounted.
 */
import { ContradictionError, type Member } from '../../server/index.ts';
import type { Shared } from '../ports.ts';
import { isJustRestored } from './restored-state.ts';

export class SnapshotGuard {
  readonly #member: Member;
  readonly #shared: Pick<Shared, 'incarnation' | 'files' | 'pruner' | 'clock' | 'sink' | 'closing'>;
  #state: 'unchecked' | 'checking' | 'admitted' = 'unchecked';

  constructor(member: Member, shared: Shared) {
    this.#member = member;
    this.#shared = shared;
  }

  admits(leader: bigint, leaderIncarnation: string | undefined): boolean {
    const { machine, options, isReady, storageChecks } = this.#member;
    const hasServed = (machine.cluster.get(options.memberId)?.clientUrls.length ?? 0) > 0;
    const isInDoubt =
      this.#shared.incarnation.id === undefined && leaderIncarnation !== undefined && !isReady;
    const hasOwnData = hasServed || isJustRestored(this.#member);
    if (!isInDoubt || !hasOwnData || machine.store.revision === 1 || this.#state === 'admitted') return true;
    if (this.#state === 'checking') return false;
    this.#state = 'checking';
    storageChecks.comparison.compareWith(leader, (isEqual) => {
      if (this.#member.isStopped) return;
      if (isEqual === true) this.#state = 'admitted';
      else if (isEqual === undefined) this.#keepDatabase(leaderIncarnation);
      else
        this.#member.fail(
          new ContradictionError(
            `the keys of this member differ from those that the leader's cluster (incarnation ${leaderIncarnation}) had at the same revision`,
            leaderIncarnation,
          ),
        );
    });
    return false;
  }

  /** The leader has compacted this member's revision. Unknown is not different, so the member follows, but keeps what it had. */
  #keepDatabase(leaderIncarnation: string): void {
    const { files, pruner, clock, sink, closing } = this.#shared;
    const { machine, options } = this.#member;
    const keep = async (): Promise<void> => {
      const name = await files.copies?.create({
        reason: `a snapshot from cluster incarnation ${leaderIncarnation} has replaced this data, which may belong to a separate cluster with the same cluster ID`,
        wallTime: clock.wallTime(),
        clusterId: options.clusterId.toString(16),
        memberId: options.memberId.toString(16),
        index: machine.appliedIndex,
        term: machine.appliedTerm,
      });
      if (name !== undefined) await files.copies?.keepDatabase(name);
      await pruner?.list();
      this.#state = 'admitted';
    };
    const keeping = keep().catch((error: Error) => {
      sink.log('warn', 'a snapshot must wait until the database can be kept as a copy', {
        error: error.message,
        detail:
          "the member preserves its database in copies/ before the leader's snapshot replaces it, because the data may belong to a separate cluster",
        remedy: 'check the free disk space and the permissions of the data directory',
      });
      this.#state = 'unchecked';
    });
    closing.add(() => keeping);
  }
}
