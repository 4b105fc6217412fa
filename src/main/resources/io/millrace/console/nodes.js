// The nodes: who is away, full, or being drained.
import {html, useState, useAnswer, usePlan, Awaited, Dialog, Failed, Missing, Table, Text, Warn, say, sayFailed} from './ui.js';
import {useCluster} from './answers.js';
import {request} from './api.js';
import {Events} from './events.js';
import Memory from './memory.js';
import {Moves, Plan} from './moves.js';
import Store from './store.js';
import {UNKNOWN, ago, bytes, count, percent, plural, short} from './format.js';

const PERCENT_FULL = 0.85;
const drainPath = (node) => `v1/cluster/brokers/${node}/drain`;
/** @param {number} node */
const forgetPath = (node) => `v1/cluster/brokers/${node}/forget`;

/** @param {{warnings: string[], voters: number}} report */
const lossesOf = ({warnings, voters}) => [warnings, voters];

/**
 * The losses of safety that the server expects of a node's removal.
 * @param {{report?: {warnings: string[], voters: number}}} props
 */
const Consequences = ({report}) => report && (report.warnings.length ? report.warnings.map((warning) => html`<p class="note">${warning}</p>`)
  : html`<p>No topic loses a replica. ${plural(report.voters, 'voter remains', 'voters remain')}.</p>`);

/**
 * Says what forgetting a stopped node would mean, then does it.
 * @param {{node: {nodeId: number}, close: () => void}} props
 */
function Forget({node, close}) {
  const {plan: report, submit, error} = usePlan('forget', () => request('GET', forgetPath(node.nodeId)), async () => {
    await request('POST', forgetPath(node.nodeId));
    say(`Node ${node.nodeId} is forgotten.`);
    close();
  }, lossesOf);
  return html`<${Dialog} title=${`Forget node ${node.nodeId}`} close=${close}><form class="stack" onSubmit=${submit}>
    <p>This removes the node from the cluster. If it is started again, it joins as a new member.</p>
    <${Consequences} report=${report} /><${Failed} error=${error} />
    <p class="actions"><button class="main danger" disabled=${!report}>Forget node ${node.nodeId}</button></p></form><//>`;
}

/** Says what moving a node's replicas away would mean, then does it. */
function Drain({node, hasPlans, close}) {
  const {answer: plan, error: noPlan} = useAnswer(hasPlans && `v1/cluster/plan?action=drain&node=${node.nodeId}`);
  const {plan: report, submit, error} = usePlan('drain', () => request('GET', drainPath(node.nodeId)), async () => {
    await request('POST', drainPath(node.nodeId));
    say(`Node ${node.nodeId} is being drained.`);
    close();
  }, lossesOf);
  return html`<${Dialog} title=${`Drain node ${node.nodeId}`} close=${close} wide><form class="stack" onSubmit=${submit}>
    <p>${!node.fenced && `Leadership of its ${plural(node.leads, 'partition')} would move immediately. `}It would give up its ${plural(node.replicas, 'replica')}${node.recordsBytes !== undefined && `, ${bytes(node.recordsBytes)}`}. It can be decommissioned once it has none.</p>
    ${node.clients > 0 && html`<p>It has ${plural(node.clients, 'client')}, of which ${count(node.clients - node.followingClients)} cannot follow without a proxy or a second configured address.</p>`}
    <${Consequences} report=${report} />
    ${report && plan && html`<${Plan} plan=${plan} />`}
    <${Failed} error=${error || noPlan} />
    <p class="actions"><button class="main ${report?.warnings.length || plan?.blocked ? 'danger' : ''}" disabled=${!report}>Drain node ${node.nodeId}</button></p></form><//>`;
}

const stateOf = (node) => node.fenced ? 'down' : node.draining ? (node.replicas > 0 ? 'draining' : 'drained') : node.outOfSync > 0 ? 'catching up' : 'ready';

/**
 * The states of the table's rows in one sentence.
 * @param {Record<string, any>[]} nodes
 */
function summary(nodes) {
  const states = nodes.map(stateOf);
  const others = [...new Set(states)].filter((state) => state !== 'ready').map((state) => `${states.filter((each) => each === state).length} of ${nodes.length} ${state}`);
  return others.length ? `${others.join(', ')}.` : nodes.length === 1 ? 'It is ready.' : `All ${nodes.length} are ready.`;
}

export default function Nodes() {
  const {answer, error, again} = useCluster(5000);
  const [drain, setDrain] = useState(null);
  const [forget, setForget] = useState(null);
  const nodes = answer?.brokers || [];
  if (!answer && !error) return html`<${Awaited} title="Nodes" />`;
  const isOld = answer?.leaseLapsedMs > 0;
  const hasPlans = Boolean(answer?.features?.includes('plans'));
  const stay = async (b) => {
    try {
      await request('DELETE', drainPath(b.nodeId));
      say(`The drain of node ${b.nodeId} is cancelled.`);
    } catch (problem) {
      sayFailed(problem);
    }
    again();
  };
  const action = (label, b, run) => html`<button key=${label} class="quiet tight" onClick=${() => run(b)}>${label}<span class="hidden"> node ${b.nodeId}</span></button>`;
  const columns = [
    ['Node', '', (b) => html`<b>${b.nodeId}</b> <span class="soft p3"><${Text} of=${(b.endpoints?.http || b.endpoints?.kafka || '').replace(/:\d+$/, '')} /></span>`],
    ['Rack', 'w6 p2', (b) => b.rack ? html`<${Text} of=${b.rack} />` : UNKNOWN],
    ['State', 'w10', (b) => isOld ? html`<${Warn}>${answer.missing.includes(b.nodeId) ? 'unreachable' : 'unknown'}<//>` : html`<${Warn} when=${b.fenced || b.outOfSync > 0}>${stateOf(b)}<//>`],
    ['Leaders', 'num p3', (b) => isOld ? UNKNOWN : count(b.leads)],
    ['Replicas', 'num p2', (b) => count(b.replicas)],
    ['Clients', 'num p3', (b) => b.clients === undefined ? UNKNOWN : count(b.clients)],
    ['Written/s', 'num p4', (b) => short(b.recordsInPerSecond)],
    ['Read/s', 'num p4', (b) => short(b.recordsOutPerSecond)],
    ['CPU', 'num p2', (b) => percent(b.cpu)],
    ['Disk', 'w12 use', (b) => b.diskBytes === undefined ? UNKNOWN : html`<${Disk} node=${b} />`],
    ['Uptime', 'num p4', (b) => ago(b.startedMs)],
    ['', 'num w8 wraps', (b) => nodes.length === 1 ? UNKNOWN : html`${b.draining ? (!b.fenced || b.replicas > 0) && action('Keep', b, stay) : action('Drain…', b, setDrain)}${b.fenced && (!b.draining || b.replicas === 0) && action('Forget…', b, setForget)}`],
  ];
  const staying = nodes.filter((b) => !b.draining).map((b) => b.nodeId);
  const isPair = staying.length === 2 && answer.voters.length === 1 && staying.includes(answer.voters[0]);
  return html`
    <div class="title"><h1 tabindex="-1">Nodes</h1>${answer && html`<p class="soft">${isOld ? 'Last known state.' : summary(nodes)} ${answer.controller >= 0 ? `Node ${answer.controller} is the controller.` : 'There is no controller now.'} ${nodes.length > 1 && `Voters: ${answer.voters.join(', ')}. `}Cluster ${answer.clusterId}.</p>`}</div>
    <${Failed} error=${error} again=${again} /><${Missing} nodes=${answer?.missing} away=${nodes} />
    ${isPair && html`<p class="note">Two nodes have one voter, so the cluster stops whenever node ${answer.voters[0]} does. Three nodes survive the failure of any one.</p>`}
    ${answer && html`<${Table} rows=${nodes} id=${(b) => b.nodeId} columns=${columns} />`}
    ${nodes.some((b) => b.memory) && html`<${Memory} nodes=${nodes} />`}
    ${nodes.some((b) => b.remote) && html`<${Store} nodes=${nodes} />`}
    <div class="pair"><${Moves} nodes=${nodes} hasPlans=${hasPlans && !isOld} /><${Events} title="Recent changes" kind="node" /></div>
    ${forget && html`<${Forget} node=${forget} close=${() => { setForget(null); again(); }} />`}
    ${drain && html`<${Drain} node=${drain} hasPlans=${hasPlans} close=${() => { setDrain(null); again(); }} />`}`;
}

function Disk({node}) {
  const full = node.usedBytes / node.diskBytes;
  return html`<span class="disk"><meter min="0" max="1" high=${PERCENT_FULL} value=${full} aria-label="Disk of node ${node.nodeId}"></meter><span class=${full > PERCENT_FULL ? 'warn' : ''}>${percent(full)}</span></span>`;
}
