/** The dialogs that create and change keys. Each write is guarded by the revision that the user has seen. */

import type { JSX } from '@solidjs/web';
import { createSignal, Show, untrack } from 'solid-js';
import type { Entry } from '../../../src/admin/console/protocol.ts';
import { Confirm, openSheet, Sheet } from '../parts/sheet.tsx';
import { commandLine } from '../parts/small.tsx';
import { asCallError, CallError, call, sleep } from '../shell/api.ts';
import { load } from '../shell/load.ts';
import { lackingRight } from '../shell/rights.ts';
import { count, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Code } from '../values/Code.tsx';
import { Difference, whole } from '../values/Difference.tsx';
import { draftNewKey, draftOf } from '../values/drafts.ts';
import { JsonWarning, MergeOffer } from '../values/edit-notices.tsx';
import { Consent } from './long-work.tsx';
import { select } from './TreeView.tsx';
import { ValueFile } from './ValueFile.tsx';

/** No command is offered for a longer value. */
const INLINE_CHARACTERS_MAX = 300;
/** etcd's limit. */
const TTL_SECONDS_MAX = 9_000_000_000;
const TYPING_MS = 200;

function putCommand(key: string, text: string, flags = ''): string | undefined {
  return text.length <= INLINE_CHARACTERS_MAX ? commandLine('put', [key, text], flags) : undefined;
}

/** Writes one key. If the outcome is unknown, it reads the key to find out. Returns the entry that is in the way, if any. */
async function write(
  key: string,
  value: string,
  modRevision: number,
  { lease, ...options }: { lease?: string | undefined; detach?: boolean; ttl?: number },
): Promise<'saved' | 'lease-ended' | { entry?: Entry }> {
  let lost: CallError | undefined;
  try {
    const { succeeded, isLeaseGone } = await call('put', {
      entries: [{ key, value, modRevision, lease }],
      ...options,
    });
    if (succeeded || isLeaseGone) return succeeded ? 'saved' : 'lease-ended';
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

/** Follows the lease of an edited key. A key that has disappeared is written again with the lease that it last had. */
function leaseFollower(key: string, base: Entry) {
  let last = base.lease?.id;
  const [lost, setLost] = createSignal<string>();
  const [isGone, setGone] = createSignal(false);
  const [detach, setDetach] = createSignal(false);
  const found = async (entry: Entry | undefined): Promise<void> => {
    if (entry !== undefined) last = entry.lease?.id;
    const lease = entry === undefined ? last : undefined;
    // If this fails, the next write finds out.
    const compared = lease
      ? await call('compare', { entries: [{ key, value: '', lease }], shown: 0 }).catch(() => undefined)
      : undefined;
    setLost(lease);
    setGone(compared?.comparisons[0]?.isLeaseGone === true);
    setDetach(false);
  };
  return { lost, isGone, setGone, detach, setDetach, found };
}

export function SaveKey(props: {
  readonly name: string;
  readonly base: Entry;
  readonly text: string;
  readonly onSaved: () => void;
  readonly onMerged?: (theirs: Entry, text: string) => void;
}): JSX.Element {
  const [theirs, setTheirs] = createSignal<{ entry?: Entry }>();
  const current = () => (theirs() === undefined ? props.base : theirs()!.entry);
  const { lost: lostLease, isGone: isLeaseGone, detach, ...lease } = leaseFollower(props.name, props.base);
  const run = async (): Promise<string | undefined> => {
    const options = { lease: lostLease(), detach: detach() };
    const outcome = await write(props.name, props.text, current()?.modRevision ?? 0, options);
    if (outcome === 'lease-ended') return void lease.setGone(true);
    if (outcome !== 'saved') return lease.found(outcome.entry).then(() => void setTheirs(outcome));
    props.onSaved();
    return t('edit.saved');
  };
  const command = (): string | undefined => {
    if (isLeaseGone()) return detach() ? putCommand(props.name, props.text) : undefined;
    return putCommand(
      props.name,
      props.text,
      current() ? '--ignore-lease' : lostLease() && `--lease=${lostLease()}`,
    );
  };
  return (
    <Confirm
      title={t('edit.title', { key: safe(props.name) })}
      command={command()}
      isReady={!isLeaseGone() || detach()}
      button={t(theirs() && !isLeaseGone() ? 'edit.overwrite' : 'edit.save')}
      obstacle={lackingRight([props.name])}
      isDangerous={theirs() !== undefined}
      needs={t('right.read-write', { key: safe(props.name) })}
      run={run}
    >
      <JsonWarning before={props.base.value.text} after={props.text} />
      <Show
        when={theirs()}
        fallback={<Difference name={props.name} before={props.base.value} after={whole(props.text)} />}
      >
        <p class="notice bad" role="alert">
          {current() === undefined
            ? t(isLeaseGone() ? 'edit.lease-ended' : 'edit.deleted')
            : t('edit.conflict', { revision: count(current()!.modRevision) })}
        </p>
        <MergeOffer
          base={props.onMerged && props.base.value.text}
          mine={props.text}
          theirs={current()?.value.text}
          onMerge={(text) => props.onMerged!(current()!, text)}
        />
        <div class="side-by-side">
          <h3>{t('edit.theirs')}</h3>
          <h3>{t('edit.mine')}</h3>
          <Difference name={props.name} before={props.base.value} after={current()?.value} />
          <Difference name={props.name} before={props.base.value} after={whole(props.text)} />
        </div>
      </Show>
      <Show when={isLeaseGone()}>
        <Consent text={t('edit.detach')} isGiven={detach()} onChange={lease.setDetach} />
      </Show>
      <Show when={current()?.lease || (lostLease() && !isLeaseGone())}>
        <p class="quiet small">{t('edit.keeps-lease')}</p>
      </Show>
    </Confirm>
  );
}

/** Without a prefix, it continues the draft of a new key. */
export function NewKey(props: { readonly prefix?: string }): JSX.Element {
  const resumed = props.prefix === undefined ? untrack(draftOf) : undefined;
  const [key, setKey] = createSignal(resumed?.key ?? props.prefix ?? '');
  const [text, setText] = createSignal(resumed?.text ?? '');
  const [uploaded, setUploaded] = createSignal<string>();
  const [isFileChosen, setFileChosen] = createSignal(false);
  const [typedTtl, setTtl] = createSignal(resumed?.ttl ?? '');
  const ttl = () => typedTtl().trim();
  const dropDraft = draftNewKey(() => ({ key: key(), text: text(), ttl: ttl() }));
  const value = () => uploaded() ?? text();
  const isTtlValid = () => ttl() === '' || (/^[1-9]\d*$/.test(ttl()) && Number(ttl()) <= TTL_SECONDS_MAX);
  // Unlike the dialog, `put` would overwrite an existing key.
  const isTaken = load(key, async (name, signal) => {
    await sleep(TYPING_MS);
    return name === ''
      ? undefined
      : (await call('get', { key: name, reveal: false }, signal)).entry !== undefined;
  }).value;
  const run = async (): Promise<string> => {
    if ((await write(key(), value(), 0, { ttl: Number(ttl()) })) !== 'saved')
      throw new CallError('other', t('new.exists'));
    dropDraft();
    select(key(), false);
    return t('edit.saved');
  };
  return (
    <Confirm
      title={t('new.title')}
      command={isTaken() === false && ttl() === '' ? putCommand(key(), value()) : undefined}
      button={t('new.create')}
      obstacle={lackingRight([key()])}
      isReady={key() !== '' && isTtlValid() && isFileChosen() === (uploaded() !== undefined)}
      needs={t('right.read-write', { key: safe(key()) })}
      run={run}
    >
      <label class="field">
        {t('table.key')}
        <input
          class="mono"
          autofocus
          spellcheck="false"
          value={key()}
          onInput={(event) => setKey(event.currentTarget.value)}
        />
      </label>
      <Show when={isTaken()}>
        <p class="notice">{t('new.taken')}</p>
      </Show>
      <div class={['field', { replaced: uploaded() !== undefined }]}>
        {t('value.label')}
        <Code text={text()} view="text" label={t('value.label')} onChange={setText} />
      </div>
      <ValueFile
        label={t('upload.instead')}
        onRead={(read, isChosen) => [setUploaded(read), setFileChosen(isChosen)]}
      />
      <Show when={uploaded()}>
        {(file) => <Difference name={key()} before={undefined} after={whole(file())} linesMax={8} />}
      </Show>
      <TtlField ttl={typedTtl()} isValid={isTtlValid()} onInput={setTtl} />
    </Confirm>
  );
}

function TtlField(props: {
  readonly ttl: string;
  readonly isValid: boolean;
  readonly onInput: (ttl: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {t('new.ttl')}
      <input
        inputmode="numeric"
        value={props.ttl}
        aria-invalid={!props.isValid ? 'true' : 'false'}
        onInput={(event) => props.onInput(event.currentTarget.value)}
      />
    </label>
  );
}

export function UploadValue(props: { readonly name: string; readonly entry: Entry }): JSX.Element {
  const review = (text: string | undefined): void => {
    if (text !== undefined)
      openSheet(() => <SaveKey name={props.name} base={props.entry} text={text} onSaved={() => {}} />);
  };
  return (
    <Sheet title={t('upload.title', { key: safe(props.name) })}>
      <ValueFile label={t('upload.file')} onRead={review} />
      <p class="quiet small">{t('edit.editing')}</p>
    </Sheet>
  );
}
