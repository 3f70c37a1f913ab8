/** A terminal that is redrawn in place, and restored afterwards. */
import type { ReadStream, WriteStream } from 'node:tty';
import { fit } from './layout.ts';

const ESCAPE = '\u001b[';
/** Switches to the alternate screen and hides the cursor. */
const ENTER = `${ESCAPE}?1049h${ESCAPE}?25l`;
const LEAVE = `${ESCAPE}?25h${ESCAPE}?1049l`;
const HOME = `${ESCAPE}H`;
const END_OF_LINE = `${ESCAPE}K`;
const REST_OF_SCREEN = `${ESCAPE}J`;
const CTRL_C = '\u0003';

export class Screen {
  readonly #output: WriteStream;
  readonly #input: ReadStream | undefined;
  readonly #onQuit: () => void;
  #linesFor: (width: number) => readonly string[] = () => [];
  #isOpen = false;

  /** `onQuit` is called for q and Ctrl-C. */
  constructor(output: WriteStream, input: ReadStream | undefined, onQuit: () => void) {
    this.#output = output;
    this.#input = input;
    this.#onQuit = onQuit;
  }

  open(): void {
    this.#isOpen = true;
    this.#output.write(ENTER);
    this.#output.on('resize', this.#redraw);
    // Restore the cursor however the process exits.
    process.on('exit', this.#restore);
    this.#input?.setRawMode(true);
    this.#input?.on('data', this.#onKeys);
  }

  /** `linesFor` is asked again when the window has changed. */
  draw(linesFor: (width: number) => readonly string[]): void {
    this.#linesFor = linesFor;
    this.#redraw();
  }

  close(): void {
    process.off('exit', this.#restore);
    this.#output.off('resize', this.#redraw);
    this.#input?.off('data', this.#onKeys);
    this.#restore();
  }

  /** Writes the frame at once, without clearing first, to avoid flicker. */
  readonly #redraw = (): void => {
    const { columns, rows } = this.#output;
    const shown = fit(this.#linesFor(columns), columns, rows);
    this.#output.write(`${HOME}${shown.join(`${END_OF_LINE}\r\n`)}${END_OF_LINE}${REST_OF_SCREEN}`);
  };

  readonly #restore = (): void => {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#input?.setRawMode(false);
    this.#output.write(LEAVE);
  };

  readonly #onKeys = (keys: Buffer): void => {
    const text = keys.toString();
    if (text.includes('q') || text.includes(CTRL_C)) this.#onQuit();
  };
}
