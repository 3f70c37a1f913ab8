/** How a member and a proxy tell a client that one of its watchers has lost its permission. */
import { Status } from '../../base/stdx/index.ts';

/**
 * True for etcd's Go client, which alone states its version. It closes a cancelled watch without an error. But it opens a broken
 * stream again, resumes all its watchers, and reports the error if one of them is refused.
 */
export function missesCancelReason(call: { metadata(name: string): string | undefined }): boolean {
  return call.metadata('client-api-version') !== undefined;
}

/** Ends the stream of such a client. With the text of etcd's error, a client could give up all its watchers. */
export const WATCHER_DENIED = {
  code: Status.UNAVAILABLE,
  message: 'etcdserver: a watcher on this stream may no longer read its keys',
} as const;
