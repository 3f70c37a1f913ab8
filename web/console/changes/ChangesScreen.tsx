/** What happened below a prefix, deletions included. */

import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, For, Show } from 'solid-js';
import { nameOfShown, shownName } from '../../../src/base/stdx/index.ts';
import { cluster } from '../shell/live.ts';
import { go, hrefWith, parameter } from '../shell/route.ts';
import { count } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { History } from './History.tsx';
import { RestorePrefixButton } from './Restore.tsx';

const PERIODS = ['5', '15', '60', '1440'] as const;

const minutes = () => PERIODS.find((period) => period === parameter('minutes'));

/** It is a component, because Solid sets `value` again when any attribute of the same template changes, which erases the typing. */
function PrefixField(props: { readonly prefix: string }): JSX.Element {
  return (
    <label class="field">
      {t('changes.prefix')}
      <input
        class="mono"
        placeholder={t('range.all')}
        spellcheck="false"
        value={shownName(props.prefix)}
        onChange={(event) => go(hrefWith({ prefix: nameOfShown(event.currentTarget.value) || undefined }))}
      />
    </label>
  );
}

function Period(): JSX.Element {
  return (
    <label class="field">
      {t('changes.period')}
      <select
        value={minutes() ?? ''}
        onChange={(event) => go(hrefWith({ minutes: event.currentTarget.value || undefined }))}
      >
        <option value="">{t('changes.any-time')}</option>
        <For each={PERIODS}>{(period) => <option value={period}>{t(`changes.last-${period}`)}</option>}</For>
      </select>
    </label>
  );
}

/** Why changes may have no user. */
function usersNote(): string | undefined {
  const { usesRanges, authEnabled, session } = cluster();
  if (usesRanges) return t('changes.no-users-etcd');
  if (authEnabled === false) return t('changes.no-users');
  return session.isRoot ? undefined : t('changes.own-user');
}

export function ChangesScreen(): JSX.Element {
  const prefix = createMemo(() => parameter('prefix') ?? '');
  /** The newest revision that is shown, or 0 while the list follows the cluster. */
  const upTo = createMemo(() => Math.max(0, Math.floor(Number(parameter('revision'))) || 0));
  const [dragged, setDragged] = createSignal<number>();
  const oldest = () => Math.max(1, cluster().compactRevision);
  const moveTo = (revision: number): void => {
    setDragged(undefined);
    go(hrefWith({ revision: revision === 0 ? undefined : String(revision) }), true);
  };
  const position = () => dragged() ?? (upTo() || cluster().revision);
  return (
    <div class="screen narrow">
      <header class="screen-head">
        <h1>{t('changes.title')}</h1>
        <RestorePrefixButton prefix={prefix()} revision={upTo()} />
      </header>
      <div class="card changes-tools">
        <PrefixField prefix={prefix()} />
        <Period />
        <div class="field">
          <span class="scrub-labels">
            <span>
              {t(cluster().compactRevision > 0 ? 'changes.compacted' : 'changes.first', {
                revision: count(oldest()),
              })}
            </span>
            <span>{t('changes.up-to', { revision: count(position()) })}</span>
          </span>
          <input
            type="range"
            aria-label={t('value.revision')}
            min={oldest()}
            max={cluster().revision}
            value={position()}
            onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
            onChange={(event) =>
              moveTo(
                event.currentTarget.valueAsNumber >= cluster().revision
                  ? 0
                  : event.currentTarget.valueAsNumber,
              )
            }
          />
        </div>
        <button type="button" onClick={() => moveTo(upTo() === 0 ? cluster().revision : 0)}>
          {t(upTo() === 0 ? 'changes.pause' : 'changes.follow')}
        </button>
        <Show when={usersNote()}>
          <p class="quiet small">{usersNote()}</p>
        </Show>
      </div>
      <div class="card flush">
        <History
          scope={{ key: prefix(), isPrefix: true }}
          before={upTo() === 0 ? 0 : upTo() + 1}
          periodMs={60_000 * Number(minutes() ?? 0)}
        />
      </div>
    </div>
  );
}
