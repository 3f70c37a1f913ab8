/** A watcher as its client knows it. The store delivers to it, and it passes that on to its stream. */
import type { PieceFile } from '../../../../base/stdx/index.ts';
import type { WatchCreateRequest } from '../../../../rpc/wire/index.ts';
import type {
  EventPieces,
  LongEvents,
  Watcher,
  WatchReader,
  WatchSink,
} from '../../../../store/mvcc/index.ts';
import type { ResponseFile } from '../../fairness/response-files.ts';
import { compactWatchId, type WatchId } from './watch-response.ts';

export interface WatcherStream extends WatchReader {
  readonly partBytes: number;
  /** After false, the watcher is suspended. */
  mayRead(watcher: StreamWatcher): boolean;
  sendEvents(watcher: StreamWatcher, revision: number, events: EventPieces): void;
  sendLongEvents(watcher: StreamWatcher, revision: number, events: LongEvents): void;
  sendProgress(watcher: StreamWatcher, revision: number): void;
  sendCompacted(watcher: StreamWatcher, compactRevision: number): void;
  shed(watcher: StreamWatcher, revision: number): void;
  diskHangs(): void;
  newFile(): ResponseFile | undefined;
  admitsLong(watcher: StreamWatcher, heldBytes: number, revision: number): boolean;
}

export class StreamWatcher implements WatchSink {
  readonly reader: WatcherStream;
  readonly id: WatchId;
  readonly mayFragment: boolean;
  readonly progressNotify: boolean;
  /** Has had no events since the last progress tick. */
  quiet = true;
  /** Its client would watch again from this revision or a later one. */
  startRevision = 0;
  /** The `changeCount` of the auth store when its permission was last checked. */
  checkedAt: number;
  /** Undefined while it is suspended, and once it has been dropped. It stays registered, because proxies wait for a response to its cancel. */
  watcher: Watcher | undefined;
  /** Its client has been told of a compaction, so it gets nothing more. */
  isOver = false;
  /** The file of the long response that is being assembled. */
  file: ResponseFile | undefined;
  /** Set if the stream is traced. */
  endSpan: (() => void) | undefined;

  constructor(reader: WatcherStream, id: bigint, request: WatchCreateRequest, checkedAt: number) {
    this.reader = reader;
    this.checkedAt = checkedAt;
    this.id = compactWatchId(id);
    this.mayFragment = request.fragment;
    this.progressNotify = request.progressNotify;
  }

  deliver(revision: number, events: EventPieces): void {
    if (!this.reader.mayRead(this)) return;
    this.quiet = false;
    this.reader.sendEvents(this, revision, events);
  }

  get partBytes(): number | undefined {
    return this.mayFragment ? this.reader.partBytes : undefined;
  }

  shed(revision: number): void {
    this.reader.shed(this, revision);
  }

  diskHangs(): void {
    this.reader.diskHangs();
  }

  newFile(): PieceFile | undefined {
    this.file = this.reader.newFile();
    return this.file;
  }

  admitsLong(heldBytes: number, revision: number): boolean {
    return this.reader.admitsLong(this, heldBytes, revision);
  }

  deliverLong(revision: number, events: LongEvents): void {
    const { file } = this;
    this.file = undefined;
    if (!this.reader.mayRead(this)) return file?.close();
    file?.detach();
    this.quiet = false;
    this.reader.sendLongEvents(this, revision, events);
  }

  caughtUp(revision: number): void {
    if (this.progressNotify) this.reader.sendProgress(this, revision);
  }

  compacted(compactRevision: number): void {
    this.reader.sendCompacted(this, compactRevision);
  }
}
