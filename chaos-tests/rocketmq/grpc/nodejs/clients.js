'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { format } = require('node:util');
const { Producer, PushConsumer, SimpleConsumer } = require('rocketmq-client-nodejs');

/** This client takes one address, so successive clients get successive nodes. */
const NODES = process.env.RAFTMQ_GRPC_ENDPOINTS.split(';');
const DEADLINE_MS = 90_000;
/** An invisible time that no test outlasts. */
const LONG_MS = 600_000;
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

  message(text, fields) {
    return { topic: this.topic, body: Buffer.from(text), ...fields };
  }

  connection() {
    return { endpoints: NODES[started++ % NODES.length], namespace: '', requestTimeout: DEADLINE_MS, logger: LOGGER, ...this.options };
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

async function receive(consumer, count, invisibleMs = LONG_MS) {
  const received = [];
  await until(`${count} messages`, async () => {
    received.push(...(await consumer.receive(count - received.length, invisibleMs)));
    return received.length >= count;
  });
  return received;
}

function bodies(messages) {
  return messages.map(message => message.body.toString());
}

module.exports = { Clients, LONG_MS, bodies, receive, until };
