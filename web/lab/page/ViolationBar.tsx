/** Red across the stage once a rule is broken: the rule, the members, the write at stake, and a way to the event before. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { LabView, ViolationView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { operationText } from '../inspector/operation-text.ts';
import { entryAt } from '../log/box.ts';
import { isWrite, summaryOf } from '../log/columns.ts';
import type { Session } from '../session/session.ts';

/** The one violation that is shown: the first that concerns a client's write, else the first one. */
export interface Broken {
  readonly violation: ViolationView;
  /** The write that is lost or in danger; undefined: the violation concerns none. */
  readonly write: string | undefined;
}

export function brokenIn(view: LabView): Broken | undefined {
  const all = view.violations.map((violation) => ({ violation, write: writeOf(view, violation) }));
  return all.find(({ write }) => write !== undefined) ?? all[0];
}

/** The client's write at the violation's index. If every member has lost it, only its client knows it. */
function writeOf({ members, operations }: LabView, { index }: ViolationView): string | undefined {
  if (index === 0) return undefined;
  const entry = members
    .map((member) => entryAt(member, index))
    .find((each) => each !== undefined && isWrite(each));
  if (entry !== undefined) return summaryOf(entry);
  const operation = operations.find((each) => each.index === index && each.status === 'answered');
  return operation && operationText(operation);
}

export function ViolationBar(props: { readonly session: Session }): JSX.Element {
  const broken = () => brokenIn(props.session.view());
  const where = ({ violation, write }: Broken): string =>
    [
      violation.members.map((id) => t('violation.member', { id })).join(', '),
      write === undefined ? '' : t('violation.entry', { index: violation.index, write }),
    ]
      .filter((part) => part !== '')
      .join(' · ');
  return (
    <Show when={broken()}>
      {(shown) => (
        <div
          class="violation"
          role="alert"
          data-testid="violation"
          data-invariant={shown().violation.invariant}
          data-write={shown().write ?? ''}
        >
          <div>
            <strong>{t('violation.title', { name: t(`invariant.${shown().violation.invariant}`) })}</strong>
            <span class="violation-where">{where(shown())}</span>
          </div>
          <button
            type="button"
            data-action="jump-to-violation"
            data-testid="jump-to-violation"
            onClick={() => props.session.lookBack(shown().violation.event - 1)}
          >
            {t('violation.jump')}
          </button>
        </div>
      )}
    </Show>
  );
}
