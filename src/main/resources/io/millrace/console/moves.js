// The plans of replica moves: their effect on disks, and their progress.
import {html, useState, useAnswer, usePlan, Dialog, Failed, Table, say} from './ui.js';
import {request} from './api.js';
import {UNKNOWN, bytes, count, duration, percent, plural} from './format.js';

/**
 * @typedef {{nodeId: number, capacityBytes: string, sharesVolume: boolean, usedBytes: string, usedBytesAfter: string, replicas: number,
 *   replicasAfter: number, bytesToCopy: string, missingBytes: string, throttleBytesPerSecond: string}} PlannedNode
 * @typedef {{moves: number, blocked: number, bytesToCopy: string, secondsLeft: number, rateMeasured: boolean, throttledNode?: number,
 *   nodes: PlannedNode[], traffic?: {nodeId: number, bytesPerSecond: string, bytesPerSecondAfter: string}[]}} MovePlan
 */

/** @type {(node: PlannedNode, used: string) => unknown} */
const use = (node, used) => Number(node.capacityBytes) > 0 ? percent(Number(used) / Number(node.capacityBytes)) : UNKNOWN;

/** @type {[string, string, (node: PlannedNode) => unknown][]} */
const COLUMNS = [
  ['Node', '', (n) => n.nodeId],
  ['Disk now', 'num', (n) => use(n, n.usedBytes)],
  ['Disk after', 'num', (n) => use(n, n.usedBytesAfter)],
  ['Replicas', 'num p2', (n) => `${count(n.replicas)} → ${count(n.replicasAfter)}`],
  ['To copy', 'num p2', (n) => bytes(n.bytesToCopy)],
];

/** @type {(plan: MovePlan) => [string, string, (node: PlannedNode) => unknown]} */
const trafficColumn = (plan) => ['Traffic/s', 'num p2', (n) => {
  const traffic = plan.traffic?.find((t) => t.nodeId === n.nodeId);
  return traffic ? `${bytes(traffic.bytesPerSecond)} → ${bytes(traffic.bytesPerSecondAfter)}` : UNKNOWN;
}];

/**
 * The figures of a plan.
 * @param {{plan: MovePlan, nodes?: {nodeId: number, replicas: number}[]}} props `nodes` are those of a list beside it
 */
export function Plan({plan, nodes = []}) {
  // As in the list of nodes, a replica counts while it is still being copied.
  const rows = plan.nodes.map((n) => ({...n, replicas: nodes.find((b) => b.nodeId === n.nodeId)?.replicas ?? n.replicas}));
  const throttled = plan.nodes.find((n) => n.nodeId === plan.throttledNode);
  const time = plan.secondsLeft > 0 ? ` That takes ${plan.rateMeasured ? 'about' : 'at least'} ${duration(plan.secondsLeft * 1000)}.` : '';
  return html`
    <p>${plan.moves === 0 ? 'No partition moves.' : `${plural(plan.moves, 'partition')} to move, and ${bytes(plan.bytesToCopy)} to copy.${time}`}</p>
    ${throttled && html`<p>The limit is the throttle of node ${throttled.nodeId}, ${bytes(throttled.throttleBytesPerSecond)}/s (<code>replication.throttle.bytes.per.sec</code>).</p>`}
    ${plan.moves > 0 && plan.nodes.filter((n) => Number(n.throttleBytesPerSecond) === 0).map((n) => html`<p class="note">Moves wait for node ${n.nodeId}, which is down or has not reported its disk use.</p>`)}
    ${plan.nodes.filter((n) => Number(n.missingBytes) > 0).map((n) => html`<p class="note">Not all replicas fit: node ${n.nodeId} needs ${bytes(n.missingBytes)} more disk space.</p>`)}
    <${Table} rows=${rows} id=${(/** @type {PlannedNode} */ n) => n.nodeId} columns=${plan.moves > 0 ? [...COLUMNS, trafficColumn(plan)] : COLUMNS.slice(0, 2)} />
    <p class="soft">Unlike the list of nodes, this counts the trash as free. Moved replicas stay there until they expire or the space is needed.</p>
    ${plan.moves > 0 && plan.nodes.some((n) => n.sharesVolume) && html`<p class="soft">Nodes that share a volume are balanced by count.</p>`}`;
}

/**
 * The dialog that previews a rebalance, and then starts it.
 * @param {{hasPlans: boolean, close: () => void}} props
 */
function Rebalance({hasPlans, close}) {
  const ask = async () => hasPlans ? request('GET', 'v1/cluster/plan?action=rebalance') : {};
  const {plan, submit, error} = usePlan('rebalance', ask, async () => {
    const {moves} = await request('POST', 'v1/cluster/rebalance');
    say(moves ? `${plural(moves, 'partition moves', 'partitions move')}.` : 'No partition moves.');
    close();
  }, (/** @type {{moves?: number}} */ shown) => shown.moves);
  return html`<${Dialog} title="Rebalance the cluster" close=${close} wide><form class="stack" onSubmit=${submit}>
    <p>This evens out disk use, traffic, replicas and leaders. It includes manually assigned topics.</p>
    ${hasPlans && plan && html`<${Plan} plan=${plan} />`}<${Failed} error=${error} />
    <p class="actions"><button class="main" disabled=${!plan}>Rebalance</button></p></form><//>`;
}

/**
 * The section about moves in progress.
 * @param {{nodes: {nodeId: number, draining: boolean, replicas: number}[], hasPlans: boolean}} props
 */
export function Moves({nodes, hasPlans}) {
  const {answer: plan, error, again} = useAnswer(hasPlans && 'v1/cluster/plan', 3000);
  const [isAsking, setAsking] = useState(false);
  const draining = nodes.filter((b) => b.draining && b.replicas > 0);
  return html`<section><h2>Moves</h2>
    <p>${draining.length === 0 ? 'No node is being drained.' : draining.map((b) => `Node ${b.nodeId} still has ${plural(b.replicas, 'replica')}. `)}</p>
    ${hasPlans && (error ? html`<${Failed} error=${error} again=${again} />` : plan && html`<${Plan} plan=${plan} nodes=${nodes} />`)}
    ${nodes.length > 1 && html`<p class="actions"><button onClick=${() => setAsking(true)}>Rebalance…</button></p>`}
    ${isAsking && html`<${Rebalance} hasPlans=${hasPlans} close=${() => { setAsking(false); again(); }} />`}</section>`;
}
