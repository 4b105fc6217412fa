// The settings of the brokers: each value with its source, changed for the cluster or for one node.
import {html, useState, useAnswer, useSubmit, Awaited, Dialog, FOLLOW_MS, Failed, Missing, Table, Text, say} from './ui.js';
import {request} from './api.js';
import {bytes, duration, inherited, milliseconds} from './format.js';
import {Deletes, ResetDeletes, usePreview} from './preview.js';

/**
 * @typedef {{nodes: number[], value: string, source: string, origin: string}} Value
 * @typedef {{name: string, scope: string, accepts: string, text: string, default: string, clusterValue: string, values: Value[]}} Setting
 * @typedef {{target: HTMLInputElement}} Input
 */

const MOST = '9223372036854775807';
const LOGGER = 'logger.';
/** The defaults by which records are deleted. */
const DELETING = /^topic\.defaults\..*(retention|cleanup|compaction)/;
/** @type {Record<string, string>} */
const SOURCES = {node: 'set', cluster: 'set for the cluster', 'other-node': 'another node retains more', start: 'set at startup', default: 'default'};

/** @param {string} node empty for the cluster */
const pathOf = (node) => node === '' ? 'v1/cluster/settings' : `v1/cluster/brokers/${node}/settings`;

/**
 * A value with its unit.
 * @param {string} name
 * @param {string} value
 * @returns {string}
 */
function inWords(name, value) {
  if (!/^-?\d+$/.test(value)) return value || 'empty';
  if (value === MOST) return 'no limit';
  const meaning = inherited(name, value);
  if (meaning) return meaning;
  if (name.endsWith('.ms')) return duration(value);
  if (Number(value) < 0) return value;
  return name.endsWith('bytes') ? bytes(value) : name.includes('.bytes.per.sec') ? `${bytes(value)}/s` : value;
}

/**
 * The values of a setting, each with its source, and with its nodes where they differ.
 * @param {{setting: Setting, nodes: number[]}} props
 */
const Values = ({setting, nodes}) => setting.values.map((each) => html`<div><b title=${each.value}><${Text} of=${inWords(setting.name, each.value)} /></b>${' '}
  <span class="soft"><${Text} of=${each.origin || SOURCES[each.source]} />${(each.source === 'node' || each.nodes.length < nodes.length) && ` for node ${each.nodes.join(', ')}`}</span></div>`);

/**
 * Sets or removes one value.
 * @param {{setting: Setting, nodes: number[], close: () => void}} props a setting without a name stands for a new logger
 */
function Change({setting, nodes, close}) {
  const [logger, setLogger] = useState('io.millrace');
  const [node, setNode] = useState('');
  const [typed, setTyped] = useState(null);
  const name = setting.name || LOGGER + logger;
  const there = setting.values.find((each) => node === '' ? each.source !== 'node' : each.nodes.includes(Number(node)));
  const stored = node === '' ? setting.clusterValue : there?.source === 'node' ? there.value : '';
  const text = typed ?? (stored || there?.value || setting.default);
  const value = name.endsWith('.ms') ? milliseconds(text) : text;
  const whom = node === '' ? 'the cluster' : `node ${node}`;
  const own = setting.values.filter((each) => each.source === 'node').flatMap((each) => each.nodes);
  const deletes = DELETING.test(name);
  const preview = usePreview(deletes ? pathOf(node) : null, {[name]: value});
  const unset = usePreview(deletes && stored ? pathOf(node) : null, {[name]: null});
  const {submit, error} = useSubmit(async (/** @type {{submitter?: HTMLButtonElement}} */ {submitter}) => {
    const next = submitter?.name === 'unset' ? null : value;
    await request('PATCH', pathOf(node), {settings: {[name]: next}});
    say(`${name} is ${next === null ? 'unset' : 'set'} for ${whom}.`);
    close();
  });
  const said = name.startsWith('topic.defaults.') ? 'Applies to all topics that do not override it.'
    : node === '' && own.length > 0 ? `The value that is set for node ${own.join(', ')} still overrides it there.` : ' ';
  return html`<${Dialog} title=${setting.name || 'Set a log level'} close=${close}><form class="stack" onSubmit=${submit}>
    <p>${setting.text}</p>
    ${!setting.name && html`<label><span>Package or class</span><input required value=${logger} onInput=${(/** @type {Input} */ e) => setLogger(e.target.value)} spellcheck="false" /></label>`}
    ${setting.scope === 'node' && html`<label><span>For</span><select value=${node} onChange=${(/** @type {Input} */ e) => setNode(e.target.value)}>
      <option value="">the cluster</option>${nodes.map((id) => html`<option value=${id}>node ${id}</option>`)}</select></label>`}
    <label><span>Value: ${setting.accepts}${name.endsWith('.ms') && ', in milliseconds or like 6 h'}</span>
      <input required name="value" value=${text} onInput=${(/** @type {Input} */ e) => setTyped(e.target.value)} autofocus spellcheck="false" /><small>${inWords(name, value) === value ? ' ' : inWords(name, value)}</small></label>
    <p class="effect" role="status">${said}</p>
    ${deletes && html`<${Deletes} of=${preview} /><${ResetDeletes} of=${unset} />`}
    <${Failed} error=${error} />
    <p class="actions"><button class="main ${preview.deletes?.length ? 'danger' : ''}" disabled=${value === stored || (deletes && !preview.deletes)}>Set for ${whom}</button>${stored && html`<button name="unset" formnovalidate disabled=${deletes && !unset.deletes}>Unset</button>`}</p></form><//>`;
}

export default function Config() {
  const {answer, error, again} = useAnswer(pathOf(''), FOLLOW_MS);
  const [search, setSearch] = useState('');
  const [withAll, setWithAll] = useState(false);
  const [change, setChange] = useState(null);
  if (!answer) return html`<${Awaited} title="Settings" error=${error} /><${Failed} error=${error} again=${again} />`;
  /** @type {Setting[]} */
  const settings = answer.settings;
  const nodes = [...new Set([...settings.flatMap((s) => s.values.flatMap((each) => each.nodes)), ...answer.missing])].sort((a, b) => a - b);
  const words = search.toLowerCase().split(/\s+/);
  const rows = settings.filter((s) => (withAll || s.scope !== 'restart') && words.every((/** @type {string} */ word) => `${s.name} ${s.text}`.toLowerCase().includes(word)));
  const addLogger = () => setChange({...settings.find((s) => s.name === `${LOGGER}root`), name: '', default: 'debug', clusterValue: '', values: []});
  /** @type {[string, string, (s: Setting) => unknown][]} */
  const columns = [
    ['Setting', 'wraps', (s) => html`<code>${s.name.split(/(?=\.)/).map((/** @type {string} */ part) => html`<${Text} of=${part} /><wbr />`)}</code><div class="soft p2">${s.text}</div>`],
    ['Value and source', 'wraps', (s) => html`<${Values} setting=${s} nodes=${nodes} />`],
    ['', 'num w8', (s) => s.scope === 'restart' ? html`<span class="soft">restart</span>`
      : html`<button class="quiet" aria-label="Change ${s.name}" onClick=${() => setChange(s)}>Change…</button>`],
  ];
  return html`<div class="title"><h1 tabindex="-1">Settings</h1><button onClick=${addLogger}>Set a log level…</button></div>
    <div class="bar"><label class="grow"><span>Search</span><input type="search" placeholder="retention" value=${search} onInput=${(/** @type {Input} */ e) => setSearch(e.target.value)} /></label>
      <label class="check"><input type="checkbox" checked=${withAll} onChange=${() => setWithAll(!withAll)} />Include settings that need a restart</label></div>
    <${Failed} error=${error} again=${again} /><${Missing} nodes=${answer.missing} />
    ${rows.length === 0 ? html`<p class="empty">No matching settings.</p>` : html`<${Table} rows=${rows} columns=${columns} />`}
    ${change && html`<${Change} setting=${change} nodes=${nodes} close=${() => { setChange(null); again(); }} />`}`;
}
