/** Time stands still during a press, so that what was pressed is still in its place when it is released. */
import type { Session } from '../session/session.ts';

/** A press can end unseen, for example outside a frame or in a context menu. */
const ENDS = ['pointerup', 'pointercancel', 'contextmenu', 'blur', 'keydown'];

/** Follows the presses on the page until the returned function is called. */
export function holdDuringPresses(session: Session): () => void {
  const listening = new AbortController();
  const { signal } = listening;
  let release = (): void => {};
  const press = ({ button, target }: PointerEvent) => {
    release();
    // A list opens its own window, which takes the release.
    const isList = target instanceof Element && target.closest('select') !== null;
    if (button === 0 && !isList) release = session.hold();
  };
  addEventListener('pointerdown', press, { signal });
  addEventListener('pointermove', ({ buttons }) => buttons === 0 && release(), { signal });
  for (const name of ENDS) addEventListener(name, () => release(), { signal });
  return () => listening.abort();
}
