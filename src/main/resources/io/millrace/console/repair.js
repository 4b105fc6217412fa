// Last resorts for a partition: giving up lost records, and aborting a transaction that no coordinator knows.
import {html, Confirm, Dialog, FOLLOW_MS, Failed, Text, say, useAnswer} from './ui.js';
import {request} from './api.js';
import {count} from './format.js';

/** @typedef {{topic: string, partition: number, startOffset?: string, close: () => void}} Props */

/**
 * @param {string} topic
 * @param {string} action
 * @param {object} body
 */
const post = (topic, action, body) => request('POST', `v1/topics/${encodeURIComponent(topic)}/${action}`, body);

/** @param {Props} props */
function AcceptLoss({topic, partition, close}) {
  const accept = async (/** @type {boolean} */ dryRun) => (await post(topic, 'accept-loss', {partition, dryRun})).partitions[0];
  const {answer: plan, error} = useAnswer('plan', FOLLOW_MS, () => accept(true));
  const title = `Accept the loss in partition ${partition}`;
  if (!plan?.accepted) {
    return (plan || error) && html`<${Dialog} title=${title} close=${close}>${plan && html`<p>No loss can be accepted. <${Text} of=${plan.text} /></p>`}<${Failed} error=${error} /><//>`;
  }
  const run = async () => {
    const done = await accept(false);
    if (!done.accepted) throw new Error(`No loss was accepted. ${done.text}`);
    say(`The loss is accepted. ${done.text}`);
  };
  return html`<${Confirm} title=${title} name=${topic} label="Accept data loss" run=${run} close=${close}>
    <p><strong><${Text} of=${plan.text} /></strong></p>
    <p>This cannot be undone. If you can recover the missing node or files, do that instead.</p><//>`;
}

/** @param {Props} props */
function AbortHanging({topic, partition, startOffset, close}) {
  const run = async () => {
    await post(topic, 'abort-transaction', {partition, startOffset});
    say('The transaction is aborted.');
  };
  return html`<${Confirm} title="Abort the transaction in partition ${partition}" name="abort" label="Abort the transaction" run=${run} close=${close}>
    <p><strong>Its records in this partition, from offset ${count(startOffset)} on, are dropped</strong>, even if it was committed in others. This unblocks read_committed consumers.</p>
    <p>The abort is rejected if a coordinator knows the transaction.</p><//>`;
}

/** @param {Props} props with a `startOffset`, the transaction that begins there is meant */
export default function Repair(props) {
  return html`<${props.startOffset ? AbortHanging : AcceptLoss} ...${props} />`;
}
