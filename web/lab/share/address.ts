/** Addresses for others: a link, and the code that puts the page into another one. */
import { createEffect, createMemo } from 'solid-js';
import { encodeScript } from '../../../src/simulation/lab/index.js';
import { language } from '../i18n/index.js';
import type { Story } from '../lessons/story.js';
import type { Session } from '../session/session.js';

/** `told`: the step or the scenario from its beginning; `run`: what is on the stage, from a moment to this one. */
export type Shared = 'told' | 'run';

export const EMBED_WIDTH = 740;
export const EMBED_HEIGHT = 360;

/** The fragment of the present lesson or scenario; empty: there is none. */
export function toldFragment(story: Story): string {
  const open = story.scenario();
  if (open !== null) return `gallery=${open.scenario.id}${open.broken ? '!' : ''}`;
  const { lesson } = story.lesson();
  return lesson === '' ? '' : `lesson=${lesson}`;
}

/** Keeps the open step or scenario in the page's address, so that a reload or a copied address returns to it. */
export function keepAddress(story: Story): void {
  const told = createMemo(() => toldFragment(story));
  createEffect(told, (fragment, before = '') => {
    // The reader may have entered another address, which is being opened.
    if (fragment === '' && (before === '' || location.hash !== `#${before}`)) return;
    const address = new URL(location.href);
    address.hash = fragment;
    // It would take precedence over the fragment.
    if (address.searchParams.has('what-if')) address.searchParams.delete('what-if');
    history.replaceState(null, '', address);
  });
}

export function runFragment(session: Session, fromEvent: number, title: string): string {
  const { event, hash, timeMs } = session.view();
  // A simulation is a link already, and no script.
  if (!session.run().canAct) return location.hash.slice(1);
  const from = session.run().viewAt(Math.max(session.run().firstEvent, Math.min(fromEvent, event)));
  return encodeScript(session.script(), {
    event,
    hash,
    timeMs,
    fromEvent: from.event,
    fromMs: from.timeMs,
    title,
  });
}

export function linkTo(fragment: string): string {
  const address = new URL(location.href);
  address.search = '';
  address.hash = fragment;
  return address.href;
}

export function embedCode(fragment: string, title: string): string {
  const address = new URL(linkTo(fragment));
  address.search = `?embed&lang=${language()}`;
  const attributes = [
    `src="${escaped(address.href)}"`,
    `title="${escaped(title)}"`,
    `width="${EMBED_WIDTH}" height="${EMBED_HEIGHT}"`,
    'style="border:0" loading="lazy"',
  ];
  return `<iframe ${attributes.join(' ')}></iframe>`;
}

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** True if the server of this page lets others frame it; a member of a cluster does not. */
export async function mayBeFramed(): Promise<boolean> {
  try {
    const { headers } = await fetch(location.pathname, { method: 'HEAD' });
    const policy = headers.get('content-security-policy') ?? '';
    return !/frame-ancestors\s+'none'/.test(policy) && headers.get('x-frame-options') === null;
  } catch {
    // Opened from a file, or the server does not answer such questions.
    return true;
  }
}
