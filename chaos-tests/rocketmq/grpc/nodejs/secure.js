'use strict';

// NodeJsClientTest runs this file against a node that requires TLS and signatures.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { Code } = require('rocketmq-client-nodejs/proto/apache/rocketmq/v2/definition_pb');
const { Clients, bodies, receive } = require('./clients');

it('uses TLS and signs its calls', async test => {
  const sessionCredentials = { accessKey: 'shop', accessSecret: process.env.RAFTMQ_SIGNING_SECRET };
  const clients = new Clients(test, 'secure', { sslEnabled: true, sessionCredentials });
  const consumer = await clients.simple();
  const producer = await clients.producer();
  const send = async options => (await clients.producer({ topic: undefined, ...options })).send(clients.message('refused'));

  await assert.rejects(producer.send(clients.message('refused', { topic: 'not_granted' })), { code: Code.FORBIDDEN });
  await assert.rejects(send({ sslEnabled: false }), { code: Code.FORBIDDEN });
  await assert.rejects(send({ sessionCredentials: { accessKey: 'shop', accessSecret: 'wrong' } }), { code: Code.UNAUTHORIZED });
  await producer.send(clients.message('signed'));
  const received = await receive(consumer, 1);

  assert.deepEqual(bodies(received), ['signed']);
  await consumer.ack(received[0]);
});

it('stays within its namespace and the grants for it', async test => {
  const sessionCredentials = { accessKey: 'shop', accessSecret: process.env.RAFTMQ_SIGNING_SECRET };
  const clients = new Clients(test, 'secure', { sslEnabled: true, sessionCredentials, namespace: 'prod' });
  const consumer = await clients.simple();
  const send = async namespace => (await clients.producer({ topic: undefined, namespace })).send(clients.message(`of ${namespace}`));

  await assert.rejects(send('test'), { code: Code.FORBIDDEN });
  await send('');
  await send('prod');
  const received = await receive(consumer, 1);

  assert.deepEqual(bodies(received), ['of prod']);
  assert.equal(received[0].topic, clients.topic);
  await consumer.ack(received[0]);
});
