/** One key: its facts, its value in several views, its history, and the editor. */
import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, createSignal, For, Match, Show, Switch, untrack } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { asciiLowerCase, encodeLossless, firstLiteralOf } from '../../../src/base/stdx/index.ts';
import { History } from '../changes/History.tsx';
import { LeaseLinks } from '../leases/LeaseDialog.tsx';
import { Choice, download, Problem, WriteButton } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { now } from '../shell/live.ts';
import { load, onChanges } from '../shell/load.ts';
import { mayChange } from '../shell/rights.ts';
import { go, hrefWith, parameter } from '../shell/route.ts';
import { bytes, count, duration, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Code } from '../values/Code.tsx';
import { draftOf } from '../values/drafts.ts';
import {
  foldManagedFields,
  indentedJson,
  kindOf,
  languageOf,
  render,
  type View,
  viewsOf,
  visible,
} from '../values/formats.ts';
import { KeyActions } from './KeyActions.tsx';
import { ValueEditor } from './ValueEditor.tsx';

/** A lease is renewed without a new revision, so its time is read again this often. */
const LEASE_REFRESH_MS = 2000;

/** What the search of values is looking for, as a view shows it. */
const sought = (): string =>
  parameter('in') === 'values' ? visible(firstLiteralOf(parameter('find') ?? '')) : '';
const hasSought = (text: string): boolean => asciiLowerCase(text).includes(asciiLowerCase(sought()));

export function KeyPane(props: { readonly name: string; readonly separator: string }): JSX.Element {
  const [reveal, setReveal] = createSignal(false);
  const [editing, setEditing] = createSignal(untrack(() => draftOf(props.name)?.base));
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
      isBrief: true,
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
        <Show when={entry()?.lease}>{(lease) => <LeaseLinks name={props.name} id={lease().id} />}</Show>
      </header>
      <Problem failure={found.failure()} needs={t('right.read', { key: safe(props.name) })} />
      <Switch>
        <Match when={editing()} keyed>
          {(base) => (
            <ValueEditor
              name={props.name}
              base={base}
              isMasked={reveal()}
              sought={sought()}
              onRebase={setEditing}
              onDone={() => [setEditing(undefined), found.reload()]}
            />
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

interface ValueProps {
  readonly name: string;
  readonly entry: Entry;
  readonly reveal: boolean;
  readonly onReveal: () => void;
  readonly onEdit: () => void;
}

function Value(props: ValueProps): JSX.Element {
  const text = createMemo(() => props.entry.value.text);
  const kind = createMemo(() => kindOf(props.name, text() ?? ''));
  const views = createMemo(() => [...viewsOf(kind(), text()?.length ?? 0), 'history' as const]);
  const view = createMemo(
    () => views().find((each) => each === parameter('view')) ?? bestView(text() ?? '', views()[0]!),
  );
  const rendered = createRendered(text, view);
  const isWritable = () => mayChange({ key: props.name, isPrefix: false });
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
        <KeyActions name={props.name} entry={props.entry} isWritable={isWritable()} />
        <Show when={isEditable() && isWritable()}>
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
          <Content
            text={rendered()}
            language={view() === 'text' ? languageOf(props.name, text()!) : (view() as View)}
            isKubernetes={kind().startsWith('kubernetes')}
          />
        </Match>
      </Switch>
    </>
  );
}

/** The last text stays until the next one is ready. An async memo would hold back the rest of the page meanwhile. */
function createRendered(text: () => string | undefined, view: () => View | 'history'): () => string {
  const [rendered, setRendered] = createSignal('');
  createEffect(
    () => [text(), view()],
    ([value, as]) => {
      if (value === undefined || as === 'history') return;
      let isCurrent = true;
      void render(value, as)
        .catch((error) => t('value.undecodable', { message: safe(error.message) }))
        .then((result) => isCurrent && setRendered(result));
      return () => {
        isCurrent = false;
      };
    },
  );
  return rendered;
}

/** A hit of the search opens in a view that shows it. */
function bestView<T>(value: string, usual: T): T | 'text' {
  if (sought() === '' || !hasSought(visible(value))) return usual;
  return usual === 'hex' || (usual === 'json' && !hasSought(indentedJson(value))) ? 'text' : usual;
}

function Content(props: {
  readonly text: string;
  readonly language: View;
  readonly isKubernetes: boolean;
}): JSX.Element {
  const fold = createMemo(() =>
    props.isKubernetes ? foldManagedFields(props.text) : { text: props.text, fields: '' },
  );
  const [choice, setChoice] = createSignal<boolean>();
  const isUnfolded = () => choice() ?? (!hasSought(fold().text) && hasSought(fold().fields));
  return (
    <>
      <Show when={fold().fields !== ''}>
        <label class="check unfold small">
          <input
            type="checkbox"
            checked={isUnfolded()}
            onChange={(event) => setChoice(event.currentTarget.checked)}
          />
          {t('value.unfold')}
        </label>
      </Show>
      <Code
        text={isUnfolded() ? props.text : fold().text}
        view={props.language}
        label={t('value.label')}
        sought={sought()}
      />
    </>
  );
}
