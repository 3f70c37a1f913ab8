/** The dialogs that create, change and delete keys. Each write is guarded by the revision that the user has seen. */
import { createSignal, type JSX, Show } from 'solid-js';
import type { Entry } from '../../../src/console/protocol.js';
import { Confirm } from '../parts/sheet.js';
import { commandLine, Problem } from '../parts/small.js';
import { asCallError, CallError, call } from '../shell/api.js';
import { load } from '../shell/load.js';
import { count, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { Code } from '../values/Code.js';
import { Difference, whole } from '../values/Difference.js';
import { select } from './TreeView.js';

/** A longer value is read from a file in the command line. */
const INLINE_CHARACTERS_MAX = 300;
const PREVIEW_KEYS = 8;

function putCommand(key: string, text: string, hasLease: boolean): string {
  const flags = hasLease ? '--ignore-lease' : '';
  const isShort = text.length <= INLINE_CHARACTERS_MAX;
  return isShort ? commandLine('put', [key, text], flags) : `${commandLine('put', [key], flags)} < FILE`;
}

/** Writes one key. If the outcome is unknown, it reads the key to find out. Returns the entry that is in the way, if any. */
async function write(key: string, value: string, modRevision: number): Promise<'saved' | { entry?: Entry }> {
  let lost: CallError | undefined;
  try {
    if ((await call('put', { entries: [{ key, value, modRevision }] })).succeeded) return 'saved';
  } catch (error) {
    lost = asCallError(error);
    if (lost.code !== 'unknown-outcome' && lost.code !== 'gone') throw error;
  }
  const found = await call('get', { key, reveal: modRevision > 0 }).catch((error) =>
    Promise.reject(lost ?? error),
  );
  if (lost === undefined) return found;
  if ((found.entry?.modRevision ?? 0) === modRevision) throw new CallError('other', t('edit.not-applied'));
  return found.entry?.value.text === value ? 'saved' : found;
}

export function SaveKey(props: {
  readonly name: string;
  readonly base: Entry;
  readonly text: string;
  readonly onSaved: () => void;
}): JSX.Element {
  const [theirs, setTheirs] = createSignal<{ entry?: Entry }>();
  const current = () => (theirs() === undefined ? props.base : theirs()!.entry);
  const run = async (): Promise<string | undefined> => {
    const outcome = await write(props.name, props.text, current()?.modRevision ?? 0);
    if (outcome !== 'saved') return void setTheirs(outcome);
    props.onSaved();
    return t('edit.saved');
  };
  return (
    <Confirm
      title={t('edit.title', { key: safe(props.name) })}
      command={putCommand(props.name, props.text, current()?.lease !== undefined)}
      button={t(theirs() ? 'edit.overwrite' : 'edit.save')}
      isDangerous={theirs() !== undefined}
      needs={t('right.read-write', { key: safe(props.name) })}
      run={run}
    >
      <Show
        when={theirs()}
        fallback={<Difference name={props.name} before={props.base.value} after={whole(props.text)} />}
      >
        <p class="notice bad" role="alert">
          {current() === undefined
            ? t('edit.deleted')
            : t('edit.conflict', { revision: count(current()!.modRevision) })}
        </p>
        <div class="side-by-side">
          <h3>{t('edit.theirs')}</h3>
          <h3>{t('edit.mine')}</h3>
          <Difference name={props.name} before={props.base.value} after={current()?.value} />
          <Difference name={props.name} before={props.base.value} after={whole(props.text)} />
        </div>
      </Show>
      <Show when={current()?.lease}>
        <p class="quiet small">{t('edit.keeps-lease')}</p>
      </Show>
    </Confirm>
  );
}

export function NewKey(props: { readonly prefix: string }): JSX.Element {
  const [key, setKey] = createSignal(props.prefix);
  const [text, setText] = createSignal('');
  const run = async (): Promise<string> => {
    if ((await write(key(), text(), 0)) !== 'saved') throw new CallError('other', t('new.exists'));
    select(key(), false);
    return t('edit.saved');
  };
  return (
    <Confirm
      title={t('new.title')}
      command={putCommand(key(), text(), false)}
      button={t('new.create')}
      isReady={key() !== ''}
      needs={t('right.read-write', { key: safe(key()) })}
      run={run}
    >
      <label class="field">
        {t('table.key')}
        <input
          class="mono"
          autofocus
          spellcheck={false}
          value={key()}
          onInput={(event) => setKey(event.currentTarget.value)}
        />
      </label>
      <div class="field">
        {t('value.label')}
        <Code text="" view="text" label={t('value.label')} onChange={setText} />
      </div>
    </Confirm>
  );
}

export function DeleteKey(props: { readonly name: string; readonly entry: Entry }): JSX.Element {
  const run = async (): Promise<string> => {
    const { succeeded } = await call('delete', {
      key: props.name,
      isPrefix: false,
      revision: props.entry.modRevision,
    });
    if (!succeeded) throw new CallError('other', t('delete.changed'));
    return t('delete.done');
  };
  return (
    <Confirm
      title={t('delete.title', { key: safe(props.name) })}
      command={commandLine('del', [props.name])}
      button={t('delete.button')}
      isDangerous
      needs={t('right.read-write', { key: safe(props.name) })}
      run={run}
    >
      <Difference name={props.name} before={props.entry.value} after={undefined} linesMax={12} />
    </Confirm>
  );
}

export function DeletePrefix(props: { readonly prefix: string }): JSX.Element {
  const doomed = load(
    () => ({ prefix: props.prefix, separator: '', start: '', limit: PREVIEW_KEYS }),
    (request, signal) => call('children', request, signal),
  );
  const run = async (): Promise<string> => {
    const { succeeded } = await call('delete', {
      key: props.prefix,
      isPrefix: true,
      revision: doomed.value()!.revision,
    });
    if (succeeded) return t('delete.done');
    doomed.reload();
    throw new CallError('other', t('delete.changed'));
  };
  return (
    <Confirm
      title={t('delete.prefix-title', {
        keys: doomed.value() ? keyCount(doomed.value()!.total) : '…',
        prefix: safe(props.prefix),
      })}
      command={commandLine('del', [props.prefix], '--prefix')}
      button={t('delete.button')}
      isDangerous
      isReady={Boolean(doomed.value()?.total)}
      toType={safe(props.prefix)}
      needs={t('right.read-write', { key: safe(props.prefix) })}
      run={run}
    >
      <Problem failure={doomed.failure()} />
      <Show when={doomed.value()}>
        {(page) => (
          <div class="difference">
            {page().children.map(({ key }) => (
              <p class="line removed">
                <span class="sign">−</span>
                {safe(key)}
              </p>
            ))}
            <Show when={page().next}>
              <p class="line gap">{t('tree.more', { n: count(page().total - page().children.length) })}</p>
            </Show>
          </div>
        )}
      </Show>
      <p class="quiet small">{t('delete.undoable')}</p>
    </Confirm>
  );
}
