/** Work of many requests: its progress, the way to stop it, and the report of what was done if it ends early. */
import type { JSX } from '@solidjs/web';
import { createSignal, Show } from 'solid-js';
import { sendInParts } from '../../../src/admin/key-file/index.ts';
import { keepReport } from '../parts/sheet.tsx';
import { Meter } from '../parts/small.tsx';
import { asCallError } from '../shell/api.ts';
import { count, keyCount } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export interface Step {
  readonly step: 'reading' | 'comparing' | 'writing';
  readonly done: number;
  readonly total: number;
}

export function Progress(props: {
  readonly at: Step | undefined;
  readonly children?: JSX.Element;
}): JSX.Element {
  return (
    <Show when={props.at}>
      {(at) => (
        <div class="work" data-testid="progress">
          <span class="small">
            {t(`work.${at().step}`, { done: count(at().done), total: count(at().total) })}
          </span>
          <Meter parts={[['live', at().done / at().total]]} />
          {props.children}
        </div>
      )}
    </Show>
  );
}

/** Writes batches one after another. Stopping waits for the transaction in flight, so that the report is exact. */
export class BatchWriter {
  readonly #progress = createSignal<Step>();
  readonly #report = createSignal('');
  readonly #onEarlyEnd: () => void;
  #isStopped = false;

  /** `onEarlyEnd` renews the preview, which then shows what is left to do. */
  constructor(onEarlyEnd: () => void) {
    this.#onEarlyEnd = onEarlyEnd;
  }

  get progress(): Step | undefined {
    return this.#progress[0]();
  }

  get report(): string {
    return this.#report[0]();
  }

  get isRunning(): boolean {
    return this.progress !== undefined;
  }

  /** `write` resolves to the reason why it wrote nothing, if so. Resolves to true if every batch is written. */
  async run<T extends { readonly key: string }>(
    kind: 'import' | 'copy' | 'rename',
    batches: readonly (readonly T[])[],
    write: (batch: readonly T[]) => Promise<string | undefined>,
  ): Promise<boolean> {
    const total = batches.reduce((sum, batch) => sum + batch.length, 0);
    let done = 0;
    const soFar = (): string =>
      done === 0 ? t('work.nothing') : t(`work.${kind}-part`, { done: count(done), total: count(total) });
    this.#isStopped = false;
    this.clear();
    const send = async (part: readonly T[]): Promise<string | undefined> => {
      this.#progress[1]({ step: 'writing', done, total });
      const obstacle = this.#isStopped ? t('work.stopped') : await write(part);
      if (obstacle === undefined) done += part.length;
      return obstacle;
    };
    for (const batch of batches) {
      try {
        const obstacle = await sendInParts(batch, ({ key }) => key, send);
        if (obstacle !== undefined) return this.endEarly(`${obstacle} ${soFar()}`, soFar());
      } catch (error) {
        const isUnknown = ['unknown-outcome', 'gone'].includes(asCallError(error).code);
        const report = isUnknown
          ? `${soFar()} ${t('work.doubt', { keys: keyCount(batch.length) })}`
          : soFar();
        this.endEarly(report, report);
        throw error;
      }
    }
    this.#progress[1](undefined);
    return true;
  }

  endEarly(report: string, publicReport?: string): false {
    this.#progress[1](undefined);
    this.#onEarlyEnd();
    keepReport(report, publicReport);
    this.#report[1](report);
    return false;
  }

  clear(): void {
    this.#report[1]('');
  }

  stop(): void {
    this.#isStopped = true;
  }
}

/** It is no field of the class, because Solid's compiler loses `this` in the JSX of a field. */
export function Writing(props: { readonly writer: BatchWriter }): JSX.Element {
  return (
    <>
      <Progress at={props.writer.progress}>
        <button type="button" onClick={() => props.writer.stop()}>
          {t('search.stop')}
        </button>
      </Progress>
      <Report text={props.writer.report} />
    </>
  );
}

/** Says why the work ended early, and how far it got. */
export function Report(props: { readonly text: string }): JSX.Element {
  return (
    <Show when={props.text}>
      <p class="notice bad" role="alert" data-testid="report">
        {props.text}
      </p>
    </Show>
  );
}

/** A decision that the user has to make on purpose. */
export function Consent(props: {
  readonly text: string;
  readonly isGiven: boolean;
  readonly onChange: (isGiven: boolean) => void;
}): JSX.Element {
  return (
    <label class="notice check">
      <input
        type="checkbox"
        checked={props.isGiven}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />{' '}
      {props.text}
    </label>
  );
}
