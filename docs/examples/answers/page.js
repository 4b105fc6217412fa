/** A page that asks a question, shows the answer that its URL names, and lists the user's answers. */
import { Millrace } from 'millrace';

const millrace = new Millrace('http://127.0.0.1:8080');
const [form, answer, state, cancel, list] = ['form', '#answer', '#state', '#cancel', '#jobs'].map((name) => /** @type {HTMLFormElement} */ (document.querySelector(name)));

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const key = `ann/${crypto.randomUUID()}`;
  await millrace.send('questions', [{ key, value: form.question.value }]);
  location.search = `key=${key}`;
});

const jobs = millrace.table('answers', { where: "key STARTS WITH 'ann/'" });
jobs.addEventListener('change', () => {
  list.replaceChildren(...jobs.rows.map(({ key, headers }) => Object.assign(document.createElement('li'), {
    textContent: `${key} ${headers.find(({ name }) => name === 'millrace.state')?.value}`,
  })));
});

const key = new URLSearchParams(location.search).get('key');
if (key) {
  cancel.addEventListener('click', () => millrace.cancelOutput('answers', key));
  const output = millrace.output('answers', key, { onRestart: () => answer.replaceChildren() });
  for await (const piece of output) answer.append(String(piece));
  state.textContent = (await output.ended).state;
}
