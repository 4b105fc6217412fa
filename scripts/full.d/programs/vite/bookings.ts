// An application of the installed package, for Node and for a page. It needs the topic and the schemas of docs/build/javascript-client.md.
import { Millrace, MillraceError, type Condition, type Reader } from 'millrace';

interface Booking {
  seats: number;
}

/** Books three seats for a new customer, and says what a table and a second attempt show. */
export async function book(url: string, customer: string): Promise<string> {
  const millrace = new Millrace(url, { timeoutMs: 30_000 });
  try {
    const isNew: Condition = { ifKeyOffset: -1n };
    const write = () => millrace.send('bookings', [{ keyJson: customer, valueJson: { seats: 3 } }], { ...isNew, encode: 'schema' });
    await write();
    const again = await write().catch((error: unknown) => error instanceof MillraceError && error.name);
    for await (const row of millrace.subscribe<Booking, string>({ topics: ['bookings'], start: 'table', decode: 'schema' })) {
      if (row.keyJson === customer) return `${row.valueJson?.seats} seats, then ${again}`;
    }
    throw new Error('the table has ended');
  } finally {
    millrace.close();
  }
}

/** Calls that are only compiled. */
export async function mistakes(millrace: Millrace): Promise<Reader> {
  // @ts-expect-error A record needs a value.
  await millrace.send('t', [{ key: 'k' }]);
  // @ts-expect-error A transaction takes no condition.
  await millrace.sendTransaction({ t: [] }, { ifKeyOffset: 1 });
  // @ts-expect-error Only a decoded record has valueJson.
  (await millrace.latest('t', 'k'))?.valueJson;
  return millrace.subscribe({ topics: ['t'] });
}
