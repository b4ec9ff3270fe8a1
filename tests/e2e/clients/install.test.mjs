// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Installs the clients with the lines of their READMEs, without a network.

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { modules, root, run } from '../support/client_tools.mjs';
import { startNode } from '../support/fixture.mjs';
import { newFolder } from '../support/secured.mjs';
import { goSettings } from './go_tools.mjs';

// Go needs a host name. Git maps this one to a folder.
const repository = 'git.invalid/eventd.git';
const read = (file) => readFileSync(join(root, file), 'utf8');

const clients = {
  go: {
    file: 'main.go',
    program: (url, channel) => `package main
import ("context"; "eventd.dev/eventd")
func main() {
  client, _ := eventd.New(eventd.Config{URLs: []string{"${url}"}})
  event, _ := eventd.NewEvent("/app", "hello", 1)
  _, err := client.Publish(context.Background(), "${channel}", event)
  if err != nil { panic(err) }
}`,
    prepare: 'go mod init app',
    use: 'go mod vendor && go run .',
    licence: 'vendor/eventd.dev/eventd/LICENSE',
  },
  js: {
    file: 'main.mts',
    program: (url, channel) => `import { connect } from 'eventd-client';
const client = connect('${url}', { poll: true });
await client.publish('${channel}', { type: 'hello' });
await client.close();`,
    prepare: 'echo {} >package.json',
    use: `tsc --strict --skipLibCheck --module nodenext main.mts &&
      node main.mjs`,
    licence: 'node_modules/eventd-client/LICENSE',
  },
  python: {
    file: 'main.py',
    program: (url, channel) => `import eventd
eventd.Client("${url}").publish("${channel}", eventd.Event("hello", 1))`,
    // Installing pip into the environment would take seconds.
    prepare: `/usr/bin/python3 -m venv --without-pip venv
      pip() { /usr/bin/python3 -m pip --python venv/bin/python "$@"; }`,
    use: 'venv/bin/python main.py',
    licence: 'venv/lib/*/site-packages/eventd_client-*/LICENSE',
  },
};

/** Runs a script without the user's settings, and returns its output. */
async function shell(home, cwd, script) {
  const env = {
    ...goSettings,
    HOME: home,
    PATH: `${modules}/.bin:${process.env.PATH}`,
    GOFLAGS: `${goSettings.GOFLAGS} -modcacherw`,
    GOMODCACHE: join(home, 'modules'),
    GOPRIVATE: repository,
    PIP_NO_INDEX: '1',
    npm_config_audit: 'false',
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
  };
  const { stdout } = await run('bash', ['-ec', script], { cwd, env })
    .catch((error) => assert.fail(`${error.message}${error.stdout}`));
  return stdout;
}

test('an installed client publishes, and has the licence', async (t) => {
  const home = newFolder(t);
  for (const folder of Object.keys(clients).map((x) => `tools/client-${x}`))
    cpSync(join(root, folder), join(home, 'eventd', folder),
      { recursive: true });
  await shell(home, join(home, 'eventd'), `git init
    git add .
    git -c user.name=test -c user.email= commit -m clients
    git clone --bare . ../eventd.git
    git clone . ../clone
    git config --global protocol.allow never
    git config --global protocol.file.allow always
    git config --global "url.file://$HOME/.insteadOf" https://git.invalid/`);
  const places = {
    URL: `file://${home}/eventd.git`,
    REPOSITORY: repository,
    CLONE: join(home, 'clone'),
  };
  const node = await startNode(t);

  for (const [name, client] of Object.entries(clients)) {
    const [, lines] = read(`tools/client-${name}/README.md`)
      .match(/```sh\n(.*?)\n```/s);
    for (const [i, line] of lines.split('\n').entries()) {
      await t.test(line, async () => {
        const app = newFolder(t);
        const channel = `npm/${name}${i}`;
        await node.createChannel(`${name}${i}`);
        writeFileSync(join(app, client.file),
          client.program(node.url, channel));
        await shell(home, app, `${client.prepare}
          ${line.replace(/URL|REPOSITORY|CLONE/, (x) => places[x])}`);
        await shell(home, app, client.use);
        const answer
          = await node.read(channel, 'application/cloudevents-batch+json');
        assert.deepEqual((await answer.json()).map((x) => x.type), ['hello']);
        assert.equal(await shell(home, app, `cat ${client.licence}`),
          read('LICENSE'));
      });
    }
  }
});
