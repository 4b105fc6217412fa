// The backend's use of Millrace: the topics, each user's rooms, tickets, and deleting messages.
import { Millrace, MillraceError } from 'millrace';

const { BROKERS = 'http://127.0.0.1:8080', BROKER_USER = 'admin', BROKER_PASSWORD, TICKET_SECONDS = '600' } = process.env;
export const brokers = BROKERS.split(',');
const millrace = new Millrace(brokers, { user: BROKER_USER, password: BROKER_PASSWORD });
const headers = { Authorization: `Basic ${Buffer.from(`${BROKER_USER}:${BROKER_PASSWORD}`).toString('base64')}`, 'Content-Type': 'application/json' };

/**
 * Calls the first node that is up.
 * @type {(method: string, path: string, body?: object) => Promise<any>}
 */
async function call(method, path, body) {
  let failure;
  for (const broker of brokers) {
    try {
      const response = await fetch(broker + path, { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(5000) });
      const answer = await response.json();
      if (response.ok || answer.error.name === 'TOPIC_ALREADY_EXISTS') return answer;
      failure = new Error(answer.error.message);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

export async function createTopics() {
  await call('POST', '/v1/topics/messages', { partitions: 6, settings: { 'key.history.enable': true, 'retention.ms': -1, 'ticket.subject.header': 'author' } });
  // This also enables erasure for a topic that exists already.
  await call('PATCH', '/v1/topics/messages', { settings: { 'erasure.enable': true } });
  await call('POST', '/v1/topics/members', { partitions: 1, settings: { 'key.index.enable': true, 'cleanup.policy': 'compact' } });
  // Messages work without it, as for a user who lacks the permission.
  await call('POST', '/v1/topics/presence', { partitions: 1, settings: { 'presence.enable': true } })
    .catch((error) => console.warn(`Pages cannot show who is online: ${error.message}`));
}

/** @type {(user: string) => Promise<{rooms: string[], offset: bigint}>} */
async function membership(user) {
  const record = await millrace.latest('members', `${user}/`);
  return record ? { rooms: JSON.parse(String(record.value)), offset: record.offset } : { rooms: [], offset: -1n };
}

/**
 * The condition keeps two tabs from overwriting each other's change.
 * @type {(user: string, room: string, isMember: boolean) => Promise<void>}
 */
export async function setMember(user, room, isMember) {
  const { rooms, offset } = await membership(user);
  const valueJson = rooms.filter((each) => each !== room).concat(isMember ? [room] : []).sort();
  if (valueJson.length > 1000) throw new Error('You are in too many rooms.');
  try {
    await millrace.send('members', [{ key: `${user}/`, valueJson }], { ifKeyOffset: offset });
  } catch (error) {
    if (!(error instanceof MillraceError && ['APPEND_CONDITION_FAILED', 'UNKNOWN_OUTCOME'].includes(error.name))) throw error;
    await setMember(user, room, isMember);
  }
}

/**
 * Erases a message, and returns false if another user wrote it. A page cannot forge the author, because the broker sets that header.
 * @type {(user: string, partition: number, offset: string) => Promise<boolean>}
 */
export async function deleteMessage(user, partition, offset) {
  /** @type {{records: {offset: string, headers?: {name: string, value: string}[]}[], nextOffset: string}} */
  const { records: [record], nextOffset } = await call('GET', `/v1/topics/messages/records?partition=${partition}&offset=${offset}&max=1`);
  if (record?.offset !== offset) return BigInt(nextOffset) > BigInt(offset); // A read passes an offset that is already erased.
  if (record.headers?.find(({ name }) => name === 'author')?.value !== user) return false;
  await millrace.erase('messages', { partition, offset: BigInt(offset) });
  return true;
}

/** @type {(user: string) => Promise<string>} */
export async function ticketFor(user) {
  const own = (await membership(user)).rooms.map((room) => `${room}/`);
  const inRooms = own.length ? { operations: ['read', 'write'], keyPrefixes: own, writeKeyPrefixes: own } : undefined;
  const permissions = {
    members: { operations: ['read'], keyPrefixes: [`${user}/`] },
    messages: inRooms,
    presence: inRooms,
  };
  return (await call('POST', '/v1/tickets', { subject: user, seconds: Number(TICKET_SECONDS), producerByteRate: 20_000, permissions })).ticket;
}
