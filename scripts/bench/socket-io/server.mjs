// A Socket.IO server for socket-io.sh. A client joins the room of its key, and a writer sends lists of records for those rooms.
//
//   NODE_PATH=... node server.mjs PORT REDIS_PORT RATE [CERTIFICATE KEY]
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { createAdapter } = require('@socket.io/redis-streams-adapter');
const { Redis } = require('ioredis');
const { Server } = require('socket.io');

/** How long Socket.IO keeps a session by default. A client can only resume while its last record is in the stream. */
const RECOVERY_SECONDS = 120;
const [port, redisPort, rate] = process.argv.slice(2, 5).map(Number);
const [cert, key] = process.argv.slice(5).map((file) => readFileSync(file));

const redis = new Redis({ host: '127.0.0.1', port: redisPort, enableAutoPipelining: true });
const listener = cert ? https.createServer({ cert, key }) : http.createServer();
const io = new Server(listener, {
  adapter: createAdapter(redis, { maxLen: RECOVERY_SECONDS * rate, onlyPlaintext: true }),
  connectionStateRecovery: {},
  maxHttpBufferSize: 1e8,
});

io.on('connection', (socket) => {
  const { room } = socket.handshake.auth;
  if (room) {
    socket.join(room);
  } else {
    socket.on('records', (records) => records.forEach(({ key, value }) => io.to(key).emit('record', value)));
  }
});
process.once('SIGTERM', () => io.close());
await redis.ping();
listener.listen({ host: '127.0.0.1', port, backlog: 4096 }, () => console.log('ready'));
