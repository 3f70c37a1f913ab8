/** A client's request in words. */
import {
  type OperationKind,
  type OperationStepName,
  type OperationView,
  refusalKindOf,
} from '../../../src/simulation/lab/index.ts';
import { type TextKey, t } from '../i18n/index.ts';

const NAMES: Readonly<Record<OperationKind, TextKey>> = {
  put: 'operation.put',
  delete: 'operation.delete',
  'compare-and-put': 'operation.compare-and-put',
  read: 'operation.linearizable-read',
  'serializable-read': 'operation.serializable-read',
  compact: 'operation.compact',
};

export function operationText(operation: OperationView): string {
  return t(NAMES[operation.kind], { key: operation.key, value: operation.value });
}

const EXPLAINED = ['down', 'timeout', 'no-leader', 'compacted', 'learner'] as const;

const refusalOf = ({ result }: OperationView) =>
  EXPLAINED.find((each) => each === refusalKindOf(result)) ?? 'other';

/** The outcome in a few words. A value that was read stays as it is. */
export function resultText(operation: OperationView): string {
  const { status, kind, result, isAbsent } = operation;
  if (status === 'refused') return t(`refusal.${refusalOf(operation)}`);
  if (operation.isHeld) return t('client.held');
  if (status !== 'answered') return t(`operation.${status}`);
  if (isAbsent || (kind === 'delete' && result === '0')) return t('operation.absent');
  if (kind === 'read' || kind === 'serializable-read') return result;
  return t(result === 'differs' ? 'operation.differs' : 'client.ok');
}

/** What a refusal means for the client. */
export function refusalText(operation: OperationView): string {
  return t(`refusal.${refusalOf(operation)}-meaning`);
}

/** Why a member holds a change back, or did, and what can become of it. */
export function heldText(operation: OperationView): string {
  return t(`held.${operation.heldBy ?? 'follower'}`, {
    via: operation.via,
    request: operationText(operation),
  });
}

/** The explanation of a step, with the numbers that are known. */
export function stepText(operation: OperationView, step: OperationStepName): string {
  const values = {
    via: operation.via,
    index: operation.index || '…',
    term: operation.term || '…',
    copies: operation.copies.length,
    voters: operation.voters || '…',
    needed: operation.voters === 0 ? '…' : Math.floor(operation.voters / 2) + 1,
    readIndex: operation.readIndex || '…',
  };
  const isRead = operation.kind === 'read' || operation.kind === 'serializable-read';
  if (step === 'applied' && isRead) return t('step.waited-for-apply', values);
  if (step === 'held') return t(`step.held-by-${operation.heldBy ?? 'follower'}`);
  return t(`step.${step}`, values);
}
