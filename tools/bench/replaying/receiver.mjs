// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A subscriber that only keeps its requests, and checks them afterwards.
// Node's HTTP server would be slower than eventd, and make all ratios 1.

import { createHmac } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';

/** Emits `count` with the number of different events, each time that it grows. */
export class Receiver extends EventEmitter {
  ids = new Set();
  requests = [];
  lastAtMs = 0;
  longestPauseMs = 0;
  #server = createServer({ noDelay: true }, (socket) => this.#serve(socket));

  /** Returns the URL. */
  async listen() {
    await once(this.#server.listen(0, '127.0.0.1').unref(), 'listening');
    return `http://127.0.0.1:${this.#server.address().port}/`;
  }

  #serve(socket) {
    let text = '';
    // A node that is killed resets its connections.
    socket.setEncoding('latin1').on('error', () => socket.destroy()).on('data', (more) => {
      text += more;
      const bodyAt = text.indexOf('\r\n\r\n') + 4;
      // eventd sends one request at a time on a connection.
      if (bodyAt < 4 || text.length < bodyAt + Number(/^content-length: (\d+)/im.exec(text)[1]))
        return;
      this.#take(text);
      text = '';
      socket.write('HTTP/1.1 204 No Content\r\n\r\n');
    });
  }

  #take(request) {
    const [nowMs, before] = [performance.now(), this.ids.size];
    this.longestPauseMs = Math.max(this.longestPauseMs, nowMs - (this.lastAtMs || nowMs));
    this.lastAtMs = nowMs;
    this.requests.push(request);
    if (this.ids.add(/"id":"(\d+)"/.exec(request)[1]).size > before)
      this.emit('count', this.ids.size);
  }

  /** Stops listening, and returns how many requests lack a valid signature. */
  finish(key) {
    this.#server.close();
    return this.requests.splice(0).filter((request) => {
      const [head, body] = request.split('\r\n\r\n');
      const { id, timestamp, signature } = Object.fromEntries([...head.matchAll(/^webhook-(\w+): (.*)/gm)].map((x) => x.slice(1)));
      return signature !== `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`, 'latin1').digest('base64')}`;
    }).length;
  }
}
