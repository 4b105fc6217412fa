// The frame: sections, keys, finding things, the log-in, and the state of the connection.
import {html, render, useEffect, useRef, useState, useAnswer, useSubmit, Dialog, Failed, Text, groupAddress, guardDoubleClicks, hasDraft, mayDiscard, say, sayFailed, topicAddress} from './ui.js';
import {useCluster, useProblems, useTopics} from './answers.js';
import {isLoggedIn, later, logIn, logOut} from './api.js';
import {applyTheme, clock, duration, plural, setView, view} from './format.js';

const SECTIONS = [['overview', 'Overview', '#/'], ['topics', 'Topics', '#/topics'], ['groups', 'Groups', '#/groups'], ['nodes', 'Nodes', '#/nodes'], ['why', 'Why', '#/why']];
/** Those that a cluster has if it names the feature: the last entry, or else the first. */
const FEATURES = [['transactions', 'Transactions', '#/transactions'], ['schemas', 'Schemas', '#/schemas'], ['links', 'Links', '#/links'], ['connections', 'Connections', '#/connections', 'users'], ['users', 'Users', '#/users'], ['quotas', 'Quotas', '#/quotas', 'users'], ['config', 'Settings', '#/config']];
/** The sections for which the permission to see the cluster's settings is enough. */
const OF_SETTINGS = ['quotas', 'config'];
/** The manual's section for each of the console's. */
const MANUAL = new Map([
  ['overview', 'docs/operate/console.html'],
  ['topics', 'docs/operate/running-a-cluster.html#managing-topics'],
  ['groups', 'docs/operate/monitoring.html#consumer-lag'],
  ['nodes', 'docs/operate/scaling.html'],
  ['why', 'docs/operate/monitoring.html#diagnosing-problems-with-why'],
  ['transactions', 'docs/operate/troubleshooting.html#hanging-transactions'],
  ['schemas', 'docs/build/schema-registry.html'],
  ['links', 'docs/operate/cluster-links.html'],
  ['connections', 'docs/build/tickets.html#list-and-disconnect-users'],
  ['users', 'docs/operate/authentication-and-acls.html#users'],
  ['quotas', 'docs/operate/authentication-and-acls.html#quotas'],
  ['config', 'docs/operate/configuration.html#dynamic-configuration'],
]);
const LOOK_MS = 2000;
const SESSION_MS = 5000;
const PREFIX_MS = 1200;
const SETTLE_MS = 2000;

let turns = 0;
let sessions = 0;
const decoded = (part) => { try { return decodeURIComponent(part); } catch { return part; } };

/** What the address names, and the number of the visit. Links to the first console name a topic alone. */
function place() {
  const [path, query] = location.hash.slice(1).split('?');
  const parts = path.split('/').filter(Boolean).map(decoded);
  return {parts: path && path[0] !== '/' ? ['topics', ...parts] : parts, query: new URLSearchParams(query), turn: turns++};
}

/** Each page has a file, loaded when it is first shown, and the rest some seconds after the first page. */
const PAGES = ['overview', 'topics', 'topic', 'groups', 'group', 'nodes', 'why', 'config'];
/** These are loaded only when they are shown. */
const ON_DEMAND = ['transactions', 'schemas', 'links', 'connections', 'users', 'quotas'];
const REST_MS = 3000;
const load = (page) => import(`./${page}.js`);

function Page({parts: [section = 'overview', name, tab], query, turn}) {
  const [loaded, setLoaded] = useState({});
  const one = section.slice(0, -1);
  const page = name && PAGES.includes(one) ? one : section;
  const isThere = PAGES.includes(page) || ON_DEMAND.includes(page);
  useEffect(() => {
    let isLeft = false;
    if (isThere) load(page).then((file) => ({page, Shown: file.default}), () => ({page: 'lost'})).then((next) => isLeft || setLoaded(next));
    return () => { isLeft = true; };
  }, [page]);
  useEffect(() => later(() => PAGES.forEach((each) => load(each).catch(() => {})), REST_MS), []);
  if (!isThere) return html`<h1 tabindex="-1">Page not found</h1><p><a href="#/">Go to the overview</a></p>`;
  if (loaded.page === 'lost') return html`<h1 tabindex="-1">This page failed to load</h1><p>Reload it when this node is reachable.</p>`;
  return loaded.page === page && html`<${loaded.Shown} key=${page === 'why' ? turn : `${page} ${name}`} name=${name} tab=${tab} query=${query} turn=${turn} />`;
}

/** Type a part of a name, choose with the arrows, go with Enter. */
function Find({sections, close}) {
  const [text, setText] = useState('');
  const [chosen, setChosen] = useState(0);
  const [entered, setEntered] = useState(false);
  const topics = useTopics({search: text, limit: 8, internal: true});
  const groups = useAnswer('v1/groups');
  const typed = text.toLowerCase();
  const hits = [
    ...sections.filter(([, label]) => text && label.toLowerCase().startsWith(typed)).map(([, label, href]) => ['page', label, href]),
    ...(groups.answer?.groups || []).filter((g) => text && g.name.toLowerCase().includes(typed)).slice(0, 4).map((g) => ['group', g.name, groupAddress(g.name)]),
    ...(topics.answer?.topics || []).map((t) => ['topic', t.name, topicAddress(t.name)]),
  ].slice(0, 10);
  const go = (href) => { close(); location.hash = href; };
  const key = (e) => {
    if (e.key === 'ArrowDown' || e.key === 'ArrowUp') {
      e.preventDefault();
      setChosen((n) => Math.max(0, Math.min(hits.length - 1, n + (e.key === 'ArrowDown' ? 1 : -1))));
    } else if (e.key === 'Enter') {
      e.preventDefault();
      setEntered(true);
    }
  };
  // Who types fast presses Enter before the answer is there.
  useEffect(() => {
    if (!entered || topics.stale) return;
    setEntered(false);
    if (hits[chosen]) go(hits[chosen][2]);
  }, [entered, topics.stale]);
  return html`<${Dialog} title="Find a topic or group" close=${close}>
    <input class="grow" type="search" role="combobox" aria-expanded="true" aria-controls="hits" aria-label="Part of a name" aria-activedescendant=${hits[chosen] ? `hit${chosen}` : undefined}
      autofocus value=${text} onInput=${(e) => { setText(e.target.value); setChosen(0); }} onKeyDown=${key} />
    <ul id="hits" role="listbox" aria-label="Found">${hits.map(([kind, label, href], i) => html`
      <li key=${href} id="hit${i}" role="option" aria-selected=${i === chosen} onClick=${() => go(href)}><span><${Text} of=${label} /></span><small>${kind}</small></li>`)}</ul>
    <p class="soft">${topics.answer ? (hits.length ? `${plural(topics.answer.count, 'topic')} ${text ? 'found' : 'in total'}` : 'No matches.') : ' '}</p>
  <//>`;
}

const KEYS = [['/', 'find a topic or group'], ['g, then o t g n w', 'go to a section'], ['↑ ↓', 'next record'], ['Enter', 'open'], ['Esc', 'close'], ['?', 'this list']];

function Choice({name, label, options}) {
  return html`<fieldset class="choice"><legend>${label}</legend>${options.map(([value, text]) => html`
    <label key=${value}><input type="radio" name=${name} checked=${view[name] === value} onChange=${() => setView(name, value)} />${text}</label>`)}</fieldset>`;
}

function Help({close}) {
  return html`<${Dialog} title="Shortcuts and display" close=${close}>
    <dl class="keys">${KEYS.map(([key, what]) => html`<div key=${key}><dt><kbd>${key}</kbd></dt><dd>${what}</dd></div>`)}</dl>
    <${Choice} name="keys" label="Shortcuts" options=${[['on', 'on'], ['off', 'off']]} />
    <${Choice} name="clock" label="Time zone" options=${[['local', 'local'], ['utc', 'UTC']]} />
    <${Choice} name="theme" label="Theme" options=${[['system', 'system'], ['light', 'light'], ['dark', 'dark']]} />
  <//>`;
}

function LogIn({close}) {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const {submit, error} = useSubmit(async () => {
    setPassword('');
    await logIn(user, password);
    close();
  });
  return html`<${Dialog} title="Log in" close=${close}><form class="stack" id="login" onSubmit=${submit}>
    <label><span>User</span><input id="user" value=${user} onInput=${(e) => setUser(e.target.value)} autocomplete="username" autofocus required /></label>
    <label><span>Password</span><input id="password" type="password" value=${password} onInput=${(e) => setPassword(e.target.value)} autocomplete="current-password" required /></label>
    <${Failed} error=${error} /><p class="actions"><button class="main">Log in</button></p></form><//>`;
}

/** Whether this node answers, and whether its lease has lapsed; looked at every two seconds. */
function useReach() {
  const [state, setState] = useState({ok: true, since: 0});
  const [lapsed, setLapsed] = useState(false);
  useEffect(() => {
    let cancel;
    const ask = () => fetch('health/ready', {signal: AbortSignal.timeout(2 * LOOK_MS)}).then((r) => r.ok && r.json());
    const look = async () => {
      // The first timeout may be the fault of a busy page.
      const health = await ask().catch((error) => error.name !== 'TypeError' && ask()).catch(() => false);
      const answers = Boolean(health);
      setLapsed(Boolean(health.leaseLapsedMs));
      setState((s) => {
        if (s.ok === answers) return s;
        if (answers) say(`Reconnected after ${duration(Math.round((Date.now() - s.since) / 1000) * 1000)}.`);
        return {ok: answers, since: answers ? 0 : Date.now()};
      });
      cancel = later(look, LOOK_MS);
    };
    cancel = later(look, 0);
    return () => cancel();
  }, []);
  return {...state, lapsed};
}

/**
 * The line on every page of a node without a lease.
 * @returns {object} the element
 */
function NoController() {
  const problem = useProblems().answer?.problems.find((p) => p.id.startsWith('no-controller:'));
  return html`<p class="lost-line" role="alert">${problem?.text || 'This node has no lease from a controller.'} The data shown may be stale or missing. <a href="#/why">Why</a></p>`;
}

/**
 * After a change of page the focus goes to its heading, or back to the link that one had followed. Pages come with their first answer,
 * so this looks again for a while, until somebody moves the focus.
 */
function settleFocus(from) {
  const until = performance.now() + SETTLE_MS;
  let own = document.activeElement;
  const look = () => {
    const active = document.activeElement;
    if (active !== own && active !== document.body) return;
    const link = [...document.querySelectorAll('main td a')].find((a) => a.getAttribute('href') === from);
    own = link || document.querySelector('h1');
    own?.focus({preventScroll: !link});
    if (!link && performance.now() < until) setTimeout(look, 50);
  };
  setTimeout(look);
}

/**
 * The login, with a name that is empty for an anonymous user. Asking finds the end of a session, and another user behind a sign-on proxy.
 * @returns {{name: string, mayDescribeSettings?: boolean}}
 */
function useUser() {
  const login = useAnswer('v1/whoami', SESSION_MS).answer;
  const name = login?.user.replace(/^User:(ANONYMOUS$)?/, '') ?? '';
  const last = useRef(name);
  useEffect(() => {
    if (last.current && last.current !== name) window.dispatchEvent(new Event('session-ended'));
    last.current = name;
  }, [name]);
  return {...login, name};
}

const pageOf = (at) => at.parts.slice(0, 2).join('/');

function App() {
  const [at, setAt] = useState(place);
  const [open, setOpen] = useState(null);
  const [locked, setLocked] = useState(false);
  const [more, setMore] = useState(false);
  const [, redraw] = useState(0);
  const cluster = useCluster(60000);
  const reach = useReach();
  const prefix = useRef(0);
  const {name: user, mayDescribeSettings} = useUser();

  useEffect(() => {
    let page = pageOf(place());
    const moved = (event) => {
      if (!mayDiscard()) {
        history.pushState(null, '', event.oldURL);
        return;
      }
      const now = place();
      const isSame = pageOf(now) === page;
      page = pageOf(now);
      setAt(now);
      setMore(false);
      if (isSame) return;
      scrollTo(0, 0);
      settleFocus(new URL(event.oldURL).hash.split('?')[0].split('/').slice(0, 3).join('/'));
    };
    const key = (e) => {
      if (view.keys === 'off' || e.ctrlKey || e.metaKey || e.altKey || e.target.closest('input:not([type=radio], [type=checkbox]), textarea, select, dialog')) return;
      const section = Date.now() - prefix.current < PREFIX_MS && SECTIONS.find(([name]) => name[0] === e.key);
      prefix.current = e.key === 'g' && !section ? Date.now() : 0;
      if (section) location.hash = section[2];
      else if (e.key === '/') { e.preventDefault(); setOpen('find'); }
      else if (e.key === '?') setOpen('help');
    };
    const events = [['hashchange', moved], ['keydown', key], ['view', () => redraw((n) => n + 1)],
      ['log-in-needed', () => { setLocked(true); setOpen('login'); }], ['logged-in', () => { setLocked(false); setOpen((shown) => shown === 'login' ? null : shown); }]];
    events.forEach(([name, run]) => window.addEventListener(name, run));
    return () => events.forEach(([name, run]) => window.removeEventListener(name, run));
  }, []);

  const section = at.parts[0] || 'overview';
  const name = cluster.answer?.name;
  const sections = SECTIONS.concat(FEATURES.filter(([id, , , feature = id]) => cluster.answer?.features?.includes(feature) || (mayDescribeSettings && OF_SETTINGS.includes(id))));
  const links = (some) => some.map(([id, label, href]) => html`<a key=${id} href=${href} aria-current=${id === section ? 'page' : undefined}>${label}</a>`);
  useEffect(() => { document.title = `${at.parts[1] || SECTIONS.concat(FEATURES).find(([s]) => s === section)?.[1] || 'Not found'} · ${name || 'Millrace'}`; });
  if (!cluster.answer && !cluster.error) return null;
  const close = () => setOpen(null);
  return html`
    <a class="skip" href="#main" onClick=${(e) => { e.preventDefault(); document.querySelector('h1')?.focus(); }}>Skip to content</a>
    <header class="top">
      <a class="brand" href="#/"><img src=${new URL('icon.svg', import.meta.url)} alt="" width="20" height="20" />Millrace</a>
      <span class="cluster"><${Text} of=${name} /></span>
      <nav aria-label="Sections">${links(sections.slice(0, 5))}${sections.length > 5 && html`<button class="quiet more" aria-expanded=${more} onClick=${() => setMore(!more)}>More</button><span class="rest ${more ? 'open' : ''}">${links(sections.slice(5))}</span>`}</nav>
      <button class="find" onClick=${() => setOpen('find')}>Find <kbd>/</kbd></button>
      <a class="manual" href=${MANUAL.get(section) ?? 'docs/'}>Docs</a>
      <button class="quiet" onClick=${() => setOpen('help')} aria-label="Shortcuts and display">?</button>
      ${locked ? html`<button onClick=${() => setOpen('login')}>Log in</button>` : html`<span class="reach ${reach.ok && !reach.lapsed ? '' : 'lost'}" role="status">${reach.lapsed ? 'no lease' : reach.ok ? 'connected' : 'unreachable'}</span>`}
      ${!locked && user && html`<span class="who" title="Logged in"><${Text} of=${user} /></span>`}
      ${!locked && isLoggedIn() && html`<button class="quiet" onClick=${() => logOut().catch(sayFailed)}>Log out</button>`}
    </header>
    ${!reach.ok && html`<p class="lost-line" role="alert">This node has not responded since ${clock(reach.since, false, false)}. The data shown is from that time. Retrying every 2 s; live records will resume where they stopped.</p>`}
    ${reach.lapsed && html`<${NoController} />`}
    <main id="main">${locked && !cluster.answer ? html`<h1 tabindex="-1">Log in to see this cluster</h1>` : html`<${Page} ...${at} />`}</main>
    <footer><span>Millrace ${cluster.answer?.serverVersion}</span></footer>
    ${open === 'find' && html`<${Find} sections=${sections} close=${close} />`}
    ${open === 'help' && html`<${Help} close=${close} />`}
    ${open === 'login' && html`<${LogIn} close=${close} />`}`;
}

/** Draws a new page, so that nothing of an earlier session remains. */
const begin = () => render(html`<${App} key=${++sessions} />`, document.getElementById('app'));

applyTheme();
guardDoubleClicks();
window.addEventListener('beforeunload', (e) => hasDraft() && e.preventDefault());
window.addEventListener('session-ended', () => {
  say('');
  sayFailed(null);
  begin();
});
begin();
