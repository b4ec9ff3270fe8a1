// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A channel stores the messages, and a group tracks who is online.

import { connect } from '../../../tools/client-js/src/client.js';
import { servers, token } from '../access.js';

const name = new URLSearchParams(location.search).get('name') || 'guest';
const linesMax = 100;

const find = (selector) => document.querySelector(selector);
const setStatus = (text) => { find('output').textContent = text; };
const item = (textContent) =>
  Object.assign(document.createElement('li'), { textContent });

const client = connect(servers, {
  token,
  onStatus: (up) => setStatus(up ? `You are ${name}.` : 'reconnecting'),
  onError: (error) => setStatus(error.message),
});

client.join('demo/chat', {
  meta: { name },
  will: {
    channel: 'chat',
    event: { type: 'chat.message', data: { name, text: '(has gone)' } },
  },
});

client.watch('demo/chat', (members) => {
  find('#people').replaceChildren(...members.map((x) => item(x.meta.name)));
});

client.subscribe('demo/chat', ({ data }) => {
  // Anybody may publish here, and an error would end the stream.
  if (typeof data?.name !== 'string' || typeof data.text !== 'string')
    return;
  const list = find('#messages');
  list.append(item(`${data.name}: ${data.text}`));
  if (list.children.length > linesMax)
    list.firstElementChild.remove();
}, { from: 'earliest', filter: "type = 'chat.message'" });

find('form').onsubmit = (submit) => {
  submit.preventDefault();
  const text = find('input').value;
  find('form').reset();
  client.publish('demo/chat', { type: 'chat.message', data: { name, text } })
    .catch((error) => setStatus(`"${text}": ${error.message}`));
};
