/** The three steps of a linearizable read, each with its present numbers. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import type { ReadState } from './read-state.ts';
import { shownRead } from './shown-read.ts';

export function ReadSteps(props: { readonly session: Session }): JSX.Element {
  return (
    <Show when={shownRead(props.session)}>
      {(read) => (
        <ol class="read-steps" aria-label={t('read.label')}>
          <Step name="index" title={t('read.index-step')} {...indexStep(read())} />
          <Step name="round" title={t('read.round-step')} {...roundStep(read())} />
          <Step
            name="applied"
            title={t('read.applied-step', { member: read().member })}
            {...appliedStep(read())}
          />
        </ol>
      )}
    </Show>
  );
}

interface StepState {
  readonly state: ReadState['round'];
  readonly text: string;
}

const PENDING: StepState = { state: 'pending', text: '–' };

function indexStep({ index }: ReadState): StepState {
  if (index === 0) return { state: 'running', text: t('read.index-asked') };
  return { state: 'done', text: t('read.index-noted', { index }) };
}

function roundStep({ round: state, confirmed, voters }: ReadState): StepState {
  if (state === 'pending') return PENDING;
  if (state === 'skipped') return { state, text: t('read.round-skipped') };
  return { state, text: t('read.round-count', { confirmed: confirmed.length, voters: voters.length }) };
}

function appliedStep({ hasIndex, applied, index }: ReadState): StepState {
  if (!hasIndex) return { ...PENDING, text: String(applied) };
  if (applied < index) return { state: 'running', text: t('read.applied-behind', { applied, index }) };
  return { state: 'done', text: t('read.applied-reached', { applied, index }) };
}

function Step(props: StepState & { readonly name: string; readonly title: string }): JSX.Element {
  return (
    <li data-testid={`read-${props.name}`} data-state={props.state}>
      <span>{props.title}</span>
      <strong>{props.text}</strong>
    </li>
  );
}
