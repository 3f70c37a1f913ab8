/** A banner or a preview can move a button while it is held down, and the browser would then drop the click. */

/** A pointer that moves this far has left on purpose, which cancels the press as usual. */
const SLIP_PIXELS_MAX = 8;

export function keepPresses(): void {
  let press: { readonly button: Element; readonly x: number; readonly y: number } | undefined;
  addEventListener('pointerdown', ({ target, pointerId, x, y }) => {
    const button = target instanceof Element ? target.closest('button') : null;
    press = button === null ? undefined : { button, x, y };
    button?.setPointerCapture(pointerId);
  });
  addEventListener('pointermove', ({ pointerId, x, y }) => {
    if (press?.button.hasPointerCapture(pointerId) && Math.hypot(x - press.x, y - press.y) > SLIP_PIXELS_MAX)
      press.button.releasePointerCapture(pointerId);
  });
}
