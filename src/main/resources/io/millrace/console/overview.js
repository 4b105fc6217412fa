// Is all well, what needs somebody, how much flows.
import {html, useState, Awaited, Copy, Failed, GroupLink, Missing, Problems, Table, TopicLink, useLate} from './ui.js';
import {behind, useCluster, useGroups, useProblems, useTopics} from './answers.js';
import {isLoggedIn} from './api.js';
import {Chart} from './chart.js';
import {CreateTopic} from './create.js';
import {ago, bytes, plural, short} from './format.js';
import {lagOf} from './groups.js';

/**
 * The address of the Kafka listener of this node, if it has one and the user may see it.
 * @param {Record<string, any>} [cluster]
 */
const kafkaAddress = (cluster) => cluster?.brokers.find((b) => b.nodeId === cluster.nodeId)?.endpoints?.kafka?.replace(/^(0\.0\.0\.0|\[::\])?(?=:\d+$)/, location.hostname);

function FirstSteps({kafka}) {
  const [create, setCreate] = useState(false);
  const steps = [
    ['On the command line', 'millrace topic create flights\necho \'{"flight":"MR441"}\' | millrace produce flights'],
    ['With curl', `curl ${new URL('v1/topics/flights/records', document.baseURI)} \\\n  -H 'Content-Type: application/json' -d '{"valueJson":{"flight":"MR441"}}'`],
    ...(kafka ? [['With a Kafka client', `bootstrap.servers=${kafka}`]] : []),
  ];
  return html`<section class="first"><p>Topics appear here as soon as a producer writes to them. <button onClick=${() => setCreate(true)}>Create a topic</button></p>
    ${steps.map(([title, text]) => html`<div key=${title}><h2>${title}</h2><pre tabindex="0">${text}</pre><${Copy} text=${text} /></div>`)}
    ${create && html`<${CreateTopic} close=${() => setCreate(false)} />`}</section>`;
}

export default function Overview() {
  const health = useProblems();
  const cluster = useCluster(5000);
  const topics = useTopics({limit: 6, sort: '-recordsInPerSecond'}, 5000);
  const groups = useGroups();
  const c = cluster.answer;
  const isLate = useLate();
  const lacks = (one) => !one.answer && !one.error;
  if (lacks(cluster) || (!isLate && [health, topics, groups].some(lacks))) return html`<${Awaited} title=" " />`;
  const late = (groups.answer?.groups || []).slice().sort((a, b) => (b.behindMs || 0) - (a.behindMs || 0)).slice(0, 6);
  const denied = !c && (cluster.error.status === 403 ? 'This chart covers all topics, so it needs the DESCRIBE permission on the cluster. Each of your topics has a chart under Partitions.' : cluster.error.message);
  const started = c && Math.min(...c.brokers.map((b) => b.startedMs ?? Infinity));
  return html`
    <div class="title"><h1 tabindex="-1">${health.answer?.headline || health.answer?.sentence || 'The state of the cluster is not known'}</h1>
      <p class="soft">${c && html`${plural(c.brokers.length, 'node')} · ${topics.answer?.count === 0 && isLoggedIn() ? 'no topic that you may see' : html`<a href="#/topics">${plural(topics.answer?.count ?? c.topicCount, 'topic')}</a> · ${plural(topics.answer?.partitionCount ?? c.partitionCount, 'partition')}`}${Number.isFinite(started) && ` · up for ${ago(started)}`}`}</p></div>
    <${Failed} error=${health.error} /><${Missing} nodes=${topics.answer?.missing} away=${c?.brokers} />
    ${health.answer?.problems.length > 0 && html`<section aria-label="Needs attention"><${Problems} problems=${health.answer.problems.toSorted((a, b) => b.rejectsClients - a.rejectsClients)} /></section>`}
    ${topics.answer?.count === 0 && !late.some((g) => g.incomplete) ? html`<${FirstSteps} kafka=${kafkaAddress(c)} />` : html`
      <div class="pair"><${Chart} title="Records per second" of="records" format=${short} denied=${denied} /><${Chart} title="Bytes per second" of="bytes" format=${bytes} denied=${denied} /></div>
      <div class="pair">
        <section><h2><a href="#/topics">Busiest topics</a></h2><${Failed} error=${topics.error} /><${Table} rows=${topics.answer?.topics || []} columns=${[['Topic', '', (t) => html`<${TopicLink} name=${t.name} />`], ['Records/s', 'num', (t) => short(t.recordsInPerSecond)], ['Bytes/s', 'num', (t) => bytes(t.bytesInPerSecond)]]} /></section>
        <section><h2><a href="#/groups">Highest consumer lag</a></h2><${Failed} error=${groups.error} />${groups.answer?.notExamined > 0 && html`<p class="note">Not examined: ${plural(groups.answer.notExamined, 'group')}.</p>`}${late.length === 0 ? html`<p class="empty">${!groups.answer ? 'Consumer groups are unavailable.' : isLoggedIn() ? 'No consumer groups that you may see.' : 'No consumer groups yet.'}</p>` : html`<${Table} rows=${late} columns=${[['Group', '', (g) => html`<${GroupLink} name=${g.name} />`], ['Lag', 'num', lagOf], ['Time lag', 'num', behind]]} />`}</section>
      </div>`}`;
}
