/** How a keyspace writes its keys and values. */
import { concatBytes } from '../../../base/stdx/index.ts';
import type { Warn } from '../checks/options.ts';
import { invalidArgument } from '../errors.ts';
import type { Codec } from './codec.ts';
import { EntryReader } from './entry.ts';
import { encodeKey, type Key, type KeyRange, narrowed, rangeOfPrefix } from './key.ts';
import type { RangeOptions } from './options.ts';

export class KeyspaceFormat<Out, In> {
  readonly prefix: Uint8Array;
  readonly codec: Codec<Out, In>;
  readonly reader: EntryReader<Out>;
  readonly all: KeyRange;
  readonly warn: Warn | undefined;

  constructor(prefix: Uint8Array, codec: Codec<Out, In>, warn: Warn | undefined) {
    this.prefix = prefix;
    this.codec = codec;
    this.reader = new EntryReader(codec as Codec<Out, never>, prefix.length);
    this.all = rangeOfPrefix(prefix);
    this.warn = warn;
  }

  keyOf(key: Key): Uint8Array {
    const bytes = encodeKey(key);
    return this.prefix.length === 0 ? bytes : concatBytes([this.prefix, bytes]);
  }

  rangeOf({ startsWith, from, to }: RangeOptions): KeyRange {
    const range = startsWith === undefined ? this.all : rangeOfPrefix(this.keyOf(startsWith));
    return narrowed(
      range,
      from === undefined ? from : this.keyOf(from),
      to === undefined ? to : this.keyOf(to),
    );
  }

  /** Like {@link rangeOf}, but a variable that happens to be undefined must not select every key. */
  rangeToDelete(options: RangeOptions): KeyRange {
    const named = (['startsWith', 'from', 'to'] as const).filter((name) => name in options);
    if (named.length > 0 && named.every((name) => options[name] === undefined)) {
      throw invalidArgument(
        `deleteAll: ${named[0]} is undefined. To delete every key, leave the option out.`,
      );
    }
    return this.rangeOf(options);
  }
}
