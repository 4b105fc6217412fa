// Opens the page that Vite has built in Chromium, and prints what the page reports: node show.mjs BROKER CUSTOMER.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { preview } from 'vite';

const [broker, customer] = process.argv.slice(2);

async function onSaid(request, response) {
  console.log(await text(request));
  response.end();
  browser.kill();
}

const server = await preview({
  preview: { host: '127.0.0.1', port: 0 },
  plugins: [{ name: 'said', configurePreviewServer: ({ middlewares }) => void middlewares.use('/said', onSaid) }],
});
const page = `${server.resolvedUrls.local[0]}?${new URLSearchParams({ broker, customer })}`;
const flags = ['--headless', '--no-sandbox', '--user-data-dir=profile', '--remote-debugging-port=0', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'];
const browser = spawn('/usr/bin/chromium', [...flags, page], { stdio: 'ignore', timeout: 60_000 });
await once(browser, 'exit');
await server.close();
