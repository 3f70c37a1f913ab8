/** Keys that work wherever the focus is, except where letters are typed. */

import { tellingOf } from '../caption/telling.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { isolate } from './compose.ts';

/** Elements that a key may press by themselves. */
const CONTROLS = 'button, a, summary, select';

/** Takes the keys of the page until the returned function is called. */
export function followKeys(session: Session, openHelp: () => void): () => void {
  /** The last clicked button keeps the focus, but the space bar is not meant for it. */
  let clicked: Element | null = null;
  const onPointer = ({ target }: PointerEvent) => {
    clicked = target instanceof Element ? target.closest(CONTROLS) : null;
  };
  const onKey = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    // A presenter's clicker sends these keys, wherever the focus was left.
    const isClicker = /^Page(Up|Down)$/.test(event.key) && !storyOf(session).isLabOpen();
    if (!isClicker && isTyping(event, clicked)) return;
    if (document.querySelector('dialog[open]') !== null) return;
    if (press(session, event, openHelp)) event.preventDefault();
  };
  document.addEventListener('pointerdown', onPointer);
  document.addEventListener('keydown', onKey);
  return () => {
    document.removeEventListener('pointerdown', onPointer);
    document.removeEventListener('keydown', onKey);
  };
}

/**
 * Fields take all keys, but the list of paces leaves the lesson's keys alone. A control that was reached with the keyboard
 * takes the space bar.
 */
function isTyping(event: KeyboardEvent, clicked: Element | null): boolean {
  const target = event.target;
  if (!(target instanceof Element)) return false;
  const isBesidePace = target.closest('.pace') !== null && /^( |ArrowLeft|ArrowRight)$/.test(event.key);
  if (!isBesidePace && target.closest('input, select, textarea') !== null) return true;
  const control = target.closest(CONTROLS);
  return event.key === ' ' && control !== null && control !== clicked;
}

/** During a story the keys of a presenter's clicker go on and back. */
function tell(session: Session, { key, repeat }: KeyboardEvent): boolean {
  const telling = tellingOf(storyOf(session), session);
  if (key === ' ' || key === 'ArrowRight' || key === 'PageDown') {
    if (!repeat) telling.forward();
    return true;
  }
  if (key !== 'ArrowLeft' && key !== 'PageUp') return false;
  if (!repeat) telling.backward?.();
  return true;
}

/** True if the key meant something. */
function press(session: Session, event: KeyboardEvent, openHelp: () => void): boolean {
  if (!storyOf(session).isLabOpen() && tell(session, event)) return true;
  switch (event.key) {
    case ' ':
      session.togglePlaying();
      return true;
    case 'ArrowRight':
    case 'ArrowLeft': {
      const direction = event.key === 'ArrowRight' ? 1 : -1;
      if (event.shiftKey) session.seekMark(direction);
      else session.stepEvents(direction);
      return true;
    }
    case '?':
      openHelp();
      return true;
    case 'Escape':
      session.select(null);
      return true;
  }
  if (/^[1-9]$/.test(event.key)) {
    const id = Number(event.key);
    const member = session.view().members[id - 1];
    if (member === undefined || member.state === 'absent') return false;
    session.select({ kind: 'member', id });
    return true;
  }
  return actOnSelection(session, event.key.toLowerCase());
}

function actOnSelection(session: Session, key: string): boolean {
  const selection = session.selection();
  if (selection?.kind !== 'member') return false;
  const member = selection.id;
  switch (key) {
    case 'c':
      session.act({ kind: 'crash', member, losesUnsynced: false });
      return true;
    case 'r':
      session.act({ kind: 'restart', member });
      return true;
    case 'p': {
      const view = session.view();
      const isCutOff = view.cuts.some((cut) => cut.from === member || cut.to === member);
      session.act(isCutOff ? { kind: 'heal-all' } : isolate(view.members, member));
      return true;
    }
    case 't':
      session.act({ kind: 'campaign', member });
      return true;
    default:
      return false;
  }
}
