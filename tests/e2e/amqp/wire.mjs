// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A client that sends any method or bytes, and shows each frame that comes back.
// It uses only the codec of amqplib.

import { connect } from 'node:net';

// amqplib does not export its table of methods.
import defs from '../node_modules/amqplib/lib/defs.js';

import { Inbox, has } from '../support/inbox.mjs';

export const greeting = Buffer.from('AMQP\0\0\x09\x01');
export const frameMax = 131_072;

/** Joins buffers, lists of bytes, and strings with one byte for each character. */
export const bytes = (...parts) => Buffer.concat(parts.map((x) => Buffer.from(x, 'latin1')));
export const short = (n) => [n >>> 8, n];
export const long = (n) => [n >>> 24, n >>> 16, ...short(n)];
export const sized = (x) => bytes(long(x.length), x);

export const frame = (type, channel, payload) => bytes([type], short(channel), sized(payload), [0xce]);
export const method = (channel, name, fields = {}) => defs.encodeMethod(defs[name], channel, fields);

/** A content header. `properties` are encoded, and begin with their flags. */
export const header = (channel, size, properties = [0, 0]) =>
  frame(2, channel, bytes([0, 60, 0, 0], long(0), long(size), properties));

export const message = (channel, fields, text, properties = {}) => bytes(
  method(channel, 'BasicPublish', fields),
  defs.encodeProperties(defs.BasicProperties, channel, text.length, properties),
  frame(3, channel, text));

export const propertiesOf = ({ encoded }) => defs.decode(defs.BasicProperties, encoded);

/**
 * Each method is `{ op, channel, ...fields }`. One with content also has its `encoded`
 * properties and its `text`. The last item is `{ op: 'end', rest }`.
 */
export class Wire extends Inbox {
  #rest = Buffer.alloc(0);
  #partial = new Map();
  largestFrame = 0;

  constructor(t, port) {
    super();
    this.socket = connect({ host: '127.0.0.1', port, noDelay: true })
      .on('data', (more) => this.#read(more)).on('error', () => {})
      .on('close', () => this.add({ op: 'end', rest: String(this.#rest) }));
    t.after(() => this.socket.destroy());
  }

  #read(more) {
    let x = Buffer.concat([this.#rest, more]);
    for (let size; x.length >= 8 && x.length >= (size = x.readUInt32BE(3) + 8); x = x.subarray(size)) {
      this.largestFrame = Math.max(this.largestFrame, size);
      this.#accept(x[0], x.readUInt16BE(1), x.subarray(7, size - 1));
    }
    this.#rest = x;
  }

  #accept(type, channel, payload) {
    if (type === 8)
      return this.add({ op: 'heartbeat' });
    if (type === 1) {
      const id = payload.readUInt32BE();
      const got = { op: defs.info(id).name, channel, ...defs.decode(id, payload.subarray(4)) };
      return /Deliver|GetOk|Return/.test(got.op) ? this.#partial.set(channel, got) : this.add(got);
    }
    const got = this.#partial.get(channel);
    if (type === 2)
      Object.assign(got, { size: payload.readUInt32BE(8), encoded: payload.subarray(12), text: '' });
    else
      got.text += payload.toString('latin1');
    return got.text.length === got.size && this.add(got);
  }

  send(...parts) {
    this.socket.write(bytes(...parts));
    return this;
  }

  /** Sends a method, and returns its answer or the close that comes instead. */
  ask(channel, name, fields) {
    const answers = [`${name}Ok`, `${name}Empty`, 'ChannelClose'];
    return this.send(method(channel, name, fields)).next((x) =>
      ['ConnectionClose', 'end'].includes(x.op) || (x.channel === channel && answers.includes(x.op)));
  }

  /** Logs in, and opens channel 1. `tuned` has the limits that the server has offered. */
  async login(virtualHost, { user = 'guest', password = 'guest', ...tuning } = {}) {
    const capabilities = { 'consumer_cancel_notify': true, 'basic.nack': true };
    this.server = (await this.send(greeting).next('ConnectionStart')).serverProperties;
    this.tuned = await this.send(method(0, 'ConnectionStartOk',
      { clientProperties: { capabilities }, response: bytes(`\0${user}\0${password}`) }))
      .next('ConnectionTune');
    this.send(method(0, 'ConnectionTuneOk', { ...this.tuned, heartbeat: 0, ...tuning }));
    has(await this.ask(0, 'ConnectionOpen', { virtualHost }), { op: 'ConnectionOpenOk' });
    await this.ask(1, 'ChannelOpen');
    return this;
  }
}
