// Records as they are written, by the stream protocol: all of them while they are few, else a sample of the newest. What a page is sent
// is bounded by the credit it grants, however fast the topic is.
import {askForLogIn, isRefused, openStream} from './api.js';
import {pieces} from './search.js';
import {parse, toRow} from './value.js';

const TICK_MS = 500;
const RECORDS = 20;
const BYTES = 65536;
const FIRST_BYTES = 262144;
const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 8000;
const SILENCE_MS = 5000;
const STREAM = {streamId: 1};
const NEWEST = '1';
const BACK = '2';

/**
 * Follows a topic until the returned function is called.
 *
 * @param first how many records that are there already come first
 * @param wants whether records are wanted now; otherwise no credit is granted
 * @param listener gets `{records}`, the newest first, `gaps` with the ranges that were left out before them, `lost` while there is no connection, and a `note` from the server
 */
export function follow(topic, {partitions, partition, first, wants}, listener) {
  const read = partition === undefined ? partitions : 1;
  const each = Math.max(1, Math.min(5, Math.floor(RECORDS / read)));
  const positions = new Map();
  let socket;
  let credit;
  let seeking;
  /** Whether the connection has shown all that was there when it began. */
  let current;
  let gaps = [];
  let arrived = [];
  let heardAt;
  let pingedAt;
  let retryMs = FIRST_RETRY_MS;
  let over = false;
  /** Whether the records from before the subscription are being searched. They come first. */
  let isSearching = false;
  const signal = {stopped: false};

  const send = (type, fields) => socket.send(JSON.stringify({type, ...fields}));
  /** After a lost connection from where it ended. */
  const start = () => positions.size === 0
    ? {start: 'latest'}
    : {start: 'continue', offsets: offsets([...positions.keys()])};
  const offsets = (list) => list.map((p) => ({topic, partition: p, offset: positions.get(p)}));

  const grant = () => {
    const records = Math.min(RECORDS, RECORDS - credit.records);
    const bytes = Math.min(BYTES, BYTES - credit.bytes);
    if (records <= 0 && bytes <= 0) return;
    const more = {records: Math.max(0, records), bytes: Math.max(0, bytes)};
    credit.records += more.records;
    credit.bytes += more.bytes;
    send('credit', {...STREAM, records: String(more.records), bytes: String(more.bytes)});
  };

  /** After a seek to the newest records no partition goes back to what was read already. */
  const onNewest = (newest) => {
    if (arrived.length > 0) flush();
    const back = newest.filter((p) => BigInt(p.nextOffset) < BigInt(positions.get(p.partition) ?? 0)).map((p) => p.partition);
    newest.filter((p) => !back.includes(p.partition)).forEach((p) => {
      const from = positions.get(p.partition);
      if (from !== undefined && from !== p.nextOffset) gaps.push({partition: p.partition, from, to: p.nextOffset});
      positions.set(p.partition, p.nextOffset);
    });
    if (back.length > 0) {
      send('seek', {...STREAM, requestId: BACK, start: 'offsets', offsets: offsets(back)});
    } else {
      onSought();
    }
  };
  const onSought = () => {
    seeking = false;
    grant();
  };

  const flush = () => {
    if (isSearching) return;
    const records = arrived.sort((a, b) => b.timestampMs - a.timestampMs || b.offset - a.offset);
    arrived = [];
    listener({records, gaps: records.length > 0 ? gaps : []});
    if (records.length > 0) gaps = [];
  };

  /** Adds the newest records of all partitions together. A share of each would leave out some of a busy one. */
  const addEarlier = async (ends) => {
    isSearching = true;
    let note;
    try {
      for await (const piece of pieces(`v1/topics/${encodeURIComponent(topic)}/find?decode=schema&from=newest&partition=${partition ?? ''}`, '', first, signal)) {
        arrived.push(...piece.records.filter((r) => BigInt(r.offset) < BigInt(ends.get(r.partition) ?? 0)).map((r) => toRow(r)));
      }
    } catch (error) {
      note = error.message;
    }
    isSearching = false;
    if (over) return;
    flush();
    if (note) listener({records: [], note});
  };

  const take = (message) => {
    switch (message.type) {
      case 'subscribed':
        if (positions.size === 0) addEarlier(new Map(message.positions.map((p) => [p.partition, p.nextOffset])));
        message.positions.forEach((p) => positions.set(p.partition, p.nextOffset));
        retryMs = FIRST_RETRY_MS;
        break;
      case 'caughtUp':
        if (!current) flush();
        current = true;
        break;
      case 'records':
        positions.set(message.partition, message.nextOffset);
        credit.records -= Number(message.creditRecords);
        credit.bytes -= Number(message.creditBytes);
        arrived.push(...message.records.map((r) => toRow(r, message.partition)));
        break;
      case 'sought':
        if (message.requestId === NEWEST) onNewest(message.positions);
        else onSought();
        break;
      case 'gap':
        if (message.cause !== 'deleted') positions.set(message.partition, message.toOffset);
        break;
      case 'unsubscribed':
        listener({records: [], note: message.reason});
        break;
      case 'error':
        listener({records: [], note: message.message});
        break;
      default:
        break;
    }
  };

  const connect = () => {
    if (over) return;
    socket = openStream();
    credit = {records: 0, bytes: 0};
    seeking = false;
    current = false;
    pingedAt = 0;
    socket.onopen = () => {
      send('hello', {minVersion: 1, maxVersion: 1, clientId: 'console', features: ['decodeSchema']});
      credit = {records: 2 * first, bytes: FIRST_BYTES};
      send('subscribe', {...STREAM, topics: [topic], partitions: partition === undefined ? [] : [partition], ...start(),
        creditRecords: String(credit.records), creditBytes: String(credit.bytes)});
    };
    socket.onmessage = (event) => {
      heardAt = Date.now();
      pingedAt = 0;
      take(parse(event.data));
    };
    socket.onclose = (event) => {
      if (over) return;
      if (isRefused(event.code)) {
        askForLogIn();
        window.addEventListener('logged-in', connect, {once: true});
        return;
      }
      listener({records: [], lost: true});
      setTimeout(connect, retryMs);
      retryMs = Math.min(LAST_RETRY_MS, retryMs * 2);
    };
  };

  const tick = () => {
    if (arrived.length > 0) flush();
    if (socket.readyState !== WebSocket.OPEN || positions.size === 0) return;
    if (pingedAt ? Date.now() - pingedAt > SILENCE_MS : Date.now() - heardAt > SILENCE_MS) {
      if (pingedAt) socket.close();
      else send('ping', {nonce: '1'});
      pingedAt = Date.now();
    }
    if (seeking || isSearching || document.hidden || !wants()) return;
    if (credit.records > 0 && credit.bytes > 0) {
      grant();
    } else {
      seeking = true;
      send('seek', {...STREAM, requestId: NEWEST, start: 'last', lastRecords: String(each)});
    }
  };

  connect();
  const timer = setInterval(tick, TICK_MS);
  return () => {
    over = true;
    signal.stopped = true;
    clearInterval(timer);
    window.removeEventListener('logged-in', connect);
    socket.close();
  };
}
