"""Checks of aiokafka and kafka-python: checks.py BOOTSTRAP LIBRARY CHECK."""

import asyncio
import inspect
import sys
import time
import uuid

import aiokafka
import kafka
from kafka.admin import ConfigResource, NewTopic

BOOTSTRAP, LIBRARY, CHECK = sys.argv[1:]
IS_ASYNC = LIBRARY == "aiokafka"
TOPIC = f"{CHECK}-{uuid.uuid4()}"
# Longer than the producer.id.expiration.ms of run.sh.
QUIET_SECONDS = 3


async def result(value):
    """The result of a call of either library."""
    return await value if inspect.isawaitable(value) else value


async def connect(kind, *topics, **settings):
    library, prefix = (aiokafka, "AIOKafka") if IS_ASYNC else (kafka, "Kafka")
    client = getattr(library, prefix + kind)(*topics, bootstrap_servers=BOOTSTRAP, **settings)
    if IS_ASYNC:
        await client.start()
    return client


async def close(client):
    await result(client.stop() if IS_ASYNC else client.close())


async def write(producer, keys):
    """Writes a batch for each letter, and fails unless each is acknowledged."""
    for key in keys:
        sent = await result(producer.send(TOPIC, key=key.encode(), value=b"v"))
        await result(sent if IS_ASYNC else sent.get(60))


async def read(last, group_id=None):
    """The keys up to the first that equals `last`."""
    consumer = await connect("Consumer", TOPIC, group_id=group_id, auto_offset_reset="earliest")
    keys = ""
    while not keys.endswith(last):
        record = await result(consumer.getone() if IS_ASYNC else next(consumer))
        keys += record.key.decode()
    await close(consumer)
    return keys


async def group(admin, producer):
    await write(producer, "abc")
    assert await read("c", TOPIC) == "abc"
    await write(producer, "de")
    assert await read("e", TOPIC) == "de"


async def quiet_producer(admin, producer):
    await write(producer, "a")
    end = time.monotonic() + QUIET_SECONDS
    while time.monotonic() < end:
        assert await read("a") == "a"
    await write(producer, "bcdef")
    assert await read("f") == "abcdef"


async def recreated_topic(admin, producer):
    await write(producer, "a")
    admin.delete_topics([TOPIC])
    admin.create_topics([NewTopic(TOPIC, 1, 1)])
    await write(producer, "bcdef")
    assert await read("f") == "bcdef"


async def compacted_topic(admin, producer):
    await write(producer, "abbbbc")
    settings = {"cleanup.policy": "compact", "max.compaction.lag.ms": "100"}
    admin.alter_configs([ConfigResource("TOPIC", TOPIC, settings)])
    while (keys := await read("c")) == "abbbbc":
        await write(producer, "z")
    assert keys == "abc", keys


async def main():
    admin = kafka.KafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    admin.create_topics([NewTopic(TOPIC, 1, 1)])
    producer = await connect("Producer", enable_idempotence=True)
    await globals()[CHECK](admin, producer)
    await close(producer)
    admin.close()


asyncio.run(main())
