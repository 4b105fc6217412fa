import { Millrace } from 'millrace';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { post } from './backend';
import { Chat } from './Chat';
import { Field } from './Field';

const root = createRoot(document.getElementById('app')!);

async function start() {
  const { user, events } = JSON.parse(await post('session'));
  if (!user) return root.render(<Field label="Your name" action="Log in" run={(name) => post('login', name).then(start)} />);
  // A message that is typed offline waits for up to an hour.
  const millrace = new Millrace(events, { ticket: () => post('ticket'), reuseTicket: true, clientId: 'chat', maxBlockMs: 3_600_000 });
  root.render(<StrictMode><Chat millrace={millrace} user={user} /></StrictMode>);
}

start().catch((error) => root.render(<p role="alert">{error.message}</p>));
