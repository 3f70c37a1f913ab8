/**
 * The entry point of the web console's page, a Solid application whose server side is `src/admin/console`. Start with
 * `shell/App.tsx`, which shows the login form or the current screen. The screens have folders of their own, such as
 * `overview/` and `keys/`. `parts/` has shared components, `values/` displays and edits values, and `texts/` has the
 * English and Chinese texts.
 */
import { render, setTrustedTypesPolicy } from '@solidjs/web';
import { setLanguageOnce } from '../kit/language.ts';
import { followTheme } from '../kit/theme.ts';
import { App } from './shell/App.tsx';
import { keepPresses } from './shell/presses.ts';
import { beginSession } from './shell/session.ts';

declare const trustedTypes:
  | {
      createPolicy(
        name: string,
        rules: { createHTML(html: string): string },
      ): { createHTML(html: string): unknown };
    }
  | undefined;

// Solid passes only its compiled templates to this policy. Nothing else on the page can create markup.
if (typeof trustedTypes !== 'undefined') {
  setTrustedTypesPolicy(trustedTypes.createPolicy('templates', { createHTML: (html) => html }));
}
setLanguageOnce(new URLSearchParams(location.search).get('lang'));
followTheme();
keepPresses();
void beginSession();
render(() => <App />, document.getElementById('console')!);
