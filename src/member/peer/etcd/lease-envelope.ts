/** A lease TTL request or response is wrapped as the only field of another message. */
import { ByteReader, ByteWriter, EMPTY_BYTES } from '../../../base/stdx/index.ts';

export function wrapped(message: Uint8Array): Uint8Array {
  const out = new ByteWriter(message.length + 8);
  out.bytesFieldAlways(1, message);
  return out.finish();
}

export function unwrapped(bytes: Uint8Array): Uint8Array {
  const reader = new ByteReader(bytes);
  let message = EMPTY_BYTES;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === 0x0a) message = reader.bytes();
    else reader.skip(tag);
  }
  return message;
}
