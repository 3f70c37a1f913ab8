/** Prints responses that only confirm success. */
import type { MessageType, ResponseHeader } from '../../../rpc/wire/index.js';
import { headerFields } from './fields.js';
import { messageFormats, type View } from './view.js';

export function doneView<T extends { readonly header: ResponseHeader | undefined }>(
  type: MessageType<T>,
  response: T,
  sentence: string,
): View {
  return {
    ...messageFormats(type, response),
    simple: (out) => out.line(sentence),
    fields: (out) => headerFields(out, response.header),
  };
}
