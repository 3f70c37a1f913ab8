/** Standard input as lines. A line ends at LF or CR LF. A lone CR is data, whereas `readline` would split a value there. */
import { rawText } from '../tool/raw-text.ts';
import { trimSpace } from './words.ts';

export interface InputLine {
  readonly text: string;
  /** False if the input ended before a line feed. At the end of the input, the text is empty. */
  readonly isComplete: boolean;
}

const decoded = (bytes: string): string => rawText(Buffer.from(bytes, 'latin1'));

export class InputLines {
  readonly #pieces: AsyncIterator<string>;
  /** One character for each byte, because a line need not be UTF-8. */
  #unread = '';

  constructor(input: NodeJS.ReadableStream) {
    this.#pieces = input.setEncoding('latin1')[Symbol.asyncIterator]() as AsyncIterator<string>;
  }

  async next(): Promise<InputLine> {
    let begun = '';
    for (;;) {
      const end = this.#unread.indexOf('\n');
      if (end >= 0) {
        const line = begun + this.#unread.slice(0, end);
        this.#unread = this.#unread.slice(end + 1);
        return { text: decoded(line.replace(/\r$/, '')), isComplete: true };
      }
      begun += this.#unread;
      if (!(await this.#readPiece())) return { text: decoded(begun), isComplete: false };
    }
  }

  /** True if anything but white space arrives before the input ends or the time is over. No line can be read afterwards. */
  async hasMoreText(waitMs: number): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    const isOver = new Promise<false>((resolve) => {
      // Input that arrived while the process was not running is read before an immediate.
      timer = setTimeout(() => setImmediate(resolve, false), waitMs);
    });
    try {
      while (trimSpace(decoded(this.#unread)) === '') {
        if (!(await Promise.race([isOver, this.#readPiece()]))) return false;
      }
      return true;
    } finally {
      clearTimeout(timer);
    }
  }

  async #readPiece(): Promise<boolean> {
    const { done, value } = await this.#pieces.next();
    this.#unread = done === true ? '' : value;
    return done !== true;
  }
}
