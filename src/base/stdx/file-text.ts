/** The one place where a user's file becomes text. */

/** Every JavaScript runtime has it, but the language's own types do not. */
declare const TextDecoder: new (
  encoding: string,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

/** Follows the name of a file for which {@link fileText} has no result. */
export const NOT_TEXT = 'is not text in UTF-8, or in UTF-16 with a byte order mark. Save it as UTF-8';

/** Returns the text without its byte order mark and with line feeds as line ends, or undefined if the bytes are not text. */
export function fileText(bytes: Uint8Array): string | undefined {
  const mark = (bytes[0] ?? 0) * 0x100 + (bytes[1] ?? 0);
  const encoding = mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    // UTF-32, and UTF-16 without a mark, would pass as text with zeros between its characters.
    return text.includes('\0') ? undefined : text.replaceAll(/\r\n?/g, '\n');
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}
