/** The protocol of a cluster of Quoin's own, whose members can go over to etcd's while they run. */
import type { RaftNode } from '../../raft/index.js';
import { QuoinEntries } from '../log/quoin-entries.js';
import type { ClusterProtocol } from '../protocol.js';
import { QUOIN_SNAPSHOTS } from '../snapshot/quoin-snapshots.js';
import { ChangingEntries } from './changing-entries.js';
import { changingSnapshots } from './changing-snapshots.js';
import { ProposalWords, type ProposalWordsParts } from './proposal-words.js';

/** `etcdFor` makes etcd's protocol as a member speaks it. */
export function changingProtocol(
  { protocol, auth }: Pick<ProposalWordsParts, 'protocol' | 'auth'>,
  node: RaftNode,
  etcdFor: (member: bigint) => ClusterProtocol,
): ClusterProtocol {
  const quoin = new QuoinEntries();
  const own = etcdFor(node.id);
  const others = new Map([[node.id, own.entries]]);
  const etcdOf = (member: bigint) => {
    const known = others.get(member) ?? etcdFor(member).entries;
    others.set(member, known);
    return known;
  };
  return {
    entries: new ChangingEntries(protocol, quoin, own.entries),
    snapshots: changingSnapshots(own.snapshots ?? QUOIN_SNAPSHOTS),
    words: new ProposalWords({ node, protocol, auth, quoin, etcdOf }),
  };
}
