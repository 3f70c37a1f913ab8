/** The newest requests of clients, each a button to its path. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { OperationView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { operationText, resultText } from './operation-text.ts';

const LISTED = 12;

export function OperationList(props: { readonly session: Session }): JSX.Element {
  const newest = () => props.session.view().operations.slice(-LISTED).reverse();
  return (
    <>
      <h3>{t('operation.list')}</h3>
      <Show when={newest().length > 0} fallback={<p class="small quiet">{t('operation.none')}</p>}>
        <ul class="operations">
          <For each={newest()} keyed={({ id }) => id}>
            {(operation) => <OperationRow session={props.session} operation={operation()} />}
          </For>
        </ul>
      </Show>
    </>
  );
}

function OperationRow(props: { readonly session: Session; readonly operation: OperationView }): JSX.Element {
  return (
    <li>
      <button
        type="button"
        class="plain operation"
        data-testid="operation"
        data-operation={props.operation.id}
        data-kind={props.operation.kind}
        data-status={props.operation.status}
        data-stale={String(props.operation.stale)}
        data-result={props.operation.result}
        onClick={() => props.session.select({ kind: 'operation', id: props.operation.id })}
      >
        <span>{operationText(props.operation)}</span>
        <span class={`operation-status status-${props.operation.stale ? 'stale' : props.operation.status}`}>
          {resultText(props.operation)}
          {props.operation.stale ? ` · ${t('operation.stale')}` : ''}
        </span>
      </button>
    </li>
  );
}
