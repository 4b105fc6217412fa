// The dialog that splits a topic, with the plan and the clients that cannot take part.
import {html, Confirm, Dialog, Failed, Text, say, useAnswer} from './ui.js';
import {request} from './api.js';

/** @param {string[]} items */
const list = (items) => html`<ul class="bullets">${items.map((item) => html`<li><${Text} of=${item} /></li>`)}</ul>`;

/** @param {{topic: string, close: () => void}} props */
export default function Split({topic, close}) {
  const post = (/** @type {object} */ body) => request('POST', `v1/topics/${encodeURIComponent(topic)}/split`, body);
  const {answer: plan, error} = useAnswer('plan', 0, () => post({dryRun: true}));
  const title = 'Split the topic';
  if (!plan) return error && html`<${Dialog} title=${title} close=${close}><${Failed} error=${error} /><//>`;
  const force = plan.unorderedClients.length > 0;
  const run = async () => {
    const done = await post({fromPartitions: plan.fromPartitions, force});
    say(`The topic is split into ${done.partitions} partitions.`);
  };
  return html`<${Confirm} title=${title} name=${topic} label=${force ? 'Split anyway' : 'Split'} run=${run} close=${close}>
    <p><strong>Doubles the partitions from ${plan.fromPartitions} to ${plan.partitions}.</strong> This cannot be undone.</p>
    ${force ? html`<div><p class="warn">These clients cannot take part:</p>${list(plan.unorderedClients)}</div>`
    : html`<p>No client was seen that cannot keep the order of keys.</p>`}
    ${plan.warnings.length > 0 && html`<div><p class="warn">Warnings:</p>${list(plan.warnings)}</div>`}
    <div class="soft"><p>Not checked:</p>${list(plan.notChecked)}</div><//>`;
}
