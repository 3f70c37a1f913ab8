/** The buttons of a row in a history. Each says what it restores, and is offered only if the user may do that. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import type { RevisionRow, Scope } from '../../../src/admin/console/protocol.ts';
import { openSheet } from '../parts/sheet.tsx';
import { lackingRight, mayChange } from '../shell/rights.ts';
import { t } from '../texts/index.ts';
import { Restore } from './Restore.tsx';

/** The prefix of a row's keys: whole parts of a key or else whole characters, and never less than is shown. */
export function prefixOfChanges({ commonPrefix }: RevisionRow, { key }: Scope): string {
  // The server compares bytes, so the common prefix may end inside a character.
  const whole = commonPrefix.replace(/\p{Cs}{1,3}$/u, '');
  const parts = whole.slice(0, whole.lastIndexOf('/') + 1);
  return (parts.length > key.length ? parts : key) || whole;
}

interface WaysBackProps {
  readonly row: RevisionRow;
  /** What the history is of. */
  readonly scope: Scope;
  readonly isBrief: boolean;
  readonly compactRevision: number;
  readonly isNewest: boolean;
  readonly isOldest: boolean;
}

function Way(
  props: Parameters<typeof Restore>[0] & { readonly when: boolean; readonly text: string },
): JSX.Element {
  const open = (): void => {
    const { scope, revision, isOneRevision = false } = props;
    openSheet(() => <Restore scope={scope} revision={revision} isOneRevision={isOneRevision} />);
  };
  return (
    <Show when={props.when}>
      <button type="button" onClick={open}>
        {props.text}
      </button>
    </Show>
  );
}

export function WaysBack(props: WaysBackProps): JSX.Element {
  const { row, scope } = props;
  const isOneKey = row.puts + row.deletes === 1 && row.changes.length === 1;
  const prefix = { key: (isOneKey && scope.key) || prefixOfChanges(row, scope), isPrefix: true };
  const hasBefore = () => row.revision > props.compactRevision;
  const mayUndo = () => hasBefore() && lackingRight(row.changes.map(({ key }) => key)) === undefined;
  return (
    <div class="buttons">
      <Show
        when={isOneKey}
        fallback={
          <Way
            when={mayUndo()}
            text={t('revert.button')}
            scope={prefix}
            revision={row.revision - 1}
            isOneRevision
          />
        }
      >
        <KeyWays {...props} />
      </Show>
      <Way
        when={scope.isPrefix && !(isOneKey && props.isBrief) && hasBefore() && mayChange(prefix)}
        text={t(prefix.key === '' ? 'back.all' : 'back.prefix')}
        scope={prefix}
        revision={row.revision - 1}
      />
    </div>
  );
}

/** In the history of a key, a row restores its own value. In that of a prefix, it takes its change back. */
function KeyWays(props: WaysBackProps): JSX.Element {
  const { row, scope } = props;
  const { key, kind } = row.changes[0]!;
  const target = { key, isPrefix: false };
  // Between the two ends, the previous value has a row of its own.
  const offersPrevious = () =>
    scope.isPrefix || kind === 'delete' || (kind === 'change' && (props.isNewest || props.isOldest));
  return (
    <Show when={mayChange(target)}>
      <Way
        when={!scope.isPrefix && kind !== 'delete' && !props.isNewest}
        text={t('back.written')}
        scope={target}
        revision={Math.max(row.revision, props.compactRevision)}
      />
      <Way
        when={offersPrevious() && row.revision > props.compactRevision}
        text={t(`back.${kind}`)}
        scope={target}
        revision={row.revision - 1}
      />
    </Show>
  );
}
