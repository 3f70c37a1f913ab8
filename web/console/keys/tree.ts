/** The tree of keys: which levels are open, the pages loaded of each, and the rows that follow from them. */
import { createMemo, createSignal } from 'solid-js';
import type { ChildRow } from '../../../src/admin/console/protocol.ts';
import { compareBytes, encodeLossless } from '../../../src/base/stdx/index.ts';
import { asCallError, type CallError, call } from '../shell/api.ts';

const PAGE = 200;

export interface Node extends ChildRow {
  /** When a refresh found it new or changed. */
  readonly changedAt?: number;
}

interface Level {
  /** Empty if the first child is loaded. */
  readonly start: string;
  readonly nodes: readonly Node[];
  readonly next: string;
  readonly total: number;
}

export type Row = { readonly parent: string; readonly depth: number } & (
  | { readonly kind: 'node'; readonly node: Node; readonly isOpen: boolean }
  | { readonly kind: 'earlier' }
  /** `hiddenKeys` counts all keys of the level that are not loaded. */
  | { readonly kind: 'more'; readonly hiddenKeys: number }
);

const isBefore = (a: string, b: string): boolean => compareBytes(encodeLossless(a), encodeLossless(b)) < 0;

export class Tree {
  readonly #separator: string;
  readonly #levels = new Map<string, Level>();
  readonly #loading = new Set<string>();
  readonly #version = createSignal(0);
  readonly #failure = createSignal<CallError>();
  #isRestricted = false;
  readonly rows: () => readonly Row[];

  constructor(separator: string) {
    this.#separator = separator;
    this.rows = createMemo(() => {
      this.#version[0]();
      const rows: Row[] = [];
      this.#addRows(rows, '', 0);
      return rows;
    });
  }

  /** Undefined until the top level has loaded. */
  total(): number | undefined {
    this.#version[0]();
    return this.#levels.get('')?.total;
  }

  isRestricted(): boolean {
    this.#version[0]();
    return this.#isRestricted;
  }

  failure(): CallError | undefined {
    return this.#failure[0]();
  }

  /** Opens a level at `start`, and then any level that is the only child of it. */
  async open(prefix: string, start = ''): Promise<void> {
    const page = await this.#guarded(prefix, start);
    if (page === undefined) return;
    this.#set(prefix, { start, nodes: page.children, next: page.next, total: page.total });
    const [only] = page.children;
    if (start === '' && page.children.length === 1 && only!.isPrefix && !this.#levels.has(only!.key))
      await this.open(only!.key);
  }

  close(prefix: string): void {
    for (const open of this.#levels.keys()) if (open.startsWith(prefix)) this.#levels.delete(open);
    this.#version[1]((version) => version + 1);
  }

  async more(prefix: string): Promise<void> {
    const next = this.#levels.get(prefix)?.next;
    const page = next ? await this.#guarded(prefix, next) : undefined;
    const level = this.#levels.get(prefix);
    if (page === undefined || level === undefined || level.next !== next) return;
    this.#set(prefix, {
      ...level,
      nodes: [...level.nodes, ...page.children],
      next: page.next,
      total: page.total,
    });
  }

  /** Opens the levels above a key. A level with many children begins at the one that leads to the key. */
  async reveal(key: string, isPrefix: boolean): Promise<void> {
    for (let prefix = ''; prefix !== key;) {
      const at = this.#separator === '' ? -1 : key.indexOf(this.#separator, prefix.length);
      const child = at < 0 ? key : key.slice(0, at + this.#separator.length);
      const wasOpen = this.#levels.has(prefix);
      if (!wasOpen) await this.open(prefix);
      const level = this.#levels.get(prefix);
      if (level === undefined) return;
      if (isBefore(child, level.start) || (level.next !== '' && !isBefore(child, level.next)))
        await this.open(prefix, child);
      else if (wasOpen && !level.nodes.some((node) => node.key === child)) {
        // The child may be newer than the level, of which a refresh reads only the part in view.
        const page = await this.#guarded(prefix, child);
        if (page !== undefined) this.#merge(prefix, child, page);
      }
      prefix = child;
    }
    if (isPrefix && !this.#levels.has(key) && this.#separator !== '' && key.endsWith(this.#separator))
      await this.open(key);
    else if (!this.#levels.has('')) await this.open('');
  }

  /** Reloads one page of each level that has rows in view, and of the levels above them. */
  async refresh(inView: readonly Row[], signal: AbortSignal, whenStill: () => Promise<void>): Promise<void> {
    const starts = new Map<string, string>();
    for (const [prefix, level] of this.#levels) {
      const first = inView.find(
        (row) => row.kind === 'node' && row.node.key.startsWith(prefix) && row.node.key !== prefix,
      );
      if (first === undefined && prefix !== '' && level.nodes.length > 0) continue;
      const at =
        first?.kind === 'node'
          ? level.nodes.findIndex(
              ({ key, isPrefix }) => key === first.node.key || (isPrefix && first.node.key.startsWith(key)),
            )
          : 0;
      starts.set(prefix, at > 0 ? level.nodes[at]!.key : level.start);
    }
    const pages = await Promise.all([...starts].map(([prefix, start]) => this.#fetch(prefix, start, signal)));
    await whenStill();
    for (const [index, [prefix, start]] of [...starts].entries()) this.#merge(prefix, start, pages[index]!);
  }

  #merge(
    prefix: string,
    start: string,
    page: { children: readonly ChildRow[]; next: string; total: number },
  ): void {
    const level = this.#levels.get(prefix);
    if (level === undefined || isBefore(start, level.start)) return;
    // A refresh must not lengthen a partial level, because that would push the rows below it out of view.
    const isBeyond = (key: string): boolean => level.next !== '' && !isBefore(key, level.next);
    if (isBeyond(start)) return;
    const last = page.next || page.children.at(-1)?.key;
    const end = last !== undefined && isBeyond(last) ? level.next : page.next;
    const from = firstFrom(level.nodes, start);
    const to = end === '' ? level.nodes.length : firstFrom(level.nodes, end);
    const known = new Map(level.nodes.slice(from, to).map((node) => [node.key, node]));
    const fresh = page.children
      .filter(({ key }) => !isBeyond(key))
      .map((child): Node => {
        const node = known.get(child.key);
        return node?.keys === child.keys && node.modRevision === child.modRevision
          ? node
          : { ...child, changedAt: performance.now() };
      });
    const nodes = [...level.nodes.slice(0, from), ...fresh, ...level.nodes.slice(to)];
    this.#set(prefix, {
      ...level,
      nodes,
      total: page.total,
      next: to === level.nodes.length ? end : level.next,
    });
  }

  #set(prefix: string, level: Level): void {
    this.#levels.set(prefix, level);
    this.#version[1]((version) => version + 1);
  }

  async #fetch(prefix: string, start: string, signal?: AbortSignal) {
    const page = await call('children', { prefix, separator: this.#separator, start, limit: PAGE }, signal);
    if (prefix === '') this.#isRestricted = page.restricted;
    this.#failure[1](undefined);
    return page;
  }

  async #guarded(prefix: string, start: string) {
    const name = JSON.stringify([prefix, start]);
    if (start !== '' && this.#loading.has(name)) return undefined;
    this.#loading.add(name);
    try {
      return await this.#fetch(prefix, start);
    } catch (error) {
      this.#failure[1](asCallError(error));
      return undefined;
    } finally {
      this.#loading.delete(name);
    }
  }

  #addRows(rows: Row[], parent: string, depth: number): void {
    const level = this.#levels.get(parent);
    if (level === undefined) return;
    if (level.start !== '') rows.push({ kind: 'earlier', parent, depth });
    let hiddenKeys = level.total;
    for (const node of level.nodes) {
      const isOpen = node.isPrefix && this.#levels.has(node.key);
      rows.push({ kind: 'node', parent, depth, node, isOpen });
      if (isOpen) this.#addRows(rows, node.key, depth + 1);
      hiddenKeys -= node.keys;
    }
    if (level.next !== '') rows.push({ kind: 'more', parent, depth, hiddenKeys });
  }
}

/** The index of the first node that is not before `key`. */
function firstFrom(nodes: readonly Node[], key: string): number {
  let low = 0;
  for (let high = nodes.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBefore(nodes[middle]!.key, key)) low = middle + 1;
    else high = middle;
  }
  return low;
}
