/** Export and import of a prefix. */
import { createMemo, createSignal, type JSX, onCleanup, Show } from 'solid-js';
import type { ChangeRow, Comparison, KeyAndValue } from '../../../src/console/protocol.js';
import { ChangeList } from '../changes/ChangeList.js';
import { announce, Confirm, closeSheet, Sheet } from '../parts/sheet.js';
import { Command, commandLine, download, Problem, Prose } from '../parts/small.js';
import { asCallError, CallError, call } from '../shell/api.js';
import { load } from '../shell/load.js';
import { count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { batchesOf, exportFile, exportLine, readImport } from './transfer-file.js';

const PREVIEW_CHANGES = 50;
const PREVIEW_CHARACTERS = 4096;

export function ExportKeys(props: { readonly prefix: string }): JSX.Element {
  const [reveal, setReveal] = createSignal(false);
  const [done, setDone] = createSignal<number>();
  const [failure, setFailure] = createSignal<CallError>();
  const stop = new AbortController();
  onCleanup(() => stop.abort());
  const run = async (): Promise<void> => {
    const lines: string[] = [];
    let withheld = 0;
    // The pages grow, so that the server never reads many more large values than it sends.
    let place = { start: '', revision: 0, limit: 4 };
    do {
      setDone(lines.length);
      const page = await call('export', { prefix: props.prefix, reveal: reveal(), ...place }, stop.signal);
      lines.push(...page.entries.map(exportLine));
      withheld += page.withheld;
      place = { start: page.next, revision: page.revision, limit: 2 * (page.entries.length + page.withheld) };
    } while (place.start !== '');
    download(`${props.prefix || 'keys'}-revision-${place.revision}.json`, exportFile(lines));
    closeSheet();
    announce(
      t(withheld === 0 ? 'export.done' : 'export.withheld', {
        keys: keyCount(lines.length),
        n: count(withheld),
      }),
    );
  };
  return (
    <Sheet title={t('export.title', { prefix: safe(props.prefix) || t('range.all') })}>
      <p>{t('export.help')}</p>
      <label class="check">
        <input type="checkbox" onChange={(event) => setReveal(event.currentTarget.checked)} />{' '}
        {t('export.reveal')}
      </label>
      <Command line={commandLine('get', [props.prefix], '--prefix --write-out=json')} />
      <Problem failure={failure()} needs={t('right.read', { key: safe(props.prefix) || t('range.all') })} />
      <footer class="buttons">
        <span class="quiet small">{done() === undefined ? '' : keyCount(done()!)}</span>
        <button type="button" onClick={closeSheet}>
          {t('page.cancel')}
        </button>
        <button
          type="button"
          class="primary"
          disabled={done() !== undefined}
          onClick={() => run().catch((error) => [setFailure(asCallError(error)), setDone(undefined)])}
        >
          {t('value.download')}
        </button>
      </footer>
    </Sheet>
  );
}

type Compared = KeyAndValue & Comparison;

async function compare(file: File | undefined, signal: AbortSignal): Promise<Compared[] | undefined> {
  if (file === undefined) return undefined;
  const entries = readImport(await file.text());
  if (entries === undefined) throw new CallError('invalid', t('import.malformed'));
  const compared: Compared[] = [];
  for (const batch of batchesOf(entries)) {
    const { comparisons } = await call('compare', { entries: batch }, signal);
    compared.push(...batch.map((entry, at) => ({ ...entry, ...comparisons[at]! })));
  }
  return compared;
}

function changeOf({ key, value, kind, before }: Compared): ChangeRow {
  const after = {
    text: value.slice(0, PREVIEW_CHARACTERS),
    size: value.length,
    isCut: value.length > PREVIEW_CHARACTERS,
  };
  return { key, kind: kind as ChangeRow['kind'], before, after };
}

export function ImportKeys(): JSX.Element {
  const [chosen, setChosen] = createSignal<{ file: File | undefined; at: number }>();
  const preview = load(chosen, (input, signal) => compare(input?.file, signal));
  const changes = createMemo(() => preview.value()?.filter(({ kind }) => kind !== 'equal') ?? []);
  const countOf = (kind: Comparison['kind']): string =>
    count(preview.value()!.filter((each) => each.kind === kind).length);
  const run = async (): Promise<string> => {
    let written = 0;
    try {
      for (const batch of batchesOf(changes())) {
        const { succeeded } = await call('put', {
          entries: batch.map(({ key, value, modRevision }) => ({ key, value, modRevision })),
        });
        if (!succeeded) throw new CallError('other', t('import.conflict', { n: count(written) }));
        written += batch.length;
      }
    } catch (error) {
      preview.reload();
      throw error;
    }
    return t('import.done', { keys: keyCount(written) });
  };
  return (
    <Confirm
      title={t('import.title')}
      button={t('import.run')}
      isReady={changes().length > 0}
      needs={t('right.import')}
      run={run}
    >
      <label class="field">
        <span>
          <Prose text={t('import.help')} />
        </span>
        <input
          type="file"
          accept=".json"
          onChange={(event) => setChosen({ file: event.currentTarget.files?.[0], at: Date.now() })}
        />
      </label>
      <Problem failure={preview.failure()} needs={t('right.import')} />
      <Show when={preview.value()}>
        <p data-testid="summary">
          {t('import.summary', {
            create: countOf('create'),
            change: countOf('change'),
            equal: countOf('equal'),
          })}
        </p>
        <ChangeList changes={changes().slice(0, PREVIEW_CHANGES).map(changeOf)} total={changes().length} />
        <Show when={batchesOf(changes()).length > 1}>
          <p class="notice">{t('undo.transactions', { n: count(batchesOf(changes()).length) })}</p>
        </Show>
      </Show>
    </Confirm>
  );
}
