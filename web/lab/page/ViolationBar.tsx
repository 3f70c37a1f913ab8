/** Red across the stage once a rule is broken: the rule, the members, the lost write, and a way to the event before. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { EntryView, LabView, ViolationView } from '../../../src/simulation/lab/index.js';
import { t } from '../i18n/index.js';
import { entryAt } from '../log/box.js';
import { isWrite } from '../log/columns.js';
import type { Session } from '../session/session.js';

/** The one violation that is shown: the first that concerns a client's write, else the first one. */
export interface Broken {
  readonly violation: ViolationView;
  /** The write that was lost or overwritten; undefined: the violation concerns none. */
  readonly write: EntryView | undefined;
}

export function brokenIn(view: LabView): Broken | undefined {
  const all = view.violations.map((violation) => ({ violation, write: writeOf(view, violation) }));
  return all.find(({ write }) => write !== undefined) ?? all[0];
}

/** The client's write at the violation's index; with one lost it is on some members only. */
function writeOf({ members }: LabView, { index }: ViolationView): EntryView | undefined {
  if (index === 0) return undefined;
  return members
    .map((member) => entryAt(member, index))
    .find((entry) => entry !== undefined && isWrite(entry));
}

export function ViolationBar(props: { readonly session: Session }): JSX.Element {
  const broken = () => brokenIn(props.session.view());
  const where = ({ violation, write }: Broken): string =>
    [
      violation.members.map((id) => t('violation.member', { id })).join(', '),
      write === undefined ? '' : t('violation.entry', { index: write.index, write: write.summary }),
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
          data-write={shown().write?.summary ?? ''}
        >
          <div>
            <strong>{t('violation.title', { name: t(`invariant.${shown().violation.invariant}`) })}</strong>
            <span class="violation-where">{where(shown())}</span>
          </div>
          <button
            type="button"
            data-action="jump-to-violation"
            data-testid="jump-to-violation"
            onClick={() => {
              props.session.pause();
              props.session.seek(shown().violation.event - 1);
            }}
          >
            {t('violation.jump')}
          </button>
        </div>
      )}
    </Show>
  );
}
