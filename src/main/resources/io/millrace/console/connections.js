// The connected pages and programs, and disconnecting the subject of a ticket.
import {html, useState, useAnswer, useSubmit, Awaited, Dialog, Failed, Missing, Table, Text, TopicLink, say} from './ui.js';
import {request} from './api.js';
import {UNKNOWN, ago, count, plural} from './format.js';

/** @typedef {Record<string, any>} Json */

/** @param {{subject: string, close: () => void}} props */
function Disconnect({subject, close}) {
  const {submit, error} = useSubmit(async () => {
    const {disconnected, stored, missing, issuer} = await request('DELETE', `v1/connections?subject=${encodeURIComponent(subject)}`);
    const done = `${plural(disconnected, 'connection')} closed.`;
    if (missing.length > 0) throw new Error(`${done} Node ${missing.join(', ')} did not respond.`);
    if (issuer) throw new Error(`${done} Without ALTER on the cluster, only the tickets that ${issuer} has issued are affected.`);
    say(stored ? done : `${done} The cluster has not stored this, so a node accepts the earlier tickets after its restart.`);
    close();
  });
  return html`<${Dialog} title="Disconnect the subject" close=${close}><form class="stack" onSubmit=${submit}>
    <p>This closes all connections of <${Text} of=${subject} />. <strong>A page reconnects if your application gives it a new ticket.</strong></p>
    <${Failed} error=${error} /><p class="actions"><button class="main danger">Disconnect</button></p></form><//>`;
}

/** @param {Json} subscription */
const withLag = ({topic, lag}) => html`<div><${TopicLink} name=${topic} /> lag ${lag < 0 ? UNKNOWN : count(lag)}</div>`;

export default function Connections() {
  const [search, setSearch] = useState('');
  const [subject, setSubject] = useState('');
  const {answer, error, again} = useAnswer(`v1/connections?search=${encodeURIComponent(search)}`, 5000);
  if (!answer) return html`<${Awaited} title="Connections" error=${error} /><${Failed} error=${error} again=${again} />`;
  /** @type {Json[]} */
  const rows = answer.connections;
  /** @type {[string, string, (connection: Json) => unknown][]} */
  const columns = [
    ['Subject', 'wraps', (c) => c.subject ? html`<${Text} of=${c.subject} />` : UNKNOWN],
    ['User', 'wraps', (c) => html`<${Text} of=${c.user} />`],
    ['Client', 'p3', (c) => html`<${Text} of=${c.clientId} />`],
    ['Address', 'p2', (c) => c.address],
    ['Topics', 'wraps', (c) => c.subscriptions.map(withLag)],
    ['Node', 'num w6 p3', (c) => c.node],
    ['Age', 'num w6 p3', (c) => ago(c.sinceMs)],
    [' ', 'num wide', (c) => c.subject && html`<button class="quiet tight" aria-label="Disconnect ${c.subject}" onClick=${() => setSubject(c.subject)}>Disconnect…</button>`],
  ];
  return html`<div class="title"><h1 tabindex="-1">Connections</h1><p class="soft">WebSocket, TCP and event streams. Kafka's clients are not listed.</p></div>
    <div class="bar"><label class="grow"><span>Subject, user, client or address</span><input type="search" value=${search} onInput=${(/** @type {any} */ e) => setSearch(e.target.value)} /></label>
      <span class="found" role="status">${plural(answer.count, 'connection')}</span></div>
    <${Failed} error=${error} /><${Missing} nodes=${answer.missing} />
    ${rows.length > 0 && html`<${Table} rows=${rows} id=${(/** @type {Json} */ c) => rows.indexOf(c)} columns=${columns} />`}
    ${answer.count > rows.length && html`<p class="note">These are the ${rows.length} oldest. Search for others.</p>`}
    ${subject && html`<${Disconnect} subject=${subject} close=${() => { setSubject(''); again(); }} />`}`;
}
