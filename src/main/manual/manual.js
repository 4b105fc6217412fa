// The behaviour of a page of the manual: the theme, the menu, code blocks and the search field. search.js does the searching.
'use strict';

/** @typedef {{address: string, page: string, heading: string, excerpt: string[]}} Result */

const ASSETS = new URL('.', /** @type {HTMLScriptElement} */ (document.currentScript).src);
const COPIED_MS = 1500;

/**
 * A choice that the user has made in the console.
 * @param {string} name
 * @returns {string | null}
 */
function preference(name) {
  try {
    return localStorage.getItem(`millrace.${name}`);
  } catch {
    return null; // The browser forbids storage.
  }
}

/**
 * An element that every page has.
 * @param {string} selector
 */
const part = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Partial<HTMLElementTagNameMap[T]>} properties
 * @param {(Node | string)[]} children
 */
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

function setUpMenu() {
  const button = part('.menu');
  const pages = part('.pages');
  const show = (/** @type {boolean} */ isOpen) => {
    button.ariaExpanded = String(isOpen);
    pages.classList.toggle('open', isOpen);
    part('main').inert = isOpen;
  };
  button.addEventListener('click', () => show(button.ariaExpanded !== 'true'));
  document.addEventListener('keydown', (event) => {
    if (event.key !== 'Escape' || button.ariaExpanded !== 'true') return;
    show(false);
    button.focus();
  });
  addEventListener('hashchange', () => show(false));
  addEventListener('pagehide', () => show(false));
  new ResizeObserver(() => button.offsetParent || show(false)).observe(button);
  const current = pages.querySelector('[aria-current]');
  if (current instanceof HTMLElement) pages.scrollTop = current.offsetTop - pages.clientHeight * 0.75;
}

function setUpText() {
  for (const heading of document.querySelectorAll('main :is(h2, h3, h4):not(:has(a))')) {
    heading.append(element('a', {className: 'anchor', href: `#${heading.id}`}, ...heading.childNodes));
  }
  const highlighter = Reflect.get(window, 'hljs');
  for (const code of document.querySelectorAll('pre > code')) {
    if (highlighter?.getLanguage(code.className.replace('language-', ''))) highlighter.highlightElement(code);
    // Browsers offer the clipboard only over HTTPS and on this machine.
    if (navigator.clipboard) addCopyButton(/** @type {HTMLElement} */ (code.parentElement));
  }
}

/**
 * What a reader pastes: of a terminal session, only the commands.
 * @param {HTMLElement} block
 */
function textToCopy(block) {
  const text = block.textContent ?? '';
  const commands = text.match(/(?<=^\$ )(?:.*\\\n)*.*/gm);
  return commands && block.querySelector('.language-console') ? commands.join('\n') : text;
}

/** @param {HTMLElement} block */
function addCopyButton(block) {
  const button = element('button', {}, 'Copy');
  button.addEventListener('click', async () => {
    button.textContent = await navigator.clipboard.writeText(textToCopy(block)).then(() => 'Copied', () => 'Not copied');
    setTimeout(() => { button.textContent = 'Copy'; }, COPIED_MS);
  });
  const frame = element('div', {className: 'code'});
  block.replaceWith(frame);
  frame.append(block, button);
}

/**
 * @param {Result} result
 * @param {number} index
 */
function option({address, page, heading, excerpt}, index) {
  return element('a', {id: `_result-${index}`, role: 'option', tabIndex: -1, href: new URL(`../${address}`, ASSETS).href},
    element('strong', {}, heading), ' ', element('small', {}, address.includes('#') ? page : ''),
    element('span', {}, ...excerpt.map((text, i) => (i % 2 ? element('mark', {}, text) : text))));
}

function setUpSearch() {
  const field = /** @type {HTMLInputElement} */ (part('.search input'));
  const list = part('#_results');
  const status = part('.found [role=status]');
  /** @type {Worker | undefined} */
  let worker;
  let answered = '';
  let chosen = 0;
  let isEntered = false;

  const show = (/** @type {boolean} */ isOpen) => {
    part('.found').hidden = !isOpen;
    field.ariaExpanded = String(isOpen);
  };
  const choose = (/** @type {number} */ index) => {
    chosen = Math.max(0, Math.min(list.children.length - 1, index));
    [...list.children].forEach((each, i) => { each.ariaSelected = String(i === chosen); });
    field.setAttribute('aria-activedescendant', list.children[chosen]?.id ?? '');
    list.children[chosen]?.scrollIntoView({block: 'nearest'});
  };
  const open = () => /** @type {HTMLElement | undefined} */ (list.children[chosen])?.click();
  const fail = () => {
    worker?.terminate();
    worker = undefined;
    status.textContent = 'The search could not be loaded. Type to try again.';
  };
  const answer = (/** @type {MessageEvent<{query: string, results?: Result[]}>} */ {data: {query, results}}) => {
    if (!results) return fail();
    if (query !== field.value) return;
    answered = query;
    list.replaceChildren(...results.map(option));
    list.hidden = !results.length;
    status.textContent = results.length ? 'Choose with ↑ ↓, and open with Enter.' : 'No section matches.';
    choose(0);
    // A fast typist presses Enter before the results are there.
    if (isEntered) open();
    isEntered = false;
  };
  const ask = () => {
    show(field.value.trim() !== '');
    // Browsers start no worker from a file.
    if (location.protocol === 'file:') {
      status.textContent = 'The search needs a web server. Open /docs/ on a node, or serve this folder.';
      return;
    }
    if (!worker) {
      status.textContent = 'Loading the search…';
      worker = Object.assign(new Worker(new URL('search.js', ASSETS)), {onmessage: answer, onerror: fail});
    }
    isEntered = false;
    worker.postMessage(field.value);
  };

  field.addEventListener('focus', ask);
  field.addEventListener('input', ask);
  field.addEventListener('blur', () => show(false));
  field.addEventListener('keydown', (event) => {
    if (event.isComposing) return;
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault();
      choose(chosen + (event.key === 'ArrowDown' ? 1 : -1));
    } else if (event.key === 'Enter') {
      isEntered = answered !== field.value;
      if (!isEntered) open();
    } else if (event.key === 'Escape') {
      field.blur();
    }
  });
  // The field keeps the focus, or the list would close before the click.
  list.addEventListener('mousedown', (event) => event.preventDefault());
  list.addEventListener('click', () => field.blur());
  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.target === field || event.ctrlKey || event.metaKey || preference('keys') === 'off') return;
    event.preventDefault();
    field.focus();
    field.select();
  });
}

document.documentElement.dataset.theme = preference('theme') ?? 'system';
document.addEventListener('DOMContentLoaded', () => {
  setUpMenu();
  setUpSearch();
  setUpText();
});
