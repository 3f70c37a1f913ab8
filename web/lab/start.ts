/** Starts the page, or the frozen page of release 0.5 for an old link. Both have one address, so links made on either work. */
import { isOldLink } from './share/old-link.js';

const isFrozen = isOldLink(location.hash);

function reloadForOtherPage(event?: Event): void {
  if (isOldLink(location.hash) === isFrozen) return;
  // The open page would report the link as damaged.
  event?.stopImmediatePropagation();
  location.reload();
}

function startFrozenPage(): void {
  // A lesson or scenario puts its name into the address, which fires no event.
  const replaceState = history.replaceState.bind(history);
  history.replaceState = (...state) => {
    replaceState(...state);
    reloadForOtherPage();
  };
  const style = Object.assign(document.createElement('link'), {
    rel: 'stylesheet',
    href: 'release-0.5/page.css',
  });
  const script = Object.assign(document.createElement('script'), {
    type: 'module',
    src: 'release-0.5/page.js',
  });
  style.onload = () => document.head.append(script);
  document.querySelector('link[rel="stylesheet"]')!.replaceWith(style);
}

addEventListener('hashchange', reloadForOtherPage);
if (isFrozen) startFrozenPage();
else void import('./main.js');
