/** Who holds a lock or leads an election, and who waits. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { Contender } from '../../../src/admin/console/protocol.js';
import { Problem, Table } from '../parts/small.js';
import { call } from '../shell/api.js';
import { cluster, now } from '../shell/live.js';
import { load, onChanges } from '../shell/load.js';
import { go, href, parameter } from '../shell/route.js';
import { count, duration, safe } from '../texts/format.js';
import { t } from '../texts/index.js';
import { LeaseButton, lockHref, lockNameOf } from './LeaseDialog.js';

/** A lease is renewed without a new revision. */
const REFRESH_MS = 3000;

export function Locks(): JSX.Element {
  const names = load(
    () => cluster().session.isRoot,
    async (isRoot, signal) => {
      const leases = isRoot ? (await call('leases', {}, signal)).leases : [];
      return [...new Set(leases.flatMap(({ id, key }) => lockNameOf(key, id) ?? []))].sort();
    },
  );
  const chosen = () => parameter('lock') || names.value()?.[0];
  return (
    <>
      <section class="card stack">
        <label class="field">
          {t('lock.name')}
          <input
            class="mono"
            spellcheck="false"
            placeholder="/locks/deploy"
            value={chosen() ?? ''}
            onChange={(event) => go(lockHref(event.currentTarget.value))}
          />
        </label>
        <Problem failure={names.failure()} />
        <p class="button-row">
          <For each={names.value()}>
            {(name) => (
              <a class="mono" href={lockHref(name)}>
                {safe(name)}
              </a>
            )}
          </For>
        </p>
        <p class="quiet small">{t('lock.help')}</p>
      </section>
      <Show when={chosen()} keyed>
        {(name) => <Queue name={name} />}
      </Show>
    </>
  );
}

function Queue(props: { readonly name: string }): JSX.Element {
  const lock = load(
    () => props.name,
    (name, signal) => call('lock', { name }, signal),
  );
  onChanges(lock.reload, () => Math.floor(now() / REFRESH_MS));
  const queue = () => lock.value()?.queue ?? [];
  return (
    <section class="card flush" data-testid="queue">
      <header class="card-head">
        <h2 class="mono long">{safe(props.name)}</h2>
        <Show when={lock.value()}>
          {(found) => (
            <p>{found().total === 0 ? t('lock.free') : t('lock.held', { n: count(found().total - 1) })}</p>
          )}
        </Show>
      </header>
      <Problem failure={lock.failure()} needs={t('right.read', { key: safe(`${props.name}/`) })} />
      <Show when={queue().length > 0}>
        <Table label={t('usage.locks')} headings={[t('table.state'), t('lock.contender'), t('value.lease')]}>
          <For each={queue()} keyed={false}>
            {(contender, at) => <Line contender={contender()} place={at} onRevoked={lock.reload} />}
          </For>
        </Table>
        <Show when={lock.value()!.total > queue().length}>
          <p class="history-end quiet small">
            {t('page.more', { n: count(lock.value()!.total - queue().length) })}
          </p>
        </Show>
      </Show>
    </section>
  );
}

function Line(props: {
  readonly contender: Contender;
  readonly place: number;
  readonly onRevoked: () => void;
}): JSX.Element {
  return (
    <tr>
      <th scope="row">
        <span class={['tag', { leader: props.place === 0 }]}>
          {props.place === 0 ? t('lock.holder') : t('lock.waiter', { n: props.place })}
        </span>
      </th>
      <td class="long">
        <a class="mono" href={href('keys', { key: props.contender.key })}>
          {safe(props.contender.key)}
        </a>
        <p>{safe(props.contender.value ?? '')}</p>
        <p class="quiet small">{t('lock.since', { revision: count(props.contender.createRevision) })}</p>
      </td>
      <td>
        <Show when={props.contender.lease} fallback={<span class="bad-text">{t('lock.no-lease')}</span>}>
          {(lease) => (
            <span class="button-row">
              {(lease().ttl ?? -1) < 0 ? '' : t('lock.left', { left: duration(1000 * lease().ttl!) })}
              <LeaseButton id={lease().id} onRevoked={props.onRevoked}>
                {t(props.place === 0 ? 'lock.release' : 'lease.open')}
              </LeaseButton>
            </span>
          )}
        </Show>
      </td>
    </tr>
  );
}
