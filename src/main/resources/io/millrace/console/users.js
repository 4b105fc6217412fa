// Users, what ACLs allow them, and why somebody may do something or not.
import {html, useState, useAnswer, useSubmit, Awaited, Confirm, Dialog, FOLLOW_MS, Failed, Table, Text, Warn, say, sayFailed} from './ui.js';
import {call} from './api.js';
import {plural} from './format.js';

const OPERATIONS = ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'ALTER_CONFIGS', 'DESCRIBE_CONFIGS', 'ALL'];
const TYPES = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID', 'CLUSTER'];
// Iterations and salts are those that the broker makes up for unknown names, so that a log-in does not tell who exists.
const ITERATIONS = 4096;
const SALT_BITS = 130;

const words = (name) => name.toLowerCase().replaceAll('_', ' ');
const inWords = (a) => `${a.user === '*' ? 'everybody' : a.user} ${a.permission === 'DENY' ? 'may not' : 'may'} ${words(a.operation)} ${words(a.resourceType)} ${a.resourceName}${a.patternType === 'PREFIXED' ? '*' : ''}${a.host && a.host !== '*' ? ` from ${a.host}` : ''}`;

/** What checks a password by SCRAM (RFC 5802), so that the password itself is not sent. */
export async function verifier(password, hash, bits) {
  const {subtle} = crypto;
  if (!subtle) throw new Error('Browsers hash passwords only on pages that come over TLS or from this machine.');
  const bytes = (text) => new TextEncoder().encode(text);
  const base64 = (buffer) => btoa(String.fromCharCode(...new Uint8Array(buffer)));
  const random = crypto.getRandomValues(new Uint8Array(17)).reduce((number, byte) => number << 8n | BigInt(byte), 0n);
  const salt = bytes(BigInt.asUintN(SALT_BITS, random).toString(36));
  const key = await subtle.importKey('raw', bytes(password), 'PBKDF2', false, ['deriveBits']);
  const salted = await subtle.deriveBits({name: 'PBKDF2', hash, salt, iterations: ITERATIONS}, key, bits);
  const signer = await subtle.importKey('raw', salted, {name: 'HMAC', hash}, false, ['sign']);
  const sign = (text) => subtle.sign('HMAC', signer, bytes(text));
  return {mechanism: `SCRAM_${hash.replace('-', '_')}`, iterations: ITERATIONS, saltBase64: base64(salt),
    storedKeyBase64: base64(await subtle.digest(hash, await sign('Client Key'))), serverKeyBase64: base64(await sign('Server Key'))};
}

function Password({user, close}) {
  const [name, setName] = useState(user?.name || '');
  const [password, setPassword] = useState('');
  const {submit, error} = useSubmit(async () => {
    const verifiers = [await verifier(password, 'SHA-256', 256), await verifier(password, 'SHA-512', 512)];
    await call('storeUser', {name, verifiers, onlyNew: !user});
    say(`${name} can log in.`);
    close();
  });
  return html`<${Dialog} title=${user ? html`A new password for <${Text} of=${name} />` : 'Create a user'} close=${close}><form class="stack" onSubmit=${submit}>
    ${!user && html`<label><span>Name</span><input value=${name} onInput=${(e) => setName(e.target.value)} autofocus autocomplete="off" required /></label>`}
    <label><span>Password</span><input type="password" value=${password} onInput=${(e) => setPassword(e.target.value)} autofocus=${!!user} autocomplete="new-password" required /></label>
    <${Failed} error=${error} /><p class="actions"><button class="main">${user ? 'Change' : 'Create'}</button></p></form><//>`;
}

/**
 * Refuses the ACLs without an effect that the broker accepts for the sake of Kafka's tools.
 * @param {Record<string, string>} acl
 */
async function requireEffect({user, operation, resourceType, resourceName, permission}) {
  if (resourceType === 'TOPIC' && !/^\s*([\w.-]*|\*)\s*$/.test(resourceName)) throw new Error(`No topic has "${resourceName}" in its name. An ACL takes one name, or its beginning and then *.`);
  if (permission !== 'DENY' || !user || !resourceName) return;
  const {rule} = await call('explainAccess', {user, operation, resourceType, resourceName, host: '127.0.0.1'});
  if (rule === 'SUPER_USER') throw new Error(`${user} is a super user, whom no ACL denies anything.`);
}

/** Asks whether a user may do something, and allows or forbids it. */
function Rights({again}) {
  const [acl, setAcl] = useState({user: '', operation: 'READ', resourceType: 'TOPIC', resourceName: ''});
  const [reply, setReply] = useState({});
  const field = (name) => ({value: acl[name], onInput: (e) => { setAcl({...acl, [name]: e.target.value}); setReply({}); }});
  const choice = (name, all) => html`<select aria-label=${name} ...${field(name)}>${all.map((one) => html`<option value=${one}>${words(one)}</option>`)}</select>`;
  const named = acl.resourceType === 'CLUSTER' ? {...acl, resourceName: 'kafka-cluster'} : acl;
  const run = (ask) => async () => setReply(await ask().catch((error) => ({error: Object.assign(error, {retriable: false})})));
  const explain = run(async () => {
    const {allowed, rule, acl: by} = await call('explainAccess', {...named, host: '127.0.0.1'});
    return {text: `${allowed ? 'Yes' : 'No'}: ${by ? inWords(by) : {SUPER_USER: 'an administrator may do everything', NO_ACL: 'it has no ACL'}[rule] || 'no ACL allows it'}.`};
  });
  const change = (permission) => run(async () => {
    const isPrefix = /.\*$/.test(named.resourceName);
    const entry = {...named, permission, patternType: isPrefix ? 'PREFIXED' : 'LITERAL', resourceName: isPrefix ? named.resourceName.slice(0, -1) : named.resourceName};
    await requireEffect(entry);
    await call('changeAcls', {acls: [entry]});
    again();
    say(`From now on ${inWords(entry)}.`);
    return {};
  });
  return html`<form class="bar" onSubmit=${(e) => { e.preventDefault(); explain(); }}>
      <label><span>May</span><input placeholder="ann" aria-label="user" required ...${field('user')} /></label>${choice('operation', OPERATIONS)}${choice('resourceType', TYPES)}
      ${acl.resourceType !== 'CLUSTER' && html`<input placeholder="flights.*" aria-label="name" required ...${field('resourceName')} />`}
      <button class="main">Check</button><button type="button" onClick=${change('ALLOW')}>Allow</button><button type="button" onClick=${change('DENY')}>Deny</button></form>
    <p class="effect" role="status"><${Text} of=${reply.text} /></p><${Failed} error=${reply.error} />`;
}

export default function Users() {
  const {answer, error, again} = useAnswer('describeAccess', FOLLOW_MS, call);
  const [password, setPassword] = useState(null);
  const [remove, setRemove] = useState(null);
  if (!answer) return html`<${Awaited} title="Users" error=${error} /><${Failed} error=${error} again=${again} />`;
  const withdraw = (acl) => call('changeAcls', {acls: [acl], delete: true}).then(() => { say(`Removed: ${inWords(acl)}.`); again(); }, sayFailed);
  return html`<div class="title"><h1 tabindex="-1">Users</h1><button class="main" onClick=${() => setPassword({})}>Create a user</button></div>
    <${Failed} error=${error} />
    ${answer.users.length === 0 ? html`<p class="empty">There is no user. With <code>security.mode=enforce</code> all clients must authenticate.</p>` : html`<${Table} rows=${answer.users} columns=${[
      ['User', '', (u) => html`<${Text} of=${u.name} />`],
      ['Permissions', 'p2', (u) => u.admin ? 'everything' : plural(answer.acls.filter((a) => a.user === u.name).length, 'ACL')],
      ['', 'num', (u) => html`<button class="quiet" onClick=${() => setPassword({user: u})}>Password…</button>`],
      [' ', 'num', (u) => html`<button class="quiet" onClick=${() => setRemove(u)}>Delete…</button>`],
    ]} />`}
    <section class="rights"><h2>Permissions (ACLs)</h2><${Rights} again=${again} />
      ${answer.acls.length > 0 && html`<${Table} rows=${answer.acls} id=${inWords} columns=${[
        ['ACLs', '', (a) => html`<${Warn} when=${a.permission === 'DENY'}><${Text} of=${inWords(a)} /><//>`],
        [' ', 'num', (a) => html`<button class="quiet" aria-label="Remove: ${inWords(a)}" onClick=${() => withdraw(a)}>Remove</button>`],
      ]} />`}</section>
    ${password && html`<${Password} user=${password.user} close=${() => { setPassword(null); again(); }} />`}
    ${remove && html`<${Confirm} title="Delete the user" name=${remove.name} label="Delete the user" close=${() => { setRemove(null); again(); }} run=${async () => { await call('deleteUser', {name: remove.name}); say(`${remove.name} is deleted.`); }}>
      <p><strong>Its connections are closed.</strong> Its ACLs are kept.</p><//>`}`;
}
