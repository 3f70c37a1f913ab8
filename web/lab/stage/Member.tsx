/**
 * One member on the stage. Role and state have a shape each, so that they read without colour: a thin ring follows, a
 * dashed one campaigns (a pip for each voter, filled once the vote is won), a double one with a crown leads; crossed out
 * is crashed, hatched is paused, a square learns. The ring outside is the time-out running down.
 */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.ts';
import { MemberBody } from '../../kit/MemberBody.tsx';
import { CROWN } from '../../kit/member-shape.ts';
import { t } from '../i18n/index.ts';
import type { Session } from '../session/session.ts';
import { termClass } from '../theme/term-style.ts';
import { campaigns, noteOf, PIP, VOTES_Y } from './below-member.ts';
import { type Point, TIMER_RADIUS } from './geometry.ts';
import { isRunning, roleOf, stateOf } from './member-look.ts';
import { TimerRing } from './TimerRing.tsx';

const BODY_GROWTH = 0.38;

export function Member(props: {
  readonly session: Session;
  readonly member: MemberView;
  readonly at: Point;
  readonly textScale: number;
  readonly noteY: number;
}): JSX.Element {
  const role = () => roleOf(props.member);
  const state = () => stateOf(props.member);
  const selected = () => {
    const selection = props.session.selection();
    return selection?.kind === 'member' && selection.id === props.member.id;
  };
  const select = () => props.session.select({ kind: 'member', id: props.member.id });
  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: a button element cannot be part of a drawing. */}
      <g
        class={[
          `member role-${role()} state-${state()} ${termClass(props.member.term)}`,
          {
            selected: selected(),
            highlit: props.session.isHighlit(props.member.id),
          },
        ]}
        transform={placeOf(props.at)}
        role="button"
        tabindex="0"
        aria-label={t('stage.member', {
          id: props.member.id,
          role: t(`role.${role()}`),
          state: t(`state.${state()}`),
          term: props.member.term,
          commit: props.member.commit,
          applied: props.member.applied,
        })}
        aria-pressed={selected() ? 'true' : 'false'}
        data-testid="member"
        data-member={props.member.id}
        data-role={role()}
        data-state={state()}
        data-engine-state={props.member.state}
        data-learner={String(props.member.learner)}
        data-term={props.member.term}
        data-vote={props.member.vote}
        data-leader={props.member.leader}
        data-commit={props.member.commit}
        data-applied={props.member.applied}
        data-last={props.member.lastIndex}
        data-durable={props.member.durableIndex}
        data-revision={props.member.revision}
        onClick={select}
        onKeyDown={(event) => {
          if (event.key === 'Enter') select();
        }}
      >
        <circle class="member-halo" r={TIMER_RADIUS + 8} />
        <Show when={isRunning(props.member)}>
          <TimerRing session={props.session} member={props.member} />
        </Show>
        <Body member={props.member} textScale={props.textScale} />
        <Show when={role() === 'leader' && isRunning(props.member)}>
          <path class="crown" d={CROWN} transform={`translate(0 ${-TIMER_RADIUS - 5}) scale(1.3)`} />
        </Show>
        <Votes member={props.member} />
      </g>
      <Texts member={props.member} at={props.at} textScale={props.textScale} noteY={props.noteY} />
    </>
  );
}

/** It grows towards its timer, to hold larger texts. */
function Body(props: { readonly member: MemberView; readonly textScale: number }): JSX.Element {
  return (
    <g transform={`scale(${1 + (props.textScale - 1) * BODY_GROWTH})`}>
      <MemberBody
        isLearner={props.member.learner}
        leads={roleOf(props.member) === 'leader' && isRunning(props.member)}
        isDown={props.member.state === 'down'}
      />
    </g>
  );
}

/** These texts are outside the button, because its accessible name says more than they do. */
function Texts(props: {
  readonly member: MemberView;
  readonly at: Point;
  readonly textScale: number;
  readonly noteY: number;
}): JSX.Element {
  // A larger term moves up, to where the body is wider.
  const rise = () => (props.textScale - 1) * 14;
  return (
    // biome-ignore lint/a11y/noAriaHiddenOnFocusable: a group of texts takes no focus.
    <g class={`state-${stateOf(props.member)}`} aria-hidden="true" transform={placeOf(props.at)}>
      <text class="member-name" y={props.member.term > 0 ? -1 - rise() : 8}>
        {props.member.id}
      </text>
      <text class="member-term" y={15 - rise() / 3}>
        {props.member.term > 0 ? t('stage.term', { term: props.member.term }) : ''}
      </text>
      <Show when={noteOf(props.member) !== ''}>
        <text class="member-note" y={props.noteY}>
          {noteOf(props.member)}
        </text>
      </Show>
    </g>
  );
}

const placeOf = (at: Point): string => `translate(${at.x.toFixed(1)} ${at.y.toFixed(1)})`;

/** A pip for each voter of a campaign. */
function Votes(props: { readonly member: MemberView }): JSX.Element {
  const voters = () => props.member.configuration.voters;
  // Its own vote counts once it is on the disk, but it is given already.
  const hasGranted = (voter: number) =>
    props.member.votesGranted.includes(voter) ||
    (props.member.role === 'candidate' && voter === props.member.id && props.member.vote === voter);
  return (
    <Show when={campaigns(props.member)}>
      <g class="votes" transform={`translate(${(-(voters().length - 1) * PIP) / 2} ${VOTES_Y})`}>
        <For each={voters()}>
          {(voter, place) => (
            <circle
              class={[
                'vote-pip',
                {
                  granted: hasGranted(voter),
                  refused: props.member.votesRefused.includes(voter),
                },
              ]}
              cx={place() * PIP}
              r="5"
            />
          )}
        </For>
      </g>
    </Show>
  );
}
