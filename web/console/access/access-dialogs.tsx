/** The dialogs that change users and roles. Each makes one change, which is one command of `quoinctl`. */

import type { JSX } from '@solidjs/web';
import { createSignal, For, Show, untrack } from 'solid-js';
import {
  type Access,
  type AccessChange,
  type GrantRow,
  lockoutBy,
  type Permission,
} from '../../../src/admin/console/protocol.ts';
import { More } from '../parts/more.tsx';
import { Confirm } from '../parts/sheet.tsx';
import { Choice, commandLine, prefixFlags, rangeText } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export interface Shared {
  readonly access: Access;
  readonly onDone: () => void;
}

export function grantText(grant: GrantRow): string {
  return t(grant.reads && grant.writes ? 'access.readwrite' : grant.reads ? 'access.read' : 'access.write');
}

function Change(
  props: Shared & {
    readonly change: AccessChange;
    readonly command: string;
    readonly isReady?: boolean;
    readonly toType?: string | undefined;
    readonly children?: JSX.Element;
  },
): JSX.Element {
  const names = () => {
    const { user, role } = { user: '', role: '', ...props.change };
    return { user: safe(user), role: safe(role) };
  };
  const obstacle = () => {
    const { session, servedBy, authEnabled } = cluster();
    const lockout = lockoutBy(props.change, {
      user: session.user,
      hasFixedPassword: servedBy === undefined,
      authEnabled,
    });
    return lockout && t(`lockout.${lockout}`);
  };
  const run = async (): Promise<string> => {
    try {
      await call('changeAccess', props.change);
    } finally {
      props.onDone();
    }
    return t(`${props.change.action}.done`, names());
  };
  return (
    <Confirm
      title={t(`${props.change.action}.title`, names())}
      command={obstacle() && props.change.action !== 'set-password' ? '' : props.command}
      button={t(`${props.change.action}.run`)}
      isDangerous={/^(delete|revoke|set)-/.test(props.change.action)}
      isReady={props.isReady ?? true}
      toType={props.toType}
      obstacle={obstacle()}
      run={run}
    >
      <Show when={obstacle() === undefined}>{props.children}</Show>
    </Confirm>
  );
}

function Field(props: {
  readonly label: string;
  readonly isSecret?: boolean;
  readonly onInput: (text: string) => void;
}): JSX.Element {
  return (
    <label class="field">
      {props.label}
      <input
        type={props.isSecret ? 'password' : 'text'}
        autocomplete={props.isSecret ? 'new-password' : 'off'}
        spellcheck="false"
        onInput={(event) => props.onInput(event.currentTarget.value)}
      />
    </label>
  );
}

/** Adds a user, or with `user` changes a password. The command prompts for the password, and does not contain it. */
export function Password(props: Shared & { readonly user?: string }): JSX.Element {
  const [user, setUser] = createSignal(props.user ?? '');
  const [password, setPassword] = createSignal('');
  const [again, setAgain] = createSignal('');
  const isNew = props.user === undefined;
  return (
    <Change
      {...props}
      change={{ action: isNew ? 'add-user' : 'set-password', user: user(), password: password() }}
      // `user add` would take what follows a colon for the password.
      command={
        user() === '' || user().includes(':') ? '' : commandLine(isNew ? 'user add' : 'user passwd', [user()])
      }
      isReady={user() !== '' && password() !== '' && password() === again()}
    >
      <Show
        when={isNew}
        fallback={<p>{t(user() === cluster().session.user ? 'set-password.own' : 'set-password.help')}</p>}
      >
        <Field label={t('add.name')} onInput={setUser} />
      </Show>
      <Field label={t('login.password')} isSecret onInput={setPassword} />
      <Field label={t('password.again')} isSecret onInput={setAgain} />
      <Show when={!password().startsWith(again())}>
        <p class="bad-text">{t('password.differs')}</p>
      </Show>
    </Change>
  );
}

export function DeleteUser(props: Shared & { readonly user: string }): JSX.Element {
  return (
    <Change
      {...props}
      change={{ action: 'delete-user', user: props.user }}
      command={commandLine('user delete', [props.user])}
      toType={props.user}
    >
      <p>{t('delete-user.help')}</p>
    </Change>
  );
}

function Grants(props: { readonly access: Access; readonly role: string }): JSX.Element {
  const grants = () => props.access.roles.find(({ name }) => name === props.role)?.grants;
  return (
    <Show when={props.role !== 'root'} fallback={<p class="notice">{t('role.root')}</p>}>
      <For each={grants()} fallback={<p class="quiet">{grants() && t('role.empty')}</p>}>
        {(grant) => (
          <p>
            <GrantText grant={grant} />
          </p>
        )}
      </For>
    </Show>
  );
}

export function GrantText(props: { readonly grant: GrantRow }): JSX.Element {
  return (
    <>
      <span class="tag">{grantText(props.grant)}</span>{' '}
      <span class="mono long">{rangeText(props.grant)}</span>
    </>
  );
}

function Holders(props: { readonly access: Access; readonly role: string }): JSX.Element {
  const names = () =>
    props.access.users.filter(({ roles }) => roles.includes(props.role)).map(({ name }) => name);
  const rest = () => (props.access.userCount > props.access.users.length ? ['…'] : []);
  return <p class="long">{t('role.holders', { users: safe([...names(), ...rest()].join(', ')) || '–' })}</p>;
}

export function GrantRole(props: Shared & { readonly user: string }): JSX.Element {
  const access = untrack(() => props.access);
  const held = access.users.find(({ name }) => name === props.user)?.roles ?? [];
  // The role root comes last, so that it is not granted by default. It need not have been added.
  const roles = [...access.roles.map(({ name }) => name).filter((name) => name !== 'root'), 'root'].filter(
    (name) => !held.includes(name),
  );
  const [role, setRole] = createSignal(roles[0] ?? '');
  return (
    <Change
      {...props}
      change={{ action: 'grant-role', user: props.user, role: role() }}
      command={commandLine('user grant-role', [props.user, role()])}
      isReady={role() !== ''}
      toType={role() === 'root' ? 'root' : undefined}
    >
      <label class="field">
        {t('access.role')}
        <select onChange={(event) => setRole(roles[event.currentTarget.selectedIndex]!)}>
          <For each={roles}>{(name) => <option>{safe(name)}</option>}</For>
        </select>
      </label>
      <More shown={access.roles.length} total={access.roleCount} beyond={t('grant-role.beyond')} />
      <Grants access={props.access} role={role()} />
    </Change>
  );
}

export function RevokeRole(props: Shared & { readonly user: string; readonly role: string }): JSX.Element {
  return (
    <Change
      {...props}
      change={{ action: 'revoke-role', user: props.user, role: props.role }}
      command={commandLine('user revoke-role', [props.user, props.role])}
    >
      <Grants access={props.access} role={props.role} />
    </Change>
  );
}

export function AddRole(props: Shared): JSX.Element {
  const [role, setRole] = createSignal('');
  return (
    <Change
      {...props}
      change={{ action: 'add-role', role: role() }}
      command={role() && commandLine('role add', [role()])}
      isReady={role() !== ''}
    >
      <Field label={t('add.name')} onInput={setRole} />
    </Change>
  );
}

export function DeleteRole(props: Shared & { readonly role: string }): JSX.Element {
  return (
    <Change
      {...props}
      change={{ action: 'delete-role', role: props.role }}
      command={commandLine('role delete', [props.role])}
      toType={props.role}
    >
      <Grants access={props.access} role={props.role} />
      <Holders access={props.access} role={props.role} />
    </Change>
  );
}

export function GrantPermission(props: Shared & { readonly role: string }): JSX.Element {
  const [permission, setPermission] = createSignal<Permission>('read');
  const [kind, setKind] = createSignal<'prefix' | 'key' | 'all'>('prefix');
  const [typed, setTyped] = createSignal('');
  const key = () => (kind() === 'all' ? '' : typed());
  const isReady = () => kind() === 'all' || key() !== '';
  return (
    <Change
      {...props}
      change={{
        action: 'grant-permission',
        role: props.role,
        permission: permission(),
        key: key(),
        isPrefix: kind() !== 'key',
      }}
      command={
        isReady()
          ? commandLine(
              'role grant-permission',
              [props.role, permission(), key()],
              kind() === 'key' ? '' : prefixFlags(key()),
            )
          : ''
      }
      isReady={isReady()}
    >
      <div class="button-row">
        <Choice
          label={t('access.action')}
          options={['read', 'write', 'readwrite']}
          chosen={permission()}
          text={(each) => t(`access.${each}`)}
          onChoose={setPermission}
        />
        <Choice
          label={t('table.range')}
          options={['prefix', 'key', 'all']}
          chosen={kind()}
          text={(each) => t(each === 'all' ? 'range.all' : `table.${each}`)}
          onChoose={setKind}
        />
      </div>
      <label class="field">
        {t(kind() === 'key' ? 'table.key' : 'table.prefix')}
        <input
          class="mono"
          spellcheck="false"
          disabled={kind() === 'all'}
          value={key()}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
      <p class="quiet">{t('grant-permission.help')}</p>
      <Holders access={props.access} role={props.role} />
    </Change>
  );
}

function revocationLine(role: string, { kind, key, end }: GrantRow): string {
  const command = 'role revoke-permission';
  if (kind === 'all') return key === '\0' ? commandLine(command, [role, ''], '--prefix') : '';
  if (kind === 'range') return commandLine(command, [role, key, end]);
  return commandLine(command, [role, key], { key: '', prefix: '--prefix', from: '--from-key' }[kind]);
}

export function RevokePermission(props: Shared & { readonly grant: GrantRow }): JSX.Element {
  const { role, key, end } = props.grant;
  return (
    <Change
      {...props}
      change={{ action: 'revoke-permission', role, key, end }}
      command={revocationLine(role, props.grant)}
    >
      <p>
        <GrantText grant={props.grant} />
      </p>
      <Holders access={props.access} role={role} />
    </Change>
  );
}
