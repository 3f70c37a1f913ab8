/** Step 2: a write in its two phases: copied (dashed boxes), then committed (solid boxes) (thesis 3.5). */
import type { LabView, OperationView } from '../../../src/simulation/lab/index.ts';
import { type Card, card, type Lesson, type Notes, numberIn } from './card.ts';
import { hasResponse, holdsDurably, leaderOf, memberOf, operationOf, running } from './observe.ts';

const SECTIONS = { paper: '5.3', thesis: '3.5' };

const leaderIn = (notes: Notes): number => numberIn(notes, 'leader');

function putOf(view: LabView, notes: Notes): OperationView | undefined {
  return operationOf(view, numberIn(notes, 'operation'));
}

/** Phase one: from the request to a majority that holds the entry on its disks. */
const COPY: readonly Card[] = [
  card({
    id: 'request',
    phase: 'copy',
    ...SECTIONS,
    enter: (view) => ({ leader: leaderOf(view)?.id ?? 0 }),
    actions: (_, notes) => [{ kind: 'put', via: leaderIn(notes), key: 'hello', value: 'world' }],
    reached: (view) => (view.operations.length > 0 ? { operation: view.operations.length } : null),
    look: leaderIn,
  }),
  card({
    id: 'append',
    phase: 'copy',
    ...SECTIONS,
    reached: (view, notes) => {
      const put = putOf(view, notes);
      return put === undefined || put.index === 0 ? null : { index: put.index, term: put.term };
    },
    look: leaderIn,
  }),
  card({
    id: 'send',
    phase: 'copy',
    ...SECTIONS,
    // The leader writes to its own disk while the messages are on their way.
    reached: (view, notes) => {
      const leader = memberOf(view, leaderIn(notes));
      const [index, term] = [numberIn(notes, 'index'), numberIn(notes, 'term')];
      return leader !== undefined && holdsDurably(leader, index, term) ? {} : null;
    },
    look: leaderIn,
  }),
  card({
    id: 'copy',
    phase: 'copy',
    ...SECTIONS,
    reached: (view, notes) => {
      const [index, term] = [numberIn(notes, 'index'), numberIn(notes, 'term')];
      const holders = view.members.filter((member) => holdsDurably(member, index, term));
      const follower = holders.find(({ id }) => id !== leaderIn(notes));
      return holders.length > view.members.length / 2 ? { follower: follower?.id ?? 0 } : null;
    },
    look: () => 0,
  }),
];

/** Phase two: committed, applied and answered by the leader, and then learnt by the others. */
const COMMIT: readonly Card[] = [
  card({
    id: 'majority',
    phase: 'commit',
    paper: '5.3, 5.4',
    thesis: '3.5, 3.6',
    reached: (view, notes) => {
      const leader = memberOf(view, leaderIn(notes));
      return leader !== undefined && leader.commit >= numberIn(notes, 'index') ? {} : null;
    },
    look: leaderIn,
  }),
  card({
    id: 'apply',
    phase: 'commit',
    ...SECTIONS,
    reached: (view, notes) => {
      const leader = memberOf(view, leaderIn(notes));
      if (leader === undefined || leader.applied < numberIn(notes, 'index')) return null;
      return { revision: leader.revision };
    },
    look: leaderIn,
  }),
  card({
    id: 'answer',
    phase: 'commit',
    ...SECTIONS,
    reached: (view, notes) => (hasResponse(view, numberIn(notes, 'operation')) ? {} : null),
    look: leaderIn,
  }),
  card({
    id: 'learn',
    phase: 'commit',
    ...SECTIONS,
    reached: (view, notes) =>
      running(view).every(({ applied }) => applied >= numberIn(notes, 'index')) ? {} : null,
    look: () => 0,
  }),
];

export const WRITE: Lesson = { id: 'write', cards: [...COPY, ...COMMIT] };
