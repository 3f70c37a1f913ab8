/** Who holds a lock or leads an election, and who waits. */

import type { JSX } from '@solidjs/web';
import { createMemo, For, Show } from 'solid-js';
import type { Contender } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Problem, Table } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster, now } from '../shell/live.ts';
import { load, loadEvery, onChanges } from '../shell/load.ts';
import { mayChange } from '../shell/rights.ts';
import { go, href, parameter } from '../shell/route.ts';
import { count, duration, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { LeaseButton, lockHref } from './LeaseDialog.tsx';

/** A lease is renewed without a new revision. */
const REFRESH_MS = 3000;
const NAMES_MS = 10_000;
/** Each lease that is searched, and each contender that is shown, costs a request. */
const LEASES_SEARCHED = 200;
const CONTENDERS_SHOWN = 20;

export function Locks(): JSX.Element {
  const [limit, raise] = createLimit(LEASES_SEARCHED);
  const names = loadEvery(
    NAMES_MS,
    () => cluster().session.isRoot,
    async (isRoot, signal) => {
      const searched = limit();
      return isRoot ? { ...(await call('locks', { limit: searched }, signal)), searched } : undefined;
    },
  );
  // The first lock stays on the screen after it is released.
  const first = createMemo((before?: string) => before ?? names.value()?.names[0]);
  const chosen = createMemo(() => parameter('lock') || first());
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
          <For each={names.value()?.names}>
            {(name) => (
              <a class="mono" href={lockHref(name)}>
                {safe(name)}
              </a>
            )}
          </For>
        </p>
        <Show when={names.value()}>
          {(found) => (
            <More
              shown={found().searched}
              total={found().total}
              text={t('lock.searched', { shown: count(found().searched), total: count(found().total) })}
              onMore={() => [raise(), names.reload()]}
            />
          )}
        </Show>
        <p class="quiet small">{t('lock.help')}</p>
      </section>
      <Show when={chosen()} keyed>
        {(name) => <Queue name={name} />}
      </Show>
    </>
  );
}

function Queue(props: { readonly name: string }): JSX.Element {
  const [limit, raise] = createLimit(CONTENDERS_SHOWN);
  const lock = load(
    () => props.name,
    (name, signal) => call('lock', { name, limit: limit() }, signal),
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
        <More shown={queue().length} total={lock.value()!.total} onMore={() => [raise(), lock.reload()]} />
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
                {t(
                  props.place === 0 && mayChange({ key: props.contender.key, isPrefix: false })
                    ? 'lock.release'
                    : 'lease.open',
                )}
              </LeaseButton>
            </span>
          )}
        </Show>
      </td>
    </tr>
  );
}
