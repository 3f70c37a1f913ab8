/** Says in one sentence whether to act, and then what to do. */

import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { BackupState, MemberRow } from '../../../src/admin/console/protocol.ts';
import { createLimit, More } from '../parts/more.tsx';
import { Meter, Prose, Table } from '../parts/small.tsx';
import { cluster, goneSince, hasLeader } from '../shell/live.ts';
import { OtherConsoles } from '../shell/OtherConsoles.tsx';
import { bytes, clock, count, duration, figure, percent, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { Charts } from './Charts.tsx';
import { Findings, Rejection } from './Findings.tsx';
import { headline, subline, toneOf } from './headline.ts';
import { Ring, stateText } from './Ring.tsx';
import { SlowRequests } from './SlowRequests.tsx';

const QUOTA_WARNING = 0.8;
const EVENTS_SHOWN = 8;

export function OverviewScreen(): JSX.Element {
  return (
    <div class="screen overview">
      <header class={`headline ${toneOf()}`} aria-live="polite">
        <h1 data-testid="headline">{goneSince() === undefined ? headline() : t('gone.headline')}</h1>
        <p class="quiet" data-testid="subline">
          {goneSince() === undefined ? subline() : t('gone.last', { state: headline() })}
        </p>
        <Show when={cluster().servedBy && !hasLeader() && goneSince() === undefined}>
          <p class="other-consoles">
            <OtherConsoles />
          </p>
        </Show>
      </header>
      <Show when={cluster().session.isOverviewOnly}>
        <p class="notice">{t('failure.overview-only')}</p>
      </Show>
      <div class="overview-top">
        <Show when={cluster().members.length > 0}>
          <Ring />
        </Show>
        <div class="stack overview-main">
          <Rejection />
          <Findings severity="error" />
          <Show when={cluster().members.length > 0}>
            <MemberTable />
          </Show>
          <Findings severity="warning" />
          <Findings severity="note" />
        </div>
      </div>
      <Charts />
      <SlowRequests />
      <div class="overview-bottom">
        <Events />
        <Show when={cluster().backup}>{(backup) => <Backup backup={backup()} />}</Show>
      </div>
    </div>
  );
}

function MemberTable(): JSX.Element {
  const headings = () => [
    t('table.member'),
    t('table.state'),
    `${t('table.behind')}>`,
    `${t('table.sync')}>`,
    t('table.quota'),
    t('table.version'),
  ];
  return (
    <div class="card flush">
      <Table label={t('screen.members')} headings={headings()}>
        <For each={cluster().members}>{(member) => <MemberLine member={member} />}</For>
      </Table>
    </div>
  );
}

function MemberLine(props: { readonly member: MemberRow }): JSX.Element {
  const part = () => (props.member.countedBytes ?? 0) / (props.member.quotaBytes ?? Number.POSITIVE_INFINITY);
  const lacking = () =>
    props.member.program === 'etcd' && props.member.state !== 'down' ? t('page.not-reported') : '–';
  return (
    <tr data-testid={`member-${props.member.name}`} data-state={props.member.state}>
      <th scope="row">{safe(props.member.name)}</th>
      <td
        class={{
          'bad-text': ['down', 'refused', 'no-leader', 'waiting', 'repairing'].includes(props.member.state),
        }}
      >
        {stateText(props.member)}
      </td>
      <td class="number">{props.member.behind === undefined ? '–' : count(props.member.behind)}</td>
      <td class="number">{props.member.syncMs === undefined ? '–' : `${figure(props.member.syncMs)} ms`}</td>
      <td>
        <Show
          when={props.member.countedBytes !== undefined}
          fallback={<span class="quiet">{lacking()}</span>}
        >
          <span class="with-meter">
            <Meter parts={[[part() > QUOTA_WARNING ? 'full' : 'live', part()]]} />
            {bytes(props.member.countedBytes!)}{' '}
            <span class="quiet">{props.member.quotaBytes && percent(part())}</span>
          </span>
        </Show>
      </td>
      <td class="quiet">
        {safe(
          props.member.program === 'quoin'
            ? `Quoin ${props.member.release ?? ''}`.trim()
            : `${props.member.program ?? '–'} ${props.member.version ?? ''}`.trim(),
        )}
      </td>
    </tr>
  );
}

function Events(): JSX.Element {
  const [limit, raise] = createLimit(EVENTS_SHOWN);
  return (
    <section class="card stack" data-testid="events">
      <h2>{t('events.title')}</h2>
      <ol>
        <For each={cluster().events.slice(0, limit())} fallback={<li class="quiet">{t('events.none')}</li>}>
          {(event) => (
            <li class="event">
              <time class="quiet">{clock(event.atMs)}</time>
              <span>
                {t(`event.${event.kind}`, { name: safe(event.name), action: safe(event.action ?? '') })}
                <span class="event-reason quiet small">{safe(event.reason ?? '')}</span>
              </span>
            </li>
          )}
        </For>
      </ol>
      <More shown={limit()} total={cluster().events.length} onMore={raise} />
    </section>
  );
}

function Backup(props: { readonly backup: BackupState }): JSX.Element {
  const on = () => (props.backup.isOn ? props.backup : undefined);
  const ago = (atMs: number) =>
    atMs === 0 ? t('backup.never') : t('time.ago', { age: duration(cluster().nowMs - atMs) });
  return (
    <section class="card stack" data-testid="backup">
      <h2>{t('backup.title')}</h2>
      <Show
        when={on()}
        fallback={
          <p class="quiet">
            <Prose text={t(cluster().usesRanges ? 'backup.etcd' : 'backup.off')} />
          </p>
        }
      >
        {(backup) => (
          <>
            <Show
              when={!backup().isUnrestorable}
              fallback={<p class="notice bad">{t('backup.unrestorable')}</p>}
            >
              <p>
                {backup().baseAtMs === 0
                  ? t('backup.empty')
                  : t('backup.lag', { age: duration(Math.max(1000, backup().lagMs)) })}
              </p>
              <Show when={backup().isFailing || backup().isDamaged}>
                <p class="notice bad">{t(backup().isDamaged ? 'backup.damaged' : 'backup.failing')}</p>
              </Show>
            </Show>
            <p class="quiet small">
              {t('backup.details', {
                name: safe(backup().uploader ?? '–'),
                base: ago(backup().baseAtMs),
                verified: ago(backup().verifiedAtMs),
              })}
            </p>
          </>
        )}
      </Show>
    </section>
  );
}
