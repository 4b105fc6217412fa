// Transactions that hold readers back.
import {html, Awaited, Failed, Problems} from './ui.js';
import {useProblems} from './answers.js';

export default function Transactions() {
  const {answer, error} = useProblems();
  if (!answer) return html`<${Awaited} title="Transactions" error=${error} /><${Failed} error=${error} />`;
  const open = answer.problems.filter((p) => p.id.startsWith('open-transaction'));
  const gaps = answer.problems.filter((p) => /^(no-controller|node-unknown|not-examined):/.test(p.id));
  return html`<div class="title"><h1 tabindex="-1">Transactions</h1><p class="soft">Readers of committed records wait behind a transaction that is open.</p></div>
    ${open.length + gaps.length ? html`<${Problems} problems=${[...open, ...gaps]} />` : html`<p>None keeps readers waiting.</p>`}`;
}
