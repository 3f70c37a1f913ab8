/** What `undo` prints before and after its changes. */

import {
  dropsLease,
  type LeftOut,
  type RevertPlan,
  revisionsText,
  spansOf,
  spanText,
  type UndoChange,
  type UndoPlan,
  type UndoResult,
} from '../../../admin/undo/index.ts';
import { timeText } from '../../../base/platform/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { mayHaveBeenWritten, splitNote } from '../batch-reports.ts';
import type { Call } from '../command.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { isAllKeys } from '../key-range.ts';
import { shownBytes, shownChange } from '../print/shown-bytes.ts';
import type { StateTime } from './pasts.ts';
import type { UndoRequest } from './request.ts';

/** Without `--dry-run`, the preview lists only this many keys. */
const PREVIEW_KEYS = 50;
const PREVIEW_VALUE_BYTES = 40;

export interface DatedPlan extends UndoPlan, Partial<Pick<RevertPlan, 'mayMissDeletions'>> {
  /** The time of the state that the keys go back to. */
  readonly time: StateTime | undefined;
}

function lineOf({ kind, key, current, past, isLeaseGone }: UndoChange): string {
  const values =
    current && past
      ? shownChange(current.value, past.value, PREVIEW_VALUE_BYTES)
      : shownBytes((past ?? current)!.value, PREVIEW_VALUE_BYTES);
  return `${kind} ${shownBytes(key)}: ${values}${isLeaseGone ? ' (without its lease, which has ended)' : ''}`;
}

function changedLineOf({ key, current }: UndoChange, { skipChanged }: UndoRequest): string {
  const what = current === undefined ? 'deleted since' : `written since, at revision ${current.modRevision}`;
  return `${skipChanged ? 'skip' : 'conflict'} ${shownBytes(key)}: it was ${what}`;
}

/** Throws CommandError if keys have changed since the mistake, and may not be skipped. */
export function preview(call: Call, request: UndoRequest, plan: DatedPlan): void {
  const { pastRevision, changes, skipped, changedSince, transactions, time } = plan;
  const lines = [
    // These come first, so that a long list does not hide them.
    ...changedSince.map((change) => changedLineOf(change, request)),
    ...changes.map(lineOf),
    ...skipped.map(({ key }) => `skip ${shownBytes(key)}: its lease has ended`),
  ];
  const shown = call.is('dry-run') ? lines : lines.slice(0, PREVIEW_KEYS);
  for (const line of shown) call.output.line(line);
  if (shown.length < lines.length)
    call.say(`... and ${lines.length - shown.length} more, which --dry-run lists`);
  const counts = (['create', 'change', 'delete'] as const).map(
    (kind) => `${changes.filter((change) => change.kind === kind).length} to ${kind}`,
  );
  const { goal } = request;
  const title =
    goal.kind === 'span'
      ? `Taking back revision${goal.first === goal.last ? '' : 's'} ${spanText(goal)}`
      : `Back to revision ${pastRevision}`;
  call.say(`${title}: ${changes.length === 0 ? 'nothing to change' : counts.join(', ')}.`);
  if (skipped.length > 0)
    call.say(`Skipped: ${skipped.length}. --gone-leases=detach restores such keys without a lease.`);
  if (changedSince.length > 0 && request.skipChanged)
    call.say(`Left alone because they have changed since: ${changedSince.length}.`);
  if (transactions.length > 1) {
    call.say(`This needs ${transactions.length} transactions, so clients can see it half done.`);
  }
  // Scripts parse the lines above, so the notes go to standard error.
  if (time !== undefined) {
    call.terminal.note(
      `The state of revision ${pastRevision} is from ${time.isExact ? '' : 'about '}${timeText(time.ms)}.`,
    );
  }
  const dropped = changes.filter(dropsLease).length;
  if (dropped > 0)
    call.terminal.note(`Keys that have a lease now and had none then, and so will never expire: ${dropped}.`);
  if (plan.mayMissDeletions) {
    call.terminal.note(
      'Some later history is unavailable, so a key that was created and deleted again may come back too.',
    );
  }
  if (changedSince.length > 0 && !request.skipChanged) {
    const keys =
      changedSince.length === 1
        ? `${shownBytes(changedSince[0]!.key)} has`
        : `${changedSince.length} keys have`;
    throw new CommandError(
      `${keys} changed since the revisions that you want to undo, so nothing was changed. ` +
        `--skip-changed leaves such keys alone, and \`undo KEY --to-revision ${pastRevision}\` overwrites one`,
    );
  }
}

/** Says what the undo leaves out of the revisions that it takes back. */
export function noteLeftOut(call: Call, { goal, range }: UndoRequest, found: LeftOut): void {
  const { revisions, count, changes, sameRename } = found;
  const note = (text: string): void => call.terminal.note(text);
  const named = (list: readonly number[]): string =>
    `revision${list.length === 1 ? '' : 's'} ${revisionsText(list)}`;
  // An undo without a key reads all keys.
  const wayOn = found.isRestricted
    ? 'To undo the rest, run the same command for those keys or their prefix.'
    : goal.kind === 'span'
      ? `To undo all of it, run \`undo --revision ${spanText(goal)}\` without a key.`
      : '`undo --revision N` without a key undoes a whole revision.';
  if (count > 0) {
    note(
      `Warning: this undoes only a part of ${named(revisions)}. ` +
        `It leaves out ${count} change${count === 1 ? '' : 's'} to other keys:`,
    );
    const shown = call.is('dry-run') ? changes : changes.slice(0, PREVIEW_KEYS);
    for (const { key, revision, isDelete } of shown)
      note(`  ${shownBytes(key)} was ${isDelete ? 'deleted' : 'written'} at revision ${revision}`);
    if (shown.length < count) note(`  ... and ${count - shown.length} more`);
    note(wayOn);
  }
  if (sameRename.length > 0) {
    note(
      `Warning: the same rename also moved keys in ${named(sameRename)}, which this leaves out. ` +
        'Undo each with --revision.',
    );
  }
  if (isAllKeys(range)) return;
  if (found.isRestricted) {
    note('You may not read all keys. If the same transactions changed such keys, those are left out.');
  }
  if (!found.isComplete) {
    note(
      `Not all of the history could be checked. If the same transactions changed other keys, those are left out. ${wayOn}`,
    );
  }
}

/** Throws CommandError unless the undo is done. */
export function report(call: Call, request: UndoRequest, plan: UndoPlan, result: UndoResult): void {
  for (const key of result.changed) call.say(`skip ${shownBytes(key)}: it changed after the preview`);
  const verb = request.goneLeases === 'skip' ? 'skip' : 'detach';
  for (const key of result.leaseless)
    call.say(`${verb} ${shownBytes(key)}: its lease ended after the preview`);
  if (result.revisions.length > plan.transactions.length)
    call.terminal.note(splitNote(result.revisions.length));
  const isRewind = request.goal.kind !== 'span' && !request.onlyDeleted;
  if (result.outcome === 'done') {
    // After a selective undo, a rewind would also take back what others have written meanwhile.
    const wayBack =
      isRewind && !request.skipChanged
        ? `To take it back, undo to revision ${plan.currentRevision}.`
        : wayBackOf(result.revisions);
    return call.say(`Done at revision ${result.revision}. ${wayBack}`);
  }
  const done = `${result.applied} of ${plan.changes.length} changes were made`;
  if (result.outcome === 'conflict') {
    const keys = result.keys.map((key) => shownBytes(key)).join(', ') || 'a key';
    const hints = [
      request.skipChanged ? '' : '\n--skip-changed leaves such keys alone.',
      isRewind
        ? '\n--revision undoes only the revisions that you name, and --only-deleted only recreates keys.'
        : '',
    ];
    throw new CommandError(
      `${keys} changed after the preview. ${done}; run the command again to see the rest${hints.join('')}`,
    );
  }
  const { error } = result;
  if (!isEtcdError(error)) throw error;
  const doubt = mayHaveBeenWritten(error) ? ', and perhaps those of the next transaction' : '';
  throw new CommandError(
    `${messageOf(error)}. ${done}${doubt}; run the command again to see the rest`,
    1,
    error,
  );
}

/** Names only the undo's own revisions. */
function wayBackOf(revisions: readonly number[]): string {
  const spans = spansOf(revisions);
  if (spans.length === 0) return 'Nothing was left to change.';
  return `To take it back, undo with ${spans.map((span) => `--revision ${spanText(span)}`).join(', then with ')}.`;
}
