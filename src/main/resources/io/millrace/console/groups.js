// Consumer groups: who reads, and how far behind.
import {html, useState, useSteady, Awaited, Failed, GroupLink, Missing, Table, Text, Warn, groupAddress} from './ui.js';
import {behind, useGroups, useProblems} from './answers.js';
import {isLoggedIn} from './api.js';
import {UNKNOWN, count, plural, short} from './format.js';

const WORDS = {Empty: 'no members', Dead: 'dead', Stable: 'stable'};
export const stateOf = (group, problem) => group.state === 'Stable' && group.behindTransaction && group.lag === '0' ? 'waits for a transaction' : /^(group|queue)-behind/.test(problem?.id) ? 'lagging' : /^queue-(?!dead-letters(?!-refused)|records-removed|retention|compacted)/.test(problem?.id) ? 'blocked' : problem?.id.startsWith('not-committing') ? 'not committing' : group.state === 'Stable' && group.behindTransaction ? 'held back' : group.state === 'Stable' && (group.lag ?? null) === null ? 'has members' : WORDS[group.state] || 'rebalancing';

/** The lag of a group: a lower bound if it also reads topics that the user may not see. */
export const lagOf = (group) => group.incomplete && group.lag ? `≥ ${short(group.lag)}` : group.incomplete ? html`<span title="You may not see its topics">${UNKNOWN}</span>` : short(group.lag);

export function GroupTable({groups}) {
  const [sort, setSort] = useState('-behindMs');
  const problems = useProblems().answer?.problems || [];
  const field = sort.replace('-', '');
  const by = (g) => field === 'name' ? g.name : Number(g[field] ?? -1);
  const sorted = groups.slice().sort((a, b) => (sort[0] === '-' ? -1 : 1) * (by(a) < by(b) ? -1 : by(a) > by(b) ? 1 : 0) || (a.name < b.name ? -1 : 1));
  const rows = useSteady(sorted, `${sort} ${groups.length}`);
  const problem = (g) => problems.find((p) => p.subject === `group ${g.name}`);
  const hasDead = (g) => problems.some((p) => p.subject === `group ${g.name}` && p.id.startsWith('queue-dead-letters:'));
  return html`<${Table} rows=${rows} sort=${sort} set=${setSort} columns=${[
    ['Group', '', (g) => html`<${GroupLink} name=${g.name} />${hasDead(g) && html` <a class="warn" href=${groupAddress(g.name, '/dead')}>dead letters</a>`}`, 'name'],
    ['Topics', 'soft p3', (g) => g.topics ? html`<${Text} of=${g.topics.join(', ')} />` : UNKNOWN],
    ['State', 'w10 p2', (g) => html`<${Warn} when=${problem(g)?.level === 'warn'}>${stateOf(g, problem(g))}<//>`],
    ['Members', 'num p3', (g) => count(g.memberCount), 'memberCount'],
    ['Lag', 'num p2', lagOf, 'lag'],
    ['Time lag', 'num', behind, 'behindMs'],
  ]} />`;
}

export default function Groups() {
  const {answer, error} = useGroups();
  const [search, setSearch] = useState('');
  if (!answer && !error) return html`<${Awaited} title="Groups" />`;
  const found = answer?.groups.filter((g) => `${g.name} ${(g.topics || []).join(' ')}`.toLowerCase().includes(search.toLowerCase()));
  return html`<div class="title"><h1 tabindex="-1">Groups</h1></div>
    <div class="bar"><label class="grow"><span>Group or topic</span><input type="search" value=${search} onInput=${(e) => setSearch(e.target.value)} /></label><span class="found" role="status">${found ? plural(found.length, 'group') : ' '}</span></div>
    <${Failed} error=${error} />${answer?.notExamined > 0 ? html`<p class="note">Not examined, so the lag is unknown: ${plural(answer.notExamined, 'group')}. Open a group to examine it.</p>` : html`<${Missing} nodes=${answer?.missing} />`}
    ${found?.length === 0 ? html`<p class="empty">${search ? 'No matching groups.' : html`${isLoggedIn() ? 'No group that you may see.' : 'No group yet.'} One appears when a consumer with a <code>group.id</code> connects: <code>millrace consume TOPIC --group NAME</code>.`}</p>` : found && html`<${GroupTable} groups=${found} />`}`;
}
