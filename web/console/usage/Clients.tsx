/** Which connections and users send the requests. */

import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { ClientRow } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Problem, Table } from '../parts/small.tsx';
import { call, sleep } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load } from '../shell/load.ts';
import { count, figure, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const READING_MS = 2000;
/** The rates are averages over this many readings. */
const READINGS_MAX = 8;
const CLIENTS_SHOWN = 20;

interface Rates {
  readonly members: readonly string[];
  readonly rows: readonly (ClientRow & { readonly perSecond: number | undefined })[];
}

const idOf = ({ member, address, user }: ClientRow): string => JSON.stringify([member, address, user]);

async function followClients(
  isEtcd: boolean,
  signal: AbortSignal,
  show: (rates: Rates) => void,
): Promise<undefined> {
  const readings: { atMs: number; requests: Map<string, number> }[] = [];
  for (; !isEtcd; await sleep(READING_MS)) {
    const { members, clients } = await call('clients', {}, signal);
    const [oldest, atMs] = [readings[0], performance.now()];
    const rows = clients.map((client) => {
      const requests = Math.max(0, client.requests - (oldest?.requests.get(idOf(client)) ?? 0));
      return { ...client, perSecond: oldest && (1000 * requests) / (atMs - oldest.atMs) };
    });
    const requests = new Map(clients.map((client) => [idOf(client), client.requests]));
    if (readings.push({ atMs, requests }) > READINGS_MAX) readings.shift();
    rows.sort((a, b) => (b.perSecond ?? 0) - (a.perSecond ?? 0) || b.requests - a.requests);
    show({ members, rows });
  }
}

export function Clients(): JSX.Element {
  const rates = load(() => cluster().usesRanges, followClients);
  const [limit, raise] = createLimit(CLIENTS_SHOWN);
  const headings = () => [
    ...[t('clients.address'), t('clients.user'), t('clients.member')],
    ...[`${t('clients.rate')}>`, `${t('clients.total')}>`],
  ];
  return (
    <section class="card flush" data-testid="clients">
      <header class="card-head">
        <h2>{t('clients.title')}</h2>
        <p class="quiet">
          {cluster().usesRanges
            ? t('clients.etcd')
            : rates.value() && t('clients.help', { members: safe(rates.value()!.members.join(', ')) })}
        </p>
      </header>
      <Problem failure={rates.failure()} />
      <Show when={rates.value()?.rows.length}>
        <Table label={t('clients.address')} headings={headings()}>
          <For each={rates.value()!.rows.slice(0, limit())}>
            {({ address, user, member, perSecond, requests }) => (
              <tr>
                <th scope="row" class="mono">
                  {safe(address)}
                </th>
                <td>{safe(user) || '–'}</td>
                <td>{safe(member)}</td>
                <td class="number">{perSecond === undefined ? '…' : `~${figure(perSecond)}`}</td>
                <td class="number">{count(requests)}</td>
              </tr>
            )}
          </For>
        </Table>
        <More shown={limit()} total={rates.value()!.rows.length} onMore={raise} />
      </Show>
    </section>
  );
}
