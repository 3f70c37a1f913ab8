/** The users and the roles, with the buttons that change them. */

import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import { More } from '../parts/more.tsx';
import { openSheet } from '../parts/sheet.tsx';
import { rangeText } from '../parts/small.tsx';
import { cluster, hasLeader } from '../shell/live.ts';
import { hrefWith } from '../shell/route.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import {
  AddRole,
  DeleteRole,
  DeleteUser,
  GrantPermission,
  GrantRole,
  GrantText,
  Password,
  RevokePermission,
  RevokeRole,
  type Shared,
} from './access-dialogs.tsx';

/** In a read-only console, the dialog gives the command. */
function Opener(props: {
  readonly dialog: () => JSX.Element;
  readonly text: string;
  readonly label?: string;
}): JSX.Element {
  return (
    <Show when={cluster().session.isRoot}>
      <button
        type="button"
        class={props.label ? 'plain small' : 'small'}
        aria-label={props.label}
        title={props.label}
        disabled={!hasLeader()}
        onClick={() => openSheet(props.dialog)}
      >
        {props.text}
      </button>
    </Show>
  );
}

type ListProps = Shared & { readonly onMore: () => void };

export function Users(props: ListProps): JSX.Element {
  return (
    <section class="card flush">
      <header class="card-head">
        <h2>{t('access.users')}</h2>
        <Opener text={t('add-user.button')} dialog={() => <Password {...props} />} />
      </header>
      <For each={props.access.users}>
        {({ name, roles }) => (
          <div class="access-entry" data-testid={`user-${name}`}>
            <div class="button-row">
              <a class="space long" href={hrefWith({ user: name })}>
                {safe(name)}
              </a>
              <Opener text={t('grant-role.button')} dialog={() => <GrantRole {...props} user={name} />} />
              <Opener text={t('set-password.button')} dialog={() => <Password {...props} user={name} />} />
              <Opener text={t('access.delete')} dialog={() => <DeleteUser {...props} user={name} />} />
            </div>
            <div class="button-row">
              <For each={roles} fallback={<span class="quiet">{t('access.no-roles')}</span>}>
                {(role) => (
                  <span class="long">
                    {safe(role)}
                    <Opener
                      text="✕"
                      label={t('access.revoke', { what: safe(role) })}
                      dialog={() => <RevokeRole {...props} user={name} role={role} />}
                    />
                  </span>
                )}
              </For>
            </div>
          </div>
        )}
      </For>
      <More shown={props.access.users.length} total={props.access.userCount} onMore={props.onMore} />
      <Show when={!cluster().session.isRoot}>
        <p class="notice small">{t('access.own')}</p>
      </Show>
    </section>
  );
}

export function Roles(props: ListProps): JSX.Element {
  return (
    <section class="card flush">
      <header class="card-head">
        <h2>{t('access.roles')}</h2>
        <Opener text={t('add-role.button')} dialog={() => <AddRole {...props} />} />
      </header>
      <For each={props.access.roles}>
        {({ name, grants }) => (
          <div class="access-entry" data-testid={`role-${name}`}>
            <div class="button-row">
              <strong class="space long">{safe(name)}</strong>
              <Show when={name !== 'root'}>
                <Opener
                  text={t('grant-permission.button')}
                  dialog={() => <GrantPermission {...props} role={name} />}
                />
              </Show>
              <Opener text={t('access.delete')} dialog={() => <DeleteRole {...props} role={name} />} />
            </div>
            <For each={grants} fallback={<p class="quiet">{t('role.empty')}</p>}>
              {(grant) => (
                <p>
                  <GrantText grant={grant} />
                  <Show when={name !== 'root'}>
                    <Opener
                      text="✕"
                      label={t('access.revoke', { what: rangeText(grant) })}
                      dialog={() => <RevokePermission {...props} grant={grant} />}
                    />
                  </Show>
                </p>
              )}
            </For>
          </div>
        )}
      </For>
      <More shown={props.access.roles.length} total={props.access.roleCount} onMore={props.onMore} />
    </section>
  );
}
