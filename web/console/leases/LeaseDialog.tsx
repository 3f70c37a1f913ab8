/** A lease with its time and its keys, which is also the preview of its revocation. */
import type { JSX } from '@solidjs/web';
import { createSignal, For, Show } from 'solid-js';
import type { LeaseDetails } from '../../../src/admin/console/protocol.js';
import { Consent } from '../keys/long-work.js';
import { Confirm, openSheet } from '../parts/sheet.js';
import { commandLine, Problem } from '../parts/small.js';
import { CallError, call } from '../shell/api.js';
import { load } from '../shell/load.js';
import { href } from '../shell/route.js';
import { count, duration, keyCount, safe } from '../texts/format.js';
import { t } from '../texts/index.js';

export function LeaseButton(props: {
  readonly id: string;
  readonly onRevoked?: () => void;
  readonly children: JSX.Element;
}): JSX.Element {
  const open = (): void => {
    const { id, onRevoked } = props;
    openSheet(() => <LeaseDialog id={id} onRevoked={onRevoked} />);
  };
  return (
    <button type="button" class="small" onClick={open}>
      {props.children}
    </button>
  );
}

/** The name of the lock or election, if the key has the form that etcd's recipe gives to a contender. */
export function lockNameOf(key: string, leaseId: string): string | undefined {
  return key.endsWith(`/${leaseId}`) ? key.slice(0, -leaseId.length - 1) : undefined;
}

export function lockHref(name: string): string {
  return href('usage', { tab: 'locks', lock: name });
}

/** What a key with a lease leads to. */
export function LeaseLinks(props: { readonly name: string; readonly id: string }): JSX.Element {
  return (
    <p class="button-row small">
      <LeaseButton id={props.id}>{t('lease.open')}</LeaseButton>
      <Show when={lockNameOf(props.name, props.id)}>
        {(name) => <a href={lockHref(name())}>{t('lock.see')}</a>}
      </Show>
    </p>
  );
}

function LeaseDialog(props: {
  readonly id: string;
  readonly onRevoked: (() => void) | undefined;
}): JSX.Element {
  const found = load(
    () => props.id,
    (id, signal) => call('lease', { id }, signal),
  );
  const lease = () => found.value()?.lease;
  const [isBusy, setBusy] = createSignal(false);
  const [force, setForce] = createSignal(false);
  const run = async (): Promise<string> => {
    const { succeeded, deleted } = await call('revokeLease', {
      id: props.id,
      digest: lease()!.digest,
      force: force(),
    });
    if (succeeded) {
      props.onRevoked?.();
      return t('lease.done', { keys: keyCount(deleted) });
    }
    setBusy(true);
    found.reload();
    throw new CallError('other', t('lease.changed'));
  };
  return (
    <Confirm
      title={t('lease.title', { id: props.id })}
      command={commandLine('lease revoke', [props.id])}
      button={t('lease.run')}
      isDangerous
      isReady={lease() !== undefined}
      needs={t('right.lease')}
      run={run}
    >
      <Problem failure={found.failure()} needs={t('right.read-any')} />
      <Show
        when={lease()}
        fallback={
          <p class="quiet">{found.failure() ? '' : t(found.value() ? 'lease.ended' : 'page.loading')}</p>
        }
      >
        {(shown) => <Details lease={shown()} />}
      </Show>
      <Show when={isBusy() && lease()}>
        <Consent text={t('lease.anyway')} isGiven={force()} onChange={setForce} />
      </Show>
    </Confirm>
  );
}

function Details(props: { readonly lease: LeaseDetails }): JSX.Element {
  return (
    <>
      <p>
        {t('lease.time', {
          left: duration(1000 * props.lease.ttl),
          granted: duration(1000 * props.lease.grantedTtl),
        })}
      </p>
      <p>
        {t(props.lease.total === 0 ? 'lease.no-keys' : 'lease.deletes', {
          keys: keyCount(props.lease.total),
        })}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <ul class="change-list lease-keys mono" tabindex="0" aria-label={t('screen.keys')}>
        <For each={props.lease.keys}>{(key) => <li>{safe(key)}</li>}</For>
        <Show when={props.lease.total > props.lease.keys.length}>
          <li class="quiet">{t('page.more', { n: count(props.lease.total - props.lease.keys.length) })}</li>
        </Show>
      </ul>
      <p class="notice">{t('lease.warning')}</p>
    </>
  );
}
