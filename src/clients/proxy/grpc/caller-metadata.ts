/** The caller's metadata that is forwarded to the members: its token, its requirements and its trace. */
import type { Metadata, ServerCall } from '../../../rpc/transport/index.ts';
import { CONSISTENCY_METADATA } from '../../../rpc/wire/index.ts';
import { METADATA_CHARACTERS_MAX, METADATA_REMEMBERED_MAX } from './limits.ts';

const PASSED_ON = [
  'token',
  'authorization',
  'hasleader',
  'client-api-version',
  CONSISTENCY_METADATA,
  'traceparent',
  'tracestate',
];

/** Trace headers differ in every call. */
const NEVER_AGAIN = new Set(['traceparent', 'tracestate']);

const NONE: Metadata = Object.freeze([]);

/**
 * Interns metadata, so that calls that may share a response have the same object and the transport encodes it
 * once.
 */
export class CallerMetadata {
  #known = new Map<string, Metadata>();
  #characters = 0;

  of(call: ServerCall): Metadata {
    let fields: (readonly [string, string])[] | undefined;
    let isPassing = false;
    for (const name of PASSED_ON) {
      const value = call.metadata(name);
      if (value === undefined) continue;
      (fields ??= []).push([name, value]);
      isPassing ||= NEVER_AGAIN.has(name);
    }
    if (fields === undefined) return NONE;
    return isPassing ? fields : this.#shared(fields);
  }

  /** Returns the metadata without the fields that differ in every call. */
  lasting(call: ServerCall): Metadata {
    const fields = this.of(call).filter(([name]) => !NEVER_AGAIN.has(name));
    return fields.length === 0 ? NONE : this.#shared(fields);
  }

  #shared(fields: (readonly [string, string])[]): Metadata {
    const key = JSON.stringify(fields);
    let known = this.#known.get(key);
    if (known === undefined) {
      if (this.#known.size >= METADATA_REMEMBERED_MAX || this.#characters >= METADATA_CHARACTERS_MAX) {
        this.#known = new Map();
        this.#characters = 0;
      }
      this.#characters += key.length;
      this.#known.set(key, (known = Object.freeze(fields)));
    }
    return known;
  }
}

export function demandsLeader(metadata: Metadata): boolean {
  return metadata.some(([name, value]) => name === 'hasleader' && value === 'true');
}

export function hasToken(metadata: Metadata): boolean {
  return metadata.some(([name]) => name === 'token' || name === 'authorization');
}
