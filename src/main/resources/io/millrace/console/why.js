// Answers to "why".
import {html, useAnswer, useState, Awaited, FOLLOW_MS, Failed, Problems, Text, Why} from './ui.js';
import {useProblems} from './answers.js';
import {Events} from './events.js';

export default function WhyPage({query}) {
  const linked = query.get('about') || '';
  const [text, setText] = useState(linked);
  const [about, setAbout] = useState(linked);
  const problems = useProblems();
  const {answer, error, stale, again} = useAnswer(about.trim() && `v1/why?about=${encodeURIComponent(about)}`, FOLLOW_MS);
  const ask = () => {
    history.replaceState(null, '', `#/why?about=${encodeURIComponent(text)}`);
    setAbout(text);
    again();
  };
  if ((!problems.answer && !problems.error) || (linked.trim() && !answer && !error)) return html`<${Awaited} title="Why" />`;
  return html`
    <div class="title"><h1 tabindex="-1">Why</h1><p class="soft">Troubleshoot consumer lag, offline partitions and slow clients. Each problem has its cause, the evidence and a fix.</p></div>
    <form class="bar" onSubmit=${(e) => { e.preventDefault(); ask(); }}>
      <label class="grow"><span>Ask about</span><input type="search" list="subjects" placeholder="group delay-forecast" value=${text} onInput=${(e) => setText(e.target.value)} /></label>
      <datalist id="subjects">${problems.answer?.problems.map((p) => html`<option value=${p.subject} />`)}</datalist><button class="main">Why?</button></form>
    <div class="reply" aria-live="polite">${about.trim() && html`<h2><${Text} of=${about} /></h2><${Failed} error=${error} />${!stale && html`<${Why} problem=${answer} withText />`}`}</div>
    <div class="pair"><section><h2>Current problems</h2><${Failed} error=${problems.error} />${problems.answer?.problems.length ? html`<${Problems} problems=${problems.answer.problems} />` : problems.answer && html`<p>Nothing needs attention.</p>`}</section>
      <${Events} title="Recent events" /></div>`;
}
