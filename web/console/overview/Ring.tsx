/** The members in a ring, drawn as in the Lab. A line joins the leader to each member that follows it, and a dotted one marks a broken link. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { MemberRow } from '../../../src/admin/console/protocol.ts';
import { MemberBody } from '../../kit/MemberBody.tsx';
import { CROWN, MEMBER_RADIUS } from '../../kit/member-shape.ts';
import { cluster } from '../shell/live.ts';
import { duration, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const LARGE_CHARACTERS_MAX = 5;
const INSIDE_CHARACTERS_MAX = 7;
const BELOW_CHARACTERS_MAX = 18;

export function stateText({ state, isLearner, lastSeenMs }: MemberRow): string {
  if (state === 'down' && lastSeenMs !== undefined)
    return t('member.down-for', { age: duration(cluster().nowMs - lastSeenMs) });
  return t(isLearner && state === 'follower' ? 'member.learner' : `member.${state}`);
}

export function Ring(): JSX.Element {
  const size = () => cluster().members.length;
  const radius = () => (size() === 1 ? 0 : Math.max(92, 25 * size()));
  const placeOf = (index: number): [x: number, y: number] => {
    const angle = 2 * Math.PI * (index / size() - (size() === 2 ? 0.5 : 0.25));
    return [1.2 * radius() * Math.cos(angle), radius() * Math.sin(angle)];
  };
  const leader = () => cluster().members.findIndex(({ state }) => state === 'leader');
  const indexOf = (name: string) => cluster().members.findIndex((member) => member.name === name);
  const isDetoured = ({ detours }: MemberRow) => detours.some(({ to }) => indexOf(to) === leader());
  const box = (): string => {
    const ys = cluster().members.map((_, index) => placeOf(index)[1]);
    const [half, top] = [1.2 * Math.max(92, radius()) + 60, Math.min(...ys) - 62];
    return `${-half} ${top} ${2 * half} ${Math.max(...ys) + 80 - top}`;
  };
  return (
    <svg
      class="ring"
      viewBox={box()}
      role="img"
      aria-label={cluster()
        .members.map((member) => `${safe(member.name)}: ${stateText(member)}`)
        .join(', ')}
    >
      <For each={cluster().members}>
        {(member, index) => (
          <Show when={leader() >= 0 && index() !== leader() && !isDetoured(member)}>
            <path
              class={['ring-link', { broken: member.state !== 'follower' }]}
              d={`M${placeOf(leader())}L${placeOf(index())}`}
            />
          </Show>
        )}
      </For>
      <For each={cluster().members}>
        {(member, index) => (
          <For each={member.detours.filter(({ to }) => indexOf(to) > index())}>
            {({ to, via }) => {
              const path = (...stops: number[]) => `M${stops.map(placeOf).join('L')}`;
              return (
                <>
                  <path class="ring-link broken" d={path(index(), indexOf(to))} />
                  <path class="ring-link detour" d={path(index(), indexOf(via[0]!), indexOf(to))} />
                </>
              );
            }}
          </For>
        )}
      </For>
      <For each={cluster().members}>
        {(member, index) => <Member member={member} at={placeOf(index())} />}
      </For>
    </svg>
  );
}

function Member(props: { readonly member: MemberRow; readonly at: readonly [number, number] }): JSX.Element {
  const name = () => safe(props.member.name);
  const isLong = () => name().length > INSIDE_CHARACTERS_MAX;
  const tail = (length: number) => (name().length > length ? `…${name().slice(1 - length)}` : name());
  const state = () => props.member.state;
  return (
    <g class={`role-${state()}`} transform={`translate(${props.at})`}>
      <MemberBody
        isLearner={props.member.isLearner}
        leads={state() === 'leader'}
        isDown={state() === 'down'}
      />
      <Show when={state() === 'leader'}>
        <path class="crown" d={CROWN} transform={`translate(0 ${-MEMBER_RADIUS - 6}) scale(1.3)`} />
      </Show>
      <text class={['ring-name', { small: name().length > LARGE_CHARACTERS_MAX }]} y="5">
        {tail(INSIDE_CHARACTERS_MAX)}
      </text>
      <text class="ring-note" y={MEMBER_RADIUS + 18}>
        {stateText(props.member)}
      </text>
      <Show when={isLong()}>
        <text class="ring-note" y={MEMBER_RADIUS + 33}>
          {tail(BELOW_CHARACTERS_MAX)}
        </text>
      </Show>
    </g>
  );
}
