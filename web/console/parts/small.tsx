/** Small parts that several screens use. */
import type { JSX } from '@solidjs/web';
import { createEffect, createSignal, Errored, For, Show } from 'solid-js';
import type { KeyRangeRow } from '../../../src/admin/console/protocol.ts';
import { portableWord } from '../../../src/base/stdx/index.ts';
import type { CallError } from '../shell/api.ts';
import { cluster, mayWrite } from '../shell/live.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const COPIED_MS = 2000;

/**
 * A `quoinctl` line, or '' if no shell can pass one of its operands exactly. Operands are quoted, and follow `--` if one
 * could be taken for a flag.
 */
export function commandLine(command: string, operands: readonly string[] = [], flags = ''): string {
  const words = operands.map(portableWord);
  if (words.includes(undefined)) return '';
  const rest = operands.some((operand) => operand.startsWith('-'))
    ? [flags, '--', ...words]
    : [...words, flags];
  return [cluster().program, command, ...rest].filter((word) => word !== '').join(' ');
}

/** A command that changes all keys asks for `--all`. */
export const prefixFlags = (prefix: string): string => (prefix === '' ? '--prefix --all' : '--prefix');

/** Shows nothing for an empty line. */
export function Command(props: { readonly line: string }): JSX.Element {
  let code!: HTMLElement;
  const [isCopied, setCopied] = createSignal(false);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(props.line);
      setCopied(true);
      setTimeout(() => setCopied(false), COPIED_MS);
    } catch {
      getSelection()?.selectAllChildren(code);
    }
  };
  // A finding or a flag may be quoted as $'...', which a POSIX shell need not know.
  const shells = () =>
    t('command.shells', { shells: props.line.includes("$'") ? 'bash, zsh' : 'sh, bash, zsh' });
  const lacksCertificates = () =>
    /ENDPOINTS='?https:/.test(props.line) && !/_(CACERT|CERT|INSECURE\w+)=/.test(props.line);
  return (
    <Show when={props.line}>
      <div class="command">
        <div>
          <code ref={code}>
            <For each={props.line.split(/([ \n])/)}>
              {(word) => (word.trim() === '' ? word : <span>{word}</span>)}
            </For>
          </code>
          <p class="quiet small">
            {shells()} <Prose text={lacksCertificates() ? t('command.certificates') : ''} />
          </p>
        </div>
        <button type="button" class="plain small" onClick={() => void copy()}>
          {t(isCopied() ? 'page.copied' : 'page.copy')}
        </button>
      </div>
    </Show>
  );
}

/** Text in which a line does not break at the dashes of a flag. */
export function Prose(props: { readonly text: string }): JSX.Element {
  return (
    <>
      {props.text
        .split(/(--[a-z][a-z-]*)/)
        .map((part, at) => (at % 2 === 1 ? <span class="flag">{part}</span> : part))}
    </>
  );
}

/** `needs` names the permission that a denied request lacks. */
export function problemText({ code, message }: CallError, needs = t('right.root')): string {
  if (code === 'denied') return t('failure.denied', { right: needs });
  if (code === 'other' || code === 'invalid' || code === 'session') return safe(message);
  return t(`failure.${code}`, { message: safe(message) });
}

export function Problem(props: {
  readonly failure: CallError | undefined;
  readonly needs?: string | undefined;
}): JSX.Element {
  return (
    <Show when={props.failure}>
      {(failure) => (
        <p class="notice bad" role="alert">
          {problemText(failure(), props.needs)}
        </p>
      )}
    </Show>
  );
}

/** Shows an error of its children in their place. An error that no boundary catches stops all updates of the page. */
export function Guarded(props: { readonly children: JSX.Element }): JSX.Element {
  const notice = (error: () => unknown): JSX.Element => {
    createEffect(error, (thrown) => reportError(thrown));
    return <p class="notice bad">{safe(String(error()))}</p>;
  };
  return <Errored fallback={notice}>{props.children}</Errored>;
}

export function FileField(props: {
  readonly label: JSX.Element;
  readonly disabled?: boolean;
  readonly onChoose: (file: File | undefined) => void;
}): JSX.Element {
  // A browser reports no change if the same file is chosen again, even if its content is new.
  const clear = (input: HTMLInputElement): void => {
    input.value = '';
    props.onChoose(undefined);
  };
  return (
    <label class="field">
      <span>{props.label}</span>
      <input
        type="file"
        disabled={props.disabled}
        onClick={(event) => clear(event.currentTarget)}
        onChange={(event) => props.onChoose(event.currentTarget.files?.[0])}
      />
    </label>
  );
}

export function Restricted(props: { readonly when: boolean | undefined }): JSX.Element {
  return (
    <Show when={props.when}>
      <p class="notice small">{t('page.restricted')}</p>
    </Show>
  );
}

/** Buttons that select one of several views. */
export function Choice<T extends string>(props: {
  readonly label: string;
  readonly options: readonly T[];
  readonly chosen: T;
  readonly text: (option: T) => string;
  readonly onChoose: (option: T) => void;
}): JSX.Element {
  return (
    <fieldset class="choice" aria-label={props.label}>
      <For each={props.options}>
        {(option) => (
          <button
            type="button"
            aria-pressed={option === props.chosen ? 'true' : 'false'}
            onClick={() => props.onChoose(option)}
          >
            {props.text(option)}
          </button>
        )}
      </For>
    </fieldset>
  );
}

/** A button that changes the cluster. It is absent in a read-only console, and disabled without a leader. */
export function WriteButton(props: {
  readonly class?: string;
  readonly onClick: () => void;
  readonly children: JSX.Element;
}): JSX.Element {
  return (
    <Show when={cluster().session.mayWrite}>
      <button type="button" class={props.class} disabled={!mayWrite()} onClick={() => props.onClick()}>
        {props.children}
      </button>
    </Show>
  );
}

/** A bar of parts, each a fraction of its width. The figures are always given as text next to it. */
export function Meter(props: {
  readonly parts: readonly (readonly [kind: string, fraction: number])[];
}): JSX.Element {
  return (
    <span class="meter" aria-hidden="true">
      <For each={props.parts}>
        {([kind, fraction]) => (
          <span class={kind} style={{ width: `${100 * Math.min(1, fraction || 0)}%` }} />
        )}
      </For>
    </span>
  );
}

/** A table that scrolls sideways on a narrow screen. A heading that ends with `>` is aligned to the right. */
export function Table(props: {
  readonly label: string;
  readonly headings: readonly string[];
  readonly children: JSX.Element;
}): JSX.Element {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <section class="table" aria-label={props.label} tabindex="0">
      <table>
        <thead>
          <tr>
            <For each={props.headings}>
              {(heading) => <th class={{ number: heading.endsWith('>') }}>{heading.replace(/>$/, '')}</th>}
            </For>
          </tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </section>
  );
}

export function rangeText({ kind, key, end }: KeyRangeRow): string {
  return t(`range.${kind}`, { key: safe(key), end: safe(end) });
}

export function download(name: string, parts: BlobPart[]): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  link.download = name.replace(/[^\p{L}\p{N}.-]+/gu, '-').replace(/^-+/, '');
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
