/** Lists one level of the tree of keys. It seeks over subtrees and counts them by the leaves of the index. */
import { afterSeparator, EMPTY_BYTES, type KeySpan, spanOfPrefix } from '../../../base/stdx/index.ts';
import { Child, type ChildrenRequest, type ChildrenResponse } from '../../../rpc/wire/index.ts';
import { PAGE_BYTES_MAX } from './limits.ts';
import { type Page, pageLimit, type Scan, type Sliced } from './scan.ts';

export function* listChildren(scan: Scan, request: ChildrenRequest): Sliced<Page<ChildrenResponse>> {
  const total = yield* scan.count();
  const children: Child[] = [];
  let bytes = 0;
  let span = scan.spanFrom(request.start);
  for (;;) {
    const { child, rest } = yield* nextChild(scan, span, request);
    // The page ends at a child that exists, so that it is never followed by an empty one.
    if (child === undefined || children.length === pageLimit(request.limit) || bytes >= PAGE_BYTES_MAX) {
      return { children, next: child?.key ?? EMPTY_BYTES, total };
    }
    const subtree = child.isPrefix ? spanOfPrefix(child.key) : undefined;
    children.push(subtree === undefined ? child : { ...child, keys: yield* scan.count(subtree) });
    span = subtree === undefined ? rest : scan.spanFrom(subtree.end);
    bytes += child.key.length;
  }
}

/** Finds the child that holds the first live key from `from` on. `rest` continues after that key. */
function* nextChild(
  scan: Scan,
  from: KeySpan | undefined,
  { prefix, separator }: ChildrenRequest,
): Sliced<{ child: Child | undefined; rest: KeySpan | undefined }> {
  const { cursor } = scan;
  let child: Child | undefined;
  let rest = from;
  const visit = (): boolean => {
    if (!cursor.seek(cursor.seqAt(scan.revision))) return !scan.spend();
    const { keyBuf, keyStart, keyEnd } = cursor;
    const end = afterSeparator(keyBuf, keyStart + prefix.length, keyEnd, separator);
    child = Child.create(
      end < 0
        ? { key: cursor.key(), keys: 1, bytes: cursor.recordBytes, modRevision: cursor.revision }
        : { key: keyBuf.slice(keyStart, end), isPrefix: true },
    );
    return false;
  };
  while (rest !== undefined && child === undefined) {
    rest = scan.visit(rest, visit);
    yield;
  }
  return { child, rest };
}
