// The dialog that erases a key or one record, and then shows whether its bytes are gone.
import {html, useState, useAnswer, Confirm, Dialog, Failed, Text} from './ui.js';
import {request} from './api.js';
import {clock, count} from './format.js';

/** @typedef {Record<string, any>} Json */

const LOOK_MS = 1000;

/** @param {string} text */
const sentence = (text) => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;

/** @param {{url: string, id: string, close: () => void}} props */
function Progress({url, id, close}) {
  const [rewriteNow, setRewriteNow] = useState(false);
  const {answer, error} = useAnswer(`${id} ${rewriteNow}`, LOOK_MS, () => request('POST', `${url}/status`, {id, rewriteNow}));
  return html`<${Dialog} title="Erased" close=${close}><div class="stack">
    <p>Reads no longer return the erased records.</p>
    <p class="effect" role="status">${!answer ? ' ' : answer.complete ? 'Their bytes are gone from every replica.' : 'Their bytes are still on disk. The erasure continues if you close this dialog.'}</p>
    ${answer?.waiting.slice(0, 10).map((/** @type {Json} */ each) => html`<p class="soft">${each.partition >= 0 && `Partition ${each.partition}: `}<${Text} of=${each.reason} /></p>`)}
    ${answer?.waiting.length > 10 && html`<p class="soft">And ${count(answer.waiting.length - 10)} more replicas.</p>`}
    ${answer?.copies.length > 0 && html`<h3>Copies that may remain</h3>`}
    ${answer?.copies.map((/** @type {Json} */ copy) => html`<p><${Text} of=${sentence(copy.description)} />${copy.untilMs >= 0 && ` This copy expires at ${clock(copy.untilMs, true, false)}.`}</p>`)}
    <${Failed} error=${error} />
    ${answer && !answer.complete && html`<p class="actions"><button class="main" disabled=${rewriteNow} onClick=${() => setRewriteNow(true)}>${rewriteNow ? 'Rewriting' : 'Rewrite now'}</button></p>`}</div><//>`;
}

/** @param {{topic: string, target: Json, keyLine?: string, close: () => void}} props `target` is the body of the request */
export default function Erase({topic, target, keyLine, close}) {
  const url = `v1/topics/${encodeURIComponent(topic)}/erasures`;
  const [id, setId] = useState(null);
  if (id) return html`<${Progress} url=${url} id=${id} close=${close} />`;
  const isKey = target.offset === undefined;
  return html`<${Confirm} title=${isKey ? 'Erase this key' : 'Erase this record'} name=${topic} label="Erase" close=${close} staysOpen
    run=${async () => setId((await request('POST', url, target)).id)}>
    <p>${isKey ? html`All records with the key "<span class="one"><${Text} of=${keyLine} /></span>" will be erased. The key itself remains in a marker.` : `The record at offset ${count(target.offset)} of partition ${target.partition} will be erased. Its key remains in a marker.`}</p>
    <p>This cannot be undone, not even from the trash.</p><//>`;
}
