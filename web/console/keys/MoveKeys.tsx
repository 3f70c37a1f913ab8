/** Renames or copies a key, or every key below a prefix. */

import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, Show } from 'solid-js';
import { MOVE_KEYS_MAX, type MoveRow, type Scope } from '../../../src/admin/console/protocol.ts';
import { batchesOf } from '../../../src/admin/key-file/index.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Confirm } from '../parts/sheet.tsx';
import { Problem } from '../parts/small.tsx';
import { CallError, call, sleep } from '../shell/api.ts';
import { load } from '../shell/load.ts';
import { lackingRight } from '../shell/rights.ts';
import { count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { BatchWriter, Consent, Progress, type Step, Writing } from './long-work.tsx';
import { SlashWarning } from './SlashWarning.tsx';
import { select } from './TreeView.tsx';

const PREVIEW_KEYS = 8;
/** A plan reads every key, so it begins only when the typing pauses for this long. */
const TYPING_MS = 300;

type Kind = 'rename' | 'copy';

interface Plan {
  readonly to: string;
  readonly rows: readonly MoveRow[];
  /** The number of keys that are below the new prefix already, if that lies within the old one. */
  readonly inside: number;
}

async function planOf(
  scope: Scope,
  to: string,
  signal: AbortSignal,
  show: (step: Step) => void,
): Promise<Plan> {
  await sleep(TYPING_MS);
  const rows: MoveRow[] = [];
  let inside = 0;
  let place = { start: '', revision: 0, limit: 0 };
  do {
    const page = await call('planMove', { ...scope, to, ...place }, signal);
    for (const row of page.moves) {
      if (row.overlap === 'chained')
        throw new CallError('other', t('move.overlap', { key: safe(row.key), to: safe(row.to) }));
      if (row.overlap === 'arrived') inside++;
      else rows.push(row);
    }
    place = { start: page.next, revision: page.revision, limit: page.limit };
    show({ step: 'comparing', done: rows.length + inside, total: rows.length + inside + page.remaining });
  } while (place.start !== '');
  return { to, rows, inside };
}

/** The keys that still have the old prefix: they were skipped, or were written during the rename. */
async function leftBehind({ key, isPrefix }: Scope, to: string): Promise<number> {
  const total = async (prefix: string) =>
    (await call('children', { prefix, separator: '', start: '', limit: 1 })).total;
  return isPrefix ? (await total(key)) - (to.startsWith(key) ? await total(to) : 0) : 0;
}

async function write(kind: Kind, batch: readonly MoveRow[]): Promise<string | undefined> {
  const entries = batch.map(({ key, modRevision, to, occupant }) => ({
    key,
    modRevision,
    to,
    toModRevision: occupant?.modRevision ?? 0,
  }));
  return (await call('move', { entries, isCopy: kind === 'copy' })).succeeded
    ? undefined
    : t('work.conflict');
}

export function MoveKeys({ scope, kind }: { readonly scope: Scope; readonly kind: Kind }): JSX.Element {
  const [target, setTarget] = createSignal(scope.key);
  const [attempt, setAttempt] = createSignal(0);
  const [overwrite, setOverwrite] = createSignal(false);
  // Consent to overwrite covers only the keys that were shown.
  const renew = () => [setOverwrite(false), setAttempt((n) => n + 1)];
  const writer = new BatchWriter(renew);
  const loaded = load<{ to: string; attempt: number }, Plan | Step | undefined>(
    () => ({ to: target(), attempt: attempt() }),
    async ({ to }, signal, show) =>
      to === '' || to === scope.key ? undefined : planOf(scope, to, signal, show),
  );
  const plan = () => ('rows' in (loaded.value() ?? {}) ? (loaded.value() as Plan) : undefined);
  const moves = createMemo(
    () =>
      plan()?.rows.filter(({ occupant, isEqual }) =>
        isEqual ? kind === 'rename' : !occupant || overwrite(),
      ) ?? [],
  );
  const batches = createMemo(() => batchesOf(moves(), MOVE_KEYS_MAX, ({ bytes }) => bytes));
  const run = async (): Promise<string | undefined> => {
    const { to } = plan()!;
    const done = t(`move.${kind}-done`, { keys: keyCount(moves().length) });
    if (!(await writer.run(kind, batches(), (batch) => write(kind, batch)))) return undefined;
    const left = kind === 'rename' ? await leftBehind(scope, to).catch(() => 0) : 0;
    if (left > 0) return void writer.endEarly(`${done} ${t('move.left', { n: count(left) })}`);
    select(to, scope.isPrefix);
    return done;
  };
  return (
    <Confirm
      title={t(`move.${kind}-title`, { key: safe(scope.key) })}
      button={t(`move.${kind}`)}
      isDangerous={kind === 'rename' || overwrite()}
      isReady={moves().length > 0}
      obstacle={lackingRight(moves().map(({ to }) => to))}
      needs={t('right.move')}
      run={run}
    >
      <label class="field">
        {t(scope.isPrefix ? 'move.new-prefix' : 'move.new-name')}
        <input
          class="mono"
          autofocus
          spellcheck="false"
          disabled={writer.isRunning}
          value={target()}
          onInput={(event) => [setTarget(event.currentTarget.value), setOverwrite(false), writer.clear()]}
        />
      </label>
      <Writing writer={writer} />
      <Problem failure={loaded.failure()} needs={t('right.move')} />
      <Progress at={plan() || loaded.failure() ? undefined : (loaded.value() as Step | undefined)} />
      <Show when={!writer.isRunning && plan()}>
        {(all) => (
          <>
            <p data-testid="summary">{t(`move.${kind}-summary`, { keys: keyCount(moves().length) })}</p>
            <SlashWarning
              example={scope.isPrefix ? all().rows[0]?.key : undefined}
              from={scope.key}
              to={all().to}
            />
            <Names moves={moves()} />
            <Occupants rows={all().rows} overwrite={overwrite()} onOverwrite={setOverwrite} />
            <Notes plan={all()} moves={moves()} kind={kind} transactions={batches().length} />
          </>
        )}
      </Show>
    </Confirm>
  );
}

function Names(props: { readonly moves: readonly MoveRow[] }): JSX.Element {
  const [limit, raise] = createLimit(PREVIEW_KEYS);
  return (
    <Show when={props.moves.length > 0}>
      <div class="difference">
        <For each={props.moves.slice(0, limit())}>
          {({ key, to }) => (
            <p class="line same">
              <span class="sign" />
              {safe(key)} → {safe(to)}
            </p>
          )}
        </For>
        <More shown={limit()} total={props.moves.length} onMore={raise} />
      </div>
    </Show>
  );
}

function Occupants(props: {
  readonly rows: readonly MoveRow[];
  readonly overwrite: boolean;
  readonly onOverwrite: (overwrite: boolean) => void;
}): JSX.Element {
  const taken = createMemo(() => props.rows.filter(({ occupant, isEqual }) => occupant && !isEqual));
  const text = (): string => {
    const unleased = taken().filter(({ occupant, hasLease }) => occupant!.hasLease && !hasLease).length;
    const overwrite = t('move.taken', { n: count(taken().length), key: safe(taken()[0]!.to) });
    return unleased === 0
      ? overwrite
      : `${overwrite} ${t('move.taken-leases', { keys: keyCount(unleased) })}`;
  };
  return (
    <Show when={taken().length > 0}>
      <Consent text={text()} isGiven={props.overwrite} onChange={props.onOverwrite} />
    </Show>
  );
}

function Notes(props: {
  readonly plan: Plan;
  readonly moves: readonly MoveRow[];
  readonly kind: Kind;
  readonly transactions: number;
}): JSX.Element {
  const notes = (): string[] => {
    const counts = [
      ['move.inside', props.plan.inside],
      ['move.equal', props.kind === 'copy' ? props.plan.rows.filter(({ isEqual }) => isEqual).length : 0],
      ['move.leased', props.moves.filter(({ hasLease }) => hasLease).length],
      ['move.unmasked', props.moves.filter(({ losesMask }) => losesMask).length],
    ] as const;
    const several = t('undo.transactions', { n: count(props.transactions) });
    return [
      ...counts.flatMap(([text, n]) => (n === 0 ? [] : t(text, { n: count(n) }))),
      ...(props.transactions === 1 ? [t('move.atomic')] : []),
      ...(props.transactions > 1
        ? [props.kind === 'copy' ? several : `${several} ${t('move.never-lost')}`]
        : []),
    ];
  };
  return <For each={notes()}>{(note) => <p class="notice">{note}</p>}</For>;
}
