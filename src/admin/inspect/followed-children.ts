/**
 * Children for a server without the inspection service, when the same page is requested again and again. etcd walks a
 * whole range to count it, so the last response is brought up to date from the changes since.
 */
import { compareBytes, decodeLatin1, type KeySpan } from '../../base/stdx/index.ts';
import {
  Child,
  type ChildrenRequest,
  type ChildrenResponse,
  type Event,
  EventType,
} from '../../rpc/wire/index.ts';
import { childrenByRanges, groupOf, pageLimit, type RangeReader } from './by-ranges.ts';
import { replay, type WatchPorts } from './by-watch.ts';

const PAGES_MAX = 64;
/** After more revisions than this, counting again is likely to cost less than a replay. */
const REPLAYED_REVISIONS_MAX = 2000;
/** Fewer keys are counted sooner than etcd begins a replay. */
const FOLLOWED_KEYS_MIN = 2000;

type Page = Pick<ChildrenResponse, 'children' | 'next' | 'total'>;

export class FollowedChildren {
  readonly #pages = new Map<string, { readonly page: Page; readonly revision: number }>();

  async read(
    ports: WatchPorts,
    reader: RangeReader,
    spans: readonly KeySpan[],
    request: ChildrenRequest,
  ): Promise<Page> {
    // A flat list has spare keys, which move up when the first ones are deleted.
    const wide = request.separator.length === 0 ? { ...request, limit: 0 } : request;
    const bounds = spans.flatMap(({ start, end }) => [start, end]);
    const texts = [request.prefix, request.separator, request.start, ...bounds].map(
      (bytes) => bytes && decodeLatin1(bytes),
    );
    const name = JSON.stringify([wide.limit, texts]);
    const known = request.serializable || ports.rpc.watch === undefined ? undefined : this.#pages.get(name);
    let page: Page | undefined;
    if (known !== undefined) {
      await reader.begin();
      page = await updated(ports, spans, wide, known.page, [known.revision + 1, reader.revision]);
    }
    const limit = pageLimit(request.limit);
    if (page === undefined || (page.next.length > 0 && page.children.length < limit / 2))
      page = await childrenByRanges(reader, wide);
    this.#pages.delete(name);
    if (page.total >= FOLLOWED_KEYS_MIN) this.#pages.set(name, { page, revision: reader.revision });
    if (this.#pages.size > PAGES_MAX) this.#pages.delete(this.#pages.keys().next().value!);
    return cut(page, limit);
  }
}

function cut({ children, next, total }: Page, limit: number): Page {
  return { children: children.slice(0, limit), next: children[limit]?.key ?? next, total };
}

/** Resolves to undefined if the page must be counted again. */
async function updated(
  ports: WatchPorts,
  spans: readonly KeySpan[],
  request: ChildrenRequest,
  page: Page,
  [first, last]: readonly [number, number],
): Promise<Page | undefined> {
  if (first === last + 1) return page;
  if (first > last || last - first >= REPLAYED_REVISIONS_MAX) return undefined;
  const children = new Map(page.children.map((child) => [decodeLatin1(child.key), child]));
  let { total } = page;
  const add = ({ type, kv }: Event): void => {
    const { key, version, modRevision } = kv!;
    const added = type === EventType.DELETE ? -1 : version === 1 ? 1 : 0;
    total += added;
    if (compareBytes(key, request.start) < 0 || (page.next.length > 0 && compareBytes(key, page.next) >= 0))
      return;
    const group = groupOf(key, request);
    const name = decodeLatin1(group ?? key);
    const keys = (children.get(name)?.keys ?? 0) + added;
    const fields =
      group === undefined ? { key: key.slice(), modRevision } : { key: group.slice(), isPrefix: true };
    if (keys > 0) children.set(name, Child.create({ ...fields, keys }));
    else children.delete(name);
  };
  for (const span of spans)
    if ((await replay(ports, span, { first, last, prevKv: false }, add)) > 0) return undefined;
  const sorted = [...children.values()].sort((a, b) => compareBytes(a.key, b.key));
  return cut({ children: sorted, next: page.next, total }, pageLimit(request.limit));
}
