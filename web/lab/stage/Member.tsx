/**
 * One member on the stage. Role and state have a shape each, so that they read without colour: a thin ring follows, a
 * dashed one campaigns (a pip for each voter, filled once the vote is won), a double one with a crown leads; crossed out
 * is crashed, hatched is paused, a square learns. The ring outside is the time-out running down.
 */
import { For, type JSX, Show } from 'solid-js';
import type { MemberView } from '../../../src/simulation/lab/index.js';
import { classes } from '../../kit/classes.js';
import { MemberBody } from '../../kit/MemberBody.js';
import { CROWN } from '../../kit/member-shape.js';
import { t } from '../i18n/index.js';
import type { Session } from '../session/session.js';
import { termClass } from '../theme/term-style.js';
import { noteOf } from './below-member.js';
import { MEMBER_RADIUS, type Point, TIMER_RADIUS } from './geometry.js';
import { isRunning, roleOf, stateOf } from './member-look.js';
import { TimerRing } from './TimerRing.js';

export function Member(props: {
  readonly session: Session;
  readonly member: MemberView;
  readonly at: Point;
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
        class={classes(`member role-${role()} state-${state()} ${termClass(props.member.term)}`, {
          selected: selected(),
          highlit: props.session.isHighlit(props.member.id),
        })}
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
        aria-pressed={selected()}
        data-testid="member"
        data-member={props.member.id}
        data-role={role()}
        data-state={state()}
        data-engine-state={props.member.state}
        data-learner={props.member.learner}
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
        <MemberBody
          isLearner={props.member.learner}
          leads={role() === 'leader' && isRunning(props.member)}
          isDown={props.member.state === 'down'}
        />
        <Show when={role() === 'leader' && isRunning(props.member)}>
          <path class="crown" d={CROWN} transform={`translate(0 ${-TIMER_RADIUS - 5}) scale(1.3)`} />
        </Show>
        <Votes member={props.member} />
      </g>
      <Texts member={props.member} at={props.at} />
    </>
  );
}

/** Beside the button, not in it: its name for screen readers says more than these. */
function Texts(props: { readonly member: MemberView; readonly at: Point }): JSX.Element {
  return (
    // biome-ignore lint/a11y/noAriaHiddenOnFocusable: a group of texts takes no focus.
    <g class={`state-${stateOf(props.member)}`} aria-hidden="true" transform={placeOf(props.at)}>
      <text class="member-name" y={props.member.term > 0 ? 1 : 8}>
        {props.member.id}
      </text>
      <text class="member-term" y="17">
        {props.member.term > 0 ? t('stage.term', { term: props.member.term }) : ''}
      </text>
      <Note member={props.member} />
    </g>
  );
}

const placeOf = (at: Point): string => `translate(${at.x.toFixed(1)} ${at.y.toFixed(1)})`;

/** From one pip to the next. */
const PIP = 13;

/** A pip for each voter of a campaign. */
function Votes(props: { readonly member: MemberView }): JSX.Element {
  const campaigns = () => props.member.role === 'candidate' || props.member.role === 'pre-candidate';
  const voters = () => props.member.configuration.voters;
  // Its own vote counts once it is on the disk, but it is given already.
  const hasGranted = (voter: number) =>
    props.member.votesGranted.includes(voter) ||
    (props.member.role === 'candidate' && voter === props.member.id && props.member.vote === voter);
  return (
    <Show when={campaigns() && isRunning(props.member)}>
      <g class="votes" transform={`translate(${(-(voters().length - 1) * PIP) / 2} ${TIMER_RADIUS + 17})`}>
        <For each={voters()}>
          {(voter, place) => (
            <circle
              class="vote-pip"
              classList={{
                granted: hasGranted(voter),
                refused: props.member.votesRefused.includes(voter),
              }}
              cx={place() * PIP}
              r="5"
            />
          )}
        </For>
      </g>
    </Show>
  );
}

/** A crashed member has no timer around it, so that its note is nearer. */
function Note(props: { readonly member: MemberView }): JSX.Element {
  return (
    <Show when={noteOf(props.member) !== ''}>
      <text class="member-note" y={props.member.state === 'down' ? MEMBER_RADIUS + 20 : TIMER_RADIUS + 24}>
        {noteOf(props.member)}
      </text>
    </Show>
  );
}
