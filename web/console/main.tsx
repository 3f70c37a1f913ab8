import { render, setTrustedTypesPolicy } from 'solid-js/web';
import { setLanguageOnce } from '../kit/language.js';
import { followTheme } from '../kit/theme.js';
import { App } from './shell/App.js';
import { beginSession } from './shell/session.js';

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
void beginSession();
render(() => <App />, document.getElementById('console')!);
