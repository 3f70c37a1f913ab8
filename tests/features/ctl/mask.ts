/** Accepted differences between two runs: ids, addresses, times, sizes, and each program's own help. */
import { withBoxTables } from '../../support/harness/index.ts';

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Members are listed in the order of their ids, which differs: then the words are compared, not their order. */
const ADDED_MEMBER = /http:\/\/<PEER\d>/;

const HELP = /^(?:NAME:|.*\n\nUsage:\n {2}(?:quoinctl|etcdctl))[\s\S]*/;

/**
 * An ID in decimal or hexadecimal. IDs are random and often printed without leading zeros, so their length varies.
 * A TTL or a hash has up to 10 digits, and only one random ID in eight million is that short.
 */
const ID = /\b(?:\d{11,20}|[0-9a-f]{11,16})\b/g;

function withoutLease(key: string): string {
  const text = Buffer.from(key, 'base64').toString();
  const shown = text.replace(ID, '<id>');
  return shown.endsWith('/<id>') ? shown : key;
}

const MASKS: readonly (readonly [RegExp, string | ((found: string) => string)])[] = [
  [ID, '<id>'],
  [/ {2,}<id>/g, ' <id>'],
  [/(?<=127\.0\.0\.1:|member\.etcd\.test\.:)\d{4,5}\b/g, '<port>'],
  [/\d+(?=\.etcd\.test)/g, '<port>'],
  [/\b[\d.]+(?:ns|µs|ms|s)\b(?!\))/g, '<time>'],
  [/remaining\(\d+s\)/g, 'remaining(<time>)'],
  [/"ttl":\d+/g, '"ttl":<time>'],
  [/"TTL" : \d+/g, '"TTL" : <time>'],
  [/\b[\d.]+ [kM]B\b/g, '<size>'],
  [/("dbSize(?:InUse|Quota)?"|"DBSize" ):? ?:?\d+/g, '$1 <size>'],
  [/("(?:raftIndex|raftAppliedIndex)"|"Raft(?:Applied)?Index" ):? ?:?\d+/g, '$1 <index>'],
  [/("hash"|"Hash" ):? ?:? ?\d+/g, '$1 <hash>'],
  [/(?<=<port>, |│ +)\d{5,10}\b/g, '<hash>'],
  [/^[0-9a-f]{1,8}(?=, \d)|(?<=^│ *)[0-9a-f]{1,8}(?= *│ *\d)/gm, '<hash>'],
  [/\/\S*\/(?=snapshot\.db|no\/such\/folder)/g, ''],
  // The width of a column is that of its ids.
  [/[─]+/g, '─'],
  [/ *│ */g, '│'],
  // Terms and indexes of the members' logs.
  [/(?<=│(?:true|false)│(?:true|false)│)\d+│\d+│\d+/g, '<log>'],
  [/(?<=, (?:true|false), (?:true|false), )\d+, \d+, \d+/g, '<log>'],
  [/\b3\.[56]\.\d+\b/g, '<version>'],
  // The key of a lock or of a candidate ends with the id of its lease.
  [/(?<="key":")[\w+/]+={0,2}(?=")/g, withoutLease],
  [/\b(?:ETCDCTL|QUOINCTL)_/g, '<PROGRAM>_'],
  [/\bquoinctl\b|\betcdctl\b/g, '<program>'],
  [/\bquoinutl\b|\betcdutl\b/g, '<utility>'],
  [/version: [\d.]+/g, 'version: <version>'],
];

/** `names` are addresses that differ from run to run, and what they are called instead. */
export function mask(
  { code, stdout, stderr }: Outcome,
  isBinary: boolean,
  names: readonly (readonly [address: string, name: string])[],
): Outcome {
  const named = (text: string): string =>
    names.reduce((rest, [address, name]) => rest.replaceAll(address, name), text);
  const shown = isBinary && code === 0 ? fieldsOf(Buffer.from(stdout, 'latin1')) : undefined;
  return { code, stdout: masked(named(shown ?? stdout)), stderr: masked(named(withoutNotes(stderr))) };
}

function masked(text: string): string {
  const shown = withBoxTables(text).replace(HELP, '<help>\n');
  const result = MASKS.reduce((rest, [pattern, name]) => rest.replace(pattern, name as string), shown);
  return ADDED_MEMBER.test(text)
    ? result
        .split(/[\s,[\]{}"]+/)
        .sort()
        .join(' ')
    : result;
}

/** The log of etcd's client library, and what quoinctl says in its place. */
function withoutNotes(text: string): string {
  return text
    .split('\n')
    .filter(
      (line) =>
        !/^(?:\{"level"|stty: |\d{4}\/\d\d\/\d\d |\d{4}-\d\d-\d\dT\S+\t(?:info|warn)\t)/.test(line) &&
        !/^(?:no endpoint can be reached|warning): /.test(line),
    )
    .join('\n');
}

/** A message by its fields, whatever its type: `1:{1:<id> 4:2}`. Undefined if the bytes are none. */
function fieldsOf(bytes: Buffer): string | undefined {
  const shown: string[] = [];
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; at < bytes.length; shift += 7n) {
      const byte = bytes[at++]!;
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) return value;
    }
    return -1n;
  };
  while (at < bytes.length) {
    const tag = Number(varint());
    const value = varint();
    if (value < 0n || tag < 8 || (tag & 7) % 2 === 1 || (tag & 7) > 2) return undefined;
    if ((tag & 7) === 0) {
      shown.push(`${tag >> 3}:${value}`);
      continue;
    }
    const part = bytes.subarray(at, at + Number(value));
    if (part.length < Number(value)) return undefined;
    at += part.length;
    const nested = part.length > 8 ? fieldsOf(part) : undefined;
    shown.push(`${tag >> 3}:${nested === undefined ? JSON.stringify(part.toString()) : `{${nested}}`}`);
  }
  return shown.join(' ');
}
