// An OAuth issuer for one run: writes its key and a token for the user ann into a folder.
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFileSync } from 'node:fs';

const folder = process.argv[2];
const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const claims = { iss: 'https://login.example.org', aud: 'millrace', sub: 'ann', exp: Math.floor(Date.now() / 1000) + 3600 };
const content = [{ alg: 'RS256', kid: 'k' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');

writeFileSync(`${folder}/jwks.json`, JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'k' }] }));
writeFileSync(`${folder}/token`, `${content}.${sign('sha256', Buffer.from(content), privateKey).toString('base64url')}`);
