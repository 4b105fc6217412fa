import type { ConnectionState, Decoded, Millrace, OutputEnd, ReceivedRecord } from './millrace.js';

export interface ViewOptions {
  topic: string;
  /** As in a Subscription. */
  select?: string | string[];
  schemaVersion?: number | 'latest';
  /** By default json, or schema with a schemaVersion. */
  decode?: 'json' | 'schema';
}

export interface StreamOptions extends ViewOptions {
  /** The key of the records, such as a room. */
  key: string;
  /** The number of records at the start and for each loadOlder, up to 1,000: by default 50. */
  pageSize?: number;
  /** With earliest, the stream has all records of the key from the start. By default it begins with the last page. */
  start?: 'earliest' | 'last';
}

export interface TableOptions extends ViewOptions {
  /** Only the rows of these keys, up to 5,000. */
  keys?: readonly string[];
  /** As in a Subscription. */
  where?: string;
}

export interface ViewStatus {
  /** True at the start, and while the view is loaded again. The last complete content stays meanwhile. */
  isLoading: boolean;
  /** The error that has ended the subscription, or that of the last loadOlder. A lost connection ends no subscription, and the view retries. */
  error: Error | null;
}

export interface Stream<Value> extends ViewStatus {
  /** The oldest first. */
  records: readonly (ReceivedRecord & Decoded<Value>)[];
  hasOlder: boolean;
  /** Adds a page before the first record. It never rejects. */
  loadOlder(): Promise<void>;
}

export interface Table<Value> extends ViewStatus {
  /** The latest record of each key, in no particular order. */
  rows: readonly (ReceivedRecord & Decoded<Value>)[];
}

/** The last records of a key, then each new one, without those that are erased. It returns to the last page when the ticket's permissions change. */
export function useStream<Value = unknown>(client: Millrace, options: StreamOptions): Stream<Value>;

/** The rows of a topic with key.index.enable. When keys or where change, the last rows stay until the new ones are complete. */
export function useTable<Value = unknown>(client: Millrace, options: TableOptions): Table<Value>;

export interface Output {
  /** The pieces of the present attempt, joined as UTF-8. */
  text: string;
  /** It is waiting until the first piece. */
  state: 'waiting' | 'open' | OutputEnd['state'];
  /** The result or the reason, after the end. */
  value: OutputEnd['value'] | null;
  /** The reason why it cannot be read. The hook tries again. */
  error: Error | null;
}

/** An output as it grows. Its text starts over with each attempt, and is empty once it has expired. */
export function useOutput(client: Millrace, options: { topic: string; key: string; waitMs?: number }): Output;

export function useConnection(client: Millrace): ConnectionState;

export interface PresenceOptions<Data> {
  /** A topic with presence.enable. */
  topic: string;
  room: string;
  /** This page's row, as JSON. Each change is written. Without it, the page only watches. */
  data?: Data | undefined;
  /** As in EnterOptions. */
  subject?: string | undefined;
}

/** A subject with all its tabs. The broker vouches for subject and issuer, but pages choose their data. */
export interface Person<Data> {
  /** Differs for each person, as a list's key must. */
  id: string;
  subject: string;
  /** The user who issued the ticket; empty for a client without one. */
  issuer: string;
  /** The data of the tab that has written last. */
  data: Data;
  /** The data of each tab. */
  tabs: readonly Data[];
}

export interface Room<Data> extends ViewStatus {
  /** Sorted by subject. It includes this page's own subject. */
  people: readonly Person<Data>[];
}

/** The people in a room. With data, this page is in the room while the component is mounted. */
export function usePresence<Data = unknown>(client: Millrace, options: PresenceOptions<Data>): Room<Data>;
