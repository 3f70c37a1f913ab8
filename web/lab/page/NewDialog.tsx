/** A cluster from a seed: how many members, with which options, and which rules are switched off. */
import type { JSX } from '@solidjs/web';
import { createSignal, For, Show, untrack } from 'solid-js';
import {
  DEFAULT_LAB_OPTIONS,
  type LabOptions,
  type LabScript,
  labScript,
  MUTANT_NAMES,
} from '../../../src/simulation/lab/index.ts';
import { Dialog } from '../../kit/Dialog.tsx';
import { type TextKey, t } from '../i18n/index.ts';
import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';

const SIZES: readonly number[] = [3, 4, 5, 6, 7];
const SWITCHES = ['preVote', 'checkQuorum', 'failover', 'leaseReads'] as const;
const SWITCH_TEXTS: Readonly<Record<(typeof SWITCHES)[number], TextKey>> = {
  preVote: 'new.pre-vote',
  checkQuorum: 'new.check-quorum',
  failover: 'new.failover',
  leaseReads: 'new.lease-reads',
};
/** Name, text, least and greatest value. */
const NUMBERS = [
  ['seed', 'new.seed', 0, 2 ** 32 - 1],
  ['heartbeatMs', 'new.heartbeat', 10, 5_000],
  ['electionMs', 'new.election', 100, 60_000],
  ['messageMs', 'new.delay', 1, 1_000],
  ['messageJitterMs', 'new.jitter', 0, 1_000],
  ['diskMs', 'new.disk', 0, 1_000],
  ['loss', 'new.loss', 0, 90],
] as const;
const SIZE_USUAL = 5;

export function NewDialog(props: { readonly session: Session; readonly onClose: () => void }): JSX.Element {
  // A replayed simulation is no script of the Lab's: begin with a cluster of the usual size.
  const { session } = props;
  const current = untrack(() =>
    session.run().canAct ? session.script() : labScript(session.origin().seed, SIZE_USUAL),
  );
  const values = {
    ...current.options,
    seed: current.seed + 1,
    loss: Math.round(current.options.lossChance * 100),
  };
  const [problem, setProblem] = createSignal('');
  const start = (event: SubmitEvent & { readonly currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    if (setProblem(problemOf(form)) !== '') return;
    storyOf(props.session).leave();
    props.session.load(scriptOf(form), { play: true });
    props.onClose();
  };
  return (
    <Dialog title={t('new.title')} testId="new-cluster" onClose={props.onClose}>
      <form class="form" novalidate onSubmit={start}>
        <label>
          {t('new.size')}
          <select name="size">
            <For each={SIZES}>
              {(size) => (
                <option value={size} selected={size === current.size}>
                  {size}
                </option>
              )}
            </For>
          </select>
        </label>
        <For each={NUMBERS}>
          {([name, text, least, greatest]) => (
            <NumberField name={name} text={text} least={least} greatest={greatest} value={values[name]} />
          )}
        </For>
        <Switches options={current.options} />
        <Show when={problem() !== ''}>
          <p class="form-wide form-problem" role="alert" data-testid="new-problem">
            {problem()}
          </p>
        </Show>
        <div class="form-wide row form-end">
          <button type="button" onClick={() => props.onClose()}>
            {t('new.cancel')}
          </button>
          <button type="submit" class="primary" data-action="start" data-testid="start">
            {t('new.start')}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** Returns what is wrong with the form, or an empty text. The browser would say it in its own language. */
function problemOf(form: FormData): string {
  const number = (name: string) => Number(form.get(name) || Number.NaN);
  for (const [name, text, least, greatest] of NUMBERS) {
    const value = number(name);
    if (!(Number.isInteger(value) && value >= least && value <= greatest))
      return t('new.out-of-range', { name: t(text), least, greatest });
  }
  if (number('electionMs') < 2 * number('heartbeatMs')) return t('new.short-election');
  return form.has('leaseReads') && !form.has('checkQuorum') ? t('new.lease-needs-check') : '';
}

/** The values of the form. */
function scriptOf(form: FormData): LabScript {
  const number = (name: string) => Number(form.get(name));
  const options: LabOptions = {
    ...DEFAULT_LAB_OPTIONS,
    preVote: form.has('preVote'),
    checkQuorum: form.has('checkQuorum'),
    failover: form.has('failover'),
    leaseReads: form.has('leaseReads'),
    heartbeatMs: number('heartbeatMs'),
    electionMs: number('electionMs'),
    messageMs: number('messageMs'),
    messageJitterMs: number('messageJitterMs'),
    lossChance: number('loss') / 100,
    diskMs: number('diskMs'),
    mutants: MUTANT_NAMES.filter((name) => form.has(`mutant-${name}`)),
  };
  return labScript(number('seed'), number('size'), options);
}

function Switches(props: { readonly options: LabOptions }): JSX.Element {
  return (
    <>
      <For each={SWITCHES}>
        {(name) => (
          <label class="check">
            <input type="checkbox" name={name} checked={props.options[name]} />
            {t(SWITCH_TEXTS[name])}
          </label>
        )}
      </For>
      <details class="form-wide">
        <summary>{t('new.mutants')}</summary>
        <For each={MUTANT_NAMES}>
          {(name) => (
            <label class="check">
              <input type="checkbox" name={`mutant-${name}`} checked={props.options.mutants.includes(name)} />
              {t(`mutant.${name}`)}
            </label>
          )}
        </For>
      </details>
    </>
  );
}

function NumberField(props: {
  readonly name: string;
  readonly text: TextKey;
  readonly least: number;
  readonly greatest: number;
  readonly value: number;
}): JSX.Element {
  return (
    <label>
      {t(props.text)}
      <input
        type="number"
        name={props.name}
        min={props.least}
        max={props.greatest}
        step="1"
        value={props.value}
        required
      />
    </label>
  );
}
