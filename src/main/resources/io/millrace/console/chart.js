// The last hour as lines. What a chart shows is also said in words, for those who do not see it.
import {html, useEffect, useRef, useState, useAnswer, Failed} from './ui.js';
import {clock} from './format.js';
import {oneLine} from './value.js';

const INKS = ['--first', '--second'];
const MARK_LENGTH = 50;
const LABEL_HEIGHT = 14;
/** A node that was started just now has only points. */
const SHORTEST_S = 300;
/** Steps of the time axis in seconds: its labels have no seconds, so shorter steps would repeat them. */
const TIME_STEPS = [1, 2, 5, 10, 15, 30, 60].map((minutes) => minutes * 60);
const FONT = '11px system-ui, sans-serif';
let library;

/** uPlot, loaded with the first chart. */
function load() {
  library ??= new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = new URL('lib/uplot.js', import.meta.url);
    script.onload = () => resolve(window.uPlot);
    script.onerror = reject;
    document.head.append(script);
  });
  return library;
}

function colour(name) {
  const probe = document.body.appendChild(document.createElement('i'));
  probe.style.color = `var(${name})`;
  const value = getComputedStyle(probe).color;
  probe.remove();
  return value;
}

/** Draws what happened meanwhile as dashed lines with a word, the newest first. */
function drawMarks(u, marks, ink) {
  const ratio = devicePixelRatio;
  u.ctx.save();
  u.ctx.strokeStyle = u.ctx.fillStyle = ink;
  u.ctx.setLineDash([3 * ratio, 3 * ratio]);
  u.ctx.font = `${11 * ratio}px system-ui, sans-serif`;
  u.ctx.textAlign = 'left';
  u.ctx.textBaseline = 'top';
  const gap = 5 * ratio;
  let end = u.bbox.left + u.bbox.width;
  marks.slice().sort((a, b) => b.time - a.time).forEach((m) => {
    const x = Math.round(u.valToPos(m.time, 'x', true));
    const text = oneLine(m.text).slice(0, MARK_LENGTH);
    const width = u.ctx.measureText(text).width;
    const left = x + gap + width <= end ? x + gap : x - gap - width;
    const fits = left >= u.bbox.left && left + width <= end;
    u.ctx.beginPath();
    // Without a label of its own, a line stays below those of the others.
    u.ctx.moveTo(x, u.bbox.top + (fits ? 0 : LABEL_HEIGHT * ratio));
    u.ctx.lineTo(x, u.bbox.top + u.bbox.height);
    u.ctx.stroke();
    if (!fits) return;
    u.ctx.fillText(text, left, u.bbox.top);
    end = left - gap;
  });
  u.ctx.restore();
}

/** From the first time to the last; uPlot itself makes a day of a single one. */
const span = (times, marks) => {
  const end = times.at(-1) ?? Date.now() / 1000;
  return [Math.min(times[0] ?? end, end - SHORTEST_S), Math.max(end, ...marks.map((m) => m.time))];
};

/** On the chart of a group its own name is not needed, and a client's name says more than the id of its member. */
const short = (text, of) => text.replace(`${of.slice(6)}: `, '').replace(/member \S+ \(client ([^()]*) at [^()]*\)/g, '$1');

/** With `denied`, the chart shows this reason in place of its lines. */
export function Chart({title, of, format, height = 150, minutes = 60, steps, denied}) {
  const {answer, error} = useAnswer(!denied && `v1/history?of=${encodeURIComponent(of)}&minutes=${minutes}`, 20000);
  const place = useRef();
  const plot = useRef();
  const [at, setAt] = useState(null);
  const [uPlot, setPlot] = useState(null);
  useEffect(() => { if (answer) load().then((loaded) => setPlot(() => loaded), () => {}); }, [!answer]);
  const data = answer && [answer.times, ...answer.series.map((s) => s.values)];
  const marks = useRef([]);
  marks.current = (answer?.marks || []).map((m) => ({...m, text: short(m.text, of)}));

  useEffect(() => {
    const box = place.current;
    if (!uPlot || !answer || !box) return undefined;
    const draw = () => {
      plot.current?.destroy();
      const [soft, line] = [colour('--soft'), colour('--line')];
      const axis = {stroke: soft, font: FONT, ticks: {show: false}};
      plot.current = new uPlot({
        width: box.clientWidth, height, legend: {show: false}, padding: [8, 18, 0, 0],
        cursor: {y: false, drag: {x: false, y: false}, sync: {key: 'hour'}, points: {size: 6}},
        scales: {x: {range: (self) => span(self.data[0], marks.current)}, y: {range: (_, low, high) => [0, high > 0 ? high * 1.25 : 1]}},
        axes: [
          {...axis, grid: {show: false}, size: 24, space: 80, incrs: TIME_STEPS, values: (_, times) => times.map((t) => clock(t * 1000, false, false).slice(0, 5))},
          {...axis, grid: {stroke: line, width: 1}, size: 56, space: 34, ...(steps && {incrs: steps}), values: (_, all) => all.map((v) => v === 0 ? '0' : format(v))},
        ],
        series: [{}, ...answer.series.map((_, i) => ({stroke: colour(INKS[i]), width: 1.5, pxAlign: 0, points: {show: (self) => self.data[0].length < 2}}))],
        hooks: {setCursor: [(u) => setAt(u.cursor.idx ?? null)], draw: [(u) => drawMarks(u, marks.current, soft)]},
      }, data, box);
    };
    draw();
    const size = new ResizeObserver(() => plot.current.setSize({width: box.clientWidth, height}));
    size.observe(box);
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', draw);
    window.addEventListener('view', draw);
    return () => {
      size.disconnect();
      plot.current.destroy();
      plot.current = null;
      dark.removeEventListener('change', draw);
      window.removeEventListener('view', draw);
    };
  }, [uPlot, answer?.series.length, of]);
  useEffect(() => { plot.current?.setData(data); }, [answer]);

  const last = answer ? answer.times.length - 1 : 0;
  // Nodes forget their figures when they are restarted.
  const isShort = answer?.times.length > 0 && answer.times[last] - answer.times[0] < minutes * 60 - 120;
  const words = answer?.series.map((s) => {
    const values = s.values.filter((v) => v !== null);
    return `${s.label}: now ${format(s.values[last])}, between ${format(Math.min(...values))} and ${format(Math.max(...values))}`;
  }).join('; ');
  const without = answer?.missing.length > 0 ? `without node ${answer.missing.join(', ')}, ` : '';
  if (denied) return html`<figure class="chart"><figcaption><h2>${title}</h2></figcaption><p class="denied h${height}">${denied}</p></figure>`;
  return html`<figure class="chart">
    <figcaption><h2>${title}</h2>${answer?.series.map((s, i) => html`<span class="key" key=${s.label}><i class="ink${i}"></i>${s.label} <b>${format(s.values[at ?? last])}</b></span>`)}
      <span class="at">${at !== null && answer ? clock(answer.times[at] * 1000, false, false) : `${without}${isShort ? `since ${clock(answer.times[0] * 1000, false, false)}` : answer?.times.length === 0 ? 'no data yet' : 'last hour'}`}</span></figcaption>
    <div ref=${place} class="plot h${height}" role="img" aria-label=${`${title}, last hour. ${words || ''}`}></div>
    ${!answer && html`<${Failed} error=${error} />`}
  </figure>`;
}
