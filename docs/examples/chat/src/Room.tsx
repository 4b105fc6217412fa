import type { Millrace } from 'millrace';
import { useStream } from 'millrace/react';
import { useState } from 'react';
import { post } from './backend';
import { Field } from './Field';

export function Room({ millrace, room }: { millrace: Millrace; room: string }) {
  const key = `${room}/`;
  // Other pages have written the values, so their type is not certain. The broker has written the author.
  const { records, hasOlder, loadOlder, isLoading, error } = useStream<{ text: unknown } | null>(millrace, { topic: 'messages', key });
  const [leaveError, setLeaveError] = useState<Error | null>(null);
  const failure = error ?? leaveError;
  return (
    <main aria-busy={isLoading}>
      <header><h2>{room}</h2><button onClick={() => post('leave', room).catch(setLeaveError)}>Leave</button></header>
      <div className="messages" tabIndex={0}>
        <ol>
          {records.map(({ partition, offset, timestampMs, headers, valueJson }) => (
            <li key={`${partition}/${offset}`}>
              <time>{new Date(Number(timestampMs)).toLocaleTimeString()}</time>{' '}
              <b>{headers.find(({ name }) => name === 'author')?.value}</b>{' '}
              <bdi>{typeof valueJson?.text === 'string' && valueJson.text}</bdi>
            </li>
          ))}
        </ol>
        {hasOlder && <button onClick={loadOlder}>Older messages</button>}
      </div>
      {failure && <p role="alert">{failure.message}</p>}
      <Field label="Message" action="Send" run={(text) => millrace.send('messages', [{ key, valueJson: { text } }])} />
    </main>
  );
}
