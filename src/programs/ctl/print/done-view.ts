/** Prints responses that only confirm success. */
import type { MessageType, ResponseHeader } from '../../../rpc/wire/index.ts';
import { headerFields } from './fields.ts';
import { messageFormats, type View } from './view.ts';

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
