// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The Python client, installed with pip. scenarios.test.mjs covers failures of nodes.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { root, run, startProgram, startProxy } from '../support/client_tools.mjs';
import { EngineScene, keyed, ownPrefix } from '../support/engine_scene.mjs';
import { binDir, inTime, launch, patienceMs } from '../support/fixture.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { startMock } from '../support/kafka_server.mjs';
import { Scene, events } from '../support/scene.mjs';
import { newFolder, startSecured } from '../support/secured.mjs';

const source = join(root, 'tools/client-python');
const examples = 'docs/examples/job_queue';
const cases = [];
const it = (claim, body) => cases.push([claim, body]);
let python;

const envOf = (url) => ({
  EVENTD_SERVER: url, EVENTD_TOKEN_FILE: '', EVENTD_CA: '', PYTHONPATH: '',
  PYTHONUNBUFFERED: '1', PYTHONDONTWRITEBYTECODE: '1',
});
const start = (t, url, ...words) => startProgram(t, python, words, envOf(url));
const finish = (url, ...words) => run(python, words,
  { cwd: root, env: { ...process.env, ...envOf(url) }, timeout: 4 * patienceMs });
const numbersOf = (child) => child.lines.filter((x) => /^\d+$/.test(x)).map(Number);

async function drain(child) {
  child.kill('SIGTERM');
  has(await inTime(once(child, 'close'), 'the drain'), [0, null]);
}

for (const name of ['values', 'repeats', 'takes', 'node', 'aio', 'testing']) {
  it(`${name}_test.py passes`, async (t, node) => {
    const { stderr } = await finish(node.url,
      '-m', 'unittest', 'discover', '-s', 'tests/clients/python', '-p', `${name}_test.py`);
    assert.match(stderr, /Ran [1-9]\d* tests.*\n\nOK\n$/);
  });
}

it('models_test.py passes with the Pydantic of the system', async (t, node) => {
  const { stderr } = await run('/usr/bin/python3', ['-m', 'unittest', 'tests/clients/python/models_test.py'],
    { cwd: root, env: { ...envOf(node.url), PYTHONPATH: source } });
  assert.match(stderr, /Ran 3 tests.*\n\nOK\n$/);
});

it('a program starts and ends without eventd, and its worker joins later', async (t, node) => {
  const proxy = await startProxy(t, node);
  proxy.cut();
  const child = start(t, proxy.url, '-c', `import asyncio, eventd.aio
async def main():
    client = eventd.aio.Client(namespace="patient")
    async with client.member("g", channel="c", join_in_background=True):
        pass
    async with client.member("g", channel="c", join_in_background=True) as worker:
        print("started")
        await worker.run(signals=True)
asyncio.run(main())`);
  await until(() => child.lines.includes('started'));
  proxy.mend();
  const at = new Scene(t, node, 'patient');
  await until(() => at.members(), { members: [{}] });
  has(await at.object('subscriptions/c-g'), { status: 200 });
  await drain(child);
});

it('two workers of the example share the jobs, and drain', async (t, node) => {
  const at = new Scene(t, node, 'demo');
  const workers = range(2).map(() => start(t, node.url, `${examples}/worker.py`));
  await until(() => at.get('groups/workers/members'), { members: { length: 2 } });
  has(await finish(node.url, `${examples}/add_jobs.py`), { stdout: '20 jobs were added\n' });
  const jobs = () => pluck(workers, 'lines').flat().map((x) => Number(x.split('finished job ')[1]));
  await until(() => sorted(jobs()), range(20, 1));
  await Promise.all(workers.map(drain));
  has(await at.get('groups/workers/members'), { members: [] });
});

it('the agent of the example answers', async (t, node) => {
  const agent = start(t, node.url, `${examples}/agent.py`, 'a1');
  await until(() => new Scene(t, node, 'demo').get('groups/agents/members'), { members: [{}] });
  has(await finish(node.url, `${examples}/ask.py`),
    { stdout: '0.25\na1 member a1 failed: cannot divide by zero [handler-error]\n' });
  await drain(agent);
});

const follower = (channel, options) => `import eventd
for event in eventd.Client().follow("${channel}", start="earliest", ${options}):
    print(event.id)`;

it('a follower goes on after a silent and a broken connection', async (t, node) => {
  const at = new Scene(t, node, 'breaks');
  await at.createChannel();
  const proxy = await startProxy(t, node);
  const child = start(t, proxy.url, '-c', follower(at.channel, 'silence=1'));
  for (const [i, harm] of [() => {}, proxy.freeze, proxy.cut].entries()) {
    harm();
    await at.publish(events(3, 3 * i));
    if (harm === proxy.cut)
      proxy.mend();
    await until(() => numbersOf(child), range(3 * i + 3));
  }
});

it('a follower reads all partitions, and resumes in each', async (t) => {
  const engine = await startMock(t);
  const at = new EngineScene(t, Object.assign(await launch(t, engine.flags), { engine }), ownPrefix);
  await at.channelIn('c', { numPartitions: 3 });
  await at.publish(keyed(24));
  const child = start(t, at.node.url, '-c', `import eventd
client = eventd.Client()
with client.follow("${at.channel}", start="earliest") as first:
    for _ in range(10):
        print(next(first).id)
for event in client.follow("${at.channel}", recover=first.position):
    print(event.id)`);
  await until(() => sorted(numbersOf(child)), range(24));

  // Only the partition with the wrong epoch begins again.
  const { stdout } = await finish(at.node.url, '-c', `import eventd
client = eventd.Client()
epoch, _ = client.follow("${at.channel}", partition=1).position.split(":")
places = client.follow("${at.channel}").position.split(",")
places[1] = f"{int(epoch) + 1}:0"
again = client.follow("${at.channel}", recover=",".join(places), on_gap=lambda x: print(x.type))
print(next(again).extensions["eventdpartition"], again.position.split(",")[1] == f"{epoch}:0")`);
  assert.equal(stdout, 'epoch_mismatch\n1 True\n');
});

it('a holder that is cut off knows it, and joins again', async (t, node) => {
  const at = new Scene(t, node, 'holds');
  const proxy = await startProxy(t, node);
  const child = start(t, proxy.url, '-c', `import eventd
member = eventd.Client().member("${at.group}", "a", lease=2)
member.on_hold(print)
member.run()`);
  const fence = () => numbersOf(child).at(-1);
  const first = await until(fence);
  proxy.cut();
  await until(() => at.members(), { members: [] });
  await until(fence, 0);
  proxy.mend();
  await until(fence, (x) => x > first);
  await drain(child);
  assert.equal(fence(), 0);
});

it('a handler is cancelled when its member is cut off for a lease', async (t, node) => {
  const at = new Scene(t, node, 'cut-off');
  await at.createChannel();
  await at.share({}, { delivery: { timeout: 'PT600S' } });
  await at.publish(events(1));
  const proxy = await startProxy(t, node);
  const child = start(t, proxy.url, '-c', `import eventd
member = eventd.Client().member("${at.group}", lease=2)
member.on_event(lambda _, job: print("began") or print(job.wait_cancelled()))
member.run()`);
  await child.says('began');
  proxy.cut();
  await child.says('True');
});

it('a second signal leaves at once', async (t, node) => {
  const at = new Scene(t, node, 'stuck');
  const child = start(t, node.url, '-c', `import eventd, time
member = eventd.Client().member("${at.group}")
member.method("")(lambda: print("began") or time.sleep(600))
member.run()`);
  await until(() => at.members(), { members: [{}] });
  const call = at.call('call');
  await child.says('began');
  child.kill('SIGINT');
  await until(() => at.members(), { members: [{ draining: true }] });
  await drain(child);
  has(await call, { status: 502, body: { code: 'gone' } });
});

it('forked children end on SIGTERM and on exit, and the member stays', async (t, node) => {
  const at = new Scene(t, node, 'forks');
  const child = start(t, node.url, '-c', `import eventd, multiprocessing, os, sys, time
member = eventd.Client().member("${at.group}")
@member.method("")
def work():
    child = multiprocessing.get_context("fork").Process(target=time.sleep, args=[600])
    child.start()
    child.terminate()
    child.join()
    if not os.fork():
        member.close()
        sys.exit()
    os.wait()
    print(child.exitcode)
member.run()`);
  await until(() => at.members(), { members: [{}] });
  await at.call('call');
  await child.says('-15');
  has(await at.members(), { members: [{}] });
  await drain(child);
});

it('in asyncio, a signal drains all members, and a second one leaves at once', async (t, node) => {
  const at = new Scene(t, node, 'aio-signals');
  const child = start(t, node.url, '-c', `import asyncio, eventd.aio, signal
async def work():
    print("began")
    await asyncio.sleep(600)
async def main():
    before = signal.getsignal(signal.SIGINT)
    members = [eventd.aio.Client().member("${at.group}", x) for x in "ab"]
    members[0].method("")(work)
    await asyncio.gather(*(x.run(signals=True) for x in members))
    assert signal.getsignal(signal.SIGINT) == before
asyncio.run(main())`);
  await until(() => at.members(), { members: { length: 2 } });
  const call = at.call('members/a/call');
  await child.says('began');
  child.kill('SIGINT');
  await until(() => at.members(), { members: [{ id: 'a', draining: true }] });
  await drain(child);
  has(await call, { status: 502, body: { code: 'gone' } });
});

it('TLS needs the right authority and a token, also from a kubeconfig', async (t) => {
  const at = await startSecured(t, [], 'secure');
  await at.createChannel();
  const { url, file, dir } = at.node;
  const { stdout } = await run(join(binDir, 'eventctl'),
    ['kubeconfig', '--admin', '--data-dir', dir, '-n', 'secure', '-o', 'json']);
  const config = join(newFolder(t), 'config');
  // As PowerShell would write it.
  writeFileSync(config, `\ufeff${stdout.replaceAll('\n', '\r\n')}`, 'utf16le');
  const use = (client) => finish(url, '-c', `import eventd
client = eventd.${client}
with client.follow("c") as events:
    client.publish("c", eventd.Event("a", "it works"))
    print(next(events).data)`);
  const own = (options) => use(`Client(namespace="secure", ${options})`);
  const [ca, token] = [`ca="${file('ca.crt')}"`, `token_file="${file('admin.token')}"`];
  has(await use(`Client.from_kubeconfig("${config}")`), { stdout: 'it works\n' });
  has(await own(`${ca}, ${token}`), { stdout: 'it works\n' });
  has(await finish(url, '-c', `import asyncio, eventd.aio
async def main():
    async with eventd.aio.Client.from_kubeconfig("${config}") as client:
        events = await client.follow("c")
        await client.publish("c", eventd.Event("a", "x" * 900_000))
        print(len((await anext(events)).data))
asyncio.run(main())`), { stdout: '900000\n', stderr: '' });
  await assert.rejects(own(token), { stderr: /Unreachable: .*CERTIFICATE_VERIFY_FAILED/ });
  await assert.rejects(own(`${ca}, token="wrong"`), { stderr: /\[unauthorized\]\n$/ });
});

test('the Python client', { concurrency: 4 }, async (t) => {
  const venv = newFolder(t);
  const files = () => ['.', 'eventd'].map((x) => readdirSync(join(source, x)));
  const before = files();
  python = join(venv, 'bin/python');
  await run('/usr/bin/python3', ['-m', 'venv', '--without-pip', venv]);
  await run('/usr/bin/python3', ['-m', 'pip', '--isolated', '--python', python,
    'install', '--no-index', '--no-cache-dir', source], { cwd: venv });
  assert.deepEqual(files(), before);
  await finish('', '-c', 'import importlib.resources as x; (x.files("eventd") / "py.typed").read_text()');
  const node = await launch(t);
  await Promise.all(cases.map(([claim, body]) => t.test(claim, (own) => body(own, node))));
});
