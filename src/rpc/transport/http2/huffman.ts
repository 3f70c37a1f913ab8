/**
 * The Huffman code of HPACK (RFC 7541, section 5.2 and appendix B).
 *
 * The code is canonical: codes of one length are consecutive and ordered by symbol. So the code lengths alone say it
 * all. The usual characters have at most eight bits, and are decoded with one lookup. The tables are small, because
 * every run of `quoinctl` builds them.
 */
import { assert } from '../../../base/stdx/index.ts';

/** One letter a symbol, 'a' for a code of 5 bits up to 'z' for 30; the last is EOS (256). */
const LENGTH_LETTERS =
  'isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhf' +
  'ibccccccccccccccccccccccdcdioijbkabababbbaccbbbabcbaabccccckgjix' +
  'prpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrssprrrsrrs' +
  'vvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwv' +
  'z';
const SHORTEST_BITS = 5;
const LONGEST_BITS = 30;
const SYMBOLS = 257;
const EOS = 256;

const lengths = new Uint8Array(SYMBOLS);
const codes = new Uint32Array(SYMBOLS);

/** The symbols in the order of their codes. */
const ordered = new Uint16Array(SYMBOLS);
/** For each length, the code after its last one, and the position in `ordered` that corresponds to it. */
const endCodes = new Uint32Array(LONGEST_BITS + 1);
const endPositions = new Uint16Array(LONGEST_BITS + 1);
/** The symbol with which eight bits begin, or `LONG`. */
const LONG = -1;
const shortSymbols = new Int16Array(256).fill(LONG);

function assignCodes(): void {
  assert(LENGTH_LETTERS.length === SYMBOLS, 'one code length per symbol');
  for (let s = 0; s < SYMBOLS; s++) {
    lengths[s] = LENGTH_LETTERS.charCodeAt(s) - 97 + SHORTEST_BITS;
    ordered[s] = (lengths[s]! << 9) | s;
  }
  ordered.sort();
  let code = 0;
  let bits = SHORTEST_BITS;
  for (let position = 0; position < SYMBOLS; position++) {
    const symbol = (ordered[position]! &= 511);
    code <<= lengths[symbol]! - bits;
    bits = lengths[symbol]!;
    if (bits <= 8) shortSymbols.fill(symbol, code << (8 - bits), (code + 1) << (8 - bits));
    codes[symbol] = code++;
    endCodes[bits] = code;
    endPositions[bits] = position + 1;
  }
  assert(codes[EOS] === 0x3fffffff, 'the code is complete: EOS is all ones');
}

assignCodes();

/** Most bytes that `length` bytes of Huffman code decode to. */
export function huffmanDecodedMax(length: number): number {
  return Math.floor((length * 8) / SHORTEST_BITS);
}

/**
 * Decodes `src[start, end)` into `dst` from 0 and returns the number of bytes, or -1 if the code is malformed (EOS
 * inside, padding that is longer than seven bits or not all ones). `dst` must hold {@link huffmanDecodedMax} bytes.
 */
export function huffmanDecode(src: Uint8Array, start: number, end: number, dst: Uint8Array): number {
  const bitCount = 8 * (end - start);
  let at = 0;
  for (let bit = 0; bit < bitCount;) {
    const i = start + (bit >> 3);
    // The input is continued with ones, as its padding is.
    const next = (((src[i]! << 8) | (i + 1 < end ? src[i + 1]! : 255)) >> (8 - (bit & 7))) & 255;
    if (next === 255 && bitCount - bit < 8) break;
    const short = shortSymbols[next]!;
    const symbol = short === LONG ? longSymbolAt(src, start, end, bit) : short;
    bit += lengths[symbol]!;
    if (symbol === EOS || bit > bitCount) return -1;
    dst[at++] = symbol;
  }
  return at;
}

/** Decodes the symbol that begins `bit` bits after `start`, one bit at a time. The code is complete, so there is one. */
function longSymbolAt(src: Uint8Array, start: number, end: number, bit: number): number {
  for (let bits = 1, code = 0; ; bits++, bit++) {
    const i = start + (bit >> 3);
    code = (code << 1) | (i < end ? (src[i]! >> (7 - (bit & 7))) & 1 : 1);
    if (code < endCodes[bits]!) return ordered[endPositions[bits]! - (endCodes[bits]! - code)]!;
  }
}

/** Bytes that the Latin-1 string takes in Huffman code. */
export function huffmanEncodedLength(text: string): number {
  let bits = 0;
  for (let i = 0; i < text.length; i++) bits += lengths[text.charCodeAt(i) & 255]!;
  return (bits + 7) >> 3;
}

/** Encodes a Latin-1 string into `dst` at `at`; returns the position after it. */
export function huffmanEncode(text: string, dst: Uint8Array, at: number): number {
  let pending = 0;
  let pendingBits = 0;
  for (let i = 0; i < text.length; i++) {
    const symbol = text.charCodeAt(i) & 255;
    // Up to 7 bits wait and a code has up to 30: more than a 32-bit integer holds, so the code goes in two parts.
    let rest = lengths[symbol]!;
    while (rest > 0) {
      const take = rest > 16 ? 16 : rest;
      rest -= take;
      pending = (pending << take) | ((codes[symbol]! >>> rest) & ((1 << take) - 1));
      pendingBits += take;
      while (pendingBits >= 8) {
        pendingBits -= 8;
        dst[at++] = (pending >>> pendingBits) & 255;
      }
      pending &= (1 << pendingBits) - 1;
    }
  }
  if (pendingBits > 0) dst[at++] = ((pending << (8 - pendingBits)) | ((1 << (8 - pendingBits)) - 1)) & 255;
  return at;
}
