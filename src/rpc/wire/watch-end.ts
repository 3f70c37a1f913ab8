/** How a member and a proxy end a Watch stream that has no watcher, and whose client sends no more requests. */
import { Status } from '../../base/stdx/index.ts';

interface EndingCall {
  metadata(name: string): string | undefined;
  finish(code: number, message: string): void;
  finishSilently?(): void;
}

/**
 * jetcd leaves such a stream behind for each watcher that it closes, and reports the status OK to the application as
 * a second completion. It ignores an error then. After a refusal it may continue the watcher on a new stream, and would
 * apply any status of the old stream to that watcher.
 */
export function endIdleWatchStream(call: EndingCall, hasRefused: boolean): void {
  if (call.metadata('user-agent')?.includes('grpc-java') !== true) call.finish(Status.OK, '');
  else if (hasRefused && call.finishSilently !== undefined) call.finishSilently();
  else call.finish(Status.CANCELLED, 'the stream has no watchers, and its client has closed it');
}
