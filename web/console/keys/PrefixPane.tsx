/** A prefix, or all keys: how many there are, what can be done with them, and their latest changes. */
import type { JSX } from '@solidjs/web';
import { Match, Show, Switch } from 'solid-js';
import { History } from '../changes/History.tsx';
import { RestorePrefixButton } from '../changes/Restore.tsx';
import { openSheet } from '../parts/sheet.tsx';
import { Command, commandLine, WriteButton } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { load, onChanges } from '../shell/load.ts';
import { ALL_KEYS, mayChange, mayChangeSome } from '../shell/rights.ts';
import { href, hrefWith } from '../shell/route.ts';
import { keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { DeletePrefix } from './delete-dialogs.tsx';
import { ExportKeys } from './ExportKeys.tsx';
import { ImportKeys } from './ImportKeys.tsx';
import { NewKey } from './key-dialogs.tsx';
import { MoveKeys } from './MoveKeys.tsx';

export function PrefixPane(props: { readonly prefix: string }): JSX.Element {
  const summary = load(
    () => ({ prefix: props.prefix, separator: '', start: '', limit: 1 }),
    (request, signal) => call('children', request, signal),
  );
  onChanges(async () => summary.reload());
  const total = () => summary.value()?.total;
  const scope = () => ({ key: props.prefix, isPrefix: true });
  const open = (dialog: (props: { prefix: string }) => JSX.Element) => () =>
    openSheet(dialog.bind(undefined, { prefix: props.prefix }));
  return (
    <Switch>
      <Match when={props.prefix === '' && total() === 0}>
        <div class="empty" data-testid="no-keys">
          <h2>{t(summary.value()!.restricted ? 'empty.restricted' : 'empty.title')}</h2>
          <Show when={!summary.value()!.restricted}>
            <p class="quiet">{t('empty.help')}</p>
            <Command line={commandLine('put', ['/app/greeting', 'hello'])} />
          </Show>
          <div class="buttons">
            <RestorePrefixButton prefix="" />
            <Show when={mayChangeSome(ALL_KEYS)}>
              <WriteButton onClick={open(ImportKeys)}>{t('import.button')}</WriteButton>
              <WriteButton class="primary" onClick={open(NewKey)}>
                {t('new.title')}
              </WriteButton>
            </Show>
          </div>
        </div>
      </Match>
      <Match when={true}>
        <header class="pane-head">
          <a class="back" href={hrefWith({ view: undefined })}>
            ‹ {t('screen.keys')}
          </a>
          <h2 class={['path', { mono: props.prefix !== '' }]}>{safe(props.prefix) || t('range.all')}</h2>
          <p class="facts small">
            <span data-testid="prefix-count">{total() === undefined ? '…' : keyCount(total()!)}</span>
            <Show when={summary.value()?.restricted}>
              <span class="quiet">{t('page.restricted')}</span>
            </Show>
            <a href={href('usage', { prefix: props.prefix || undefined })}>{t('prefix.usage')}</a>
            <a href={href('changes', { prefix: props.prefix || undefined })}>{t('prefix.changes')}</a>
          </p>
        </header>
        <div class="pane-tools">
          <h3>{t('prefix.latest')}</h3>
          <span class="space" />
          <button type="button" onClick={open(ExportKeys)}>
            {t('export.button')}
          </button>
          <Show when={mayChangeSome(scope())}>
            <WriteButton onClick={open(ImportKeys)}>{t('import.button')}</WriteButton>
          </Show>
          <RestorePrefixButton prefix={props.prefix} />
          <Show when={props.prefix !== ''}>
            <PrefixActions prefix={props.prefix} isWritable={mayChange(scope())} />
          </Show>
          <Show when={mayChangeSome(scope())}>
            <WriteButton class="primary" onClick={open(NewKey)}>
              {t('new.title')}
            </WriteButton>
          </Show>
        </div>
        <div class="pane-scroll">
          <History scope={{ key: props.prefix, isPrefix: true }} isBrief />
        </div>
      </Match>
    </Switch>
  );
}

function PrefixActions(props: { readonly prefix: string; readonly isWritable: boolean }): JSX.Element {
  const move = (kind: 'copy' | 'rename') => () =>
    openSheet(MoveKeys.bind(undefined, { scope: { key: props.prefix, isPrefix: true }, kind }));
  return (
    <>
      <Show when={mayChangeSome(ALL_KEYS)}>
        <WriteButton onClick={move('copy')}>{t('move.copy-button')}</WriteButton>
      </Show>
      <Show when={props.isWritable}>
        <WriteButton onClick={move('rename')}>{t('move.rename-button')}</WriteButton>
        <WriteButton onClick={() => openSheet(DeletePrefix.bind(undefined, { prefix: props.prefix }))}>
          {t('value.delete')}
        </WriteButton>
      </Show>
    </>
  );
}
