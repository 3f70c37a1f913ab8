/** Downloads the keys below a prefix, all at one revision. */
import type { JSX } from '@solidjs/web';
import { createSignal, onCleanup, Show } from 'solid-js';
import { FILE_FORMATS, type FileFormat, KeyFileWriter } from '../../../src/admin/key-file/index.ts';
import { announce, closeSheet, Sheet } from '../parts/sheet.tsx';
import { Choice, Command, commandLine, download, Problem } from '../parts/small.tsx';
import { asCallError, CallError, call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Progress, type Step } from './long-work.tsx';

interface Wanted {
  readonly prefix: string;
  readonly reveal: boolean;
  readonly format: FileFormat;
}

/** Resolves to the message of success. */
async function exportKeys(
  { prefix, reveal, format }: Wanted,
  signal: AbortSignal,
  onProgress: (step: Step) => void,
): Promise<string> {
  const writer = new KeyFileWriter(format, prefix);
  const parts: Blob[] = [];
  let [withheld, isRestricted] = [0, false];
  let place = { start: '', revision: 0, limit: 0 };
  do {
    const page = await call('export', { prefix, reveal, ...place }, signal).catch((error) => {
      if (asCallError(error).code !== 'compacted') throw error;
      throw new CallError('other', t('export.compacted', { revision: count(place.revision) }));
    });
    parts.push(new Blob([writer.page(page.revision, page.entries)]));
    withheld += page.withheld;
    isRestricted ||= page.restricted;
    place = { start: page.next, revision: page.revision, limit: page.limit };
    onProgress({
      step: 'reading',
      done: writer.keys + withheld,
      total: writer.keys + withheld + page.remaining,
    });
  } while (place.start !== '');
  download(`${prefix || 'keys'}-revision-${place.revision}.json`, [...parts, writer.end()]);
  const done = t(withheld === 0 ? 'export.done' : 'export.withheld', {
    keys: keyCount(writer.keys),
    n: count(withheld),
  });
  return isRestricted ? `${done} ${t('page.restricted')}` : done;
}

export function ExportKeys(props: { readonly prefix: string }): JSX.Element {
  const [reveal, setReveal] = createSignal(false);
  const [format, setFormat] = createSignal<FileFormat>('base64');
  const [progress, setProgress] = createSignal<Step>();
  const [failure, setFailure] = createSignal<CallError>();
  let stop = new AbortController();
  onCleanup(() => stop.abort());
  const run = async (): Promise<void> => {
    stop = new AbortController();
    setFailure(undefined);
    setProgress({ step: 'reading', done: 0, total: 0 });
    try {
      announce(
        await exportKeys(
          { prefix: props.prefix, reveal: reveal(), format: format() },
          stop.signal,
          setProgress,
        ),
      );
      closeSheet();
    } catch (error) {
      setFailure(stop.signal.aborted ? new CallError('other', t('export.stopped')) : asCallError(error));
      setProgress(undefined);
    }
  };
  const name = () => safe(props.prefix) || t('range.all');
  const flags = () => `--format=${format()}${cluster().staleFrom ? ' --consistency=s' : ''}`;
  const line = () => commandLine('export', [props.prefix], flags());
  return (
    <Sheet title={t('export.title', { prefix: name() })} isRunning={progress() !== undefined}>
      <p>{t('export.help')}</p>
      <div>
        <Choice
          label={t('export.format')}
          options={FILE_FORMATS}
          chosen={format()}
          text={(each) => t(`export.${each}`)}
          onChoose={setFormat}
        />
      </div>
      <p class="quiet small">{t(`export.${format()}-help`)}</p>
      <label class="check">
        <input type="checkbox" onChange={(event) => setReveal(event.currentTarget.checked)} />{' '}
        {t('export.reveal')}
      </label>
      <Command line={line()} />
      <Show when={line() && !reveal()}>
        <p class="quiet small">{t('export.command')}</p>
      </Show>
      <Problem failure={failure()} needs={t('right.read', { key: name() })} />
      <Progress at={progress()}>
        <button type="button" onClick={() => stop.abort()}>
          {t('search.stop')}
        </button>
      </Progress>
      <footer class="buttons">
        <button type="button" disabled={progress() !== undefined} onClick={closeSheet}>
          {t('page.cancel')}
        </button>
        <button type="button" class="primary" disabled={progress() !== undefined} onClick={() => void run()}>
          {t('value.download')}
        </button>
      </footer>
    </Sheet>
  );
}
