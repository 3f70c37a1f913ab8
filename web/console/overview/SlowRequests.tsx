/** The slow requests of the last minutes, each with the step that took most of its time. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { Overview } from '../../../src/admin/console/protocol.ts';
import { Table } from '../parts/small.tsx';
import { cluster } from '../shell/live.ts';
import { clock, count, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { SLOW_REQUEST_TEXTS } from '../texts/slow-requests.ts';

type SlowRequest = Overview['slowRequests'][number];

/** A newer member may report a step that this page does not know. */
function stepText(step: string): string {
  const key = `step.${step}`;
  return key in SLOW_REQUEST_TEXTS ? t(key as keyof typeof SLOW_REQUEST_TEXTS) : safe(step);
}

function Row(props: { readonly request: SlowRequest }): JSX.Element {
  const steps = () => props.request.steps.map(({ step, ms }) => `${step} ${count(ms)} ms`).join(', ');
  return (
    <tr>
      <td class="quiet">{clock(props.request.atMs)}</td>
      <th scope="row">
        {safe(props.request.method)} {safe(props.request.key)}
        <Show when={props.request.status !== 'OK'}>
          <div class="bad-text small">{props.request.status}</div>
        </Show>
      </th>
      <td class="number">{count(props.request.ms)} ms</td>
      <td>
        {stepText(props.request.steps[0]?.step ?? 'other')}
        <div class="quiet small">{safe(steps())}</div>
      </td>
      <td>
        {safe(props.request.user)} {safe(props.request.address)}
      </td>
      <td>{safe(props.request.member)}</td>
    </tr>
  );
}

export function SlowRequests(): JSX.Element {
  const headings = () => [
    t('slow.time'),
    t('slow.request'),
    `${t('slow.took')}>`,
    t('slow.mostly'),
    t('slow.client'),
    t('table.member'),
  ];
  return (
    <Show when={cluster().slowRequests.length > 0}>
      <section class="card stack slow-requests" data-testid="slow-requests">
        <h2>{t('slow.title')}</h2>
        <Table label={t('slow.title')} headings={headings()}>
          <For each={cluster().slowRequests} keyed={false}>
            {(request) => <Row request={request()} />}
          </For>
        </Table>
      </section>
    </Show>
  );
}
