// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What eventd refuses, what it leaves out, bad frames, and limits.

import { soakOnly } from '../support/fixture.mjs';
import { has, range } from '../support/inbox.mjs';

import { withAmqp } from './amqp_scene.mjs';
import { Wire, bytes, frame, frameMax, greeting, header, long, message, method, sized } from './wire.mjs';

const it = withAmqp('refusals');
const dial = (at) => new Wire(at.t, at.node.amqpPort);
const login = (at, tuning) => dial(at).login(at.namespace, tuning);
const closing = { op: /Close$|^end$/ };

const on = (name, fields) => method(1, name, fields);
const declare = (more) => on('QueueDeclare', { queue: 'new', durable: true, arguments: more });
const consume = (more) => on('BasicConsume', { queue: 'q', ...more });
const publish = (fields, properties) => message(1, { routingKey: 'q', ...fields }, 'a', properties);
const begin = on('BasicPublish', { routingKey: 'q' });
const withHeaders = (table) => bytes(begin, header(1, 0, bytes([0x20, 0], sized(table))));
const nested = (depth) => range(depth).reduce((inner) => bytes('\x01aF', sized(inner)), '');
const times = (n, part) => bytes(...Array(n).fill(part));
const large = (frames) => bytes(begin, header(1, frames * 100_000), times(frames, frame(3, 1, Buffer.alloc(100_000))));
const replyTo = 'amq.rabbitmq.reply-to';
const malformed = (code) => [501, 502].includes(code);

// A row has the case, the code and text of the close, and what the client sends.
const ChannelClose = [
  ['the type of a plugin', 406, /x-consistent-hash/,
    on('ExchangeDeclare', { exchange: 'x', type: 'x-consistent-hash' })],
  ['a delayed exchange without its type', 406, /x-delayed-type/,
    on('ExchangeDeclare', { exchange: 'x', type: 'x-delayed-message' })],
  ['too large a body', 406, /--amqp-message-bytes-max/, begin, header(1, 2 ** 24 + 1)],
  ['too large a transaction', 406, /transaction/, on('TxSelect'), times(68, large(10))],
  ['too long a CC', 406, /CC/, publish({}, { headers: { CC: Array(1025).fill('a') } })],
  ['a negative TTL', 406, /x-message-ttl/, declare({ 'x-message-ttl': -1 })],
  ['a bad expiration', 406, /expiration/, publish({}, { expiration: 'soon' })],
  ['a bad x-match', 406, /x-match/,
    on('QueueBind', { queue: 'q', exchange: 'amq.match', arguments: { 'x-match': 'some' } })],
  ['a change of flags', 406, /durable/, on('QueueDeclare', { queue: 'q' })],
  ['a change of arguments', 406, /x-max-length/, declare({}), declare({ 'x-max-length': 1 })],
  ['a second ack', 406, /unknown delivery tag 1/,
    publish(), on('BasicGet', { queue: 'q' }), times(2, on('BasicAck', { deliveryTag: 1 }))],
  ['if-empty', 406, /empty/, publish(), on('QueueDelete', { queue: 'q', ifEmpty: true })],
  ['if-unused', 406, /in use/, consume(), on('QueueDelete', { queue: 'q', ifUnused: true })],
  ['a transaction with confirms', 406, /confirm/, on('ConfirmSelect'), on('TxSelect')],
  ['direct reply-to with acks', 406, /reply/, consume({ queue: replyTo })],
  ['direct reply-to without a consumer', 406, /reply/, publish({}, { replyTo })],
  ['a missing queue', 404, /^NOT_FOUND - no queue 'no' in vhost 'case\d+'/, consume({ queue: 'no' })],
  ['a missing exchange', 404, /^NOT_FOUND - no exchange 'no'/, publish({ exchange: 'no' })],
  ['a missing queue with a long name', 404, /^NOT_FOUND/, consume({ queue: 'n'.repeat(255) })],
  ['a reserved name', 403, /^ACCESS_REFUSED.*amq\./, on('QueueDeclare', { queue: 'amq.mine' })],
  ['a binding to the default exchange', 403, /default/, on('QueueBind', { queue: 'q', exchange: '' })],
  ['a publish to an internal exchange', 403, /internal/,
    on('ExchangeDeclare', { exchange: 'x', internal: true }), publish({ exchange: 'x' })],
  ['a consumer beside an exclusive one', 403, /exclusive/, consume({ exclusive: true }), consume()],
];

const ConnectionClose = [
  ['immediate', 540, /^NOT_IMPLEMENTED.*immediate/, publish({ immediate: true })],
  ['prefetch_size', 540, /prefetch.size/, on('BasicQos', { prefetchSize: 1 })],
  ['channel.flow', 540, /flow|active/, on('ChannelFlow', { active: false })],
  ['a recover without requeue', 540, /requeue/, on('BasicRecover', { requeue: false })],
  ['a consumer tag in use', 530, /tag/, consume({ consumerTag: 'a' }), consume({ consumerTag: 'a' })],
  ['a channel that is not open', 504, /^CHANNEL_ERROR/, method(2, 'TxSelect')],
  ['a channel that is opened twice', (x) => [503, 504].includes(x), /open/, on('ChannelOpen')],
  ['a frame without its end', 501, /^FRAME_ERROR/, on('TxSelect').subarray(0, -1), [0]],
  ['a frame of an unknown type', 501, /^FRAME_ERROR/, frame(9, 1, 'a')],
  ['too large a frame', 501, /^FRAME_ERROR/, [3, 0, 1], long(2 * frameMax), [0]],
  ['an unknown method', (x) => x > 500, /./, frame(1, 1, [0, 99, 0, 99])],
  ['a method that is cut short', malformed, /./, frame(1, 1, [0, 50, 0, 10, 0, 0, 9])],
  ['a body without a publish', 505, /^UNEXPECTED_FRAME/, frame(3, 1, 'a')],
  ['a method inside a message', 505, /^UNEXPECTED_FRAME/, begin, header(1, 1), on('TxSelect')],
  ['more body than announced', (x) => [501, 505].includes(x), /./, begin, header(1, 1), frame(3, 1, 'ab')],
  ['an unknown field type', malformed, /./, withHeaders('\x01a?')],
  ['a field that is longer than its table', malformed, /./, withHeaders('\x01aS\xff\xff\xff\xff')],
  ['too deep a table', malformed, /32 levels/, withHeaders(nested(2000))],
];

for (const [op, rows] of Object.entries({ ChannelClose, ConnectionClose })) {
  for (const [what, replyCode, replyText, ...sent] of rows) {
    it(`${what} closes only its ${op.replace('Close', '').toLowerCase()}`, async (at, ch) => {
      await ch.assertQueue('q');
      const wire = await login(at);
      has(await wire.send(...sent).next(closing), { op, replyCode, replyText });
      if (op === 'ChannelClose')
        has(await wire.send(on('ChannelCloseOk')).ask(1, 'ChannelOpen'), { op: 'ChannelOpenOk' });
      else
        await wire.send(method(0, 'ConnectionCloseOk')).next('end');
      await ch.fill('q', ['a']);
    });
  }
}

it('arguments without an effect are accepted, and so is removing what is not there', async (at, ch) => {
  for (const more of [{ 'x-queue-type': 'quorum' }, { 'x-queue-mode': 'lazy', 'x-queue-version': 2 }, { own: 1 }])
    await ch.assertQueue('q', { arguments: more });
  await ch.unbindQueue('q', 'amq.topic', 'no');
  for (const verb of ['deleteQueue', 'deleteExchange', 'cancel'])
    await ch[verb]('no');
});

it('another protocol gets our header, and is closed', async (at) => {
  for (const first of ['AMQP\0\x01\0\0', 'AMQP\x03\x01\0\0', 'GET / HT'])
    has(await dial(at).send(first).next(), { op: 'end', rest: String(greeting) });
});

it('nothing works before the login', async (at) => {
  const wire = dial(at).send(greeting, on('ChannelOpen'), declare({}));
  await wire.next(closing);
  has(wire.all({ op: /Ok$/ }), []);
});

it('each field type keeps its bytes, also in a dead letter', async (at, ch) => {
  const widths = { t: 1, b: 1, B: 1, s: 2, u: 2, I: 4, i: 4, l: 8, L: 8, f: 4, d: 8, D: 5, T: 8, V: 0 };
  const fields = [
    ...Object.entries(widths).map(([type, n]) => [type, range(n, 1)]),
    ['S', sized('\xff\0')], ['x', sized('\xfe')], ['A', sized('Vb\x80')], ['F', sized(nested(4))],
  ].map(([type, value]) => bytes([1], type, type, value));
  await ch.assertQueue('q', { deadLetterExchange: '' });
  const wire = await login(at);
  wire.send(withHeaders(bytes(...fields)), consume());
  has((await wire.next('BasicDeliver')).encoded.toString('hex', 6), bytes(...fields).toString('hex'));
  const dead = await wire.send(on('BasicReject', { deliveryTag: 1, requeue: false })).next('BasicDeliver');
  has(fields.filter((x) => !dead.encoded.includes(x)), []);
});

it('frames of two channels may alternate, and none exceeds the agreed size', async (at, ch) => {
  await ch.assertQueue('q');
  const wire = has(await login(at, { frameMax: 4096 }), { tuned: { channelMax: 2047, frameMax, heartbeat: 60 } });
  const part = frame(3, 1, 'a'.repeat(4088));
  wire.send(begin, header(1, 2 * 4088), part, frame(8, 0, ''));
  await wire.ask(2047, 'ChannelOpen');
  has(await wire.send(part).ask(1, 'BasicGet', { queue: 'q' }), { text: /^a{8176}$/ });
  has(wire.largestFrame, (n) => n <= 4096);
});

it('the limit of channels counts the open ones, whatever their numbers', async (at) => {
  const wire = await login(at, { channelMax: 2 });
  has(await wire.ask(65_535, 'ChannelOpen'), { op: 'ChannelOpenOk' });
  await wire.send(consume({ queue: 'no' })).next('ChannelClose');
  has(await wire.send(on('ChannelCloseOk')).ask(2, 'ChannelOpen'), { op: 'ChannelOpenOk' });
  has(await wire.send(method(3, 'ChannelOpen')).next(closing), { replyCode: 530, replyText: /channel_max/ });
});

it('a silent client gets heartbeats, and is then dropped', async (at) => {
  const wire = await login(at, { heartbeat: 1 });
  await wire.next('heartbeat');
  await wire.next('end');
});

it('a consumer that does not read leaves the backlog to others', async (at, ch) => {
  await ch.assertQueue('q');
  const wire = await login(at);
  await wire.ask(1, 'BasicConsume', { queue: 'q' });
  wire.socket.pause();
  await ch.fill('q', range(48).map(() => Buffer.alloc(1 << 20)));
  await ch.counts('q', (n) => n > 8);
  await ch.one('q');
});

it('a channel without a prefetch has at most 65 535 open deliveries', async (at, ch) => {
  await ch.assertQueue('q', { durable: false });
  await ch.consume('q', () => {});
  await ch.fill('q', Array(65_540).fill('a'));
  await ch.counts('q', 5);
  ch.ackAll();
  await ch.counts('q', 0);
}, soakOnly);

for (const [what, add] of Object.entries({
  'a channel has at most 4 096 consumers': (ch) => ch.inbox('q'),
  'a connection has at most 4 096 exclusive queues': (ch) => ch.assertQueue('', { exclusive: true }),
})) {
  it(what, async (at, ch) => {
    await ch.assertQueue('q');
    await Promise.all(range(4096).map(() => add(ch)));
    has(await ch.refusal(add), { scope: 'channel', code: 406, message: /4096/ });
  }, soakOnly);
}
