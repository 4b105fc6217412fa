// What changed lately.
import {html, useAnswer, Failed, Text} from './ui.js';
import {clock} from './format.js';

export function Events({title, kind}) {
  const {answer, error} = useAnswer('v1/events?limit=100', 10000);
  if (!answer && !error) return null;
  const events = answer?.events.filter((e) => !kind || e.what === kind);
  return html`<section><h2>${title}</h2><${Failed} error=${error} /><ol class="events">${events?.map((e) => html`<li><time>${clock(e.timeMs, false, false)}</time><span><${Text} of=${e.text} /></span></li>`)}${events?.length === 0 && html`<li class="none">No events since this node started.</li>`}</ol></section>`;
}
