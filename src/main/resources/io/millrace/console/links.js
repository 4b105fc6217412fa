// Links to other clusters: how far their mirrors are behind and why, and switching over to them.
import {html, useEffect, useState, useAnswer, useFirst, useSubmit, Awaited, Confirm, Copy, Dialog, Facts, Failed, Table, Text, TopicLink, Warn, linkAddress, say} from './ui.js';
import {behind} from './answers.js';
import {request} from './api.js';
import {UNKNOWN, ago, clock, count, plural} from './format.js';

/** @typedef {Record<string, any>} Json a link, a mirror or one of its partitions; -1 stands for unknown */
/** @typedef {[string, string, (row: Json) => unknown][]} Columns */

const LOOK_MS = 2000;
const PAGE = 100;
const MAX_NAMED = 5;
const PROMOTION_MS = 300000;
/** The settings in the form, each with its label, and its placeholder unless it is a checkbox. */
const FIELDS = [
  ['bootstrap.servers', 'Bootstrap servers of the source', 'kafka.example:9092'],
  ['topics', 'Topics, as a pattern', '.*'],
  ['groups', 'Groups, as a pattern', '.*'],
  ['topics.exclude', 'Topics to exclude', 'none'],
  ['groups.exclude', 'Groups to exclude', 'none'],
  ['prefix', 'Prefix of the mirrors', 'none'],
  ['rate.bytes.per.second', 'Bytes per second per node', 'no limit'],
  ['client.config', 'File in link.config.dir for TLS and authentication', 'none'],
  ['insecure.allow', 'Allow authentication without TLS, and unverified hostnames'],
  ['reuse', 'Fail back: reuse topics that the source promoted'],
];

const linkPath = (/** @type {string} */ name) => `v1/links/${encodeURIComponent(name)}`;
const hasEnded = (/** @type {Json} */ {state}) => state === 'promoted' || state === 'failed over';
/** @type {(link: Json) => Json[]} */
const readOnly = (link) => link.mirrors.filter((/** @type {Json} */ m) => !hasEnded(m));
const isStopped = (/** @type {Json} */ {state}) => state === 'stopped';
const stateOf = (/** @type {Json} */ of, stopped = of.mirrors?.filter(isStopped).length) =>
  html`<${Warn} when=${stopped > 0 || (of.state !== 'copying' && !hasEnded(of))}>${of.state}${stopped > 0 && `, ${count(stopped)} stopped`}<//>`;
/** A link without mirrors has no lag to tell, and neither has a mirror that has ended. */
const hasLag = (/** @type {Json} */ of) => of.mirrors ? readOnly(of).length > 0 : !hasEnded(of);
const lagOf = (/** @type {Json} */ of) => hasLag(of) && of.lag >= 0 ? count(of.lag) : UNKNOWN;
const behindOf = (/** @type {Json} */ of) => hasLag(of) && of.behindMs >= 0 ? behind(/** @type {any} */ (of)) : UNKNOWN;
const causeOf = (/** @type {Json} */ {cause}) => cause && html`<p class="warn"><${Text} of=${cause} /></p>`;
/** @type {Columns} */
const PROGRESS = [['State', 'w8 wraps', stateOf], ['Lag', 'num wide p2', lagOf], ['Time lag', 'num', behindOf]];
/** The columns of rows that are a name and a text. */
const texts = (/** @type {string[]} */ ...labels) => labels.map((label, i) => [label, i ? 'wraps' : 'wraps third', (/** @type {Json} */ row) => html`<${Text} of=${row[i]} />`]);

/** @param {{title: string, rows: Json[], id: (row: Json) => string, columns: Columns}} props a section that is left out without rows */
function Rows({title, rows, ...table}) {
  const [shown, more] = useFirst(rows, PAGE);
  return rows.length > 0 && html`<section class="above"><h2>${title}</h2><${Table} rows=${shown} ...${table} />${more}</section>`;
}

/** @param {{link?: Json, close: () => void}} props without a link, one is created */
function Store({link, close}) {
  const old = {name: link?.name, ...link?.settings};
  const [typed, setTyped] = useState(old);
  const {submit, error} = useSubmit(async () => {
    const changed = FIELDS.map(([name]) => [name, typed[name]?.trim() || null]).filter(([name, value]) => value !== (old[name] ?? null));
    await request(link ? 'PATCH' : 'PUT', linkPath(typed.name), {settings: Object.fromEntries(changed)});
    say(`The link is ${link ? 'changed' : 'created'}.`);
    close();
    location.hash = linkAddress(typed.name);
  });
  const field = (/** @type {string[]} */ [name, label, placeholder]) => placeholder
    ? html`<label key=${name}><span>${label}</span><input name=${name} value=${typed[name] ?? ''} placeholder=${placeholder} required=${name === 'name' || name === FIELDS[0][0]} disabled=${link && name === 'prefix'}
        autofocus=${name === (link ? FIELDS[0][0] : 'name')} autocomplete="off" spellcheck="false" onInput=${(/** @type {any} */ e) => setTyped({...typed, [name]: e.target.value})} /></label>`
    : html`<label key=${name} class="check"><input type="checkbox" name=${name} checked=${typed[name] === 'true'} onChange=${(/** @type {any} */ e) => setTyped({...typed, [name]: e.target.checked ? 'true' : ''})} />${label}</label>`;
  return html`<${Dialog} title=${link ? 'Change the link' : 'Create a link'} close=${close}><form class="stack" onSubmit=${submit}>
    ${!link && field(['name', 'Name', 'old'])}${field(FIELDS[0])}
    <div class="two">${FIELDS.slice(1, 3).map(field)}</div><div class="two">${FIELDS.slice(3, 5).map(field)}</div><div class="two">${FIELDS.slice(5, 7).map(field)}</div>${FIELDS.slice(7).map(field)}
    <${Failed} error=${error} /><p class="actions"><button class="main">${link ? 'Change' : 'Create'}</button></p></form><//>`;
}

/** @param {{name: string, topics: string[], accepted: string[], setAccepted: (names: string[]) => void}} props both sides of a link; no topics stand for all */
function Comparison({name, topics, accepted, setAccepted}) {
  const path = `${linkPath(name)}/comparisons`;
  const [made, setMade] = useState(null);
  const [records, setRecords] = useState(false);
  const {submit, error, setError} = useSubmit(async () => {
    setMade(null);
    setAccepted([]);
    setMade(await request('POST', path, topics.length > 0 ? {topics, records} : {records}));
  });
  // Each answer waits a second for the result.
  useEffect(() => {
    let over = false;
    if (made?.done === false) request('GET', `${path}/${made.id}`).then((next) => over || setMade(next), (failure) => { setMade(null); setError(failure); });
    return () => { over = true; };
  }, [made]);
  const toggle = (/** @type {string} */ as) => setAccepted(accepted.includes(as) ? accepted.filter((other) => other !== as) : [...accepted, as]);
  /** @type {Columns} */
  const columns = [
    ['At the source', 'wraps third', (f) => html`${f.kind} <${Text} of=${f.name} />`],
    ['Here', 'wraps', (f) => html`<${Warn} when=${['different', 'missed'].includes(f.verdict)}>${f.verdict}<//>${f.detail && html`: <${Text} of=${f.detail} />`}
      ${f.acceptAs && html`<label class="check"><input type="checkbox" aria-label="Accept ${f.acceptAs}" checked=${accepted.includes(f.acceptAs)} onChange=${() => toggle(f.acceptAs)} />Accept</label>`}`],
  ];
  const offsets = made?.totalOffsets > 0 ? ` Records: ${count(made.comparedOffsets)} of ${plural(made.totalOffsets, 'offset')}.` : '';
  const counts = made?.counts.map((/** @type {Json} */ c) => `${plural(c.count, c.kind)} ${c.verdict}`).join(', ');
  return html`<section class="above"><h2>Comparison</h2>
      <p class="actions"><button disabled=${made?.done === false} onClick=${submit}>Compare</button>
        <label class="check"><input type="checkbox" checked=${records} onChange=${() => setRecords(!records)} />Also compare all records</label></p>
      <${Failed} error=${error} />
      <p role="status">${made && (made.done ? `Of what the source shows: ${counts || 'nothing'}.` : 'Comparing…')}${offsets}</p>
      ${made?.caveats.map((/** @type {string} */ caveat) => html`<p key=${caveat} class="soft">Note: ${caveat}.</p>`)}</section>
    <${Rows} title="Findings" rows=${made?.findings ?? []} id=${(/** @type {Json} */ f) => `${f.verdict} ${f.kind} ${f.name}`} columns=${columns} />`;
}

/** @param {{verb: string, accepted: string[], link: Json, mirrors: Json[], isWhole: boolean, run: () => Promise<void>, close: () => void}} props */
function End({verb, accepted, link, mirrors, isWhole, ...rest}) {
  const label = verb === 'promote' ? 'Promote' : 'Fail over';
  const names = html`<${Text} of=${mirrors.length > MAX_NAMED || mirrors.length === 0 ? plural(mirrors.length, 'mirror') : mirrors.map((m) => m.topic).join(', ')} />`;
  const lag = mirrors.reduce((sum, m) => sum + Math.max(0, m.lag), 0);
  const heardMs = mirrors.flatMap((m) => m.partitions).reduce((least, p) => Math.min(least, p.heardMs), Date.now());
  return html`<${Confirm} title="${label} ${isWhole ? 'the link' : plural(mirrors.length, 'mirror')}" name=${link.name} label=${label} ...${rest}>
    ${verb === 'promote' ? html`<p><strong>Once both clusters match, mirroring stops permanently, and ${names} can be written to here.</strong> Later writes at the source are not copied.</p>
      <p>Stop the producers at the source first, then the consumers. The promotion waits until the source is idle and no transaction is open. A difference blocks it, unless you have accepted it after a comparison. It is cancelled after five minutes.</p>
      ${accepted.length > 0 && html`<p>Accepted: <${Text} of=${accepted.join(', ')} /></p>`}`
    : html`<p><strong>Mirroring stops immediately and permanently, and ${names} can be written to here. ${lag > 0 ? `At least ${plural(lag, 'record')} of the source will be missing.` : 'Records that are not copied yet will be missing.'}</strong>${heardMs < 0 ? ' Their number is not known.' : mirrors.length > 0 && ` The source was last reached ${ago(heardMs)} ago.`}</p>
      <p>Open transactions are aborted, and consumers may read records again.${!mirrors.some(isStopped) && ' If the source is still reachable, promote instead.'}</p>`}
    ${!isWhole && html`<p>Topics that share transactions or groups should be switched together.</p>`}<//>`;
}

/** @param {{link: Json}} props the address for clients, once they can write here */
function Switched({link}) {
  /** @type {Json[]} */
  const brokers = useAnswer('v1/cluster').answer?.brokers ?? [];
  const addresses = brokers.filter((b) => !b.fenced && b.endpoints.kafka).map((b) => b.endpoints.kafka.replace(/^(0\.0\.0\.0|\[[0:]+\])(?=:)/, location.hostname));
  const setting = `bootstrap.servers=${addresses.join(',')}`;
  return addresses.length > 0 && html`<section class="why above"><p>Restart the clients of ${hasEnded(link) ? 'these topics' : 'the mirrors that have ended'} with this cluster's address and credentials.${link.settings.prefix && html` Here, the names begin with <code><${Text} of=${link.settings.prefix} /></code>`}</p>
    <p class="command"><code tabindex="0"><${Text} of=${setting} /></code><${Copy} text=${setting} /></p></section>`;
}

/** @param {Json} partition of a mirror that has failed over */
function lacking({endOffset, sourceEndOffset, heardMs}) {
  if (endOffset < 0) return 'Unknown: no leader reported its end offset.';
  const lag = BigInt(sourceEndOffset) - BigInt(endOffset);
  return `The source's records from offset ${count(endOffset)} on${sourceEndOffset < 0 ? '; their number is not known'
    : `, ${lag > 0 ? `at least ${count(lag)}` : 'if it got any since'}; it was last reached at ${clock(heardMs, true, false)}`}.`;
}

/** @param {{link: Json}} props all that the source has or had, and this cluster has not */
function NotCopied({link}) {
  /** @type {Json[]} */
  const mirrors = link.mirrors;
  const rows = [
    ...Object.entries(link.notes),
    ...mirrors.filter((m) => m.state === 'failed over').flatMap((m) => m.partitions.map((/** @type {Json} */ p, /** @type {number} */ i) => [`${m.topic}-${i}`, lacking(p)])),
    ...mirrors.flatMap((m) => m.gaps.map((/** @type {Json} */ g) => [`${m.topic}-${g.partition}`, `Offsets ${count(g.fromOffset)} to ${count(BigInt(g.endOffset) - 1n)}: the source had deleted them before they were copied.`])),
  ];
  return html`<${Rows} title="Not copied" rows=${rows} id=${String} columns=${texts('Topic or partition', 'What')} />`;
}

/** @param {{name: string}} props */
function Link({name}) {
  const {answer: link, error, again} = useAnswer(linkPath(name), LOOK_MS);
  const [ticked, setTicked] = useState([]);
  const [accepted, setAccepted] = useState([]);
  const [open, setOpen] = useState('');
  const crumb = html`<p class="crumb"><a href="#/links">Links</a></p>`;
  const isWhole = ticked.length === 0;
  const switchTo = async (/** @type {string} */ verb) => {
    const terms = verb === 'promote' ? {accept: accepted, timeoutMs: PROMOTION_MS} : {};
    await request('POST', `${linkPath(name)}/${verb}`, isWhole ? terms : {...terms, topics: ticked});
    say({pause: 'Paused.', resume: 'Mirroring has resumed.', promote: 'The promotion has begun.', failover: 'The failover has begun.'}[verb]);
    setTicked([]);
    again();
  };
  const [pause, resume] = [useSubmit(() => switchTo('pause')), useSubmit(() => switchTo('resume'))];
  if (!link) return html`<${Awaited} title=${name} crumb=${crumb} error=${error} /><${Failed} error=${error} again=${again} />`;
  const mirrors = readOnly(link).filter((m) => isWhole || ticked.includes(m.topic));
  // A stopped mirror is resumed only by name.
  const states = (isWhole ? [link, ...mirrors.filter((m) => !isStopped(m))] : mirrors).map((of) => of.state);
  const has = (/** @type {string[]} */ ...some) => some.some((state) => states.includes(state));
  const act = (/** @type {(event: Event) => void} */ run) => (/** @type {Event} */ event) => { pause.setError(null); resume.setError(null); run(event); };
  const button = (/** @type {string} */ label, /** @type {(event: Event) => void} */ run) => html`<button key=${label} onClick=${act(run)}>${label}</button>`;
  const tick = (/** @type {string} */ topic) => setTicked(ticked.includes(topic) ? ticked.filter((/** @type {string} */ t) => t !== topic) : [...ticked, topic]);
  const close = () => { setOpen(''); again(); };
  const remove = async () => {
    await request('DELETE', linkPath(name));
    say(`${name} is deleted.`);
    location.hash = '#/links';
  };
  /** @type {Columns} */
  const columns = [
    ['Topic', 'wraps', (m) => html`${!hasEnded(m) && html`<input type="checkbox" aria-label="Only ${m.topic}" checked=${ticked.includes(m.topic)} onChange=${() => tick(m.topic)} />`}<${TopicLink} name=${m.topic} />${m.cause !== link.cause || isStopped(m) ? causeOf(m) : ''}`],
    ['Partitions', 'num p3', (m) => count(m.partitions.length)], ...PROGRESS,
  ];
  const settings = [...Object.entries(link.settings), ...Object.entries(link.overrides).map(([key, value]) => [`for its topics: ${key}`, value])];
  const stoppedFirst = [...link.mirrors].sort((a, b) => Number(isStopped(b)) - Number(isStopped(a)));
  const [first] = stoppedFirst;
  return html`<div class="title"><div>${crumb}<h1 tabindex="-1" class="name"><${Text} of=${name} /></h1></div>
      <p class="actions">${[
        has('copying') && button('Pause', pause.submit),
        has('paused', 'stopped', 'promoting') && button(has('promoting') ? 'Cancel the promotion' : 'Resume', resume.submit),
        has('copying', 'paused', 'promoting') && button('Promote…', () => setOpen('promote')),
        has('copying', 'paused', 'stopped', 'promoting') && button('Fail over…', () => setOpen('failover')),
        isWhole && !hasEnded(link) && button('Change…', () => setOpen('change')),
        isWhole && mirrors.length === 0 && button('Delete…', () => setOpen('delete'))]}</p>
      <p class="soft" role="status">${!isWhole ? html`The buttons act on ${plural(ticked.length, 'selected mirror')}. <button class="quiet tight inline" onClick=${() => setTicked([])}>Clear selection</button>` : mirrors.length > 0 && 'The buttons act on the whole link, or on the mirrors that you select. It can be deleted once all have ended.'}</p></div>
    <${Facts} facts=${[['Source', html`<span class="one"><${Text} of=${link.source} /></span>`], ['State', stateOf(link)], ['Lag', lagOf(link)], ['Time lag', behindOf(link)], ['Offsets of', link.syncedMs < 0 || hasEnded(link) ? undefined : `${plural(link.groups, 'group')}, copied ${ago(link.syncedMs)} ago`]]} />
    <${Failed} error=${error} again=${again} /><${Failed} error=${pause.error || resume.error} />
    ${link.cause && !(first?.state === 'stopped' && first.cause === link.cause) && html`<p class="note">Problem: <${Text} of=${link.cause} /></p>`}
    ${link.waitsFor && html`<p class="note">The promotion waits: <${Text} of=${link.waitsFor} /></p>`}
    ${link.stillWritten.length > 0 && html`<p class="note">Still written to at the source, and not copied: <${Text} of=${link.stillWritten.join(', ')} /></p>`}
    ${link.mirrors.some(hasEnded) && html`<${Switched} link=${link} />`}
    ${link.mirrors.length === 0 && html`<p class="empty">No topic is mirrored.</p>`}
    <${Rows} title="Mirrors" rows=${stoppedFirst} id=${(/** @type {Json} */ m) => m.topic} columns=${columns} />
    <${NotCopied} link=${link} />
    <${Comparison} key=${name} topics=${ticked} ...${{name, accepted, setAccepted}} />
    <${Rows} title="Settings" rows=${settings} id=${String} columns=${texts('Setting', 'Value')} />
    ${open === 'change' && html`<${Store} link=${link} close=${close} />`}
    ${(open === 'promote' || open === 'failover') && html`<${End} verb=${open} ...${{link, mirrors, isWhole, accepted, close}} run=${() => switchTo(open)} />`}
    ${open === 'delete' && html`<${Confirm} title="Delete the link" name=${name} label="Delete the link" run=${remove} close=${() => setOpen('')}>
      <p><strong>Its settings, and the record of what was not copied, are no longer shown.</strong> The topics stay.</p><//>`}`;
}

/** @param {{name?: string}} props */
export default function Links({name}) {
  const {answer, error, again} = useAnswer(name ? '' : 'v1/links', LOOK_MS);
  const [creates, setCreates] = useState(false);
  if (name) return html`<${Link} name=${name} />`;
  if (!answer) return html`<${Awaited} title="Links" error=${error} /><${Failed} error=${error} again=${again} />`;
  /** @type {Columns} */
  const columns = [
    ['Link', 'wraps', (link) => html`<a href=${linkAddress(link.name)}><${Text} of=${link.name} /></a> <span class="soft">from <${Text} of=${link.source} /></span>${causeOf(link)}`],
    ['Topics', 'num p3', (link) => count(link.mirrors.length)], ...PROGRESS,
  ];
  return html`<div class="title"><h1 tabindex="-1">Links</h1><button class="main" onClick=${() => setCreates(true)}>Create a link</button>
      <p class="soft">A link copies topics from another cluster with their offsets. The copies are read-only until you promote them.</p></div>
    <${Failed} error=${error} />
    ${answer.links.length === 0 ? html`<p class="empty">There is no link.</p>` : html`<${Table} rows=${answer.links} columns=${columns} />`}
    ${creates && html`<${Store} close=${() => setCreates(false)} />`}`;
}
