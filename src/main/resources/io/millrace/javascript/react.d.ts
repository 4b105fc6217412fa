import type { ConnectionState, Decoded, Millrace, ReceivedRecord } from './millrace.js';

export interface ViewOptions {
  topic: string;
  /** As in a Subscription. */
  select?: string | string[];
  /** By default json. */
  decode?: 'json' | 'schema';
}

export interface StreamOptions extends ViewOptions {
  /** The key of the records, such as a room. */
  key: string;
  /** The number of records at the start and for each loadOlder, up to 1,000: by default 50. */
  pageSize?: number;
}

export interface TableOptions extends ViewOptions {
  /** As in a Subscription. */
  where?: string;
}

export interface ViewStatus {
  /** True at the start, and while the view is loaded again. The last complete content stays meanwhile. */
  isLoading: boolean;
  /** The error that has ended the subscription, or that of the last loadOlder. A lost connection ends no subscription. */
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

/** The rows of a topic with key.index.enable. */
export function useTable<Value = unknown>(client: Millrace, options: TableOptions): Table<Value>;

export function useConnection(client: Millrace): ConnectionState;
