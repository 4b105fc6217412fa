// Answers to "why".
import {html, useEffect, useState, Awaited, Failed, Problems, Text, Why} from './ui.js';
import {useProblems} from './answers.js';
import {request} from './api.js';
import {Events} from './events.js';

export default function WhyPage({query}) {
  const about = query.get('about') || '';
  const [text, setText] = useState(about);
  const [reply, setReply] = useState(null);
  const problems = useProblems();
  const ask = async (subject) => {
    if (!subject.trim()) return;
    try {
      setReply({about: subject, ...await request('GET', `v1/why?about=${encodeURIComponent(subject)}`)});
    } catch (error) {
      setReply({about: subject, error});
    }
  };
  useEffect(() => { ask(about); }, []);
  if ((!problems.answer && !problems.error) || (about && !reply)) return html`<${Awaited} title="Why" />`;
  return html`
    <div class="title"><h1 tabindex="-1">Why</h1><p class="soft">Troubleshoot consumer lag, offline partitions and slow clients. Each problem has its cause, the evidence and a fix.</p></div>
    <form class="bar" onSubmit=${(e) => { e.preventDefault(); history.replaceState(null, '', `#/why?about=${encodeURIComponent(text)}`); ask(text); }}>
      <label class="grow"><span>Ask about</span><input type="search" list="subjects" placeholder="group delay-forecast" value=${text} onInput=${(e) => setText(e.target.value)} /></label>
      <datalist id="subjects">${problems.answer?.problems.map((p) => html`<option value=${p.subject} />`)}</datalist><button class="main">Why?</button></form>
    <div class="reply" aria-live="polite">${reply && html`<h2><${Text} of=${reply.about} /></h2>${reply.error ? html`<${Failed} error=${reply.error} />` : html`<${Why} problem=${reply} />`}`}</div>
    <div class="pair"><section><h2>Current problems</h2><${Failed} error=${problems.error} />${problems.answer?.problems.length ? html`<${Problems} problems=${problems.answer.problems} />` : problems.answer && html`<p>Nothing needs attention.</p>`}</section>
      <${Events} title="Recent events" /></div>`;
}
