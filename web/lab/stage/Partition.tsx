/** A cut network: a ground for each group, a line between them, and under each whether it could commit. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { lettersOf } from '../log/columns.ts';
import { type Frame, type Room, TEXT_SIZE } from './geometry.ts';
import { describeGroup, type Group } from './groups.ts';
import { leftBorder } from './standing.ts';

const GROUP_TEXT_SIZE = 17;
/** Of a bold letter, for each unit of the text's size. */
const LETTER_WIDTH = 0.58;
const MARGIN = 8;

export function Partition(props: {
  readonly groups: readonly (readonly number[])[];
  readonly members: readonly MemberView[];
  readonly rooms: readonly Room[];
  readonly frame: Frame;
}): JSX.Element {
  const shown = () =>
    props.groups.length < 2 || props.rooms.length !== props.groups.length
      ? []
      : props.groups.map((ids, i) => ({ room: props.rooms[i]!, ...describeGroup(ids, props.members) }));
  return (
    <For each={shown()}>
      {(group, place) => (
        <>
          <rect
            class={['partition-ground', { able: group.canCommit }]}
            x={group.room.x - group.room.halfWidth}
            y="4"
            width={2 * group.room.halfWidth}
            height={props.frame.height - 8}
            rx="12"
          />
          <Show when={place() > 0}>
            <path
              class="partition-line"
              d={`M${leftBorder(group.room).toFixed(1)} 8V${props.frame.height - 8}`}
            />
          </Show>
          <text
            class={['partition-text', { able: group.canCommit }]}
            x={group.room.x}
            y={props.frame.height - 12}
            style={{ 'font-size': `${sizeWithin(group.room, textOf(group), props.frame).toFixed(1)}px` }}
            data-testid="group"
            data-can-commit={String(group.canCommit)}
          >
            {textOf(group)}
          </text>
        </>
      )}
    </For>
  );
}

const textOf = ({ canCommit, running, voters }: Group): string =>
  t(canCommit ? 'stage.can' : 'stage.cannot', { running, voters });

/** A text stays on the ground of its group: across the line it would speak for the other one, too. */
function sizeWithin({ halfWidth }: Room, text: string, { textScale }: Frame): number {
  return Math.min(
    Math.max(GROUP_TEXT_SIZE, TEXT_SIZE * textScale),
    (2 * halfWidth - MARGIN) / (lettersOf(text) * LETTER_WIDTH),
  );
}
