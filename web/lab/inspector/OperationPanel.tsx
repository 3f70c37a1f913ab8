/** A client's request: the way it goes, ticked off step by step. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { OperationView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { operationText, refusalText, resultText, stepText } from './operation-text.ts';

export function OperationPanel(props: {
  readonly session: Session;
  readonly operation: OperationView;
}): JSX.Element {
  return (
    <>
      <p class="inspect-name">{operationText(props.operation)}</p>
      <h3>{t('operation.path')}</h3>
      <ol class="path">
        <For each={props.operation.steps} keyed={({ step }) => step}>
          {(step) => (
            <li
              class={{ done: step().ms !== undefined }}
              data-testid="operation-step"
              data-step={step().step}
              data-done={String(step().ms !== undefined)}
            >
              <svg class="path-tick" viewBox="0 0 12 12" aria-hidden="true">
                <circle cx="6" cy="6" r="5" />
                <Show when={step().ms !== undefined}>
                  <path d="M3.5 6.2L5.3 8L8.6 4" />
                </Show>
              </svg>
              <span>{stepText(props.operation, step().step)}</span>
              <Show when={step().event !== undefined} fallback={<span />}>
                <button
                  type="button"
                  class="plain small quiet"
                  onClick={() => props.session.lookBack(step().event!)}
                >
                  +{t('field.ms', { ms: Math.round(step().ms! - props.operation.calledMs) })}
                </button>
              </Show>
            </li>
          )}
        </For>
      </ol>
      <p>
        <span class="quiet">{t('operation.result')}: </span>
        <strong>{resultText(props.operation)}</strong>
        <Show when={props.operation.revision > 0}>
          <span class="quiet"> · {t('log.revision', { revision: props.operation.revision })}</span>
        </Show>
        <Show when={props.operation.stale}>
          <strong class="stale-mark">{t('operation.stale')}</strong>
        </Show>
      </p>
      <Show when={props.operation.heldBy}>
        <p>{t('held.outcome')}</p>
      </Show>
      <Show when={props.operation.status === 'refused'}>
        <p data-testid="operation-refusal">{refusalText(props.operation)}</p>
        <p>
          <code>{props.operation.result}</code>
        </p>
      </Show>
    </>
  );
}
