// The settings of a topic, changed after showing what that deletes; emptying and deleting it.
import {html, useState, useAnswer, useSubmit, Dialog, Failed, OnDemand, Text, say} from './ui.js';
import {isLoggedIn, request} from './api.js';
import {bytes, duration, inherited, milliseconds, plural, short} from './format.js';
import {ConfirmDeletion, Deletes, ResetDeletes, usePreview} from './preview.js';

const topicPath = (name, rest = '') => `v1/topics/${encodeURIComponent(name)}${rest}`;
const MOST = '9223372036854775807';
const inWords = (s) => inherited(s.name, s.value) ?? (s.value === MOST ? 'no limit' : s.kind === 'ms' ? duration(s.value) : s.kind === 'bytes' ? (Number(s.value) < 0 ? 'no limit' : bytes(s.value)) : s.value);
/** Those that people change most come first. */
const AREAS = ['Keeping', 'Safety'];

export function Settings({topic, groups, again}) {
  const {answer, error} = useAnswer('v1/settings');
  const [change, setChange] = useState(null);
  const [remove, setRemove] = useState(null);
  const [replicate, setReplicate] = useState(false);
  const [restore, setRestore] = useState(false);
  const [split, setSplit] = useState(false);
  if (!answer) return html`<${Failed} error=${error} />`;
  const settings = answer.settings.filter((s) => topic.settings[s.name]).map((s) => ({...s, value: topic.settings[s.name].value, isDefault: topic.settings[s.name].default}));
  const areas = [...new Set([...AREAS, ...settings.map((s) => s.area)])].filter((area) => settings.some((s) => s.area === area));
  return html`<div class="settings">${areas.map((area) => html`<section key=${area}><h2>${area === 'Keeping' ? 'Retention' : area}</h2>${settings.filter((s) => s.area === area).map((s) => html`<div class="setting" key=${s.name}>
      <code>${s.name}</code><b>${inWords(s)}${!s.isDefault && html`<small>default: ${inWords({...s, value: s.default})}</small>`}</b><p>${s.text}</p>
      <button class="quiet" aria-label="Change ${s.name}" onClick=${() => setChange(s)}>Change…</button></div>`)}</section>`)}
      <section><h2>Records and topic</h2>
        <div class="setting act"><p>Keeps ${plural(topic.replicationFactor, 'replica')} of each partition.</p><button onClick=${() => setReplicate(true)}>Change the replication factor…</button></div>
        ${!topic.mirror && !topic.internal && html`<div class="setting act">${topic.splitRefusal ? html`<p>The <${Text} of=${topic.splitRefusal} />.</p>`
          : html`<p>Doubles the partitions while the topic is in use.</p><button onClick=${() => setSplit(true)}>Split the topic…</button>`}</div>`}
        <div class="setting act"><p>Copies its deleted and current records into a new topic.</p><button onClick=${() => setRestore(true)}>Restore deleted records…</button></div>
        ${!topic.mirror && !topic.internal && html`<div class="setting act"><p>Deletes all records. The topic, its settings and its groups stay.</p><button onClick=${() => setRemove('records')}>Empty the topic…</button></div>`}
        ${!topic.internal && html`<div class="setting act"><p>Deletes the topic with its records.</p><button onClick=${() => setRemove('topic')}>Delete the topic…</button></div>`}</section></div>
    ${remove && html`<${Remove} topic=${topic} groups=${groups} what=${remove} close=${() => { setRemove(null); if (remove === 'records') again(); }} />`}
    ${restore && html`<${OnDemand} file="restore" topic=${topic.name} close=${() => setRestore(false)} />`}
    ${split && html`<${OnDemand} file="split" topic=${topic.name} close=${() => { setSplit(false); again(); }} />`}
    ${replicate && html`<${Replicate} topic=${topic} close=${() => { setReplicate(false); again(); }} />`}
    ${change && html`<${Change} topic=${topic} setting=${change} close=${() => { setChange(null); again(); }} />`}`;
}

/**
 * Changes the number of replicas, after saying which copies that makes or deletes.
 * @param {{topic: {name: string, replicationFactor: number}, close: () => void}} props
 */
function Replicate({topic, close}) {
  const [typed, setTyped] = useState(String(topic.replicationFactor));
  const factor = Number(typed);
  const more = factor >= 1 ? factor - topic.replicationFactor : 0;
  const {submit, error} = useSubmit(async () => {
    await request('PATCH', topicPath(topic.name), {replicationFactor: factor});
    say(`${topic.name} will have ${plural(factor, 'replica')}.`);
    close();
  });
  const said = more > 0 ? `Copies each partition to ${plural(more, 'more node')}.`
    : more < 0 ? `Deletes the copies beyond ${factor} of each partition.${factor === 1 ? ' A lost disk then loses records.' : ''}` : ' ';
  return html`<${Dialog} title="Replication factor" close=${close}><form class="stack" onSubmit=${submit}>
    <label><span>Replicas per partition</span><input type="number" min="1" required value=${typed} onInput=${(e) => setTyped(e.target.value)} autofocus /></label>
    <p class="effect ${more < 0 ? 'warn' : ''}" role="status">${said}</p>
    <${Failed} error=${error} />
    <p class="actions"><button class="main ${more < 0 ? 'danger' : ''}" disabled=${more === 0}>Change</button></p></form><//>`;
}

function Remove({topic, groups, what, close}) {
  const readers = groups.filter((g) => g.memberCount > 0);
  const isEmptied = what === 'records';
  const done = () => {
    say(isEmptied ? `The previewed records of ${topic.name} are deleted.` : `${topic.name} is deleted.`);
    if (!isEmptied) location.hash = '#/topics';
  };
  const show = (preview, evenIfWritten) => html`<${Deletes} of=${{deletes: preview?.topics, warnings: preview?.warnings}} />
    <p>${isEmptied ? 'Records that are written after this preview stay.' : evenIfWritten ? 'Records that are written after this preview go too.' : 'If records are written after this preview, you are asked again.'} Deleted ones can be restored only while the trash or a backup still has them.</p>
    ${topic.mirror && html`<p>Its link copies it again, unless the link is paused or the source no longer has it.</p>`}
    <p>${readers.length ? html`${plural(readers.length, 'group reads', 'groups read')} it now: ${readers.map((g, i) => html`${i > 0 && ', '}<${Text} of=${g.name} />`)}.` : `No group${isLoggedIn() ? ' that you may see' : ''} reads it now.`} ${topic.recordsInPerSecond >= 1 && `${short(topic.recordsInPerSecond)} records per second are written to it.`}</p>`;
  return html`<${ConfirmDeletion} action=${isEmptied ? 'DELETE_RECORDS' : 'DELETE_TOPIC'} name=${topic.name} title=${isEmptied ? 'Empty the topic' : 'Delete the topic'} label=${`Delete the ${what}`} show=${show} done=${done} close=${close} />`;
}

function Change({topic, setting, close}) {
  const [typed, look] = useState(setting.value);
  const value = setting.kind === 'ms' ? milliseconds(typed) : typed;
  const isEmpty = value.trim() === '';
  const effect = usePreview(value === setting.value || isEmpty ? null : topicPath(topic.name), {[setting.name]: value});
  const reset = usePreview(setting.isDefault ? null : topicPath(topic.name), {[setting.name]: null});
  const {submit, error} = useSubmit(async ({submitter}) => {
    await request('PATCH', topicPath(topic.name), {settings: {[setting.name]: submitter?.name === 'unset' ? null : value}});
    say(`${setting.name} is changed.`);
    close();
  });
  const gone = effect.deletes?.length > 0;
  const unit = {ms: ', in milliseconds or like 6 h', bytes: ', in bytes'}[setting.kind] || '';
  return html`<${Dialog} title=${setting.name} close=${close}><form class="stack" onSubmit=${submit}>
    <p>${setting.text}</p>
    <label><span>Value${unit}</span>
      ${setting.choices ? html`<select value=${value} onChange=${(e) => look(e.target.value)}>${setting.choices.map((c) => html`<option value=${c}>${c}</option>`)}</select>`
        : html`<input value=${typed} aria-invalid=${!!effect.error} onInput=${(e) => look(e.target.value)} autofocus spellcheck="false" />`}<small>${isEmpty ? 'Enter a value, or reset the setting to its default.' : effect.error ? ' ' : inWords({...setting, value})}</small></label>
    <${Deletes} of=${effect} />
    <${ResetDeletes} of=${reset} />
    <${Failed} error=${error} />
    <p class="actions"><button class="main ${gone ? 'danger' : ''}" disabled=${!effect.deletes}>${gone ? 'Change, and delete' : 'Change'}</button>${!setting.isDefault && html`<button name="unset" disabled=${!reset.deletes}>Reset to default</button>`}</p></form><//>`;
}
