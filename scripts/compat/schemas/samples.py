"""The schemas and values that serializers.py writes: the files beside this one, and those of googleapis."""

import importlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from google.protobuf import message_factory
from google.protobuf.descriptor import Descriptor, FieldDescriptor, FileDescriptor
from google.protobuf.duration_pb2 import Duration
from google.protobuf.message import Message

# Imports for which serializers send no reference.
BUILT_IN = ("google/protobuf/", "google/type/")
FILES = Path(__file__).parent / "files"
ORDER = {"id": 5, "address": {"street": "Große Straße 1", "country": "FR"}, "lines": [{"sku": "A-1"}, {"sku": "B-2"}]}
WELL_KNOWN: dict[str, Any] = {"Timestamp": {"seconds": 7}, "Duration": {"seconds": 7}, "FieldMask": {"paths": ["a_b"]}}
SCALARS = {FieldDescriptor.TYPE_STRING: "ü 7", FieldDescriptor.TYPE_BYTES: b"\x00\xff", FieldDescriptor.TYPE_BOOL: True}
MAX_DEPTH = 3


@dataclass
class Sample:
    """A schema and values of it. Without a text it is the schema that JavaScript's serializer derives from the value."""

    name: str
    format: str
    text: str
    values: list[Any] = field(default_factory=list)
    references: dict[str, "Sample"] = field(default_factory=dict)
    #: The members that differ in Millrace's JSON.
    shown: dict[str, Any] = field(default_factory=dict)


def of_avro_and_json() -> list[Sample]:
    def read(name: str, schema_format: str, **more: Any) -> Sample:
        return Sample(name, schema_format, (FILES / name).read_text(encoding="utf-8"), **more)

    order = {**ORDER, "tags": {"a": 1}, "note": "ring"}
    avro_address = {"shop.Address": read("shop/address.avsc", "AVRO")}
    json_address = {"address.json": read("shop/address.json", "JSON")}
    return [
        read("shop/order.avsc", "AVRO", values=[order], references=avro_address, shown={"id": "5"}),
        read("shop/order.json", "JSON", values=[ORDER], references=json_address),
        Sample("shop/derived.avsc", "AVRO", "", [ORDER]),
        Sample("shop/derived.json", "JSON", "", [ORDER]),
    ]


def of_protobuf(names: Iterable[str], roots: list[Path]) -> list[Sample]:
    """One for each compiled file that has messages, with a value of each message, nested ones too. Python's client can only import the built-in ones."""

    def of(file: FileDescriptor) -> Sample:
        path = next(root / file.name for root in roots if (root / file.name).exists())
        values = [filled(message_factory.GetMessageClass(one)()) for one in messages(file.message_types_by_name.values())]
        references = {one.name: of(one) for one in file.dependencies if not one.name.startswith(BUILT_IN)}
        return Sample(file.name, "PROTOBUF", path.read_text(encoding="utf-8"), values, references)

    files = [importlib.import_module(name.removesuffix(".proto").replace("/", ".") + "_pb2").DESCRIPTOR for name in names]
    return [of(file) for file in files if file.message_types_by_name and not file.name.startswith(BUILT_IN)]


def messages(types: Iterable[Descriptor]) -> Iterator[Descriptor]:
    for one in types:
        if not one.GetOptions().map_entry:
            yield one
            yield from messages(one.nested_types)


def has_map_before_message(sample: Sample) -> bool:
    """Whether the indexes of nested messages depend on whether the entries of maps count."""
    nested = [[one.GetOptions().map_entry for one in value.DESCRIPTOR.nested_types] for value in sample.values if isinstance(value, Message)]
    return any(is_entry != sorted(is_entry) for is_entry in nested)


def filled(message: Any, depth: int = 0) -> Any:
    """The message with a value in each field."""
    name = message.DESCRIPTOR.full_name.removeprefix("google.protobuf.")
    if name in WELL_KNOWN:
        message.MergeFrom(type(message)(**WELL_KNOWN[name]))
    elif name == "Any":
        message.Pack(Duration(seconds=7))
    elif name == "Struct":
        message.update({"a": [1.5, "b", None]})
    elif depth < MAX_DEPTH:
        for one in message.DESCRIPTOR.fields:
            fill(message, one, depth + 1)
    return message


def fill(message: Message, one: Any, depth: int) -> None:
    current = getattr(message, one.name)
    if one.message_type and one.message_type.GetOptions().map_entry:
        key, value = one.message_type.fields
        if value.message_type:
            filled(current[scalar(key)], depth)
        else:
            current[scalar(key)] = scalar(value)
    elif one.message_type:
        filled(current.add() if one.is_repeated else current, depth)
    elif one.is_repeated:
        current.extend([scalar(one)] * 2)
    else:
        setattr(message, one.name, scalar(one))


def scalar(one: Any) -> Any:
    return one.enum_type.values[-1].number if one.enum_type else SCALARS.get(one.type, one.number)
