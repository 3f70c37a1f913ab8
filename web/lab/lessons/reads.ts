/** Steps 7 and 8: a serializable read that is stale, and a linearizable one that waits (thesis 6.4). */
import type { LabView, OperationStepName } from '../../../src/simulation/lab/index.ts';
import { card, type Lesson, type Notes, numberIn, TIMER_SPEED } from './card.ts';
import { followersOf, hasResponse, leaderOf, memberOf, operationOf, valueIn } from './observe.ts';

const SECTIONS = { paper: '8', thesis: '6.4' };

const laggingIn = (notes: Notes): number => numberIn(notes, 'lagging');
/** Only this direction is cut, so the member can still ask the leader. */
const linkToLagging = (notes: Notes) => ({
  from: numberIn(notes, 'leader'),
  to: laggingIn(notes),
  oneWay: true,
});
const nextOperation = (view: LabView): number => view.operations.length + 1;

function isDone(view: LabView, notes: Notes, name: OperationStepName): boolean {
  const steps = operationOf(view, numberIn(notes, 'operation'))?.steps ?? [];
  return steps.some(({ step, ms }) => step === name && ms !== undefined);
}

export const SERIALIZABLE: Lesson = {
  id: 'serializable',
  cards: [
    card({
      id: 'elect',
      paper: '5.2',
      thesis: '3.4',
      speed: TIMER_SPEED,
      limitMs: 15_000,
      reached: (view) => {
        const leader = leaderOf(view);
        const all = view.members.every(({ state }) => state === 'up');
        return leader !== undefined && all ? { leader: leader.id } : null;
      },
      look: (notes) => numberIn(notes, 'leader'),
    }),
    card({
      id: 'store',
      ...SECTIONS,
      speed: 0.1,
      actions: (_, notes) => [{ kind: 'put', via: numberIn(notes, 'leader'), key: 'hello', value: 'old' }],
      reached: (view, notes) => {
        const all = view.members.every((member) => valueIn(member, 'hello') === 'old');
        return all ? { revision: memberOf(view, numberIn(notes, 'leader'))?.revision ?? 0 } : null;
      },
      look: (notes) => numberIn(notes, 'leader'),
    }),
    card({
      id: 'lag',
      ...SECTIONS,
      speed: 0.1,
      enter: (view, notes) => {
        const followers = followersOf(view, numberIn(notes, 'leader'));
        return { lagging: followers[followers.length - 1]?.id ?? 0, operation: nextOperation(view) };
      },
      actions: (_, notes) => [
        { kind: 'cut-link', ...linkToLagging(notes) },
        { kind: 'put', via: numberIn(notes, 'leader'), key: 'hello', value: 'world' },
      ],
      reached: (view, notes) => {
        const put = operationOf(view, numberIn(notes, 'operation'));
        return put?.status === 'answered' ? { index: put.index } : null;
      },
      look: laggingIn,
    }),
    card({
      id: 'stale',
      ...SECTIONS,
      enter: (view) => ({ operation: nextOperation(view) }),
      actions: (_, notes) => [{ kind: 'read', via: laggingIn(notes), key: 'hello', serializable: true }],
      reached: (view, notes) => {
        const operation = numberIn(notes, 'operation');
        return hasResponse(view, operation) ? { value: operationOf(view, operation)?.result ?? '' } : null;
      },
      look: laggingIn,
    }),
  ],
};

/** The lagging member's applied state meanwhile. */
function appliedNow(view: LabView, notes: Notes): Notes {
  return { applied: memberOf(view, laggingIn(notes))?.applied ?? 0 };
}

export const LINEARIZABLE: Lesson = {
  id: 'linearizable',
  cards: [
    card({
      id: 'ask',
      ...SECTIONS,
      enter: (view) => ({ operation: nextOperation(view) }),
      actions: (_, notes) => [{ kind: 'read', via: laggingIn(notes), key: 'hello', serializable: false }],
      reached: (view, notes) => {
        const leader = memberOf(view, numberIn(notes, 'leader'));
        const isOnTheWay = view.messages.some(
          ({ kind, from }) => kind === 'read-index' && from === laggingIn(notes),
        );
        if (leader === undefined || isOnTheWay || !isDone(view, notes, 'asked-leader')) return null;
        return { readIndex: leader.commit };
      },
      look: (notes) => numberIn(notes, 'leader'),
    }),
    card({
      id: 'round',
      sign: 'heartbeat',
      ...SECTIONS,
      // The read index then reaches the member before the missing entry.
      actions: (_, notes) => [{ kind: 'heal-link', ...linkToLagging(notes) }],
      // The leader answers the member as soon as a majority has confirmed it.
      reached: (view, notes) => {
        const isConfirmed = view.messages.some(
          ({ kind, to }) => kind === 'read-index-response' && to === laggingIn(notes),
        );
        return isConfirmed || isDone(view, notes, 'read-index') ? {} : null;
      },
      look: (notes) => numberIn(notes, 'leader'),
    }),
    card({
      id: 'index',
      ...SECTIONS,
      reached: (view, notes) => (isDone(view, notes, 'read-index') ? appliedNow(view, notes) : null),
      look: laggingIn,
    }),
    card({
      id: 'wait',
      ...SECTIONS,
      reached: (view, notes) => (isDone(view, notes, 'applied') ? appliedNow(view, notes) : null),
      look: laggingIn,
    }),
    card({
      id: 'answer',
      ...SECTIONS,
      reached: (view, notes) => {
        const operation = numberIn(notes, 'operation');
        return hasResponse(view, operation) ? { value: operationOf(view, operation)?.result ?? '' } : null;
      },
      look: laggingIn,
    }),
  ],
};
