"""A slow consumer with automatic commits, steered as Applications.java is: consume.py ADDRESS FOLDER librdkafka|kafka-python"""
import sys
import time
from pathlib import Path

import confluent_kafka
import kafka

address, folder, name = sys.argv[1], Path(sys.argv[2]), sys.argv[3]

if name == "librdkafka":
    consumer = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": name, "auto.offset.reset": "earliest"})

    def poll():
        message = consumer.poll(0.2)
        if message is not None and message.error():
            raise confluent_kafka.KafkaException(message.error())
        return [] if message is None else [message.value()]

else:
    consumer = kafka.KafkaConsumer(bootstrap_servers=address, group_id=name, auto_offset_reset="earliest")

    def poll():
        return [record.value for records in consumer.poll(200, max_records=1).values() for record in records]


consumer.subscribe(["events"])
with open(folder / name, "ab", buffering=0) as handled:
    while not (folder / "stop").exists():
        for value in poll():
            handled.write(value + b"\n")
            time.sleep(0 if (folder / "hurry").exists() else 0.25)
consumer.close()
