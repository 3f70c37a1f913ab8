/** Pipes two connections into each other, with backpressure. */
import type { ByteStream } from '../../../base/platform/index.ts';

/** When one closes, the other is closed after it has received the remaining data. */
export function joinStreams(one: ByteStream, other: ByteStream, onClose: () => void): void {
  let hasEnded = false;
  const relay = (from: ByteStream, to: ByteStream): void => {
    from.handlers = {
      onData: (bytes) => {
        if (!to.write(bytes)) from.pause();
      },
      onDrain: () => to.resume(),
      onClose: () => {
        to.end();
        if (!hasEnded) onClose();
        hasEnded = true;
      },
    };
  };
  relay(one, other);
  relay(other, one);
}
