// Starts a broker on a free port, unless BROKERS names some, and then the chat's server.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const { env } = process;

if (!env.BROKERS) {
  const settings = ['security.mode=enforce', 'http.port=0', 'tcp.port=-1', 'kafka.port=-1'].flatMap((each) => ['--set', each]);
  const jar = env.JAR ?? '../../../target/millrace.jar';
  const broker = spawn('java', ['-Xmx256m', '-jar', jar, 'serve', '--data', 'millrace-data', ...settings], { stdio: ['ignore', 'pipe', 'inherit'] });
  broker.on('exit', (code) => process.exit(code ?? 1));
  for (const event of ['exit', 'SIGINT', 'SIGTERM']) process.on(event, () => broker.kill());
  env.BROKERS = await new Promise((resolve) => createInterface(broker.stdout).on('line', (line) => {
    console.log(line);
    const address = /is ready: .*http ([\d.:]+)/.exec(line)?.[1];
    if (address) resolve(`http://${address}`);
  }));
  env.BROKER_PASSWORD = /password="(.*?)"/.exec(readFileSync('millrace-data/admin.properties', 'utf8'))?.[1];
}

await import('./server.js');
