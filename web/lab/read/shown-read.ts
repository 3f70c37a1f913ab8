import { storyOf } from '../lessons/story.ts';
import type { Session } from '../session/session.ts';
import { type ReadState, readStateOf } from './read-state.ts';

/** The read that the page draws. Earlier steps have not explained reads yet, and free play has the inspector. */
export function shownRead(session: Session): ReadState | undefined {
  const story = storyOf(session);
  const isShown = !story.isLabOpen() && ['', 'linearizable'].includes(story.lesson().lesson);
  return isShown ? readStateOf(session.view()) : undefined;
}
