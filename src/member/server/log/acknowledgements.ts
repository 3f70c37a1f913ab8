import type { AppendWork, Message } from '../../../raft/index.ts';

/**
 * Combines the acknowledgements of the updates that one write has made durable. After a stall there are thousands, and the
 * last accepted append says all that the ones before it would.
 */
export function combineAcknowledgements(works: readonly AppendWork[]): AppendWork {
  if (works.length === 1) return works[0]!;
  const responses: Message[] = [];
  for (const work of works) {
    for (const response of work.responses) {
      const last = responses.at(-1);
      const index = acceptedIndex(response);
      const lastIndex = last && acceptedIndex(last);
      if (index === undefined || lastIndex === undefined || !isSameExchange(last!, response))
        responses.push(response);
      else if (index > lastIndex) responses[responses.length - 1] = response;
    }
  }
  // Each ack covers everything that was unstable when its update was made.
  return { responses, ack: works.findLast(({ ack }) => ack !== null)?.ack ?? null };
}

const acceptedIndex = (message: Message): number | undefined =>
  message.kind === 'append-response' && !message.reject ? message.index : undefined;

const isSameExchange = (a: Message, b: Message): boolean =>
  a.to === b.to && 'term' in a && 'term' in b && a.term === b.term;
