/** Addresses for others: a link, and the code that puts the page into another one. */
import { createEffect, createMemo } from 'solid-js';
import { encodeScript } from '../../../src/simulation/lab/index.ts';
import { language } from '../i18n/index.ts';
import type { Story } from '../lessons/story.ts';
import { placeOf } from '../session/places.ts';
import type { Session } from '../session/session.ts';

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

/**
 * Keeps the open step or scenario in the page's address, so that a reload or a copied address returns to it. A link leaves the
 * address once the page shows another run.
 */
export function keepAddress(story: Story): void {
  const wanted = createMemo(() => toldFragment(story) || (story.isLinked() ? undefined : ''));
  const follow = (fragment: string | undefined): void => {
    if (fragment === undefined) return;
    const address = new URL(location.href);
    address.hash = fragment;
    if (address.searchParams.has('what-if')) address.searchParams.delete('what-if');
    history.replaceState(null, '', address);
  };
  createEffect(wanted, follow, { defer: true });
}

/** The fields of a link to a seed of the simulator, without the event that may follow them. */
const SIM_FIELDS = 9;

export function runFragment(session: Session, fromEvent: number, title: string): string {
  const run = session.run();
  const { event, hash } = session.view();
  // A simulation is a link already, and no script.
  if (!run.canAct) {
    const fields = location.hash.slice(1).split(',');
    return [...Array.from({ length: SIM_FIELDS }, (_, i) => fields[i]), event].join();
  }
  const from = run.viewAt(Math.max(run.firstEvent, Math.min(fromEvent, event)));
  const chapter = session.chapter();
  return encodeScript(session.script(), {
    ...session.place(),
    hash,
    timeMs: session.now(),
    ...(chapter !== null && { chapter: placeOf(run, chapter) }),
    entry: session.pointedEntry(),
    fromEvent: from.event,
    fromMs: from.timeMs,
    title,
  });
}

export function linkTo(fragment: string): string {
  const address = new URL(location.href);
  // A reader of a link that was made in English keeps their own choice.
  address.search = language() === 'en' ? '' : `?lang=${language()}`;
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
