/**
 * The cluster: members on a ring, the links between them, the messages on their way, and clients outside. Only what is
 * there is drawn; what moves reads the session's time. A network that is cut in groups is drawn in groups.
 */
import type { JSX } from '@solidjs/web';
import { type Accessor, createMemo, createSignal, For, onSettled, Show } from 'solid-js';
import type { MessageView } from '../../../src/simulation/lab/index.ts';
import { t } from '../i18n/index.ts';
import { ReadRound } from '../read/ReadRound.tsx';
import type { Session } from '../session/session.ts';
import { areasAround, noteY } from './below-member.ts';
import { ClientLines, Clients, createBubbles } from './Clients.tsx';
import type { Surroundings } from './free-places.ts';
import { type Frame, frameOf, type Point } from './geometry.ts';
import { groupsOf } from './groups.ts';
import { Lasso } from './Lasso.tsx';
import { Link } from './Link.tsx';
import { createStanding } from './layout.ts';
import { Member } from './Member.tsx';
import { Message } from './Message.tsx';
import { labelsOf, placeOfMessage } from './message-places.ts';
import { NewestWrite } from './NewestWrite.tsx';
import { Partition } from './Partition.tsx';
import { borderBetween } from './standing.ts';
import { Textures } from './Textures.tsx';

const NOWHERE: Point = { x: -200, y: -200 };
/** Texts that move faster cannot be read. */
const READABLE_SPEED = 0.2;

const sameNumbers = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((id, i) => id === b[i]);

/** `hasLogs`: each member shows its newest write itself, where there is no place for the logs. */
export function Stage(props: { readonly session: Session; readonly hasLogs: boolean }): JSX.Element {
  let drawing!: SVGSVGElement;
  const frame = createFrame(() => drawing);
  const textScale = () => frame().textScale;
  const members = () => props.session.view().members;
  // Absent machines have no place until they join; a removed one keeps its place, faded.
  const ids = createMemo(
    () =>
      members()
        .filter((member) => member.state !== 'absent')
        .map((member) => member.id),

    { equals: sameNumbers },
  );
  const groups = createMemo(
    () => groupsOf(props.session.view().cuts, ids()),

    { equals: (a, b) => a.length === b.length && a.every((group, i) => sameNumbers(group, b[i]!)) },
  );
  const standing = createStanding(groups, frame);
  const pointOf = (id: number): Point => standing().points.get(id) ?? NOWHERE;
  const around = createMemo(() => ({
    members: ids().map(pointOf),
    taken: ids().flatMap((id) =>
      areasAround(members()[id - 1]!, pointOf(id), ids().map(pointOf), textScale(), props.hasLogs),
    ),
  }));
  const bubbles = createBubbles({ session: props.session, groups, standing, around, textScale });
  return (
    <div class={['stage', { parted: groups().length > 1 }]}>
      {/* biome-ignore lint/a11y/useSemanticElements: a drawing is no set of fields. */}
      <svg
        ref={drawing}
        class="stage-drawing"
        role="group"
        aria-label={t('stage.label', { members: ids().length })}
        viewBox={`0 0 ${frame().width} ${frame().height}`}
        style={{ '--text-scale': textScale() }}
        data-testid="stage"
        data-members={ids().length}
        data-groups={groups().length}
      >
        <Textures />
        <Partition groups={groups()} members={members()} rooms={standing().rooms} frame={frame()} />
        <Links session={props.session} ids={ids()} pointOf={pointOf} />
        <ClientLines bubbles={bubbles()} />
        <ReadRound session={props.session} pointOf={pointOf} />
        <Messages
          session={props.session}
          pointOf={pointOf}
          frame={frame()}
          around={{ ...around(), taken: [...around().taken, ...bubbles()] }}
          borderOf={(from, to) => borderBetween(groups(), standing().rooms, from, to)}
        />
        <Members {...props} textScale={textScale()} ids={ids()} pointOf={pointOf} />
        <Clients session={props.session} bubbles={bubbles()} textScale={textScale()} />
        <Lasso
          session={props.session}
          drawing={() => drawing}
          members={() => ids().map((id) => ({ id, at: pointOf(id) }))}
        />
      </svg>
    </div>
  );
}

function createFrame(drawing: () => SVGSVGElement): Accessor<Frame> {
  const [frame, setFrame] = createSignal(frameOf(0, 0));
  onSettled(() => {
    const measure = () => setFrame(frameOf(drawing().clientWidth, drawing().clientHeight));
    const observer = new ResizeObserver(measure);
    observer.observe(drawing());
    measure();
    return () => observer.disconnect();
  });
  return frame;
}

type PointOf = (id: number) => Point;

function Links(props: {
  readonly session: Session;
  readonly ids: readonly number[];
  readonly pointOf: PointOf;
}): JSX.Element {
  const pairs = createMemo(() =>
    props.ids.flatMap((from, i) => props.ids.slice(i + 1).map((to) => ({ from, to }))),
  );
  return (
    <g class="links">
      <For each={pairs()}>
        {(pair) => (
          <Link
            session={props.session}
            from={pair.from}
            to={pair.to}
            fromPoint={props.pointOf(pair.from)}
            toPoint={props.pointOf(pair.to)}
          />
        )}
      </For>
    </g>
  );
}

function Members(props: {
  readonly session: Session;
  readonly hasLogs: boolean;
  readonly textScale: number;
  readonly ids: readonly number[];
  readonly pointOf: PointOf;
}): JSX.Element {
  const memberOf = (id: number) => props.session.view().members[id - 1]!;
  return (
    <g class="members">
      <For each={props.ids} keyed={false}>
        {(id) => (
          <Member
            noteY={noteY(memberOf(id()), props.pointOf(id()), props.ids.map(props.pointOf), props.textScale)}
            session={props.session}
            member={memberOf(id())}
            at={props.pointOf(id())}
            textScale={props.textScale}
          />
        )}
      </For>
      <Show when={props.hasLogs}>
        <For each={props.ids} keyed={false}>
          {(id) => (
            <NewestWrite member={memberOf(id())} at={props.pointOf(id())} textScale={props.textScale} />
          )}
        </For>
      </Show>
    </g>
  );
}

function Messages(props: {
  readonly session: Session;
  readonly pointOf: PointOf;
  readonly frame: Frame;
  readonly around: Surroundings;
  readonly borderOf: (from: number, to: number) => number | undefined;
}): JSX.Element {
  const flying = createMemo(() => [...latestOfEachStream(props.session.view().messages)]);
  const places = createMemo(() => {
    const placeOf = (message: MessageView) => {
      const { from, to } = message;
      const route = { from: props.pointOf(from), to: props.pointOf(to), border: props.borderOf(from, to) };
      return placeOfMessage(message, route, props.session.view(), props.session.now());
    };
    return new Map(flying().map((message) => [message, placeOf(message)]));
  });
  const labels = createMemo(() =>
    props.session.playing() && props.session.speed() > READABLE_SPEED
      ? undefined
      : labelsOf(places(), props.session.view(), props.frame, props.around),
  );
  return (
    <g class="messages">
      <For each={flying()}>
        {(message) => (
          <Show when={places().get(message)}>
            {(place) => (
              <Message
                session={props.session}
                message={message}
                place={place()}
                label={labels()?.get(message)}
                textScale={props.frame.textScale}
              />
            )}
          </Show>
        )}
      </For>
    </g>
  );
}

/** The most of one kind that are drawn on one lane: a flood of appends would hide itself. */
const DRAWN_OF_A_KIND = 6;

function* latestOfEachStream(messages: readonly MessageView[]): Iterable<MessageView> {
  const drawn = new Map<string, number>();
  for (let i = messages.length - 1; i >= 0; i--) {
    const message = messages[i]!;
    const stream = `${message.from} ${message.to} ${message.kind}`;
    const count = drawn.get(stream) ?? 0;
    if (count >= DRAWN_OF_A_KIND) continue;
    drawn.set(stream, count + 1);
    yield message;
  }
}
