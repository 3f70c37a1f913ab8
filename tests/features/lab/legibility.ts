/** Measures the texts of the stage and the logs as the browser has drawn them. */
import type { LabPage } from './page.ts';

const PIXELS_MIN = 10.5;

/** Evaluated in the page. A text counts with the box of its ink, which is lower than its line. */
const FLAWS = `(() => {
  const all = (selector) => [...document.querySelectorAll(selector)];
  const pen = document.createElement('canvas').getContext('2d');
  const isSeen = (element) => Number(element.closest('[opacity]')?.getAttribute('opacity') ?? 1) > 0.5 && element.checkVisibility();
  const inkOf = (element) => {
    const node = [...element.childNodes].find((child) => child.nodeType === Node.TEXT_NODE && child.data.trim() !== '');
    if (node === undefined || !isSeen(element)) return [];
    const style = getComputedStyle(element);
    const pixels = parseFloat(style.fontSize) * (element.getScreenCTM?.().a ?? 1);
    const range = document.createRange();
    range.selectNode(node);
    const { left, right, top, height } = range.getBoundingClientRect();
    pen.font = style.fontWeight + ' ' + pixels + 'px ' + style.fontFamily;
    const sizes = pen.measureText(node.data);
    const baseline = top + (height * sizes.fontBoundingBoxAscent) / (sizes.fontBoundingBoxAscent + sizes.fontBoundingBoxDescent);
    const box = { left, right, top: baseline - sizes.actualBoundingBoxAscent, bottom: baseline + sizes.actualBoundingBoxDescent };
    return [{ element, text: node.data, pixels, box }];
  };
  const meet = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  const isWithin = (a, b) => a.left >= b.left - 1 && a.right <= b.right + 1 && a.top >= b.top - 1 && a.bottom <= b.bottom + 1;
  const meetsCircle = (box, { x, y, width }) => {
    const [cx, cy] = [x + width / 2, y + width / 2];
    return Math.hypot(Math.max(box.left - cx, 0, cx - box.right), Math.max(box.top - cy, 0, cy - box.bottom)) < width / 2 - 1;
  };
  const texts = all('.stage text, .logs .log-box, .log-index, .legend span, .read-steps *').flatMap(inkOf);
  const marks = all('.stage .crown, .vote-pip, .stage .message-body, .read-round circle, .logs .log-tick, .client-body').filter(isSeen);
  const stage = document.querySelector('.stage').getBoundingClientRect();
  return texts.flatMap(({ element, text, pixels, box }, i) => {
    const own = element.closest('.client-texts')?.previousElementSibling.firstElementChild;
    const holder = (own ?? element.closest('.log-box'))?.getBoundingClientRect() ?? (element.closest('.stage') && stage);
    const bodies = element.matches('.member-name, .member-term') ? [] : all('.stage .member-body');
    return [
      pixels < ${PIXELS_MIN} && 'has ' + pixels.toFixed(1) + ' pixels',
      holder && !isWithin(box, holder) && 'leaves its place',
      bodies.some((body) => meetsCircle(box, body.getBoundingClientRect())) && 'meets a member',
      ...texts.slice(0, i).map((other) => meet(box, other.box) && 'meets "' + other.text + '"'),
      // Messages pass under all texts but their labels.
      ...marks.filter((mark) => mark !== own && (element.matches('.message-label') || !mark.matches('.message-body')))
        .map((mark) => meet(box, mark.getBoundingClientRect()) && 'meets ' + (mark.getAttribute('class') ?? 'a tick')),
    ].filter(Boolean).map((flaw) => '"' + text + '" ' + flaw);
  });
})()`;

/** The texts that are too small, cut off or covered. */
export async function illegibleTexts(lab: LabPage): Promise<string[]> {
  return [...new Set((await lab.page.evaluate(FLAWS)) as string[])];
}

const CUT_OFF = `[...document.querySelectorAll('button:not(.log-box), select')].filter((control) => {
  const { left, right } = control.getBoundingClientRect();
  const place = control.closest('aside, dialog, body').getBoundingClientRect();
  const isOutside = left < place.left - 1 || right > Math.min(place.right, innerWidth) + 1;
  return control.checkVisibility() && (isOutside || control.scrollWidth > control.clientWidth + 1);
}).map((control) => control.textContent)`;

/** The texts of the controls that leave the screen or their panel, or that are too narrow for their text. */
export function cutOffControls(lab: LabPage): Promise<string[]> {
  return lab.page.evaluate(CUT_OFF);
}

/** A box or a mark counts only if it lies wholly in its row's place for boxes. */
const UNMARKED = `__lab.session.view().members.flatMap(({ id, log }) => {
  const row = document.querySelector('[data-testid="log-row"][data-member="' + id + '"]');
  const inView = (selector) => [...row.querySelectorAll(selector)].filter((element) => {
    const [own, place] = [element, element.closest('.log-boxes, .log-row')].map((each) => each.getBoundingClientRect());
    return element.checkVisibility() && own.left >= place.left - 1 && own.right <= place.right + 1;
  });
  const shown = inView('.log-box').map((box) => Number(box.dataset.index));
  const hidden = log.filter(({ kind, index }) => kind === 'put' && !shown.includes(index));
  const earlier = hidden.filter(({ index }) => shown.length === 0 || index < shown[0]);
  return [['earlier', earlier.length], ['later', hidden.length - earlier.length]].flatMap(([side, count]) => {
    const marked = Number(inView('[data-testid="hidden-' + side + '"]')[0]?.textContent) || 0;
    return marked === count ? [] : 'member ' + id + ' hides ' + count + ' ' + side + ' writes, and marks ' + marked;
  });
})`;

/** The rows whose marks do not count the writes that are out of view. */
export function unmarkedWrites(lab: LabPage): Promise<string[]> {
  return lab.page.evaluate(UNMARKED);
}

const UNPICTURED = `Object.entries({
  dashed: '.box-dashed', solid: '.box-solid', filled: '.box-filled', memory: '.in-memory', struck: '.struck',
  tick: '.log-tick', started: '[data-kind="publish"]', hidden: '.log-hidden',
}).filter(([sign, drawn]) => document.querySelector('[data-sign="' + sign + '"]') && !document.querySelector('.logs ' + drawn))
  .map(([sign]) => sign)`;

/** The signs of the logs that the legend explains although no log shows them. */
export function signsWithoutPicture(lab: LabPage): Promise<string[]> {
  return lab.page.evaluate(UNPICTURED);
}
