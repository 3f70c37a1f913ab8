/** Answers "may this user do that?" with the rule that decides, and lists the users and roles. */

import type { JSX } from '@solidjs/web';
import { createMemo, For, Show } from 'solid-js';
import type { Access } from '../../../src/admin/console/protocol.ts';
import { createLimit } from '../parts/more.tsx';
import { Command, commandLine, Problem, rangeText } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { load, loadEvery } from '../shell/load.ts';
import { go, hrefWith, parameter } from '../shell/route.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { grantText } from './access-dialogs.tsx';
import { Roles, Users } from './Lists.tsx';

const REFRESH_MS = 5000;
/** Each user and role costs a request. */
const NAMES_SHOWN = 200;

export function AccessScreen(): JSX.Element {
  const [limit, raise] = createLimit(NAMES_SHOWN);
  const access = loadEvery(
    REFRESH_MS,
    () => '',
    (_, signal) => call('access', { limit: limit() }, signal),
  );
  // A refresh that finds nothing new must not replace the buttons under the pointer.
  const lists = createMemo(access.value, { equals: (a, b) => JSON.stringify(a) === JSON.stringify(b) });
  const showMore = () => [raise(), access.reload()];
  return (
    <div class="screen narrow">
      <h1>{t('access.title')}</h1>
      <Show when={cluster().authEnabled === false}>
        <section class="card stack">
          <h2>{t('access.off')}</h2>
          <p class="quiet">{t('access.off-help')}</p>
          <Command line={commandLine('user add', ['root'])} />
          <Command line={commandLine('auth enable')} />
        </section>
      </Show>
      <Problem failure={access.failure()} />
      <Show when={lists()?.users.length}>
        <AccessCheck access={lists()!} />
      </Show>
      <Show when={lists()}>
        <div class="access-lists">
          <Users access={lists()!} onDone={access.reload} onMore={showMore} />
          <Roles access={lists()!} onDone={access.reload} onMore={showMore} />
        </div>
      </Show>
    </div>
  );
}

function AccessCheck(props: { readonly access: Access }): JSX.Element {
  const question = createMemo(() => ({
    user: parameter('user') ?? props.access.users[0]!.name,
    access: parameter('access') === 'write' ? ('write' as const) : ('read' as const),
    key: parameter('key') ?? '',
  }));
  const answer = load(
    () => [question(), props.access] as const,
    async ([asked], signal) => (asked.key === '' ? undefined : call('explain', asked, signal)),
  );
  const isUnknownUser = () => answer.failure()?.reason === 'USER_NOT_FOUND';
  const set = (name: string) => (event: { currentTarget: { value: string } }) =>
    go(hrefWith({ [name]: event.currentTarget.value }), true);
  const reason = ({ grant, roles }: NonNullable<ReturnType<typeof answer.value>>): string => {
    if (grant !== undefined)
      return t('access.because', {
        role: safe(grant.role),
        access: grantText(grant),
        range: rangeText(grant),
      });
    return roles.length === 0 ? t('access.no-roles') : t('access.no-rule', { roles: safe(roles.join(', ')) });
  };
  return (
    <section class="card stack">
      <div class="question">
        {t('access.may')}
        <input
          aria-label={t('access.user')}
          list="users"
          size="12"
          value={question().user}
          onChange={set('user')}
        />
        <datalist id="users">
          <For each={props.access.users}>{({ name }) => <option value={name} />}</For>
        </datalist>
        <select aria-label={t('access.action')} value={question().access} onChange={set('access')}>
          <option value="read">{t('access.read')}</option>
          <option value="write">{t('access.write')}</option>
        </select>
        <input
          class="mono"
          aria-label={t('table.key')}
          placeholder="/app/pay"
          spellcheck="false"
          value={question().key}
          onInput={set('key')}
        />
        {t('access.mark')}
      </div>
      <Show when={isUnknownUser()} fallback={<Problem failure={answer.failure()} />}>
        <p class="notice">{t('access.no-user', { user: safe(question().user) })}</p>
      </Show>
      <p class="answer" aria-live="polite" data-testid="answer">
        <Show
          when={answer.value()}
          fallback={<span class="quiet">{question().key === '' ? t('access.hint') : ''}</span>}
        >
          {(found) => (
            <>
              <strong class={found().grant ? 'good-text' : 'bad-text'}>
                {t(found().grant ? 'access.yes' : 'access.no')}
              </strong>{' '}
              {reason(found())} {cluster().authEnabled === false ? t('access.once-on') : ''}
            </>
          )}
        </Show>
      </p>
    </section>
  );
}
