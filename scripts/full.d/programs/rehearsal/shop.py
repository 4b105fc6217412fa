"""The rehearsal's Python producer: shop.py BOOTSTRAP. It writes ORDERS_PER_SECOND orders, each with its time in ms as its id."""
import logging
import os
import sys
import time

from kafka import KafkaProducer


def note(event, order, detail=""):
    """Writes a line of the journal in one call, since callbacks run on another thread."""
    os.write(sys.stdout.fileno(), f"{event} {order} {detail}\n".encode())


logging.basicConfig(level=logging.WARNING, format="%(asctime)s %(message)s")
# kafka-python 2 defaults to acks=1 without idempotence, with which a failover loses and duplicates records on any broker.
producer = KafkaProducer(bootstrap_servers=sys.argv[1], enable_idempotence=True, security_protocol="SASL_SSL", ssl_cafile="clients/ca.pem",
                         sasl_mechanism="SCRAM-SHA-256", sasl_plain_username="shop", sasl_plain_password=os.environ["PASSWORD"])
while True:
    if os.path.exists("busy"):
        order = str(time.time_ns() // 1_000_000)
        note("sent", order)
        sent = producer.send("orders", key=order.encode(), value=order.encode())
        sent.add_callback(note, "acknowledged", order).add_errback(note, "failed", order)
    time.sleep(1 / int(os.environ.get("ORDERS_PER_SECOND", "20")))
