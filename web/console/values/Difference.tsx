/** The lines in which two values differ, with a little context. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, onSettled, Show } from 'solid-js';
import type { Shown } from '../../../src/admin/console/protocol.ts';
import { Problem } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { load } from '../shell/load.ts';
import { bytes, count } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { compare, piecesOf, type Row } from './compare.ts';

const LINES_PER_CLICK = 200;
const SIGNS = { added: '+', removed: '−', same: '' };

export function whole(text: string): Shown {
  return { text, size: text.length, isCut: false };
}

/** The rows that hold the first changed lines. A long removal does not hide what replaces it. */
function firstRows(rows: readonly Row[], changedMax: number): Row[] {
  const seen = { added: 0, removed: 0 };
  let isFull = false;
  return rows.filter(({ kind }) => {
    if (kind === 'gap' || kind === 'same') {
      const wasFull = isFull;
      isFull ||= Math.max(seen.added, seen.removed) > changedMax;
      return !wasFull && !isFull;
    }
    return !isFull && ++seen[kind] <= changedMax;
  });
}

export function Difference(props: {
  readonly name: string;
  readonly before: Shown | undefined;
  readonly after: Shown | undefined;
  /** The most added lines, and the most removed ones, until the user asks for more. */
  readonly linesMax?: number;
  /** True if the user has revealed the key's masked values. */
  readonly reveal?: boolean | undefined;
}): JSX.Element {
  let element!: HTMLDivElement;
  const sides = () => [props.before, props.after];
  const isMasked = () => sides().some((side) => side !== undefined && side.text === undefined);
  const isCut = () => sides().some((side) => side?.isCut);
  const [limit, setLimit] = createSignal(props.linesMax ?? LINES_PER_CLICK);
  // A list has only the beginnings of large values. The rest is read when the row comes into view.
  const [wasSeen, setSeen] = createSignal(false);
  const observer = new IntersectionObserver(
    (entries) => entries.some((each) => each.isIntersecting) && setSeen(true),
  );
  onSettled(() => {
    observer.observe(element);
    return () => observer.disconnect();
  });
  const compared = load(
    () => (isMasked() || (isCut() && !wasSeen()) ? [] : sides()),
    async (both, signal) => {
      if (both.length === 0) return undefined;
      const textOf = async (side: Shown | undefined) => {
        if (!side?.isCut) return side?.text;
        const request = { key: props.name, revision: side.revision ?? 0, reveal: props.reveal === true };
        return (await call('valueAt', request, signal)).text;
      };
      const [before, after] = await Promise.all(both.map(textOf));
      return compare(props.name, before, after);
    },
  );
  const rows = () => compared.value()?.rows ?? [];
  const shown = createMemo(() => firstRows(rows(), limit()));
  const note = (): string => {
    if (isMasked()) return t('value.masked-short');
    const { hidden } = compared.value() ?? {};
    if (hidden !== undefined) return t(`diff.${hidden}`);
    if (compared.value() !== undefined && props.after?.size === 0) return t('value.empty');
    if (!isCut() || compared.value() !== undefined || compared.failure() !== undefined) return '';
    return t('diff.reading', { size: bytes(Math.max(...sides().map((side) => side?.size ?? 0))) });
  };
  return (
    <div ref={element} class="difference" data-testid="difference">
      <For each={shown()}>{(row) => <Line row={row} />}</For>
      <Show when={rows().length > shown().length}>
        <button type="button" class="plain small" onClick={() => setLimit(limit() + LINES_PER_CLICK)}>
          {t('diff.more', { n: count(rows().length - shown().length) })}
        </button>
      </Show>
      <Show when={note()}>
        <p class="line gap">{note()}</p>
      </Show>
      <Problem failure={compared.failure()} />
    </div>
  );
}

function Line({ row }: { readonly row: Row }): JSX.Element {
  if (row.kind === 'gap') return <p class="line gap">{t('diff.unchanged', { n: count(row.lines) })}</p>;
  const [isWhole, setWhole] = createSignal(false);
  return (
    <p class={`line ${row.kind}`}>
      <span class="sign">{SIGNS[row.kind]}</span>
      <For each={piecesOf(row, isWhole())}>
        {(piece) => {
          if (typeof piece !== 'number') return piece.isChanged ? <mark>{piece.text}</mark> : piece.text;
          return (
            <button type="button" class="left-out" onClick={() => setWhole(true)}>
              {t('diff.left-out', { n: count(piece) })}
            </button>
          );
        }}
      </For>
    </p>
  );
}
