/**
 * A FIFO queue of the streams that are waiting to send. A `Set` would rebuild its table often, and each old
 * table points to the next. Once one is promoted to the old generation all later ones are too, and V8 marks
 * its whole heap for every hundred megabytes sent.
 */
export interface Place<T> {
  readonly item: T;
  previous: Place<T> | undefined;
  next: Place<T> | undefined;
}

export class SendOrder<T extends { place: Place<T> | undefined }> {
  #first: Place<T> | undefined;
  #last: Place<T> | undefined;

  get first(): T | undefined {
    return this.#first?.item;
  }

  /** An item that is already queued keeps its place. */
  add(item: T): void {
    if (item.place !== undefined) return;
    const place: Place<T> = { item, previous: this.#last, next: undefined };
    if (this.#last === undefined) this.#first = place;
    else this.#last.next = place;
    this.#last = place;
    item.place = place;
  }

  delete(item: T): void {
    const { place } = item;
    if (place === undefined) return;
    const { previous, next } = place;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    place.next = undefined;
    item.place = undefined;
  }
}
