/// <reference lib="esnext.disposable" />

/** 64-bit numbers are bigint, so that they are exact. JSON.stringify writes those of the client's results as strings, and their bytes in base64. */
export interface Position {
  topic: string;
  partition: number;
  /** The next record to read. */
  offset: bigint;
  /** Set while a table's snapshot is unfinished. A table that continues from here needs onReset, and begins afresh. */
  isInSnapshot?: boolean;
}

/** A Position after JSON.stringify and JSON.parse. */
export type SavedPosition = Omit<Position, 'offset'> & { offset: string };

/** Only closed is final. The state is offline instead of reconnecting while the browser has no network. */
export type ConnectionState = 'connecting' | 'connected' | 'reconnecting' | 'offline' | 'closed';

/** A text if the bytes are UTF-8; null for a tombstone, or without a key. */
export type Bytes = string | Uint8Array | null;

export interface Header {
  name: string;
  value: Bytes;
}

export interface ReceivedRecord {
  topic: string;
  partition: number;
  offset: bigint;
  timestampMs: bigint;
  key: Bytes;
  value: Bytes;
  headers: Header[];
}

/** The option to read records by their schema, or to parse values that are plain JSON. */
export interface Decoding {
  decode: 'schema' | 'json';
}

/** The option to read the values of one topic as a version of its Avro schema, also in where and select. It implies decode: 'schema'. */
export interface Versioning {
  schemaVersion: number | 'latest';
}

/**
 * The members that a record gets with decode: 'schema'. Its key and value are then the texts of keyJson and valueJson, where it has those.
 * The type parameters are the application's claim, and are not checked.
 */
export interface Decoded<Value = unknown, Key = unknown> {
  /** Absent for a tombstone, and for a value that neither a schema decodes nor is JSON. */
  valueJson?: Value;
  /** Absent for a key without a schema. */
  keyJson?: Key;
  schemaId?: number;
  keySchemaId?: number;
  /** The reason why a value that names a schema is not decoded. */
  schemaError?: string;
  keySchemaError?: string;
  /** The Protobuf message, unless it is the first of its schema. */
  messageType?: string;
  keyMessageType?: string;
  /** Protobuf fields that the schema lacks, in base64, by the JSON Pointer of their message. */
  unknownFields?: Record<string, string>;
  keyUnknownFields?: Record<string, string>;
}

/** The options to write records by their schema. */
export interface Encoding {
  /** With schema, values are encoded by the latest schema of the subject TOPIC-value, and keys by that of TOPIC-key if there is one. */
  encode?: 'schema' | 'none';
  /** The schema of the values, in place of the latest. */
  schemaId?: number;
  /** The same by its version in the subject TOPIC-value, for a producer that must not follow new versions. */
  schemaVersion?: number;
}

/** The options of a transaction. */
export interface TransactionOptions extends Pick<Encoding, 'encode'> {
  /** The schemaVersion by topic. These topics are encoded also without encode. */
  schemaVersions?: Record<string, number>;
}

export interface NewRecord {
  key?: Bytes;
  value: Bytes;
  headers?: Header[];
  /** By default that of the key, as Kafka's clients choose it. A consumed record keeps its number only where the target has it, and not for a key in another compacted or indexed topic. */
  partition?: number | undefined;
  timestampMs?: bigint | number;
}

/** A record whose key or value may be given as JSON or in base64, as over HTTP. Only value: null deletes a key. */
export type RecordToSend = Omit<NewRecord, 'value'> & { keyJson?: unknown; keyBase64?: string } & ({ value: Bytes } | { valueJson: unknown } | { valueBase64: string });

/** Records that will not come, such as those that retention has deleted. */
export interface Gap {
  topic: string;
  partition: number;
  fromOffset: bigint;
  toOffset: bigint;
  cause: 'retention' | 'deleted' | 'truncation' | 'compaction' | 'skipped' | 'damaged' | 'reset' | 'incomplete' | 'permissions';
}

/** A stream's notice that earlier records of one partition were erased. */
export interface Erasure {
  topic: string;
  partition: number;
  /** Only records below this offset are affected. */
  markerOffset: bigint;
  /** The erased record; null if a whole key was erased. */
  offset: bigint | null;
  /** The erased key; null if one record was erased, and with needsReload. */
  key: Bytes;
  /** True if the key is not told, for example because the ticket may hide it. Drop the records that this covers, and read them again. */
  needsReload: boolean;
  /** Whether a record was erased, or with needsReload may have been. The record must be read with the subscription's decode. */
  covers(record: Pick<ReceivedRecord, 'topic' | 'partition' | 'offset' | 'key'>): boolean;
}

/** The end of an output. The value is the result or the reason, as a string if it is UTF-8. */
export interface OutputEnd {
  state: 'finished' | 'failed' | 'cancelled' | 'expired';
  value: string | Uint8Array;
}

export interface OutputOptions {
  /** Discards the pieces so far, since a new attempt has begun. Without it, the loop then throws OUTPUT_FENCED. */
  onRestart?: () => unknown;
  /** How long to wait for the opening before the output counts as expired: by default 60,000, at most a day. */
  waitMs?: number;
}

/** The pieces of an output for one loop, which ends with the output. A piece is a string if it is UTF-8. */
export interface OutputReader extends AsyncIterable<string | Uint8Array>, Disposable {
  /** It needs no loop. It fails with CLOSED if reading stops before the end. */
  readonly ended: Promise<OutputEnd>;
  close(): void;
}

/** One attempt to write an output. Calls resolve when they are committed, and need not wait for each other. After one has failed, all later ones fail. */
export interface OutputWriter {
  /** Fails with OUTPUT_ENDED after a cancellation, and with OUTPUT_FENCED once a later attempt has begun. */
  append(piece: string | Uint8Array): Promise<void>;
  finish(result?: string | Uint8Array): Promise<void>;
  /** Readers get the reason. A failed output can be opened again. */
  fail(reason?: string | Uint8Array): Promise<void>;
}

/** All records of a key, all keys with a prefix, or one record. A key that is a string also names the forms that the topic's key schema gives it. */
export type ErasureTarget = { key: string | Uint8Array } | { prefix: string | Uint8Array } | { partition: number; offset: bigint | number };

export interface CommittedErasure {
  /** For describeErasure. */
  id: string;
  markers: { partition: number; offset: bigint }[];
}

export interface ErasureStatus {
  /** True once the bytes are gone from every replica and from the current objects in the store. */
  complete: boolean;
  /** The replicas that have not confirmed. The partition is -1 for a whole node. */
  waiting: { node: number; partition: number; reason: string }[];
  /** The other copies that may have the records, such as older backups. untilMs is null for one that stays until it is deleted. */
  copies: { kind: string; description: string; untilMs: bigint | null }[];
}

/** The permissions of a ticket for a topic, or for a prefix that ends with an asterisk. Leave out a restriction to lift it; undefined is a TypeError. */
export interface TicketPermission {
  topic: string;
  operations: ('read' | 'write' | 'write-all-keys' | 'cancel' | 'describe' | 'describe-configs' | 'all')[];
  keyPrefixes?: string[];
  /** By default those of keyPrefixes. */
  writeKeyPrefixes?: string[];
  where?: string;
  select?: string;
}

export interface TicketRequest {
  permissions: TicketPermission[];
  /** The application's name for the holder. */
  subject?: string;
  /** The lifetime: by default and at most 3,600. */
  seconds?: number;
  /** The subject's limits on each node, in bytes per second. */
  producerByteRate?: number;
  consumerByteRate?: number;
  label?: string;
}

export interface EnterOptions {
  /** The name of a client that does not authenticate. Any other client appears as its ticket's subject, or as its user. */
  subject?: string | undefined;
  /** Called if the row ends before leave, as when a new ticket lacks the room. By default the error is logged. */
  onError?: (error: Error) => void;
}

/** A client's row in a room. The client writes it again after each lost connection. */
export interface Presence<Data = unknown> {
  /** Replaces the data. Of the updates that wait for an earlier one, only the last is written. If the broker refuses it, the earlier data stays. */
  update(data: Data): Promise<void>;
  leave(): Promise<void>;
}

export interface Options {
  /** Defers the connection until the first call or mounted hook, as a module needs that a server also loads to render a page. */
  lazyConnect?: boolean;
  /** For pages: a ticket of POST /v1/tickets, or a function that gets a new one within 10 s. It is called for each connection, and before a ticket expires. */
  ticket?: string | (() => string | Promise<string>);
  /**
   * Reconnects with the present ticket or token while it is valid, so that a failover needs no call of its function. If the broker refuses it, the
   * function is called.
   */
  reuseTicket?: boolean;
  /** In place of a ticket: a token of an OAuth server that the broker trusts, or a function that gets one. */
  token?: string | (() => string | Promise<string>);
  /** For programs, over TLS or on the broker's machine. */
  user?: string;
  password?: string;
  /** Shown in the descriptions of groups. */
  clientId?: string;
  /** Called each time that there is no connection, with the reason; the client tries again by itself. By default the reason is logged after 5 s. */
  onDisconnected?: (error: Error) => void;
  /** How long a call waits for a connection before it fails with the reason: by default 60,000. With 0 it waits for one attempt to connect. */
  maxBlockMs?: number;
  /** How long a write, lookup or acknowledgement may take in all: by default 120,000, or a minute more than a larger maxBlockMs. */
  timeoutMs?: number;
  /** How much may wait to be written; beyond it the error is BUFFER_EXHAUSTED. By default 32 MiB. A topic whose writes are stalled gets half. */
  bufferBytes?: number;
  /** Where there is no global one, such as that of the package ws. */
  WebSocket?: unknown;
}

/** What to read; each field is one of the message subscribeFiltered in docs/reference/stream-protocol.md, which has them all. */
export interface Subscription extends Partial<Versioning> {
  topics?: string[];
  /** Instead of topics: a regular expression for their names. */
  pattern?: string;
  partitions?: number[];
  /** A condition that records must meet: key = 'ATL' AND value.delay > 15. In a group, a new one takes all partitions. */
  where?: string;
  /** Paths such as gate.name: each value is a JSON object with only these. */
  select?: string | string[];
  /**
   * By default that which offsets, timestampMs or lastRecords imply, else latest. A position that the start does not use is a TypeError.
   * continue goes on at the offsets, and reads other partitions from their beginning. With table, the latest record of
   * each key comes first, then onCaughtUp, then every change; the topics need key.index.enable.
   */
  start?: 'earliest' | 'latest' | 'continue' | 'resume' | 'offsets' | 'timestamp' | 'last' | 'table';
  offsets?: (Position | SavedPosition)[];
  /** That of an earlier subscription. */
  resumeToken?: string | null;
  timestampMs?: bigint | number;
  /** So many of the records that this reader gets, in each partition. A key is counted across splits. If the search for them ends early, onGap gets the cause incomplete. */
  lastRecords?: bigint | number;
  /**
   * A consumer group, whose members share the partitions. It continues behind the records that were processed. Whoever takes more than five
   * minutes for a record is removed, and the loop ends with the error MEMBER_TOO_SLOW.
   */
  group?: string;
  /** With a group: a permanent name, with which a new process gets the partitions of the last one back. */
  instanceId?: string;
  /** With a group: false commits records only by the reader's commit. */
  autoCommit?: boolean;
  /** With schema or json, records have the members of Decoded. */
  decode?: 'schema' | 'json' | 'none';
  /** How much may wait in this client: by default 1000 records or 1 MiB. */
  creditRecords?: number;
  creditBytes?: number;
  /**
   * What a reader gets that falls behind. With wait, the default, it gets every record. With skip, it jumps to the end and onGap is called. With
   * latest, a table gets only the latest record of each changed key. For a table, skip means latest.
   */
  onSlow?: 'wait' | 'skip' | 'latest';
  /** By default, gaps go to console.warn. */
  onGap?: (gap: Gap) => void;
  /** Called when the loop has processed all records after having been behind. The first time, a table is complete. */
  onCaughtUp?: () => void;
  /**
   * Called when a table begins afresh, because deletions may have been missed: forget all rows. They come again, and onCaughtUp follows.
   * A table that is filtered by value does so after each lost connection. Every table does so when the ticket's permissions change.
   * Without it, the loop ends with the error OFFSET_OUT_OF_RANGE.
   */
  onReset?: () => void;
  /** Called in order with the records when earlier ones were erased. For an erased key, the loop may then get its tombstone. */
  onErased?: (erasure: Erasure) => void;
}

export interface TableOptions extends Partial<Versioning> {
  /** Only the rows of these keys, up to 5,000. With an empty list the table is empty. By default it has all keys. */
  keys?: readonly string[] | null;
  /** As in a Subscription. */
  where?: string;
  select?: string | string[];
  decode?: 'schema' | 'json' | 'none';
  /** How much may be under way: by default 64 KiB. More loads a large table faster, and makes the rows older on a slow link. */
  creditBytes?: number;
}

/**
 * The current rows of a topic. It dispatches the event change, at most every 16 ms, when its rows, isLoading or error have changed. If it falls
 * behind, it gets only the latest record of each changed key.
 */
export interface Table<Item = ReceivedRecord> extends EventTarget, Disposable {
  /** The latest record of each key and partition, in no particular order. Each change makes a new array. The last complete rows stay during a reload. */
  readonly rows: readonly Item[];
  /** Resolves when the rows are complete, and rejects with an error before that. Each reload, as after setKeys, makes a new promise. */
  readonly ready: Promise<void>;
  /** True at the start, and during a reload. */
  readonly isLoading: boolean;
  /** The reason why it is not current, such as a missing topic. It then has no rows, unless only its list was refused. The table retries automatically. A lost connection is no error. */
  readonly error: Error | null;
  /** The row of a key. If several partitions have it, the error is KEY_IN_SEVERAL_PARTITIONS. */
  get(key: string | Uint8Array): Item | undefined;
  /** Loads the rows of other keys, or with null of all. The rows of keys in both lists stay. */
  setKeys(keys: readonly string[] | null): void;
  /** Ends the subscription. The last rows stay. */
  close(): void;
}

export interface HistoryOptions extends Partial<Versioning> {
  /** Reads backward from a cursor: that of a page, or the startCursor of a subscription. With null the call fails. */
  before?: string | null;
  /** Reads forward from a cursor. */
  after?: string | null;
  /** Without a cursor, backward (the default) begins at the newest record and forward at the oldest. */
  direction?: 'backward' | 'forward';
  /** The earliest timestamp, inclusive. Repeat both bounds with each cursor. */
  fromMs?: bigint | number;
  /** The latest timestamp, exclusive. */
  toMs?: bigint | number;
  /** The maximum number of records, from 1 to 1,000: by default 50. */
  limit?: number;
  /** As in a Subscription. */
  select?: string | string[];
  decode?: 'schema' | 'json' | 'none';
}

export interface HistoryPage<Item = ReceivedRecord> {
  /** In the direction of the read. There can be fewer than the limit although more follow. */
  records: Item[];
  /** The offsets between the two cursors that could not be searched. */
  gaps: Gap[];
  /** The cursor at which the page began. */
  previous: string;
  /** The cursor at which it ended. */
  next: string;
  /** False if the key has no further record in this direction. */
  more: boolean;
}

export interface RowOptions extends Partial<Versioning> {
  /** The bytes with which the stored keys begin: by default all keys are listed. Repeat it with each cursor. */
  prefix?: string | Uint8Array;
  /** The next of an earlier page. */
  after?: string;
  /** The maximum number of rows, from 1 to 1,000: by default 50. */
  limit?: number;
  /** As in a Subscription. */
  select?: string | string[];
  decode?: 'schema' | 'json' | 'none';
}

export interface RowPage<Item = ReceivedRecord> {
  /** The latest record of each key, in the order of the keys' bytes. There can be fewer than the limit although more follow. */
  rows: Item[];
  /** The cursor for the following page. */
  next: string;
  /** False if no further key has the prefix. */
  more: boolean;
}

export interface LatestOptions extends Partial<Versioning> {
  /** By default all are asked; if several have the key, the error is KEY_IN_SEVERAL_PARTITIONS. */
  partition?: number;
  /** As in a Subscription. */
  select?: string | string[];
  decode?: 'schema' | 'json' | 'none';
}

/**
 * ifKeyOffset is the offset of the latest record of the one key that the records have, or -1 if the key must be absent. ifEndOffset is where
 * the partition that they name must end.
 */
export type Condition = { ifKeyOffset: bigint | number } | { ifEndOffset: bigint | number };

/**
 * A stream of records, for one loop; a second one gets a TypeError. A record counts as processed when the loop asks for the next one, and the server sends no faster than that.
 * After a lost connection the stream goes on with the next record; of a group, another member may have got those of the last five seconds again, if
 * it was given the partition meanwhile. The loop ends when all its topics are deleted, and with a MillraceError when the stream
 * cannot go on.
 */
export interface Reader<Item = ReceivedRecord> extends AsyncIterable<Item>, Disposable {
  /**
   * Resolves when the subscription has begun, so that it misses no record that is written afterwards. It needs no running loop. It rejects if the
   * reader ends or is closed before that.
   */
  readonly ready: Promise<void>;
  /**
   * Behind the records that the loop got, but before one at which it has thrown or broken off: store them with its results to go on there with start continue. Before the subscription has begun, they
   * are its offsets, or the beginning of its topics with start earliest. Other starts have none until then.
   */
  readonly positions: Position[];
  /** The positions as text that also detects a truncated log. Before the subscription has begun, it stands for the given start, and is null for latest or a new table. It is null in a group. */
  readonly resumeToken: string | null;
  /** The cursor at which the subscription began, for history. It is set before the first record or onCaughtUp. In a group it stays null. */
  readonly startCursor: string | null;
  /** How many records had no fields for where or select, being neither JSON nor of a known schema. */
  readonly undecodableRecords: number;
  /** The number of the schemaVersion that it has asked for, from its start on; otherwise null. It stays the same on a new connection. */
  readonly schemaVersion: number | null;
  /**
   * With autoCommit: false, commits these positions, or else all records that the loop has got. It waits through reconnections for timeoutMs, and
   * resolves with what it has committed. That leaves out lost partitions, and positions before the group's or after the loop's.
   */
  commit(positions?: (Position | SavedPosition)[]): Promise<Position[]>;
  /** Lets the loop finish its record, commits that unless autoCommit is false, and then ends the loop and resolves. Do not await it inside the loop. */
  stop(): Promise<void>;
  /** Ends the subscription and the loop. Leaving the loop does the same, and so does the iterator's return or throw. */
  close(): void;
}

/** The queue to work on; each field but decode and onError is one of the message subscribeQueue in docs/reference/stream-protocol.md. */
export interface QueueSubscription {
  /** The share group, which is the name of the queue. */
  group: string;
  topics: string[];
  /** True starts a new queue at the first record, whatever its share.auto.offset.reset says. False starts it at the end, unless that is set. */
  fromEarliest?: boolean;
  /** As in a Subscription. */
  decode?: 'schema' | 'json' | 'none';
  /** How many records the worker holds, including those that wait for the loop: by default 1. Waiting uses up neither lock nor attempt. */
  creditRecords?: number;
  creditBytes?: number;
  /** Called with errors after which the worker goes on, such as that of a partition without a leader. By default they go to console.error. */
  onError?: (error: MillraceError) => void;
}

/**
 * A record that is locked for this worker. Accept, release, postpone or reject it once, within lockMs; otherwise it is delivered again. Each call resolves
 * when it is committed, and fails with INVALID_RECORD_STATE if the lock had ended, or with UNKNOWN_OUTCOME.
 */
export interface QueueRecord extends ReceivedRecord {
  topicId: string;
  /** 1 for the first delivery. */
  deliveryCount: number;
  lockMs: number;
  accept(): Promise<void>;
  /** Has it delivered again, after this delay or else the group's backoff, unless this was its last attempt: then its dead letter has the reason. */
  release(delayMs?: number, reason?: unknown): Promise<void>;
  /** Has it delivered again after this delay, and uses no attempt. */
  postpone(delayMs: number): Promise<void>;
  /** Makes it a dead letter, with the first 1,000 characters of the reason: a text or an error. */
  reject(reason?: unknown): Promise<void>;
  /** Begins its lock again. */
  renew(): Promise<void>;
}

/** The records of a queue, for one loop. Nothing is accepted by itself. After a lost connection, those that it held may be delivered again. */
export interface QueueWorker<Item = QueueRecord> extends AsyncIterable<Item>, Disposable {
  /** Takes no more records. The loop ends, and this resolves, when those that it was given are acknowledged. Do not await it inside the loop. */
  stop(): Promise<void>;
  /** Ends the loop at once and releases the records that it was given; leaving the loop does the same. Those that waited keep their attempt. */
  close(): void;
}

/** The options of a worker with a handler. */
export interface JobOptions {
  /** The most jobs that run at once: by default 1. */
  concurrency?: number;
  /** How long the lock of a job is renewed: by default an hour. Then its signal is aborted with JOB_TIMED_OUT, and the attempt has failed. */
  jobTimeoutMs?: number;
  /** The delay of a job whose handler has thrown, which doubles with every attempt: by default 1,000. With 0, the queue's share.retry.backoff.ms applies. */
  backoffMs?: number;
  /** The longest such delay: by default an hour. */
  backoffMaxMs?: number;
  /** Called with what a handler has thrown, and with other errors after which the worker goes on. By default they go to console.error. */
  onError?: (error: Error, job?: QueueRecord) => void;
}

export type JobSubscription = Omit<QueueSubscription, 'creditRecords' | 'onError'> & JobOptions;

/**
 * The work for one job. The job is accepted when the handler returns or resolves, unless the handler has answered for it. If the handler throws,
 * the job is tried again later. The signal is aborted if the job loses its lock, reaches jobTimeoutMs, or the client is closed.
 */
export type JobHandler<Job = QueueRecord> = (job: Job, signal: AbortSignal) => unknown;

/** A worker that calls a handler. It has a connection of its own, and keeps the locks of running jobs across lost connections. */
export interface JobWorker extends AsyncDisposable {
  /** Resolves when the worker was stopped or its client closed. Rejects if an error has ended it, such as a lost right or a deleted topic. */
  readonly done: Promise<void>;
  /** Takes no more jobs, finishes and acknowledges the running ones, and returns done. Do not await it inside the handler. */
  stop(): Promise<void>;
}

export class MillraceError extends Error {
  /** A name from the table of errors in docs/reference/stream-protocol.md. */
  name: string;
  retriable: boolean;
  /** With APPEND_CONDITION_FAILED: the key's latest offset or -1, or the end of the partition. */
  actualOffset?: bigint;
  partition?: number;
}

/** A connection to a broker or cluster, which is made again whenever it ends. */
export class Millrace extends EventTarget {
  /** Each change dispatches the event connectionstatechange. */
  readonly connectionState: ConnectionState;

  /** @param urls the HTTP address of a broker, or of several of a cluster: http://127.0.0.1:8080, https://example.com/events/ or, in a page, /events/ */
  constructor(urls: string | URL | (string | URL)[], options?: Options);

  subscribe<Value = unknown, Key = unknown>(subscription: Subscription & (Decoding | Versioning)): Reader<ReceivedRecord & Decoded<Value, Key>>;
  subscribe(subscription: Subscription): Reader;

  /** Keeps a copy of the rows of a topic with key.index.enable. */
  table<Value = unknown, Key = unknown>(topic: string, options: TableOptions & (Decoding | Versioning)): Table<ReceivedRecord & Decoded<Value, Key>>;
  table(topic: string, options?: TableOptions): Table;

  /** Works on a queue, whose workers share its records one by one: with a handler, or else in a loop. */
  work<Value = unknown, Key = unknown>(subscription: JobSubscription & Decoding, handler: JobHandler<QueueRecord & Decoded<Value, Key>>): JobWorker;
  work(subscription: JobSubscription, handler: JobHandler): JobWorker;
  work<Value = unknown, Key = unknown>(subscription: QueueSubscription & Decoding): QueueWorker<QueueRecord & Decoded<Value, Key>>;
  work(subscription: QueueSubscription): QueueWorker;

  /** The latest record of a key, in a topic with key.index.enable; null if the key is absent or deleted. */
  latest<Value = unknown, Key = unknown>(topic: string, key: NonNullable<unknown>, options: LatestOptions & (Decoding | Versioning)): Promise<(ReceivedRecord & Decoded<Value, Key>) | null>;
  latest(topic: string, key: string | Uint8Array, options?: LatestOptions): Promise<ReceivedRecord | null>;

  /** A page of the records of one key, from all partitions. */
  history<Value = unknown, Key = unknown>(topic: string, key: NonNullable<unknown>, options: HistoryOptions & (Decoding | Versioning)): Promise<HistoryPage<ReceivedRecord & Decoded<Value, Key>>>;
  history(topic: string, key: string | Uint8Array, options?: HistoryOptions): Promise<HistoryPage>;

  /** A page of the current rows of a topic with key.index.enable. */
  rows<Value = unknown, Key = unknown>(topic: string, options: RowOptions & (Decoding | Versioning)): Promise<RowPage<ReceivedRecord & Decoded<Value, Key>>>;
  rows(topic: string, options?: RowOptions): Promise<RowPage>;

  /**
   * Writes records; resolves when all in-sync replicas have them, with the place of each. They are retried after a lost connection, in order, and
   * stored once. With a condition all are written or none, and a conflict is the error APPEND_CONDITION_FAILED. A condition without a messageId is
   * not retried: if the connection ends before the reply, the error is UNKNOWN_OUTCOME.
   *
   * With a messageId, a call from any client of the same user is stored once within the topic's message.id.window.ms. Then duplicate tells whether
   * an earlier attempt had stored all records. Such sends keep their order if they share a key or name the same partition.
   */
  send(topic: string, records: RecordToSend[], options: { messageId: string } & (Encoding | (Condition & Encoding))): Promise<{ partition: number; offset: bigint; duplicate: boolean }[]>;
  send(topic: string, records: RecordToSend[], options?: Encoding | (Condition & Encoding)): Promise<{ partition: number; offset: bigint }[]>;

  /**
   * Writes records so that readers see all or none of them, and exactly once: it is sent again after a lost connection. It fails at once for a missing
   * topic, and otherwise at maxBlockMs or timeoutMs. Nothing is written then, unless the error is UNKNOWN_OUTCOME.
   */
  sendTransaction(recordsByTopic: Record<string, RecordToSend[]>, options?: TransactionOptions): Promise<void>;

  /**
   * Begins an attempt of an output in a topic with output.enable, and fences earlier ones. A job opens the output with its key, while it holds its lock.
   * It fails with OUTPUT_ENDED if the output is finished or cancelled; a job whose handler throws that error is accepted.
   */
  openOutput(topic: string, owner: string | QueueRecord): Promise<OutputWriter>;

  /** Reads an output from its beginning, and resumes after a lost connection. */
  output(topic: string, key: string, options?: OutputOptions): OutputReader;

  /** Cancels an output, which need not have been opened. It resolves with cancelled, or with the end that the output had before. */
  cancelOutput(topic: string, key: string): Promise<OutputEnd['state']>;

  /**
   * Erases records of a topic with erasure.enable, and resolves when reads leave them out. It needs DELETE on the topic, and a ticket cannot erase.
   * After UNKNOWN_OUTCOME, call it again: that also erases the records that the key has got meanwhile.
   */
  erase(topic: string, target: ErasureTarget): Promise<CommittedErasure>;

  /** Counts what erase would remove now. A prefix also needs READ on the topic. */
  previewErasure(topic: string, target: { prefix: string | Uint8Array }): Promise<{ keys: number; records: number }>;

  /** Whether an erasure's bytes are gone. With rewriteNow, the replicas do not wait for their next scheduled rewrite. */
  describeErasure(topic: string, id: string, options?: { rewriteNow?: boolean }): Promise<ErasureStatus>;

  /** For a backend with a user or a token: issues a ticket for a page, which never exceeds its own permissions. */
  issueTicket(request: TicketRequest): Promise<string>;

  /** Ends the tickets of a subject, or one ticket, and closes their connections. Unless all nodes confirm that within timeoutMs, the error is UNKNOWN_OUTCOME. */
  endTickets(target: { subject: string } | { ticket: string }): Promise<void>;

  /**
   * Fetches a new ticket now, and resolves when the broker has accepted it. If its permissions differ, tables call onReset, and other streams call
   * onGap with the cause permissions. It waits for a connection, and fails if the ticket function does.
   */
  renewTicket(): Promise<void>;

  /** Enters a room of a topic with presence.enable, and resolves when the row is committed. The data is JSON, by default {}. */
  enter<Data = unknown>(topic: string, room: string, data?: Data, options?: EnterOptions): Promise<Presence<Data>>;

  /** Resolves when all earlier sends and transactions have succeeded or failed. Their own promises report failures. */
  flush(): Promise<void>;

  /** Begins to connect a client with lazyConnect. Other calls do that too. */
  connect(): void;

  close(): void;

  /** With using, closes the client. */
  [Symbol.dispose](): void;

  /** With await using, waits as flush does, and closes the client. */
  [Symbol.asyncDispose](): Promise<void>;
}
