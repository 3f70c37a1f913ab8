/** The undos that users are previewing or applying. All previews share one bound on their memory. */
import { randomUUID } from 'node:crypto';
import { plannedBytesOf, type UndoPlan } from '../undo/index.ts';
import { UNDO_BYTES_MAX, UNDO_BYTES_MIN, UNDO_KEPT_MS } from './limits.ts';

export interface Undo {
  readonly plan: UndoPlan;
  /** Nobody else may apply, follow or stop it. */
  readonly owner: object;
  readonly bytes: number;
  isRunning: boolean;
  isStopped: boolean;
  applied: number;
}

function bytesOf({ changes, skipped, changedSince }: UndoPlan): number {
  let bytes = 0;
  for (const { key, current, past } of [changes, skipped, changedSince].flat())
    bytes += plannedBytesOf(key, (current?.value.length ?? 0) + (past?.value.length ?? 0));
  return Math.max(bytes, UNDO_BYTES_MIN);
}

export class PlannedUndos {
  /** By ID, oldest first. */
  readonly #undos = new Map<string, Undo>();

  /** Returns the ID of the preview. If there is no room for it, the owner's own previews go before those of others. */
  add(plan: UndoPlan, owner: object): string {
    const bytes = bytesOf(plan);
    const previews = [...this.#undos].filter(([, { isRunning }]) => !isRunning);
    let total = previews.reduce((sum, [, undo]) => sum + undo.bytes, bytes);
    previews.sort(([, a], [, b]) => Number(b.owner === owner) - Number(a.owner === owner));
    for (const [id, undo] of previews) {
      if (total <= UNDO_BYTES_MAX) break;
      this.remove(id);
      total -= undo.bytes;
    }
    const id = randomUUID();
    this.#undos.set(id, { plan, owner, bytes, isRunning: false, isStopped: false, applied: 0 });
    this.#expireLater(id);
    return id;
  }

  find(id: string, owner: object): Undo | undefined {
    const undo = this.#undos.get(id);
    return undo?.owner === owner ? undo : undefined;
  }

  remove(id: string): void {
    this.#undos.delete(id);
  }

  /** It is a method of its own, so that the timer's closure does not keep a plan alive. */
  #expireLater(id: string): void {
    setTimeout(() => this.#undos.get(id)?.isRunning || this.remove(id), UNDO_KEPT_MS).unref();
  }
}
