/** A lease with its time and its keys, which is also the preview of its revocation. */

import type { JSX } from '@solidjs/web';
import { createSignal, For, Show } from 'solid-js';
import { type LeaseDetails, lockNameOf } from '../../../src/admin/console/protocol.ts';
import { Consent } from '../keys/long-work.tsx';
import { createLimit, More } from '../parts/more.tsx';
import { Confirm, leaveSheet, openSheet } from '../parts/sheet.tsx';
import { commandLine, Problem } from '../parts/small.tsx';
import { CallError, call } from '../shell/api.ts';
import { loadEvery } from '../shell/load.ts';
import { lackingRight } from '../shell/rights.ts';
import { href } from '../shell/route.ts';
import { duration, keyCount, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const REFRESH_MS = 1000;
const KEYS_SHOWN = 200;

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
  const [limit, raise] = createLimit(KEYS_SHOWN);
  /** The keys that the user first saw. A refresh must not widen what they agree to delete. */
  let seen: string | undefined;
  const found = loadEvery(
    REFRESH_MS,
    () => props.id,
    async (id, signal) => {
      const response = await call('lease', { id, limit: limit() }, signal);
      seen ??= response.lease?.digest;
      return response;
    },
  );
  const lease = () => found.value()?.lease;
  const [isBusy, setBusy] = createSignal(false);
  const [force, setForce] = createSignal(false);
  const run = async (): Promise<string> => {
    const { succeeded, deleted } = await call('revokeLease', {
      id: props.id,
      digest: seen ?? lease()!.digest,
      force: force(),
    });
    if (succeeded) {
      props.onRevoked?.();
      return t('lease.done', { keys: keyCount(deleted) });
    }
    setBusy(true);
    seen = undefined;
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
      obstacle={lackingRight(lease()?.keys ?? [])}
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
        {(shown) => <Details lease={shown()} onMore={() => [raise(), found.reload()]} />}
      </Show>
      <Show when={isBusy() && lease()}>
        <Consent text={t('lease.anyway')} isGiven={force()} onChange={setForce} />
      </Show>
    </Confirm>
  );
}

function Details(props: { readonly lease: LeaseDetails; readonly onMore: () => void }): JSX.Element {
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
      <ul class="change-list lease-keys mono" aria-label={t('screen.keys')}>
        <For each={props.lease.keys}>
          {(key) => (
            <li>
              <a href={href('keys', { key })} onClick={leaveSheet}>
                {safe(key)}
              </a>
            </li>
          )}
        </For>
      </ul>
      <More shown={props.lease.keys.length} total={props.lease.total} onMore={props.onMore} />
      <p class="notice">{t('lease.warning')}</p>
    </>
  );
}
