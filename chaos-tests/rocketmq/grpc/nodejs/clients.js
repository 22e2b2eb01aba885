'use strict';

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { format } = require('node:util');
const { LitePushConsumerImpl, Producer, PushConsumer, SimpleConsumer } = require('rocketmq-client-nodejs');

/** This client takes one address, so successive clients get successive nodes. */
const NODES = process.env.RAFTMQ_GRPC_ENDPOINTS.split(';');
const DEADLINE_MS = 90_000;
/** An invisible time that no test outlasts. */
const LONG_MS = 600_000;
/** A leader change can lose the response to a receive. Its messages then return after this time. */
const INVISIBLE_MS = 45_000;
const LOGGER = { debug() {}, info() {}, warn() {}, error: (...words) => console.error(format(...words).split('\n')[0]) };

// A push consumer also opens default loggers and never closes them, and their timers would keep the process alive.
require('rocketmq-client-nodejs/dist/client/Logger').getDefaultLogger = () => LOGGER;

let started = 0;

/** One test's clients. Its topic and its group have the same name. They shut down when the test ends. */
class Clients {
  #open = [];

  constructor(test, name, options = {}) {
    this.topic = `nodejs_${name}`;
    this.options = options;
    test.after(() => Promise.all(this.#open.map(client => client.shutdown())));
  }

  producer(options) {
    return this.#start(Producer, { topic: this.topic, ...options });
  }

  simple(filter = '*', options = {}) {
    return this.#start(SimpleConsumer, {
      consumerGroup: this.topic,
      subscriptions: new Map([[this.topic, filter]]),
      awaitDuration: 500,
      ...options,
    });
  }

  push(consume) {
    return this.#start(PushConsumer, {
      consumerGroup: this.topic,
      subscriptions: new Map([[this.topic, '*']]),
      messageListener: { consume },
    });
  }

  lite(consume) {
    return this.#start(LitePushConsumerImpl, { consumerGroup: this.topic, bindTopic: this.topic, messageListener: { consume } });
  }

  message(text, fields) {
    return { topic: this.topic, body: Buffer.from(text), ...fields };
  }

  connection() {
    return { endpoints: NODES[started++ % NODES.length], namespace: '', requestTimeout: 30_000, logger: LOGGER, ...this.options };
  }

  async #start(Client, options) {
    const client = new Client({ ...this.connection(), ...options });
    await client.startup();
    this.#open.push(client);
    return client;
  }
}

async function until(what, condition) {
  const deadline = Date.now() + DEADLINE_MS;
  while (!(await condition())) {
    if (Date.now() > deadline) {
      throw new Error(`not within ${DEADLINE_MS} ms: ${what}`);
    }
    await sleep(20);
  }
}

async function receive(consumer, count, invisibleMs = INVISIBLE_MS) {
  const received = new Map();
  await until(`${count} messages`, async () => {
    for (const message of await consumer.receive(count - received.size, invisibleMs)) {
      received.set(message.messageId, message);
    }
    return received.size >= count;
  });
  return [...received.values()];
}

/** Asserts that exactly these bodies arrived, and that first attempts did so in this order. */
function assertBodies(messages, expected) {
  const first = bodies(messages.filter(message => message.deliveryAttempt === 1));
  assert.deepEqual(bodies(messages).sort(), [...expected].sort());
  assert.deepEqual(first, expected.filter(body => first.includes(body)));
}

/** A node confirms some refusals with the metadata leader. During an election it has no answer yet, and says so. */
function assertRefused(request, code) {
  return until(`refusal ${code}`, () => request().then(
    () => assert.fail('the request was accepted'),
    error => {
      const refusal = error.cause ?? error;
      if (refusal.message.includes('cannot confirm its metadata')) {
        return false;
      }
      assert.equal(refusal.code, code, refusal.message);
      return true;
    }));
}

function bodies(messages) {
  return messages.map(message => message.body.toString());
}

module.exports = { Clients, INVISIBLE_MS, LONG_MS, assertBodies, assertRefused, bodies, receive, until };
