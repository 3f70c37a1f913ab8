/**
 * The logs of all members, index under index. The columns follow the newest entry unless the reader went back; the marks
 * below a row are what the present leader knows of that member (match) and sends it next.
 */
import type { JSX } from '@solidjs/web';
import { createMemo, For, Match, onSettled, Show, Switch } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { holdsDurably } from '../lessons/observe.ts';
import { ReadSteps } from '../read/ReadSteps.tsx';
import { shownRead } from '../read/shown-read.ts';
import type { Session } from '../session/session.ts';
import { roleOf, stateOf } from '../stage/member-look.ts';
import { termClass } from '../theme/term-style.ts';
import { entryAt, presentLeader } from './box.ts';
import type { Column } from './columns.ts';
import { KeyStrip } from './KeyStrip.tsx';
import { LogBox } from './LogBox.tsx';
import type { ShownWindow } from './shown-window.ts';
import { hiddenWrites, type Side } from './window.ts';

/** How wide a letter is; logs.css says the same. */
const LETTER_EM = 0.66;
/** A narrower column shows only its index. */
const NOTE_LETTERS_MIN = 8;

export function LogGrid(props: { readonly session: Session; readonly shown: ShownWindow }): JSX.Element {
  let track!: HTMLDivElement;
  onSettled(() => {
    const observer = new ResizeObserver(() => {
      const letter = Number.parseFloat(getComputedStyle(track).fontSize) * LETTER_EM;
      setRoom(track.clientWidth / letter);
    });
    observer.observe(track);
    return () => observer.disconnect();
  });
  const members = () => props.session.view().members;
  const standing = createMemo(() => members().filter((member) => member.state !== 'absent'));
  const { window, turn, setRoom } = props.shown;
  const leader = createMemo(() => presentLeader(members()));
  return (
    <section class="logs" aria-label={t('log.label')} data-testid="logs">
      <div class="log-head">
        <h2>{t('page.logs')}</h2>
        <div class="log-indexes" ref={track} aria-hidden="true">
          <Show when={window().hidesEarlier}>
            <span class="log-edge" />
          </Show>
          <For each={window().columns} keyed={false}>
            {(column) => <ColumnHead session={props.session} column={column()} leader={leader()} />}
          </For>
        </div>
        <div class="log-moves">
          <span class="log-store">{t('log.store')}</span>
          <Show when={window().hidesEarlier || window().hidesLater}>
            <MoveButton
              text="log.earlier"
              sign="‹"
              disabled={!window().hidesEarlier}
              onMove={() => turn('earlier')}
            />
            <MoveButton
              text="log.later"
              sign="›"
              disabled={!window().hidesLater}
              onMove={() => turn('later')}
            />
          </Show>
        </div>
      </div>
      <For each={standing()} keyed={false}>
        {(member) => (
          <LogRow session={props.session} member={member()} shown={props.shown} leader={leader()} />
        )}
      </For>
      <ReadSteps session={props.session} />
    </section>
  );
}

/** The index, and with it the number of disks that hold an uncommitted entry, or that a read waits for it. */
function ColumnHead(props: {
  readonly session: Session;
  readonly column: Column;
  readonly leader: MemberView | undefined;
}): JSX.Element {
  const note = createMemo((): string | undefined => {
    const { leader, column } = props;
    const index = column.to;
    if (column.letters < NOTE_LETTERS_MIN) return undefined;
    if (shownRead(props.session)?.index === index) return t('read.index', { index });
    const entry = leader !== undefined && index > leader.commit ? entryAt(leader, index) : undefined;
    if (entry === undefined) return undefined;
    const { voters } = leader!.configuration;
    const { members } = props.session.view();
    const copies = members.filter(
      (each) => voters.includes(each.id) && holdsDurably(each, index, entry.term),
    );
    return t('log.copies', { index, copies: copies.length, voters: voters.length });
  });
  return (
    <span
      class={['log-index', { noted: note() !== undefined }]}
      style={{ '--letters': props.column.letters }}
    >
      {note() ?? (props.column.isSetup ? t('log.setup') : props.column.to)}
    </span>
  );
}

function MoveButton(props: {
  readonly text: 'log.earlier' | 'log.later';
  readonly sign: string;
  readonly disabled: boolean;
  readonly onMove: () => void;
}): JSX.Element {
  return (
    <button
      type="button"
      class="plain"
      aria-label={t(props.text)}
      aria-disabled={props.disabled ? 'true' : undefined}
      data-testid={props.text}
      onClick={() => props.disabled || props.onMove()}
    >
      {props.sign}
    </button>
  );
}

/** Says where the entries are if a row lacks some, so that it is not taken for a log that has lost them. */
function RowNote(props: { readonly member: MemberView; readonly firstShown: number }): JSX.Element {
  return (
    <Switch>
      <Match when={props.firstShown < props.member.firstIndex}>
        <span class="log-note small quiet">{t('log.compacted', { index: props.member.firstIndex - 1 })}</span>
      </Match>
      <Match when={props.member.lastIndex > 0 && props.member.lastIndex < props.firstShown}>
        <span class="log-note earlier small quiet">
          {t('log.ends-earlier', { index: props.member.lastIndex })}
        </span>
      </Match>
    </Switch>
  );
}

/** Marks the entries that a member has on one side of the columns, so that no write seems to have vanished. */
function Edge(props: {
  readonly member: MemberView;
  readonly shown: ShownWindow;
  readonly side: Side;
}): JSX.Element {
  const writes = createMemo(() => hiddenWrites(props.member, props.shown.window(), props.side));
  const text = () => t(`log.hidden-${props.side}`, { count: writes() ?? 0 });
  const sign = (count: number): string => (count === 0 ? '…' : count > 9 ? '9+' : `+${count}`);
  return (
    <span class="log-edge">
      <Show when={writes() !== undefined}>
        <button
          type="button"
          class="log-hidden"
          tabindex="-1"
          title={text()}
          aria-label={text()}
          data-testid={`hidden-${props.side}`}
          onClick={() => props.shown.turn(props.side)}
        >
          {sign(writes() ?? 0)}
        </button>
      </Show>
    </span>
  );
}

function LogRow(props: {
  readonly session: Session;
  readonly member: MemberView;
  readonly shown: ShownWindow;
  readonly leader: MemberView | undefined;
}): JSX.Element {
  const progress = () => props.leader?.progress.find((one) => one.member === props.member.id);
  const isFollower = () => props.leader !== undefined && props.leader.id !== props.member.id;
  const readIndex = createMemo(() => shownRead(props.session)?.index);
  const label = () => {
    const { state } = props.member;
    return t(
      state === 'down' ? 'log.disk' : state === 'removed' ? 'state.removed' : `role.${roleOf(props.member)}`,
    );
  };
  return (
    <div
      class={[
        `log-row state-${stateOf(props.member)}`,
        {
          leads: props.leader?.id === props.member.id,
          selected: props.session.isHighlit(props.member.id),
        },
      ]}
      data-testid="log-row"
      data-member={props.member.id}
    >
      <button
        type="button"
        class={`log-member plain ${termClass(props.member.term)}`}
        onClick={() => props.session.select({ kind: 'member', id: props.member.id })}
      >
        <span class="visually-hidden">{t('log.member')}</span>
        <span class="log-member-name">{props.member.id}</span>
        <span class="log-member-role">{label()}</span>
      </button>
      <div class="log-track">
        <Show when={props.shown.window().hidesEarlier}>
          <Edge member={props.member} shown={props.shown} side="earlier" />
        </Show>
        <div class="log-boxes">
          <For each={props.shown.window().columns} keyed={false}>
            {(column) => (
              <LogBox
                session={props.session}
                member={props.member}
                column={column()}
                leader={props.leader}
                match={isFollower() ? progress()?.match : undefined}
                next={isFollower() ? progress()?.next : undefined}
                readIndex={readIndex()}
              />
            )}
          </For>
          <RowNote member={props.member} firstShown={props.shown.window().columns[0]?.from ?? 1} />
        </div>
        <Show when={props.shown.window().hidesLater}>
          <Edge member={props.member} shown={props.shown} side="later" />
        </Show>
      </div>
      <KeyStrip
        member={props.member}
        onMore={() => props.session.select({ kind: 'member', id: props.member.id })}
      />
    </div>
  );
}
