// A stand-in for the scheduler and the kubelet: node kubelet.mjs FOLDER URL, where the URL is that of a namespace at "kubectl proxy".
// It runs each pod's first container as a process, with the pod's user, variables and readiness probe, and writes the hosts file.
// Pod N has the network namespace mrl(N+1). FOLDER/images/TAG is an image's home, with its variables in the file "variables".
// A pod stays pending while FOLDER/hold-POD exists.
import {spawn} from 'node:child_process';
import fs from 'node:fs';
import process from 'node:process';
import {setTimeout as pause} from 'node:timers/promises';

const [folder, url] = process.argv.slice(2);
const ready = new Set();
const started = new Set();
let living = new Set();

/** @type {(method: string, path: string, body?: object) => Promise<any>} null if the object is gone or is another one */
async function api(method, path, body) {
  const headers = {'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'};
  const response = await fetch(`${url}/${path}`, {method, headers, body: body && JSON.stringify(body)});
  const answer = await response.json();
  if (!response.ok && ![404, 409].includes(response.status)) throw new Error(`${method} ${path}: ${answer.message}`);
  return response.ok ? answer : null;
}

/** @param {number} index */
const addressOf = (index) => `10.78.77.${index + 1}`;

/** Writes in place and at one length, since the file is mounted and may be read meanwhile. */
function writeHosts() {
  const lines = [0, 1, 2, 3].map((index) => `${addressOf(index)} millrace-${index}.millrace-nodes.streams.svc.cluster.local`);
  const service = [...ready].map((index) => `${addressOf(index)} millrace.streams.svc.cluster.local`);
  fs.writeFileSync(`${folder}/hosts`, ['127.0.0.1 localhost', ...lines, ...service].join('\n').padEnd(1000, '\n'), {flag: 'r+'});
}

/** @type {(pod: any, phase: string, isReady: boolean) => Promise<unknown>} */
function report({metadata}, phase, isReady) {
  console.log(new Date().toISOString(), metadata.name, phase, isReady ? 'ready' : '');
  const conditions = [{type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date().toISOString()}];
  return api('PATCH', `pods/${metadata.name}/status`, {status: {phase, conditions}});
}

/** @type {(pod: any) => Promise<string | null>} the folder of a node's claim; null while there is none */
async function volumeOf({metadata}) {
  const claim = await api('GET', `persistentvolumeclaims/data-${metadata.name}`);
  return claim && !claim.metadata.deletionTimestamp ? `${folder}/volumes/${claim.metadata.uid}` : null;
}

/** @type {(pod: any, index: number, volume: string | null) => import('node:child_process').ChildProcess} */
function start({metadata, spec}, index, volume) {
  const [container] = spec.containers;
  const home = `${folder}/images/${container.image.split(':')[1]}`;
  const ofImage = fs.readFileSync(`${home}/variables`, 'utf8').trim().split('\n').map((line) => line.split('='));
  const env = {...process.env, ...Object.fromEntries(ofImage), PATH: `${home}/bin:${process.env.PATH}`};
  const expand = (text) => text.replace(/\$\$|\$\((\w+)\)/g, (all, name) => (name ? env[name] ?? all : '$'));
  for (const {name, value, valueFrom} of container.env) {
    env[name] = valueFrom ? metadata[valueFrom.fieldRef.fieldPath.split('.')[1]] : expand(value);
  }
  const {runAsUser, runAsGroup = 0, fsGroup} = spec.securityContext;
  const words = ['setpriv', `--reuid=${runAsUser}`, `--regid=${runAsGroup}`, `--groups=${fsGroup}`,
    ...[...container.command ?? [`${home}/bin/start`], ...container.args ?? []].map(expand)];
  if (volume) {
    env.MILLRACE_DATA_DIR = volume;
    const mount = 'mkdir -p "$0/lost+found" && chgrp -R "$1" "$0" && chmod -R g+rwX "$0" && chmod g+s "$0" && exec "${@:2}"';
    words.unshift('nsenter', `--net=/run/netns/mrl${index + 1}`, 'bash', '-c', mount, volume, `${fsGroup}`);
  }
  const log = fs.openSync(`${folder}/${metadata.labels?.['job-name'] ?? metadata.name}.log`, 'a');
  return spawn(words[0], words.slice(1), {env, cwd: '/', stdio: ['ignore', log, log]});
}

/** @type {(pod: any, index: number, runs: () => boolean) => Promise<void>} */
async function probe(pod, index, runs) {
  const {httpGet, failureThreshold, timeoutSeconds} = pod.spec.containers[0].readinessProbe;
  for (let failures = 0; runs(); await pause(1000)) {
    const passes = await fetch(`http://${addressOf(index)}:8080${httpGet.path}`, {signal: AbortSignal.timeout(timeoutSeconds * 1000)})
      .then(async (response) => Boolean(await response.text()) && response.ok).catch(() => false);
    failures = passes ? 0 : failures + 1;
    if (passes ? !ready.has(index) : failures === failureThreshold && ready.has(index)) {
      if (passes) ready.add(index); else ready.delete(index);
      writeHosts();
      await report(pod, 'Running', passes);
    }
  }
  ready.delete(index);
  writeHosts();
}

/** @param {any} pod runs once: a node that ends by itself stays down, and so fails the test */
async function run(pod) {
  const {name, uid} = pod.metadata;
  const isJob = pod.spec.restartPolicy === 'Never';
  const index = Number(name.split('-').pop());
  let volume = null;
  while (!isJob && (fs.existsSync(`${folder}/hold-${name}`) || !(volume = await volumeOf(pod)))) {
    if (!living.has(uid)) return;
    await pause(1000);
  }
  await api('POST', `pods/${name}/binding`, {metadata: {name}, target: {name: 'machine'}});
  await report(pod, 'Running', false);
  const child = start(pod, index, volume);
  const ended = new Promise((resolve) => child.on('exit', resolve));
  if (!isJob) {
    await probe(pod, index, () => living.has(uid));
    child.kill('SIGTERM');
  }
  await report(pod, await ended === 0 ? 'Succeeded' : 'Failed', false);
  while (living.has(uid)) await pause(500);
  await api('DELETE', `pods/${name}`, {gracePeriodSeconds: 0, preconditions: {uid}});
}

writeHosts();
for (; ; await pause(1000)) {
  const pods = (await api('GET', 'pods')).items.filter((pod) => !pod.metadata.deletionTimestamp);
  living = new Set(pods.map((pod) => pod.metadata.uid));
  for (const pod of pods.filter((each) => !started.has(each.metadata.uid))) {
    started.add(pod.metadata.uid);
    void run(pod);
  }
}
