/**
 * The `msgapp` stream carries only appends. Each frame begins with a type byte:
 *
 *     0  a keepalive
 *     1  count, 8 bytes · each entry after its length in 8 bytes · commit, 8 bytes
 *     2  length, 8 bytes · a whole message
 *
 * Both ends remember the last term and index. Frame type 1 continues from there: all entries up to that index are of the message's
 * own term, as its leader has them.
 */

import { MalformedError, type PieceWriter } from '../../../base/stdx/index.ts';
import type { AppendMessage, Entry, Message, NodeId } from '../../../raft/index.ts';
import { ArrivedBytes } from './arrived-bytes.ts';
import { entryLength, readEntry, writeEntry } from './entry-codec.ts';
import { ENTRIES_MAX, FRAME_BYTES_MAX } from './limits.ts';
import { checkPlaces, readMessage } from './read-message.ts';
import { LENGTH_BYTES, writeLength, writeMessage } from './write-message.ts';

const SIGN_OF_LIFE = 0;
const CONTINUATION = 1;
const WHOLE = 2;

export const APPEND_SIGN_OF_LIFE = Uint8Array.of(SIGN_OF_LIFE);

/** The last term and index, which both ends of a stream track. */
class StreamPosition {
  term = 0;
  index = 0;

  isContinuedBy({ term, prevTerm, prevIndex }: AppendMessage): boolean {
    return prevIndex === this.index && prevTerm === this.term && term === this.term;
  }

  follow({ term, prevIndex, entries }: AppendMessage): void {
    this.term = term;
    this.index = prevIndex + entries.length;
  }
}

export class AppendStreamWriter {
  readonly #position = new StreamPosition();

  /** True if the message continues where the last one ended. */
  isContinuedBy(message: AppendMessage): boolean {
    return this.#position.isContinuedBy(message);
  }

  /** Only a whole message has room for a timestamp. The first of each term is one. */
  write(pieces: PieceWriter, message: AppendMessage, timestamp?: () => number): void {
    const isContinuation = this.#position.isContinuedBy(message);
    this.#position.follow(message);
    pieces.makeRoom(1 + LENGTH_BYTES);
    pieces.out.byte(isContinuation ? CONTINUATION : WHOLE);
    if (!isContinuation) {
      writeMessage(pieces, message, true, timestamp?.());
      return;
    }
    writeLength(pieces.out, message.entries.length);
    for (const entry of message.entries) {
      pieces.makeRoom(LENGTH_BYTES);
      writeLength(pieces.out, entryLength(entry, entry.term, entry.index));
      writeEntry(pieces, entry, entry.term, entry.index);
    }
    pieces.makeRoom(LENGTH_BYTES);
    writeLength(pieces.out, message.commit);
  }
}

/** The next message. */
type Part = 'kind' | 'count' | 'entry-length' | 'entry' | 'commit' | 'message-length' | 'message';

export class AppendStreamReader {
  readonly #ends: { readonly from: NodeId; readonly to: NodeId };
  readonly #onMessage: (message: Message) => void;
  readonly #bytes = new ArrivedBytes();
  readonly #position = new StreamPosition();
  #part: Part = 'kind';
  /** The length of the next part. */
  #need = 1;
  #entries: Entry[] = [];
  #entriesLeft = 0;
  #entryBytes = 0;

  /** `from` and `to` are parameters because not every frame carries them. */
  constructor(from: NodeId, to: NodeId, onMessage: (message: Message) => void) {
    this.#ends = { from, to };
    this.#onMessage = onMessage;
  }

  /** Takes ownership of the chunk, because entries are views of it. After a MalformedError the stream is unusable. */
  push(chunk: Uint8Array): void {
    this.#bytes.push(chunk);
    while (this.#bytes.length >= this.#need) this.#read(this.#part);
  }

  #expect(part: Part, need: number): void {
    this.#part = part;
    this.#need = need;
  }

  #read(part: Part): void {
    const bytes = this.#bytes;
    switch (part) {
      case 'kind':
        return this.#begin(bytes.take(1)[0]!);
      case 'count':
        this.#entriesLeft = bytes.takeNumber(ENTRIES_MAX);
        this.#entries = [];
        this.#entryBytes = 0;
        return this.#expectEntry();
      case 'entry-length': {
        const length = bytes.takeNumber(FRAME_BYTES_MAX - this.#entryBytes);
        this.#entryBytes += length;
        return this.#expect('entry', length);
      }
      case 'entry':
        this.#entries.push(readEntry(bytes.read(this.#need)));
        this.#entriesLeft--;
        return this.#expectEntry();
      case 'commit':
        this.#expect('kind', 1);
        return this.#continue(bytes.takeNumber(Number.MAX_SAFE_INTEGER));
      case 'message-length':
        return this.#expect('message', bytes.takeNumber(FRAME_BYTES_MAX));
      case 'message': {
        const message = readMessage(bytes.read(this.#need));
        this.#expect('kind', 1);
        if (message?.kind !== 'append') throw new MalformedError('the message is not an append');
        this.#position.follow(message);
        this.#onMessage(message);
      }
    }
  }

  #begin(kind: number): void {
    if (kind === CONTINUATION) this.#expect('count', LENGTH_BYTES);
    else if (kind === WHOLE) this.#expect('message-length', LENGTH_BYTES);
    else if (kind !== SIGN_OF_LIFE) throw new MalformedError('unknown kind of frame');
  }

  #expectEntry(): void {
    this.#expect(this.#entriesLeft > 0 ? 'entry-length' : 'commit', LENGTH_BYTES);
  }

  #continue(commit: number): void {
    const { term, index: prevIndex } = this.#position;
    const entries = this.#entries;
    this.#entries = [];
    checkPlaces(entries, prevIndex);
    const message = {
      kind: 'append',
      from: this.#ends.from,
      to: this.#ends.to,
      term,
      prevIndex,
      prevTerm: term,
      commit,
      entries,
    } as const;
    this.#position.follow(message);
    this.#onMessage(message);
  }
}
