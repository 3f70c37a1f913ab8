/** Breaches that only members who speak as etcd's do can commit: between them, in their log, and in their states. */
import type { ClusterMutant } from './cluster-mutants.ts';

export const ETCD_MUTANTS: readonly ClusterMutant[] = [
  {
    name: 'a stream that replaces another loses the last messages without a word',
    patches: [
      {
        file: 'member/peer/etcd/etcd-link',
        find: 'if (replaced !== undefined)',
        replace: 'if (false)',
      },
    ],
    scenarios: 'detours',
  },
  {
    name: 'a removed member gets responses',
    patches: [
      {
        file: 'member/peer/etcd/admission',
        find: 'denial !== undefined || !members.isRemoved(from)',
        replace: 'true',
      },
      {
        file: 'member/peer/etcd/etcd-links',
        find: 'if (this.#book.isRemoved(message.from))',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'a proposal is delivered twice',
    patches: [
      {
        file: 'member/peer/etcd/etcd-links',
        find: 'this.#receiver?.receive(message);',
        replace: `{
            this.#receiver?.receive(message);
            if (message.kind === 'propose') this.#receiver?.receive(message);
        }`,
      },
    ],
  },
  {
    name: 'a heartbeat response loses its read context',
    patches: [
      {
        file: 'member/peer/etcd/read-message',
        find: 'message.readRound = Number(message.echo)',
        replace: 'message.readRound = 0',
      },
    ],
  },
  {
    name: 'a state that was cut is taken for a whole one',
    patches: [
      {
        file: 'member/server/snapshot/database-sink',
        find: 'this.#staging.put(table, key, value);',
        replace: "if (table !== 'key' || this.count < 20) this.#staging.put(table, key, value);",
      },
    ],
  },
  {
    name: "another member's request is taken for one's own",
    patches: [
      {
        file: 'store/formats/entry/request-id',
        find: 'return found === owner ?',
        replace: 'return found >= 0 ?',
      },
      {
        file: 'member/server/member-wiring',
        find: 'new Proposals(baseId, ',
        replace: 'new Proposals(0, ',
      },
    ],
  },
];
