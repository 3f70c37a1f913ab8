/** The tree, or with an empty separator the flat list. It follows changes while its rows stay where they are. */
import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, Show, untrack } from 'solid-js';
import type { ChildRow } from '../../../src/admin/console/protocol.ts';
import { Problem, Restricted } from '../parts/small.tsx';
import { sleep } from '../shell/api.ts';
import { situation } from '../shell/live.ts';
import { onChanges } from '../shell/load.ts';
import { go, hrefWith, parameter } from '../shell/route.ts';
import { count, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { RowList } from './RowList.tsx';
import type { Row, Tree } from './tree.ts';

/** Rows do not move under a pointer that has moved within this time. */
const POINTER_REST_MS = 800;
const FLASH_MS = 1200;
const INDENT = 16;

export function select(key: string, isPrefix: boolean, replace = false): void {
  go(
    hrefWith({ key: isPrefix ? undefined : key, prefix: isPrefix ? key : undefined, view: undefined }),
    replace,
  );
}

/** Opens the tree at what the address names. Returns the function that steps on a row. */
function followAddress(tree: Tree, chosen: () => string | undefined) {
  // A prefix that a link leads to opens. One that the user has stepped on in the tree stays as it is.
  let steppedOn: string | undefined;
  const step = ({ key, isPrefix }: ChildRow, replace: boolean): void => {
    steppedOn = key;
    select(key, isPrefix, replace);
  };
  const show = (): void => {
    if (chosen() === steppedOn && tree.total() !== undefined) return;
    steppedOn = undefined;
    void tree.reveal(chosen() ?? '', parameter('key') === undefined);
  };
  const occasion = createMemo(situation);
  createEffect(
    () => [chosen(), occasion()],
    () => void untrack(show),
  );
  return step;
}

export function TreeView(props: { readonly tree: Tree }): JSX.Element {
  const { tree } = props;
  let inView: readonly Row[] = [];
  let movedAt = Number.NEGATIVE_INFINITY;
  const chosen = createMemo(() => parameter('key') ?? parameter('prefix'));
  const isChosen = (row: Row) =>
    row.kind === 'node' &&
    row.node.key === chosen() &&
    row.node.isPrefix === (parameter('key') === undefined);
  const selected = createMemo(() => tree.rows().findIndex(isChosen));
  const step = followAddress(tree, chosen);
  const whenStill = async (): Promise<void> => {
    while (performance.now() - movedAt < POINTER_REST_MS) await sleep(100);
  };
  // Rows that come into view may have been loaded long ago.
  onChanges(
    (signal) => tree.refresh(inView, signal, whenStill),
    () => `${situation()} ${inView[0] && idOf(inView[0])}`,
  );
  const activate = (row: Row): void => {
    if (row.kind !== 'node')
      return void (row.kind === 'more' ? tree.more(row.parent) : tree.open(row.parent));
    // The level is requested first, so that it does not queue behind the requests of the pane.
    if (row.isOpen) tree.close(row.node.key);
    else if (row.node.isPrefix) void tree.open(row.node.key);
    step(row.node, false);
  };
  const onKey = (key: string): void => {
    const row = tree.rows()[selected()];
    if (row?.kind !== 'node') return;
    if (key === 'Enter' || key === (row.isOpen ? 'ArrowLeft' : 'ArrowRight')) activate(row);
    else if (key === 'ArrowLeft' && row.parent !== '') select(row.parent, true, true);
  };
  const onView = (rows: readonly Row[]): void => {
    inView = rows;
    // More rows above the chosen one would push it out of view, so there they wait for a click.
    for (const row of rows.slice(rows.findIndex(isChosen) + 1))
      if (row.kind === 'more') void tree.more(row.parent);
  };
  return (
    <div class="list" onPointerMove={() => (movedAt = performance.now())}>
      <Problem failure={tree.failure()} needs={t('right.read-any')} />
      <Restricted when={tree.isRestricted()} />
      <Show when={tree.rows().length > 0}>
        <RowList
          {...{ role: 'tree', idOf, onKey, onView }}
          label={t('screen.keys')}
          rows={tree.rows()}
          selected={selected()}
          selection={chosen() ?? ''}
          onMove={(row) => (row.kind === 'node' ? step(row.node, true) : activate(row))}
        >
          {(row, attributes) => (
            <TreeRow row={row()} attributes={attributes()} onClick={() => activate(row())} />
          )}
        </RowList>
      </Show>
    </div>
  );
}

function idOf(row: Row): string {
  return row.kind === 'node' ? `${row.node.isPrefix} ${row.node.key}` : `${row.kind} ${row.parent}`;
}

function TreeRow(props: {
  readonly row: Row;
  readonly attributes: object;
  readonly onClick: () => void;
}): JSX.Element {
  let element!: HTMLDivElement;
  const node = createMemo(() => (props.row.kind === 'node' ? props.row.node : undefined));
  createEffect(node, (shown) => {
    const ageMs = performance.now() - (shown?.changedAt ?? Number.NEGATIVE_INFINITY);
    if (ageMs >= FLASH_MS) return;
    const flash = element.animate(
      { backgroundColor: ['var(--flash)', 'transparent'] },
      { duration: FLASH_MS, delay: -ageMs },
    );
    return () => flash.cancel();
  });
  const name = (): string => {
    const { row } = props;
    if (row.kind === 'node') return safe(row.node.key.slice(row.parent.length)) || t('tree.itself');
    return row.kind === 'more' ? t('tree.more', { n: count(row.hiddenKeys) }) : t('tree.earlier');
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/useFocusableInteractive: the list has the focus and takes the keys.
    <div
      ref={element}
      {...props.attributes}
      class={['row', { prefix: node()?.isPrefix, quiet: node() === undefined }]}
      role="treeitem"
      aria-level={props.row.depth + 1}
      aria-expanded={props.row.kind === 'node' && props.row.node.isPrefix ? `${props.row.isOpen}` : undefined}
      style={{ 'padding-left': `${8 + INDENT * props.row.depth}px` }}
      onClick={() => props.onClick()}
    >
      <span class="row-name">{name()}</span>
      <Show when={node()?.isPrefix}>
        <span class="row-figure">{count(node()?.keys ?? 0)}</span>
      </Show>
    </div>
  );
}
