/** Entries compared between two pauses: about a millisecond. */
const GRAIN = 2048;

/**
 * Sorts numbers in place or into another array, which is returned. It yields periodically, and the caller
 * decides when to resume.
 */
export function* mergeSorted(
  numbers: Uint32Array,
  compare: (a: number, b: number) => number,
): Generator<undefined, Uint32Array, unknown> {
  const count = numbers.length;
  for (let from = 0; from < count; from += GRAIN) {
    numbers.subarray(from, from + GRAIN).sort(compare);
    if (count > GRAIN) yield;
  }
  let from: Uint32Array = numbers;
  let to: Uint32Array = new Uint32Array(count > GRAIN ? count : 0);
  for (let width = GRAIN; width < from.length; width *= 2) {
    let left = 0;
    let right = 0;
    let middle = 0;
    let end = 0;
    for (let at = 0; at < from.length; at++) {
      if (at === end) {
        left = end;
        middle = Math.min(left + width, from.length);
        right = middle;
        end = Math.min(left + 2 * width, from.length);
        if (right === end || compare(from[right - 1]!, from[right]!) <= 0) {
          // Much of the input is already in order.
          to.set(from.subarray(left, end), at);
          at = end - 1;
          yield;
          continue;
        }
      }
      const takesLeft = right === end || (left < middle && compare(from[left]!, from[right]!) <= 0);
      to[at] = takesLeft ? from[left++]! : from[right++]!;
      if (at % GRAIN === GRAIN - 1) yield;
    }
    [from, to] = [to, from];
  }
  return from;
}
