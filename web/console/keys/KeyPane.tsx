/** One key: its facts, its value in several views, its history, and the editor. */
import { createMemo, createResource, createSignal, For, type JSX, Match, Show, Switch } from 'solid-js';
import type { Entry } from '../../../src/console/protocol.js';
import { encodeLossless } from '../../../src/stdx/index.js';
import { History } from '../changes/History.js';
import { openSheet } from '../parts/sheet.js';
import { Choice, download, Problem, WriteButton } from '../parts/small.js';
import { call } from '../shell/api.js';
import { now } from '../shell/live.js';
import { load, onChanges } from '../shell/load.js';
import { go, hrefWith, parameter } from '../shell/route.js';
import { bytes, count, duration, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { Code } from '../values/Code.js';
import { kindOf, render, type View, viewsOf } from '../values/formats.js';
import { KeyActions } from './KeyActions.js';
import { SaveKey } from './key-dialogs.js';
import { writeRights } from './rights.js';

/** A lease is renewed without a new revision, so its time is read again this often. */
const LEASE_REFRESH_MS = 2000;

export function KeyPane(props: { readonly name: string; readonly separator: string }): JSX.Element {
  const [reveal, setReveal] = createSignal(false);
  const [editing, setEditing] = createSignal<Entry>();
  const found = load(
    () => ({ key: props.name, reveal: reveal() }),
    (request, signal) => call('get', request, signal),
  );
  const entry = () => found.value()?.entry;
  const follow = async (signal: AbortSignal): Promise<void> => {
    const since = {
      key: props.name,
      isPrefix: false,
      before: 0,
      after: entry()?.modRevision ?? 0,
      reveal: false,
    };
    // A large or secret value is fetched again only if it has changed.
    const isCheap = !reveal() && (entry()?.value.size ?? 0) < 10_000;
    if (isCheap || (await call('history', since, signal)).revisions.length > 0) found.reload();
  };
  onChanges(follow, () => entry()?.lease && Math.floor(now() / LEASE_REFRESH_MS));
  return (
    <>
      <header class="pane-head">
        <a class="back" href={hrefWith({ key: undefined, view: undefined })}>
          ‹ {t('screen.keys')}
        </a>
        <Path name={props.name} separator={props.separator} />
        <Show when={entry()}>{(shown) => <Facts entry={shown()} />}</Show>
      </header>
      <Problem failure={found.failure()} needs={t('right.read', { key: safe(props.name) })} />
      <Switch>
        <Match when={editing()} keyed>
          {(base) => (
            <Editor name={props.name} base={base} onDone={() => [setEditing(undefined), found.reload()]} />
          )}
        </Match>
        <Match when={entry()}>
          {(shown) => (
            <Value
              name={props.name}
              entry={shown()}
              reveal={reveal()}
              onReveal={() => setReveal(true)}
              onEdit={() => setEditing(shown())}
            />
          )}
        </Match>
        <Match when={found.value()}>
          <p class="notice">{t('value.absent')}</p>
          <div class="pane-scroll">
            <History scope={{ key: props.name, isPrefix: false }} />
          </div>
        </Match>
      </Switch>
    </>
  );
}

/** The key, with a link on each of its prefixes. */
function Path(props: { readonly name: string; readonly separator: string }): JSX.Element {
  const parts = () => (props.separator === '' ? [props.name] : props.name.split(props.separator));
  const prefixAt = (at: number): string =>
    parts()
      .slice(0, at + 1)
      .join(props.separator) + props.separator;
  return (
    <h2 class="mono path" data-testid="key-name">
      <For each={parts().slice(0, -1)}>
        {(part, at) => (
          <a href={hrefWith({ key: undefined, view: undefined, prefix: prefixAt(at()) })}>
            {safe(part + props.separator)}
          </a>
        )}
      </For>
      {safe(parts().at(-1)!)}
    </h2>
  );
}

function Facts(props: { readonly entry: Entry }): JSX.Element {
  const lease = (): string => {
    const { id, ttl } = props.entry.lease!;
    return ttl === undefined || ttl < 0 ? id : t('value.lease-left', { id, left: duration(1000 * ttl) });
  };
  const facts = () => [
    [t('value.revision'), count(props.entry.modRevision)],
    [t('value.version'), count(props.entry.version)],
    [t('value.created'), count(props.entry.createRevision)],
    [t('value.size'), bytes(props.entry.value.size)],
    ...(props.entry.lease === undefined ? [] : [[t('value.lease'), lease()]]),
  ];
  return (
    <dl class="facts small">
      <For each={facts()}>
        {([name, value]) => (
          <div>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        )}
      </For>
    </dl>
  );
}

function Value(props: {
  readonly name: string;
  readonly entry: Entry;
  readonly reveal: boolean;
  readonly onReveal: () => void;
  readonly onEdit: () => void;
}): JSX.Element {
  const text = createMemo(() => props.entry.value.text);
  const kind = createMemo(() => kindOf(props.name, text() ?? ''));
  const views = createMemo(() => [...viewsOf(kind(), text()?.length ?? 0), 'history' as const]);
  const view = createMemo(() => views().find((each) => each === parameter('view')) ?? views()[0]!);
  const [rendered] = createResource(
    () => text() !== undefined && view() !== 'history' && ([text()!, view() as View] as const),
    ([value, as]) =>
      render(value, as).catch((error) => t('value.undecodable', { message: safe(error.message) })),
  );
  const writes = writeRights(() => ({ key: props.name, isPrefix: false }));
  const isEditable = () => text() !== undefined && (kind() === 'text' || kind() === 'json');
  return (
    <>
      <div class="pane-tools">
        <Choice
          label={t('value.view')}
          options={views()}
          chosen={view()}
          text={(each) => t(`view.${each}`)}
          onChoose={(each) => go(hrefWith({ view: each }), true)}
        />
        <span class="space" />
        <Show when={text() !== undefined}>
          <button
            type="button"
            onClick={() => download(props.name, [encodeLossless(text()!) as Uint8Array<ArrayBuffer>])}
          >
            {t('value.download')}
          </button>
        </Show>
        <KeyActions name={props.name} entry={props.entry} isWritable={writes.all()} />
        <Show when={isEditable() && writes.all()}>
          <WriteButton class="primary" onClick={props.onEdit}>
            {t('value.edit')}
          </WriteButton>
        </Show>
      </div>
      <Switch>
        <Match when={view() === 'history'}>
          <div class="pane-scroll">
            <History scope={{ key: props.name, isPrefix: false }} reveal={props.reveal} />
          </div>
        </Match>
        <Match when={text() === undefined}>
          <div class="empty">
            <p>{t('value.masked')}</p>
            <button type="button" onClick={() => props.onReveal()}>
              {t('value.reveal')}
            </button>
          </div>
        </Match>
        <Match when={true}>
          <Show when={!isEditable() || text() === ''}>
            <p class="notice small">{t(text() === '' ? 'value.empty' : `kind.${kind() as 'binary'}`)}</p>
          </Show>
          <Code text={rendered.latest ?? ''} view={view() as View} label={t('value.label')} />
        </Match>
      </Switch>
    </>
  );
}

function Editor(props: {
  readonly name: string;
  readonly base: Entry;
  readonly onDone: () => void;
}): JSX.Element {
  const original = props.base.value.text!;
  const [text, setText] = createSignal(original);
  const isJson = kindOf(props.name, original) === 'json';
  const save = (): void =>
    openSheet(() => <SaveKey name={props.name} base={props.base} text={text()} onSaved={props.onDone} />);
  return (
    <>
      <div class="pane-tools">
        <span class="quiet">
          {t(isJson && kindOf('', text()) !== 'json' ? 'edit.not-json' : 'edit.editing')}
        </span>
        <span class="space" />
        <button type="button" onClick={() => props.onDone()}>
          {t('page.cancel')}
        </button>
        <button type="button" class="primary" disabled={text() === original} onClick={save}>
          {t('edit.review')}
        </button>
      </div>
      <Code text={original} view={isJson ? 'json' : 'text'} label={t('value.label')} onChange={setText} />
    </>
  );
}
