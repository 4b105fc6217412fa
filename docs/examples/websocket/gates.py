"""Prints the records of the topic gates, or writes one: gates.py URL[,URL...] [KEY VALUE]"""
import asyncio
import itertools
import json
import os
import sys
from typing import Any

import websockets


def connect(url: str) -> Any:
    ticket = os.environ.get('MILLRACE_TICKET')
    protocols: Any = ['millrace.json.v1', f'millrace.auth.{ticket}'] if ticket else None
    return websockets.connect(url, subprotocols=protocols, close_timeout=0.5)


async def consume(nodes: list[str]) -> None:
    start = 'earliest'
    for node in itertools.cycle(nodes):
        try:
            async with connect(f'{node}/v1/topics/gates?tokens=true&heartbeatMs=2000&from={start}') as socket:
                while text := await asyncio.wait_for(socket.recv(), 6):
                    message = json.loads(text)
                    if message['type'] == 'error' and not message['retriable']:
                        raise RuntimeError(message['message'])
                    if message['type'] in ('error', 'gap'):
                        print(text, file=sys.stderr)
                    for record in message.get('records', []):
                        print(record.get('key'), record.get('value'), flush=True)
                    if 'resumeToken' in message:
                        start = 'resume:' + message['resumeToken']
        except (OSError, asyncio.TimeoutError, websockets.WebSocketException) as error:
            print('reconnecting:', error, file=sys.stderr)
        await asyncio.sleep(1)


async def produce(node: str, key: str, value: str) -> None:
    async with connect(f'{node}/v1/stream') as socket:
        await socket.send(json.dumps({'type': 'hello', 'minVersion': 1, 'maxVersion': 1, 'clientId': 'gates', 'features': []}))
        records = [{'key': key, 'value': value}]
        await socket.send(json.dumps({'type': 'produceRecords', 'requestId': 1, 'topic': 'gates', 'records': records}))
        while (reply := json.loads(await socket.recv()))['type'] != 'produced':
            if reply['type'] == 'error':
                raise RuntimeError(reply['message'])
        print('stored at offset', reply['results'][0]['baseOffset'])


urls = sys.argv[1].split(',')
asyncio.run(produce(urls[0], sys.argv[2], sys.argv[3]) if len(sys.argv) > 2 else consume(urls))
