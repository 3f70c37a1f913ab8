/** The text under a member, and its room. */
import type { MemberView } from '../../../src/simulation/lab/index.js';
import { t } from '../i18n/index.js';

const NOTE_HEIGHT = 30;
/** Of the newest write, where the stage shows the logs itself. */
export const WRITE_HEIGHT = 36;

/** The content of its disk while it is down, and anything unusual about its disk or clock. */
export function noteOf(member: MemberView): string {
  const notes: string[] = [];
  if (member.state === 'down' && member.lastIndex > 0) {
    notes.push(t('stage.on-disk', { count: member.lastIndex }));
  }
  if (member.diskSlow) notes.push(t('stage.slow-disk', { ms: member.diskMs }));
  if (member.clockRate !== 1) notes.push(t('stage.clock', { rate: member.clockRate }));
  return notes.join(' · ');
}

export function heightBelow(member: MemberView, hasLogs: boolean): number {
  return (noteOf(member) === '' ? 0 : NOTE_HEIGHT) + (hasLogs ? WRITE_HEIGHT : 0);
}
