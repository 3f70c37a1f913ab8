/** A long list of rows of equal height, of which only those in view exist. The arrow keys move through it. */

import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, For } from 'solid-js';

import { createVirtualRows } from './virtual-rows.ts';

export const ROW_HEIGHT = 28;

export interface RowListProps<T> {
  readonly role: 'tree' | 'listbox';
  readonly label: string;
  readonly rows: readonly T[];
  readonly height?: number;
  /** The index of the selected row, or −1. */
  readonly selected: number;
  /** The row is scrolled into view when this changes. */
  readonly selection: string;
  readonly idOf: (row: T) => string;
  readonly onMove: (row: T) => void;
  readonly onKey?: (key: string) => void;
  readonly onView?: (rows: readonly T[]) => void;
  readonly children: (
    row: () => T,
    attributes: () => { id: string; 'aria-selected': 'true' | 'false' },
  ) => JSX.Element;
}

export function RowList<T>(props: RowListProps<T>): JSX.Element {
  let scroller!: HTMLDivElement;
  const height = (): number => props.height ?? ROW_HEIGHT;
  const { first, end, scrollTo } = createVirtualRows(
    () => scroller,
    () => props.rows.length,
    height,
  );
  const inView = createMemo(() => props.rows.slice(first(), end()));
  createEffect(inView, (rows) => props.onView?.(rows));
  const target = createMemo(() => (props.selected < 0 ? undefined : props.selection));
  createEffect(target, (name) => {
    if (name !== undefined) requestAnimationFrame(() => props.selected >= 0 && scrollTo(props.selected));
  });
  keepPosition(props, () => scroller, height);
  const onKeyDown = (event: KeyboardEvent): void => {
    const page = Math.floor(scroller.clientHeight / height());
    const steps: Record<string, number> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: page,
      PageUp: -page,
      Home: -Infinity,
      End: Infinity,
    };
    if (!(event.key in steps)) return props.onKey?.(event.key);
    event.preventDefault();
    const row = props.rows[Math.max(0, Math.min(props.rows.length - 1, props.selected + steps[event.key]!))];
    if (row !== undefined) props.onMove(row);
  };
  const active = () =>
    props.selected >= first() && props.selected < end() ? `row-${props.selected}` : undefined;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions lint/a11y/useAriaPropsSupportedByRole: the role is a tree or a list box.
    <div
      ref={scroller}
      class="rows"
      role={props.role}
      aria-label={props.label}
      aria-activedescendant={active()}
      tabindex="0"
      onKeyDown={onKeyDown}
    >
      <div
        role="presentation"
        style={{ height: `${props.rows.length * height()}px`, 'padding-top': `${first() * height()}px` }}
      >
        <For each={inView()} keyed={false}>
          {(row, at) =>
            props.children(row, () => ({
              id: `row-${first() + at}`,
              'aria-selected': first() + at === props.selected ? 'true' : 'false',
            }))
          }
        </For>
      </div>
    </div>
  );
}

/** Rows that appear or go above the visible ones must not move them. */
function keepPosition<T>(props: RowListProps<T>, scroller: () => HTMLElement, height: () => number): void {
  createEffect(
    () => ({ rows: props.rows, rowHeight: height() }),
    ({ rows, rowHeight }, before) => {
      const top = Math.floor(scroller().scrollTop / rowHeight);
      const anchor = top > 0 ? before?.rows[top] : undefined;
      if (anchor === undefined || (rows[top] !== undefined && props.idOf(rows[top]) === props.idOf(anchor)))
        return;
      // If the top row is gone too, the next one that remains keeps its place.
      const places = new Map(rows.map((row, at) => [props.idOf(row), at]));
      const kept = before!.rows.findIndex((row, at) => at >= top && places.has(props.idOf(row)));
      if (kept >= 0)
        scroller().scrollTop += (places.get(props.idOf(before!.rows[kept]!))! - kept) * rowHeight;
    },
  );
}
