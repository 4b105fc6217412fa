"""A reader of the topic gates with the defaults of aiohttp: aiohttp_reader.py URL[,URL...]"""
import asyncio
import itertools
import sys

import aiohttp


async def consume(nodes):
    start = 'earliest'
    async with aiohttp.ClientSession() as session:
        for node in itertools.cycle(nodes):
            try:
                async with session.ws_connect(f'{node}/v1/topics/gates?tokens=true&from={start}') as socket:
                    while (frame := await socket.receive()).type == aiohttp.WSMsgType.TEXT:
                        message = frame.json()
                        for record in message.get('records', []):
                            print(record['key'], record['value'], flush=True)
                        if 'resumeToken' in message:
                            start = 'resume:' + message['resumeToken']
                    print('reconnecting:', frame, file=sys.stderr)
            except (OSError, aiohttp.ClientError) as error:
                print('reconnecting:', error, file=sys.stderr)
            await asyncio.sleep(1)


asyncio.run(consume(sys.argv[1].split(',')))
