/** Random messages of raft, of every kind that members of etcd exchange. */
import { type Entry, EntryKind, type Message, type ProposedEntry } from '../../../src/raft/index.js';
import type { Prng } from '../../../src/stdx/index.js';

/** A safe integer, a small one half of the time. */
function numberOf(prng: Prng): number {
  return prng.chance(0.5) ? prng.below(200) : Math.floor(prng.float() * 2 ** 50);
}

/** Never 0, which stands for no member. */
export function idOf(prng: Prng): bigint {
  return prng.chance(0.3)
    ? BigInt(1 + prng.below(5))
    : (BigInt(prng.uint32()) << 32n) | BigInt(1 + prng.below(9));
}

function proposed(prng: Prng): ProposedEntry {
  const length = prng.pick([0, 1, 100, 127, 300, 4095, 4096, 70_000]);
  return { kind: prng.chance(0.2) ? EntryKind.CONF_CHANGE : EntryKind.NORMAL, data: prng.bytes(length) };
}

export function entriesAfter(prng: Prng, prevIndex: number, term: () => number): Entry[] {
  return Array.from({ length: prng.below(5) }, (_, i) => ({
    index: prevIndex + 1 + i,
    term: term(),
    ...proposed(prng),
  }));
}

export function randomMessages(prng: Prng): Message[] {
  const from = idOf(prng);
  const to = idOf(prng);
  const n = (): number => numberOf(prng);
  const flag = (): boolean => prng.chance(0.5);
  const ids = (): bigint[] => Array.from({ length: prng.below(4) }, () => idOf(prng));
  const confState = {
    voters: ids(),
    learners: ids(),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  const prevIndex = n();
  const entries = entriesAfter(prng, prevIndex, n);
  const data = prng.bytes(prng.pick([0, 50, 9000]));
  return [
    { kind: 'append', from, to, term: n(), prevIndex, prevTerm: n(), commit: n(), entries },
    {
      kind: 'append-response',
      from,
      to,
      term: n(),
      index: n(),
      reject: flag(),
      hintIndex: n(),
      hintTerm: n(),
    },
    { kind: 'vote', from, to, term: n(), lastIndex: n(), lastTerm: n(), transfer: flag() },
    { kind: 'pre-vote', from, to, term: n(), lastIndex: n(), lastTerm: n(), transfer: flag() },
    { kind: 'vote-response', from, to, term: n(), reject: flag(), commitIndex: 0, commitTerm: 0 },
    { kind: 'pre-vote-response', from, to, term: n(), reject: flag(), commitIndex: 0, commitTerm: 0 },
    { kind: 'heartbeat', from, to, term: n(), commit: n(), readRound: 0 },
    { kind: 'heartbeat', from, to, term: n(), commit: n(), readRound: 0, echo: idOf(prng) },
    { kind: 'heartbeat-response', from, to, term: n(), readRound: 0 },
    { kind: 'snapshot', from, to, term: n(), snapshot: { index: n(), term: n(), confState, data } },
    { kind: 'timeout-now', from, to, term: n() },
    { kind: 'propose', from, to, entries: [proposed(prng), proposed(prng)] },
    { kind: 'read-index', from, to, context: idOf(prng) },
    { kind: 'read-index-response', from, to, context: idOf(prng), index: n(), reject: false },
    { kind: 'transfer-leader', from, to, transferee: from },
  ];
}
