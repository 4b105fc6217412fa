// What changed lately.
import {html, useAnswer, useFirst, FOLLOW_MS, Failed, Text} from './ui.js';
import {clock, otherDay} from './format.js';

export function Events({title, kind}) {
  const {answer, error} = useAnswer('v1/events?limit=1000', FOLLOW_MS);
  const [events, more] = useFirst(answer?.events.filter((e) => !kind || e.what === kind) ?? [], 100);
  if (!answer && !error) return null;
  return html`<section><h2>${title}</h2><${Failed} error=${error} /><ol class="events">${events.map((e) => html`<li><time>${otherDay(e.timeMs) && html`<span class="day">${otherDay(e.timeMs)} </span>`}${clock(e.timeMs, false, false)}</time><span><${Text} of=${e.text} /></span></li>`)}${answer && events.length === 0 && html`<li class="none">No recent events.</li>`}</ol>${more}</section>`;
}
