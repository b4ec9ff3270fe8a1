// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// usage: node agent.mjs NAME [--fail]

import { client } from '../connect.mjs';

const [name, flag] = process.argv.slice(2);
let routes = {};

const agent = client.join('demo/agents', {
  member: name,
  meta: { pid: process.pid },
  // A call with routes sets them. Any other call only asks for them.
  onCall(request) {
    if (request?.routes) {
      if (flag === '--fail')
        throw Object.assign(new Error('port 80 is in use'), { code: 'E_PORT' });
      routes = request.routes;
      console.log(`${agent.id} serves ${JSON.stringify(routes)}`);
    }
    return { routes };
  },
});
