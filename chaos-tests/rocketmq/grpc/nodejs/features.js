'use strict';

// NodeJsClientTest creates these tests' topics and runs this file.

const assert = require('node:assert/strict');
const { randomBytes } = require('node:crypto');
const { Writable } = require('node:stream');
const { describe, it } = require('node:test');
const { ConsumeResult, ConsumeResultSuspend, FilterExpression, LitePushConsumerImpl } = require('rocketmq-client-nodejs');
const { Code, FilterType, TransactionResolution } = require('rocketmq-client-nodejs/proto/apache/rocketmq/v2/definition_pb');
const { Clients, INVISIBLE_MS, LONG_MS, assertBodies, assertRefused, bodies, receive, until } = require('./clients');

describe('rocketmq-client-nodejs', { concurrency: true }, () => {
  it('keeps every field of a message', async test => {
    const clients = new Clients(test, 'fields', { namespace: 'ignored' });
    const consumer = await clients.simple();
    const producer = await clients.producer();
    const body = randomBytes(1 << 20);
    const properties = new Map([['city', '杭州']]);

    const receipt = await producer.send({ topic: clients.topic, body, tag: 'paid', keys: ['k1', 'k2'], properties });
    const [message] = await receive(consumer, 1);

    assert.ok(!message.corrupted);
    assert.ok(message.body.equals(body));
    assert.equal(message.messageId, receipt.messageId);
    assert.equal(message.offset, receipt.offset);
    assert.equal(message.topic, clients.topic);
    assert.equal(message.tag, 'paid');
    assert.deepEqual(message.keys, ['k1', 'k2']);
    assert.deepEqual(message.properties, properties);
    assert.ok(message.deliveryAttempt === 1 || Date.now() - message.bornTimestamp >= INVISIBLE_MS);
    assert.ok(Math.abs(Date.now() - message.bornTimestamp) < LONG_MS);
    await consumer.ack(message);
  });

  it('filters by tag and by SQL92', async test => {
    const clients = new Clients(test, 'filters');
    const byTag = await clients.simple('a||c');
    const bySql = await clients.simple(new FilterExpression('price > 1', FilterType.SQL), { consumerGroup: 'nodejs_sql' });
    const producer = await clients.producer();

    for (const [index, tag] of ['a', 'b', 'c'].entries()) {
      await producer.send(clients.message(tag, { tag, properties: new Map([['price', `${index + 1}`]]) }));
    }

    assertBodies(await receive(byTag, 2), ['a', 'c']);
    assertBodies(await receive(bySql, 2), ['b', 'c']);
  });

  it('redelivers when the invisible time ends, and changes that time', async test => {
    const clients = new Clients(test, 'invisible');
    const consumer = await clients.simple();
    await (await clients.producer()).send(clients.message('again'));

    // An election may repeat or skip an attempt number.
    await until('a second attempt', async () => (await receive(consumer, 1, 1_000))[0].deliveryAttempt >= 2);
    const [held] = await receive(consumer, 1);
    await consumer.changeInvisibleDuration(held, 1_000);
    const [again] = await receive(consumer, 1);

    assert.equal(again.messageId, held.messageId);
    await assert.rejects(consumer.changeInvisibleDuration(held, LONG_MS), { code: Code.INVALID_RECEIPT_HANDLE });
    await consumer.changeInvisibleDuration(again, LONG_MS);
    await consumer.ack(again);
  });

  it('subscribes and unsubscribes while it runs', async test => {
    const clients = new Clients(test, 'first');
    const topic = 'nodejs_second';
    const consumer = await clients.simple();
    const producer = await clients.producer();

    await consumer.subscribe(topic, FilterExpression.SUB_ALL);
    consumer.unsubscribe(clients.topic);
    assert.deepEqual(await consumer.receive(1, LONG_MS), []);
    await producer.send(clients.message('unwanted'));
    await producer.send(clients.message('wanted', { topic }));

    assert.deepEqual(bodies(await receive(consumer, 1)), ['wanted']);
  });

  it('delivers a timed message when it is due, unless it is recalled', async test => {
    const clients = new Clients(test, 'timed');
    const consumer = await clients.simple();
    const producer = await clients.producer();

    const recalled = await producer.send(clients.message('recalled', { delay: LONG_MS }));
    const recall = await producer.recallMessage(clients.topic, recalled.recallHandle);
    const due = new Date(Date.now() + 1_500);
    await producer.send(clients.message('timed', { deliveryTimestamp: due }));
    const [message] = await receive(consumer, 1);

    assert.equal(recall.messageId, recalled.messageId);
    assert.deepEqual(bodies([message]), ['timed']);
    assert.deepEqual(message.deliveryTimestamp, due);
    assert.ok(Date.now() >= due - 100, 'delivered early');
    await assert.rejects(producer.recallMessage(clients.topic, 'forged'), /Failed to recall/);
  });

  it('delivers higher priorities first', async test => {
    const clients = new Clients(test, 'priority');
    const consumer = await clients.simple();
    const producer = await clients.producer();
    for (const priority of [1, 9, 5]) {
      await producer.send(clients.message(`${priority}`, { priority }));
    }

    const received = [];
    while (received.length < 3) {
      received.push(...(await receive(consumer, 1)));
      await consumer.ack(received.at(-1));
    }

    assertBodies(received, ['9', '5', '1']);
    assert.deepEqual(received.map(message => `${message.priority}`), bodies(received));
  });

  it('commits, rolls back and checks transactions', async test => {
    const clients = new Clients(test, 'transactions');
    const consumer = await clients.simple();
    const verdicts = { 'check: commit': TransactionResolution.COMMIT, 'check: roll back': TransactionResolution.ROLLBACK };
    const checked = new Set();
    const check = async message => {
      checked.add(message.body.toString());
      return verdicts[message.body.toString()] ?? TransactionResolution.TRANSACTION_RESOLUTION_UNSPECIFIED;
    };
    const producer = await clients.producer({ checker: { check } });
    const begin = async text => {
      const transaction = producer.beginTransaction();
      await producer.send(clients.message(text), transaction);
      return transaction;
    };

    await (await begin('rolled back')).rollback();
    await begin('check: roll back');
    await until('a check', () => checked.has('check: roll back'));
    await (await begin('committed')).commit();
    await begin('check: commit');

    const received = await receive(consumer, 2);
    assertBodies(received, ['committed', 'check: commit']);
    await Promise.all(received.map(message => consumer.ack(message)));
    assert.deepEqual(await consumer.receive(1, LONG_MS), []);
  });

  it('shares messages between push consumers', async test => {
    const clients = new Clients(test, 'shared');
    const received = [];
    const consume = async message => {
      received.push(message);
      return ConsumeResult.SUCCESS;
    };
    await Promise.all([clients.push(consume), clients.push(consume)]);
    const producer = await clients.producer();
    const sent = Array.from({ length: 50 }, (_, index) => `m${index}`);

    await Promise.all(sent.map(text => producer.send(clients.message(text))));
    await until('all messages', () => new Set(bodies(received)).size === sent.length);

    assert.deepEqual([...new Set(bodies(received))].sort(), sent.sort());
  });

  it('keeps the order of a message group through a failure', async test => {
    const clients = new Clients(test, 'fifo');
    const calls = [];
    await clients.push(async message => {
      calls.push(`${message.messageGroup} ${message.body} #${message.deliveryAttempt}`);
      return calls.at(-1) === 'a 1 #1' ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    });
    const producer = await clients.producer();

    for (const text of ['1', '2', '3']) {
      await producer.send(clients.message(text, { messageGroup: 'a' }));
    }
    await until('all calls', () => calls.includes('a 3 #1'));

    assert.deepEqual([...new Set(calls)], ['a 1 #1', 'a 1 #2', 'a 2 #1', 'a 3 #1']);
  });

  it('retries a failing message until it is a dead letter', async test => {
    const clients = new Clients(test, 'dead');
    const attempts = [];
    await clients.push(async message => {
      attempts.push(message.deliveryAttempt);
      throw new Error('the listener fails');
    });
    const deadLetters = await clients.simple('*', {
      consumerGroup: 'nodejs_dead_letters',
      subscriptions: new Map([[`%DLQ%${clients.topic}`, '*']]),
    });

    const receipt = await (await clients.producer()).send(clients.message('poison'));
    const [letter] = await receive(deadLetters, 1);

    assert.equal(letter.messageId, receipt.messageId);
    assert.deepEqual([...new Set(attempts)], [1, 2, 3]);
    await deadLetters.ack(letter);
  });

  it('suspends, retries and takes over a lite topic', async test => {
    const clients = new Clients(test, 'lite');
    const producer = await clients.producer();
    // More suspensions than the group has attempts.
    const results = [...Array(4).fill(ConsumeResultSuspend.of(50)), ConsumeResult.FAILURE];
    const [first, second] = [[], []];
    const old = await clients.lite(async message => {
      first.push(`${message.liteTopic} ${message.body} ${message.deliveryAttempt}`);
      return results.shift() ?? ConsumeResult.SUCCESS;
    });
    await old.subscribeLite('a');
    for (const [liteTopic, text] of [['b', 'other'], ['a', 'one'], ['a', 'two']]) {
      await producer.send(clients.message(text, { liteTopic }));
    }
    await until('the second message', () => first.includes('a two 1'));

    const successor = await clients.lite(async message => {
      second.push(message);
      return ConsumeResult.SUCCESS;
    });
    await successor.subscribeLite('a');
    await producer.send(clients.message('three', { liteTopic: 'a' }));
    await until('the third message', () => bodies(second).includes('three'));
    assert.deepEqual([...new Set(first)], ['a one 1', 'a one 2', 'a two 1']);
  });

  it('reports what the node refuses', async test => {
    const clients = new Clients(test, 'refused');
    const producer = await clients.producer();
    const startLite = () => {
      const lite = new LitePushConsumerImpl({
        ...clients.connection(),
        consumerGroup: clients.topic,
        bindTopic: clients.topic,
        messageListener: { consume: async () => ConsumeResult.SUCCESS },
      });
      test.after(() => {
        // The client reopens a refused stream even after its shutdown, which would keep this process alive.
        lite.createTelemetryStream = () => new Writable({ objectMode: true, write: (command, encoding, done) => done() });
        return lite.shutdown();
      });
      return lite.startup();
    };

    await assertRefused(() => producer.send(clients.message('x', { tag: 'a|b' })), Code.ILLEGAL_MESSAGE_TAG);
    await assertRefused(() => producer.send(clients.message('x', { liteTopic: 'lite' })), Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
    await assertRefused(startLite, Code.ILLEGAL_CONSUMER_GROUP);
  });
});
