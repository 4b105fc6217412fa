// Transactions that hold readers back.
import {html, Awaited, Failed, GroupLink, Problems} from './ui.js';
import {useGroups, useProblems} from './answers.js';
import {plural} from './format.js';

export default function Transactions() {
  const {answer, error} = useProblems();
  const waiting = useGroups().answer?.groups.filter((g) => g.behindTransaction) || [];
  if (!answer) return html`<${Awaited} title="Transactions" error=${error} /><${Failed} error=${error} />`;
  const open = answer.problems.filter((p) => p.id.startsWith('open-transaction'));
  const gaps = answer.problems.filter((p) => /^(no-controller|node-unknown|not-examined):/.test(p.id));
  return html`<div class="title"><h1 tabindex="-1">Transactions</h1><p class="soft">Readers of committed records wait behind a transaction that is open.</p></div>
    ${open.length + gaps.length ? html`<${Problems} problems=${[...open, ...gaps]} />` : html`<p>None has been open for long. A topic's page shows every transaction that its readers wait for.</p>`}
    ${waiting.map((g) => html`<p key=${g.name} class="note">An open transaction holds back ${plural(Number(g.behindTransaction), 'record')} from the group <${GroupLink} name=${g.name} />.</p>`)}`;
}
