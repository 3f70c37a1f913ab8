/** Cuts a large file into pieces that are each a valid file, so that no reader has to hold all of it. */
import { ByteWriter, concatBytes, decodeLatin1, encodeUtf8 } from '../../base/stdx/index.ts';

const PIECE_BYTES = 1024 * 1024;
const LIST_START = /"(?:keys|kvs)"\s*:\s*\[$/;
const LIST_END = encodeUtf8(']}');
/** The depth within the file's list. */
const LIST_DEPTH = 2;
const [QUOTE, BACKSLASH, COMMA, OPEN_OBJECT, CLOSE_OBJECT, OPEN_LIST, CLOSE_LIST] = encodeUtf8('"\\,{}[]');

/**
 * Every piece begins with the file's head, which ends with the bracket of its list. A piece ends where the file has a comma between two
 * entries, and has `]}` in place of that comma. The last piece has the file's own end. A file in UTF-16 is not cut.
 */
export class PieceCutter {
  /** It is known before the first piece is cut. */
  head: Uint8Array | undefined;
  readonly #pieceBytes: number;
  #pending = new ByteWriter();
  #scanned = 0;
  #depth = 0;
  #isInString = false;
  #isInList = false;
  #commaAt = 0;

  constructor(pieceBytes = PIECE_BYTES) {
    this.#pieceBytes = pieceBytes;
  }

  /** Returns the pieces that these bytes complete. */
  *push(bytes: Uint8Array): Generator<Uint8Array> {
    this.#pending.raw(bytes, 0, bytes.length);
    while (this.#findCut()) {
      const pending = this.#pending.view();
      const piece = concatBytes([pending.subarray(0, this.#commaAt), LIST_END]);
      this.#pending = new ByteWriter(pending.length);
      this.#pending.raw(this.head!, 0, this.head!.length);
      this.#pending.raw(pending, this.#commaAt + 1, pending.length);
      this.#scanned -= this.#commaAt + 1 - this.head!.length;
      this.#commaAt = 0;
      yield piece;
    }
  }

  last(): Uint8Array {
    return this.#pending.view();
  }

  /** Stops at the first entry that follows a comma beyond the size of a piece. */
  #findCut(): boolean {
    const { buf, len } = this.#pending;
    for (; this.#scanned < len; this.#scanned++) {
      const byte = buf[this.#scanned];
      if (byte === QUOTE) this.#isInString = !this.#isInString;
      else if (this.#isInString) this.#scanned += byte === BACKSLASH ? 1 : 0;
      else if (byte === COMMA && this.#isInList && this.#depth === LIST_DEPTH) this.#commaAt = this.#scanned;
      else if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
        if (this.#isInList && this.#depth === LIST_DEPTH && this.#commaAt >= this.#pieceBytes) return true;
        if (++this.#depth === LIST_DEPTH && byte === OPEN_LIST) this.#noteList();
      } else if ((byte === CLOSE_OBJECT || byte === CLOSE_LIST) && --this.#depth < LIST_DEPTH)
        this.#isInList = false;
    }
    return false;
  }

  #noteList(): void {
    if (this.head !== undefined || this.#scanned >= PIECE_BYTES) return;
    const head = this.#pending.buf.slice(0, this.#scanned + 1);
    this.#isInList = LIST_START.test(decodeLatin1(head));
    if (this.#isInList) this.head = head;
  }
}
