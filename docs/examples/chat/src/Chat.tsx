import type { Millrace } from 'millrace';
import { useConnection, useTable } from 'millrace/react';
import { useEffect, useState } from 'react';
import { post } from './backend';
import { Field } from './Field';
import { Room } from './Room';

/** The user's rooms, once the ticket allows them. Each tab sees a change in the table, and renews its own ticket. */
function useRooms(millrace: Millrace) {
  const { rows, error } = useTable<string[]>(millrace, { topic: 'members' });
  const joined = rows[0]?.valueJson ?? [];
  const [allowed, setAllowed] = useState<string[]>([]);
  useEffect(() => {
    let isCurrent = true;
    function renew() {
      if (isCurrent) millrace.renewTicket().then(() => isCurrent && setAllowed(joined), () => setTimeout(renew, 2000));
    }
    if (rows.length) renew();
    return () => { isCurrent = false; };
  }, [millrace, joined.join()]);
  return { rooms: joined.filter((room) => allowed.includes(room)), error };
}

export function Chat({ millrace, user }: { millrace: Millrace; user: string }) {
  const state = useConnection(millrace);
  const { rooms, error } = useRooms(millrace);
  const [chosen, setChosen] = useState('');
  const room = rooms.includes(chosen) ? chosen : rooms[0];
  return <>
    <nav>
      <header><h1>{user}</h1><p role="status">{state}</p></header>
      {rooms.map((each) => <button key={each} aria-current={each === room} onClick={() => setChosen(each)}>{each}</button>)}
      <Field label="Room" action="Join" run={(name) => post('join', name).then(() => setChosen(name))} />
      {error && <p role="alert">{error.message}</p>}
    </nav>
    {room ? <Room key={room} millrace={millrace} user={user} room={room} /> : <main>Join a room, such as lobby.</main>}
  </>;
}
