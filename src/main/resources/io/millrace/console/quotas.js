// Quotas: what clients may use of each broker.
import {html, useState, useAnswer, useSubmit, Awaited, Dialog, FOLLOW_MS, Failed, Table, Text, say} from './ui.js';
import {call} from './api.js';
import {bytes, count} from './format.js';

/** @typedef {{user?: ?string, clientId?: ?string, address?: ?string, key: string, value: number}} Quota a name is empty for "each" */

const BY_ADDRESS = 'connection_creation_rate';
/** @type {Record<string, {unit: string, words: (value: number) => string}>} */
const KEYS = {
  producer_byte_rate: {unit: 'Bytes per second', words: (n) => `write ${bytes(n)} per second`},
  consumer_byte_rate: {unit: 'Bytes per second', words: (n) => `read ${bytes(n)} per second`},
  request_percentage: {unit: 'Percent of one thread', words: (n) => `use ${n} % of a thread`},
  controller_mutation_rate: {unit: 'Partitions per second', words: (n) => `create or delete ${n} partitions per second`},
  [BY_ADDRESS]: {unit: 'Connections per second', words: (n) => `open ${count(n)} connections per second`},
};
/** @type {['user' | 'clientId' | 'address', string][]} */
const NAMES = [['user', 'user'], ['clientId', 'client id'], ['address', 'address']];
const NEW = {user: null, clientId: null, address: null, key: 'producer_byte_rate', value: 0};

/** @param {Quota} quota */
const clients = (quota) => NAMES.filter(([field]) => typeof quota[field] === 'string').map(([field, name]) => quota[field] ? `${name} ${quota[field]}` : `each ${name}`).join(' with ');
/** @param {Quota} quota */
const limit = (quota) => KEYS[quota.key]?.words(quota.value) ?? String(quota.value);
/** @param {Quota} quota */
const idOf = ({user, clientId, address, key}) => JSON.stringify([user, clientId, address, key]);

/** @param {{old: Quota, all: Quota[], close: () => void}} props `old` has the value 0 for a new quota */
function SetQuota({old, all, close}) {
  const isNew = old.value === 0;
  const [typed, setTyped] = useState({...Object.fromEntries(NAMES.map(([field]) => [field, old[field] === '' ? '*' : old[field] ?? ''])), key: old.key, value: isNew ? '' : String(old.value)});
  const field = (/** @type {string} */ name) => ({value: typed[name], onInput: (/** @type {any} */ e) => setTyped({...typed, [name]: e.target.value})});
  const names = NAMES.filter(([name]) => (name === 'address') === (typed.key === BY_ADDRESS));
  const named = Object.fromEntries(names.map(([name]) => [name, typed[name].trim() === '*' ? '' : typed[name].trim() || null]));
  /** @type {Quota} */
  const quota = {...old, ...(isNew && named), key: typed.key, value: Number(typed.value)};
  const isComplete = quota.value > 0 && clients(quota) !== '';
  const replaced = all.find((each) => idOf(each) === idOf(quota));
  const {submit, error} = useSubmit(async () => {
    await call('changeQuotas', {quotas: [quota]});
    say('The quota is set.');
    close();
  });
  return html`<${Dialog} title=${isNew ? 'Set a quota' : 'Change the quota'} close=${close}><form class="stack" onSubmit=${submit}>
    <label><span>Quota</span><select name="key" disabled=${!isNew} autofocus=${isNew} ...${field('key')}>${Object.keys(KEYS).map((key) => html`<option value=${key}>${key}</option>`)}</select></label>
    <div class="two">${names.map(([name, label]) => html`<label key=${name}><span>For the ${label}</span><input name=${name} disabled=${!isNew} autocomplete="off" spellcheck="false" ...${field(name)} /></label>`)}</div>
    ${isNew && html`<small>* sets the default for clients without their own quota.</small>`}
    <label><span>${KEYS[typed.key]?.unit}</span><input name="value" type="number" min="0" step="any" required autofocus=${!isNew} ...${field('value')} /></label>
    <p class="effect" role="status">${isComplete && html`On each broker, <${Text} of=${clients(quota)} /> may ${limit(quota)}, and is throttled beyond that.${replaced && ` Currently it may ${limit(replaced)}.`}`}</p>
    <${Failed} error=${error} /><p class="actions"><button class="main" disabled=${!isComplete}>Set</button></p></form><//>`;
}

/** @param {{quota: Quota, close: () => void}} props */
function RemoveQuota({quota, close}) {
  const {submit, error} = useSubmit(async () => {
    await call('changeQuotas', {quotas: [{...quota, value: 0}]});
    say('The quota is removed.');
    close();
  });
  return html`<${Dialog} title="Remove the quota" close=${close}><form class="stack" onSubmit=${submit}>
    <p>Currently, <${Text} of=${clients(quota)} /> may ${limit(quota)}. <strong>Afterwards a more general quota applies, or no limit.</strong></p>
    <${Failed} error=${error} /><p class="actions"><button class="main danger">Remove the quota</button></p></form><//>`;
}

export default function Quotas() {
  const {answer, error, again} = useAnswer('describeQuotas', FOLLOW_MS, call);
  const [changed, setChanged] = useState(null);
  const [removed, setRemoved] = useState(null);
  if (!answer) return html`<${Awaited} title="Quotas" error=${error} /><${Failed} error=${error} again=${again} />`;
  const close = () => { setChanged(null); setRemoved(null); again(); };
  const action = (/** @type {Quota} */ q, /** @type {string} */ label, /** @type {(quota: Quota) => void} */ open) =>
    html`<button class="quiet" aria-label="${label} ${q.key} of ${clients(q)}" onClick=${() => open(q)}>${label}…</button>`;
  /** @type {[string, string, (quota: Quota) => unknown][]} */
  const columns = [
    ['Clients', 'wraps', (q) => html`<${Text} of=${clients(q)} />`],
    ['Limit', 'wraps', limit],
    ['Quota', 'p3', (q) => html`<code>${q.key}</code>`],
    [' ', 'num w16 wraps', (q) => [action(q, 'Change', setChanged), action(q, 'Remove', setRemoved)]],
  ];
  return html`<div class="title"><h1 tabindex="-1">Quotas</h1><button class="main" onClick=${() => setChanged(NEW)}>Set a quota</button>
      <p class="soft">Quotas limit clients on each broker. The most specific quota applies.</p></div>
    <${Failed} error=${error} />
    ${answer.quotas.length === 0 ? html`<p class="empty">There is no quota.</p>` : html`<${Table} rows=${answer.quotas} id=${idOf} columns=${columns} />`}
    ${changed && html`<${SetQuota} old=${changed} all=${answer.quotas} close=${close} />`}
    ${removed && html`<${RemoveQuota} quota=${removed} close=${close} />`}`;
}
