import type { JSX } from '@solidjs/web';
import { createSignal, Match, onCleanup, Show, Switch } from 'solid-js';
import type { LoginKind } from '../../../src/admin/console/protocol.ts';
import { Mark, Settings } from '../../kit/Settings.tsx';
import { Problem } from '../parts/small.tsx';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { hasDrafts } from '../values/drafts.ts';
import { asCallError, type CallError, call, isFromProxy, setToken } from './api.ts';
import { ending } from './session.ts';

const ASK_AGAIN_MS = 2000;

export function Login(): JSX.Element {
  const [kind, setKind] = createSignal<LoginKind | CallError>();
  const failure = () => (typeof kind() === 'object' ? (kind() as CallError) : undefined);
  const ask = (): void =>
    void call('hello', {}).then(
      ({ login }) => setKind(login),
      (error) => setKind(asCallError(error)),
    );
  ask();
  const timer = setInterval(ask, ASK_AGAIN_MS);
  onCleanup(() => clearInterval(timer));
  return (
    <main class="login">
      <div class="card">
        <header>
          <h1 class="brand">
            <Mark />
            {t('login.title')}
          </h1>
          <Settings />
        </header>
        <Switch>
          <Match when={kind() === 'password'}>
            <Show when={ending()}>{(how) => <p class="notice">{t(`ending.${how()}`)}</p>}</Show>
            <PasswordForm />
          </Match>
          <Match when={kind() === 'code'}>
            <h2>{t(ending() ? 'login.expired' : 'login.link')}</h2>
            <p class="quiet">{t('login.link-help')}</p>
          </Match>
          <Match when={kind() === 'impossible'}>
            <p>{t('login.impossible')}</p>
          </Match>
          <Match when={isFromProxy(failure())}>
            <Problem failure={failure()} />
          </Match>
          <Match when={failure()}>
            <p>{t('gone.never')}</p>
          </Match>
        </Switch>
        <Show when={hasDrafts()}>
          <p class="notice">{t('draft.kept')}</p>
        </Show>
      </div>
    </main>
  );
}

function PasswordForm(): JSX.Element {
  const [problem, setProblem] = createSignal('');
  const submit = async (form: HTMLFormElement): Promise<void> => {
    const fields = new FormData(form);
    try {
      setToken(
        (await call('login', { name: String(fields.get('name')), password: String(fields.get('password')) }))
          .token,
      );
    } catch (error) {
      const { code, message } = asCallError(error);
      setProblem(code === 'session' ? t('login.wrong') : safe(message));
    }
  };
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        void submit(event.currentTarget);
      }}
    >
      <label class="field">
        {t('login.name')}
        <input name="name" autocomplete="username" required autofocus />
      </label>
      <label class="field">
        {t('login.password')}
        <input name="password" type="password" autocomplete="current-password" />
      </label>
      <Show when={problem()}>
        <p class="notice bad" role="alert">
          {problem()}
        </p>
      </Show>
      <button type="submit" class="primary">
        {t('login.submit')}
      </button>
    </form>
  );
}
