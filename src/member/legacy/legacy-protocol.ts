/** The entry and snapshot formats of release 0.1, as a plug-in for `bootstrapMember`. */
import { encodeConfChange } from '../../raft/index.js';
import { Member } from '../../rpc/wire/index.js';
import type { ClusterProtocol, EntryFormat, LegacyProtocol, LegacyProtocolParts } from '../server/index.js';
import { PromotionJudge } from './log/promotion-judge.js';
import { QuoinEntries } from './log/quoin-entries.js';
import { ChangingEntries } from './migration/changing-entries.js';
import { changingSnapshots } from './migration/changing-snapshots.js';
import { isProtocolChange, LegacyTranscoder } from './migration/legacy-transcoder.js';
import { usesLegacyProtocol } from './migration/protocol-probe.js';
import { QUOIN_SNAPSHOTS } from './snapshot/quoin-snapshots.js';

/** The protocol exactly as release 0.1 runs it. It cannot migrate; `npm run sim -- --legacy` simulates it. */
export const FROZEN_LEGACY_PROTOCOL: LegacyProtocol = {
  isUsedAt: async () => true,
  encodeFounder: (member) => {
    const changes = [{ type: 'add-voter', nodeId: member.id }] as const;
    return encodeConfChange({ transition: 'auto', changes, context: Member.toBytes(member) }, true);
  },
  formatOf: () => new QuoinEntries(),
  open: ({ node, machine, strictReconfigCheck }) => {
    const judge = new PromotionJudge(node, machine, strictReconfigCheck);
    const transcoder = { transcode: judge.judge.bind(judge) };
    return { entries: new QuoinEntries(), snapshots: QUOIN_SNAPSHOTS, transcoder };
  },
};

/** The protocol as a server runs it: the cluster can migrate to etcd's protocol while it serves. */
export const LEGACY_PROTOCOL: LegacyProtocol = {
  isUsedAt: usesLegacyProtocol,
  encodeFounder: FROZEN_LEGACY_PROTOCOL.encodeFounder,
  formatOf: (committed, { protocol }, etcd) => {
    const changedAt = committed.find(isProtocolChange)?.index ?? protocol.changedAt;
    return new ChangingEntries({ usesEtcdFormat: changedAt > 0, changedAt }, new QuoinEntries(), etcd);
  },
  open: openMigrating,
};

function openMigrating({
  node,
  machine,
  strictReconfigCheck,
  etcdFor,
}: LegacyProtocolParts): ClusterProtocol {
  const { protocol, auth } = machine;
  const quoin = new QuoinEntries();
  const own = etcdFor(node.id);
  const formats = new Map([[node.id, own.entries]]);
  const etcdOf = (member: bigint): EntryFormat => {
    const format = formats.get(member) ?? etcdFor(member).entries;
    formats.set(member, format);
    return format;
  };
  const transcoder = new LegacyTranscoder({ node, protocol, auth, quoin, etcdOf });
  const judge = new PromotionJudge(node, machine, strictReconfigCheck);
  return {
    entries: new ChangingEntries(protocol, quoin, own.entries),
    snapshots: changingSnapshots(own.snapshots),
    transcoder: {
      transcode: (entries, proposer) => transcoder.fit(entries, proposer) ?? judge.judge(entries),
    },
  };
}
