/** Every view has an address in the fragment: `#/keys?key=/app/pay`. Bytes that are not text survive it. */
import { createSignal } from 'solid-js';
import { decodeLossless, encodeLossless } from '../../../src/base/stdx/index.ts';

export const SCREENS = ['overview', 'keys', 'changes', 'usage', 'members', 'access'] as const;
export type Screen = (typeof SCREENS)[number];
export type Parameters = Readonly<Record<string, string | undefined>>;

function encoded(text: string): string {
  const one = (byte: number): string =>
    String.fromCharCode(byte).replace(/[^\w/.:~*-]/, `%${byte.toString(16).padStart(2, '0')}`);
  return [...encodeLossless(text)].map(one).join('');
}

function decoded(text: string): string {
  const parts = text.match(/%[0-9a-f]{2}|./gis) ?? [];
  const bytes = parts.map((part) =>
    part.length === 3 ? Number.parseInt(part.slice(1), 16) : part.charCodeAt(0),
  );
  return decodeLossless(Uint8Array.from(bytes));
}

function current(): { screen: Screen; parameters: Parameters } {
  const [, name, query = ''] = /^#\/(\w*)(?:\?(.*))?$/.exec(location.hash) ?? [];
  const pairs = query.split('&').map((pair) => pair.split('=').map(decoded));
  return {
    screen: SCREENS.find((screen) => screen === name) ?? 'overview',
    parameters: Object.fromEntries(pairs),
  };
}

const [route, setRoute] = createSignal(current());
addEventListener('hashchange', () => setRoute(current()));

export { route };

export function parameter(name: string): string | undefined {
  return route().parameters[name];
}

export function href(screen: Screen, parameters: Parameters = {}): string {
  const pairs = Object.entries(parameters).flatMap(([name, value]) =>
    name === '' || value === undefined ? [] : `${name}=${encoded(value)}`,
  );
  return `#/${screen}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}`;
}

/** The address of this screen with some parameters changed. */
export function hrefWith(changes: Parameters): string {
  return href(route().screen, { ...route().parameters, ...changes });
}

/** With `replace`, the step does not enter the browser's history, as suits typing. */
export function go(address: string, replace = false): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', address);
  setRoute(current());
}
