/** The dialogs that delete a key or a prefix. They promise an undo only where the page can make it. */

import type { JSX } from '@solidjs/web';
import { createSignal, Show } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Confirm, openSheet, Sheet } from '../parts/sheet.tsx';
import { Command, commandLine, Problem, Prose, prefixFlags } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load } from '../shell/load.ts';
import { count, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Difference } from '../values/Difference.tsx';

const PREVIEW_KEYS = 8;

export function DeleteKey(props: { readonly name: string; readonly entry: Entry }): JSX.Element {
  const [isBusy, setBusy] = createSignal(false);
  const [entry, setEntry] = createSignal(props.entry);
  const run = async (): Promise<string | undefined> => {
    const { succeeded, deleted } = await call('delete', {
      key: props.name,
      isPrefix: false,
      revision: entry().modRevision,
      force: isBusy(),
    });
    if (succeeded) return deleted === 0 ? t('delete.gone') : `${t('delete.done')} ${t('delete.undoable')}`;
    setEntry((await call('get', { key: props.name, reveal: false })).entry ?? entry());
    return void setBusy(true);
  };
  return (
    <Confirm
      title={t('delete.title', { key: safe(props.name) })}
      command={commandLine('del', [props.name])}
      button={t(isBusy() ? 'delete.anyway' : 'delete.button')}
      isDangerous
      needs={t('right.read-write', { key: safe(props.name) })}
      run={run}
    >
      <Show when={isBusy()}>
        <p class="notice bad" role="alert">
          {t('delete.changed')} {t('delete.busy-key')}
        </p>
      </Show>
      <Difference name={props.name} before={entry().value} after={undefined} linesMax={12} />
    </Confirm>
  );
}

/** The revision is that of the first page, so a key that is written while the others are read stops the deletion. */
async function firstKeys(prefix: string, limit: number, signal: AbortSignal) {
  const read = (start: string, rows: number) =>
    call('children', { prefix, separator: '', start, limit: rows }, signal);
  const first = await read('', limit);
  const keys = first.children.map(({ key }) => key);
  for (let page = first; page.next !== '' && keys.length < limit;) {
    page = await read(page.next, limit - keys.length);
    keys.push(...page.children.map(({ key }) => key));
  }
  return { ...first, keys };
}

/** `isBusy` is the second confirmation, after a key was written between the first preview and its deletion. */
export function DeletePrefix({
  prefix,
  isBusy = false,
}: {
  readonly prefix: string;
  readonly isBusy?: boolean;
}): JSX.Element {
  const [limit, raise] = createLimit(PREVIEW_KEYS);
  const doomed = load(
    () => prefix,
    (_, signal) => firstKeys(prefix, limit(), signal),
  );
  const undo = load(
    () => ({ prefix }),
    (request, signal) => call('undoable', request, signal),
  );
  const run = async (): Promise<string | undefined> => {
    const request = { key: prefix, isPrefix: true, revision: doomed.value()!.revision, force: isBusy };
    const { succeeded, deleted, revision } = await call('delete', request);
    if (!succeeded) return void openSheet(() => <DeletePrefix prefix={prefix} isBusy />);
    if (deleted === 0) return t('delete.all-gone');
    const done = `${t('delete.done')} ${t('delete.count', { keys: keyCount(deleted), revision: count(revision) })}`;
    if (undo.value()?.fits) return `${done} ${t('delete.undoable')}`;
    openSheet(() => <WayBack prefix={prefix} revision={revision} done={done} />);
    return undefined;
  };
  const wayBack = (): string => {
    if (undo.value() === undefined) return undo.failure() ? '' : t('delete.measuring');
    const promise = t(undo.value()!.fits ? 'delete.undoable' : 'delete.too-large');
    return cluster().compactRevision > 0 ? `${promise} ${t('delete.compacts')}` : promise;
  };
  // The deletion would also reach keys that the preview may not show.
  const isPartial = () => doomed.value()?.restricted === true && undo.failure()?.code === 'denied';
  const isKnown = () => doomed.value()?.restricted === false || undo.value() !== undefined;
  return (
    <Confirm
      title={t('delete.prefix-title', {
        keys: doomed.value() ? keyCount(doomed.value()!.total) : '…',
        prefix: safe(prefix),
      })}
      command={isKnown() ? commandLine('del', [prefix], prefixFlags(prefix)) : undefined}
      button={t(isBusy ? 'delete.anyway' : 'delete.button')}
      isDangerous
      isReady={Boolean(doomed.value()?.total)}
      toType={prefix}
      obstacle={
        isPartial() ? t('failure.denied', { right: t('right.read-write', { key: safe(prefix) }) }) : undefined
      }
      needs={t('right.read-write', { key: safe(prefix) })}
      run={run}
    >
      <Show when={isBusy}>
        <p class="notice bad" role="alert">
          {t('delete.changed')} {t('delete.busy')}
        </p>
      </Show>
      <Problem failure={doomed.failure()} />
      <Show when={doomed.value()}>
        {(page) => (
          <Doomed keys={page().keys} total={page().total} onMore={() => [raise(), doomed.reload()]} />
        )}
      </Show>
      <p class={undo.value()?.fits === false ? 'notice' : 'quiet small'}>
        <Prose text={wayBack()} />
      </p>
    </Confirm>
  );
}

function Doomed(props: {
  readonly keys: readonly string[];
  readonly total: number;
  readonly onMore: () => void;
}): JSX.Element {
  return (
    <div class="difference">
      {props.keys.map((key) => (
        <p class="line removed">
          <span class="sign">−</span>
          {safe(key)}
        </p>
      ))}
      <More shown={props.keys.length} total={props.total} onMore={props.onMore} />
    </div>
  );
}

function WayBack(props: {
  readonly prefix: string;
  readonly revision: number;
  readonly done: string;
}): JSX.Element {
  // The revision alone selects the keys, but only a user who may read all keys can leave out the prefix.
  const flags = `--revision=${props.revision} --skip-changed`;
  return (
    <Sheet title={props.done}>
      <p>{t('delete.way-back')}</p>
      <Command
        line={
          commandLine('undo', [props.prefix], `${prefixFlags(props.prefix)} ${flags}`) ||
          commandLine('undo', [], flags)
        }
      />
    </Sheet>
  );
}
