// The object store: the age of the backup, and the uploads of each node.
import {html, Table} from './ui.js';
import {ago, bytes, duration} from './format.js';

/** @typedef {{nodeId: number, remote: Record<string, string>}} Node */

/** @type {[string, string, (node: Node) => unknown][]} */
const COLUMNS = [
  ['Leader', '', (n) => `Node ${n.nodeId}`],
  ['Stored', 'num p2', (n) => bytes(n.remote.storedBytes)],
  ['Not uploaded', 'num', (n) => bytes(n.remote.uploadLagBytes)],
  ['Upload lag', 'num', (n) => duration(n.remote.uploadLagMs)],
  ['Disk full in', 'num', (n) => duration(n.remote.diskFullInMs)],
];

/** @param {{nodes: Node[]}} props */
export default function Store({nodes}) {
  const rows = nodes.filter((n) => n.remote);
  const backupMs = rows.map((n) => n.remote.backupMs).find(Boolean);
  return html`<div class="pair"><section><h2>Object store</h2>
    <p>${backupMs ? `The newest backup is ${ago(backupMs)} old.` : 'No backup is known.'}</p>
    <${Table} rows=${rows} id=${(/** @type {Node} */ n) => n.nodeId} columns=${COLUMNS} /></section></div>`;
}
