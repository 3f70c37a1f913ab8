/**
 * Reads a call's requests from an HTTP body: one JSON value for a method that takes one message, or a sequence of them
 * for a bidirectional stream. They are delivered as they arrive, so that client and server can take turns. While the
 * service is paused, or a large request waits for memory, the client is held back.
 */
import type { BodyFlow, BodyReader, Clock, HttpRequest } from '../../../base/platform/index.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import {
  type Claim,
  type Intake,
  Status,
  UNGRANTED_MESSAGE_BYTES_MAX,
} from '../../../rpc/transport/index.ts';
import { Reason, type RpcMethod } from '../../../rpc/wire/index.ts';
import type { GatewayCall } from './gateway-call.ts';
import { JsonReader, TooManyElements } from './json-reader.ts';
import { JsonSplitter, Split } from './json-splitter.ts';
import { JsonError } from './json-tokens.ts';
import {
  BASE64_BYTES_PER_BYTE,
  JSON_BYTES_PER_MESSAGE_BYTE,
  JSON_REQUEST_COST_BYTES,
  JSON_TURN_BYTES,
} from './limits.ts';

export interface RequestLimits {
  /** Largest request message, as over gRPC. */
  readonly maxRecvMessageBytes: number;
  /** Accounts for all incoming requests, including gRPC's. By default each request is limited separately. */
  readonly intake?: Intake;
  /** The most compares and operations of a transaction. */
  readonly txnItemsMax?: () => number;
}

export class JsonRequests implements BodyReader {
  readonly #call: GatewayCall;
  readonly #method: RpcMethod;
  readonly #messageBytesMax: number;
  readonly #itemsMax: number | undefined;
  readonly #splitter: JsonSplitter;
  readonly #refuse: (code: number, message: string) => void;
  readonly #intake: Intake | undefined;
  readonly #clock: Clock;
  #reader: JsonReader | undefined;
  #claim: Claim | undefined;
  #sender: object = this;
  /** The size that a large request is expected to have. */
  #expectedBytes: number;
  /** The announced length of a large body with one request; otherwise 0. */
  #bodyBytes = 0;
  #pendingBytes = 0;
  #flow: BodyFlow | undefined;
  /** True once all requests have been delivered. */
  #isDone = false;
  #isPumping = false;
  /** True while the rest of the text waits for the next event-loop iteration. */
  #isYielding = false;

  /** `refuse` is called if the method takes one message, and the body has none. */
  constructor(
    call: GatewayCall,
    method: RpcMethod,
    {
      maxRecvMessageBytes: messageBytesMax,
      intake,
      txnItemsMax,
      clock,
    }: RequestLimits & { readonly clock: Clock },
    refuse: (code: number, message: string) => void,
  ) {
    this.#itemsMax = txnItemsMax?.();
    this.#intake = intake;
    this.#clock = clock;
    this.#call = call;
    this.#method = method;
    this.#messageBytesMax = messageBytesMax;
    this.#splitter = new JsonSplitter(messageBytesMax * JSON_BYTES_PER_MESSAGE_BYTE);
    this.#expectedBytes = Math.ceil(messageBytesMax * BASE64_BYTES_PER_BYTE);
    this.#refuse = refuse;
    call.onResume = () => this.#resume();
    call.onOver = () => this.#drop(0);
  }

  begin(request: HttpRequest): void {
    this.#sender = request.connection ?? this;
    const bodyBytes = Number(request.header('content-length'));
    const isKnownLarge = bodyBytes > UNGRANTED_MESSAGE_BYTES_MAX && this.#method.kind !== 'bidiStream';
    if (isKnownLarge) {
      // The length alone refuses nothing, because what surrounds the value is not kept.
      this.#expectedBytes = Math.min(bodyBytes, this.#messageBytesMax * JSON_BYTES_PER_MESSAGE_BYTE);
      this.#bodyBytes = bodyBytes;
      this.#hold(0, 0, true);
    }
    this.#flow = request.readBody(this);
    if (this.#mustWait) this.#flow.pause();
  }

  onChunk(bytes: Uint8Array): void {
    if (this.#isOver) return;
    this.#splitter.feed(bytes);
    this.#pump();
    this.#noteInput(0, bytes.length);
  }

  onPending(bytes: number): void {
    this.#noteInput(bytes, Math.max(0, bytes - this.#pendingBytes));
  }

  onEnd(): void {
    if (this.#isOver) return;
    this.#splitter.end();
    this.#pump();
  }

  #noteInput(pendingBytes: number, arrivedBytes: number): void {
    if (this.#isOver) return;
    this.#pendingBytes = pendingBytes;
    const bytes = this.#heldBytes;
    // The backlog of a paused service may stay for long, so it gets no grant.
    this.#hold(bytes, arrivedBytes, bytes > UNGRANTED_MESSAGE_BYTES_MAX && !this.#call.paused);
    if (this.#mustWait) this.#flow?.pause();
  }

  get #heldBytes(): number {
    return this.#splitter.heldBytes + (this.#reader?.heldBytes ?? 0) + this.#pendingBytes;
  }

  /** Counts the buffered bytes against the limit that all connections share. */
  #hold(bytes: number, arrivedBytes: number, needsGrant: boolean): void {
    const intake = this.#intake;
    if (intake === undefined || (bytes === 0 && !needsGrant && this.#claim === undefined)) return;
    this.#claim ??= this.#openClaim(intake);
    if (needsGrant) intake.ask(this.#claim, this.#expectedBytes);
    intake.hold(this.#claim, bytes, arrivedBytes);
  }

  #openClaim(intake: Intake): Claim {
    return intake.open(this.#sender, {
      address: this.#call.remoteAddress,
      onGranted: () => this.#resumeFlow(),
      onLapsed: () => this.#heldBytes,
      onRefused: (code, message) => this.#call.fail(code, message),
    });
  }

  /** Forgets the input. The HTTP request keeps this object for as long as its response is sent. */
  #drop(keptBytes: number): void {
    this.#splitter.clear();
    this.#reader = undefined;
    this.#complete(keptBytes);
  }

  #complete(keptBytes: number): void {
    const claim = this.#claim;
    if (claim === undefined) return;
    const hasWaited = claim.state === 'waiting';
    if (keptBytes > 0) this.#call.isMetered = true;
    this.#intake!.complete(claim, keptBytes);
    if (hasWaited) this.#resumeFlow();
  }

  get #mustWait(): boolean {
    return !this.#isOver && (this.#call.paused || this.#isYielding || this.#claim?.state === 'waiting');
  }

  #resumeFlow(): void {
    if (!this.#mustWait) this.#flow?.resume();
  }

  get #isOver(): boolean {
    return this.#isDone || this.#call.finished;
  }

  #resume(): void {
    this.#pump();
    this.#noteInput(this.#pendingBytes, 0);
    this.#resumeFlow();
  }

  #pump(): void {
    if (this.#isPumping || this.#isYielding) return;
    let scannedMax = this.#splitter.scannedBytes + JSON_TURN_BYTES;
    this.#isPumping = true;
    while (!this.#isOver && !this.#call.paused) {
      if (!this.#next(scannedMax)) break;
      scannedMax -= JSON_REQUEST_COST_BYTES;
    }
    this.#isPumping = false;
    if (this.#isOver || this.#splitter.scannedBytes < scannedMax) return;
    this.#isYielding = true;
    this.#clock.defer(() => {
      this.#isYielding = false;
      this.#resume();
    });
  }

  /** Returns whether there may be more. */
  #next(scannedMax: number): boolean {
    switch (this.#splitter.next(scannedMax)) {
      case Split.MORE:
        this.#advance();
        return false;
      case Split.VALUE:
        this.#take(this.#splitter.value);
        return true;
      case Split.END:
        this.#ended();
        return false;
      case Split.TOO_LARGE:
        this.#tooLarge(this.#messageBytesMax * JSON_BYTES_PER_MESSAGE_BYTE + 1);
        return false;
      default:
        this.#malformed(this.#splitter.error);
        return false;
    }
  }

  #advance(): void {
    const { begun } = this.#splitter;
    if (begun === undefined) return;
    const reader = (this.#reader ??= new JsonReader(this.#method.request, this.#itemsMax));
    try {
      reader.advance(begun);
    } catch (error) {
      return this.#unreadable(error);
    }
    if (reader.leastBytes <= this.#messageBytesMax) return;
    this.#tooLarge(reader.expectedBytes(this.#bodyBytes - this.#splitter.scannedBytes));
  }

  #unreadable(error: unknown): void {
    if (error instanceof TooManyElements)
      this.#call.fail(Reason.TOO_MANY_OPS.code, Reason.TOO_MANY_OPS.message);
    else if (error instanceof JsonError) this.#malformed(error.message);
    else throw error;
  }

  #take(json: Uint8Array): void {
    const reader = this.#reader ?? new JsonReader(this.#method.request, this.#itemsMax);
    this.#reader = undefined;
    let message: Uint8Array;
    try {
      message = reader.finish(json);
    } catch (error) {
      return this.#unreadable(error);
    }
    if (message.length > this.#messageBytesMax) return this.#tooLarge(message.length);
    if (this.#method.kind !== 'bidiStream') this.#isDone = true;
    // A unary request stays in memory until it is answered.
    if (this.#isDone) this.#drop(this.#method.kind === 'unary' ? message.length : 0);
    else this.#complete(0);
    this.#deliver(message);
  }

  #deliver(message: Uint8Array): void {
    this.#call.deliver(message);
    if (this.#method.kind === 'serverStream') this.#call.halfClose();
  }

  /** A method that takes one message treats an empty body as an empty message. */
  #ended(): void {
    this.#isDone = true;
    this.#complete(0);
    if (this.#method.kind === 'bidiStream') this.#call.halfClose();
    else this.#deliver(EMPTY_BYTES);
  }

  /**
   * As in etcd, malformed input only closes the client's side of a stream. Earlier requests still get their responses.
   */
  #malformed(text: string): void {
    this.#isDone = true;
    this.#drop(0);
    if (this.#method.kind === 'bidiStream') this.#call.halfClose();
    else this.#refuse(Status.INVALID_ARGUMENT, text);
  }

  #tooLarge(bytes: number): void {
    this.#isDone = true;
    this.#call.fail(
      Status.RESOURCE_EXHAUSTED,
      `grpc: received message larger than max (${bytes} vs. ${this.#messageBytesMax})`,
    );
  }
}
