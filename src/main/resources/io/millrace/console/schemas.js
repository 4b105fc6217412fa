// The schemas of the registry: their versions and differences, new ones, and deleting them.
import {html, useState, useAnswer, useSubmit, Awaited, Confirm, Dialog, FOLLOW_MS, Facts, Failed, Table, Text, say} from './ui.js';
import {request} from './api.js';
import {difference} from './diff.js';
import {count, plural} from './format.js';
import {indented, visible} from './value.js';

/** @typedef {Record<string, any>} Json */

const PATH = 'registry/subjects';
const FORMATS = [['AVRO', 'Avro'], ['PROTOBUF', 'Protobuf'], ['JSON', 'JSON Schema']];

const subjectPath = (/** @type {string} */ name) => `${PATH}/${encodeURIComponent(name)}`;
const subjectAddress = (/** @type {string} */ name) => `#/schemas/${encodeURIComponent(name)}`;
const typing = (/** @type {(text: string) => void} */ set) => (/** @type {any} */ event) => set(event.target.value);
const textOf = (/** @type {Json} */ {schema, schemaType}) => schemaType === 'PROTOBUF' ? schema : indented(schema);

/**
 * A version as it is compared: what else tells two versions apart comes before the text.
 * @param {Json} version
 */
const linesOf = (version) => [`format ${version.schemaType ?? 'AVRO'}`,
  ...(version.references ?? []).map((/** @type {Json} */ r) => `reference ${r.name}: ${r.subject}, version ${r.version}`),
  ...['metadata', 'ruleSet'].filter((name) => version[name]).map((name) => `${name} ${JSON.stringify(version[name])}`),
  ...visible(textOf(version)).split('\n')];

/** @param {{versions: Json[]}} props two of them */
function Difference({versions}) {
  const [older, newer] = [...versions].sort((a, b) => a.version - b.version);
  const lines = difference(linesOf(older), linesOf(newer));
  const signs = (/** @type {string} */ wanted) => lines.filter(([sign]) => sign === wanted).length;
  return html`<p class="effect" role="status">From version ${older.version} to ${newer.version}: ${plural(signs('+'), 'line')} added, ${count(signs('-'))} removed.</p>
    <pre class="whole difference" tabindex="0" aria-label="Difference">${lines.map(([sign, line]) => html`<${sign === '+' ? 'ins' : sign === '-' ? 'del' : 'span'}>${sign} ${line}<//>`)}</pre>`;
}

/** @param {{name: string, base: Json, versions: number[], done: () => void}} props the new version begins as `base`, and keeps its references */
function Draft({name, base, versions, done}) {
  const [first] = useState(textOf(base));
  const [draft, setDraft] = useState(first);
  const [fits, setFits] = useState(null);
  const {submit, error} = useSubmit(async (/** @type {{submitter?: HTMLButtonElement}} */ {submitter}) => {
    const body = {schema: draft, schemaType: base.schemaType, references: base.references};
    if (submitter?.name === 'register') {
      const {id} = await request('POST', `${subjectPath(name)}/versions`, body);
      const {version} = await request('POST', subjectPath(name), body);
      say(versions.includes(version) ? `This is version ${version} already, so nothing was registered.` : `Registered with id ${id}.`);
      done();
    } else {
      setFits(await request('POST', `registry/compatibility/subjects/${encodeURIComponent(name)}/versions?verbose=true&warnings=true`, body));
    }
  });
  return html`<form class="stack" data-draft=${draft === first ? undefined : ''} onSubmit=${submit}>
    <textarea rows="18" aria-label="Schema" value=${draft} onInput=${typing((text) => { setDraft(text); setFits(null); })} spellcheck="false"></textarea>
    <p class="effect ${fits && !fits.is_compatible ? 'warn' : ''}" role="status">${fits && (fits.is_compatible ? 'The schema is compatible.' : html`The schema is incompatible: <${Text} of=${(fits.messages || []).join(' ')} />`)}</p>
    ${(fits?.warnings ?? []).map((/** @type {string} */ warning) => html`<p class="effect warn" role="alert">Warning: <${Text} of=${warning} />.</p>`)}
    <${Failed} error=${error} />
    <p class="actions"><button class=${fits?.is_compatible ? '' : 'main'}>Check compatibility</button><button name="register" class=${fits?.is_compatible ? 'main' : ''} disabled=${!fits?.is_compatible}>Register it</button><button type="button" onClick=${done}>Cancel</button></p></form>`;
}

/** @param {{name: string, versions: number[], version?: number, done: () => void, close: () => void}} props without a version, all are deleted */
function Delete({name, versions, version, done, close}) {
  const isAll = !version || versions.length === 1;
  const what = version ? `version ${version}` : 'the subject';
  const run = async () => {
    await request('DELETE', `${subjectPath(name)}${version ? `/versions/${version}` : ''}`);
    say(`${version ? `Version ${version} of ` : ''}${name} is deleted.`);
    if (isAll) location.hash = '#/schemas';
    else done();
  };
  return html`<${Confirm} title="Delete ${what}" name=${name} label="Delete ${what}" run=${run} close=${close}>
    <p><strong>Producers no longer find ${version ? what : `its ${plural(versions.length, 'version')}`}</strong>, and new versions are not checked against ${version || versions.length === 1 ? 'it' : 'them'}.${version && isAll && ' It is the only one, so the subject is deleted too.'}</p>
    <p>Existing records can still be decoded: this is a soft delete.</p><//>`;
}

/** @param {{name: string}} props */
function Subject({name}) {
  const [version, setVersion] = useState('latest');
  const [compared, setCompared] = useState('');
  const [drafts, setDrafts] = useState(null);
  const [deleted, setDeleted] = useState(null);
  const path = `${subjectPath(name)}/versions`;
  const versions = useAnswer(path, FOLLOW_MS);
  const {answer: now, error, again} = useAnswer(`${path}/${version}`, FOLLOW_MS);
  // A draft keeps its base, also if somebody deletes that.
  const s = drafts || now;
  const other = useAnswer(compared && `${path}/${compared}`);
  const level = useAnswer(`registry/config/${encodeURIComponent(name)}?defaultToGlobal=true`).answer?.compatibilityLevel;
  const crumb = html`<p class="crumb"><a href="#/schemas">Schemas</a></p>`;
  const numbers = versions.answer ?? (drafts && []);
  if (!s || !numbers) return html`<${Awaited} title=${name} crumb=${crumb} error=${error} /><${Failed} error=${error} />`;
  const reload = () => { setDrafts(null); setCompared(''); setVersion('latest'); versions.again(); again(); };
  const options = (/** @type {number[]} */ some) => some.map((v) => html`<option value=${v}>${v}</option>`);
  const others = numbers.filter((/** @type {number} */ v) => v !== s.version);
  return html`<div class="title"><div>${crumb}<h1 tabindex="-1" class="name"><${Text} of=${name} /></h1></div>
      ${!drafts && html`<p class="actions"><button onClick=${() => setDrafts(s)}>Try a new version</button><button onClick=${() => setDeleted({version: s.version})}>Delete version ${s.version}…</button><button onClick=${() => setDeleted({})}>Delete the subject…</button></p>`}</div>
    <${Facts} facts=${[['Id', count(s.id)], ['Format', s.schemaType || 'AVRO'], ['Compatibility', level],
      ['Version', html`<select aria-label="Version" disabled=${Boolean(drafts)} value=${String(s.version)} onChange=${typing((v) => { setVersion(v); setCompared(''); })}>${options(numbers)}</select>`],
      ['Compare with', others.length === 0 || drafts ? undefined : html`<select aria-label="Compare with" value=${compared} onChange=${typing(setCompared)}><option value="">none</option>${options(others)}</select>`]]} />
    <${Failed} error=${error || (compared && other.error)} />
    ${drafts ? html`<${Draft} name=${name} base=${s} versions=${numbers} done=${reload} />`
      : compared && !other.stale ? html`<${Difference} versions=${[s, other.answer]} />` : html`<pre class="whole" tabindex="0" aria-label="Schema">${visible(textOf(s))}</pre>`}
    ${deleted && html`<${Delete} name=${name} versions=${numbers} version=${deleted.version} done=${reload} close=${() => setDeleted(null)} />`}`;
}

/** @param {{subjects: string[], close: () => void}} props */
function FirstVersion({subjects, close}) {
  const [typed, setTyped] = useState('');
  const [schemaType, setSchemaType] = useState('AVRO');
  const [schema, setSchema] = useState('');
  const name = typed.trim();
  const exists = subjects.includes(name);
  const {submit, error} = useSubmit(async () => {
    const {id} = await request('POST', `${subjectPath(name)}/versions`, {schema, schemaType});
    say(`Registered with id ${id}.`);
    close();
    location.hash = subjectAddress(name);
  });
  return html`<${Dialog} title="Register a schema" close=${close} wide><form class="stack" onSubmit=${submit}>
    <div class="two"><label><span>Subject</span><input name="subject" value=${typed} placeholder="orders-value" onInput=${typing(setTyped)} required autofocus autocomplete="off" spellcheck="false" />
        <small>${exists ? 'It exists: add a version on its page.' : 'The topic, then -value or -key.'}</small></label>
      <label><span>Format</span><select value=${schemaType} onChange=${typing(setSchemaType)}>${FORMATS.map(([type, label]) => html`<option value=${type}>${label}</option>`)}</select></label></div>
    <label><span>Schema</span><textarea rows="12" value=${schema} onInput=${typing(setSchema)} required spellcheck="false"></textarea></label>
    <${Failed} error=${error} /><p class="actions"><button class="main" disabled=${exists || !name}>Register</button></p></form><//>`;
}

/** @param {{name?: string}} props */
export default function Schemas({name}) {
  const {answer, error, again} = useAnswer(name ? '' : PATH, FOLLOW_MS);
  const [registers, setRegisters] = useState(false);
  if (name) return html`<${Subject} name=${name} />`;
  if (!answer) return html`<${Awaited} title="Schemas" error=${error} /><${Failed} error=${error} again=${again} />`;
  return html`<div class="title"><h1 tabindex="-1">Schemas</h1><button class="main" onClick=${() => setRegisters(true)}>Register a schema</button><p class="soft">${plural(answer.length, 'subject')}</p></div>
    ${answer.length === 0 ? html`<p class="empty">No schema yet. <code>millrace schema register orders-value order.avsc</code> adds one, and so do the serializers of clients.</p>`
      : html`<${Table} rows=${answer} id=${String} columns=${[['Subject', '', (/** @type {string} */ s) => html`<a href=${subjectAddress(s)}><${Text} of=${s} /></a>`]]} />`}
    ${registers && html`<${FirstVersion} subjects=${answer} close=${() => setRegisters(false)} />`}`;
}
