// Node's own WebSocket against a proxy with TLS and HTTP/2 that has no broker: node proxies.mjs. Run by JavaScriptPackageIT.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import { setDefaultCACertificates } from 'node:tls';
import { Millrace } from '../../../main/resources/io/millrace/javascript/millrace.js';

const pem = (name) => readFileSync(new URL(`../tls/${name}.pem`, import.meta.url), 'utf8');
const options = { key: pem('server-test-only.key'), cert: pem('server-test-only.cert'), allowHTTP1: true, settings: { enableConnectProtocol: true } };
const versions = [];
const refuse = (request, response) => {
  versions.push(request.httpVersion);
  response.writeHead(502).end();
};
const proxy = createSecureServer(options, refuse).on('connect', refuse).listen(0, '127.0.0.1');
await once(proxy, 'listening');
const url = `https://127.0.0.1:${proxy.address().port}`;

async function failure() {
  using millrace = new Millrace(url, { maxBlockMs: 0 });
  return await millrace.send('t', [{ value: 'v' }]).catch((error) => error);
}

const distrust = await failure();
assert.match(distrust.message, /cannot connect: .*certificate/);
assert.match(distrust.cause.code, /CERT|VERIFY/);

setDefaultCACertificates([pem('ca-test-only.cert')]);
assert.match((await failure()).message, /cannot connect: .*status 502/);
await (await fetch(url)).text();
assert.deepEqual(versions, ['1.1', '2.0'], "the client's connections share no session, and the application's fetch is as it was");
process.exit();
