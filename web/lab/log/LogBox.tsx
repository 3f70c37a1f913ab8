/** One entry of one member, or all that set the cluster up: dashed, solid or filled, by what the member knows of it. */
import type { JSX } from '@solidjs/web';
import { createMemo, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { termClass } from '../theme/term-style.ts';
import { type Box, boxOf, entryIn } from './box.ts';
import { boxText } from './box-text.ts';
import { boxLabel, type Column, isWrite } from './columns.ts';

export function LogBox(props: {
  readonly session: Session;
  readonly member: MemberView;
  readonly column: Column;
  readonly leader: MemberView | undefined;
  readonly match: number | undefined;
  readonly next: number | undefined;
  /** The index that a linearizable read waits for. */
  readonly readIndex: number | undefined;
}): JSX.Element {
  const box = createMemo(
    (): Box | undefined => {
      const entry = entryIn(props.member, props.column);
      return entry === undefined ? undefined : boxOf(props.member, entry, props.leader);
    },
    { equals: sameBox },
  );
  const isHere = (index: number | undefined) =>
    index !== undefined && index > 0 && index >= props.column.from && index <= props.column.to;
  return (
    <span
      class={['log-cell', { 'read-index': isHere(props.readIndex) }]}
      style={{ '--letters': props.column.letters }}
    >
      <Show when={box()}>
        {(shown) => (
          <BoxButton session={props.session} member={props.member} box={shown()} column={props.column} />
        )}
      </Show>
      <Show when={isHere(props.match)}>
        <span
          class="log-mark"
          title={t('log.match')}
          data-testid="log-match"
          data-member={props.member.id}
          data-index={props.match}
        >
          ▲
        </span>
      </Show>
      <Show when={isHere(props.next)}>
        <span
          class="log-mark next"
          title={t('log.next')}
          data-testid="log-next"
          data-member={props.member.id}
          data-index={props.next}
        >
          △
        </span>
      </Show>
    </span>
  );
}

function BoxButton(props: {
  readonly session: Session;
  readonly member: MemberView;
  readonly box: Box;
  readonly column: Column;
}): JSX.Element {
  const entry = () => props.box.entry;
  const isSetup = () => props.column.isSetup === true;
  const text = () =>
    isSetup()
      ? t('log.setup-box', { count: entry().index, member: props.member.id })
      : boxText(props.member.id, props.box);
  return (
    <button
      type="button"
      class={[
        `log-box box-${props.box.style} ${termClass(entry().term)}`,
        {
          struck: props.box.struck,
          'in-memory': !props.box.durable && props.box.style === 'dashed',
          write: isWrite(entry()),
        },
      ]}
      tabindex="-1"
      title={text()}
      aria-label={text()}
      data-testid="log-box"
      data-member={props.member.id}
      data-index={entry().index}
      data-term={entry().term}
      data-kind={isSetup() ? 'setup' : entry().kind}
      data-summary={entry().summary}
      data-box={props.box.style}
      data-durable={String(props.box.durable)}
      data-struck={String(props.box.struck)}
      onClick={() => {
        const { operation } = props.box.entry;
        props.session.select(
          operation === 0 ? { kind: 'member', id: props.member.id } : { kind: 'operation', id: operation },
        );
      }}
    >
      {props.column.to > props.column.from ? entry().index : boxLabel(props.member, entry())}
      <Show when={props.box.durable}>
        <svg class="log-tick" viewBox="0 0 8 8" aria-hidden="true">
          <path d="M1 4.5L3 6.5L7 1.5" />
        </svg>
      </Show>
    </button>
  );
}

function sameBox(a: Box | undefined, b: Box | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.entry === b.entry && a.style === b.style && a.durable === b.durable && a.struck === b.struck;
}
