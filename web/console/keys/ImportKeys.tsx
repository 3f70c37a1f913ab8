/** Compares a file with the cluster, and writes the keys that differ. */

import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, Show } from 'solid-js';
import { BATCH_KEYS_MAX, type ChangeRow, type Comparison } from '../../../src/admin/console/protocol.ts';
import {
  batchesOf,
  type FileEntry,
  hasPosition,
  type KeyFile,
  KeyFileError,
  type Prefixes,
  proposedPrefixes,
  readKeyFile,
  relocate,
} from '../../../src/admin/key-file/index.ts';
import { encodeLossless } from '../../../src/base/stdx/index.ts';
import { CHANGES_SHOWN, ChangeList } from '../changes/ChangeList.tsx';
import { createLimit } from '../parts/more.tsx';
import { Confirm } from '../parts/sheet.tsx';
import { FileField, Problem, Prose } from '../parts/small.tsx';
import { CallError, call, sleep } from '../shell/api.ts';
import { load } from '../shell/load.ts';
import { lackingRight } from '../shell/rights.ts';
import { count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { whole } from '../values/Difference.tsx';
import { BatchWriter, Consent, Progress, type Step, Writing } from './long-work.tsx';
import { SlashWarning } from './SlashWarning.tsx';

/** A comparison reads every key, so it begins only when the typing pauses for this long. */
const TYPING_MS = 300;
const SKIPPED_NAMES = 3;

type Row = FileEntry & Comparison;
type Compared = Omit<KeyFile, 'entries'> & { readonly rows: readonly Row[] };

function batches<T extends FileEntry>(entries: readonly T[]): T[][] {
  return batchesOf(entries, BATCH_KEYS_MAX, ({ key, value }) => encodeLossless(key + key + value).length);
}

async function compare(
  file: KeyFile,
  { from, to }: Prefixes,
  signal: AbortSignal,
  show: (step: Step) => void,
): Promise<Compared> {
  await sleep(TYPING_MS);
  const moved = relocate(file.entries, from, to);
  if ('problem' in moved)
    throw new CallError('other', t(`import.${moved.problem}`, { key: safe(moved.key) }));
  const rows: Row[] = [];
  let shown = CHANGES_SHOWN;
  for (const entries of batches(moved.entries)) {
    show({ step: 'comparing', done: rows.length, total: file.entries.length });
    const { comparisons } = await call('compare', { entries, shown }, signal);
    rows.push(...entries.map((entry, at) => ({ ...entry, ...comparisons[at]! })));
    shown = Math.max(0, shown - comparisons.filter(({ before }) => before !== undefined).length);
  }
  return { rows, omitsLeases: file.omitsLeases, isPartial: file.isPartial };
}

/** The chosen file, and its comparison with the cluster. */
function importSource(open: string) {
  const [file, setFile] = createSignal<File>();
  const [choices, setChoices] = createSignal(0);
  const [isBase64, setBase64] = createSignal(false);
  const [typed, setTyped] = createSignal<Prefixes>();
  const [attempt, setAttempt] = createSignal(0);
  const read = load(
    () => [choices(), isBase64()],
    async () => {
      const bytes = await file()?.arrayBuffer();
      try {
        return bytes && { choice: choices(), keys: readKeyFile(new Uint8Array(bytes), isBase64()) };
      } catch (error) {
        if (error instanceof KeyFileError) return { error };
        throw error;
      }
    },
  );
  const keys = () => read.value()?.keys;
  const prefixes = createMemo(
    () => keys() && (typed() ?? proposedPrefixes(keys()!.entries, keys()!.prefix, open)),
  );
  const loaded = load<unknown, Compared | Step | undefined>(
    () => [read.value()?.choice, prefixes(), attempt()],
    async (_, signal, show) => keys() && compare(keys()!, prefixes()!, signal, show),
  );
  const part = <T,>(field: string): T | undefined =>
    field in (loaded.value() ?? {}) ? (loaded.value() as T) : undefined;
  return {
    ...{ prefixes, setTyped, setBase64 },
    choose: (chosen: File | undefined) => [
      setFile(chosen),
      setBase64(false),
      setTyped(undefined),
      setChoices((n) => n + 1),
    ],
    firstKey: () => keys()?.entries[0]?.key,
    compareAgain: () => setAttempt((n) => n + 1),
    problem: () => read.value()?.error,
    failure: () => read.failure() ?? loaded.failure(),
    step: () => (loaded.failure() ? undefined : part<Step>('step')),
    compared: () => part<Compared>('rows'),
  };
}

async function write(batch: readonly Row[]): Promise<string | undefined> {
  const entries = batch.map(({ key, value, lease, modRevision, isLeaseGone }) => ({
    key,
    value,
    modRevision,
    lease: isLeaseGone ? undefined : lease,
  }));
  const { succeeded, isLeaseGone } = await call('put', { entries });
  return succeeded ? undefined : t(isLeaseGone ? 'work.lease-ended' : 'work.conflict');
}

export function ImportKeys(props: { readonly prefix: string }): JSX.Element {
  const { compared, prefixes, problem, ...source } = importSource(props.prefix);
  const [detach, setDetach] = createSignal(false);
  // Consent to drop a lease covers only the keys that were shown.
  const writer = new BatchWriter(() => [setDetach(false), source.compareAgain()]);
  const reset = () => [setDetach(false), writer.clear()];
  const changes = createMemo(
    () =>
      compared()?.rows.filter(({ kind, isLeaseGone }) => kind !== 'equal' && (detach() || !isLeaseGone)) ??
      [],
  );
  const planned = createMemo(() => batches(changes()));
  const run = async (): Promise<string | undefined> => {
    const done = t('import.done', { keys: keyCount(changes().length) });
    return (await writer.run('import', planned(), write)) ? done : undefined;
  };
  return (
    <Confirm
      title={t('import.title')}
      button={t('import.run')}
      isReady={changes().length > 0}
      obstacle={lackingRight(changes().map(({ key }) => key))}
      needs={t('right.import')}
      run={run}
    >
      <FileField
        label={<Prose text={t('import.help')} />}
        disabled={writer.isRunning}
        onChoose={(file) => [source.choose(file), reset()]}
      />
      <Show when={prefixes()}>
        {(both) => (
          <PrefixFields
            prefixes={both()}
            example={source.firstKey()}
            isDisabled={writer.isRunning}
            onInput={(typed) => [source.setTyped(typed), reset()]}
          />
        )}
      </Show>
      <Writing writer={writer} />
      <Problem failure={source.failure()} needs={t('right.import')} />
      <Show when={problem()}>
        {(error) => <BadFile error={error()} onBase64={() => source.setBase64(true)} />}
      </Show>
      <Progress at={source.step()} />
      <Show when={!writer.isRunning && compared()}>
        {(all) => (
          <Preview
            file={all()}
            changes={changes()}
            transactions={planned().length}
            detach={detach()}
            onDetach={setDetach}
          />
        )}
      </Show>
    </Confirm>
  );
}

function PrefixFields(props: {
  readonly prefixes: Prefixes;
  readonly example: string | undefined;
  readonly isDisabled: boolean;
  readonly onInput: (prefixes: Prefixes) => void;
}): JSX.Element {
  const field = (name: keyof Prefixes) => (
    <label class="field">
      {t(`import.${name}`)}
      <input
        class="mono"
        spellcheck="false"
        disabled={props.isDisabled}
        value={props.prefixes[name]}
        onInput={(event) => props.onInput({ ...props.prefixes, [name]: event.currentTarget.value })}
      />
    </label>
  );
  return (
    <>
      <div class="field-pair">
        {field('from')}
        {field('to')}
      </div>
      <Show when={props.prefixes.from !== props.prefixes.to}>
        <p class="notice">
          {t('import.renames', { from: safe(props.prefixes.from), to: safe(props.prefixes.to) })}
        </p>
        <SlashWarning example={props.example} {...props.prefixes} />
      </Show>
    </>
  );
}

function BadFile(props: { readonly error: KeyFileError; readonly onBase64: () => void }): JSX.Element {
  const position = () =>
    !hasPosition(props.error.problem)
      ? ''
      : t('file.position', { line: count(props.error.line), column: count(props.error.column) });
  return (
    <>
      <p class="notice bad" role="alert">
        {position()} {t(`file.${props.error.problem}`, { detail: props.error.detail })}
      </p>
      <Show when={props.error.problem === 'maybe-text'}>
        <Consent text={t('import.is-base64')} isGiven={false} onChange={props.onBase64} />
      </Show>
    </>
  );
}

function Preview(props: {
  readonly file: Compared;
  readonly changes: readonly Row[];
  readonly transactions: number;
  readonly detach: boolean;
  readonly onDetach: (detach: boolean) => void;
}): JSX.Element {
  const countOf = (kind: Row['kind']): number =>
    (kind === 'equal' ? props.file.rows : props.changes).filter((row) => row.kind === kind).length;
  const ended = createMemo(() => props.file.rows.filter(({ isLeaseGone }) => isLeaseGone));
  const endedNames = () =>
    ended()
      .slice(0, SKIPPED_NAMES)
      .map(({ key }) => safe(key))
      .join(', ') + (ended().length > SKIPPED_NAMES ? ', …' : '');
  const leased = () => props.changes.filter(({ lease, isLeaseGone }) => lease && !isLeaseGone).length;
  const [limit, raise] = createLimit(CHANGES_SHOWN);
  const shown = () =>
    props.changes.slice(0, limit()).map(({ key, value, kind, before }) => ({
      key,
      kind: kind as ChangeRow['kind'],
      before,
      after: whole(value),
    }));
  return (
    <>
      <p data-testid="summary">
        {t('import.summary', {
          create: count(countOf('create')),
          change: count(countOf('change')),
          equal: count(countOf('equal')),
        })}
      </p>
      <Show when={ended().length > 0}>
        <Consent
          text={t('import.leases-ended', { keys: keyCount(ended().length), names: endedNames() })}
          isGiven={props.detach}
          onChange={props.onDetach}
        />
      </Show>
      <Show when={leased() > 0}>
        <p class="notice">{t('import.leased', { keys: keyCount(leased()) })}</p>
      </Show>
      <Show when={props.file.omitsLeases && countOf('create') > 0}>
        <p class="notice bad">{t('import.omits-leases')}</p>
      </Show>
      <Show when={props.file.isPartial}>
        <p class="notice">{t('import.partial')}</p>
      </Show>
      <Show when={props.transactions > 1}>
        <p class="notice">{t('undo.transactions', { n: count(props.transactions) })}</p>
      </Show>
      <ChangeList changes={shown()} total={props.changes.length} onMore={raise} />
    </>
  );
}
