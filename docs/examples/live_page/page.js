// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Shows one channel twice: through the client, and with no library at all.

import { connect } from '../../../tools/client-js/src/client.js';
import { servers, token } from '../access.js';

const linesMax = 100;

function setStatus(way, text) {
  document.querySelector(`#${way} output`).textContent = text;
}

function show(way, event) {
  const list = document.querySelector(`#${way} ul`);
  list.appendChild(document.createElement('li')).textContent
    = `${event.type} ${JSON.stringify(event.data) ?? ''}`;
  if (list.children.length > linesMax)
    list.firstElementChild.remove();
}

const client = connect(servers, {
  token,
  onStatus: (up) => setStatus('websocket', up ? 'live' : 'reconnecting'),
  onError: (error) => setStatus('websocket', error.message),
});
client.subscribe('demo/news', (event) => show('websocket', event),
  { from: 'earliest' });

let position = { from: 'earliest' };

/** Resolves if the page has to open another EventSource. */
async function listen(server) {
  const query = new URLSearchParams(position);
  if (token)
    query.set('access_token', await token());
  const source = new EventSource(
    `${server}/v1/namespaces/demo/channels/news/events?${query}`);
  source.onopen = () => setStatus('eventsource', 'live');
  source.onmessage = ({ data, lastEventId }) => {
    const [epoch, offset] = lastEventId.split(':');
    position = { epoch, from: Number(offset) + 1 };
    show('eventsource', JSON.parse(data));
  };
  await new Promise((resolve) => {
    source.onerror = () => {
      setStatus('eventsource',
        source.readyState === EventSource.CLOSED ? 'refused' : 'reconnecting');
      // The browser resumes by itself, but would send the old token again.
      if (token)
        resolve(source.close());
    };
  });
}

for (let turn = 0; ; ++turn) {
  await listen(servers[turn % servers.length])
    .catch((error) => setStatus('eventsource', error.message));
  await new Promise((resolve) => setTimeout(resolve, 1000));
}
