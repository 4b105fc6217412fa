// The erasures that happen while a topic's page is open, so that its lists can drop the records.
import {useEffect, useState} from './ui.js';
import {isRefused, openStream} from './api.js';
import {parse, plain} from './value.js';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {{partition: number, markerOffset: bigint, offset?: string, key?: string, keyBase64?: string}} Erasure
 * @typedef {{isReady: boolean, reloads: number, isErased: (record: Json) => boolean}} Erasures
 */

/** No record meets this condition, and markers pass any that does not test the key. */
const ONLY_MARKERS = 'timestamp < 0 AND timestamp > 0';
const CREDIT = {creditRecords: '1000', creditBytes: '1048576'};
/** Beyond this number the lists are loaded again instead. */
const MAX_ERASURES = 1000;
const RETRY_MS = 2000;

/**
 * A search cuts long keys, so only their beginning can be compared.
 * @type {(record: Json, erasure: Erasure) => boolean}
 */
function hasKey(record, erasure) {
  const [own, erased] = erasure.keyBase64 === undefined ? [record.key, erasure.key] : [record.keyBase64, erasure.keyBase64];
  if (typeof own !== 'string' || erased === undefined) return false;
  return record.keyBytes ? erased.startsWith(own.slice(0, -4)) : own === erased;
}

/** @type {(erasure: Erasure, record: Json) => boolean} */
const covers = (erasure, record) => erasure.partition === record.partition
  && (erasure.offset ? erasure.offset === record.offset : BigInt(record.offset) < erasure.markerOffset && hasKey(record, erasure));

/**
 * Follows the markers of a topic until the returned function is called.
 * @param {string} topic
 * @param {{onReady: () => void, onErased: (erasure: Erasure) => void, onUnknown: () => void}} listener `onUnknown` is called if it is not known what was erased
 */
function watch(topic, {onReady, onErased, onUnknown}) {
  /** @type {Map<number, string>} */
  const positions = new Map();
  /** @type {WebSocket} */
  let socket;
  let isOver = false;
  const send = (/** @type {string} */ type, /** @type {Json} */ fields) => socket.send(JSON.stringify({type, ...fields}));
  const take = (/** @type {Json} */ message) => {
    message.positions?.forEach((/** @type {Json} */ each) => positions.set(each.partition, each.nextOffset));
    if (message.type === 'subscribed' || message.type === 'error') onReady();
    if (message.type === 'gap') onUnknown();
    if (message.type !== 'records') return;
    const {partition} = message;
    for (const marker of message.records.filter((/** @type {Json} */ record) => record.erased)) {
      if (Object.keys(marker.erased).length === 0) onUnknown();
      else onErased({...plain(marker.erased, partition), markerOffset: BigInt(marker.offset)});
    }
    positions.set(partition, message.nextOffset);
    send('credit', {streamId: 1, records: message.creditRecords, bytes: message.creditBytes});
  };
  const connect = () => {
    if (isOver) return;
    socket = openStream();
    socket.onopen = () => {
      const offsets = [...positions].map(([partition, offset]) => ({topic, partition, offset}));
      send('hello', {minVersion: 1, maxVersion: 1, clientId: 'console', features: ['decodeSchema']});
      send('subscribeFiltered', {streamId: 1, topics: [topic], where: ONLY_MARKERS, start: offsets.length > 0 ? 'continue' : 'latest', offsets, ...CREDIT});
    };
    socket.onmessage = ({data}) => take(parse(data));
    socket.onclose = ({code}) => {
      if (isOver) return;
      onReady();
      if (isRefused(code)) window.addEventListener('logged-in', connect, {once: true});
      else setTimeout(connect, RETRY_MS);
    };
  };
  connect();
  return () => {
    isOver = true;
    socket.close();
  };
}

/**
 * The erasures of a topic from now on. A list waits for `isReady`, so that it misses none, and is loaded again when `reloads` changes.
 * @param {string} topic
 * @param {boolean} isErasable
 * @returns {Erasures}
 */
export function useErasures(topic, isErasable) {
  const [state, setState] = useState({isReady: false, reloads: 0, erasures: []});
  /** @typedef {typeof state} State */
  const reloaded = (/** @type {State} */ old) => ({...old, reloads: old.reloads + 1, erasures: []});
  useEffect(() => isErasable ? watch(topic, {
    onReady: () => setState((/** @type {State} */ old) => ({...old, isReady: true})),
    onErased: (erasure) => setState((/** @type {State} */ old) => old.erasures.length < MAX_ERASURES ? {...old, erasures: [...old.erasures, erasure]} : reloaded(old)),
    onUnknown: () => setState(reloaded),
  }) : undefined, [topic, isErasable]);
  return {isReady: state.isReady || !isErasable, reloads: state.reloads, isErased: (record) => state.erasures.some((/** @type {Erasure} */ erasure) => covers(erasure, record))};
}
