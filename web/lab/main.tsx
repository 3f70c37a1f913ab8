/**
 * The Raft Lab's page, which shows a simulated cluster in the browser. The simulation itself is in
 * `src/simulation/lab`. The page shows a running cluster, or whatever its URL asks for. With `?embed` it shows only the
 * stage, the caption and the caption's buttons.
 *
 * - `session` holds the current run and its branches, and `page` arranges the parts of the page.
 * - `stage` draws the members and messages. `log`, `timeline` and `inspector` show the details.
 * - `lessons` and `gallery` have the guided lessons and the scenarios, and `i18n` has the texts.
 *
 * Start with `session/session.ts`.
 */
import { render } from '@solidjs/web';
import { Errored } from 'solid-js';
import {
  decodeFragment,
  encodeScript,
  LabRun,
  labScript,
  RANDOM_SCRIPT_MS,
  randomScript,
  SimRun,
} from '../../src/simulation/lab/index.ts';
import { followTheme } from '../kit/theme.ts';
import { setLanguageOnce } from './i18n/index.ts';
import { storyOf } from './lessons/story.ts';
import { App } from './page/App.tsx';
import { Failure } from './page/Notices.tsx';
import { Session } from './session/session.ts';
import { openFragment } from './share/open.ts';
import { openWhatIf } from './share/what-if.ts';

declare global {
  interface Window {
    /** For tests that compare this page with a run in Node.js. */
    __lab?: {
      readonly session: Session;
      readonly LabRun: typeof LabRun;
      readonly encodeScript: typeof encodeScript;
      readonly decodeFragment: typeof decodeFragment;
      readonly randomScript: typeof randomScript;
      readonly RANDOM_SCRIPT_MS: number;
      readonly SimRun: typeof SimRun;
      readonly labScript: typeof labScript;
    };
  }
}

const FIRST_SEED = 1;
const FIRST_SIZE = 5;

const query = new URLSearchParams(location.search);
setLanguageOnce(query.get('lang'));
followTheme();
const session = await Session.create(labScript(FIRST_SEED, FIRST_SIZE));
window.__lab = {
  session,
  LabRun,
  encodeScript,
  decodeFragment,
  randomScript,
  RANDOM_SCRIPT_MS,
  SimRun,
  labScript,
};
render(
  () => (
    <Errored fallback={(error) => <Failure error={error()} />}>
      <App session={session} isEmbedded={query.has('embed')} />
    </Errored>
  ),
  document.getElementById('lab')!,
);
const isOpen =
  (await openWhatIf(session, query.get('what-if'))) || (await openFragment(session, location.hash));
if (!isOpen) await storyOf(session).openFirstMinute();
addEventListener('hashchange', () => openFragment(session, location.hash));
