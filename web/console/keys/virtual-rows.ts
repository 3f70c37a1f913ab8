/** Connects TanStack's virtualizer to signals. Its own adapter requires Solid 1. */

import { elementScroll, observeElementOffset, observeElementRect, Virtualizer } from '@tanstack/virtual-core';
import { createEffect, createSignal, onSettled, untrack } from 'solid-js';

const OVERSCAN = 12;

export interface VirtualRows {
  /** The rows from `first` up to, but not including, `end` are in view or near it. */
  readonly first: () => number;
  readonly end: () => number;
  readonly scrollTo: (index: number) => void;
}

/** The height of a row must not change. */
export function createVirtualRows(
  scroller: () => HTMLElement,
  count: () => number,
  height: () => number,
): VirtualRows {
  const [first, setFirst] = createSignal(0);
  const [end, setEnd] = createSignal(0);
  const publish = (): void => {
    const items = virtual.getVirtualItems();
    setFirst(items[0]?.index ?? 0);
    setEnd((items.at(-1)?.index ?? -1) + 1);
  };
  const rowHeight = untrack(height);
  const virtual = new Virtualizer<HTMLElement, HTMLElement>({
    count: 0,
    getScrollElement: scroller,
    estimateSize: () => rowHeight,
    overscan: OVERSCAN,
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
    onChange: publish,
  });
  onSettled(() => virtual._didMount());
  createEffect(count, (rows) => {
    virtual.setOptions({ ...virtual.options, count: rows });
    virtual._willUpdate();
    publish();
  });
  return { first, end, scrollTo: (index) => virtual.scrollToIndex(index) };
}
