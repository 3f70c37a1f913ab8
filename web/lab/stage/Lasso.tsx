/** Drawing around members cuts them off from the others. A line can start anywhere. A click on the empty ground clears the selection. */
import type { JSX } from '@solidjs/web';
import { createMemo, createSignal, flush, onSettled, Show } from 'solid-js';
import type { Session } from '../session/session.ts';
import { isInside, type Point } from './geometry.ts';

/** A pointer that stays this near to where it was pressed makes a click. */
const CLICK_RADIUS = 24;

export function Lasso(props: {
  readonly session: Session;
  readonly drawing: () => SVGSVGElement;
  readonly members: () => readonly { readonly id: number; readonly at: Point }[];
}): JSX.Element {
  const [way, setWay] = createSignal<readonly Point[]>([]);
  const toDrawing = (event: PointerEvent): Point => {
    const matrix = props.drawing().getScreenCTM();
    if (matrix === null) return { x: 0, y: 0 };
    const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(matrix.inverse());
    return { x: point.x, y: point.y };
  };
  const inside = () => props.members().filter((member) => isInside(member.at, way()));
  const isDrawn = createMemo(() =>
    way().some(({ x, y }) => Math.hypot(x - way()[0]!.x, y - way()[0]!.y) > CLICK_RADIUS),
  );
  const start = (event: PointerEvent) => {
    if (event.button === 0) setWay(event.isPrimary ? [toDrawing(event)] : []);
  };
  const move = (event: PointerEvent) => {
    if (way().length === 0) return;
    if (event.buttons === 0) return cancel();
    flush(() => setWay([...way(), toDrawing(event)]));
    // What lies under the line gets no click.
    if (isDrawn()) props.drawing().setPointerCapture(event.pointerId);
  };
  let wasDrawn = false;
  const end = () => {
    wasDrawn = isDrawn();
    if (!wasDrawn) return cancel();
    const held = inside().map((member) => member.id);
    const others = props
      .members()
      .map((member) => member.id)
      .filter((id) => !held.includes(id));
    if (held.length > 0 && others.length > 0)
      props.session.act({ kind: 'partition', groups: [held, others] });
    cancel();
  };
  const click = ({ target }: MouseEvent) => {
    if (!wasDrawn && target === props.drawing()) props.session.select(null);
  };
  const cancel = () => void setWay([]);
  onSettled(() => {
    const drawing = props.drawing();
    const listening = new AbortController();
    const { signal } = listening;
    drawing.addEventListener('pointerdown', start, { signal });
    drawing.addEventListener('pointermove', move, { signal });
    drawing.addEventListener('pointerup', end, { signal });
    drawing.addEventListener('click', click, { signal });
    drawing.addEventListener('pointercancel', cancel, { signal });
    // Chromium would take a quick line for a fling, and use the next tap only to stop it.
    drawing.addEventListener('touchmove', (event) => isDrawn() && event.preventDefault(), {
      signal,
      passive: false,
    });
    return () => listening.abort();
  });
  const path = () =>
    `M${way()
      .map((point) => `${point.x.toFixed(1)} ${point.y.toFixed(1)}`)
      .join('L')}Z`;
  return (
    <Show when={isDrawn()}>
      <path class="lasso" d={path()} />
    </Show>
  );
}
