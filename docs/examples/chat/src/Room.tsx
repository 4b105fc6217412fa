import type { Millrace } from 'millrace';
import { useStream } from 'millrace/react';
import { useState } from 'react';
import { post } from './backend';
import { Field } from './Field';
import { People, useTyping } from './People';

export function Room({ millrace, user, room }: { millrace: Millrace; user: string; room: string }) {
  const key = `${room}/`;
  // Other pages have written the values, so their type is not certain. The broker has written the author.
  const { records, hasOlder, loadOlder, isLoading, error } = useStream<{ text: unknown } | null>(millrace, { topic: 'messages', key });
  const [backendError, setBackendError] = useState<Error | null>(null);
  const { typing, onText } = useTyping();
  const failure = error ?? backendError;
  const ask = (path: string, name: string) => post(path, name).then(() => setBackendError(null), setBackendError);
  return (
    <main aria-busy={isLoading}>
      <header><h2>{room}</h2><button onClick={() => ask('leave', room)}>Leave</button></header>
      <div className="messages" tabIndex={0}>
        <ol>
          {records.map(({ partition, offset, timestampMs, headers, valueJson }) => {
            const id = `${partition}-${offset}`;
            const author = headers.find(({ name }) => name === 'author')?.value;
            return (
              <li key={id}>
                <time>{new Date(Number(timestampMs)).toLocaleTimeString()}</time>{' '}
                <b>{author}</b>{' '}
                <bdi>{typeof valueJson?.text === 'string' && valueJson.text}</bdi>
                {author === user && <button onClick={() => confirm('Delete this message for everyone?') && ask('delete', id)}>Delete</button>}
              </li>
            );
          })}
        </ol>
        {hasOlder && <button onClick={loadOlder}>Older messages</button>}
      </div>
      {failure && <p role="alert">{failure.message}</p>}
      <People millrace={millrace} user={user} room={room} typing={typing} />
      <Field label="Message" action="Send" onText={onText} run={(text) => millrace.send('messages', [{ key, valueJson: { text } }])} />
    </main>
  );
}
