import type { Millrace } from 'millrace';
import { usePresence } from 'millrace/react';
import { useRef, useState } from 'react';

/** Whether the user has typed within three seconds, and the function to call with each new text. */
export function useTyping() {
  const [typing, setTyping] = useState(false);
  const timer = useRef(0);
  function onText(text: string) {
    setTyping(text !== '');
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => setTyping(false), 3000);
  }
  return { typing, onText };
}

/** Shows who is online and who is typing. This tab is in the room while the component is mounted. */
export function People({ millrace, user, room, typing }: { millrace: Millrace; user: string; room: string; typing: boolean }) {
  const { people, error } = usePresence<{ typing: unknown } | null>(millrace, { topic: 'presence', room, data: { typing } });
  const typists = people.filter(({ subject, tabs }) => subject !== user && tabs.some((tab) => tab?.typing)).map(({ subject }) => subject);
  return (
    <aside>
      <p className="online">{error ? `Cannot show who is online: ${error.message}` : `Online: ${people.map(({ subject }) => subject).join(', ')}`}</p>
      <p className="typing">{typists.length > 0 && `${typists.join(', ')} ${typists.length > 1 ? 'are' : 'is'} typing…`}</p>
    </aside>
  );
}
