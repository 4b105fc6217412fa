// The memory of each node: one bar for its heap, divided among the budgets.
import {html, Warn} from './ui.js';
import {bytes} from './format.js';

/** @typedef {{name: string, kind: string, usedBytes: string, limitBytes: string}} Budget */
/** @typedef {{nodeId: number, memory: {heapBytes: string, budgets: Budget[]}}} Node */

const COLORS = 10;
const FULL = 0.9;

/**
 * Key indexes count in the state, and direct memory is not heap.
 * @param {Budget} budget
 */
const isInBar = (budget) => budget.kind !== 'of state' && budget.kind !== 'direct';

/** @param {Budget} budget */
const isFull = (budget) => budget.kind === 'lasting' && Number(budget.usedBytes) >= FULL * Number(budget.limitBytes);

/** @param {Budget} budget */
const figures = (budget) => `${budget.name} ${bytes(budget.usedBytes)} of ${bytes(budget.limitBytes)}`;

/** @param {{node: Node}} props */
function Picture({node}) {
  const {heapBytes, budgets} = node.memory;
  let usedBytes = 0;
  const parts = budgets.filter(isInBar).map((budget, index) => {
    const from = usedBytes;
    usedBytes += Number(budget.usedBytes);
    return {budget, from, color: `budget-${index % COLORS}`};
  }).filter(({budget}) => Number(budget.usedBytes) > 0);
  const share = (/** @type {number} */ size) => `${100 * size / Math.max(usedBytes, Number(heapBytes))}%`;
  const summary = `Node ${node.nodeId}: the budgets use ${bytes(usedBytes)} of its ${bytes(heapBytes)} heap.`;
  return html`<figure class="memory"><figcaption>${summary}</figcaption>
    <svg role="img" aria-label=${summary}>${parts.map(({budget, from, color}) => html`<rect class=${color} x=${share(from)} width=${share(Number(budget.usedBytes))} height="100%"><title>${figures(budget)}</title></rect>`)}</svg>
    <ul>${parts.map(({budget, color}) => html`<li><i class=${color}></i><${Warn} when=${isFull(budget)}>${figures(budget)}${isFull(budget) && ', full'}<//></li>`)}
      ${budgets.filter((budget) => !isInBar(budget) && Number(budget.usedBytes) > 0).map((budget) => html`<li class="soft">${figures(budget)} (${budget.kind})</li>`)}</ul></figure>`;
}

/** @param {{nodes: Node[]}} props */
export default function Memory({nodes}) {
  return html`<div class="pair"><section><h2>Memory</h2>${nodes.filter((node) => node.memory).map((node) => html`<${Picture} key=${node.nodeId} node=${node} />`)}</section></div>`;
}
