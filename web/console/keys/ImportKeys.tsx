/** Compares a file with the cluster, and writes the keys that differ. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, Show } from 'solid-js';
import { BATCH_KEYS_MAX, type ChangeRow, type Comparison } from '../../../src/admin/console/protocol.js';
import {
  batchesOf,
  type FileEntry,
  type KeyFile,
  KeyFileError,
  readKeyFile,
} from '../../../src/admin/key-file/index.js';
import { encodeLossless } from '../../../src/base/stdx/index.js';
import { ChangeList } from '../changes/ChangeList.js';
import { Confirm } from '../parts/sheet.js';
import { FileField, Problem, Prose } from '../parts/small.js';
import { call } from '../shell/api.js';
import { load } from '../shell/load.js';
import { count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { whole } from '../values/Difference.js';
import { BatchWriter, Consent, Progress, type Step, Writing } from './long-work.js';

const PREVIEW_CHANGES = 50;
const SKIPPED_NAMES = 3;

type Row = FileEntry & Comparison;
type Compared = Omit<KeyFile, 'entries'> & { readonly rows: readonly Row[] };

function batches<T extends FileEntry>(entries: readonly T[]): T[][] {
  return batchesOf(entries, BATCH_KEYS_MAX, ({ key, value }) => encodeLossless(key + key + value).length);
}

async function compare(
  file: File,
  isBase64: boolean,
  signal: AbortSignal,
  show: (step: Step) => void,
): Promise<Compared | KeyFileError> {
  let read: KeyFile;
  try {
    read = readKeyFile(new Uint8Array(await file.arrayBuffer()), isBase64);
  } catch (error) {
    if (error instanceof KeyFileError) return error;
    throw error;
  }
  const rows: Row[] = [];
  let shown = PREVIEW_CHANGES;
  for (const entries of batches(read.entries)) {
    show({ step: 'comparing', done: rows.length, total: read.entries.length });
    const { comparisons } = await call('compare', { entries, shown }, signal);
    rows.push(...entries.map((entry, at) => ({ ...entry, ...comparisons[at]! })));
    shown -= comparisons.filter(({ before }) => before !== undefined).length;
  }
  return { rows, omitsLeases: read.omitsLeases, isPartial: read.isPartial };
}

export function ImportKeys(): JSX.Element {
  const [file, setFile] = createSignal<File>();
  const [attempt, setAttempt] = createSignal(0);
  const [isBase64, setBase64] = createSignal(false);
  const [detach, setDetach] = createSignal(false);
  // Consent to drop a lease covers only the keys that were shown.
  const renew = () => [setDetach(false), setAttempt((n) => n + 1)];
  const writer = new BatchWriter(renew);
  const loaded = load<unknown, Compared | KeyFileError | Step | undefined>(
    () => [attempt(), isBase64()],
    async (_, signal, show) => file() && compare(file()!, isBase64(), signal, show),
  );
  const part = <T,>(field: string): T | undefined =>
    field in (loaded.value() ?? {}) ? (loaded.value() as T) : undefined;
  const [compared, problem] = [() => part<Compared>('rows'), () => part<KeyFileError>('problem')];
  const changes = createMemo(
    () =>
      compared()?.rows.filter(({ kind, isLeaseGone }) => kind !== 'equal' && (detach() || !isLeaseGone)) ??
      [],
  );
  const planned = createMemo(() => batches(changes()));
  const choose = (chosen: File | undefined): void => {
    writer.clear();
    setFile(chosen);
    setBase64(false);
    renew();
  };
  const run = async (): Promise<string | undefined> => {
    const keys = keyCount(changes().length);
    const isDone = await writer.run('import', planned(), async (batch) => {
      const entries = batch.map(({ key, value, lease, modRevision, isLeaseGone }) => ({
        key,
        value,
        modRevision,
        lease: isLeaseGone ? undefined : lease,
      }));
      const { succeeded, isLeaseGone } = await call('put', { entries });
      return succeeded ? undefined : t(isLeaseGone ? 'work.lease-ended' : 'work.conflict');
    });
    return isDone ? t('import.done', { keys }) : undefined;
  };
  return (
    <Confirm
      title={t('import.title')}
      button={t('import.run')}
      isReady={changes().length > 0}
      needs={t('right.import')}
      run={run}
    >
      <FileField label={<Prose text={t('import.help')} />} disabled={writer.isRunning} onChoose={choose} />
      <Writing writer={writer} />
      <Problem failure={loaded.failure()} needs={t('right.import')} />
      <Show when={problem()}>{(error) => <BadFile error={error()} onBase64={() => setBase64(true)} />}</Show>
      <Progress at={loaded.failure() ? undefined : part<Step>('step')} />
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

function BadFile(props: { readonly error: KeyFileError; readonly onBase64: () => void }): JSX.Element {
  const position = () =>
    props.error.problem === 'encoding'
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
  const shown = () =>
    props.changes
      .slice(0, PREVIEW_CHANGES)
      .filter(({ kind, before }) => kind === 'create' || before !== undefined)
      .map(({ key, value, kind, before }) => ({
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
      <ChangeList changes={shown()} total={props.changes.length} />
    </>
  );
}
