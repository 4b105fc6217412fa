// What all pages share: answers that are asked for again, dialogs, tables, texts of other people.
import {h, render} from './lib/preact.js';
import {useEffect, useRef, useState} from './lib/hooks.js';
import htm from './lib/htm.js';
import {later, request} from './api.js';
import {UNKNOWN, ago, count} from './format.js';
import {oneLine, toBase64} from './value.js';

/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => any} */
export const html = htm.bind(h);
export {render, useEffect, useRef, useState};

const RETRY_MS = 2000;
/** The wait that one notices. */
const LATE_MS = 1500;
/** How often a page asks again, so that it follows changes and the end of a permission. */
export const FOLLOW_MS = 5000;

/** @type {(error?: {status?: number, name?: string}) => boolean} */
export const isForbidden = (error) => error?.status === 401 || /AUTHORIZATION_FAILED|^403/.test(error?.name ?? '');

/** @type {(error?: {name?: string}) => boolean} */
export const isOutdated = (error) => error?.name === 'PREVIEW_OUTDATED';

const get = (url) => request('GET', url);

/**
 * The answer to a GET, or to another way to ask, asked for again every `everyMs`. While that fails, the last answer stays beside the
 * error, unless the user may not see it any more, or it is gone.
 */
export function useAnswer(url, everyMs = 0, ask = get) {
  const [state, setState] = useState({});
  const [turn, setTurn] = useState(0);
  const again = () => setTurn((n) => n + 1);
  useEffect(() => {
    if (!url) return undefined;
    let over = false;
    let cancel = () => {};
    const look = async () => {
      let waitMs = everyMs;
      try {
        const answer = await ask(url);
        if (!over) setState({url, answer});
      } catch (error) {
        if (!over) setState((old) => isForbidden(error) || error.status === 404 ? {error} : {...old, error});
        waitMs = error.retriable ? RETRY_MS : everyMs;
      }
      if (!over && waitMs) cancel = later(look, waitMs);
    };
    look();
    window.addEventListener('logged-in', again);
    return () => { over = true; cancel(); window.removeEventListener('logged-in', again); };
  }, [url, turn]);
  return {...state, stale: state.url !== url, again};
}

/** A sentence of the server begins with a capital only if its first word is no name. */
const capitalized = (text = '') => text.replace(/^(an?|the|there|this|that|it|no|not|nothing|only|some|expected|topic|partition|offset|group|queue|node|broker|user|link)(?= )/, (word) => word[0].toUpperCase() + word.slice(1));

/** The state of a form whose answer takes long, in the place of its error. */
const WAITING = {isWaiting: true};

/** The server's sentence about what went wrong. */
export function Failed({error, again, children}) {
  const box = useRef();
  useEffect(() => { if (error?.isOfAction) box.current.scrollIntoView({block: 'nearest'}); }, [error]);
  if (!error) return null;
  if (error.isWaiting) return html`<p class="soft" role="status">Waiting for the cluster to answer.</p>`;
  return html`<div class="failed" role="alert" ref=${box}>
    <p><strong>${capitalized(error.message)}</strong>${error.retriable ? ' Retrying every 2 s.' : ''}</p>
    ${/AUTHORIZATION_FAILED|^403/.test(error.name) && html`<p>You do not have permission for this. An administrator can grant it under Users.</p>`}
    ${children}
    <p class="soft">${error.status ? `${error.status} ` : ''}${error.name}${again && !error.retriable && html` <button onClick=${again}>Retry</button>`}</p>
  </div>`;
}

/** Whose figures an answer lacks; of nodes that are away the page says so itself. */
export function Missing({nodes = [], away = []}) {
  const silent = nodes.filter((node) => !away.some((b) => b.nodeId === node && b.fenced));
  return silent.length > 0 && html`<p class="note">Node ${silent.join(', ')} did not respond, so its data is missing.</p>`;
}

/** A name or text that somebody else has chosen. */
export const Text = ({of}) => html`<bdi>${oneLine(String(of ?? ''), 5000)}</bdi>`;

export const topicAddress = (name, rest = '') => `#/topics/${encodeURIComponent(name)}${rest}`;
export const groupAddress = (name, rest = '') => `#/groups/${encodeURIComponent(name)}${rest}`;
/** @type {(name: string) => string} */
export const linkAddress = (name) => `#/links/${encodeURIComponent(name)}`;
/** @type {(topic: string, partition: number, offset: string) => string} */
export const recordAddress = (topic, partition, offset) => topicAddress(topic, `/records?from=offset&at=${offset}&partition=${partition}&open=${partition}:${offset}`);
/** @type {(topic: string, key: Uint8Array) => string} */
export const timelineAddress = (topic, key) => topicAddress(topic, `/timeline?key=${encodeURIComponent(toBase64(key))}`);
export const TopicLink = ({name}) => html`<a href=${topicAddress(name)}><${Text} of=${name} /></a>`;
export const GroupLink = ({name}) => html`<a href=${groupAddress(name)}><${Text} of=${name} /></a>`;

/** Whether a page has waited for its answers longer than one notices. */
export function useLate() {
  const [isLate, setLate] = useState(false);
  useEffect(() => later(() => setLate(true), LATE_MS), []);
  return isLate;
}

/** A page before its first answer: its heading alone, so that nothing jumps. */
export const Awaited = ({title, crumb, error}) => html`<div class="title"><div>${crumb}<h1 tabindex="-1" class=${crumb ? 'name' : ''}>${crumb ? html`<${Text} of=${title} />` : title}</h1></div>${useLate() && !error && html`<p class="soft">Still loading.</p>`}</div>`;

export const Facts = ({facts}) => html`<dl class="facts line">${facts.filter(([, value]) => value !== undefined && value !== UNKNOWN).map(([what, value]) =>
  html`<div key=${what}><dt>${what}</dt><dd>${value}</dd></div>`)}</dl>`;

export function Copy({text, label = 'Copy'}) {
  const [done, setDone] = useState(false);
  const copy = async () => {
    const area = document.createElement('textarea');
    area.value = typeof text === 'function' ? text() : text;
    if (navigator.clipboard) {
      await navigator.clipboard.writeText(area.value).then(() => setDone(true), () => say('The browser did not allow copying.'));
    } else { // on pages without TLS
      document.body.append(area);
      area.select();
      setDone(document.execCommand('copy'));
      area.remove();
    }
    setTimeout(() => setDone(false), 1500);
  };
  return html`<button class="copy" onClick=${copy}><span class=${done ? 'away' : ''}>${label}</span><span class="done ${done ? '' : 'away'}" aria-hidden=${!done}>Copied</span></button>`;
}

/**
 * The state of a dialog that a parameter of the address can open. The parameter is taken out, so that its link works again.
 * @param {URLSearchParams} query
 * @param {string} name
 * @param {(value: string) => ?object} read
 */
export function useLinked(query, name, read) {
  const [state, setState] = useState(null);
  useEffect(() => {
    if (!query.has(name)) return;
    setState(read(query.get(name)));
    query.delete(name);
    if (location.hash.includes(`?${name}=`)) history.replaceState(null, '', location.hash.split('?')[0]);
  }, [query]);
  return [state, setState];
}

/** Shows the result of an action for a while, in the window and to screen readers. */
export function say(text) {
  const line = document.getElementById('said');
  line.textContent = text;
  clearTimeout(say.timer);
  say.timer = setTimeout(() => { line.textContent = ''; }, 8000);
}

/**
 * Shows the failure of an action until the user dismisses it.
 * @param {?{message: string}} error null removes the last one
 */
export function sayFailed(error) {
  const shown = error && html`<${Text} of=${error.message} /><button class="quiet" onClick=${() => sayFailed(null)}>Dismiss</button>`;
  render(shown, document.getElementById('failure'));
}

/** Whether the page has typed input that is not sent yet. Its element has the attribute `data-draft`. */
export const hasDraft = () => Boolean(document.querySelector('[data-draft]'));

/** Whether a draft may go: there is none, or the user agrees. */
export const mayDiscard = () => !hasDraft() || confirm('Discard what you have typed?');

/** The fields whose text is worth a question: not a search, a login or the name that confirms. */
const DRAFT_FIELDS = 'textarea, input:not([type=search], [type=checkbox], [type=radio], .confirms, #login *)';

/**
 * Drops the second click of a double click if the first has put another control under the pointer.
 */
export function guardDoubleClicks() {
  let first;
  window.addEventListener('click', (e) => {
    const control = e.target.closest('button, a, label, summary');
    const now = {control, text: control?.textContent};
    // Keys, scripts and the click that a label passes on are not counted.
    if (e.detail === 1 && !e.target.matches('label input')) first = now;
    if (e.detail < 2 || !control || (control === first?.control && now.text === first.text) || e.target.matches('input, textarea, select')) return;
    e.preventDefault();
    e.stopPropagation();
  }, true);
}

/** A modal dialog. A click beside it closes it only while nothing was entered, and Esc asks before it takes typed text. */
export function Dialog({title, close, children, wide}) {
  const box = useRef();
  const hasInput = useRef(false);
  useEffect(() => {
    const opener = document.activeElement;
    box.current.showModal();
    return () => opener?.isConnected && opener.focus();
  }, []);
  const entered = (e) => {
    hasInput.current = true;
    if (e.target.matches(DRAFT_FIELDS)) box.current.dataset.draft = '';
  };
  // Browsers let a page refuse "cancel" only once, so the key is taken before it.
  const cancel = (e) => {
    if (!('draft' in box.current.dataset)) return;
    e.preventDefault();
    if (mayDiscard()) box.current.close();
  };
  return html`<dialog ref=${box} class=${wide ? 'wide' : ''} aria-labelledby="dialog-title" onClose=${close} onInput=${entered} onCancel=${cancel}
      onKeyDown=${(e) => e.key === 'Escape' && !e.isComposing && cancel(e)} onMouseDown=${(e) => e.target === box.current && e.detail < 2 && !hasInput.current && box.current.close()}>
    <div class="sheet">
      <header><h2 id="dialog-title">${title}</h2><button class="quiet" onClick=${() => box.current.close()} aria-label="Close">✕</button></header>
      ${children}
    </div></dialog>`;
}

/**
 * A dialog whose file is loaded when it is opened.
 * @param {{file: string, close: () => void}} props and those of the dialog
 */
export function OnDemand({file, ...props}) {
  const {answer, error} = useAnswer(`./${file}.js`, 0, (url) => import(url));
  return answer ? h(answer.default, props) : error && html`<${Dialog} title="This dialog failed to load" close=${props.close}><p>Reload the page when this node is reachable.</p><//>`;
}

/** What a form does when it is sent, and the error if that fails. A form that waits is not sent twice. */
export function useSubmit(run) {
  const [error, show] = useState(null);
  const setError = (problem) => show(problem && Object.assign(problem, {retriable: false, isOfAction: true})); // nothing sends a form again
  const busy = useRef(false);
  const isShown = useRef(true);
  useEffect(() => () => { isShown.current = false; }, []);
  const submit = async (event) => {
    event.preventDefault();
    if (busy.current) return;
    busy.current = true;
    const dialog = event.target.closest('dialog');
    const timer = setTimeout(() => show(WAITING), LATE_MS);
    try {
      await run(event);
      dialog?.removeAttribute('data-draft');
      setError(null);
    } catch (problem) {
      if (isShown.current) setError(problem);
      else sayFailed(problem);
    }
    clearTimeout(timer);
    busy.current = false;
  };
  return {submit, error, setError};
}

/**
 * A form that confirms a preview. It has a plan only for the present question, and `run` gets the plan that is shown.
 * @param {string | false} question the inputs of the preview; false asks nothing
 * @param {() => Promise<any>} ask
 * @param {(plan: any) => Promise<void>} run
 * @param {(plan: any) => unknown} [essence] for an action that plans again by itself: what must still hold when it is confirmed
 */
export function usePlan(question, ask, run, essence) {
  const {answer, error: refusal, stale, again} = useAnswer(question, 0, ask);
  const plan = stale ? undefined : answer;
  const {submit, error} = useSubmit(async () => {
    if (!plan) return;
    if (essence && JSON.stringify(essence(await ask())) !== JSON.stringify(essence(plan))) {
      again();
      throw Object.assign(new Error('The preview has changed, so nothing was done. Check it, and confirm again.'), {name: 'PREVIEW_OUTDATED'});
    }
    await run(plan).catch((problem) => {
      if (isOutdated(problem)) again();
      throw problem;
    });
  });
  return {plan, submit, error: error || (question ? refusal : null)};
}

/**
 * Asks before something that does not come back: what it does, and the name typed. It waits for a preview that `isPending`, and asks for
 * the name again if the preview was outdated.
 */
export function Confirm({title, children, name, label, run, close, staysOpen, isPending = false, onTyping = () => {}}) {
  const [typed, setTyped] = useState('');
  const {submit, error} = useSubmit(async () => {
    await run().catch((problem) => {
      if (isOutdated(problem)) setTyped('');
      throw problem;
    });
    if (!staysOpen) close();
  });
  return html`<${Dialog} title=${title} close=${close}><form class="stack" onSubmit=${submit}>${children}
    <label><span>To confirm, type <${Text} of=${name} /></span><input class="confirms" value=${typed} onInput=${(e) => { setTyped(e.target.value); onTyping(); }} autofocus autocomplete="off" spellcheck="false" /></label>
    <${Failed} error=${error} />
    <p class="actions"><button class="main danger" disabled=${typed !== name || isPending}>${label}</button></p></form><//>`;
}

/** The head of a column by which one can sort. `sort` is "name", or "-name" for the largest first. */
function Sort({by, sort, set, cls, label}) {
  const isDown = sort === `-${by}`;
  const next = isDown || (by === 'name' && sort !== by) ? by : `-${by}`;
  const order = isDown ? 'descending' : sort === by ? 'ascending' : 'none';
  return html`<th class=${cls} aria-sort=${order}><button class="sort" onClick=${() => set(next)}>${label}<span aria-hidden="true">${{none: '', descending: '↓', ascending: '↑'}[order]}</span></button></th>`;
}

/**
 * A table. A column has a heading, a class, what it shows of a row, and by what one can sort; one that no row knows anything for is left
 * out.
 */
export function Table({rows, id = (row) => row.name, columns, sort, set}) {
  const known = columns.filter(([, , cell]) => rows.length === 0 || rows.some((row) => cell(row) !== UNKNOWN));
  return html`<table><thead><tr>${known.map(([label, cls = '', , by]) => by && sort ? html`<${Sort} key=${label} ...${{label, cls, by, sort, set}} />` : html`<th key=${label} class=${cls}>${label}</th>`)}</tr></thead>
    <tbody>${rows.map((row) => html`<tr key=${id(row)}>${known.map(([label, cls = '', cell]) => html`<td key=${label} class=${cls}>${cell(row)}</td>`)}</tr>`)}</tbody></table>`;
}

/**
 * The mark of a place where a list is not complete, with the way to the rest.
 * @param {{label: string, more: () => void, children: unknown, disabled?: boolean}} props
 */
export const More = ({label, more, children, disabled}) => html`<p class="more">${children} <button type="button" disabled=${disabled} onClick=${more}>${label}</button></p>`;

/**
 * The first rows of a long list, and the mark that leads to the others.
 * @template T
 * @param {T[]} rows
 * @param {number} first how many are shown at first
 * @returns {[T[], unknown]}
 */
export function useFirst(rows, first) {
  const [limit, setLimit] = useState(first);
  return [rows.slice(0, limit), rows.length > limit && html`<${More} label="Show more" more=${() => setLimit(limit + 200)}>${count(limit)} of ${count(rows.length)} shown.<//>`];
}

export const Warn = ({when = true, children}) => html`<span class=${when ? 'warn' : ''}>${children}</span>`;

/** Figures change in place; rows stay where they are until one asks another question. */
export function useSteady(rows, question) {
  const last = useRef({});
  if (!rows) return rows;
  const places = new Map(last.current.question === question ? last.current.names.map((name, i) => [name, i]) : []);
  const place = (row) => places.get(row.name) ?? Infinity;
  const steady = rows.slice().sort((a, b) => place(a) < place(b) ? -1 : place(a) > place(b) ? 1 : 0);
  last.current = {question, names: steady.map((row) => row.name)};
  return steady;
}

export function Tabs({label, tabs, current}) {
  return html`<nav class="tabs" aria-label=${label}>${tabs.map(([name, text, href]) => html`<a key=${name} href=${href} aria-current=${name === current ? 'page' : undefined}>${text}</a>`)}</nav>`;
}

/**
 * Links to where the console can act on a problem.
 * @param {Record<string, any>} problem
 */
function remedies({id = '', subject = '', record: r, todo = '', command = ''}) {
  const [, topic] = /^partition (\S+)/.exec(subject) || [];
  const [, link] = /^millrace link describe (\S+)$/.exec(command) || [];
  if (link) return [['Open the link', linkAddress(link)]];
  if (r) return [['Open the record', recordAddress(r.topic, r.partition, r.offset)], ['Skip it…', groupAddress(subject.slice('group '.length), `?skip=${r.topic}:${r.partition}:${r.offset}`)]];
  if (id.startsWith('queue-dead-letters:')) return [['Redeliver or purge them…', groupAddress(subject.slice('group '.length), '/dead')]];
  if (id.startsWith('open-transaction:')) return [['Abort it…', topic ? topicAddress(topic, '/partitions') : '#/transactions']];
  return topic && (todo + command).includes('accept-loss') ? [['Accept the loss…', topicAddress(topic, `/partitions?loss=${subject.split(' ')[2]}`)]] : [];
}

/** Why something is so: the cause, what shows it, and what to do. */
export function Why({problem, withText = false}) {
  const links = remedies(problem).filter(([, href]) => href !== location.hash);
  // Relative, because a proxy may serve the console below a path.
  if (problem.manual) links.push(['Read the manual', `.${problem.manual}`]);
  return html`<div class="why">
    ${withText && problem.text !== problem.cause && html`<p><strong><${Text} of=${problem.text} /></strong></p>`}
    <p><${Text} of=${problem.cause} /></p>
    ${problem.evidence?.length > 0 && html`<dl>${problem.evidence.map(([what, value]) => html`<div><dt><${Text} of=${what} /></dt><dd><${Text} of=${value} /></dd></div>`)}</dl>`}
    ${problem.todo && html`<p><strong>What to do.</strong> <${Text} of=${problem.todo} /></p>`}
    ${links.length > 0 && html`<p class="actions links">${links.map(([label, href]) => html`<a href=${href}>${label}</a>`)}</p>`}
    ${problem.command && html`<p class="command"><code tabindex="0"><${Text} of=${problem.command} /></code><${Copy} text=${problem.command} /></p>`}
  </div>`;
}

/** What needs attention; each opens to its cause. */
export function Problems({problems}) {
  return html`<ul class="problems">${problems.map((p) => html`<li key=${p.id}><details>
    <summary><span class="level ${p.level === 'warn' ? 'warn' : ''}">${p.level === 'warn' ? 'Warning' : 'Note'}</span><span class="text"><${Text} of=${p.text} /></span><span class="since">for ${ago(p.sinceMs)}</span><span class="ask">Why</span></summary>
    <${Why} problem=${p} /></details></li>`)}</ul>`;
}
