/** The lines in which two values differ, with a little context. */
import { diffLines } from 'diff';
import { createResource, createSignal, For, type JSX, Show } from 'solid-js';
import type { Shown } from '../../../src/console/protocol.js';
import { bytes, count } from '../texts/format.js';
import { t } from '../texts/index.js';
import { comparable } from './formats.js';

const CONTEXT_LINES = 2;
const DIFF_MS_MAX = 200;
const LINE_CHARACTERS_MAX = 600;
const LINES_PER_CLICK = 200;

interface Line {
  readonly kind: 'added' | 'removed' | 'same' | 'gap';
  readonly text: string;
}

const SIGNS = { added: '+', removed: '−', same: '', gap: '' };

export function whole(text: string): Shown {
  return { text, size: text.length, isCut: false };
}

function linesOf(before: string | undefined, after: string | undefined): Line[] {
  const [old, fresh] = [before === undefined ? '' : `${before}\n`, after === undefined ? '' : `${after}\n`];
  const parts = diffLines(old, fresh, { timeout: DIFF_MS_MAX }) ?? [
    { value: old, removed: true, added: false },
    { value: fresh, removed: false, added: true },
  ];
  return parts.flatMap(({ value, added, removed }, at): Line[] => {
    const kind = added ? 'added' : removed ? 'removed' : 'same';
    const lines = value
      .split('\n')
      .slice(0, -1)
      .map((text): Line => ({ kind, text }));
    const [head, tail] = [at === 0 ? 0 : CONTEXT_LINES, at === parts.length - 1 ? 0 : CONTEXT_LINES];
    const hidden = lines.length - head - tail;
    if (kind !== 'same' || (hidden <= 1 && parts.length > 1)) return lines;
    return [
      ...lines.slice(0, head),
      { kind: 'gap', text: String(hidden) },
      ...lines.slice(lines.length - tail),
    ];
  });
}

export function Difference(props: {
  readonly name: string;
  readonly before: Shown | undefined;
  readonly after: Shown | undefined;
  readonly linesMax?: number;
}): JSX.Element {
  const sides = () => [props.before, props.after];
  const isMasked = () => sides().some((side) => side !== undefined && side.text === undefined);
  const [limit, setLimit] = createSignal(props.linesMax ?? LINES_PER_CLICK);
  const [lines] = createResource(sides, async (both) => {
    const isCut = both.some((side) => side?.isCut);
    const [before, after] = await Promise.all(
      both.map((side) => side?.text && comparable(props.name, side.text, isCut)),
    );
    // Values that differ only in their layout must not look equal.
    const isLayout = before === after && props.before?.text !== props.after?.text;
    const plain = isLayout && (await Promise.all(both.map((side) => comparable('', side!.text!, true))));
    return plain ? linesOf(plain[0], plain[1]) : linesOf(before, after);
  });
  const shown = (text: string): string =>
    text.length <= LINE_CHARACTERS_MAX
      ? text
      : `${text.slice(0, LINE_CHARACTERS_MAX)}… +${count(text.length - LINE_CHARACTERS_MAX)}`;
  return (
    <div class="difference" data-testid="difference">
      <Show when={!isMasked()} fallback={<p class="line gap">{t('value.masked-short')}</p>}>
        <For each={lines.latest?.slice(0, limit())}>
          {({ kind, text }) => (
            <p class={`line ${kind}`}>
              <span class="sign">{SIGNS[kind]}</span>
              {kind === 'gap' ? t('diff.unchanged', { n: count(Number(text)) }) : shown(text)}
            </p>
          )}
        </For>
        <Show when={(lines.latest?.length ?? 0) > limit()}>
          <button type="button" class="plain small" onClick={() => setLimit(limit() + LINES_PER_CLICK)}>
            {t('diff.more', { n: count(lines.latest!.length - limit()) })}
          </button>
        </Show>
        <Show when={sides().some((side) => side?.isCut)}>
          <p class="line gap">
            {t('diff.cut', { size: bytes(Math.max(...sides().map((side) => side?.size ?? 0))) })}
          </p>
        </Show>
      </Show>
    </div>
  );
}
