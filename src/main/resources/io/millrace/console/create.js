// Making a topic.
import {html, useState, useSubmit, Dialog, Failed, topicAddress} from './ui.js';
import {request} from './api.js';

const KEPT = [['', 'the cluster\'s default'], ['86400000', '1 day'], ['604800000', '7 days'], ['2592000000', '30 days'], ['-1', 'unlimited'],
  ['history', 'a table, with the whole history of each key'], ['table', 'a table, with only the latest record of each key']];
const INDEXES = {'key.index.enable': 'true', 'key.history.enable': 'true'};
/** @type {Record<string, Record<string, string>>} */
const TABLES = {history: {...INDEXES, 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1'}, table: {...INDEXES, 'cleanup.policy': 'compact'}};

export function CreateTopic({close}) {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState(6);
  const [retention, setRetention] = useState('');
  const {submit, error} = useSubmit(async () => {
    await request('POST', `v1/topics/${encodeURIComponent(name || ' ')}`, {partitions: Number(partitions), settings: TABLES[retention] ?? (retention ? {'retention.ms': retention} : {})});
    close();
    location.hash = topicAddress(name);
  });
  return html`<${Dialog} title="Create a topic" close=${close}><form class="stack" onSubmit=${submit}>
    <label><span>Name</span><input value=${name} onInput=${(e) => setName(e.target.value)} autofocus autocomplete="off" spellcheck="false" placeholder="flights.arrivals" /></label>
    <label><span>Partitions</span><input type="number" min="1" max="1000" value=${partitions} onInput=${(e) => setPartitions(e.target.value)} /><small>Limits how many consumers of a group can read in parallel. ${TABLES[retention] ? 'A table cannot be split, so choose enough.' : 'It can be increased, but not decreased.'}</small></label>
    <label><span>Retention</span><select value=${retention} onChange=${(e) => setRetention(e.target.value)}>${KEPT.map(([ms, text]) => html`<option value=${ms}>${text}</option>`)}</select>${retention === 'table' && html`<small>Compaction removes the earlier records of a key, also from its timeline.</small>`}</label>
    <${Failed} error=${error} />
    <p class="actions"><button class="main">Create</button></p></form><//>`;
}
