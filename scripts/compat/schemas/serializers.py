"""Confluent's serializers for Python and JavaScript, and Millrace itself, read what each of them wrote to topics that demand schemas.

scripts/full.d/58-serializers.sh runs this with a new broker for each phase, so that the second finds only what was registered as files.
"""

import argparse
import base64
import json
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import quote

import httpx
import samples
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format
from google.protobuf.message import Message
from samples import Sample

TIMEOUT_SECONDS = 300


@dataclass(frozen=True)
class Mode:
    """The settings of serializers."""

    name: str
    registers: bool = False
    normalizes: bool = False
    uses_latest: bool = False
    id_in_header: bool = False
    context: str = ""
    with_googleapis: bool = False


PHASES = {
    "registering": [
        Mode("auto", registers=True, with_googleapis=True),
        Mode("auto-normalized", registers=True, normalizes=True),
        Mode("auto-header", registers=True, id_in_header=True),
        Mode("auto-context", registers=True, context="/contexts/.eu"),
    ],
    "finding": [
        Mode("look-up", with_googleapis=True),
        Mode("look-up-normalized", normalizes=True),
        Mode("latest", uses_latest=True, with_googleapis=True),
    ],
}


@dataclass
class Record:
    sample: Sample
    mode: Mode
    writer: str
    value: Any

    @property
    def topic(self) -> str:
        return f"{self.mode.name}.{self.sample.name.replace('/', '.')}"

    @property
    def type(self) -> str:
        """The full name of a Protobuf message."""
        return str(self.value.DESCRIPTOR.full_name) if isinstance(self.value, Message) else ""

    @property
    def key(self) -> str:
        return f"{self.topic} {self.type} by {self.writer}"

    @property
    def is_refused(self) -> bool:
        """The file would give Python's indexes to other messages."""
        is_plain_look_up = not (self.mode.registers or self.mode.normalizes or self.mode.uses_latest)
        return self.writer == "Python" and is_plain_look_up and samples.has_map_before_message(self.sample)

    def as_json(self) -> Any:
        """The value as Millrace takes and shows it."""
        return json_format.MessageToDict(self.value) if self.type else {**self.value, **self.sample.shown}


def records_of(sample: Sample, mode: Mode) -> list[Record]:
    """All that the writers can write. JavaScript takes a file of Avro or JSON Schema only as the latest version."""
    found = []
    for value in sample.values:
        is_nested = isinstance(value, Message) and value.DESCRIPTOR.containing_type is not None
        # With use.latest.version, Python fails at nested messages. With normalize it finds a file whatever its indexes.
        is_beyond_python = is_nested and (mode.uses_latest or (mode.normalizes and not mode.registers and samples.has_map_before_message(sample)))
        if (sample.text or mode.uses_latest) and not is_beyond_python:
            found.append(Record(sample, mode, "Python", value))
        if sample.format == "PROTOBUF" or not sample.text or mode.uses_latest:
            found.append(Record(sample, mode, "JavaScript", value))
    return found


class Run:
    """One phase against one broker."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.http = httpx.Client(base_url=f"http://{options.http}", timeout=TIMEOUT_SECONDS, trust_env=False)
        self.passed: Counter[str] = Counter()
        self.failures: list[str] = []
        self.written: dict[str, Record] = {}
        self.clients: dict[str, Any] = {}

    def check(self, name: str, record: Record, problem: str) -> None:
        if problem:
            self.failures.append(f"{name}: {record.key}: {' '.join(problem.split())[:300]}")
        else:
            self.passed[name] += 1

    def registry_url(self, mode: Mode) -> str:
        return f"http://{self.options.http}/registry{mode.context}"

    def client(self, mode: Mode) -> Any:
        if mode.name not in self.clients:
            self.clients[mode.name] = SchemaRegistryClient({"url": self.registry_url(mode)})
        return self.clients[mode.name]

    def register(self, subject: str, sample: Sample, mode: Mode) -> None:
        """Registers the file, as a team's build does."""
        for reference in sample.references.values():
            self.register(reference.name, reference, mode)
        references = [{"name": name, "subject": one.name, "version": 1} for name, one in sample.references.items()]
        body = {"schemaType": sample.format, "schema": sample.text, "references": references}
        self.http.post(f"{self.registry_url(mode)}/subjects/{quote(subject, safe='')}/versions", json=body).raise_for_status()

    def prepare(self, records: list[Record]) -> None:
        derived = []
        for topic, record in {one.topic: one for one in records}.items():
            sample, mode = record.sample, record.mode
            settings = {"partitions": 1, "settings": {"confluent.value.schema.validation": "true"}}
            self.http.post(f"/v1/topics/{topic}", json=settings).raise_for_status()
            if self.http.post(f"/v1/topics/{topic}/records", json={"value": "plain"}).is_success:
                raise AssertionError(f"{topic} takes records without a schema")
            if not sample.text and not mode.registers:
                derived.append(Record(sample, Mode(mode.name, registers=True), "JavaScript at first", record.value))
            elif not mode.registers:
                self.register(f"{topic}-value", sample, mode)
            elif sample.format != "PROTOBUF":
                for reference in sample.references.values():
                    self.register(reference.name, reference, mode)
        self.write_in_javascript(derived)

    def wrote(self, record: Record, error: str) -> None:
        if record.is_refused:
            self.check("Python is told that the file has other indexes", record, "" if "nested messages" in error else error or "it wrote")
            return
        self.check(f"{record.writer} writes", record, error)
        if not error:
            self.written[record.key] = record

    def serializer(self, record: Record) -> Any:
        sample, mode = record.sample, record.mode
        conf: dict[str, Any] = {"auto.register.schemas": mode.registers, "normalize.schemas": mode.normalizes, "use.latest.version": mode.uses_latest}
        if mode.id_in_header:
            conf["schema.id.serializer"] = header_schema_id_serializer
        if record.type:
            return ProtobufSerializer(type(record.value), self.client(mode), conf)
        references = [SchemaReference(name, one.name, 1) for name, one in sample.references.items()]
        schema = Schema(sample.text, sample.format, references) if sample.text else None
        if sample.format == "AVRO":
            return AvroSerializer(self.client(mode), schema, conf=conf)
        return JSONSerializer(schema, self.client(mode), conf=conf)

    def write_in_python(self, records: list[Record]) -> None:
        producer = Producer({"bootstrap.servers": self.options.bootstrap})
        for record in records:
            headers: Any = []
            try:
                value = self.serializer(record)(record.value, SerializationContext(record.topic, MessageField.VALUE, headers))
            except SchemaRegistryError as error:
                self.wrote(record, str(error))
                continue

            def delivered(error: Any, _: Any, record: Record = record) -> None:
                self.wrote(record, str(error or ""))

            producer.produce(record.topic, value, record.key, headers=headers, on_delivery=delivered)
        if producer.flush(TIMEOUT_SECONDS):
            raise TimeoutError("records of Python are not acknowledged")

    def javascript(self, action: str, records: list[Record]) -> Any:
        def job(record: Record) -> dict[str, Any]:
            mode = record.mode
            return {
                "topic": record.topic,
                "key": record.key,
                "format": record.sample.format,
                "registry": self.registry_url(mode),
                "settings": {
                    "autoRegisterSchemas": mode.registers,
                    "normalizeSchemas": mode.normalizes,
                    "useLatestVersion": mode.uses_latest,
                    "idInHeader": mode.id_in_header,
                },
                "type": record.type,
                "value": base64.b64encode(record.value.SerializeToString()).decode() if record.type else record.value,
            }

        command = ["node", self.options.script, action, self.options.bootstrap, self.options.descriptors]
        return json.loads(output(command, json.dumps([job(one) for one in records]))) if records else {}

    def write_in_javascript(self, records: list[Record]) -> None:
        results = self.javascript("write", records)
        for record in records:
            self.wrote(record, results[record.key].get("error", ""))

    @cached_property
    def command_options(self) -> list[str]:
        return ["-b", self.options.tcp, "--registry", f"http://{self.options.http}/registry"]

    def write_in_millrace(self) -> None:
        """Millrace writes the first message of a file."""
        for topic, other in {one.topic: one for one in self.written.values()}.items():
            record = Record(other.sample, other.mode, "HTTP", other.sample.values[0])
            latest = self.http.get(f"{self.registry_url(record.mode)}/subjects/{topic}-value/versions/latest").json()
            query = {"schemaId": latest["id"]} if record.mode.context else {"encode": "schema"}
            answer = self.http.post(f"/v1/topics/{topic}/records", params=query, json={"key": record.key, "valueJson": record.as_json()})
            self.wrote(record, "" if answer.is_success else answer.text)
            if record.mode.name in ("auto", "latest") and record.sample.name.startswith("shop/order"):
                record = Record(record.sample, record.mode, "the command", record.value)
                output([self.options.millrace, "produce", topic, "--encode", "--key", record.key, *self.command_options], json.dumps(record.as_json()))
                self.wrote(record, "")

    def copy_in_java(self) -> None:
        """The Java client reads the orders, Avro as GenericRecord, and writes copies for the others to read."""
        orders = [one for one in self.written.values() if one.sample.name.startswith(("shop/order", "shop/derived")) and one.value is one.sample.values[0]]
        copies = {one.key: Record(one.sample, one.mode, f"Java after {one.writer}", one.value) for one in orders}
        jobs = {key: {"topic": one.topic, "format": one.sample.format, "registry": self.registry_url(one.mode), "copy": one.key} for key, one in copies.items()}
        program = str(Path(__file__).with_name("Serdes.java"))
        results = json.loads(output(["java", "-cp", "target/millrace.jar", program, self.options.tcp], json.dumps(jobs)).splitlines()[-1])
        for record in orders:
            result = results[record.key]
            self.wrote(copies[record.key], result.get("error", ""))
            if record.type:
                self.read_json("Java", record, result.get("value", {}))
            else:
                self.read("Java", record, result.get("value"), record.value)

    def read(self, reader: str, record: Record, value: Any, expected: Any) -> None:
        self.check(f"{reader} reads", record, "" if value == expected else f"{value!r} instead of {expected!r}")

    def read_in_python(self) -> None:
        consumer = Consumer({"bootstrap.servers": self.options.bootstrap, "group.id": "python", "enable.auto.commit": False})
        consumer.assign([TopicPartition(topic, 0, 0) for topic in {one.topic for one in self.written.values()}])
        for _ in self.written:
            message: Any = consumer.poll(TIMEOUT_SECONDS)
            record = self.written[message.key().decode()]
            client = self.client(record.mode)
            deserializer: Any
            if record.type:
                deserializer = ProtobufDeserializer(type(record.value), schema_registry_client=client)
            elif record.sample.format == "AVRO":
                deserializer = AvroDeserializer(client)
            else:
                deserializer = JSONDeserializer(None, schema_registry_client=client)
            context = SerializationContext(record.topic, MessageField.VALUE, message.headers())
            self.read("Python", record, deserializer(message.value(), context), record.value)
        consumer.close()

    def read_in_javascript(self) -> None:
        results = self.javascript("read", list(self.written.values()))
        for key, record in self.written.items():
            result = results[key]
            if record.type and any(one.references for one in record.sample.references.values()):
                # It asks for a reference's references as text, and reads them as descriptors.
                self.check("JavaScript fails at references of references", record, "" if "error" in result else "it reads them now")
            elif "error" in result or result.get("type", "") != record.type:
                self.check("JavaScript reads", record, str(result))
            else:
                value = type(record.value).FromString(base64.b64decode(result["value"])) if record.type else result["value"]
                self.read("JavaScript", record, value, record.value)

    def read_json(self, reader: str, record: Record, value: Any) -> None:
        if not record.type:
            self.read(reader, record, value, record.as_json())
            return
        try:
            self.read(reader, record, json_format.ParseDict(value, type(record.value)()), record.value)
        except json_format.ParseError as error:
            self.check(f"{reader} reads", record, str(error))

    def read_in_millrace(self) -> None:
        over_http = {}
        for topic in {one.topic for one in self.written.values()}:
            answer = self.http.get(f"/v1/topics/{topic}/records", params={"decode": "schema", "partition": 0, "offset": 0})
            over_http.update({one["key"]: one for one in answer.raise_for_status().json()["records"]})
        lines = output([self.options.millrace, "consume", "--pattern", "[a-z].*", "--decode", "--format", "json", *self.command_options], "")
        by_command = {one["key"]: one for one in map(json.loads, lines.splitlines())}
        for key, record in self.written.items():
            shown = over_http[key]
            first = Record(record.sample, record.mode, "", record.sample.values[0]).type
            if "valueJson" in shown and shown.get("messageType", first) == record.type:
                self.read_json("HTTP", record, shown["valueJson"])
            else:
                self.check("HTTP reads", record, str(shown))
            self.read_json("the command", record, json.loads(by_command[key]["value"]))


def output(command: list[str], text: str) -> str:
    return subprocess.run(command, input=text, stdout=subprocess.PIPE, encoding="utf-8", check=True, timeout=TIMEOUT_SECONDS).stdout


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("phase", choices=PHASES)
    parser.add_argument("protos", nargs="+", help="the .proto files, as they are imported")
    for name in ("bootstrap", "http", "tcp", "millrace", "script", "descriptors", "googleapis"):
        parser.add_argument(f"--{name}", required=True)
    options = parser.parse_args()
    every = samples.of_avro_and_json() + samples.of_protobuf(options.protos, [samples.FILES, Path(options.googleapis)])
    records = [
        record
        for mode in PHASES[options.phase]
        for sample in every
        if mode.with_googleapis or sample.name.startswith("shop/")
        for record in records_of(sample, mode)
    ]
    run = Run(options)
    run.prepare(records)
    run.write_in_python([one for one in records if one.writer == "Python"])
    run.write_in_javascript([one for one in records if one.writer == "JavaScript"])
    run.copy_in_java()
    run.write_in_millrace()
    run.read_in_python()
    run.read_in_javascript()
    run.read_in_millrace()
    print(f"{len(every)} schemas; records:", ", ".join(f"{name} {count}" for name, count in run.passed.items()))
    for failure in run.failures:
        print(failure)
    return 1 if run.failures else 0


if __name__ == "__main__":
    sys.exit(main())
