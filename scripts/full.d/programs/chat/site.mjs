// The processes of a site on loopback: nodes, nginx and the chat's backend. All end with this process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

export const PROXY_PORT = Number(process.env.PORT ?? 14600);
const BACKEND_PORT = PROXY_PORT + 1;
export const SIGN_ON_PORT = PROXY_PORT + 2;
const LIMIT_MS = 120_000;
const JAVA = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xmx256m', '-XX:MaxDirectMemorySize=256m', '-XX:+ExitOnOutOfMemoryError', '-jar', process.env.JAR];

const children = new Map();
process.on('exit', () => children.forEach((child) => child.kill('SIGKILL')));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
rmSync('run', { recursive: true, force: true });
mkdirSync('run');

const port = (node, kind) => PROXY_PORT + 10 * node + kind;
export const urlOf = (node) => `http://127.0.0.1:${port(node, 1)}`;
export const say = (text) => console.log(`${Math.round(process.uptime())} s: ${text}`);
const loginFile = () => [1, 2, 3].map((node) => `run/data${node}/admin.properties`).find(existsSync);
export const password = () => /password="(.*?)"/.exec(readFileSync(loginFile(), 'utf8'))[1];

export const pidOf = (node) => children.get(`node${node}`).pid;

export function run(name, command, words, env = {}) {
  const log = openSync(`run/${name}.log`, 'a');
  return children.set(name, spawn(command, words, { stdio: ['ignore', log, log], env: { ...process.env, ...env } })).get(name);
}

/** Repeats a check until it neither throws nor returns false. */
export async function until(check) {
  for (const endMs = Date.now() + LIMIT_MS; ; await pause(250)) {
    try {
      if ((await check()) === false) throw new Error(`still false: ${check}`);
      return;
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

export async function admin(path, body, node = 1) {
  const headers = { ...(loginFile() && { Authorization: `Basic ${btoa(`admin:${password()}`)}` }), 'Content-Type': 'application/json' };
  const response = await fetch(urlOf(node) + path, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return path === '/metrics' ? response.text() : response.json();
}

export function startNode(node, cluster = [], security = 'enforce') {
  const settings = [`tcp.port=${port(node, 0)}`, `http.port=${port(node, 1)}`, `kafka.port=${port(node, 2)}`, `security.mode=${security}`, 'http.trusted.proxies=127.0.0.2', 'http.allowed.hosts=chat.example.org'];
  if (cluster.length) settings.push(`node.id=${node}`, `cluster.port=${port(node, 3)}`, `cluster.bus.port=${port(node, 4)}`, `cluster.seeds=${cluster.map((each) => `127.0.0.1:${port(each, 3)}`)}`);
  run(`node${node}`, 'java', [...JAVA, 'serve', '--data', `run/data${node}`, ...settings.flatMap((each) => ['--set', each])]);
  return until(async () => (await fetch(`${urlOf(node)}/health/ready`)).ok);
}

export async function stopNode(node, signal) {
  children.get(`node${node}`).kill(signal);
  await once(children.get(`node${node}`), 'exit');
}

export async function millrace(...words) {
  const [code] = await once(run('command', 'java', [...JAVA, ...words, '-b', `127.0.0.1:${port(1, 0)}`, '--login', loginFile()]), 'exit');
  if (code !== 0) throw new Error(readFileSync('run/command.log', 'utf8'));
}

/** The proxy connects from an address of its own, which has the default limit of 256 connections. With a token, it also signs in to the console. */
export function startProxy(nodes, token) {
  const site = readFileSync('nginx.conf', 'utf8')
    .replace(/server 10\.0\.2\.(\d):8080(.*)/g, (line, node, rest) => (nodes.includes(Number(node)) ? `server 127.0.0.1:${port(node, 1)}${rest}` : ''))
    .replace('listen 443', `listen 127.0.0.1:${PROXY_PORT}`).replace(':3000', `:${BACKEND_PORT}`).replaceAll('/etc/ssl', resolve('.'));
  const signOn = `proxy_set_header Authorization "Bearer ${token}"; location /admin/ { proxy_pass http://millrace/; } location / {`;
  const staff = token ? site.slice(site.indexOf('server {')).replace(`:${PROXY_PORT}`, `:${SIGN_ON_PORT}`).replace('location / {', signOn) : '';
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path tmp;`).join(' ');
  writeFileSync('run/nginx.conf', `daemon off; master_process off; pid pid; events { worker_connections 8192; } http { access_log off; ${folders} proxy_bind 127.0.0.2; ${site} ${staff} }`);
  run('nginx', 'nginx', ['-p', resolve('run'), '-c', 'nginx.conf', '-e', 'stderr']);
}

export async function startBackend(nodes, env) {
  const backend = run('backend', 'node', ['start.js'], { PORT: BACKEND_PORT, BROKERS: nodes.map(urlOf).join(), ...env });
  await until(async () => backend.exitCode !== null || (await fetch(`http://127.0.0.1:${BACKEND_PORT}/`)).ok);
  if (backend.exitCode !== null) throw new Error(readFileSync('run/backend.log', 'utf8'));
}
