/** The keys and values of a member, the newest first. A button counts those that do not fit, and opens the full list. */
import type { JSX } from '@solidjs/web';
import { createEffect, createMemo, createSignal, For, onSettled, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { isWrite } from './columns.ts';

export function KeyStrip(props: { readonly member: MemberView; readonly onMore: () => void }): JSX.Element {
  let strip!: HTMLDivElement;
  const pairs = createMemo(() => props.member.kv);
  const newest = createMemo(() => [...pairs()].sort((a, b) => b.modRevision - a.modRevision));
  const [shownCount, setShownCount] = createSignal(Number.POSITIVE_INFINITY);
  const measure = (): void => {
    const keys = [...strip.querySelectorAll<HTMLElement>('.key-value')];
    setShownCount(keys.filter((key) => key.offsetTop + key.offsetHeight <= strip.clientHeight).length);
  };
  createEffect(newest, measure);
  onSettled(() => {
    // The button narrows the strip, which must not happen inside the observer's own callback.
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    observer.observe(strip);
    return () => observer.disconnect();
  });
  // A member that has just started rebuilds its store from its log.
  const isUnloaded = () => {
    const { state, log } = props.member;
    const isStarting = state === 'starting' || state === 'joining';
    return state === 'down' || (isStarting && pairs().length === 0 && log.some(isWrite));
  };
  const hidden = () => newest().slice(shownCount());
  const hiddenText = () => {
    const keys = hidden().map(({ key, value }) => `${key}=${value}`);
    return t('log.more-keys', { count: keys.length, keys: keys.join(', ') });
  };
  return (
    <div class={['store', { few: pairs().length <= 2 }]}>
      <div class="key-strip" ref={strip}>
        <Show when={isUnloaded()}>
          <span class="quiet">{t('log.store-down')}</span>
        </Show>
        <For each={newest()}>
          {(pair, place) => (
            <span
              class={['key-value', { 'left-out': place() >= shownCount() }]}
              title={`${pair.key} = ${pair.value}, ${t('log.revision', { revision: pair.modRevision })}`}
              data-testid="key-value"
              data-member={props.member.id}
              data-key={pair.key}
              data-value={pair.value}
              data-revision={pair.modRevision}
            >
              {pair.key}={pair.value}
            </span>
          )}
        </For>
      </div>
      <Show when={hidden().length > 0}>
        <button
          type="button"
          class="plain more-keys"
          title={hiddenText()}
          data-testid="more-keys"
          onClick={() => props.onMore()}
        >
          +{hidden().length}
        </button>
      </Show>
    </div>
  );
}
